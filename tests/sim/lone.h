#ifndef SIM_LONE_H
#define SIM_LONE_H

#include "sim/client.h"

/*
 * The option --lone: again and again, one of three nodes is left alone, and restarts.
 *
 * The other two are dead, or go on behind a partition. In some rounds the survivor starts from a
 * disk image of an earlier round. All the while, an operator moves reserved IPv4 addresses from
 * client to client, on whichever node has quorum.
 */
void lone_begin(struct world *w);
void lone_end(void); /* no more rounds; the operator removes the reservations */

/* Returns true if a reservation may be the reason why client @c gets a NAK. */
bool lone_explains(const struct client *c);

/* Returns true if the reservation of @address has gone from one host straight to another. */
bool lone_has_replaced_host(struct ip4 address);

/* Fails the run if @node offers or grants an address in @reply, and has been alone since its
 * start. */
void lone_check_reply(const struct world *w, unsigned node, struct bytes reply);

/* Prints the statistics of the finished run. */
void lone_report(const struct world *w);

#endif
