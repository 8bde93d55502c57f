#include "replication/peer/connection.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/err.h"
#include "proto/peer_codec.h"

/* A sender to call back when the kernel has its frame. */
struct waiter {
    STAILQ_ENTRY(waiter) link;
    struct raft_io_send *request;
    raft_io_send_cb sent;
};

STAILQ_HEAD(waiter_list, waiter);

/* Frames that are sent in one write. */
struct bundle {
    struct transport_write write;
    struct connection *connection;
    struct waiter_list waiters;
    size_t n, size;
    uint8_t *bytes;
};

constexpr int BUNDLE_MIN = 1024;

/* Calls back the bundle's senders with @status, and frees it. */
static void end_bundle(struct bundle *b, int status)
{
    struct waiter *w;

    b->connection->n_queued -= b->n;
    while ((w = STAILQ_FIRST(&b->waiters)) != nullptr) {
        STAILQ_REMOVE_HEAD(&b->waiters, link);
        w->sent(w->request, status);
        free(w);
    }
    free(b->bytes);
    free(b);
}

static void on_closed(void *data)
{
    struct connection *c = data;

    if (c->bundle != nullptr) {
        end_bundle(c->bundle, RAFT_NOCONNECTION);
        c->bundle = nullptr;
    }
    ensure(c->n_queued == 0);
    c->owner->closed(c->owner->data, c);
}

void connection_close(struct connection *c)
{
    if (c->state != CONNECTION_CLOSING) {
        c->owner->closing(c->owner->data, c);
        c->state = CONNECTION_CLOSING;
        transport_close(&c->transport, on_closed);
    }
}

void connection_close_when_sent(struct connection *c)
{
    c->closes_when_sent = true;
    if (c->n_queued == 0) {
        connection_close(c);
    }
}

struct connection *connection_free(struct connection *c)
{
    if (c != nullptr) {
        transport_deinit(&c->transport);
        frame_reader_deinit(&c->reader);
        patch_bases_deinit(&c->sent);
        free(c);
    }
    return nullptr;
}

/* ---- Receiving */

static int get_buffer(void *data, uint8_t **ret_at, size_t *ret_n)
{
    struct connection *c = data;
    const int r = frame_reader_buffer(&c->reader, ret_at, ret_n);

    c->lacks_memory = r == ERR_NOMEM;
    return r;
}

static void refuse(struct connection *c, int outcome)
{
    c->owner->refused(c->owner->data, c, outcome);
    connection_close(c);
}

/* Passes each message that @n new bytes have completed to the owner. */
static void on_arrived(void *data, size_t n)
{
    struct connection *c = data;
    struct bytes message;
    int r = 0;

    /* any bytes count: on a slow path, one long message can take seconds */
    if (c->state == CONNECTION_UP) {
        c->received_at = uv_now(c->transport.tcp.loop);
    }
    frame_reader_filled(&c->reader, n);
    while (r == 0 && c->state != CONNECTION_CLOSING && !c->closes_when_sent) {
        r = frame_reader_next(&c->reader, &message);
        if (r == 0) {
            c->owner->message(c->owner->data, c, message);
        }
    }
    if (r == FRAME_GARBAGE) {
        refuse(c, TLS_GARBAGE);
    } else if (r == ERR_NOMEM) {
        c->lacks_memory = true;
        connection_close(c);
    }
}

static void on_ended(void *data, int outcome)
{
    struct connection *c = data;

    if (c->state == CONNECTION_CLOSING) {
        return;
    }
    if (outcome == 0 || outcome == TLS_ENDED) {
        connection_close(c);
    } else {
        refuse(c, outcome);
    }
}

/* ---- Sending */

static void on_written(struct transport_write *write, int status)
{
    struct bundle *b = (struct bundle *)write; /* its first member */
    struct connection *c = b->connection;

    end_bundle(b, status == 0 ? 0 : RAFT_NOCONNECTION);
    if (c->state == CONNECTION_CLOSING) {
        return;
    }
    if (status != 0 || (c->closes_when_sent && c->n_queued == 0)) {
        connection_close(c);
    } else if (c->n_queued < CONNECTION_QUEUE_LOW && c->state == CONNECTION_UP) {
        c->owner->drained(c->owner->data, c);
    }
}

