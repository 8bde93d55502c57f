#include "server/manage/ctl/api/listing.h"

#include <stdio.h>

#include "base/check.h"
#include "server/manage/ctl/api/pages.h"
#include "server/manage/ctl/output/terminal.h"

constexpr int LISTING_COLUMNS_MAX = 10;

struct progress {
    const struct listing_kind *kind;
    struct table *table;
};

static bool add_row(void *data, const json_t *row)
{
    struct progress *p = data;
    json_t *cells[LISTING_COLUMNS_MAX] = { nullptr };

    p->kind->cells(row, cells);

    bool is_added = table_add(p->table, cells);

    for (unsigned i = 0; i < p->kind->n_columns; i++) {
        json_decref(cells[i]);
    }
    return is_added || ctl_fail(0, "out of memory");
}

static bool add_cells(void *data, const struct row_reader *row)
{
    const struct progress *p = data;

    return p->kind->add(p->table, row) || ctl_fail(0, "out of memory");
}

int ctl_list(const struct ctl_line *line, const struct listing_kind *kind)
{
    struct progress p = { .kind = kind };
    const struct pages pages = { .route = kind->route,
                                 .query = kind->query,
                                 .columns = kind->columns,
                                 .member = kind->member,
                                 .take = add_row,
                                 .take_cells = kind->add == nullptr ? nullptr : add_cells,
                                 .data = &p };
    enum table_format format;

    require(kind->n_columns <= LISTING_COLUMNS_MAX);
    if (!table_format_of(line, &format)) {
        return CTL_USAGE;
    }
    if (format == TABLE_JSON) {
        return pages_print_json(line, pages, stdout);
    }
    p.table = table_new(kind->headings, kind->n_columns);
    if (p.table == nullptr) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }

    const int exit = pages_read(line, &pages);

    if (exit == CTL_DONE && kind->last_yields && format == TABLE_HUMAN) {
        table_yield_last(p.table, terminal_width(stdout));
    }
    if (exit == CTL_DONE) {
        table_show(p.table, format);
    }
    p.table = table_free(p.table);
    return exit;
}
