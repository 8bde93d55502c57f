#include <stdio.h>
#include <string.h>

#include "base/reader.h"
#include "base/strbuf.h"
#include "base/writer.h"
#include "proto/settings_codec.h"
#include "server/dhcp/exchange/waits.h"
#include "server/dhcp/policy/monitor/findings.h"
#include "server/services/dns/answer/lists.h"
#include "storage/settings/address_lists.h"
#include "support/files.h"
#include "support/new_store.h"
#include "support/pair_case.h"

/* What the routers get as an address list, and who gets an address that has left one. */

#define MAC(number)          "hw-address: '02:00:00:00:00:" #number "'"
#define AT(last)             ", address: 192.168.1." #last ", address6: 'fd00:1::" #last "'"
#define ADMIN(number, where) "{" MAC(number) where ", tags: [first, admins]},"
#define PLAIN(number, where) "{" MAC(number) where ", tags: [admin]},"
#define NOBODY               "127.255.255.254"

constexpr int DELAY_MS = ADDRESS_LISTS_DELAY_S * 1000;

enum { ADMINS, LEASED };

static const char *mode;
static struct lists *lists;

static void reserve(const char *hosts)
{
    char text[2000];

    (void)snprintf(
        text,
        sizeof text,
        "lease-time: 2h\nheadroom: 16h\nconflict-detection: no\n%s\n"
        "address-lists: {routers: [192.168.1.254, 'fd00:1::fe'], secret: 0123456789abcdef,\n"
        "  lists: [{name: admins, tag: admins}, {name: leased, networks: lan}]}\n"
        "networks:\n- name: lan\n"
        "  subnets: [{subnet: 192.168.1.0/24, pools: [{range: 192.168.1.100-192.168.1.119}],\n"
        "    reservations: [%s]}]\n"
        "  ipv6: {subnets: [{subnet: 'fd00:1::/64', pools: [{range: "
        "'fd00:1::100-fd00:1::11f'}]}]}\n",
        mode,
        hosts);
    site6_apply(&node, text);
    (void)tend(ALL_VOUCH);
    (void)tend(ALL_VOUCH);
}

static bool find_loan(void *, struct ip_prefix at, struct command *ret_bind)
{
    return exchanges_find_loan(node.exchanges, at, ret_bind);
}

static int set_up(void **state)
{
    assert_int_equal(setup(state), 0);
    mode = "without-quorum: renew";
    reserve("");
    return lists_new(&lists, &(struct lists_config){ .store = node.store, .find_loan = find_loan });
}

static int tear_down(void **state)
{
    lists = lists_free(lists);
    return exchange_case_teardown(state);
}

AROUND_EACH(set_up, tear_down);

static struct ip4 at(int last)
{
    return lan_address(1, (uint8_t)last);
}

/* Returns the last octet of what @client gets if it asks for the address @last. */
static unsigned ask(uint8_t client, int last)
{
    one_node_wait(&node, 10);
    return machine_obtain(client, "", at(last)).value & 0xff;
}

static bool gets6(unsigned client, const char *address)
{
    assert_int_equal(site6_exchange(&node, MSG6(REQUEST, client, .na = address)), 1);
    return strcmp(site6_last_reply(&node).address, address) == 0;
}

static void release(uint8_t client, int last)
{
    give_back(MESSAGE_RELEASE, client, at(last));
    (void)tend(ALL_VOUCH);
}

static void collect(void)
{
    one_node_wait(&node, LISTS_ROUND_GAP_MS);
    while (lists_work(
        lists,
        (struct lists_moment){ node.monotonic, node.cluster_time, node.view.has_majority, true })) {
    }
}

static struct answer answer;

