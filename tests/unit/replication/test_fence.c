#include "replication/fence.h"
#include "support/test.h"

/* What two nodes must do whose clusters have a common past. Each verdict is checked from both
 * sides. */

enum { OLD = 11, NEW = 13, RIVAL = 15, OTHER = 17, OLD_DIR = 200, HOUR_MS = 3600000 };

static const struct lineage lineage = { .n_nodes = 1,
                                        .nodes = { { .node = 2, .incarnation = OLD_DIR } } };
static const struct fence old = {
    .node = 2, .cluster_id = OLD, .state = FENCE_WAITING, .n_voters = 3
};
static const struct fence successor = { .node = 1,
                                        .cluster_id = NEW,
                                        .n_replaced = 1,
                                        .replaced = { { OLD, 1 } },
                                        .state = FENCE_WAITING,
                                        .n_voters = 1,
                                        .lineage = &lineage };
static const struct fence rival = { .node = 3,
                                    .cluster_id = RIVAL,
                                    .n_replaced = 1,
                                    .replaced = { { OLD, 3 } },
                                    .state = FENCE_WAITING,
                                    .n_voters = 1 };
static const struct fence fenced = {
    .node = 4, .n_replaced = 1, .replaced = { { OLD, 0 } }, .state = FENCE_WAITING
};

static struct fence in_state(struct fence f, enum fence_state state)
{
    f.state = state;
    return f;
}

static struct fence serving(struct fence f)
{
    return in_state(f, FENCE_SERVING);
}

static struct fence established(struct fence f)
{
    return in_state(f, FENCE_ESTABLISHED);
}

static struct fence standing_back(struct fence f)
{
    return in_state(f, FENCE_STANDS_BACK);
}

static struct fence with_voters(struct fence f, unsigned n)
{
    f.n_voters = n;
    return f;
}

static struct fence without(struct fence f, uint32_t unheard)
{
    f.unheard = (struct node_set){ 1, { unheard } };
    return f;
}

/* Gives @f a cluster time. */
static struct fence after(int64_t minutes, struct fence f)
{
    f.cluster_time.ms = HOUR_MS + minutes * 60000;
    return f;
}

static struct peer_hello hello_of(const struct fence *f)
{
    struct peer_hello hello = { .cluster_id = f->cluster_id, .node = f->node, .incarnation = 999 };

    fence_fill_hello(f, &hello);
    return hello;
}

/* Checks the verdict of @self, and that its Refusal tells @peer the same. */
static void expect_of(
    const struct fence *self,
    const struct fence *peer,
    enum fence_order own,
    enum fence_order other)
{
    const struct peer_hello hello = hello_of(peer);
    const struct fence_verdict v = fence_judge(self, &hello);
    struct peer_refusal refusal = { .is_removed = false };

    assert_int_equal(v.self, own);
    assert_int_equal(v.peer, other);
    fence_fill_refusal(self, v, &refusal);
    assert_int_equal(fence_read_refusal(&refusal).self, other);
    assert_int_equal(fence_read_refusal(&refusal).peer, own);
}

static void expect(struct fence a, enum fence_order for_a, struct fence b, enum fence_order for_b)
{
    expect_of(&a, &b, for_a, for_b);
    expect_of(&b, &a, for_b, for_a);
}

TEST(the_successor_fences_the_old_cluster_and_no_other)
{
    const struct fence other = { .cluster_id = OTHER, .state = FENCE_WAITING };
    struct fence unrelated = rival;

    unrelated.replaced[0].cluster_id = OTHER;
    expect(successor, FENCE_GO_ON, old, FENCE_REPLACED);
    expect(successor, FENCE_GO_ON, successor, FENCE_GO_ON);
    expect(successor, FENCE_GO_ON, other, FENCE_GO_ON);
    expect(successor, FENCE_GO_ON, unrelated, FENCE_GO_ON);
    expect(old, FENCE_GO_ON, old, FENCE_GO_ON);
}

TEST(a_fenced_node_passes_the_fence_on_but_stops_no_cluster_that_has_served)
{
    expect(fenced, FENCE_GO_ON, old, FENCE_REPLACED);
    expect(fenced, FENCE_GO_ON, fenced, FENCE_GO_ON);
    expect(fenced, FENCE_GO_ON, successor, FENCE_GO_ON);
    expect(established(fenced), FENCE_GO_ON, serving(old), FENCE_GO_ON);
    expect(fenced, FENCE_GO_ON, without(old, 1), FENCE_GO_ON);
}

TEST(an_old_node_without_its_database_is_known_by_its_directory)
{
    struct peer_hello hello = { .node = 2, .incarnation = OLD_DIR };

    assert_int_equal(fence_judge(&successor, &hello).peer, FENCE_REPLACED);
    hello.incarnation = OLD_DIR + 1;
    assert_int_equal(fence_judge(&successor, &hello).peer, FENCE_GO_ON);
    hello.former_incarnation = OLD_DIR; /* it has lost its log too */
    assert_int_equal(fence_judge(&successor, &hello).peer, FENCE_REPLACED);
}

TEST(of_two_recoveries_of_one_cluster_the_one_that_returns_stands_back)
{
    expect(established(successor), FENCE_GO_ON, with_voters(rival, 2), FENCE_STAND_BACK);
    expect(established(successor), FENCE_GO_ON, serving(rival), FENCE_STAND_BACK);
}

TEST(of_two_that_start_together_the_smaller_stands_back)
{
    expect(serving(successor), FENCE_STAND_BACK, with_voters(rival, 2), FENCE_GO_ON);
}

