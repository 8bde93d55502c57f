#include "storage/db/event_store.h"

#include "base/check.h"
#include "base/err.h"
#include "storage/db/lease_store.h"

static void bind_no_lease(struct db *db, struct bytes fields)
{
    for (int at = 7; at <= 14; at++) {
        db_bind_null(db, STATEMENT_EVENT_PUT, at);
    }
    db_bind_text(db, STATEMENT_EVENT_PUT, 15, fields);
    db_bind_null(db, STATEMENT_EVENT_PUT, 16);
}

static void bind_lease(struct db *db, const struct event_row *row)
{
    enum db_statement s = STATEMENT_EVENT_PUT;
    const struct client_columns client = lease_store_client(row->lease, row->lease6);

    lease_store_bind_client(db, s, 7, &client);
    db_bind_integer(db, s, 13, client.period->started_at.ms);
    db_bind_instant(db, s, 14, client.period->expires_at);
    db_bind_null(db, s, 15);
    db_bind_optional(db, s, 16, client.client_hostname);
}

int event_store_put(struct db *db, const struct event_row *row)
{
    enum db_statement s = STATEMENT_EVENT_PUT;

    db_bind_integer(db, s, 1, (int64_t)row->sequence);
    db_bind_integer(db, s, 2, row->at.ms);
    db_bind_text(db, s, 3, row->kind);
    db_bind_integer(db, s, 4, row->node);
    if (row->lease != nullptr) {
        db_bind_integer(db, s, 5, row->lease->address.value);
        db_bind_integer(db, s, 6, row->lease->subnet_id);
    } else {
        db_bind_null(db, s, 5);
        db_bind_null(db, s, 6);
    }
    if (row->lease != nullptr || row->lease6 != nullptr) {
        bind_lease(db, row);
    } else {
        bind_no_lease(db, row->fields);
    }
    db_bind_optional(db, s, 21, row->author);
    db_bind_count(db, s, 22, (int64_t)row->change);
    db_bind_count(db, s, 23, row->is_further);
    return lease_store_run_with(db, s, 17, row->lease6);
}

int event_store_knows(struct db *db, const struct event_row *row, bool *ret_known)
{
    enum db_statement s = STATEMENT_EVENT_SAME;
    int r = 0;

    db_bind_text(db, s, 1, row->kind);
    db_bind_integer(db, s, 2, row->at.ms - EVENT_SAME_MS);
    db_bind_integer(db, s, 3, row->at.ms + EVENT_SAME_MS);
    db_bind_text(db, s, 4, row->fields);
    r = db_step(db, s);
    if (r == DB_ROW) {
        db_reset(db, s);
    }
    *ret_known = r == DB_ROW;
    return r == DB_ROW ? 0 : r;
}

int event_store_span(
    struct db *db, uint64_t from, struct record_span *ret_events, struct record_span *ret_history)
{
    enum db_statement s = STATEMENT_RECORD_SPANS;
    int r = 0;

    db_bind_integer(db, s, 1, (int64_t)from);
    r = db_step(db, s);
    if (r != DB_ROW) {
        return r == 0 ? ERR_CORRUPT : r;
    }
    *ret_events = (struct record_span){
        (uint64_t)db_column_integer(db, s, 0),
        (uint64_t)db_column_integer(db, s, 1),
    };
    *ret_history = (struct record_span){
        (uint64_t)db_column_integer(db, s, 2),
        (uint64_t)db_column_integer(db, s, 3),
    };
    db_reset(db, s);
    return 0;
}

/* Reads the time of the event or history row @number. For a pruned row, uses the nearest earlier
 * one. */
static int read_time(struct db *db, enum record_kind kind, uint64_t number, struct instant *ret_at)
{
    enum db_statement s = kind == RECORD_EVENT ? STATEMENT_EVENT_TIME : STATEMENT_HISTORY_TIME;
    int r = 0;

    db_bind_integer(db, s, 1, (int64_t)number);
    r = db_step(db, s);
    if (r != DB_ROW) {
        return r == 0 ? ERR_CORRUPT : r;
    }
    ret_at->ms = db_column_integer(db, s, 0);
    db_reset(db, s);
    return 0;
}

int event_store_find_before(
    struct db *db, enum record_kind kind, struct instant limit, struct record_span *span)
{
    while (span->first < span->last) {
        uint64_t middle = span->last - (span->last - span->first) / 2;
        struct instant at = {};
        int r = read_time(db, kind, middle, &at);

        if (r != 0) {
            return r;
        }
        if (instant_before(at, limit)) {
            span->first = middle;
        } else {
            span->last = middle - 1;
        }
    }
    return 0;
}

int event_store_count_after(struct db *db, uint64_t after, uint64_t last, uint64_t *ret_n)
{
    const enum db_statement s = STATEMENT_EVENT_BEFORE;

    *ret_n = 0;
    while (last / EVENT_SERIES > after / EVENT_SERIES) {
        *ret_n += last % EVENT_SERIES;
        db_bind_integer(db, s, 1, (int64_t)(last - last % EVENT_SERIES));

        const int r = db_step(db, s);

        if (r != DB_ROW) {
            return r == 0 ? ERR_CORRUPT : r;
        }
        last = (uint64_t)db_column_integer(db, s, 0);
        db_reset(db, s);
    }
    *ret_n += last > after ? last - after : 0;
    return 0;
}

int event_store_forget(struct db *db, enum record_kind kind, uint64_t first, uint64_t last)
{
    enum db_statement s = kind == RECORD_EVENT ? STATEMENT_EVENT_FORGET : STATEMENT_HISTORY_FORGET;

    if (last < first || last == 0) {
        return 0;
    }
    db_bind_integer(db, s, 1, (int64_t)first);
    db_bind_integer(db, s, 2, (int64_t)last);
    return db_run(db, s);
}

int event_store_count_changes(struct db *db, uint64_t through, uint64_t *ret_n)
{
    enum db_statement s = STATEMENT_CHANGE_COUNT;
    int r = 0;

    db_bind_integer(db, s, 1, (int64_t)through);
    r = db_step(db, s);
    if (r != DB_ROW) {
        return r == 0 ? ERR_CORRUPT : r;
    }
    *ret_n = (uint64_t)db_column_integer(db, s, 0);
    db_reset(db, s);
    return 0;
}

int event_store_forget_changes(struct db *db, uint64_t through)
{
    db_bind_integer(db, STATEMENT_CHANGE_FORGET, 1, (int64_t)through);
    db_bind_integer(db, STATEMENT_UNDO_FORGET, 1, (int64_t)through);

    const int r = db_run(db, STATEMENT_CHANGE_FORGET);

    return r == 0 ? db_run(db, STATEMENT_UNDO_FORGET) : r;
}

int event_store_put_hook(struct db *db, enum hook hook, uint64_t sequence)
{
    db_bind_integer(db, STATEMENT_HOOK_PUT, 1, hook);
    db_bind_integer(db, STATEMENT_HOOK_PUT, 2, (int64_t)sequence);
    return db_run(db, STATEMENT_HOOK_PUT);
}

int event_store_read_hooks(struct db *db, uint64_t ret_hooks[HOOKS_MAX])
{
    enum db_statement s = STATEMENT_HOOK_SELECT;
    int r = 0;

    while ((r = db_step(db, s)) == DB_ROW) {
        int64_t hook = db_column_integer(db, s, 0);

        if (hook < 1 || hook > HOOKS_MAX) {
            db_reset(db, s);
            return ERR_CORRUPT;
        }
        ret_hooks[hook - 1] = (uint64_t)db_column_integer(db, s, 1);
    }
    return r;
}
