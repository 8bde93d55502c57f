#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/config/values.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/leases/address.h"
#include "server/manage/admin/reservations/change_set.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/reservation_task.h"
#include "server/manage/admin/reservations/reservation_walk.h"
#include "storage/settings/network6.h"
#include "storage/store6.h"

/*
 * make-static: reserves leased addresses and prefixes for their clients, in one log command.
 *
 * Each lease goes into the draft of a reservation: a new one, or a copy of the one that its
 * client has. If that is in the settings, a change set applies the drafts.
 */
enum { STATIC_LEASES_MAX = 64 };

enum match_by { BY_DEFAULT, BY_HW_ADDRESS, BY_CLIENT_ID };

struct static_plan {
    unsigned n_leases;
    struct lease_address leases[STATIC_LEASES_MAX];
    enum match_by by;
    struct bytes comment, author;
    bool may_edit_settings, edits_settings;
    uint64_t settings_version; /* in which the drafts are complete, for a change set; else 0 */

    unsigned n_drafts;
    struct operator_reservation drafts[STATIC_LEASES_MAX]; /* with the version to replace, or 0 */
    struct placed_reservation former[STATIC_LEASES_MAX];   /* while prepare() runs; or all NULL */
    struct put_reservation_command items[PUT_RESERVATIONS_MAX];
};

/* --- on the loop thread --- */

static bool refuse_beyond(struct call *call, enum outcome outcome, unsigned max, const char *what)
{
    call->result.outcome = outcome;
    (void)snprintf(
        call->detail, sizeof call->detail, "there is no space for more than %u %s", max, what);
    return false;
}

/* Returns the draft of @own, or for no value that of a new reservation. */
static struct operator_reservation *draft_of(struct call *call, struct placed_reservation own)
{
    struct static_plan *p = call->input;
    struct bytes encoded;

    for (unsigned i = 0; own.value != NULL && i < p->n_drafts; i++) {
        if (p->former[i].value == own.value) {
            return &p->drafts[i];
        }
    }
    p->former[p->n_drafts] = own;

    struct operator_reservation *d = &p->drafts[p->n_drafts++];

    d->id = own.value == NULL ? reservation_new_id() : reservation_view_id(&own);
    if (own.value != NULL) {
        const struct single_reservation single = reservation_single(&own);

        d->version = own.row == NULL ? 0 : own.row->version;
        d->subnet_id = ip4_is_any(single.value.address) ? single.subnet.network.value : 0;
        p->edits_settings = p->edits_settings || own.row == NULL;
        if (reservation_encode(&single.value, &call->arena, &encoded) != 0 ||
            reservation_decode(encoded, &call->arena, &d->value) != 0) {
            call->arena.is_exhausted = true;
        }
    }
    d->value.comment = p->comment.n > 0 ? p->comment : d->value.comment;
    return d;
}

/* Returns the place of @own, whose row is @row; or no value if the plan may not change it. */
static struct placed_reservation place_of(
    const struct static_plan *p,
    const struct network_map *map,
    const struct reservation *own,
    const struct operator_reservation *row)
{
    if (own->is_global || (row == NULL && !p->may_edit_settings)) {
        return (struct placed_reservation){ .value = NULL };
    }
    return row != NULL ? reservation_place(map, row) : reservation_place_in_settings(map, own);
}

/* A new reservation hides the global one of its client, except for the classes. So @r gets the rest
 * of @global that is for its family. */
static void inherit(struct call *call, struct reservation *r, const struct reservation *global)
{
    struct reservation copy;
    struct bytes encoded;

    if (reservation_encode(global, &call->arena, &encoded) != 0 ||
        reservation_decode(encoded, &call->arena, &copy) != 0) {
        call->arena.is_exhausted = true;
        return;
    }
    r->hostname = copy.hostname;
    if (r->network.n > 0) {
        r->options6 = copy.options6;
    } else {
        r->options = copy.options;
        r->boot = copy.boot;
    }
}

