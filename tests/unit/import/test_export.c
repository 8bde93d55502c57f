#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "server/config/settings_file.h"
#include "server/import/compare/compare.h"
#include "server/import/export/export.h"
#include "server/import/import.h"
#include "support/test.h"

/* Export round trip: settings that are written for another server and imported again must give
 * clients the same. The settings are the expected results of test_import_cases.c. */
constexpr int TEXT_SIZE = 256 * 1024;

static void read_sample(const char *name, char out[TEXT_SIZE])
{
    char path[512];
    FILE *f = nullptr;

    (void)snprintf(path, sizeof path, "%s/%s", SAMPLES, name);
    f = fopen(path, "r");
    assert_non_null(f);
    out[fread(out, 1, TEXT_SIZE - 1, f)] = '\0';
    assert_int_equal(fclose(f), 0);
}

/* Returns the number of differences after the round trip, and how many of them were reported. */
static unsigned go_back(const char *format, const char *yaml, unsigned *ret_told)
{
    static struct config_problems problems;
    const struct import_options options = { .charset = "windows-1252" };
    struct settings_file *settings = nullptr;
    struct compare_result result;
    struct plan *notes = nullptr;
    struct plan *back = nullptr;
    char *text = nullptr;

    problems.n = 0;
    assert_int_equal(settings_file_parse(bytes_of_text(yaml), &problems, &settings), 0);
    assert_int_equal(plan_new(&notes), 0);
    text = export_format_by_name(format)->write(notes, &settings->value);
    assert_non_null(text);
    assert_int_equal(plan_new(&back), 0);
    assert_int_equal(
        import_configuration(back, import_format_by_name(format), bytes_of_text(text), &options),
        0);
    assert_int_equal(compare_settings(back, settings->encoded, &result), 0);
    for (const struct compare_row *r = result.rows; r != nullptr; r = r->next) {
        (void)printf("%s %s %s: %s -> %s\n", r->subnet, r->clients, r->what, r->had, r->has);
    }
    *ret_told = notes->n_notes[PLAN_LEFT_OUT] + notes->n_notes[PLAN_CHANGED];
    back = plan_free(back);
    notes = plan_free(notes);
    settings = settings_file_free(settings);
    free(text);
    return result.n;
}

TEST(clients_have_on_the_way_back_what_they_had)
{
    static const struct {
        const char *format, *sample;
    } ways[] = {
        { "kea",   "dhcpd.conf.yaml" },
        { "dhcpd", "dhcpd.conf.yaml" },
    };

    static char yaml[TEXT_SIZE];
    unsigned n_told = 0;

    for (unsigned i = 0; i < sizeof ways / sizeof ways[0]; i++) {
        (void)printf("%s: %s\n", ways[i].format, ways[i].sample);
        read_sample(ways[i].sample, yaml);
        assert_int_equal(go_back(ways[i].format, yaml, &n_told), 0);
    }
}

TEST(classes_keep_their_precedence_in_an_export)
{
    static const char yaml[] =
        "networks:\n"
        "- name: lan\n"
        "  options: {time-offset: 1, log-servers: 10.7.0.1, ntp-servers: 10.7.0.1}\n"
        "  subnets:\n"
        "  - subnet: 10.7.0.0/24\n"
        "    options: {time-offset: 2, log-servers: 10.7.0.2}\n"
        "    pools: [{range: 10.7.0.10-10.7.0.99, options: {time-offset: 3}}]\n"
        "- name: hall\n"
        "  options: {log-servers: 10.8.0.1}\n"
        "  subnets:\n"
        "  - subnet: 10.8.0.0/24\n"
        "    options: {time-offset: 2}\n"
        "    pools: [{range: 10.8.0.10-10.8.0.99}]\n"
        "classes:\n"
        "- {name: a, match: {vendor-class: a}, behind: pool, options: {time-offset: 4}}\n"
        "- {name: b, match: {vendor-class: b}, behind: subnet, options: {log-servers: 10.7.0.4}}\n"
        "- {name: c, match: {vendor-class: c}, behind: network, options: {ntp-servers: "
        "10.7.0.4}}\n";
    unsigned n_told = 0;

    assert_int_equal(go_back("dhcpd", yaml, &n_told), 0);
    assert_int_equal(go_back("kea", yaml, &n_told), 0);
}

