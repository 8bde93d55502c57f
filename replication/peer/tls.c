#include "replication/peer/tls.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "base/err.h"
#include "base/event.h"
#include "base/log.h"
#include "base/own.h"
#include "base/platform.h"
#include "replication/peer/tls_certificate.h"
#include "replication/peer/tls_state.h"

/* ---- Sessions: OpenSSL reads from a borrowed buffer, and writes to one that grows. */

constexpr int OUTPUT_MIN = 1024; /* malloc() caches blocks up to this size */
/* The most that a guest may send after its ClientHello. Anyone can be a guest, and could keep the
 * event loop busy with a stream of KeyUpdates (RFC 8446 4.6.3). */
constexpr int GUEST_BYTES_MAX = 4096; /* after its ClientHello */

static int read_ciphertext(BIO *bio, char *to, int n)
{
    struct tls_session *s = BIO_get_data(bio);
    size_t n_taken = s->ciphertext == nullptr || n < 0 ? 0 : (size_t)n;

    BIO_clear_retry_flags(bio);
    n_taken = s->ciphertext != nullptr && s->ciphertext->n < n_taken ? s->ciphertext->n : n_taken;
    if (n_taken == 0) {
        BIO_set_retry_read(bio);
        return -1;
    }
    s->n_from_guest += s->is_guest ? n_taken : 0;
    if (s->n_from_guest > GUEST_BYTES_MAX) {
        return -1;
    }
    memcpy(to, s->ciphertext->at, n_taken);
    *s->ciphertext = bytes_slice(*s->ciphertext, n_taken, s->ciphertext->n);
    return (int)n_taken;
}

static bool grow_output(struct tls_session *s, size_t n)
{
    size_t size = s->size == 0 ? OUTPUT_MIN : s->size;
    uint8_t *output;

    while (size - s->n_output < n) {
        size *= 2;
    }
    if (size == s->size) {
        return true;
    }
    output = realloc(s->output, size);
    if (output == nullptr) {
        s->is_out_of_memory = true;
        return false;
    }
    s->output = output;
    s->size = size;
    return true;
}

static int put_output(BIO *bio, const char *from, int n)
{
    struct tls_session *s = BIO_get_data(bio);

    BIO_clear_retry_flags(bio);
    if (n < 0 || !grow_output(s, (size_t)n)) {
        return -1;
    }
    memcpy(s->output + s->n_output, from, (size_t)n);
    s->n_output += (size_t)n;
    return n;
}

static long control(BIO *, int what, long, void *)
{
    return what == BIO_CTRL_FLUSH ? 1 : 0;
}

/* Returns the BIO type by which OpenSSL uses a session's buffers. Created once, and never freed. */
static const BIO_METHOD *memory_method(void)
{
    static BIO_METHOD *method;

    if (method == nullptr) {
        method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "session memory");
        if (method != nullptr) {
            (void)BIO_meth_set_read(method, read_ciphertext);
            (void)BIO_meth_set_write(method, put_output);
            (void)BIO_meth_set_ctrl(method, control);
        }
    }
    return method;
}

/* ---- Sessions: creating and freeing */

int tls_session_new(struct tls_session **ret_session, struct tls *t, uint32_t node)
{
    const struct bytes alpn = bytes_of_text(TLS_NO_SETTINGS_ALPN);
    const BIO_METHOD *method = memory_method();
    struct tls_session *s = calloc(1, sizeof *s);
    BIO *bio = method == nullptr ? nullptr : BIO_new(method);

    if (s != nullptr) {
        *s = (struct tls_session){ .tls = t, .expected = node, .generation = t->generation };
        s->ssl = SSL_new(t->context);
    }
    if (s == nullptr || s->ssl == nullptr || bio == nullptr ||
        (node != 0 && SSL_set_alpn_protos(s->ssl, alpn.at, (unsigned)alpn.n) != 0)) {
        (void)BIO_free(bio);
        (void)tls_session_free(s);
        return ERR_NOMEM;
    }
    BIO_set_data(bio, s);
    BIO_set_init(bio, 1);
    SSL_set_bio(s->ssl, bio, bio);
    (void)SSL_set_app_data(s->ssl, s);
    if (node == 0) {
        SSL_set_accept_state(s->ssl);
    } else {
        SSL_set_connect_state(s->ssl);
    }
    *ret_session = s;
    return 0;
}

