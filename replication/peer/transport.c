#include "replication/peer/transport.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"
#include "base/err.h"

constexpr int USER_TIMEOUT_MS = 5000; /* unacknowledged data ends the connection after this */
/* Limit of unsent bytes beyond the caller's: a peer may provoke TLS output and not read it. */
constexpr int UNSENT_MAX = 16 * 1024 * 1024;

int transport_init(
    struct transport *t,
    uv_loop_t *loop,
    struct tls *tls,
    uint32_t node,
    const struct transport_owner *owner)
{
    *t = (struct transport){ .owner = *owner, .tls = tls, .node = node };
    if (uv_tcp_init(loop, &t->tcp) != 0) {
        return ERR_IO;
    }
    t->tcp.data = t;
    return 0;
}

int transport_open(struct transport *t, const struct sockaddr *peer)
{
    const bool is_v6 = peer->sa_family == AF_INET6;
    int fd = socket(peer->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

    if (fd < 0) {
        return ERR_IO;
    }
    if (uv_tcp_open(&t->tcp, fd) != 0) {
        (void)close(fd);
        return ERR_IO;
    }
    memcpy(&t->peer, peer, is_v6 ? sizeof(struct sockaddr_in6) : sizeof(struct sockaddr_in));
    return 0;
}

int transport_accept(struct transport *t, uv_stream_t *listener)
{
    int n = sizeof t->peer;

    if (uv_accept(listener, (uv_stream_t *)&t->tcp) != 0) {
        return ERR_IO;
    }
    (void)uv_tcp_getpeername(&t->tcp, (struct sockaddr *)&t->peer, &n);
    return 0;
}

/* A failure of setsockopt() is ignored: the kernel's default works on every healthy path. */
void transport_limit_segments(uv_tcp_t *tcp, unsigned size)
{
    uv_os_fd_t fd;

    if (uv_fileno((uv_handle_t *)tcp, &fd) == 0) {
        (void)setsockopt(fd, IPPROTO_TCP, TCP_MAXSEG, &size, sizeof size);
    }
}

static int prepare(uv_tcp_t *tcp)
{
    unsigned timeout = USER_TIMEOUT_MS;
    uv_os_fd_t fd;

    if (uv_tcp_nodelay(tcp, 1) != 0 || uv_fileno((uv_handle_t *)tcp, &fd) != 0) {
        return ERR_IO;
    }
    return setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout, sizeof timeout) == 0 ? 0
                                                                                        : ERR_IO;
}

/* ---- Sending */

static void on_written(uv_write_t *request, int status)
{
    struct transport_write *w = request->data;

    free(w->ciphertext);
    w->ciphertext = nullptr;
    w->written(w, status);
}

static int write_bytes(struct transport *t, struct transport_write *w, struct bytes b)
{
    uv_buf_t buf = { .base = (char *)(uintptr_t)b.at, .len = b.n };
    int n = w->may_end_at_once ? uv_try_write((uv_stream_t *)&t->tcp, &buf, 1) : 0;

    if (n > 0 && (size_t)n == b.n) {
        return TRANSPORT_WRITTEN;
    }
    if (n > 0) { /* after an error, uv_write() reports it again */
        buf = uv_buf_init(buf.base + n, (unsigned)(b.n - (size_t)n));
    }
    w->request.data = w;
    return uv_write(&w->request, (uv_stream_t *)&t->tcp, &buf, 1, on_written) == 0 ? 0 : ERR_IO;
}

/* Writes the session's output. */
static int write_output(struct transport *t, struct transport_write *w)
{
    size_t n = 0;
    int r;

    w->ciphertext = tls_session_take_output(t->session, &n);
    r = write_bytes(t, w, bytes_of(w->ciphertext, n));
    if (r != 0) {
        free(w->ciphertext);
        w->ciphertext = nullptr;
    }
    return r;
}

int transport_write(struct transport *t, struct transport_write *w, struct bytes b)
{
    require(t->is_ready && b.n > 0);
    if (t->session == nullptr) {
        return write_bytes(t, w, b);
    }

    int r = tls_session_write(t->session, b);

    return r == 0 ? write_output(t, w) : r;
}

static void free_write(struct transport_write *w, int status)
{
    (void)status; /* the next read fails as well */
    free(w);
}

/* Writes output that TLS generates itself (handshake, alerts, key updates), without a callback. */
static int write_own_output(struct transport *t)
{
    struct transport_write *w;
    int r;

    if (!tls_session_has_output(t->session)) {
        return 0;
    }
    if (uv_stream_get_write_queue_size((uv_stream_t *)&t->tcp) > UNSENT_MAX) {
        return ERR_LIMIT;
    }
    w = malloc(sizeof *w);
    if (w == nullptr) {
        return ERR_NOMEM;
    }
    *w = (struct transport_write){ .written = free_write };
    r = write_output(t, w);
    if (r != 0) {
        free(w);
    }
    return r;
}

/* ---- Receiving */

static void get_buffer(uv_handle_t *handle, size_t, uv_buf_t *buf)
{
    struct transport *t = handle->data;
    uint8_t *at = nullptr;
    size_t n = 0;

    if (t->session != nullptr) {
        *buf = uv_buf_init((char *)tls_read_buffer(t->tls), TLS_READ_BUFFER_SIZE);
    } else if (t->owner.get_buffer(t->owner.data, &at, &n) == 0) {
        *buf = uv_buf_init((char *)at, (unsigned)n);
    } else {
        *buf = uv_buf_init(nullptr, 0); /* on_read() gets UV_ENOBUFS */
    }
}

/* Records that the handshake is complete, and tells the owner if this node has dialled. */
static void become_ready(struct transport *t)
{
    t->is_ready = true;
    if (t->is_dialler) {
        t->owner.ready(t->owner.data);
    }
}

