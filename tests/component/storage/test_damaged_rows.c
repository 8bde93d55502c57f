#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/err.h"
#include "base/writer.h"
#include "storage/db/set_aside.h"
#include "storage/store_backup.h"
#include "support/dir.h"
#include "support/files.h"
#include "support/new_store.h"
#include "support/script.h"
#include "support/sql.h"
#include "support/test.h"

/* Backups and snapshots of a database with a flipped bit: whatever is made can be restored. An
 * argument gives the number of random flips. */

constexpr int ENTRIES = 300;
constexpr int PAGE = 4096;
constexpr int FILE_MAX = 1 << 20;
constexpr int REFUSED = -1;

static char dir[DIR_PATH_MAX];
static uint8_t file[FILE_MAX];
static size_t n_file;
static struct digest digest;
static unsigned n_flips = 24;

static long number_in(const char *name, const char *sql)
{
    return strtol(sql_text(file_in(dir, name), sql), nullptr, 10);
}

static int set_up(void **)
{
    struct script script;

    dir_make(dir);
    script_make(&script, 11, ENTRIES);

    struct store *s = new_store(dir, "sound.db");

    assert_int_equal(script_replay(s, &script, ENTRIES), 0);
    digest = store_digest(s);
    (void)store_free(s);
    script_free(&script);
    sql_write(file_in(dir, "sound.db"), "VACUUM; PRAGMA wal_checkpoint(TRUNCATE)");

    FILE *f = fopen(file_in(dir, "sound.db"), "rb");

    assert_non_null(f);
    n_file = fread(file, 1, sizeof file, f);
    assert_true(fclose(f) == 0 && n_file < sizeof file);
    return 0;
}

static int tear_down(void **)
{
    dir_remove(dir);
    return 0;
}

AROUND_ALL(set_up, tear_down);

static void write_flipped(size_t at, unsigned bits)
{
    FILE *f = fopen(file_in(dir, "bad.db"), "wb");

    assert_non_null(f);
    file[at] ^= (uint8_t)bits;
    assert_int_equal(fwrite(file, 1, n_file, f), n_file);
    file[at] ^= (uint8_t)bits;
    assert_int_equal(fclose(f), 0);
    if (set_aside_is_marked(file_in(dir, "bad.db"))) {
        assert_int_equal(set_aside_unmark(file_in(dir, "bad.db")), 0);
    }
}

/* Makes an image of bad.db, and restores it. Returns the number of damaged rows, or REFUSED. */
static int copy(int (*build)(struct store_pin *p, uint8_t **ret_image, size_t *ret_n))
{
    struct store_pin *pin = nullptr;
    uint8_t *image = nullptr;
    size_t n = 0;
    int outcome = REFUSED;

    if (store_pin_open(file_in(dir, "bad.db"), &pin) == 0 && build(pin, &image, &n) == 0) {
        (void)unlink(file_in(dir, "copy.db"));
        (void)unlink(file_in(dir, "copy.db-wal"));
        (void)unlink(file_in(dir, "copy.db-shm"));

        struct store *s = new_store(dir, "copy.db");

        assert_int_equal(store_restore(s, bytes_of(image, n)), 0);
        assert_true(digest_equal(store_digest(s), digest));
        outcome = (int)store_pin_count_damaged(pin);
        (void)store_free(s);
    }
    free(image);
    (void)store_pin_free(pin);
    return outcome;
}

/* ---- SQLite's file format */

/* Returns the place of the pointer to @row, in the head of its page. */
static size_t pointer_to(const char *table, size_t row)
{
    char sql[512];

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT (pageno - 1) * %d + 8 + 2 * (%zu - before) FROM (SELECT pageno, "
        "sum(ncell) OVER (ORDER BY path) - ncell AS before FROM dbstat WHERE name = '%s' "
        "AND pagetype = 'leaf') WHERE before <= %zu ORDER BY before DESC LIMIT 1",
        PAGE,
        row,
        table,
        row);
    return (size_t)number_in("sound.db", sql);
}

