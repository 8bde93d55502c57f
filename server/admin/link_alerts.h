#ifndef ADMIN_LINK_ALERTS_H
#define ADMIN_LINK_ALERTS_H

#include "server/admin/alert_list.h"

/* Link alerts - tells what keeps the clients of @network, of either family, from the nodes */
void link_alerts(
    struct alerts *a, const struct status_network *network, const struct status *status);

#endif
