#ifndef REPLICATION_LEAST_ROOM_H
#define REPLICATION_LEAST_ROOM_H

#include "replication/status.h"

/*
 * Chooses the member to whose room (storage/room.h) the cluster keeps. Pure.
 *
 * That is the smallest one. A silent member counts by its last report, so that it can return after
 * a flood. One that has room for less than half of the @used bytes gains nothing if new clients are
 * refused, so it counts only if there is no majority without such members.
 */
struct least_room {
    uint64_t size; /* 0: no limit */
    uint32_t node;
};

struct least_room least_room_of(const struct status_table *t, uint64_t used);

#endif
