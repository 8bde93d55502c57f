#include <stdio.h>

#include "server/dhcp/policy/v6/impact6.h"
#include "storage/store6.h"
#include "support/exchange_case.h"
#include "support/site6.h"
#include "support/test.h"

/* The replies to each DHCPv6 message, from a node that serves alone. */

static uint64_t n_rows(void)
{
    return lease6_table_count_of(store6_leases(node.store), LEASE6_ADDRESS, LEASE_BOUND) +
           lease6_table_count_of(store6_leases(node.store), LEASE6_PREFIX, LEASE_BOUND);
}

AROUND_EACH(exchange_case_setup, exchange_case_teardown);

TEST(rule_104_to_106_messages_that_name_the_wrong_servers_are_dropped)
{
    site6_apply(&node, SITE6_LAN(""));
    assert_int_equal(site6_exchange(&node, MSG6(SOLICIT, 1, .na = "", .server = SITE6_SERVER)), 0);
    assert_int_equal(site6_exchange(&node, MSG6(REQUEST, 1, .na = "", .server = SITE6_NONE)), 0);
    assert_int_equal(site6_exchange(&node, MSG6(INFORMATION_REQUEST, 1, .na = "")), 0);
    assert_int_equal(site6_count(&node, REASON_BREAKS_RULES), 3);
    assert_int_equal(site6_exchange(&node, MSG6(SOLICIT, 0, .na = "")), 0);
    assert_int_equal(site6_count(&node, REASON_NO_DUID), 1);
    assert_int_equal(site6_exchange(&node, MSG6(INFORMATION_REQUEST, 1, .server = SITE6_OTHER)), 0);
    assert_int_equal(
        site6_exchange(&node, MSG6(INFORMATION_REQUEST, 1, .server = SITE6_SERVER)), 1);
}

TEST(rule_107_and_111_a_former_duid_is_answered_under_its_name_and_by_unicast)
{
    site6_apply(&node, SITE6_LAN(""));
    assert_int_equal(site6_exchange(&node, MSG6(REQUEST, 1, .na = "", .is_unicast = true)), 0);
    assert_int_equal(site6_count(&node, REASON_UNICAST), 1);
    site6_apply(&node, "former-duids: ['0004616e6f746865722d6468637076362d64']\n" SITE6_LAN(""));
    assert_int_equal(site6_exchange(&node, MSG6(SOLICIT, 1, .na = "", .is_unicast = true)), 0);
    assert_int_equal(
        site6_exchange(
            &node, MSG6(REQUEST, 1, .na = "", .server = SITE6_OTHER, .is_unicast = true)),
        1);

    struct last_reply6 h = site6_last_reply(&node);

    assert_memory_equal(message6_option(&h.message, OPTION6_SERVER_ID).at, SITE6_OTHER, 18);
    assert_int_equal(site6_exchange(&node, MSG6(REBIND, 1, .na = h.address)), 1);
    h = site6_last_reply(&node);
    assert_memory_equal(message6_option(&h.message, OPTION6_SERVER_ID).at, SITE6_SERVER, 18);
}

TEST(rule_112_a_strange_server_is_told_of_once_an_hour)
{
    unsigned n = 0;

    site6_apply(&node, SITE6_LAN(""));
    site6_count_events(EVENT_ROGUE_SERVER, &n);
    assert_int_equal(site6_exchange(&node, MSG6(REQUEST, 1, .na = "", .server = SITE6_OTHER)), 0);
    assert_int_equal(site6_exchange(&node, MSG6(RENEW, 2, .na = "", .server = SITE6_OTHER)), 0);
    assert_int_equal(n, 1);
    one_node_wait(&node, 3600000);
    (void)site6_wait(&node, 1);
    (void)site6_exchange(&node, MSG6(RENEW, 2, .na = "", .server = SITE6_OTHER));
    event_listen(nullptr, nullptr);
    assert_int_equal(n, 2);
}

TEST(rule_114_all_ias_renew_by_the_shortest_preferred_lifetime)
{
    site6_apply(
        &node,
        "networks:\n- name: lan\n  ipv6: {lease-time: 8000s, subnets: [{subnet: 'fd00:1::/64'}],"
        " delegation: [{prefix: 'fd00:8000::/40', length: 56, lease-time: 4000s}]}\n");

    const struct last_reply6 h = site6_obtain(&node, 1);

    assert_int_equal(h.na.leases[0].preferred.value, 6000);
    assert_int_equal(h.pd.leases[0].preferred.value, 3000);
    assert_in_range(h.na.t1.value, 1400, 1500);
    assert_int_equal(h.na.t2.value - h.na.t1.value, 900);
    assert_int_equal(h.pd.t1.value, h.na.t1.value);
    assert_int_equal(h.pd.t2.value, h.na.t2.value);
}