/* How often the file for the other server has @word. */
static unsigned count_word(const char *format, const char *yaml, const char *word)
{
    static struct config_problems problems;
    struct settings_file *settings = nullptr;
    struct plan *notes = nullptr;
    char *text = nullptr;
    unsigned n = 0;

    problems.n = 0;
    assert_int_equal(settings_file_parse(bytes_of_text(yaml), &problems, &settings), 0);
    assert_int_equal(plan_new(&notes), 0);
    text = export_format_by_name(format)->write(notes, &settings->value);
    assert_non_null(text);
    for (const char *at = strstr(text, word); at != nullptr; at = strstr(at + 1, word)) {
        n++;
    }
    free(text);
    notes = plan_free(notes);
    settings = settings_file_free(settings);
    return n;
}

TEST(a_machine_has_its_address_by_each_mac_and_what_its_class_gives)
{
    static const char yaml[] = "networks:\n"
                               "- name: lan\n"
                               "  bootp: dynamic\n"
                               "  bootp-lease-time: 2h\n"
                               "  subnets:\n"
                               "  - subnet: 10.7.0.0/24\n"
                               "    options: {domain-name-servers: 10.7.0.1}\n"
                               "    reservations:\n"
                               "    - {hw-address: [\"02:00:00:00:00:01\", \"02:00:00:00:00:02\"], "
                               "address: 10.7.0.9, classes: [kids]}\n"
                               "classes:\n"
                               "- {name: kids, options: {domain-name-servers: 9.9.9.9}}\n";
    static const char *const formats[] = { "kea", "dhcpd" };

    for (unsigned i = 0; i < ARRAY_LENGTH(formats); i++) {
        assert_true(count_word(formats[i], yaml, "02:00:00:00:00:01") > 0);
        assert_true(count_word(formats[i], yaml, "02:00:00:00:00:02") > 0);
    }
    assert_true(count_word("kea", yaml, "\"ip-reservations-unique\": false") > 0);
    /* For the servers of the others. */
    assert_true(count_word("kea", yaml, "\"require-client-classes\"") > 0);
    assert_true(count_word("dhcpd", yaml, "dynamic-bootp-lease-length 7200;") > 0);
}

TEST(global_reservations_are_written_once_for_each_server)
{
    static const char yaml[] =
        "networks:\n"
        "- {name: a, subnets: [{subnet: 10.7.0.0/24}]}\n"
        "- name: b\n"
        "  subnets:\n"
        "  - subnet: 10.8.0.0/24\n"
        "    reservations: [{hw-address: \"02:00:00:00:00:01\", address: 10.8.0.9}]\n"
        "reservations:\n"
        "- {hw-address: \"02:00:00:00:00:01\", hostname: roamer}\n"
        "- {hw-address: [\"02:00:00:00:00:02\", \"02:00:00:00:00:03\"], hostname: laptop,\n"
        "   duid: \"00:03:00:01:02:00:00:00:00:09\"}\n"
        "- {interface-id: olt1, hostname: dsl-line}\n";
    static const char *const formats[] = { "kea", "dhcpd", "dnsmasq" };

    for (unsigned i = 0; i < ARRAY_LENGTH(formats); i++) {
        assert_int_equal(count_word(formats[i], yaml, "roamer"), 1);
        assert_int_equal(count_word(formats[i], yaml, "02:00:00:00:00:03"), 1);
        assert_int_equal(count_word(formats[i], yaml, "dsl-line"), 0);
    }
    assert_int_equal(count_word("kea", yaml, "\"reservations-global\": true"), 1);
}

/* Kea refuses a file with two reservations for one identifier. */
TEST(a_machine_known_by_another_mark_is_written_once)
{
    static const char form[] = "networks:\n"
                               "- name: lan\n"
                               "  subnets:\n"
                               "  - subnet: 10.7.0.0/24\n"
                               "    reservations:\n"
                               "    - {hw-address: [\"02:00:00:00:00:01\", \"02:00:00:00:00:02\"], "
                               "address: 10.7.0.9, %s}\n";

    static const char two[] =
        "networks:\n"
        "- name: lan\n"
        "  subnets:\n"
        "  - subnet: 10.7.0.0/24\n"
        "    reservations:\n"
        "    - {hw-address: \"02:00:00:00:00:01\", circuit-id: port1, address: 10.7.0.9}\n"
        "    - {circuit-id: port1, address: 10.7.0.8}\n";

    static const struct {
        const char *format, *mark, *word;
    } rows[] = {
        { "kea",   "client-id: \"01:02\"", "\"ip-address\"" },
        { "kea",   "circuit-id: port1",    "\"ip-address\"" },
        { "dhcpd", "client-id: \"01:02\"", "fixed-address"  },
        { "dhcpd", "remote-id: port1",     "fixed-address"  },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        char yaml[512];

        (void)snprintf(yaml, sizeof yaml, form, rows[i].mark);
        assert_int_equal(count_word(rows[i].format, yaml, rows[i].word), 1);
    }
    assert_int_equal(count_word("kea", two, "\"circuit-id\""), 1);
}

