#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/err.h"
#include "base/log.h"
#include "replication/dir_file.h"
#include "replication/peer/turn_clock.h"
#include "server/app/installation.h"
#include "server/app/state.h"
#include "server/manage/admin/leases/lent.h"
#include "storage/disk_budget.h"
#include "storage/disk_free.h"
#include "storage/store_backup.h"
#include "storage/store_space.h"

/*
 * Has a worker make the daily backup. Follows its record and that of `leasehold snapshot rotate`,
 * for the status and for the other nodes.
 *
 * When the passphrase has changed, nobody may know the old one, so the node makes an extra backup.
 * The earlier ones stay as they are. Within a day, each extra backup replaces the one before it, so
 * that a few changes do not push out those of the whole week.
 */

constexpr mode_t DIR_MODE = 0700;
constexpr int LOOK_MS = 1000;

static uint64_t now_ms(void)
{
    return (uint64_t)time(nullptr) * 1000;
}

/* ---- The worker */

static const char *why_unreadable(int r)
{
    if (r == STORE_PIN_DAMAGED || r == ERR_CORRUPT) {
        return "the database is damaged; restart the node, which rebuilds it";
    }
    return r == ERR_NOMEM ? "there is too little memory" : "the database cannot be read";
}

static struct instant time_of_name(const struct rotation *rotation)
{
    const struct instant now = { (int64_t)now_ms() };

    return turn_clock_has_time_server(nullptr) ? now : daily_after_newest(rotation, now);
}

static void make(struct app *a, const struct rotation *rotation, char ret_error[BACKUP_ERROR_MAX])
{
    struct app_backup *b = &a->backup;
    const struct node_config *c = &a->file->value;
    struct backup_key key = {};
    struct store_pin *pin = nullptr;
    uint8_t *image = nullptr;
    size_t n = 0;
    int r = store_pin_open(a->database, &pin);

    if (r == 0) {
        r = lent_build_backup(&b->job.lent, pin, &image, &n);
    }
    b->job.n_damaged_rows = r == 0 ? store_pin_count_damaged(pin) : 0;
    b->job.n_damaged_files = 0;
    (void)store_pin_free(pin);
    if (r != 0) {
        (void)snprintf(ret_error, BACKUP_ERROR_MAX, "%s", why_unreadable(r));
        return;
    }
    b->job.room.free = disk_free_bytes(node_text(c->data));
    b->job.room.reserve += n; /* for the log's next snapshot */
    b->job.times.now = time_of_name(rotation);
    b->job.n_damaged_files =
        daily_save(rotation, bytes_of(image, n), b->job.times, &b->job.room, ret_error);
    (void)store_backup_is_sealed(bytes_of(image, n), &key); /* the key may have changed again */
    memcpy(b->job.salt, key.salt, sizeof key.salt);
    free(image);
}

/* On a full disk, the result is only in memory. */
static void run_job(uv_work_t *work)
{
    struct app *a = work->data;
    struct app_backup *b = &a->backup;
    const struct node_config *c = &a->file->value;
    const struct rotation rotation = { b->dir, node_text(c->cluster), c->node };
    char error[BACKUP_ERROR_MAX];

    b->job.is_needless = b->job.is_extra && daily_newest_has_salt(&rotation, b->job.salt);
    if (b->job.is_needless) {
        return;
    }
    (void)mkdir(b->dir, DIR_MODE); /* saving reports any error */
    backup_record_begin(&b->job.record, now_ms());
    (void)backup_record_write(b->dir, &b->job.record);
    make(a, &rotation, error);
    backup_record_end(&b->job.record, error, now_ms());
    (void)backup_record_write(b->dir, &b->job.record);
}

/* ---- The loop */

/* Only a changed file is opened: it is in the page cache, so the loop waits for no disk. */
static void follow(struct followed_record *f, const char *dir)
{
    char path[PATH_MAX];

    if (dir_path(dir, BACKUP_RECORD_FILE, path) && file_stamp_has_changed(&f->stamp, path)) {
        f->record = backup_record_read(dir);
    }
}

static void note_saved(struct app *a)
{
    struct app_backup *b = &a->backup;

    b->saved_up_ms = app_monotonic(a).ms - b->started_at.ms;
    memcpy(b->salt, b->job.salt, sizeof b->salt);
    if (!b->job.is_extra) {
        return;
    }
    b->extra = b->job.times.now;
    if (b->job.times.replaced.ms == 0) {
        b->extra_until = instant_add_ms(app_monotonic(a), DAILY_PERIOD_MS);
    }
}

