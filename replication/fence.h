#ifndef REPLICATION_FENCE_H
#define REPLICATION_FENCE_H

#include "storage/state/lineage.h"

/*
 * Fencing after `leasehold recover`: decides which of two nodes belongs to a replaced cluster, and
 * must stop serving. Pure.
 *
 * A recovered cluster names the clusters that it replaces in each Hello. A fenced node passes that
 * on while it waits to rejoin. If two survivors have each replaced the same cluster, the later
 * recovery wins, because its operator has confirmed that all other nodes were off.
 */
struct fence {
    uint64_t cluster_id; /* 0: not known yet */
    unsigned n_replaced;
    struct peer_replaced replaced[RECOVERIES_MAX];
    struct instant recovered_at;   /* 0: the cluster is not a recovered one */
    const struct lineage *lineage; /* borrowed; may be NULL */
};

/* Describes the node that has the store @s, and was fenced out of the cluster @left (0: never). */
struct fence fence_of(const struct store *s, uint64_t left);

/* Adds the replaced clusters to @hello, which borrows them from @f. */
void fence_fill_hello(const struct fence *f, struct peer_hello *hello);

enum fence_verdict {
    FENCE_NEITHER,
    FENCE_PEER, /* the sender of the Hello must stop */
    FENCE_SELF,
};

enum fence_verdict fence_judge(const struct fence *self, const struct peer_hello *hello);

#endif
