#ifndef SERVER_ADMIN_STATUS_ALERT_LIST_H
#define SERVER_ADMIN_STATUS_ALERT_LIST_H

#include "server/admin/status/alerts.h"

/* Collects alerts, and adds to each the title and the suggested steps of its kind from
 * alerts.def. */

enum alert_kind {

#define ALERT(kind, ...) ALERT_IS_##kind,
#include "server/admin/status/alerts.def"
#undef ALERT
    ALERT_KINDS,
};

enum alert_severity { ALERT_CRITICAL, ALERT_WARNING, ALERT_SEVERITIES };

struct alerts {
    struct arena *arena;
    struct status_alert lists[ALERT_SEVERITIES][ALERTS_MAX + 1];
    unsigned n[ALERT_SEVERITIES];      /* alerts stored */
    unsigned n_more[ALERT_SEVERITIES]; /* alerts beyond ALERTS_MAX, only counted */

    /* The context of the next alerts, set by alerts_about(). */
    long long node;      /* 0: no particular node */
    const char *network; /* or NULL */
    const char *subject; /* an address, a subnet, an interface or a hook; or NULL */
    const char *since;   /* start time, or NULL if unknown */

    /* Sentences for the next alert alone. Unlike its text, which is a label of a metric, they may
     * have times and numbers that change. */
    struct status_texts details;
};

const char *alert_kind_name(enum alert_kind kind);
enum alert_kind alert_kind_named(const char *name); /* ALERT_IS_MORE if unknown */

/* Sets the context of the next alerts, and resets `since`. */
void alerts_about(struct alerts *a, long long node, const char *network, const char *subject);

/* Adds an alert. Those with the same id, network and node are one alert in Prometheus. */
__attribute__((format(printf, 4, 5))) void alerts_add(
    struct alerts *a, enum alert_severity severity, enum alert_kind kind, const char *format, ...);

/* Stores the alerts in @status, critical ones first. */
void alerts_finish(struct alerts *a, struct status *status);

#endif
