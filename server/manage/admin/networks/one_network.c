#include <pthread.h>
#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "server/config/values.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/networks/network_history.h"
#include "server/manage/admin/networks/settings.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/*
 * /v1/networks/{network}: one network of the settings.
 *
 * A change edits the text of the current version, and hands the result to the steps of PUT
 * /v1/settings. If another version comes between, it begins again with that one. So changes of
 * different networks neither refuse nor undo each other, by whichever nodes they come.
 */

/* An attempt fails only because another change has succeeded. */
constexpr int ATTEMPTS_MAX = 100;

/* The changes by one node take turns, so that they need no second attempt for each other. */
static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER;

static const char no_network[] = "the settings have no such network";

/* Returns the `version` and `source` of the current settings, or nullptr with @answer filled in. A
 * cluster without settings has version 0. */
static json_t *read_current(const struct http_request *request, struct http_answer *answer)
{
    json_t *row = handler_find_row(
        request, answer, "SELECT version, source FROM settings WHERE in_force", no_network);

    if (row == nullptr && answer->status == MHD_HTTP_NOT_FOUND) {
        http_answer_deinit(answer);
        return JSON_OBJ(J_INT("version", 0), J_TEXT("source", "networks: []\n"));
    }
    return row;
}

static struct bytes source_of(const json_t *row)
{
    return bytes_of_text(member_text(row, "source"));
}

static uint64_t version_of(const json_t *row)
{
    return (uint64_t)member_number(row, "version");
}

static void show(const struct http_request *request, struct http_answer *answer)
{
    json_auto_t *row = read_current(request, answer);
    json_auto_t *value = nullptr;
    AUTO_FREE char *source = nullptr;

    if (row == nullptr ||
        network_text_find(source_of(row), request->captures[0], &value, &source) != 0) {
        return;
    }
    if (value == nullptr) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, no_network, nullptr);
        return;
    }
    answer->etag = version_of(row);
    http_answer_json(
        answer,
        MHD_HTTP_OK,
        JSON_OBJ(
            J_INT("version", version_of(row)),
            J_VALUE("network", json_incref(value)),
            J_TEXT("source", source)));
}

/* The role `read` may ask this, so large settings are parsed one at a time. */
void api_get_network(const struct http_request *request, struct http_answer *answer)
{
    if (query_gate_enter(request->gate) != 0) {
        handler_query_error(answer, ROWS_BUSY, nullptr);
        return;
    }
    show(request, answer);
    http_answer_seal(answer);
    settings_body_trim();
    query_gate_leave(request->gate);
}

/* --- changes --- */

struct wish {
    struct network_draft draft;
    uint64_t seen; /* the version in If-Match; UINT64_MAX: any */
    bool must_be_new;
};

static void refuse_stale(struct http_answer *answer)
{
    const struct call stale = { .has_majority = true, .result.outcome = OUTCOME_STALE };

    handler_answer_refusal(answer, &stale);
}

/* Applies the edit @e of the settings in @current, with its review. */
static void put_edit(
    const struct http_request *request,
    struct http_answer *answer,
    const struct wish *w,
    const struct network_edit *e,
    const json_t *current)
{
    const struct network_draft *d = &w->draft;
    struct http_request whole = *request;
    const char *verb = e->is_new ? "add" : "change";
    char comment[SETTINGS_COMMENT_MAX + 1];
    struct settings_edit edit = { .version = version_of(current), .comment = comment };

    (void)snprintf(
        comment,
        sizeof comment,
        "%s the network %s",
        d->value == nullptr ? "remove" : verb,
        d->name);
    whole.body = bytes_of_text(e->text);
    if (d->value != nullptr && w->seen == UINT64_MAX &&
        !bytes_equal(whole.body, source_of(current))) {
        edit.outdated_since = network_history_outdated_since(request, d, edit.version);
    }
    settings_put_edit(&whole, answer, &edit);
    network_text_relocate(e, d, json_object_get(answer->json, "problems"), false);
    network_text_relocate(e, d, json_object_get(answer->json, "notes"), true);
}

