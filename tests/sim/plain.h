#ifndef SIM_PLAIN_H
#define SIM_PLAIN_H

#include "sim/world.h"

/*
 * The plain server: a model of one DHCP server that never fails, and knows only leases, pools and
 * reservations. It shares no code with the product, and learns of leases only from the wire.
 *
 * It follows the cluster wherever a server may choose, and fails the run where a client could tell
 * the two apart:
 * - A client is refused, or waits for more than four seconds, although an address is free.
 * - It gets a NAK for an address that was offered to it, or that nobody else has had since.
 * - It gets another address than its reserved one or its last one, although that is free.
 * - It gets the last address of another client, although some have never been used.
 *
 * plain.c lists its allowances. An address or prefix is just a text here.
 */
enum plain_pool { PLAIN_IPV4, PLAIN_FEW6, PLAIN_MANY6, PLAIN_PREFIXES, PLAIN_POOLS };

struct plain_client {
    enum plain_pool pool;
    unsigned number;
    unsigned identity; /* with another one, it is a new host */
};

/* Call before the first lease, and when the cluster stops being healthy. */
void plain_begin(struct world *w);
void plain_end(void);
bool plain_is_on(void);

/* ---- the operator */

void plain_set_pool(enum plain_pool pool, unsigned size); /* without reserved addresses */

/* Reserves @address, which is in no pool. Its last host, if any, is gone. */
void plain_reserve(struct plain_client c, const char *address);

/* ---- a client's messages */

void plain_asks(struct plain_client c, const char *hint); /* for any address; @hint may be empty */
void plain_claims(struct plain_client c, const char *address); /* and will take no other */
void plain_releases(struct plain_client c, const char *address);
void plain_falls_silent(struct plain_client c);

/* ---- the cluster's replies */

void plain_is_offered(struct plain_client c, const char *address);
void plain_is_granted(struct plain_client c, const char *address, uint32_t lease_s);
void plain_is_refused(struct plain_client c);

#endif
