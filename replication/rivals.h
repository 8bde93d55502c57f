#ifndef REPLICATION_RIVALS_H
#define REPLICATION_RIVALS_H

#include "replication/replica.h"

/*
 * The replica's part in fencing (fence.h): what it tells other clusters, the nodes that stand back
 * (they serve nobody, because a rival cluster prevails), and an operator's decision against one of
 * them.
 *
 * That decision is not in the log, so that it can only follow the alert: a rejoin that was
 * requested long ago, perhaps on an abandoned survivor, must not decide.
 */

/* Describes this node for a Hello, and for fence_judge(). */
struct fence replica_fence(const struct replica *r);

/* Returns whether this node stands back. It then runs no Raft, and changes none of its data. */
bool replica_stands_back(const struct replica *r);
struct rival replica_stands_back_for(const struct replica *r); /* node 0: it does not stand back */

/*
 * Records the @verdict of fence_judge() on a connection attempt with @peer, and returns the order
 * to carry out now. A node that is to stand back serves nobody from the first such verdict on. But
 * it stands back only when that verdict has lasted for some seconds, because the rival may be about
 * to lose its own quorum.
 */
enum fence_order replica_met(struct replica *r, struct rival peer, struct fence_verdict verdict);

/* Lists the other nodes that have stood back within the last seconds. Returns how many. */
unsigned replica_rivals(const struct replica *r, struct rival rivals[MEMBERS_MAX]);

/*
 * Returns the cluster time of the last recovery, for as long as a node of the old cluster may give
 * out addresses that are free here, which are then chosen last (hold_old_claim()). That is while
 * such a node has not rejoined, or has returned with clients whose leases still run. Otherwise
 * returns 0.
 */
struct instant replica_claims_since(const struct replica *r);

/* Returns whether a recent connection attempt has shown that @node stands back. */
bool replica_knows_standing_back(const struct replica *r, uint32_t node);

/* Has @node give up its cluster for this one, if it is among replica_rivals(). Returns whether it
 * is. */
bool replica_dismiss(struct replica *r, uint32_t node);

#endif
