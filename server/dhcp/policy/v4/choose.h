#ifndef SERVER_POLICY_V4_CHOOSE_H
#define SERVER_POLICY_V4_CHOOSE_H

#include "proto/dhcp/classless.h"
#include "proto/dhcp/request.h"
#include "proto/option/value.h"
#include "server/dhcp/policy/scopes.h"
#include "storage/settings/network.h"

/*
 * Selects the DHCPv4 options and boot fields that a client may get.
 *
 * The reply builder then sends those that are requested or forced, as far as they fit. Pure: only
 * the settings, the request and the address matter, so all nodes agree (RFC.md rule 75).
 */
struct choose_facts {
    const struct network_map *map;
    const struct request *request;
    const struct network *network;
    const struct subnet *subnet;
    const struct reservation *reservation; /* the client's in the subnet, or nullptr */
    const struct class_set *classes;       /* the client's classes */
    struct ip4 address;                    /* the client's address, whose pool may have options */
};

/* The result. Points into the settings, the request and itself. */
struct choice {
    struct chosen chosen;
    bool has_own_vendor_options; /* a reservation or a class of the client sets option 43 */
    struct boot_settings boot;
    uint8_t mask[4], broadcast[4];
    uint8_t routes[OPTION_VALUE_MAX + CLASSLESS_DEFAULT_SIZE];
};

/* Collects the options and boot fields from all scopes of the client, the most specific first. */
void choose_options(const struct choose_facts *facts, struct choice *ret_choice);

/* Sets Host Name (option 12) to the lease's DNS @label, unless that is empty or the settings
 * withhold the option. A client that sent a host name gets it even unrequested. Borrows @label. */
void choose_name(struct choice *c, const struct request *request, struct bytes label);

#endif
