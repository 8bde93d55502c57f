#ifndef SERVER_NOTIFY_SCHEDULE_MARKS_H
#define SERVER_NOTIFY_SCHEDULE_MARKS_H

#include "proto/peer.h"

/*
 * Marks: how nodes agree who sends a notification, without a leader and without the log. Pure.
 *
 * A node's status message has one mark for each pair of a receiver and an alert that the node
 * tracks, and up to two for each receiver of events: its cursor and its quota. A mark has a counter
 * of what the receiver has accepted, which only grows, so every node adopts the highest one that it
 * sees. Of the nodes that have the same thing to send, the one with the lowest id goes first.
 *
 * On the wire a mark is the key (4 bytes), the flags (1) and the counter (8), in network order.
 */
constexpr int MARK_SIZE = 13;
constexpr int MARKS_MAX = GOSSIP_NOTIFY_MAX / MARK_SIZE;
/* head start of each preceding node whose deliveries fail */
constexpr int MARK_FAILOVER_MS = 30000;
constexpr int MARK_SLOT_MS = 6000; /* see marks_is_own_turn() */

enum mark_flag {
    MARK_FIRING = 1,  /* the node has the alert, or had it a moment ago */
    MARK_READY = 2,   /* it will send the alert when that is due, or the events */
    MARK_ENDING = 4,  /* it will send the end of the alert */
    MARK_FAILING = 8, /* its last delivery to this receiver failed */
    MARK_UNTOLD = 16, /* with MARK_FIRING: the last message does not describe what it has now */
};

struct mark {
    uint32_t key;
    uint8_t flags;
    uint64_t counter;
};

/* The encoded marks of one node. */
struct marks {
    uint32_t node;
    size_t n; /* bytes */
    uint8_t at[GOSSIP_NOTIFY_MAX];
};

/* Appends @mark, unless @m is full. Without the mark, a message may be sent twice. */
void marks_add(struct marks *m, struct mark mark);

struct marks_peers {
    uint32_t self;
    unsigned n;
    const struct marks *at;
};

/* What the peers report about one key. */
struct marks_summary {
    bool is_known;    /* a peer has the mark */
    bool is_firing;   /* with MARK_FIRING */
    bool is_told;     /* and without MARK_UNTOLD: the last message is still true */
    uint64_t counter; /* the highest */
    bool is_preceded; /* a node with a lower id competes, and can deliver */
    unsigned n_failing, n_failing_before; /* competitors whose deliveries fail; with a lower id */
};

/* Summarises the marks with @key. Peers that have set @flag compete with this node for sending. */
struct marks_summary marks_find(const struct marks_peers *peers, uint32_t key, enum mark_flag flag);

/*
 * Returns true if this node may send a message that has been due for @due_ms.
 *
 * Nodes whose deliveries fail all retry. They take turns in slots of the wall clock, so that the
 * others learn of the first success before they try again.
 */
bool marks_is_own_turn(const struct marks_summary *s, int64_t due_ms, int64_t wall_ms);

#endif