static void after_job(uv_work_t *work, int)
{
    struct app *a = work->data;
    struct app_backup *b = &a->backup;
    const uint32_t node = a->file->value.node;

    b->is_working = false;
    free(b->job.lent.binds);
    if (b->job.is_needless) {
        memcpy(b->salt, b->job.salt, sizeof b->salt);
        return;
    }
    follow(&b->daily, b->dir);
    b->daily.record = b->job.record;
    if (b->job.record.error[0] != '\0') {
        log_warning("backup-failed", "reason=\"%s\"", b->job.record.error);
        b->retry_at = instant_add_ms(app_monotonic(a), DAILY_RETRY_MS);
    } else {
        note_saved(a);
    }
    if (b->job.n_damaged_rows > 0) {
        event_raise(EVENT_ROWS_DAMAGED, "node=%u count=%u", node, b->job.n_damaged_rows);
    }
    if (b->job.n_damaged_files > 0) {
        event_raise(EVENT_BACKUP_DAMAGED, "node=%u count=%u", node, b->job.n_damaged_files);
    }
}

/* A node does not save an old state while it may soon have a newer one. One that stays alone has
 * the only copy, so it goes on. */
static bool may_save(struct app *a)
{
    struct app_backup *b = &a->backup;
    const struct replica *r = host_replica(a->host);
    const struct instant now = app_monotonic(a);
    const bool is_current = replica_has_majority(r) && replica_is_caught_up(r);
    const bool stays_alone =
        !replica_has_majority(r) && (b->was_current || now.ms - b->started_at.ms >= DAILY_FIRST_MS);

    b->was_current = b->was_current || is_current;
    return !instant_before(now, b->retry_at) && a->settings_version > 0 &&
           (is_current || stays_alone);
}

/* Prepares the job of an extra backup, and returns whether one may be needed. The first backup, and
 * the repeat of one that was cut off, keep their times. */
static bool plan_extra(struct app *a)
{
    struct app_backup *b = &a->backup;
    const struct backup_key *key = store_backup_key(a->store);

    if (key == nullptr || memcmp(key->salt, b->salt, sizeof b->salt) == 0 ||
        b->daily.record.saved_ms == 0 || b->daily.record.began_ms != 0) {
        return false;
    }
    memcpy(b->job.salt, key->salt, sizeof key->salt);
    if (instant_before(app_monotonic(a), b->extra_until)) {
        b->job.times.replaced = b->extra;
    }
    return true;
}

static bool is_due(struct app *a)
{
    struct app_backup *b = &a->backup;
    const struct daily_clock clock = { now_ms(),
                                       app_monotonic(a).ms - b->started_at.ms,
                                       b->saved_up_ms };

    b->job.times.replaced = (struct instant){};
    b->job.is_extra = !daily_is_due(&b->daily.record, clock);
    return may_save(a) && (!b->job.is_extra || plan_extra(a));
}

static void begin_job(struct app *a)
{
    struct app_backup *b = &a->backup;
    const struct disk_budget budget = disk_budget_of_store(a->store);

    b->job.record = b->daily.record;
    b->job.room = (struct daily_room){ .space = store_disk_space(a->store),
                                       .reserve = budget.reserve + budget.wal };
    b->work.data = a;
    b->is_working = uv_queue_work(&a->loop, &b->work, run_job, after_job) == 0;
    if (!b->is_working) {
        free(b->job.lent.binds);
    }
}

static void tend_daily(struct app *a)
{
    struct app_backup *b = &a->backup;

    follow(&b->daily, b->dir);
    if (is_due(a) && lent_copy(a->exchanges, &b->job.lent) == 0) {
        begin_job(a);
    }
}

int app_backup_open(struct app *a)
{
    a->backup.started_at = app_monotonic(a);
    if (!dir_path(node_text(a->file->value.data), DAILY_DIR, a->backup.dir)) {
        return APP_INTERNAL;
    }
    (void)chmod(a->backup.dir, DIR_MODE); /* until 0.10.0, the group could read the backups */
    return 0;
}

void app_backup_tick(struct app *a)
{
    struct app_backup *b = &a->backup;
    const struct backup_record *daily = &b->daily.record, *timer = &b->timer.record;

    if (instant_before(app_monotonic(a), b->next_look)) {
        return;
    }
    b->next_look = instant_add_ms(app_monotonic(a), LOOK_MS);
    follow(&b->timer, node_text(a->file->value.data));
    if (!b->is_working) {
        tend_daily(a);
    }
    a->profile.has_backup_timer = installation_has_backup_timer();
    b->saved_ms = daily->saved_ms > timer->saved_ms ? daily->saved_ms : timer->saved_ms;
    b->error = backup_record_failure(timer, now_ms());
    b->error = b->error != nullptr ? b->error : backup_record_failure(daily, now_ms());
}