/* Writes the pending bundle of messages. If @may_end, the senders' callbacks may run from within
 * this call. */
static void flush(struct connection *c, bool may_end)
{
    struct bundle *b = c->bundle;
    int r = 0;

    if (b == nullptr || b->n == 0 || c->state == CONNECTION_CLOSING) {
        return;
    }
    b->write.may_end_at_once = may_end;
    r = transport_write(&c->transport, &b->write, bytes_of(b->bytes, b->n));
    if (r < 0) {
        connection_close(c); /* the senders are called back from the loop */
        return;
    }
    c->bundle = nullptr;
    if (r == TRANSPORT_WRITTEN) {
        end_bundle(b, 0);
    }
}

void connection_flush(struct connection *c)
{
    flush(c, !c->closes_when_sent && c->n_queued < CONNECTION_BUNDLE_MAX);
}

/* Gives @c an empty bundle, unless it has one. Returns 0 or ERR_NOMEM. */
static int open_bundle(struct connection *c)
{
    struct bundle *b;

    if (c->bundle != nullptr) {
        return 0;
    }
    b = calloc(1, sizeof *b);
    if (b == nullptr) {
        return ERR_NOMEM;
    }
    b->connection = c;
    b->write.written = on_written;
    STAILQ_INIT(&b->waiters);
    c->bundle = b;
    return 0;
}

/* Grows the buffer for @n more bytes. */
static int extend_bundle(struct bundle *b, size_t n)
{
    size_t size = b->size == 0 ? BUNDLE_MIN : b->size;
    uint8_t *bytes;

    while (size - b->n < n) {
        size *= 2;
    }
    if (size == b->size) {
        return 0;
    }
    bytes = realloc(b->bytes, size);
    if (bytes == nullptr) {
        return ERR_NOMEM;
    }
    b->bytes = bytes;
    b->size = size;
    return 0;
}

static int add_waiter(struct bundle *b, struct raft_io_send *request, raft_io_send_cb sent)
{
    struct waiter *w;

    if (request == nullptr) {
        return 0;
    }
    w = malloc(sizeof *w);
    if (w == nullptr) {
        return ERR_NOMEM;
    }
    *w = (struct waiter){ .request = request, .sent = sent };
    STAILQ_INSERT_TAIL(&b->waiters, w, link);
    return 0;
}

/* Returns whether @c accepts @n more bytes for sending. */
static bool can_queue(const struct connection *c, size_t n)
{
    return c->state != CONNECTION_CLOSING && transport_is_ready(&c->transport) &&
           !c->closes_when_sent && c->n_queued + n <= CONNECTION_QUEUE_MAX;
}

/* Returns whether @m is of a kind that a node at rest repeats. */
static bool is_periodic(const struct peer_message *m)
{
    return m->kind == PEER_STATUS || m->kind == PEER_APPEND_RESULT ||
           (m->kind == PEER_APPEND && m->append.n == 0);
}

int connection_send(
    struct connection *c,
    const struct peer_message *m,
    struct raft_io_send *request,
    raft_io_send_cb sent)
{
    size_t size = peer_encoded_size(m);
    size_t n = FRAME_HEADER + size;
    struct bundle *b;
    int r;

    require(size <= PEER_MESSAGE_MAX);
    if (!can_queue(c, n)) {
        return CONNECTION_REFUSED;
    }
    r = open_bundle(c);
    if (r != 0) {
        return r;
    }
    r = extend_bundle(c->bundle, n);
    if (r != 0) {
        return r;
    }
    r = add_waiter(c->bundle, request, sent);
    if (r != 0) {
        return r;
    }
    b = c->bundle;
    frame_write_header(b->bytes + b->n, size);
    (void)peer_encode(m, b->bytes + b->n + FRAME_HEADER);
    if (c->takes_patches && is_periodic(m)) {
        n = frame_shorten(&c->sent, b->bytes + b->n, n);
    }
    b->n += n;
    c->n_queued += n;
    if (b->n >= CONNECTION_BUNDLE_MAX) {
        flush(c, false);
    }
    return 0;
}

