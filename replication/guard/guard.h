#ifndef REPLICATION_GUARD_GUARD_H
#define REPLICATION_GUARD_GUARD_H

#include <raft.h>
#include <stdint.h>

/*
 * The guard: workarounds for the safety and liveness defects of Debian's libraft 0.15.0.
 *
 * It wraps the function pointers of struct raft_io and uses the public fields of struct raft. Each
 * workaround is a rule with a name, a switch, and a test that fails without it;
 * docs/internals/LIBRAFT.md lists the defect behind each. Install the guard between raft_init() and
 * raft_start(). For libraft 0.15 only: 0.17 hides the fields that the guard needs.
 *
 * "Thesis" in replication/ is Diego Ongaro, Consensus: Bridging Theory and Practice (2014).
 */
#define GUARD_RULES(X)                                                                           \
    X(COMMIT_OWN_TERM, "no old-term entry is committed by counting (Raft 5.4.2)")                \
    X(VERIFIED_MATCH, "a follower acknowledges only entries checked with this leader")           \
    X(CURRENT_RESULT, "no result is sent for an append of an earlier term or role")              \
    X(COMMIT_CLAMP, "a follower commits no further than the entries it was shown")               \
    X(ELECTION_DELAY, "no election while appends or a snapshot install are in flight")           \
    X(APPEND_FATAL, "a failed append ends the process before raft can go on")                    \
    X(VOTE_FATAL, "a term or vote that cannot be written ends the process")                      \
    X(STORED_ONCE, "an entry that was replaced and came back is not counted twice")              \
    X(TRUNCATE_SNAPSHOT, "nothing is truncated while a snapshot is being written")               \
    X(APPEND_BOUND, "an append message is bounded in entries and bytes")                         \
    X(ENTRY_ALIGNED, "an entry's length is a multiple of 8")                                     \
    X(CONFIGURATION_COMMITTED, "no snapshot of an uncommitted configuration")                    \
    X(CONFIGURATION_KEPT, "a configuration that is taken back gives way to the one before")      \
    X(INSTALL_FATAL, "a failed snapshot install ends the process")                               \
    X(SNAPSHOT_BACKOFF, "a failed snapshot is not tried again at every entry")                   \
    X(PRE_VOTE_TERM, "a node that rejects a pre-vote tells its term, if it is higher")           \
    X(PRE_VOTE_AGAIN, "a candidate whose election has failed begins with a pre-vote again")      \
    X(RESULT_SEND, "a result that cannot be sent is dropped, not an error")                      \
    X(UNAVAILABLE_FATAL, "an unavailable raft ends the process")                                 \
    X(QUORUM_COMMIT, "the commit index is computed from every result, own disk included")        \
    X(COMMIT_SENT, "an idle follower hears of a commit at once, not with the next heartbeat")    \
    X(VOTE_UNREAD, "a node votes also while it has not read that it is a voter")                 \
    X(VOTED_OUT, "a voter reads that it votes no more when that is committed")                   \
    X(FORMED_BY_ALL, "while the voters' data directories are unknown, a leader needs all votes") \
    X(OWED, "a node that has less than it has acknowledged votes for nobody who lacks that")     \
    X(VOTE_ONCE, "a node gives its vote once in a term, also when it hands its leadership over") \
    X(LATER_TERM, "a term begins later than those that voters may have forgotten")               \
    X(TRANSFER_SEND, "the message that hands over leadership does not borrow from its request")  \
    X(LOG_LOST, "a follower that has less than it has acknowledged gets the log again")          \
    X(SNAPSHOT_SKIPPED, "a follower is not asked again for what it has in a snapshot")           \
    X(SINGLE_VOTER_TERM, "the only voter leads in a new term after a start")                     \
    X(NEXT_KEPT, "a follower that was not connected gets what it lacks, not everything")         \
    X(SNAPSHOT_AGAIN, "a snapshot that may be lost with its connection is sent again at once")   \
    X(FAST_RETRY, "a rejected append is retried at once, not at the next heartbeat")             \
    X(DISK_HANGS, "a node whose disk hangs lets others lead, and promises nothing")

