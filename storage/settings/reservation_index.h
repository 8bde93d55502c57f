#ifndef STORAGE_SETTINGS_RESERVATION_INDEX_H
#define STORAGE_SETTINGS_RESERVATION_INDEX_H

#include "base/arena.h"
#include "storage/settings/client_identity.h"

/*
 * Index of the IPv4 reservations in the settings, by client and by address.
 *
 * Private to the network map, whose arena holds the sorted arrays. A binary search among 200 000
 * reservations takes 18 steps for each combination of identifiers in use.
 */
struct reservation_entry {
    uint64_t key;       /* the address in the index by address; a hash in the index by client */
    uint32_t subnet_id; /* 0: global */
    unsigned mac;       /* index among the reservation's MAC addresses */
    const struct reservation *reservation;
};

struct reservation_index {
    unsigned n_clients;   /* one entry per MAC address of each reservation */
    unsigned n_addresses; /* those with an address */
    struct reservation_entry *by_client;
    struct reservation_entry *by_address;
    bool has_set[1u << ID_KIND_COUNT]; /* by set of identifiers: some reservation uses it */
};

/* Fills @ret_index from @s, which it borrows; the tables live in @arena. Returns 0 or ERR_NOMEM. */
int reservation_index_init(
    struct reservation_index *ret_index, struct arena *arena, const struct settings *s);

/* Returns true if there is any reservation for exactly the identifiers of @client in @set. */
bool reservation_index_has_client(
    const struct reservation_index *index, const struct client_identity *client, unsigned set);

/* Returns the subnet's reservation for exactly the identifiers of @client in @set, or NULL. */
const struct reservation *reservation_index_of_client(
    const struct reservation_index *index,
    uint32_t subnet_id,
    const struct client_identity *client,
    unsigned set);

/* Returns true if a subnet other than @subnet_id has a reservation without an address for the
 * client of @r, other than @but. */
bool reservation_index_has_copy(
    const struct reservation_index *index,
    uint32_t subnet_id,
    const struct reservation *r,
    const struct reservation *but);

/* Returns the reservation of @a, or NULL. */
const struct reservation *reservation_index_of_address(
    const struct reservation_index *index, struct ip4 a);

#endif
