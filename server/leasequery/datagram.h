#ifndef LEASEQUERY_DATAGRAM_H
#define LEASEQUERY_DATAGRAM_H

#include "proto/dhcp6/reply.h"
#include "server/leasequery/counters.h"
#include "server/leasequery/view.h"

/* Datagram - the answer to a LEASEQUERY that came by UDP (RFC 5007). Pure. */

/* Returns whether the answer to @m goes by rows, which a quorum must confirm first. */
bool datagram_needs_rows(const struct query_view *v, const struct message6 *m, struct ip6 source);

/* Lends the answer to @m from @buffer, in the envelopes of @m; empty: there is none. */
struct bytes datagram_answer(
    const struct query_view *v,
    const struct message6 *m,
    struct ip6 source,
    uint8_t buffer[REPLY6_SIZE_MAX],
    struct query_counters *counters);

#endif
