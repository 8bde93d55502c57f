#ifndef SERVER_ADMIN_STATUS_HOLDS_H
#define SERVER_ADMIN_STATUS_HOLDS_H

#include "server/manage/admin/status/alert_list.h"

/* The status of `without-quorum: serve`: where it applies, this node's spare addresses, and the
 * nodes for which closed holds wait. */

/* Fills in `holds`, `spares`, `unvouched`, `former_holds` and `outage.spares_until_ms`.
 * @status must already have its members. Loop thread only. */
void holds_collect(const struct admin_sources *sources, struct arena *arena, struct status *status);

/* Returns whether there are networks, and all have `without-quorum: serve`. */
bool holds_serve_everywhere(const struct status *status);

/* Returns whether closed holds wait for @n until it returns, or an operator declares it off. */
bool holds_need_operator(const struct status_unvouched *n);

/* Adds to the next alert, about a full pool in its network, for which nodes closed holds wait. */
void holds_explain_shortage(struct alerts *a, const struct status *status);

/* Returns whether @n has pools of addresses in that family, and so can have spare ones. */
bool holds_has_pools(const struct network *n, bool is_ipv6);

#endif
