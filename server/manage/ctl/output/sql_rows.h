#ifndef SERVER_CTL_OUTPUT_SQL_ROWS_H
#define SERVER_CTL_OUTPUT_SQL_ROWS_H

#include "base/bytes.h"
#include "server/manage/ctl/output/table.h"

/*
 * Prints the response of POST /v1/sql while it arrives, in bounded memory.
 *
 * Up to `held_max` bytes are received before anything is printed. So most results have aligned
 * columns, and leave the node at once however slowly they are read. Further rows are printed as
 * they come. This relies on the layout that all nodes use: `columns` stands before `rows`, and a
 * line end stands only after a row's comma and after the whole object.
 */
struct sql_rows {
    FILE *to;
    enum table_format format;
    unsigned width; /* of the terminal; 0: a pipe */
    size_t held_max;
    size_t n_rows; /* that are printed */

    /* private */
    char *text; /* received and not yet printed */
    size_t n, capacity;
    json_t *head; /* the members before `rows`; NULL until printing begins */
    char **names;
    json_t *keys; /* for JSON: the number of the last column of each name */
    struct row_reader row;
    struct table *table;
    bool has_failed;
};

/* Takes the next @piece of the body. Returns false if it is malformed, memory has run out, or the
 * output cannot be written. */
bool sql_rows_take(struct sql_rows *s, struct bytes piece);

/* Prints the rest. Returns a new object with the response's other members, or nullptr if the body
 * is not whole. A JSON list is closed only if the result is whole or @may_be_truncated. */
json_t *sql_rows_end(struct sql_rows *s, bool may_be_truncated);

void sql_rows_deinit(struct sql_rows *s);

#endif
