#include "server/manage/admin/networks/settings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/log.h"
#include "server/config/settings_defaults.h"
#include "server/config/settings_notes.h"
#include "server/config/values.h"
#include "server/config/yaml_splice.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/settings_body.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/admin/drift/outdated.h"
#include "server/manage/admin/networks/renumber.h"
#include "server/manage/admin/networks/schema.h"
#include "server/manage/admin/networks/settings_harms.h"
#include "server/manage/admin/networks/settings_warnings.h"
#include "server/manage/review/changes.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "storage/state/forecast.h"

/* /v1/settings: reads the current and earlier versions of the settings, and applies a new
 * network.yaml. */

/* Answers with the one row of @sql, whose first column is the version. The row stays text: it may
 * have megabytes, and several times that as a JSON tree. */
static void answer_version(
    const struct http_request *request, struct http_answer *answer, const char *sql)
{
    static const struct query_limits one = { .rows = 1, .ms = ROWS_SQL_MS };
    struct rows rows;
    int r = handler_run_gated(request, sql, &one, ROWS_AS_OBJECTS, &rows);

    if (r != 0) {
        handler_query_error(answer, r, rows.error);
        return;
    }
    if (rows.n == 0) {
        http_problem(
            answer,
            MHD_HTTP_NOT_FOUND,
            "there are no such settings, or they are no longer kept",
            nullptr);
    } else {
        answer->etag = strtoull(rows.last, nullptr, 10);
        http_answer_text(
            /* strips the brackets of the list */
            answer,
            strndup(rows.list + 1, strlen(rows.list) - 2));
    }
    rows_deinit(&rows);
}

void api_get_settings(const struct http_request *request, struct http_answer *answer)
{
    answer_version(
        request,
        answer,
        "SELECT version, applied_at, author, comment, source FROM settings WHERE in_force");
}

void api_list_settings(const struct http_request *request, struct http_answer *answer)
{
    handler_answer_list(
        request,
        answer,
        "SELECT version, applied_at, author, comment, in_force, applied_index, file FROM settings "
        "ORDER BY version DESC",
        "versions");
}

void api_get_settings_version(const struct http_request *request, struct http_answer *answer)
{
    uint64_t version = 0;
    char sql[160];

    if (!values_parse_number(request->captures[0], INT64_MAX, &version)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "expected a version, a number", nullptr);
        return;
    }
    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT version, applied_at, author, comment, source FROM settings WHERE version = %llu",
        (unsigned long long)version);
    answer_version(request, answer, sql);
}

/* The origin of uploaded settings. */
struct origin {
    char file[OUTDATED_NAME_MAX]; /* empty: an edit of the current version */
    const char *comment;          /* or nullptr */
    struct outdated outdated;
    const struct network_map *rows; /* that come with them, from a backup or moved; or nullptr */
    const struct renumbering *renumbering; /* or nullptr */
    bool is_unchanged;                     /* of a dry run: these are the current settings */
};

struct settings_input {
    uint64_t expected_version;           /* from If-Match; UINT64_MAX: any */
    struct put_settings_command command; /* complete except for the version */
    struct bytes document;
};

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    const struct settings_input *input = call->input;
    uint64_t version = network_map_version(store_map(sources->store));

    call->command = (struct command){
        .kind = COMMAND_PUT_SETTINGS,
        .put_settings = input->command,
    };
    call->command.put_settings.version = version + 1;
    if (store_level(sources->store) < LEVEL_OF_SETTINGS_FILE) {
        call->command.put_settings.file = bytes_of(nullptr, 0);
        call->command.put_settings.undone_since = 0;
    }
    call->version = version + 1;
    undo_add_steps(call->json, undo_of_settings(call->version));
    call->result.outcome = OUTCOME_STALE;
    return input->expected_version == UINT64_MAX || input->expected_version == version;
}

