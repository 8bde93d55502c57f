#ifndef SIM_SETTINGS_H
#define SIM_SETTINGS_H

#include "sim/world.h"

/* The settings of the simulated cluster: one network, one small pool, one reservation, short
 * leases. Proposed again and again from a random node until they are in force. */
void sim_settings_propose(struct world *w);

/*
 * An operator wants a setting of @n, which is alive, that came with the highest level
 * (support/older.h). Asked for below that, it is refused.
 */
void sim_settings_want_newer(struct world *w, struct node *n);

/* A second subnet lies behind a relay: a network of its own, or one with the first. */
enum sim_floors { SIM_FLOORS_ONE, SIM_FLOORS_APART, SIM_FLOORS_JOINED };

/* An operator of @n, which is alive, wants it so; and how it is there now. */
void sim_settings_want_floors(struct world *w, struct node *n, enum sim_floors floors);
enum sim_floors sim_settings_floors(const struct node *n);

/* The networks behind relays. Each rename gives the first the former name of the second. */
enum sim_network { SIM_NETWORK_UPSTAIRS, SIM_NETWORK_ACCESS };

struct bytes sim_settings_name(enum sim_network network);
void sim_settings_rename(void); /* from the next settings on */

#endif