/* Returns the addresses that @from gets for the @name of a list, in a reply of at most @size. */
static const char *fetch_name(const char *name, const char *from, enum dns_type type, size_t size)
{
    static uint8_t reply[UINT16_MAX];
    static char text[1000];
    uint8_t message[DNS_PLAIN_MAX];
    struct writer w = writer_of(message, sizeof message);
    struct strbuf out = strbuf_of(text, sizeof text);
    struct dns_question q;
    struct dns_name wire;
    struct ip router;

    assert_true(dns_name_make(bytes_of_text(name), (struct bytes){}, &wire));
    writer_bytes(&w, bytes_of("\0\1\0\0\0\1\0\0\0\0\0\0", DNS_HEADER_SIZE));
    writer_bytes(&w, dns_name_bytes(&wire));
    writer_u16(&w, (uint16_t)type);
    writer_u16(&w, DNS_CLASS_IN);
    assert_true(ip_parse(from, &router));
    assert_true(dns_question_read(writer_done(&w), &q) && lists_have_zone_of(lists, &q));

    const struct dns_address requestor = dns_address_of(ip_bytes(&router));

    answer = lists_answer(lists, &q, &requestor, reply, size);
    text[0] = '\0';
    for (struct reader r = reader_of(bytes_slice(answer.reply, w.n, size)); r.rest.n > 0;) {
        (void)reader_take(&r, 6); /* the pointer to the name, the type and the class */
        assert_int_equal(reader_u32(&r), LISTS_TTL_S);

        const struct ip address = ip_of_bytes(reader_take(&r, reader_u16(&r)));

        strbuf_printf(&out, "%s%s", text[0] == '\0' ? "" : " ", IP_TEXT(address));
    }
    return text;
}

static const char *name_of(unsigned list)
{
    static char name[ADDRESS_LIST_DNS_NAME_MAX];
    const struct address_lists *all = &network_map_settings(store_map(node.store))->address_lists;

    return address_list_dns_name(all, &all->lists[list], name);
}

static const char *fetch(unsigned list, enum dns_type type)
{
    collect();
    return fetch_name(name_of(list), "192.168.1.254", type, UINT16_MAX);
}

static void put_reservation(uint64_t id, uint32_t subnet_id, const struct reservation *r)
{
    CLEANUP(arena_deinit) struct arena arena = {};
    struct bytes encoded;

    arena_init(&arena);
    assert_int_equal(reservation_encode(r, &arena, &encoded), 0);

    const struct command c = {
        .kind = COMMAND_PUT_RESERVATION,
        .put_reservation = { .id = id, .subnet_id = subnet_id, .reservation = encoded },
    };

    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
}

/* Reserves @n addresses from 10.0.0.1 on, by commands. The network must have that subnet. */
static void reserve_many(unsigned from, unsigned n)
{
    for (unsigned i = from; i < from + n; i++) {
        const uint8_t mac[] = { 2, 1, 0, 0, (uint8_t)(i >> 8), (uint8_t)i };
        const struct reservation r = { .hw_type = 1,
                                       .hw_address = bytes_of(mac, sizeof mac),
                                       .address = { 0x0a000001 + i },
                                       .tags = bytes_of_text("admins") };

        put_reservation(i + 1, 0, &r);
    }
}

static void use_large_subnet(void)
{
    site6_apply(
        &node,
        "address-lists: {routers: 192.168.1.254, secret: 0123456789abcdef,\n"
        "  lists: [{name: admins, tag: admins}]}\n"
        "networks: [{name: lan, subnets: [{subnet: 10.0.0.0/16}]}]\n");
}

static bool is_kept_from_visitors(const struct store *s, struct ip4 address)
{
    return address_lists_keep_from(
        store_map(s), ip_of4(address), &(struct client_identity){}, node.cluster_time);
}

/* ---- Members */

TEST(a_list_has_reserved_addresses_and_the_running_leases_of_its_hosts)
{
    reserve(ADMIN(01, AT(21)) ADMIN(02, "") PLAIN(03, AT(23)));
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), "192.168.1.21");
    assert_int_equal(ask(1, 21), 21);
    assert_int_equal(ask(2, 102), 102);
    assert_int_equal(ask(4, 104), 104);
    assert_true(gets6(2, "fd00:1::102"));
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), "192.168.1.21 192.168.1.102");
    assert_string_equal(fetch(ADMINS, DNS_TYPE_AAAA), "fd00:1::21 fd00:1::102");
    assert_string_equal(
        fetch(LEASED, DNS_TYPE_A), "192.168.1.21 192.168.1.23 192.168.1.102 192.168.1.104");
    one_node_wait(&node, 2 * HOUR_MS);
    assert_string_equal(fetch(LEASED, DNS_TYPE_A), "192.168.1.21 192.168.1.23");
}

