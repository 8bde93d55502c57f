#ifndef REPLICATION_PEER_HOST_EXIT_H
#define REPLICATION_PEER_HOST_EXIT_H

#include "replication/peer/host.h"

/* Ends the process of a node that its cluster does not accept as it is. Private to host.c. */

/*
 * Handles the refusal of this node by @node. If the log does not record this node, it exits, so
 * that the operator learns why. Otherwise it keeps running unless it was removed, because the peer
 * may be the one that is wrong.
 */
void host_exit_if_refused(
    const struct host_config *config,
    const struct host_ops *ops,
    struct replica *replica,
    uint32_t node,
    const struct peer_refusal *refusal);

/* Ends the process if the log has commands from a later start of this node, because this start
 * could never get one accepted. */
void host_exit_if_outdated(
    const struct host_config *config,
    const struct host_ops *ops,
    const struct replica *replica,
    struct store *store);

#endif
