#include "server/manage/ctl/lease/lease_pages.h"

#include <stdio.h>
#include <string.h>

/* rows per request: the node's maximum, because each page scans all rows */
constexpr int PAGE = 100000;

static bool is_of_prefixes(const struct ctl_line *line)
{
    return line->command->run == ctl_prefix_list;
}

/* Returns the parameter for the families that the command wants, unless --where names them. An
 * export has one family, because the files of other servers do. */
static const char *family_of(const struct ctl_line *line)
{
    static const char key[] = "family=";

    if (line->values[CTL_OPTION_FAMILY6] != nullptr) {
        return "&family=6";
    }
    for (unsigned i = 0; i < line->n_where; i++) {
        if (strncmp(line->where[i], key, strlen(key)) == 0) {
            return "";
        }
    }
    if (is_of_prefixes(line)) {
        return "";
    }
    return line->command->run == ctl_lease_list ? "&family=all" : "&family=4";
}

struct pages lease_pages(const struct ctl_line *line, uint64_t limit)
{
    static char query[sizeof "limit=100000&family=all"];
    const unsigned page = limit > 0 && limit < PAGE ? (unsigned)limit : PAGE;

    (void)snprintf(query, sizeof query, "limit=%u%s", page, family_of(line));
    return (struct pages){
        .route = is_of_prefixes(line) ? REQUEST(list_prefixes) : REQUEST(list_leases),
        .query = query,
        .member = is_of_prefixes(line) ? "prefixes" : "leases",
        .limit = limit,
    };
}
