#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_COMPARE_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_COMPARE_H

#include "server/manage/admin/reservations/reservation_import.h"
#include "server/manage/admin/reservations/reservation_match.h"

/* Compares the rows of a CSV import with the stored reservations: each is new, the same, or a
 * change. @csv is at the first row, and @rows has an entry for each. Returns false with the answer
 * filled in, or when out of memory. */
bool reservation_compare(
    struct reservation_reading *in, const struct reservation_csv *csv, struct match_list rows);

#endif
