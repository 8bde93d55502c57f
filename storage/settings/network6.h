#ifndef STORAGE_SETTINGS_NETWORK6_H
#define STORAGE_SETTINGS_NETWORK6_H

#include "storage/settings/network.h"

/*
 * Network6 - what the network map knows of IPv6
 *
 * Finds the network of a relay, the place of an address or a prefix, and reservations. All that it
 * returns is lent by the map.
 */

/* True when some network has IPv6. */
bool network_map_has_ipv6(const struct network_map *m);

/* Return the network of a relay: by its `links` or subnets, or its `interface-ids`. NULL: none. */
const struct network *network6_of_link(const struct network_map *m, struct ip6 link_address);
const struct network *network6_of_interface_id(const struct network_map *m, struct bytes id);

/* True when one of the @n prefixes of @list has @a: for `relays` and requestors. */
bool prefix6_list_contains(const struct prefix6 *list, unsigned n, struct ip6 a);

/* Where an address or a prefix belongs. What does not apply is NULL. */
struct place6 {
    const struct network *network;
    const struct subnet6 *subnet;        /* that has the address */
    const struct pool6 *pool;            /* that has the address, and does not exclude it */
    const struct delegation *delegation; /* that covers the prefix, whatever length it gives */
    /* of the subnet or the delegation; of a reserved prefix outside all pools, its own; or 0 */
    uint64_t id;
    const struct times6 *times; /* those of the innermost of them */
};

/* @p is an address when its length is 128. A reserved prefix has a network also without a pool. */
struct place6 network6_place_of(const struct network_map *m, struct prefix6 p);

/* Does the same without looking at reservations. */
struct place6 network6_pool_place_of(const struct network_map *m, struct prefix6 p);

/* Tells a subnet or a delegation that overlaps @p. False: there is none. */
bool network6_overlaps_place(
    const struct network_map *m, struct prefix6 p, struct place6 *ret_place);

/* Returns the id of the subnet or delegation with prefix @p: below 2^53, never 0, for ever. */
uint64_t network6_id(struct prefix6 p);

/* Returns the place with @id, without a pool. Ids of reserved prefixes are not found. */
struct place6 network6_place_by_id(const struct network_map *m, uint64_t id);

/* Returns the pool of @s that @a is in and not excluded from, or NULL. */
const struct pool6 *subnet6_pool_of(const struct subnet6 *s, struct ip6 a);

/* Count what a pool has, less what it excludes. They stop at UINT64_MAX. */
uint64_t pool6_size(const struct pool6 *p);
uint64_t delegation_size(const struct delegation *d);

/* True when a client in @classes may get something of a pool that is for @wanted. */
bool classes_admit(const struct class_set *wanted, const struct class_set *classes);

/* Tells the /64 of @delegated, a prefix of @d, that is for the link to the client. False: none. */
bool delegation_excluded(
    const struct delegation *d, struct prefix6 delegated, struct prefix6 *ret_excluded);

/*
 * True when @a is of a server that the settings name in an option, or a service address. Nobody
 * gets it without a reservation.
 */
bool network6_is_named(const struct network_map *m, struct ip6 a);

/*
 * Returns the reservation of a client (client_identity6_of()) in @n, or NULL: of the settings or of
 * a command, for IPv6 alone or for both families. Without one, it returns what the DUID or the card
 * (also as a client id) has in a subnet of IPv4, which gives a name and classes.
 */
const struct reservation *network6_reservation_of_client(
    const struct network_map *m, const struct network *n, const struct client_identity *client);

/*
 * Returns the reservation of the address @p, or of a prefix that overlaps the prefix @p; or NULL.
 * Of several prefixes inside @p it is any.
 */
const struct reservation *network6_reservation_of(const struct network_map *m, struct prefix6 p);

/*
 * Return a reservation other than @but that is in the way of a new one: that of @p, as above, or
 * one that asks for exactly the marks of @client.
 */
const struct reservation *network6_other_reservation_of(
    const struct network_map *m, struct prefix6 p, const struct reservation *but);
const struct reservation *network6_reservation_like(
    const struct network_map *m,
    const struct network *n,
    const struct client_identity *client,
    const struct reservation *but);

/* Returns the network that a row of a command belongs to, or NULL. */
const struct network *operator_reservation_network(
    const struct network_map *m, const struct operator_reservation *row);

/* True for an address like ::10, which stands for that host in a subnet. */
bool address6_is_host(struct ip6 written);

/* Tell what @written, whole or like ::10, is in @s, and the other way round. False: nothing. */
bool subnet6_address_of(const struct subnet6 *s, struct ip6 written, struct ip6 *ret_address);
bool subnet6_host_of(const struct subnet6 *s, struct ip6 a, struct ip6 *ret_host);

/* Tells the address that @r has in @s, a subnet of its network. False: it has none there. */
bool reservation_address6(
    const struct reservation *r, const struct subnet6 *s, struct ip6 *ret_address);

enum { RESERVATION6_LIST_MAX = RESERVED6_MAX * SUBNETS6_MAX + RESERVED6_MAX };

/* Lists the whole addresses and the prefixes that @r has in @n. Returns how many. */
unsigned reservation6_list(
    const struct network *n,
    const struct reservation *r,
    struct prefix6 ret_list[RESERVATION6_LIST_MAX]);

/* True when exactly @p is one of the prefixes of @r. */
bool reservation_has_prefix(const struct reservation *r, struct prefix6 p);

/* True for a client whose DUID or hardware address, which may be empty, is blocked. */
bool network6_is_client_blocked(
    const struct network_map *m, struct bytes duid, struct bytes hw_address);

/* True for an address that nobody gets. */
bool network6_is_address_blocked(const struct network_map *m, struct ip6 a);

#endif
