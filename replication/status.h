#ifndef REPLICATION_STATUS_H
#define REPLICATION_STATUS_H

#include "base/event.h"
#include "base/hash.h"
#include "replication/clock.h"
#include "replication/replica.h"
#include "replication/wall_clocks.h"

/*
 * The status table: the latest status message (heartbeat) of each member, including this node. It
 * is the cluster's failure detector, and decides whether this node has quorum. Pure: every time is
 * an argument.
 *
 * This is soft state. It decides which node answers a client and which times are displayed, but
 * never who owns an address.
 */

/* What a member reports about its service in one network and address family. */
struct member_service {
    bool is_open;     /* interface up, socket open, not drained */
    bool relays_only; /* the same, but only for relayed clients */
    bool has_service_address, cannot_take_service;
    unsigned n_damped;
    /* nodes that it does not count as serving yet, because they have only just returned
     * (STATUS_DAMPING_MS) */
    uint32_t damped[MEMBERS_MAX];
    unsigned n_unreachable;
    uint32_t unreachable[MEMBERS_MAX]; /* nodes that miss clients which this member receives */
    struct event_latch gone;           /* on: not serving, or not yet for long enough */
};

struct member_network {
    char name[NETWORK_NAME_MAX];
    struct ip4 server_id; /* this and other_ids are kept when the member stops serving */
    unsigned n_other_ids;
    struct ip4 other_ids[SERVER_IDS_MAX];
    bool has_link; /* it reported a link to the network in its last status */
    struct member_service of[SERVING_FAMILIES];
};

static inline bool status_has_open(const struct member_network *n)
{
    return n->of[SERVING_IPV4].is_open || n->of[SERVING_IPV6].is_open;
}

/* Whether a member keeps up with the log (STATUS_STALLED_MS). */
struct member_progress {
    uint64_t target;   /* the log index that the member is expected to apply next */
    int64_t waited_ms; /* time spent waiting for that, while it was reachable */
    bool is_stalled;
};

/* The round trip to a member, measured by the echo in its status messages. */
struct member_round_trip {
    struct instant sent_at;     /* of its last status, by its own monotonic clock; 0: not sent */
    unsigned smoothed_us;       /* 0: not known */
    struct event_latch distant; /* on: above REPLICA_DISTANT_MS */
};

/* The last status of a member that another member has passed on. */
struct member_indirect {
    bool has_reported;
    bool is_unaware;        /* it misses members too, but its version does not ask for them */
    struct instant sent_at; /* by its own monotonic clock */
    struct instant received_at;
};

/* What this node knows of one member, mostly from its last status message. */
struct member {
    uint32_t node;
    enum member_role role;
    char address[MEMBER_ADDRESS_MAX];
    struct ip4 host; /* parsed from `address`; IP4_ANY if that has a host name */
    bool has_reported;
    bool is_disconnected;       /* its connection is down */
    struct instant received_at; /* monotonic */
    struct instant wall;        /* its wall clock then */
    int64_t late_ms;            /* delay of that message, as when this node was paused */
    bool has_offset;
    int64_t offset_ms; /* our monotonic clock minus its own, without delay */
    int64_t skew_ms;   /* its wall clock minus ours */
    struct member_round_trip round_trip;
    struct member_indirect indirect;
    unsigned n_unheard;
    uint32_t unheard[MEMBERS_MAX]; /* nodes whose status it wants passed on */
    uint64_t applied_index, stored_index, term;
    struct member_progress progress;
    uint32_t leader;
    bool has_majority, has_time_server, is_witness, is_stopping, lacks_kerberos;
    unsigned n_silent; /* voters that it does not hear */
    /* it may have missed renewals before this cluster time (clock.h); 0: none */
    struct instant since;
    /* the cluster time for which its run vouches (storage/lease/run.h); 0: none */
    struct instant vouched;
    bool has_loans; /* it has given leases that the log lacks */
    bool disk_hangs;
    bool is_last_resort;     /* it lags, and serves only what no other member can */
    unsigned write_ms;       /* duration of a write to its log; 0: not reported */
    uint64_t database_limit; /* bytes that its disk has room for; 0: none */
    uint64_t crowded_below;  /* see struct replica_database */
    uint64_t room;           /* likewise */
    struct replica_deleted deleted;
    uint64_t database_used; /* bytes; 0: not reported */
    struct peer_https https;
    struct peer_profile profile;
    bool has_namesake;        /* a server with a lower number has the same host name */
    bool is_leaving;          /* it is drained, or is shutting down on request */
    uint64_t receivers;       /* digest of its receivers of notifications; 0: not reported */
    uint64_t backup_saved_ms; /* wall time of its last scheduled backup; 0: none */
    bool backup_failed;       /* its last scheduled backup failed */
    struct peer_collisions collisions;
    uint64_t question;          /* number of its latest quorum read (confirm.c) */
    uint64_t answered, log_end; /* our latest question that it answered, and its last index then */
    struct digest digest;       /* of its state at applied_index */
    uint64_t compared_index;    /* index at which it was last compared with ours; 0: never */
    bool has_same_digest;       /* at that index */
    unsigned n_networks;
    struct member_network networks[NETWORKS_MAX];
};

