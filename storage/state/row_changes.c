#include "storage/state/row_changes.h"

#include <stdlib.h>

#include "base/err.h"
#include "base/own.h"
#include "proto/reservation_changes.h"
#include "storage/state/audit.h"
#include "storage/state/naming.h"
#include "storage/state/undo_record.h"
#include "storage/store6.h"

/*
 * Applies a change set of reservations (row_changes.h). It is a transaction: its changes, perhaps
 * with new settings, are one log entry.
 *
 * Each change of a change set is recorded as an event with its former value. For these events, the
 * set also lists the edits of the settings' reservations, if the entry has room for them.
 */

static const struct operator_reservation *find(const struct apply_context *a, uint64_t id)
{
    return reservation_table_find(operator_reservations(a->s->map), id);
}

/* Returns @row, or nullptr if it is empty and so stands for no reservation. */
static const struct operator_reservation *or_null(const struct operator_reservation *row)
{
    return row->encoded.n == 0 ? nullptr : row;
}

/* --- decoding --- */

/* The order in which changes are kept. A table reuses the place that it has freed last, so a
 * changed row keeps its place if it is taken out last and put in first. */
enum rank { RANK_CHANGED, RANK_ADDED_OR_REMOVED, RANK_IN_SETTINGS, RANKS };

static enum rank rank_of(const struct changed_reservation *change)
{
    return change->is_in_settings                                         ? RANK_IN_SETTINGS
           : change->expected_version != 0 && change->value.encoded.n > 0 ? RANK_CHANGED
                                                                          : RANK_ADDED_OR_REMOVED;
}

/* Decodes @value into @row, unless it is empty. Returns like reservation_decode(). */
static int decode(
    struct added_reservation value, struct arena *arena, struct operator_reservation *row)
{
    row->subnet_id = value.subnet_id;
    row->encoded = value.encoded;
    return value.encoded.n == 0 ? 0 : reservation_decode(value.encoded, arena, &row->value);
}

/* Appends @change to @c, with its new and its former value decoded. */
static int add(
    struct row_changes *c, const struct apply_context *a, const struct changed_reservation *change)
{
    struct operator_reservation *row = &c->rows[c->n];
    struct operator_reservation *former = &c->former[c->n];

    c->n++;
    c->batch.n += !change->is_in_settings;
    row->id = former->id = change->id;
    row->version = change->expected_version;
    row->put_at = a->now;
    row->author = a->c->author;

    const int r = decode(change->value, &c->arena, row);

    return r == 0 ? decode(change->former, &c->arena, former) : r;
}

int row_changes_init(
    struct row_changes *c,
    const struct apply_context *a,
    struct bytes changes,
    struct result *result)
{
    struct changed_reservation change;
    unsigned n = 0;

    *c = (struct row_changes){ .n = 0 };
    arena_init(&c->arena);
    for (struct bytes rest = changes; changed_reservation_next(&rest, &change);) {
        n++;
    }
    if (n > 0) {
        c->batch.rows = c->rows = arena_array(&c->arena, n, sizeof *c->rows);
        c->former = arena_array(&c->arena, n, sizeof *c->former);
    }

    int r = n > 0 && (c->rows == nullptr || c->former == nullptr) ? ERR_NOMEM : 0;

    for (enum rank rank = RANK_CHANGED; rank < RANKS && n > 0; rank++) {
        for (struct bytes rest = changes; r == 0 && changed_reservation_next(&rest, &change);) {
            r = rank_of(&change) == rank ? add(c, a, &change) : 0;
        }
    }
    result->outcome = r == 0 ? OUTCOME_DONE : OUTCOME_INVALID;
    return r < 0 ? r : 0;
}

void row_changes_deinit(struct row_changes *c)
{
    free(c->hosts.at);
    arena_deinit(&c->arena);
}

/* --- checking --- */

struct refusal {
    unsigned n_rows;
    enum outcome outcome;
};

/* Keeps the outcome of the first refusal in @data, a struct refusal. */
static void keep_first(void *data, unsigned row, const struct reservation_verdict *verdict)
{
    struct refusal *first = data;

    if (first->outcome == OUTCOME_DONE) {
        first->outcome =
            row == first->n_rows ? OUTCOME_CONFLICT : reservation_outcome(verdict->fault);
    }
}

int row_changes_try(
    const struct apply_context *a, struct reservation_batch batch, struct result *result)
{
    const struct lease6_context context = store6_context(a->s, a->now);
    struct refusal first = { batch.n, OUTCOME_DONE };

    batch.on_verdict = keep_first;
    batch.data = &first;

    const int r = reservation_batch_try(&batch, a->s->map, &context, a->s->leases, a->level);

    result->outcome = r == RESERVATION_BATCH_STALE ? OUTCOME_STALE : first.outcome;
    return r < 0 || r == RESERVATION_BATCH_LOST ? ERR_NOMEM : 0;
}

