#ifndef STORAGE_STORE_H
#define STORAGE_STORE_H

#include "base/hash.h"
#include "proto/command.h"
#include "proto/level.h"
#include "proto/peer.h"
#include "storage/lease/table.h"
#include "storage/settings/network.h"
#include "storage/state/wall.h"

/*
 * Store - the replicated state of one node, in memory and in SQLite
 *
 * The Raft log is the truth; the database is some prefix of it, with `applied_index` in the
 * transaction of every change. The rows live in memory too (lease/table.h), so that nothing on the
 * way of a packet reads SQLite. One thread (the loop's) uses a store; the snapshot builder and the
 * checkpointer have connections of their own.
 *
 * Equal on all nodes at the same index, and under the digest: the leases, the settings with their
 * past, the feature level, the nodes, the windows of applied commands per origin, the cluster id,
 * the events, how far hooks are, the names (store_names.h), and IPv6 (store6.h). Equal but not
 * under the digest: ended tenancies, term and cluster time. The node's own: its id.
 *
 * Every negative return of a store function is final: the process says so and ends, and the next
 * start replays.
 */
struct store;

enum { STORE_PROGRAM_MAX = 64 };

enum store_open_outcome {
    STORE_NEWER_VERSION = 1,  /* its feature level is one that this program cannot apply */
    STORE_OTHER_CLUSTER = 2,  /* it belongs to another cluster or another node */
    STORE_NOT_A_DATABASE = 3, /* a file of another application (application_id) */
    STORE_READ_ONLY = 4,      /* the folder or the file cannot be written */
};

struct store_options {
    const char *path;    /* of leases.db; its folder must exist */
    const char *cluster; /* its name */
    uint32_t node;
    bool is_volatile; /* no fsync at all: simulator and tests */
};

/*
 * Opens or makes the database. A damaged one (SQLite says so, or the digest of the rows differs
 * from the stored one) is renamed to leases.db.damaged-<time> with its WAL, logged, and a new one
 * begun; *@ret_rebuilt is then true and applied_index 0. The same happens to one with a newer
 * program's schema whose feature level is one of ours: the log makes another. Returns 0, ERR_*, or
 * a store_open_outcome.
 */
int store_open(struct store **ret_store, const struct store_options *options, bool *ret_rebuilt);
struct store *store_free(struct store *s); /* rolls back what is not committed */

uint64_t store_applied_index(const struct store *s);
struct digest store_digest(const struct store *s);

/* Finds the digest after entry @index. False when that is too long ago, or to come. */
bool store_digest_at(const struct store *s, uint64_t index, struct digest *ret_digest);
struct instant store_cluster_time(const struct store *s);    /* of the last applied entry */
const struct wall *store_wall(const struct store *s);        /* what people read for it */
uint64_t store_cluster_id(const struct store *s);            /* 0: not formed yet */
unsigned store_level(const struct store *s);                 /* the feature level in force */
bool store_has(const struct store *s, enum feature feature); /* @feature is in force */
const struct lease_table *store_leases(const struct store *s);
const struct network_map *store_map(const struct store *s); /* never NULL */

/*
 * Judges @batch as an AddReservations at @now would be, and changes nothing. The times in its
 * verdicts are cluster time. Returns what reservation_batch_try() does; an error is not final.
 */
struct reservation_batch;
int store_try_reservations(
    struct store *s, const struct reservation_batch *batch, struct instant now);

/* True when @image is as it was made, by its checksum. */
bool store_image_is_whole(struct bytes image);

/* Returns the incarnation recorded for @node by PutNode; 0 when none. */
uint64_t store_incarnation(const struct store *s, uint32_t node);

/* Returns the newest boot id in @node's commands, and the highest sequence of that; 0: none. */
uint64_t store_last_command(const struct store *s, uint32_t node, uint64_t *ret_sequence);

/* Returns the highest feature level that @node has said it can apply; 0: it has not said. */
unsigned store_node_level(const struct store *s, uint32_t node);