TEST(rule_115_for_ever_is_no_number)
{
    site6_apply(&node, SITE6_LAN(", lease-time: infinite"));

    const struct last_reply6 h = site6_obtain(&node, 1);

    assert_true(seconds_is_infinite(h.na.leases[0].valid));
    assert_true(seconds_is_infinite(h.na.leases[0].preferred));
    assert_true(seconds_is_infinite(h.na.t1) && seconds_is_infinite(h.na.t2));
}

TEST(rule_119_an_advertise_says_what_the_reply_will_and_writes_nothing)
{
    site6_apply(&node, SITE6_LAN(""));
    assert_int_equal(site6_send(&node, MSG6(SOLICIT, 1, .na = "", .pd = "")), 1);

    const struct last_reply6 offered = site6_last_reply(&node);

    assert_int_equal(offered.message.type, MESSAGE6_ADVERTISE);
    assert_int_equal(node.n_proposed, 0);

    const struct last_reply6 got = site6_obtain(&node, 1);

    assert_string_equal(got.address, offered.address);
    assert_string_equal(got.prefix, offered.prefix);
    assert_int_equal(got.na.t1.value, offered.na.t1.value);
    assert_int_equal(node.n_proposed, 1);
}

TEST(rule_119_nobody_gets_the_address_of_a_node)
{
    site6_apply(&node, SITE6_LAN(""));
    node.own6 = ip6_from("fd00:1::1");
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .na = "fd00:1::1"));
    assert_false(site6_is_bound(&node, "fd00:1::1"));
    (void)site6_exchange(&node, MSG6(REQUEST, 2, .na = "fd00:1::2"));
    assert_true(site6_is_bound(&node, "fd00:1::2"));
}

TEST(rule_120_and_155_an_ia_that_gets_nothing_says_so_and_the_other_is_served)
{
    site6_apply(
        &node,
        "networks:\n- name: lan\n  ipv6: {subnets: [{subnet: 'fd00:1::/64', range: '::5-::5'}],"
        " delegation: [{prefix: 'fd00:8000::/55', length: 56}]}\n");
    assert_string_equal(site6_obtain(&node, 1).address, "fd00:1::5");

    struct last_reply6 h = site6_obtain(&node, 2);

    assert_int_equal(h.na.status, STATUS6_NO_ADDRS_AVAIL);
    assert_true(site6_is_bound(&node, h.prefix));
    assert_int_equal(site6_send(&node, MSG6(SOLICIT, 3, .na = "", .pd = "")), 1);
    h = site6_last_reply(&node);
    assert_int_equal(h.na.status, STATUS6_NO_ADDRS_AVAIL);
    assert_int_equal(h.pd.status, STATUS6_NO_PREFIX_AVAIL);

    struct found found;
    unsigned cursor = 0;

    assert_true(findings_next(
        exchanges_findings(node.exchanges), &cursor, FINDING_REFUSED, node.monotonic, &found));
    assert_true(found.finding.is_ipv6);
    assert_true(bytes_equal(found.finding.reason, bytes_of_text("POOL_EXHAUSTED")));
}

TEST(rule_121_rapid_commit_needs_both_sides_and_the_log)
{
    const struct client_message6 solicit = MSG6(SOLICIT, 1, .na = "", .more = "000e 0000");

    site6_apply(&node, SITE6_LAN(", rapid-commit: no"));
    assert_int_equal(site6_send(&node, solicit), 1);
    assert_int_equal(site6_last_reply(&node).message.type, MESSAGE6_ADVERTISE);
    site6_apply(&node, SITE6_LAN(", rapid-commit: yes"));
    assert_int_equal(site6_send(&node, solicit), 0);
    one_node_commit(&node);
    assert_int_equal(site6_last_reply(&node).message.type, MESSAGE6_REPLY);
    assert_true(site6_is_bound(&node, site6_last_reply(&node).address));
}

TEST(rule_124_a_reservation_gives_its_host_in_each_subnet_and_all_its_prefixes)
{
    site6_apply(
        &node,
        "networks:\n- name: lan\n  ipv6: {subnets: [{subnet: 'fd00:1::/64'}, {subnet: "
        "'fd00:2::/64'}],"
        " reservations: [{hw-address: '02:00:00:00:00:07', address6: '::10',"
        " prefixes: ['fd00:70::/48', 'fd00:71::/56']}]}\n");

    const struct last_reply6 h = site6_obtain(&node, 7);

    assert_true(h.na.n == 2 && h.pd.n == 2);
    assert_true(site6_is_bound(&node, "fd00:1::10") && site6_is_bound(&node, "fd00:2::10"));
    assert_true(site6_is_bound(&node, "fd00:70::/48") && site6_is_bound(&node, "fd00:71::/56"));
    assert_int_equal(node.n_proposed, 1);
    assert_int_equal(site6_exchange(&node, MSG6(RENEW, 7, .pd = "fd00:70::/48 fd00:71::/56")), 1);
    assert_true(
        site6_last_reply(&node).pd.leases[0].preferred.value > 0 &&
        site6_last_reply(&node).pd.leases[1].preferred.value > 0);
}

