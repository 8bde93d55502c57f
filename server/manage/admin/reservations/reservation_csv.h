#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_CSV_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_CSV_H

#include <jansson.h>

#include "server/manage/admin/reservations/csv_read.h"

/*
 * Converts the rows of a CSV file to reservations in JSON (reservation_json.h).
 *
 * The file is Leasehold's own export, or comes from a spreadsheet. The header is the first row that
 * has a client identifier column and one more known column. It also determines the separator.
 * Addresses and MAC addresses under an unknown heading are found by their form (csv_guess.h), and
 * so are those of a list without a header.
 */
enum { RESERVATION_CSV_TITLE_MAX = 100 }; /* rows allowed before the header */

/* The `subnet` value of an IPv6-only reservation, which may have no address that shows its
 * family. */
#define RESERVATION_CSV_IPV6 "ipv6"

/* The `subnet` value of a global reservation. */
#define RESERVATION_CSV_EVERYWHERE "everywhere"

/* Returns the heading of @column in the export, which is a key of a reservation, or NULL after the
 * last. */
const char *reservation_csv_heading(unsigned column);

/* Extras are columns that a table can do without, so that they must not cause its refusal. */
enum {
    RESERVATION_CSV_FOUND_ADDRESSES = 1, /* known only by their values */
    RESERVATION_CSV_SECOND_MACS = 2,
};

struct reservation_csv {
    struct csv_reader reader;
    struct csv_record header;
    bool has_title; /* there is text above the header */
    bool is_list;   /* the file has none, and `header` has only empty cells */
    /* for each header cell; NULL: ignored */
    const struct reservation_column *columns[CSV_CELLS_MAX];
    const char *could_be[CSV_CELLS_MAX]; /* the key whose values it has; or NULL */
    bool is_unnamed[CSV_CELLS_MAX];      /* only its values say what it is */
    bool is_second_best[CSV_CELLS_MAX];  /* another column is likelier to have its key */
    uint32_t chosen; /* by reservation_csv_heading(): the keys whose column a person has chosen */
    bool asks;       /* a person can choose, so rivals are an error even among the extras */
    const char *contested;     /* the key that has rival columns; or NULL */
    unsigned extras, left_out; /* those that it has, and those that are not read */
    bool is_sure;              /* new reservations must not go without the found addresses */
    json_t *notes;             /* borrowed; if set, it is told of the cells that are left out */
};

/* Returns true if @text, in any encoding that extends ASCII, has such a header. */
bool reservation_csv_has_header(struct bytes text);

/* Returns true if @text has no header, but begins with the address and MAC address of a host. */
bool reservation_csv_is_list(struct bytes text);

/* Finds the header of @text, which is UTF-8 and borrowed. Appends a message to the array @notes for
 * everything that is ignored or guessed. The extras in @left_out are not read. Returns NULL, or an
 * error message as a JSON string. */
json_t *reservation_csv_begin(
    struct reservation_csv *csv, struct bytes text, unsigned left_out, json_t *notes);

/* The same with the @choices of a person, like "address:3,hostname:0". Each names the column of a
 * key, from 1, or none. The word "ask" among them sets csv->asks. */
json_t *reservation_csv_begin_with(
    struct reservation_csv *csv,
    struct bytes text,
    unsigned left_out,
    const char *choices,
    json_t *notes);

/* If these have failed because several columns could be meant, returns their `key` and the
 * `columns`, for a person to choose. Otherwise returns NULL. */
json_t *reservation_csv_rivals(const struct reservation_csv *csv);

/* After such a failure, goes on with the likeliest of the columns, and fills in @notes. The caller
 * must find evidence for it. Returns false if there is none, or a person can choose. */
bool reservation_csv_take_likeliest(struct reservation_csv *csv, json_t *notes);

/* Returns why the column for @key must not replace a stored value, as a JSON string; or NULL. */
json_t *reservation_csv_doubt(const struct reservation_csv *csv, const char *key);

/* Returns true if the file has a column for @key, so that an empty cell there means "none". */
bool reservation_csv_has_column(const struct reservation_csv *csv, const char *key);

/* Returns true if the file has the columns that only an export has. */
bool reservation_csv_is_export(const struct reservation_csv *csv);

struct reservation_csv_row {
    unsigned line;
    json_t *fields; /* the cells that are not empty; owned by the caller; NULL when out of memory */
    json_t *fault;  /* owned by the caller; an error message, or NULL */
};

/* Parses the next row, skipping empty rows, comments and repeated headers. Returns false at the
 * end. */
bool reservation_csv_next(struct reservation_csv *csv, struct reservation_csv_row *ret_row);

/* A CSV file has the same columns for all kinds of reservations. Returns a copy of a row's @fields
 * with the keys that apply to its kind, or NULL when out of memory. */
json_t *reservation_csv_keys(json_t *fields);

#endif
