#ifndef STORAGE_STATE_STATE_H
#define STORAGE_STATE_STATE_H

#include <string.h>

#include "proto/command_codec.h"
#include "proto/peer.h"
#include "storage/db/db.h"
#include "storage/db/event_store.h"
#include "storage/db/settings_store.h"
#include "storage/lease/transition.h"
#include "storage/state/deferral.h"
#include "storage/state/digest.h"
#include "storage/state/former_holds.h"
#include "storage/state/levels.h"
#include "storage/state/lineage.h"
#include "storage/state/listed.h"
#include "storage/state/name_state.h"
#include "storage/state/oldest.h"
#include "storage/state/origins.h"
#include "storage/state/recalled.h"
#include "storage/state/rows.h"
#include "storage/state/secret_state.h"
#include "storage/state/served.h"
#include "storage/state/state6.h"
#include "storage/state/token_state.h"
#include "storage/state/wall.h"
#include "storage/store.h"
#include "storage/store_holds.h"

/*
 * The replicated state in memory, and the only functions that change it. Private to storage/.
 *
 * Every change goes through a function below, which updates up to four things together: memory,
 * the row in the open transaction, the digest and the lease history. A failure leaves them
 * inconsistent and is fatal: the transaction is never committed.
 */
struct meta {
    char cluster[CLUSTER_NAME_MAX];
    uint32_t node;
    uint64_t cluster_id;
    uint64_t applied_index, term;
    struct instant cluster_time;
    struct digest digest;
    struct instant used_at; /* see store_used_at() */
};

/* The host and port at which a node's peers reach it, as text. */
struct node_address {
    unsigned n;
    uint8_t at[MEMBER_ADDRESS_MAX];
};

static inline struct bytes node_address(const struct node_address *a)
{
    return bytes_of(a->at, a->n);
}

/* Copies @address, which may point into @a, to @a. */
static inline void node_address_set(struct node_address *a, struct bytes address)
{
    a->n = (unsigned)address.n;
    if (address.n > 0) {
        memmove(a->at, address.at, address.n);
    }
}

struct node_row {
    uint32_t node;
    uint64_t incarnation; /* random id of its data directory; 0: added, but not joined yet */
    struct node_address address;
    bool is_draining; /* an operator has drained it */
    unsigned level;   /* highest feature level that it supports; 0: not reported yet */
    uint64_t rejoins; /* incarnation that it may rejoin with; 0: none */
    enum store_role role;
    struct node_address member_address; /* as given by the operator */
    struct node_run run;
};

constexpr int NODES_MAX = 4096; /* most nodes that have ever joined */

constexpr int EXPIRE_ROUND = 512;   /* calls of store_expired() for one scan of all rows */
constexpr int EXPIRE_STEP_MIN = 64; /* minimum number of rows per call */

struct store {
    struct db *db;
    char *path;
    uint64_t disk_space; /* see store_set_disk_space() */
    bool is_volatile;
    bool in_transaction;
    struct deferral deferral; /* whether the commit of the open transaction can wait */
    struct store_work work;
    struct meta meta;
    struct lease_table *leases;
    struct state6 v6;
    struct network_map *map;
    struct block_table *labels; /* operators' labels of clients; `comment` is the text */
    struct store_names names;
    struct store_tokens tokens;
    struct store_secrets secrets;
    struct former_holds former_holds;
    struct listed_watch listed_watch;
    uint64_t n_marked, n_closed;    /* marked and closed holds of both families */
    struct recalled recalled;       /* the latest recalls; not stored */
    struct instant import_waits_at; /* when a spare address last made an import wait; not stored */
    uint64_t last_opening;          /* see store_last_opening() */
    struct levels levels;
    struct wall wall;
    struct lineage lineage;
    struct idle_row idle;          /* gives the served time */
    struct digest_setting setting; /* the current settings, as the digest covers them */
    struct digest_version versions[SETTINGS_KEPT]; /* indexed by version % SETTINGS_KEPT */
    unsigned n_nodes;
    size_t nodes_capacity;
    struct node_row *nodes;
    struct origins origins;  /* for detecting duplicate commands */
    struct digest_ring ring; /* the digests after recent entries */
    bool has_diverged;       /* see store_digest_agrees() */
    struct command_decoder *decoder;
    uint64_t expire_cursor;      /* where store_expired() goes on */
    struct instant last_expiry;  /* the latest past expiry that the scans of both families saw */
    struct digest_events events; /* current value; enters the digest at the end of the entry */
    struct digest_events events_counted; /* the value that is in the digest */
    struct record_span history; /* the numbers of the first and last row of the lease history */
    int64_t n_left;             /* leases whose client has left their port; see history.h */
    struct oldest oldest[RECORD_KINDS];
    /* buffers for the result of store_prunable() */
    struct distance pruned_events[PRUNE_SINGLE_MAX];
    struct distance pruned_history[PRUNE_SINGLE_MAX];
    struct derivation derivation; /* rebuild of the views' tables, in the open transaction */
    struct ready_settings *ready; /* decoded ahead of their log entry; nullptr: none */
};

