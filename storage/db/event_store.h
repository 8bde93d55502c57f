#ifndef STORAGE_DB_EVENT_STORE_H
#define STORAGE_DB_EVENT_STORE_H

#include "proto/command.h"
#include "storage/db/db.h"
#include "storage/lease/lease.h"
#include "storage/lease6/lease.h"

/*
 * Event store - the events that operators are told, and how far the hooks are; for storage/ alone
 *
 * Events are numbered without a gap, and so are the tenancies of the history: a missing number was
 * forgotten. The newest of both always stays, so that the numbers go on from it.
 */
enum record_kind { RECORD_EVENT, RECORD_TENANCY };

enum { RECORD_KINDS = RECORD_TENANCY + 1 };

struct event_row {
    uint64_t sequence;
    struct instant at;
    struct bytes kind;
    uint32_t node;             /* that told it */
    const struct lease *lease; /* one of the two, or none: it is about no lease */
    const struct lease6 *lease6;
    struct bytes fields; /* of one that is about no lease */
};

/* Adds a row. Returns 0 or ERR_*. */
int event_store_put(struct db *db, const struct event_row *row);

/*
 * Finds whether another node has told the same: an event of this kind, with these fields, at
 * @row->at give or take EVENT_SAME_MS. Returns 0 or ERR_*.
 */
enum { EVENT_SAME_MS = 3000 };

int event_store_knows(struct db *db, const struct event_row *row, bool *ret_known);

/* The numbers of the rows that there are; last 0: none yet. Returns 0 or ERR_*. */
struct record_span {
    uint64_t first, last;
};

int event_store_span(
    struct db *db, struct record_span *ret_events, struct record_span *ret_history);

/* Finds the time of an event, or of a tenancy's end; of a forgotten one, that of the one before. */
int event_store_time(struct db *db, enum record_kind kind, uint64_t number, struct instant *ret_at);

/* Forgets the rows from @first to @last. Returns 0 or ERR_*. */
int event_store_forget(struct db *db, enum record_kind kind, uint64_t first, uint64_t last);

/* Put and read up to where each hook was told. Return 0 or ERR_*. */
int event_store_put_hook(struct db *db, enum hook hook, uint64_t sequence);
int event_store_read_hooks(struct db *db, uint64_t ret_hooks[HOOKS_MAX]);

#endif
