#include <string.h>

#include "replication/peer/handshake.h"
#include "support/test.h"

static struct handshake_self self;
static struct handshake_known known;
static struct peer_hello hello;

/* A Hello of node 2 to node 1 that everyone agrees with. */
static int fresh(void **)
{
    self = (struct handshake_self){
        .cluster = bytes_of_text("office"),
        .cluster_id = 77,
        .node = 1,
        .level = HANDSHAKE_LEVEL_MIN,
    };
    known = (struct handshake_known){ .is_member = true, .incarnation = 22 };
    hello = (struct peer_hello){
        .protocol = PEER_PROTOCOL,
        .cluster = bytes_of_text("office"),
        .cluster_id = 77,
        .node = 2,
        .incarnation = 22,
        .boot_id = 5,
        .to_node = 1,
        .level = HANDSHAKE_LEVEL_MIN,
    };
    return 0;
}

AROUND_EACH(fresh, nullptr);

static void assert_accepted(void)
{
    char refusal[PEER_REFUSAL_MAX] = "";

    assert_int_equal(handshake_check(&self, &known, &hello, refusal), 0);
}

static void assert_refused(const char *because)
{
    char refusal[PEER_REFUSAL_MAX] = "";

    int r = handshake_check(&self, &known, &hello, refusal);

    assert_true(r == HANDSHAKE_REFUSED || r == HANDSHAKE_OTHER_DIR);
    print_message("%s\n", refusal);
    assert_non_null(strstr(refusal, because));
}

TEST(a_member_of_the_cluster_is_accepted)
{
    assert_accepted();
}

TEST(a_node_that_knows_no_cluster_id_yet_is_accepted)
{
    hello.cluster_id = 0;
    assert_accepted();
    hello.cluster_id = 77;
    self.cluster_id = 0;
    assert_accepted();
}

TEST(another_cluster_name_is_refused)
{
    hello.cluster = bytes_of_text("home");
    assert_refused("cluster 'office', not 'home'");
}

TEST(another_cluster_of_the_same_name_is_refused)
{
    hello.cluster_id = 78;
    assert_refused("another cluster of the same name");
}

TEST(a_node_that_cannot_apply_the_level_in_force_is_refused_and_told_what_to_install)
{
    self.level = 12;
    hello.level = 13;
    assert_accepted();
    hello.level = 11;
    assert_refused(
        "at feature level 12, and node 2 runs a version that can apply 11 at most: install");
}

TEST(a_version_before_0_10_is_refused_at_any_level_but_is_fenced_first)
{
    char refusal[PEER_REFUSAL_MAX] = "";

    self.level = 2;
    assert_accepted();
    hello.level = 10;
    assert_refused("node 2 runs a version before 0.10.0: install the version that node 1 runs");
    self.fence =
        (struct fence){ .cluster_id = 78, .n_replaced = 1, .replaced = { { 77, 1, 0, 0 } } };
    self.cluster_id = 78;
    assert_int_equal(handshake_check(&self, &known, &hello, refusal), HANDSHAKE_FENCED);
}

TEST(a_node_with_the_certificate_of_another_is_refused)
{
    known.certified = 2;
    assert_accepted();
    known.certified = 3;
    assert_refused("node 2 shows the certificate of node 3");
}

TEST(a_removed_node_is_told_to_end_and_one_that_is_yet_to_go_is_not)
{
    char refusal[PEER_REFUSAL_MAX] = "";

    known.is_removed = true; /* wanted, but it votes until the configuration says no */
    assert_accepted();
    known.is_member = false;
    assert_int_equal(handshake_check(&self, &known, &hello, refusal), HANDSHAKE_REMOVED);
    assert_non_null(strstr(refusal, "was removed from the cluster"));
}

TEST(a_node_that_has_read_on_in_the_log_is_let_in_as_a_member_that_is_not_known_yet)
{
    known.is_member = false;
    self.members_index = 9;
    hello.members_index = 9;
    assert_refused("is no member");
    hello.members_index = 10;
    assert_accepted();
    known.is_removed = true;
    assert_int_equal(
        handshake_check(&self, &known, &hello, (char[PEER_REFUSAL_MAX]){}), HANDSHAKE_REMOVED);
}

TEST(another_directory_is_let_in_when_it_is_a_member_by_an_entry_that_is_not_applied_here)
{
    hello.incarnation = known.incarnation + 1;
    self.applied_index = 9;
    hello.members_index = 9;
    assert_refused("another data directory");
    hello.members_index = 10;
    assert_accepted();
    self.applied_index = 0;
    hello.members_index = 1; /* of a log that it began by itself */
    assert_refused("another data directory");
}

TEST(another_protocol_is_refused)
{
    hello.protocol = PEER_PROTOCOL + 1;
    assert_refused("protocol");
}

TEST(a_call_for_another_node_is_refused)
{
    hello.to_node = 3;
    assert_refused("this is node 1, not node 3");
}

TEST(my_own_id_is_refused)
{
    hello.node = 1;
    assert_refused("used twice");
}

TEST(a_node_outside_the_members_is_refused)
{
    known.is_member = false;
    assert_refused("is no member: add it with leasehold node add");
    self.uses_tokens = true;
    assert_refused("the cluster is adding it");
}

TEST(another_node_than_the_one_dialled_is_refused)
{
    known.expected = 3;
    assert_refused("node 2 answers where node 3 should");
}

TEST(another_data_directory_than_the_one_in_the_log_is_refused)
{
    hello.incarnation = 23;
    assert_refused("another data directory");
}

TEST(another_data_directory_says_whether_it_has_lost_the_known_log)
{
    char refusal[PEER_REFUSAL_MAX] = "";

    hello.incarnation = 25;
    for (hello.former_incarnation = 22; hello.former_incarnation > 19;
         hello.former_incarnation--) { /* the others know any that it had since */
        assert_int_equal(handshake_check(&self, &known, &hello, refusal), HANDSHAKE_OTHER_DIR);
        assert_non_null(strstr(refusal, "has lost its log"));
    }
    hello.former_incarnation = 23;
    assert_int_equal(handshake_check(&self, &known, &hello, refusal), HANDSHAKE_OTHER_DIR);
    assert_non_null(strstr(refusal, "another data directory"));
    known.incarnation = 25;
    assert_accepted();
}

TEST(a_second_directory_under_a_connected_id_is_refused)
{
    known.incarnation = 0;
    known.is_connected = true;
    known.live_incarnation = 21;
    known.live_boot_id = 4;
    assert_refused("used twice");
}

TEST(a_later_start_of_the_same_directory_replaces_the_connection)
{
    known.is_connected = true;
    known.live_incarnation = 22;
    known.live_boot_id = 4;
    assert_accepted();
    known.live_boot_id = 5;
    assert_accepted();
}

TEST(an_earlier_start_of_a_connected_directory_is_refused)
{
    known.is_connected = true;
    known.live_incarnation = 22;
    known.live_boot_id = 6;
    assert_refused("used twice");
}

TEST(a_hostile_name_stays_printable_and_within_bounds)
{
    static uint8_t name[CLUSTER_NAME_MAX - 1];

    memset(name, 0x1b, sizeof name);
    hello.cluster = bytes_of(name, sizeof name);
    assert_refused("\\x1b");
}
