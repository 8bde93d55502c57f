#ifndef SERVER_CTL_OUTPUT_TABLE_H
#define SERVER_CTL_OUTPUT_TABLE_H

#include <jansson.h>
#include <stdio.h>

#include "server/services/json/row_reader.h"

/*
 * Prints rows as an aligned table or as CSV.
 *
 * On a terminal, the widest columns are narrowed until the table fits, and truncated cells end in
 * "...". Addresses and times are never cut: if that leaves too little room, each row is printed as
 * a record, with a line for each cell. Output to a pipe is never truncated. All text is escaped, so
 * that a client's data cannot send control sequences to the terminal. Printable Unicode stays as it
 * is (LC_CTYPE must be UTF-8). Times are local on a terminal, and UTC elsewhere.
 */
enum table_format {
    TABLE_HUMAN,
    TABLE_JSON,
    TABLE_CSV,
};

struct table;

/* Borrows the column headings @names. Returns NULL when out of memory. */
struct table *table_new(const char *const *names, unsigned n_columns);
struct table *table_free(struct table *t);

/* Adds a row of JSON values (string, number, boolean, null). Returns false when out of memory. */
bool table_add(struct table *t, json_t *const *values);

/* The same for the cells of a long list. */
bool table_add_cells(struct table *t, const struct row_cell *cells);

/* Makes the last column optional: removes it unless the table goes to a terminal and some row has
 * text there. So the columns that scripts parse do not change. It is also removed if only then
 * the table fits. */
void table_offer_last(struct table *t, enum table_format format);

/* Removes the last column if it would cut others in a terminal of @width; 0 means a pipe. */
void table_yield_last(struct table *t, unsigned width);

/* Prints the table in at most @width columns; 0 means a pipe, without a limit. */
void table_print(struct table *t, FILE *to, unsigned width);
void table_print_csv(const struct table *t, FILE *to);

/* For a pipe that gets more rows than fit into memory. table_flush() prints the rows so far, with
 * the heading the first time, and drops them. A column widens when a row needs it.
 * table_rehearse() only widens the columns for the rows, and drops them. */
void table_flush(struct table *t, FILE *to, enum table_format format);
void table_rehearse(struct table *t);

/* Prints to standard output: as CSV for TABLE_CSV, else as a table that fits the terminal. */
void table_show(struct table *t, enum table_format format);

/* Reads --format and --json. Returns false after printing an error. */
struct ctl_line;
[[nodiscard]] bool table_format_of(const struct ctl_line *line, enum table_format *ret_format);

/* Continues the last column on further lines, where it would be cut. */
void table_wrap_last(struct table *t);

#endif
