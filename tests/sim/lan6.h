#ifndef SIM_LAN6_H
#define SIM_LAN6_H

#include "server/policy/arrival.h"
#include "sim/client6.h"
#include "support/packet6.h"

/*
 * Lan6 - the clients of IPv6, and the ways between them and the nodes
 *
 * They share the cables and the losses of sim/lan.h. Those of the far link speak through a relay,
 * some through two side by side, and some through a switch that adds an envelope of its own.
 */
enum { LAN6_CLIENTS = 16 };

struct lan6_counts {
    unsigned replies, leases[2], ended, released, declined, expired, handed_over;
};

void lan6_begin(struct world *w);
struct sim_client6 *lan6_client(unsigned number); /* from 1 on */
struct lan6_counts *lan6_counts(void);

void lan6_send(const struct sim_client6 *c, const struct packet6 *p);

/* Tells whether a client answers a probe of node @node for @address. */
bool lan6_answers(unsigned node, struct ip6 address);

/* Node @node answers what came to it by @arrival. */
void lan6_deliver(unsigned node, const struct arrival *arrival, uint16_t port, struct bytes reply);

#endif
