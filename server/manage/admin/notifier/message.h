#ifndef SERVER_ADMIN_NOTIFIER_MESSAGE_H
#define SERVER_ADMIN_NOTIFIER_MESSAGE_H

#include "server/manage/admin/status/status.h"
#include "server/services/notify/schedule/schedule.h"

/* Writes the notifications for alerts and for events. Pure. Their memory comes from @arena, which
 * the caller checks for exhaustion; they do not refer to the other arguments. */

struct message_context {
    const struct status *status;
    const char *link; /* to the dashboard; "": none */
    struct arena *arena;
    int64_t wall_ms;
};

/* For the first alert, in at most 40 words: what it means for clients, the host and the time, and
 * one step. The others get a line each. The status must have its verdict. It may reorder
 * @batch. */
struct notification message_of_alerts(
    const struct message_context *c, struct schedule_batch *batch);

/* One line for each of @events, an array of event_values() with the client's `name` and `vendor`.
 * They are the first of @n_total. For people, one that is no longer news begins with its time. */
struct notification message_of_events(
    const struct message_context *c, const json_t *events, uint64_t n_total, bool are_clients);

#endif
