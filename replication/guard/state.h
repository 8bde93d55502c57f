#ifndef REPLICATION_GUARD_STATE_H
#define REPLICATION_GUARD_STATE_H

#include "proto/peer.h"
#include "replication/guard/guard.h"

/*
 * State shared by the files of the guard, our workarounds for libraft's defects, and private to
 * them.
 *
 * libraft's calls to raft_io go through the guard's send, append, truncate and snapshot_put, and
 * its callbacks through tick and receive in guard.c. `handling` links the two directions: it is the
 * type of the message that libraft is processing when it calls down.
 */

constexpr int GUARD_WRITES_KEPT = 9; /* writes whose duration is kept */

/* A log write in flight. Pooled, because there is one for every entry. */
struct guard_append {
    struct raft_io_append req; /* our own request, passed to the disk */
    struct guard *guard;
    struct raft_io_append *theirs;
    raft_io_append_cb cb;
    const struct raft_entry *entries;
    raft_index first;
    unsigned n, n_valid;       /* the first n_valid were not truncated meanwhile */
    raft_time since;           /* when it began, on the clock disk.running */
    struct guard_append *next; /* in the list of appends in flight, or in the free pool */
};

/* The leader's state for a follower, in addition to libraft's struct raft_progress. */
struct guard_follower {
    raft_id id;
    raft_index commit_sent; /* commit index last sent between heartbeats */
    raft_index resume;      /* nextIndex after a shortened AppendEntries; 0: none */
    uint64_t match_turn;    /* value of `n_matches` when its matchIndex last grew */
    raft_time skipped_at;   /* when a heartbeat to it was last left out */
    bool owes_result;       /* none has come since the last AppendEntries */
    bool has_answered;      /* to this leader */
    bool has_deferred;      /* `deferred` is valid */
    /* its best result, kept back until an entry of our term is stored */
    struct raft_append_entries_result deferred;
};

/* A copy of a cluster configuration: libraft frees its own as soon as it is replaced. */
struct guard_configuration {
    raft_index index; /* 0: none */
    unsigned n;

    struct guard_server {
        raft_id id;
        int role;
        char address[MEMBER_ADDRESS_MAX];
    } servers[MEMBERS_MAX];
};

struct guard {
    struct raft *raft;
    struct raft_io *io;
    struct guard_options options;
    uint64_t counts[GUARD_N_RULES];

    struct { /* the functions that the guard wraps */
        int (*start)(struct raft_io *, unsigned, raft_io_tick_cb, raft_io_recv_cb);
        int (*send)(
            struct raft_io *, struct raft_io_send *, const struct raft_message *, raft_io_send_cb);
        int (*append)(
            struct raft_io *,
            struct raft_io_append *,
            const struct raft_entry[],
            unsigned,
            raft_io_append_cb);
        int (*truncate)(struct raft_io *, raft_index);
        int (*set_term)(struct raft_io *, raft_term);
        int (*set_vote)(struct raft_io *, raft_id);
        int (*snapshot_put)(
            struct raft_io *,
            unsigned,
            struct raft_io_snapshot_put *,
            const struct raft_snapshot *,
            raft_io_snapshot_put_cb);
        int (*load)(
            struct raft_io *,
            raft_term *,
            raft_id *,
            struct raft_snapshot **,
            raft_index *,
            struct raft_entry *[],
            size_t *);
        int (*random)(struct raft_io *, int, int);
        raft_io_tick_cb tick;
        raft_io_recv_cb receive;
    } inner;

    unsigned short handling; /* type of the message that libraft is handling; 0: none */
    unsigned short state;    /* libraft's, when last polled */
    bool is_polling;
    bool is_forming;      /* the cluster was being bootstrapped at the last RequestVote */
    bool is_single_voter; /* the only voter in its own log, and has not campaigned yet */
    raft_term candidacy;  /* the last term in which this node campaigned */

