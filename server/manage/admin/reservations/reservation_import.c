#include "server/manage/admin/reservations/reservation_import.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/hash.h"
#include "base/own.h"
#include "base/pasted.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/admin/http/browser.h"
#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/reservations/outdated_rows.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/services/json/long_member.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/* POST /v1/reservations:import: adds many reservations from JSON or CSV, and on request changes
 * those that differ from a CSV file, or removes those that it lacks. By default it does all or
 * none. */

/* Each may take much of the memory. */
static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;

/* --- the rows --- */

bool reservation_import_allocate(struct reservation_reading *in, size_t n)
{
    struct call *call = in->call;
    struct call_item *items = arena_array(&call->arena, n, sizeof *items);
    struct reservation_import_row *rows = arena_array(&call->arena, n, sizeof *rows);

    in->import->changes = arena_array(&call->arena, n, sizeof *in->import->changes);
    if (call->arena.is_exhausted) {
        return false;
    }
    for (unsigned i = 0; i < call->n_items; i++) {
        items[i] = call->items[i];
        rows[i] = in->import->rows[i];
    }
    call->items = items;
    in->import->rows = rows;
    return true;
}

int reservation_import_parse(
    struct reservation_reading *in, unsigned i, json_t *keys, struct single_reservation *ret_value)
{
    struct reservation_import_row *w = &in->import->rows[i];
    const char *network = json_string_value(json_object_get(keys, "network"));

    if (network != nullptr) {
        w->network = bulk_sentence(&in->call->arena, "%s", network);
        (void)json_object_del(keys, "network");
    }
    arena_reset(&in->scratch);

    const int r = reservation_from_json(keys, &in->scratch, in->problems, ret_value);

    if (r == 0 && ret_value->is_ipv6_alone && w->network != nullptr) {
        ret_value->value.network = bytes_of_text(w->network);
    }
    return r;
}

/* Prefers the error in a value to a follow-up error about the whole reservation, which is reported
 * at column 1. */
const char *reservation_import_error(const struct reservation_reading *in)
{
    for (unsigned i = 0; i < problems_kept(in->problems); i++) {
        if (in->problems->list[i].at.column > 1) {
            return in->problems->list[i].text;
        }
    }
    return in->problems->list[0].text;
}

bool reservation_import_refuse(struct reservation_reading *in, unsigned i, const char *why)
{
    in->import->rows[i].is_unreadable = true;
    in->call->items[i].detail = bulk_sentence(&in->call->arena, "%s", why);
    return in->call->items[i].detail != nullptr;
}

/* The copy leaves the parser's garbage behind, in the scratch arena. */
bool reservation_import_set(
    struct reservation_reading *in, unsigned i, const struct single_reservation *r)
{
    struct reservation_import_row *w = &in->import->rows[i];

    w->value = *r;
    /* Those of a CSV file are in its `notes`. */
    w->value.note = r->note == nullptr || in->import->is_csv
                        ? nullptr
                        : bulk_sentence(&in->call->arena, "%s", r->note);
    in->call->items[i].address = r->value.address;
    return reservation_encode(&r->value, &in->call->arena, &w->encoded) == 0 &&
           reservation_decode(w->encoded, &in->call->arena, &w->value.value) == 0;
}

/* --- JSON --- */

/* Reads the reservations of @list, and stops at the first bad one. Returns 0, ERR_NOMEM, or the
 * error of reservation_import_parse(). */
static int read_items(struct reservation_reading *in, json_t *list)
{
    if (!reservation_import_allocate(in, json_array_size(list))) {
        return ERR_NOMEM;
    }
    while (in->call->n_items < json_array_size(list)) {
        const unsigned i = in->call->n_items++;
        struct single_reservation value;
        const int r = reservation_import_parse(in, i, json_array_get(list, i), &value);

        if (r != 0) {
            return r;
        }
        if (!reservation_import_set(in, i, &value)) {
            return ERR_NOMEM;
        }
    }
    return 0;
}

static bool read_list(struct reservation_reading *in, json_t *list)
{
    const int r = read_items(in, list);
    const char *detail = r <= 0 ? nullptr
                                : bulk_sentence(
                                      &in->call->arena,
                                      "reservations[%u]: %s; nothing is imported",
                                      in->call->n_items - 1,
                                      reservation_import_error(in));

    if (detail != nullptr) {
        http_problem(
            in->answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            detail,
            handler_problems_json(in->problems));
    }
    return r == 0;
}