/* Returns whether other programs' files, and not the size of its disk, set the limit of @m. */
static inline bool status_is_crowded(const struct member *m)
{
    return m->database_limit < m->crowded_below;
}

struct status_table {
    unsigned n, self; /* `self` is the index of this node */
    unsigned timeout_ms;
    struct instant progress_updated_at; /* monotonic; the last status_update_progress() */
    struct member members[MEMBERS_MAX]; /* those of node.yaml by id, then in order of arrival */
};

/* Initialises the table. Returns false if @config lacks this node, or lists a node twice. */
bool status_init(struct status_table *t, const struct replica_config *config);

struct status_change {
    bool has_changed; /* role or address */
    bool is_new;      /* the slot was given to this member */
};

/* Adds or updates member @m with @role. A former member keeps its slot until that is needed.
 * Returns the index, or -1 if the table is full. */
[[nodiscard]] int status_put_member(
    struct status_table *t,
    const struct replica_member *m,
    enum member_role role,
    struct status_change *ret_change);

/* Returns the index of @node, or -1. */
[[nodiscard]] int status_index_of(const struct status_table *t, uint32_t node);

/* Returns the index of the network @name in @m, or -1. */
[[nodiscard]] int status_network_of(const struct member *m, struct bytes name);

struct status_times {
    struct instant monotonic, wall;
};

/* Sets the host name of @node to the saved @name, unless it has reported one since this start. */
void status_set_saved_host(struct status_table *t, uint32_t node, const char *name);

/* Returns the host name of member @i for `delay-threshold`: nullptr if it is unknown, and empty if
 * a server with a lower number has the same. */
const char *status_host_of(const struct status_table *t, unsigned i);

/* Records the status message @s of member @i. Call it for this node too, before its status is
 * sent. */
void status_record(
    struct status_table *t,
    unsigned i,
    const struct peer_status *s,
    const struct status_times *now);

/* How long a round trip must stay above or below REPLICA_DISTANT_MS, until that counts. */
constexpr int STATUS_DISTANT_FOR_MS = 60000;
constexpr int STATUS_NEAR_FOR_MS = 10000;

/* Returns the `echo` for a status message that is sent to member @i at @monotonic: the timestamp of
 * that member's last status, plus the time since it arrived; 0: none. The member measures the round
 * trip by it. */
struct instant status_echo(const struct status_table *t, unsigned i, struct instant monotonic);

/* Records that the connection to member @i went up or down. The member may have rebooted, so its
 * clock offset is measured again. */
void status_connected(struct status_table *t, unsigned i, bool is_up);

/* Returns whether member @i has sent a status within the timeout; always true for this node. */
bool status_is_fresh(const struct status_table *t, unsigned i, struct instant monotonic);
unsigned status_count_voters(const struct status_table *t);
/* Returns how many voters status_is_fresh() is true for. */
unsigned status_count_fresh(const struct status_table *t, struct instant monotonic);
/* Returns whether those are more than half of the voters. */
bool status_has_majority(const struct status_table *t, struct instant monotonic);