struct tls_session *tls_session_free(struct tls_session *s)
{
    if (s != nullptr) {
        SSL_free(s->ssl);
        free(s->output);
        free(s);
    }
    return nullptr;
}

/* ---- Sessions: reading and writing */

static int explain(struct tls_session *s, int outcome, const char *before, const char *what)
{
    (void)snprintf(s->reason, sizeof s->reason, "%s%s", before, what == nullptr ? "unknown" : what);
    return outcome;
}

/* Turns OpenSSL's error into ERR_NOMEM or a tls_outcome, and records its reason in @s. */
static int outcome_of_error(struct tls_session *s, int ssl_error)
{
    unsigned long error = ERR_peek_error();
    int reason = ERR_GET_REASON(error);

    if (s->is_out_of_memory || reason == ERR_R_MALLOC_FAILURE) {
        return ERR_NOMEM;
    }
    if (s->n_from_guest > GUEST_BYTES_MAX) {
        return explain(s, TLS_GARBAGE, "", "it sends more than a request to join");
    }
    if (ssl_error == SSL_ERROR_ZERO_RETURN) {
        return explain(s, TLS_ENDED, "", "it has closed the connection");
    }
    if (s->is_untrusted) {
        return TLS_UNTRUSTED;
    }
    if (reason == SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE) {
        return explain(s, TLS_UNTRUSTED, "", "it shows no certificate");
    }
    if (reason >= SSL_AD_REASON_OFFSET) {
        const char *alert = SSL_alert_desc_string_long(reason - SSL_AD_REASON_OFFSET);

        /* Only after the handshake is an alert known to come from the peer. */
        s->is_locked_out = s->is_ready && reason == SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED;
        return explain(s, TLS_ALERTED, "it says: ", alert);
    }
    return explain(s, TLS_GARBAGE, "no TLS of ours: ", ERR_reason_error_string(error));
}

/* Empties OpenSSL's error queue, as SSL_get_error() requires. Peeking first is much cheaper than
 * always clearing it. */
static void forget_errors(void)
{
    if (ERR_peek_error() != 0) {
        ERR_clear_error();
    }
}

int tls_session_begin(struct tls_session *s)
{
    forget_errors();

    int r = SSL_do_handshake(s->ssl);

    return SSL_get_error(s->ssl, r) == SSL_ERROR_WANT_READ ? 0 : ERR_NOMEM;
}

int tls_session_read(
    struct tls_session *s, struct bytes *ciphertext, uint8_t *at, size_t n, size_t *ret_n)
{
    size_t n_read = 0;

    if (s->is_ready && ciphertext->n == 0 && SSL_has_pending(s->ssl) == 0) {
        *ret_n = 0;
        return 0;
    }
    forget_errors();
    s->ciphertext = ciphertext;

    int r = SSL_read_ex(s->ssl, at, n, &n_read);
    int error = r == 1 ? SSL_ERROR_NONE : SSL_get_error(s->ssl, r);

    s->ciphertext = nullptr;
    if (error != SSL_ERROR_NONE && error != SSL_ERROR_WANT_READ) {
        return outcome_of_error(s, error);
    }
    ensure(n_read > 0 || ciphertext->n == 0);
    if (!s->is_ready && SSL_is_init_finished(s->ssl) == 1) {
        s->is_ready = true;
        if (!s->is_guest && !tls_session_has_expired(s)) {
            tls_learn_key(s->tls, s->node, SSL_get0_peer_certificate(s->ssl));
        }
    }
    *ret_n = n_read;
    return 0;
}

int tls_session_write(struct tls_session *s, struct bytes plain)
{
    size_t n = 0;

    require(tls_session_is_ready(s));
    forget_errors();
    if (plain.n == 0 || SSL_write_ex(s->ssl, plain.at, plain.n, &n) == 1) {
        return 0;
    }
    return ERR_NOMEM; /* Out of memory, unless the peer used a TLS feature that no node uses. */
}

bool tls_session_has_output(const struct tls_session *s)
{
    return s->n_output > 0;
}

uint8_t *tls_session_take_output(struct tls_session *s, size_t *ret_n)
{
    uint8_t *output = s->n_output > 0 ? s->output : nullptr;

    if (output != nullptr) {
        *ret_n = s->n_output;
        s->output = nullptr;
        s->n_output = 0;
        s->size = 0;
    }
    return output;
}

