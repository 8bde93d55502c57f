#ifndef LEASEQUERY_BINDINGS_H
#define LEASEQUERY_BINDINGS_H

#include "proto/dhcp6/query.h"
#include "server/leasequery/view.h"

/*
 * Bindings - the leases that a query asks for, and the option that tells a client's
 *
 * One option has what one client holds on one link (RFC 5007, 4.1.2.2). A link is a network of the
 * settings in force. Pure.
 */
enum { BINDINGS_SIZE_MAX = 8192 }; /* of a message; it has room for all leases of a client */

bool bindings_may_ask(const struct query_view *v, struct ip6 requestor);

/* Returns whether @q names this cluster, also by a former DUID, or no server. */
bool bindings_is_for_us(const struct query_view *v, const struct query6 *q);

/* Returns whether the settings have the link or the address that @q names. */
bool bindings_is_configured(const struct query_view *v, const struct query6 *q);

/* Returns a link-address by which a query finds the network of @l. */
struct ip6 bindings_link(const struct query_view *v, const struct lease6 *l);

/* Returns the cluster time until which the client may use @l, if that is bound or revoked. */
struct instant bindings_end(const struct query_view *v, const struct lease6 *l);

/* Returns whether a client may use @l now. */
bool bindings_is_valid(const struct query_view *v, const struct lease6 *l);

/* Returns whether @l is on the link that @q names; any is, if it names none. */
bool bindings_is_on_link(
    const struct query_view *v, const struct query6 *q, const struct lease6 *l);

/* Returns whether @q asks for @l, whatever its state and its times. */
bool bindings_is_subject(
    const struct query_view *v, const struct query6 *q, const struct lease6 *l);

/* Returns whether @l is valid, a subject of @q, and last renewed between its times. */
bool bindings_match(const struct query_view *v, const struct query6 *q, const struct lease6 *l);

/*
 * Finds the oldest match of the client and link of @of, which stands for them all in a walk: a new
 * lease does not change it. Adds the rows that it has read to *@work. False: there is none.
 */
bool bindings_oldest(
    const struct query_view *v,
    const struct query6 *q,
    const struct lease6 *of,
    struct lease6 *ret_oldest,
    size_t *work);

/*
 * Writes the option for the client and link of @first, which comes first in it, with lifetimes of 0
 * if it is not valid. All times count from @base, a cluster time. Leaves out the leases that @out
 * has no room for.
 */
void bindings_put(
    struct writer *out,
    const struct query_view *v,
    const struct query6 *q,
    const struct lease6 *first,
    struct instant base);

/* Writes OPTION_LQ_BASE_TIME for the cluster time @base, if @q wants it. */
void bindings_put_base_time(
    struct writer *out, const struct query_view *v, const struct query6 *q, struct instant base);

#endif
