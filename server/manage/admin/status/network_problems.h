#ifndef SERVER_ADMIN_STATUS_NETWORK_PROBLEMS_H
#define SERVER_ADMIN_STATUS_NETWORK_PROBLEMS_H

#include "server/manage/admin/status/status.h"

/*
 * Adds the network problems that the nodes have detected (server/dhcp/policy/monitor/findings.h) to
 * the status, deduplicated and with a suggested fix: address conflicts, a node whose own address
 * comes from DHCP, and networks that no node or relay serves. @status must already have `service`.
 * Loop thread only.
 */
void network_problems_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

#endif