TEST(a_second_recovery_replaces_the_first_and_is_a_rival_of_its_rival)
{
    struct fence second = successor;

    second.cluster_id = OTHER;
    second.replaced[second.n_replaced++] = (struct peer_replaced){ NEW, 1 };
    expect(second, FENCE_GO_ON, successor, FENCE_REPLACED);
    expect(second, FENCE_GO_ON, old, FENCE_REPLACED);
    expect(second, FENCE_STAND_BACK, established(rival), FENCE_GO_ON);
}

TEST(an_old_cluster_that_went_on_without_the_survivor_keeps_its_data)
{
    expect(successor, FENCE_STAND_BACK, serving(old), FENCE_GO_ON);
    expect(successor, FENCE_GO_ON, without(old, 1), FENCE_STAND_BACK);
    expect(established(successor), FENCE_GO_ON, without(serving(old), 1), FENCE_STAND_BACK);
    expect(successor, FENCE_GO_ON, without(old, 3), FENCE_REPLACED);
}

TEST(after_a_power_cut_the_present_data_prevails_whoever_boots_first)
{
    const struct fence stale = serving(without(old, 1));

    expect(after(300, successor), FENCE_GO_ON, after(4, stale), FENCE_STAND_BACK);
    expect(after(1, successor), FENCE_GO_ON, after(4, stale), FENCE_STAND_BACK);
    expect(after(300, successor), FENCE_GO_ON, after(0, without(old, 1)), FENCE_STAND_BACK);
    /* The old nodes have served for minutes, or the survivor was abandoned. */
    expect(after(300, successor), FENCE_STAND_BACK, after(6, established(stale)), FENCE_GO_ON);
    expect(
        after(1, serving(successor)), FENCE_STAND_BACK, after(300, without(old, 1)), FENCE_GO_ON);
}

TEST(of_two_survivors_that_start_together_one_goes_on)
{
    expect(after(2, successor), FENCE_GO_ON, after(1, serving(rival)), FENCE_STAND_BACK);
    expect(after(1, successor), FENCE_STAND_BACK, after(1, rival), FENCE_GO_ON);
    expect(after(2, successor), FENCE_STAND_BACK, after(1, with_voters(rival, 2)), FENCE_GO_ON);
}

TEST(a_majority_that_has_never_stopped_prevails_over_a_mistaken_recovery)
{
    expect(after(9, established(successor)), FENCE_STAND_BACK, after(9, serving(old)), FENCE_GO_ON);
    expect(after(9, successor), FENCE_STAND_BACK, after(9, serving(old)), FENCE_GO_ON);
    expect(after(9, established(successor)), FENCE_GO_ON, after(0, old), FENCE_REPLACED);
}

TEST(a_removed_node_fences_nobody)
{
    struct fence live = old;

    live.removed = (struct node_set){
        2, { successor.node, fenced.node }
    };
    expect(successor, FENCE_STAND_BACK, live, FENCE_GO_ON);
    expect(serving(successor), FENCE_STAND_BACK, live, FENCE_GO_ON);
    expect(standing_back(successor), FENCE_STAND_BACK, live, FENCE_GO_ON);
    expect(established(successor), FENCE_STAND_BACK, established(live), FENCE_GO_ON);
    expect(established(successor), FENCE_GO_ON, live, FENCE_STAND_BACK);
    expect(fenced, FENCE_GO_ON, live, FENCE_GO_ON);
    expect(rival, FENCE_GO_ON, live, FENCE_REPLACED);
}

TEST(a_node_stands_back_until_an_operator_dismisses_it)
{
    struct fence decided = serving(rival);
    struct fence member = serving(successor);

    expect(standing_back(successor), FENCE_STAND_BACK, rival, FENCE_GO_ON);
    expect(standing_back(old), FENCE_STAND_BACK, established(successor), FENCE_GO_ON);
    expect(standing_back(successor), FENCE_STAND_BACK, member, FENCE_GO_ON);
    expect(standing_back(successor), FENCE_STAND_BACK, old, FENCE_REPLACED);
    decided.dismissed = (struct node_set){ 1, { 2 } };
    expect(standing_back(successor), FENCE_STAND_BACK, decided, FENCE_GO_ON);
    decided.dismissed = member.dismissed = (struct node_set){ 1, { 1 } };
    expect(standing_back(successor), FENCE_DISMISSED, decided, FENCE_GO_ON);
    expect(standing_back(successor), FENCE_DISMISSED, member, FENCE_GO_ON);
    expect(established(successor), FENCE_GO_ON, decided, FENCE_STAND_BACK);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
#define CASE(name) cmocka_unit_test(name)
        CASE(the_successor_fences_the_old_cluster_and_no_other),
        CASE(a_fenced_node_passes_the_fence_on_but_stops_no_cluster_that_has_served),
        CASE(an_old_node_without_its_database_is_known_by_its_directory),
        CASE(of_two_recoveries_of_one_cluster_the_one_that_returns_stands_back),
        CASE(of_two_that_start_together_the_smaller_stands_back),
        CASE(a_second_recovery_replaces_the_first_and_is_a_rival_of_its_rival),
        CASE(an_old_cluster_that_went_on_without_the_survivor_keeps_its_data),
        CASE(after_a_power_cut_the_present_data_prevails_whoever_boots_first),
        CASE(of_two_survivors_that_start_together_one_goes_on),
        CASE(a_majority_that_has_never_stopped_prevails_over_a_mistaken_recovery),
        CASE(a_removed_node_fences_nobody),
        CASE(a_node_stands_back_until_an_operator_dismisses_it),
#undef CASE
    };

    return cmocka_run_group_tests_name("fence", tests, NULL, NULL);
}
