#ifndef SERVER_ADMIN_STATUS_PATH_ALERTS_H
#define SERVER_ADMIN_STATUS_PATH_ALERTS_H

#include "server/manage/admin/status/alert_list.h"

/* Adds the alerts about traffic that fails between nodes and clients, on a link or through a relay.
 * After verdict_judge_networks(). */
void path_alerts(struct alerts *a, const struct status *status);

#endif
