#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "server/manage/ctl/common/command.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/table_private.h"
#include "server/manage/ctl/output/terminal.h"
#include "server/services/json/real.h"

/* Keeps the rows of a table, and passes them to the printer of the chosen format. */

struct table *table_new(const char *const *names, unsigned n_columns)
{
    struct table *t = calloc(1, sizeof *t);

    if (t == nullptr) {
        return nullptr;
    }
    t->names = names;
    t->n_columns = n_columns;
    t->columns = calloc(n_columns + 1, sizeof *t->columns);
    return t->columns == nullptr ? table_free(t) : t;
}

static void drop_rows(struct table *t)
{
    arena_reset(&t->texts);
    t->n_rows = 0;
}

struct table *table_free(struct table *t)
{
    if (t != nullptr) {
        arena_deinit(&t->texts);
        free(t->columns);
        free(t->cells);
        free(t);
    }
    return nullptr;
}

static bool keep(struct table *t, struct cell *cell, struct bytes text, unsigned width)
{
    char *copy = arena_alloc(&t->texts, text.n + 1);

    if (copy == nullptr) {
        return false;
    }
    cell->text = memcpy(copy, text.at, text.n + 1);
    cell->width = width;
    return true;
}

bool table_set_text(struct table *t, struct cell *cell, const char *text)
{
    return keep(t, cell, bytes_of_text(text), terminal_width_of(text));
}

static bool fill(struct table *t, struct cell *cell, struct row_cell value)
{
    *cell = (struct cell){ .text = "", .is_text = value.text != nullptr && !value.is_literal };
    if (value.text == nullptr) {
        return true;
    }

    const size_t n = escape_plain_length(value.text);

    if (value.text[n] == '\0') {
        return keep(t, cell, bytes_of(value.text, n), (unsigned)n);
    }
    if (value.is_literal) {
        return table_set_text(t, cell, value.text);
    }

    AUTO_FREE char *escaped = escape_text(value.text);

    return escaped != nullptr && table_set_text(t, cell, escaped);
}

static bool fill_with_json(struct table *t, struct cell *cell, const json_t *value)
{
    if (value == nullptr || json_is_null(value) || json_is_string(value)) {
        return fill(t, cell, (struct row_cell){ .text = json_string_value(value) });
    }

    AUTO_FREE char *dumped = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_SHORT_REALS);

    return fill(t, cell, (struct row_cell){ dumped, true }) && dumped != nullptr;
}

/* Returns the cells of a new row, which are yet to be filled; nullptr when out of memory. */
static struct cell *add_row(struct table *t)
{
    if (!ARRAY_RESERVE(t->cells, t->capacity, (t->n_rows + 1) * t->n_columns)) {
        return nullptr;
    }
    return t->cells + t->n_rows++ * t->n_columns;
}

bool table_add(struct table *t, json_t *const *values)
{
    struct cell *row = add_row(t);
    bool is_complete = row != nullptr;

    for (unsigned i = 0; row != nullptr && i < t->n_columns; i++) {
        is_complete = fill_with_json(t, &row[i], values[i]) && is_complete;
    }
    return is_complete;
}

bool table_add_cells(struct table *t, const struct row_cell *cells)
{
    struct cell *row = add_row(t);
    bool is_complete = row != nullptr;

    for (unsigned i = 0; row != nullptr && i < t->n_columns; i++) {
        is_complete = fill(t, &row[i], cells[i]) && is_complete;
    }
    return is_complete;
}

/* --- tables of any length --- */

void table_rehearse(struct table *t)
{
    table_measure(t);
    drop_rows(t);
}

void table_flush(struct table *t, FILE *to, enum table_format format)
{
    (format == TABLE_CSV ? table_print_csv : table_print_part)(t, to);
    t->has_heading = true;
    drop_rows(t);
}

/* --- options --- */

bool table_format_of(const struct ctl_line *line, enum table_format *ret_format)
{
    const char *format = line->values[CTL_OPTION_FORMAT];

    *ret_format = TABLE_HUMAN;
    if (line->values[CTL_OPTION_JSON] != nullptr) {
        *ret_format = TABLE_JSON;
    } else if (format == nullptr || strcmp(format, "table") == 0) {
        *ret_format = TABLE_HUMAN;
    } else if (strcmp(format, "json") == 0) {
        *ret_format = TABLE_JSON;
    } else if (strcmp(format, "csv") == 0) {
        *ret_format = TABLE_CSV;
    } else {
        (void)ctl_fail(0, "--format: expected table, json or csv");
        return false;
    }
    return true;
}

void table_show(struct table *t, enum table_format format)
{
    if (format == TABLE_CSV) {
        table_print_csv(t, stdout);
    } else {
        table_print(t, stdout, terminal_width(stdout));
    }
}
