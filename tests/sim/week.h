#ifndef SIM_WEEK_H
#define SIM_WEEK_H

#include "sim/client.h"

/*
 * The scenario --week: is the lease history what the wire showed? Implies --serve.
 *
 * For seven days, clients and guests come, go and move to other switch ports. A node fails twice a
 * day, and one is left alone: for two days in a pair, and else for ten hours. Then the view
 * `history` is asked for random addresses and moments.
 */
enum { WEEK_CLIENTS = 40 };

void week_begin(struct world *w); /* call before the nodes start */

/* These do nothing in other scenarios. */
void week_note_ack(const struct client *c, uint32_t lease_s);
void week_check(struct world *w);

#endif
