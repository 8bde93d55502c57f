#ifndef SERVER_ADMIN_EVENTS_CHANGE_ENTRIES_H
#define SERVER_ADMIN_EVENTS_CHANGE_ENTRIES_H

#include <jansson.h>

/* Makes the first event of a change stand for all of it in GET /v1/activity, by what the cluster
 * has kept for its undo (storage/state/undo_record.h). Pure. */

/* Returns the query for the changes that begin with these @events, which the caller frees; or
 * nullptr when out of memory. */
char *change_entries_sql(const json_t *events);

/* Completes the @entry of the event @values, if the rows @changes of that query have its change. */
void change_entries_add(json_t *entry, const json_t *values, const json_t *changes);

#endif
