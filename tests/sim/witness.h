#ifndef SIM_WITNESS_H
#define SIM_WITNESS_H

#include "sim/world.h"

/*
 * A witness (--witness): one of the first members has no link to the clients, and is up to 200 ms
 * of round trip away from the others. The module has its own random generator, so a seed without
 * the option keeps its course.
 */
void witness_switch_on(void);
bool witness_is_on(void);

/* Chooses the witness and its distance. Call before the nodes start. */
void witness_begin(struct world *w);

bool witness_is(unsigned number);

/* Returns the ms that a message between two nodes needs because one of them is the witness. */
int64_t witness_delay(unsigned from, unsigned to);

/*
 * Call when the cluster has settled and the clients are silent. If it still consists of two servers
 * and the witness, kills the leader twice: a server must win the election, and when only the
 * witness can, it must hand over at once. Then cuts the link between the servers: both must keep
 * serving. @run lets the world run until a time.
 */
void witness_check_failover(struct world *w, void (*run)(struct world *w, int64_t end));

#endif
