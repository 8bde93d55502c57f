#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "proto/level.h"
#include "proto/settings_table.h"
#include "server/config/node_file.h"
#include "server/config/settings_file.h"
#include "storage/settings/names.h"
#include "support/test.h"

/* What the two files say of names in DNS. */

#define ASSERT_TEXT(b, text) assert_true(bytes_equal(b, bytes_of(text, sizeof(text) - 1)))

static struct config_problems problems;

/* Reads settings with @top at the top level, and @own in the second of two networks. */
static struct settings_file *parse(const char *top, const char *own)
{
    struct settings_file *file = nullptr;
    char text[1024];

    (void)snprintf(
        text,
        sizeof text,
        "%s\nnetworks:\n- {name: a, subnets: [{subnet: 10.0.0.0/24}]}\n"
        "- {name: b, subnets: [{subnet: 10.0.1.0/24}], %s}\n",
        top,
        own);
    /* The defaults of later levels would hide the level that a key needs. */
    return settings_file_parse_at(bytes_of_text(text), LEVEL_FIRST, &problems, &file) == 0
               ? file
               : nullptr;
}

TEST(an_account_keeps_the_case_of_its_user_and_needs_its_level)
{
    CLEANUP(settings_file_freep)
    struct settings_file *f =
        parse("names: {zone: a, server: 10.0.0.1, account: DHCP@Corp.Example}", "");
    struct settings_document *d = nullptr;

    assert_non_null(f);
    assert_int_equal(settings_decode(f->encoded, &d), 0);
    ASSERT_TEXT(d->value.names.account, "DHCP@corp.example");
    assert_int_equal(wire_encoded_level(&settings_message, f->encoded), LEVEL_OF_GSS_TSIG);
    (void)settings_document_free(d);
}

TEST(every_key_of_names_comes_through_the_log)
{
    CLEANUP(settings_file_freep)
    struct settings_file *f = parse(
        "names: {records: {www: [10.0.0.8, 'fd00::8'], In.Office.example: www, out: a.example},\n"
        "  zone: Office.Example., never: [b, A, a], taken: number, reservations: no, reverse: no}",
        "names: {zone: b.example, server: [10.0.0.53, '[fd00::53]:5353'], key: K.,\n"
        "  reverse: '10.0.0.54:54', ttl: 5m}");
    struct settings_document *d = nullptr;

    assert_non_null(f);
    assert_int_equal(settings_decode(f->encoded, &d), 0);

    const struct names_settings *a = settings_names(&d->value, &d->value.networks[0]);
    const struct names_settings *b = settings_names(&d->value, &d->value.networks[1]);

    ASSERT_TEXT(a->zone, "office.example");
    assert_true(a->without_reverse && a->without_reservations && a->taken == NAME_TAKEN_NUMBER);
    assert_true(a->n_never == 2 && names_is_never(a, bytes_of_text("a")));
    assert_false(names_is_never(b, bytes_of_text("a")));
    ASSERT_TEXT(names_record(a, bytes_of_text("www"))->addresses[0], "\12\0\0\10");
    assert_int_equal(names_record(a, bytes_of_text("www"))->addresses[1].n, 16);
    ASSERT_TEXT(names_record(a, bytes_of_text("in"))->target, "www.office.example");
    ASSERT_TEXT(names_record(a, bytes_of_text("out"))->target, "a.example");
    assert_true(b->n_servers == 2 && b->servers[0].port == 53 && b->servers[1].port == 5353);
    ASSERT_TEXT(b->key, "k");
    ASSERT_TEXT(b->reverse_server.address, "\12\0\0\66");
    assert_true(b->reverse_server.port == 54 && b->ttl.value == 300 && !b->without_reservations);
    (void)settings_document_free(d);
}

TEST(the_names_of_a_network_count_instead_of_the_others_and_need_their_level)
{
    static const struct {
        const char *top, *own;
        bool has_a, has_b;
        unsigned n, level;
    } rows[] = {
        { "",                 "",                                false, false, 0, LEVEL_FIRST },
        { "names: no",        "",                                false, false, 0, LEVEL_FIRST },
        { "names: {zone: a}", "",                                true,  true,  1, 4           },
        { "names: {zone: a}", "names: no",                       true,  false, 1, 4           },
        { "names: {zone: a}", "names: {zone: a, taken: number}", true,  true,  2, 4           },
        { "",                 "names: {zone: b}",                false, true,  1, 4           },
    };

    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        CLEANUP(settings_file_freep) struct settings_file *f = parse(rows[i].top, rows[i].own);
        unsigned at = 0;
        unsigned n = 0;

        assert_non_null(f);
        while (settings_next_names(&f->value, &at) != nullptr) {
            n++;
        }
        assert_int_equal(n, rows[i].n);
        assert_int_equal(
            settings_names(&f->value, &f->value.networks[0]) != nullptr, rows[i].has_a);
        assert_int_equal(
            settings_names(&f->value, &f->value.networks[1]) != nullptr, rows[i].has_b);
        assert_int_equal(wire_encoded_level(&settings_message, f->encoded), rows[i].level);
    }
}

