#ifndef SERVER_ADMIN_CLUSTER_SAFE_CLIENTS_H
#define SERVER_ADMIN_CLUSTER_SAFE_CLIENTS_H

#include <jansson.h>

#include "server/manage/admin/common/sources.h"

/*
 * How many new clients this node can serve after a recovery before it has to use what the other
 * node of its pair gives out if that starts alone (storage/store_unclaimed.h).
 */

/* Returns the number for each pool, the lowest first. It has none if no other node would serve
 * after a start alone. */
json_t *safe_clients_list(const struct admin_sources *sources);

/* Returns the sentences that tell the operator of the @list, or JSON's null if that is empty. */
json_t *safe_clients_describe(const json_t *list);

#endif
