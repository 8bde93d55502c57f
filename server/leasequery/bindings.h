#ifndef LEASEQUERY_BINDINGS_H
#define LEASEQUERY_BINDINGS_H

#include "proto/dhcp6/query.h"
#include "server/leasequery/view.h"

/*
 * Bindings - the leases that a query asks for, and the option that tells a client's
 *
 * One option has what one client holds in one network (RFC 5007, 4.1.2.2). Pure.
 */
enum { BINDINGS_SIZE_MAX = 8192 }; /* of a message; it has room for all leases of a client */

/* A query, with the network that it names. Survives new settings. */
struct selection {
    struct query6 query;
    size_t n_network; /* 0: any */
    uint8_t network[NETWORK_NAME_MAX];
};

bool bindings_may_ask(const struct query_view *v, struct ip6 requestor);

/* Returns whether @q names this cluster, also by a former DUID, or no server. */
bool bindings_is_for_us(const struct query_view *v, const struct query6 *q);

/* Returns the status of the answer. With Success, *@ret_selection borrows what @q does. */
enum status6 bindings_select(
    const struct query_view *v, const struct query6 *q, struct selection *ret_selection);

/* Returns whether a client may use @l now. */
bool bindings_is_valid(const struct lease6 *l, struct instant now);

/* Returns whether @l is valid, and one of those that @s asks for. */
bool bindings_match(const struct query_view *v, const struct selection *s, const struct lease6 *l);

/*
 * Finds the oldest match of the client and network of @of, which stands for them all in a walk: a
 * new lease does not change it. Adds the rows that it has read to *@work. False: there is none.
 */
bool bindings_oldest(
    const struct query_view *v,
    const struct selection *s,
    const struct lease6 *of,
    struct lease6 *ret_oldest,
    size_t *work);

/*
 * Writes the option for the client and network of @first, which comes first in it, with lifetimes
 * of 0 if it is not valid. Leaves out the leases that @out has no room for.
 */
void bindings_put(
    struct writer *out,
    const struct query_view *v,
    const struct query6 *q,
    const struct lease6 *first,
    struct instant base_time);

#endif
