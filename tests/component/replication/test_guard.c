#include "guard/scenarios.h"
#include "support/test.h"

/* Every rule of the guard in a scenario that shows libraft's defect when the rule is off. */
static struct row {
    enum guard_rule rule;
    lab_scenario *scenario;
    enum lab_verdict with, without;
    uint64_t also_off;
} rows[] = {

#define OFF(rule) (UINT64_C(1) << GUARD_##rule)
#define ROW(rule, scenario, with, without, also_off) \
    { GUARD_##rule, scenario, LAB_##with, LAB_##without, also_off },
#include "guard/rows.def"
};

constexpr int N_ROWS = sizeof rows / sizeof rows[0];

static void run_row(void **state)
{
    const struct row *row = *state;
    enum lab_verdict with = lab_try(row->scenario, row->also_off), without;

    assert_string_equal(lab_verdict_name(with), lab_verdict_name(row->with));
#ifdef ALLOCATOR_MISSES_DOUBLE_FREE
    if (row->rule == GUARD_RESULT_SEND) { /* the builds without TSan show the crash */
        return;
    }
#endif
    without = lab_try(row->scenario, row->also_off | UINT64_C(1) << row->rule);
    assert_string_equal(lab_verdict_name(without), lab_verdict_name(row->without));
}

/* Whether the rule is needed here depends on the disk's timing, so there is no run without it. */
TEST(the_disk_keeps_up_with_leaders_that_replace_each_other_at_random)
{
    assert_string_equal(lab_verdict_name(lab_try(logs_are_replaced_at_random, 0)), "safe");
}

/* This is no rule of the guard, but of replication/raft/disk.c. */
TEST(a_node_stops_before_it_writes_behind_entries_that_it_could_not_truncate)
{
    assert_string_equal(lab_verdict_name(lab_try(a_truncation_fails, 0)), "stopped");
}

TEST(a_quiet_cluster_needs_few_rules_and_leaves_nothing_behind)
{
    struct lab *lab = lab_led_by_0(0);
    const struct guard *leader = lab->nodes[0].guard, *follower = lab->nodes[1].guard;
    struct lab_put *put;

    lab_run(lab, 1000);
    assert_true(guard_leader_is_ready(leader));
    assert_false(guard_leader_is_ready(follower));
    put = lab_put(lab, 0, 100);
    lab_run(lab, 1000);
    assert_true(put->is_done && put->status == 0);
    for (unsigned i = 0; i < lab->n; i++) {
        assert_int_equal(lab->nodes[i].applied[put->index], 100);
        assert_false(guard_is_installing(lab->nodes[i].guard));
        assert_false(guard_snapshot_is_busy(lab->nodes[i].guard));
        assert_int_equal(guard_count(lab->nodes[i].guard, GUARD_VERIFIED_MATCH), 0);
        assert_int_equal(guard_count(lab->nodes[i].guard, GUARD_CURRENT_RESULT), 0);
        assert_int_equal(guard_count(lab->nodes[i].guard, GUARD_STORED_ONCE), 0);
    }
    lab_free(lab);
}

/* Has node 0 make @n writes that take @ms each, and begin @gap_ms apart. Returns the estimate. */
static unsigned write_ms_after(struct lab *lab, unsigned n, unsigned ms, unsigned gap_ms)
{
    raft_fixture_set_disk_latency(&lab->fixture, 0, ms);
    for (unsigned i = 0; i < n; i++) {
        (void)lab_put(lab, 0, 100 + i);
        lab_run(lab, gap_ms);
    }
    lab_run(lab, 2 * ms);
    return guard_disk_write_ms(lab->nodes[0].guard);
}

TEST(one_stall_during_a_burst_makes_no_disk_slow)
{
    struct lab *lab = lab_led_by_0(0);

    assert_in_range(write_ms_after(lab, 9, 10, 50), 10, 11);
    assert_in_range(write_ms_after(lab, 9, 300, 1), 10, 11);
    assert_in_range(write_ms_after(lab, 30, 300, 50), 300, 301); /* it is always busy */
    lab_free(lab);
}

static bool is_near(void *, raft_id id)
{
    return id != 3;
}

static void count_beat(void *n)
{
    ++*(unsigned *)n;
}

/* Returns a cluster at rest. Its leader, node 0, counts node 1 as near, but not node 2. */
static struct lab *lab_at_rest(unsigned *n_beats)
{
    struct lab *lab = lab_new(
        3, &(struct guard_options){ .data = n_beats, .is_near = is_near, .beats = count_beat });

    lab_start(lab);
    raft_fixture_elect(&lab->fixture, 0);
    lab_run(lab, 2 * LAB_ELECTION_MS);
    return lab;
}

static unsigned n_appends(struct lab *lab, unsigned i)
{
    return raft_fixture_n_recv(&lab->fixture, i, RAFT_IO_APPEND_ENTRIES);
}

TEST(a_near_follower_that_answers_gets_every_second_heartbeat)
{
    unsigned n_beats = 0;
    struct lab *lab = lab_at_rest(&n_beats);
    const unsigned near = n_appends(lab, 1), far = n_appends(lab, 2);

    raft_set_election_timeout(lab->nodes[0].raft, 100 * LAB_ELECTION_MS); /* no check of quorum */
    n_beats = 0;
    lab_run(lab, 100 * LAB_HEARTBEAT_MS);
    assert_in_range(n_appends(lab, 1) - near, 49, 51);
    assert_in_range(n_beats, 49, 51);
    assert_in_range(n_appends(lab, 2) - far, 99, 101);
    assert_true(lab_is_leader(lab, 0));

    raft_fixture_saturate(&lab->fixture, 1, 0); /* its results are lost */
    n_beats = 0;
    lab_run(lab, 6 * LAB_HEARTBEAT_MS);
    assert_in_range(n_beats, 5, 7);
    lab_free(lab);
}

TEST(each_check_of_the_quorum_begins_with_a_heartbeat)
{
    unsigned n_beats = 0;
    struct lab *lab = lab_at_rest(&n_beats);

    raft_set_election_timeout(lab->nodes[0].raft, 5 * LAB_HEARTBEAT_MS);
    n_beats = 0;
    lab_run(lab, 100 * LAB_HEARTBEAT_MS);
    assert_in_range(n_beats, 59, 61);
    lab_free(lab);
}

TEST(every_rule_has_a_scenario)
{
    for (unsigned rule = 0; rule < GUARD_N_RULES; rule++) {
        unsigned n = 0;

        for (unsigned i = 0; i < N_ROWS; i++) {
            n += rows[i].rule == rule;
        }
        if (n == 0) {
            fail_msg("%s has none", guard_rule_name((enum guard_rule)rule));
        }
    }
}

int main(void)
{
    static const char *const names[] = {
#undef ROW
#define ROW(rule, scenario, with, without, also_off) #rule ": " #scenario,
#include "guard/rows.def"
    };

    for (unsigned i = 0; i < N_ROWS; i++) {
        test_add(&(struct test){ names[i], run_row, .state = &rows[i] });
    }
    return test_run();
}