/* Classes that networks ask for come last in Kea; among themselves they keep their order. */
TEST(every_class_that_kea_takes_first_is_told)
{
    static const char yaml[] = "networks:\n"
                               "- name: lan\n"
                               "  subnets: [{subnet: 10.7.0.0/24}]\n"
                               "classes:\n"
                               "- {name: a, match: {all: [{network: lan}, {vendor-class: x}]}, "
                               "options: {time-offset: 1}}\n"
                               "- {name: b, match: {vendor-class: x}, options: {time-offset: 2}}\n"
                               "- {name: c, match: {all: [{network: lan}, {vendor-class: y}]}, "
                               "options: {time-offset: 3}}\n"
                               "- {name: d, match: {user-class: x}, options: {time-offset: 4}}\n";
    CLEANUP(settings_file_freep) struct settings_file *settings = nullptr;
    CLEANUP(plan_freep) struct plan *notes = nullptr;
    static struct config_problems problems;
    const struct plan_note *n = nullptr;

    assert_int_equal(settings_file_parse(bytes_of_text(yaml), &problems, &settings), 0);
    assert_int_equal(plan_new(&notes), 0);
    free(export_format_by_name("kea")->write(notes, &settings->value));
    n = notes->notes;
    assert_non_null(n);
    assert_non_null(strstr(n->text, "class a, "));
    assert_non_null(strstr(n->text, ": b, d"));
    n = n->next;
    assert_non_null(n);
    assert_non_null(strstr(n->text, "class c, "));
    assert_non_null(strstr(n->text, ": d"));
    assert_null(n->next);
}

/* The settings of every case of imports, one after the other. */
static void go_back_with_cases(const char *sample)
{
    static const char made[] = "--- made\n";
    static char text[TEXT_SIZE];

    read_sample(sample, text);
    for (char *at = strstr(text, made); at != nullptr;) {
        char *yaml = at + strlen(made);
        char *end = strstr(yaml, "\n=== ");

        at = end == nullptr ? nullptr : strstr(end + 1, made);
        if (end != nullptr) {
            end[1] = '\0';
        }
        for (unsigned i = 0; i < 2; i++) {
            unsigned n_told = 0;
            unsigned n = go_back(i == 0 ? "kea" : "dhcpd", yaml, &n_told);

            assert_true(n == 0 || n_told > 0);
        }
    }
}

TEST(what_the_other_server_has_no_words_for_is_told)
{
    static const char *const samples[] = {
        "cases.dhcpd",   "cases.dnsmasq", "cases.kea",     "cases.rsc",
        "cases.openwrt", "cases.windows", "cases.pfsense", "cases.opnsense",
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(samples); i++) {
        (void)printf("%s\n", samples[i]);
        go_back_with_cases(samples[i]);
    }
}

TEST(the_other_server_does_not_name_the_virtual_ip)
{
    static const char yaml[] = "service-address: 10.0.0.5\n"
                               "networks:\n"
                               "- {name: servers, subnets: [{subnet: 10.0.0.0/24}]}\n"
                               "- {name: staff, subnets: [{subnet: 10.1.0.0/24}]}\n"
                               "- {name: lab, subnets: [{subnet: 10.2.0.0/24}], "
                               "server-identifier: 10.2.0.1}\n";
    static const char *const formats[] = { "kea", "dhcpd" };
    static struct config_problems problems;
    struct settings_file *settings = nullptr;

    assert_int_equal(settings_file_parse(bytes_of_text(yaml), &problems, &settings), 0);
    for (unsigned i = 0; i < sizeof formats / sizeof formats[0]; i++) {
        struct plan *notes = nullptr;

        assert_int_equal(plan_new(&notes), 0);

        char *text = export_format_by_name(formats[i])->write(notes, &settings->value);

        assert_null(strstr(text, "10.0.0.5"));
        assert_non_null(strstr(text, "10.2.0.1"));
        assert_int_equal(notes->n_notes[PLAN_LEFT_OUT], 1);
        free(text);
        (void)plan_free(notes);
    }
    (void)settings_file_free(settings);
}

