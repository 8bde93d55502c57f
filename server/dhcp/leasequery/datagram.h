#ifndef LEASEQUERY_DATAGRAM_H
#define LEASEQUERY_DATAGRAM_H

#include "proto/dhcp6/reply.h"
#include "server/dhcp/leasequery/counters.h"
#include "server/dhcp/leasequery/view.h"

/* Builds the LEASEQUERY-REPLY to a LEASEQUERY received over UDP (RFC 5007). Pure. */

/* Returns whether the reply to @m depends on the lease table, which a quorum read must confirm
 * first. */
bool datagram_needs_rows(const struct query_view *v, const struct message6 *m, struct ip6 source);

/* Builds the reply to @m in @buffer, wrapped in Relay-reply messages if @m was relayed. Returns it;
 * empty: no reply. */
struct bytes datagram_answer(
    const struct query_view *v,
    const struct message6 *m,
    struct ip6 source,
    uint8_t buffer[REPLY6_SIZE_MAX],
    struct query_counters *counters);

#endif
