#ifndef REPLICATION_PEER_TRANSPORT_H
#define REPLICATION_PEER_TRANSPORT_H

#include <uv.h>

#include "base/bytes.h"
#include "replication/peer/tls.h"

/*
 * Transport - a TCP socket to another node, with TLS on it unless there is none
 *
 * Its owner sees only plain bytes. With TLS they wait for the handshake: `ready` comes when the
 * other side has shown a certificate of its own, and nothing arrives before. One write is one run
 * of TLS records, so callers gather what belongs together.
 */
struct transport;

struct transport_owner {
    void *data;
    /* The connection is ready. Not called for an accepted socket: there the peer speaks first. */
    void (*ready)(void *data);
    /* Lends room for bytes that arrive. Returns 0 or ERR_NOMEM. */
    int (*room)(void *data, uint8_t **ret_at, size_t *ret_n);
    /* @n bytes are in the room; it is lent anew before the next. */
    void (*arrived)(void *data, size_t n);
    /* The other side is gone (0) or refused (a tls_outcome). The owner closes the transport. */
    void (*ended)(void *data, int outcome);
};

struct transport {
    uv_tcp_t tcp;
    struct transport_owner owner;
    struct tls *tls;             /* NULL: plain, and so is the session */
    uint32_t node;               /* the node that it dials; 0: it was accepted */
    struct tls_session *session; /* NULL until it begins */
    bool is_dialler, is_ready, is_closing;
    void (*closed)(void *data);
};

/* One write on its way. The caller keeps it, and the bytes, until `written`. */
struct transport_write {
    uv_write_t request;
    uint8_t *sealed;      /* the bytes, encrypted */
    bool may_end_at_once; /* without `written`, which costs a turn of the loop */
    void (*written)(struct transport_write *w, int status);
};

/* Makes it with an open handle, which only transport_close() ends. @tls is NULL for plain TCP;
 * @node is the one that it will dial, 0 for an accepted socket. Returns 0 or ERR_IO. */
int transport_init(
    struct transport *t,
    uv_loop_t *loop,
    struct tls *tls,
    uint32_t node,
    const struct transport_owner *owner);

/* Limits the TCP segments of a socket that is yet to connect, or of the connections that a listener
 * accepts from now on, to @size bytes in both directions. */
void transport_limit_segments(uv_tcp_t *tcp, unsigned size);

/* Gives it a socket of @family to dial with. Returns 0 or ERR_IO. */
int transport_open(struct transport *t, sa_family_t family);

/* Begins on a connected socket, with the handshake. Returns 0, ERR_NOMEM or ERR_IO. */
int transport_begin(struct transport *t, bool is_dialler);

enum transport_outcome {
    TRANSPORT_WRITTEN = 1, /* the kernel has taken all */
};

/* Writes @b. `written` comes from the loop, unless this returns ERR_NOMEM, ERR_IO or an outcome. */
int transport_write(struct transport *t, struct transport_write *w, struct bytes b);

bool transport_is_ready(const struct transport *t);
uint32_t transport_node(const struct transport *t); /* in its certificate; 0: it showed none */
const char *transport_reason(const struct transport *t);

/* Checks the other side's certificate again. Returns 0 or a tls_outcome. */
int transport_check(struct transport *t);
/* Returns whether this node has another certificate now than when the connection began. */
bool transport_is_outdated(const struct transport *t);
bool transport_has_ended(const struct transport *t); /* tls_session_has_ended() */

/* What the kernel knows of the connection. */
struct transport_health {
    unsigned quiet_ms;      /* since the other machine's last packet, if only an ACK */
    unsigned n_retransmits; /* of the oldest segment that is not acknowledged */
};

/* Returns false if the kernel does not tell. */
bool transport_health(const struct transport *t, struct transport_health *ret_health);

/* Finds the address of the other side. Returns false if that is gone. */
bool transport_peer(const struct transport *t, struct sockaddr_storage *ret_peer);

/* Writes the address of the other side into @out. Returns @out. */
char *transport_peer_address(const struct transport *t, char *out, size_t size);

/* @closed comes from the loop; then transport_deinit(). */
void transport_close(struct transport *t, void (*closed)(void *data));
void transport_deinit(struct transport *t);

#endif