/* Names the first reservation added through the API that conflicts with the new settings. */
static void explain(struct call *call, const struct admin_sources *sources)
{
    const struct settings_input *input = call->input;
    const struct reservation_table *kept = operator_reservations(store_map(sources->store));
    const struct network_map *ready = store_expected(sources->store, &call->command.put_settings);
    struct network_map *map = nullptr;
    struct settings_document *document = nullptr;

    if (call->result.outcome == OUTCOME_CONFLICT && ready != nullptr) {
        call->obstacle = change_explain_conflict(ready, kept, call->detail);
    } else if (
        call->result.outcome == OUTCOME_CONFLICT &&
        settings_decode(input->document, &document) == 0 &&
        network_map_new(&map, document, 1) == 0) {
        call->obstacle = change_explain_conflict(map, kept, call->detail);
    }
    map = network_map_free(map);
}

static const struct call_task put_task = { .prepare = prepare, .explain = explain };

/* Only a file is remembered as outdated. */
static uint64_t undone_since(const struct origin *origin)
{
    return origin->file[0] == '\0' ? 0 : origin->outdated.since;
}

/* Creates the call, with copies of the settings and their text. Returns nullptr when out of
 * memory. */
static struct call *settings_call(
    const struct http_request *request,
    const struct settings_file *settings,
    uint64_t version,
    const struct origin *origin)
{
    struct call *call = call_new(CALL_PROPOSE);
    struct settings_input *input =
        call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *input);
    const char *comment = origin->comment;
    char author[HTTP_AUTHOR_MAX];

    if (input == nullptr) {
        return call_free(call);
    }
    call->task = &put_task;
    call->input = input;
    input->expected_version = version;

    struct put_settings_command *c = &input->command;

    input->document = arena_copy(&call->arena, settings->encoded);
    settings_file_put(settings, request->body, c);
    c->document = c->packed.n > 0 ? c->document : input->document;
    c->source = arena_copy(&call->arena, c->source);
    c->packed = arena_copy(&call->arena, c->packed);
    c->comment = arena_copy(&call->arena, bytes_of_text(comment == nullptr ? "" : comment));
    c->author = arena_copy(&call->arena, bytes_of_text(http_author(request, author)));
    c->file = arena_copy(&call->arena, bytes_of_text(origin->file));
    c->undone_since = undone_since(origin);
    call->json = JSON_OBJ(J_VALUE_IF("undoes", json_incref(origin->outdated.undoes)));
    return call->arena.is_exhausted ? call_free(call) : call;
}

/* --- notes and warnings --- */

/* Returns what is doubtful in the valid file itself, as a JSON array. */
static json_t *notes_of(const struct settings_file *settings, struct bytes text)
{
    struct config_problems *notes = calloc(1, sizeof *notes);
    json_t *json = nullptr;
    json_t *list = nullptr;

    if (notes != nullptr && settings_notes(settings, text, notes) == 0) {
        json = handler_problems_json(notes);
        list = json_incref(json_object_get(json, "problems"));
        json_decref(json);
    }
    free(notes);
    return list;
}

/* Returns an object with the `notes` and `warnings` on @settings, or nullptr with @answer filled
 * in. @rows is as for settings_warnings(). */
static json_t *judge(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    const struct network_map *rows)
{
    json_t *warnings = settings_warnings(request, answer, settings, rows);

    return warnings == nullptr ? nullptr
                               : JSON_OBJ(
                                     J_VALUE("notes", notes_of(settings, request->body)),
                                     J_VALUE("warnings", warnings));
}

/* Adds the members of @judgement to a result or a conflict. A lack of memory is no error here,
 * because @answer may report a change. */
static void add_judgement(struct http_answer *answer, json_t *judgement)
{
    if (answer->status == MHD_HTTP_OK || answer->status == MHD_HTTP_CONFLICT) {
        (void)json_object_update(answer->json, judgement);
    }
}

