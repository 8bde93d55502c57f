#include "replication/peer/host_exit.h"

#include "base/log.h"
#include "replication/rivals.h"

const char host_not_admitted[] = "a member of the cluster refuses this node";

void host_exit_if_refused(
    const struct host_config *config,
    const struct host_ops *ops,
    struct replica *replica,
    uint32_t node,
    const struct peer_refusal *refusal)
{
    char text[LOG_TEXT_MAX];

    if (refusal->is_removed) {
        replica_end_removed(replica);
    }
    if (replica_is_named(replica) || config->replica.joins || config->replica.rejoins ||
        replica_stands_back(replica)) {
        return; /* a joining node waits until it is added */
    }
    log_error(
        "not-admitted",
        "peer=%u reason=\"%s\" next=\"check node, data and the cluster's name in node.yaml\"",
        node,
        log_reason(refusal->reason, text, sizeof text));
    ops->fatal(ops->data, host_not_admitted);
}

void host_exit_if_outdated(
    const struct host_config *config,
    const struct host_ops *ops,
    const struct replica *replica,
    struct store *store)
{
    if (!replica_is_outdated(replica)) {
        return;
    }
    log_warning(
        "start-outdated",
        "node=%u reason=\"its disk is new or was restored while its clock was behind, or its "
        "running VM was reverted to a snapshot: the log has later commands of this node, and takes "
        "no leases from an earlier state of it\" next=\"the node ends; start it again\"",
        config->replica.node);
    (void)store_commit(store); /* the next start derives a later boot id from the database */
    ops->fatal(ops->data, "the log has later commands of this node");
}