/*
 * Returns the highest level that every member, and every node that is to be one, can apply.
 * *@ret_node can apply no more; 0: it has not said what it can.
 */
unsigned store_lowest_level(const struct store *s, uint32_t *ret_node);

enum store_role {
    STORE_FIRST = 0, /* of the members that the cluster began with */
    STORE_VOTER = 1,
    STORE_STANDBY = 2,
    STORE_REMOVED = 3,
};

/* A member as operators want it. */
struct store_member {
    uint32_t node;
    enum store_role role; /* never STORE_FIRST */
    uint64_t rejoins;     /* incarnation of the data folder that it is to come back with; 0: none */
    char address[MEMBER_ADDRESS_MAX];
};

/* Finds the next one that an operator has added or removed, from *@cursor = 0 on; or false. */
bool store_next_member(const struct store *s, unsigned *cursor, struct store_member *ret_member);

/* Returns what an operator has made of @node; STORE_FIRST: nothing. */
enum store_role store_role(const struct store *s, uint32_t node);

/* Returns the incarnation of the data folder that @node is to come back with; 0: none. */
uint64_t store_rejoins(const struct store *s, uint32_t node);

/* Lends the label of a machine, by its identifier or its card; empty: it has none. */
struct bytes store_label(const struct store *s, struct bytes client_key, struct bytes hw_address);

/* True when an operator has drained @node: others answer and lead in its place. */
bool store_is_draining(const struct store *s, uint32_t node);

/*
 * Applies entry @index to memory and to the open SQLite transaction (opening one when none is).
 * Total: a refusal is a result in @results (one per command). Entries at or below applied_index
 * are skipped and give *@ret_skipped = true. `term` is kept for the `cluster` view. Returns 0;
 * ERR_IO, ERR_NOMEM; ERR_CORRUPT when this version cannot decode a command; ERR_NEWER when the
 * entry brings a feature level that it cannot apply.
 */
struct store_entry {
    uint64_t index, term;
    struct bytes data; /* an encoded Batch */
};

int store_apply(
    struct store *s,
    const struct store_entry *entry,
    struct result results[BATCH_COMMANDS_MAX],
    bool *ret_skipped);

/*
 * Ready settings - settings that another thread reads before the entry that brings them is applied
 *
 * With many reservations that takes time in which the loop would answer nobody. They only make
 * store_apply() faster, which uses them when they are made of the same bytes.
 */
struct ready_settings;

enum ready_settings_outcome {
    READY_SETTINGS_INVALID = 1, /* they will not come into force */
};

/* Reads what @command puts; any thread. Returns 0, ERR_* or the outcome. */
int ready_settings_new(
    struct ready_settings **ret_ready, const struct put_settings_command *command);
struct ready_settings *ready_settings_free(struct ready_settings *r);

/* Keeps them for the entry, in the place of others; NULL: none. */
void store_expect(struct store *s, struct ready_settings *ready_take);

/* Compares some more reservations of commands with them. True: there is nothing left to compare. */
bool store_expect_step(struct store *s);

/* Returns the map of those that are made of what @command puts, or NULL. */
const struct network_map *store_expected(
    const struct store *s, const struct put_settings_command *command);

/*
 * False when this node has diverged: our digest differed from the leader's, which an entry named,
 * at that index. Stays false until a snapshot is restored. True when it cannot be told.
 */
bool store_digest_agrees(const struct store *s);

/*
 * Marks the database as diverged: the next open sets it aside and rebuilds it. Takes effect at
 * once, and does not depend on the open transaction.
 */
int store_set_aside(struct store *s, const char *why);

/* Commits the open transaction, if any. */
int store_commit(struct store *s);

/*
 * Commits in steps, for a thread that has no time for all that new settings want to be written:
 * while store_is_deriving(), writes a bounded part of that, and the transaction stays open.
 */
int store_commit_step(struct store *s);
bool store_is_deriving(const struct store *s);

/* The work that the database has had since it was opened, and the length of its WAL. */
struct store_work {
    uint64_t commits, commit_us; /* transactions, and how long COMMIT took in all */
    uint64_t wal_pages;          /* of 4 KiB, after the last of them */
};

