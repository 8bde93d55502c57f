#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"
#include "base/log.h"
#include "proto/peer_codec.h"
#include "replication/peer/frame.h"
#include "replication/peer/host.h"
#include "support/certificates.h"
#include "support/dir.h"
#include "support/files.h"
#include "support/mesh_pair.h"
#include "support/test.h"

/* The mesh over TLS, with members and with unauthenticated peers. */
static char dir[DIR_PATH_MAX];
static char *pki, *other_pki;

static int make_all(void **)
{
    dir_make(dir);
    pki = strdup(file_in(dir, "pki"));
    other_pki = strdup(file_in(dir, "other"));
    certificates_make(other_pki, "test");
    certificates_issue(other_pki, 1, -1, 60);
    return 0;
}

static int remove_all(void **)
{
    free(pki);
    free(other_pki);
    dir_remove(dir);
    return 0;
}

static void start_with(unsigned i, uint64_t boot_id, const char *ca)
{
    struct tls_config config = certificates_of(ca, "test", i + 1, i + 1);

    pair_start(i, boot_id, &config);
}

static int fresh(void **)
{
    certificates_make(pki, "test");
    for (uint32_t node = 1; node <= 3; node++) {
        certificates_issue(pki, node, -1, 60);
    }
    pair_open();
    start_with(0, 1, pki);
    start_with(1, 1, pki);
    pair_run_until_up();
    return 0;
}

static int done(void **)
{
    pair_stop(0);
    pair_stop(1);
    return pair_close();
}

AROUND_ALL(make_all, remove_all);
AROUND_EACH(fresh, done);

static const struct mesh_counters *counters(void)
{
    return mesh_counters(pair_nodes[1].mesh);
}

/* ---- Peers */

TEST(peers_talk_over_tls_in_both_directions)
{
    assert_int_equal(pair_nodes[0].n_ups, 1);
    assert_int_equal(pair_nodes[1].n_ups, 1);
    pair_assert_serving();
}

static bool are_many_received(void)
{
    return pair_nodes[1].n_received == 1000;
}

TEST(messages_of_one_turn_all_arrive)
{
    struct peer_message m = pair_some_status();

    for (unsigned i = 0; i < 1000; i++) {
        mesh_send(pair_nodes[0].mesh, 2, &m);
    }
    assert_true(pair_run_until(10000, are_many_received));
    assert_int_equal(mesh_counters(pair_nodes[0].mesh)->dropped_messages, 0);
}

static bool is_remade(void)
{
    return pair_nodes[0].n_ups > 1 && mesh_is_up(pair_nodes[0].mesh, 2) &&
           mesh_is_up(pair_nodes[1].mesh, 1);
}

TEST(a_renewed_certificate_is_taken_and_the_connection_made_anew)
{
    certificates_renew(pki, 1, -1, 60);
    mesh_reload(pair_nodes[0].mesh);
    assert_true(pair_run_until(10000, is_remade));
    pair_run(2 * MESH_REMAKE_MS);
    assert_int_equal(pair_nodes[0].n_ups, 2);
}

TEST(a_certificate_renewed_at_the_other_end_is_seen_too)
{
    certificates_renew(pki, 2, -1, 60);
    mesh_reload(pair_nodes[1].mesh);
    assert_true(pair_run_until(10000, is_remade));
}

TEST(a_reload_without_a_change_leaves_the_connection_alone)
{
    mesh_reload(pair_nodes[0].mesh);
    mesh_reload(pair_nodes[1].mesh);
    pair_run(2 * MESH_REMAKE_MS);
    pair_assert_serving();
}

TEST(a_reload_that_finds_half_a_file_leaves_the_connection_alone)
{
    assert_int_equal(truncate(file_in(pki, "node-1.pem"), 50), 0);
    mesh_reload(pair_nodes[0].mesh);
    pair_run(2 * MESH_REMAKE_MS);
    pair_assert_serving();
}

static bool is_down(void)
{
    return !mesh_is_up(pair_nodes[1].mesh, 1);
}

