#ifndef STORAGE_LEASE6_OPEN_SLOTS_H
#define STORAGE_LEASE6_OPEN_SLOTS_H

#include "storage/lease6/table.h"
#include "storage/settings/network6.h"

/* An iterator over the addresses or prefixes of a pool that an unknown client could get: those that
 * are not leased, excluded, reserved or blocked. Pure. Set all members but the last. */
struct open_slots {
    struct ip6_range range; /* the part not visited yet */
    uint8_t length;
    const struct ip6_range *excludes;
    unsigned n_excludes;
    enum tree_rows which; /* the rows that count as leases */
    unsigned n_passable;  /* unleased slots that it may still skip; it gives up at 0 */
    bool is_over;
};

/* Moves past the next open slot. Returns false if there is none, or if it gives up. */
bool open_slots_next(
    const struct network_map *map, const struct lease6_table *leases, struct open_slots *w);

#endif
