#ifndef BENCH_RELAY6_H
#define BENCH_RELAY6_H

#include "bench/relay.h"
#include "proto/dhcp6/message.h"

/* Relay6 - the messages of a generator's clients in DHCPv6, each in the envelope of one relay */

/* Sends a SOLICIT for an address, and for a prefix too if the relay's clients want one. */
void relay6_solicit(struct relay *r, unsigned client);

/* Sends a message of @type to the server of @answer, about the leases in it. */
void relay6_go_on(struct relay *r, unsigned client, uint8_t type, const struct message6 *answer);

/* Reads an answer to one of the clients. False: it is something else. */
bool relay6_read(
    const struct relay *r,
    struct bytes datagram,
    unsigned *ret_client,
    struct message6 *ret_answer);

/* True when @answer has all the leases that the clients want. */
bool relay6_has_leases(const struct relay *r, const struct message6 *answer);

#endif
