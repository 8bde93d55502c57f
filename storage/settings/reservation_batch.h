#ifndef STORAGE_SETTINGS_RESERVATION_BATCH_H
#define STORAGE_SETTINGS_RESERVATION_BATCH_H

#include "storage/settings/reservation_rules.h"

/*
 * Reservation batch - judges new reservations that are to be put together
 *
 * Each is judged with those before it that fit in the map, so the rules of a single one also find
 * the conflicts among them. Afterwards the map holds what it held before.
 */
struct reservation_batch {
    const struct operator_reservation *rows; /* their ids differ */
    unsigned n;

    /* Gets each verdict, in the order of the rows; what it points to lasts until the return. */
    void (*judged)(void *data, unsigned row, const struct reservation_verdict *verdict);
    void *data;
};

enum reservation_batch_outcome {
    RESERVATION_BATCH_ID_TAKEN = 1, /* the map has a row with one of the ids; none is judged */
};

/* @map is that of @ground. Returns 0, ERR_NOMEM or an outcome. */
int reservation_batch_try(
    const struct reservation_batch *batch,
    struct network_map *map,
    const struct ground6 *ground,
    const struct lease_table *leases,
    unsigned level);

#endif
