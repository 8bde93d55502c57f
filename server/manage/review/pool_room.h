#ifndef SERVER_REVIEW_POOL_ROOM_H
#define SERVER_REVIEW_POOL_ROOM_H

#include "server/dhcp/policy/outlook.h"

/* Counts how many more clients the pools of a map have room for, in both families. Pure. */
struct pool_room;

/* Borrows @map. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int pool_room_new(struct pool_room **ret_room, const struct network_map *map);
struct pool_room *pool_room_free(struct pool_room *r);

/* Counts the client of @o, if it keeps an address of a pool. */
void pool_room_keep(struct pool_room *r, const struct outlook *o);

/* Gives up to @n clients with the outlook @o room in the pool that they would get first, and sets
 * their place. Returns their number, which is 0 if all their pools are full. */
uint64_t pool_room_take(struct pool_room *r, struct outlook *o, uint64_t n);

/* Returns whether any pool admits the client of @o. */
bool pool_room_admits(const struct pool_room *r, const struct outlook *o);

/* Returns how many clients have room in the pools of @network for @kind. */
uint64_t pool_room_count(
    const struct pool_room *r, const struct network *network, enum outlook_kind kind);

#endif