TEST(a_subnet_without_a_kea_id_has_the_one_of_its_prefix)
{
    assert_int_equal(
        count_word(
            "kea",
            "networks: [{name: lan, subnets: [{subnet: 10.0.0.0/24}]}]\n",
            "\"id\": 83886080,"),
        1);
}

/* Returns the export of @yaml, in lower case and without colons. */
static char *bare_export(const char *format, const char *yaml, unsigned *ret_told)
{
    static struct config_problems problems;
    struct settings_file *settings = nullptr;
    CLEANUP(plan_freep) struct plan *notes = nullptr;
    size_t n = 0;

    assert_int_equal(settings_file_parse(bytes_of_text(yaml), &problems, &settings), 0);
    assert_int_equal(plan_new(&notes), 0);

    char *text = export_format_by_name(format)->write(notes, &settings->value);

    for (const char *c = text; *c != '\0'; c++) {
        text[n] = (char)tolower((unsigned char)*c);
        n += *c != ':';
    }
    text[n] = '\0';
    *ret_told = notes->n_notes[PLAN_LEFT_OUT];
    (void)settings_file_free(settings);
    return text;
}

TEST(classless_routes_get_the_default_route_that_the_nodes_add)
{
    static const char yaml[] =
        "options: {classless-static-routes: ['10.5.0.0/16 10.0.0.9']}\n"
        "networks:\n"
        "- name: a\n"
        "  subnets:\n"
        "  - subnet: 10.0.0.0/24\n"
        "    options: {routers: [10.0.0.1, 10.0.0.7]}\n"
        "    pools: [{range: 10.0.0.50-10.0.0.59}, {range: 10.0.0.60-10.0.0.69, options: {routers: "
        "10.0.0.2}}]\n"
        "    reservations:\n"
        "    - hw-address: '02:00:00:00:00:01'\n"
        "      address: 10.0.0.20\n"
        "      options: {classless-static-routes: ['10.6.0.0/16 10.0.0.9']}\n";
    static const char *const formats[] = { "kea", "dhcpd", "dnsmasq" };
    unsigned n_told = 0;

    FOREACH(format, formats, ARRAY_LENGTH(formats)) {
        AUTO_FREE char *text = bare_export(*format, yaml, &n_told);

        assert_non_null(strstr(text, "100a050a000009000a000001"));
        assert_non_null(strstr(text, "100a050a000009000a000002"));
        assert_non_null(strstr(text, "100a060a000009000a000001"));
        assert_int_equal(n_told, 0);
    }
    free(bare_export(
        "kea",
        "networks: [{name: a, subnets: [{subnet: 10.0.0.0/24, options: {routers: 10.0.0.1}}]}]\n"
        "classes: [{name: b, match: {vendor-class: b},\n"
        "  options: {classless-static-routes: ['10.5.0.0/16 10.0.0.9']}}]\n",
        &n_told));
    assert_int_equal(n_told, 1);
}

TEST(kea_gets_the_longest_probation_of_each_family)
{
    static const char yaml[] = "networks:\n"
                               "- {name: a, probation: 10m, subnets: [{subnet: 10.0.0.0/24}]}\n"
                               "- {name: b, probation: 2h, subnets: [{subnet: 10.1.0.0/24}]}\n"
                               "- {name: c, probation: 3h, ipv6: {}}\n";
    static struct config_problems problems;
    CLEANUP(settings_file_freep) struct settings_file *settings = nullptr;
    CLEANUP(plan_freep) struct plan *notes = nullptr;

    assert_int_equal(settings_file_parse(bytes_of_text(yaml), &problems, &settings), 0);
    assert_int_equal(plan_new(&notes), 0);

    AUTO_FREE char *four = export_kea(notes, &settings->value);

    assert_non_null(strstr(four, "\"decline-probation-period\": 7200,"));
    assert_int_equal(notes->n_notes[PLAN_CHANGED], 1);
    for (const struct plan_note *n = notes->notes; n != nullptr; n = n->next) {
        assert_true(
            n->kind != PLAN_CHANGED || strstr(n->text, "probation of the network a:") != nullptr);
    }

    AUTO_FREE char *six = export_kea6(notes, &settings->value);

    assert_non_null(strstr(six, "\"decline-probation-period\": 10800,"));
}