/* Creates an empty state for the database at @path, without opening it. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int state_new(struct store **ret_state, const char *path, bool is_volatile);

/* Records in `last_expiry` that a scan at @now has seen a lease with the period @t. */
void state_note_expiry(struct store *s, const struct lease_period *t, struct instant now);

/* Returns by how many ms outages have shortened the hold @t. They shorten no marked hold, so a node
 * may use one although it has restarted since the last renewal. */
int64_t state_hold_passed(const struct store *s, const struct lease_period *t);

/* Updates `n_marked` and `n_closed` for a row that changes from @old to @next, either of which may
 * be nullptr. */
void state_count_hold(
    struct store *s, const struct lease_period *old, const struct lease_period *next);

/* Begins a transaction when none is open. Returns 0 or ERR_*. */
[[nodiscard]] int state_begin(struct store *s);

/* Replaces the lease @old (nullptr if there is none) by @new at @now. Unless @end is
 * BINDING_CONTINUES, adds @old to the lease history. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_lease(
    struct store *s,
    const struct lease *old,
    const struct lease *new,
    enum binding_end end,
    struct instant now);

/* Assigns the next number to an event, and stores it. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_event(struct store *s, const struct event_row *row);

/* Deletes events, lease history rows and versions of the settings, but never the newest of each.
 * Returns 0 or ERR_*. */
[[nodiscard]] int state_prune(struct store *s, const struct prune_command *c);

/* Records that all events up to @sequence were delivered to a hook. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_hook(struct store *s, enum hook hook, uint64_t sequence);

enum state_put_node_outcome {
    STATE_NODES_FULL = 1,
};

/* Records a node or its new address, and the feature level that it supports (0 if unknown). Returns
 * 0, ERR_* or STATE_NODES_FULL. */
[[nodiscard]] int state_put_node(
    struct store *s, uint32_t node, uint64_t incarnation, struct bytes address, unsigned level);
const struct node_row *state_node(const struct store *s, uint32_t node); /* or nullptr */

/* Makes a node a member, or ends its membership. Returns 0, ERR_* or STATE_NODES_FULL. */
[[nodiscard]] int state_put_member(
    struct store *s, uint32_t node, enum store_role role, struct bytes address);

/* Records the incarnation that an existing node may rejoin with; 0 for none. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_rejoin(struct store *s, uint32_t node, uint64_t incarnation);

/* Records the run of an existing node. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_run(struct store *s, uint32_t node, const struct node_run *run);

/* Returns until when a loan within the marked hold @t may still be running, if a run that has ended
 * or was removed has given it. */
struct instant state_quiet_at(const struct store *s, const struct lease_period *t);

/* Drains or resumes an existing node. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_draining(struct store *s, uint32_t node, bool is_draining);

/* Raises the feature level, by entry @index. Returns 0 or ERR_*; ERR_NEWER if this version does not
 * support @level. */
[[nodiscard]] int state_raise_level(
    struct store *s, unsigned level, uint64_t index, struct instant now);

/* In wall_state.c: start a new period of the wall time offset; or record that synchronized clocks
 * confirmed the last period, which must exist, at @confirmed_at. Return 0 or ERR_*. */
[[nodiscard]] int state_begin_wall(struct store *s, const struct wall_period *p);
[[nodiscard]] int state_confirm_wall(struct store *s, struct instant confirmed_at);
[[nodiscard]] int state_forget_outages(struct store *s); /* clears all outages and confirmations */

/* Appends the period @p in memory and digest only. Returns false if it is invalid. */
bool state_remember_wall(struct store *s, const struct wall_period *p);

/* In lineage.c: replaces the whole lineage. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_lineage(struct store *s, const struct lineage *l);

/* In served.c: load the row that gives the served time, or set that time. Each returns 0 or ERR_*,
 * the first also STATE_DAMAGED. */
[[nodiscard]] int state_load_idle(struct store *s, enum row_table table);
[[nodiscard]] int state_put_served(
    struct store *s, int64_t served_ms); /* as of the present cluster time */

