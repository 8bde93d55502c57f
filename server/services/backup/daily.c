#include "server/services/backup/daily.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/log.h"
#include "server/config/read_file.h"
#include "storage/store.h"

/*
 * Containers and routers have neither systemd nor cron, so the node makes its daily backups itself.
 * Its sandbox may write nowhere else, so backups on another disk are made by a systemd timer. That
 * run leaves its result in a file, because a request could not report that the node was down. A
 * missing run raises no alert, since the node cannot know the timer's schedule.
 *
 * The threats to these backups, and the defence against each:
 * - An admin has a node write or read another file: The directory of the daily backups is fixed,
 *   and no setting names a path. A download chooses among the files of the rotation, by name.
 * - The node's group, which has the role `read`, guesses the passphrase: Only the node's user can
 *   open the directory and the files.
 * - A flipped bit spoils every backup: Each is restored on trial before an older one is deleted. A
 *   row is repaired only if the digest then agrees. A flip that leaves a valid row of history is
 *   not noticed. With each new backup, the node deletes those whose checksums no longer match.
 * - Backups fill the disk: They keep to a share of the node's space, and none is written into its
 *   reserve.
 */

bool daily_is_due(const struct backup_record *record, struct daily_clock clock)
{
    const int64_t age_ms = (int64_t)clock.now_ms - (int64_t)record->saved_ms;

    /* A backup that has killed the node must not do so again at each start. */
    if (record->began_ms != 0 && clock.now_ms >= record->began_ms) {
        return clock.now_ms - record->began_ms >= DAILY_RETRY_MS;
    }
    if (record->saved_ms != 0 && age_ms >= DAILY_PERIOD_MS) {
        return true;
    }
    if (record->saved_ms != 0 && clock.saved_up_ms != 0) {
        return clock.up_ms - clock.saved_up_ms >= DAILY_PERIOD_MS;
    }
    return (record->saved_ms == 0 || age_ms < clock.up_ms) && clock.up_ms >= DAILY_FIRST_MS;
}

static void move_past(void *data, const struct rotation_file *file)
{
    struct instant *at = data;

    *at = instant_max(*at, instant_add_ms(file->saved_at, 1000));
}

struct instant daily_after_newest(const struct rotation *r, struct instant now)
{
    (void)rotation_visit(r, move_past, &now); /* saving reports any error */
    return now;
}

struct newest {
    const uint8_t *salt;
    bool is_seen, has_salt;
};

static void compare_salt(void *data, const struct rotation_file *file)
{
    struct newest *newest = data;
    struct backup_key key;
    uint8_t *image = nullptr;
    size_t n = 0;

    if (!newest->is_seen && config_read_file(file->path, (size_t)file->n_bytes, &image, &n) == 0) {
        newest->has_salt = store_backup_is_sealed(bytes_of(image, n), &key) &&
                           memcmp(key.salt, newest->salt, sizeof key.salt) == 0;
        free(image);
    }
    newest->is_seen = true;
}

bool daily_newest_has_salt(const struct rotation *r, const uint8_t salt[BACKUP_SALT_SIZE])
{
    struct newest newest = { .salt = salt };

    return rotation_visit(r, compare_salt, &newest) == 0 && newest.has_salt;
}

static void delete_if_saved_at(void *data, const struct rotation_file *file)
{
    if (file->saved_at.ms == ((const struct instant *)data)->ms) {
        (void)unlink(file->path); /* or it goes in its turn */
    }
}

struct scrub {
    const char *saved;
    bool is_saved_whole;
    unsigned n_damaged;
};

/* A file that cannot be read stays, because the error may pass. */
static void delete_if_damaged(void *data, const struct rotation_file *file)
{
    struct scrub *s = data;
    uint8_t *image = nullptr;
    size_t n = 0;

    if (config_read_file(file->path, (size_t)file->n_bytes, &image, &n) != 0) {
        return;
    }
    if (!store_image_is_whole(bytes_of(image, n))) {
        s->n_damaged += unlink(file->path) == 0;
    } else if (strcmp(file->name, s->saved) == 0) {
        s->is_saved_whole = true;
    }
    free(image);
}

/* Saves @image, and deletes the damaged backups. Returns 0 or an errno, which is EIO if the new
 * file is not whole. */
static int save_and_scrub(
    const struct rotation *r,
    struct bytes image,
    struct instant now,
    char ret_name[ROTATION_NAME_MAX],
    struct scrub *scrub)
{
    int error = rotation_save(r, image, now, ret_name);

    if (error != 0) {
        return error;
    }
    error = rotation_visit(r, delete_if_damaged, scrub);
    if (error != 0) {
        return error;
    }
    return scrub->is_saved_whole ? 0 : EIO;
}

unsigned daily_save(
    const struct rotation *r,
    struct bytes image,
    struct daily_times times,
    const struct daily_room *room,
    char ret_error[BACKUP_ERROR_MAX])
{
    const uint64_t share = room->space / DAILY_SPACE_DIVISOR;
    const struct rotation_limit older = { DAILY_KEEP - 1, share > image.n ? share - image.n : 0 };
    char name[ROTATION_NAME_MAX];
    struct scrub scrub = { .saved = name };
    unsigned n_deleted = 0;

    ret_error[0] = '\0';
    if (room->free < room->reserve + image.n) {
        (void)snprintf(
            ret_error,
            BACKUP_ERROR_MAX,
            "the disk needs %" PRIu64 " MB more free space",
            ((room->reserve + image.n - room->free) >> 20) + 1);
        return 0;
    }

    int error = save_and_scrub(r, image, times.now, name, &scrub);

    if (error == 0 && times.replaced.ms != 0 && times.replaced.ms != times.now.ms) {
        error = rotation_visit(r, delete_if_saved_at, &times.replaced);
    }
    if (error == 0) {
        error = rotation_prune(r, name, older, &n_deleted);
        log_info(
            "backup-saved", "file=%s/%s bytes=%zu deleted=%u", r->dir, name, image.n, n_deleted);
    }
    if (error != 0) {
        (void)snprintf(
            ret_error, BACKUP_ERROR_MAX, "cannot write to %.120s: %s", r->dir, strerror(error));
    }
    return scrub.n_damaged;
}
