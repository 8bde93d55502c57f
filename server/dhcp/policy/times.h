#ifndef SERVER_POLICY_TIMES_H
#define SERVER_POLICY_TIMES_H

#include "proto/settings.h"

/* Computes lease times: the lease time, T1 and T2 (RFC 2131 3.3, 4.4.5), and the hold, which is the
 * longer time for which the address is withheld from other clients. Pure. */

/* Returns the lease time for a client that requests @wanted, limited to min and max. With @wanted 0
 * (no option 51) it returns the default, even if the client already has a lease. */
struct seconds times_lease(const struct lease_times *times, struct seconds wanted);

/*
 * Returns the times for a lease of @address: those of its pool or else of @subnet, overridden by
 * the client's @classes, of which the first that sets a time wins. If that breaks min <= default <=
 * max, the class's value stays and the others are adjusted.
 */
struct lease_times times_with_classes(
    const struct subnet *subnet,
    struct ip4 address,
    const struct settings *settings,
    const struct class_set *classes);

/* Returns how long the cluster holds an address leased for @lease: that plus the headroom. */
struct seconds times_hold(const struct lease_times *times, struct seconds lease);

/* The renewal and rebinding times of a lease. */
struct times_renewal {
    struct seconds t1, t2;
};

/*
 * Returns T1 and T2 of @lease, with jitter so that clients that started together do not renew
 * together. The jitter depends only on client and address, so all nodes agree. A configured time
 * beyond the end of this lease, as when the lease is shortened, is replaced by the default
 * fraction. Both are 0 for an infinite lease, and for one too short to divide.
 */
struct times_renewal times_renewal(
    const struct lease_times *times, struct seconds lease, struct bytes client, struct ip4 address);

/* Returns @outer overridden by the client's @classes, like times_with_classes(). */
struct times6 times6_with_classes(
    const struct times6 *outer, const struct settings *settings, const struct class_set *classes);

struct lifetimes6 {
    struct seconds preferred, valid;
    struct seconds t1, t2; /* as if this were the client's only lease */
};

/* Derives the preferred lifetime, T1 and T2 from the @valid lifetime. A configured time that
 * exceeds its upper bound is replaced by the default fraction (RFC 9915 21.4). */
struct lifetimes6 times6_of(const struct times6 *times, struct seconds valid);

/* Returns T1 and T2 made a little earlier by a jitter that depends only on @duid. */
struct times_renewal times6_spread(struct times_renewal renewal, struct bytes duid);

#endif
