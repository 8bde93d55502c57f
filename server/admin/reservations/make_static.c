#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "server/admin/common/change.h"
#include "server/admin/leases/address.h"
#include "server/admin/reservations/reservation_json.h"
#include "server/admin/reservations/reservation_task.h"
#include "server/admin/reservations/reservation_walk.h"
#include "server/config/values.h"
#include "storage/settings/network6.h"
#include "storage/store6.h"

/*
 * make-static: reserves leased addresses and prefixes for their clients, in one log command.
 *
 * Each lease goes into the draft of a reservation: a new one, or a copy of the one that a command
 * has added for its client.
 */
enum { STATIC_LEASES_MAX = 64 };

enum match_by { BY_DEFAULT, BY_HW_ADDRESS, BY_CLIENT_ID };

struct static_plan {
    unsigned n_leases;
    struct lease_address leases[STATIC_LEASES_MAX];
    enum match_by by;
    struct bytes comment, author;

    unsigned n_drafts;
    struct operator_reservation drafts[STATIC_LEASES_MAX]; /* with the version to replace, or 0 */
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

/* Returns the draft of @row, or for NULL that of a new reservation. */
static struct operator_reservation *draft_of(
    struct call *call, const struct operator_reservation *row)
{
    struct static_plan *p = call->input;

    for (unsigned i = 0; row != NULL && i < p->n_drafts; i++) {
        if (p->drafts[i].id == row->id) {
            return &p->drafts[i];
        }
    }

    struct operator_reservation *d = &p->drafts[p->n_drafts++];

    d->id = row == NULL ? reservation_new_id() : row->id;
    if (row != NULL) {
        struct bytes encoded = arena_copy(&call->arena, row->encoded);

        d->version = row->version;
        d->subnet_id = row->subnet_id;
        if (reservation_decode(encoded, &call->arena, &d->value) != 0) {
            call->arena.is_exhausted = true;
        }
    }
    d->value.comment = p->comment.n > 0 ? p->comment : d->value.comment;
    return d;
}

/* Returns the added reservation that gives the client of @l only a host name or options, or NULL.
 * One that names just a switch port is not the client's own. */
static const struct operator_reservation *find_addressless(
    const struct store *store, const struct lease *l)
{
    const struct network_map *map = store_map(store);
    const struct subnet *subnet = network_map_subnet_of(map, l->address, NULL);
    const struct client_identity client = client_identity_of(
        l->client_key, l->hw_type, l->hw_address, l->agent_info, store_level(store));
    const struct reservation *own =
        subnet == NULL ? NULL : network_map_reservation_of_client(map, subnet, &client);

    if (own == NULL || !ip4_is_any(own->address) ||
        own->hw_address.n + own->client_id.n + own->duid.n == 0) {
        return NULL;
    }

    const struct client_identity named = client_identity_of_reservation(own);

    return reservation_table_of_client(
        operator_reservations(map), subnet->prefix, &named, client_identity_set(&named));
}

static bool plan4(struct call *call, const struct admin_sources *sources, struct ip4 address)
{
    const struct static_plan *p = call->input;
    struct lease l;

    if (!lease_table_find(store_leases(sources->store), address, &l) || l.state != LEASE_BOUND ||
        !lease_is_held(&l, replica_cluster_time(sources->replica))) {
        return reservation_refuse(call, OUTCOME_UNKNOWN, "no client holds this address");
    }

    const struct operator_reservation *row =
        p->by == BY_DEFAULT ? find_addressless(sources->store, &l) : NULL;
    struct operator_reservation *d = draft_of(call, row);

    if (!ip4_is_any(d->value.address)) {
        return reservation_refuse(
            call, OUTCOME_CONFLICT, "a client has one reserved address in a subnet");
    }
    if (row == NULL && l.hw_address.n > 0 && p->by != BY_CLIENT_ID) {
        d->value.hw_type = l.hw_type;
        d->value.hw_address = arena_copy(&call->arena, l.hw_address);
    } else if (row == NULL) {
        d->value.client_id = arena_copy(&call->arena, l.client_key);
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
    const struct operator_reservation *row =
        own == NULL ? NULL : reservation_table_row6(operator_reservations(map), own);

    if (row != NULL) {
        return &draft_of(call, row)->value;
    }
    for (unsigned i = 0; i < p->n_drafts; i++) {
        struct reservation *begun = &p->drafts[i].value;

        if (bytes_equal(begun->network, network->name) &&
            client_identity6_matches(&identity, begun)) {
            return begun;
        }
    }

    struct reservation *r = &draft_of(call, NULL)->value;

    r->network = arena_copy(&call->arena, network->name);
    if (client->hw_source > HW_SOURCE_DUID && p->by != BY_CLIENT_ID) {
        r->hw_type = client->hw_type;
        r->hw_address = arena_copy(&call->arena, client->hw_address);
    } else {
        r->duid = arena_copy(&call->arena, client->duid);
    }
    if (own != NULL) { /* else the new reservation would hide these from DHCPv6 */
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
static json_t *undo_json(const struct network_map *map, uint64_t id)
{
    const struct operator_reservation *row = reservation_table_find(operator_reservations(map), id);
    json_t *before = json_null();

    if (row != NULL) {
        const struct placed_reservation placed = reservation_place(map, row);
        const struct single_reservation single = reservation_single(&placed);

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
        json_t *undo = undo_json(store_map(sources->store), d->id);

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
    if (p->n_drafts == 1) { /* this works at every feature level */
        call->id = p->items[0].id;
        call->command =
            (struct command){ .kind = COMMAND_PUT_RESERVATION, .put_reservation = p->items[0] };
    } else {
        call->command = (struct command){
            .kind = COMMAND_PUT_RESERVATIONS, .put_reservations = { p->n_drafts, p->items }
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

/* @options has `by` and `comment`, or is NULL. @expected is the error for invalid @addresses. */
static void make_static(
    const struct http_request *request,
    struct http_answer *answer,
    const json_t *addresses,
    const json_t *options,
    const char *expected)
{
    static const struct call_task task = { prepare, explain };
    const char *by = json_string_value(json_object_get(options, "by"));
    const char *comment = json_string_value(json_object_get(options, "comment"));
    struct call *call = call_new(CALL_PROPOSE);
    struct static_plan *p = call == NULL ? NULL : arena_array(&call->arena, 1, sizeof *p);
    char author[HTTP_AUTHOR_MAX];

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
        p->comment = arena_copy(&call->arena, bytes_of_text(comment == NULL ? "" : comment));
        p->author = arena_copy(&call->arena, bytes_of_text(http_author(request, author)));
        call->task = &task;
        call->input = p;
        handler_answer_change(request, answer, call);
        return;
    }
    (void)call_free(call);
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
