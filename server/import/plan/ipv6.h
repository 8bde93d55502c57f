#ifndef IMPORT_PLAN_IPV6_H
#define IMPORT_PLAN_IPV6_H

#include "server/import/plan/plan.h"

/*
 * Plan IPv6 - what the configuration of a DHCPv6 server has of its own
 *
 * Other servers have a file for each family, with its own classes, definitions and networks. So
 * the file of IPv6 is read into a second plan, by the same readers. In the end each of its networks
 * becomes the `ipv6` of a network of the first plan, which has all the notes.
 */
enum { LINK_BITS = 64 };

/* Is the preferred lifetime of Kea since 2.4 and of dhcpd, where the file says none. */
extern const char plan_usual_preferred[];

/* Tells of a server of IPv6 that has updated DNS. */
extern const char plan_names_of_ipv6[];

/* Makes the second plan of @p, which frees it. NULL when out of memory. */
struct plan *plan_add_ipv6(struct plan *p);

/* Tells in which file the DUID of the old server is, unless it is known. */
void plan_note_no_duid(struct plan *p, const char *path);

/* Reads "2001:db8::1/64" as the prefix that the address is in. */
bool plan_prefix6_parse(const char *text, struct prefix6 *ret_prefix);

/* Returns the text of a prefix; an address stands without its length. */
const char *plan_prefix6_text(struct plan *p, struct prefix6 prefix);

/* Finds or makes the subnet of @network; NULL when out of memory. */
struct plan_subnet *plan_subnet6(
    struct plan *p, struct plan_network *network, struct prefix6 prefix);

/* Returns the smallest subnet that contains @address; or NULL. */
struct plan_subnet *plan_subnet6_of(const struct plan *p, struct ip6 address);

/* Adds to the end of the pools. What lies behind the first /64 of @range is taken off and told. */
struct plan_pool *plan_add_pool6(
    struct plan *p, struct plan_subnet *subnet, struct ip6_range range, unsigned line);

/* Adds a pool of the prefixes of @length in @prefix. NULL after a note. */
struct plan_pool *plan_add_delegation(
    struct plan *p,
    struct plan_subnet *subnet,
    struct prefix6 prefix,
    unsigned length,
    unsigned line);

/* Adds an address or a prefix to a list of a reservation. False: @text is none. */
bool plan_reserve6(struct plan *p, struct plan_name **list, const char *text);

/*
 * Gives each host of @list to those of @networks that have its addresses or prefixes. The other
 * networks get the rest of what it says if it has none of these, or if it @is_everywhere.
 */
void plan_place6(
    struct plan *p,
    struct plan_reservation *list,
    const struct plan_member *networks,
    bool is_everywhere);

/* Leaves each network one list of reservations, with each client once. */
void plan_settle_reservations6(struct plan *p);

/* Makes of the second plan what the settings take. */
void plan_settle_ipv6(struct plan *p);

/* Gives each network of the second plan to that of @p on the same link, or to a new one. */
void plan_join_ipv6(struct plan *p);

#endif