static const struct reservation *reservation_of(const struct store *store, const struct lease *l)
{
    const struct network_map *map = store_map(store);
    const struct subnet *subnet = network_map_subnet_of(map, l->address, NULL);
    const struct client_identity client = client_identity_of(
        l->client_key, l->hw_type, l->hw_address, l->agent_info, store_level(store));

    return subnet == NULL ? NULL : network_map_reservation_of_client(map, subnet, &client);
}

/* Returns the place of @own if it gives the client of @address only a host name or options. One
 * that names just a switch port is not the client's own. */
static struct placed_reservation find_addressless(
    const struct static_plan *p,
    const struct network_map *map,
    struct ip4 address,
    const struct reservation *own)
{
    if (p->by != BY_DEFAULT || own == NULL || !ip4_is_any(own->address) ||
        own->hw_address.n + own->client_id.n + own->duid.n == 0) {
        return (struct placed_reservation){ .value = NULL };
    }

    const struct client_identity named = client_identity_of_reservation(own);
    const struct operator_reservation *row = reservation_table_of_client(
        operator_reservations(map),
        network_map_subnet_of(map, address, NULL)->prefix,
        &named,
        client_identity_set(&named));

    return place_of(p, map, own, row);
}

static bool plan4(struct call *call, const struct admin_sources *sources, struct ip4 address)
{
    const struct static_plan *p = call->input;
    struct lease l;

    if (!lease_table_find(store_leases(sources->store), address, &l) || l.state != LEASE_BOUND ||
        !lease_is_held(&l, replica_cluster_time(sources->replica))) {
        return reservation_refuse(call, OUTCOME_UNKNOWN, "no client holds this address");
    }

    const struct reservation *own = reservation_of(sources->store, &l);
    const struct placed_reservation former =
        find_addressless(p, store_map(sources->store), address, own);
    struct operator_reservation *d = draft_of(call, former);

    if (!ip4_is_any(d->value.address)) {
        return reservation_refuse(
            call, OUTCOME_CONFLICT, "a client has one reserved address in a subnet");
    }
    if (former.value == NULL && l.hw_address.n > 0 && p->by != BY_CLIENT_ID) {
        d->value.hw_type = l.hw_type;
        d->value.hw_address = arena_copy(&call->arena, l.hw_address);
    } else if (former.value == NULL) {
        d->value.client_id = arena_copy(&call->arena, l.client_key);
    }
    if (own != NULL && own->is_global) {
        inherit(call, &d->value, own);
    }
    d->value.address = address;
    d->subnet_id = 0;
    return true;
}

/* A client has one IPv6 reservation per network. Returns its draft. */
static struct reservation *draft6_of(
    struct call *call,
    const struct network_map *map,
    const struct network *network,
    const struct client6 *client)
{
    struct static_plan *p = call->input;
    const struct client_identity identity = client6_identity(client);
    const struct reservation *own = rules6_reservation_of(map, network, client);
    struct placed_reservation former = { .value = NULL };

    if (own != NULL && reservation_has_ipv6(own)) {
        former = place_of(p, map, own, reservation_table_row6(operator_reservations(map), own));
    }
    if (former.value != NULL) {
        return &draft_of(call, former)->value;
    }
    for (unsigned i = 0; i < p->n_drafts; i++) {
        struct reservation *begun = &p->drafts[i].value;

        if (bytes_equal(begun->network, network->name) &&
            client_identity6_matches(&identity, begun)) {
            return begun;
        }
    }

    struct reservation *r = &draft_of(call, former)->value;

    r->network = arena_copy(&call->arena, network->name);
    if (client->hw_source > HW_SOURCE_DUID && p->by != BY_CLIENT_ID) {
        r->hw_type = client->hw_type;
        r->hw_address = arena_copy(&call->arena, client->hw_address);
    } else {
        r->duid = arena_copy(&call->arena, client->duid);
    }
    if (own != NULL && own->is_global) {
        inherit(call, r, own);
    } else if (own != NULL) { /* else the new reservation would hide these from DHCPv6 */
        r->hostname = arena_copy(&call->arena, own->hostname);
        r->classes = arena_copy(&call->arena, own->classes);
    }
    return r;
}

