#include "server/manage/ctl/api/listing.h"

#include <stdio.h>

#include "base/check.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/api/where_query.h"
#include "server/services/json/member.h"

enum { LISTING_COLUMNS_MAX = 10 };

struct progress {
    const struct listing_kind *kind;
    enum table_format format;
    struct table *table;
    uint64_t n;
};

static bool add_row(struct progress *p, const json_t *row)
{
    json_t *cells[LISTING_COLUMNS_MAX] = { NULL };

    p->kind->cells(row, cells);

    bool is_added = table_add(p->table, cells);

    for (unsigned i = 0; i < p->kind->n_columns; i++) {
        json_decref(cells[i]);
    }
    return is_added;
}

static bool take_row(void *data, const json_t *row)
{
    struct progress *p = data;

    if (p->format != TABLE_JSON) {
        return add_row(p, row);
    }
    (void)fputs(p->n++ == 0 ? "[\n" : ",\n", stdout);
    return json_dumpf(row, stdout, JSON_COMPACT | JSON_ENSURE_ASCII) == 0;
}

static void finish(const struct progress *p)
{
    if (p->format == TABLE_JSON) {
        (void)puts(p->n == 0 ? "[]" : "\n]");
        return;
    }
    if (p->kind->last_yields && p->format == TABLE_HUMAN) {
        table_yield_last(p->table, table_terminal_width(stdout));
    }
    table_show(p->table, p->format);
}

static bool take_page(const json_t *rows, listing_row_handler *take, void *data)
{
    for (size_t i = 0; i < json_array_size(rows); i++) {
        if (!take(data, json_array_get(rows, i))) {
            (void)ctl_fail(0, "out of memory, or the output cannot be written");
            return false;
        }
    }
    return true;
}

int ctl_list_each(
    const struct ctl_line *line,
    const struct listing_kind *kind,
    listing_row_handler *take,
    void *data)
{
    char query[CTL_QUERY_MAX], offset[24] = "";
    const struct node_request request = { .socket = ctl_socket(line),
                                          .route = kind->route,
                                          .query = query };
    bool has_more = true;
    int exit = CTL_DONE;

    while (exit == CTL_DONE && has_more) {
        struct node_response answer;

        (void)snprintf(query, sizeof query, "%s", kind->query == NULL ? "" : kind->query);
        if ((offset[0] != '\0' && !url_add_parameter(query, sizeof query, "offset", offset)) ||
            !ctl_add_where(line, query, sizeof query)) {
            return CTL_USAGE;
        }
        exit = node_call(&request, NULL, &answer);
        if (exit == CTL_DONE) {
            const json_t *rows = json_object_get(answer.body, kind->member);

            exit = take_page(rows, take, data) ? CTL_DONE : CTL_REFUSED;
            has_more =
                json_is_integer(json_object_get(answer.body, "next")) && json_array_size(rows) > 0;
            (void)snprintf(offset, sizeof offset, "%lld", member_number(answer.body, "next"));
            node_response_deinit(&answer);
        }
    }
    return exit;
}

int ctl_list(const struct ctl_line *line, const struct listing_kind *kind)
{
    struct progress p = { .kind = kind };

    require(kind->n_columns <= LISTING_COLUMNS_MAX);
    if (!table_format_of(line, &p.format)) {
        return CTL_USAGE;
    }
    p.table = table_new(kind->headings, kind->n_columns);
    if (p.table == NULL) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }

    int exit = ctl_list_each(line, kind, take_row, &p);

    if (exit == CTL_DONE) {
        finish(&p);
    }
    p.table = table_free(p.table);
    return exit;
}