TEST(a_host_stays_on_its_list_while_it_moves)
{
    reserve(ADMIN(01, AT(21)));
    assert_int_equal(ask(1, 21), 21);
    reserve(ADMIN(01, AT(22)));
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), "192.168.1.21 192.168.1.22");
    assert_int_equal(ask(1, 22), 22);
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), "192.168.1.22");
}

TEST(a_reserved_address_that_a_visitor_still_has_is_on_no_list_of_the_reservation)
{
    assert_int_equal(ask(9, 101), 101);
    reserve(ADMIN(01, AT(101)));
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), NOBODY);
    release(9, 101);
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), "192.168.1.101");
}

TEST(an_empty_list_has_an_address_that_no_client_can_have)
{
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), NOBODY);
    assert_string_equal(fetch(ADMINS, DNS_TYPE_AAAA), "100::1");
}

TEST(without_quorum_a_list_has_the_loans_and_no_other_spare_address)
{
    char both[100];

    mode = SERVE;
    reserve(ADMIN(01, "") ADMIN(02, ""));

    const struct ip4 bound = obtain(1);

    lose_quorum();
    one_node_wait(&node, 3 * HOUR_MS);

    const struct ip4 lent = obtain(2);
    const bool is_first = bound.value < lent.value;

    (void)snprintf(
        both,
        sizeof both,
        "%s %s",
        IP4_TEXT(is_first ? bound : lent),
        IP4_TEXT(is_first ? lent : bound));
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), both);
    assert_string_equal(fetch(LEASED, DNS_TYPE_A), both);
}

/* ---- Answers */

TEST(only_a_router_that_knows_the_name_gets_a_list)
{
    collect();
    assert_string_equal(fetch_name(name_of(ADMINS), "192.168.1.100", DNS_TYPE_A, 512), "");
    assert_int_equal(answer.code, DNS_REFUSED);
    assert_string_equal(fetch_name("admins.lists.internal", "fd00:1::fe", DNS_TYPE_A, 512), "");
    assert_int_equal(answer.code, DNS_NXDOMAIN);
    assert_int_equal(lists_fetched_at(lists, 1, ADMINS).ms, 0);
    assert_string_equal(fetch_name(name_of(ADMINS), "fd00:1::fe", DNS_TYPE_A, 512), NOBODY);
    assert_int_equal(lists_fetched_at(lists, 1, ADMINS).ms, node.monotonic.ms);
    assert_int_equal(lists_fetched_at(lists, 0, ADMINS).ms, 0);
    assert_int_equal(lists_fetched_at(lists, 1, LEASED).ms, 0);
}

TEST(a_node_that_lags_answers_no_list_until_it_has_collected_it_anew)
{
    collect();
    assert_false(lists_work(lists, (struct lists_moment){ .is_answering = false }));
    (void)fetch_name(name_of(ADMINS), "192.168.1.254", DNS_TYPE_A, 512);
    assert_int_equal(answer.reply.n, 0);
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), NOBODY);
}

TEST(a_long_list_is_answered_whole_or_not_at_all)
{
    use_large_subnet();
    reserve_many(0, LISTS_IPV4_MAX);
    collect();
    assert_string_equal(fetch_name(name_of(ADMINS), "192.168.1.254", DNS_TYPE_A, 1232), "");
    assert_true(answer.reply.at[2] & DNS_FLAG_TRUNCATED >> 8);
    (void)fetch(ADMINS, DNS_TYPE_AAAA);
    assert_int_equal(lists_fetched_at(lists, 0, ADMINS).ms, 0);
    (void)fetch(ADMINS, DNS_TYPE_A);
    assert_int_equal(answer.reply.at[6] << 8 | answer.reply.at[7], LISTS_IPV4_MAX);
    reserve_many(LISTS_IPV4_MAX, 1);
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), "");
    assert_int_equal(answer.code, DNS_SERVFAIL);
    assert_true(lists_members(lists, ADMINS, false)->is_too_long);
}

