#include "replication/peer/mesh.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/err.h"
#include "replication/peer/handshake.h"
#include "replication/peer/mesh_state.h"

/*
 * The connections between the nodes (mesh.h).
 *
 * Messages travel in typed frames of bounded size. After the TLS handshake, each side sends a Hello
 * with its incarnation and its node id, which must match the certificate. With a roster, the port
 * also answers hosts that show a join token (server/services/join/joining.h). Peers are checked
 * again every minute, so a revocation closes a connection.
 */

constexpr int LOG_BURST = 1;

void mesh_set_unauthenticated(struct mesh *m, struct connection *c, bool is_unauthenticated)
{
    if (c->is_unauthenticated != is_unauthenticated) {
        c->is_unauthenticated = is_unauthenticated;
        m->n_unauthenticated =
            is_unauthenticated ? m->n_unauthenticated + 1 : m->n_unauthenticated - 1;
    }
}

uint64_t mesh_applied_index(const struct mesh *m)
{
    return m->ops.applied_index == nullptr ? UINT64_MAX : m->ops.applied_index(m->ops.data);
}

bool mesh_is_known_dir(const struct mesh *m, const struct connection *c)
{
    return handshake_knows_dir(
        m->ops.incarnation(m->ops.data, c->node),
        c->incarnation,
        c->members_index,
        mesh_applied_index(m));
}

bool mesh_is_up(const struct mesh *m, uint32_t node)
{
    for (unsigned i = 0; i < m->n_links; i++) {
        if (m->links[i].node == node) {
            return m->links[i].current != nullptr;
        }
    }
    return false;
}

const struct mesh_counters *mesh_counters(const struct mesh *m)
{
    return &m->counters;
}

/* ---- Callbacks of connections */

static bool is_raft(enum peer_message_kind kind)
{
    return kind >= PEER_VOTE;
}

/* Passes on a message from an established connection. Closes the connection instead if the peer's
 * Hello would no longer be accepted as it was. */
static void handle(struct mesh *m, struct connection *c, const struct peer_message *message)
{
    struct link *l = mesh_link(m, c->node);

    if (l->current != c) {
        return; /* replaced by a newer one */
    }
    if (!mesh_is_known_dir(m, c) || mesh_must_greet_again(m, c)) {
        connection_close(c);
        return;
    }
    if (l->is_refused && message->kind != PEER_REFUSAL) {
        mesh_log_connected(l);
    }
    if (is_raft(message->kind)) {
        if (mesh_receive_raft(m, l, message) != 0) {
            m->counters.refused_garbage++;
            connection_close(c);
        }
    } else if (message->kind == PEER_REFUSAL) { /* the dialler refuses our Hello */
        mesh_refused(m, l, c, &message->refusal);
        connection_close(c);
    } else {
        m->ops.receive(m->ops.data, l->node, message);
    }
}

/* Answers the one request of a host that asks to join, and closes the connection. Such a guest
 * stays unauthenticated, under the limits of those connections. */
static void answer_guest(struct mesh *m, struct connection *c, struct bytes request)
{
    char from[MEMBER_ADDRESS_MAX];
    char *answer = m->config.joining.answer(
        m->config.joining.data,
        transport_guest(&c->transport),
        transport_peer_address(&c->transport, from, sizeof from),
        request);

    if (answer == nullptr) {
        m->counters.refused_garbage++;
        connection_close(c);
        return;
    }
    connection_send_last(c, bytes_of_text(answer));
    free(answer);
}

static void on_message(void *data, struct connection *c, struct bytes encoded)
{
    struct mesh *m = data;
    struct peer_message message;

    if (transport_guest(&c->transport) != nullptr) {
        answer_guest(m, c, encoded);
        return;
    }

    const int r = peer_decode(m->decoder, encoded, &message);

    if (r != 0) {
        c->lacks_memory = r == ERR_NOMEM;
        m->counters.refused_garbage++;
        connection_close(c);
    } else if (c->state == CONNECTION_GREETING) {
        mesh_greeting(m, c, &message);
    } else {
        handle(m, c, &message);
    }
}