TEST(rule_126_copies_of_a_machine_are_told_of_and_can_be_told_apart)
{
    unsigned n = 0;

    site6_apply(&node, SITE6_LAN(", match-duid: no"));
    site6_count_events(EVENT_DUID_SHARED, &n);

    const struct last_reply6 first = site6_obtain(&node, 1);

    assert_int_equal(n, 0);
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .mac = 2, .na = ""));
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .mac = 2, .na = ""));
    event_listen(nullptr, nullptr);
    assert_int_equal(n, 1);
    assert_string_not_equal(site6_last_reply(&node).address, first.address);
    assert_true(
        site6_is_bound(&node, first.address) &&
        site6_is_bound(&node, site6_last_reply(&node).address));
}

TEST(rule_128_and_131_addresses_of_another_link_are_not_on_link)
{
    site6_apply(&node, SITE6_LAN(""));
    assert_int_equal(site6_exchange(&node, MSG6(REQUEST, 1, .na = "fd00:2::1", .pd = "")), 1);
    assert_int_equal(site6_last_reply(&node).na.status, STATUS6_NOT_ON_LINK);
    assert_true(site6_is_bound(&node, site6_last_reply(&node).prefix));
    assert_int_equal(site6_exchange(&node, MSG6(CONFIRM, 2, .na = "fd00:1::77 fd00:2::1")), 1);
    assert_int_equal(site6_last_reply(&node).status, STATUS6_NOT_ON_LINK);
    assert_int_equal(site6_send(&node, MSG6(CONFIRM, 2, .na = "fd00:1::77")), 1);
    assert_int_equal(site6_last_reply(&node).status, STATUS6_SUCCESS);
}

TEST(rule_132_nothing_is_confirmed_without_addresses_or_subnets)
{
    site6_apply(&node, SITE6_LAN(""));
    assert_int_equal(site6_exchange(&node, MSG6(CONFIRM, 1, .na = "", .pd = "fd00:8000::/56")), 0);
    site6_apply(&node, "networks:\n- name: lan\n  ipv6: {options: {dns-servers: ['fd00::53']}}\n");
    assert_int_equal(site6_exchange(&node, MSG6(CONFIRM, 1, .na = "fd00:1::77")), 0);
    assert_int_equal(site6_count(&node, REASON_LINK_UNKNOWN), 1);
}

TEST(rule_131_a_confirm_with_more_ias_than_are_read_gets_no_success)
{
    const struct arrival arrival = site6_arrival(&node, 1);
    struct packet6 p;

    site6_apply(&node, SITE6_LAN(""));
    packet6_begin(&p, MESSAGE6_CONFIRM, 1);
    packet6_add(&p, OPTION6_CLIENT_ID, bytes_of_text("client"));
    for (uint32_t iaid = 0; iaid <= REQUEST6_IAS_MAX; iaid++) {
        struct prefix6 named = prefix6_from(iaid < REQUEST6_IAS_MAX ? "fd00:1::7" : "fd00:2::7");

        packet6_add_ia(&p, IA_ADDRESSES, iaid, &named, 1);
    }
    exchanges_receive6(node.exchanges, &arrival, packet6_bytes(&p));
    assert_int_equal(site6_count(&node, REASON_TOO_LONG), 1);
}

TEST(rule_135_and_136_a_renew_adopts_what_is_free_and_gets_a_lease_for_what_it_lacks)
{
    site6_apply(&node, SITE6_LAN(""));
    assert_int_equal(site6_adopt(&node, MSG6(RENEW, 1, .na = "fd00:1::77", .pd = "")), 1);
    assert_true(site6_is_bound(&node, "fd00:1::77"));
    assert_true(site6_is_bound(&node, site6_last_reply(&node).prefix));
    assert_int_equal(site6_exchange(&node, MSG6(RENEW, 2, .na = "fd00:1::77", .pd = "")), 1);
    assert_int_equal(site6_last_reply(&node).na.status, STATUS6_NO_BINDING);
    (void)site6_exchange(&node, MSG6(RENEW, 1, .na = "fd00:1::78")); /* it has a lease */
    assert_string_equal(site6_last_reply(&node).address, "fd00:1::77");
    assert_int_equal(
        site6_lease((struct parsed_ia6[]){ site6_last_reply(&node).na }, "fd00:1::78").valid.value,
        0);
}

TEST(rule_135_on_the_link_a_renew_adopts_no_address_of_another_host)
{
    const struct hardware other = {
        .type = 1, .n = 6, .address = { 2, 0, 0, 0, 0xff, 1 }
    };

    site6_apply(&node, SITE6_LAN(""));
    assert_int_equal(site6_exchange(&node, MSG6(RENEW, 1, .na = "fd00:1::77")), 0);
    assert_int_equal(node.probes[0]->kind, PROBE_ND);
    one_node_probed(&node, &other);
    one_node_probed(&node, nullptr); /* the decoy */
    one_node_confirm(&node, true);
    one_node_commit(&node);
    assert_false(site6_is_bound(&node, "fd00:1::77"));
    assert_true(site6_is_bound(&node, site6_last_reply(&node).address));
}

