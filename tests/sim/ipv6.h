#ifndef SIM_IPV6_H
#define SIM_IPV6_H

#include "base/ip6.h"
#include "proto/settings.h"
#include "sim/world.h"

/*
 * Ipv6 - DHCPv6 beside IPv4, in any kind of run (--ipv6)
 *
 * The LAN has a subnet with a few addresses, a whole /64, and two small pools of prefixes. A second
 * network lies behind relays. An operator switches it on as soon as the feature level allows, and
 * then changes the delegated length and the lease time, and revokes leases. Without --ipv6 nothing
 * here does anything, or draws anything.
 */
enum {
    IPV6_BY_HARDWARE = 1, /* the client with a reserved prefix, and an address in both subnets */
    IPV6_BY_DUID = 2,     /* the one with a reserved prefix, inside a pool */
    IPV6_GUEST = 16, /* sits behind the first one, a repeater, whose MAC address its frames have */
};

void ipv6_switch_on(void); /* for all seeds */

void ipv6_begin(struct world *w);
void ipv6_end(void); /* the operator changes nothing more */

/* Prints a line about the run, which is over. */
void ipv6_report(void);

/*
 * Adds IPv6 to @settings, whose first network is the LAN, and which have room for one more. They
 * are for the operator of @n. What is added is lent until the next call.
 */
void ipv6_add_to(struct settings *settings, struct network *networks, const struct node *n);

/* Returns the client that @p, or a part of it, is reserved for; 0: none. */
unsigned ipv6_reserved_for(struct prefix6 p);

/* Tells whether @p is of the network behind the relays; and returns an address of that link. */
bool ipv6_is_far(struct prefix6 p);
struct ip6 ipv6_far_link(unsigned host);

#endif
