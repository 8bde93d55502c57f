#include "server/manage/ctl/api/where_query.h"

#include <stdio.h>
#include <string.h>

#include "server/manage/ctl/api/node_client.h"

bool ctl_add_where(const struct ctl_line *line, char *query, size_t size)
{
    for (unsigned i = 0; i < line->n_where; i++) {
        const char *text = line->where[i];
        const size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_");
        char key[64];

        if (n == 0 || n >= sizeof key || text[n] != '=') {
            (void)ctl_fail(0, "--where: expected KEY=VALUE");
            return false;
        }
        (void)snprintf(key, sizeof key, "%.*s", (int)n, text);
        if (!url_add_parameter(query, size, key, text + n + 1)) {
            (void)ctl_fail(0, "--where: the filters are too long");
            return false;
        }
    }
    return true;
}
