#include "base/array.h"
#include "proto/command_codec.h"
#include "support/lasting_case.h"

/* The node of a pair that is left: it keeps the clients that come back, and those that ask just as
 * its partner fails. Both pools have twenty addresses. */

#define POOLS POOLS_WITH("")
#define POOLS_WITH(reservations)                                                     \
    "lease-time: 12h\nheadroom: 1h\n" SERVE "\nnetworks:\n- name: lan\n  subnets:\n" \
    "  - {subnet: 192.168.1.0/24, conflict-detection: no,\n" reservations            \
    "     pools: [{range: 192.168.1.100-192.168.1.119}]}\n"                          \
    "  ipv6: {subnets: [{subnet: 'fd00:1::/64', pools: [{range: '::100-::113'}]}]}\n"

constexpr int PCS = 12;
constexpr int STEP_MS = 250;

static int setup_pair(void **)
{
    begin_lasting_runs(POOLS);
    return 0;
}

AROUND_EACH(setup_pair, exchange_case_teardown);

/* Plays the disk and, with quorum, the log and the leader, until there are over @n_sent replies. */
static void await_reply(unsigned n_sent)
{
    for (unsigned i = 0; i < 12 && node.n_sent == n_sent; i++) {
        one_node_saved(&node, true);
        if (node.view.has_majority) {
            one_node_commit(&node);
            (void)tend(ALL_VOUCH);
        }
        if (node.n_sent == n_sent) {
            (void)site6_wait(&node, STEP_MS);
        }
    }
    assert_int_equal(node.n_sent, n_sent + 1);
}

static const struct message *ask(struct client_message m)
{
    const unsigned n_sent = node.n_sent;

    (void)client_send(&node, m);
    await_reply(n_sent);
    return client_last_reply(&node);
}

static struct last_reply6 ask6(struct client_message6 m)
{
    const unsigned n_sent = node.n_sent;

    (void)site6_send(&node, m);
    await_reply(n_sent);
    return site6_last_reply(&node);
}

static struct ip4 get_offer(uint8_t client)
{
    return ask((struct client_message){ .type = MESSAGE_DISCOVER, .client = client })
        ->header.yiaddr;
}

struct host {
    struct ip4 address;
    struct last_reply6 reply;
};

static struct host arrive(uint8_t client)
{
    struct host h = { .address = get_offer(client) };

    assert_int_equal(message_type(ask(client_selecting(client, h.address, id1))), MESSAGE_ACK);
    h.reply = ask6(MSG6(SOLICIT, client, .na = ""));
    h.reply = ask6(MSG6(REQUEST, client, .na = h.reply.address));
    return h;
}

static struct lease_period period6(const struct host *h)
{
    struct lease6 row;

    assert_true(lease6_table_find(store6_leases(node.store), prefix6_from(h->reply.address), &row));
    return row.period;
}

static bool is_kept_for(const struct host *h)
{
    const struct lease_period t = period6(h);
    const bool is_kept = lease_use_of(&t) == LEASE_USE_KEPT;

    assert_int_equal(lease_use_of(&machine_row(h->address)->period) == LEASE_USE_KEPT, is_kept);
    return is_kept;
}

static void pass_hours(int64_t hours)
{
    one_node_wait(&node, hours * HOUR_MS);
    tend_all();
}

/* ---- Clients that come back */

static void release(uint8_t client, const struct host *h)
{
    give_back(MESSAGE_RELEASE, client, h->address);
    (void)site6_exchange(&node, MSG6(RELEASE, client, .na = h->reply.address));
}

/* The PCs stay for five hours on two days, and the partner fails four days later. */
static void serve_office(bool releases)
{
    struct host pcs[PCS + 1];

    for (unsigned day = 0; day < 2; day++) {
        for (uint8_t i = 1; i <= PCS; i++) {
            pcs[i] = arrive(i);
        }
        pass_hours(5);
        for (uint8_t i = 1; i <= PCS && releases; i++) {
            release(i, &pcs[i]);
        }
        pass_hours(19);
    }
    pass_hours(4 * 24);
    stay_alone();
    for (uint8_t i = 1; i <= PCS; i++) {
        const struct host h = arrive(i);

        assert_int_equal(h.address.value, pcs[i].address.value);
        assert_string_equal(h.reply.address, pcs[i].reply.address);
    }
}

TEST(a_client_that_came_on_two_days_keeps_its_address_although_it_never_renewed)
{
    serve_office(false);
}

