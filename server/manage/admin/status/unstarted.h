#ifndef SERVER_ADMIN_STATUS_UNSTARTED_H
#define SERVER_ADMIN_STATUS_UNSTARTED_H

#include "server/manage/admin/status/alert_list.h"
#include "server/manage/admin/status/status.h"

/* Status and alerts of the parts that any node runs without, because they cannot start. */

/* Fills in the member `unstarted`. Loop thread only. */
void unstarted_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

void unstarted_alerts(struct alerts *a, const struct status *status);

#endif
