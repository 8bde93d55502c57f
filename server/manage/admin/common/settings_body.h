#ifndef SERVER_ADMIN_COMMON_SETTINGS_BODY_H
#define SERVER_ADMIN_COMMON_SETTINGS_BODY_H

#include "server/config/settings_file.h"
#include "server/manage/admin/common/handler.h"

/* Reads new settings from the body of a request, and checks them against the cluster's feature
 * level, for a change and its dry run alike. */

/* Returns whether this node has the memory to read the body, which is YAML from outside. If not,
 * @answer is 413. Settings that the cluster has stored are read whatever they take. */
[[nodiscard]] bool settings_body_fits(
    const struct http_request *request, struct http_answer *answer);

/* Returns the memory of a request that has read YAML to the system. Otherwise the thread of each
 * connection could keep as much in an arena of malloc(). */
void settings_body_trim(void);

/* Reads the text with the defaults of the cluster's feature level. Returns nullptr with @answer
 * filled in, which is 422 if the text has errors. */
struct settings_file *settings_read(const struct http_request *request, struct http_answer *answer);

/* Returns whether the cluster can apply @settings. If not, @answer names the keys that are too
 * new. */
bool settings_level_allows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings);

#endif
