#ifndef STORAGE_STATE_APPLY_EVENT_H
#define STORAGE_STATE_APPLY_EVENT_H

#include "storage/lease/lease_event.h"
#include "storage/state/apply.h"

/* Apply event - changes of leases with what is told of them; for apply*.c alone */

/* Replaces the row @old (NULL: none) by @new, and tells what happened. Returns 0 or ERR_*. */
int apply_lease(const struct application *a, const struct lease *old, const struct lease *new);

/* False for what the settings keep no event of. */
bool apply_wants_event(const struct application *a, enum lease_event_kind kind);

/* Tells an event that is about no lease. Returns 0 or ERR_*. */
int apply_tell(const struct application *a, const char *kind, const char *fields);

#endif
