#ifndef REPLICATION_STATUS_H
#define REPLICATION_STATUS_H

#include "base/event.h"
#include "base/hash.h"
#include "replication/clock.h"
#include "replication/replica.h"
#include "replication/wall_clocks.h"

/*
 * Status - keeps what each member last said of itself, this node included
 *
 * Soft state: it decides who answers and what people read for cluster time, never who owns an
 * address. Pure: every time is an argument.
 */
struct member_service {
    bool is_open;     /* link up, socket open, not draining */
    bool relays_only; /* the same, but for relays alone */
    bool holds_service, cannot_hold_service;
    unsigned n_held_back;
    uint32_t held_back[MEMBERS_MAX]; /* nodes that the member does not count yet */
    unsigned n_deaf;
    uint32_t deaf[MEMBERS_MAX]; /* nodes that miss clients which the member hears */
    struct event_latch gone;    /* it does not serve, or has not for long enough */
};

struct member_network {
    char name[NETWORK_NAME_MAX];
    struct ip4 server_id; /* kept when the member stops serving the network; so are the others */
    unsigned n_other_ids;
    struct ip4 other_ids[SERVER_IDS_MAX];
    bool has_link; /* the member has one there, as it said last */
    struct member_service of[SERVING_FAMILIES];
};

static inline bool status_has_open(const struct member_network *n)
{
    return n->of[SERVING_IPV4].is_open || n->of[SERVING_IPV6].is_open;
}

struct member_progress {
    uint64_t target;   /* the index that it is to apply next */
    int64_t waited_ms; /* for that, while it was heard */
    bool is_stalled;
};

struct member {
    uint32_t node;
    enum member_role role;
    char address[MEMBER_ADDRESS_MAX];
    struct ip4 host; /* from the address; IP4_ANY: it is a name */
    bool is_heard;
    bool is_cut;             /* its connection has ended, and no other has begun */
    struct instant heard_at; /* monotonic */
    struct instant wall;     /* its wall clock then */
    int64_t late_ms;         /* how late that was read: this node may have been stopped */
    bool has_offset;
    int64_t offset_ms; /* our monotonic clock less its own, for what is read at once */
    int64_t skew_ms;
    uint64_t applied_index, term;
    struct member_progress progress;
    uint32_t leader;
    bool has_majority, has_time_server;
    struct instant since; /* cluster time; it promises no older holds without the log; 0: none */
    bool disk_hangs;
    unsigned write_ms; /* to its log; 0: not told */
    struct peer_https https;
    uint64_t question;          /* the last one that it asked this node */
    uint64_t answered, log_end; /* the last one of this node that it had read, and its log then */
    struct digest digest;       /* its rows at applied_index */
    uint64_t compared_index;    /* where that was last compared with this node's; 0: never */
    bool has_same_digest;       /* at that index */
    unsigned n_networks;
    struct member_network networks[NETWORKS_MAX];
};

struct status_table {
    unsigned n, self; /* `self` is the index of this node */
    unsigned timeout_ms;
    struct instant judged_at;           /* monotonic; by status_judge_progress() */
    struct member members[MEMBERS_MAX]; /* those of node.yaml by node id, then as they came */
};

/* Returns false when @config does not list its own node, or lists a node twice. */
bool status_init(struct status_table *t, const struct replica_config *config);

struct status_change {
    bool has_changed; /* anything */
    bool is_new;      /* the index belongs to another member now */
};

/* Notes that @m is a member in @role. A former member keeps its place until that is needed.
 * Returns the index, or -1 when there are too many. */
int status_put_member(
    struct status_table *t,
    const struct replica_member *m,
    enum member_role role,
    struct status_change *ret_change);

/* Returns the index of @node, or -1. */
int status_index_of(const struct status_table *t, uint32_t node);

/* Returns the index of a network of @m, or -1. */
int status_network_of(const struct member *m, struct bytes name);

struct status_times {
    struct instant monotonic, wall;
};

/* Notes that member @i has said @s. Call it for this node, too, before its own status is sent. */
void status_heard(
    struct status_table *t,
    unsigned i,
    const struct peer_status *s,
    const struct status_times *now);

/* Notes that a connection to member @i has begun, whose machine may have started anew; or ended. */
void status_connected(struct status_table *t, unsigned i, bool is_up);

/* Returns whether a member said something within the timeout; this node itself always has. */
bool status_is_fresh(const struct status_table *t, unsigned i, struct instant monotonic);
unsigned status_count_voters(const struct status_table *t);
unsigned status_count_fresh(const struct status_table *t, struct instant monotonic); /* voters */
bool status_has_majority(const struct status_table *t, struct instant monotonic);

/* Returns whether a majority of the voters has answered @question, and none of their logs went
 * beyond @applied then. This node's own ended at @own_end when it asked. */
bool status_confirms(
    const struct status_table *t, uint64_t question, uint64_t own_end, uint64_t applied);

/* Collects the wall clocks of all fresh voters, moved on to @now. Leaves out those that were read
 * more than STATUS_LATE_MS late: a node that was stopped reads what a clock said long ago. */
enum { STATUS_LATE_MS = 1000 };

void status_wall_clocks(
    const struct status_table *t, const struct status_times *now, struct wall_clocks *ret_clocks);

void status_describe(
    const struct status_table *t,
    unsigned i,
    struct instant monotonic,
    struct replica_peer *ret_peer);

/* ---- status_progress.c */

/* A member is stalled when it has been heard for so long, and still lacks an entry that another
 * member had applied before. It counts for nothing then, whatever it says of itself. */
enum { STATUS_STALLED_MS = 10000 };

/* Notes who is stalled at @monotonic, this node included; call often. */
void status_judge_progress(struct status_table *t, struct instant monotonic);

/* ---- status_view.c */

/* A node that serves again after it had stopped is counted when it has served for a while, so that
 * one that comes and goes does not take the clients with it. The while doubles each time that it
 * stops within ten minutes (base/event.h). Every member tells which nodes it does not count, and
 * then no other member counts them: all have the same order of nodes. If no other node served when
 * it came back, it counts at once and goes on to: so at the start of a cluster. */
enum { STATUS_PROVEN_MS = 500 };

/* A node that misses clients on the link which this node hears does not count there. This node
 * itself does not count if another one says so of it, and it hears nothing that the other misses:
 * else the wire is in two parts. */

/* Notes who serves at @monotonic; call often. Returns whether other nodes count now. */
bool status_tick(struct status_table *t, struct instant monotonic);

/* Fills in the nodes that this one does not count on @network, for its own status message. */
void status_held_back(
    const struct status_table *t, struct instant monotonic, struct network_status *network);

/* Returns whether member @i said last that it serves @network, by either family. */
bool status_is_open(const struct status_table *t, unsigned i, struct bytes network);

/* Find who serves @network, by IPv4 and by IPv6. The caller sets `self` and `has_majority`. */
void status_serving(
    const struct status_table *t,
    struct bytes network,
    struct instant monotonic,
    struct serving_view *ret_view);
void status_serving6(
    const struct status_table *t,
    struct bytes network,
    struct instant monotonic,
    struct serving_view *ret_view);

#endif
