#include "replication/leadership.h"
#include "support/test.h"

static struct leadership_candidate candidate(uint32_t node, uint64_t cost_ms)
{
    return (struct leadership_candidate){
        .node = node, .can_lead = true, .is_ready = true, .cost_ms = cost_ms, .applied_index = 100
    };
}

TEST(the_lowest_thresholds_are_preferred_and_equals_are_left_alone)
{
    struct leadership_candidate a = candidate(1, 0), b = candidate(2, 10000), c = candidate(3, 0);

    assert_true(leadership_prefers(&a, &b));
    assert_false(leadership_prefers(&b, &a));
    assert_false(leadership_prefers(&a, &c) || leadership_prefers(&c, &a));
}

TEST(a_node_that_leaves_or_cannot_lead_comes_last_whatever_its_threshold)
{
    struct leadership_candidate drained = candidate(1, 0), dead = candidate(2, 0),
                                slow = candidate(3, 20000);

    drained.is_leaving = true;
    dead.can_lead = false;
    assert_true(leadership_prefers(&slow, &drained));
    assert_true(leadership_prefers(&drained, &dead));
    dead.is_leaving = true;
    assert_true(leadership_prefers(&drained, &dead));
}

TEST(a_node_that_has_caught_up_is_preferred_but_any_that_is_heard_relieves_a_full_one)
{
    struct leadership_candidate behind = candidate(1, 0), full = candidate(2, 0),
                                slow = candidate(3, 20000);

    behind.is_ready = false;
    assert_true(leadership_prefers(&slow, &behind));
    full.is_ready = false;
    full.is_leaving = true;
    assert_true(leadership_prefers(&behind, &full));
}

TEST(a_node_that_can_sign_the_dns_updates_leads_unless_clients_would_wait_for_its_disk)
{
    struct leadership_candidate first = candidate(1, 0), signer = candidate(2, 10000);

    first.lacks_kerberos = true;
    assert_true(leadership_prefers(&signer, &first));
    assert_false(leadership_prefers(&first, &signer));
    first.write_ms = 2;
    signer.write_ms = 300;
    assert_false(leadership_prefers(&signer, &first));
}

TEST(a_slow_disk_loses_the_leadership_and_gets_it_back_when_it_is_nearly_as_fast_as_the_others)
{
    struct leadership_candidate slow = candidate(1, 0), fast = candidate(2, 10000);

    slow.write_ms = 300;
    fast.write_ms = 2;
    assert_true(leadership_prefers(&fast, &slow));
    assert_false(leadership_prefers(&slow, &fast));
    slow.write_ms = 80; /* neither takes it from the other */
    assert_false(leadership_prefers(&fast, &slow) || leadership_prefers(&slow, &fast));
    slow.write_ms = 50;
    assert_true(leadership_prefers(&slow, &fast));
    slow.write_ms = 300;
    fast.write_ms = 0; /* an older version, which does not report it */
    assert_true(leadership_prefers(&slow, &fast));
    fast.write_ms = 200; /* all are slow */
    assert_true(leadership_prefers(&slow, &fast));
}

TEST(the_heir_is_the_best_of_the_others)
{
    struct leadership_candidate c[] = { candidate(1, 0), candidate(2, 20000), candidate(3, 10000) };

    assert_int_equal(leadership_successor(c, 3, 1)->node, 3);
    assert_int_equal(leadership_successor(c, 3, 2)->node, 1);
    c[0].can_lead = false;
    c[2].is_leaving = true;
    assert_int_equal(leadership_successor(c, 3, 3)->node, 2);
    assert_int_equal(leadership_successor(c, 3, 2)->node, 3); /* better a drained one than none */
    c[2].can_lead = false;
    assert_null(leadership_successor(c, 3, 2));
    assert_null(leadership_successor(c, 1, 1));
}

TEST(of_equals_the_one_that_is_furthest_inherits)
{
    struct leadership_candidate c[] = { candidate(1, 0), candidate(2, 0), candidate(3, 0) };

    c[1].applied_index = 99;
    assert_int_equal(leadership_successor(c, 3, 1)->node, 3);
    c[1].applied_index = 101;
    assert_int_equal(leadership_successor(c, 3, 1)->node, 2);
}

TEST(a_witness_hands_over_at_once_but_only_to_a_server_that_is_ready_and_stays)
{
    struct leadership_candidate witness = candidate(3, 0), server = candidate(1, 20000);

    witness.is_witness = true;
    witness.write_ms = 1;
    server.write_ms = 300; /* or the two would pass the leadership back and forth */
    assert_true(leadership_prefers(&server, &witness));
    assert_false(leadership_prefers(&witness, &server));
    assert_true(leadership_is_urgent(&witness, &server));
    assert_false(leadership_is_urgent(&server, &witness));
    assert_false(leadership_is_urgent(&witness, &witness));
    server.is_leaving = true;
    assert_true(leadership_prefers(&witness, &server));
    assert_true(leadership_is_urgent(&server, &witness));
    server.is_leaving = server.is_ready = false;
    assert_false(leadership_prefers(&server, &witness));
}

TEST(a_witness_leads_while_the_servers_do_not_hear_each_other)
{
    struct leadership_candidate witness = candidate(3, 0), server = candidate(1, 0);

    witness.is_witness = true;
    server.n_silent = 1;
    assert_true(leadership_prefers(&witness, &server));
    assert_false(leadership_prefers(&server, &witness));
    assert_false(leadership_is_urgent(&server, &witness));
    witness.n_silent = 1; /* the other server is down */
    assert_true(leadership_prefers(&server, &witness));
}
