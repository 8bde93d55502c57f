#include <string.h>

#include "server/backup/daily.h"
#include "support/dir.h"
#include "support/test.h"

static const uint64_t now = 1800000000000, day = DAILY_PERIOD_MS;

static bool is_due(uint64_t saved_ms, uint64_t began_ms, int64_t up_ms)
{
    const struct backup_record record = { .saved_ms = saved_ms, .began_ms = began_ms };

    return daily_is_due(&record, now, up_ms);
}

TEST(a_backup_is_due_a_day_after_the_last_even_just_after_a_start)
{
    assert_false(is_due(now - day + 1, 0, 2 * (int64_t)day));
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
}

static void add_bytes(void *data, const struct rotation_file *file)
{
    *(uint64_t *)data += file->n_bytes;
}

/* Saves @n bytes on the next day. Returns the bytes of all backups. */
static uint64_t save(const char *dir, size_t n, uint64_t n_free, const char *expected_error)
{
    static const uint8_t image[2000];
    static unsigned n_days;
    const struct rotation r = { dir, "office", 1 };
    const struct daily_room room = { (uint64_t)1000 * DAILY_SPACE_DIVISOR, n_free, 5000 };
    const struct instant at = { (int64_t)(now + n_days++ * day) };
    char error[BACKUP_ERROR_MAX];
    uint64_t sum = 0;

    daily_save(&r, bytes_of(image, n), at, &room, error);
    assert_string_equal(error, expected_error);
    assert_int_equal(rotation_visit(&r, add_bytes, &sum), 0);
    return sum;
}

TEST(backups_keep_to_their_number_and_their_share_and_leave_the_reserve)
{
    char dir[DIR_PATH_MAX];

    dir_make(dir);
    for (unsigned i = 1; i < 10; i++) {
        assert_int_equal(save(dir, 10, 9000, ""), 10 * (i < DAILY_KEEP ? i : DAILY_KEEP));
    }
    assert_int_equal(save(dir, 970, 9000, ""), 1000);
    assert_int_equal(save(dir, 40, 9000, ""), 40);
    assert_int_equal(save(dir, 2000, 6999, "the disk needs 1 MB more free space"), 40);
    assert_int_equal(save(dir, 2000, 7000, ""), 2000);
    dir_remove(dir);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_backup_is_due_a_day_after_the_last_even_just_after_a_start),
        cmocka_unit_test(the_first_backup_waits_for_an_hour_and_so_does_a_clock_that_is_behind),
        cmocka_unit_test(a_backup_that_was_cut_off_is_repeated_after_a_pause),
        cmocka_unit_test(backups_keep_to_their_number_and_their_share_and_leave_the_reserve),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
