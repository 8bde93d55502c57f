#include <string.h>

#include "base/own.h"
#include "server/manage/ctl/api/listing.h"
#include "server/manage/ctl/output/event_text.h"

/* `leasehold client list`: each client once, as on the dashboard's page Clients. */

static const char *const headings[] = { "CLIENT", "ADDRESS", "NETWORK", "SEEN", "NAME" };

static const char *first_of(
    const struct row_reader *row, const char *one, const char *two, const char *three)
{
    const char *text = row_find(row, one);

    text = text != nullptr ? text : row_find(row, two);
    return text != nullptr ? text : row_text(row, three);
}

static bool add(struct table *t, const struct row_reader *row)
{
    const char *addresses = first_of(row, "leased_address", "address", "addresses6");
    char address[PREFIX6_TEXT_MAX] = "", seen[ROW_TIME_MAX];

    (void)strncpy(address, addresses, sizeof address - 1);
    address[strcspn(address, ",")] = '\0';

    const struct row_cell cells[ARRAY_LENGTH(headings)] = {
        { .text = first_of(row, "hw_address", "client_id", "duids") },
        { .text = address },
        { .text = row_text(row, "network") },
        { .text = row_time_text(row_text(row, "seen_at"), seen) },
        { .text = first_of(row, "title", "name", "hostname") },
    };

    return table_add_cells(t, cells);
}

int ctl_client_list(const struct ctl_line *line)
{
    static const struct listing_kind kind = {
        .route = REQUEST(export_machines),
        .query = "sort=address",
        .member = "machines",
        .headings = headings,
        .n_columns = ARRAY_LENGTH(headings),
        .last_yields = true,
        .add = add,
    };

    return ctl_list(line, &kind);
}
