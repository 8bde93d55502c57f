#include <stdio.h>
#include <stdlib.h>

#include "base/strbuf.h"
#include "proto/settings_codec.h"
#include "server/config/settings_file.h"
#include "server/manage/review/affected.h"
#include "server/manage/review/harms.h"
#include "support/test.h"

/* A change of the settings is harmful only by what it brings. */

#define LAN(more, pool, options)                                                  \
    "networks: [{name: lan, " more "subnets: [{subnet: 10.0.0.0/24, pools: " pool \
    ", options: {" options "}}]}]\n"
#define POOL  "[{range: 10.0.0.10-10.0.0.19}]"
#define GOOD  "routers: 10.0.0.1, domain-name-servers: 10.0.0.2"
#define USUAL LAN("", POOL, GOOD)

static struct network_map *map_of(const char *text)
{
    static struct config_problems problems;
    struct settings_file *file = nullptr;
    struct settings_document *document = nullptr;
    struct network_map *map = nullptr;

    assert_int_equal(settings_file_parse(bytes_of_text(text), &problems, &file), 0);
    assert_int_equal(settings_decode(file->encoded, &document), 0);
    assert_int_equal(network_map_new(&map, document, 1), 0);
    (void)settings_file_free(file);
    return map;
}

static void assert_kinds(json_t *harms_take, const char *expected)
{
    char kinds[200] = "";
    struct strbuf t = strbuf_of(kinds, sizeof kinds);

    for (size_t i = 0; i < json_array_size(harms_take); i++) {
        strbuf_separate(&t, " ");
        strbuf_printf(
            &t, "%s", json_string_value(json_object_get(json_array_get(harms_take, i), "kind")));
    }
    assert_string_equal(kinds, expected);
    json_decref(harms_take);
}

static void check(const char *before, const char *after, const char *kinds)
{
    struct network_map *had = map_of(before), *has = map_of(after);
    json_t *harms = json_array();

    assert_true(harms_of_settings(harms, had, has));
    assert_kinds(harms, kinds);
    (void)network_map_free(had);
    (void)network_map_free(has);
}

TEST(a_value_that_cannot_work_is_harmful_only_when_it_comes)
{
    static const char *const texts[] = {
        LAN("", POOL, "routers: 10.9.9.1, domain-name-servers: 10.0.0.2"),
        LAN("", POOL, "routers: 10.0.0.1, domain-name-servers: 127.0.0.53"),
        LAN("service-address: 10.0.0.1, ", POOL, GOOD),
        "service-address: 10.0.0.1\n" USUAL,
        "classes: [{name: b, block: yes, match: {network: old}}]\n" USUAL,
        "networks: [{name: lan, match-client-id: no, options: {" GOOD "}, subnets: [{subnet: "
        "10.0.0.0/24, reservations: [{client-id: '00:01:02', address: 10.0.0.5}]}]}]",
    };

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        check(USUAL, texts[i], "value-cannot-work");
        check(texts[i], texts[i], "");
        check(texts[i], USUAL, "");
    }
    check(USUAL, LAN("service-address: 10.0.0.2, ", POOL, GOOD), "");
}

TEST(a_second_fault_like_an_accepted_one_is_harmful)
{
#define LOOPBACK "options: {domain-name-servers: 127.0.0.1}"
    check(LOOPBACK "\n" USUAL, LOOPBACK "\n" LAN(LOOPBACK ", ", POOL, GOOD), "value-cannot-work");
}

TEST(to_lose_the_gateway_or_dns_is_harmful_unless_it_is_said)
{
    check(USUAL, LAN("", POOL, "domain-name: a"), "option-lost option-lost");
    check(USUAL, LAN("", POOL, "routers: {send: no}, domain-name-servers: 10.0.0.3"), "");
    check(LAN("", POOL, "domain-name: a"), LAN("", POOL, "domain-name: b"), "");
}

TEST(to_drop_pair_serves_alone_is_harmful)
{
    check(
        "pair-serves-alone: yes\n" USUAL,
        "pair-serves-alone: no\n" USUAL,
        "pair-stops-serving-alone");
    check("pair-serves-alone: no\n" USUAL, "pair-serves-alone: yes\n" USUAL, "");
}

