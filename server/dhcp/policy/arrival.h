#ifndef SERVER_POLICY_ARRIVAL_H
#define SERVER_POLICY_ARRIVAL_H

#include "base/bytes.h"
#include "base/instant.h"
#include "base/ip4.h"
#include "base/ip6.h"

/*
 * The metadata of a received datagram: interface, addresses and time of arrival.
 *
 * Filled in by server/dhcp/io and by the simulator. It is small and passed by copy, because a
 * suspended exchange keeps it to send the reply back the same way.
 */
struct arrival {
    unsigned link;        /* index of the receiving link in node.yaml */
    struct bytes network; /* name of that link's network; valid as long as the process lives */
    bool relays_only;     /* only relays are served: direct clients are not in `network` */
    struct ip4 local;     /* this node's address on the link, for option 54 and as source */
    struct ip4 source;
    uint16_t source_port;
    struct ip4 destination;
    bool was_broadcast;      /* sent to the whole link rather than to this node */
    unsigned mtu;            /* of the link */
    struct instant received; /* monotonic clock, when the kernel got it */

    /* IPv6 only. There, `was_broadcast` means multicast. */
    bool is_ipv6;
    bool has_sender;
    uint8_t sender[6];  /* the source MAC address of the frame */
    unsigned interface; /* interface index, which scopes link-local addresses */
    struct ip6 source6, destination6;
};

#endif