TEST(records_live_for_a_third_of_the_lease_within_bounds)
{
    static const uint32_t rows[][2] = {
        { 86400,      28800 },
        { 900,        600   },
        { 60,         60    },
        { UINT32_MAX, 86400 },
    };
    struct names_settings n = { .n_servers = 1 };

    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        assert_int_equal(names_ttl(&n, (struct seconds){ rows[i][0] }).value, rows[i][1]);
    }
    n.n_servers = 0;
    assert_int_equal(names_ttl(&n, (struct seconds){ 86400 }).value, 60);
    n.ttl.value = 7;
    assert_int_equal(names_ttl(&n, (struct seconds){ 86400 }).value, 7);
}

TEST(an_error_in_names_is_reported_once_with_its_position)
{
    static const char *const rows[][2] = {
        { "yes",                                            "1:8: \"yes\" is not a names section"           },
        { "{}",                                             "1:8: names needs the key \"zone\""             },
        { "{zone: a..b}",                                   "1:15: \"a..b\" is not a zone"                  },
        { "{zone: .}",                                      "1:15: \".\" is not a zone"                     },
        { "{zone: 10.0.0.1}",                               "1:15: \"10.0.0.1\" is not a zone"              },
        { "{zone: a, server: ns.a}",                        "1:26: \"ns.a\" is not an address"              },
        { "{zone: a, server: 0.0.0.0}",                     "1:26: \"0.0.0.0\" is not an address"           },
        { "{zone: a, server: '10.0.0.1:0'}",                "1:26: \"10.0.0.1:0\" is not an address"        },
        { "{zone: a, server: []}",                          "1:26: server: the list has 0 items"            },
        { "{zone: a, key: k}",                              "1:8: \"key\" is for updates"                   },
        { "{zone: a, key: c2VjcmV0IQ==}",                   "1:23: this looks like a secret; expected none" },
        { "{zone: a, account: u@a}",                        "1:8: \"account\" is for updates"               },
        { "{zone: a, account: CORP\\u}",                    "1:27: \"CORP"                                  },
        { "{zone: a, server: '::1', account: u@a, key: k}", "1:8: \"account\" signs the updates"            },
        { "{zone: a, reverse: 10.0.0.1}",                   "1:8: an address in \"reverse\" is for updates" },
        { "{zone: a, server: 10.0.0.1, records: {b: c}}",   "1:8: \"records\" are for a zone"               },
        { "{zone: a, records: {b: b}}",                     "1:8: the record b leads in a circle"           },
        { "{zone: a, records: {b: c, B.a: c}}",             "1:27: the record b appears twice"              },
        { "{zone: a, records: {b: 10.0.0.256}}",            "1:31: \"10.0.0.256\" is not what a record"     },
        { "{zone: a, records: {b: [c]}}",                   "1:32: \"c\" is not an address"                 },
        { "{zone: a, records: {'*': c}}",                   "1:28: \"*\" is not the name of a record"       },
        { "{zone: a, records: {b.c.: c}}",                  "1:28: \"b.c.\" is not the name of a record"    },
        { "{zone: a, never: [b.c]}",                        "1:26: \"b.c\" is not a host name"              },
        { "{zone: a, ttl: 0}",                              "1:23: \"0\" is not a duration for this key"    },
        { "{zone: b, server: 10.0.0.1}",                    "4:54: another network has the zone b too"      },
    };

    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        char text[PROBLEM_LINE_MAX];

        (void)snprintf(text, sizeof text, "names: %s", rows[i][0]);
        assert_null(parse(text, "names: {zone: b}"));
        (void)problem_format(&problems.list[0], "f", text);
        text[2 + strlen(rows[i][1])] = '\0';
        assert_string_equal(text + 2, rows[i][1]);
        assert_int_equal(problems.n, 1);
    }
}

static struct node_file *parse_node(const char *names)
{
    struct node_file *file = nullptr;
    char text[512];

    (void)snprintf(
        text,
        sizeof text,
        "{node: 1, data: d, links: auto, names: %s, cluster: {name: c, tls: none,\n"
        "  listen: '127.0.0.1:1', members: [{id: 1, address: '127.0.0.1:1'}]}}",
        names);
    return node_file_parse(bytes_of_text(text), &problems, &file) == 0 ? file : nullptr;
}

TEST(a_node_says_where_it_listens_and_where_its_keys_are)
{
    CLEANUP(node_file_freep)
    struct node_file *f = parse_node("{keys: /k, listen: [0.0.0.0, '10.0.0.1:5353']}");
    CLEANUP(node_file_freep) struct node_file *silent = parse_node("{listen: none}");

    assert_non_null(f);
    assert_non_null(silent);
    assert_string_equal(node_text(f->value.names.keys), "/k");
    assert_true(f->value.names.n_listen == 2 && !f->value.names.is_silent);
    assert_true(f->value.names.listen[0].port == 53 && f->value.names.listen[1].port == 5353);
    assert_true(silent->value.names.is_silent);
    assert_null(parse_node("{listen: eth0}"));
}
