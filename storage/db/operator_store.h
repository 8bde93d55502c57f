#ifndef STORAGE_DB_OPERATOR_STORE_H
#define STORAGE_DB_OPERATOR_STORE_H

#include "storage/db/db.h"
#include "storage/settings/network.h"

/* Where a reservation stands. One for IPv6 alone has no subnet. */
struct reservation_place {
    const struct network *network;
    const struct subnet *subnet;
};

/*
 * Operator store - the table that the view of all reservations shows; for storage/ alone
 *
 * It follows from the settings in force, which @settings describes (version, put_at), and from
 * what commands have put beside them. Each function returns 0 or ERR_*.
 */
int operator_store_derive_file(
    struct db *db,
    struct reservation_place at,
    const struct reservation *r,
    const struct operator_reservation *settings);
int operator_store_derive(
    struct db *db, const struct network_map *map, const struct operator_reservation *row);
int operator_store_underive(struct db *db, uint64_t id);

#endif
