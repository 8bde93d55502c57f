#include <string.h>

#include "storage/state/lineage.h"
#include "storage/state/recluster.h"
#include "support/lasting_case.h"

/* After one of a pair goes on alone, what its partner may still give out goes last. */

#define POOLS                                                                     \
    "lease-time: 30m\nwithout-quorum: serve\npair-serves-alone: yes\nnetworks:\n" \
    "- name: lan\n  subnets: [{subnet: 192.168.1.0/24, conflict-detection: no,\n" \
    "    pools: [{range: 192.168.1.100-192.168.1.139}]}]\n"                       \
    "  ipv6: {subnets: [{subnet: 'fd00:1::/64', pools: [{range: 'fd00:1::1-fd00:1::28'}]}]}\n"

enum { POOL_SIZE = 40, N_KNOWN = 4, FIRST_GUEST = 50 };

/* By the last byte of an address: 1 if the partner keeps it for a client, 2 if it was a spare. */
static unsigned claims[256];
static bool is_ipv6;
static struct ip a_spare;

static uint8_t last_byte(struct ip address)
{
    const struct bytes all = ip_bytes(&address);

    return all.at[all.n - 1];
}

static void finish(void)
{
    while (node.n_probes > 0 || node.n_queued > 0) {
        one_node_probed(&node, NULL);
        one_node_commit(&node);
    }
}

/* Returns the address that @client takes, which asks for @wanted unless that is IP_NONE. */
static struct ip take(uint8_t client, struct ip wanted)
{
    char text[IP6_TEXT_MAX] = "";

    if (is_ipv6) {
        const char *named = wanted.n == 0 ? text : ip6_format(ip_as6(wanted), text);

        (void)site6_send(&node, MSG6(REQUEST, client, .na = named));
        finish();
        return ip_of6(prefix6_from(site6_last_reply(&node).address).address);
    }
    (void)machine_discover(client, "", wanted.n == 0 ? IP4_ANY : ip_as4(wanted));
    finish();

    const struct ip4 offered = client_last_reply(&node)->header.yiaddr;

    machine_select(client, "", offered);
    finish();
    client_assert_reply(&node, MESSAGE_ACK, offered);
    return ip_of4(offered);
}

static void go_on_alone(void)
{
    memset(claims, 0, sizeof claims);
    begin_lasting_runs(POOLS);
    for (unsigned client = 1; client <= N_KNOWN; client++) {
        claims[last_byte(take((uint8_t)client, IP_NONE))] = 1;
    }
    tend_all();
    for (uint32_t lender = 1; lender <= 2; lender++) { /* this survivor's run ends too */
        for (struct spare_walk w = { .network = lan(), .node = lender, .is_ipv6 = is_ipv6 };
             store_next_spare(node.store, &w);) {
            claims[last_byte(w.at.network)] = 2;
            a_spare = w.at.network;
        }
    }
    assert_int_equal(
        recluster_survivor(
            node.store, &(struct recluster_survivor){ .node = 1, .is_for_now = true }),
        0);
    assert_true(lineage_has_former_out(node.store));
    node.view.n = 1;
    node.view.is_lasting = false;
    node.view.lasting_run = 0;
    node.view.claims_since = lineage_last(store_lineage(node.store))->since;
    assert_int_equal(one_node_restart(&node), 0);
    one_node_wait(&node, 3 * HOUR_MS);
    tend_all();
}

static void fill_the_pool(void)
{
    unsigned worst = 0, n_spares = 0;

    go_on_alone();
    for (unsigned i = 0; i < POOL_SIZE; i++) {
        const unsigned claim = claims[last_byte(take((uint8_t)(FIRST_GUEST + i), a_spare))];

        assert_true(claim >= worst);
        worst = claim;
        n_spares += claim == 2;
    }
    assert_true(n_spares >= 10);
}

TEST(the_addresses_of_its_clients_go_late_and_its_spare_addresses_last)
{
    is_ipv6 = false;
    fill_the_pool();
}

TEST(so_they_do_in_a_small_ipv6_range)
{
    is_ipv6 = true;
    fill_the_pool();
}

TEST(a_client_that_it_knows_still_gets_its_own_address)
{
    is_ipv6 = false;
    go_on_alone();
    assert_int_equal(claims[last_byte(take(1, IP_NONE))], 1);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
#define CASE(name) cmocka_unit_test_teardown(name, exchange_case_teardown)
        CASE(the_addresses_of_its_clients_go_late_and_its_spare_addresses_last),
        CASE(so_they_do_in_a_small_ipv6_range),
        CASE(a_client_that_it_knows_still_gets_its_own_address),
#undef CASE
    };

    return cmocka_run_group_tests_name("old_claims", tests, NULL, NULL);
}
