#ifndef REPLICATION_PEER_HANDSHAKE_H
#define REPLICATION_PEER_HANDSHAKE_H

#include "proto/peer.h"
#include "replication/fence.h"

/*
 * Validates the Hello of a new peer connection: may this node take part in the cluster? Pure.
 *
 *   dialler                              acceptor
 *      | -- Hello ------------------------> |  validates; on error: Refusal, close
 *      | <------------------------ Hello -- |
 *      |  validates; on error: Refusal, close
 *      | <======= any other message ======> |
 *
 * A peer that is not a member according to our log is admitted if its configuration is newer: the
 * members may have changed, and it may be the leader. The same applies to a peer with another data
 * directory than our log records.
 *
 * A node is identified by its id and by the incarnation, a random number, of its data directory.
 * Each start of a directory has a greater boot id than the previous one.
 */
struct handshake_self {
    struct bytes cluster;
    uint64_t cluster_id; /* 0: not known yet */
    uint32_t node;
    uint64_t members_index; /* log index of the Raft configuration, as in our Hello */
    uint64_t applied_index;
    unsigned level;     /* the feature level in force */
    bool uses_tokens;   /* new nodes join by a token, so a trusted one needs no command */
    struct fence fence; /* what this node knows of recoveries (replication/fence.h) */
};

/* What this node knows about the node id that a Hello claims. */
struct handshake_known {
    bool is_member;
    bool is_removed;                         /* removed from the cluster for good */
    uint32_t expected;                       /* the node that we dialled; 0: it dialled us */
    uint32_t certified;                      /* the node id in its certificate; 0: plain TCP */
    uint64_t incarnation;                    /* as recorded in the log; 0: none */
    bool is_connected;                       /* another connection has this node id */
    uint64_t live_incarnation, live_boot_id; /* those of that connection */
};

/* The level in the Hello of 0.10.0, the oldest version that works in one cluster with this one. A
 * Hello has the highest level of its program, whatever the level of its cluster. */
constexpr int HANDSHAKE_LEVEL_MIN = 11;

enum handshake_outcome {
    HANDSHAKE_REFUSED = 1,   /* with a reason for the peer and for the log */
    HANDSHAKE_OTHER_DIR = 2, /* likewise; the log records another data directory for it */
    HANDSHAKE_REMOVED = 3,   /* likewise; the peer was removed and must exit */
    HANDSHAKE_FENCED = 4,    /* likewise; a recovery separates the two nodes */
};

/*
 * Returns whether a peer with the data directory @incarnation may use a node id for which this node
 * has recorded the directory @known (0: none). It may if it is a member by an entry,
 * @members_index, that is not applied here yet: it was readmitted before that entry. A directory
 * that lost its log reports index 0, and one that bootstrapped itself index 1; neither counts.
 */
bool handshake_knows_dir(
    uint64_t known, uint64_t incarnation, uint64_t members_index, uint64_t applied_index);

/* Validates a Hello. Returns 0, or a handshake_outcome with the reason in @refusal. */
[[nodiscard]] int handshake_check(
    const struct handshake_self *self,
    const struct handshake_known *known,
    const struct peer_hello *hello,
    char refusal[PEER_REFUSAL_MAX]);

/* Returns whether @refusal only says that the cluster is still adding the node. Every node that
 * joins by a token meets it for a moment. */
bool handshake_is_routine(const char *refusal);

#endif
