#include "server/manage/admin/reservations/csv_write.h"
#include "server/manage/ctl/output/table_private.h"

/* Prints a table as CSV (RFC 4180). */

static void print_heading(const struct table *t, FILE *to)
{
    for (unsigned c = 0; c < t->n_columns; c++) {
        (void)fputs(c == 0 ? "" : ",", to);
        csv_put_text(to, t->names[c], false);
    }
    (void)fputs("\r\n", to);
}

static void print_rows(const struct table *t, FILE *to)
{
    for (size_t r = 0; r < t->n_rows; r++) {
        for (unsigned c = 0; c < t->n_columns; c++) {
            const struct cell *at = table_cell(t, r, c);

            if (c > 0) {
                (void)putc_unlocked(',', to);
            }
            (at->is_text ? csv_put_text : csv_put)(to, at->text, false);
        }
        (void)fputs_unlocked("\r\n", to);
    }
}

void table_print_csv(const struct table *t, FILE *to)
{
    if (!t->has_heading) {
        print_heading(t, to);
    }
    print_rows(t, to);
}
