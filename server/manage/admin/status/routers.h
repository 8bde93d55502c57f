#ifndef SERVER_ADMIN_STATUS_ROUTERS_H
#define SERVER_ADMIN_STATUS_ROUTERS_H

#include "server/manage/admin/status/alert_list.h"
#include "server/manage/admin/status/status.h"

/* Status and alerts of router advertisement monitoring, of the kernel routes for delegated
 * prefixes, and of leasequery. Also has the handler of /v1/routes. */

/* Fills in their members of @status. Loop thread only. */
void routers_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

void routers_alerts(struct alerts *a, const struct status *status);

#endif
