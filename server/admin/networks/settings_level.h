#ifndef SERVER_ADMIN_NETWORKS_SETTINGS_LEVEL_H
#define SERVER_ADMIN_NETWORKS_SETTINGS_LEVEL_H

#include "server/admin/common/handler.h"
#include "server/config/settings_file.h"

/* Checks new settings against the cluster's feature level, for a change and its dry run alike. */

/* Returns whether the cluster can apply @settings. If not, @answer names the keys that are too
 * new. */
bool settings_level_allows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings);

#endif