static bool read_json(struct reservation_reading *in)
{
    struct bytes text = pasted_trim(in->request->body);
    bool is_json = text.n > 0 && (text.at[0] == '{' || text.at[0] == '['); /* else perhaps CSV */
    json_t *body = is_json ? http_json_body(in->request, in->answer) : nullptr;
    json_t *list = json_object_get(body, "reservations");
    size_t n = json_array_size(list);
    bool is_read = n > 0 && n <= CALL_ITEMS_MAX && json_object_size(body) == 1;

    if (!is_read && (body != nullptr || !is_json)) {
        http_problem(
            in->answer,
            MHD_HTTP_BAD_REQUEST,
            "expected a JSON object with \"reservations\", a list of 1 to 1024; or "
            "Content-Type: text/csv",
            nullptr);
    }
    is_read = is_read && read_list(in, list);
    json_decref(body);
    return is_read;
}

/* --- the clients that would move to another IPv4 address --- */

constexpr int CLIENT_IN_NETWORK_MAX = NETWORK_NAME_MAX + 1 + CLIENT_KEY_MAX;

/* Makes the key of a map from a MAC address or a client identifier in a network. */
static size_t key_of(struct bytes network, struct bytes client, char out[CLIENT_IN_NETWORK_MAX])
{
    struct writer key = writer_of(out, CLIENT_IN_NETWORK_MAX);

    writer_bytes(&key, network);
    writer_u8(&key, 0);
    writer_bytes(&key, client);
    return key.n;
}

/* Returns the new reservation for the client of @l in @network, or nullptr. */
static const struct reservation *target_of(
    const struct reservation_reading *in,
    const json_t *targets,
    const struct lease *l,
    struct bytes network)
{
    char key[CLIENT_IN_NETWORK_MAX];
    const json_t *row = json_object_getn(targets, key, key_of(network, l->hw_address, key));

    row =
        row != nullptr ? row : json_object_getn(targets, key, key_of(network, l->client_key, key));

    const struct reservation *r = &in->import->rows[json_integer_value(row)].value.value;

    return row != nullptr && (r->client_id.n == 0 || bytes_equal(r->client_id, l->client_key))
               ? r
               : nullptr;
}

static json_t *hit_json(const struct lease *l, const struct reservation *r)
{
    const struct lease_cell name = { .kind = LEASE_CELL_TEXT, .bytes = l->hostname };
    char text[LEASE_CELL_TEXT_MAX];

    return JSON_OBJ(
        J_VALUE("address", rows_address(l->address)),
        J_VALUE("to", rows_address(r->address)),
        J_VALUE(
            "hostname",
            l->hostname.n == 0 ? json_null() : json_stringn(text, lease_cell_text(&name, text))));
}

/* Scans the lease cache, because the lease table has no index by MAC address. Returns JSON null if
 * that is busy. */
static json_t *moves_of(const struct reservation_reading *in)
{
    struct lease_cache *cache = in->request->leases;

    if (lease_cache_enter(cache) != 0) {
        return json_null();
    }

    json_t *targets = json_object(), *hits = json_array();
    char key[CLIENT_IN_NETWORK_MAX];
    struct lease l;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        const struct call_item *item = &in->call->items[i];
        const struct reservation *r = &in->import->rows[i].value.value;
        const struct bytes client = r->hw_address.n > 0 ? r->hw_address : r->client_id;

        if (item->is_wanted && item->network != nullptr && client.n > 0 &&
            !ip4_is_any(r->address)) {
            const size_t n = key_of(bytes_of_text(item->network), client, key);

            (void)json_object_setn_new_nocheck(targets, key, n, json_integer(i));
        }
    }
    for (uint32_t slot = 0; json_object_size(targets) > 0 && slot < lease_cache_slots4(cache);
         slot++) {
        const bool is_bound = lease_cache_at(cache, slot, &l) && l.state == LEASE_BOUND &&
                              l.expires_at.ms > lease_cache_time(cache).ms;
        const struct reservation *r =
            is_bound
                ? target_of(in, targets, &l, lease_network(nullptr, lease_cache_subnet(cache, &l)))
                : nullptr;

        if (r != nullptr && !ip4_equal(r->address, l.address)) {
            (void)json_array_append_new(hits, hit_json(&l, r));
        }
    }
    lease_cache_leave(cache);
    json_decref(targets);
    return hits;
}

