#ifndef REPLICATION_CLOCK_H
#define REPLICATION_CLOCK_H

#include "base/instant.h"

/*
 * Clock - cluster time, by which leases run (docs/internals/PROTOCOL.md, Cluster time)
 *
 * It may run slow, which returns addresses late, but never fast, which would give away an address
 * in use. So only the leader's steady clock advances it, from the last applied entry on.
 *
 * A node that promises something without the log must know how late it may be. It cannot estimate
 * that, because its machine may have stood still. Its own commands tell: when it proposed one,
 * cluster time was no later than in the entry that brought it back.
 * Pure: every time is an argument.
 */
struct cluster_clock {
    struct instant base;       /* cluster time of the last applied entry */
    struct instant base_at;    /* steady time of its application */
    struct instant stamped;    /* the last time stamped into an entry of this term; 0: none */
    struct instant stamped_at; /* steady time of that stamp */
    bool has_own;              /* a command of this node has come back since it started */
    struct instant latest;     /* cluster time at `latest_at`, at most */
    struct instant latest_at;
    struct instant since;  /* this node may not know of renewals before */
    struct instant own_at; /* steady time when the last own command came back */
};

/* Notes that an entry of @cluster_time was applied at @steady. */
void clock_set(struct cluster_clock *c, struct instant cluster_time, struct instant steady);

/* Estimates cluster time: the last entry's, and the steady time since. A leader counts from when
 * it wrote an entry, not from when a majority had it: else it would stand still under load. */
struct instant clock_estimate(const struct cluster_clock *c, struct instant steady);

/* Returns the time for a leader's next entry. The first of a term is later than all before it: a
 * message that came during the election must be older than this entry. */
struct instant clock_next_stamp(const struct cluster_clock *c, struct instant steady);

/* Notes that this leader has put @t into an entry at @steady. */
void clock_stamped(struct cluster_clock *c, struct instant t, struct instant steady);

/* Forgets what this node stamped in the last term: nobody may have got it. */
void clock_forget_stamps(struct cluster_clock *c);

/* Notes that a command, first sent at steady time @sent, came back at @now in an entry of @t. */
void clock_note_own(
    struct cluster_clock *c, struct instant t, struct instant sent, struct instant now);

/* Notes that another node says it is @t. So a node that has stood still learns that it is late. */
void clock_note_other(struct cluster_clock *c, struct instant t, struct instant steady);

/* Returns the latest that cluster time can be at @steady; only with `has_own`. */
struct instant clock_latest(const struct cluster_clock *c, struct instant steady);

#endif
