#include <stdio.h>
#include <string.h>

#include "server/manage/admin/common/change.h"
#include "server/manage/admin/reservations/reservation_import.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/reservation_task.h"
#include "storage/settings/reservation6_check.h"
#include "storage/settings/reservation_batch.h"

/* Validates the reservations of an import on the loop thread, and builds their commands. */

static struct reservation_import *import_of(const struct call *call)
{
    return ((const struct bulk_input *)call->input)->more;
}

/* --- each row alone --- */

/* Returns the existing reservation of the same client in the same scope, or NULL. */
static const struct reservation *find_like(
    const struct network_map *map, const struct operator_reservation *row)
{
    const struct reservation *r = &row->value;
    const struct subnet *subnet = operator_reservation_subnet(map, row);
    const struct client_identity client = r->network.n > 0 ? client_identity6_of_reservation(r, 0)
                                                           : client_identity_of_reservation(r);

    if (r->network.n > 0) {
        const struct network *network = operator_reservation_network(map, row);

        return network == NULL ? NULL : network6_reservation_like(map, network, &client, NULL);
    }
    return subnet == NULL && !r->is_global ? NULL
                                           : network_map_reservation_like(map, subnet, &client);
}

/* Returns true if @r has a value that @like lacks. The files of other servers cannot say all of a
 * reservation, so what @r leaves out is no difference. */
static bool differs(const struct reservation *like, const struct reservation *r)
{
    struct single_reservation stored = { .value = *like };

    stored.value.n_other_macs = r->n_other_macs == 0 ? 0 : like->n_other_macs;

    json_t *was = reservation_to_json(&stored);
    json_t *is = reservation_to_json(&(struct single_reservation){ .value = *r });
    const bool is_same = json_object_update_missing(is, was) == 0 && json_equal(was, is);

    json_decref(was);
    json_decref(is);
    return !is_same;
}

/* Returns true if @row is no reason to refuse an import, although its client has a reservation: an
 * identical one, or one of the settings with the same addresses. @item tells if that differs. */
static bool is_there(
    const struct network_map *map, const struct operator_reservation *row, struct call_item *item)
{
    const struct reservation *r = &row->value;
    const struct reservation *like = find_like(map, row);
    const struct reservation_table *added = operator_reservations(map);

    if (like == NULL) {
        return false;
    }

    const struct client_identity client = client_identity_of_reservation(like);
    const struct operator_reservation *kept =
        r->network.n > 0 ? reservation_table_row6(added, like)
                         : reservation_table_of_client(
                               added,
                               reservation_scope(operator_reservation_subnet(map, row)),
                               &client,
                               client_identity_set(&client));

    if (kept != NULL) {
        return bytes_equal(kept->encoded, row->encoded);
    }
    if (!ip4_equal(like->address, r->address) ||
        (reservation_has_ipv6(r) && !reservation6_gives_the_same(like, r))) {
        return false;
    }
    if (differs(like, r)) {
        item->detail = "it differs from this client's reservation, which stays as it is; to change "
                       "that, use leasehold reservation set";
    }
    return true;
}

/* Determines the row's network, and encodes it. Returns NULL, or an error message. */
static const char *complete(
    const struct network_map *map,
    struct arena *arena,
    struct reservation_import_row *w,
    struct call_item *item)
{
    const char *why = NULL;

    if (w->network != NULL &&
        (w->change == NULL ? &w->row.value : &w->change->after.value)->is_global) {
        return "a reservation without an address needs its \"subnet\", or no network to hold "
               "everywhere";
    }
    if (w->is_ipv6_alone) {
        why = reservation_find_network(&w->row.value, map, arena);
    }
    if (why != NULL) {
        return why;
    }
    if (reservation_encode(&w->row.value, arena, &w->row.encoded) != 0 ||
        w->row.encoded.n > RESERVATION_ENCODED_MAX) {
        return "the reservation and its options are too long";
    }

    const struct network *network = operator_reservation_network(map, &w->row);

    item->network =
        network == NULL
            ? NULL
            : bulk_sentence(arena, "%.*s", (int)network->name.n, (const char *)network->name.at);
    if (w->network != NULL && item->network != NULL && strcmp(w->network, item->network) != 0) {
        return bulk_sentence(
            arena, "the address is of network %.64s, not of %.64s", item->network, w->network);
    }
    return NULL;
}

/* Returns the outcome of a completed row, or OUTCOME_DONE if that depends on the other rows. */
static enum outcome judge_alone(const struct network_map *map, struct call *call, unsigned i)
{
    const struct reservation_import *import = import_of(call);
    const struct reservation_import_row *w = &import->rows[i];

    if (w->is_same || import->may_update) {
        return w->is_same ? OUTCOME_STALE : OUTCOME_DONE;
    }
    if (w->change != NULL && w->row.value.is_global) {
        return OUTCOME_CONFLICT; /* it may be a row that only leaves its subnet unsaid */
    }
    if (is_there(map, &w->row, &call->items[i])) {
        return OUTCOME_STALE;
    }
    return w->change != NULL && import->is_change_set ? OUTCOME_CONFLICT : OUTCOME_DONE;
}

/* --- all rows together --- */

/* The new rows, for a trial run. Their IDs are consecutive. */
struct trial {
    struct call *call;
    const struct wall *wall;
    struct operator_reservation *rows;
    unsigned *items; /* the index of each in the request */
    unsigned n;
};

/* Returns the message for a conflict with @rival, another row of the same request. */
static const char *explain_rival(
    struct arena *arena, const struct reservation_import_row *rival, enum reservation_fault fault)
{
    char who[32] = "this request";
    char address[IP4_TEXT_MAX];