/* Returns whether a quorum read has succeeded: a majority of the voters has answered @question with
 * a last log index of at most @applied. This node's own was @own_end. */
bool status_confirms(
    const struct status_table *t, uint64_t question, uint64_t own_end, uint64_t applied);

/* status_wall_clocks() collects the wall clocks of all fresh voters, extrapolated to @now. It skips
 * messages delayed by more than STATUS_LATE_MS: a node that was paused reads old timestamps. */
constexpr int STATUS_LATE_MS = 1000;

void status_wall_clocks(
    const struct status_table *t, const struct status_times *now, struct wall_clocks *ret_clocks);

/* Fills in @ret_peer with what the table knows of member @i. */
void status_describe(
    const struct status_table *t,
    unsigned i,
    struct instant monotonic,
    struct replica_peer *ret_peer);

/*
 * ---- Indirect status
 *
 * Two nodes may both have quorum without hearing each other. Each then asks its peers to pass the
 * other's status on. That tells it what the other has on its links, above all the service address.
 * It never counts towards quorum, and says nothing about the log or the clocks.
 */

/* Lists in @s the members that have been silent for a third of the timeout. That is early enough
 * for their indirect status to arrive before they would count as down. */
void status_list_unheard(
    const struct status_table *t, struct instant monotonic, struct peer_status *s);

/* Returns whether the status that has just come from member @author goes on to member @i. */
bool status_is_wanted(
    const struct status_table *t, unsigned author, unsigned i, struct instant monotonic);

/* Records the status @s of member @i, which another member has passed on. Returns false if it is
 * ignored, because this node has a later one. */
bool status_record_indirect(
    struct status_table *t, unsigned i, const struct peer_status *s, struct instant monotonic);

/* ---- Stalled members */

/* A member is stalled if it has been reachable for this long, and still lacks an entry that another
 * member had applied before. It then does not lead, and serves only as a last resort. */
constexpr int STATUS_STALLED_MS = 10000;

/* Updates which members are stalled at @monotonic, including this node. Call it often. */
void status_update_progress(struct status_table *t, struct instant monotonic);

/* ---- Which members serve a network */

/*
 * Flap damping: a node that resumes serving counts only after it has served for this long, so that
 * a flapping node does not move the clients back and forth. The time doubles each time that it
 * stops again within ten minutes (base/event.h). Every member reports the nodes that it keeps back
 * in this way, and the others then do not count them either, so that all agree on the failover
 * order. If no other node was serving when it returned, as at the start of a cluster, it counts at
 * once and stays counted.
 */
constexpr int STATUS_DAMPING_MS = 500;

/*
 * A node that misses client traffic on a link, which this node receives, does not count there. This
 * node itself does not count if another reports that of it, unless it also receives traffic that
 * the other misses: then the link is partitioned.
 */

/* Updates the timers of the flap damping at @monotonic. Call it often. Returns whether the set of
 * counted nodes has changed. */
bool status_tick(struct status_table *t, struct instant monotonic);

/* Fills in the nodes that this node's flap damping keeps back on @network, for its status
 * message. */
void status_fill_kept_back(
    const struct status_table *t, struct instant monotonic, struct network_status *network);

/* The clients that this node receives in one network and family. */
struct status_clients {
    struct bytes network;
    enum serving_family family;
    bool are_relayed; /* all of them */
    unsigned n_unreachable;
    const uint32_t *unreachable; /* the nodes that miss them */
};

/* Returns whether another member that does not lag can serve @clients. */
bool status_has_other_server(
    const struct status_table *t, const struct status_clients *clients, struct instant monotonic);

/* Returns whether member @i last reported that it serves @network, by DHCPv4 or DHCPv6. */
bool status_is_open(const struct status_table *t, unsigned i, struct bytes network);

/* List the nodes and whether they serve @network, by DHCPv4 and DHCPv6. The caller sets the other
 * fields of @ret_view. */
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