TEST(a_revoked_peer_is_cut_off_and_does_not_come_back)
{
    certificates_revoke(pki, 1);
    mesh_reload(pair_nodes[1].mesh);
    assert_true(pair_run_until(10000, is_down));
    pair_run(3 * MESH_REFUSED_RETRY_MS);
    assert_true(is_down());
    assert_true(counters()->refused_certificates >= 2);
    assert_true(mesh_counters(pair_nodes[0].mesh)->refused_by_peers >= 1);
    assert_int_equal(pair_nodes[0].n_foreign + pair_nodes[1].n_foreign, 0);
}

TEST(a_peer_under_another_ca_is_refused_at_both_ends)
{
    uint64_t before = counters()->refused_by_peers;

    pair_stop(0);
    start_with(0, 2, other_pki);
    pair_run(2 * MESH_REFUSED_RETRY_MS + 500);
    assert_int_equal(pair_nodes[0].n_ups, 0);
    assert_true(mesh_counters(pair_nodes[0].mesh)->refused_certificates >= 2);
    assert_true(counters()->refused_by_peers > before);
    assert_true(pair_nodes[0].n_foreign > 0);
}

static bool has_met_one_without_settings(void)
{
    return mesh_peer_lacks_settings(pair_nodes[0].mesh, 2);
}

static bool has_found_foreign(void)
{
    return pair_nodes[0].n_foreign > 0;
}

TEST(a_peer_under_another_ca_is_foreign_only_once_it_has_settings)
{
    pair_stop(0);
    pair_nodes[1].lacks_settings = true;
    pair_run(2 * HOST_TICK_MS);
    start_with(0, 2, other_pki);
    assert_true(pair_run_until(20000, has_met_one_without_settings));
    assert_false(has_found_foreign());
    pair_nodes[1].lacks_settings = false;
    assert_true(pair_run_until(20000, has_found_foreign));
    assert_false(has_met_one_without_settings());
}

TEST(plain_tcp_and_tls_do_not_meet)
{
    pair_stop(0);
    pair_start(0, 2, nullptr);
    pair_run(1000);
    assert_int_equal(pair_nodes[0].n_ups, 0);
    assert_true(counters()->refused_garbage >= 1);
}

/* ---- Unauthenticated peers */

TEST(garbage_is_hung_up_on_and_counted)
{
    static const uint8_t frame[] = { 'L', 'H', 1, 1, 0, 0, 0, 4, 1, 2, 3, 4 };
    int fd = pair_call(pair_ports[1]);

    pair_send(fd, frame, sizeof frame);
    pair_run(50);
    pair_assert_hung_up(fd);
    assert_int_equal(counters()->refused_garbage, 1);
    pair_assert_serving();
}

static bool has_logged_address;

static bool find_address(enum log_level, const char *event, const char *text)
{
    has_logged_address |=
        strcmp(event, "peer-refused") == 0 && strstr(text, "address=127.") != nullptr;
    return true;
}

/* Its host answers the TLS alert with a reset, after which the socket has no peer. */
TEST(the_log_names_a_refused_peer_that_has_hung_up)
{
    static const uint8_t oversized_record[] = { 22, 3, 3, 255, 255 };
    int fd = pair_call(pair_ports[1]);

    pair_send(fd, oversized_record, sizeof oversized_record);
    assert_int_equal(close(fd), 0);
    log_set_sink(find_address);
    pair_run(50);
    log_set_sink(nullptr);
    assert_int_equal(counters()->refused_garbage, 1);
    assert_true(has_logged_address);
}

static bool has_refused_silent(void)
{
    return counters()->refused_silent > 0;
}

TEST(a_handshake_that_stops_halfway_ends_after_two_seconds)
{
    struct tls_config config = certificates_of(pki, "test", 3, 3);
    struct tls *tls;
    struct tls_session *session;
    uint8_t *hello;
    size_t n = 0;
    int fd = pair_call(pair_ports[1]);

    assert_int_equal(tls_new(&tls, &config), 0);
    assert_int_equal(tls_session_new(&session, tls, 2), 0);
    assert_int_equal(tls_session_begin(session), 0);
    hello = tls_session_take_output(session, &n);
    pair_send(fd, hello, n);
    assert_true(pair_run_until(10 * MESH_HELLO_MS, has_refused_silent));
    pair_assert_hung_up(fd);
    assert_int_equal(counters()->refused_silent, 1);
    pair_assert_serving();
    free(hello);
    (void)tls_session_free(session);
    (void)tls_destroy(tls);
}

