#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"
#include "proto/peer_codec.h"
#include "replication/peer/frame.h"
#include "replication/peer/mesh.h"
#include "replication/peer/rpc_codec.h"
#include "support/heap.h"
#include "support/mesh_pair.h"
#include "support/port.h"
#include "support/test.h"

constexpr int BIG = 5 * 1024 * 1024;

static int fresh(void **)
{
    pair_open();
    pair_start(0, 1, nullptr);
    pair_start(1, 1, nullptr);
    pair_run_until_up();
    return 0;
}

static int done(void **)
{
    pair_stop(0);
    pair_stop(1);
    return pair_close();
}

AROUND_EACH(fresh, done);

/* ---- Peers */

TEST(peers_find_each_other_and_talk_in_both_directions)
{
    assert_int_equal(pair_nodes[0].n_ups, 1);
    assert_int_equal(pair_nodes[1].n_ups, 1);
    pair_assert_serving();
}

static bool is_up(void)
{
    return mesh_is_up(pair_nodes[0].mesh, 2);
}

TEST(a_peer_that_is_back_is_connected_within_half_a_second)
{
    pair_stop(1);
    pair_run(50);
    assert_int_equal(pair_nodes[0].n_downs, 1);
    pair_start(1, 2, nullptr);
    assert_true(pair_run_until(500, is_up));
    assert_int_equal(pair_nodes[0].n_ups, 2);
}

/* Returns the connection error that node 1 reports for node 2. */
static const char *trouble(bool *ret_is_refusal)
{
    return mesh_diagnosis(pair_nodes[0].mesh, 2, ret_is_refusal);
}

static bool is_mute(void)
{
    bool is_refusal;

    return strstr(trouble(&is_refusal), "accepts connections but sends nothing") != nullptr;
}

