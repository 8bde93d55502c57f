#include <openssl/x509v3.h>
#include <stdio.h>
#include <string.h>

#include "base/err.h"
#include "replication/peer/tls_certificate.h"
#include "replication/peer/tls_state.h"

/*
 * Peer TLS: decides whether a peer is trusted, by the CA or the roster, or is a guest.
 *
 * Access to the peer port is enough to assign addresses, so it requires mutual TLS. A certificate
 * names its node by a URI, because host names and addresses change. OpenSSL is used because it
 * comes with libcurl anyway, and works on memory buffers, which suits fuzzing.
 *
 * Dates must not cause a DHCP outage. A stale CRL is still used, and notBefore is checked against
 * the later of the clock and the last log entry, because clocks may start in the past while the NTP
 * server waits for a lease. notAfter is checked against the clock alone, or one entry from the far
 * future would expire all certificates for ever.
 *
 * An offline CA issues all certificates on one day, and their expiry would take the whole cluster
 * down. So a node keeps accepting a peer's known key, and only revocation or a new key stops a
 * stolen one. Accepting any expired certificate of a member would revive replaced keys.
 */

/* The only key size for a guest. Anyone can be one, and could choose a key whose signatures are
 * slow to verify. */
constexpr int GUEST_KEY_BITS = 256;

/*
 * ---- Known keys: the public key that each peer presented in a valid certificate
 *
 * The certificates of all nodes tend to expire on the same day, and clients still need addresses on
 * the next. So an expired certificate is accepted if its key is the latest that this node has seen
 * for that peer. All other checks still apply, including revocation.
 */

static bool hash_key(const X509 *certificate, struct digest *ret_hash)
{
    uint8_t sha256[EVP_MAX_MD_SIZE];
    unsigned n = 0;

    if (X509_pubkey_digest(certificate, EVP_sha256(), sha256, &n) != 1 || n < sizeof *ret_hash) {
        return false;
    }
    memcpy(ret_hash, sha256, sizeof *ret_hash);
    return true;
}

/* Returns the slot of @node, else a free one, else that of the oldest certificate. */
static struct tls_key *slot_of(struct tls_keys *keys, uint32_t node)
{
    struct tls_key *slot = &keys->at[0];

    for (unsigned i = 0; i < MEMBERS_MAX; i++) {
        struct tls_key *k = &keys->at[i];

        if (k->node == node) {
            return k;
        }
        slot = instant_before(k->since, slot->since) ? k : slot;
    }
    return slot;
}

void tls_learn_key(struct tls *t, uint32_t node, const X509 *certificate)
{
    struct tls_key now = { .node = node, .since = tls_certificate_begin(certificate) };
    struct tls_key *known = slot_of(&t->keys, node);

    if ((known->node == node && !instant_before(known->since, now.since)) ||
        !hash_key(certificate, &now.hash)) {
        return; /* an older certificate may be valid still, and stolen */
    }
    *known = now;
    t->has_new_keys = true;
}

/* Returns whether the key of @certificate is the one recorded for its node. */
static bool is_known_key(const struct tls *t, const X509 *certificate)
{
    struct digest hash;
    char reason[TLS_REASON_MAX];
    uint32_t node = 0;

    if (certificate == nullptr ||
        tls_certificate_node(certificate, t->cluster, &node, reason) != 0 ||
        !hash_key(certificate, &hash)) {
        return false;
    }
    for (unsigned i = 0; i < MEMBERS_MAX; i++) {
        if (t->keys.at[i].node == node) {
            return digest_equal(t->keys.at[i].hash, hash);
        }
    }
    return false;
}

void tls_set_keys(struct tls *t, const struct tls_keys *keys)
{
    t->keys = *keys;
}

bool tls_take_new_keys(struct tls *t, struct tls_keys *ret_keys)
{
    bool has_new = t->has_new_keys;

    if (has_new) {
        *ret_keys = t->keys;
        t->has_new_keys = false;
    }
    return has_new;
}

/* ---- Verifying a certificate chain */

bool tls_has_roster(const struct tls *t)
{
    return t->roster != nullptr && roster_is_complete(t->roster);
}

void tls_set_proven(struct tls *t, struct instant time)
{
    t->proven = time;
}

/* Returns whether @certificate has not expired yet by the Raft log's time. If it has by the clock,
 * the clock may be wrong. */
static bool is_unexpired_by_log(const struct tls *t, const X509 *certificate)
{
    return t->proven.ms > 0 && instant_before(t->proven, tls_certificate_end(certificate));
}

/* Returns whether the Raft log's time has reached the notBefore of @certificate. */
static bool has_begun(const struct tls *t, const X509 *certificate)
{
    return certificate != nullptr && !instant_before(t->proven, tls_certificate_begin(certificate));
}

/*
 * Overrides some errors in every verification, and returns the new @ok. A CRL that is expired, or
 * not yet valid by a slow clock, still lists the revoked certificates. A certificate that is not
 * yet valid by the clock, but is by the Raft log's time, is accepted. So is one that has expired,
 * or whose CA has, if its key is known.
 */