TEST(so_does_one_that_releases_its_lease_each_evening)
{
    serve_office(true);
}

TEST(a_client_that_only_restarts_is_still_a_guest)
{
    struct host h = arrive(1);

    one_node_wait(&node, 1000);
    release(1, &h);
    one_node_wait(&node, 1000);
    h = arrive(1);
    one_node_wait(&node, 1000);
    release(1, &h);
    assert_false(is_kept_for(&h));
}

TEST(a_regular_client_is_awaited_for_a_week)
{
    (void)arrive(1);
    pass_hours(24);

    const struct host h = arrive(1);

    pass_hours(7 * 24);
    assert_true(is_kept_for(&h));
    pass_hours(24);
    assert_false(is_kept_for(&h));
}

/* ---- Clients that ask as the partner fails */

static void lose_partner(void)
{
    node.view.has_majority = false;
    node.view.is_losing_quorum = true;
}

/* Client 1 requests free addresses, whose Binds stay in the queue. */
static struct host ask_in_vain(void)
{
    struct host h = { .address = get_offer(1), .reply = ask6(MSG6(SOLICIT, 1, .na = "")) };

    assert_int_equal(client_send(&node, client_selecting(1, h.address, id1)), 0);
    assert_int_equal(site6_send(&node, MSG6(REQUEST, 1, .na = h.reply.address)), 0);
    assert_int_equal(node.n_queued, 2);
    return h;
}

TEST(an_offer_that_needs_the_log_is_taken_back_as_soon_as_the_partner_is_gone)
{
    (void)ask_in_vain();
    assert_int_equal(site6_wait(&node, 1000), 0);
    lose_partner();
    assert_int_equal(site6_wait(&node, STEP_MS), 1);
    assert_int_equal(message_type(client_last_reply(&node)), MESSAGE_NAK);
    assert_true(lease_period_is_spare(&machine_row(arrive(1).address)->period));
}

static unsigned request_twice(struct ip4 address, struct ip4 server_id)
{
    assert_int_equal(client_send(&node, client_selecting(1, address, server_id)), 0);
    assert_int_equal(site6_wait(&node, 3000), 0);
    return client_send(&node, client_selecting(1, address, server_id));
}

static const struct ip4 id2 = { 0xc0a80102 };

static struct ip4 find_free(void)
{
    struct ip4 address = ip4_of(0xc0a80164);

    while (machine_row(address) != nullptr && is_held(address)) {
        address.value++;
    }
    return address;
}

TEST(the_offer_of_the_partner_is_taken_back_when_its_client_insists)
{
    lose_partner();
    node.view.nodes[1].is_serving = node.view.nodes[2].is_serving = false;
    assert_int_equal(request_twice(find_free(), id2), 1);
    assert_int_equal(message_type(client_last_reply(&node)), MESSAGE_NAK);
}

TEST(but_not_that_of_its_spare_address)
{
    struct spare_walk w = { .network = lan(), .node = 2 };

    assert_true(store_next_spare(node.store, &w));
    lose_partner();
    node.view.nodes[1].is_serving = node.view.nodes[2].is_serving = false;
    assert_int_equal(request_twice(ip_as4(w.at.network), id2), 0);
}

TEST(one_node_of_three_takes_back_only_its_own_offer_and_only_when_the_client_insists)
{
    const struct ip4 offered = get_offer(1);

    node.view.nodes[2].is_voter = true;
    node.view.nodes[1].is_serving = node.view.nodes[2].is_serving = false;
    lose_partner();
    assert_int_equal(request_twice(offered, id1), 1);
    assert_int_equal(message_type(client_last_reply(&node)), MESSAGE_NAK);
    assert_int_equal(client_send(&node, client_selecting(3, offered, id2)), 0);
    assert_int_equal(site6_wait(&node, 3000), 0);
    assert_int_equal(client_send(&node, client_selecting(3, offered, id2)), 0);
}

/* The node has given these proposals up, but its log has them. */
static void commit_queue(void)
{
    struct command_decoder *decoder = nullptr;
    struct command c;

    assert_int_equal(command_decoder_new(&decoder), 0);
    FOREACH(q, node.queue, node.n_queued) {
        assert_null(q->proposal);
        assert_int_equal(command_decode(decoder, bytes_of(q->encoded, q->n), &c), 0);
        assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    }
    node.n_queued = 0;
    (void)command_decoder_free(decoder);
}

