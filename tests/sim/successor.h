#ifndef SIM_SUCCESSOR_H
#define SIM_SUCCESSOR_H

#include "sim/world.h"
#include "storage/store.h"

/*
 * The scenario of `leasehold recover`: one node misses a part of the log, all nodes fail, and that
 * node replaces the cluster. The old nodes return in any order, are fenced, and rejoin; or one of
 * them is recovered in turn, by a clock that may be behind. The operator chooses it over an earlier
 * survivor, which stands back until he takes it in. Every other recovery is for now. An old node
 * may have lost its database, or was only paused with its clocks, and any node may restart after
 * the rejoin. After some recoveries, the whole site loses power, and the old nodes may have a
 * quorum of their own before the survivor has booted.
 *
 * The operator keeps their word: an old node is off or isolated, or reaches the survivor within
 * two seconds of its return. Clients keep the leases that the new cluster lacks, so the usual check
 * that no two of them use one address tests the probes.
 */
void successor_begin(struct world *w);
void successor_report(void);

/* Checks that no lease that the survivor knew expires while its client uses it. */
void successor_check_entry(const struct store *s);

/* Returns whether a node that does not get the present entries may be recovered later. */
bool successor_may_miss_entries(void);

#endif
