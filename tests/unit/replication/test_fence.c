#include "replication/fence.h"
#include "support/test.h"

/* Which of two nodes belongs to a replaced cluster. Each verdict is checked from both sides. */

enum { OLD = 11, NEW = 13, RIVAL = 15, OTHER = 17, OLD_DIR = 200 };

static const struct lineage lineage = { .n_nodes = 1,
                                        .nodes = { { .node = 2, .incarnation = OLD_DIR } } };
static const struct fence old = { .cluster_id = OLD };
static const struct fence successor = { NEW, 1, { { OLD } }, { 5000 }, &lineage };
static const struct fence waiting = { .n_replaced = 1, .replaced = { { OLD } } };

static struct peer_hello hello_of(const struct fence *f)
{
    struct peer_hello hello = { .cluster_id = f->cluster_id, .node = 2, .incarnation = 999 };

    fence_fill_hello(f, &hello);
    return hello;
}

static enum fence_verdict judge(const struct fence *self, const struct fence *peer)
{
    const struct peer_hello hello = hello_of(peer);

    return fence_judge(self, &hello);
}

static void expect_fence(const struct fence *winner, const struct fence *loser)
{
    assert_int_equal(judge(winner, loser), FENCE_PEER);
    assert_int_equal(judge(loser, winner), FENCE_SELF);
}

static void expect_peace(const struct fence *a, const struct fence *b)
{
    assert_int_equal(judge(a, b), FENCE_NEITHER);
    assert_int_equal(judge(b, a), FENCE_NEITHER);
}

TEST(the_successor_fences_the_old_cluster_and_no_other)
{
    expect_fence(&successor, &old);
    expect_peace(&successor, &successor);
    expect_peace(&successor, &(struct fence){ .cluster_id = OTHER });
    expect_peace(&old, &old);
}

TEST(a_fenced_node_passes_the_fence_on_and_is_left_alone)
{
    expect_fence(&waiting, &old);
    expect_peace(&waiting, &waiting);
    expect_peace(&waiting, &successor);
}

TEST(an_old_node_without_its_database_is_known_by_its_directory)
{
    struct peer_hello hello = { .node = 2, .incarnation = OLD_DIR };

    assert_int_equal(fence_judge(&successor, &hello), FENCE_PEER);
    hello.incarnation = OLD_DIR + 1;
    assert_int_equal(fence_judge(&successor, &hello), FENCE_NEITHER);
    hello.former_incarnation = OLD_DIR; /* it has lost its log too */
    assert_int_equal(fence_judge(&successor, &hello), FENCE_PEER);
}

TEST(of_two_recoveries_of_one_cluster_the_later_one_wins)
{
    expect_fence(&(struct fence){ RIVAL, 1, { { OLD } }, { 5001 }, NULL }, &successor);
    expect_fence(&successor, &(struct fence){ RIVAL, 1, { { OLD } }, { 4999 }, NULL });
    expect_fence(&(struct fence){ RIVAL, 1, { { OLD } }, { 5000 }, NULL }, &successor);
    expect_peace(&(struct fence){ RIVAL, 1, { { OTHER } }, { 5001 }, NULL }, &successor);
}

TEST(a_second_recovery_wins_whatever_the_clocks_say)
{
    const struct fence second = {
        RIVAL, 2, { { OLD }, { NEW } },
          { 1 },
          NULL
    };

    expect_fence(&second, &successor);
    expect_fence(&second, &old);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
#define CASE(name) cmocka_unit_test(name)
        CASE(the_successor_fences_the_old_cluster_and_no_other),
        CASE(a_fenced_node_passes_the_fence_on_and_is_left_alone),
        CASE(an_old_node_without_its_database_is_known_by_its_directory),
        CASE(of_two_recoveries_of_one_cluster_the_later_one_wins),
        CASE(a_second_recovery_wins_whatever_the_clocks_say),
#undef CASE
    };

    return cmocka_run_group_tests_name("fence", tests, NULL, NULL);
}
