#ifndef SERVER_CTL_API_LISTING_H
#define SERVER_CTL_API_LISTING_H

#include "server/manage/ctl/common/command.h"
#include "server/manage/ctl/output/table.h"

/* Fetches the rows of a list that --where selects, and prints them as a table, CSV or JSON. */

struct listing_kind {
    const struct ctl_request *route;
    const char *query, *columns, *member; /* as in struct pages */
    const char *const *headings;
    unsigned n_columns;
    /* Fills in one cell per heading from @row. The caller releases the cells. */
    void (*cells)(const json_t *row, json_t **ret_cells);
    /* For a long list, in place of `cells`: adds @row to @t. Returns false when out of memory. */
    bool (*add)(struct table *t, const struct row_reader *row);
    bool last_yields; /* see table_yield_last() */
};

[[nodiscard]] int ctl_list(const struct ctl_line *line, const struct listing_kind *kind);

#endif
