#ifndef SERVER_DNS_UPDATE_DNS_REQUEST_H
#define SERVER_DNS_UPDATE_DNS_REQUEST_H

#include <poll.h>

#include "base/instant.h"
#include "server/services/dns/update/ddns_target.h"

/*
 * One DNS query or UPDATE in flight to a server, with retransmission and timeout. Non-blocking.
 *
 * Each request has its own connected socket, so a spoofer must guess the port as well as the id,
 * and an ICMP error ends the request at once. It is sent over UDP, repeated after 1 s and 2 s more,
 * and moves to TCP if the message or its response is too long. Times are monotonic.
 */
constexpr int DNS_REQUEST_MS = 5000;

struct dns_request {
    bool is_over; /* then `answer` has the result, and nothing needs releasing */
    struct ddns_answer answer;

    struct ddns_server server;
    struct ddns_packet *packet;
    int fd;
    struct instant began;
    unsigned n_sent; /* datagrams sent */
    uint8_t *stream; /* the TCP buffer; nullptr while on UDP */
    size_t n_written, n_read;
};

/* Sends @m, which is borrowed until the request is over, signed with @key unless that is nullptr.
 * The request may be over at once. */
void dns_request_begin(
    struct dns_request *e,
    const struct ddns_server *server,
    const struct ddns_message *m,
    const struct tsig_key *key,
    struct instant now);

/* Returns what to poll() for. Call dns_request_process() then, and ten times a second anyway. */
struct pollfd dns_request_pollfd(const struct dns_request *e);

/* Handles the poll() result @events, and the timers. Without @may_send it sends nothing. */
void dns_request_process(struct dns_request *e, short events, bool may_send, struct instant now);

/* Ends the request without a response, with the given result. */
void dns_request_end(struct dns_request *e, enum ddns_result result);

/* Returns a non-blocking socket of @type that has begun to connect to @server, or -1. */
int dns_request_connect(const struct ddns_server *server, int type);

#endif
