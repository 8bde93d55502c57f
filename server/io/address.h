#ifndef IO_ADDRESS_H
#define IO_ADDRESS_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/ip.h"

/*
 * Address - gives addresses to interfaces, takes them back, and asks what is reached through
 * them (rtnetlink)
 *
 * An address that is given ends by itself when it is not prolonged: the kernel takes it back from
 * a node that was killed or hangs. It carries a mark (IFA_PROTO), which tells what a killed node
 * has left from what an administrator has configured. Owns a netlink socket; never waits for
 * long.
 */
struct addresses;

/* Returns 0, ERR_NOMEM or ERR_IO; the cause is logged. */
int addresses_new(struct addresses **ret_addresses);
struct addresses *addresses_free(struct addresses *a);

/* Gives @address to the interface with @index for @life_s seconds, or prolongs it. Returns 0 or
 * the errno: EPERM without CAP_NET_ADMIN. */
int addresses_put(struct addresses *a, unsigned index, struct ip address, uint32_t life_s);

/* Takes it back. Returns 0 or the errno: EADDRNOTAVAIL when it is not there. */
int addresses_remove(struct addresses *a, unsigned index, struct ip address);

enum { ASSIGNED_MAX = 256 };

struct assigned {
    unsigned index; /* the interface's */
    struct ip4 address;
    uint8_t length; /* of its prefix */
    bool is_marked; /* given by addresses_put() */
    bool is_leased; /* it ends by itself, like the address of a DHCP client */
};

/* Lists the addresses of this machine, ASSIGNED_MAX at most. Returns 0 or the errno. */
int addresses_list(struct addresses *a, struct assigned ret_list[ASSIGNED_MAX], unsigned *ret_n);

/* The interfaces that have an IPv6 address; 0: none. */
struct holders6 {
    unsigned marked; /* by addresses_put() */
    unsigned other;
};

/* Finds who has @address, among any number of addresses. Returns 0 or the errno. */
int addresses_find6(struct addresses *a, struct ip6 address, struct holders6 *ret_holders);

/* Returns whether a route says that @address is on the link of the interface with @index, without
 * a router between. A route to everywhere says nothing. */
bool addresses_reach(struct addresses *a, unsigned index, struct ip4 address);

/* Returns whether any route, also a default route, leads to @address by this interface (0: any). */
bool addresses_lead(struct addresses *a, unsigned index, struct ip4 address);

/* An IPv6 address that this machine can send from. */
struct own_address6 {
    char interface[IFNAMSIZ];
    unsigned index;
    struct ip6 address;
    uint8_t length; /* of its prefix */
};

/* Lists all of them, in memory that the caller frees. Returns 0 or the errno. */
int addresses_list6(struct addresses *a, struct own_address6 **ret_list, unsigned *ret_n);

#endif
