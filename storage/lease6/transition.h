#ifndef STORAGE_LEASE6_TRANSITION_H
#define STORAGE_LEASE6_TRANSITION_H

#include "storage/lease6/judge.h"

/*
 * Transition6 - makes the next row of a prefix from the one before and a command. Pure.
 *
 * The states are those of storage/lease/transition.c. A new row borrows from the old one and from
 * the command, and has the `id` of the old one, or 0.
 */

/* The entry that changes a row. */
struct change6 {
    struct instant now;
    uint32_t node; /* the command's origin */
};

/* Makes the row for which judge6_bind() or judge6_import() has said DONE in @v. */
struct lease6 transition6_bind(
    const struct verdict6 *v,
    const struct bind6_command *c,
    const struct bind6_item *item,
    struct change6 by);
struct lease6 transition6_import(
    const struct verdict6 *v, const struct import_lease6_command *c, struct change6 by);

/* Ends the lease or the quarantine of @old in @state. A hold that was over stays as it was. */
struct lease6 transition6_end(const struct lease6 *old, enum lease_state state, struct instant now);

/* What a client says of one of its leases in a RELEASE or a DECLINE. */
struct word6 {
    const struct client6 *client;
    const struct named_lease6 *item;
    struct instant received_at;
};

/*
 * Judges such a word, and lends the row when there is one. UNKNOWN: the IA has no such lease.
 * STALE: it was renewed after the message came, or the message is from another card.
 */
enum outcome transition6_may_end(
    const struct ground6 *g, const struct word6 *word, struct lease6 *ret_old);

/*
 * Judges a DECLINE likewise, and makes the row in quarantine. UNKNOWN also for a prefix. LIMITED:
 * the DUID has as many addresses in quarantine as the network allows.
 */
enum outcome transition6_decline(
    const struct ground6 *g,
    const struct word6 *word,
    struct lease6 *ret_old,
    struct lease6 *ret_new);

/* As transition_revoke(). @old may be NULL. */
enum outcome transition6_revoke(
    const struct lease6 *old,
    const struct revoke_lease6_command *c,
    struct instant now,
    struct lease6 *ret_new);

#endif
