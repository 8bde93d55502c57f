#ifndef SERVER_ADMIN_COMMON_EVENT_TEXT_H
#define SERVER_ADMIN_COMMON_EVENT_TEXT_H

#include "server/manage/admin/common/node_hosts.h"

/* Human-readable descriptions of events, from the templates in event_text.def. Pure. */

/* Returns a new object with the columns of @row, a row of the view `events`, and the key=value
 * pairs of its `fields` column. */
json_t *event_values(const json_t *row);

/* Returns a number among these, or 0. A field has it as a text, and hides a column of its name. */
long long event_number(const json_t *values, const char *key);

/* Returns whether @values, from event_values(), are those of an event of @kind. */
bool event_is_kind(const json_t *values, const char *kind);

/*
 * Returns a new JSON string that describes the event. If the caller has added `name` to @values,
 * that names the client. An unknown kind of event, from a newer version, is shown as its kind and
 * fields.
 */
json_t *event_sentence(const json_t *values, const struct node_hosts *nodes);

/* Adds `text` and `author` to each row in the array @rows. */
void event_text_add(json_t *rows, const struct node_hosts *nodes);

#endif
