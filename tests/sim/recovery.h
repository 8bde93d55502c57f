#ifndef SIM_RECOVERY_H
#define SIM_RECOVERY_H

#include "sim/world.h"
#include "storage/store.h"

/*
 * The scenario --recovery: outages of all nodes, restored backups, imports and renamed networks.
 *
 * Leases last for minutes, because only an outage of more than a minute counts against them. Most
 * seeds have NTP, which may be late after a power cut. No lease may expire while its client uses
 * it, except one that a restored backup lacks. Its client goes on using that, and nobody else may.
 */

/* Call before the nodes start. */
void recovery_begin(struct world *w);

/* Checks @s, the first store to have applied an entry. */
void recovery_check_entry(const struct store *s);

/* Prints the statistics of the run, and ends the scenario. */
void recovery_report(void);

#endif