    struct { /* this node as leader, in `term` */
        raft_term term;
        raft_index barrier_index; /* the first entry of our term; 0: not appended yet */
        bool barrier_is_pending;
        struct raft_barrier barrier;
        uint64_t n_matches; /* counts results that raised a matchIndex */
        unsigned n;
        struct guard_follower followers[MEMBERS_MAX];
    } leading;

    struct { /* this node as follower: its log matches the leader of `term` up to `match` */
        raft_term term;
        raft_index match;
        raft_index offered;       /* last index of the message being handled */
        raft_id timeout_now_from; /* sender of a TimeoutNow that waits for our disk; 0: none */
        struct raft_timeout_now timeout_now;
    } following;

    struct {
        struct guard_append *pool, *in_flight; /* the latest first */
        raft_time running, ticked_at;          /* run time without pauses, as of the last tick */
        raft_index committed;                  /* highest commit index received from a leader */
        bool hangs;
        unsigned n_written;
        raft_time took[GUARD_WRITES_KEPT]; /* durations of the last writes that were timed */
        raft_time timed_until;             /* the end of the last one, in run time */
    } disk;

    struct {
        struct guard_configuration newest; /* the latest in the log */
        struct guard_configuration before; /* committed; equals `newest` if there is only one */
    } configuration;

    struct { /* the one snapshot that is being written */
        struct raft_io_snapshot_put req;
        struct raft_io_snapshot_put *theirs;
        raft_io_snapshot_put_cb cb;
        bool is_writing, is_install;
        bool has_failed;
        raft_time failed_at;
        raft_time hangs_at; /* deadline, on the clock disk.running */
    } snapshot;
};

struct guard *guard_of(struct raft_io *io);

/* Counts an intervention of @rule. Returns false if the rule is switched off. */
bool guard_acts(struct guard *g, enum guard_rule rule);
bool guard_is_on(const struct guard *g, enum guard_rule rule);
[[noreturn]] void guard_fatal(struct guard *g, const char *reason);

/* Passes @m to libraft, which takes ownership of its content. */
void guard_deliver(struct guard *g, struct raft_message *m);

/* Returns the term of entry @index in libraft's in-memory log; 0: not there. */
raft_term guard_log_term(const struct raft *r, raft_index index);

/* Returns entry @index of libraft's in-memory log; nullptr: not there, or compacted. */
const struct raft_entry *guard_log_entry(const struct raft *r, raft_index index);

/* disk.c: replacements for the functions of raft_io. */
[[nodiscard]] int guard_append(
    struct raft_io *io,
    struct raft_io_append *req,
    const struct raft_entry entries[],
    unsigned n,
    raft_io_append_cb cb);
[[nodiscard]] int guard_truncate(struct raft_io *io, raft_index index);
[[nodiscard]] int guard_snapshot_put(
    struct raft_io *io,
    unsigned trailing,
    struct raft_io_snapshot_put *req,
    const struct raft_snapshot *snapshot,
    raft_io_snapshot_put_cb cb);
[[nodiscard]] int guard_set_term(struct raft_io *io, raft_term term);
[[nodiscard]] int guard_set_vote(struct raft_io *io, raft_id server);
void guard_disk_deinit(struct guard *g);

/* hang.c: duration of disk writes */
void guard_hang_begins(struct guard *g, struct guard_append *a);
void guard_hang_begins_snapshot(struct guard *g, const struct raft_snapshot *s);
void guard_hang_ends(struct guard *g, const struct guard_append *a);
void guard_hang_tick(struct guard *g);
bool guard_hang_receive(struct guard *g, struct raft_message *m); /* false: dropped */

/* heartbeat.c */
int guard_heartbeat_random(struct raft_io *io, int min, int max); /* draws an election timeout */
void guard_heartbeat_tick(struct guard *g);

/* follower.c. The bool functions return false if the message must not be passed on. */