TEST(to_leave_a_queue_behind_is_harmful)
{
#define HOSTS(list) \
    "networks: [{name: lan, subnets: [{subnet: 10.0.0.0/24, reservations: [" list "]}]}]"
#define HOST(mac, last, tag) \
    "{hw-address: '02:00:00:00:00:0" #mac "', address: 10.0.0." #last ", tags: [" tag "]},"
#define QUEUE "rate-limit.5m"
    static const char before[] = HOSTS(HOST(1, 5, QUEUE) HOST(2, 6, QUEUE));
    static const char left[] = "queue-left-behind";

    check(before, before, "");
    check(before, HOSTS(HOST(1, 5, QUEUE)), left);
    check(before, HOSTS(HOST(1, 5, QUEUE) HOST(2, 7, QUEUE)), left);
    check(before, HOSTS(HOST(1, 5, QUEUE) HOST(3, 6, "other")), left);
    check(
        before, HOSTS(HOST(1, 6, QUEUE) HOST(2, 7, QUEUE)), "queue-left-behind queue-left-behind");
    check(before, HOSTS(HOST(1, 5, QUEUE) HOST(3, 6, QUEUE)), "");
    check(before, HOSTS(HOST(1, 5, QUEUE) HOST(2, 6, "other")), "");
    check(HOSTS(HOST(1, 5, "rate-limited")), HOSTS(""), "");
}

TEST(a_subnet_that_is_resized_keeps_its_gateway_and_dns)
{
    static const char narrow[] = "networks: [{name: lan, subnets: [{subnet: 10.0.1.0/24, pools: "
                                 "[{range: 10.0.1.9-10.0.1.9}], options: {routers: 10.0.1.1}}]}]";
    static const char wide[] =
        "networks: [{name: lan, subnets: [{subnet: 10.0.0.0/23, pools: " POOL "}]}]";

    check(narrow, wide, "option-lost");
    check(USUAL, wide, "option-lost option-lost");
}

/* --- the present clients --- */

constexpr unsigned CLIENTS = 6;

/* Client i has the MAC address 02:00:00:00:00:0i, and 10.0.0.1i or 2001:db8::1i. The lease of the
 * last one has ended. */
static void show_clients(struct forecast_observer o, struct forecast_context *c, bool is_ipv6)
{
    struct lease_table *leases = nullptr;

    assert_int_equal(lease_table_new(&leases), 0);
    c->leases = leases;
    for (uint8_t i = 0; i <= CLIENTS; i++) {
        const uint8_t key[] = { 1, 2, 0, 0, 0, 0, i };
        struct lease l = { .address = ip4_of(0x0a00000au + i),
                           .client_key = bytes_of(key, sizeof key),
                           .hw_type = 1,
                           .hw_address = bytes_of(key + 1, 6),
                           .vendor_class = bytes_of_text(i == 0 ? "phone" : "") };

        l.state = LEASE_BOUND;
        l.expires_at.ms = i < CLIENTS ? 20000 : 500;
        l.held_until.ms = 30000;

        const struct lease6 l6 = {
            .prefix = { ip6_of(UINT64_C(0x20010db8) << 32, 0x10u + i),   IP6_BITS                   },
            .period = l.period,
            .client = { .duid = l.client_key,              .hw_type = 1, .hw_address = l.hw_address },
            .vendor_class = l.vendor_class,
        };

        assert_int_equal(lease_table_put(leases, &l), 0);
        if (is_ipv6) {
            (void)o.see6(o.data, c, &l6);
        } else {
            o.see4(o.data, c, &l);
        }
    }
    (void)lease_table_free(leases);
}

static void check_family(const char *before, const char *after, bool is_ipv6, const char *kinds)
{
    struct network_map *had = map_of(before), *has = map_of(after);
    struct forecast_context context = {
        .map = has, .before = had, .now.ms = 1000, .level = LEVEL_HIGHEST
    };
    struct affected *a = nullptr;
    json_t *harms = json_array();

    assert_int_equal(affected_new(&a, nullptr, false), 0);
    show_clients(affected_observer(a), &context, is_ipv6);
    assert_true(affected_judge(a, harms));
    assert_kinds(harms, kinds);
    (void)affected_free(a);
    (void)network_map_free(had);
    (void)network_map_free(has);
}

/* Once it is accepted, the same change is no harm. */
static void check4(const char *before, const char *after, const char *kinds)
{
    check_family(before, after, false, kinds);
    check_family(after, after, false, "");
}

static void check6(const char *before, const char *after, const char *kinds)
{
    check_family(before, after, true, kinds);
    check_family(after, after, true, "");
}

#define RANGE(first, last, more) "[{range: 10.0.0." #first "-10.0.0." #last more "}]"
#define CLASS(match, more)       "classes: [{name: c, match: {" match "}" more "}]\n"
#define PHONES                   "vendor-class: phone"
#define FOR_CLASS                LAN("", RANGE(10, 19, ", classes: [c]"), GOOD)

TEST(a_pool_is_too_small_if_its_present_clients_do_not_fit)
{
    check4(USUAL, LAN("", RANGE(13, 18, ""), GOOD), "");
    check4(USUAL, LAN("", RANGE(13, 17, ""), GOOD), "pool-too-small");
    check4(USUAL, LAN("on-move: keep, ", RANGE(13, 17, ""), GOOD), "pool-too-small");
    check4(USUAL, LAN("", RANGE(50, 55, ""), GOOD), "");
    check4(USUAL, LAN("", RANGE(50, 54, ""), GOOD), "pool-too-small");
}

