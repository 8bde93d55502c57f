#include "server/manage/admin/reservations/reservation_import.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/err.h"
#include "base/hash.h"
#include "base/pasted.h"
#include "server/manage/admin/http/browser.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/reservation_merge.h"
#include "server/services/json/member.h"

/* POST /v1/reservations:import: adds many reservations from JSON or CSV, and on request changes
 * those that differ from a CSV file. By default it does all or none. */

/* --- JSON --- */

static int read_item(struct reservation_reading *in, json_t *keys)
{
    const unsigned i = in->call->n_items++;
    struct single_reservation value;
    const int r = reservation_import_parse(in, i, keys, &value);

    return r != 0 || reservation_import_set(in, i, &value) ? r : ERR_NOMEM;
}

static bool read_list(struct reservation_reading *in, json_t *list)
{
    int r = reservation_import_allocate(in, json_array_size(list)) ? 0 : ERR_NOMEM;

    while (r == 0 && in->call->n_items < json_array_size(list)) {
        r = read_item(in, json_array_get(list, in->call->n_items));
    }

    const char *detail = r <= 0 ? NULL
                                : bulk_sentence(
                                      &in->call->arena,
                                      "reservations[%u]: %s; nothing is imported",
                                      in->call->n_items - 1,
                                      reservation_import_error(in));

    if (detail != NULL) {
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
    json_t *body = is_json ? http_json_body(in->request, in->answer) : NULL;
    json_t *list = json_object_get(body, "reservations");
    size_t n = json_array_size(list);
    bool is_read = n > 0 && n <= CALL_ITEMS_MAX && json_object_size(body) == 1;

    if (!is_read && (body != NULL || !is_json)) {
        http_problem(
            in->answer,
            MHD_HTTP_BAD_REQUEST,
            "expected a JSON object with \"reservations\", a list of 1 to 1024; or "
            "Content-Type: text/csv",
            NULL);
    }
    is_read = is_read && read_list(in, list);
    json_decref(body);
    return is_read;
}

/* --- the response --- */

/* Returns a number that changes with what the file would overwrite. JavaScript can hold it. */
static uint64_t tag_of(const struct reservation_reading *in)
{
    uint64_t tag = 0;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        const struct reservation_import_change *c = in->import->rows[i].change;

        tag = c == NULL ? tag : hash64(c->stored, tag + i);
    }
    return 1 + (tag >> 16);
}

static json_t *why_left(const struct single_reservation *stored, const json_t *changes)
{
    char address[IP4_TEXT_MAX];

    return json_sprintf(
        "%s is reserved already, but the row differs in %s%s; to apply it, import with --update, "
        "or update=yes in the API",
        ip4_is_any(stored->value.address) ? "this client"
                                          : ip4_format(stored->value.address, address),
        member_text(json_array_get(changes, 0), "field"),
        json_array_size(changes) > 1 ? " and more" : "");
}

/* Without update=yes, a row that fits beside the reservation that it differs from is a new one. */
static void add_changes(const struct reservation_reading *in, unsigned i, json_t *result)
{
    const struct reservation_import_change *c = in->import->rows[i].change;
    const enum outcome outcome = in->call->items[i].result.outcome;
    const bool is_left = outcome == OUTCOME_STALE || outcome == OUTCOME_CONFLICT;

    if (c == NULL || !(in->import->may_update || is_left)) {
        return;
    }

    json_t *changes = reservation_differences(&c->before, &c->after);

    if (!in->import->may_update) {
        (void)json_object_set_new(result, "detail", why_left(&c->before, changes));
    }
    (void)json_object_set_new(result, "changes", changes);
    (void)json_object_set_new(result, "former", reservation_to_json(&c->before));
}

/* Adds the line number and the parsed reservation of a row in a CSV file, for a preview. */
static void add_row(const struct reservation_reading *in, unsigned i, json_t *result)
{
    const struct reservation_import_row *w = &in->import->rows[i];
    const struct call_item *item = &in->call->items[i];
    const struct single_reservation r = reservation_import_value(w);

    (void)json_object_set_new(result, "line", json_integer(w->line));
    (void)json_object_set_new(
        result, "reservation", w->is_unreadable ? json_null() : reservation_to_json(&r));
    if (item->is_wanted && item->result.index > 0) {
        (void)json_object_set_new(result, "id", json_sprintf("%016" PRIx64, w->row.id));
    }
    add_changes(in, i, result);
}

