#ifndef SERVER_ADMIN_STATUS_RECEIVERS_H
#define SERVER_ADMIN_STATUS_RECEIVERS_H

#include "server/manage/admin/status/alert_list.h"

/* The receivers of notifications in the status, and the alerts about them. */

/* Fills in status->receivers, with the heartbeat as the last one. Loop thread only. */
void receivers_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

void receivers_alerts(struct alerts *a, const struct status *status);

#endif
