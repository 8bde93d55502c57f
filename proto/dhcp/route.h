#ifndef PROTO_DHCP_ROUTE_H
#define PROTO_DHCP_ROUTE_H

#include "proto/dhcp/request.h"

/* The destination of a DHCPv4 reply: relay, unicast or broadcast (RFC 2131 4.1). */
enum route_kind {
    ROUTE_RELAY,       /* unicast to the relay, through the routing table */
    ROUTE_UNICAST,     /* to an address that the client already has, with ordinary ARP */
    ROUTE_RAW_UNICAST, /* to an address not yet configured: a raw frame to `hardware` */
    ROUTE_BROADCAST,   /* to 255.255.255.255 on the receiving interface */
    ROUTE_ROGUE_PROBE, /* not a reply: a rogue server probe, broadcast from 0.0.0.0 */
};

struct route {
    enum route_kind kind;
    struct ip4 address;
    uint16_t port;
    struct hardware hardware; /* the client's; used by ROUTE_RAW_UNICAST (Ethernet, 6 octets) */
    struct ip4 server_id;     /* source address, if it is one of ours; set by the caller */
    struct ip4 copy_to; /* a broadcast also goes to this address of the client, unless IP4_ANY */
};

/*
 * Returns the destination of a reply of @type to @request. @yiaddr is the assigned address, or
 * IP4_ANY. @always_broadcast replaces ROUTE_RAW_UNICAST by ROUTE_BROADCAST, for a client that did
 * not receive earlier OFFERs.
 *
 * A NAK without a relay is broadcast, except to a RENEWING client on another link. One on this link
 * gets a copy at its address, where alone systemd-networkd and dhcpcd listen while they renew. A
 * relayed NAK gets its broadcast flag from reply_build().
 */
struct route route_of(
    const struct request *request,
    enum message_type type,
    struct ip4 yiaddr,
    bool always_broadcast);

/* Returns the route of the copy that @route asks for. */
struct route route_of_copy(const struct route *route);

#endif