/* --- the response --- */

/* Returns a number that changes with what the file would overwrite. JavaScript can hold it. */
static uint64_t tag_of(const struct reservation_reading *in)
{
    uint64_t tag = 0;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        const struct reservation_import_change *c = in->import->rows[i].change;

        tag = c == nullptr ? tag : hash64(c->stored, tag + i);
    }
    return 1 + (tag >> 16);
}

static json_t *why_left(const struct single_reservation *stored, const json_t *changes)
{
    return json_sprintf(
        "%s is reserved already, but the row differs in %s%s; to apply it, import with --update, "
        "or update=yes in the API",
        ip4_is_any(stored->value.address) ? "this client" : IP4_TEXT(stored->value.address),
        member_text(json_array_get(changes, 0), "field"),
        json_array_size(changes) > 1 ? " and more" : "");
}

/* Without update=yes, a row that fits beside the reservation that it differs from is a new one. */
static void add_changes(const struct reservation_reading *in, unsigned i, json_t *result)
{
    const struct reservation_import_change *c = in->import->rows[i].change;
    const enum outcome outcome = in->call->items[i].result.outcome;
    const bool is_left = outcome == OUTCOME_STALE || outcome == OUTCOME_CONFLICT;

    if (c == nullptr || !(in->import->may_update || is_left)) {
        return;
    }
    if (!in->import->may_update) {
        (void)json_object_set_new(result, "detail", why_left(&c->before, c->differences));
    }
    (void)json_object_set(result, "changes", c->differences);
    (void)json_object_set_new(result, "former", reservation_to_json(&c->before));
}

/* Adds the line number and the parsed reservation of a row in a CSV file, for a preview. */
static void add_row(const struct reservation_reading *in, unsigned i, json_t *result)
{
    const struct reservation_import_row *w = &in->import->rows[i];
    const struct call_item *item = &in->call->items[i];
    const char *note = in->import->changes[i].note;

    (void)json_object_set_new(result, "line", json_integer(w->line));
    (void)json_object_set_new(
        result, "reservation", w->is_unreadable ? json_null() : reservation_to_json(&w->value));
    if (item->is_wanted && item->result.index > 0) {
        (void)json_object_set_new(result, "id", reservation_id_json(in->import->changes[i].new_id));
    }
    if (note != nullptr) {
        (void)json_array_append_new(in->notes, json_sprintf("line %u: %s", w->line, note));
    }
    add_changes(in, i, result);
}

static json_t *result_of(const struct reservation_reading *in, unsigned i)
{
    const struct call_item *item = &in->call->items[i];
    json_t *result = bulk_item_json(item);

    if (item->result.outcome == OUTCOME_STALE && item->detail != nullptr) {
        (void)json_object_set_new(result, "detail", json_string(item->detail));
    }
    if (in->import->rows[i].is_removal) {
        (void)json_object_update_new(
            result,
            JSON_OBJ(
                J_BOOL("removes", true),
                J_VALUE("id", reservation_id_json(in->import->rows[i].change->id)),
                J_VALUE("former", reservation_to_json(&in->import->rows[i].change->before))));
    } else if (in->import->is_csv) {
        add_row(in, i, result);
    } else if (in->import->changes[i].note != nullptr) {
        (void)json_object_set_new(result, "note", json_string(in->import->changes[i].note));
    }
    return result;
}

/* Returns the text of `results`, or nullptr when out of memory. A tree of them all would take more
 * memory than the rest of the import. */
static char *results_text(const struct reservation_reading *in)
{
    AUTO_FREE char *text = nullptr;
    size_t n = 0;
    FILE *out = open_memstream(&text, &n);

    if (out == nullptr) {
        return nullptr;
    }

    bool is_whole = fputc('[', out) != EOF;

    for (unsigned i = 0; is_whole && i < in->call->n_items; i++) {
        json_auto_t *result = result_of(in, i);
        AUTO_FREE char *row = json_dumps(result, JSON_COMPACT | JSON_ENSURE_ASCII);

        is_whole = row != nullptr && fprintf(out, "%s%s", i == 0 ? "" : ",", row) > 0;
    }
    is_whole = is_whole && fputc(']', out) != EOF;
    return fclose(out) == 0 && is_whole ? TAKE(text) : nullptr;
}

