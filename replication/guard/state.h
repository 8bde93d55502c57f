#ifndef REPLICATION_GUARD_STATE_H
#define REPLICATION_GUARD_STATE_H

#include "proto/peer.h"
#include "replication/guard/guard.h"

/*
 * Guard state - shared by the parts of the guard, and private to them
 *
 * libraft calls down through guard_{send,append,truncate,snapshot_put}, and is called up through
 * guard.c's tick and receive. Between the two, `handling` says which message libraft is at.
 */

enum { GUARD_WRITES_KEPT = 9 }; /* the last writes, whose times are kept */

/* A disk write on its way; pooled, because there is one for every entry. */
struct guard_append {
    struct raft_io_append req; /* ours, given to the disk */
    struct guard *guard;
    struct raft_io_append *theirs;
    raft_io_append_cb cb;
    const struct raft_entry *entries;
    raft_index first;
    unsigned n, n_valid;       /* the first n_valid were not truncated meanwhile */
    raft_time since;           /* by disk.running */
    struct guard_append *next; /* in flight, or in the pool */
};

/* A follower as its leader knows it, beyond libraft's own progress. */
struct guard_follower {
    raft_id id;
    raft_index told;     /* the commit index that it was told between heartbeats */
    raft_index resume;   /* the next index after a shortened append; 0: none was shortened */
    uint64_t match_turn; /* which of `n_matches` was its last */
    bool has_answered;   /* since this node leads */
    bool has_held;
    struct raft_append_entries_result held; /* until an entry of our own term is stored */
};

/* A configuration of the log: libraft's own lives as long as it is in use. */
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
        raft_io_tick_cb tick;
        raft_io_recv_cb receive;
    } inner;

    unsigned short handling; /* type of the message that libraft is handling; 0: none */
    unsigned short state;    /* libraft's, when last polled */
    bool is_polling;
    bool is_forming;     /* when it last asked for votes */
    bool is_lone;        /* the only voter by its log, and has not stood for election yet */
    raft_term candidacy; /* the last term that this node stood in */

    struct { /* this node as leader, in `term` */
        raft_term term;
        raft_index barrier_index; /* our own term's first entry; 0: not appended yet */
        bool barrier_is_pending;
        struct raft_barrier barrier;
        uint64_t n_matches; /* results that told of more entries than before */
        unsigned n;
        struct guard_follower followers[MEMBERS_MAX];
    } leading;

    struct { /* this node as follower: up to `match` its log is the one of the leader of `term` */
        raft_term term;
        raft_index match;
        raft_index offered; /* where the message at hand ends */
        raft_id heir_of;    /* the leader that hands over to us when our disk is done; 0: none */
        struct raft_timeout_now timeout_now;
    } following;

    struct {
        struct guard_append *pool, *in_flight; /* the latest first */
        raft_time running, ticked_at;          /* how long this process has run, at the last tick */
        raft_index committed;                  /* the commit index that a leader has told */
        bool hangs;
        unsigned n_written;
        raft_time took[GUARD_WRITES_KEPT]; /* the last writes */
    } disk;

    struct {
        struct guard_configuration newest; /* the log's */
        struct guard_configuration before; /* committed; the same when there is but one */
    } configuration;

    struct { /* the one snapshot that is being written */
        struct raft_io_snapshot_put req;
        struct raft_io_snapshot_put *theirs;
        raft_io_snapshot_put_cb cb;
        bool is_writing, is_install;
        bool has_failed;
        raft_time failed_at;
        raft_time hangs_at; /* by disk.running */
    } snapshot;
};

struct guard *guard_of(struct raft_io *io);

/* Counts that @rule acts. Returns false if it is switched off. */
bool guard_acts(struct guard *g, enum guard_rule rule);
bool guard_is_on(const struct guard *g, enum guard_rule rule);
void guard_fatal(struct guard *g, const char *reason) __attribute__((__noreturn__));

/* Gives @m to libraft, which owns its content from then on. */
void guard_deliver(struct guard *g, struct raft_message *m);

/* Returns the term of the entry at @index in libraft's log in memory; 0: it is not there. */
raft_term guard_log_term(const struct raft *r, raft_index index);

/* Returns entry @index of the log; NULL: the log does not have it, or not any more. */
const struct raft_entry *guard_log_entry(const struct raft *r, raft_index index);