TEST(why_a_peer_is_not_connected_is_known_until_it_is)
{
    struct sockaddr_in address = { .sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)pair_ports[1]) };
    bool is_refusal = true;
    int fd = socket(AF_INET, SOCK_STREAM, 0), yes = 1;

    assert_string_equal(trouble(&is_refusal), "");
    pair_stop(1);
    pair_run(500);
    assert_non_null(strstr(trouble(&is_refusal), "nothing listens at 127.0.0.1:"));
    assert_false(is_refusal);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    assert_int_equal(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes), 0);
    assert_int_equal(bind(fd, (const struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(fd, 8), 0);
    assert_true(pair_run_until(2 * MESH_HELLO_MS, is_mute));
    assert_int_equal(close(fd), 0);
    pair_start(1, 2, nullptr);
    pair_run_until_up();
    assert_string_equal(trouble(&is_refusal), "");
}

static unsigned n_sent;
static int last_status;

static void sent(struct raft_io_send *, int status)
{
    n_sent++;
    last_status = status;
}

TEST(a_raft_message_to_nobody_fails_later_and_never_at_once)
{
    struct raft_io_send request;
    struct raft_message m = { .type = RAFT_IO_APPEND_ENTRIES, .server_id = 2 };

    pair_stop(1);
    pair_run(50);
    n_sent = 0;
    assert_int_equal(mesh_send_raft(pair_nodes[0].mesh, &request, &m, sent), 0);
    assert_int_equal(n_sent, 0);
    pair_run(20);
    assert_int_equal(n_sent, 1);
    assert_int_equal(last_status, RAFT_NOCONNECTION);
    pair_start(1, 2, nullptr);
}

/* All nodes got new addresses, in node.yaml too; the log has the old ones. */
TEST(a_peer_is_found_where_node_yaml_has_it_when_the_log_has_another_address)
{
    struct replica_member members[2] = { pair_members[0], pair_members[1] };

    (void)snprintf(members[0].address, MEMBER_ADDRESS_MAX, "127.0.0.1:1");
    (void)snprintf(members[1].address, MEMBER_ADDRESS_MAX, "127.0.0.1:1");
    for (unsigned i = 0; i < 2; i++) {
        mesh_set_members(pair_nodes[i].mesh, members, 2);
    }
    assert_false(mesh_is_up(pair_nodes[0].mesh, 2));
    pair_run_until_up();
}

/* "127.1" is a name to us, and needs no name server. */
TEST(a_peer_is_found_by_its_name)
{
    pair_stop(0);
    (void)snprintf(pair_members[1].address, MEMBER_ADDRESS_MAX, "127.1:%u", pair_ports[1]);
    pair_start(0, 2, nullptr);
    pair_run_until_up();
}

/* A switch that starts slowly: the interface gets its address when there is a carrier. */
TEST(a_node_listens_on_an_address_that_its_machine_has_not_got_yet)
{
    static const char to_come[] = "192.0.2.77"; /* RFC 5737: nobody's */

    pair_stop(0);
    (void)snprintf(pair_members[0].address, MEMBER_ADDRESS_MAX, "%s:%u", to_come, pair_ports[0]);
    pair_start(0, 2, nullptr);
    pair_run_until_up(); /* it dials, and needs no address for that here */
}

static struct raft_io_send vote_requests[4];

/* Each of the two asks the other for its vote. */
static void ask_for_votes(struct raft_io_send requests[2])
{
    for (unsigned i = 0; i < 2; i++) {
        struct raft_message m = {
            .type = RAFT_IO_REQUEST_VOTE,
            .server_id = 2 - i,
            .request_vote = { .term = 5,
                             .candidate_id = i + 1,
                             .last_log_index = 3,
                             .last_log_term = 2 },
        };

        assert_int_equal(mesh_send_raft(pair_nodes[i].mesh, &requests[i], &m, sent), 0);
    }
}

static bool are_both_asked(void)
{
    return pair_nodes[0].n_raft == 1 && pair_nodes[1].n_raft == 1 && n_sent == 2;
}

static bool is_down(void)
{
    return pair_nodes[0].n_downs > 0 && n_sent == 4;
}

TEST(a_peer_whose_number_has_another_directory_by_now_is_neither_asked_nor_heard_and_is_hung_up_on)
{
    n_sent = 0;
    pair_nodes[0].known = 11;
    ask_for_votes(vote_requests);
    assert_true(pair_run_until(5000, are_both_asked));
    assert_int_equal(pair_nodes[0].n_downs, 0);
    pair_nodes[0].known = 99;
    ask_for_votes(vote_requests + 2);
    assert_true(pair_run_until(5000, is_down));
    assert_int_equal(pair_nodes[0].n_raft, 1);
    assert_int_equal(pair_nodes[1].n_raft, 1);
}

static struct raft_message snapshot_message(struct raft_configuration *conf, void *data)
{
    struct raft_message m = { .type = RAFT_IO_INSTALL_SNAPSHOT, .server_id = 2 };

    raft_configuration_init(conf);
    require(raft_configuration_add(conf, 1, pair_members[0].address, RAFT_VOTER) == 0);
    m.install_snapshot = (struct raft_install_snapshot){
        .term = 3,
        .last_index = 100,
        .last_term = 2,
        .conf = *conf,
        .conf_index = 1,
        .data = { data, BIG },
    };
    return m;
}

static bool are_both_sent(void)
{
    return n_sent == 2 && pair_nodes[1].n_raft == 2;
}

TEST(a_snapshot_arrives_whole_and_other_messages_pass_between_its_pieces)
{
    struct raft_configuration conf;
    struct raft_io_send request, other;
    void *data = calloc(1, BIG);
    struct raft_message m = snapshot_message(&conf, data);
    struct raft_message vote = { .type = RAFT_IO_REQUEST_VOTE, .server_id = 2 };

    vote.request_vote = (struct raft_request_vote){ .term = 3, .candidate_id = 1 };
    n_sent = 0;
    (void)mesh_send_raft(pair_nodes[0].mesh, &request, &m, sent);
    (void)mesh_send_raft(pair_nodes[0].mesh, &other, &vote, sent);
    assert_true(pair_run_until(10000, are_both_sent));
    pair_run(50);
    assert_int_equal(n_sent, 2);
    assert_int_equal(last_status, 0);
    assert_int_equal(pair_nodes[1].n_raft, 2);
    assert_int_equal(pair_nodes[1].snapshot_size, BIG);
    raft_configuration_close(&conf);
    free(data);
}

TEST(a_snapshot_whose_connection_ends_fails_once)
{
    struct raft_configuration conf;
    struct raft_io_send request;
    void *data = calloc(1, BIG);
    struct raft_message m = snapshot_message(&conf, data);

    n_sent = 0;
    (void)mesh_send_raft(pair_nodes[0].mesh, &request, &m, sent);
    pair_stop(1);
    pair_run(100);
    assert_int_equal(n_sent, 1);
    raft_configuration_close(&conf);
    free(data);
    pair_start(1, 2, nullptr);
}

/* ---- Unauthenticated peers */

TEST(garbage_ends_the_connection_and_is_counted)
{
    int fd = pair_call(pair_ports[1]);

    pair_send(fd, "GET / HTTP/1.1\r\n\r\n", 18);
    pair_run(50);
    pair_assert_hung_up(fd);
    assert_int_equal(mesh_counters(pair_nodes[1].mesh)->refused_garbage, 1);
    pair_assert_serving();
}

TEST(a_length_of_two_gigabytes_ends_the_connection)
{
    static const uint8_t header[] = { 'L', 'H', 1, 1, 0x7f, 0xff, 0xff, 0xff };
    int fd = pair_call(pair_ports[1]);

    pair_send(fd, header, sizeof header);
    pair_run(50);
    pair_assert_hung_up(fd);
    assert_int_equal(mesh_counters(pair_nodes[1].mesh)->refused_garbage, 1);
    pair_assert_serving();
}

TEST(one_byte_and_then_silence_ends_after_two_seconds)
{
    int fd = pair_call(pair_ports[1]);

    pair_send(fd, "L", 1);
    pair_run(MESH_HELLO_MS + 200);
    pair_assert_hung_up(fd);
    assert_int_equal(mesh_counters(pair_nodes[1].mesh)->refused_silent, 1);
    pair_assert_serving();
}

static void say_message(int fd, const struct peer_message *m)
{
    uint8_t bytes[4096];
    size_t n = peer_encoded_size(m);

    require(n + FRAME_HEADER <= sizeof bytes);
    frame_write_header(bytes, n);
    (void)peer_encode(m, bytes + FRAME_HEADER);
    pair_send(fd, bytes, n + FRAME_HEADER);
}

static struct peer_message hello_of_node_1(void)
{
    return (struct peer_message){
        .kind = PEER_HELLO,
        .hello = { .protocol = PEER_PROTOCOL,
                  .cluster = bytes_of_text("test"),
                  .node = 1,
                  .incarnation = 10,
                  .boot_id = 1,
                  .to_node = 2,
                  .level = LEVEL_HIGHEST },
    };
}

/* Node 2 must refuse @hello with a message that contains @because. */
static void assert_refused(const struct peer_message *hello, const char *because)
{
    uint8_t said[1024];
    struct peer_decoder *decoder;
    struct peer_message m;
    char text[PEER_REFUSAL_MAX] = "";
    int fd = pair_call(pair_ports[1]);
    size_t n;

    say_message(fd, hello);
    pair_run(50);
    assert_true(pair_is_hung_up(fd, said, sizeof said, &n));
    assert_true(n > FRAME_HEADER);
    assert_int_equal(peer_decoder_new(&decoder), 0);
    assert_int_equal(peer_decode(decoder, bytes_of(said + FRAME_HEADER, n - FRAME_HEADER), &m), 0);
    assert_int_equal(m.kind, PEER_REFUSAL);
    memcpy(text, m.refusal.reason.at, m.refusal.reason.n);
    assert_non_null(strstr(text, because));
    (void)peer_decoder_free(decoder);
    assert_int_equal(mesh_counters(pair_nodes[1].mesh)->refused_hellos, 1);
    assert_int_equal(close(fd), 0);
    pair_assert_serving();
}

TEST(the_wrong_cluster_name_is_refused_with_a_sentence)
{
    struct peer_message m = hello_of_node_1();

    m.hello.cluster = bytes_of_text("other");
    assert_refused(&m, "this is cluster 'test', not 'other'");
}

TEST(an_unknown_node_is_refused_with_a_sentence)
{
    struct peer_message m = hello_of_node_1();

    m.hello.node = 7;
    assert_refused(&m, "is no member: add it with leasehold node add");
}

TEST(a_node_id_used_twice_is_refused_with_a_sentence)
{
    struct peer_message m = hello_of_node_1();

    bool is_refusal = false;

    m.hello.incarnation = 99;
    assert_refused(&m, "used twice");
    assert_non_null(strstr(mesh_diagnosis(pair_nodes[1].mesh, 1, &is_refusal), "used twice"));
    assert_true(is_refusal);
}

TEST(a_message_before_the_hello_ends_the_connection)
{
    struct peer_message m = pair_some_status();
    int fd = pair_call(pair_ports[1]);

    say_message(fd, &m);
    pair_run(50);
    pair_assert_hung_up(fd);
    assert_int_equal(pair_nodes[1].n_received, 0);
    assert_int_equal(mesh_counters(pair_nodes[1].mesh)->refused_garbage, 1);
    pair_assert_serving();
}

/* Connects to node 2 in the place of node 1, which is stopped. */
static int call_as_node_1(bool greets)
{
    const struct peer_message hello = hello_of_node_1();

    pair_stop(0);
    pair_run(50);

    const int fd = pair_call(pair_ports[1]);

    if (greets) {
        say_message(fd, &hello);
    }
    pair_run(50);
    assert_int_equal(mesh_is_up(pair_nodes[1].mesh, 1), greets);
    return fd;
}

/* Begins a frame of @length, for which node 2 hangs up. Returns whether that ends the node. */
static bool is_fatal(int fd, size_t length, bool has_memory)
{
    uint8_t header[FRAME_HEADER];

    frame_write_header(header, length);
    pair_send(fd, header, sizeof header);
    heap_fail_after(has_memory ? -1 : 0);
    pair_run(50);
    heap_fail_after(-1);
    pair_assert_hung_up(fd);
    pair_start(0, 1, nullptr);
    return pair_nodes[1].n_fatal > 0;
}

TEST(only_a_lack_of_memory_for_a_member_ends_the_node)
{
    assert_false(is_fatal(call_as_node_1(false), FRAME_HANDSHAKE_MAX, false));
    assert_false(is_fatal(call_as_node_1(true), PEER_MESSAGE_MAX + 1, true));
    assert_true(is_fatal(call_as_node_1(true), PEER_MESSAGE_MAX, false));
}

TEST(two_thousand_idle_connections_leave_the_peers_alone_and_no_descriptor_behind)
{
    constexpr int N = 2000;
    constexpr int STEP = 50;

    static int fds[N];
    struct rlimit limit = { 4096, 4096 };
    unsigned before = pair_count_descriptors();

    require(setrlimit(RLIMIT_NOFILE, &limit) == 0);
    for (unsigned i = 0; i < N; i++) {
        fds[i] = pair_call(pair_ports[1]);
        if (i % STEP == STEP - 1) {
            pair_run(5);
        }
    }
    pair_run(20);
    assert_true(
        mesh_counters(pair_nodes[1].mesh)->refused_strangers >= N - MESH_UNAUTHENTICATED_MAX);
    assert_in_range(pair_count_descriptors(), 0, before + N + MESH_UNAUTHENTICATED_MAX);
    pair_assert_serving();
    for (unsigned i = 0; i < N; i++) {
        assert_int_equal(close(fds[i]), 0);
    }
    pair_run(100);
    assert_int_equal(pair_count_descriptors(), before);
    pair_assert_serving();
}

/* The peer gets in before any of them times out, so it must have taken one of their slots. */
TEST(a_peer_gets_in_while_unauthenticated_ones_hold_every_slot)
{
    constexpr int N = 2 * MESH_UNAUTHENTICATED_MAX;

    int fds[N];

    pair_stop(0);
    for (unsigned i = 0; i < N; i++) {
        fds[i] = pair_call(pair_ports[1]);
        pair_run(1);
    }
    pair_start(0, 2, nullptr);
    assert_true(pair_run_until(MESH_HELLO_MS / 2, is_up));
    assert_true(
        mesh_counters(pair_nodes[1].mesh)->refused_strangers >= N - MESH_UNAUTHENTICATED_MAX);
    for (unsigned i = 0; i < N; i++) {
        assert_int_equal(close(fds[i]), 0);
    }
}

static int listener_of_node_1;

static bool is_node_1_dialled(void)
{
    struct pollfd waiting = { .fd = listener_of_node_1, .events = POLLIN };

    return poll(&waiting, 1, 0) == 1;
}

/* Node 1 may have recovered and removed the others, and then dials nobody. They ask for 2 s. */
TEST(a_node_that_meets_one_peer_soon_dials_a_missing_one_with_a_lower_id)
{
    const struct sockaddr_in address = { .sin_family = AF_INET,
                                         .sin_port = htons((uint16_t)pair_ports[0]),
                                         .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    struct replica_member members[] = { pair_members[0], pair_members[1], { .id = 3 } };
    struct peer_message hello = hello_of_node_1();
    int fd, yes = 1;

    pair_stop(0);
    pair_stop(1);
    listener_of_node_1 = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(setsockopt(listener_of_node_1, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes), 0);
    assert_int_equal(
        bind(listener_of_node_1, (const struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(listener_of_node_1, 8), 0);
    (void)snprintf(members[2].address, MEMBER_ADDRESS_MAX, "127.0.0.1:%u", port_find());
    pair_start(1, 2, nullptr);
    mesh_set_members(pair_nodes[1].mesh, members, 3);
    hello.hello.node = 3;
    fd = pair_call(pair_ports[1]);
    say_message(fd, &hello);
    assert_true(pair_run_until(1000, is_node_1_dialled));
    assert_int_equal(close(fd), 0);
    assert_int_equal(close(listener_of_node_1), 0);
    pair_start(0, 2, nullptr);
}

static bool is_refused(void)
{
    bool is_refusal = false;

    (void)trouble(&is_refusal);
    return is_refusal;
}

static bool has_reported_refusal(void)
{
    return pair_nodes[0].n_refusals > 0;
}

/* A node that has just recovered exits if a member refuses it. Old nodes of version 0.3 do. */
TEST(only_the_refusal_of_a_member_is_reported_and_not_that_of_a_former_one)
{
    pair_stop(0);
    pair_nodes[1].known = 99;
    pair_start(0, 2, nullptr);
    mesh_set_members(pair_nodes[0].mesh, pair_members, 1);
    mesh_set_formers(pair_nodes[0].mesh, &pair_members[1], 1);
    assert_true(pair_run_until(20000, is_refused));
    assert_false(has_reported_refusal());
    mesh_set_members(pair_nodes[0].mesh, pair_members, 2);
    mesh_set_formers(pair_nodes[0].mesh, nullptr, 0);
    assert_true(pair_run_until(20000, has_reported_refusal));
}

static bool has_found_foreign(void)
{
    return pair_nodes[0].n_foreign > 0;
}

/* With an offline CA, a restored cluster has the certificates of the old one. */
TEST(a_refusal_from_another_cluster_shows_a_foreign_node_but_not_one_from_an_empty_node)
{
    pair_stop(0);
    pair_nodes[1].known = 99;
    pair_start(0, 2, nullptr);
    pair_nodes[0].cluster_id = 77;
    for (uint64_t id = 0; id <= 77; id += 77) {
        pair_nodes[1].cluster_id = id;
        pair_nodes[0].n_refusals = 0;
        assert_true(pair_run_until(20000, has_reported_refusal));
        assert_false(has_found_foreign());
    }
    pair_nodes[1].cluster_id = 79;
    pair_nodes[1].lacks_settings = true;
    pair_nodes[0].n_refusals = 0;
    assert_true(pair_run_until(20000, has_reported_refusal));
    assert_false(has_found_foreign());
    pair_nodes[1].lacks_settings = false;
    assert_true(pair_run_until(20000, has_found_foreign));
}

TEST(a_peer_that_does_not_read_costs_a_bounded_queue)
{
    struct peer_message hello = hello_of_node_1(), m = pair_some_status();
    static char refusal[PEER_REFUSAL_MAX];
    int fd;

    pair_stop(0);
    pair_run(50);
    fd = pair_call(pair_ports[1]);
    say_message(fd, &hello);
    pair_run(50);
    assert_true(mesh_is_up(pair_nodes[1].mesh, 1));
    memset(refusal, 'x', sizeof refusal - 1);
    m = (struct peer_message){ .kind = PEER_REFUSAL, .refusal.reason = bytes_of_text(refusal) };
    for (unsigned i = 0; i < 200000; i++) {
        mesh_send(pair_nodes[1].mesh, 1, &m);
    }
    assert_true(mesh_counters(pair_nodes[1].mesh)->dropped_messages > 0);
    assert_int_equal(close(fd), 0);
    pair_run(100);
    assert_false(mesh_is_up(pair_nodes[1].mesh, 1));
    pair_start(0, 2, nullptr);
    pair_run_until_up();
}

static bool has_been_down(void)
{
    return pair_nodes[0].n_downs > 0;
}

TEST(a_node_that_has_joined_one_cluster_drops_a_peer_of_another)
{
    const struct peer_message status = pair_some_status();

    pair_stop(1);
    pair_start(1, 2, nullptr);
    pair_nodes[1].cluster_id = 77;
    assert_true(pair_run_until(20000, has_been_down));
    pair_run_until_up();
    pair_nodes[0].n_downs = 0;
    pair_nodes[0].cluster_id = 79;
    mesh_send(pair_nodes[1].mesh, 1, &status);
    assert_true(pair_run_until(20000, has_been_down));
    assert_int_equal(pair_nodes[0].n_received, 0);
}
