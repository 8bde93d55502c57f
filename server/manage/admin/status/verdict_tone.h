#ifndef SERVER_ADMIN_STATUS_VERDICT_TONE_H
#define SERVER_ADMIN_STATUS_VERDICT_TONE_H

#include "server/manage/admin/status/status.h"

/*
 * How alarming the verdict and its alerts are to look. Pure.
 *
 * The severity says whom monitoring wakes, and the loss of a node is critical there. The tone says
 * what clients notice, so a failover that works is calm.
 */

#define TONE_OK      "ok"
#define TONE_CALM    "calm"    /* advice, or a failure that the other nodes make up for */
#define TONE_WARNING "warning" /* it needs a person, but clients are served */
#define TONE_RED     "red"     /* clients get no address or a wrong one, or soon will */

enum verdict_service {
    VERDICT_SERVES,
    VERDICT_WAITS,    /* for the first clients, or for the start */
    VERDICT_MAY_FAIL, /* the node cannot tell whether the requests of some still arrive */
    VERDICT_FAILS,    /* some clients, now or soon */
};

/* Fills in all tones. The verdict must have its `refused`. */
void verdict_set_tones(struct status *status, enum verdict_service service, bool all_answer);

#endif
