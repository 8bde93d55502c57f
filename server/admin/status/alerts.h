#ifndef SERVER_ADMIN_STATUS_ALERTS_H
#define SERVER_ADMIN_STATUS_ALERTS_H

#include "server/admin/status/status.h"

/*
 * Derives alerts for the operator from a node's status.
 *
 * Alert conditions are defined only here; alerts.def has their titles and fixes. GET /v1/status,
 * /metrics and the dashboard show the same list. The rules in deploy/prometheus add minimum
 * durations, and conditions that are visible only from outside.
 */
enum {
    ALERTS_MAX = 50, /* per severity; further ones are only counted */
    ALERT_TEXT_MAX = 600,
    ALERT_CERTIFICATE_DAYS = 14,
    ALERT_SKEW_MS = 2000,
    ALERT_MISSED_DAYS = 1,     /* how long missed events of a hook raise an alert */
    ALERT_LAG = 10000,         /* log entries */
    ALERT_WRITE_MS = 100,      /* disk write latency, if also four times that of the fastest node */
    ALERT_WAL_PAGES = 16000,   /* of 4 KiB; a busy node passes half of it without any reader */
    ALERT_POOL_FREE_PART = 10, /* nearly full: less than 1/n of a subnet's pools is free */
    /* The earlier warning if more addresses are held only by headroom than are free: a lower
     * headroom takes effect only as leases are renewed. */
    ALERT_POOL_HEADROOM_PART = 4,
};

/* Fills in status->alerts, critical ones first. @status must already have its pools. @now is
 * wall-clock time. */
void alerts_find(struct status *status, struct arena *arena, struct instant now);

#endif
