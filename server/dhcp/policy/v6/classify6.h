#ifndef SERVER_POLICY_V6_CLASSIFY6_H
#define SERVER_POLICY_V6_CLASSIFY6_H

#include "proto/dhcp6/message.h"
#include "server/dhcp/policy/classify.h"
#include "storage/lease6/lease.h"

/*
 * Finds the classes of a DHCPv6 client. Pure.
 *
 * Conditions that apply to both families are mapped to their DHCPv6 options: vendor class, user
 * class, architecture and relay information. Any other DHCPv4 option counts as absent.
 */
struct client6_facts {
    const struct message6 *message;
    struct hardware hardware;   /* n == 0: unknown */
    const struct lease6 *lease; /* takes the place of those two in classify6_remembered() */
    const struct network *network;
    const struct reservation *reservation; /* the client's in that network, or nullptr */
    const struct reservation *global;      /* the global one that it overrides, or nullptr */
    /* Its classes at an earlier message, for options that this one omits; may be nullptr. */
    const struct class_set *earlier;
};

/* Returns the classes that @client is in. */
struct class_set classify6_client(
    const struct settings *settings, const struct client6_facts *client);

/* Returns the classes that @client would be in if it sent only what its lease stores.
 * *@ret_possible gets all that it may be in. */
struct class_set classify6_remembered(
    const struct settings *settings,
    const struct client6_facts *client,
    struct class_set *ret_possible);

/* Returns the DHCPv6 option code that the term @t tests, or 0 if there is none. */
uint16_t classify6_code_of(const struct class_term *t);

#endif
