#ifndef REPLICATION_PEER_TLS_STATE_H
#define REPLICATION_PEER_TLS_STATE_H

#include <openssl/ssl.h>
#include <sys/stat.h>

#include "base/log.h"
#include "replication/peer/tls.h"

/* Peer TLS: the state that tls.c and tls_verify.c share. */

enum tls_file { TLS_CA, TLS_CERTIFICATE, TLS_KEY, TLS_CRL, TLS_N_FILES };

/* The certificates in use, shared by all sessions. */
struct tls {
    char *paths[TLS_N_FILES]; /* the CA's and the CRL's may be nullptr */
    const struct roster *roster;
    struct stat seen[TLS_N_FILES]; /* the files at the last check for changes */
    char *cluster;
    uint32_t node;
    SSL_CTX *context;
    unsigned generation; /* incremented when our certificate changes */
    struct instant valid_until;
    struct instant proven; /* see tls_set_proven() */
    bool lacks_settings;   /* see tls_set_lacks_settings() */
    struct log_limit expiry_limit;
    bool has_expired; /* our own certificate, at the last check */
    struct tls_keys keys;
    bool has_new_keys; /* not saved yet */
    uint8_t read_buffer[TLS_READ_BUFFER_SIZE];
};

struct tls_session {
    struct tls *tls;
    SSL *ssl;
    uint32_t expected;   /* the node that we dialled; 0: any */
    uint32_t node;       /* from the peer's certificate */
    unsigned generation; /* of our own certificate */
    bool is_ready;       /* the handshake is complete */
    bool is_untrusted;   /* see `reason` */
    bool is_out_of_memory;
    bool is_guest;      /* the peer is no node, and asks to join */
    bool is_locked_out; /* the peer has sent the alert certificate_revoked */
    bool is_foreign;    /* see tls_session_is_foreign() */
    size_t n_from_guest;
    struct bytes *ciphertext; /* encrypted bytes for SSL_read() */
    uint8_t *output;
    size_t n_output, size;
    char reason[TLS_REASON_MAX];
};

/* Makes the handshakes of @c verify their peer. */
void tls_verify_install(struct tls *t, SSL_CTX *c);

/* Verifies a chain against @context, with @flags of X509_VERIFY_PARAM. Returns an X509_V_* code. */
[[nodiscard]] int tls_verify_chain(
    struct tls *t,
    SSL_CTX *context,
    X509 *certificate,
    STACK_OF(X509) * chain,
    unsigned long flags);

/* Records the key of @certificate, a valid one of @node. */
void tls_learn_key(struct tls *t, uint32_t node, const X509 *certificate);

#endif
