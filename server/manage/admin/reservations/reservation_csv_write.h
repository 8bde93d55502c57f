#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_CSV_WRITE_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_CSV_WRITE_H

#include <jansson.h>
#include <stdio.h>

#include "server/config/settings_reservation.h"

/* Writes reservations as CSV that reservation_csv.h reads back without loss. */

/* Returns the cells of @s as an object keyed by column heading, or NULL when out of memory. */
json_t *reservation_csv_cells(const struct single_reservation *s);

/* Returns the malloc()ed text of such a cell, or of NULL for an empty one: lists are joined by
 * commas, and options stay JSON. Returns NULL when out of memory. */
char *reservation_csv_text(const json_t *value);

void reservation_csv_write_header(FILE *to);

/* Writes the row of @r, with its cells as by csv_put_exact(). Returns false when out of memory. */
bool reservation_csv_write(FILE *to, const struct single_reservation *r, bool is_for_spreadsheet);

#endif
