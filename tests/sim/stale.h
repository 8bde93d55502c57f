#ifndef SIM_STALE_H
#define SIM_STALE_H

#include "sim/world.h"

/*
 * The scenario --stale: all messages between node 1 and its two peers are delayed by 90 seconds.
 *
 * Clients speak to that node and then to the majority, so the log gets their commands in the wrong
 * order. Others return to the node, whose leases are out of date by then. The leader's wall clock
 * jumps meanwhile. At all times, the log must hold every address that a client uses. One client
 * reboots at the node with a new lease before the node misses its peers, and must get no NAK.
 */
void stale_begin(struct world *w);

#endif