static void attempt(
    const struct http_request *request,
    struct http_answer *answer,
    const struct wish *w,
    const json_t *current)
{
    struct network_edit e = {};

    if (w->seen != UINT64_MAX && w->seen != version_of(current) &&
        !network_history_is_same(request, w->draft.name, w->seen, version_of(current))) {
        refuse_stale(answer);
        return;
    }

    const int r = network_text_edit(source_of(current), &w->draft, &e);

    if (w->must_be_new && !e.is_new) {
        http_problem(answer, MHD_HTTP_PRECONDITION_FAILED, "this network exists already", nullptr);
    } else if (r == NETWORK_TEXT_MISSING) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, no_network, nullptr);
    } else if (r == NETWORK_TEXT_UNEDITABLE) {
        http_problem(
            answer,
            MHD_HTTP_CONFLICT,
            "this cannot be changed without changing other settings, as when a YAML anchor shares "
            "it with another place; edit the text of the settings instead",
            nullptr);
    } else if (r == 0) {
        put_edit(request, answer, w, &e, current);
    }
    free(e.text);
}

/* Returns the current settings if a later version than @tried may be the cause of @answer: of a
 * refusal, or of what a dry run says. Otherwise returns nullptr, and @answer is the final one. */
static json_t *find_newer(
    const struct http_request *request, struct http_answer *answer, uint64_t tried)
{
    const bool is_stale = answer->status == MHD_HTTP_PRECONDITION_FAILED;
    struct http_answer none = {};

    if (!is_stale && answer->status != MHD_HTTP_CONFLICT &&
        !member_is_true(answer->json, "dry_run")) {
        return nullptr;
    }

    json_auto_t *row =
        !is_stale || handler_catch_up(request, answer) ? read_current(request, &none) : nullptr;

    http_answer_deinit(&none);
    return version_of(row) > tried ? json_incref(row) : nullptr;
}

static void change(
    const struct http_request *request, struct http_answer *answer, const struct wish *w)
{
    (void)pthread_mutex_lock(&turn);

    json_t *current = read_current(request, answer);

    for (unsigned n = 1; current != nullptr; n++) {
        const uint64_t version = version_of(current);

        http_answer_deinit(answer);
        *answer = (struct http_answer){ .status = MHD_HTTP_INTERNAL_SERVER_ERROR };
        attempt(request, answer, w, current);
        json_decref(current);
        current = n < ATTEMPTS_MAX ? find_newer(request, answer, version) : nullptr;
    }
    settings_body_trim();
    (void)pthread_mutex_unlock(&turn);
}

static bool read_draft(
    const struct http_request *request, struct http_answer *answer, struct network_draft *d)
{
    if (!values_is_name(d->name)) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "the network's name: expected " VALUES_NAME_EXPECTED,
            nullptr);
        return false;
    }

    struct config_problems *problems =
        settings_body_fits(request, answer) ? calloc(1, sizeof *problems) : nullptr;

    if (problems != nullptr && !network_draft_read(d, problems) && problems->n > 0) {
        http_problem(
            answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "the network has errors; nothing is changed",
            handler_problems_json(problems));
    }
    free(problems);
    return d->value != nullptr;
}

void api_put_network(const struct http_request *request, struct http_answer *answer)
{
    const char *none_match = http_header(request, MHD_HTTP_HEADER_IF_NONE_MATCH);
    struct wish w = {
        .draft = { .name = request->captures[0], .text = request->body },
        .must_be_new = none_match != nullptr && strcmp(none_match, "*") == 0,
    };

    if (handler_read_if_match(request, answer, &w.seen) && read_draft(request, answer, &w.draft)) {
        change(request, answer, &w);
    }
    json_decref(w.draft.value);
}

void api_delete_network(const struct http_request *request, struct http_answer *answer)
{
    struct wish w = { .draft.name = request->captures[0] };

    if (handler_read_if_match(request, answer, &w.seen)) {
        change(request, answer, &w);
    }
}
