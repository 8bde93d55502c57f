#ifndef SIM_BACKUP_H
#define SIM_BACKUP_H

#include "sim/node.h"

/* Backup and restore: takes a snapshot of one node, and later makes a new cluster from it. */

/* Takes the backup from @n, which must be running. */
void backup_take(struct node *n);

/*
 * Gives each node the data directory that `leasehold snapshot restore` makes. All must be down. The
 * Raft log and the checks start afresh. Shows the new cluster to @inspect. Clients keep the leases
 * that it lacks.
 */
void backup_restore(struct world *w, void (*inspect)(struct world *w, const struct store *s));

/* Returns whether a backup was taken that is yet to be restored. */
bool backup_is_pending(void);

/* Does `leasehold recover` on node @number, which is down, and shows the new cluster to @inspect.
 * IPv4 clients keep the leases that it lacks. */
void backup_recover(
    struct world *w,
    unsigned number,
    bool is_for_now,
    unsigned n_choices, /* so often the operator has chosen this node over a rival */
    void (*inspect)(struct world *w, const struct store *s));

/* Ends the partner of node @number in a pair for good, recovers that node, and adds a new one. */
void backup_replace_partner(struct world *w, unsigned number);

#endif