enum guard_rule {

#define X(name, text) GUARD_##name,
    GUARD_RULES(X)
#undef X
        GUARD_N_RULES,
};

const char *guard_rule_name(enum guard_rule rule);

struct guard;

/* The last entry that this node acknowledged before its disk was rolled back to an older image. */
struct guard_owed {
    raft_index last_index;
    raft_term last_term;
};

struct guard_options {
    void *data;
    [[gnu::noreturn]] void (*fatal)(void *data, const char *reason);
    /* Returns whether the cluster is still being bootstrapped: the log does not yet record the data
     * directory of every voter. nullptr: never. */
    bool (*is_forming)(void *data);
    /* Returns the wall clock in ms, from which new terms are taken. May be nullptr. */
    uint64_t (*time)(void *data);
    /* Returns true, and fills @ret_owed, if the log may lack entries that this node acknowledged
     * before its data directory was rolled back. May be nullptr. */
    bool (*owes)(void *data, struct guard_owed *ret_owed);
    /* Returns whether follower @id answers within a heartbeat interval, and has this option too.
     * Some heartbeats to it are then left out. May be nullptr. */
    bool (*is_near)(void *data, raft_id id);
    void (*beats)(void *data);   /* this tick sends such a follower a heartbeat */
    bool campaigns_last;         /* let the other voters win elections, as a witness does */
    uint64_t rules_off;          /* one bit per rule, for the tests that show why each is needed */
    unsigned append_entries_max; /* 0: the default */
    size_t append_bytes_max;
};

/* Installs the guard: takes over r->data and the function pointers of @io. Returns 0 or
 * ERR_NOMEM. */
[[nodiscard]] int guard_new(
    struct guard **ret_guard,
    struct raft *r,
    struct raft_io *io,
    const struct guard_options *options);
struct guard *guard_free(struct guard *g);

/* Gets server @i of the previous configuration, which returns if the latest one is truncated. The
 * address is valid until the next message. Returns false if there is no such server. */
[[nodiscard]] bool guard_server_before(
    const struct guard *g, unsigned i, struct raft_server *ret_server);

/* Lets this node vote only in terms after @term, in which it may have voted before its data
 * directory was rolled back. Call it again until the node has reached @term. */
void guard_resume_term(struct guard *g, raft_term term);

/* Makes an only voter a voter again, if the guard had libraft start it as a standby. Call it after
 * raft_start(). */
void guard_started(struct guard *g);

/* Does the work that the rules have deferred until libraft is idle. Call it at the end of every
 * loop iteration. */
void guard_poll(struct guard *g);

/* Returns whether no snapshot may be taken now: the latest configuration is not applied yet, or the
 * last snapshot has just failed. fsm->snapshot() must then return RAFT_BUSY. */
bool guard_snapshot_is_busy(const struct guard *g);

/* Returns true while a received snapshot is being installed; no client may be served then. */
bool guard_is_installing(const struct guard *g);

/* Returns whether a disk write hangs: it is overdue although a majority has stored its entries, or
 * it takes far too long in any case. */
bool guard_disk_hangs(const struct guard *g);

/* Returns how long a write of @n bytes may take, assuming at least a megabyte per second. */
static inline uint64_t guard_write_timeout_ms(size_t n)
{
    return 20000 + n / 1000;
}

/* Returns the median duration of recent log writes in ms; 0: not known yet. */
unsigned guard_disk_write_ms(const struct guard *g);

/* Returns whether this node is leader and has applied the barrier entry of its term, so that its
 * state machine is current. */
bool guard_leader_is_ready(const struct guard *g);

/* Returns whether the next commit depends on follower @id: it is catching up, or it is among the
 * fastest followers, which form a majority with this leader. */
bool guard_leader_awaits(struct guard *g, raft_id id);

/* Has a snapshot for node @id sent again if it may have been lost. Call it when the connection to
 * that node has ended. */
void guard_connection_lost(struct guard *g, raft_id id);

/* Returns how often @rule has intervened. */
uint64_t guard_count(const struct guard *g, enum guard_rule rule);

#endif