#define RESERVED_FOR_7(addresses)                                                          \
    "networks:\n- name: lan\n  ipv6: {subnets: [{subnet: 'fd00:1::/64'}], reservations: [" \
    "{hw-address: '02:00:00:00:00:07', address6: " addresses "}]}\n"

TEST(rule_124_the_address_of_a_node_goes_to_no_client_although_it_is_reserved)
{
    site6_apply(&node, RESERVED_FOR_7("'::1'"));
    node.own6 = ip6_from("fd00:1::1");
    assert_int_equal(site6_exchange(&node, MSG6(REQUEST, 7, .na = "")), 1);
    assert_true(site6_is_bound(&node, site6_last_reply(&node).address));
    assert_false(site6_is_bound(&node, "fd00:1::1"));
}

TEST(rule_124_a_second_reserved_address_in_a_subnet_goes_to_a_second_ia)
{
    const struct arrival arrival = site6_arrival(&node, 7);
    static struct packet6 p;

    site6_apply(&node, RESERVED_FOR_7("['::4', '::5']"));
    packet6_begin(&p, MESSAGE6_REQUEST, 1);
    packet6_add(&p, OPTION6_CLIENT_ID, bytes_of("\0\4one-client", 12));
    packet6_add(&p, OPTION6_SERVER_ID, bytes_of(SITE6_SERVER, sizeof SITE6_SERVER - 1));
    packet6_add_ia(&p, IA_ADDRESSES, 1, nullptr, 0);
    packet6_add_ia(&p, IA_ADDRESSES, 2, nullptr, 0);
    exchanges_receive6(node.exchanges, &arrival, packet6_bytes(&p));
    one_node_commit(&node);
    assert_true(site6_is_bound(&node, "fd00:1::4") && site6_is_bound(&node, "fd00:1::5"));
}

TEST(rule_135_a_reservation_is_as_good_as_a_record_for_its_own_client)
{
    site6_apply(
        &node,
        "networks:\n- name: lan\n  ipv6: {subnets: [{subnet: 'fd00:1::/64'}], reservations: ["
        "{hw-address: '02:00:00:00:00:07', address6: '::10', prefixes: ['fd00:70::/48']},"
        "{hw-address: '02:00:00:00:00:08', address6: '::11'}]}\n");
    assert_int_equal(site6_exchange(&node, MSG6(RENEW, 8, .na = "fd00:1::10")), 1);
    assert_int_equal(site6_last_reply(&node).na.status, STATUS6_NO_BINDING);
    assert_int_equal(
        site6_exchange(&node, MSG6(RENEW, 7, .na = "fd00:1::10", .pd = "fd00:70::/48")), 1);
    assert_true(site6_is_bound(&node, "fd00:1::10") && site6_is_bound(&node, "fd00:70::/48"));
}

TEST(rule_137_what_is_wrong_for_the_link_comes_back_with_0)
{
    site6_apply(&node, SITE6_LAN(""));
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .na = "fd00:1::77"));
    assert_int_equal(site6_exchange(&node, MSG6(RENEW, 1, .na = "fd00:2::1 fd00:1::77")), 1);

    const struct last_reply6 h = site6_last_reply(&node);

    assert_int_equal(site6_lease(&h.na, "fd00:2::1").valid.value, 0);
    assert_int_equal(site6_lease(&h.na, "fd00:1::77").valid.value, 1000);
}

TEST(rule_138_a_prefix_of_another_length_comes_beside_the_one_that_runs_out)
{
    site6_apply(
        &node,
        "lease-time: 1000s\nheadroom: 500s\nnetworks:\n- name: lan\n  ipv6: {delegation: ["
        "{prefix: 'fd00:8000::/56', length: 56}, {prefix: 'fd00:9000::/48', length: 48}]}\n");
    node.view.knows_holds = true;
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .pd = "::/56"));
    for (unsigned i = 1; i <= 2; i++) {
        one_node_wait(&node, 100000);
        assert_int_equal(site6_exchange(&node, MSG6(RENEW, 1, .pd = "fd00:8000::/56 ::/48")), 1);

        const struct last_reply6 h = site6_last_reply(&node);

        assert_int_equal(site6_lease(&h.pd, "fd00:9000::/48").preferred.value, 750);
        assert_int_equal(site6_lease(&h.pd, "fd00:8000::/56").preferred.value, 0);
        assert_int_equal(site6_lease(&h.pd, "fd00:8000::/56").valid.value, 999 - 100 * i);
    }
    assert_true(site6_is_bound(&node, "fd00:8000::/56"));
}

#define MOVED(how) \
    SITE6_LAN(     \
        ", on-move: " how ", reservations: [{hw-address: '02:00:00:00:00:01', address6: '::10'}]")

static struct last_reply6 renew_moved(const char *settings)
{
    site6_apply(&node, SITE6_LAN(""));
    node.view.knows_holds = true;
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .na = "fd00:1::77"));
    site6_apply(&node, settings);
    one_node_wait(&node, 100000);
    assert_int_equal(site6_exchange(&node, MSG6(RENEW, 1, .na = "fd00:1::77")), 1);
    assert_true(site6_is_bound(&node, "fd00:1::77")); /* the reply may be lost */
    return site6_last_reply(&node);
}

