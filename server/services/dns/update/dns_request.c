#include "server/services/dns/update/dns_request.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/own.h"

constexpr int DATAGRAM_MAX = 512; /* without EDNS (RFC 1035 4.2.1) */
constexpr int LENGTH_SIZE = 2;    /* the length prefix over TCP */
constexpr int READS_MAX = 16;     /* datagrams per call, so that a flood delays no other request */

static const int64_t send_at_ms[] = { 0, 1000, 3000 };

static void close_socket(struct dns_request *e)
{
    if (e->fd >= 0) {
        (void)close(e->fd);
    }
    e->fd = -1;
}

static void finish(struct dns_request *e)
{
    e->answer.may_come_late |= e->n_sent + (e->n_written > 0) > 1;
    e->is_over = true;
    close_socket(e);
    e->packet = ddns_packet_free(e->packet);
    free(e->stream);
    e->stream = nullptr;
}

void dns_request_end(struct dns_request *e, enum ddns_result result)
{
    e->answer = (struct ddns_answer){
        .result = result,
        .may_come_late = result != DDNS_UNREACHABLE || e->n_written > 0,
    };
    finish(e);
}

int dns_request_connect(const struct ddns_server *server, int type)
{
    const struct ip *a = &server->address;
    struct sockaddr_in v4 = { .sin_family = AF_INET, .sin_port = htons(server->port) };
    struct sockaddr_in6 v6 = { .sin6_family = AF_INET6, .sin6_port = v4.sin_port };
    bool is_v4 = a->n == sizeof v4.sin_addr;
    const void *to = is_v4 ? (const void *)&v4 : (const void *)&v6;
    const int fd = socket(is_v4 ? AF_INET : AF_INET6, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    memcpy(&v4.sin_addr, a->at, sizeof v4.sin_addr);
    memcpy(&v6.sin6_addr, a->at, sizeof v6.sin6_addr);
    if (fd >= 0 && connect(fd, (const struct sockaddr *)to, is_v4 ? sizeof v4 : sizeof v6) != 0 &&
        errno != EINPROGRESS) {
        (void)close(fd);
        return -1;
    }
    return fd;
}

static bool open_socket(struct dns_request *e, int type)
{
    close_socket(e);
    e->fd = dns_request_connect(&e->server, type);
    if (e->fd < 0) {
        dns_request_end(e, DDNS_UNREACHABLE);
    }
    return !e->is_over;
}

static void begin_stream(struct dns_request *e, struct instant now)
{
    e->began = now;
    e->stream = malloc(LENGTH_SIZE + DDNS_ANSWER_MAX);
    if (e->stream == nullptr) {
        dns_request_end(e, DDNS_UNREACHABLE);
    } else {
        (void)open_socket(e, SOCK_STREAM);
    }
}

static bool is_passing(int error)
{
    return error == EAGAIN || error == EINTR || error == ENOBUFS;
}

static void send_datagram(struct dns_request *e)
{
    struct bytes b = ddns_packet_bytes(e->packet);

    e->n_sent++;
    if (send(e->fd, b.at, b.n, 0) < 0 && !is_passing(errno)) {
        dns_request_end(e, DDNS_UNREACHABLE);
    }
}

static void read_datagrams(struct dns_request *e, struct instant now)
{
    uint8_t buffer[4096];

    for (unsigned i = 0; i < READS_MAX && !e->is_over && e->stream == nullptr; i++) {
        ssize_t n = recv(e->fd, buffer, sizeof buffer, 0);

        if (n < 0) {
            if (!is_passing(errno)) {
                dns_request_end(e, DDNS_UNREACHABLE);
            }
            return;
        }

        enum ddns_verdict r =
            ddns_read_response(e->packet, bytes_of(buffer, (size_t)n), &e->answer);

        if (r == DDNS_IS_ANSWER) {
            finish(e);
        } else if (r == DDNS_IS_TRUNCATED) {
            e->answer.result = DDNS_TIMEOUT;
            begin_stream(e, now);
        }
    }
}

static bool is_writing(const struct dns_request *e)
{
    return e->stream != nullptr && e->n_written < LENGTH_SIZE + ddns_packet_bytes(e->packet).n;
}

static void write_stream(struct dns_request *e)
{
    struct bytes b = ddns_packet_bytes(e->packet);

    e->stream[0] = (uint8_t)(b.n >> 8);
    e->stream[1] = (uint8_t)b.n;
    memcpy(e->stream + LENGTH_SIZE, b.at, b.n);

    ssize_t n =
        send(e->fd, e->stream + e->n_written, LENGTH_SIZE + b.n - e->n_written, MSG_NOSIGNAL);

    if (n >= 0) {
        e->n_written += (size_t)n;
    } else if (!is_passing(errno)) {
        dns_request_end(e, DDNS_UNREACHABLE);
    }
}

static void read_stream(struct dns_request *e)
{
    ssize_t n = recv(e->fd, e->stream + e->n_read, LENGTH_SIZE + DDNS_ANSWER_MAX - e->n_read, 0);

    if (n <= 0) {
        if (n == 0 || !is_passing(errno)) {
            dns_request_end(e, e->n_read == 0 ? DDNS_UNREACHABLE : DDNS_NONSENSE);
        }
        return;
    }
    e->n_read += (size_t)n;

    size_t length = (size_t)e->stream[0] << 8 | e->stream[1];

    if (e->n_read < LENGTH_SIZE + length) {
        return;
    }
    if (ddns_read_response(e->packet, bytes_of(e->stream + LENGTH_SIZE, length), &e->answer) ==
        DDNS_IS_ANSWER) {
        finish(e);
    } else {
        dns_request_end(e, e->answer.result);
    }
}

void dns_request_begin(
    struct dns_request *e,
    const struct ddns_server *server,
    const struct ddns_message *m,
    const struct tsig_key *key,
    struct instant now)
{
    uint16_t id = 0;

    *e = (struct dns_request){
        .answer.result = DDNS_TIMEOUT, .server = *server, .fd = -1, .began = now
    };
    if (getrandom(&id, sizeof id, 0) != (ssize_t)sizeof id ||
        ddns_packet_new(&e->packet, m, key, id) != 0) {
        dns_request_end(e, key == nullptr ? DDNS_UNREACHABLE : DDNS_NOKEY);
    } else if (ddns_packet_bytes(e->packet).n > DATAGRAM_MAX) {
        begin_stream(e, now);
    } else if (open_socket(e, SOCK_DGRAM)) {
        send_datagram(e);
    }
}

struct pollfd dns_request_pollfd(const struct dns_request *e)
{
    return (struct pollfd){ .fd = e->fd, .events = is_writing(e) ? POLLOUT : POLLIN };
}

void dns_request_process(struct dns_request *e, short events, bool may_send, struct instant now)
{
    if (events != 0 && !e->is_over) {
        if (e->stream == nullptr) {
            read_datagrams(e, now);
        } else if (!is_writing(e)) {
            read_stream(e);
        } else if (may_send) {
            write_stream(e);
        } else {
            dns_request_end(e, DDNS_TIMEOUT);
        }
    }

    int64_t passed_ms = now.ms - e->began.ms;

    if (e->is_over) {
        return;
    }
    if (passed_ms >= DNS_REQUEST_MS) {
        dns_request_end(e, e->answer.result); /* TIMEOUT, or the result of an invalid response */
    } else if (
        may_send && e->stream == nullptr && e->n_sent < ARRAY_LENGTH(send_at_ms) &&
        passed_ms >= send_at_ms[e->n_sent]) {
        send_datagram(e);
    }
}
