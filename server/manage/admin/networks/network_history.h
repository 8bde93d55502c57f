#ifndef SERVER_ADMIN_NETWORKS_NETWORK_HISTORY_H
#define SERVER_ADMIN_NETWORKS_NETWORK_HISTORY_H

#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/networks/network_text.h"

/* Compares one network across the stored versions of the settings, so that no change of it is lost.
 * For HTTP threads. */

/* Returns true if both versions are stored, and the network @name is the same in them. */
bool network_history_is_same(
    const struct http_request *request, const char *name, uint64_t one, uint64_t other);

/* Returns 0, unless @d would take back what others have changed in its network since the caller
 * last changed it, up to the version @current. Then it returns the first version after the one
 * that @d stems from: the caller's, or a later one that has exactly @d. */
uint64_t network_history_outdated_since(
    const struct http_request *request, const struct network_draft *d, uint64_t current);

#endif
