#include "server/manage/admin/common/handler.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "server/config/values.h"

static const struct query_limits some_rows = { .rows = ROWS_MAX, .ms = ROWS_SQL_MS };

static void refuse_call(struct http_answer *answer, int outcome, bool is_change)
{
    if (outcome == CALL_TIMEOUT) {
        http_problemf(
            answer,
            MHD_HTTP_GATEWAY_TIMEOUT,
            "the node did not answer in time%s",
            is_change ? "; the change may still take effect: check before you try again" : "");
    } else {
        http_problemf(
            answer,
            MHD_HTTP_SERVICE_UNAVAILABLE,
            "the node is stopping, or overloaded: at most %d requests can be pending",
            CALLS_MAX);
    }
}

static void refuse_ended(struct http_answer *answer)
{
    http_problem(
        answer, MHD_HTTP_UNAUTHORIZED, "the token or session has ended meanwhile", nullptr);
}

/* This node may not know yet that a cluster token was removed, so the call has to check it. */
static void name_token(const struct http_request *request, struct call *call)
{
    const struct token_ref token = credentials_token(&request->credentials);

    call->has_token = tokens_is_of_cluster(&token);
    memcpy(call->token, token.hash, sizeof call->token);
}

struct call *handler_call(
    const struct http_request *request,
    struct call *call_take,
    unsigned wait_ms,
    struct http_answer *answer)
{
    if (call_take == nullptr) {
        return nullptr; /* an answer without a body is sent as "out of memory" */
    }

    /* Check the credentials again: parsing a long body, or waiting for the database, takes time.
     * In this order, a cluster token that has just been removed cannot pass for one of the file. */
    name_token(request, call_take);
    if (!role_permits(
            credentials_rights(&request->credentials, &call_take->networks), request->needed)) {
        refuse_ended(answer);
        return call_free(call_take);
    }

    const bool is_change = call_take->kind == CALL_PROPOSE || call_take->kind == CALL_BULK;

    if (is_change) {
        static_assert(sizeof call_take->author == HTTP_AUTHOR_MAX, "an author fits");
        (void)http_author(request, call_take->author);
        call_take->part_of = request->change->number;
        call_take->undoes = request->change->undoes;
    }

    int r = call_make(request->calls, call_take, wait_ms);

    if (r != 0) {
        refuse_call(answer, r, is_change);
        return call_free(call_take);
    }
    if (call_take->is_unauthorized) {
        refuse_ended(answer);
        return call_free(call_take);
    }
    if (call_take->is_forbidden) {
        http_problem(answer, MHD_HTTP_FORBIDDEN, call_take->detail, nullptr);
        return call_free(call_take);
    }
    if (is_change && call_take->result.outcome == OUTCOME_DONE && !call_take->is_unchanged) {
        /* The result of a command that was sent again after a change of leader lacks the number. */
        if (call_take->result.change == 0 && call_take->result.index != 0) {
            call_take->result.change = call_take->part_of;
        }
        if (call_take->result.change != 0) {
            request->change->number = call_take->result.change;
        }
    }
    return call_take;
}

void handler_query_error(struct http_answer *answer, int outcome, const char *error)
{
    if (outcome == QUERY_REFUSED) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, error, nullptr);
    } else if (outcome == QUERY_TOO_LARGE) {
        http_problem(answer, MHD_HTTP_CONTENT_TOO_LARGE, error, nullptr);
    } else if (outcome == QUERY_TOO_LONG) {
        http_problem(answer, MHD_HTTP_REQUEST_TIMEOUT, "the statement took too long", nullptr);
    } else if (outcome == ROWS_BUSY) {
        http_problemf(
            answer,
            MHD_HTTP_SERVICE_UNAVAILABLE,
            "other database queries are ahead of this one (%d may wait, for %d seconds), or over "
            "%u bytes of responses are unread; try again, or use another node",
            QUERY_GATE_WAITING_MAX,
            QUERY_GATE_WAIT_MS / 1000,
            query_gate_held_max());
    } else {
        http_problem(
            answer, MHD_HTTP_INTERNAL_SERVER_ERROR, "the database cannot be read", nullptr);
    }
}