static void on_drained(void *data, struct connection *c)
{
    struct link *l = mesh_link(data, c->node);

    if (l->current == c) {
        mesh_continue_snapshot(data, l);
    }
}

void mesh_maybe_closed(struct mesh *m)
{
    if (m->is_closing && m->n_handles == 0 && TAILQ_EMPTY(&m->connections) && !m->naming.is_busy) {
        mesh_run_failed(m);
        m->closed(m->closed_data);
    }
}

static void on_connection_closed(void *data, struct connection *c)
{
    struct mesh *m = data;
    struct link *l = mesh_link(m, c->node);
    uint64_t again = uv_now(m->config.loop) + MESH_RETRY_MS;
    bool was_current = l != nullptr && l->current == c;

    /* Ends the process if a member's message did not fit in memory. The member would send it again
     * and again, and a restart frees memory. */
    if (was_current && c->lacks_memory && m->ops.fatal != nullptr) {
        log_error("fatal", "reason=\"%s\"", err_str(ERR_NOMEM));
        m->ops.fatal(m->ops.data, err_str(ERR_NOMEM));
    }
    TAILQ_REMOVE(&m->connections, c, link);
    mesh_set_unauthenticated(m, c, false);
    if (l != nullptr && l->dialling == c) {
        l->dialling = nullptr;
        mesh_record_closed(m, l, c);
    }
    if (l != nullptr && l->dial_at < again) {
        l->dial_at = again;
    }
    (void)connection_free(c);
    if (was_current) {
        mesh_link_down(m, l);
    }
    mesh_maybe_closed(m);
}

/* ---- Accepting and dialling */

/* Closes the oldest unauthenticated connection. A real peer sends its Hello at once, so it gets
 * through even during a flood. */
static void evict_unauthenticated(struct mesh *m)
{
    struct connection *c = TAILQ_FIRST(&m->connections);

    while (c != nullptr && !c->is_unauthenticated) {
        c = TAILQ_NEXT(c, link);
    }
    require(c != nullptr);
    m->counters.refused_strangers++;
    mesh_set_unauthenticated(m, c, false);
    connection_close(c);
}

static bool is_same_host(const struct sockaddr_storage *a, const struct sockaddr_storage *b)
{
    if (a->ss_family != b->ss_family) {
        return false;
    }
    if (a->ss_family == AF_INET6) {
        return memcmp(
                   &((const struct sockaddr_in6 *)a)->sin6_addr,
                   &((const struct sockaddr_in6 *)b)->sin6_addr,
                   sizeof(struct in6_addr)) == 0;
    }
    return ((const struct sockaddr_in *)a)->sin_addr.s_addr ==
           ((const struct sockaddr_in *)b)->sin_addr.s_addr;
}

/* Returns the rate limit for @c: that of the member with its address, or the one for all others. */
static struct log_limit *admission_of(struct mesh *m, const struct connection *c)
{
    struct sockaddr_storage from;

    if (!transport_peer(&c->transport, &from)) {
        return &m->admission;
    }
    for (unsigned i = 0; i < m->n_links; i++) {
        if (is_same_host(&m->links[i].socket_address, &from)) {
            return &m->links[i].admission;
        }
    }
    return &m->admission;
}

/* Returns whether the new connection @c is within its rate limit, and logs if not. */
static bool admits(void *data, const struct connection *c)
{
    struct mesh *m = data;
    unsigned n_refused = 0;

    m->counters.accepted++;
    if (log_limit_pass(admission_of(m, c), (int64_t)uv_now(m->config.loop), &n_refused)) {
        return true;
    }
    m->counters.refused_hurried++;
    mesh_log_refusal(m, nullptr, c, bytes_of_text("too many connections in a second"), false);
    return false;
}

static void on_connection(uv_stream_t *listener, int status)
{
    struct mesh *m = listener->data;
    struct connection *c;

    if (status != 0 || connection_accept(&c, &m->connecting, listener) != 0) {
        return;
    }
    if (m->n_unauthenticated == MESH_UNAUTHENTICATED_MAX) {
        evict_unauthenticated(m);
    }
    mesh_set_unauthenticated(m, c, true);
    TAILQ_INSERT_TAIL(&m->connections, c, link);
}

