#ifndef STORAGE_DB_EVENT_STORE_H
#define STORAGE_DB_EVENT_STORE_H

#include "proto/command.h"
#include "storage/db/db.h"
#include "storage/lease/lease.h"
#include "storage/lease6/lease.h"

/*
 * SQL access to the event log, the lease history and the delivery progress of hooks. Private to
 * storage/.
 *
 * Events and history rows are each numbered consecutively, so a missing number means a pruned row.
 * The newest row of each table is never pruned, so that numbering continues from it.
 *
 * An event with an author is a "change": an entry of the audit log. Changes have their own
 * retention, so RECORD_EVENT denotes only the other events.
 */
enum record_kind { RECORD_EVENT, RECORD_HISTORY };

constexpr int RECORD_KINDS = RECORD_HISTORY + 1;

/*
 * Event numbers come in series. A recovery or a restore begins a new one, because the replaced
 * cluster may have used the next numbers for events that are lost.
 */
#define EVENT_SERIES UINT64_C(100000000000)
#define EVENT_BLOCK  1000 /* series in a block; the cluster's id selects one of them */

struct event_row {
    uint64_t sequence;
    struct instant at;
    struct bytes kind;
    uint32_t node; /* the node that proposed the command which raised it */
    /* at most one of `lease` and `lease6`; neither for a cluster event */
    const struct lease *lease;
    const struct lease6 *lease6;
    struct bytes fields; /* key=value text of a cluster event */
    struct bytes author; /* of a change; else empty */
    uint64_t change;     /* its number, if it can be undone (storage/state/undo_record.h); or 0 */
    bool is_further;     /* it is not the first event of that change */
};

/* Inserts an event. Returns 0 or ERR_*. */
[[nodiscard]] int event_store_put(struct db *db, const struct event_row *row);

/* Detects a duplicate report: sets *@ret_known if an event with the same kind and fields is stored
 * within EVENT_SAME_MS of @row->at. Returns 0 or ERR_*. */
constexpr int EVENT_SAME_MS = 3000;

[[nodiscard]] int event_store_knows(struct db *db, const struct event_row *row, bool *ret_known);

/* The first and last row number of a table; `last` is 0 if it is empty. For events, `first` skips
 * the changes, and is 0 if there are no others. event_store_span() reads both spans, and returns 0
 * or ERR_*. It looks for the first event at or after @from, to step over fewer changes. */
struct record_span {
    uint64_t first, last;
};

[[nodiscard]] int event_store_span(
    struct db *db, uint64_t from, struct record_span *ret_events, struct record_span *ret_history);

/* Binary search: advances span->first to the last row up to span->last that is older than @limit,
 * if there is one. A history row has the time of its end. Returns 0 or ERR_*. */
[[nodiscard]] int event_store_find_before(
    struct db *db, enum record_kind kind, struct instant limit, struct record_span *span);

/* Counts the event numbers after @after up to @last, without those between two series. Returns 0 or
 * ERR_*. */
[[nodiscard]] int event_store_count_after(
    struct db *db, uint64_t after, uint64_t last, uint64_t *ret_n);

/* Deletes the rows numbered @first to @last. Returns 0 or ERR_*. */
[[nodiscard]] int event_store_forget(
    struct db *db, enum record_kind kind, uint64_t first, uint64_t last);

/* Count and delete the changes numbered up to @through; a change whose first event goes loses its
 * undo. Return 0 or ERR_*. */
[[nodiscard]] int event_store_count_changes(struct db *db, uint64_t through, uint64_t *ret_n);
[[nodiscard]] int event_store_forget_changes(struct db *db, uint64_t through);

/* Write and read the number of the last event delivered to each hook. Return 0 or ERR_*. */
[[nodiscard]] int event_store_put_hook(struct db *db, enum hook hook, uint64_t sequence);
[[nodiscard]] int event_store_read_hooks(struct db *db, uint64_t ret_hooks[HOOKS_MAX]);

#endif
