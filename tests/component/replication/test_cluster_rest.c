#include "replication/replica_state.h"
#include "storage/state/served.h"
#include "storage/state/wall.h"
#include "support/cluster.h"
#include "support/test.h"

/* A cluster with NTP that no client asks: what it writes, and how it counts an outage. The test
 * moves the clocks of all nodes forward. */
constexpr int MINUTE_MS = 60000;
constexpr int HOUR_MS = 60 * MINUTE_MS;
constexpr int PATIENCE_MS = 20000;

static int64_t skipped_ms;
static int64_t stepped_ms; /* of the wall clocks alone */

struct instant __real_turn_clock_monotonic(void *data);
struct instant __wrap_turn_clock_monotonic(void *data);
struct instant __real_turn_clock_wall(void *data);
struct instant __wrap_turn_clock_wall(void *data);
bool __wrap_turn_clock_has_time_server(void *data);

struct instant __wrap_turn_clock_monotonic(void *data)
{
    return instant_add_ms(__real_turn_clock_monotonic(data), skipped_ms);
}

struct instant __wrap_turn_clock_wall(void *data)
{
    return instant_add_ms(__real_turn_clock_wall(data), skipped_ms + stepped_ms);
}

bool __wrap_turn_clock_has_time_server(void *)
{
    return true;
}

static const struct store *store(void)
{
    return cluster.nodes[0].store;
}

/* Lets @n minutes pass, with a few ticks in each. */
static void rest(unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        skipped_ms += MINUTE_MS;
        cluster_run(&cluster, 3 * HOST_TICK_MS);
    }
}

static bool is_confirmed_after(struct cluster *, void *data)
{
    const struct wall_period *last = wall_last_confirmed(store_wall(store()));

    return last != nullptr && instant_before(*(struct instant *)data, last->confirmed_at);
}

static void assert_confirmed_within_a_minute(struct instant t)
{
    cluster_assert_equal(&cluster);
    rest(1);
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, is_confirmed_after, &t));
}

/* Lets a minute pass, and renews another lease until such an entry has confirmed the time @t. */
static void confirm_by_renewals(struct instant t)
{
    struct command c = cluster_bind(9);

    c.bind.lease = c.bind.hold = (struct seconds){ 86400 };
    cluster_assert_equal(&cluster);
    rest(1);
    for (unsigned ms = 0; !is_confirmed_after(&cluster, &t); ms += HOST_TICK_MS) {
        assert_true(ms < PATIENCE_MS);
        (void)cluster_propose(&cluster, 0, &c);
        cluster_run(&cluster, HOST_TICK_MS);
    }
    cluster_assert_equal(&cluster);
}

static bool has_level(struct cluster *c, void *data)
{
    return cluster_is_equal(c, data) && store_has(store(), FEATURE_SERVED_TIME);
}

/* Forms a cluster of @n nodes with a lease, and returns when that was granted. The time is then
 * confirmed: the first confirmation may have come after the nodes' first entries, but before it. */
static struct instant begin(unsigned n)
{
    struct command c = cluster_bind(1);

    c.bind.lease = c.bind.hold = (struct seconds){ 86400 };
    if (n == 1) {
        cluster_form_alone(&cluster, 0);
    } else {
        cluster_form(&cluster);
        assert_true(cluster_run_until(&cluster, PATIENCE_MS, has_level, nullptr));
    }

    struct result bound = cluster_propose(&cluster, 0, &c);

    assert_int_equal(bound.outcome, OUTCOME_DONE);
    confirm_by_renewals(bound.at);
    return bound.at;
}

AROUND_EACH(cluster_fresh, cluster_done);

TEST(a_single_node_at_rest_writes_one_entry_in_ten_minutes)
{
    (void)begin(1);

    uint64_t before = store_applied_index(store());

    rest(7);
    assert_int_equal(store_applied_index(store()), before);
    rest(8);
    assert_int_equal(store_applied_index(store()), before + 1);
}

static bool has_index_above(struct cluster *, void *data)
{
    return store_applied_index(store()) > *(uint64_t *)data;
}

/* After a log that is older than two minutes, a start waits 3.5 s for forgotten members. */
TEST(a_single_node_at_rest_writes_one_entry_when_it_stops)
{
    (void)begin(1);

    uint64_t before = store_applied_index(store());

    rest(3);
    cluster.nodes[0].is_stopping = true;
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, has_index_above, &before));
    cluster_run(&cluster, 1500); /* longer than the pause between two such entries */
    assert_int_equal(store_applied_index(store()), before + 1);
}

