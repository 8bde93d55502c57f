#ifndef SERVER_ADMIN_STATUS_CAPACITY_H
#define SERVER_ADMIN_STATUS_CAPACITY_H

#include "server/manage/admin/status/alert_list.h"

/* Reports IPv4 subnets that run out of addresses, and IPv6 networks that near `max-leases`. */

/* Fills in `lease_limits6`, `low_subnets` and `exhausted_subnets`. Loop thread only. */
void capacity_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

/* Any thread. */
void capacity_alerts(struct alerts *a, const struct status *status);

/* Returns whether @network has free addresses of the same family outside its full @subnet. */
bool capacity_has_other_subnet(
    const struct status *status, const char *network, const char *subnet);

#endif
