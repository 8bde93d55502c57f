#ifndef REPLICATION_PEER_CONNECTION_H
#define REPLICATION_PEER_CONNECTION_H

#include <raft.h>
#include <sys/queue.h>
#include <uv.h>

#include "proto/peer.h"
#include "replication/peer/frame.h"
#include "replication/peer/transport.h"

/*
 * A connection to another node, which sends and receives framed peer messages.
 *
 *   DIALLING ---> GREETING ---> UP ---> CLOSING ---> (closed)
 *       |             |                    ^
 *       +-------------+--------------------+
 *
 * The mesh owns it, moves it from GREETING to UP after the exchange of Hello messages, and frees it
 * in `closed`, which is called once, from the loop. All messages of one loop iteration are sent in
 * one write, a bundle, by connection_flush(). The queue of unsent bytes is bounded.
 */
/* limit of unsent bytes; sends beyond it fail */
constexpr int CONNECTION_QUEUE_MAX = 8 * 1024 * 1024;
constexpr int CONNECTION_QUEUE_LOW = 512 * 1024; /* below this, the next snapshot chunk is sent */
constexpr int CONNECTION_BUNDLE_MAX = 64 * 1024; /* a bundle of this size is written at once */

enum connection_state {
    CONNECTION_DIALLING,
    CONNECTION_GREETING,
    CONNECTION_UP,
    CONNECTION_CLOSING,
};

struct connection;

struct connection_owner {
    void *data;
    /* Returns whether to keep an accepted connection. Called before any work is spent on it. */
    bool (*admits)(void *data, const struct connection *c);
    void (*connected)(void *data, struct connection *c); /* an outgoing connection is ready */
    void (*message)(void *data, struct connection *c, struct bytes encoded);
    /* Reports a tls_outcome; transport_reason() has the details. The connection then closes
     * itself. */
    void (*refused)(void *data, struct connection *c, int outcome);
    void (*drained)(void *data, struct connection *c); /* the queue is below CONNECTION_QUEUE_LOW */
    void (*closing)(void *data, const struct connection *c); /* state and socket are still valid */
    void (*closed)(void *data, struct connection *c);
};

struct bundle;

struct connection {
    TAILQ_ENTRY(connection) link; /* in the mesh's list */
    struct transport transport;
    uv_connect_t request;
    const struct connection_owner *owner;
    enum connection_state state;
    bool is_dialler;         /* this node has opened it */
    bool lacks_memory;       /* it closes because an arriving message did not fit in memory */
    bool is_unauthenticated; /* accepted, and no valid Hello yet */
    bool closes_when_sent;
    bool takes_patches;  /* the peer does, by its Hello */
    bool lacks_settings; /* one side refuses the other, and the peer has no settings */
    uint32_t node;       /* the peer, as dialled or from its Hello; 0: not known yet */
    uint64_t incarnation, boot_id, members_index; /* from its Hello */
    uint64_t cluster_id, own_cluster_id; /* of both sides at the Hello; 0: not known then */
    uint64_t opened_at, received_at;     /* uv_now() */
    int error;                           /* libuv's error if connecting failed; 0: none */
    size_t n_queued;                     /* bytes that the kernel has not taken yet */
    struct bundle *bundle;               /* frames not yet written; nullptr: none */
    struct patch_bases sent;
    struct frame_reader reader;
};

TAILQ_HEAD(connection_list, connection);

struct connection_config {
    uv_loop_t *loop;
    struct tls *tls; /* nullptr: plain TCP */
    const struct connection_owner *owner;
    unsigned segment_size; /* maximum TCP segment size of outgoing connections */
};

enum connection_outcome {
    CONNECTION_REFUSED = 1, /* on send: closing, or the queue is full */
};

/* Starts connecting to @node at @address. Returns 0, ERR_NOMEM or ERR_IO; nothing needs to be freed
 * after an error. */
[[nodiscard]] int connection_dial(
    struct connection **ret_connection,
    const struct connection_config *config,
    uint32_t node,
    const struct sockaddr *address);

/* Accepts a connection on @listener. Returns 0, ERR_*, or CONNECTION_REFUSED if the owner does not
 * admit it. */
[[nodiscard]] int connection_accept(
    struct connection **ret_connection,
    const struct connection_config *config,
    uv_stream_t *listener);

/*
 * Queues a copy of @m for the next flush. If @request is given, @sent is called once from the loop,
 * when the kernel has the bytes or the connection has ended, but only if this returns 0. Returns 0,
 * ERR_NOMEM or CONNECTION_REFUSED.
 */
[[nodiscard]] int connection_send(
    struct connection *c,
    const struct peer_message *m,
    struct raft_io_send *request,
    raft_io_send_cb sent);

/* Sends a frame with @content, which is no peer message, and closes the connection. */
void connection_send_last(struct connection *c, struct bytes content);

/* Writes the queued frames. Call before the loop blocks. */
void connection_flush(struct connection *c);

/* Moves @c to the state UP, which allows long messages. Call it after the exchange of Hellos. */
void connection_set_up(struct connection *c);

/* The first closes at once, the second when all queued frames have been sent. */
void connection_close(struct connection *c);
void connection_close_when_sent(struct connection *c);

/* Frees @c. Call it only after the `closed` callback. */
struct connection *connection_free(struct connection *c);

#endif
