#ifndef SERVER_ADMIN_STATUS_VERDICT_OUTLOOK_H
#define SERVER_ADMIN_STATUS_VERDICT_OUTLOOK_H

#include "server/manage/admin/status/status.h"

/* Says what the next failure would cost: fills in `outlook` and `failover` of the verdict, from the
 * judged nodes and networks. Returns whether a network depends on one of several servers. Pure. */
bool verdict_outlook(struct status *status, struct arena *arena);

#endif
