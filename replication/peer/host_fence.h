#ifndef REPLICATION_PEER_HOST_FENCE_H
#define REPLICATION_PEER_HOST_FENCE_H

#include "replication/peer/host.h"

/*
 * The host's side of the fence (replication/fence.h): carries out its orders, and keeps what the
 * next start must know in the files `fenced` and `standing-back`.
 */

/* Returns the rival for which the node stands back, if there is one. */
struct rival host_fence_read_rival(const char *dir);

/*
 * Carries out @order, which comes from a meeting with @peer. If that changes what this node is, it
 * restarts the process without returning to the loop, so no client is answered any more.
 */
void host_fence_obey(
    const struct host_config *config,
    const struct host_ops *ops,
    uint64_t cluster_id,
    struct rival peer,
    enum fence_order order);

/* Has @mesh dial the members of a replaced cluster that have not rejoined, except for @self. */
void host_fence_dial_formers(struct mesh *mesh, const struct store *s, uint32_t self);

#endif
