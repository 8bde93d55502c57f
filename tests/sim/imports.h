#ifndef SIM_IMPORTS_H
#define SIM_IMPORTS_H

#include "sim/node.h"

/*
 * Imports - leases that another server has promised, and the check that the cluster keeps them
 *
 * Their clients never ask. So a lease that the log has taken must stay bound until the true time
 * at which the other server's promise ends.
 */
void imports_begin(struct world *w);

/* Lets @n propose a new or a longer lease, of either family, as the API does. */
void imports_propose(struct node *n, struct random *chance);

void imports_check(const struct store *s);

/* A restore loses the imports since the backup. */
void imports_back_up(void);
void imports_restore(void);

unsigned imports_count(void); /* that the log has taken */

#endif