TEST(the_first_tick_comes_in_the_first_turn)
{
    cluster.config.heartbeat_ms = MINUTE_MS; /* so that no tick of Raft is due */
    cluster.config.election_ms = 5 * MINUTE_MS;
    cluster_start(&cluster, 0);

    struct instant *ticked_at = &cluster.nodes[0].replica->slow_log.ticked_at;

    *ticked_at = INSTANT_NEVER;
    (void)uv_run(&cluster.loop, UV_RUN_NOWAIT);
    assert_true(instant_before(*ticked_at, INSTANT_NEVER));
}

/* Returns whether node 0 is at rest, without waiting for the time that must pass first. */
static bool is_at_rest(struct cluster *c, void *)
{
    c->nodes[0].replica->rest.busy_at.ms -= MINUTE_MS;
    return replica_rest_ms(c->nodes[0].replica) > 0;
}

TEST(a_proposal_or_an_overdue_status_ends_the_rest)
{
    const struct command c = cluster_bind(1);
    struct proposal p = {};

    cluster_form(&cluster);

    struct replica *r = cluster.nodes[0].replica;

    assert_true(cluster_run_until(&cluster, PATIENCE_MS, is_at_rest, nullptr));
    assert_int_equal(replica_propose(r, &p, &c, PATIENCE_MS), 0);
    assert_false(is_at_rest(&cluster, nullptr));

    assert_true(cluster_run_until(&cluster, PATIENCE_MS, is_at_rest, nullptr));
    r->status.members[1].received_at.ms -= r->config.election_ms;
    assert_false(is_at_rest(&cluster, nullptr));
}

TEST(three_nodes_at_rest_write_one_entry_in_thirty_minutes)
{
    (void)begin(CLUSTER_N);
    cluster_run(&cluster, 1000); /* the jump of the clocks has made all status messages stale */
    cluster_assert_equal(&cluster);

    uint64_t before = store_applied_index(store());

    skipped_ms += (int64_t)25 * MINUTE_MS;
    assert_false(cluster_run_until(&cluster, 1500, has_index_above, &before));
    skipped_ms += (int64_t)5 * MINUTE_MS;
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, has_index_above, &before));
    cluster_run(&cluster, 1500); /* longer than the pause between two such entries */
    assert_int_equal(store_applied_index(store()), before + 1);
}

/* The SQL views judge expiry by the time of the last entry. */
TEST(one_entry_follows_the_expiry_of_a_lease_that_is_still_held)
{
    struct command c = cluster_bind(2);

    (void)begin(1);
    c.bind.lease = (struct seconds){ 210 };
    c.bind.hold = (struct seconds){ 86400 };

    struct instant bound_at = cluster_propose(&cluster, 0, &c).at;
    uint64_t before = store_applied_index(store());

    rest(3);
    assert_int_equal(store_applied_index(store()), before);
    rest(1);
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, has_index_above, &before));
    assert_true(store_cluster_time(store()).ms >= bound_at.ms + 210000);
    rest(4);
    assert_int_equal(store_applied_index(store()), before + 1);
}

TEST(a_lease_is_confirmed_by_a_later_entry_and_not_by_one_of_its_own)
{
    struct command first = cluster_bind(2), second = cluster_bind(3);

    first.bind.lease = first.bind.hold = (struct seconds){ 86400 };
    (void)begin(1);
    rest(3);

    struct instant bound_at = cluster_propose(&cluster, 0, &first).at;
    const uint64_t before = store_applied_index(store());

    rest(3);
    assert_false(is_confirmed_after(&cluster, &bound_at));
    assert_int_equal(cluster_propose(&cluster, 0, &second).outcome, OUTCOME_DONE);
    assert_true(is_confirmed_after(&cluster, &bound_at));
    assert_int_equal(store_applied_index(store()), before + 1);
}

/* The step comes after the tick that has found a confirmation due. */
TEST(an_entry_confirms_nothing_if_the_clocks_have_just_been_stepped)
{
    const struct command c = cluster_bind(2);

    (void)begin(1);
    rest(3);

    struct instant before = wall_last_confirmed(store_wall(store()))->confirmed_at;

    stepped_ms += HOUR_MS;
    assert_int_equal(cluster_propose(&cluster, 0, &c).outcome, OUTCOME_DONE);
    assert_false(is_confirmed_after(&cluster, &before));
}

static bool has_outage(struct cluster *, void *data)
{
    return wall_passed(store_wall(store()), *(struct instant *)data) > 0;
}

TEST(an_outage_includes_the_rest_that_the_log_has_not_seen_and_no_more)
{
    struct instant bound_at = begin(1);
    int64_t began_ms = turn_clock_wall(&cluster.clock).ms - MINUTE_MS;

    rest(7);
    cluster_stop(&cluster, 0);
    skipped_ms += HOUR_MS;
    cluster_start(&cluster, 0);
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, has_outage, &bound_at));

    int64_t real_age_ms = turn_clock_wall(&cluster.clock).ms - began_ms;
    int64_t age_ms = replica_cluster_time(cluster.nodes[0].replica).ms - bound_at.ms +
                     wall_passed(store_wall(store()), bound_at);

    assert_in_range(age_ms, real_age_ms - 10000, real_age_ms);
}