TEST(rule_139_nak_takes_the_old_address_away_and_gives_the_new_one)
{
    const struct last_reply6 h = renew_moved(MOVED("nak"));

    assert_int_equal(site6_lease(&h.na, "fd00:1::77").valid.value, 0);
    assert_string_equal(h.address, "fd00:1::10");
}

TEST(rule_139_shrink_lets_the_old_address_run_out)
{
    const struct last_reply6 h = renew_moved(MOVED("shrink"));

    assert_int_equal(site6_lease(&h.na, "fd00:1::77").valid.value, 899);
    assert_int_equal(site6_lease(&h.na, "fd00:1::77").preferred.value, 0);
    assert_int_equal(site6_lease(&h.na, "fd00:1::10").valid.value, 1000);
}

TEST(rule_137_what_runs_out_without_a_successor_is_renewed_at_its_end)
{
    const struct last_reply6 h = renew_moved(
        "networks:\n- name: lan\n  ipv6: {on-move: shrink, "
        "subnets: [{subnet: 'fd00:1::/64', pools: []}]}\n");

    assert_int_equal(site6_lease(&h.na, "fd00:1::77").valid.value, 899);
    assert_true(h.na.t1.value == 899 && h.na.t2.value == 899);
}

TEST(rule_139_keep_extends_the_old_address)
{
    const struct last_reply6 h = renew_moved(MOVED("keep"));

    assert_int_equal(h.na.n, 1);
    assert_int_equal(site6_lease(&h.na, "fd00:1::77").valid.value, 1000);
}

#define SMALL_POOL(more)                     \
    "networks:\n- name: lan\n  ipv6: {" more \
    ", subnets: [{subnet: 'fd00:1::/64', pools: [{range: 'fd00:1::10-fd00:1::1f'}]}]}\n"

TEST(rule_141_a_rebind_without_a_record_is_told_only_what_is_certain)
{
    site6_apply(&node, SMALL_POOL("authoritative: no"));
    assert_int_equal(site6_exchange(&node, MSG6(REBIND, 1, .na = "fd00:1::77", .pd = "")), 0);
    assert_int_equal(site6_exchange(&node, MSG6(REBIND, 1, .na = "fd00:2::77")), 1);
    assert_true(
        site6_last_reply(&node).na.n == 1 && site6_last_reply(&node).na.leases[0].valid.value == 0);
    site6_apply(&node, SMALL_POOL("authoritative: yes"));
    assert_int_equal(site6_exchange(&node, MSG6(REBIND, 1, .na = "fd00:1::77")), 1);
    assert_int_equal(site6_last_reply(&node).na.status, STATUS6_NO_BINDING);
    assert_int_equal(n_rows(), 0);
}

TEST(rule_141_a_rebind_adopts_a_free_lease_at_the_rate_of_new_clients)
{
    site6_apply(&node, SITE6_LAN(", limits: {new-clients: 1}"));
    assert_int_equal(
        site6_adopt(&node, MSG6(REBIND, 1, .na = "fd00:1::77", .pd = "fd00:8000:0:700::/56")), 1);
    assert_true(
        site6_is_bound(&node, "fd00:1::77") && site6_is_bound(&node, "fd00:8000:0:700::/56"));
    for (unsigned client = 2; client < 50; client++) {
        char address[IP6_TEXT_MAX];

        (void)snprintf(address, sizeof address, "fd00:1::1:%u", client);
        (void)site6_exchange(&node, MSG6(REBIND, client, .na = address));
    }
    assert_true(site6_count(&node, REASON_LIMITED) > 0);
}

TEST(rule_142_a_release_is_answered_when_the_log_has_it)
{
    site6_apply(&node, SITE6_LAN(""));
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .na = "fd00:1::77"));
    one_node_wait(&node, 10);
    assert_int_equal(site6_send(&node, MSG6(RELEASE, 1, .na = "fd00:1::77")), 0);
    one_node_wait(&node, 10);
    one_node_commit(&node);
    assert_true(
        node.n_sent == 2 && site6_last_reply(&node).status == STATUS6_SUCCESS &&
        !site6_last_reply(&node).has_na);
    assert_int_equal(n_rows(), 0);
    assert_int_equal(site6_exchange(&node, MSG6(RELEASE, 1, .na = "fd00:1::77")), 1);
    assert_true(
        site6_last_reply(&node).status == STATUS6_SUCCESS &&
        site6_last_reply(&node).na.status == STATUS6_NO_BINDING);
}