int handler_run_gated(
    const struct http_request *request,
    const char *sql,
    const struct query_limits *limits,
    enum rows_shape shape,
    struct rows *ret_rows)
{
    if (query_gate_enter(request->gate) != 0) {
        *ret_rows = (struct rows){ .n = 0 };
        return ROWS_BUSY;
    }

    int r = rows_run(request->database, sql, limits, shape, ret_rows);

    query_gate_leave(request->gate);
    return r;
}

void handler_answer_rows(
    struct http_answer *answer, const struct rows *rows, const char *name, const char *next)
{
    char *body = nullptr;
    int n = asprintf(
        &body,
        "{\"columns\":%s,\"truncated\":%s,\"next\":%s,\"%s\":%s}\n",
        rows->columns,
        rows->is_truncated ? "true" : "false",
        next == nullptr ? "null" : next,
        name,
        rows->list);

    http_answer_text(answer, n < 0 ? nullptr : body);
}

bool handler_read_flag(
    const struct http_request *request, struct http_answer *answer, const char *name, bool *ret)
{
    const char *text = http_argument(request, name);
    bool is_yes = text != nullptr && strcmp(text, "yes") == 0;
    char detail[64];

    if (text != nullptr && !is_yes && strcmp(text, "no") != 0) {
        (void)snprintf(detail, sizeof detail, "%s: expected yes or no", name);
        http_problem(answer, MHD_HTTP_BAD_REQUEST, detail, nullptr);
        return false;
    }
    *ret = is_yes;
    return true;
}

void handler_answer_list(
    const struct http_request *request,
    struct http_answer *answer,
    const char *sql,
    const char *name)
{
    handler_answer_tested(request, answer, sql, (struct query_test){ .data = nullptr }, name);
}

void handler_answer_tested(
    const struct http_request *request,
    struct http_answer *answer,
    const char *sql,
    struct query_test test,
    const char *name)
{
    const struct query_limits limits = { .rows = ROWS_MAX, .ms = ROWS_LEASES_MS, .test = test };
    uint64_t offset = 0;
    const char *text = http_argument(request, "offset");
    char *page = nullptr;
    char next[32];
    struct rows rows;

    if (text != nullptr && !values_parse_number(text, INT32_MAX, &offset)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "offset: expected a number", nullptr);
        return;
    }
    if (asprintf(&page, "%s LIMIT -1 OFFSET %llu", sql, (unsigned long long)offset) < 0) {
        return;
    }

    int r = handler_run_gated(request, page, &limits, ROWS_AS_OBJECTS, &rows);

    free(page);
    if (r != 0) {
        handler_query_error(answer, r, rows.error);
        return;
    }
    (void)snprintf(next, sizeof next, "%llu", (unsigned long long)offset + rows.n);
    handler_answer_rows(answer, &rows, name, rows.is_truncated ? next : nullptr);
    rows_deinit(&rows);
}

json_t *handler_find_row(
    const struct http_request *request,
    struct http_answer *answer,
    const char *sql,
    const char *none)
{
    struct rows rows;
    int r = rows_run(request->database, sql, &some_rows, ROWS_AS_OBJECTS, &rows);

    if (r != 0) {
        handler_query_error(answer, r, rows.error);
        return nullptr;
    }

    json_t *list = json_loads(rows.list, 0, nullptr);
    json_t *row = json_incref(json_array_get(list, 0));

    json_decref(list);
    rows_deinit(&rows);
    if (row == nullptr) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, none, nullptr);
    }
    return row;
}

bool handler_check_name(const char *name, struct http_answer *answer)
{
    /* A name of dots alone could not be removed again: clients resolve it in the path. */
    if (token_name_is_good(name) && name[strspn(name, ".")] != '\0') {
        return true;
    }
    http_problemf(
        answer,
        MHD_HTTP_BAD_REQUEST,
        "name: expected 1 to %d lower-case letters, digits, hyphens, underscores and dots",
        TOKEN_NAME_MAX);
    return false;
}
