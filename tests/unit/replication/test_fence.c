#include "replication/fence.h"
#include "support/test.h"

/* What two nodes must do whose clusters have a common past. Each verdict is checked from both
 * sides. */

constexpr int OLD = 11;
constexpr int NEW = 13;
constexpr int RIVAL = 15;
constexpr int OTHER = 17;
constexpr int OLD_DIR = 200;
constexpr int PARTED_MS = 3600000;
constexpr int PARTED_AT = 9000000; /* cluster time */

#define AT_PARTING .state = FENCE_WAITING, .logged_ms = PARTED_MS, .served_ms = PARTED_MS

static const struct lineage lineage = { .n_nodes = 1,
                                        .nodes = { { .node = 2, .incarnation = OLD_DIR } } };
static const struct fence old = { .node = 2, .cluster_id = OLD, AT_PARTING };
static const struct fence successor = { .node = 1,
                                        .cluster_id = NEW,
                                        .n_replaced = 1,
                                        .replaced = { { OLD, 1, PARTED_MS, PARTED_AT } },
                                        .lineage = &lineage,
                                        AT_PARTING };
static const struct fence rival = { .node = 3,
                                    .cluster_id = RIVAL,
                                    .n_replaced = 1,
                                    .replaced = { { OLD, 3, PARTED_MS, PARTED_AT } },
                                    AT_PARTING };

static struct fence in_state(struct fence f, enum fence_state state)
{
    f.state = state;
    return f;
}

static struct fence serving(struct fence f)
{
    return in_state(f, FENCE_SERVING);
}

static struct fence standing_back(struct fence f)
{
    return in_state(f, FENCE_STANDS_BACK);
}

/* Has @f serve for so long after the parting. */
static struct fence after(int64_t minutes, struct fence f)
{
    f.logged_ms = f.served_ms = PARTED_MS + minutes * 60000;
    return f;
}

