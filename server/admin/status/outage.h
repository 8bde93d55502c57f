#ifndef SERVER_ADMIN_STATUS_OUTAGE_H
#define SERVER_ADMIN_STATUS_OUTAGE_H

#include "server/admin/status/alert_list.h"
#include "server/policy/headroom.h"

/* What the loss of quorum means for clients: what this node still does, and when leases run out. */

/* The result of a scan of all leases. Without quorum they do not change, so one scan serves for the
 * whole outage. Zero-initialise. */
struct outage_forecast {
    uint64_t index;              /* the applied index at the scan; 0: no scan yet */
    struct headroom_facts facts; /* by which it judged the leases */
    uint64_t n_leases;           /* that were running at the last log entry, and are finite */
    struct instant first, last;  /* wall time at which the first and the last of them run out */
};

/* Scans the leases of both families, unless @f already has the result for @s and @facts. */
void outage_forecast_update(
    struct outage_forecast *f, const struct store *s, const struct headroom_facts *facts);

/* Fills in `outage` if the node has no quorum. @status must already have its networks. Loop thread
 * only. */
void outage_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

/* Adds the alert `no-majority`, with its consequences as details. @now is wall-clock time. */
void outage_alert(struct alerts *a, const struct status *status, struct instant now);

#endif