/* Pumps bytes between the session and the socket: the handshake, then @speech, then until the other
 * side closes. @said gets what that side sent. */
static size_t converse(struct tls_session *s, int fd, struct bytes speech, uint8_t said[4096])
{
    uint8_t sealed[8192];
    size_t n_said = 0;
    bool has_spoken = false;

    for (unsigned i = 0; i < 20; i++) {
        size_t n = 0;
        uint8_t *output;
        ssize_t got = recv(fd, sealed, sizeof sealed, MSG_DONTWAIT);
        struct bytes rest = bytes_of(sealed, got > 0 ? (size_t)got : 0);

        while (rest.n > 0 && tls_session_read(s, &rest, said + n_said, 4096 - n_said, &n) == 0) {
            n_said += n;
        }
        if (tls_session_is_ready(s) && !has_spoken) {
            assert_int_equal(tls_session_write(s, speech), 0);
            has_spoken = true;
        }
        output = tls_session_take_output(s, &n);
        if (output != nullptr) {
            pair_send(fd, output, n);
            free(output);
        }
        pair_run(10);
    }
    assert_true(has_spoken);
    return n_said;
}

static struct bytes hello_of_node_1(uint8_t out[512])
{
    struct peer_message m = {
        .kind = PEER_HELLO,
        .hello = { .protocol = PEER_PROTOCOL,
                  .cluster = bytes_of_text("test"),
                  .node = 1,
                  .incarnation = 10,
                  .boot_id = 9,
                  .to_node = 2,
                  .level = LEVEL_HIGHEST },
    };
    size_t n = peer_encoded_size(&m);

    frame_write_header(out, n);
    (void)peer_encode(&m, out + FRAME_HEADER);
    return bytes_of(out, FRAME_HEADER + n);
}

TEST(a_node_that_says_it_is_another_is_refused_with_a_sentence)
{
    struct tls_config config = certificates_of(pki, "test", 3, 3);
    uint8_t hello[512], said[4096];
    struct peer_decoder *decoder;
    struct tls_session *session;
    struct peer_message m;
    struct tls *tls;
    size_t n;
    int fd = pair_call(pair_ports[1]);

    assert_int_equal(tls_new(&tls, &config), 0);
    assert_int_equal(tls_session_new(&session, tls, 2), 0);
    assert_int_equal(tls_session_begin(session), 0);
    n = converse(session, fd, hello_of_node_1(hello), said);
    assert_true(n > FRAME_HEADER);
    assert_int_equal(peer_decoder_new(&decoder), 0);
    assert_int_equal(peer_decode(decoder, bytes_of(said + FRAME_HEADER, n - FRAME_HEADER), &m), 0);
    assert_int_equal(m.kind, PEER_REFUSAL);
    assert_non_null(
        memmem(m.refusal.reason.at, m.refusal.reason.n, "shows the certificate of node 3", 31));
    assert_int_equal(counters()->refused_hellos, 1);
    pair_assert_serving();
    (void)peer_decoder_free(decoder);
    (void)tls_session_free(session);
    (void)tls_destroy(tls);
    assert_int_equal(close(fd), 0);
}

/* A ClientHello that anybody could send. */
static uint8_t *some_client_hello(size_t *ret_n)
{
    struct tls_config config = certificates_of(other_pki, "test", 1, 1);
    struct tls_session *session;
    struct tls *tls;
    uint8_t *hello;

    require(tls_new(&tls, &config) == 0);
    require(tls_session_new(&session, tls, 2) == 0);
    require(tls_session_begin(session) == 0);
    hello = tls_session_take_output(session, ret_n);
    (void)tls_session_free(session);
    (void)tls_destroy(tls);
    return hello;
}