/* --- the change --- */

/* Copies the reservation that change @i replaces or removes, and notes the addresses that its host
 * holds. */
static int save_former(struct row_changes *c, const struct apply_context *a, unsigned i)
{
    const int r = reservation_row_copy(find(a, c->rows[i].id), &c->arena, &c->former[i]);

    return r == 0 ? replaced_watch_row(a, &c->former[i], &c->hosts) : r;
}

static int note_for_undo(const struct row_changes *c, const struct apply_context *a, unsigned i)
{
    const struct operator_reservation *former = or_null(&c->former[i]),
                                      *next = or_null(&c->rows[i]);

    return i < c->batch.n ? undo_note_reservation(a, former, next)
                          : undo_note_edit(a, former, next);
}

int row_changes_take_out(struct row_changes *c, const struct apply_context *a)
{
    for (unsigned i = 0; i < c->n; i++) {
        int r = c->rows[i].version != 0 ? save_former(c, a, i) : 0;

        if (r != 0) {
            return r;
        }
        r = note_for_undo(c, a, i);
        if (r != 0) {
            return r;
        }
        if (c->rows[i].encoded.n == 0) { /* while the settings still have its network */
            r = audit_record_reservation(a, nullptr, &c->former[i]);
            if (r != 0) {
                return r;
            }
        }
    }
    for (unsigned i = c->batch.n; i-- > 0;) {
        const int r = c->rows[i].version == 0 ? 0 : state_delete_reservation(a->s, c->rows[i].id);

        if (r != 0) {
            return r;
        }
    }
    return 0;
}

int row_changes_put_in(const struct row_changes *c, const struct apply_context *a)
{
    for (unsigned i = 0; i < c->n; i++) {
        struct operator_reservation row = c->rows[i];

        if (row.encoded.n == 0) {
            continue;
        }
        row.version = a->index;

        int r = i < c->batch.n ? state_put_reservation(a->s, &row) : 0;

        if (r != 0) {
            return r;
        }
        r = audit_record_reservation(a, &row, or_null(&c->former[i]));
        if (r != 0) {
            return r;
        }
    }
    return replaced_follow(a, &c->hosts);
}

typedef int naming_step(
    const struct apply_context *a, const struct owned_name *old, const struct owned_name *new);

/* Calls @step with the old and the new DNS name of each changed reservation. */
static int step_names(const struct row_changes *c, const struct apply_context *a, naming_step *step)
{
    int r = 0;

    for (unsigned i = 0; r == 0 && i < c->n; i++) {
        const struct owned_name old = owned_name_of_row(a->s->map, or_null(&c->former[i]));
        const struct owned_name new = owned_name_of_row(a->s->map, or_null(&c->rows[i]));

        r = step(a, &old, &new);
    }
    return r;
}

/* Checks the decoded changes @c, sets the outcome, and makes them if that is DONE. */
static int try_and_apply(
    struct row_changes *c, const struct apply_context *a, struct result *result)
{
    int r = row_changes_try(a, c->batch, result);

    if (r != 0 || result->outcome != OUTCOME_DONE) {
        return r;
    }
    r = row_changes_take_out(c, a);
    if (r != 0) {
        return r;
    }
    r = row_changes_put_in(c, a);
    if (r != 0) {
        return r;
    }
    r = step_names(c, a, naming_change_owner);
    if (r != 0) {
        return r;
    }
    return step_names(c, a, naming_follow_owner);
}

int row_changes_apply(const struct apply_context *a, struct bytes changes, struct result *result)
{
    CLEANUP(row_changes_deinit) struct row_changes c = {};
    const int r = row_changes_init(&c, a, changes, result);

    if (c.n != c.batch.n) {
        result->outcome = OUTCOME_INVALID;
    }
    if (r != 0 || result->outcome != OUTCOME_DONE) {
        return r;
    }
    return try_and_apply(&c, a, result);
}

bool row_changes_are_in_force(const struct apply_context *a, struct bytes changes)
{
    struct changed_reservation c;
    bool is_so = true;

    while (is_so && changed_reservation_next(&changes, &c)) {
        const struct operator_reservation *row = find(a, c.id);

        is_so = c.is_in_settings || (row == nullptr ? c.value.encoded.n == 0
                                                    : bytes_equal(row->encoded, c.value.encoded) &&
                                                          row->subnet_id == c.value.subnet_id &&
                                                          row->version > c.expected_version);
    }
    return is_so;
}
