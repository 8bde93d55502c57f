#ifndef SERVER_ADMIN_STATUS_DNS_PORT_H
#define SERVER_ADMIN_STATUS_DNS_PORT_H

#include "server/manage/admin/status/alert_list.h"
#include "server/manage/admin/status/status.h"

/* Status and alerts of the node's built-in DNS server (server/services/dns/answer/). */

/* Fills in the members from `dns_listening` to `dns_questions`. Loop thread only. */
void dns_port_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

void dns_port_alerts(struct alerts *a, const struct status *status);

#endif
