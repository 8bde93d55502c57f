#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/own.h"
#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/reservations/change_set.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/reservation_task.h"

/* The handlers of /v1/reservations. A change of one row works at every feature level, so only that
 * of the settings is made by a change set. */

/* Adds `seen_at` and the vendor to the page. Its JSON tree is many times larger than the text, so
 * it is built under the cache's lock, for one request at a time. */
static void add_seen(const struct http_request *request, struct http_answer *answer)
{
    char *text = answer->body;
    json_t *page = NULL;

    answer->body = NULL;
    oui_refresh();
    if (lease_cache_enter(request->leases) != 0) {
        handler_query_error(answer, ROWS_BUSY, NULL);
        free(text);
        return;
    }
    page = json_loads(text, 0, NULL);
    free(text);
    reservations_add_seen(request->leases, json_object_get(page, "reservations"));
    http_answer_json(answer, MHD_HTTP_OK, page);
    lease_cache_leave(request->leases);
}

void api_list_reservations(const struct http_request *request, struct http_answer *answer)
{
    const char *id = http_argument(request, "id");
    struct reservation_name name = { .id = 0 };
    bool wants_seen = false;
    char sql[96] = "SELECT * FROM reservations ORDER BY address_n";

    if (!handler_read_flag(request, answer, "seen", &wants_seen)) {
        return;
    }
    if (id != NULL && (!reservation_name_parse(id, &name) || name.id == 0)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "id: expected 16 hex digits", NULL);
        return;
    }
    if (id != NULL) {
        (void)snprintf(
            sql, sizeof sql, "SELECT * FROM reservations WHERE id = '%016" PRIx64 "'", name.id);
    }
    /* The order is that of an index, so skipping earlier pages is cheap. */
    handler_answer_list(request, answer, sql, "reservations");
    if (wants_seen && answer->status == MHD_HTTP_OK && answer->body != NULL) {
        add_seen(request, answer);
    }
}

/* Parses the ID or address in the path. Returns false, with 400 in @answer, if it is invalid. */
static bool read_name(
    const struct http_request *request, struct http_answer *answer, struct reservation_name *ret)
{
    if (reservation_name_parse(request->captures[0], ret)) {
        return true;
    }
    http_problem(
        answer,
        MHD_HTTP_BAD_REQUEST,
        "a reservation is named by its id, 16 hex digits, or by its address",
        NULL);
    return false;
}

void api_get_reservation(const struct http_request *request, struct http_answer *answer)
{
    struct reservation_name name;
    char sql[96 + HTTP_CAPTURE_MAX];

    if (!read_name(request, answer, &name)) {
        return;
    }
    /* All values are validated or reformatted, so they need no escaping. */
    if (name.v6.length > 0) {
        char text[PREFIX6_TEXT_MAX];

        (void)snprintf(
            sql,
            sizeof sql,
            "SELECT * FROM reservations WHERE instr(' ' || reserved6 || ' ', ' %s ') LIMIT 1",
            prefix6_format_short(name.v6, text));
    } else {
        char text[IP4_TEXT_MAX];

        (void)snprintf(
            sql,
            sizeof sql,
            "SELECT * FROM reservations WHERE %s = '%s' LIMIT 1",
            name.id != 0 ? "id" : "address",
            name.id != 0 ? request->captures[0] : ip4_format(name.address, text));
    }

    bool is_scan = name.v6.length > 0; /* of the whole view */

    if (is_scan && query_gate_enter(request->gate) != 0) {
        handler_query_error(answer, ROWS_BUSY, NULL);
        return;
    }

    json_t *row = handler_find_row(request, answer, sql, "there is no such reservation");

    if (is_scan) {
        query_gate_leave(request->gate);
    }

    /* The stored value may be newer than the row, but never older. If it is newer, the row's ETag
     * is stale, and If-Match rejects a change. */
    json_t *fields = row == NULL ? NULL : reservation_stored_json(request, answer, row);

    if (fields == NULL) {
        json_decref(row);
        return;
    }
    answer->etag = (uint64_t)json_integer_value(json_object_get(row, "version"));
    (void)json_object_set_new(row, "reservation", fields);
    http_answer_json(answer, MHD_HTTP_OK, row);
}

struct call *reservation_call_new(const struct http_request *request, const struct call_task *task)
{
    struct call *call = call_new(CALL_PROPOSE);
    struct reservation_input *input =
        call == NULL ? NULL : arena_array(&call->arena, 1, sizeof *input);
    char author[HTTP_AUTHOR_MAX];

    if (input == NULL) {
        return call_free(call);
    }
    call->task = task;
    call->input = input;
    input->author = arena_copy(&call->arena, bytes_of_text(http_author(request, author)));
    return call;
}