void mesh_dial(struct mesh *m, struct link *l, const struct sockaddr *address)
{
    struct connection *c;

    if (connection_dial(&c, &m->connecting, l->node, address) == 0) {
        l->dialling = c;
        TAILQ_INSERT_TAIL(&m->connections, c, link);
    } else {
        mesh_record_failure(m, l, MESH_NO_ROUTE);
    }
}

static void dial(struct mesh *m, struct link *l)
{
    const char *endpoint = mesh_dial_address(m, l);
    struct sockaddr_storage address;

    l->n_dials++;
    l->dial_at = uv_now(m->config.loop) + MESH_RETRY_MS;
    l->reverse_dial_at = uv_now(m->config.loop) + MESH_REVERSE_DIAL_MS;
    if (!mesh_parse_endpoint(endpoint, &address)) {
        return;
    }
    (void)snprintf(l->dialled, sizeof l->dialled, "%s", endpoint);
    if (address.ss_family == AF_UNSPEC) {
        mesh_dial_name(m, l, endpoint);
    } else {
        mesh_dial(m, l, (const struct sockaddr *)&address);
    }
}

static bool is_silent(const struct connection *c, uint64_t now)
{
    switch (c->state) {
    case CONNECTION_DIALLING:
    case CONNECTION_GREETING:
        return now - c->opened_at > MESH_HELLO_MS;
    case CONNECTION_UP:
        return now - c->received_at > MESH_SILENCE_MS;
    case CONNECTION_CLOSING:
        return false;
    }
    return false;
}

/* Records that a dialled peer did not respond in time. */
static void record_timeout(struct mesh *m, const struct connection *c)
{
    struct link *l = c->is_dialler && c->state != CONNECTION_UP ? mesh_link(m, c->node) : nullptr;

    if (l != nullptr) {
        mesh_record_failure(m, l, c->state == CONNECTION_DIALLING ? MESH_NO_ANSWER : MESH_NO_HELLO);
    }
}

/* Returns whether the log has recorded another data directory for the peer since it connected. Only
 * one directory may vote under a node id. */
static bool is_replaced(struct mesh *m, struct connection *c)
{
    static const char reason[] = "another data directory is known under its number now";

    if (c->state != CONNECTION_UP || mesh_is_known_dir(m, c)) {
        return false;
    }
    mesh_log_refusal(m, mesh_link(m, c->node), c, bytes_of_text(reason), false);
    return true;
}

void mesh_tick(struct mesh *m)
{
    uint64_t now = uv_now(m->config.loop);
    struct connection *c;

    if (m->is_closing) {
        return;
    }
    TAILQ_FOREACH(c, &m->connections, link)
    {
        if (is_silent(c, now)) {
            m->counters.refused_silent++;
            record_timeout(m, c);
            connection_close(c);
        } else if (is_replaced(m, c)) {
            connection_close(c);
        }
    }
    mesh_check_address(m, now);
    mesh_segments_tick(m, now);
    mesh_trust_tick(m);
    for (unsigned i = 0; i < m->n_links; i++) {
        struct link *l = &m->links[i];
        bool is_mine =
            l->node > m->config.node || now >= l->reverse_dial_at; /* the lower id dials */

        if ((l->is_member ? is_mine : l->is_former) && l->current == nullptr &&
            l->dialling == nullptr && now >= l->dial_at) {
            dial(m, l);
        }
    }
}

void mesh_flush(struct mesh *m)
{
    struct connection *c;

    if (m->is_open && !m->is_closing) {
        mesh_release_due(m);
    }
    TAILQ_FOREACH(c, &m->connections, link)
    {
        connection_flush(c);
    }
}

/* Writes the queued messages before the loop blocks. It runs after the owner's prepare handle,
 * because libuv runs the newest first. */
static void on_flush(uv_prepare_t *prepare)
{
    mesh_flush(prepare->data);
}

