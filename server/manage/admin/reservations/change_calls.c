#include "server/manage/admin/reservations/change_calls.h"

#include <stdio.h>
#include <string.h>

#include "proto/level.h"
#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/feature_level.h"
#include "server/manage/admin/reservations/reservation_task.h"

/* Returns @call_take if it has succeeded. */
static struct call *finish(
    const struct http_request *request, struct http_answer *answer, struct call *call_take)
{
    if (call_take == NULL || call_take->arena.is_exhausted) {
        return call_free(call_take);
    }

    struct call *call = handler_call(request, call_take, CALL_WAIT_MS, answer);

    if (call == NULL || (call->result.outcome == OUTCOME_DONE && !call->arena.is_exhausted)) {
        return call;
    }
    if (!call->arena.is_exhausted) {
        handler_answer_refusal(answer, call);
    }
    return call_free(call);
}

static struct call *call_of_drafts(const struct call_task *task, const struct drafts *drafts)
{
    struct call *call = call_new(CALL_READ);
    struct drafts *copy = call == NULL ? NULL : arena_array(&call->arena, 1, sizeof *copy);
    struct draft *at = copy == NULL ? NULL : arena_array(&call->arena, drafts->n + 1, sizeof *at);

    if (at == NULL) {
        return call_free(call);
    }
    for (unsigned i = 0; i < drafts->n; i++) {
        at[i] = drafts->at[i];
        at[i].change.value = at[i].tried.encoded.n > 0 ? at[i].tried : at[i].change.value;
        at[i].change.value.encoded = arena_copy(&call->arena, at[i].change.value.encoded);
    }
    *copy = (struct drafts){ .at = at, .n = drafts->n };
    call->task = task;
    call->input = copy;
    return call;
}

/* --- the lookup --- */

static void add_network(struct arena *arena, const struct network_map *map, struct draft *d)
{
    struct reservation value;

    if (reservation_decode(d->change.value.encoded, arena, &value) != 0) {
        arena->is_exhausted = true;
        return;
    }
    d->detail = reservation_find_network(&value, map, arena);
    d->outcome = d->detail == NULL ? OUTCOME_DONE : OUTCOME_INVALID;
    if (reservation_encode(&value, arena, &d->change.value.encoded) != 0) {
        arena->is_exhausted = true;
    }
}

static bool look_up(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    const struct prefix_table *prefixes = network_map_prefixes(map);
    struct drafts *drafts = call->input;

    for (struct draft *d = drafts->at; d < drafts->at + drafts->n; d++) {
        const struct operator_reservation *row =
            reservation_table_find(operator_reservations(map), d->change.id);

        if (d->needs_network) {
            add_network(&call->arena, map, d);
        }
        if (row != NULL) {
            d->change.expected_version = row->version;
            d->is_skipped = bytes_equal(row->encoded, d->change.value.encoded) &&
                            row->subnet_id == d->change.value.subnet_id;
        }
    }
    drafts->level = store_level(sources->store);
    drafts->settings_version = network_map_version(map);
    drafts->prefixes.at = arena_array(&call->arena, prefixes->n + 1, sizeof *prefixes->at);
    for (unsigned i = 0; drafts->prefixes.at != NULL && i < prefixes->n; i++) {
        drafts->prefixes.at[drafts->prefixes.n++] = prefixes->at[i];
    }
    return false;
}

struct call *change_call_look_up(
    const struct http_request *request, struct http_answer *answer, const struct drafts *drafts)
{
    static const struct call_task task = { look_up, NULL };

    return finish(request, answer, call_of_drafts(&task, drafts));
}

/* --- the trial --- */

struct trial {
    struct call *call;
    const struct admin_sources *sources;
    struct operator_reservation *rows;
    unsigned *origins; /* the index of the draft of each row */
    unsigned n;
};

static void take_verdict(void *data, unsigned row, const struct reservation_verdict *verdict)
{
    const struct trial *t = data;
    const struct store *store = t->sources->store;
    struct call *call = t->call;

    if (row == t->n) { /* the table has only the untouched rows now */
        call->result.outcome = OUTCOME_CONFLICT;
        call->obstacle = change_explain_conflict(
            call->map, operator_reservations(store_map(store)), call->detail);
        return;
    }

    struct draft *d = &((struct drafts *)call->input)->at[t->origins[row]];
    struct reservation_verdict shown = *verdict;
    char detail[CALL_DETAIL_MAX];

    shown.lease.held_until = wall_of(store_wall(store), shown.lease.held_until);
    d->obstacle = change_explain_verdict(&t->rows[row], &shown, detail);
    d->detail = bulk_sentence(&call->arena, "%s", detail);
    d->fault = verdict->fault;
    d->outcome = reservation_outcome(verdict->fault);
}

