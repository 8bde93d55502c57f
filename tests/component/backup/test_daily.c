#include <string.h>
#include <unistd.h>

#include "base/hash.h"
#include "base/writer.h"
#include "server/services/backup/daily.h"
#include "support/dir.h"
#include "support/test.h"

static const uint64_t now = 1800000000000, day = DAILY_PERIOD_MS;

static bool is_due(uint64_t saved_ms, uint64_t began_ms, int64_t up_ms)
{
    const struct backup_record record = { .saved_ms = saved_ms, .began_ms = began_ms };

    return daily_is_due(&record, (struct daily_clock){ now, up_ms, 0 });
}

TEST(a_backup_is_due_a_day_after_the_last_even_just_after_a_start)
{
    assert_false(is_due(now - day + 1, 0, (int64_t)day - 1));
    assert_true(is_due(now - day, 0, 0));
}

TEST(the_first_backup_waits_for_an_hour_and_so_does_a_clock_that_is_behind)
{
    assert_false(is_due(0, 0, DAILY_FIRST_MS - 1));
    assert_true(is_due(0, 0, DAILY_FIRST_MS));
    assert_false(is_due(now + 1, 0, DAILY_FIRST_MS - 1));
    assert_true(is_due(now + 1, 0, DAILY_FIRST_MS));
}

TEST(a_backup_that_was_cut_off_is_repeated_after_a_pause)
{
    assert_false(is_due(now - 2 * day, now - DAILY_RETRY_MS + 1, 0));
    assert_true(is_due(now - 2 * day, now - DAILY_RETRY_MS, 0));
    assert_true(is_due(now - 2 * day, now + day, 0));
    assert_true(is_due(0, now - DAILY_RETRY_MS, 0));
    assert_false(is_due(0, now + day, 0));
}

static void add_bytes(void *data, const struct rotation_file *file)
{
    *(uint64_t *)data += file->n_bytes;
}

/* Returns @n bytes with the header and the checksum of a snapshot. */
static struct bytes image_of(size_t n)
{
    static uint8_t image[20000];
    struct writer w = writer_of(image, n);

    writer_bytes(&w, bytes_of_text("leaseimg"));
    writer_u16(&w, 1);
    writer_fill(&w, 0, n - w.n - 8);
    writer_u64(&w, hash64(bytes_of(image, w.n), 0));
    return bytes_of(image, n);
}

/* Saves @n bytes on the next day. Returns the bytes of all backups. */
static uint64_t save(const char *dir, size_t n, uint64_t n_free, const char *expected_error)
{
    static unsigned n_days;
    const struct rotation r = { dir, "office", 1 };
    const struct daily_room room = { (uint64_t)10000 * DAILY_SPACE_DIVISOR, n_free, 50000 };
    const struct instant at = { (int64_t)(now + n_days++ * day) };
    char error[BACKUP_ERROR_MAX];
    uint64_t sum = 0;

    (void)daily_save(&r, image_of(n), (struct daily_times){ .now = at }, &room, error);
    assert_string_equal(error, expected_error);
    assert_int_equal(rotation_visit(&r, add_bytes, &sum), 0);
    return sum;
}

TEST(backups_keep_to_their_number_and_their_share_and_leave_the_reserve)
{
    char dir[DIR_PATH_MAX];

    dir_make(dir);
    for (unsigned i = 1; i < 10; i++) {
        assert_int_equal(save(dir, 100, 90000, ""), 100 * (i < DAILY_KEEP ? i : DAILY_KEEP));
    }
    assert_int_equal(save(dir, 9700, 90000, ""), 10000);
    assert_int_equal(save(dir, 400, 90000, ""), 400);
    assert_int_equal(save(dir, 20000, 69999, "the disk needs 1 MB more free space"), 400);
    assert_int_equal(save(dir, 20000, 70000, ""), 20000);
    dir_remove(dir);
}

static void cut_if_long(void *, const struct rotation_file *file)
{
    assert_true(file->n_bytes == 100 || truncate(file->path, 150) == 0);
}

