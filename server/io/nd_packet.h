#ifndef IO_ND_PACKET_H
#define IO_ND_PACKET_H

#include "server/policy/advertisement.h"

/* ND packets - the messages of neighbour discovery (RFC 4861), without their checksums; pure */
enum {
    ND_ROUTER_ADVERTISEMENT = 134,
    ND_HOP_LIMIT = 255, /* shows that no router has passed a packet on */
    ND_MAC_SIZE = 6,
    ND_PACKET_MAX = 32, /* of those that are built */
};

/* Reads a router advertisement from @source. Returns false if a host would drop it (6.1.2). */
bool nd_advertisement_parse(
    struct bytes packet, struct ip6 source, int hop_limit, struct advertisement *ret_heard);

/* Asks the routers to advertise now. @mac is the interface's, or NULL. */
struct bytes nd_solicitation_build(uint8_t out[ND_PACKET_MAX], const uint8_t *mac);

/* Says unasked that @address is at @mac, which corrects every cache (7.2.6). */
struct bytes nd_announcement_build(
    uint8_t out[ND_PACKET_MAX], const uint8_t *mac, struct ip6 address);

#endif