static json_t *results_of(const struct reservation_reading *in)
{
    json_t *all = bulk_results(in->call);
    const struct bulk_input *input = in->call->input;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        const struct call_item *item = &in->call->items[i];
        json_t *result = json_array_get(json_object_get(all, "results"), i);

        if (item->result.outcome == OUTCOME_STALE && item->detail != NULL) {
            (void)json_object_set_new(result, "detail", json_string(item->detail));
        }
        if (in->import->is_csv) {
            add_row(in, i, result);
        }
    }
    if (in->import->is_csv && input->is_dry_run && in->call->has_majority) {
        (void)json_object_set_new(
            all, "hits", reservation_import_moves(in->request->leases, in->call, in->import));
        (void)json_object_set_new(all, "etag", json_integer((json_int_t)tag_of(in)));
    }
    if (in->import->is_csv) {
        (void)json_object_set(all, "notes", in->notes);
    }
    return all;
}

/* Sets the error for an atomic import whose command failed. */
static void refuse_all(const struct reservation_reading *in)
{
    const struct call *call = in->call;
    enum outcome outcome = call->result.outcome;

    if (outcome == OUTCOME_UNSUPPORTED) {
        http_problem(in->answer, MHD_HTTP_CONFLICT, call->detail, NULL);
    } else if (
        outcome == OUTCOME_TIMEOUT || outcome == OUTCOME_OVERLOADED ||
        outcome == OUTCOME_REPEATED) {
        http_problem(
            in->answer,
            MHD_HTTP_SERVICE_UNAVAILABLE,
            "no result in time; either all is imported or nothing: import the same again",
            NULL);
    } else {
        http_problem(
            in->answer,
            MHD_HTTP_CONFLICT,
            "a lease, a reservation or the settings have changed meanwhile; nothing is imported: "
            "import the same again to see which row is in the way",
            results_of(in));
    }
}

static void conclude(struct reservation_reading *in)
{
    struct call *call = in->call;
    bool is_one_command = call->kind == CALL_PROPOSE;

    if (call->has_majority && call->result.outcome != OUTCOME_DONE &&
        (is_one_command || call->result.outcome == OUTCOME_OVERLOADED)) {
        refuse_all(in);
        return;
    }
    if (call->has_majority && in->import->is_change_set && !reservation_import_change_all(in)) {
        return;
    }

    uint64_t id = call->command.add_reservations.first_id; /* the others follow in order */

    for (unsigned i = 0; is_one_command && i < call->n_items; i++) {
        if (call->items[i].is_wanted) {
            call->items[i].result = call->result;
            in->import->rows[i].row.id = id++;
        }
    }
    bulk_answer_results(in->answer, call, results_of(in));
}

/* With If-Match, a CSV file overwrites only what its dry run has shown. */
static bool read_csv(struct reservation_reading *in, const char *type)
{
    uint64_t expected = UINT64_MAX;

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
            NULL);
        return false;
    }
    return true;
}

/* Parses the request. Returns false with the answer filled in, or when out of memory. */
static bool read_request(struct reservation_reading *in)
{
    const char *type = http_header(in->request, MHD_HTTP_HEADER_CONTENT_TYPE);
    struct arena *arena = &in->call->arena;
    char author[HTTP_AUTHOR_MAX];

    in->import = arena_array(arena, 1, sizeof *in->import);
    if (in->import == NULL || in->problems == NULL || in->notes == NULL) {
        return false;
    }
    ((struct bulk_input *)in->call->input)->more = in->import;
    in->import->author = arena_copy(arena, bytes_of_text(http_author(in->request, author)));
    in->import->is_csv = browser_is_type(type, "text/csv");
    if (!handler_read_flag(in->request, in->answer, "update", &in->import->may_update) ||
        !handler_read_flag(in->request, in->answer, "edit-settings", &in->import->may_edit_file)) {
        return false;
    }
    if (in->import->may_update && !in->import->is_csv) {
        http_problem(
            in->answer,
            MHD_HTTP_BAD_REQUEST,
            "update: expected a CSV file; PUT /v1/reservations/ID takes a change as JSON",
            NULL);
        return false;
    }
    return (in->import->is_csv ? read_csv(in, type) : read_json(in)) && !arena->is_exhausted;
}

void api_import_reservations(const struct http_request *request, struct http_answer *answer)
{
    struct reservation_reading in = { .request = request,
                                      .answer = answer,
                                      .call = bulk_call(request, answer, &reservation_import_task),
                                      .problems = calloc(1, sizeof *in.problems),
                                      .notes = json_array() };

    arena_init(&in.scratch);
    if (in.call != NULL && read_request(&in)) {
        in.call = handler_call(request, in.call, CALL_WAIT_MS, answer);
        if (in.call != NULL) {
            conclude(&in);
        }
    }
    (void)call_free(in.call);
    arena_deinit(&in.scratch);
    free(in.problems);
    json_decref(in.notes);
}
