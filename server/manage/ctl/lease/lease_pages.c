#include "server/manage/ctl/lease/lease_pages.h"

#include <stdio.h>
#include <string.h>

#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/api/where_query.h"

enum {
    PAGE = 10000, /* rows per request: the node's maximum, because each page scans all rows */
    QUERY_SIZE = 4096,
    AFTER_SIZE = 1024, /* enough for the cursor of any sort order */
};

static bool is_of_prefixes(const struct ctl_line *line)
{
    return line->command->run == ctl_prefix_list;
}

/* Returns the parameter for the families that the command wants, unless --where names them. An
 * export has one family, because the files of other servers do. */
static const char *family_of(const struct ctl_line *line)
{
    static const char key[] = "family=";

    if (line->values[CTL_OPTION_FAMILY6] != NULL) {
        return "family=6";
    }
    for (unsigned i = 0; i < line->n_where; i++) {
        if (strncmp(line->where[i], key, strlen(key)) == 0) {
            return "";
        }
    }
    return line->command->run == ctl_lease_list ? "family=all" : "";
}

/* Writes the query of the next page. Returns false if a filter is invalid or too long. */
static bool page_query(const struct ctl_line *line, uint64_t rest, const char *after, char *query)
{
    char page[24];

    (void)snprintf(query, QUERY_SIZE, "%s", family_of(line));
    (void)snprintf(page, sizeof page, "%llu", (unsigned long long)(rest < PAGE ? rest : PAGE));
    return ctl_add_where(line, query, QUERY_SIZE) &&
           url_add_parameter(query, QUERY_SIZE, "limit", page) &&
           (after[0] == '\0' || url_add_parameter(query, QUERY_SIZE, "after", after));
}

static bool take_page(
    const json_t *leases, bool (*take)(void *data, const json_t *lease), void *data, uint64_t *n)
{
    size_t i = 0;
    json_t *lease = NULL;

    json_array_foreach(leases, i, lease)
    {
        if (!take(data, lease)) {
            return false;
        }
        (*n)++;
    }
    return true;
}

int lease_pages(
    const struct ctl_line *line,
    uint64_t limit,
    bool (*take)(void *data, const json_t *lease),
    void *data)
{
    char after[AFTER_SIZE] = "";
    bool has_more = true;
    uint64_t n = 0;

    while (has_more && n < limit) {
        char query[QUERY_SIZE];
        struct node_response answer;
        const struct node_request request = {
            .socket = ctl_socket(line),
            .route = is_of_prefixes(line) ? REQUEST(list_prefixes) : REQUEST(list_leases),
            .query = query,
        };

        if (!page_query(line, limit - n, after, query)) {
            return CTL_USAGE;
        }

        int exit = node_call(&request, NULL, &answer);

        if (exit != CTL_DONE) {
            return exit;
        }

        const char *next = json_string_value(json_object_get(answer.body, "next"));
        const json_t *leases =
            json_object_get(answer.body, is_of_prefixes(line) ? "prefixes" : "leases");
        bool is_taken = take_page(leases, take, data, &n);

        has_more = next != NULL && json_array_size(leases) > 0;
        (void)snprintf(after, sizeof after, "%s", next == NULL ? "" : next);
        node_response_deinit(&answer);
        if (!is_taken) {
            return CTL_REFUSED;
        }
    }
    return CTL_DONE;
}
