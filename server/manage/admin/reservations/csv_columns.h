#ifndef SERVER_ADMIN_RESERVATIONS_CSV_COLUMNS_H
#define SERVER_ADMIN_RESERVATIONS_CSV_COLUMNS_H

#include "base/printable.h"
#include "server/manage/admin/reservations/reservation_csv.h"

/* The columns of a CSV file of reservations. Private to csv_columns.c, which finds them, and
 * reservation_csv.c, which reads their cells. */
enum { CSV_QUOTED_MAX = 64 };

/* How a cell is parsed. */
enum cell_kind {
    CELL_VALUE,     /* one value, trimmed */
    CELL_ADDRESS,   /* one IPv4 address */
    CELL_NUMBER,    /* a whole number, which a spreadsheet may write as 1.00 */
    CELL_TEXT,      /* verbatim */
    CELL_COMMENT,   /* verbatim, but line breaks become spaces */
    CELL_LIST,      /* values separated by whitespace, commas or semicolons */
    CELL_ADDRESSES, /* such a list of IPv4 and IPv6 addresses */
    CELL_MACS,      /* MAC addresses, separated by commas, slashes or lines */
    CELL_CLIENT,    /* a MAC address, under a heading that could also mean another ID */
    CELL_AGENT_ID,  /* text or hex, which must be unambiguous */
    CELL_JSON,
};

struct reservation_column {
    const char *key;
    enum cell_kind kind;
    bool names_client;
    /* Alternative headings: lower-case letters and digits only, each enclosed in spaces. */
    const char *others;
    const char *vague; /* headings that count only if no other column has this key */
};

/* Two of the extras: the second MAC address of a host, which has the same address; and addresses
 * that only their values tell. */
extern const struct reservation_column csv_column_second_mac, csv_column_found_address;

bool csv_column_is_extra(const struct reservation_column *c);

/* Returns the heading of column @i for a message, or its number if it has none. */
const char *csv_column_heading(
    const struct reservation_csv *csv, unsigned i, char out[CSV_QUOTED_MAX]);

/* Returns true if the names may be for people, like "Printer upstairs" under "Name". */
bool csv_columns_have_vague_names(const struct reservation_csv *csv);

/* Returns true if the @fields of a row have an identifier of a client. */
bool csv_columns_name_client(const json_t *fields);

static inline const char *csv_quoted(struct bytes text, char out[CSV_QUOTED_MAX])
{
    return printable_utf8(text, out, CSV_QUOTED_MAX);
}

#endif