TEST(a_class_must_not_take_the_service_from_clients_that_it_does_not_name)
{
#define LISTED(last) "hw-address-prefix: '02:00:00:00:00:0" #last "'"
    check4(USUAL, CLASS(PHONES, "") FOR_CLASS, "clients-unserved");
    check4(USUAL, CLASS(PHONES, ", block: yes") USUAL, "clients-unserved");
    check4(USUAL, CLASS("vendor-class: none", ", block: yes") USUAL, "");
    check4(USUAL, CLASS(LISTED(1), ", block: yes") USUAL, "");
    check4(CLASS(LISTED(1), "") FOR_CLASS, CLASS(LISTED(2), "") FOR_CLASS, "");
    check4(
        USUAL, "networks: [{name: other, subnets: [{subnet: 10.1.0.0/24}]}]", "clients-unserved");
}

TEST(a_class_that_a_lease_does_not_show_has_only_the_clients_of_its_pools)
{
#define UNSHOWN "architecture: 7"
    check4(USUAL, CLASS(UNSHOWN, "") FOR_CLASS, "clients-unserved");
    check4(USUAL, CLASS(UNSHOWN, ", block: yes") USUAL, "");
    check4(
        CLASS(UNSHOWN, "") FOR_CLASS, CLASS(UNSHOWN, ", block: yes") FOR_CLASS, "clients-unserved");
}

TEST(a_client_keeps_its_options_wherever_they_come_from)
{
#define DNS       "domain-name-servers: 10.0.0.2"
#define ROUTER    ", options: {routers: 10.0.0.1}"
#define NO_ROUTER ", options: {routers: {send: no}}"
    check4(CLASS(PHONES, ROUTER) LAN("", POOL, DNS), LAN("", POOL, DNS), "option-lost");
    check4(USUAL, LAN("", RANGE(10, 19, ROUTER), DNS), "");
    check4(USUAL, LAN("", RANGE(50, 59, ROUTER), DNS), "");
    check4(USUAL, LAN("on-move: keep, ", RANGE(50, 59, ROUTER), DNS), "option-lost");
    check4(
        USUAL, LAN("", RANGE(50, 59, ROUTER "}, {range: 10.0.0.60-10.0.0.69"), DNS), "option-lost");
    check4(USUAL, CLASS(PHONES, NO_ROUTER) USUAL, "");
    check4(
        CLASS("vendor-class: x", NO_ROUTER) USUAL, CLASS(PHONES, NO_ROUTER) USUAL, "option-lost");
    check4(USUAL, CLASS(LISTED(1), ", options: {routers: 10.9.9.1}") USUAL, "value-cannot-work");
}

TEST(a_reservation_names_its_client_unless_it_goes_with_its_subnet)
{
    check4(HOSTS(HOST(0, 10, "") HOST(1, 11, "")), HOSTS(HOST(0, 10, "")), "");
    check4(
        HOSTS(HOST(0, 10, "")),
        "networks: [{name: lan, subnets: [{subnet: 10.1.0.0/24}]}]",
        "clients-unserved");
}

TEST(the_clients_of_ipv6_are_judged_alike)
{
#define LAN6(prefix, pool, more)                                                                \
    "networks: [{name: lan, ipv6: {subnets: [{subnet: '" prefix "', pools: [{" pool "}]}]" more \
    "}}]"
#define HOME  "2001:db8::/64"
#define POOL6 "range: '::10-::19'"
#define DNS6  ", options: {dns-servers: '2001:db8::53'}"
    static const char usual[] = LAN6(HOME, POOL6, DNS6);

    check6(usual, LAN6("2001:db8:1::/64", POOL6, DNS6), "");
    check6(usual, LAN6(HOME, "range: '::13-::18'", DNS6), "");
    check6(usual, LAN6(HOME, "range: '::13-::17'", DNS6), "pool-too-small");
    check6(usual, LAN6(HOME, POOL6, ""), "option-lost");
    check6(usual, LAN6(HOME, POOL6, ", options: {dns-servers: {send: no}}"), "");
    check6(usual, CLASS(PHONES, "") LAN6(HOME, POOL6 ", classes: [c]", DNS6), "clients-unserved");
    check6(usual, CLASS(PHONES, ", block: yes") LAN6(HOME, POOL6, DNS6), "clients-unserved");
    check6(usual, CLASS(LISTED(1), ", block: yes") LAN6(HOME, POOL6, DNS6), "");
    check6(usual, USUAL, "clients-unserved");
}
