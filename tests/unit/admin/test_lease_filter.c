#include <fnmatch.h>
#include <locale.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/admin/leases/lease_filter.h"
#include "support/test.h"

static char error[WHERE_ERROR_MAX];

TEST(filters_become_conditions)
{
    struct lease_filter f = {};

    assert_true(lease_filter_set(&f, "address", "10.0.0.1", error));
    assert_true(lease_filter_set(&f, "hw-address", "02-00-00-00-AA-01", error));
    assert_true(lease_filter_set(&f, "client-id", "01:02:AB", error));
    assert_true(lease_filter_set(&f, "hostname", "o'brien*", error));
    assert_true(lease_filter_set(&f, "limit", "10", error));
    assert_true(lease_filter_set(&f, "sort", "-expires-at", error));
    assert_int_equal(f.where.n, 4);
    assert_string_equal(f.where.conditions[0].value, "10.0.0.1");
    assert_string_equal(f.where.conditions[1].value, "02:00:00:00:aa:01");
    assert_string_equal(f.where.conditions[2].value, "0102ab");
    assert_false(f.where.conditions[2].is_pattern);
    assert_true(f.where.conditions[3].is_pattern);
    assert_int_equal(f.limit, 10);
    assert_int_equal(f.sort, LEASE_COLUMN_EXPIRES_AT);
    assert_true(f.is_backward);
}

TEST(every_column_sorts)
{
    for (unsigned i = 0; i < LEASE_COLUMN_COUNT; i++) {
        struct lease_filter f = {};

        assert_true(lease_filter_set(&f, "sort", lease_column_name((enum lease_column)i), error));
        assert_int_equal(f.sort, i);
    }
}

TEST(values_of_another_form_are_refused)
{
    static const struct {
        const char *key, *value;
    } rows[] = {
        { "address",    "10.0.0.1' OR 1=1"     },
        { "address",    "10.0.0.300"           },
        { "address",    "2001:db8::1/56"       },
        { "address",    "::"                   },
        { "family",     "5"                    },
        { "kind",       "lease"                },
        { "state",      "bound' --"            },
        { "network",    "lan'"                 },
        { "hw-address", "02'00"                },
        { "hostname",   "line\nbreak"          },
        { "hostname",   "line\nbreak*"         },
        { "hostname",   ""                     },
        { "node",       "-1"                   },
        { "limit",      "0"                    },
        { "limit",      "100001"               },
        { "after",      "99999999999999999999" },
        { "after",      "0g@10.0.0.1"          },
        { "after",      "012@10.0.0.1"         },
        { "sort",       "no-such-column"       },
        { "sort",       "--address"            },
        { "search",     ""                     },
        { "search",     " "                    },
        { "sql",        "1"                    },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        struct lease_filter f = {};

        assert_false(lease_filter_set(&f, rows[i].key, rows[i].value, error));
        assert_int_equal(f.where.n, 0);
    }
}

static bool meets(enum where_list list, const char *key, const char *value, const char *cell)
{
    struct where w = {};

    assert_true(where_add(&w, list, key, value, error));
    return where_meets(&w.conditions[0], cell);
}

TEST(a_value_meets_whole_cells_or_words)
{
    static const struct {
        const char *key, *value, *cell;
        bool meets;
    } rows[] = {
        { "network",    "lan",           "lan",                      true  },
        { "network",    "lan",           "vlan40",                   false },
        { "network",    " LAN",          "lan",                      true  },
        { "tag",        "lab",           "old lab",                  true  },
        { "tag",        "lab",           "lab2 slab",                false },
        { "tag",        "*",             "",                         false },
        { "address",    "10.0.0.1",      "10.0.0.10",                false },
        { "address",    "10.0.*",        "10.0.0.10",                true  },
        { "address",    "2001:DB8::/32", "fd00::1 2001:db8::1",      true  },
        { "address",    "2001:db8:1::5", "2001:db8:1::/56",          true  },
        { "address",    "2001:db8:1::5", "2001:db8:2::/56 10.0.0.1", false },
        { "hw-address", "02-00-AA*",     "02:00:aa:00:00:01",        true  },
        { "hostname",   "Nas.",          "NAS",                      true  },
        { "comment",    "room 1",        "room 1",                   true  },
        { "comment",    "room",          "room 1",                   false },
        { "comment",    "[old] pc",      "[old] pc",                 true  },
        { "comment",    "*СКЛАД*",       "Старый склад",             true  },
        { "circuit-id", "0x6574",        "et",                       true  },
        { "circuit-id", "ET",            "et",                       false },
    };

    assert_non_null(setlocale(LC_CTYPE, "C.UTF-8"));
    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        assert_int_equal(
            meets(WHERE_RESERVATIONS, rows[i].key, rows[i].value, rows[i].cell), rows[i].meets);
    }
}