/* Adjusts a received AppendEntries, and notes how far it reaches. */
bool guard_follower_append(struct guard *g, struct raft_message *m);
/* Notes how far a received InstallSnapshot reaches. */
void guard_follower_install(struct guard *g, const struct raft_install_snapshot *s);
bool guard_follower_timeout_now(struct guard *g, const struct raft_message *m);
void guard_follower_poll(struct guard *g);
void guard_follower_accepted(struct guard *g); /* libraft accepted the current message */
void guard_follower_tick(struct guard *g);
void guard_follower_vote(struct guard *g, struct raft_message *m); /* delivers a RequestVote */
bool guard_follower_result(struct guard *g, struct raft_append_entries_result *result);

/* leader.c */
/* As in libraft's src/progress.h. */
enum { GUARD_PROGRESS_PROBE = 0, GUARD_PROGRESS_PIPELINE = 1, GUARD_PROGRESS_SNAPSHOT = 2 };

/* Returns the state of follower @id, which is created empty on first use. */
struct guard_follower *guard_leader_follower(struct guard *g, raft_id id);
/* Returns whether the follower with the progress @p has stored the whole log (commit.c). */
bool guard_leader_is_idle(struct raft *r, const struct raft_progress *p);
/* Handles a received AppendEntries result. Returns false if libraft must not see it yet. */
bool guard_leader_result(struct guard *g, struct raft_message *m);
/* Shortens an AppendEntries that is about to be sent, if a rule requires that. */
void guard_leader_append(struct guard *g, struct raft_message *m);
void guard_leader_poll(struct guard *g);

/* configuration.c */
[[nodiscard]] int guard_load(
    struct raft_io *io,
    raft_term *term,
    raft_id *voted_for,
    struct raft_snapshot **snapshot,
    raft_index *start_index,
    struct raft_entry *entries[],
    size_t *n_entries);
void guard_configuration_started(struct guard *g);
/* Takes over the configuration of a snapshot that has just been installed. */
void guard_configuration_installed(struct guard *g);
void guard_configuration_appended(
    struct guard *g, const struct raft_entry entries[], unsigned n, raft_index first);

/* Goes back to the previous configuration if the latest one is at or after @index. Call it before
 * libraft truncates its log from there on. */
void guard_configuration_truncated(struct guard *g, raft_index index);

/* Returns the index of the uncommitted configuration that demotes voter @id; 0: there is none. */
raft_index guard_configuration_votes_out(const struct guard *g, raft_id id);

/* election.c */

/* Sets the term of a RequestVote that is about to be sent. Unless that is a pre-vote, the node
 * first enters a later term, which it takes from the wall clock. */
void guard_election_begins(struct guard *g, struct raft_request_vote *vote);

/* Returns false if libraft must not count this vote yet: this node may not campaign, or the cluster
 * is being formed, which needs the votes of all its nodes. */
bool guard_election_result(struct guard *g, const struct raft_message *m);
void guard_election_won(struct guard *g); /* call before a new leader appends or sends */
/* Returns false while the log may lack entries that this node acknowledged before a rollback. */
bool guard_election_may_campaign(struct guard *g);
void guard_election_starts(struct guard *g); /* before the first election */
void guard_election_tick(struct guard *g);

/* Returns false if @vote must be dropped: the candidate lacks entries that this node once
 * acknowledged, or already has its vote in this term. */
bool guard_election_request(struct guard *g, const struct raft_request_vote *vote);

/* transfer.c: leadership transfer */

/* Returns false if @vote must be dropped, because libraft would vote twice in one term. */
bool guard_transfer_vote(struct guard *g, const struct raft_request_vote *vote);

/* Sends the TimeoutNow message @m with a separately allocated request instead of @req. Returns the
 * result of raft_io->send. */
[[nodiscard]] int guard_transfer_send(
    struct guard *g, struct raft_io_send *req, const struct raft_message *m, raft_io_send_cb cb);

/* commit.c */

/* Sends a new commit index to the followers that have the whole log. */
void guard_leader_send_commit(struct guard *g);

#endif