/* Has @f store its last lease so long after the parting. */
static struct fence used(int64_t ms, struct fence f)
{
    f.used_at.ms = PARTED_AT + ms;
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
    struct peer_refusal refusal = {};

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

TEST(an_old_node_without_its_log_is_known_by_its_directory)
{
    struct peer_hello hello = { .node = 2, .incarnation = OLD_DIR };

    assert_int_equal(fence_judge(&successor, &hello).peer, FENCE_REPLACED);
    hello.incarnation = OLD_DIR + 1;
    assert_int_equal(fence_judge(&successor, &hello).peer, FENCE_GO_ON);
    hello.former_incarnation = OLD_DIR; /* it has lost its log too */
    assert_int_equal(fence_judge(&successor, &hello).peer, FENCE_REPLACED);
}

TEST(of_two_survivors_the_one_that_has_served_longer_goes_on)
{
    expect(after(2, successor), FENCE_GO_ON, after(1, serving(rival)), FENCE_STAND_BACK);
    expect(after(1, successor), FENCE_STAND_BACK, after(1, rival), FENCE_GO_ON);
}

TEST(a_second_recovery_replaces_the_first_and_is_a_rival_of_its_rival)
{
    struct fence second = successor;

    second.cluster_id = OTHER;
    second.replaced[second.n_replaced++] = (struct peer_replaced){ NEW, 1, PARTED_MS, PARTED_AT };
    expect(second, FENCE_GO_ON, successor, FENCE_REPLACED);
    expect(second, FENCE_GO_ON, old, FENCE_REPLACED);
    expect(second, FENCE_STAND_BACK, after(1, rival), FENCE_GO_ON);
}

TEST(an_old_node_that_was_paused_is_fenced_whatever_it_has_counted_since_its_last_entry)
{
    struct fence paused = serving(old);

    paused.served_ms += 20 * 60000;
    expect(after(1, successor), FENCE_GO_ON, paused, FENCE_REPLACED);
}

TEST(the_first_five_minutes_of_an_old_cluster_count_twice)
{
    expect(after(3, successor), FENCE_STAND_BACK, after(2, serving(old)), FENCE_GO_ON);
    expect(after(5, successor), FENCE_GO_ON, after(2, serving(old)), FENCE_STAND_BACK);
    expect(after(304, successor), FENCE_STAND_BACK, after(300, serving(old)), FENCE_GO_ON);
    expect(after(306, successor), FENCE_GO_ON, after(300, serving(old)), FENCE_STAND_BACK);
}

TEST(an_old_node_without_quorum_is_fenced_unless_its_cluster_is_ahead_and_may_be_rebooting)
{
    expect(successor, FENCE_GO_ON, after(4, old), FENCE_REPLACED);
    expect(after(306, successor), FENCE_GO_ON, after(300, old), FENCE_REPLACED);
    expect(successor, FENCE_UNDECIDED, after(5, old), FENCE_GO_ON);
    expect(successor, FENCE_GO_ON, after(5, in_state(old, FENCE_ALONE)), FENCE_REPLACED);
}

TEST(a_side_that_has_stored_nothing_since_the_parting_beats_none_that_has)
{
    const struct fence idle = used(0, after(60, successor)), busy = used(1, after(1, old));

    expect(idle, FENCE_STAND_BACK, serving(busy), FENCE_GO_ON);
    expect(idle, FENCE_UNDECIDED, busy, FENCE_GO_ON);
    expect(idle, FENCE_UNDECIDED, in_state(busy, FENCE_ALONE), FENCE_GO_ON);
    expect(idle, FENCE_STAND_BACK, used(1, rival), FENCE_GO_ON);
    expect(used(1, successor), FENCE_GO_ON, used(0, after(60, serving(old))), FENCE_STAND_BACK);
}

TEST(the_time_decides_if_both_or_neither_have_stored_something_or_one_does_not_tell)
{
    const struct fence ahead = after(60, successor), behind = after(1, serving(old));

    expect(used(1, ahead), FENCE_GO_ON, used(2, behind), FENCE_STAND_BACK);
    expect(used(-1, ahead), FENCE_GO_ON, used(0, behind), FENCE_STAND_BACK);
    expect(ahead, FENCE_GO_ON, used(1, behind), FENCE_STAND_BACK);
}

TEST(two_survivors_have_parted_where_the_shorter_log_ends)
{
    struct fence later = used(5, rival), second = used(5, after(60, successor));

    later.replaced[0].parted_ms += 9;
    expect(used(0, after(60, successor)), FENCE_STAND_BACK, later, FENCE_GO_ON);

    second.cluster_id = OTHER;
    second.replaced[second.n_replaced++] =
        (struct peer_replaced){ NEW, 1, PARTED_MS, PARTED_AT + 9 };
    expect(second, FENCE_UNDECIDED, used(10, after(1, successor)), FENCE_GO_ON);
}

TEST(an_unused_node_that_an_operator_has_chosen_still_fences)
{
    struct fence chosen = used(0, successor);

    chosen.n_choices++;
    expect(chosen, FENCE_GO_ON, used(1, after(1, old)), FENCE_REPLACED);
}

TEST(what_an_operator_has_decided_outranks_the_time)
{
    struct fence live = old, chosen = successor;

    live.removed = (struct node_set){ 1, { successor.node } };
    expect(after(300, serving(successor)), FENCE_STAND_BACK, live, FENCE_GO_ON);
    expect(rival, FENCE_GO_ON, live, FENCE_REPLACED);
    chosen.n_choices = 1;
    expect(chosen, FENCE_GO_ON, after(300, serving(rival)), FENCE_STAND_BACK);
    expect(chosen, FENCE_GO_ON, after(300, serving(old)), FENCE_STAND_BACK);
    expect(chosen, FENCE_GO_ON, live, FENCE_STAND_BACK);
}

TEST(a_node_stands_back_until_an_operator_dismisses_it)
{
    struct fence decided = serving(rival);
    struct fence member = serving(successor);

    expect(standing_back(successor), FENCE_STAND_BACK, rival, FENCE_GO_ON);
    expect(standing_back(old), FENCE_STAND_BACK, member, FENCE_GO_ON);
    expect(standing_back(successor), FENCE_STAND_BACK, member, FENCE_GO_ON);
    expect(standing_back(successor), FENCE_STAND_BACK, old, FENCE_GO_ON);
    decided.dismissed = (struct node_set){ 1, { 2 } };
    expect(standing_back(successor), FENCE_STAND_BACK, decided, FENCE_GO_ON);
    decided.dismissed = member.dismissed = (struct node_set){ 1, { 1 } };
    expect(standing_back(successor), FENCE_DISMISSED, decided, FENCE_GO_ON);
    expect(standing_back(successor), FENCE_DISMISSED, member, FENCE_GO_ON);
    expect(after(1, successor), FENCE_GO_ON, decided, FENCE_STAND_BACK);
}