static int tolerate_error(const struct tls *t, int ok, X509_STORE_CTX *x)
{
    int error = X509_STORE_CTX_get_error(x);
    bool is_of_crl = error == X509_V_ERR_CRL_HAS_EXPIRED || error == X509_V_ERR_CRL_NOT_YET_VALID;
    bool is_of_clock =
        error == X509_V_ERR_CERT_NOT_YET_VALID && has_begun(t, X509_STORE_CTX_get_current_cert(x));

    bool is_known_expired =
        error == X509_V_ERR_CERT_HAS_EXPIRED && is_known_key(t, X509_STORE_CTX_get0_cert(x));

    if (!ok && (is_of_crl || is_of_clock || is_known_expired)) {
        X509_STORE_CTX_set_error(x, X509_V_OK);
        return 1;
    }
    return ok;
}

static int on_check(int ok, X509_STORE_CTX *x)
{
    return tolerate_error(X509_STORE_CTX_get_app_data(x), ok, x);
}

int tls_verify_chain(
    struct tls *t, SSL_CTX *context, X509 *certificate, STACK_OF(X509) * chain, unsigned long flags)
{
    X509_STORE_CTX *x = X509_STORE_CTX_new();
    int error = X509_V_ERR_OUT_OF_MEM;

    if (x != nullptr &&
        X509_STORE_CTX_init(x, SSL_CTX_get_cert_store(context), certificate, chain) == 1 &&
        X509_STORE_CTX_set_app_data(x, t) == 1) {
        X509_STORE_CTX_set_flags(x, flags);
        X509_STORE_CTX_set_verify_cb(x, on_check);
        error = X509_verify_cert(x) == 1 ? X509_V_OK : X509_STORE_CTX_get_error(x);
        if (error == X509_V_OK &&
            (X509_check_purpose(certificate, X509_PURPOSE_SSL_CLIENT, 0) != 1 ||
             X509_check_purpose(certificate, X509_PURPOSE_SSL_SERVER, 0) != 1)) {
            error = X509_V_ERR_INVALID_PURPOSE;
        }
    }
    X509_STORE_CTX_free(x);
    return error;
}

/* ---- Verifying the peer of a session */

/* Returns whether @certificate names a node of this cluster, and the dialled one if we dialled.
 * Records that node, or else the reason. */
static bool is_expected(struct tls_session *s, const X509 *certificate)
{
    uint32_t node = 0;

    if (tls_certificate_node(certificate, s->tls->cluster, &node, s->reason) != 0) {
        return false;
    }
    if (s->expected != 0 && node != s->expected) {
        (void)snprintf(
            s->reason,
            sizeof s->reason,
            "its certificate is of node %u, not of node %u",
            node,
            s->expected);
        return false;
    }
    s->node = node;
    return true;
}

/* Records why the certificate is refused. A clock that is years ahead expires all certificates. */
static void distrust(struct tls_session *s, int error, const X509 *certificate)
{
    s->is_untrusted = true;
    s->is_foreign = tls_certificate_is_unknown(error);
    if (error == X509_V_ERR_CERT_HAS_EXPIRED && certificate != nullptr &&
        is_unexpired_by_log(s->tls, certificate)) {
        (void)snprintf(
            s->reason,
            sizeof s->reason,
            "its certificate is refused: it has expired by the clock of this host, but not by the "
            "cluster's log; check the clock, then renew the certificate");
        return;
    }
    (void)snprintf(
        s->reason,
        sizeof s->reason,
        "its certificate is refused: %s",
        tls_certificate_error(error));
}

/* Accepts or refuses one certificate of a handshake. This is OpenSSL's verify callback. */
static int on_verify(int ok, X509_STORE_CTX *x)
{
    SSL *ssl = X509_STORE_CTX_get_ex_data(x, SSL_get_ex_data_X509_STORE_CTX_idx());
    struct tls_session *s = SSL_get_app_data(ssl);

    if (tolerate_error(s->tls, ok, x) == 0) {
        distrust(s, X509_STORE_CTX_get_error(x), X509_STORE_CTX_get_current_cert(x));
        return 0;
    }
    if (X509_STORE_CTX_get_error_depth(x) == 0 &&
        !is_expected(s, X509_STORE_CTX_get_current_cert(x))) {
        s->is_untrusted = true;
        X509_STORE_CTX_set_error(x, X509_V_ERR_HOSTNAME_MISMATCH); /* alert: bad certificate */
        return 0;
    }
    return 1;
}

/* Returns whether the CA has signed the certificate that @peer had before. A node that was down
 * while the others gave up the CA lacks their keys, and they may have renewed their certificates
 * since. */
static bool was_signed_by_ca(struct tls *t, const X509 *peer, STACK_OF(X509) * chain)
{
    X509 *former = tls_certificate_former(t->cluster, peer, chain);

    return former != nullptr && tls_verify_chain(t, t->context, former, chain, 0) == X509_V_OK;
}

/* Returns whether the roster decides on @peer, rather than the CA. If so, @ret_error is its
 * decision as an X509_V_* code. */