/* Replaces the prefix list of a reservation with a copy in @arena that has @p appended. */
static void add_v6(struct arena *arena, const struct prefix6 **list, unsigned *n, struct prefix6 p)
{
    struct prefix6 *longer = arena_array(arena, *n + 1u, sizeof *longer);

    for (unsigned i = 0; longer != NULL && i < *n; i++) {
        longer[i] = (*list)[i];
    }
    if (longer != NULL) {
        longer[(*n)++] = p;
        *list = longer;
    }
}

static bool plan6(struct call *call, const struct admin_sources *sources, struct prefix6 leased)
{
    const struct network_map *map = store_map(sources->store);
    const struct network *network = network6_locate(map, leased).network;
    struct lease6 l;

    if (!lease6_table_find(store6_leases(sources->store), leased, &l) || network == NULL ||
        l.state != LEASE_BOUND || !lease6_is_held(&l, replica_cluster_time(sources->replica))) {
        return reservation_refuse(call, OUTCOME_UNKNOWN, "no client holds this address");
    }
    if (network6_former_value(map, leased) != NULL) {
        return reservation_refuse(call, OUTCOME_CONFLICT, "its prefix is no longer in use");
    }
    if (network6_reservation_of(map, l.prefix) != NULL) {
        return reservation_refuse(call, OUTCOME_CONFLICT, "it is reserved already");
    }

    struct reservation *r = draft6_of(call, map, network, &l.client);

    if (lease6_kind_of(l.prefix) == LEASE6_ADDRESS) {
        if (prefix_table_around(network_map_prefixes(map), leased) != NULL) {
            l.prefix.address = ip6_of(0, ip6_low(leased.address)); /* the rest changes */
        }
        add_v6(&call->arena, &r->addresses6, &r->n_addresses6, l.prefix);
    } else {
        add_v6(&call->arena, &r->prefixes, &r->n_prefixes, l.prefix);
    }
    if (r->n_addresses6 > RESERVED6_MAX || r->n_prefixes > RESERVED6_MAX) {
        return refuse_beyond(
            call,
            OUTCOME_CONFLICT,
            RESERVED6_MAX,
            "IPv6 addresses, and as many prefixes, in a reservation");
    }
    return true;
}

/* Drafts the reservations. A refusal of one of several leases names it. */
static bool plan_all(struct call *call, const struct admin_sources *sources)
{
    const struct static_plan *p = call->input;
    char text[PREFIX6_TEXT_MAX];

    for (const struct lease_address *a = p->leases; a < p->leases + p->n_leases; a++) {
        if (lease_address_is_v6(a) ? plan6(call, sources, a->v6) : plan4(call, sources, a->v4)) {
            continue;
        }
        if (p->n_leases > 1) {
            size_t n = strlen(call->detail);

            (void)snprintf(
                call->detail + n, sizeof call->detail - n, " (%s)", lease_address_format(a, text));
        }
        return false;
    }
    return p->n_drafts <= PUT_RESERVATIONS_MAX ||
           refuse_beyond(call, OUTCOME_INVALID, PUT_RESERVATIONS_MAX, "reservations in one change");
}

/* Returns the id and the present value of a reservation, from which a caller can undo the
 * change. */
