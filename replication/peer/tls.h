#ifndef REPLICATION_PEER_TLS_H
#define REPLICATION_PEER_TLS_H

#include <sys/types.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/instant.h"
#include "proto/peer.h"

/*
 * Mutual TLS 1.3 between nodes, on memory buffers: no sockets.
 *
 * Both sides present a certificate that is signed by a CA in `ca`, is not revoked in `crl`, and
 * names this cluster and the expected node (node_uri.h). It must be within its validity period, or
 * have a key that this node already knows for that peer. There are no session tickets and no early
 * data, so nothing can be replayed. Within replication/, only tls*.c use OpenSSL.
 *
 * With a roster (roster.h), that takes the place of the CA. The node then also accepts guests:
 * hosts that ask to join, with any certificate.
 */
struct tls;
struct tls_session;
struct roster;
struct x509_st;

#define TLS_GUEST_ALPN "\016leasehold-join" /* a guest's list of protocols (RFC 7301) */
/* A node offers this protocol when it dials, and only a node without settings selects it. So that
 * is known even of a peer whose certificate is refused, and which never gets to send a message. */
#define TLS_NO_SETTINGS_ALPN "\025leasehold-no-settings"

constexpr int TLS_PATH_MAX = 1024;
constexpr int TLS_READ_BUFFER_SIZE = 64 * 1024; /* ciphertext per read */
constexpr int TLS_CHAIN_MAX = 16 * 1024;        /* limit of a peer's certificate chain, in bytes */
constexpr int TLS_SOON_MS = 14 * 86400000;      /* warn this long before our certificate expires */
constexpr int TLS_REASON_MAX = 160;
constexpr int TLS_ADMISSIONS_MAX = 16; /* certificates in a chain, beyond the first */

enum tls_outcome {
    TLS_REFUSED = 1, /* the files are unusable; logged with the fix */
    TLS_ENDED,       /* the peer has closed the session */
    TLS_GARBAGE,     /* the data is not TLS, or was altered in transit */
    TLS_UNTRUSTED,   /* the peer's certificate is refused */
    TLS_ALERTED,     /* the peer sent an alert: it refuses us, or has failed */
};

struct tls_config {
    const char *ca, *certificate, *key; /* paths of PEM files; copied */
    const char *crl;                    /* nullptr: nothing is revoked */
    const char *cluster;
    uint32_t node;
    /* borrowed, and may change; or nullptr. With it, `ca` may be nullptr */
    const struct roster *roster;
};

/* Returns whether a complete roster has taken the place of the CA. */
bool tls_has_roster(const struct tls *t);

/* Reads the files. Returns 0, ERR_NOMEM or TLS_REFUSED. */
[[nodiscard]] int tls_new(struct tls **ret_tls, const struct tls_config *config);
struct tls *tls_destroy(struct tls *t); /* free all its sessions first */

/* Reloads the files, or keeps the old ones on failure. Returns 0, ERR_NOMEM or TLS_REFUSED. */
[[nodiscard]] int tls_reload(struct tls *t);

/* Like tls_reload(), but only if a file has changed. Also warns of an upcoming expiry. */
[[nodiscard]] int tls_refresh(struct tls *t);

/*
 * Sets a lower bound of the current time, from the Raft log. A certificate whose notBefore is at
 * most @time counts as valid even if the clock is behind. Expiry goes by the clock alone, or a log
 * written once under wrong clocks would expire all certificates.
 */
void tls_set_proven(struct tls *t, struct instant time);

/* Sets what this node tells those that dial it (TLS_NO_SETTINGS_ALPN). */
void tls_set_lacks_settings(struct tls *t, bool lacks_settings);

/* A peer's public key, seen in a valid certificate, and the notBefore time of that certificate. */
struct tls_key {
    uint32_t node; /* 0: none */
    struct instant since;
    struct digest hash; /* the first 128 bits of its SHA-256 */
};

struct tls_keys {
    struct tls_key at[MEMBERS_MAX];
};

/* tls_set_keys() restores the keys saved before this start. tls_take_new_keys() returns true, and
 * the keys to save, once after each change. */
void tls_set_keys(struct tls *t, const struct tls_keys *keys);
[[nodiscard]] bool tls_take_new_keys(struct tls *t, struct tls_keys *ret_keys);

/* Returns a buffer of TLS_READ_BUFFER_SIZE for ciphertext, shared by all sessions. */
uint8_t *tls_read_buffer(struct tls *t);

/* Returns the wall-clock time at which this node's certificate expires. */
struct instant tls_valid_until(const struct tls *t);

/* Creates a client session to @node, or a server session if @node is 0. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int tls_session_new(struct tls_session **ret_session, struct tls *t, uint32_t node);
struct tls_session *tls_session_free(struct tls_session *s);

/* Starts the handshake of a client session. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int tls_session_begin(struct tls_session *s);

/*
 * Consumes bytes from @ciphertext, and writes up to @n of plaintext to @at. @ret_n is 0 when more
 * input is needed; @ciphertext is then empty. Call it until then, and send the output afterwards,
 * even after a failure. Returns 0, ERR_NOMEM or a tls_outcome.
 */
[[nodiscard]] int tls_session_read(
    struct tls_session *s, struct bytes *ciphertext, uint8_t *at, size_t n, size_t *ret_n);

/* Encrypts @plain into the output. Requires a finished handshake. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int tls_session_write(struct tls_session *s, struct bytes plain);

bool tls_session_has_output(const struct tls_session *s);

/* Returns the output to send, which the caller must free(); nullptr if there is none. */
uint8_t *tls_session_take_output(struct tls_session *s, size_t *ret_n);

bool tls_session_is_ready(const struct tls_session *s);
uint32_t tls_session_node(const struct tls_session *s);      /* the peer; 0: not known yet */
const char *tls_session_reason(const struct tls_session *s); /* explains the last tls_outcome */

/* Returns the certificate of a guest, which nobody has verified; nullptr if the peer is a node. */
const struct x509_st *tls_session_guest(const struct tls_session *s);
/* Returns whether a trusted peer has refused this node because it was removed from the roster. */
bool tls_session_is_locked_out(const struct tls_session *s);
/* Returns whether the peer was refused for a key that no member or CA of this cluster has admitted.
 * A wrong date, a revocation or another node's number does not make it foreign. */
bool tls_session_is_foreign(const struct tls_session *s);
/* Returns whether the dialled peer has said that it has no settings. Nothing proves that. */
bool tls_session_lacks_settings(const struct tls_session *s);

/* Verifies the peer's certificate again, with the current files and time. Returns 0, ERR_NOMEM or
 * TLS_UNTRUSTED. */
[[nodiscard]] int tls_session_check(struct tls_session *s);
/* Returns whether the peer's certificate has expired, and is accepted only for its known key. */
bool tls_session_has_expired(const struct tls_session *s);
/* Returns whether this node's certificate has changed since the session was created. */
bool tls_session_is_outdated(const struct tls_session *s);

#endif
