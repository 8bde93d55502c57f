#ifndef STORAGE_STATE_WALL_H
#define STORAGE_STATE_WALL_H

#include "base/instant.h"

/*
 * Wall - what people read for cluster time, and what an outage took from it
 *
 * Cluster time never jumps, so that no hold ends early. It stands still while no node runs, and
 * ignores clocks that are put right. So the log says from time to time what people read: an offset
 * to cluster time, for the period that begins with it. A period that clocks with a time server
 * began also tells how long the outage before it was: older leases have run on meanwhile. Pure,
 * and equal on all nodes.
 */
enum { WALL_PERIODS_MAX = 1024 };

struct wall_period {
    struct instant since;    /* cluster time; it ends where the next one begins */
    int64_t offset_ms;       /* of wall time */
    struct instant right_at; /* cluster time when a time server last confirmed it; 0: never */
    int64_t passed_ms;       /* for all leases that were renewed before `through` */
    struct instant through;
};

struct wall {
    unsigned n; /* 0: people read cluster time itself */
    struct wall_period at[WALL_PERIODS_MAX];
};

int64_t wall_offset(const struct wall *w); /* in force */

/* Convert cluster time to what people read, and back; never stays never. */
struct instant wall_of(const struct wall *w, struct instant t);
struct instant wall_to_cluster(const struct wall *w, struct instant wall);

/* Returns how much sooner a lease ends that was renewed at @renewed_at. */
int64_t wall_passed(const struct wall *w, struct instant renewed_at);

/*
 * Also counts a step of the wall clock that no time server has confirmed yet. It becomes an outage
 * when one does.
 */
int64_t wall_passed_at_most(const struct wall *w, struct instant renewed_at);

/* Returns the last period that a time server has confirmed, or NULL. */
const struct wall_period *wall_last_right(const struct wall *w);

#endif
