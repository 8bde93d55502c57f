#ifndef PROTO_DNS_REVERSE_H
#define PROTO_DNS_REVERSE_H

#include "base/ip.h"

/*
 * Reverse - the names of addresses below in-addr.arpa and ip6.arpa, and the zones of a subnet
 *
 * A label there stands for an octet (RFC 1035 3.5), or in IPv6 for four bits (RFC 3596 2.5). So a
 * /22 has four zones of /24, and a /26 lies in one.
 */
enum { DNS_REVERSE_TEXT_MAX = 4 * IP6_SIZE + sizeof "ip6.arpa" };

/* Returns the bits that one label stands for, in the family of @a. */
unsigned dns_reverse_step(struct ip a);

/* Returns how many zones @subnet has: 1 to 256. */
unsigned dns_reverse_n_zones(struct ip_prefix subnet);

/* Returns zone @i of them: a prefix of whole labels, and shorter than an address. */
struct ip_prefix dns_reverse_zone(struct ip_prefix subnet, unsigned i);

/* Writes the name of @p, a prefix of whole labels, without the last dot. Returns @out. */
char *dns_reverse_format(struct ip_prefix p, char out[DNS_REVERSE_TEXT_MAX]);

/* What a name below in-addr.arpa or ip6.arpa says. */
struct dns_reverse {
    struct ip_prefix prefix; /* of the labels from the right that are parts of an address */
    bool has_more;           /* other labels stand before them */
};

/* Reads @name, which is in the form of name.h. False: it is in neither domain. */
bool dns_reverse_read(struct bytes name, struct dns_reverse *ret_reverse);

#endif
