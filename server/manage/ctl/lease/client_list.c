#include "base/own.h"
#include "server/manage/ctl/api/listing.h"
#include "server/manage/ctl/output/event_text.h"
#include "server/services/json/member.h"

/* `leasehold client list`: each client once, as on the dashboard's page Clients. */

static const char *const headings[] = { "CLIENT", "ADDRESS", "NETWORK", "SEEN", "NAME" };

static void cells(const json_t *row, json_t **ret_cells)
{
    const json_t *address = json_object_get(row, "address");

    if (!json_is_string(address)) {
        address = json_array_get(json_object_get(row, "addresses6"), 0);
    }
    ret_cells[0] = json_string(member_text(row, "id"));
    ret_cells[1] = json_string(json_is_string(address) ? json_string_value(address) : "");
    ret_cells[2] = json_string(member_text(row, "network"));
    ret_cells[3] = row_time(row, "seen_at");
    ret_cells[4] = json_string(member_text(row, "title"));
}

int ctl_client_list(const struct ctl_line *line)
{
    static const struct listing_kind kind = {
        .route = REQUEST(list_machines),
        .query = "sort=address&limit=1000", /* this order stays while clients renew */
        .member = "machines",
        .headings = headings,
        .n_columns = ARRAY_LENGTH(headings),
        .last_yields = true,
        .cells = cells,
    };

    return ctl_list(line, &kind);
}
