#ifndef SERVER_ADMIN_STATUS_LINK_ALERTS_H
#define SERVER_ADMIN_STATUS_LINK_ALERTS_H

#include "server/manage/admin/status/alert_list.h"

/* Adds alerts for whatever keeps the DHCPv4 or DHCPv6 clients of @network from being served: a
 * missing or down interface, a closed socket, a firewall, or no serving node. */
void link_alerts(
    struct alerts *a, const struct status_network *network, const struct status *status);

#endif