/* disk.c: the functions that libraft calls instead of the disk's. */
int guard_append(
    struct raft_io *io,
    struct raft_io_append *req,
    const struct raft_entry entries[],
    unsigned n,
    raft_io_append_cb cb);
int guard_truncate(struct raft_io *io, raft_index index);
int guard_snapshot_put(
    struct raft_io *io,
    unsigned trailing,
    struct raft_io_snapshot_put *req,
    const struct raft_snapshot *snapshot,
    raft_io_snapshot_put_cb cb);
int guard_set_term(struct raft_io *io, raft_term term);
int guard_set_vote(struct raft_io *io, raft_id server);
void guard_disk_deinit(struct guard *g);

/* hang.c: how long the disk takes */
void guard_hang_begins(struct guard *g, struct guard_append *a);
void guard_hang_begins_snapshot(struct guard *g, const struct raft_snapshot *s);
void guard_hang_ends(struct guard *g, const struct guard_append *a);
void guard_hang_tick(struct guard *g);
bool guard_hang_receive(struct guard *g, struct raft_message *m); /* as those below */

/* follower.c: false when the message was dropped, and must not reach libraft. */
bool guard_follower_append(struct guard *g, struct raft_message *m);
void guard_follower_install(struct guard *g, const struct raft_install_snapshot *s);
bool guard_follower_timeout_now(struct guard *g, const struct raft_message *m);
void guard_follower_poll(struct guard *g);
void guard_follower_accepted(struct guard *g); /* libraft took the message at hand */
void guard_follower_tick(struct guard *g);
void guard_follower_vote(struct guard *g, struct raft_message *m); /* delivers a request for it */
bool guard_follower_result(struct guard *g, struct raft_append_entries_result *result);

/* leader.c */
/* As in libraft's src/progress.h. */
enum { GUARD_PROGRESS_PROBE = 0, GUARD_PROGRESS_PIPELINE = 1, GUARD_PROGRESS_SNAPSHOT = 2 };

/* Returns what is known of follower @id; at first, nothing. */
struct guard_follower *guard_leader_follower(struct guard *g, raft_id id);
bool guard_leader_result(struct guard *g, struct raft_message *m);
void guard_leader_append(struct guard *g, struct raft_message *m);
void guard_leader_poll(struct guard *g);

/* configuration.c */
int guard_load(
    struct raft_io *io,
    raft_term *term,
    raft_id *voted_for,
    struct raft_snapshot **snapshot,
    raft_index *start_index,
    struct raft_entry *entries[],
    size_t *n_entries);
void guard_configuration_started(struct guard *g);
void guard_configuration_installed(struct guard *g);
void guard_configuration_appended(
    struct guard *g, const struct raft_entry entries[], unsigned n, raft_index first);

/* Call before libraft deletes its log from @index on. */
void guard_configuration_truncated(struct guard *g, raft_index index);

/* Returns the uncommitted entry that takes the vote of node @id; 0: there is none. */
raft_index guard_configuration_votes_out(const struct guard *g, raft_id id);

/* election.c */
void guard_election_begins(
    struct guard *g, struct raft_request_vote *vote); /* before this node asks for votes */

/* Returns false while other votes are wanted, too: libraft must not get the message then. */
bool guard_election_result(struct guard *g, const struct raft_message *m);
void guard_election_won(struct guard *g); /* before a new leader appends or sends anything */
bool guard_election_may_stand(struct guard *g);
void guard_election_starts(struct guard *g); /* before raft elects anybody */
void guard_election_tick(struct guard *g);

/* Returns false if the candidate lacks what this node owes, or has its vote; drop @vote then. */
bool guard_election_asked(struct guard *g, const struct raft_request_vote *vote);

/* transfer.c: handing over leadership */

/* Returns false if libraft would vote a second time in a term: it must not get the message. */
bool guard_transfer_vote(struct guard *g, const struct raft_request_vote *vote);

/* Sends @m, a TimeoutNow, with a request of our own. Returns what raft_io->send returns. */
int guard_transfer_send(
    struct guard *g, struct raft_io_send *req, const struct raft_message *m, raft_io_send_cb cb);

/* commit.c */
void guard_leader_tell_commit(struct guard *g);

#endif
