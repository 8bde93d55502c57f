#ifndef IMPORT_COMPARE_COMPARE_H
#define IMPORT_COMPARE_COMPARE_H

#include "proto/settings.h"
#include "server/import/plan/plan.h"
#include "storage/settings/network.h"

/*
 * Compares what clients got from another DHCP server, or from earlier settings, with what they get
 * from a network.yaml.
 *
 * The same synthetic clients query both sides. In each subnet these are an unknown client, a member
 * of each class (built from its condition), and every client with a reservation there. Of the
 * clients with a global reservation, one of each kind is tried in every subnet. The old server's
 * reply is computed from its imported configuration, and both sides run through the code that
 * answers real clients. So every change of the settings shows up in the replies that it affects.
 */
#define COMPARE_OTHERS  "others"  /* as `clients`: those without a class or a reservation */
#define COMPARE_NOTHING "nothing" /* as a value: it is not sent */

struct compare_row {
    struct compare_row *next;
    const char *network; /* its name */
    const char *subnet;  /* "10.0.0.0/24" */
    unsigned n_subnets;  /* subnets with this difference, including this one */
    const char *clients; /* "class phones" */
    const char *what;    /* "routers" */
    const char *had, *has;
};

struct compare_result {
    struct compare_row *rows;
    unsigned n;
    bool is_partial; /* compare_maps() has skipped some clients */
};

/*
 * Compares the imported configuration @old with @encoded, the settings as settings_file_parse()
 * encodes them. The rows live as long as the plan. A note in the import report of @old about an
 * option that could not be imported becomes PLAN_TAKEN if the settings have that option. Returns 0
 * or ERR_NOMEM.
 */
int compare_settings(struct plan *old, struct bytes encoded, struct compare_result *ret_result);

/*
 * Compares two versions of the settings, in both families. Subnets that only @new has get no rows.
 * Time and memory are bounded, so that a node can do this. The rows live in @p, which may be empty.
 * Returns 0 or ERR_NOMEM.
 */
int compare_maps(
    struct plan *p,
    const struct network_map *old,
    const struct network_map *new,
    struct compare_result *ret_result);

/* Makes a map of the imported configuration @p. Returns 0, ERR_NOMEM or SETTINGS_FILE_INVALID. */
int compare_map_of_plan(struct plan *p, struct network_map **ret_map);

/* Makes a map of what settings_file_parse() has encoded. Returns 0 or ERR_NOMEM. */
int compare_map_of(struct bytes encoded, struct network_map **ret_map);

#endif
