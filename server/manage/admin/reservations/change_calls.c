#include "server/manage/admin/reservations/change_calls.h"

#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "proto/level.h"
#include "server/config/names_notes.h"
#include "server/config/settings_notes.h"
#include "server/config/subnet_notes.h"
#include "server/dhcp/exchange/holds.h"
#include "server/dhcp/policy/v4/responder.h"
#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/node_hosts.h"
#include "server/manage/review/naming.h"
#include "storage/settings/reservation_batch.h"
#include "storage/store6.h"

/* --- the lookup --- */

static void add_network(struct arena *arena, const struct network_map *map, struct draft *d)
{
    struct reservation value;

    if (reservation_decode(d->change.value.encoded, arena, &value) != 0) {
        arena->is_exhausted = true;
        return;
    }

    const char *why = reservation_find_network(&value, map, arena);

    if (why != nullptr) {
        draft_refuse(d, OUTCOME_INVALID, why);
    }
    arena->is_exhausted |= reservation_encode(&value, arena, &d->change.value.encoded) != 0;
}

static void find(
    const struct store *store, struct arena *arena, struct drafts *drafts, struct draft *d)
{
    const struct placed_reservation p = reservation_find(store_map(store), &d->asked.name);
    struct changed_reservation *c = &d->change;

    c->id = p.value != nullptr ? reservation_view_id(&p) : c->id;
    if (c->id == 0) {
        draft_refuse(
            d,
            OUTCOME_UNKNOWN,
            c->value.encoded.n > 0 ? "no reservation has this address"
                                   : "there is no such reservation");
    } else if (p.row == nullptr) {
        d->is_new = d->asked.may_add;
    } else {
        const struct single_reservation single = reservation_single(&p);

        c->expected_version = p.row->version;
        d->replaced = (struct replaced_row){ .encoded = arena_copy(arena, p.row->encoded),
                                             .subnet = single.subnet,
                                             .is_ipv6_alone = single.is_ipv6_alone };
        d->had_several_macs = p.row->value.n_other_macs > 0;
        d->is_skipped |=
            bytes_equal(p.row->encoded, c->value.encoded) && p.row->subnet_id == c->value.subnet_id;
        drafts->last_put.index = p.row->version;
        drafts->last_put.at = wall_of(store_wall(store), p.row->put_at);
    }
}

/* Turns the addition @d into a change of an identical reservation, if there is one. */
static void find_twin(struct arena *arena, const struct network_map *map, struct draft *d)
{
    struct operator_reservation row = { .subnet_id = d->change.value.subnet_id };
    struct bytes encoded;

    if (reservation_decode(d->change.value.encoded, arena, &row.value) != 0) {
        return; /* the trial says so */
    }

    struct placed_reservation p = reservation_find_like(map, &row);

    if (p.value == nullptr) {
        return;
    }
    p = p.row != nullptr ? p : reservation_place_in_settings(map, p.value);

    const struct single_reservation like = reservation_single(&p);

    if (reservation_encode(&like.value, arena, &encoded) == 0 &&
        bytes_equal(encoded, d->change.value.encoded)) {
        d->change.id = d->asked.name.id = reservation_view_id(&p);
        d->is_new = false;
    }
}

static bool look_up(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    const struct prefix_table *prefixes = network_map_prefixes(map);
    struct drafts *drafts = call->input;

    FOREACH(d, drafts->at, drafts->n) {
        if (d->needs_network) {
            add_network(&call->arena, map, d);
        }
        if (d->asked.may_exist && !d->is_skipped) {
            find_twin(&call->arena, map, d);
        }
        if (!d->is_new) {
            find(sources->store, &call->arena, drafts, d);
        }
    }
    drafts->settings_version = network_map_version(map);
    drafts->prefixes.at = arena_array(&call->arena, prefixes->n + 1, sizeof *prefixes->at);
    for (unsigned i = 0; drafts->prefixes.at != nullptr && i < prefixes->n; i++) {
        drafts->prefixes.at[drafts->prefixes.n++] = prefixes->at[i];
    }
    return false;
}