/* Stops the first @n nodes for an hour, and proposes a Bind on node @i before any of them leads. */
static void assert_first_lease_is_dated_right(unsigned n, unsigned i)
{
    const struct command c = cluster_bind(2);
    struct instant bound_at = begin(n);

    for (unsigned k = 0; k < n; k++) {
        cluster_stop(&cluster, k);
    }
    skipped_ms += HOUR_MS;
    for (unsigned k = 0; k < n; k++) {
        cluster_start(&cluster, k);
    }

    const struct instant asked_at = turn_clock_wall(&cluster.clock);
    const struct result r = cluster_propose(&cluster, i, &c);

    assert_int_equal(r.outcome, OUTCOME_DONE);
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, has_outage, &bound_at));
    assert_in_range(
        wall_of(store_wall(store()), r.at).ms, asked_at.ms - 1000, asked_at.ms + PATIENCE_MS);
}

TEST(the_first_lease_of_a_single_node_after_an_outage_is_dated_right)
{
    assert_first_lease_is_dated_right(1, 0);
}

TEST(the_first_lease_of_three_nodes_after_an_outage_is_dated_right)
{
    assert_first_lease_is_dated_right(CLUSTER_N, 1);
}

static bool has_stepped(struct cluster *, void *)
{
    return wall_offset(store_wall(store())) > HOUR_MS / 2;
}

TEST(a_step_of_the_clocks_is_no_outage_if_a_voter_has_run_through_it)
{
    struct instant bound_at = begin(1);

    stepped_ms += HOUR_MS;
    rest(2);
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, has_stepped, nullptr));
    assert_false(has_outage(&cluster, &bound_at));
}

static bool knows_holds(struct cluster *c, void *data)
{
    struct serving_view view;

    replica_serving(c->nodes[*(unsigned *)data].replica, bytes_of_text("lan"), &view);
    return view.knows_holds;
}

/* Otherwise a later step of the clocks could pass for an outage. */
TEST(the_restart_of_a_follower_at_rest_is_confirmed_within_a_minute)
{
    struct serving_view view;
    unsigned follower;

    (void)begin(CLUSTER_N);
    follower = cluster_follower(&cluster);
    cluster_stop(&cluster, follower);
    cluster_start(&cluster, follower);
    assert_true(cluster_run_until(&cluster, PATIENCE_MS, knows_holds, &follower));
    replica_serving(cluster.nodes[follower].replica, bytes_of_text("lan"), &view);
    assert_confirmed_within_a_minute(view.since);
}

TEST(the_served_time_counts_neither_a_suspend_nor_a_wait_for_quorum)
{
    const struct command c = cluster_bind(2), earlier = cluster_bind(3);

    (void)begin(CLUSTER_N);
    /* begin() writes no entry after its minute if the time was confirmed before that. */
    cluster_assert_serving(&cluster);
    assert_int_equal(cluster_propose(&cluster, 0, &earlier).outcome, OUTCOME_DONE);
    cluster_stop(&cluster, 1);
    cluster_stop(&cluster, 2);

    const int64_t idle_ms = store_cluster_time(store()).ms - store_served_ms(store());

    assert_in_range(
        idle_ms, MINUTE_MS - 2000, MINUTE_MS + PATIENCE_MS); /* begin() has skipped it */
    for (unsigned i = 0; i < 60; i++) {
        skipped_ms += 1000;
        cluster_run(&cluster, HOST_TICK_MS);
    }

    const int64_t served_ms = store_served_ms(store());
    const int64_t began_ms = turn_clock_monotonic(&cluster.clock).ms;

    cluster_start(&cluster, 1);
    cluster_assert_serving(&cluster);
    assert_int_equal(cluster_propose(&cluster, 0, &c).outcome, OUTCOME_DONE);
    cluster_assert_equal(&cluster);
    assert_in_range(
        store_served_ms(store()) - served_ms,
        0,
        turn_clock_monotonic(&cluster.clock).ms - began_ms + PATIENCE_MS);
}

/* The silent node may be recovered by mistake, and a restart would lose what is not in the log. */
TEST(two_of_three_nodes_at_rest_log_their_served_time_every_minute)
{
    (void)begin(CLUSTER_N);
    cluster_stop(&cluster, 2);
    cluster_run(&cluster, 3000);
    cluster_assert_serving(&cluster);

    const int64_t served_ms = store_served_ms(store());

    for (unsigned i = 0; store_served_ms(store()) - served_ms < MINUTE_MS / 2; i++) {
        assert_true(i < 400);
        skipped_ms += 300; /* less than an election timeout */
        cluster_run(&cluster, HOST_TICK_MS);
    }
}