static void reunite(void)
{
    node.view.is_losing_quorum = false;
    for (unsigned i = 0; i < 3; i++) {
        regain_quorum();
        one_node_saved(&node, true);
    }
    assert_true(vouches());
}

/* Client 1 gets a loan after its first Binds, which are committed when the partner returns. They
 * have the time at which they were proposed if they @are_earlier, and else that of the return. */
static void lend_and_reunite(bool are_earlier, struct host *ret_asked, struct host *ret_lent)
{
    one_node_wait(&node, 1000);
    *ret_asked = ask_in_vain();

    const struct instant asked_at = node.cluster_time;

    lose_partner();
    (void)site6_wait(&node, 1000);
    *ret_lent = arrive(1);
    one_node_wait(&node, 60000);

    const struct instant now = node.cluster_time;

    node.cluster_time = are_earlier ? asked_at : now;
    commit_queue();
    node.cluster_time = now;
    reunite();
}

static bool is_bound(const struct host *h)
{
    const bool is_so = period6(h).state == LEASE_BOUND;

    assert_int_equal(machine_row(h->address)->state == LEASE_BOUND, is_so);
    return is_so;
}

TEST(a_loan_takes_the_place_of_an_earlier_bind_whose_promise_is_still_kept)
{
    struct host asked, lent;

    lend_and_reunite(true, &asked, &lent);
    assert_true(is_bound(&lent));
    assert_false(is_bound(&asked));
    assert_int_equal(machine_renew(1, "", lent.address), MESSAGE_ACK);
    pass_hours(11);
    assert_true(is_held(asked.address) && is_held6(asked.reply.address));
    pass_hours(2);
    assert_false(lease_period_is_closed(&machine_row(asked.address)->period));
}

/* A recovery applies the whole log, and starts a new process. */
TEST(so_does_a_loan_of_the_last_process)
{
    one_node_wait(&node, 1000);

    const struct host asked = ask_in_vain();
    const struct instant asked_at = node.cluster_time;

    lose_partner();
    (void)site6_wait(&node, 1000);

    const struct host lent = arrive(1);

    node.cluster_time = asked_at;
    commit_queue();
    assert_int_equal(one_node_restart(&node), 0);
    one_node_wait(&node, 60000);
    for (unsigned i = 0; i < 4; i++) { /* the partner may record first */
        regain_quorum();
    }
    reunite();
    assert_true(is_bound(&lent));
    assert_false(is_bound(&asked));
    assert_int_equal(machine_renew(1, "", lent.address), MESSAGE_ACK);
    pass_hours(11);
    assert_true(is_held(asked.address) && is_held6(asked.reply.address));
}

TEST(a_loan_does_not_take_the_place_of_a_later_bind)
{
    struct host asked, lent;

    lend_and_reunite(false, &asked, &lent);
    assert_true(is_bound(&asked));
    assert_false(is_bound(&lent));
    pass_hours(0);
    assert_true(is_held(lent.address) && is_held6(lent.reply.address));
    assert_int_equal(machine_renew(2, "", lent.address), MESSAGE_NAK);
}

/* Client 1 renews the leases of @h, which the log has not kept. */
static void assert_renewal_takes_back(const struct host *h, const struct host *other)
{
    assert_false(is_bound(h));
    assert_int_equal(machine_renew(1, "", h->address), MESSAGE_ACK);

    const struct last_reply6 r = ask6(MSG6(RENEW, 1, .na = h->reply.address));

    assert_true(site6_lease(&r.na, h->reply.address).valid.value > 0);
    assert_true(is_bound(h));
    assert_int_equal(machine_row(other->address)->state, LEASE_EXPIRED);
}

TEST(but_its_client_keeps_it_by_renewing_it)
{
    struct host asked, lent;

    lend_and_reunite(false, &asked, &lent);
    assert_renewal_takes_back(&lent, &asked);
}

TEST(and_so_does_the_client_of_a_lease_that_a_loan_has_replaced)
{
    struct host asked, lent;

    lend_and_reunite(true, &asked, &lent);
    assert_renewal_takes_back(&asked, &lent);
}

/* Client 1 gets a NAK for its offer, and selects a spare address. The Bind for the offer is
 * stamped @after_ms after the loan. Returns whether the log keeps the loan. */