/* The role `read` may ask this, so large files are parsed one at a time. */
void api_check_settings(const struct http_request *request, struct http_answer *answer)
{
    if (query_gate_enter(request->gate) != 0) {
        handler_query_error(answer, ROWS_BUSY, nullptr);
        return;
    }

    struct settings_file *settings =
        settings_body_fits(request, answer) ? settings_read(request, answer) : nullptr;
    json_t *judgement = settings == nullptr ? nullptr : judge(request, answer, settings, nullptr);

    if (judgement != nullptr) {
        http_answer_json(answer, MHD_HTTP_OK, judgement);
    }
    settings = settings_file_free(settings);
    http_answer_seal(answer);
    settings_body_trim();
    query_gate_leave(request->gate);
}

/* --- dry run --- */

constexpr int EXAMPLES_MAX = 10;

static const char *const fate_names[FORECAST_FATES] = {
    [FORECAST_STAYS] = "stays",     [FORECAST_UNTIL_BOOT] = "until_boot",
    [FORECAST_MOVES] = "moves",     [FORECAST_REFUSED] = "refused",
    [FORECAST_DROPPED] = "dropped", [FORECAST_BY_CLASS] = "by_class",
};

static json_t *hit_json(const struct forecast_hit *h)
{
    char text[PREFIX6_TEXT_MAX];
    json_t *hit = JSON_OBJ(J_TEXT(
        "address",
        h->prefix.length > 0 ? prefix6_format_short(h->prefix, text)
                             : ip4_format(h->address, text)));

    if (h->to_prefix.length > 0) {
        (void)json_object_set_new(hit, "to", json_string(prefix6_format_short(h->to_prefix, text)));
    }
    if (!ip4_is_any(h->to)) {
        (void)json_object_set_new(hit, "to", json_string(ip4_format(h->to, text)));
    }
    return hit;
}

/* Appends the leases with the outcome @fate to @hits, and returns the first of them as examples. */
static json_t *list_hits(const struct forecast *f, enum forecast_fate fate, json_t *hits)
{
    json_t *examples = json_array();

    for (unsigned i = 0; i < f->n[fate] && i < FORECAST_HITS_MAX; i++) {
        struct bytes name = f->hits[fate][i].hostname;
        json_t *hit = hit_json(&f->hits[fate][i]);

        if (i < EXAMPLES_MAX) {
            (void)json_array_append_new(examples, json_copy(hit));
        }
        (void)json_object_set_new(hit, "fate", json_string(fate_names[fate]));
        if (name.n > 0) {
            (void)json_object_set_new(hit, "hostname", json_stringn((const char *)name.at, name.n));
        }
        (void)json_array_append_new(hits, hit);
    }
    return examples;
}

static json_t *forecast_json(const struct forecast *f, json_t *misplaced_take)
{
    json_t *json = JSON_OBJ(J_BOOL("dry_run", true));
    json_t *examples = json_object();
    json_t *hits = json_array();
    bool is_whole = true;

    for (enum forecast_fate fate = FORECAST_STAYS; fate < FORECAST_FATES; fate++) {
        (void)json_object_set_new(json, fate_names[fate], json_integer((json_int_t)f->n[fate]));
        if (fate != FORECAST_STAYS) {
            (void)json_object_set_new(examples, fate_names[fate], list_hits(f, fate, hits));
            is_whole = is_whole && f->n[fate] <= FORECAST_HITS_MAX;
        }
    }
    if (f->n_rebinding > 0) {
        char duid[DUID_TEXT_MAX];

        (void)json_object_set_new(json, "rebinds", json_integer((json_int_t)f->n_rebinding));
        (void)json_object_set_new(
            json, "lost_duid", json_string(duid_format(duid_bytes(&f->lost_duid), duid)));
    }
    (void)json_object_set_new(json, "examples", examples);
    (void)json_object_set_new(json, "hits", hits);
    (void)json_object_set_new(json, "hits_are_all", json_boolean(is_whole));
    (void)json_object_set_new(json, "misplaced", misplaced_take);
    return json;
}

static void answer_forecast(
    struct http_answer *answer, struct settings_trial *trial, const struct origin *origin)
{
    const struct forecast *f = &trial->forecast;
    json_t *json = forecast_json(f, link_forecast_misplaced(&trial->links, f->map));

