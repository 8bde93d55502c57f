#ifndef SERVER_ADMIN_RESERVATIONS_OUTDATED_ROWS_H
#define SERVER_ADMIN_RESERVATIONS_OUTDATED_ROWS_H

#include "server/manage/admin/reservations/reservation_import.h"

/*
 * Detects lost updates of reservations, as drift/outdated.h does for the settings: whether the
 * import of a CSV file would put back what was recently replaced in another way than by that file.
 *
 * Adds a harm for each such row to @harms. @in has the rows, and the outcomes of their first check.
 * Returns false with its answer filled in, or when out of memory. For HTTP threads.
 */
[[nodiscard]] bool outdated_rows_add_harms(const struct reservation_reading *in, json_t *harms);

#endif
