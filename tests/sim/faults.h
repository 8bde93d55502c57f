#ifndef SIM_FAULTS_H
#define SIM_FAULTS_H

#include "sim/world.h"

/*
 * Faults - what goes wrong, at random moments
 *
 * Kills with loss of volatile state, lost or damaged databases, links cut in one or both
 * directions, cables pulled, bad moments of the network, nodes that are stopped and go on, one wall
 * clock that is wrong, all nodes killed at once, disks that stall, fail or are full. Each one ends
 * after a while.
 */
void faults_begin(struct world *w);

/* No new faults, everything mended, every node up. */
void faults_end(struct world *w);

/* When the last one is over: a node that is stopped goes on by itself. What it has sent meanwhile
 * holds up its links until then, also if its machine was started anew. */
int64_t faults_over_at(const struct world *w);

/* Node @a has met an error of its disk and ended; it starts again in a while. */
void faults_node_ended(struct world *w, unsigned a);

/* How many there were, and how many nodes have ended by themselves. */
uint64_t faults_count(void);
uint64_t faults_ended(void);

#endif
