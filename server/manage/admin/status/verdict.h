#ifndef SERVER_ADMIN_STATUS_VERDICT_H
#define SERVER_ADMIN_STATUS_VERDICT_H

#include "server/manage/admin/status/status.h"

/*
 * The node's one judgement of its cluster: what it means for clients, the state of each node, and
 * what can be done now. The dashboard, notifications and `leasehold status` only show it. Pure.
 */

/* Fills in the alerts and the verdict. @status must already have its pools. @now is wall-clock
 * time. */
void verdict_judge(struct status *status, struct arena *arena, struct instant now);

/* The parts of that before and after the alerts. The second gives each alert an effect. */
void verdict_prepare(struct status *status, struct arena *arena);
void verdict_conclude(struct status *status, struct arena *arena, struct instant now);

#endif