/* Decrypts one piece into the owner's buffer. Returns 0 and its length, ERR_NOMEM or a
 * tls_outcome. */
static int decrypt_some(struct transport *t, struct bytes *ciphertext, size_t *ret_n)
{
    uint8_t *at = nullptr;
    size_t capacity = 0;
    int r = t->owner.get_buffer(t->owner.data, &at, &capacity);

    if (r != 0) {
        return r;
    }
    r = tls_session_read(t->session, ciphertext, at, capacity, ret_n);
    if (r != 0) {
        return r;
    }
    if (!t->is_ready && tls_session_is_ready(t->session)) {
        become_ready(t);
    }
    return 0;
}

static void receive_ciphertext(struct transport *t, struct bytes ciphertext)
{
    size_t n = 1;
    int r = 0;

    while (r == 0 && n > 0 && !t->is_closing) {
        n = 0;
        r = decrypt_some(t, &ciphertext, &n);
        if (r == 0 && n > 0 && !t->is_closing) {
            t->owner.arrived(t->owner.data, n);
        }
    }
    if (t->is_closing) {
        return;
    }
    if (write_own_output(t) != 0 || r < 0) {
        r = TLS_ENDED;
    }
    if (r != 0) {
        t->owner.ended(t->owner.data, r);
    }
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
    struct transport *t = stream->data;

    if (n < 0) {
        t->owner.ended(t->owner.data, 0);
    } else if (n > 0 && t->session != nullptr) {
        receive_ciphertext(t, bytes_of(buf->base, (size_t)n));
    } else if (n > 0) {
        t->owner.arrived(t->owner.data, (size_t)n);
    }
}

int transport_begin(struct transport *t, bool is_dialler)
{
    t->is_dialler = is_dialler;
    if (t->tls != nullptr && tls_session_new(&t->session, t->tls, t->node) != 0) {
        return ERR_NOMEM;
    }
    if (prepare(&t->tcp) != 0 || uv_read_start((uv_stream_t *)&t->tcp, get_buffer, on_read) != 0) {
        return ERR_IO;
    }
    if (t->session == nullptr) {
        become_ready(t);
        return 0;
    }
    if (!is_dialler) {
        return 0;
    }
    return tls_session_begin(t->session) == 0 && write_own_output(t) == 0 ? 0 : ERR_IO;
}

/* ---- State */

bool transport_is_ready(const struct transport *t)
{
    return t->is_ready;
}

uint32_t transport_node(const struct transport *t)
{
    return t->session == nullptr ? 0 : tls_session_node(t->session);
}

const char *transport_reason(const struct transport *t)
{
    return t->session == nullptr ? "" : tls_session_reason(t->session);
}

int transport_check(struct transport *t)
{
    return t->session == nullptr ? 0 : tls_session_check(t->session);
}

bool transport_is_outdated(const struct transport *t)
{
    return t->session != nullptr && tls_session_is_outdated(t->session);
}

bool transport_has_expired(const struct transport *t)
{
    return t->session != nullptr && tls_session_has_expired(t->session);
}

bool transport_is_foreign(const struct transport *t)
{
    return t->session != nullptr && tls_session_is_foreign(t->session);
}

bool transport_lacks_settings(const struct transport *t)
{
    return t->session != nullptr && tls_session_lacks_settings(t->session);
}

bool transport_is_locked_out(const struct transport *t)
{
    return t->session != nullptr && tls_session_is_locked_out(t->session);
}

const struct x509_st *transport_guest(const struct transport *t)
{
    return t->session == nullptr ? nullptr : tls_session_guest(t->session);
}

bool transport_health(const struct transport *t, struct transport_health *ret_health)
{
    struct tcp_info info = {};
    socklen_t n = sizeof info;
    uv_os_fd_t fd;

    if (uv_fileno((const uv_handle_t *)&t->tcp, &fd) != 0 ||
        getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &n) != 0) {
        return false;
    }
    *ret_health = (struct transport_health){
        .quiet_ms = info.tcpi_last_ack_recv < info.tcpi_last_data_recv ? info.tcpi_last_ack_recv
                                                                       : info.tcpi_last_data_recv,
        .n_retransmits = info.tcpi_retransmits,
    };
    return true;
}

bool transport_peer(const struct transport *t, struct sockaddr_storage *ret_peer)
{
    *ret_peer = t->peer;
    return t->peer.ss_family != AF_UNSPEC;
}

char *transport_peer_address(const struct transport *t, char *out, size_t size)
{
    struct sockaddr_storage a = {};
    char host[INET6_ADDRSTRLEN] = "?";
    bool is_v6 = transport_peer(t, &a) && a.ss_family == AF_INET6;

    if (a.ss_family != AF_UNSPEC) {
        (void)uv_ip_name((const struct sockaddr *)&a, host, sizeof host);
    }
    (void)snprintf(
        out,
        size,
        is_v6 ? "[%s]:%u" : "%s:%u",
        host,
        ntohs(
            is_v6 ? ((struct sockaddr_in6 *)&a)->sin6_port : ((struct sockaddr_in *)&a)->sin_port));
    return out;
}

/* ---- Closing */

static void on_closed(uv_handle_t *handle)
{
    struct transport *t = handle->data;

    t->closed(t->owner.data);
}

void transport_close(struct transport *t, void (*closed)(void *data))
{
    require(!t->is_closing);
    t->is_closing = true;
    t->closed = closed;
    uv_close((uv_handle_t *)&t->tcp, on_closed);
}

void transport_deinit(struct transport *t)
{
    t->session = tls_session_free(t->session);
}