const struct call_task change_look_up_task = { look_up, nullptr };

/* --- the trial --- */

/* A change takes out its former row, and puts in a new one. These get ids by their places, so that
 * a rival in the same set is found at once. */
struct trial {
    struct call *call;
    const struct admin_sources *sources;
    const struct network_map *map; /* with the settings that there will be */
    struct operator_reservation *rows;
    struct draft **drafts; /* of each row */
    unsigned n;
    uint64_t first_id;
};

/* Returns whether @r gives an IPv4 address to a new MAC address while a node that is unreachable
 * may give it to another. */
static bool waits_for_node(const struct admin_sources *sources, const struct reservation *r)
{
    const struct reservation *old =
        network_map_reservation_of_address(store_map(sources->store), r->address);
    const struct network *network = nullptr;
    struct serving_view view;
    struct lease row;

    if (network_map_subnet_of(store_map(sources->store), r->address, &network) == nullptr ||
        !lease_table_find(store_leases(sources->store), r->address, &row) ||
        !lease_is_held(&row, replica_cluster_time(sources->replica)) || r->hw_address.n == 0 ||
        bytes_equal(r->hw_address, row.hw_address) ||
        (old != nullptr && bytes_equal(r->hw_address, old->hw_address))) {
        return false;
    }
    replica_serving(sources->replica, network->name, &view);
    return exchanges_hold_waits(sources->exchanges, &view, &row.period);
}

/* Names the running lease whose address @row takes, or returns nullptr. */
static const char *note_of_handover(
    const struct trial *t,
    const struct operator_reservation *row,
    const struct lease6_context *context)
{
    const struct store *s = t->sources->store;
    const struct reservation_verdict v =
        reservation_check_leases(context, store_leases(s), row, store_level(s));
    const struct lease *l = &v.lease;
    char address[PREFIX6_TEXT_MAX], key[64];

    if (v.fault != RESERVATION_FITS || !v.takes_lease) {
        return nullptr;
    }
    return bulk_sentence(
        &t->call->arena,
        "client %s still has a lease of %s, so the new device may have to wait for the address; "
        "if the old one is gone, release its lease",
        bytes_format_hex(l->hw_address.n > 0 ? l->hw_address : l->client_key, ':', key, sizeof key),
        v.is_of_ipv6 ? prefix6_format_short(v.what6, address) : ip4_format(l->address, address));
}

/* Names the node or relay that has the address of @row, or returns nullptr. It is no error: people
 * reserve the addresses of their routers to document them. */
static const char *note_of_owner(const struct trial *t, const struct operator_reservation *row)
{
    const struct ip4 address = row->value.address;
    const struct network *network = operator_reservation_network(t->map, row);
    const char *owner = "a relay, or of a node";
    char text[IP4_TEXT_MAX], name[NODE_NAME_MAX];
    struct serving_view view;

    if (network == nullptr || !exchanges_is_kept(t->sources->exchanges, address)) {
        return nullptr;
    }
    replica_serving(t->sources->replica, network->name, &view);
    FOREACH(n, view.nodes, view.n) {
        if (responder_is_id_of(n, address) || ip4_equal(n->address, address)) {
            owner = node_name_now(t->sources, n->node, name);
        }
    }
    return bulk_sentence(&t->call->arena, CHANGE_NOTE_OF_OWNER, ip4_format(address, text), owner);
}

/* Returns the first warning that the review of the settings would have for @row, or nullptr. */
static const char *note_of_values(const struct trial *t, const struct operator_reservation *row)
{
    struct settings_problem first;
    struct problem_list found = { .problems = &first, .max = 1 };

    subnet_notes_of_reservation(&found, t->map, row);
    return found.n == 0 ? nullptr : bulk_sentence(&t->call->arena, "%s", first.text);
}

constexpr int FAULTS_MAX = 4;

