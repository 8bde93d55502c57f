#ifndef REPLICATION_FENCE_H
#define REPLICATION_FENCE_H

#include "storage/state/lineage.h"

/*
 * Fencing after `leasehold recover`: decides what two nodes must do whose clusters have a common
 * past. Pure, and without any wall clock.
 *
 * A recovered cluster names the clusters that it replaces in each Hello, and their nodes give up
 * their files. A fenced node passes that on while it waits to rejoin.
 *
 * Two clusters are rivals if nobody can know which of them the operator wants: both have replaced
 * the same one, or a replaced one has gone on serving. A node of one of them then stands back. It
 * serves nobody, and keeps its files until an operator recovers it or takes it into the other.
 */

/* Longer than the hosts and switches of a site differ in coming back from a power cut. */
enum { FENCE_ESTABLISHED_MS = 5 * 60000 };

/* What a node says of itself in its Hello. The numbers are part of the peer protocol. */
enum fence_state {
    FENCE_WAITING = 1, /* it has started, or has been without a majority (contact.c) */
    FENCE_SERVING = 2,
    FENCE_ESTABLISHED = 3, /* its cluster has served for minutes, or ever since its recovery */
    FENCE_STANDS_BACK = 4,
};

struct node_set {
    unsigned n;
    uint32_t at[MEMBERS_MAX];
};

bool node_set_has(const struct node_set *s, uint32_t node);
bool node_set_equal(const struct node_set *a, const struct node_set *b);

/* A node of another cluster. */
struct rival {
    uint32_t node; /* 0: none */
    uint64_t cluster_id;
};

/* What a node keeps in its data directory for the fence. */
struct fence_memory {
    uint64_t left;      /* the cluster that it was fenced out of; 0: none */
    struct rival rival; /* it stands back for that one */
    /* The members that were silent when it began to serve, and have been since. Any of them may
     * have been recovered before that. */
    struct node_set unheard;
};

struct fence {
    uint32_t node;
    uint64_t cluster_id; /* 0: not known yet */
    unsigned n_replaced;
    struct peer_replaced replaced[RECOVERIES_MAX];
    enum fence_state state;
    struct instant cluster_time; /* 0: it has no log */
    unsigned n_voters;
    struct node_set unheard;
    struct node_set removed;       /* from its cluster; the last ones, if there are more */
    struct node_set dismissed;     /* they stand back, and an operator has decided against them */
    const struct lineage *lineage; /* borrowed; may be NULL */
};

/* Describes the past of the node that has the store @s. The caller adds its present state. */
struct fence fence_of(const struct store *s, const struct fence_memory *memory);

/* Adds @f to @hello, which borrows from it. */
void fence_fill_hello(const struct fence *f, struct peer_hello *hello);

/* What a node must do. The numbers are part of the peer protocol. */
enum fence_order {
    FENCE_GO_ON = 0,
    FENCE_REPLACED = 1,   /* move its files aside, and wait to rejoin */
    FENCE_STAND_BACK = 2, /* or go on doing so */
    FENCE_DISMISSED = 3,  /* stop standing back, and follow the other node's cluster */
};

struct fence_verdict {
    enum fence_order self, peer;
};

static inline bool fence_separates(struct fence_verdict v)
{
    return v.self != FENCE_GO_ON || v.peer != FENCE_GO_ON;
}

struct fence_verdict fence_judge(const struct fence *self, const struct peer_hello *hello);

/* Adds the verdict @v of @self to a Refusal, and reads it at the other end. */
void fence_fill_refusal(const struct fence *self, struct fence_verdict v, struct peer_refusal *r);
struct fence_verdict fence_read_refusal(const struct peer_refusal *r);

#endif