/* Returns all members of the response but `results`. */
static json_t *summary_of(const struct reservation_reading *in)
{
    json_t *all = bulk_summary(in->call);
    const struct bulk_input *input = in->call->input;

    if (in->import->is_csv && input->is_dry_run && in->call->has_majority) {
        (void)json_object_set_new(all, "hits", moves_of(in));
        (void)json_object_set_new(all, "etag", json_integer((json_int_t)tag_of(in)));
    }
    if (in->import->is_csv) {
        (void)json_object_set(all, "notes", in->notes);
        (void)json_object_set(all, "columns", in->columns);
    }
    undo_add(all, in->call->json);
    return all;
}

static void answer_results(const struct reservation_reading *in)
{
    AUTO_FREE char *results = results_text(in); /* first, because it adds to the notes */

    if (results == nullptr) {
        return;
    }
    bulk_answer_results(in->answer, in->call, summary_of(in));
    if (in->call->has_majority) {
        json_auto_t *rest = TAKE(in->answer->json);

        in->answer->body = long_member_join(rest, "results", bytes_of_text(results));
    }
}

/* --- the change --- */

static struct change_set set_of(const struct reservation_reading *in)
{
    const struct reservation_import *import = in->import;
    struct call *call = in->call;
    struct change_set set = { .changes = import->changes,
                              .n = call->n_items,
                              .is_prompt = call->is_prompt,
                              .may_edit_file = import->may_edit_file,
                              .is_edit_optional = !import->may_update,
                              .is_import = true,
                              .import_file = call->import_file,
                              .arena = &call->arena };

    for (unsigned i = 0; i < set.n; i++) {
        const struct reservation_import_row *w = &import->rows[i];

        set.changes[i] = (struct reservation_change){ .value = w->is_removal ? nullptr : &w->value,
                                                      .line = w->line,
                                                      .outcome = call->items[i].result.outcome };
        if (import->may_update && w->change != nullptr) {
            set.changes[i].name.id = w->change->id;
            set.changes[i].version = w->change->version;
            set.settings_version = import->settings_version;
        }
    }
    return set;
}

/* Runs the rows that are not refused so far. Returns false with the answer filled in, or when out
 * of memory. */
static bool run(const struct reservation_reading *in, struct change_set *set, bool is_dry_run)
{
    struct call *call = in->call;

    set->is_dry_run = is_dry_run;

    json_t *result = change_set_run(in->request, in->answer, set);

    if (result == nullptr) {
        return false;
    }
    call->result.index = set->is_applied ? (uint64_t)member_number(result, "index") : 0;
    json_decref(call->json);
    call->json = result;
    for (unsigned i = 0; i < set->n; i++) {
        const struct reservation_change *c = &set->changes[i];
        struct call_item *item = &call->items[i];
        /* OUTCOME_STALE would say that the row exists already, and among mere additions
         * OUTCOME_INVALID that it is unreadable. */
        const bool is_conflict = c->outcome == OUTCOME_STALE ||
                                 (c->outcome == OUTCOME_INVALID && set->settings_version == 0);

        if (item->is_wanted) {
            item->result.outcome = is_conflict ? OUTCOME_CONFLICT : c->outcome;
            item->result.index = c->index;
            item->detail = c->detail;
        }
    }
    if (!set->is_applied) {
        (void)bulk_decide(call);
    }
    return true;
}

static bool change_all(const struct reservation_reading *in)
{
    struct bulk_input *input = in->call->input;
    struct change_set set = set_of(in);
    json_auto_t *harms = json_array();
    const bool applies = bulk_decide(in->call);
    const bool is_refused = input->n_refused > 0 && !input->is_partial;

    set.harms = harms;
    if (in->import->is_csv && !is_refused && !outdated_rows_add_harms(in, harms)) {
        return false;
    }
    if (!run(in, &set, !applies)) {
        return false;
    }
    /* A row may need one that is left out, as in a swap. Then none is applied. */
    if (input->is_partial && !set.is_dry_run && !set.is_applied && set.n_refused > 0) {
        if (!run(in, &set, false)) {
            return false;
        }
        input->is_partial = set.is_applied || set.n_refused == 0;
    }
    return true;
}