/* Returns a fault of @fresh that @former, which may be all zero, does not have; or nullptr. */
static const char *new_fault_of(
    const struct trial *t,
    const struct operator_reservation *former,
    const struct operator_reservation *fresh)
{
    struct settings_problem old[FAULTS_MAX], now[FAULTS_MAX];
    struct problem_list had = { .problems = old, .max = FAULTS_MAX };
    struct problem_list has = { .problems = now, .max = FAULTS_MAX };

    subnet_notes_faults_of_reservation(&has, t->map, fresh);
    subnet_notes_faults_of_reservation(&had, t->map, former);
    for (unsigned i = 0; i < has.n && i < FAULTS_MAX; i++) {
        bool is_new = true;

        for (unsigned k = 0; k < had.n && k < FAULTS_MAX; k++) {
            is_new = is_new && strcmp(now[i].text, old[k].text) != 0;
        }
        if (is_new) {
            return bulk_sentence(&t->call->arena, "%s", now[i].text);
        }
    }
    return nullptr;
}

/* Notes in @d what the review needs to know of its new value @fresh, which may be all zero. */
static void prepare_review(
    const struct trial *t, struct draft *d, const struct operator_reservation *fresh)
{
    const struct reservation *value = &fresh->value;
    const struct operator_reservation *row =
        reservation_table_find(operator_reservations(store_map(t->sources->store)), d->change.id);
    struct operator_reservation former = { .subnet_id = d->change.former.subnet_id };

    if (row != nullptr) {
        former = *row;
    } else if (d->change.former.encoded.n > 0) {
        former.encoded = d->change.former.encoded;
        t->call->arena.is_exhausted |=
            reservation_decode(former.encoded, &t->call->arena, &former.value) != 0;
    }
    d->fault = new_fault_of(t, &former, fresh);
    d->needs_clients = (former.encoded.n > 0 && naming_is_group_reservation(&former.value)) ||
                       (fresh->encoded.n > 0 && naming_is_group_reservation(value)) ||
                       (value->is_global &&
                        subnet_notes_own_gateway(network_map_settings(t->map), value) != nullptr);
}

static const char *note_of(
    const struct trial *t,
    const struct draft *d,
    const struct operator_reservation *row,
    const struct lease6_context *context)
{
    const struct network *network = operator_reservation_network(t->map, row);
    char text[NAMES_NOTE_MAX];

    if (operator_reservation_subnet(t->map, row) != nullptr &&
        settings_note_is_unmatched(network, &row->value)) {
        return settings_note_unmatched;
    }

    const char *note = note_of_owner(t, row);

    note = note != nullptr ? note : note_of_values(t, row);
    if (note != nullptr) {
        return note;
    }
    if (waits_for_node(t->sources, &row->value)) {
        return "the host does not get this address yet, because an unreachable node may give it "
               "to another client; see `leasehold status`";
    }

    const char *handover =
        d->asked.is_old_device_gone ? nullptr : note_of_handover(t, row, context);

    return handover == nullptr && names_note_of_reservation(t->map, network, &row->value, text)
               ? bulk_sentence(&t->call->arena, "%s", text)
               : handover;
}

static const char *explain_rival(
    struct arena *arena, const struct draft *rival, const struct reservation_verdict *v)
{
    char who[32] = "this request";

    if (rival->asked.line > 0) {
        (void)snprintf(who, sizeof who, "line %u", rival->asked.line);
    }
    if (v->fault == RESERVATION_ADDRESS_RESERVED) {
        return bulk_sentence(arena, "%s reserves the same address already", who);
    }
    return bulk_sentence(
        arena,
        "%s reserves %s for the same client",
        who,
        ip4_is_any(v->other->address) ? "something else" : IP4_TEXT(v->other->address));
}