static bool ask_roster(struct tls *t, X509 *peer, STACK_OF(X509) * chain, int *ret_error)
{
    if (t->roster == nullptr) {
        return false;
    }
    *ret_error = tls_certificate_verify(t->roster, t->cluster, peer, chain);
    if (!roster_is_complete(t->roster) && was_signed_by_ca(t, peer, chain)) {
        *ret_error = X509_V_OK;
    }
    return *ret_error == X509_V_OK || roster_is_complete(t->roster);
}

static int verify_guest(struct tls_session *s, X509_STORE_CTX *x)
{
    const EVP_PKEY *key = X509_get0_pubkey(X509_STORE_CTX_get0_cert(x));

    if (key != nullptr && EVP_PKEY_is_a(key, "EC") && EVP_PKEY_get_bits(key) == GUEST_KEY_BITS) {
        return 1;
    }
    s->is_untrusted = true;
    (void)snprintf(s->reason, sizeof s->reason, "it asks to join with a key that is not P-256");
    X509_STORE_CTX_set_error(x, X509_V_ERR_CERT_REJECTED);
    return 0;
}

/* Verifies the peer of a handshake by the roster or the CA, in place of X509_verify_cert(). A guest
 * only proves that it has its key. */
static int verify_peer(X509_STORE_CTX *x, void *data)
{
    SSL *ssl = X509_STORE_CTX_get_ex_data(x, SSL_get_ex_data_X509_STORE_CTX_idx());
    struct tls_session *s = SSL_get_app_data(ssl);
    X509 *peer = X509_STORE_CTX_get0_cert(x);
    int error = X509_V_OK;

    if (s->is_guest) {
        return verify_guest(s, x);
    }
    if (!ask_roster(data, peer, X509_STORE_CTX_get0_untrusted(x), &error)) {
        return X509_verify_cert(x);
    }
    X509_STORE_CTX_set_current_cert(x, peer);
    X509_STORE_CTX_set_error(x, error);
    return on_verify(error == X509_V_OK, x);
}

void tls_set_lacks_settings(struct tls *t, bool lacks_settings)
{
    t->lacks_settings = lacks_settings;
}

/* Treats the peer as a guest if it offers just the ALPN protocol for joining, and tells a node if
 * this one has no settings. */
/* NOLINTNEXTLINE(readability-function-size): OpenSSL's signature */
static int on_alpn(
    SSL *ssl, const uint8_t **ret_name, uint8_t *ret_n, const uint8_t *list, unsigned n, void *)
{
    struct tls_session *s = SSL_get_app_data(ssl);
    const struct bytes offered = bytes_of(list, n);

    if (s->tls->roster != nullptr && bytes_equal(offered, bytes_of_text(TLS_GUEST_ALPN))) {
        s->is_guest = true;
    } else if (
        !s->tls->lacks_settings || !bytes_equal(offered, bytes_of_text(TLS_NO_SETTINGS_ALPN))) {
        return SSL_TLSEXT_ERR_NOACK;
    }
    *ret_n = list[0];
    *ret_name = list + 1;
    return SSL_TLSEXT_ERR_OK;
}

void tls_verify_install(struct tls *t, SSL_CTX *c)
{
    SSL_CTX_set_verify(c, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, on_verify);
    if (t->roster != nullptr) {
        SSL_CTX_set_cert_verify_callback(c, verify_peer, t);
    }
    SSL_CTX_set_alpn_select_cb(c, on_alpn, nullptr);
}

const X509 *tls_session_guest(const struct tls_session *s)
{
    return s->is_guest ? SSL_get0_peer_certificate(s->ssl) : nullptr;
}

bool tls_session_is_locked_out(const struct tls_session *s)
{
    return s->is_locked_out && tls_has_roster(s->tls);
}

bool tls_session_is_foreign(const struct tls_session *s)
{
    return s->is_foreign;
}

bool tls_session_lacks_settings(const struct tls_session *s)
{
    const uint8_t *name = nullptr;
    unsigned n = 0;

    SSL_get0_alpn_selected(s->ssl, &name, &n);
    return s->expected != 0 && n > 0; /* it was offered no other protocol */
}

int tls_session_check(struct tls_session *s)
{
    X509 *peer = SSL_get0_peer_certificate(s->ssl);
    STACK_OF(X509) *chain = SSL_get_peer_cert_chain(s->ssl);
    int error = X509_V_ERR_INVALID_CALL;

    if (peer != nullptr && !ask_roster(s->tls, peer, chain, &error)) {
        error = tls_verify_chain(s->tls, s->tls->context, peer, chain, 0);
    }
    if (error == X509_V_ERR_OUT_OF_MEM) {
        return ERR_NOMEM;
    }
    if (error != X509_V_OK) {
        distrust(s, error, peer);
        return TLS_UNTRUSTED;
    }
    return 0;
}

static bool has_expired(const X509 *certificate)
{
    return X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0;
}

bool tls_session_has_expired(const struct tls_session *s)
{
    const X509 *peer = s->is_ready ? SSL_get0_peer_certificate(s->ssl) : nullptr;

    return peer != nullptr && has_expired(peer);
}
