#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "base/strbuf.h"
#include "server/services/json/row_reader.h"
#include "support/test.h"

static const char object[] =
    "{\"plain\":\"a,]}\",\"none\":null, \"n\": 12 ,\"yes\":true,\"no\":false,"
    "\"escaped\":\"\\u044F\\\"\",\"raw\":\"я\",\"list\":[1, {\"a\":\"]\"}]}";

static bool is_read(struct bytes text)
{
    CLEANUP(row_reader_deinit) struct row_reader r = {};

    return row_read(&r, &text);
}

TEST(members_are_found_by_their_names)
{
    CLEANUP(row_reader_deinit) struct row_reader r = {};
    struct bytes text = bytes_of_text(object);

    assert_true(row_read(&r, &text));
    assert_int_equal(text.n, 0);
    assert_string_equal(row_text(&r, "plain"), "a,]}");
    assert_string_equal(row_text(&r, "n"), "12");
    assert_string_equal(row_text(&r, "yes"), "true");
    assert_string_equal(row_text(&r, "no"), "false");
    assert_string_equal(row_text(&r, "escaped"), "я\"");
    assert_string_equal(row_text(&r, "raw"), "я");
    assert_string_equal(row_text(&r, "list"), "[1,{\"a\":\"]\"}]");
    assert_null(row_find(&r, "none"));
    assert_string_equal(row_text(&r, "plai"), "");
}

TEST(a_row_leaves_what_follows_and_forgets_the_one_before)
{
    CLEANUP(row_reader_deinit) struct row_reader r = {};
    struct bytes text = bytes_of_text("{\"a\":1}[\"1\",1]{},");

    assert_true(row_read(&r, &text) && row_read(&r, &text));
    assert_int_equal(r.n, 2);
    assert_true(!r.cells[0].is_literal && r.cells[1].is_literal);
    assert_null(row_find(&r, "a"));
    assert_true(row_read(&r, &text));
    assert_int_equal(r.n, 0);
    assert_true(bytes_equal(text, bytes_of_text(",")));
}

TEST(a_malformed_or_unfinished_row_is_refused)
{
    static const char *const bad[] = { "1",     "[1,]",      "[,1]",       "[1}",
                                       "[1 2]", "[nul]",     "[\"a\"b]",   "[\"\n\"]",
                                       "{1:2}", "{\"a\" 1}", "[\"\xff\"]", "[\"\\u0000\"]" };

    FOREACH(text, bad, ARRAY_LENGTH(bad)) {
        assert_false(is_read(bytes_of_text(*text)));
    }
    for (size_t n = 0; n < strlen(object); n++) {
        assert_false(is_read(bytes_of(object, n)));
    }
}

TEST(a_row_has_a_limited_number_of_cells)
{
    char text[2 * ROW_CELLS_MAX + 8];

    for (int n = ROW_CELLS_MAX; n <= ROW_CELLS_MAX + 1; n++) {
        struct strbuf row = strbuf_of(text, sizeof text);

        for (int i = 0; i < n; i++) {
            strbuf_printf(&row, "%c1%s", i == 0 ? '[' : ',', i + 1 == n ? "]" : "");
        }
        assert_int_equal(is_read(bytes_of_text(text)), n == ROW_CELLS_MAX);
    }
}