struct store_work store_work(const struct store *s);
bool store_is_dirty(const struct store *s);

/* Adds the addresses whose hold, or whose name, ended before @now to @out, at most EXPIRE_MAX, by
 * a bounded step of a round through the table. Returns how many. */
unsigned store_expired(struct store *s, struct instant now, struct ip4 *out);

/*
 * Counts some more leases, in a bounded step, for the limits that new settings may bring: these
 * then do not have to count a million at once. Returns 0 or ERR_NOMEM.
 */
int store_count_leases(struct store *s);

/*
 * Finds the events and ended tenancies that the settings in force do not keep at @now, in one
 * bounded step; zeroes: none. The lists are lent until the next call. Returns 0 or ERR_*.
 */
int store_prunable(struct store *s, struct instant now, struct prune_command *ret_prune);

/* Return the first and last event that are kept, 0: none yet; and the last that a hook was told. */
uint64_t store_first_event(const struct store *s);
uint64_t store_last_event(const struct store *s);
uint64_t store_hook_progress(const struct store *s, enum hook hook);

/*
 * Snapshot: pin on the loop thread (commits, begins a read transaction on a second connection),
 * build on any one thread, release on the loop thread. The image is compressed rows in a
 * versioned form, one malloc()ed buffer that the caller frees.
 */
struct store_pin;

int store_pin_new(struct store *s, struct store_pin **ret_pin);

enum store_pin_outcome {
    STORE_PIN_DAMAGED = 1, /* it cannot be read as what it should be; logged with why */
};

/* Pins the database at @path, from any thread. Returns 0, ERR_*, or the outcome. */
int store_pin_open(const char *path, struct store_pin **ret_pin);
uint64_t store_pin_index(const struct store_pin *p); /* that was applied then */
int store_pin_build(struct store_pin *p, uint8_t **ret_image, size_t *ret_n);
struct store_pin *store_pin_free(struct store_pin *p);

/*
 * Reads every page and row. Finds damage that SQLite sees, and rows that differ from their stored
 * digest. Of one pin either this or the image. A database with findings is set aside at its next
 * start. Returns 0 or ERR_*.
 */
enum { FINDINGS_TEXT_MAX = 200 };

struct store_problems {
    unsigned n; /* 0: it is sound */
    char first[FINDINGS_TEXT_MAX];
    struct digest rows, stored;
};

int store_pin_check(struct store_pin *p, struct store_problems *ret_findings);

/*
 * Replaces everything by @image, unless the store is already at or beyond its index (then it keeps
 * what it has). Returns 0, ERR_IO, ERR_NOMEM, ERR_CORRUPT for a bad image, or ERR_NEWER for one of
 * a feature level that this program cannot apply.
 */
int store_restore(struct store *s, struct bytes image);

/*
 * Runs a passive WAL checkpoint on its own connection when the WAL has grown; any one thread.
 * Ends before its store does. A store with is_volatile has no need of one.
 */
struct store_checkpointer;

int store_checkpointer_new(struct store *s, struct store_checkpointer **ret_checkpointer);
int store_checkpointer_run(struct store_checkpointer *c); /* blocks for many flushes */

/* Moves the last few pages of a long WAL; on the thread of @s, after a run and before the next. */
int store_checkpointer_end(struct store_checkpointer *c, struct store *s);

/* Another program that reads in a transaction that does not end: the WAL cannot begin anew. */
struct store_reader {
    bool is_there;
    int pid; /* 0: it is outside of this container */
    char program[STORE_PROGRAM_MAX];
    uint64_t wal_bytes;
};

/* Returns what the last run has found; not while one runs. */
const struct store_reader *store_checkpointer_reader(const struct store_checkpointer *c);

/* Lets the next start delete the database, and build it of snapshot and log. 0 or ERR_IO. */
int store_outgrow(const struct store *s);
struct store_checkpointer *store_checkpointer_free(struct store_checkpointer *c);

#endif