bool tls_session_is_ready(const struct tls_session *s)
{
    return s->is_ready;
}

bool tls_session_is_outdated(const struct tls_session *s)
{
    return s->generation != s->tls->generation;
}

uint32_t tls_session_node(const struct tls_session *s)
{
    return s->is_ready ? s->node : 0;
}

const char *tls_session_reason(const struct tls_session *s)
{
    return s->reason;
}

uint8_t *tls_read_buffer(struct tls *t)
{
    return t->read_buffer;
}

/* ---- Reading the four PEM files: CA, certificate, key, CRL */

static const char suites[] =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";

static const char next_issue[] = "see `leasehold pki issue --help`";

/* Returns the advice for a bad file: @with_ca, unless the node has made its files itself. */
static const char *next_for(const struct tls *t, const char *with_ca)
{
    return t->paths[TLS_CA] != nullptr
               ? with_ca
               : "restore it, or replace this node: leasehold node invite --replace";
}

static int refuse(const char *path, const char *reason, const char *next)
{
    log_error("certificates", "file=%s reason=\"%s\" next=\"%s\"", path, reason, next);
    return TLS_REFUSED;
}

/* Refuses a file with OpenSSL's first error as the reason. */
static int refuse_content(const struct tls *t, const char *path, const char *what)
{
    const char *error = ERR_reason_error_string(ERR_peek_error());
    char reason[TLS_REASON_MAX];

    (void)snprintf(
        reason,
        sizeof reason,
        "it holds no usable %s: %s",
        what,
        error == nullptr ? "unknown" : error);
    return refuse(
        path,
        reason,
        next_for(t, "take the PEM files as `leasehold pki` wrote them: ASCII, lines end in LF"));
}

static const char next_unmapped[] =
    "its owner is unknown in this container: on the host, give it to the container's user";

static const char *next_if_denied(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && platform_is_unmapped(st.st_uid)
               ? next_unmapped
               : "let the account that runs the server read it";
}

/* Refuses a key file that "others" can access, unless its owner has no uid in this container. The
 * container can then read the key only as one of the others, and a router may have no command that
 * changes the owner. So that key is accepted with a warning, unless the others can write it. */
static int check_exposed_key(const char *path, const struct stat *st)
{
    if (!platform_is_unmapped(st->st_uid)) {
        return refuse(path, "the key is world-readable", "remove that permission: chmod o= FILE");
    }
    if ((st->st_mode & S_IWOTH) != 0) {
        return refuse(path, "the key is world-writable", next_unmapped);
    }
    log_warning(
        "key-exposed",
        "path=%s reason=\"the key is world-readable\" next=\"%s, with mode 600\"",
        path,
        next_unmapped);
    return 0;
}

/* Checks that a file is readable and, if it is a key, that it is not world-readable. */
static int check_file(const struct tls *t, const char *path, bool is_secret)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct stat st = {};
    bool is_known = fd >= 0 && fstat(fd, &st) == 0;
    int error = errno;

    if (fd >= 0) {
        (void)close(fd);
    }
    if (!is_known) {
        return refuse(
            path,
            strerror(error),
            error == EACCES ? next_if_denied(path) : next_for(t, next_issue));
    }
    return is_secret && (st.st_mode & S_IRWXO) != 0 ? check_exposed_key(path, &st) : 0;
}

/* Refuses an encrypted key: a daemon cannot prompt for its password. */
static int no_password(char *, int, int, void *)
{
    return -1;
}

