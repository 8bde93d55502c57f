#ifndef LEASEQUERY_ANSWER4_H
#define LEASEQUERY_ANSWER4_H

#include "proto/dhcp/query.h"
#include "server/dhcp/leasequery/view.h"

/* Matches IPv4 leases against a DHCPLEASEQUERY, and builds the reply (RFC 4388, RFC 6148). Pure. */

/* The addresses whose leases have matched a query, the one that was renewed last first. */
struct matches4 {
    unsigned n;
    struct instant newest;
    struct ip4 at[QUERY4_ADDRESSES_MAX];
};

/* The requestor is giaddr, since the reply goes nowhere else. */
bool answer4_is_allowed(const struct query_view *v, const struct query4 *q);

/* Fills in @m if the table has an index for the key of @q. Otherwise returns false, and every row
 * must be given to answer4_consider(). */
bool answer4_look_up(const struct query_view *v, const struct query4 *q, struct matches4 *m);

/* Returns the remote ID of @l, which may be empty. */
struct bytes answer4_remote_id(const struct lease *l);

/* Adds @l, which has @remote_id, to @m if it has the key of @q and a client may be using it. */
void answer4_consider(
    const struct query_view *v,
    const struct query4 *q,
    const struct lease *l,
    struct bytes remote_id,
    struct matches4 *m);

/* Builds the reply in @buffer from those leases of @m that still match, and returns it. */
struct bytes answer4_build(
    const struct query_view *v,
    const struct query4 *q,
    const struct matches4 *m,
    struct ip4 server_id,
    uint8_t buffer[QUERY4_REPLY_MAX]);

#endif
