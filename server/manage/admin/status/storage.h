#ifndef SERVER_ADMIN_STATUS_STORAGE_H
#define SERVER_ADMIN_STATUS_STORAGE_H

#include "server/manage/admin/status/capacity.h"

/* How much of the smallest member's room (storage/room.h) the leases and registrations take. */

/* Fills in `storage`. */
void storage_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

void storage_alerts(struct alerts *a, const struct status *status);

#endif