static SSL_CTX *new_context(struct tls *t)
{
    SSL_CTX *c = SSL_CTX_new(TLS_method());

    if (c == nullptr || SSL_CTX_set_min_proto_version(c, TLS1_3_VERSION) != 1 ||
        SSL_CTX_set_ciphersuites(c, suites) != 1 || SSL_CTX_set_num_tickets(c, 0) != 1) {
        SSL_CTX_free(c);
        return nullptr;
    }
    (void)SSL_CTX_set_session_cache_mode(c, SSL_SESS_CACHE_OFF);
    (void)SSL_CTX_set_options(c, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
    (void)SSL_CTX_set_mode(c, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
    (void)SSL_CTX_set_max_cert_list(c, TLS_CHAIN_MAX);
    SSL_CTX_set_default_passwd_cb(c, no_password);
    tls_verify_install(t, c);
    return c;
}

static int read_crl(const struct tls *t, SSL_CTX *c, const char *path)
{
    X509_STORE *store = SSL_CTX_get_cert_store(c);
    BIO *file = BIO_new_file(path, "r");
    unsigned n = 0;
    bool is_added = true;
    X509_CRL *crl;

    while (is_added && file != nullptr &&
           (crl = PEM_read_bio_X509_CRL(file, nullptr, nullptr, nullptr))) {
        is_added = X509_STORE_add_crl(store, crl) == 1;
        X509_CRL_free(crl);
        n++;
    }
    (void)BIO_free(file);
    if (n == 0 || !is_added) {
        return refuse_content(t, path, "revocation list");
    }
    (void)X509_STORE_set_flags(store, X509_V_FLAG_CRL_CHECK);
    return 0;
}

static int read_files(const struct tls *t, SSL_CTX *c)
{
    const char *key = t->paths[TLS_KEY];

    for (unsigned i = 0; i < TLS_N_FILES; i++) {
        int r = t->paths[i] == nullptr ? 0 : check_file(t, t->paths[i], i == TLS_KEY);

        if (r != 0) {
            return r;
        }
    }
    ERR_clear_error();
    if (t->paths[TLS_CA] != nullptr && SSL_CTX_load_verify_file(c, t->paths[TLS_CA]) != 1) {
        return refuse_content(t, t->paths[TLS_CA], "certificate of a CA");
    }
    if (SSL_CTX_use_certificate_chain_file(c, t->paths[TLS_CERTIFICATE]) != 1) {
        return refuse_content(t, t->paths[TLS_CERTIFICATE], "certificate");
    }
    if (SSL_CTX_use_PrivateKey_file(c, key, SSL_FILETYPE_PEM) != 1) {
        return ERR_GET_REASON(ERR_peek_error()) == X509_R_KEY_VALUES_MISMATCH
                   ? refuse(
                         key,
                         "the key is not that of the certificate",
                         next_for(t, "use a key and a certificate that were issued together"))
                   : refuse_content(t, key, "key without a password");
    }
    return t->paths[TLS_CRL] == nullptr ? 0 : read_crl(t, c, t->paths[TLS_CRL]);
}

/* Refuses our own certificate if no peer would accept it, so that the error shows on the node where
 * it can be fixed. Ignores the validity period: a wrong clock may be right in a minute. */
static int check_own_certificate(struct tls *t, SSL_CTX *c)
{
    X509 *own = SSL_CTX_get0_certificate(c);
    const char *path = t->paths[TLS_CERTIFICATE];
    STACK_OF(X509) *chain = nullptr;
    char reason[TLS_REASON_MAX];
    uint32_t node = 0;
    int error;

    (void)SSL_CTX_get0_chain_certs(c, &chain);
    error = tls_has_roster(t) ? X509_V_OK
                              : tls_verify_chain(t, c, own, chain, X509_V_FLAG_NO_CHECK_TIME);
    if (error != X509_V_OK) {
        return refuse(path, X509_verify_cert_error_string(error), next_issue);
    }
    if (tls_certificate_node(own, t->cluster, &node, reason) != 0) {
        return refuse(path, reason, next_for(t, next_issue));
    }
    if (node != t->node) {
        (void)snprintf(reason, sizeof reason, "it is of node %u, not of node %u", node, t->node);
        return refuse(path, reason, "give each node its own");
    }
    return 0;
}

/* ---- Loading and reloading */

static int64_t clock_ms(clockid_t id)
{
    struct timespec now = {};

    (void)clock_gettime(id, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Warns of an upcoming expiry once a day, and again when the certificate expires. */
static void warn_of_expiry(struct tls *t)
{
    int64_t left = t->valid_until.ms - clock_ms(CLOCK_REALTIME);
    bool has_expired = left <= 0;
    char until[INSTANT_TEXT_MAX];
    unsigned n_suppressed;

    if (has_expired != t->has_expired) {
        t->has_expired = has_expired;
        t->expiry_limit.used = 0;
    }
    if (left > TLS_SOON_MS ||
        !log_limit_pass(&t->expiry_limit, clock_ms(CLOCK_BOOTTIME), &n_suppressed)) {
        return;
    }
    (void)instant_format(t->valid_until, until);
    event_raise(
        has_expired ? EVENT_CERTIFICATE_HAS_ENDED : EVENT_CERTIFICATE_ENDS_SOON,
        "file=%s until=%s next=\"%s%s %u\"",
        t->paths[TLS_CERTIFICATE],
        until,
        has_expired ? "check the clock of this host; if it is right, " : "",
        tls_has_roster(t) ? "wait: with quorum, it is renewed by node"
                          : "renew it: leasehold pki renew",
        t->node);
}

/* Makes @c the context of new sessions, and takes ownership of it. */
static void activate(struct tls *t, SSL_CTX *c)
{
    const X509 *own = SSL_CTX_get0_certificate(c);
    char until[INSTANT_TEXT_MAX];

    if (t->context == nullptr || X509_cmp(own, SSL_CTX_get0_certificate(t->context)) != 0) {
        t->generation++;
    }
    SSL_CTX_free(t->context);
    t->context = c;
    t->valid_until = tls_certificate_end(own);
    t->expiry_limit = (struct log_limit){ .burst = 1, .interval_ms = 86400000 };
    log_info(
        "certificates",
        "file=%s node=%u until=%s crl=%s",
        t->paths[TLS_CERTIFICATE],
        t->node,
        instant_format(t->valid_until, until),
        t->paths[TLS_CRL] == nullptr ? "none" : t->paths[TLS_CRL]);
    warn_of_expiry(t);
}

/* Records the inode, size and mtime of the files. Returns whether any has changed. */
static bool files_have_changed(struct tls *t)
{
    bool has_changed = false;

    for (unsigned i = 0; i < TLS_N_FILES; i++) {
        struct stat st = {};
        struct stat *seen = &t->seen[i];

        if (t->paths[i] != nullptr && stat(t->paths[i], &st) == 0) {
            has_changed = has_changed || st.st_ino != seen->st_ino || st.st_size != seen->st_size ||
                          st.st_mtim.tv_sec != seen->st_mtim.tv_sec ||
                          st.st_mtim.tv_nsec != seen->st_mtim.tv_nsec;
            *seen = st;
        }
    }
    return has_changed;
}

static void context_freep(SSL_CTX **owned)
{
    SSL_CTX_free(*owned);
}

int tls_reload(struct tls *t)
{
    CLEANUP(context_freep) SSL_CTX *c = new_context(t);
    int r;

    if (c == nullptr) {
        return ERR_NOMEM;
    }
    (void)files_have_changed(t);
    r = read_files(t, c);
    if (r != 0) {
        return r;
    }
    r = check_own_certificate(t, c);
    if (r != 0) {
        return r;
    }
    activate(t, TAKE(c));
    return 0;
}

int tls_refresh(struct tls *t)
{
    if (files_have_changed(t)) {
        return tls_reload(t);
    }
    warn_of_expiry(t);
    return 0;
}

static bool copy(char **to, const char *text)
{
    *to = text == nullptr ? nullptr : strdup(text);
    return text == nullptr || *to != nullptr;
}

int tls_new(struct tls **ret_tls, const struct tls_config *config)
{
    struct tls *t = calloc(1, sizeof *t);
    int r = ERR_NOMEM;

    if (t != nullptr && copy(&t->paths[TLS_CA], config->ca) &&
        copy(&t->paths[TLS_CERTIFICATE], config->certificate) &&
        copy(&t->paths[TLS_KEY], config->key) && copy(&t->paths[TLS_CRL], config->crl) &&
        copy(&t->cluster, config->cluster)) {
        t->node = config->node;
        t->roster = config->roster;
        r = tls_reload(t);
    }
    if (r != 0) {
        (void)tls_destroy(t);
        return r;
    }
    *ret_tls = t;
    return 0;
}

struct tls *tls_destroy(struct tls *t)
{
    if (t != nullptr) {
        for (unsigned i = 0; i < TLS_N_FILES; i++) {
            free(t->paths[i]);
        }
        free(t->cluster);
        SSL_CTX_free(t->context);
        free(t);
    }
    return nullptr;
}

struct instant tls_valid_until(const struct tls *t)
{
    return t->valid_until;
}
