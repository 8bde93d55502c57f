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

/* Finds or makes the second plan of @p, which frees it. NULL when out of memory. */
struct plan *plan_add_ipv6(struct plan *p);

/* Tells in which file the DUID of the old server is, unless it is known. */
void plan_note_no_duid(struct plan *p, const char *path);

/* Does the same for a server that keeps it in no file; @where says how people find it. */
void plan_note_hidden_duid(struct plan *p, const char *where);

/* Tells that the old server, being the router, also made the routes of its delegated prefixes. */
void plan_note_routes(struct plan *p, unsigned line);

/* Reads "2001:db8::1/64" as the prefix that the address is in. */
bool plan_prefix6_parse(const char *text, struct prefix6 *ret_prefix);

/* Reads the address of an interface, with or without the length of its subnet. */
bool plan_host6_parse(const char *text, struct ip6 *ret_address);

/* Returns the text of an address. */
const char *plan_address6_text(struct plan *p, struct ip6 address);

/* Returns the text of a prefix; an address stands without its length. */
const char *plan_prefix6_text(struct plan *p, struct prefix6 prefix);

/* Finds or makes the subnet of @network; NULL when out of memory. */
struct plan_subnet *plan_subnet6(
    struct plan *p, struct plan_network *network, struct prefix6 prefix);

/* Returns the smallest subnet that contains @address; or NULL. */
struct plan_subnet *plan_subnet6_of(const struct plan *p, struct ip6 address);

/* Finds the subnet of @network that has @address, or makes that of its /64. */
struct plan_subnet *plan_subnet6_at(
    struct plan *p, struct plan_network *network, struct ip6 address);

/*
 * Returns a subnet to add prefix pools and hosts of @network to. If it has none, this is a
 * placeholder, which plan_settle_ipv6() removes. NULL when out of memory.
 */
struct plan_subnet *plan_any_subnet6(struct plan *p, struct plan_network *network);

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

/* Adds as many pools as the prefixes of @length in @range need, each as @like says. */
void plan_add_delegations(
    struct plan *p,
    struct plan_subnet *subnet,
    struct ip6_range range,
    unsigned length,
    const struct plan_pool *like);

/* Returns the largest prefix that begins with @first and ends with @last or before. */
struct prefix6 plan_largest_prefix(struct prefix6 first, struct ip6 last);

/* Takes @range out of the address pools of @subnet. */
void plan_exclude6(struct plan *p, struct plan_subnet *subnet, struct ip6_range range);

/* Gives option @code with the values @items; nothing if there are none. */
void plan_give6(
    struct plan *p,
    struct plan_option **list,
    uint16_t code,
    const struct plan_name *items,
    unsigned line);

/* Sets a lease time that clients cannot change by asking for another. */
void plan_fix_lease_time(struct plan_scope *scope, const char *duration);

/* Adds a copy of @host to the front of @list. Returns it; NULL when out of memory. */
struct plan_reservation *plan_add_host6(
    struct plan *p, struct plan_reservation **list, const struct plan_reservation *host);

/* Makes a class that blocks the client with the DUID or a MAC address of @host. */
void plan_block6(struct plan *p, const struct plan_reservation *host);

/* Lists all networks of @p, for plan_place6(). */
struct plan_member *plan_members(struct plan *p);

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