static void add_row(struct trial *t, const struct changed_reservation *change, unsigned origin)
{
    struct operator_reservation *row = &t->rows[t->n];
    struct arena *arena = &t->call->arena;

    *row = (struct operator_reservation){ .id = change->id,
                                          .version = change->expected_version,
                                          .subnet_id = change->value.subnet_id,
                                          .encoded = change->value.encoded };
    t->origins[t->n++] = origin;
    if (row->encoded.n > 0 && reservation_decode(row->encoded, arena, &row->value) != 0) {
        arena->is_exhausted = true;
    }
    /* A row has one MAC address. The parser of the settings checks the others. */
    if (change->is_in_settings && row->value.n_other_macs > 0) {
        row->value.n_other_macs = 0;
        arena->is_exhausted |= reservation_encode(&row->value, arena, &row->encoded) != 0;
    }
}

static bool try_all(struct call *call, const struct admin_sources *sources)
{
    const struct drafts *drafts = call->input;
    struct trial t = { .call = call,
                       .sources = sources,
                       .rows = arena_array(&call->arena, drafts->n + 1, sizeof *t.rows),
                       .origins = arena_array(&call->arena, drafts->n + 1, sizeof *t.origins) };
    bool changes_rows = false;

    call->has_majority = replica_has_majority(sources->replica);
    for (unsigned i = 0; i < drafts->n && !call->arena.is_exhausted; i++) {
        const struct changed_reservation *change = &drafts->at[i].change;

        if (!drafts->at[i].is_skipped && (!change->is_in_settings || change->value.encoded.n > 0)) {
            add_row(&t, change, i);
            changes_rows = changes_rows || !change->is_in_settings;
        }
    }
    if (changes_rows && !store_has(sources->store, FEATURE_CHANGE_SETS)) {
        call->result.outcome = OUTCOME_UNSUPPORTED;
        feature_level_explain(call, sources, LEVEL_OF_CHANGE_SETS);
    } else if (!call->arena.is_exhausted) {
        const struct reservation_batch batch = { t.rows, t.n, take_verdict, &t, call->map };
        const int r =
            store_try_reservations(sources->store, &batch, replica_cluster_time(sources->replica));

        call->arena.is_exhausted |= r < 0;
        call->result.outcome = r > 0 ? OUTCOME_STALE : call->result.outcome;
    }
    return false;
}

struct call *change_call_try(
    const struct http_request *request,
    struct http_answer *answer,
    const struct drafts *drafts,
    struct network_map *settings_take)
{
    static const struct call_task task = { try_all, NULL };
    struct call *call = call_of_drafts(&task, drafts);

    if (call == NULL) {
        (void)network_map_free(settings_take);
        return NULL;
    }
    call->map = settings_take;
    return finish(request, answer, call);
}

/* --- the proposal --- */

static bool check_version(struct call *call, const struct admin_sources *sources)
{
    const uint64_t *version = call->input;

    call->result.outcome = OUTCOME_STALE;
    return *version == 0 || *version == network_map_version(store_map(sources->store));
}

/* The trial has accepted the changes a moment ago. */
static void explain(struct call *call, const struct admin_sources *sources)
{
    (void)sources;
    if (call->result.outcome == OUTCOME_CONFLICT || call->result.outcome == OUTCOME_INVALID) {
        (void)reservation_refuse(
            call, call->result.outcome, "the state has changed meanwhile; try again");
    }
}

struct call *change_call_propose(
    const struct http_request *request,
    struct http_answer *answer,
    const struct command *command,
    uint64_t settings_version)
{
    static const struct call_task task = { check_version, explain };
    struct call *call = call_new(CALL_PROPOSE);
    uint64_t *version = call == NULL ? NULL : arena_alloc(&call->arena, sizeof *version);

    if (version == NULL) {
        return call_free(call);
    }
    *version = settings_version;
    call->task = &task;
    call->input = version;
    call->command = *command;
    call->import_file = arena_copy(&call->arena, command->import_file);
    call->command.import_file = bytes_of(NULL, 0); /* it is added with the author */
    if (command->kind == COMMAND_PUT_SETTINGS) {
        struct put_settings_command *c = &call->command.put_settings;
        struct bytes *const parts[] = { &c->document, &c->source, &c->packed,
                                        &c->comment,  &c->author, &c->changes };

        for (unsigned i = 0; i < ARRAY_LENGTH(parts); i++) {
            *parts[i] = arena_copy(&call->arena, *parts[i]);
        }
    } else {
        call->command.put_reservations.changes =
            arena_copy(&call->arena, command->put_reservations.changes);
    }
    return finish(request, answer, call);
}
