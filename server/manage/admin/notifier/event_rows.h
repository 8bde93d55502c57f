#ifndef SERVER_ADMIN_NOTIFIER_EVENT_ROWS_H
#define SERVER_ADMIN_NOTIFIER_EVENT_ROWS_H

#include <jansson.h>
#include <stdint.h>

/* Reads the events for a notification from this node's database. Not for the loop thread. */
constexpr int EVENT_ROWS_LISTED = 20;

struct event_rows {
    uint64_t last;    /* sequence number up to which the database was searched */
    uint64_t n_total; /* the matching events, and the new clients that these only count */
    bool are_clients; /* all are new clients */
    json_t *list;     /* the first of them, for message_of_events(); nullptr if there is none */
};

/* Reads the events after the sequence number @after that have one of @kinds, such as
 * ",bound,new-client,". Returns false on error. The caller releases ret_rows->list. */
[[nodiscard]] bool event_rows_read(
    const char *database, const char *kinds, uint64_t after, struct event_rows *ret_rows);

/* Returns whether event_rows_read() would find an event. */
bool event_rows_exist(const char *database, const char *kinds, uint64_t after);

#endif
