#ifndef SIM_BACKUP_H
#define SIM_BACKUP_H

#include "sim/node.h"

/* Backup - a snapshot of one node, and a new cluster that is made of it */

/* @n runs. */
void backup_take(struct node *n);

/*
 * Gives each node, all of which are down, the data directory that `leasehold snapshot restore`
 * makes. The log begins anew, and so do the checks. Clients forget the leases that the backup
 * lacks, which nothing can protect; they keep all others.
 */
void backup_restore(struct world *w);

#endif
