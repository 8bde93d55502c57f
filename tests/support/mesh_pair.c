#include "support/mesh_pair.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"
#include "replication/peer/host.h"
#include "replication/peer/rpc_codec.h"
#include "support/loop_run.h"
#include "support/port.h"
#include "support/test.h"

uv_loop_t pair_loop;
static uv_timer_t stopper, ticker;
struct pair_node pair_nodes[2];
struct replica_member pair_members[2];
unsigned pair_ports[2];
unsigned pair_admitted_per_s;

constexpr int UNLIMITED = 1000000;
constexpr int STEP_MS = 10;
constexpr int BEAT_MS = 1000;
constexpr int PATIENCE_MS = 20000;

static uint64_t cluster_id(void *data)
{
    return ((struct pair_node *)data)->cluster_id;
}

static uint64_t known_incarnation(void *data, uint32_t)
{
    return ((struct pair_node *)data)->known;
}

static bool is_beat(const struct peer_message *m)
{
    return m->kind == PEER_STATUS && m->status.term == 0;
}

static void receive(void *data, uint32_t, const struct peer_message *m)
{
    ((struct pair_node *)data)->n_received += !is_beat(m);
}

static void receive_raft(void *data, struct raft_message *m)
{
    struct pair_node *n = data;

    n->n_raft++;
    if (m->type == RAFT_IO_INSTALL_SNAPSHOT) {
        n->snapshot_size = m->install_snapshot.data.len;
    }
    if (n->on_raft != nullptr) {
        n->on_raft(m);
    }
    rpc_codec_discard(m);
}

static uint64_t commit_index(void *data)
{
    return ((struct pair_node *)data)->commit_index;
}

static bool awaits(void *data, uint32_t)
{
    return !((struct pair_node *)data)->is_ahead_of_peer;
}

static void refused(void *data, uint32_t, const struct peer_refusal *)
{
    ((struct pair_node *)data)->n_refusals++;
}

static struct fence fence(void *data)
{
    return (struct fence){ .lacks_settings = ((struct pair_node *)data)->lacks_settings };
}

static void foreign(void *data, uint32_t)
{
    ((struct pair_node *)data)->n_foreign++;
}

static void fatal(void *data, const char *)
{
    ((struct pair_node *)data)->n_fatal++;
}

static void peer_changed(void *data, uint32_t, bool is_up)
{
    struct pair_node *n = data;

    n->n_ups += is_up;
    n->n_downs += !is_up;
}

static void on_closed(void *data)
{
    ((struct pair_node *)data)->is_closed = true;
}

/* Sends heartbeats, as a replica would: a peer that is silent for MESH_SILENCE_MS counts as
 * down. */
static void beat(void)
{
    static uint64_t beaten_at;
    const struct peer_message m = { .kind = PEER_STATUS, .status.wall = { 1 } };
    uint64_t now = uv_now(&pair_loop);

    if (now - beaten_at < BEAT_MS) {
        return;
    }
    beaten_at = now;
    for (unsigned i = 0; i < 2; i++) {
        if (pair_nodes[i].mesh != nullptr && mesh_is_up(pair_nodes[i].mesh, 2 - i)) {
            mesh_send(pair_nodes[i].mesh, 2 - i, &m);
        }
    }
}

/* Runs in steps, so that a descheduled process loses only one step rather than all its time. */
void pair_run(unsigned ms)
{
    unsigned passed = 0;

    do {
        unsigned step = ms - passed < STEP_MS ? ms - passed : STEP_MS;

        uv_update_time(&pair_loop);
        beat();
        loop_run(&pair_loop, &stopper, step);
        passed += STEP_MS;
    } while (passed < ms);
}

static void on_tick(uv_timer_t *)
{
    for (unsigned i = 0; i < 2; i++) {
        if (pair_nodes[i].mesh != nullptr) {
            mesh_tick(pair_nodes[i].mesh);
        }
    }
}

void pair_start(unsigned i, uint64_t boot_id, const struct tls_config *tls)
{
    struct mesh_config config = {
        .loop = &pair_loop,
        .node = i + 1,
        .cluster = "test",
        .incarnation = i + 10,
        .boot_id = boot_id,
        .n_members = 2,
        .admitted_per_s = pair_admitted_per_s,
    };
    struct mesh_ops ops = {
        .data = &pair_nodes[i],
        .cluster_id = cluster_id,
        .incarnation = known_incarnation,
        .receive = receive,
        .receive_raft = receive_raft,
        .awaits = awaits,
        .commit_index = commit_index,
        .peer_changed = peer_changed,
        .refused = refused,
        .foreign = foreign,
        .fence = fence,
        .fatal = fatal,
    };

    memcpy(config.members, pair_members, sizeof pair_members);
    pair_nodes[i] = (struct pair_node){ .is_closed = false };
    require(tls == nullptr || tls_new(&pair_nodes[i].tls, tls) == 0);
    config.tls = pair_nodes[i].tls;
    require(mesh_new(&pair_nodes[i].mesh, &config, &ops) == 0);
    require(mesh_open(pair_nodes[i].mesh) == 0);
    require(uv_timer_start(&ticker, on_tick, 0, HOST_TICK_MS) == 0);
}