static json_t *undo_json(const struct placed_reservation *former, uint64_t id)
{
    json_t *before = json_null();

    if (former->value != NULL) {
        const struct single_reservation single = reservation_single(former);

        before = reservation_to_json(&single);
    }
    return json_pack("{s:o, s:o}", "id", json_sprintf("%016" PRIx64, id), "before", before);
}

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    struct static_plan *p = call->input;

    if (!plan_all(call, sources)) {
        return false;
    }
    call->json = json_pack("{s:[]}", "reservations");
    for (unsigned i = 0; i < p->n_drafts; i++) {
        struct operator_reservation *d = &p->drafts[i];
        json_t *undo = undo_json(&p->former[i], d->id);

        if (json_array_append_new(json_object_get(call->json, "reservations"), undo) != 0 ||
            call->arena.is_exhausted ||
            reservation_encode(&d->value, &call->arena, &d->encoded) != 0) {
            return reservation_refuse(call, OUTCOME_OVERLOADED, "out of memory");
        }
        if (d->encoded.n > RESERVATION_ENCODED_MAX) {
            return reservation_refuse(
                call, OUTCOME_INVALID, "the reservation and its options are too long");
        }
        p->items[i] = (struct put_reservation_command){
            d->id, d->version, d->encoded, p->author, d->subnet_id
        };
    }
    if (p->edits_settings) {
        p->settings_version = network_map_version(store_map(sources->store));
        return false;
    }
    if (p->n_drafts == 1) { /* this works at every feature level */
        call->id = p->items[0].id;
        call->command =
            (struct command){ .kind = COMMAND_PUT_RESERVATION, .put_reservation = p->items[0] };
    } else {
        call->command = (struct command){
            .kind = COMMAND_PUT_RESERVATIONS,
            .put_reservations = { .n_items = p->n_drafts, .items = p->items }
        };
    }
    return true;
}

static void explain(struct call *call, const struct admin_sources *sources)
{
    const struct static_plan *p = call->input;

    if (call->result.outcome != OUTCOME_CONFLICT && call->result.outcome != OUTCOME_INVALID) {
        return;
    }
    for (unsigned i = 0; i < p->n_drafts; i++) {
        const struct reservation_verdict verdict = reservation_verdict_now(sources, &p->drafts[i]);

        if (verdict.fault != RESERVATION_FITS) {
            call->obstacle = change_explain_verdict(&p->drafts[i], &verdict, call->detail);
            return;
        }
    }
    if (p->n_drafts > 1 && call->result.outcome == OUTCOME_CONFLICT) {
        (void)reservation_refuse(
            call, OUTCOME_CONFLICT, "the reservations for these leases conflict with each other");
    }
}

/* --- on the HTTP thread --- */

/* Returns false unless @texts is an array of 1 to STATIC_LEASES_MAX distinct addresses. */
static bool read_leases(const json_t *texts, struct static_plan *p)
{
    if (json_array_size(texts) > STATIC_LEASES_MAX) {
        return false;
    }
    for (; p->n_leases < json_array_size(texts); p->n_leases++) {
        const char *text = json_string_value(json_array_get(texts, p->n_leases));
        struct reservation_name name;

        if (text == NULL || !reservation_name_parse(text, &name) || name.id != 0) {
            return false;
        }
        for (unsigned i = 0; i < p->n_leases; i++) {
            if (ip4_equal(p->leases[i].v4, name.address) &&
                prefix6_equal(p->leases[i].v6, name.v6)) {
                return false;
            }
        }
        p->leases[p->n_leases] = (struct lease_address){ .v4 = name.address, .v6 = name.v6 };
    }
    return p->n_leases > 0;
}

/* Applies the drafts of @call, some of which are of the settings. */
static void answer_by_change_set(
    const struct http_request *request, struct http_answer *answer, struct call *call)
{
    const struct static_plan *p = call->input;
    json_t *undo = json_object_get(call->json, "reservations");
    struct single_reservation values[PUT_RESERVATIONS_MAX];
    struct reservation_change changes[PUT_RESERVATIONS_MAX];
    struct change_set set = { .changes = changes,
                              .n = p->n_drafts,
                              .settings_version = p->settings_version,
                              .arena = &call->arena };

    for (unsigned i = 0; i < set.n; i++) {
        const struct operator_reservation *d = &p->drafts[i];

        values[i] = (struct single_reservation){ .value = d->value,
                                                 .subnet.network = ip4_of(d->subnet_id),
                                                 .is_ipv6_alone = d->value.network.n > 0 };
        changes[i] = (struct reservation_change){ .id = p->former[i].value == NULL ? 0 : d->id,
                                                  .version = d->version,
                                                  .value = &values[i] };
    }

    json_t *result = change_set_run_whole(request, answer, &set);

    for (unsigned i = 0; result != NULL && i < set.n; i++) {
        json_t *id = json_sprintf("%016" PRIx64, changes[i].new_id);

        if (set.n == 1) {
            (void)json_object_set(result, "id", id);
        }
        (void)json_object_set_new(json_array_get(undo, i), "id", id);
    }
    (void)json_object_update(result, call->json);
    change_set_answer(answer, result);
}

