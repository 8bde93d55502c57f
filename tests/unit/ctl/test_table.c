#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/table.h"
#include "server/services/json/object.h"
#include "support/test.h"

static const char *const names[] = { "ADDRESS", "HOSTNAME" };

static struct table *two_rows(void)
{
    struct table *t = table_new(names, 2);
    json_t *const first[] = { json_string("10.0.0.1"), json_string("printer") };
    json_t *const second[] = { json_string("10.0.0.20"), json_string("a\x1b[31m, \"b\"") };

    assert_non_null(t);
    assert_true(table_add(t, first));
    assert_true(table_add(t, second));
    for (unsigned i = 0; i < 2; i++) {
        json_decref(first[i]);
        json_decref(second[i]);
    }
    return t;
}

/* What is printed with @width; 1 as width: CSV. The caller frees it. */
static char *printed(struct table *t, unsigned width)
{
    char *text = nullptr;
    size_t n = 0;
    FILE *f = open_memstream(&text, &n);

    assert_non_null(f);
    if (width == 1) {
        table_print_csv(t, f);
    } else {
        table_print(t, f, width);
    }
    assert_int_equal(fclose(f), 0);
    return text;
}

TEST(columns_are_aligned_and_control_bytes_escaped)
{
    struct table *t = two_rows();
    char *text = printed(t, 0);

    assert_string_equal(
        text,
        "ADDRESS    HOSTNAME\n"
        "10.0.0.1   printer\n"
        "10.0.0.20  a\\x1b[31m, \"b\"\n");
    free(text);
    t = table_free(t);
}

TEST(letters_that_a_sentence_quotes_are_letters_again)
{
    static const struct {
        const char *text, *printed;
    } rows[] = {
        { "\"B\\xc3\\xbcro\" is not a name",  "\"B\xc3\xbcro\" is not a name"   },
        { "\\xd0\\x9d\\\\ \\x1b[31m \x1b[0m", "\xd0\x9d\\\\ \\x1b[31m \\x1b[0m" },
        { "\\xe2\\x80\\xae \\xfc \\x \\xc",   "\\xe2\\x80\\xae \\xfc \\x \\xc"  },
    };

    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        char *text = escape_sentence(rows[i].text);

        assert_string_equal(text, rows[i].printed);
        free(text);
    }
}

TEST(a_narrow_terminal_cuts_the_widest_column)
{
    struct table *t = two_rows();
    char *text = printed(t, 22);

    assert_string_equal(
        text,
        "ADDRESS    HOSTNAME\n"
        "10.0.0.1   printer\n"
        "10.0.0.20  a\\x1b[31...\n");
    free(text);
    t = table_free(t);
}

TEST(a_last_column_yields_only_where_it_would_cut_others)
{
    struct table *t = two_rows();

    table_yield_last(t, 0);
    table_yield_last(t, 80);

    char *text = printed(t, 80);

    assert_non_null(strstr(text, "HOSTNAME"));
    free(text);
    table_yield_last(t, 22);
    text = printed(t, 22);
    assert_string_equal(text, "ADDRESS\n10.0.0.1\n10.0.0.20\n");
    free(text);
    t = table_free(t);
}

TEST(addresses_are_cut_last_and_a_wrapped_column_never)
{
    static const char *const addresses[] = { "192.168.100.20/24",
                                             "[2001:db8::1]:547",
                                             "02:00:00:00:00:01" };

    for (unsigned i = 0; i < ARRAY_LENGTH(addresses); i++) {
        struct table *t = table_new(names, 2);
        json_t *const row[] = { json_string(addresses[i]), json_string("one two three") };

        assert_true(table_add(t, row));
        table_wrap_last(t);

        char *text = printed(t, 27);

        assert_non_null(strstr(text, addresses[i]));
        assert_non_null(strstr(text, "  one two\n                   three\n"));
        free(text);
        json_decref(row[0]);
        json_decref(row[1]);
        (void)table_free(t);
    }
}