/* Parses the body into @input. Returns false, with 422 in @answer, if it has errors. */
static bool read_body(
    const struct http_request *request,
    struct http_answer *answer,
    struct call *call,
    struct reservation_input *input)
{
    struct config_problems *problems = calloc(1, sizeof *problems);
    struct single_reservation r = { .subnet = { .length = 0 } };
    int rv = problems == NULL ? ERR_NOMEM
                              : reservation_json_parse(request->body, &call->arena, problems, &r);

    if (rv == RESERVATION_TEXT_INVALID) {
        http_problem(
            answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "the reservation has errors; nothing is changed",
            handler_problems_json(problems));
    }
    input->value = r.value;
    call->note = r.note;
    input->is_ipv6_alone = r.is_ipv6_alone;
    input->subnet_id = r.subnet.network.value;
    free(problems);
    return rv == 0;
}

/* Answers @call_take by an edit of the settings: of their reservation @id, or for 0 a new one. */
static void answer_in_settings(
    const struct http_request *request,
    struct http_answer *answer,
    struct call *call_take,
    uint64_t id)
{
    const struct reservation_input *input = call_take->input;
    const struct single_reservation value = { .value = input->value,
                                              .subnet.network = ip4_of(input->subnet_id),
                                              .is_ipv6_alone = input->is_ipv6_alone };
    struct reservation_change change = {
        .id = id,
        /* With If-None-Match it must not exist, and no reservation has the highest version. */
        .version = input->expected_version == UINT64_MAX || id == 0 ? 0
                   : input->expected_version == 0                   ? UINT64_MAX
                                                                    : input->expected_version,
        .value = call_take->task == &reservation_delete_task ? NULL : &value,
    };
    struct change_set set = { .changes = &change, .n = 1, .arena = &call_take->arena };
    json_t *result = change_set_run_whole(request, answer, &set);

    (void)json_object_set_new(result, "id", json_sprintf("%016" PRIx64, change.new_id));
    if (call_take->note != NULL) {
        (void)json_object_set_new(result, "note", json_string(call_take->note));
    }
    change_set_answer(answer, result);
    (void)call_free(call_take);
}

static bool is_id_of_settings(const struct http_request *request, uint64_t id)
{
    struct http_answer none = { .status = 0 };
    char sql[128];

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT 1 FROM reservation WHERE id = %" PRIu64 " AND origin = 'file' LIMIT 1",
        id);

    json_t *row = handler_find_row(request, &none, sql, "");
    const bool is_there = row != NULL;

    json_decref(row);
    free(none.body);
    return is_there;
}

/* Changes or removes the reservation that the input of @call_take names, of either owner. */
static void answer_change(
    const struct http_request *request, struct http_answer *answer, struct call *call_take)
{
    const struct reservation_input *input = call_take->input;

    if (input->name.id != 0 && is_id_of_settings(request, input->name.id)) {
        answer_in_settings(request, answer, call_take, input->name.id);
        return;
    }

    struct call *call = handler_call(request, call_take, CALL_WAIT_MS, answer);

    if (call != NULL && input->settings_id != 0) {
        answer_in_settings(request, answer, call, input->settings_id);
    } else {
        handler_answer_result(answer, call);
    }
}

void api_add_reservation(const struct http_request *request, struct http_answer *answer)
{
    struct call *call = reservation_call_new(request, &reservation_put_task);
    struct reservation_input *input = call == NULL ? NULL : call->input;

    if (input == NULL) {
        return;
    }
    input->name.id = reservation_new_id();
    if (!read_body(request, answer, call, input)) {
        (void)call_free(call);
    } else if (input->value.n_other_macs > 0) {
        answer_in_settings(request, answer, call, 0);
    } else {
        handler_answer_change(request, answer, call);
    }
}

/* Returns true for "If-None-Match: *": the reservation must not exist yet (RFC 9110 13.1.2). */
static bool wants_new(const struct http_request *request)
{
    const char *value = http_header(request, MHD_HTTP_HEADER_IF_NONE_MATCH);

    return value != NULL && strcmp(value, "*") == 0;
}

void api_put_reservation(const struct http_request *request, struct http_answer *answer)
{
    struct call *call = reservation_call_new(request, &reservation_put_task);
    struct reservation_input *input = call == NULL ? NULL : call->input;

    if (input == NULL) {
        return;
    }
    if (!read_name(request, answer, &input->name) ||
        !handler_read_if_match(request, answer, &input->expected_version) ||
        !read_body(request, answer, call, input)) {
        (void)call_free(call);
        return;
    }
    input->expected_version = wants_new(request) ? 0 : input->expected_version;
    answer_change(request, answer, call);
}

void api_delete_reservation(const struct http_request *request, struct http_answer *answer)
{
    struct call *call = reservation_call_new(request, &reservation_delete_task);
    struct reservation_input *input = call == NULL ? NULL : call->input;

    if (input == NULL) {
        return;
    }
    if (!read_name(request, answer, &input->name) ||
        !handler_read_if_match(request, answer, &input->expected_version)) {
        (void)call_free(call);
        return;
    }
    answer_change(request, answer, call);
}
