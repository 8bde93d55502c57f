#ifndef SERVER_ADMIN_STATUS_PATH_FAULTS_H
#define SERVER_ADMIN_STATUS_PATH_FAULTS_H

#include "server/admin/status/status.h"
#include "server/policy/monitor/evidence.h"

enum { PATH_FAULTS_MAX = 32 };

/* Lists in `path_faults` and `relays_unheard` what was @seen of @node on @p, with the address of
 * that node to which a relay should send. Loop thread only. */
void path_faults_add(
    const struct admin_sources *sources,
    struct arena *arena,
    struct status *status,
    const struct path *p,
    long long node,
    enum seen seen);

#endif