    (void)json_object_update_new(json, changes_of_settings(f->kept, f->map));
    (void)json_object_set(json, "harms", trial->harms);
    if (origin->outdated.undoes != nullptr) {
        (void)json_object_set(json, "undoes", origin->outdated.undoes);
    }
    if (origin->renumbering != nullptr) {
        (void)json_object_set_new(json, "unchanged", json_boolean(origin->is_unchanged));
        renumbering_amend_review(origin->renumbering, json);
    }
    http_answer_json(answer, MHD_HTTP_OK, json);
}

/* Like settings_trial_run(). */
static bool try_out(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    const struct origin *origin,
    struct settings_trial *ret_trial)
{
    const struct forecast_change change = { .document = settings->encoded, .rows = origin->rows };

    return settings_trial_run(request, answer, change, &origin->outdated, ret_trial);
}

/* If @is_strict, a harmful change is refused as it would be in earnest. */
static void answer_dry_run(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    const struct origin *origin,
    bool is_strict)
{
    struct settings_trial trial;

    if (!try_out(request, answer, settings, origin, &trial)) {
        /* the error is in @answer */
    } else if (is_strict && json_array_size(trial.harms) > 0) {
        settings_harms_refuse(answer, trial.harms, origin->outdated.undoes);
    } else {
        answer_forecast(answer, &trial, origin);
    }
    settings_trial_deinit(&trial);
}

static bool comment_is_good(const struct http_request *request, struct http_answer *answer)
{
    const char *comment = http_argument(request, "comment");

    if (comment == nullptr || values_is_note(comment)) {
        return true;
    }
    http_problem(answer, MHD_HTTP_BAD_REQUEST, "comment: expected " VALUES_NOTE_EXPECTED, nullptr);
    return false;
}

static const char *comment_or(const struct http_request *request, const char *otherwise)
{
    const char *comment = http_argument(request, "comment");

    return comment != nullptr && comment[0] != '\0' ? comment : otherwise;
}

void settings_review(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    const struct network_map *rows)
{
    const struct origin origin = { .rows = rows };
    json_t *judgement =
        comment_is_good(request, answer) ? judge(request, answer, settings, rows) : nullptr;

    if (judgement != nullptr && settings_level_allows(request, answer, settings)) {
        answer_dry_run(request, answer, settings, &origin, false);
    }
    add_judgement(answer, judgement);
    json_decref(judgement);
}

void settings_replace(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    uint64_t version,
    const char *comment)
{
    const struct origin edit = { .comment = comment_or(request, comment) };

    handler_answer_change(request, answer, settings_call(request, settings, version, &edit));
}

/* --- settings that an older version has stored --- */

static bool read_defaulted(struct call *call, const struct admin_sources *sources)
{
    struct settings_defaulted *stored = call->input;

    *stored = settings_defaulted_of(network_map_settings(store_map(sources->store)));
    return false;
}

/* Returns whether the current settings have other defaults than @parsed, which has the same text.
 * @ret_changes then tells the differences. */
static bool is_stored_otherwise(
    const struct http_request *request,
    const struct settings *parsed,
    char ret_changes[SETTINGS_DEFAULTS_TEXT_MAX])
{
    static const struct call_task task = { read_defaulted, nullptr };
    struct strbuf out = strbuf_of(ret_changes, SETTINGS_DEFAULTS_TEXT_MAX);
    struct http_answer none = {};
    struct call *call = call_new(CALL_READ);
    struct settings_defaulted *stored =
        call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *stored);

    if (stored == nullptr) {
        (void)call_free(call);
        return false;
    }
    call->task = &task;
    call->input = stored;
    call = handler_call(request, call, CALL_WAIT_MS, &none);

    const bool differs =
        call != nullptr && settings_defaults_compare(*stored, settings_defaulted_of(parsed), &out);

    (void)call_free(call);
    http_answer_deinit(&none);
    return differs;
}