/* Load the current row of @table. Return 0, or a positive value if the row is invalid. */
[[nodiscard]] int state_load_recovery(struct store *s, enum row_table table);
[[nodiscard]] int state_load_former_node(struct store *s, enum row_table table);

/* Sets the cluster id, which has to be unset. */
void state_put_cluster_id(struct store *s, uint64_t cluster_id);

/*
 * Makes new settings current. Takes ownership of the map, even on failure. The operators'
 * reservations and blocks are kept, and must be compatible with it (reservation_first_conflict()).
 * The caller resolves its named prefixes, and rebuilds the derived tables. Returns 0 or ERR_*.
 */
[[nodiscard]] int state_put_setting(
    struct store *s, const struct setting_row *row, struct network_map *map_take);

/* Change the operators' reservations and blocks. A deleted one must exist. Return 0 or ERR_*. */
[[nodiscard]] int state_put_reservation(struct store *s, const struct operator_reservation *row);
[[nodiscard]] int state_delete_reservation(struct store *s, uint64_t id);
[[nodiscard]] int state_put_block(struct store *s, const struct block *b);
[[nodiscard]] int state_delete_block(struct store *s, const struct block_subject *subject);

/* Sets the label of a client to @label->comment, or removes it if that is empty. Returns 0 or
 * ERR_*. */
[[nodiscard]] int state_put_label(struct store *s, const struct block *label);
[[nodiscard]] int state_remember_label(
    struct store *s, const struct block *label); /* only memory and digest */

/*
 * Duplicate detection: records a command, and sets *@ret_first if it was not applied before.
 * state_close_entry() adds the changed origins back to the digest. Returns 0, ERR_NOMEM or
 * ORIGINS_FULL.
 */
[[nodiscard]] int state_admit(struct store *s, const struct command *c, bool *ret_first);

/* Adds to the digest what a log entry has changed in the records for duplicate detection, in the
 * counters of the DNS names, and in those of events. Call it after each entry. */
void state_close_entry(struct store *s);

/* Finishes rebuilding the tables that are derived from the settings. Returns 0 or ERR_*. */
[[nodiscard]] int state_derive(struct store *s);

/* Writes the deferred rows (origins, names, meta) and commits. Returns 0 or ERR_*. */
[[nodiscard]] int state_commit(struct store *s);

/* Writes `meta` to its row in the database. Returns 0 or ERR_*. */
[[nodiscard]] int state_put_meta(struct store *s);

/* Inserts the row of `meta`, without an applied entry. Returns 0 or ERR_*. */
[[nodiscard]] int state_insert_meta(struct store *s, const char *cluster, uint32_t node);

/* The state_remember_*() functions update only memory and digest, for rows already in the
 * database. */
void state_remember_level(struct store *s, unsigned level, uint64_t index);
void state_remember_setting(
    struct store *s, const struct setting_row *row, struct network_map *map_take);

/* Adds a version of the settings, replacing the one that is SETTINGS_KEPT versions older. */
void state_remember_version(struct store *s, const struct setting_row *row);

[[nodiscard]] int state_remember_reservation(
    struct store *s, const struct operator_reservation *row);
[[nodiscard]] int state_remember_block(struct store *s, const struct block *b);

/* In node_state.c: loads the current row of @table, one of the node tables. Returns 0, ERR_*, or a
 * positive value if the row is invalid. */
[[nodiscard]] int state_load_node(struct store *s, enum row_table table);

/* Removes all nodes from memory and digest, but not from the database. */
void state_forget_nodes(struct store *s);

/* If @r is an error and the database is damaged, marks it to be set aside. Returns @r. */
[[nodiscard]] int state_note_damage(struct store *s, int r);

/* Empties the in-memory state, except for the cluster name and node id. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int state_clear(struct store *s);

/* Completes the tally of leases if the settings have lease limits. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int state_follow_limits(struct store *s);

enum state_load_outcome {
    STATE_DAMAGED = 1, /* an invalid row, or a digest mismatch */
    STATE_NO_META = 2, /* no row in `meta`: a new database, or one that is being restored */
};

/* Loads the whole database into an empty state. Returns 0, ERR_* or a state_load_outcome. */
[[nodiscard]] int state_load(struct store *s);

/* Like state_load(), but skips IPv4 leases, and only hashes DNS names and IPv6 leases. Sets
 * *@ret_stored to the stored digest, without comparing it. */
[[nodiscard]] int state_load_head(struct store *s, struct digest *ret_stored);

#endif
