#ifndef SIM_LAGGY_H
#define SIM_LAGGY_H

#include "sim/world.h"

/*
 * The scenario --laggy: all nodes run and hear the clients, but the log lags. It implies --serve.
 *
 * Again and again, messages between the nodes are lost, or stall as in TCP, or a disk hangs, or all
 * disks are slow. Clients arrive meanwhile. Nothing crashes and no operator is at work, so no
 * running lease may be refused or run out (running.h).
 */
void laggy_begin(struct world *w); /* call before the nodes start */

#endif
