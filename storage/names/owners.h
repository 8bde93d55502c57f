#ifndef STORAGE_NAMES_OWNERS_H
#define STORAGE_NAMES_OWNERS_H

#include "proto/command.h"
#include "storage/settings/names.h"

/*
 * Name owners - the names that belong to reservations and to `records`, and so to no client
 *
 * Follows from the network map. NULL is that of a map without names. Pure.
 */
struct name_owners;

/* The name that a reservation has in DNS. Its zone is lent by the settings. */
struct owned_name {
    struct bytes zone;
    size_t n; /* 0: it has no name */
    uint8_t label[NAME_LABEL_MAX];
    unsigned n_addresses; /* that are in DNS without a lease */
    struct ip addresses[NAME_ADDRESSES_MAX];
};

/* Tells no addresses. @names, of its network, and @r may be NULL. */
struct owned_name owned_name_of(const struct names_settings *names, const struct reservation *r);
struct owned_name owned_name_of_row(
    const struct network_map *m, const struct operator_reservation *row);
struct bytes owned_name_label(const struct owned_name *name);

/* Returns 0 or ERR_NOMEM. */
int name_owners_new(struct name_owners **ret_owners, const struct network_map *m, uint64_t seed);
struct name_owners *name_owners_free(struct name_owners *o);

/* Follow a reservation that a command puts or deletes. Return 0 or ERR_NOMEM. */
int name_owners_add(struct name_owners *o, const struct owned_name *name);
void name_owners_remove(struct name_owners *o, const struct owned_name *name);

bool name_owners_have(const struct name_owners *o, struct bytes zone, struct bytes label);

/* Finds the first address at or after *@from that has a name without a lease, and moves on. */
bool name_owners_next(const struct name_owners *o, uint64_t *from, struct ip4 *ret_address);

/* Finds the first such address of IPv6 after @after. */
bool name_owners_next6(const struct name_owners *o, struct ip6 after, struct ip6 *ret_address);

#endif
