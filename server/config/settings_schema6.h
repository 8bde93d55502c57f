#ifndef CONFIG_SETTINGS_SCHEMA6_H
#define CONFIG_SETTINGS_SCHEMA6_H

#include "proto/settings.h"
#include "server/config/walk.h"

/* Settings schema6 - the keys of `ipv6` in a network, and of `leasequery` */

extern const struct schema settings_ipv6_schema;
extern const struct schema settings_leasequery_schema; /* of a struct leasequery_record */

struct leasequery_record {
    unsigned n_from;
    const struct prefix6 *from;
    bool refuses_active;
};

/* Skips the key in its turn: `ipv6` inherits from keys that may stand behind it. */
WALK_READER(settings_skip_ipv6);

/* Reads `ipv6` of the network at @node, if it has the key, when all else of @n has been read. */
void settings_read_ipv6(struct walk *w, yaml_node_t *node, struct network *n);

/* Reads struct network_limits over those that are there. */
WALK_READER(settings_read_limits6);

/* Reads the number of a struct delegation. */
WALK_READER(settings_read_excluded);

/* Completes the times of all places in @n with @outer. Returns 0 or ERR_NOMEM. */
int settings_inherit_times6(struct network6 *n, const struct times6 *outer, struct arena *arena);

#endif
