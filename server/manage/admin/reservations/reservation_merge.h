#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_MERGE_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_MERGE_H

#include "server/config/settings_reservation.h"
#include "server/manage/admin/reservations/reservation_csv.h"

/* What a row of a CSV file makes of the stored reservation that it stands for. Pure. */

/* Completes the @fields of a row with what the file does not say about @stored, and repairs the
 * cells that only a spreadsheet has changed. Returns false when out of memory. */
bool reservation_merge(
    const struct reservation_csv *csv, const struct single_reservation *stored, json_t *fields);

/* Returns an array with the `field`, `old` and `new` text of each cell that differs, or NULL when
 * out of memory. */
json_t *reservation_differences(
    const struct single_reservation *before, const struct single_reservation *after);

#endif
