#include "server/manage/admin/common/bulk.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "server/services/json/object.h"

constexpr int DETAIL_MAX = CALL_DETAIL_MAX;

const char *bulk_sentence(struct arena *arena, const char *format, ...)
{
    char text[DETAIL_MAX];
    va_list args;
    int n = 0;

    va_start(args, format);
    n = vsnprintf(text, sizeof text, format, args);
    va_end(args);
    return n < 0 ? nullptr : (const char *)arena_copy(arena, bytes_of(text, strlen(text) + 1)).at;
}

bool bulk_is_refusal(enum outcome outcome)
{
    return outcome != OUTCOME_DONE && outcome != OUTCOME_STALE;
}

bool bulk_decide(struct call *call)
{
    struct bulk_input *input = call->input;
    unsigned n_wanted = 0;

    input->n_refused = 0;
    for (unsigned i = 0; i < call->n_items; i++) {
        struct call_item *item = &call->items[i];

        item->is_wanted = item->result.outcome == OUTCOME_DONE;
        n_wanted += item->is_wanted;
        input->n_refused += bulk_is_refusal(item->result.outcome);
    }
    return !input->is_dry_run && n_wanted > 0 && (input->n_refused == 0 || input->is_partial);
}

/* Returns the name of the imported file without its directory; empty if the request has none. */
static struct bytes file_of(const struct http_request *request)
{
    const char *path = http_header(request, API_FILE_HEADER);

    if (path == nullptr || strcmp(path, "-") == 0) {
        return bytes_of(nullptr, 0);
    }

    const char *slash = strrchr(path, '/');
    const char *name = slash == nullptr ? path : slash + 1;

    return bytes_of(name, strnlen(name, IMPORT_FILE_NAME_MAX));
}

struct call *bulk_call(
    const struct http_request *request, struct http_answer *answer, const struct call_task *task)
{
    struct call *call = call_new(CALL_BULK);
    struct bulk_input *input =
        call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *input);

    if (input == nullptr) {
        return call_free(call);
    }
    call->task = task;
    call->input = input;
    call->import_file = arena_copy(&call->arena, file_of(request));
    return handler_read_flag(request, answer, "dry-run", &input->is_dry_run) &&
                   handler_read_flag(request, answer, "partial", &input->is_partial) &&
                   handler_read_flag(request, answer, "prompt", &call->is_prompt)
               ? call
               : call_free(call);
}

json_t *bulk_item_json(const struct call_item *item)
{
    enum outcome outcome = item->result.outcome;
    char address[PREFIX6_TEXT_MAX];
    json_t *json = JSON_OBJ(
        J_TEXT(
            "address",
            item->command.kind == COMMAND_IMPORT_LEASE6
                ? prefix6_format_short(item->command.import_lease6.prefix, address)
                : ip4_format(item->address, address)),
        J_TEXT("outcome", outcome_name(outcome)),
        J_TEXT_OR_NULL("network", item->network));

    if (bulk_is_refusal(outcome)) {
        (void)json_object_set_new(
            json,
            "detail",
            json_string(item->detail != nullptr ? item->detail : outcome_text(outcome)));
    }
    return json;
}

json_t *bulk_summary(const struct call *call)
{
    const struct bulk_input *input = call->input;
    unsigned n_done = 0;
    unsigned n_refused = 0;

    for (unsigned i = 0; i < call->n_items; i++) {
        const struct call_item *item = &call->items[i];

        n_done += item->is_wanted && item->result.outcome == OUTCOME_DONE && item->result.index > 0;
        n_refused += bulk_is_refusal(item->result.outcome);
    }
    return JSON_OBJ(
        J_BOOL("dry_run", input->is_dry_run),
        J_INT("imported", n_done),
        J_INT("refused", n_refused),
        J_INT("index", call->result.index));
}

/* Returns true if some items timed out or found the queue full, so that the import must be
 * repeated. */
static bool is_cut_short(const struct call *call)
{
    for (unsigned i = 0; i < call->n_items; i++) {
        enum outcome outcome = call->items[i].result.outcome;

        if (call->items[i].is_wanted &&
            (outcome == OUTCOME_TIMEOUT || outcome == OUTCOME_OVERLOADED)) {
            return true;
        }
    }
    return false;
}

void bulk_answer_results(struct http_answer *answer, const struct call *call, json_t *results_take)
{
    const struct bulk_input *input = call->input;

    if (!call->has_majority) {
        json_decref(results_take);
        http_problem(
            answer,
            MHD_HTTP_SERVICE_UNAVAILABLE,
            "no quorum: a majority of the nodes cannot be reached; nothing is imported",
            JSON_OBJ(J_BOOL("majority", false)));
    } else if (is_cut_short(call)) {
        http_problem(
            answer,
            MHD_HTTP_SERVICE_UNAVAILABLE,
            "no result in time for some; import the same again: what is there already stays",
            results_take);
    } else if (input->n_refused > 0 && !input->is_partial && !input->is_dry_run) {
        http_problem(
            answer,
            MHD_HTTP_CONFLICT,
            "some cannot be imported; nothing is imported",
            results_take);
    } else {
        http_answer_json(answer, MHD_HTTP_OK, results_take);
    }
}
