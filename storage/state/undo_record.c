#include "storage/state/undo_record.h"

#include <string.h>

#include "base/hash.h"
#include "proto/block_changes.h"
#include "proto/reservation_changes.h"

constexpr int STEP_MAX = CHANGED_RESERVATION_OVERHEAD + RESERVATION_ENCODED_MAX;

static bool is_of_blocks(const struct command *c)
{
    return c->kind == COMMAND_BLOCK || c->kind == COMMAND_UNBLOCK || c->kind == COMMAND_LABEL ||
           c->kind == COMMAND_PUT_BLOCKS;
}

bool undo_is_kept(const struct apply_context *a)
{
    const enum command_kind kind = a->c->kind;

    return a->c->author.n > 0 && a->level >= LEVEL_OF_UNDO &&
           (is_of_blocks(a->c) || kind == COMMAND_PUT_RESERVATION ||
            kind == COMMAND_PUT_RESERVATIONS || kind == COMMAND_ADD_RESERVATIONS ||
            kind == COMMAND_DELETE_RESERVATION ||
            (kind == COMMAND_PUT_SETTINGS && a->c->put_settings.version > 1));
}

static void begin_row(struct undo_record *u)
{
    u->settings_version = 0;
    memset(u->counts, 0, sizeof u->counts);
    u->steps = writer_of(u->buffer, sizeof u->buffer);
}

void undo_begin(const struct apply_context *a)
{
    struct undo_record *u = a->undo;

    u->has_event = a->c->part_of != 0;
    u->change = u->has_event ? a->c->part_of : a->s->events.last + 1;
    u->has_row = false;
    u->last_client = 0;
    begin_row(u);
}

static int store_row(const struct apply_context *a)
{
    const enum db_statement q = STATEMENT_UNDO_PUT;
    struct undo_record *u = a->undo;
    const struct bytes steps = writer_done(&u->steps), none = {};
    struct db *db = a->s->db;
    int at = 1;

    db_bind_null(db, q, at++);
    db_bind_integer(db, q, at++, (int64_t)u->change);
    db_bind_integer(db, q, at++, (int64_t)a->index);
    db_bind_count(db, q, at++, (int64_t)a->c->undoes);
    db_bind_count(db, q, at++, (int64_t)u->settings_version);
    for (unsigned i = 0; i < UNDO_COUNTS; i++) {
        db_bind_integer(db, q, at++, u->counts[i]);
    }
    db_bind_optional(db, q, at++, is_of_blocks(a->c) ? none : steps);
    db_bind_optional(db, q, at, is_of_blocks(a->c) ? steps : none);

    const int r = db_run(db, q);

    u->has_row = true;
    begin_row(u);
    return r;
}

static int store_if_full(const struct apply_context *a)
{
    return a->undo->steps.n + STEP_MAX > UNDO_ROW_MAX ? store_row(a) : 0;
}

int undo_end(const struct apply_context *a, struct result *result)
{
    const struct undo_record *u = a->undo;
    const int r = u->steps.n > 0 || u->settings_version != 0 ? store_row(a) : 0;

    result->change = u->has_row ? u->change : 0;
    return r;
}

static void count_reservation(
    const struct apply_context *a,
    const struct operator_reservation *former,
    const struct operator_reservation *next)
{
    if (a->undo != nullptr) {
        a->undo->counts
            [former == nullptr ? UNDO_ADDED
             : next == nullptr ? UNDO_REMOVED
                               : UNDO_CHANGED]++;
        a->undo->counts[UNDO_SUBJECTS]++;
    }
}

int undo_note_reservation(
    const struct apply_context *a,
    const struct operator_reservation *former,
    const struct operator_reservation *next)
{
    struct changed_reservation back = { .id = (next != nullptr ? next : former)->id,
                                        .expected_version = next != nullptr ? a->index : 0 };

    if (a->undo == nullptr) {
        return 0;
    }
    if (former != nullptr) {
        back.value = (struct added_reservation){ former->subnet_id, former->encoded };
    }
    changed_reservation_write(&a->undo->steps, &back);
    count_reservation(a, former, next);
    return store_if_full(a);
}

int undo_note_edit(
    const struct apply_context *a,
    const struct operator_reservation *former,
    const struct operator_reservation *next)
{
    count_reservation(a, former, next);
    if (a->undo == nullptr || former == nullptr || next != nullptr) {
        return 0;
    }

    const struct changed_reservation back = {
        .id = former->id, .value = { former->subnet_id, former->encoded },
             .is_in_settings = true
    };

    changed_reservation_write(&a->undo->steps, &back);
    a->undo->counts[UNDO_TAKEN_OUT]++;
    return store_if_full(a);
}

int undo_note_block(
    const struct apply_context *a,
    bool is_label,
    const struct block *former,
    const struct block *next)
{
    struct undo_record *u = a->undo;

    if (u == nullptr) {
        return 0;
    }

    const struct block *row = next != nullptr ? next : former;
    const uint64_t client = is_label ? hash64(row->comment, 0) : row->block_id;
    const struct changed_block back = {
        .is_label = is_label,
        .removes = former == nullptr,
        .subject = row->subject,
        .comment = former == nullptr ? bytes_of(nullptr, 0) : former->comment,
        .block_id = former == nullptr ? 0 : former->block_id,
        .expected_version = next != nullptr ? a->index : UINT64_MAX,
    };

    changed_block_write(&u->steps, &back);
    u->counts[is_label ? UNDO_LABELLED : next != nullptr ? UNDO_BLOCKED : UNDO_UNBLOCKED]++;
    u->counts[UNDO_SUBJECTS] += client == 0 || client != u->last_client;
    u->last_client = client;
    return store_if_full(a);
}

void undo_note_settings(const struct apply_context *a, uint64_t version)
{
    if (a->undo != nullptr) {
        a->undo->settings_version = version;
    }
}