/* ---- An address that leaves a list */

TEST(the_address_of_a_removed_reservation_waits_for_the_routers)
{
    reserve(ADMIN(01, AT(101)));
    reserve("");
    assert_int_not_equal(ask(7, 101), 101);
    assert_false(gets6(7, "fd00:1::101"));
    assert_int_equal(machine_renew(8, "", at(101)), MESSAGE_NAK);
    assert_int_equal(count_of(REASON_STILL_LISTED), 1);
    one_node_wait(&node, DELAY_MS / 2); /* the renewal has taken the other half */
    assert_int_equal(ask(9, 101), 101);
    assert_true(gets6(9, "fd00:1::101"));
}

TEST(the_log_refuses_the_bind_of_a_node_that_has_missed_the_list)
{
    const struct command c = {
        .kind = COMMAND_BIND,
        .bind = { .address = at(101),
                 .client_key = bytes_of_text("visitor"),
                 .lease = { 60 },
                 .hold = { 60 } }
    };

    reserve(ADMIN(01, AT(101)));
    reserve("");
    assert_int_equal(one_node_apply(&node, c), OUTCOME_TAKEN);
    one_node_wait(&node, DELAY_MS);
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
}

TEST(a_host_on_the_same_lists_does_not_wait)
{
    reserve(ADMIN(01, AT(101)));
    reserve("");
    reserve(ADMIN(02, AT(101)));
    assert_int_equal(ask(2, 101), 101);
    assert_true(gets6(2, "fd00:1::101"));
}

TEST(a_host_that_loses_its_tag_keeps_its_address_and_its_successor_waits)
{
    reserve(ADMIN(01, AT(101)) ADMIN(02, AT(102)));
    assert_int_equal(ask(1, 101), 101);
    assert_true(gets6(1, "fd00:1::101"));
    reserve(PLAIN(01, AT(101)) PLAIN(02, AT(102)));
    assert_int_equal(machine_renew(1, "", at(101)), MESSAGE_ACK);
    assert_true(gets6(1, "fd00:1::101"));
    assert_int_equal(ask(2, 102), 102);
    assert_true(gets6(2, "fd00:1::102"));
    release(1, 101);
    assert_int_equal(ask(1, 101), 101);
    release(1, 101);
    reserve("");
    assert_int_not_equal(ask(9, 101), 101);
}

TEST(a_host_on_other_lists_gets_a_stand_in_and_the_reason_is_known)
{
    unsigned cursor = 0;
    struct found f;
    struct wait w;

    mode = SERVE;
    reserve(ADMIN(01, AT(21)));
    reserve(PLAIN(02, AT(21)));
    (void)tend(ALL_VOUCH);
    assert_false(is_held(at(21))); /* or a node without quorum would give it out */

    const unsigned stand_in = ask(2, 21);

    assert_int_not_equal(stand_in, 21);
    assert_true(findings_next(
        exchanges_findings(node.exchanges), &cursor, FINDING_WAIT, node.monotonic, &f));
    assert_true(exchanges_wait_of(node.exchanges, &f.finding, &w));
    assert_int_equal(w.cause, WAIT_LISTED);
    one_node_wait(&node, DELAY_MS);
    assert_int_equal(machine_renew(2, "", at((int)stand_in)), MESSAGE_NAK);
    assert_int_equal(ask(2, 21), 21);
}

TEST(the_address_of_a_lease_waits_from_its_end_even_if_the_tag_has_just_gone)
{
    reserve(ADMIN(01, "") ADMIN(02, ""));
    assert_int_equal(ask(1, 101), 101);
    assert_int_equal(ask(2, 102), 102);
    assert_int_equal(ask(3, 103), 103);
    assert_true(gets6(1, "fd00:1::101"));
    one_node_wait(&node, 2 * DELAY_MS);
    reserve(ADMIN(01, ""));
    for (uint8_t i = 1; i <= 3; i++) {
        release(i, 100 + i);
    }
    (void)site6_exchange(&node, MSG6(RELEASE, 1, .na = "fd00:1::101"));
    assert_true(is_kept_from_visitors(node.store, at(101)));
    assert_true(is_kept_from_visitors(node.store, at(102)));
    assert_false(gets6(7, "fd00:1::101"));
    assert_int_equal(ask(9, 103), 103); /* a list of the whole network makes nobody wait */
    one_node_wait(&node, DELAY_MS + 60000);
    assert_int_equal(ask(8, 102), 102);
    assert_int_equal(listed_table_count(network_map_listed(store_map(node.store))), 0);
}