/* Returns the row of the current settings, or nullptr. */
static json_t *find_in_force(const struct http_request *request)
{
    struct http_answer none = {};
    json_t *row = handler_find_row(
        request,
        &none,
        "SELECT version, applied_index, applied_at, source FROM settings WHERE in_force",
        "no settings");

    http_answer_deinit(&none);
    return row;
}

static struct bytes source_of(const json_t *row)
{
    const json_t *source = json_object_get(row, "source");

    return bytes_of(json_string_value(source), json_string_length(source));
}

static uint64_t version_of(const json_t *row)
{
    return (uint64_t)json_integer_value(json_object_get(row, "version"));
}

/* Returns @source with the key `code-page`, in a malloc()ed text; or nullptr. */
static char *with_code_page(struct bytes source, unsigned code_page)
{
    struct yaml_splice *splice = yaml_splice_new(source);
    char value[sizeof "cp4294967295"];

    if (splice == nullptr) {
        return nullptr;
    }
    (void)snprintf(value, sizeof value, "cp%u", code_page);
    yaml_splice_set(splice, YAML_SPLICE_ROOT, "code-page", value);
    return yaml_splice_end(splice);
}

/* Stores the text of @row again if that changes the settings. Returns false if it fails. Else @note
 * gets what has changed. */
static bool store_again(
    const struct http_request *request, const json_t *row, unsigned code_page, struct strbuf *note)
{
    AUTO_FREE char *edited = code_page == 0 ? nullptr : with_code_page(source_of(row), code_page);
    struct http_request again = *request;
    struct http_answer answer = { .status = MHD_HTTP_OK };
    char changes[SETTINGS_DEFAULTS_TEXT_MAX];

    if (code_page != 0 && edited == nullptr) {
        return false;
    }
    again.body = edited == nullptr ? source_of(row) : bytes_of_text(edited);

    CLEANUP(settings_file_freep)
    struct settings_file *settings = again.body.n == 0 ? nullptr : settings_read(&again, &answer);

    if (settings != nullptr && is_stored_otherwise(request, &settings->value, changes)) {
        strbuf_printf(note, "Defaults have changed. %s", changes);
    }
    if (settings != nullptr && edited != nullptr) {
        strbuf_separate(note, " ");
        strbuf_printf(
            note,
            "Some clients have Cyrillic names, so the settings now have `code-page: cp%u`. Change "
            "that if your Windows hosts use another code page.",
            code_page);
    }
    if (settings != nullptr && note->n > 0) {
        const char *comment = edited == nullptr
                                  ? SETTINGS_DEFAULTS_COMMENT
                                  : "upgrade: the code page, and the defaults of the new version";

        settings_replace(&again, &answer, settings, version_of(row), comment);
    }

    const unsigned status = answer.status;

    if (status != MHD_HTTP_OK) {
        log_warning(
            "settings-not-upgraded",
            "status=%u next=\"run `leasehold upgrade finish` again\"",
            status);
    }
    http_answer_deinit(&answer);
    return status == MHD_HTTP_OK;
}

void settings_reapply(
    const struct http_request *request, unsigned code_page, struct http_answer *finished)
{
    json_t *row = find_in_force(request);
    char text[2 * SETTINGS_DEFAULTS_TEXT_MAX];
    struct strbuf note = strbuf_of(text, sizeof text);

    if (!store_again(request, row, code_page, &note)) {
        note = strbuf_of(text, sizeof text);
        strbuf_printf(
            &note,
            "The settings could not be stored with the defaults of this version. They get them "
            "at their next change, or when you run `leasehold upgrade finish` again.");
        if (code_page != 0) {
            strbuf_printf(&note, " Add `code-page: cp%u` to them yourself.", code_page);
        }
    }

    json_t *told = note.n == 0 ? nullptr : JSON_OBJ(J_TEXT("note", text));

    add_judgement(finished, told);
    json_decref(told);
    json_decref(row);
}

/* --- applying --- */

