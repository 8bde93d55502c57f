#ifndef REPLICATION_PEER_TRANSPORT_H
#define REPLICATION_PEER_TRANSPORT_H

#include <uv.h>

#include "base/bytes.h"
#include "replication/peer/tls.h"

/*
 * A TCP socket to another node, optionally with TLS.
 *
 * The owner sees only plaintext. With TLS, `ready` is called once the peer has presented a valid
 * certificate, and no data is delivered before. Each write becomes its own TLS records, so callers
 * should batch their data.
 */
struct transport;

struct transport_owner {
    void *data;
    /* The connection is ready. Not called for an accepted socket, where the peer sends first. */
    void (*ready)(void *data);
    /* Provides a buffer for incoming bytes. Returns 0 or ERR_NOMEM. */
    int (*get_buffer)(void *data, uint8_t **ret_at, size_t *ret_n);
    /* @n bytes were written to the buffer. A new one is requested before the next call. */
    void (*arrived)(void *data, size_t n);
    /* The peer is gone (0) or was refused (a tls_outcome). The owner must close the transport. */
    void (*ended)(void *data, int outcome);
};

struct transport {
    uv_tcp_t tcp;
    /* Kept here, because getpeername() fails after a reset. AF_UNSPEC: reset before the accept. */
    struct sockaddr_storage peer;
    struct transport_owner owner;
    struct tls *tls;             /* nullptr: plain TCP, without a session */
    uint32_t node;               /* the node that we dialled; 0: accepted */
    struct tls_session *session; /* nullptr until transport_begin() */
    bool is_dialler, is_ready, is_closing;
    void (*closed)(void *data);
};

/* A write in flight. The caller keeps it, and the data, until `written` is called. */
struct transport_write {
    uv_write_t request;
    uint8_t *ciphertext;  /* the encrypted data */
    bool may_end_at_once; /* may finish without `written`, which saves a loop iteration */
    void (*written)(struct transport_write *w, int status);
};

/* Initialises @t with an open libuv handle, which only transport_close() releases. @tls is nullptr
 * for plain TCP; @node is the peer to dial, or 0 for an accepted socket. Returns 0 or ERR_IO. */
[[nodiscard]] int transport_init(
    struct transport *t,
    uv_loop_t *loop,
    struct tls *tls,
    uint32_t node,
    const struct transport_owner *owner);

/* Sets the maximum segment size (TCP_MAXSEG, both directions) of a socket that is yet to connect,
 * or of the connections that a listener accepts from now on. */
void transport_limit_segments(uv_tcp_t *tcp, unsigned size);

/* Creates the socket for an outgoing connection to @peer. Returns 0 or ERR_IO. */
[[nodiscard]] int transport_open(struct transport *t, const struct sockaddr *peer);

/* Takes the socket of an incoming connection from @listener. Returns 0 or ERR_IO. */
[[nodiscard]] int transport_accept(struct transport *t, uv_stream_t *listener);

/* Starts reading, and the TLS handshake, on a connected socket. Returns 0, ERR_NOMEM or ERR_IO. */
[[nodiscard]] int transport_begin(struct transport *t, bool is_dialler);

enum transport_outcome {
    TRANSPORT_WRITTEN = 1, /* the kernel has taken all data at once */
};

/* Writes @b. Returns 0 and calls `written` later from the loop; or returns TRANSPORT_WRITTEN,
 * ERR_NOMEM or ERR_IO without calling it. */
[[nodiscard]] int transport_write(struct transport *t, struct transport_write *w, struct bytes b);

bool transport_is_ready(const struct transport *t);
uint32_t transport_node(const struct transport *t); /* from its certificate; 0: none */
const char *transport_reason(const struct transport *t);

/* Verifies the peer's certificate again. Returns 0, ERR_NOMEM or a tls_outcome. */
[[nodiscard]] int transport_check(struct transport *t);
/* Returns whether this node's certificate has changed since the connection began. */
bool transport_is_outdated(const struct transport *t);
bool transport_has_expired(const struct transport *t);            /* tls_session_has_expired() */
bool transport_is_foreign(const struct transport *t);             /* tls_session_is_foreign() */
bool transport_lacks_settings(const struct transport *t);         /* tls_session_lacks_settings() */
bool transport_is_locked_out(const struct transport *t);          /* tls_session_is_locked_out() */
const struct x509_st *transport_guest(const struct transport *t); /* tls_session_guest() */

/* The kernel's view of the connection (TCP_INFO). */
struct transport_health {
    unsigned quiet_ms;      /* since the peer's last packet, even a bare ACK */
    unsigned n_retransmits; /* retransmissions of the oldest unacknowledged segment */
};

/* Returns false if TCP_INFO is not available. */
[[nodiscard]] bool transport_health(const struct transport *t, struct transport_health *ret_health);

/* Gets the peer's address, also after the peer has hung up. Returns false if it is unknown. */
[[nodiscard]] bool transport_peer(const struct transport *t, struct sockaddr_storage *ret_peer);

/* Formats the peer's address and port into @out. Returns @out. */
char *transport_peer_address(const struct transport *t, char *out, size_t size);

/* Closes the socket. @closed is called from the loop; call transport_deinit() after it. */
void transport_close(struct transport *t, void (*closed)(void *data));
void transport_deinit(struct transport *t);

#endif
