#ifndef STORAGE_STATE_APPLY_H
#define STORAGE_STATE_APPLY_H

#include "storage/state/state.h"

/* Apply - a command of the log and the state that it changes, for apply*.c alone */

/* One command being applied. */
struct application {
    struct store *s;
    const struct command *c;
    uint64_t index;
    struct instant now;
    unsigned level; /* in force at this index */
};

/* Apply one kind of command each: apply_bind() and so on, in apply*.c. Return 0 or ERR_*. */
#define X(id, name, ...) int apply_##name(const struct application *a, struct result *result);
COMMAND_MAP(X)
#undef X

/* Answers a Bind that was applied before, while the client still has the lease. */
void apply_bind_again(const struct application *a, struct result *result);
void apply_bind6_again(const struct application *a, struct result *result);

/* True when some reservation that a command has made does not go with @fresh, new settings. */
bool apply_has_misfit(const struct application *a, const struct network_map *fresh);

/* True when the state is as an operator's command, which was applied before, would leave it. */
bool apply_is_in_force(const struct application *a);
bool apply6_is_in_force(const struct application *a);

#endif