void mesh_send(struct mesh *m, uint32_t node, const struct peer_message *message)
{
    struct link *l = mesh_link(m, node);

    if (l != nullptr && !mesh_overtakes(message)) {
        mesh_release(m, l);
    }
    if (l == nullptr || l->current == nullptr ||
        connection_send(l->current, message, nullptr, nullptr) != 0) {
        m->counters.dropped_messages++;
    }
}

/* ---- Opening and closing */

int mesh_new(struct mesh **ret_mesh, const struct mesh_config *config, const struct mesh_ops *ops)
{
    struct mesh *m = calloc(1, sizeof *m);
    int r;

    if (m == nullptr) {
        return ERR_NOMEM;
    }
    m->config = *config;
    m->ops = *ops;
    m->log_limit = (struct log_limit){ .burst = LOG_BURST, .interval_ms = MESH_LOG_INTERVAL_MS };
    m->naming.limit = m->log_limit;
    m->stuck_limit = m->log_limit;
    m->admission = mesh_admission_limit(m);
    m->owner = (struct connection_owner){
        .data = m,
        .admits = admits,
        .connected = mesh_greet,
        .message = on_message,
        .refused = mesh_tls_failed,
        .drained = on_drained,
        .closing = mesh_check_stuck,
        .closed = on_connection_closed,
    };
    m->connecting = (struct connection_config){
        .loop = config->loop,
        .tls = config->tls,
        .owner = &m->owner,
        .segment_size = MESH_SEGMENT,
    };
    TAILQ_INIT(&m->connections);
    r = mesh_add_links(m) ? peer_decoder_new(&m->decoder) : ERR_CONFIG;
    if (r != 0) {
        (void)mesh_free(m);
        return r;
    }
    *ret_mesh = m;
    return 0;
}

struct mesh *mesh_free(struct mesh *m)
{
    if (m != nullptr) {
        require(m->n_handles == 0 && TAILQ_EMPTY(&m->connections) && m->failed == nullptr);
        m->decoder = peer_decoder_free(m->decoder);
        free(m);
    }
    return nullptr;
}

int mesh_open(struct mesh *m)
{
    struct sockaddr_storage address = {};

    require(!m->is_open);
    (void)signal(SIGPIPE, SIG_IGN); /* a closed connection fails the write instead */
    if (!mesh_parse_address(m->config.listen, &address)) {
        return ERR_CONFIG;
    }
    /* creates the socket */
    if (uv_tcp_init_ex(m->config.loop, &m->listener, address.ss_family) != 0) {
        return ERR_IO;
    }
    (void)uv_timer_init(m->config.loop, &m->later);
    (void)uv_timer_init(m->config.loop, &m->release);
    (void)uv_prepare_init(m->config.loop, &m->flush);
    m->listener.data = m;
    m->later.data = m;
    m->release.data = m;
    m->flush.data = m;
    m->n_handles = 4;
    m->is_open = true;
    m->certificates_at = uv_now(m->config.loop) + MESH_CERTIFICATES_MS;
    (void)uv_prepare_start(&m->flush, on_flush);
    return mesh_listen(m, &address, on_connection);
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct mesh *m = handle->data;

    m->n_handles--;
    mesh_maybe_closed(m);
}

void mesh_close(struct mesh *m, void (*closed)(void *data), void *data)
{
    struct connection *c;

    require(m->is_open && !m->is_closing);
    m->is_closing = true;
    m->closed = closed;
    m->closed_data = data;
    if (!m->is_listening_anew) { /* else it is already closing */
        uv_close((uv_handle_t *)&m->listener, on_handle_closed);
    }
    uv_close((uv_handle_t *)&m->later, on_handle_closed);
    uv_close((uv_handle_t *)&m->release, on_handle_closed);
    uv_close((uv_handle_t *)&m->flush, on_handle_closed);
    if (m->naming.is_busy) {
        (void)uv_cancel((uv_req_t *)&m->naming.request);
    }
    TAILQ_FOREACH(c, &m->connections, link)
    {
        connection_close(c);
    }
}