/* Opens a hundred connections: a third each begins a handshake, sends garbage, or sends nothing. */
static void knock(const uint8_t *hello, size_t n)
{
    constexpr int N = 100;

    int fds[N];

    for (unsigned i = 0; i < N; i++) {
        fds[i] = pair_call(pair_ports[1]);
        if (i % 3 == 0) {
            pair_send(fds[i], hello, n);
        } else if (i % 3 == 1) {
            pair_send(fds[i], "GET / HTTP/1.1\r\n\r\n", 18);
        }
        if (i % 10 == 9) {
            pair_run(2);
        }
    }
    for (unsigned i = 0; i < N; i++) {
        assert_int_equal(close(fds[i]), 0);
    }
    pair_run(10);
}

TEST(two_thousand_refused_connections_leave_no_memory_and_no_descriptor_behind)
{
    constexpr int SLACK = 64 * 1024;

    struct rlimit limit = { 4096, 4096 };
    size_t n = 0, before;
    unsigned n_descriptors;
    uint8_t *hello = some_client_hello(&n);

    require(setrlimit(RLIMIT_NOFILE, &limit) == 0);
    knock(hello, n);
    pair_run(500);
    n_descriptors = pair_count_descriptors();
    before = mallinfo2().uordblks;
    for (unsigned i = 0; i < 20; i++) {
        knock(hello, n);
    }
    pair_run(500);
    assert_int_equal(pair_count_descriptors(), n_descriptors);
    assert_in_range(mallinfo2().uordblks, 0, before + SLACK);
    assert_true(counters()->accepted >= 2000);
    assert_true(counters()->refused_garbage >= 100);
    pair_assert_serving();
    free(hello);
}

static bool is_up(void)
{
    return mesh_is_up(pair_nodes[0].mesh, 2);
}

/* The peer gets in before any of them times out, so it must have taken one of their slots. */
TEST(a_peer_gets_in_while_unfinished_handshakes_hold_every_slot)
{
    constexpr int N = 2 * MESH_UNAUTHENTICATED_MAX;

    int fds[N];
    size_t n = 0;
    uint8_t *hello = some_client_hello(&n);

    pair_stop(0);
    for (unsigned i = 0; i < N; i++) {
        fds[i] = pair_call(pair_ports[1]);
        pair_send(fds[i], hello, n);
        pair_run(1);
    }
    start_with(0, 2, pki);
    assert_true(pair_run_until(10 * MESH_HELLO_MS, is_up));
    assert_false(has_refused_silent());
    assert_true(counters()->refused_strangers >= N - MESH_UNAUTHENTICATED_MAX);
    for (unsigned i = 0; i < N; i++) {
        assert_int_equal(close(fds[i]), 0);
    }
    free(hello);
}

/* Connects from another address, partly with a handshake. Connections above the limit are closed at
 * once. */
static void hurry(const uint8_t *hello, size_t n_hello, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        int fd = pair_call_from("127.0.0.9", pair_ports[1]);

        (void)send(fd, hello, n_hello, MSG_NOSIGNAL);
        pair_run(i % 20 == 0 ? 1 : 0);
        assert_int_equal(close(fd), 0);
    }
}

TEST(unauthenticated_peers_are_rate_limited_and_keep_no_member_out)
{
    constexpr int N = 500;

    size_t n = 0;
    uint8_t *hello = some_client_hello(&n);

    pair_admitted_per_s = 0;
    pair_stop(0);
    pair_stop(1);
    start_with(1, 2, pki);
    for (unsigned i = 0; i < 20 && counters()->refused_hurried < N / 2; i++) {
        hurry(hello, n, N); /* again, should they not have come in one second */
    }
    assert_true(counters()->accepted >= N / 2);
    assert_true(counters()->refused_hurried >= N / 2);
    assert_int_equal(counters()->refused_strangers, 0);
    start_with(0, 2, pki);
    hurry(hello, n, N);
    assert_true(pair_run_until(MESH_HELLO_MS / 2, is_up));
    free(hello);
}

TEST(a_member_that_hurries_is_held_up_for_a_moment_only)
{
    pair_admitted_per_s = 0;
    pair_stop(1);
    start_with(1, 2, pki);
    for (unsigned i = 0; i < 4 * MESH_ADMITTED_BURST; i++) {
        assert_int_equal(close(pair_call(pair_ports[1])), 0); /* from the address of node 1 */
        pair_run(1);
    }
    assert_true(counters()->refused_hurried > 0);
    pair_run_until_up();
}