static bool keeps_selected_loan(bool has_third_voter, int64_t after_ms)
{
    one_node_wait(&node, 1000);

    const struct ip4 asked = get_offer(1);

    assert_int_equal(client_send(&node, client_selecting(1, asked, id1)), 0);
    lose_partner();
    (void)site6_wait(&node, 4000);
    node.view.nodes[2].is_voter = has_third_voter;

    const struct ip4 lent = get_offer(1);
    const struct instant bound_at = instant_add_ms(node.cluster_time, after_ms);

    assert_int_equal(message_type(ask(client_selecting(1, lent, id1))), MESSAGE_ACK);
    one_node_wait(&node, 10000);

    const struct instant now = node.cluster_time;

    node.cluster_time = bound_at;
    commit_queue();
    node.cluster_time = now;
    reunite();
    assert_int_not_equal(machine_row(asked)->state, machine_row(lent)->state);
    return machine_row(lent)->state == LEASE_BOUND && machine_renew(1, "", lent) == MESSAGE_ACK;
}

/* The partner proposes it again when the pair has a leader. */
TEST(a_selected_loan_of_a_pair_takes_the_place_of_a_bind_that_was_still_under_way)
{
    assert_true(keeps_selected_loan(false, 2000));
}

TEST(that_of_a_larger_cluster_takes_the_place_of_a_bind_of_seconds_before)
{
    assert_true(keeps_selected_loan(true, -3000));
}

/* The majority may have refused the same message, and then offered another address. */
TEST(but_not_of_one_that_has_followed_its_request)
{
    assert_false(keeps_selected_loan(true, 100));
}

TEST(a_loan_takes_the_place_of_a_lease_that_ran_out_while_cluster_time_stood_still)
{
    site6_apply(&node, POOLS "  lease-time: 2h\n");

    const struct host before = arrive(1);

    one_node_wait(&node, 1000);

    const struct instant stood_at = node.cluster_time;

    lose_partner();
    node.view.is_lasting = false;
    one_node_wait(&node, 3 * HOUR_MS);

    const struct host lent = arrive(1);

    assert_int_not_equal(lent.address.value, before.address.value);
    assert_string_not_equal(lent.reply.address, before.reply.address);
    node.cluster_time = stood_at;
    reunite();
    assert_true(is_bound(&lent));
    assert_false(is_bound(&before));
    assert_int_equal(machine_renew(1, "", lent.address), MESSAGE_ACK);
    pass_hours(1);
    assert_true(is_held(before.address) && is_held6(before.reply.address));
}

/* A host with two cards has no vacant hold, so it gets a spare address without quorum. */
TEST(a_loan_does_not_take_the_place_of_a_reserved_address)
{
    struct host asked, lent;

    site6_apply(
        &node,
        POOLS_WITH(
            "     reservations: [{address: 192.168.1.10, address6: 'fd00:1::10',\n"
            "       hw-address: ['02:00:00:00:00:01', '02:00:00:00:00:aa']}],\n"));
    lend_and_reunite(true, &asked, &lent);
    assert_int_equal(asked.address.value, reserved.value);
    assert_string_equal(asked.reply.address, "fd00:1::10");
    assert_true(is_bound(&asked));
    assert_int_equal(machine_renew(1, "", reserved), MESSAGE_ACK);
}

/* The partner may be only cut off, and lend its own spare address for the same message. */
TEST(a_loan_that_no_advertise_has_named_is_brief_until_it_is_renewed)
{
    lose_partner();

    struct last_reply6 r = ask6(MSG6(REQUEST, 1, .na = "fd00:1::abc", .waited_ms = 3000));

    assert_int_equal(site6_lease(&r.na, r.address).valid.value, 60);
    r = ask6(MSG6(RENEW, 1, .na = r.address));
    assert_true(site6_lease(&r.na, r.address).valid.value > 600);
}

/* A REQUEST reaches both sides of a cut. Its client takes the first REPLY, that of the majority. */
TEST(a_loan_does_not_take_the_place_of_what_the_majority_gave_for_the_same_message)
{
    one_node_wait(&node, 1000);

    const struct host asked = ask_in_vain();

    lose_partner();
    (void)site6_wait(&node, 1000);
    node.view.nodes[2].is_voter = true;

    const struct instant answered_at = node.cluster_time;
    const struct last_reply6 late =
        ask6(MSG6(REQUEST, 1, .na = asked.reply.address, .waited_ms = 3000));
    const struct instant now = node.cluster_time;

    assert_string_not_equal(late.address, asked.reply.address);
    node.cluster_time = answered_at;
    commit_queue();
    node.cluster_time = now;
    reunite();
    assert_true(is_bound(&asked));
}
