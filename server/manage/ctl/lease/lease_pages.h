#ifndef SERVER_CTL_LEASE_LEASE_PAGES_H
#define SERVER_CTL_LEASE_LEASE_PAGES_H

#include "server/manage/ctl/api/pages.h"

/* Returns the pages of the leases that the command wants: at most @limit, or all for 0, in the
 * order of their addresses. The caller adds `columns` and `take`. The query is valid until the next
 * call. */
struct pages lease_pages(const struct ctl_line *line, uint64_t limit);

#endif
