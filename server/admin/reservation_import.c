#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "server/admin/bulk.h"
#include "server/admin/change.h"
#include "server/admin/reservation_task.h"
#include "server/config/reservation_text.h"
#include "storage/settings/reservation6_check.h"

/* Many reservations in one request: all of them are put, in one turn, or none. */

/* Keeps what an item is about, beside its command. */
struct wanted {
    struct operator_reservation row;
    const char *network; /* that it must be of; NULL: any */
    bool is_ipv6_alone;
};

static bool is_same_client(const struct reservation *a, const struct reservation *b)
{
    const struct client_identity left = client_identity_of_reservation(a);
    const struct client_identity right = client_identity_of_reservation(b);

    return left.hw_type == right.hw_type && client_identity_compare(&left, &right) == 0;
}

/* Tells it of one that is for IPv6 alone. */
static bool is_there6(const struct network_map *map, const struct operator_reservation *row)
{
    const struct reservation *r = &row->value;
    const struct network *n = operator_reservation_network(map, row);
    struct client_identity client = client_identity6_of_reservation(r, 0);
    const struct reservation *like = network6_reservation_like(map, n, &client, NULL);
    const struct operator_reservation *kept =
        like == NULL ? NULL : reservation_table_row6(operator_reservations(map), like);

    if (kept != NULL) {
        return bytes_equal(kept->encoded, row->encoded);
    }
    return like != NULL && reservation6_gives_the_same(like, r);
}

/* It is there: put by a command just so, or for the same client in the settings. */
static bool is_there(const struct network_map *map, const struct operator_reservation *row)
{
    const struct operator_reservation *kept =
        ip4_is_any(row->value.address)
            ? NULL
            : reservation_table_of_address(operator_reservations(map), row->value.address);
    const struct reservation *of_address =
        network_map_reservation_of_address(map, row->value.address);

    if (row->value.network.n > 0) {
        return is_there6(map, row);
    }
    if (kept != NULL) {
        return bytes_equal(kept->encoded, row->encoded) && kept->subnet_id == row->subnet_id;
    }
    return of_address != NULL && is_same_client(of_address, &row->value) &&
           (!reservation_has_ipv6(&row->value) ||
            reservation6_gives_the_same(of_address, &row->value));
}

/* Another of the same request that is in its way; NULL when none is. */
static const char *rival_of(struct call *call, const struct network_map *map, unsigned number)
{
    const struct bulk_input *input = call->input;
    const struct wanted *wanted = input->more;
    const struct reservation *r = &wanted[number].row.value;

    for (unsigned i = 0; i < number; i++) {
        const struct reservation *before = &wanted[i].row.value;
        char address[IP4_TEXT_MAX];

        if (call->items[i].result.outcome != OUTCOME_DONE) {
            continue;
        }
        if (!ip4_is_any(r->address) && ip4_equal(r->address, before->address)) {
            return "this request reserves the same address before";
        }
        if (reservation6_rows_clash(map, &wanted[i].row, &wanted[number].row)) {
            return "this request reserves the same in IPv6 before, or for the same client";
        }
        if (r->network.n == 0 && before->network.n == 0 &&
            wanted[i].row.subnet_id == wanted[number].row.subnet_id && is_same_client(r, before)) {
            return bulk_sentence(
                &call->arena,
                "this request reserves %s for the same client",
                ip4_is_any(before->address) ? "another address"
                                            : ip4_format(before->address, address));
        }
    }
    return NULL;
}

static void judge_network(
    const struct network_map *map, struct arena *arena, struct call_item *item, struct wanted *w)
{
    const struct network *network = operator_reservation_network(map, &w->row);

    if (network == NULL) {
        return;
    }
    item->network =
        bulk_sentence(arena, "%.*s", (int)network->name.n, (const char *)network->name.at);
    if (w->network != NULL && item->network != NULL && strcmp(w->network, item->network) != 0) {
        item->result.outcome = OUTCOME_INVALID;
        item->detail = bulk_sentence(
            arena, "the address is of network %.64s, not of %.64s", item->network, w->network);
    }
}

/* Makes the command of @w. False when it is too long, or memory is short. */
static bool encode(struct arena *arena, struct wanted *w, struct call_item *item)
{
    int r = reservation_encode(&w->row.value, arena, &w->row.encoded);

    item->command = (struct command){
        .kind = COMMAND_PUT_RESERVATION,
        .put_reservation = { .id = w->row.id,
                            .reservation = w->row.encoded,
                            .author = w->row.author,
                            .subnet_id = w->row.subnet_id },
    };
    return r == 0 && w->row.encoded.n <= RESERVATION_ENCODED_MAX;
}

/* Finds the network of one that is for IPv6 alone. False: @item is refused. */
static bool place(
    const struct network_map *map, struct arena *arena, struct call_item *item, struct wanted *w)
{
    w->row.value.network = bytes_of_text(w->network == NULL ? "" : w->network);
    item->result.outcome = OUTCOME_INVALID;
    item->detail = reservation_find_network(&w->row.value, map, arena);
    if (item->detail == NULL && !encode(arena, w, item)) {
        item->detail = "the reservation and its options are too long";
    }
    return item->detail == NULL;
}

