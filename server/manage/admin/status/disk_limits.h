#ifndef SERVER_ADMIN_STATUS_DISK_LIMITS_H
#define SERVER_ADMIN_STATUS_DISK_LIMITS_H

#include "server/manage/admin/status/alert_list.h"

/* Adds an alert for each member whose disk limits the database, or soon will. */
void disk_limits_alerts(struct alerts *a, const struct status *status);

#endif