/* Returns whether the body is identical to the settings in @row. */
static bool is_in_force(
    const struct http_request *request, const json_t *row, const struct settings *parsed)
{
    char changes[SETTINGS_DEFAULTS_TEXT_MAX];

    return row != nullptr && bytes_equal(source_of(row), request->body) &&
           !is_stored_otherwise(request, parsed, changes);
}

/* If the body is identical to the current settings, answers "unchanged" without a log entry.
 * Returns false if it differs, or if If-Match names another version. */
static bool answer_unchanged(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings *parsed,
    uint64_t expected_version)
{
    json_t *row = find_in_force(request);
    uint64_t version = version_of(row);
    bool is_same = (expected_version == UINT64_MAX || expected_version == version) &&
                   is_in_force(request, row, parsed);

    if (is_same) {
        answer->etag = version;
        http_answer_json(
            answer,
            MHD_HTTP_OK,
            JSON_OBJ(
                J_INT("version", version),
                J_VALUE("index", json_incref(json_object_get(row, "applied_index"))),
                J_VALUE("applied_at", json_incref(json_object_get(row, "applied_at"))),
                J_VALUE("lagging", json_array()),
                J_BOOL("unchanged", true)));
    }
    json_decref(row);
    return is_same;
}

/*
 * Checks whether the body is an outdated file. The check is skipped for a request with If-Match and
 * no file name, which is an edit of the current version. Returns false, with @answer filled in, on
 * failure.
 */
static bool find_origin(
    const struct http_request *request, struct http_answer *answer, struct origin *ret)
{
    const char *path = http_header(request, API_FILE_HEADER);

    if (path != nullptr && path[0] != '\0') {
        (void)outdated_name(request->tokens == nullptr ? request->node : 0, path, ret->file);
    } else if (http_header(request, MHD_HTTP_HEADER_IF_MATCH) == nullptr) {
        (void)outdated_name(0, "-", ret->file);
    } else {
        return true;
    }
    if (outdated_check(
            request->database, ret->file, request->author, request->body, &ret->outdated) != 0) {
        http_problem(
            answer, MHD_HTTP_INTERNAL_SERVER_ERROR, "the database cannot be read", nullptr);
        return false;
    }
    return true;
}

/* Returns whether the settings may replace *@version (UINT64_MAX: any) without force. If not,
 * @answer says why. Sets *@version to the one that was reviewed, so that no change made since then
 * is overwritten. */
static bool passes_review(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    const struct origin *origin,
    uint64_t *version)
{
    struct settings_trial trial;
    bool passes = try_out(request, answer, settings, origin, &trial);

    if (passes && *version == UINT64_MAX) {
        *version = origin->file[0] != '\0' ? origin->outdated.in_force
                                           : network_map_version(trial.forecast.kept);
    }
    if (passes && json_array_size(trial.harms) > 0) {
        passes = false;
        if (*version == network_map_version(trial.forecast.kept)) {
            settings_harms_refuse(answer, trial.harms, origin->outdated.undoes);
        } else { /* the harms are not those of the change that was asked for */
            const struct call stale = { .has_majority = true, .result.outcome = OUTCOME_STALE };

            handler_answer_refusal(answer, &stale);
        }
    }
    settings_trial_deinit(&trial);
    return passes;
}

struct put_arguments {
    bool is_dry_run, is_strict, is_forced, renumbers;
    uint64_t version;                 /* from If-Match; UINT64_MAX: any */
    const struct settings_edit *edit; /* nullptr: the caller has sent the text */
};

static bool read_arguments(
    const struct http_request *request, struct http_answer *answer, struct put_arguments *ret)
{
    if (!handler_read_flag(request, answer, "dry-run", &ret->is_dry_run) ||
        !handler_read_flag(request, answer, "strict", &ret->is_strict) ||
        !handler_read_flag(request, answer, "force", &ret->is_forced) ||
        !handler_read_flag(request, answer, "renumber", &ret->renumbers) ||
        (ret->edit == nullptr && !handler_read_if_match(request, answer, &ret->version))) {
        return false;
    }
    ret->renumbers |= http_argument(request, "renumber") == nullptr;
    return comment_is_good(request, answer);
}

