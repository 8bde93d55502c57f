#ifndef SERVER_POLICY_INTERFACE_ADDRESS_H
#define SERVER_POLICY_INTERFACE_ADDRESS_H

#include "base/ip4.h"
#include "base/ip6.h"

/* Interface address - an address of this machine, as server/io reads it */
enum {
    INTERFACE_NAME_MAX = 16, /* with a NUL */
    INTERFACE_ADDRESSES_MAX = 256,
};

struct interface_address {
    char interface[INTERFACE_NAME_MAX];
    unsigned index;  /* the interface's */
    bool is_up;      /* switched on, and with a carrier */
    bool is_segment; /* it hears broadcasts: no loopback, tunnel, dummy or port of a bridge */
    bool is_leased;  /* the address ends by itself, like that of a DHCP client */
    struct ip4 address;
    uint8_t length;      /* of its prefix */
    struct ip6 address6; /* in the place of `address`, for those of IPv6 */
};

struct interface_addresses {
    unsigned n;
    struct interface_address at[INTERFACE_ADDRESSES_MAX];
    unsigned n6; /* none that is link-local */
    struct interface_address at6[INTERFACE_ADDRESSES_MAX];
};

#endif
