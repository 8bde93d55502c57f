#ifndef REPLICATION_FENCE_H
#define REPLICATION_FENCE_H

#include "storage/state/lineage.h"

/*
 * Fencing after `leasehold recover`: decides what two nodes must do whose clusters have a common
 * past. Pure, and without any wall clock.
 *
 * A recovered cluster names the clusters that it replaces in each Hello (the first message of a
 * peer connection), and their nodes give up their files. But two clusters are rivals if both have
 * replaced the same one, or if a replaced one has gone on serving. If only one has stored a lease
 * or a change since they parted, that one goes on, and otherwise the one that has served longer.
 * These values are in the logs, and so the same for all members. A node of the other stands back:
 * it serves nobody, and keeps its files until an operator recovers it or takes it into the other.
 */

/* Longer than a host takes to reboot, and than the hosts of a site start apart after a power
 * cut. */
constexpr int FENCE_REBOOT_MS = 5 * 60000;

/* What a node says of itself in its Hello. The numbers are part of the peer protocol. */
enum fence_state {
    FENCE_WAITING = 1, /* it has just started, or has been without a majority (contact.c) */
    FENCE_SERVING = 3,
    FENCE_STANDS_BACK = 4,
    FENCE_ALONE = 5, /* it has been without a majority for FENCE_REBOOT_MS */
};

struct node_set {
    unsigned n;
    uint32_t at[MEMBERS_MAX];
};

bool node_set_has(const struct node_set *s, uint32_t node);

/* A node of another cluster. */
struct rival {
    uint32_t node; /* 0: none */
    uint64_t cluster_id;
};

/* All that the decision needs to know about one node and its cluster. */
struct fence {
    uint32_t node;
    uint64_t cluster_id; /* 0: not known yet */
    unsigned n_replaced;
    struct peer_replaced replaced[RECOVERIES_MAX]; /* the clusters that its cluster has replaced */
    enum fence_state state;
    bool lacks_settings; /* it is new, wiped or fenced, and so no side in any comparison */
    /* how long its cluster had served with quorum, by its last entry (storage/state/served.h) */
    int64_t logged_ms;
    int64_t served_ms;      /* the same, with what its cluster has served since */
    struct instant used_at; /* store_used_at(); 0: its log does not record that */
    uint64_t n_choices; /* grows when an operator recovers a node that is fenced or stands back */
    /* the nodes removed from its cluster; the last ones, if there are more */
    struct node_set removed;
    /* nodes that stand back, and against which an operator has decided */
    struct node_set dismissed;
    const struct lineage *lineage; /* borrowed; may be nullptr */
};

/* Describes the past of a node in @state that has the store @s. The caller adds the rest. */
struct fence fence_of(const struct store *s, enum fence_state state);

/* Adds @f to @hello, which borrows from it. */
void fence_fill_hello(const struct fence *f, struct peer_hello *hello);

/* What a node must do. The numbers are part of the peer protocol. */
enum fence_order {
    FENCE_GO_ON = 0,
    FENCE_REPLACED = 1,   /* move its files aside, and wait to rejoin */
    FENCE_STAND_BACK = 2, /* or go on doing so */
    FENCE_DISMISSED = 3,  /* stop standing back, and follow the other node's cluster */
    FENCE_UNDECIDED = 4,  /* go on, until the replaced cluster has quorum or is fenced */
};

struct fence_verdict {
    enum fence_order self, peer;
};

/* Returns whether @v forbids the two nodes to work together. */
static inline bool fence_separates(struct fence_verdict v)
{
    return v.self != FENCE_GO_ON || v.peer != FENCE_GO_ON;
}

/* Decides what this node (@self) and the sender of @hello must each do. */
struct fence_verdict fence_judge(const struct fence *self, const struct peer_hello *hello);

/* Add the verdict @v of @self to a Refusal (the reply to a refused Hello), and read it at the other
 * end. */
void fence_fill_refusal(const struct fence *self, struct fence_verdict v, struct peer_refusal *r);
struct fence_verdict fence_read_refusal(const struct peer_refusal *r);

#endif