void pair_stop(unsigned i)
{
    mesh_close(pair_nodes[i].mesh, on_closed, &pair_nodes[i]);
    for (unsigned passed = 0; passed < PATIENCE_MS && !pair_nodes[i].is_closed; passed += STEP_MS) {
        pair_run(STEP_MS);
    }
    require(pair_nodes[i].is_closed);
    pair_nodes[i].mesh = mesh_free(pair_nodes[i].mesh);
    pair_nodes[i].tls = tls_destroy(pair_nodes[i].tls);
}

static bool are_both_up(void)
{
    return mesh_is_up(pair_nodes[0].mesh, 2) && mesh_is_up(pair_nodes[1].mesh, 1);
}

void pair_run_until_up(void)
{
    assert_true(pair_run_until(PATIENCE_MS, are_both_up));
}

void pair_open(void)
{
    pair_admitted_per_s = UNLIMITED;
    require(uv_loop_init(&pair_loop) == 0);
    require(uv_timer_init(&pair_loop, &stopper) == 0);
    require(uv_timer_init(&pair_loop, &ticker) == 0);
    for (unsigned i = 0; i < 2; i++) {
        pair_ports[i] = port_find();
        pair_members[i].id = i + 1;
        (void)snprintf(pair_members[i].address, MEMBER_ADDRESS_MAX, "127.0.0.1:%u", pair_ports[i]);
    }
}

int pair_close(void)
{
    uv_close((uv_handle_t *)&stopper, nullptr);
    uv_close((uv_handle_t *)&ticker, nullptr);
    (void)uv_run(&pair_loop, UV_RUN_DEFAULT);
    return uv_loop_close(&pair_loop);
}

bool pair_run_until(unsigned ms, bool (*is_so)(void))
{
    for (unsigned passed = 0; passed < ms && !is_so(); passed += STEP_MS) {
        pair_run(STEP_MS);
    }
    return is_so();
}

struct peer_message pair_some_status(void)
{
    return (struct peer_message){ .kind = PEER_STATUS, .status.wall = { 1 }, .status.term = 1 };
}

static unsigned n_heard[2];

static bool are_both_heard(void)
{
    return pair_nodes[0].n_received > n_heard[0] && pair_nodes[1].n_received > n_heard[1];
}

void pair_assert_serving(void)
{
    struct peer_message m = pair_some_status();

    n_heard[0] = pair_nodes[0].n_received;
    n_heard[1] = pair_nodes[1].n_received;
    mesh_send(pair_nodes[0].mesh, 2, &m);
    mesh_send(pair_nodes[1].mesh, 1, &m);
    assert_true(pair_run_until(PATIENCE_MS, are_both_heard));
    assert_int_equal(pair_nodes[0].n_received, n_heard[0] + 1);
    assert_int_equal(pair_nodes[1].n_received, n_heard[1] + 1);
    assert_int_equal(pair_nodes[0].n_downs, 0);
}

int pair_call_from(const char *address, unsigned port)
{
    struct sockaddr_in a = { .sin_family = AF_INET,
                             .sin_port = htons((uint16_t)port),
                             .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    struct sockaddr_in own = { .sin_family = AF_INET };
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    require(fd >= 0 && inet_pton(AF_INET, address, &own.sin_addr) == 1);
    require(bind(fd, (struct sockaddr *)&own, sizeof own) == 0);
    require(connect(fd, (struct sockaddr *)&a, sizeof a) == 0);
    (void)uv_run(&pair_loop, UV_RUN_NOWAIT); /* libuv 1.45 and later accept one per iteration */
    return fd;
}

int pair_call(unsigned port)
{
    return pair_call_from("127.0.0.1", port);
}

void pair_send(int fd, const void *bytes, size_t n)
{
    require(send(fd, bytes, n, MSG_NOSIGNAL) == (ssize_t)n);
}

/* Returns true if the other side has closed. @said gets what it sent before. */
bool pair_is_hung_up(int fd, uint8_t *said, size_t size, size_t *ret_n)
{
    size_t n = 0;
    ssize_t got;

    while ((got = recv(fd, said + n, size - n, MSG_DONTWAIT)) > 0) {
        n += (size_t)got;
    }
    *ret_n = n;
    return got == 0 || (got < 0 && errno == ECONNRESET);
}

void pair_assert_hung_up(int fd)
{
    uint8_t said[1024];
    size_t n;

    assert_true(pair_is_hung_up(fd, said, sizeof said, &n));
    assert_int_equal(close(fd), 0);
}

unsigned pair_count_descriptors(void)
{
    unsigned n = 0;

    for (int fd = 0; fd < 4096; fd++) {
        n += fcntl(fd, F_GETFD) >= 0;
    }
    return n;
}