/* Returns true if the answer is that of a change set. */
static bool answer_plan(
    const struct http_request *request, struct http_answer *answer, const struct static_plan *plan)
{
    static const struct call_task task = { prepare, explain };
    struct call *call = call_new(CALL_PROPOSE);
    struct static_plan *p = call == NULL ? NULL : arena_array(&call->arena, 1, sizeof *p);
    char author[HTTP_AUTHOR_MAX];

    if (p == NULL) {
        (void)call_free(call);
        return false;
    }
    *p = *plan;
    p->comment = arena_copy(&call->arena, p->comment);
    p->author = arena_copy(&call->arena, bytes_of_text(http_author(request, author)));
    call->task = &task;
    call->input = p;
    call = handler_call(request, call, CALL_WAIT_MS, answer);
    if (call == NULL || p->settings_version == 0) {
        handler_answer_result(answer, call);
        return false;
    }
    answer_by_change_set(request, answer, call);
    (void)call_free(call);
    return true;
}

/* A caller who may not edit the settings can still add a reservation by another identifier. */
static void answer_either_way(
    const struct http_request *request, struct http_answer *answer, struct static_plan *plan)
{
    struct http_answer second = { .status = 0 };

    plan->may_edit_settings = true;
    if (!answer_plan(request, answer, plan) ||
        (answer->status != MHD_HTTP_FORBIDDEN && answer->status != MHD_HTTP_CONFLICT)) {
        return;
    }
    plan->may_edit_settings = false;
    (void)answer_plan(request, &second, plan);
    if (second.status == MHD_HTTP_CONFLICT) {
        free(second.body);
    } else {
        free(answer->body);
        *answer = second;
    }
}

/* @options has `by` and `comment`, or is NULL. @expected is the error for invalid @addresses. */
static void make_static(
    const struct http_request *request,
    struct http_answer *answer,
    const json_t *addresses,
    const json_t *options,
    const char *expected)
{
    const char *by = json_string_value(json_object_get(options, "by"));
    const char *comment = json_string_value(json_object_get(options, "comment"));
    struct static_plan *p = calloc(1, sizeof *p);

    if (p == NULL) {
        /* out of memory */
    } else if (!read_leases(addresses, p)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, expected, NULL);
    } else if (by != NULL && strcmp(by, "client-id") != 0 && strcmp(by, "hw-address") != 0) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "by: expected hw-address or client-id", NULL);
    } else if (comment != NULL && !values_is_note(comment)) {
        http_problem(
            answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "comment: expected " VALUES_NOTE_EXPECTED,
            NULL);
    } else {
        p->by = by == NULL                     ? BY_DEFAULT
                : strcmp(by, "client-id") == 0 ? BY_CLIENT_ID
                                               : BY_HW_ADDRESS;
        p->comment = bytes_of_text(comment == NULL ? "" : comment);
        answer_either_way(request, answer, p);
    }
    free(p);
}

void api_make_static(const struct http_request *request, struct http_answer *answer)
{
    json_t *one = json_pack("[s]", request->captures[0]);

    make_static(request, answer, one, request->object, "expected an address in the path");
    json_decref(one);
}

void api_make_all_static(const struct http_request *request, struct http_answer *answer)
{
    json_t *body = http_json_body(request, answer);
    json_t *addresses = NULL;
    const char *text = NULL;
    char expected[160];

    if (body == NULL) {
        return;
    }
    (void)snprintf(
        expected,
        sizeof expected,
        "expected a JSON object with 1 to %d different \"addresses\", and optionally the texts "
        "\"by\" and \"comment\"",
        STATIC_LEASES_MAX);
    if (json_unpack(
            body, "{s:o, s?s, s?s !}", "addresses", &addresses, "by", &text, "comment", &text) ==
        0) {
        make_static(request, answer, addresses, body, expected);
    } else {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, expected, NULL);
    }
    json_decref(body);
}
