#ifndef SERVER_EXCHANGE_ROLL_CALL_H
#define SERVER_EXCHANGE_ROLL_CALL_H

#include "server/dhcp/exchange/exchange.h"

/*
 * Finds out on the clients' links whether a node runs that its peers cannot connect to.
 *
 * The call and its answer are broadcasts like the probe for rogue servers, which need no address
 * and no route. So they also work on a link that has only IPv6, and relays pass them on.
 */
struct sign_of_life {
    uint32_t node;
    struct instant answered_at; /* monotonic; 0: never */
    struct instant offered_at;  /* the last DISCOVER after which a client has selected the node */
};

/* Calls @node on the link of @on. */
void exchanges_call_node(struct exchanges *x, const struct arrival *on, uint32_t node);

struct sign_of_life exchanges_sign_of_life(const struct exchanges *x, uint32_t node);

#endif