static void apply_with_rows(
    const struct http_request *request,
    struct http_answer *answer,
    uint64_t version,
    const struct origin *origin)
{
    const struct change_set set = {
        .settings_version = version,
        .comment = origin->comment,
        .settings_file = bytes_of_text(origin->file),
        .undone_since = undone_since(origin),
    };
    json_t *result = renumbering_apply(request, answer, origin->renumbering, set);

    if (result != nullptr) { /* the `version` of this route is that of the settings */
        answer->etag = (uint64_t)member_number(result, "settings_version");
        (void)json_object_update_new(
            result,
            JSON_OBJ(
                J_INT("version", answer->etag),
                J_VALUE_IF("undoes", json_incref(origin->outdated.undoes))));
        http_answer_json(answer, MHD_HTTP_OK, result);
    }
}

static void apply(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    struct put_arguments a,
    const struct origin *origin)
{
    if (origin->rows != nullptr && a.version == UINT64_MAX) {
        a.version = origin->renumbering->version;
    }
    if ((!a.is_forced || a.is_strict) &&
        !passes_review(request, answer, settings, origin, &a.version)) {
        return;
    }
    if (origin->rows != nullptr) {
        apply_with_rows(request, answer, a.version, origin);
    } else {
        handler_answer_change(request, answer, settings_call(request, settings, a.version, origin));
    }
}

static void put_settings(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    struct put_arguments a,
    const struct renumbering *plan)
{
    struct origin origin = { .comment =
                                 comment_or(request, a.edit == nullptr ? nullptr : a.edit->comment),
                             .outdated.since = a.edit == nullptr ? 0 : a.edit->outdated_since,
                             .rows = plan->target,
                             .renumbering = plan };
    json_t *judgement = judge(request, answer, settings, origin.rows);

    if (judgement == nullptr || !settings_level_allows(request, answer, settings) ||
        (a.edit == nullptr && !find_origin(request, answer, &origin))) {
        /* the error is in @answer */
    } else if (a.is_dry_run) {
        json_t *row = find_in_force(request);

        origin.is_unchanged = is_in_force(request, row, &settings->value);
        json_decref(row);
        if (origin.rows == nullptr || renumbering_try(request, answer, plan)) {
            answer_dry_run(request, answer, settings, &origin, a.is_strict);
        }
    } else if (
        origin.rows != nullptr || !answer_unchanged(request, answer, &settings->value, a.version)) {
        apply(request, answer, settings, a, &origin);
    }
    if (answer->status == MHD_HTTP_OK && (a.is_dry_run || plan->described != nullptr)) {
        (void)json_object_set_new(
            judgement,
            "renumbered",
            plan->described != nullptr ? json_incref(plan->described) : json_array());
    }
    add_judgement(answer, judgement);
    json_decref(judgement);
    json_decref(origin.outdated.undoes);
}

static void put_body(
    const struct http_request *request, struct http_answer *answer, struct put_arguments a)
{
    struct settings_file *settings =
        read_arguments(request, answer, &a) && settings_body_fits(request, answer)
            ? settings_read(request, answer)
            : nullptr;
    struct renumbering plan = {};

    arena_init(&plan.arena);
    if (settings != nullptr &&
        (!a.renumbers || renumbering_plan(request, answer, settings, &plan))) {
        put_settings(request, answer, settings, a, &plan);
    }
    renumbering_deinit(&plan);
    settings = settings_file_free(settings);
}

void api_put_settings(const struct http_request *request, struct http_answer *answer)
{
    put_body(request, answer, (struct put_arguments){ .version = UINT64_MAX });
}

void settings_put_edit(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_edit *edit)
{
    put_body(request, answer, (struct put_arguments){ .version = edit->version, .edit = edit });
}

void api_get_settings_schema(const struct http_request *, struct http_answer *answer)
{
    http_answer_json(answer, MHD_HTTP_OK, schema_of_file("network"));
}
