#include "server/manage/ctl/dns/names.h"

#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/ctl/api/listing.h"
#include "server/manage/ctl/api/pages.h"
#include "server/manage/ctl/output/event_text.h"
#include "server/services/json/member.h"

/* `leasehold names list` and `names hosts`: the DNS names as a table or as a hosts file. */

static const char *const headings[] = { "NAME", "ADDRESS", "MACHINE", "SINCE", "IN DNS" };

static bool add(struct table *t, const struct row_reader *row)
{
    const char *address = row_text(row, "address");
    char name[ROW_NAME_MAX], since[ROW_TIME_MAX];

    (void)snprintf(name, sizeof name, "%s.%s", row_text(row, "name"), row_text(row, "zone"));

    const struct row_cell cells[ARRAY_LENGTH(headings)] = {
        { .text = name },
        { .text = address[0] != '\0' ? address : row_text(row, "target") },
        { .text = row_text(row, "machine") },
        { .text = row_time_text(row_text(row, "since"), since) },
        { .text = strcmp(row_text(row, "in_dns"), "1") == 0 ? "yes" : "no" },
    };

    return table_add_cells(t, cells);
}

static const struct listing_kind names = {
    .route = REQUEST(list_names),
    .query = "limit=500000",
    .columns = "name,zone,address,target,machine,since,in_dns",
    .member = "names",
    .headings = headings,
    .n_columns = ARRAY_LENGTH(headings),
    .add = add,
};

int ctl_names_list(const struct ctl_line *line)
{
    return ctl_list(line, &names);
}

/* Skips aliases (CNAME records): a hosts file can hold only addresses. */
static bool print_host(void *, const json_t *row)
{
    const char *name = member_text(row, "name");
    const char *address = member_text(row, "address");

    return address[0] == '\0' ||
           printf("%s %s.%s %s\n", address, name, member_text(row, "zone"), name) > 0 ||
           ctl_fail(0, "standard output cannot be written");
}

int ctl_names_hosts(const struct ctl_line *line)
{
    const struct pages pages = { .route = names.route,
                                 .query = names.query,
                                 .columns = "name,zone,address",
                                 .member = names.member,
                                 .take = print_host };
    int exit = pages_read(line, &pages);

    return exit == CTL_DONE && fflush(stdout) != 0
               ? ctl_fail(CTL_REFUSED, "standard output cannot be written")
               : exit;
}
