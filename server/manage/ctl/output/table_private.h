#ifndef SERVER_CTL_OUTPUT_TABLE_PRIVATE_H
#define SERVER_CTL_OUTPUT_TABLE_PRIVATE_H

#include "server/manage/ctl/output/table.h"

/* What table.c, which keeps the rows, shares with table_aligned.c and table_csv.c. */

struct table {
    const char *const *names;
    unsigned n_columns;
    bool wraps_last;
    size_t n_rows;
    size_t capacity; /* of `cells` */

    struct cell {
        const char *text;
        unsigned width; /* on a terminal */
        bool is_text;   /* a string, which may be untrusted; not a number */
    } *cells;           /* in row-major order */

    struct arena texts; /* of the cells */

    struct column {
        unsigned width;
        unsigned least; /* to which a terminal may narrow it */
    } *columns;

    bool is_local;    /* its times have been converted */
    bool has_heading; /* table_flush() has printed it */
};

static inline const struct cell *table_cell(const struct table *t, size_t row, unsigned column)
{
    return &t->cells[row * t->n_columns + column];
}

/* Gives @cell a copy of @text, which is escaped. Out of memory: returns false, and leaves @cell as
 * it is. */
bool table_set_text(struct table *t, struct cell *cell, const char *text);

/* Widens the columns for the headings and for the present rows. */
void table_measure(const struct table *t);

/* Prints the present rows aligned, and the heading unless it was printed already. */
void table_print_part(const struct table *t, FILE *to);

#endif
