#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/ctl/output/sql_rows.h"
#include "support/test.h"

#define COLUMNS "{\"columns\":[\"n\",\",\\\"rows\\\":[\"]"
#define ROWS    ",\"rows\":[[1,\"],\"],\n[22222,null],\n[3,55.6]]"

static const char streamed[] = COLUMNS ROWS ",\"next\":null,\"truncated\":false}\n";
static const char whole[] = COLUMNS ",\"truncated\":false,\"next\":null" ROWS "}\n";

static char printed[256];

/* Gives @body octet by octet. Returns whether it counts as whole. */
static bool print(struct bytes body, enum table_format format, size_t held_max)
{
    struct sql_rows s = { .format = format, .held_max = held_max };

    printed[0] = '\0';
    s.to = fmemopen(printed, sizeof printed, "w");
    assert_non_null(s.to);
    for (size_t i = 0; i < body.n; i++) {
        assert_true(sql_rows_take(&s, bytes_slice(body, i, 1)));
        assert_true(held_max > 0 || s.n < 100);
    }

    json_t *others = sql_rows_end(&s, false);
    const bool is_whole = json_is_false(json_object_get(others, "truncated"));

    json_decref(others);
    assert_int_equal(fclose(s.to), 0);
    sql_rows_deinit(&s);
    return is_whole;
}

TEST(both_layouts_give_the_same_rows_however_much_is_held)
{
    for (unsigned i = 0; i < 2 * sizeof whole; i++) {
        const struct bytes body = bytes_of_text(i % 2 == 0 ? streamed : whole);

        assert_true(print(body, TABLE_CSV, i / 2));
        assert_string_equal(printed, "n,\",\"\"rows\"\":[\"\r\n1,\"],\"\r\n22222,\r\n3,55.6\r\n");
    }
}

TEST(held_rows_are_aligned_and_later_ones_widen_their_column)
{
    assert_true(print(bytes_of_text(streamed), TABLE_HUMAN, 1000));
    assert_string_equal(printed, "n      ,\"rows\":[\n1      ],\n22222  \n3      55.6\n");
    assert_true(print(bytes_of_text(streamed), TABLE_HUMAN, 0));
    assert_string_equal(printed, "n  ,\"rows\":[\n1  ],\n22222  \n3      55.6\n");
}

TEST(no_rows_are_a_heading_or_an_empty_list)
{
    const struct bytes body =
        bytes_of_text("{\"columns\":[\"n\"],\"rows\":[],\"truncated\":false}\n");

    assert_true(print(body, TABLE_CSV, 0));
    assert_string_equal(printed, "n\r\n");
    assert_true(print(body, TABLE_JSON, 1000));
    assert_string_equal(printed, "[]\n");
}

TEST(a_body_that_breaks_off_is_never_whole_and_gives_no_valid_json)
{
    for (size_t n = 0; n < strlen(streamed) - 1; n++) {
        assert_false(print(bytes_of(streamed, n), TABLE_JSON, n % 2 * 1000));
        assert_null(json_loads(printed, 0, nullptr));
    }
    assert_false(print(bytes_of_text(COLUMNS ROWS ",\"truncated\":true}\n"), TABLE_JSON, 0));
    assert_null(json_loads(printed, 0, nullptr));
}

#define ONE_ROW(columns, cells) \
    bytes_of_text("{\"columns\":[" columns "],\"rows\":[[" cells "]],\"truncated\":false}\n")

TEST(cells_are_decoded_and_then_escaped_and_guarded)
{
    const struct bytes body = ONE_ROW(
        "\"a\",\"b\",\"c\",\"d\",\"e\",\"f\"",
        "\"\\u041F\\u041A\",\"=1,\\\"2\\\"\",-5,\"-5\",\"\\u001B[2J\\n\",1e20");

    assert_true(print(body, TABLE_CSV, 1000));
    assert_string_equal(
        printed, "a,b,c,d,e,f\r\nПК,\"'=1,\"\"2\"\"\",-5,'-5,\\x1b[2J\\x0a,1e20\r\n");
    assert_true(print(body, TABLE_JSON, 1000));
    assert_string_equal(
        printed,
        "[\n{\"a\":\"\\u041F\\u041A\",\"b\":\"=1,\\\"2\\\"\",\"c\":-5,\"d\":\"-5\","
        "\"e\":\"\\u001B[2J\\n\",\"f\":1e20}\n]\n");
}

TEST(json_has_the_last_of_the_columns_that_share_a_name)
{
    assert_true(print(ONE_ROW("\"a\",\"b\",\"a\"", "1,null,3"), TABLE_JSON, 0));
    assert_string_equal(printed, "[\n{\"a\":3,\"b\":null}\n]\n");
}

TEST(a_row_that_lacks_a_cell_is_malformed)
{
    assert_false(print(ONE_ROW("\"a\",\"b\"", "1"), TABLE_CSV, 1000));
    assert_string_equal(printed, "");
}
