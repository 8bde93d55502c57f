#ifndef SERVER_POLICY_FAILOVER_HOLDER_H
#define SERVER_POLICY_FAILOVER_HOLDER_H

#include "replication/serving.h"
#include "storage/settings/network.h"

/*
 * Failover of the service address (virtual IP): decides which node of a network holds it.
 *
 * Pure, and needs no consensus: two holders at once give the same answers, and a moment without a
 * holder only costs the retransmission of a renewal.
 */

/* Returns the preferred holder, or 0 if there is none: among the serving nodes that can take the
 * address, the one with the lowest `delay-threshold`, then the lowest id. */
uint32_t holder_of(const struct network *network, const struct serving_view *view);

/* Returns whether this node should hold the address. If it @has_it, it keeps it until a preferred
 * node reports that it has taken it, so that some node always answers. */
bool holder_is_me(const struct network *network, const struct serving_view *view, bool has_it);

/* Returns whether a node that this one does not hear has the address, and will not give it up: it
 * is preferred, or cannot learn of this node. It keeps the address if both are on one link. */
bool holder_has_rival(const struct network *network, const struct serving_view *view);

/* Returns whether another node reports that it has the address. */
bool holder_is_other(const struct serving_view *view);

#endif
