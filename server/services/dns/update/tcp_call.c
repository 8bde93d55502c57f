#include "server/services/dns/update/tcp_call.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/monotonic.h"
#include "base/reader.h"
#include "base/writer.h"
#include "server/services/dns/update/dns_request.h"

struct call {
    int fd;
    int64_t until_ms;
};

static bool wait_for(const struct call *c, short events)
{
    struct pollfd fd = { .fd = c->fd, .events = events };
    const int64_t left_ms = c->until_ms - monotonic_ms();

    return left_ms > 0 && poll(&fd, 1, (int)left_ms) != 0;
}

static bool send_all(const struct call *c, struct bytes b, int flags)
{
    while (b.n > 0 && wait_for(c, POLLOUT)) {
        const ssize_t n = send(c->fd, b.at, b.n, flags | MSG_NOSIGNAL);

        if (n < 0 && errno != EAGAIN) {
            return false;
        }
        b = bytes_slice(b, n < 0 ? 0 : (size_t)n, SIZE_MAX);
    }
    return b.n == 0;
}

static bool receive_all(const struct call *c, uint8_t *at, size_t size)
{
    size_t n_read = 0;

    while (n_read < size && wait_for(c, POLLIN)) {
        const ssize_t n = recv(c->fd, at + n_read, size - n_read, 0);

        if (n == 0 || (n < 0 && errno != EAGAIN)) {
            return false;
        }
        n_read += n < 0 ? 0 : (size_t)n;
    }
    return n_read == size;
}

static bool converse(
    const struct call *c, size_t length_size, struct bytes request, uint8_t *response, size_t *n)
{
    uint8_t sent[sizeof(uint32_t)], got[sizeof sent] = {};
    const size_t from = sizeof sent - length_size;
    struct writer w = writer_of(sent, sizeof sent);
    struct reader r = reader_of(bytes_of(got, sizeof got));

    writer_u32(&w, (uint32_t)request.n);
    if (!send_all(c, bytes_of(sent + from, length_size), MSG_MORE) || !send_all(c, request, 0) ||
        !receive_all(c, got + from, length_size)) {
        return false;
    }
    *n = reader_u32(&r);
    return *n > 0 && *n <= TCP_CALL_MAX && receive_all(c, response, *n);
}

bool tcp_call(
    const struct ddns_server *server,
    size_t length_size,
    struct bytes request,
    uint8_t response[TCP_CALL_MAX],
    size_t *ret_n)
{
    const struct call c = { dns_request_connect(server, SOCK_STREAM),
                            monotonic_ms() + DNS_REQUEST_MS };

    if (c.fd < 0) {
        return false;
    }

    const bool is_answered = converse(&c, length_size, request, response, ret_n);

    (void)close(c.fd);
    return is_answered;
}
