#ifndef SERVER_POLICY_V6_CHOOSE6_H
#define SERVER_POLICY_V6_CHOOSE6_H

#include "server/dhcp/policy/scopes.h"
#include "server/dhcp/policy/v6/decide6.h"

/*
 * Selects the DHCPv6 options that a client may get. Pure.
 *
 * The pools and subnets of all leases in @plan contribute, in their order. A client without an
 * address gets the options of its link's subnet. The reply builder decides which are sent.
 */

/* The result. Points into the settings and itself. */
struct options6 {
    struct chosen chosen;
    uint8_t zone[NAMES_ZONE_MAX + 2]; /* in DNS wire format */
};

/* Collects the options from all scopes of the client, the most specific first. */
void choose6_options(
    const struct network_map *map,
    const struct requester6 *requester,
    const struct plan6 *plan,
    struct options6 *ret_options);

#endif