static void take_verdict(void *data, unsigned row, const struct reservation_verdict *verdict)
{
    const struct trial *t = data;
    struct call *call = t->call;

    if (row == t->n) { /* the table has only the untouched rows now */
        call->result.outcome = OUTCOME_CONFLICT;
        call->obstacle = change_explain_conflict(
            call->map, operator_reservations(store_map(t->sources->store)), call->detail);
        return;
    }

    struct draft *d = t->drafts[row];
    const enum outcome outcome = reservation_outcome(verdict->fault);
    const uint64_t rival = verdict->other_id - t->first_id;
    struct reservation_verdict shown = *verdict;
    char detail[CALL_DETAIL_MAX];

    if (outcome == OUTCOME_DONE || d->is_skipped) {
        return;
    }
    if (verdict->fault != RESERVATION_ADDRESS_LEASED && outcome == OUTCOME_CONFLICT &&
        rival < t->n) {
        draft_refuse(d, outcome, explain_rival(&call->arena, t->drafts[rival], verdict));
        return;
    }
    shown.lease.held_until = wall_of(store_wall(t->sources->store), shown.lease.held_until);
    d->asked.obstacle = change_explain_verdict(&t->rows[row], &shown, detail);
    draft_refuse(d, outcome, bulk_sentence(&call->arena, "%s", detail));
}

static struct operator_reservation *add_row(struct trial *t, struct draft *d)
{
    t->drafts[t->n] = d;
    t->rows[t->n].id = t->first_id + t->n;
    return &t->rows[t->n++];
}

static void add_rows(struct trial *t, struct draft *d, const struct lease6_context *context)
{
    const struct added_reservation value = d->tried.encoded.n > 0 ? d->tried : d->change.value;
    struct operator_reservation fresh = { .subnet_id = value.subnet_id, .encoded = value.encoded };
    struct reservation_verdict v;

    if (value.encoded.n > 0 &&
        reservation_decode(value.encoded, &t->call->arena, &fresh.value) != 0) {
        t->call->arena.is_exhausted = true;
        return;
    }
    if (!d->change.is_in_settings &&
        !reservation_fits_level(&fresh.value, store_level(t->sources->store), &v)) {
        draft_refuse(d, OUTCOME_UNSUPPORTED, bulk_sentence(&t->call->arena, "%s", v.text));
    }
    d->asked.note = value.encoded.n > 0 ? note_of(t, d, &fresh, context) : nullptr;
    if (!d->is_skipped) {
        prepare_review(t, d, &fresh);
    }
    if (!d->is_skipped && d->change.expected_version != 0) {
        *add_row(t, d) = (struct operator_reservation){ .id = d->change.id,
                                                        .version = d->change.expected_version };
    }
    if (d->is_skipped || value.encoded.n == 0) {
        return;
    }

    struct operator_reservation *row = add_row(t, d);

    fresh.id = row->id;
    *row = fresh;
}

static bool try_all(struct call *call, const struct admin_sources *sources)
{
    const struct drafts *drafts = call->input;
    const struct instant now = replica_cluster_time(sources->replica);
    const struct lease6_context context = store6_context(sources->store, now);
    struct trial t = { .call = call,
                       .sources = sources,
                       .map = call->map != nullptr ? call->map : store_map(sources->store),
                       .first_id = reservation_new_id() };
    size_t n = 1;

    FOREACH(d, drafts->at, drafts->n) {
        n += 1u + (d->change.expected_version != 0);
    }
    t.rows = arena_array(&call->arena, n, sizeof *t.rows);
    t.drafts = (struct draft **)arena_array(&call->arena, n, sizeof *t.drafts);
    for (unsigned i = 0; i < drafts->n && !call->arena.is_exhausted; i++) {
        if (drafts->at[i].asked.outcome == OUTCOME_DONE) {
            add_rows(&t, &drafts->at[i], &context);
        }
    }
    call->has_majority = replica_has_majority(sources->replica);
    if (!call->arena.is_exhausted) {
        const struct reservation_batch batch = { t.rows, t.n, take_verdict, &t, call->map, true };
        const int r = store_try_reservations(sources->store, &batch, now);

        call->arena.is_exhausted |= r < 0;
        call->result.outcome = r > 0 ? OUTCOME_STALE : call->result.outcome;
    }
    return false;
}

const struct call_task change_trial_task = { try_all, nullptr };
