#include <stdlib.h>

#include "base/array.h"
#include "base/err.h"
#include "proto/level.h"
#include "server/manage/admin/common/feature_level.h"
#include "server/manage/admin/reservations/change_calls.h"
#include "storage/settings/packed.h"

/* Encodes a change set as the smallest command that can hold it. */

struct encoder {
    struct call *call;
    struct drafts *drafts;
    struct bytes author;
    unsigned n, n_new, n_removed; /* of the drafts that are not skipped */
    struct draft *last;
};

static struct command single_command(const struct encoder *e, const struct draft *d)
{
    const struct changed_reservation *c = &d->change;

    if (c->value.encoded.n == 0) {
        return (struct command){
            .kind = COMMAND_DELETE_RESERVATION,
            .delete_reservation = { .id = c->id, .expected_version = c->expected_version },
        };
    }
    return (struct command){
        .kind = COMMAND_PUT_RESERVATION,
        .put_reservation = { .id = c->id,
                            .expected_version = c->expected_version,
                            .reservation = arena_copy(&e->call->arena, c->value.encoded),
                            .author = e->author,
                            .subnet_id = c->value.subnet_id },
    };
}

/* Returns whether all fit. */
static bool as_additions(const struct encoder *e)
{
    uint8_t *buffer = arena_alloc(&e->call->arena, ADD_RESERVATIONS_ENCODED_MAX);
    struct writer rows = writer_of(buffer, buffer == nullptr ? 0 : ADD_RESERVATIONS_ENCODED_MAX);
    const uint64_t first_id = reservation_new_id();
    uint64_t id = first_id;

    for (unsigned i = 0; i < e->drafts->n; i++) {
        struct draft *d = &e->drafts->at[i];

        if (d->is_skipped) {
            continue;
        }
        d->asked.new_id = d->change.id = id++;
        added_reservation_write(&rows, d->change.value);
    }
    e->call->command = (struct command){
        .kind = COMMAND_ADD_RESERVATIONS,
        .add_reservations = { first_id, writer_done(&rows), e->author }
    };
    return !rows.overrun;
}

/* Lists the changes of rows, and if @has_edits those of the settings. */
static struct bytes list_changes(const struct encoder *e, bool has_edits, bool is_import)
{
    const struct draft *end = e->drafts->at + e->drafts->n;
    size_t size = 1;

    for (const struct draft *d = e->drafts->at; d < end; d++) {
        size += (size_t)2 * CHANGED_RESERVATION_OVERHEAD + d->change.value.encoded.n +
                d->change.former.encoded.n;
    }

    uint8_t *buffer = arena_alloc(&e->call->arena, size);
    struct writer out = writer_of(buffer, buffer == nullptr ? 0 : size);

    e->call->command.n_imported = 0;
    for (const struct draft *d = e->drafts->at; d < end; d++) {
        struct changed_reservation c = d->change;

        if (!d->is_skipped && c.is_in_settings && c.expected_version != 0) { /* it was a row */
            changed_reservation_write(
                &out,
                &(struct changed_reservation){ .id = c.id,
                                               .expected_version = c.expected_version });
            c.expected_version = 0;
        }
        c.id = d->asked.new_id;
        if (!d->is_skipped && c.former.encoded.n <= RESERVATION_ENCODED_MAX &&
            (has_edits || !c.is_in_settings)) {
            changed_reservation_write(&out, &c);
            e->call->command.n_imported +=
                is_import && c.expected_version == 0 && c.former.encoded.n == 0;
        }
    }
    return writer_done(&out);
}

/* What is tried in turn until the changes fit beside the settings. Their versions keep each former
 * value too, so the edits are listed for the audit log only where that is possible. */
enum listing { WITH_EDITS, ROWS_ONLY, ROWS_PACKED, LISTINGS };

static int as_settings(
    const struct encoder *e, struct put_settings_command p, enum listing listing, bool is_import)
{
    struct bytes *const parts[] = { &p.document, &p.source, &p.packed, &p.comment, &p.file };
    const struct bytes changes = list_changes(e, listing == WITH_EDITS, is_import);
    uint8_t *packed = nullptr;
    int r = 0;

    p.author = e->author;
    if (listing == ROWS_PACKED) {
        r = packed_make_changes(changes, &e->call->arena, &p.packed_changes);
    } else {
        p.changes = changes;
    }
    if (r == 0) {
        r = packed_make(&p, &packed);
    }
    for (unsigned i = 0; r == 0 && i < ARRAY_LENGTH(parts); i++) {
        *parts[i] = arena_copy(&e->call->arena, *parts[i]);
    }
    free(packed);
    e->call->command.kind = COMMAND_PUT_SETTINGS;
    e->call->command.put_settings = p;
    return r;
}

/* Returns 0, ERR_NOMEM or PACKED_TOO_LARGE. */
static int as_rows(const struct encoder *e, const struct change_set *set)
{
    struct command *c = &e->call->command;

    if (set->is_import && e->n_new == e->n && e->n <= ADD_RESERVATIONS_MAX && as_additions(e)) {
        return 0;
    }
    if (e->n == 1 && e->n_new + e->n_removed == 1) {
        *c = single_command(e, e->last);
        return 0;
    }
    *c = (struct command){ .kind = COMMAND_PUT_RESERVATIONS };

    const struct bytes changes = list_changes(e, false, set->is_import);

    if (changes.n > PUT_SETTINGS_MAX) {
        return packed_make_changes(changes, &e->call->arena, &c->put_reservations.packed_changes);
    }
    c->put_reservations.changes = changes;
    return 0;
}

/* On the loop thread. A dry run ends after it. */
static bool prepare(struct call *call, const struct admin_sources *sources)
{
    const uint64_t *settings_version = call->input;

    call->has_majority = replica_has_majority(sources->replica);
    if (*settings_version != 0 &&
        *settings_version != network_map_version(store_map(sources->store))) {
        call->result.outcome = OUTCOME_STALE;
    } else if (command_level(&call->command) > store_level(sources->store)) {
        call->result.outcome = OUTCOME_UNSUPPORTED;
        feature_level_explain_command(call, sources);
    }
    return call->result.outcome == OUTCOME_DONE;
}

int change_command_make(
    struct call *call,
    const struct change_set *set,
    struct drafts *drafts,
    const struct put_settings_command *settings,
    struct bytes author)
{
    static const struct call_task task = { prepare, nullptr };
    struct encoder e = { .call = call,
                         .drafts = drafts,
                         .author = arena_copy(&call->arena, author) };
    uint64_t *version = arena_alloc(&call->arena, sizeof *version);
    int r = 0;

    if (version == nullptr) {
        return ERR_NOMEM;
    }
    FOREACH(d, drafts->at, drafts->n) {
        if (!d->is_skipped) {
            e.last = d;
            e.n++;
            e.n_new += d->is_new;
            e.n_removed += d->change.value.encoded.n == 0;
        }
    }
    r = settings == nullptr ? as_rows(&e, set) : PACKED_TOO_LARGE;
    for (enum listing l = WITH_EDITS; settings != nullptr && r == PACKED_TOO_LARGE && l < LISTINGS;
         l++) {
        r = as_settings(&e, *settings, l, set->is_import);
    }
    *version = set->settings_version;
    call->kind = set->is_dry_run ? CALL_READ : call->kind;
    call->task = &task;
    call->input = version;
    call->is_prompt = set->is_prompt;
    call->import_file = arena_copy(&call->arena, set->import_file);
    return call->arena.is_exhausted ? ERR_NOMEM : r;
}
