#ifndef SIM_CHECK6_H
#define SIM_CHECK6_H

#include "sim/client6.h"
#include "storage/store.h"
#include "support/packet6.h"

/*
 * Check6 - the invariants of the leases of IPv6, after every entry of the log
 *
 *   1  no two leases that are held overlap, whatever their lengths; nor do two that clients use
 *   2  an IA has one lease in a subnet, and one prefix, but for one that it is giving up
 *   3  what is reserved is its client's
 *   4  a promise never shrinks and never exceeds its hold
 *   the one rule: each lifetime in a REPLY ends within a hold that is on a majority of disks
 *   what a client uses is held for it, and it is not refused what it has had since before it asked
 * Invariant 5, equal rows, is that of IPv4: both are under one digest.
 */
void check6_begin(struct world *w);
bool check6_is_on(void);

/* Forgets the log: a new cluster begins with the rows of @s. */
void check6_restored(const struct store *s);

/* @s is the first to have applied the entry @index. */
void check6_entry(const struct store *s, uint64_t index);

/* Returns the feature level in force at the last entry. */
unsigned check6_level(void);

/* True when @m promises nothing, counted from @told_at, that a majority has not stored. */
bool check6_is_covered(const struct message6 *m, int64_t told_at);

/* A client that waits for it reads @told in a REPLY; and then it believes @b. */
void check6_told(
    const struct sim_client6 *c,
    const struct client6_ia *ia,
    const struct told6 *told,
    const struct client6_reply *r);
void check6_belief(
    const struct sim_client6 *c, const struct client6_ia *ia, const struct belief6 *b);

/* A client hears from @node whether its addresses are of its link. */
void check6_confirmed(const struct sim_client6 *c, bool is_on_link, unsigned node);

/* The faults are long over: no client waits. In the end every node has what the clients believe. */
void check6_waiting(void);
void check6_settled(void);

#endif
