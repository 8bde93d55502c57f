#ifndef STORAGE_LEASE_ALLOCATE_H
#define STORAGE_LEASE_ALLOCATE_H

#include "storage/lease/table.h"
#include "storage/settings/network.h"

/*
 * Allocate - chooses the address to offer to a client (RFC 2131 4.3.1)
 *
 * The first of these that there is:
 * 1. its reservation;
 * 2. its current lease, else the last one that is still remembered;
 * 3. what its identifier holds with another card, if a probe can look for it;
 * 4. the last address that its identifier had with another card;
 * 5. the address that it asks for (option 50);
 * 6. a free address in the pools for its classes, then in those for everyone;
 * 7. what another client has declined, where a probe can tell that nobody uses it.
 *
 * The pools are searched from the client's hash slot on, first in this node's share of all
 * candidates, then outside it. Addresses without a row come first, then remembered rows of other
 * clients, then both again among the addresses that end in .0 or .255. Of the first
 * ALLOCATE_SAMPLES remembered rows, the one that ended first is taken: a pool with no more of them
 * gives up exactly its oldest. (A list of all rows by age would mostly hold those of other
 * subnets.)
 *
 * The share of a node is the addresses with address % n_ranks == rank: even in a pool of ten
 * addresses, and a mask for each 64 of them. Pure: the same arguments give the same address.
 */
enum {
    ALLOCATE_RANKS_MAX = 64,
    ALLOCATE_SAMPLES = 64,
    ALLOCATE_OFFERED_MAX = 4096, /* addresses on offer passed over in one search of a pool */
    ALLOCATE_ROWS_MAX = 256,     /* rows of one client looked at */
};

struct allocate_request {
    const struct subnet *const *subnets; /* candidates, in order of preference */
    unsigned n_subnets;
    struct bytes client_key;
    const struct client_identity *client; /* for reservations */
    unsigned level;                       /* the feature level in force (struct lease_client) */
    struct class_set classes;             /* the client's: some pools are for these */
    struct ip4 wanted;                    /* option 50, or 0 */
    struct instant now;                   /* cluster time */
    unsigned rank, n_ranks; /* this node's share; rank < n_ranks <= ALLOCATE_RANKS_MAX */
    /* True when this node has offered @address to another client a moment ago, or has found it in
     * use; may be NULL. */
    bool (*is_offered)(void *data, struct ip4 address);
    bool may_take_over; /* a lease that the machine has under another MAC address or identifier */
    /* True when a declined address of @subnet can be probed; NULL: never. */
    bool (*can_look_for_declined)(void *data, const struct subnet *subnet);
    void *data;
};

enum allocate_outcome {
    ALLOCATE_EXHAUSTED = 1, /* every address is held, reserved, excluded or on offer */
};

enum allocate_source {
    ALLOCATE_RESERVATION,
    ALLOCATE_CURRENT,
    ALLOCATE_REMEMBERED,
    ALLOCATE_WANTED,
    ALLOCATE_NEW,
    ALLOCATE_RECYCLED,
    ALLOCATE_QUARANTINED,
};

struct allocation {
    struct ip4 address;
    const struct subnet *subnet;
    enum allocate_source source;
};

/* Returns 0 or ALLOCATE_EXHAUSTED. */
int allocate(
    const struct network_map *map,
    const struct lease_table *leases,
    const struct allocate_request *request,
    struct allocation *ret_allocation);

/* Chooses among the client's reservations alone. Returns as allocate(). */
int allocate_reserved(
    const struct network_map *map,
    const struct lease_table *leases,
    const struct allocate_request *request,
    struct allocation *ret_allocation);

#endif
