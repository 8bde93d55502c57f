#ifndef SERVER_CTL_LEASE_LEASE_PAGES_H
#define SERVER_CTL_LEASE_LEASE_PAGES_H

#include <jansson.h>

#include "server/manage/ctl/common/command.h"

/* Fetches the leases of a node page by page, filtered by the command's --where options. */

/* Calls @take for at most @limit leases, in address order. @take returns false to abort, and prints
 * its own error; other errors are printed here. Returns the exit code. */
int lease_pages(
    const struct ctl_line *line,
    uint64_t limit,
    bool (*take)(void *data, const json_t *lease),
    void *data);

#endif
