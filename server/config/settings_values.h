#ifndef CONFIG_SETTINGS_VALUES_H
#define CONFIG_SETTINGS_VALUES_H

#include "proto/settings.h"
#include "server/config/walk.h"

/* Field readers for the values of network.yaml, and the inheritance of lease times. */

/* The lease times of a scope that sets none. */
#define TIMES_NONE                     \
    {                                  \
        .min = { TIMES_UNSET_S },      \
        .default_ = { TIMES_UNSET_S }, \
        .max = { TIMES_UNSET_S },      \
        .headroom = { TIMES_UNSET_S }, \
    }

/* The default limits of a network. */
#define LIMITS_DEFAULT             \
    {                              \
        .declines = 8,             \
        .new_clients_when_low = 5, \
        .low_percent = 10,         \
    }

WALK_READER(settings_read_prefix);     /* struct ip4_prefix */
WALK_READER(settings_read_range);      /* struct ip4_range */
WALK_READER(settings_read_excludes);   /* into a struct pool */
WALK_READER(settings_read_hw_address); /* into a struct reservation; one, or the first of a list */

/* Reads the further items of a `hw-address` list. Call it once `hw-type` is known. */
void settings_read_other_macs(struct walk *w, yaml_node_t *value, struct reservation *r);
WALK_READER(settings_read_client_id);       /* into a struct reservation */
WALK_READER(settings_read_duid);            /* into a struct reservation */
WALK_READER(settings_read_agent_id);        /* struct bytes: a text, or 0x and hex */
WALK_READER(settings_read_hw_type);         /* uint8_t */
WALK_READER(settings_read_hostname);        /* struct bytes */
WALK_READER(settings_read_comment);         /* struct bytes */
WALK_READER(settings_read_limits);          /* struct network_limits */
WALK_READER(settings_read_threshold_node);  /* of a struct threshold: `node` or `host` */
WALK_READER(settings_read_tags);            /* struct bytes: space-separated tags or class names */
WALK_READER(settings_read_server_id);       /* into a struct network */
WALK_READER(settings_read_service);         /* struct ip4: a service address */
WALK_READER(settings_read_lease_time);      /* struct lease_times: a mapping, or one duration */
WALK_READER(settings_read_moment);          /* struct lease_moment: a duration or a percentage */
WALK_READER(settings_read_bootp_lease);     /* struct seconds: a duration; `lease-time` gives 0 */
WALK_READER(settings_read_match_client_id); /* into a struct network */

extern const struct schema settings_lease_time_schema;
extern const struct schema settings_limits_schema;

/* Fills in what @times leaves unset from @outer. */
void times_inherit(struct lease_times *times, const struct lease_times *outer);

/* Applies the defaults to the times that no scope has set. */
void times_complete(struct lease_times *times);

/* Sets the maximum that a single duration implies. times_complete() includes this. */
void times_resolve_max(struct lease_times *times);

#endif