TEST(rule_143_only_the_mac_of_a_lease_declines_and_only_its_addresses)
{
    site6_apply(&node, SITE6_LAN(""));

    const struct last_reply6 h = site6_obtain(&node, 1);

    assert_int_equal(site6_exchange(&node, MSG6(DECLINE, 1, .mac = 2, .na = h.address)), 1);
    assert_int_equal(site6_exchange(&node, MSG6(RELEASE, 1, .mac = 2, .na = h.address)), 1);
    assert_true(
        site6_last_reply(&node).status == STATUS6_SUCCESS && site6_is_bound(&node, h.address));
    assert_int_equal(site6_exchange(&node, MSG6(DECLINE, 1, .na = h.address, .pd = h.prefix)), 1);
    assert_true(!site6_is_bound(&node, h.address) && site6_is_bound(&node, h.prefix));
    assert_string_not_equal(site6_obtain(&node, 1).address, h.address);
}

TEST(rule_143_at_its_limit_a_client_gets_another_address_and_its_oldest_quarantine_ends)
{
    struct last_reply6 got[8];

    site6_apply(&node, SITE6_LAN(", limits: {declines: 2}"));
    for (unsigned i = 0; i < 8; i++) {
        got[i] = site6_obtain(&node, 1);
        assert_true(site6_is_bound(&node, got[i].address));
        for (unsigned k = 0; k < i; k++) {
            assert_string_not_equal(got[i].address, got[k].address);
        }
        one_node_wait(&node, 10);
        assert_int_equal(site6_exchange(&node, MSG6(DECLINE, 1, .na = got[i].address)), 1);
        assert_false(site6_is_bound(&node, got[i].address));
        assert_int_equal(
            lease6_table_count_of(store6_leases(node.store), LEASE6_ADDRESS, LEASE_DECLINED),
            i == 0 ? 1 : 2);
    }
}

TEST(rule_144_who_names_no_duid_gets_the_settings_that_are_for_everybody)
{
    site6_apply(
        &node,
        SITE6_LAN(
            ", options: {dns-servers: ['fd00::53']}, reservations: [{hw-address:"
            " '02:00:00:00:00:01', options: {dns-servers: ['fd00::54']}}]"));
    for (unsigned client = 0; client <= 1; client++) {
        assert_int_equal(
            site6_send(
                &node, MSG6(INFORMATION_REQUEST, client, .mac = 1, .more = "0006 0002 0017")),
            1);

        const struct last_reply6 h = site6_last_reply(&node);

        assert_int_equal(message6_option(&h.message, OPTION6_DNS_SERVERS).at[15], 0x53 + client);
    }
}

TEST(the_options_of_the_first_subnet_go_to_no_client_with_an_address_of_another)
{
    site6_apply(
        &node,
        "networks:\n- name: lan\n  ipv6:\n    options: {dns-servers: ['fd00::53']}\n    subnets:\n"
        "    - {subnet: 'fd00:2::/64', pools: [], options: {dns-servers: ['fd00::54']}}\n"
        "    - {subnet: 'fd00:1::/64'}\n");

    const struct client_message6 messages[] = {
        MSG6(SOLICIT, 1, .na = "", .more = "0006 0002 0017"),
        MSG6(INFORMATION_REQUEST, 1, .more = "0006 0002 0017"),
    };

    for (unsigned i = 0; i < 2; i++) {
        assert_int_equal(site6_exchange(&node, messages[i]), 1);

        const struct last_reply6 h = site6_last_reply(&node);

        assert_int_equal(message6_option(&h.message, OPTION6_DNS_SERVERS).at[15], 0x53 + i);
    }
}

TEST(the_forecast_knows_who_gets_the_dns_servers_of_a_subnet_without_pools)
{
    site6_apply(
        &node,
        "networks:\n- name: lan\n  ipv6:\n    subnets:\n"
        "    - {subnet: 'fd00:2::/64', pools: [], options: {dns-servers: ['fd00::54']}}\n"
        "    - {subnet: 'fd00:1::/64'}\n"
        "    reservations: [{hw-address: '02:00:00:00:00:01', address: 'fd00:2::9'}]\n");

    const struct network_map *map = store_map(node.store);
    const struct forecast_context context = { .map = map, .before = map };

    for (unsigned client = 1; client <= 2; client++) {
        assert_int_equal(
            site6_exchange(&node, MSG6(REQUEST, client, .na = "", .more = "0006 0002 0017")), 1);

        const struct last_reply6 h = site6_last_reply(&node);

        assert_int_equal(message6_option(&h.message, OPTION6_DNS_SERVERS).n > 0, client == 1);
    }

    struct lease6_walk walk = { .range = prefix6_range(prefix6_of(IP6_ANY, 0)) };
    struct lease6 l;

    assert_int_equal(n_rows(), 3);
    while (lease6_table_next(store6_leases(node.store), &walk, &l)) {
        const struct outlook o = impact6_outlook(&context, &l);

        assert_int_equal(
            outlook_dns(network_map_settings(map), &o) == OUTLOOK_GIVEN, o.reservation != nullptr);
    }
}