TEST(the_address_of_a_lease_waits_if_its_tag_came_and_went_between_two_renewals)
{
    assert_int_equal(ask(1, 101), 101);
    assert_int_equal(ask(2, 102), 102);
    assert_true(gets6(1, "fd00:1::101"));
    reserve(ADMIN(01, ""));
    reserve("");
    release(1, 101);
    release(2, 102);
    (void)site6_exchange(&node, MSG6(RELEASE, 1, .na = "fd00:1::101"));
    assert_int_not_equal(ask(8, 101), 101);
    assert_false(gets6(8, "fd00:1::101"));
    assert_false(is_kept_from_visitors(node.store, at(102)));
}

TEST(the_same_holds_for_a_tag_that_a_command_gives)
{
    const struct reservation r = { .hw_type = 1,
                                   .hw_address = bytes_of("\2\0\0\0\0\1", MAC_SIZE),
                                   .tags = bytes_of_text("admins") };
    const struct command removal = { .kind = COMMAND_DELETE_RESERVATION,
                                     .delete_reservation = { .id = 1 } };

    assert_int_equal(ask(1, 101), 101);
    put_reservation(1, at(0).value, &r);
    assert_string_equal(fetch(ADMINS, DNS_TYPE_A), "192.168.1.101");
    assert_int_equal(one_node_apply(&node, removal), OUTCOME_DONE);
    release(1, 101);
    assert_int_not_equal(ask(8, 101), 101);
}

TEST(an_address_that_waits_becomes_no_spare_address)
{
    char hosts[1500];
    struct strbuf out = strbuf_of(hosts, sizeof hosts);

    for (int i = 100; i < 120; i++) {
        strbuf_printf(&out, "{client-id: '%d0', address: 192.168.1.%d, tags: [admins]},", i, i);
    }
    mode = SERVE;
    reserve(hosts);
    reserve("");
    for (int i = 100; i < 120; i++) {
        assert_true(machine_row(at(i)) == nullptr || !is_held(at(i)));
    }
    one_node_wait(&node, DELAY_MS);
    assert_true(tend(ALL_VOUCH) > 0);
}

TEST(the_delay_begins_anew_when_a_missing_node_gives_up_its_hold)
{
    mode = SERVE;
    reserve(ADMIN(01, AT(101)));
    assert_int_equal(ask(1, 101), 101);
    reserve("");
    give_back(MESSAGE_RELEASE, 1, at(101));
    one_node_wait(&node, 2 * DELAY_MS);
    (void)tend(SOME_SILENT);
    assert_true(is_held(at(101)));
    (void)tend(ALL_VOUCH);
    assert_false(is_held(at(101)));
    assert_true(is_kept_from_visitors(node.store, at(101)));
}

TEST(a_command_removes_a_reservation_and_a_snapshot_has_the_wait)
{
    const struct command c = { .kind = COMMAND_DELETE_RESERVATION,
                               .delete_reservation = { .id = 1 } };
    const struct store_options options = {
        .path = file_in(node.dir, "copy.db"), .cluster = "test", .node = 1, .is_volatile = true
    };
    struct store *copy = nullptr;

    assert_int_equal(store_open(&copy, &options, &(bool){}), 0);
    use_large_subnet();
    reserve_many(0, 2);
    use_large_subnet();
    assert_int_equal(listed_table_count(network_map_listed(store_map(node.store))), 0);
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    copy_store(copy, node.store);
    assert_true(is_kept_from_visitors(copy, (struct ip4){ 0x0a000001 }));
    assert_false(is_kept_from_visitors(copy, (struct ip4){ 0x0a000002 }));
    (void)store_free(copy);
}
