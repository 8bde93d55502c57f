#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/config/values.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/api/settings_text.h"
#include "server/manage/ctl/lease/lease_pages.h"
#include "server/manage/ctl/output/event_text.h"
#include "server/manage/ctl/output/pools6.h"
#include "server/manage/ctl/output/prefix_values.h"
#include "server/manage/ctl/output/table.h"
#include "server/manage/ctl/output/terminal.h"

/* `leasehold lease list` and `prefix list`: the leases, and the prefixes of prefix delegation. */

/* The columns of `lease list`. CSV omits the last one; JSON has all fields of a lease. */
static const char *const headings[] = { "ADDRESS", "CLIENT", "HOSTNAME",
                                        "STATE",   "UNTIL",  "DNS NAME" };

static const char *const headings6[] = { "ADDRESS", "CLIENT", "HOSTNAME", "STATE",
                                         "UNTIL",   "DUID",   "IAID",     "DNS NAME" };

struct listing {
    bool is_v6;
    enum table_format format;
    struct table *table;
};

#define COLUMNS                                                      \
    "address,prefix_length,hw_address,duid,client_id,iaid,hostname," \
    "client_hostname,state,expires_at"

static bool add_lease(void *data, const struct row_reader *lease)
{
    const struct listing *l = data;
    const char *given = row_text(lease, "hostname");
    const char *own = l->format == TABLE_HUMAN ? row_text(lease, "client_hostname") : "";
    const char *client = row_client_key(row_text(lease, "hw_address"), row_text(lease, "duid"));
    const long long length = strtoll(row_text(lease, "prefix_length"), nullptr, 10);
    char address[PREFIX6_TEXT_MAX], name[ROW_NAME_MAX], until[ROW_TIME_MAX];
    const struct row_cell cells[ARRAY_LENGTH(headings6)] = {
        { .text = row_address_text(row_text(lease, "address"), length, address) },
        { .text = row_find(lease, client) },
        { .text = row_name_text(given, own, name) },
        { .text = row_find(lease, "state") },
        { .text = row_time_text(row_text(lease, "expires_at"), until) },
        { .text = row_find(lease, l->is_v6 ? "duid" : "dns_name") },
        { .text = row_find(lease, "iaid") },
        { .text = row_find(lease, "dns_name") },
    };

    return table_add_cells(l->table, cells) || ctl_fail(0, "out of memory");
}

static int list(const struct ctl_line *line, struct listing l)
{
    uint64_t limit_of_rows = 0;
    const char *limit = line->values[CTL_OPTION_LIMIT];

    if (limit != nullptr &&
        (!values_parse_number(limit, UINT64_MAX, &limit_of_rows) || limit_of_rows == 0)) {
        return ctl_fail(CTL_USAGE, "--limit: expected a number above zero");
    }

    struct pages pages = lease_pages(line, limit_of_rows);

    if (l.format == TABLE_JSON) {
        return pages_print_json(line, pages, stdout);
    }
    /* The names cost the node a third of its time, and only a terminal shows them. */
    pages.columns = terminal_width(stdout) > 0 ? COLUMNS ",dns_name" : COLUMNS;
    pages.take_cells = add_lease;
    pages.data = &l;
    l.table = l.is_v6 ? table_new(headings6, ARRAY_LENGTH(headings6))
                      : table_new(headings, ARRAY_LENGTH(headings));
    if (l.table == nullptr) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }

    int exit = pages_read(line, &pages);

    if (exit == CTL_DONE) {
        table_offer_last(l.table, l.format);
        table_show(l.table, l.format);
    }
    l.table = table_free(l.table);
    return exit;
}

int ctl_lease_list(const struct ctl_line *line)
{
    struct listing l = { .is_v6 = line->values[CTL_OPTION_FAMILY6] != nullptr };

    return table_format_of(line, &l.format) ? list(line, l) : CTL_USAGE;
}

int ctl_prefix_list(const struct ctl_line *line)
{
    const struct node_request request = { .socket = ctl_socket(line),
                                          .route = REQUEST(list_prefixes),
                                          .query = "limit=1" };
    struct listing l = { .is_v6 = true };
    struct node_response answer;
    int exit = table_format_of(line, &l.format) ? list(line, l) : CTL_USAGE;

    if (exit != CTL_DONE || l.format != TABLE_HUMAN) {
        return exit;
    }
    exit = node_call(&request, nullptr, &answer);
    if (exit == CTL_DONE) {
        pools6_print(json_object_get(answer.body, "pools"));
        prefix_values_print(json_object_get(answer.body, "named_prefixes"));
        node_response_deinit(&answer);
    }
    return exit;
}
