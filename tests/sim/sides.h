#ifndef SIM_SIDES_H
#define SIM_SIDES_H

#include "sim/world.h"

/*
 * A cut that divides the nodes and their clients into two sides. The branch has at most half of the
 * nodes, and so no quorum; of two nodes, neither has.
 */

/* Cuts off node @first, and of five nodes mostly a second one. */
void sides_cut(struct world *w, struct random *chance, unsigned first);

/* Lets the main side hear the branch, but not the other way round. */
void sides_leak(struct world *w);

void sides_join(struct world *w);

void sides_place(struct world *w, unsigned number, enum world_side side); /* of a client */

/* Gives each client, with the chance @per_mille, a new place: on either side, or where it hears
 * both. */
void sides_roam(struct world *w, struct random *chance, unsigned per_mille);

/* Makes client @number, of both families, release, decline or just drop its lease, and ask anew
 * after @away_ms. It changes sides just before or just after that. */
void sides_commute(struct world *w, struct random *chance, unsigned number, int64_t away_ms);

/* Make client @number of each family release its leases and stay silent, and start over. */
void sides_leave(struct world *w, unsigned number);
void sides_restart(struct world *w, unsigned number);

#endif