TEST(a_row_whose_addresses_do_not_fit_is_a_record)
{
    static const char *const more[] = { "ADDRESS", "CLIENT", "NAME", "at" };
    struct table *t = table_new(more, 4);
    json_t *row = JSON_ARRAY(
        json_string("192.168.100.21"),
        json_string("02:00:00:00:09:15"),
        json_null(),
        json_string("2026-03-02T12:24:00.000Z"));
    json_t *values[4];

    for (unsigned i = 0; i < 4; i++) {
        values[i] = json_array_get(row, i);
    }
    assert_true(table_add(t, values) && table_add(t, values));

    char *text = printed(t, 64);

#define RECORD \
    "ADDRESS  192.168.100.21\nCLIENT   02:00:00:00:09:15\nat       2026-03-02T12:24:00.000Z\n"
    assert_string_equal(text, RECORD "\n" RECORD);
    free(text);
    text = printed(t, 65);
    assert_non_null(strstr(text, "\n192.168.100.21  02:00:00:00:09:15        2026-03-02T12:24:"));
    free(text);
    json_decref(row);
    (void)table_free(t);
}

TEST(a_text_is_not_cut_within_an_address)
{
    struct table *t = table_new(names, 2);
    json_t *const row[] = { json_string("node 2 (192.168.1.210) is up"), json_string("x") };

    assert_true(table_add(t, row));

    char *text = printed(t, 33);

    assert_string_equal(text, "ADDRESS                  HOSTNAME\nnode 2 (...              x\n");
    free(text);
    json_decref(row[0]);
    json_decref(row[1]);
    (void)table_free(t);
}

TEST(csv_quotes_what_needs_it)
{
    struct table *t = two_rows();
    char *text = printed(t, 1);

    assert_string_equal(
        text,
        "ADDRESS,HOSTNAME\r\n"
        "10.0.0.1,printer\r\n"
        "10.0.0.20,\"a\\x1b[31m, \"\"b\"\"\"\r\n");
    free(text);
    t = table_free(t);
}

TEST(numbers_truth_and_nothing_have_a_text)
{
    struct table *t = table_new(names, 2);
    json_t *const row[] = { json_integer(42), json_null() };
    char *text = nullptr;

    assert_true(table_add(t, row));
    text = printed(t, 0);
    assert_string_equal(text, "ADDRESS  HOSTNAME\n42       \n");
    free(text);
    json_decref(row[0]);
    t = table_free(t);
}

TEST(a_real_number_has_the_digits_that_sqlite_prints)
{
    struct table *t = table_new(names, 2);
    json_t *const row[] = { json_real(55.6), json_real(1.0 / 3) };
    char *text = nullptr;

    assert_true(table_add(t, row));
    text = printed(t, 0);
    assert_non_null(strstr(text, "\n55.6     0.333333333333333\n"));
    free(text);
    json_decref(row[0]);
    json_decref(row[1]);
    t = table_free(t);
}

TEST(letters_of_all_languages_are_printed_and_marks_that_turn_a_line_are_not)
{
    struct table *t = table_new(names, 2);
    json_t *const first[] = { json_string("B\u00fcro"), json_string("\u6771\u4eac") };
    json_t *const second[] = { json_string("a\u202eb\xc2\x85"), json_string("x") };
    char *text = nullptr;

    assert_true(table_add(t, first));
    assert_true(table_add(t, second));
    text = printed(t, 0);
    assert_string_equal(
        text,
        "ADDRESS                 HOSTNAME\n"
        "B\u00fcro                    \u6771\u4eac\n"
        "a\\xe2\\x80\\xaeb\\xc2\\x85  x\n");
    free(text);
    text = printed(t, 18);
    assert_string_equal(
        text,
        "ADDRESS   HOSTNAME\n"
        "B\u00fcro      \u6771\u4eac\n"
        "a\\xe2...  x\n");
    free(text);
    for (unsigned i = 0; i < 2; i++) {
        json_decref(first[i]);
        json_decref(second[i]);
    }
    t = table_free(t);
}

TEST(what_a_spreadsheet_would_take_for_a_formula_is_text_in_csv_and_a_number_is_a_number)
{
    struct table *t = table_new(names, 2);
    json_t *const row[] = { json_string("=cmd|\" /C calc\"!A0"), json_integer(-1) };
    char *text = nullptr;

    assert_true(table_add(t, row));
    text = printed(t, 1);
    assert_string_equal(text, "ADDRESS,HOSTNAME\r\n\"'=cmd|\"\" /C calc\"\"!A0\",-1\r\n");
    free(text);
    json_decref(row[0]);
    json_decref(row[1]);
    t = table_free(t);
}

int main(void)
{
    assert_non_null(setlocale(LC_CTYPE, "C.UTF-8"));

    return test_run();
}