TEST(a_reserved_address_in_the_pool_of_a_class_changes_no_class_at_a_renewal)
{
    site6_apply(
        &node,
        "classes:\n- {name: phones, match: {vendor-class: phone}, options6: {dns-servers: "
        "'fd00::54'}}\n"
        "- {name: others, match: {not: {class: phones}}, options6: {dns-servers: 'fd00::53'}}\n"
        "networks:\n- name: lan\n  ipv6:\n    subnets: [{subnet: 'fd00:1::/64', classes: phones}]\n"
        "    reservations: [{hw-address: '02:00:00:00:00:01', address: 'fd00:1::9'}]\n");
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .na = "fd00:1::9"));
    assert_int_equal(
        site6_exchange(&node, MSG6(RENEW, 1, .na = "fd00:1::9", .more = "0006 0002 0017")), 1);

    const struct last_reply6 h = site6_last_reply(&node);

    assert_int_equal(message6_option(&h.message, OPTION6_DNS_SERVERS).at[15], 0x53);
}

#define FAR                                                                                     \
    "- name: far\n  ipv6: {subnets: [{subnet: 'fd00:2::/64'}], interface-ids: [olt3], relays: " \
    "['fd00::/64']}\n"

TEST(rule_147_the_link_is_that_of_the_link_address_the_interface_id_or_the_arrival)
{
    site6_apply(&node, SITE6_LAN("") FAR);
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .na = "fd00:2::77", .link = "fd00:2::1"));
    (void)site6_exchange(&node, MSG6(REQUEST, 2, .na = "fd00:2::78", .link = "::", .line = "olt3"));
    (void)site6_exchange(
        &node,
        MSG6(REQUEST, 3, .na = "fd00:1::79", .link = "::", .line = "olt4", .relay = "fe80::3"));
    assert_int_equal(n_rows(), 3);
    assert_int_equal(node.sent_to_port, MESSAGE6_PORT_SERVER);
    assert_int_equal(site6_exchange(&node, MSG6(SOLICIT, 4, .na = "", .link = "fd00:3::1")), 0);
    assert_int_equal(site6_count(&node, REASON_UNKNOWN_RELAY), 1);
}

#define GUESTS \
    "- name: guests\n  ipv6: {subnets: [{subnet: 'fd00:3::/64'}], links: ['fe80::3:1']}\n"

/* Returns the subnet of the address that is advertised, or "" for silence. */
static const char *subnet_for(struct client_message6 msg)
{
    static char subnet[sizeof "fd00:1"];

    msg.na = "";
    subnet[0] = '\0';
    if (site6_exchange(&node, msg) > 0) {
        const struct last_reply6 h = site6_last_reply(&node);

        memcpy(subnet, h.address, sizeof subnet - 1);
    }
    return subnet;
}

#define SUBNET_FOR(...) subnet_for(MSG6(SOLICIT, __VA_ARGS__))

TEST(rule_147_a_relay_of_an_unknown_link_gets_nothing_of_the_link_of_the_node)
{
    static const char *const links[] = { "fe80::9:1", "::", "fd00:9::1", "ff02::1:2" };
    static const struct client_message6 messages[] = {
        { .type = MESSAGE6_SOLICIT, .client = 1, .na = "", .pd = "" },
        { .type = MESSAGE6_REQUEST, .client = 1, .na = "", .line = "olt4" },
        { .type = MESSAGE6_REBIND, .client = 1, .na = "fd00:9::7", .relay = "fe80::9:1" },
        { .type = MESSAGE6_CONFIRM, .client = 1, .na = "fd00:9::7" },
        { .type = MESSAGE6_INFORMATION_REQUEST, .client = 1, .outer_link = "::" },
    };
    unsigned n = 0;

    site6_apply(&node, SITE6_LAN("") FAR GUESTS);
    for (unsigned i = 0; i < sizeof links / sizeof *links; i++) {
        for (unsigned k = 0; k < sizeof messages / sizeof *messages; k++) {
            struct client_message6 msg = messages[k];

            msg.link = links[i];
            assert_int_equal(site6_exchange(&node, msg), 0);
            assert_int_equal(site6_count(&node, REASON_UNKNOWN_RELAY), ++n);
        }
    }
}

TEST(rule_147_a_link_local_link_address_goes_by_the_interface_id_and_then_by_links)
{
    site6_apply(&node, SITE6_LAN("") FAR GUESTS);
    assert_string_equal(SUBNET_FOR(1, .link = "fe80::3:1"), "fd00:3");
    assert_string_equal(SUBNET_FOR(2, .link = "fe80::3:1", .line = "olt4"), "fd00:3");
    assert_string_equal(SUBNET_FOR(3, .link = "fe80::3:1", .line = "olt3"), "fd00:2");
    assert_string_equal(SUBNET_FOR(4, .link = "fd00:3::1", .line = "olt3"), "fd00:3");
    assert_string_equal(SUBNET_FOR(5, .link = "::", .outer_link = "fe80::3:1"), "fd00:3");
    assert_string_equal(
        SUBNET_FOR(6, .link = "::", .line = "port", .outer_link = "fe80::9", .outer_line = "olt3"),
        "fd00:2");
}

