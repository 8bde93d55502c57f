#ifndef CONFIG_SETTINGS_NAMES_H
#define CONFIG_SETTINGS_NAMES_H

#include "proto/settings.h"
#include "server/config/walk.h"

/* The `names` sections of network.yaml and node.yaml: the settings for DNS and DDNS. */

struct node_names {
    struct bytes keys; /* path of the TSIG key file, NUL-terminated; empty: none */
    bool is_silent;    /* `listen: none` */
    unsigned n_listen; /* 0: port 53 of the node's addresses on its links */
    const struct names_endpoint *listen; /* may contain the wildcard address */
};

extern const struct schema settings_names_schema;
extern const struct schema node_names_schema;

WALK_READER(settings_read_names); /* struct names_settings: a mapping, or `no` */

/* These read into a struct names_settings. */
WALK_READER(settings_read_zone);
WALK_READER(settings_read_dns_servers);
WALK_READER(settings_read_key);
WALK_READER(settings_read_account);
WALK_READER(settings_read_reverse);
WALK_READER(settings_read_named_reservations);
WALK_READER(settings_read_records);
WALK_READER(settings_read_never);
WALK_READER(settings_read_ttl);

WALK_READER(node_read_names_listen); /* into a struct node_names */

#endif