TEST(a_damaged_backup_displaces_no_sound_one)
{
    char dir[DIR_PATH_MAX], error[BACKUP_ERROR_MAX];
    const struct rotation r = { dir, "office", 1 };
    const struct daily_room no_share = { .free = 90000 };
    uint64_t sum = 0;

    dir_make(dir);
    for (unsigned i = 0; i < DAILY_KEEP; i++) {
        (void)save(dir, i == 3 ? 200 : 100, 90000, "");
    }
    assert_int_equal(rotation_visit(&r, cut_if_long, nullptr), 0);
    assert_int_equal(save(dir, 100, 90000, ""), 100 * DAILY_KEEP);
    assert_int_equal(
        daily_save(&r, bytes_of_text("torn"), (struct daily_times){}, &no_share, error), 1);
    assert_non_null(strstr(error, "cannot write"));
    assert_int_equal(rotation_visit(&r, add_bytes, &sum), 0);
    assert_int_equal(sum, 100 * DAILY_KEEP);
    dir_remove(dir);
}

TEST(a_backup_that_replaces_another_displaces_no_older_one)
{
    char dir[DIR_PATH_MAX], error[BACKUP_ERROR_MAX];
    const struct rotation r = { dir, "office", 1 };
    const struct daily_room room = { UINT32_MAX, UINT32_MAX, 0 };
    struct instant last = {};
    uint64_t sum = 0;

    dir_make(dir);
    for (unsigned i = 1; i < DAILY_KEEP; i++) {
        (void)save(dir, 100, 90000, "");
    }
    for (unsigned i = 0; i < 4; i++) { /* the last two in the same second */
        const struct instant at = daily_after_newest(&r, (struct instant){});
        const struct instant named = i == 3 ? last : at;

        (void)daily_save(&r, image_of(1000 + i), (struct daily_times){ named, last }, &room, error);
        last = named;
    }
    (void)daily_save(
        &r, bytes_of_text("torn"), (struct daily_times){ .replaced = last }, &room, error);
    assert_int_equal(rotation_visit(&r, add_bytes, &sum), 0);
    assert_int_equal(sum, 100 * (DAILY_KEEP - 1) + 1003);
    dir_remove(dir);
}

/* Runs a node for @hours from the wall time @boot_ms. Each backup is one byte longer. */
static void run(
    const struct rotation *r,
    struct backup_record *record,
    uint64_t boot_ms,
    int64_t hours,
    size_t *n)
{
    const struct daily_room room = { UINT32_MAX, UINT32_MAX, 0 };
    char error[BACKUP_ERROR_MAX];

    for (struct daily_clock c = { boot_ms, 0, 0 }; c.up_ms < hours * 3600000; c.up_ms += 60000) {
        c.now_ms = boot_ms + (uint64_t)c.up_ms;
        if (daily_is_due(record, c)) {
            const struct instant at = daily_after_newest(r, (struct instant){ (int64_t)c.now_ms });

            (void)daily_save(r, image_of(++*n), (struct daily_times){ .now = at }, &room, error);
            backup_record_end(record, error, c.now_ms);
            c.saved_up_ms = c.up_ms;
        }
    }
}

TEST(with_a_clock_that_resets_at_each_boot_backups_go_on_and_the_newest_stay)
{
    char dir[DIR_PATH_MAX];
    const struct rotation r = { dir, "office", 1 };
    struct backup_record record = {};
    uint64_t sum = 0;
    size_t n = 100;

    dir_make(dir);
    run(&r, &record, now, 240, &n);
    assert_int_equal(n, 110);
    for (unsigned i = 0; i < 10; i++) {
        run(&r, &record, 30000, 12, &n);
    }
    assert_int_equal(n, 120);
    run(&r, &record, 30000, 72, &n);
    assert_int_equal(n, 123);
    assert_int_equal(rotation_visit(&r, add_bytes, &sum), 0);
    assert_int_equal(sum, 117 + 118 + 119 + 120 + 121 + 122 + 123);
    dir_remove(dir);
}
