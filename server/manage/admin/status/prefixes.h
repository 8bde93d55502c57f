#ifndef SERVER_ADMIN_STATUS_PREFIXES_H
#define SERVER_ADMIN_STATUS_PREFIXES_H

#include "server/manage/admin/status/alert_list.h"
#include "server/manage/admin/status/status.h"

/* Status and alerts of the named prefixes. */

/* Fills in status->named_prefixes. Loop thread only. */
void prefixes_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

void prefixes_alerts(struct alerts *a, const struct status *status);

#endif