TEST(rule_147_a_link_address_of_no_network_goes_by_the_interface_id)
{
    site6_apply(&node, SITE6_LAN("") FAR GUESTS);
    assert_string_equal(SUBNET_FOR(1, .link = "fd00:9::1", .line = "olt3"), "fd00:2");
    assert_string_equal(SUBNET_FOR(2, .link = "fd00:9::1", .line = "olt4"), "");
    assert_string_equal(
        SUBNET_FOR(3, .link = "fd00:9::1", .outer_link = "::", .outer_line = "olt3"), "");
}

TEST(rule_147_relays_beyond_a_link_local_one_do_not_tell_the_link)
{
    site6_apply(&node, SITE6_LAN("") FAR GUESTS);
    assert_string_equal(SUBNET_FOR(1, .link = "fe80::3:1", .outer_link = "fd00:2::1"), "fd00:3");
    assert_string_equal(SUBNET_FOR(2, .link = "fe80::9:1", .outer_link = "fd00:2::1"), "");
    assert_string_equal(
        SUBNET_FOR(3, .link = "fe80::9:1", .outer_link = "::", .outer_line = "olt3"), "");
}

static bool search_list_is(const char *settings, const char *hex)
{
    static const char asks[] = "0006 0002 0018";
    const struct client_message6 messages[] = { MSG6(SOLICIT, 1, .na = "", .more = asks),
                                                MSG6(REQUEST, 1, .pd = "", .more = asks),
                                                MSG6(INFORMATION_REQUEST, 1, .more = asks),
                                                MSG6(INFORMATION_REQUEST, 1) };
    bool is_right = true;

    site6_apply(&node, settings);
    for (unsigned i = 0; i < sizeof messages / sizeof *messages; i++) {
        assert_int_equal(site6_exchange(&node, messages[i]), 1);

        const struct last_reply6 h = site6_last_reply(&node);

        is_right &= bytes_are_hex(
            message6_option(&h.message, OPTION6_DOMAIN_SEARCH),
            messages[i].more != nullptr ? hex : "");
    }
    return is_right;
}

#define ZONE "names: {zone: a.bc}\n"

TEST(the_zone_is_the_search_list_unless_the_settings_have_one)
{
    assert_true(search_list_is(SITE6_LAN(""), ""));
    assert_true(search_list_is(ZONE SITE6_LAN(""), "0161 026263 00"));
    assert_true(search_list_is(ZONE SITE6_LAN("") "  names: {zone: d.bc}\n", "0164 026263 00"));
    assert_true(search_list_is(ZONE "options: {domain-search: [e]}\n" SITE6_LAN(""), "0165 00"));
    assert_true(search_list_is(ZONE SITE6_LAN(", options: {domain-search: [f]}"), "0166 00"));
    assert_true(search_list_is(ZONE SITE6_LAN(", options: {domain-search: {send: no}}"), ""));
}

TEST(rule_149_strange_relays_and_loops_are_dropped)
{
    site6_apply(&node, SITE6_LAN("") FAR);
    node.own6 = ip6_from("fd00:2::2");
    assert_int_equal(
        site6_exchange(&node, MSG6(SOLICIT, 1, .na = "", .link = "fd00:2::1", .relay = "fd01::1")),
        0);
    assert_int_equal(site6_count(&node, REASON_STRANGE_RELAY), 1);
    assert_int_equal(site6_exchange(&node, MSG6(SOLICIT, 1, .na = "", .link = "fd00:2::2")), 0);
    assert_int_equal(site6_count(&node, REASON_RELAY_LOOP), 1);
}

#define FOR_PANELS                                                                 \
    "classes: [{name: panels, match: {user-class: ab}}]\nnetworks:\n- name: lan\n" \
    "  ipv6: {delegation: [{prefix: 'fd00:8000::/40', length: 56, classes: [panels]}]}\n"

static bool gets_prefix(struct client_message6 msg)
{
    assert_int_equal(site6_exchange(&node, msg), 1);
    return site6_last_reply(&node).prefix[0] != '\0';
}

TEST(a_client_stays_in_the_class_that_only_its_solicit_has_shown)
{
    site6_apply(&node, FOR_PANELS);
    assert_false(gets_prefix(MSG6(REQUEST, 1, .pd = "")));
    assert_true(gets_prefix(MSG6(SOLICIT, 1, .pd = "", .more = "000f 0004 0002 6162")));

    const struct last_reply6 advertised = site6_last_reply(&node);

    assert_true(gets_prefix(MSG6(REQUEST, 1, .pd = advertised.prefix)));
    assert_int_equal(one_node_restart(&node), 0);
    one_node_wait(&node, 100000);
    assert_true(gets_prefix(MSG6(RENEW, 1, .pd = advertised.prefix)));
    assert_int_equal(site6_count(&node, REASON_RENEWED), 1);
    (void)site6_exchange(
        &node, MSG6(RENEW, 1, .pd = advertised.prefix, .more = "000f 0004 0002 7878"));
    assert_int_equal(site6_count(&node, REASON_RENEWED), 1);
}
