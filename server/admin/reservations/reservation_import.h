#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_IMPORT_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_IMPORT_H

#include "server/admin/common/bulk.h"
#include "storage/settings/reservation_table.h"

/* The data of a reservation import, passed from the parser (HTTP thread) to the validation (loop
 * thread). */

/* One reservation of the request. Its outcome is in call->items, at the same index. */
struct reservation_import_row {
    struct operator_reservation row; /* `encoded` is set by the validation */
    struct ip4_prefix subnet;        /* for a reservation without an address */
    const char *network;             /* required network; NULL: any */
    unsigned line;                   /* in a CSV file; else 0 */
    bool is_ipv6_alone;
    bool is_unreadable; /* the error is in its call_item */
};

/* Stored in bulk_input.more. */
struct reservation_import {
    struct reservation_import_row *rows;
    struct bytes author;
    bool is_csv;
};

/*
 * Validates the rows, and proposes them as one atomic command; the call then becomes a
 * CALL_PROPOSE. A JSON import falls back to one command per row if it is partial or too large, or
 * the feature level is too low.
 */
extern const struct call_task reservation_import_task;

/* Returns the clients that the valid rows of @call would move to another IPv4 address, as a JSON
 * array; JSON null if the lease cache is busy. On an HTTP thread, after the validation. */
json_t *reservation_import_moves(
    struct lease_cache *cache, const struct call *call, const struct reservation_import *import);

#endif