/* The history follows the leases in their table. */
static size_t history_row(size_t n)
{
    return (size_t)number_in("sound.db", "SELECT count(*) FROM binding WHERE id < 0") + n;
}

static size_t last_page_of_history(void)
{
    const long n = number_in("sound.db", "SELECT count(*) FROM binding");

    return pointer_to("binding", (size_t)n - 1) / PAGE * PAGE;
}

static size_t past_varints(size_t at, unsigned n)
{
    while (n > 0) {
        n -= file[at++] < 0x80;
    }
    return at;
}

/* Returns the place of the last byte of a number in the head of @row: 1 is its key, and 3 the type
 * of its first column. */
static size_t place_in(const char *table, size_t row, unsigned number)
{
    const size_t at = pointer_to(table, row), page = at / PAGE * PAGE;
    const uint8_t *pointer = &file[at];

    return past_varints(page + (size_t)(pointer[0] << 8 | pointer[1]), number + 1) - 1;
}

static long count_lost(void)
{
    static const char sql[] = "SELECT count(*) + (SELECT count(*) FROM event) FROM lease_history";

    return number_in("sound.db", sql) - number_in("copy.db", sql);
}

static void assert_costs(size_t at, unsigned bits, long n_lost)
{
    write_flipped(at, bits);
    assert_int_equal(copy(store_pin_build_backup), 1);
    assert_int_equal(count_lost(), n_lost);
    assert_true(set_aside_is_marked(file_in(dir, "bad.db")));
    assert_int_not_equal(copy(store_pin_build), REFUSED);
    assert_int_equal(count_lost(), n_lost);
}

TEST(a_sound_database_has_no_damaged_row)
{
    write_flipped(0, 0);
    assert_int_equal(copy(store_pin_build_backup), 0);
    assert_int_equal(count_lost(), 0);
    assert_false(set_aside_is_marked(file_in(dir, "bad.db")));
}

TEST(a_row_of_history_that_the_schema_refuses_costs_that_row_and_verify_finds_it)
{
    const uint8_t *reason = memmem(file + last_page_of_history(), PAGE, "expired", 7);
    struct store_pin *pin = nullptr;
    struct store_problems problems;

    assert_non_null(reason);
    assert_costs((size_t)(reason - file), 1, 1);
    assert_int_equal(store_pin_open(file_in(dir, "bad.db"), &pin), 0);
    assert_int_equal(store_pin_check(pin, &problems), 0);
    assert_int_not_equal(problems.n, 0);
    (void)store_pin_free(pin);
}

TEST(rows_of_history_with_the_same_damage_are_all_counted)
{
    static const char like_the_first[] =
        "INSERT INTO binding (id, address, client_key, hw_type, hw_address, node, started_at_ms, "
        "renewed_at_ms, ended_at_ms, reason) SELECT 100000 + column1, 1, x'01', 1, x'02', 1, 1, 1, "
        "column2, column3 FROM (VALUES (1, 1, 'expired'), (2, 1, 'exqired'), (3, 1, 'exqired'), "
        "(4, NULL, 'expired'), (5, NULL, 'expired'), (6, 1, 'expired'))";
    char sql[512];

    (void)snprintf(sql, sizeof sql, "PRAGMA ignore_check_constraints = ON; %s", like_the_first);
    write_flipped(0, 0);
    sql_write(file_in(dir, "bad.db"), sql);
    sql_write(file_in(dir, "bad.db"), "PRAGMA wal_checkpoint(TRUNCATE)");
    assert_int_equal(copy(store_pin_build_backup), 4);
    assert_int_equal(count_lost(), -2);
}

/* If this fails, make sure that shape_of() in image_check.c has all that the new rule looks at. */
TEST(the_schema_has_only_the_rules_for_history_that_the_check_of_a_backup_knows)
{
    assert_string_equal(
        sql_text(
            file_in(dir, "sound.db"),
            "SELECT name, (length(sql) - length(replace(sql, 'CHECK', ''))) / 5 FROM sqlite_schema "
            "WHERE tbl_name = 'binding' AND sql NOT GLOB 'CREATE INDEX *' ORDER BY name"),
        "binding|3;binding_registered|0");
}

