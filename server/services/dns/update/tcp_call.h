#ifndef SERVER_DNS_UPDATE_TCP_CALL_H
#define SERVER_DNS_UPDATE_TCP_CALL_H

#include "server/services/dns/update/ddns_target.h"

/* One request and its response over a new TCP connection, each after its length, as DNS and
 * Kerberos send them. It blocks, so only the thread of a handshake may use it. */
constexpr int TCP_CALL_MAX = UINT16_MAX;

/* The length has @length_size octets, at most 4. Returns false if no whole response has come within
 * DNS_REQUEST_MS. */
[[nodiscard]] bool tcp_call(
    const struct ddns_server *server,
    size_t length_size,
    struct bytes request,
    uint8_t response[TCP_CALL_MAX],
    size_t *ret_n);

#endif
