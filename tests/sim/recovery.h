#ifndef SIM_RECOVERY_H
#define SIM_RECOVERY_H

#include "sim/world.h"
#include "storage/store.h"

/*
 * Recovery - a run with outages of all nodes, restores of backups, imports and renamed networks
 *
 * Leases last for minutes, because only an outage of more than a minute counts. Most seeds have
 * time servers, which may come late after a power cut. No lease may expire while its client uses
 * it, except one that a restored backup lacks.
 */

/* Before the nodes start. */
void recovery_begin(struct world *w);

/* After the first node has applied an entry. */
void recovery_check_entry(const struct store *s);

/* Prints what the run has done, and ends it. */
void recovery_report(void);

#endif