static void judge(struct call *call, const struct admin_sources *sources, unsigned number)
{
    struct bulk_input *input = call->input;
    struct wanted *w = &((struct wanted *)input->more)[number];
    struct call_item *item = &call->items[number];
    const struct network_map *map = store_map(sources->store);
    struct reservation_verdict verdict;
    char detail[CALL_DETAIL_MAX];

    if (w->is_ipv6_alone && !place(map, &call->arena, item, w)) {
        return;
    }
    item->result.outcome = OUTCOME_STALE;
    if (!is_there(map, &w->row)) {
        verdict = reservation_verdict_now(sources, &w->row);
        item->result.outcome = verdict.fault == RESERVATION_FITS ? OUTCOME_DONE : OUTCOME_CONFLICT;
        change_explain_verdict(&w->row, &verdict, detail);
        item->detail = verdict.fault == RESERVATION_FITS
                           ? rival_of(call, map, number)
                           : bulk_sentence(&call->arena, "%s", detail);
        if (item->detail != NULL) {
            item->result.outcome = OUTCOME_CONFLICT;
        }
    }
    judge_network(map, &call->arena, item, w);
}

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    for (unsigned i = 0; i < call->n_items; i++) {
        judge(call, sources, i);
    }
    return bulk_decide(call);
}

static const struct call_task import_task = { prepare, NULL };

/* --- the body --- */

/* Reads the words of one; they are as in a settings file, but for `network`. */
static int read_words(
    json_t *words,
    struct arena *arena,
    struct config_problems *problems,
    struct single_reservation *ret)
{
    char *text = json_dumps(words, JSON_COMPACT);
    int r = text == NULL ? ERR_NOMEM
                         : reservation_text_parse(bytes_of_text(text), arena, problems, ret);

    free(text);
    return r;
}

static int read_one(
    struct call *call, json_t *words, unsigned number, struct config_problems *problems)
{
    struct bulk_input *input = call->input;
    struct wanted *w = &((struct wanted *)input->more)[number];
    struct single_reservation r = { .subnet = { .length = 0 } };
    const char *network = json_string_value(json_object_get(words, "network"));
    int rv = 0;

    if (network != NULL) {
        w->network = bulk_sentence(&call->arena, "%s", network);
        (void)json_object_del(words, "network");
    }
    rv = read_words(words, &call->arena, problems, &r);
    if (rv != 0) {
        return rv;
    }
    w->row = (struct operator_reservation){
        .id = reservation_new_id(),
        .author = w->row.author,
        .subnet_id = r.subnet.network.value,
        .value = r.value,
    };
    w->is_ipv6_alone = r.is_ipv6_alone;
    call->items[number].address = w->row.value.address;
    if (!encode(&call->arena, w, &call->items[number])) {
        return call->arena.is_exhausted ? ERR_NOMEM : RESERVATION_TEXT_INVALID;
    }
    return 0;
}

/* False with @answer filled in when one has mistakes. */
static bool read_all(
    const struct http_request *request, struct http_answer *answer, struct call *call, json_t *list)
{
    const struct bulk_input *input = call->input;
    struct config_problems *problems = calloc(1, sizeof *problems);
    char author[HTTP_AUTHOR_MAX];
    struct bytes by = arena_copy(&call->arena, bytes_of_text(http_author(request, author)));
    int r = problems == NULL ? ERR_NOMEM : 0;
    unsigned i = 0;

    for (; i < call->n_items && r == 0; i++) {
        ((struct wanted *)input->more)[i].row.author = by;
        r = read_one(call, json_array_get(list, i), i, problems);
    }
    if (r > 0) {
        const char *detail = bulk_sentence(
            &call->arena,
            "reservations[%u]: %s; nothing is imported",
            i - 1,
            problems->n > 0 ? problems->list[0].text
                            : "the reservation and its options are too long");

        if (detail != NULL) {
            http_problem(answer, MHD_HTTP_UNPROCESSABLE_CONTENT, detail, problem_list(problems));
        }
    }
    free(problems);
    return r == 0 && !call->arena.is_exhausted;
}

void api_import_reservations(const struct http_request *request, struct http_answer *answer)
{
    struct call *call = bulk_call(request, answer, &import_task);
    json_t *body = json_loadb((const char *)request->body.at, request->body.n, 0, NULL);
    json_t *list = json_object_get(body, "reservations");
    size_t n = json_array_size(list);

    if (call != NULL && (n == 0 || n > CALL_ITEMS_MAX || json_object_size(body) != 1)) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "expected a JSON object with \"reservations\", a list of 1 to 1024",
            NULL);
        call = call_free(call);
    }
    if (call != NULL) {
        call->n_items = (unsigned)n;
        call->items = arena_array(&call->arena, n, sizeof *call->items);
        ((struct bulk_input *)call->input)->more =
            arena_array(&call->arena, n, sizeof(struct wanted));
        if (call->arena.is_exhausted || !read_all(request, answer, call, list)) {
            call = call_free(call);
        }
    }
    json_decref(body);
    if (call != NULL) {
        bulk_answer(request, answer, call);
    }
}