/* --- the request --- */

/* With If-Match, a CSV file overwrites only what its dry run has shown. */
static bool read_csv(struct reservation_reading *in, const char *type)
{
    uint64_t expected = UINT64_MAX;

    if (in->call->import_file.n == 0) { /* the audit log tells a file's changes by its name */
        in->call->import_file = bytes_of_text("CSV");
    }
    if (!handler_read_if_match(in->request, in->answer, &expected) ||
        !reservation_import_read_csv(in, type)) {
        return false;
    }
    if (expected != UINT64_MAX && expected != tag_of(in)) {
        http_problem(
            in->answer,
            MHD_HTTP_PRECONDITION_FAILED,
            "somebody has changed these reservations since the review; nothing is imported: review "
            "the file again",
            nullptr);
        return false;
    }
    return true;
}

/* Reads `prune` and its selection. Returns false with the answer filled in. */
static bool read_pruning(struct reservation_reading *in)
{
    const struct bulk_input *input = in->call->input;
    struct where where = {};
    bool prunes = false;

    if (!handler_read_flag(in->request, in->answer, "prune", &prunes) ||
        !where_read(in->request, in->answer, WHERE_RESERVATIONS, &where)) {
        return false;
    }
    if (!prunes && where.n == 0) {
        return true;
    }

    const char *why =
        !prunes ? "a selection says what prune may remove, and has no meaning without it"
        : where.n == 0
            ? "prune needs a selection of what it may remove, such as network=lan or origin=command"
        : input->is_partial   ? "prune takes the whole file or nothing, so it cannot be partial"
        : !in->import->is_csv ? "prune: expected a CSV file"
                              : nullptr;

    if (why != nullptr) {
        http_problem(in->answer, MHD_HTTP_BAD_REQUEST, why, nullptr);
        return false;
    }
    in->import->may_update = true;
    return reservations_select(in->request, in->answer, &where, &in->prunable);
}

/* Parses the request. Returns false with the answer filled in, or when out of memory. */
static bool read_request(struct reservation_reading *in)
{
    const char *type = http_header(in->request, MHD_HTTP_HEADER_CONTENT_TYPE);
    struct arena *arena = &in->call->arena;

    in->import = arena_array(arena, 1, sizeof *in->import);
    if (in->import == nullptr || in->problems == nullptr || in->notes == nullptr) {
        return false;
    }
    ((struct bulk_input *)in->call->input)->more = in->import;
    in->import->is_csv = browser_is_type(type, "text/csv");
    if (!handler_read_flag(in->request, in->answer, "update", &in->import->may_update) ||
        !handler_read_flag(in->request, in->answer, "edit-settings", &in->import->may_edit_file) ||
        !read_pruning(in)) {
        return false;
    }
    if (in->import->may_update && !in->import->is_csv) {
        http_problem(
            in->answer,
            MHD_HTTP_BAD_REQUEST,
            "update: expected a CSV file; PUT /v1/reservations/ID takes a change as JSON",
            nullptr);
        return false;
    }
    return (in->import->is_csv ? read_csv(in, type) : read_json(in)) && !arena->is_exhausted;
}

static void import(const struct http_request *request, struct http_answer *answer)
{
    struct reservation_reading in = { .request = request,
                                      .answer = answer,
                                      .call = bulk_call(request, answer, &reservation_import_task),
                                      .problems = calloc(1, sizeof *in.problems),
                                      .notes = json_array(),
                                      .differences = json_array() };

    arena_init(&in.scratch);
    if (in.call != nullptr && read_request(&in)) {
        in.call = handler_call(request, in.call, CALL_WAIT_MS, answer);
        if (in.call != nullptr && !in.call->arena.is_exhausted &&
            (!in.call->has_majority || change_all(&in))) {
            answer_results(&in);
        }
    }
    (void)call_free(in.call);
    arena_deinit(&in.scratch);
    free(in.problems);
    free(in.prunable.at);
    json_decref(in.notes);
    json_decref(in.columns);
    json_decref(in.differences);
}

void api_import_reservations(const struct http_request *request, struct http_answer *answer)
{
    (void)pthread_mutex_lock(&one_at_a_time);
    import(request, answer);
    http_answer_seal(answer);
    (void)pthread_mutex_unlock(&one_at_a_time);
}