    if (rival->line > 0) {
        (void)snprintf(who, sizeof who, "line %u", rival->line);
    }
    if (fault == RESERVATION_ADDRESS_RESERVED) {
        return bulk_sentence(arena, "%s reserves the same address already", who);
    }
    return bulk_sentence(
        arena,
        "%s reserves %s for the same client",
        who,
        ip4_is_any(rival->row.value.address) ? "something else"
                                             : ip4_format(rival->row.value.address, address));
}

static void take_verdict(void *data, unsigned row, const struct reservation_verdict *verdict)
{
    const struct trial *t = data;
    struct call_item *item = &t->call->items[t->items[row]];
    uint64_t rival = verdict->other_id - t->rows[0].id;
    char detail[CALL_DETAIL_MAX];

    if (verdict->fault == RESERVATION_FITS) {
        return;
    }
    item->result.outcome = OUTCOME_CONFLICT;
    if (rival < t->n) {
        item->detail = explain_rival(
            &t->call->arena, &import_of(t->call)->rows[t->items[rival]], verdict->fault);
    } else {
        struct reservation_verdict shown = *verdict;

        shown.lease.held_until = wall_of(t->wall, shown.lease.held_until);
        (void)change_explain_verdict(&t->rows[row], &shown, detail);
        item->detail = bulk_sentence(&t->call->arena, "%s", detail);
    }
}

static uint64_t new_first_id(void)
{
    return 1 + reservation_new_id() % (INT64_MAX - ADD_RESERVATIONS_MAX);
}

/* Sets the outcome that each item would have now. Returns false when out of memory. */
static bool validate(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    uint64_t first_id = new_first_id();
    struct trial t = { .call = call,
                       .wall = store_wall(sources->store),
                       .rows = arena_array(&call->arena, call->n_items, sizeof *t.rows),
                       .items = arena_array(&call->arena, call->n_items, sizeof *t.items) };

    for (unsigned i = 0; i < call->n_items && t.rows != NULL && t.items != NULL; i++) {
        struct reservation_import_row *w = &import_of(call)->rows[i];
        struct call_item *item = &call->items[i];

        item->detail = w->is_unreadable ? item->detail : complete(map, &call->arena, w, item);
        item->result.outcome =
            w->is_unreadable || item->detail != NULL ? OUTCOME_INVALID : judge_alone(map, call, i);
        if (item->result.outcome == OUTCOME_DONE && !import_of(call)->is_change_set) {
            w->row.id = first_id + t.n;
            t.items[t.n] = i;
            t.rows[t.n++] = w->row;
        }
    }

    const struct reservation_batch batch = { t.rows, t.n, take_verdict, &t, NULL };
    struct instant now = replica_cluster_time(sources->replica);

    return !call->arena.is_exhausted && store_try_reservations(sources->store, &batch, now) == 0;
}

/* --- the commands --- */

/* Builds one command with all valid rows. Returns false if they do not fit. */
static bool pack(struct call *call)
{
    const struct reservation_import *import = import_of(call);
    uint8_t *buffer = arena_alloc(&call->arena, ADD_RESERVATIONS_ENCODED_MAX);
    struct writer rows = writer_of(buffer, buffer == NULL ? 0 : ADD_RESERVATIONS_ENCODED_MAX);

    for (unsigned i = 0; i < call->n_items; i++) {
        const struct operator_reservation *row = &import->rows[i].row;

        if (call->items[i].result.outcome != OUTCOME_DONE) {
            continue;
        }
        added_reservation_write(&rows, (struct added_reservation){ row->subnet_id, row->encoded });
        if (rows.overrun && import->is_csv) {
            call->items[i].result.outcome = OUTCOME_LIMITED;
            call->items[i].detail = "one import takes 1 MiB of new reservations; split the file";
        }
    }
    call->command = (struct command){
        .kind = COMMAND_ADD_RESERVATIONS,
        .add_reservations = { new_first_id(), writer_done(&rows), import->author },
    };
    return !rows.overrun;
}

/* Builds one command per row, for a JSON import that is partial or too large, or if the feature
 * level is too low. */
static void make_single_commands(struct call *call)
{
    const struct reservation_import *import = import_of(call);

    for (unsigned i = 0; i < call->n_items; i++) {
        const struct operator_reservation *row = &import->rows[i].row;

        call->items[i].command = (struct command){
            .kind = COMMAND_PUT_RESERVATION,
            .put_reservation = { .id = row->id,
                                .reservation = row->encoded,
                                .author = import->author,
                                .subnet_id = row->subnet_id },
        };
    }
}

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    const struct bulk_input *input = call->input;
    bool is_csv = import_of(call)->is_csv;

    if (!validate(call, sources)) {
        call->result.outcome = OUTCOME_OVERLOADED;
        return false;
    }
    if (import_of(call)->is_change_set) {
        return false;
    }

    bool is_packed = pack(call);

    if (is_csv && !is_packed) {
        is_packed = pack(call); /* without the rows that did not fit */
    }
    if (!bulk_decide(call)) {
        return false;
    }
    if (is_csv ||
        (is_packed && !input->is_partial && store_has(sources->store, FEATURE_ADD_RESERVATIONS))) {
        call->kind = CALL_PROPOSE;
    } else {
        make_single_commands(call);
    }
    return true;
}

/* The state has changed since the validation: validates again to find the rows that now
 * conflict. */
static void explain(struct call *call, const struct admin_sources *sources)
{
    if (call->kind == CALL_PROPOSE && validate(call, sources)) {
        ((struct bulk_input *)call->input)->n_refused = 0;
        (void)bulk_decide(call);
    }
}

const struct call_task reservation_import_task = { prepare, explain };