void connection_send_last(struct connection *c, struct bytes content)
{
    const size_t n = FRAME_HEADER + content.n;

    if (can_queue(c, n) && open_bundle(c) == 0 && extend_bundle(c->bundle, n) == 0) {
        uint8_t *frame = c->bundle->bytes + c->bundle->n;

        frame_write_header(frame, content.n);
        memcpy(frame + FRAME_HEADER, content.at, content.n);
        c->bundle->n += n;
        c->n_queued += n;
    }
    connection_close_when_sent(c);
}

/* ---- Connecting and accepting */

static void on_ready(void *data)
{
    struct connection *c = data;

    c->owner->connected(c->owner->data, c);
}

/* Creates a connection with an open libuv handle; from then on only the close callback may free
 * it. */
static int open_handle(
    struct connection **ret_connection, const struct connection_config *config, uint32_t node)
{
    struct connection *c = calloc(1, sizeof *c);
    struct transport_owner owner = {
        .data = c,
        .ready = on_ready,
        .get_buffer = get_buffer,
        .arrived = on_arrived,
        .ended = on_ended,
    };
    int r = c == nullptr ? ERR_NOMEM
                         : transport_init(&c->transport, config->loop, config->tls, node, &owner);

    if (r != 0) {
        free(c);
        return r;
    }
    c->owner = config->owner;
    c->node = node;
    c->is_dialler = node != 0;
    c->opened_at = uv_now(config->loop);
    c->received_at = c->opened_at;
    frame_reader_init(&c->reader, FRAME_HANDSHAKE_MAX);
    *ret_connection = c;
    return 0;
}

static void free_unopened(void *data)
{
    (void)connection_free(data);
}

static int begin(struct connection *c)
{
    c->state = CONNECTION_GREETING;
    return transport_begin(&c->transport, c->is_dialler);
}

int connection_accept(
    struct connection **ret_connection,
    const struct connection_config *config,
    uv_stream_t *listener)
{
    struct connection *c;
    int r = open_handle(&c, config, 0);

    if (r != 0) {
        return r;
    }
    if (transport_accept(&c->transport, listener) != 0) {
        r = ERR_IO;
    } else if (!c->owner->admits(c->owner->data, c)) {
        r = CONNECTION_REFUSED;
    } else {
        r = begin(c);
    }
    if (r != 0) {
        transport_close(&c->transport, free_unopened);
        return r;
    }
    *ret_connection = c;
    return 0;
}

static void on_connected(uv_connect_t *request, int status)
{
    struct connection *c = request->data;

    if (c->state == CONNECTION_CLOSING) {
        return;
    }
    c->error = status;
    if (status != 0 || begin(c) != 0) {
        connection_close(c);
    }
}

int connection_dial(
    struct connection **ret_connection,
    const struct connection_config *config,
    uint32_t node,
    const struct sockaddr *address)
{
    struct connection *c;
    int r = open_handle(&c, config, node);

    if (r != 0) {
        return r;
    }
    c->request.data = c;
    r = transport_open(&c->transport, address);
    transport_limit_segments(&c->transport.tcp, config->segment_size);
    if (r != 0 || uv_tcp_connect(&c->request, &c->transport.tcp, address, on_connected) != 0) {
        transport_close(&c->transport, free_unopened);
        return ERR_IO;
    }
    *ret_connection = c;
    return 0;
}

void connection_set_up(struct connection *c)
{
    require(c->state == CONNECTION_GREETING);
    c->state = CONNECTION_UP;
    c->received_at = uv_now(c->transport.tcp.loop);
    frame_reader_set_max(&c->reader, PEER_MESSAGE_MAX);
}
