#ifndef SERVER_ADMIN_RESERVATIONS_CSV_HEADER_H
#define SERVER_ADMIN_RESERVATIONS_CSV_HEADER_H

#include "server/manage/admin/reservations/reservation_csv.h"

/* Finds the separator and the header of a CSV file, and tells the cells that hold addresses.
 * Pure. */

/* What a cell holds, as bits. */
enum {
    CSV_MAC = 1,
    CSV_IPV4 = 2,
    CSV_IPV6 = 4,
    CSV_TEXT = 8, /* none of these */
    /* Beside CSV_MAC or CSV_IPV4: it has no separators, so it may also be a serial number. */
    CSV_BARE = 16,
    CSV_ADDRESSES = CSV_MAC | CSV_IPV4 | CSV_IPV6,
};

/* Returns 0 for an empty @cell. A mistyped IPv4 address counts as one, but a netmask or a
 * link-local address does not. */
unsigned csv_values_in(struct bytes cell);

/* Sets the `header`, `has_title` and `is_list` of @csv, and its `reader` to the rows. Returns false
 * if @text has neither a header with known headings, nor a row with a MAC address. */
bool csv_find_header(struct reservation_csv *csv, struct bytes text);

#endif