TEST(a_row_of_history_that_cannot_be_decoded_costs_that_row)
{
    assert_costs(place_in("binding", history_row(0), 5), 2, 1); /* the length of client_key */
    assert_costs(place_in("binding", history_row(7), 5), 2, 1);
    assert_costs(place_in("event", 20, 5), 2, 1); /* of kind */
}

TEST(a_wrong_type_or_an_unused_key_costs_nothing)
{
    assert_costs(place_in("binding", 2, 5), 1, 0);                  /* client_key becomes a text */
    assert_costs(place_in("event", 0, 5), 1, 0);                    /* kind becomes a blob */
    assert_costs(place_in("binding", history_row(1), 3 + 6), 8, 0); /* circuit_id becomes 0 */
    assert_costs(place_in("setting", 0, 1), 2, 0);
}

TEST(events_out_of_order_or_a_broken_page_make_no_image)
{
    write_flipped(place_in("event", 20, 1), 1);
    assert_int_equal(copy(store_pin_build), REFUSED);
    assert_true(set_aside_is_marked(file_in(dir, "bad.db")));
    write_flipped(last_page_of_history(), 0x40);
    assert_int_equal(copy(store_pin_build_backup), REFUSED);
}

TEST(the_check_refuses_rows_that_differ_from_the_digest)
{
    constexpr int DIGEST_AT = 14 + sizeof "office" - 1 + 32;

    struct store_pin *pin = nullptr;
    uint8_t *image = nullptr;
    size_t n = 0;
    unsigned n_damaged = 0;

    assert_int_equal(store_pin_open(file_in(dir, "sound.db"), &pin), 0);
    assert_int_equal(store_pin_build_backup(pin, &image, &n), 0);

    struct writer checksum = writer_of(image + n - 8, 8);

    image[DIGEST_AT] ^= 1;
    writer_u64(&checksum, hash64(bytes_of(image, n - 8), 0));
    assert_true(store_image_is_whole(bytes_of(image, n)));
    assert_int_equal(store_backup_check(bytes_of(image, n), &n_damaged), ERR_CORRUPT);
    free(image);
    (void)store_pin_free(pin);
}

/* Most of the file is free space, and the text of the views. */
static bool is_in_rows(size_t at, const char *pages)
{
    static const uint8_t zeroes[16];
    char page[32];

    (void)snprintf(page, sizeof page, "(%zu)", at / PAGE + 1);
    return strstr(pages, page) != nullptr && memcmp(file + at - at % 16, zeroes, 16) != 0;
}

TEST(after_any_flip_an_image_is_refused_or_can_be_restored)
{
    char *pages = strdup(sql_text(
        file_in(dir, "sound.db"),
        "SELECT '(' || pageno || ')' FROM dbstat WHERE name NOT IN ('sqlite_schema', 'meta')"));
    unsigned n_refused = 0, n_repaired = 0;

    assert_non_null(pages);
    for (uint64_t seed = 0, i = 0; i < n_flips; seed++) {
        const uint64_t bit = hash64(bytes_of_text("flip"), seed) % (n_file * 8);

        if (is_in_rows((size_t)(bit / 8), pages)) {
            write_flipped((size_t)(bit / 8), 1U << bit % 8);

            const int n = copy(store_pin_build_backup);

            if (n == REFUSED) {
                (void)copy(store_pin_build); /* which has no trial */
            }
            n_refused += n == REFUSED;
            n_repaired += n > 0;
            i++;
        }
    }
    free(pages);
    print_message("%u flips: %u refused, %u with a damaged row\n", n_flips, n_refused, n_repaired);
    assert_true(n_repaired > 0 && n_refused > 0 && n_refused < n_flips / 2);
}

int main(int argc, char **argv)
{
    n_flips = argc > 1 ? (unsigned)strtoul(argv[1], nullptr, 10) : n_flips;
    return test_run();
}
