#include <stdlib.h>

#include "base/own.h"
#include "server/services/json/long_member.h"
#include "server/services/json/object.h"
#include "support/test.h"

static const char *const keys[] = { "rows", "more", nullptr };

TEST(the_long_member_comes_last_and_the_others_are_ascii)
{
    json_auto_t *rest = JSON_OBJ(J_TEXT("note", "\u044f"));
    json_auto_t *none = json_object();
    AUTO_FREE char *both = long_member_join(rest, "rows", bytes_of_text("[1]"));
    AUTO_FREE char *alone = long_member_join(none, "rows", bytes_of_text("[]"));

    assert_string_equal(both, "{\"note\":\"\\u044F\",\"rows\":[1]}");
    assert_string_equal(alone, "{\"rows\":[]}");
    assert_null(long_member_join(nullptr, "rows", bytes_of_text("[]")));
}

TEST(only_a_member_with_exactly_that_key_stays_text)
{
    static const char text[] =
        "{\"rows\":[{\"a\":\"],\"}],\"rows2\":1,\"x\":{\"more\":2},\"y\":\",\\\"more\\\":3\"}";
    struct bytes values[2];
    json_auto_t *rest = long_member_split(bytes_of_text(text), keys, values);
    AUTO_FREE char *dumped = json_dumps(rest, JSON_COMPACT);

    assert_string_equal(dumped, "{\"rows2\":1,\"x\":{\"more\":2},\"y\":\",\\\"more\\\":3\"}");
    assert_true(bytes_equal(values[0], bytes_of_text("[{\"a\":\"],\"}]")));
    assert_int_equal(values[1].n, 0);
}

TEST(what_is_no_object_is_refused)
{
    static const char *const texts[] = { "", "{", "[]", "{\"rows\":[],\"a\"}", "{\"a\":1,}" };
    struct bytes values[2];

    for (unsigned i = 0; i < sizeof texts / sizeof *texts; i++) {
        assert_null(long_member_split(bytes_of_text(texts[i]), keys, values));
    }
}