TEST(each_list_has_its_own_keys)
{
    struct where w = {};

    assert_true(meets(WHERE_BLOCKS, "kind", "hw-prefix", "hw-prefix"));
    assert_false(where_add(&w, WHERE_LEASES, "kind", "hw-prefix", error));
    assert_false(where_add(&w, WHERE_LEASES, "kind", "or", error));
    assert_false(where_add(&w, WHERE_NAMES, "state", "bound", error));
    assert_false(where_add(&w, WHERE_RESERVATIONS, "network", "", error));
    assert_int_equal(w.n, 0);
}

TEST(a_star_matches_as_in_a_shell)
{
    static const char *const patterns[] = { "*",  "a*",  "*a", "*a*b", "**a**",
                                            "ab", "*ab", "",   "a*a",  "*aab*b" };
    static const char *const texts[] = { "",     "a",    "b",  "ab", "aab",      "aaab",
                                         "abab", "aabb", "ba", "a[", "xaabaabxb" };

    for (unsigned i = 0; i < ARRAY_LENGTH(patterns); i++) {
        for (unsigned k = 0; k < ARRAY_LENGTH(texts); k++) {
            assert_int_equal(
                where_pattern_matches(patterns[i], texts[k]),
                fnmatch(patterns[i], texts[k], FNM_NOESCAPE) == 0);
        }
    }
}

TEST(brackets_and_question_marks_stand_for_themselves)
{
    assert_true(meets(WHERE_RESERVATIONS, "comment", "[old]*", "[old] printer"));
    assert_false(meets(WHERE_RESERVATIONS, "comment", "[old]*", "door lock"));
    assert_false(meets(WHERE_RESERVATIONS, "comment", "room [12]", "room 1"));
    assert_true(meets(WHERE_RESERVATIONS, "comment", "*gone?", "is it gone?"));
    assert_false(meets(WHERE_RESERVATIONS, "comment", "pc?", "pc1"));
    assert_false(meets(WHERE_LEASES, "circuit-id", "eth?*", "eth0"));
}

TEST(conditions_beyond_the_capacity_are_refused)
{
    struct lease_filter f = {};
    char longest[WHERE_VALUE_MAX];

    memset(longest, 'a', sizeof longest - 1);
    longest[sizeof longest - 1] = '\0';
    for (unsigned i = 0; i < WHERE_CONDITIONS_MAX; i++) {
        assert_true(lease_filter_set(&f, "hostname", longest, error));
    }
    assert_false(lease_filter_set(&f, "hostname", longest, error));
}

TEST(the_cursor_of_a_page_survives_its_text)
{
    const struct bytes none = bytes_of(nullptr, 0);
    struct lease_address address = { .v4 = ip4_of(0x0a000001) };
    struct lease_filter f = {};
    uint8_t key[LEASE_KEY_MAX + 1];
    char text[LEASE_RANK_TEXT_MAX];

    memset(key, 0xfe, sizeof key);
    (void)lease_rank_text(bytes_of(key, sizeof key), &address, text);
    assert_true(lease_filter_set(&f, "after", text, error));
    assert_true(f.has_after);
    assert_int_equal(f.after.n_key, sizeof key);
    assert_memory_equal(f.after.key, key, sizeof key);
    assert_int_equal(f.after.address.v4.value, 0x0a000001);
    assert_string_equal(lease_rank_text(none, &address, text), "10.0.0.1");
    assert_true(prefix6_parse("2001:db8:8000::/56", &address.v6));
    assert_string_equal(lease_rank_text(none, &address, text), "2001:db8:8000::_56");
    assert_true(lease_filter_set(&f, "after", text, error));
    assert_true(prefix6_equal(f.after.address.v6, address.v6));
}

TEST(the_longest_page_grows_with_the_leases)
{
    struct lease_filter f = {};

    assert_int_equal(lease_filter_limit(&f, 1000000), 1000);
    assert_true(lease_filter_set(&f, "limit", "10000", error));
    assert_int_equal(lease_filter_limit(&f, 50), 10000);
    assert_int_equal(lease_filter_limit(&f, 1000000), 10000);
    assert_true(lease_filter_set(&f, "limit", "100000", error));
    assert_int_equal(lease_filter_limit(&f, 100000), 10000);
    assert_int_equal(lease_filter_limit(&f, 1000000), 62500);
    assert_int_equal(lease_filter_limit(&f, 4000000), 100000);
}
