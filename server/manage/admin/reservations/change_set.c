#include "server/manage/admin/reservations/change_set.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "base/memory.h"
#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/settings_body.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/admin/reservations/change_calls.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/written_reservations.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "storage/settings/packed.h"

/*
 * All changes are tried as changes of rows, against settings that lack the reservations to be
 * changed. So both owners have the same rules and messages. Only then is the text edited.
 *
 * Each step returns false with the answer filled in, or when out of memory.
 */
constexpr int MEMORY_PER_EDIT = 12 * 1024;
constexpr int MEMORY_PER_ROW = 5 * 1024;
constexpr int MEMORY_SPARED = 128 << 20;

struct run {
    struct http_request request; /* its body is the text of the settings, if that is needed */
    struct http_answer *answer;
    struct change_set *set;
    struct call *call;     /* the last one with the drafts */
    struct drafts *drafts; /* one for each change that was not refused before */

    json_t *current; /* from change_set_read_settings(), or nullptr */
    struct written_reservations *written;
    char *text;                 /* if it has been edited */
    struct settings_file *file; /* the new settings */
};

/* Of two edits of the same version, one would be refused. */
static pthread_mutex_t one_edit_at_a_time = PTHREAD_MUTEX_INITIALIZER;

static const char is_stale[] = "somebody else has changed it; look at it and try again";

static void refuse(
    struct http_answer *answer, enum outcome outcome, const char *why, uint64_t obstacle)
{
    struct call call = { .has_majority = true, .obstacle = obstacle, .result.outcome = outcome };

    (void)snprintf(call.detail, sizeof call.detail, "%s", why == nullptr ? "" : why);
    handler_answer_refusal(answer, &call);
}

/* --- the drafts --- */

/* Runs @task with a copy of the drafts, which then takes their place. */
static bool call_with_drafts(
    struct run *r, enum call_kind kind, const struct call_task *task, struct network_map *map_take)
{
    struct call *call = call_new(kind);

    if (call == nullptr) {
        (void)network_map_free(map_take);
        return false;
    }

    struct drafts *copy = arena_alloc(&call->arena, sizeof *copy);
    struct draft *at = arena_array(&call->arena, r->drafts->n + 1, sizeof *at);

    for (unsigned i = 0; at != nullptr && i < r->drafts->n; i++) {
        at[i] = r->drafts->at[i];
        at[i].change.value.encoded = arena_copy(&call->arena, at[i].change.value.encoded);
        at[i].change.former.encoded = arena_copy(&call->arena, at[i].change.former.encoded);
        at[i].tried.encoded = arena_copy(&call->arena, at[i].tried.encoded);
    }
    call->task = task;
    call->input = copy;
    call->map = map_take;
    if (copy == nullptr || call->arena.is_exhausted) {
        (void)call_free(call);
        return false;
    }
    *copy = *r->drafts;
    copy->at = at;
    (void)call_free(r->call);
    r->call = handler_call(&r->request, call, CALL_WAIT_MS, r->answer);
    r->drafts = copy;
    if (r->call == nullptr || r->call->arena.is_exhausted) {
        return false;
    }
    if (r->call->result.outcome != OUTCOME_DONE) {
        handler_answer_refusal(r->answer, r->call);
    }
    return r->call->result.outcome == OUTCOME_DONE;
}

static bool encode(
    const struct single_reservation *r, struct arena *arena, struct added_reservation *ret)
{
    ret->subnet_id = ip4_is_any(r->value.address) ? r->subnet.network.value : 0;
    return reservation_encode(&r->value, arena, &ret->encoded) == 0;
}

static bool begin_draft(const struct change_set *set, unsigned i, struct draft *d)
{
    const struct reservation_change *c = &set->changes[i];

    *d = (struct draft){ .asked = *c, .origin = i, .change.id = c->name.id };
    d->asked.note = nullptr;
    d->is_new = c->name.id == 0 && ip4_is_any(c->name.address) && c->name.v6.length == 0;
    d->change.id = d->is_new ? reservation_new_id() : d->change.id;
    if (c->value == nullptr) {
        return true;
    }
    d->has_several_macs = c->value->value.n_other_macs > 0;
    d->needs_network = c->value->is_ipv6_alone && c->value->value.network.n == 0;
    return encode(c->value, set->arena, &d->change.value);
}

/* Returns whether @d is about a reservation that only the settings can have. */
static bool is_written(const struct draft *d)
{
    return !d->is_new && d->change.expected_version == 0;
}

/* A program that passes ?edit-settings with several MAC addresses may write them into its file too,
 * which a row would conflict with. */
static bool needs_settings(const struct run *r, const struct draft *d)
{
    return d->has_several_macs && !d->had_several_macs && r->set->is_single &&
           r->set->may_edit_file && role_permits(r->request.role, ROLE_ADMIN);
}

static void check_draft(const struct run *r, struct draft *d)
{
    const uint64_t version = d->is_new ? CHANGE_NO_VERSION : d->change.expected_version;

    d->asked.new_id = d->change.id;
    d->change.is_in_settings = is_written(d) || needs_settings(r, d);
    if (d->asked.outcome != OUTCOME_DONE) {
        /* the lookup has refused it */
    } else if (d->change.value.encoded.n > RESERVATION_ENCODED_MAX) {
        draft_refuse(d, OUTCOME_INVALID, "the reservation and its options are too long");
    } else if (r->set->skips_done && (d->is_skipped || (d->is_new && d->asked.value == nullptr))) {
        d->is_skipped = true;
    } else if (!is_written(d) && d->asked.version != 0 && d->asked.version != version) {
        draft_refuse(d, OUTCOME_STALE, is_stale);
    }
}

static bool look_up(struct run *r)
{
    const struct change_set *set = r->set;
    unsigned n = 0;

    for (unsigned i = 0; i < set->n; i++) {
        n += set->changes[i].outcome == OUTCOME_DONE;
    }
    if (n > CHANGE_SET_MAX) {
        http_problemf(
            r->answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "one change takes %d reservations; make several smaller ones",
            CHANGE_SET_MAX);
        return false;
    }

    struct drafts first = { .at = calloc(n + 1, sizeof *first.at) };
    bool is_good = first.at != nullptr;

    for (unsigned i = 0; is_good && i < set->n; i++) {
        is_good =
            set->changes[i].outcome != OUTCOME_DONE || begin_draft(set, i, &first.at[first.n++]);
    }
    r->drafts = &first;
    /* As a proposal, it needs the quorum: else "unchanged" might be out of date. */
    is_good = is_good &&
              call_with_drafts(
                  r, set->is_dry_run ? CALL_READ : CALL_PROPOSE, &change_look_up_task, nullptr);
    r->drafts = is_good ? r->drafts : nullptr;
    free(first.at);
    for (unsigned i = 0; is_good && i < r->drafts->n; i++) {
        struct draft *d = &r->drafts->at[i];

        d->replaced.encoded = arena_copy(set->arena, d->replaced.encoded); /* outlasts the call */
        check_draft(r, d);
    }
    return is_good;
}

/* Gives the changes their results. Returns whether none is refused. */
static bool report(const struct run *r)
{
    struct change_set *set = r->set;

    set->n_refused = 0;
    FOREACH(d, r->drafts->at, r->drafts->n) {
        struct reservation_change *c = &set->changes[d->origin];

        *c = d->asked;
        c->detail = c->detail == nullptr ? nullptr : bulk_sentence(set->arena, "%s", c->detail);
        c->note = c->note == nullptr ? nullptr : bulk_sentence(set->arena, "%s", c->note);
        if (c->value != nullptr && c->value->note != nullptr) {
            c->note = c->note == nullptr
                          ? c->value->note
                          : bulk_sentence(set->arena, "%s; also, %s", c->value->note, c->note);
        }
        set->n_refused += c->outcome != OUTCOME_DONE;
    }
    return set->n_refused == 0;
}

/* --- the settings --- */

/* The file of the first start does not count once the settings have been edited, because the set-up
 * writes one for everybody. */
json_t *change_set_read_settings(const struct http_request *request, struct http_answer *answer)
{
    return handler_find_row(
        request,
        answer,
        "SELECT version, applied_index, applied_at, source, (SELECT file FROM settings WHERE file "
        "IS NOT NULL AND (in_force OR version > 1) ORDER BY version DESC LIMIT 1) AS file "
        "FROM settings WHERE in_force",
        "there are no settings yet");
}

static bool is_edit(const struct draft *d)
{
    return d->change.is_in_settings && !d->is_skipped;
}

static unsigned count_edits(const struct run *r)
{
    unsigned n = 0;

    for (unsigned i = 0; i < r->drafts->n; i++) {
        n += is_edit(&r->drafts->at[i]);
    }
    return n;
}

static bool edits_settings(const struct run *r)
{
    return r->set->settings.n > 0 || count_edits(r) > 0;
}

uint64_t change_set_memory(void)
{
    return memory_size() - (memory_size() / 2 < MEMORY_SPARED ? memory_size() / 2 : MEMORY_SPARED);
}

unsigned change_set_rows_max(void)
{
    const uint64_t n = change_set_memory() / MEMORY_PER_ROW;

    return n < CHANGE_SET_MAX ? (unsigned)n : CHANGE_SET_MAX;
}

static bool open_settings(struct run *r)
{
    if (count_edits(r) > change_set_memory() / MEMORY_PER_EDIT) {
        http_problem(
            r->answer,
            MHD_HTTP_CONTENT_TOO_LARGE,
            "this node has too little memory for so many changes in the settings; make fewer at a "
            "time",
            nullptr);
        return false;
    }
    r->current = change_set_read_settings(&r->request, r->answer);
    if (r->current == nullptr) {
        return false;
    }
    r->drafts->settings_version = (uint64_t)member_number(r->current, "version");
    r->request.body = r->set->settings.n > 0 ? r->set->settings
                                             : bytes_of_text(member_text(r->current, "source"));

    struct settings_file *file = settings_read(&r->request, r->answer);

    return file != nullptr &&
           written_reservations_new(&r->written, file, r->request.body, &r->drafts->prefixes) == 0;
}

/* Finds the value that @d has in the settings now. */
static bool find_former(const struct run *r, struct draft *d)
{
    const uint64_t version = (uint64_t)member_number(r->current, "applied_index");
    struct changed_reservation *c = &d->change;
    struct single_reservation former;

    if (!written_reservations_find(r->written, c->id, &former)) {
        draft_refuse(d, OUTCOME_UNKNOWN, "there is no such reservation");
    } else if (d->asked.version != 0 && d->asked.version != version) {
        draft_refuse(d, OUTCOME_STALE, is_stale);
    } else if (encode(&former, r->set->arena, &c->former)) {
        d->is_skipped = bytes_equal(c->former.encoded, c->value.encoded) &&
                        c->former.subnet_id == c->value.subnet_id;
    } else {
        return false;
    }
    return true;
}

static bool note_edit(const struct run *r, struct draft *d)
{
    struct arena *arena = r->set->arena;
    uint64_t id = 0;

    if (d->asked.value == nullptr) {
        return written_reservations_change(r->written, d->change.id, nullptr, &id) == 0;
    }

    struct single_reservation value = *d->asked.value;

    /* The copy outlasts the call that has the drafts now. */
    return reservation_decode(arena_copy(arena, d->change.value.encoded), arena, &value.value) ==
               0 &&
           written_reservations_change(r->written, d->change.id, &value, &d->asked.new_id) == 0 &&
           encode(&value, arena, &d->tried);
}

static bool may_edit_settings(struct run *r)
{
    const char *file = json_string_value(json_object_get(r->current, "file"));
    const bool is_in_file = file != nullptr && !r->set->may_edit_file;
    const char *what = "this is defined in";

    if (!is_in_file && role_permits(r->request.role, ROLE_ADMIN)) {
        r->request.needed = ROLE_ADMIN;
        return true;
    }
    FOREACH(d, r->drafts->at, r->drafts->n) {
        what = is_edit(d) && !is_written(d)
                   ? "until the upgrade is finished, several MAC addresses can only be in"
                   : what;
    }

    const char *why =
        is_in_file
            ? bulk_sentence(
                  r->set->arena,
                  "%s the settings, which are kept in a file (%s); change it there, or add "
                  "--edit-settings, and the file will lack the change",
                  what,
                  file)
            : bulk_sentence(
                  r->set->arena, "%s the settings, and changing them needs the role admin", what);

    for (unsigned i = 0; r->set->is_edit_optional && i < r->drafts->n; i++) {
        if (is_edit(&r->drafts->at[i])) {
            draft_refuse(&r->drafts->at[i], OUTCOME_CONFLICT, why);
        }
    }
    if (!r->set->is_edit_optional && why != nullptr) {
        http_problem(
            r->answer,
            is_in_file ? MHD_HTTP_CONFLICT : MHD_HTTP_FORBIDDEN,
            why,
            is_in_file ? JSON_OBJ(
                             J_TEXT("outcome", "conflict"),
                             J_BOOL("majority", true),
                             J_TEXT("settings_file", file))
                       : nullptr);
    }
    return r->set->is_edit_optional;
}

static bool note_edits(struct run *r)
{
    struct draft *const end = r->drafts->at + r->drafts->n;
    bool is_good = true;

    for (struct draft *d = r->drafts->at; is_good && d < end; d++) {
        is_good = !is_edit(d) || !is_written(d) || find_former(r, d);
    }
    is_good = is_good && (!edits_settings(r) || may_edit_settings(r));
    for (struct draft *d = r->drafts->at; is_good && d < end; d++) {
        is_good = !is_edit(d) || note_edit(r, d);
    }
    return is_good;
}

static bool make_settings(struct run *r)
{
    struct config_problems *problems = calloc(1, sizeof *problems);
    const int rv = problems == nullptr
                       ? ERR_NOMEM
                       : written_reservations_edit(r->written, problems, &r->text, &r->file);

    if (rv == WRITTEN_INVALID) {
        refuse(r->answer, OUTCOME_INVALID, problems->list[0].text, 0);
    } else if (rv == WRITTEN_SHARED) {
        refuse(
            r->answer,
            OUTCOME_CONFLICT,
            "a YAML anchor shares this part of the settings with another; nothing is changed. Make "
            "the change in the text of the settings",
            0);
    } else if (rv == WRITTEN_UNEDITABLE) {
        refuse(
            r->answer,
            OUTCOME_CONFLICT,
            "the text of the settings cannot be edited automatically; nothing is changed. Make the "
            "change in the settings",
            0);
    }
    free(problems);
    if (rv == 0) {
        r->request.body = bytes_of_text(r->text);
    }
    return rv == 0 && settings_level_allows(&r->request, r->answer, r->file);
}

static const char *comment_of(const struct run *r)
{
    const unsigned n = count_edits(r);
    const struct draft *d = r->drafts->at;
    char client[CHANGE_CLIENT_MAX];
    struct reservation value;

    if (r->set->comment != nullptr || n == 0) {
        return r->set->comment;
    }
    while (!is_edit(d)) {
        d++;
    }

    const struct bytes before = d->change.former.encoded, after = d->change.value.encoded;

    if (n > 1 || reservation_decode(after.n > 0 ? after : before, r->set->arena, &value) != 0) {
        return bulk_sentence(r->set->arena, "changed %u reservations", n);
    }

    const char *verb = before.n == 0 ? "added" : after.n == 0 ? "removed" : "changed";

    if (value.comment.n > 0 &&
        value.comment.n <= COMMENT_MAX - sizeof "removed the reservation for ") {
        return bulk_sentence(
            r->set->arena, "%s the reservation for %.*s", verb, BYTES_ARG(value.comment));
    }
    return bulk_sentence(
        r->set->arena, "%s the reservation for %s", verb, change_describe_client(&value, client));
}

/* --- the result --- */

/* Returns the step that takes back what the applied draft @d has done to a row; or nullptr. */
static json_t *undo_step_of(const struct draft *d, struct arena *scratch)
{
    const bool is_row = !d->change.is_in_settings && d->change.value.encoded.n > 0;
    struct single_reservation before = { .subnet = d->replaced.subnet,
                                         .is_ipv6_alone = d->replaced.is_ipv6_alone };
    json_t *json = nullptr;

    if (d->replaced.encoded.n > 0) {
        arena_reset(scratch);
        if (reservation_decode(d->replaced.encoded, scratch, &before.value) == 0) {
            json = reservation_to_json(&before);
        }
        if (json == nullptr) {
            return nullptr;
        }
    }
    return JSON_OBJ(
        J_VALUE("reservation", reservation_id_json(d->change.id)),
        J_VALUE_IF("version", is_row ? json_integer((json_int_t)d->asked.index) : nullptr),
        J_VALUE_IF("before", json));
}

/* Returns the steps that take back the applied set, or nullptr when out of memory. What it has
 * changed in the settings comes back with their former text. */
static json_t *undo_of(const struct run *r)
{
    json_t *steps =
        r->file == nullptr ? json_array() : undo_of_settings(r->drafts->settings_version + 1);
    struct arena scratch;

    arena_init(&scratch);
    FOREACH(d, r->drafts->at, r->drafts->n) {
        const bool changes_row = !d->change.is_in_settings || d->replaced.encoded.n > 0;

        if (steps != nullptr && d->asked.index != 0 && changes_row &&
            json_array_append_new(steps, undo_step_of(d, &scratch)) != 0) {
            json_decref(steps);
            steps = nullptr;
        }
    }
    arena_deinit(&scratch);
    return steps;
}

/* Puts the first warning of the changes before the `note` of @result, and counts the others. */
static void add_notes(const struct run *r, json_t *result)
{
    const char *first = nullptr, *of_file = member_text(result, "note");
    char more[48] = "";
    unsigned n_others = 0;

    FOREACH(d, r->drafts->at, r->drafts->n) {
        const char *note = r->set->changes[d->origin].note;

        first = first != nullptr ? first : note;
        n_others += note != nullptr && strcmp(note, first) != 0;
    }
    if (n_others > 0) {
        (void)snprintf(more, sizeof more, "; other reservations with a warning: %u", n_others);
    }
    if (first != nullptr) {
        (void)json_object_set_new(
            result,
            "note",
            json_sprintf("%s%s%s%s", first, more, of_file[0] == '\0' ? "" : "; also, ", of_file));
    }
}

/* Returns the response to the change, which @call has made; or for nullptr, which nothing
 * needed. */
static json_t *result_of(const struct run *r, const struct call *call)
{
    const struct call none = { .result = r->drafts->last_put, .is_unchanged = true };
    const char *file = r->set->settings.n > 0
                           ? nullptr /* as after any edit of the whole text */
                           : json_string_value(json_object_get(r->current, "file"));
    json_t *index = json_object_get(r->current, "applied_index");
    const struct call *last = call != nullptr ? call : &none;
    json_t *result = change_done_json(last, last->result.index);
    json_t *more = nullptr;

    if (r->file != nullptr) {
        more = JSON_OBJ(
            J_INT("settings_version", (json_int_t)r->drafts->settings_version + 1),
            J_TEXT_IF("settings_file", file),
            J_VALUE_IF(
                "note",
                file == nullptr
                    ? nullptr
                    : json_sprintf("the file of the settings (%s) lacks this change", file)));
    } else if (call == nullptr) {
        more = JSON_OBJ(
            J_VALUE_IF("version", json_incref(index)),
            J_VALUE_IF("index", json_incref(index)),
            J_VALUE_IF("applied_at", json_incref(json_object_get(r->current, "applied_at"))));
    }
    (void)json_object_update_new(result, more);
    if (r->set->is_applied && last->result.change == 0) {
        undo_add_steps(result, undo_of(r));
    }
    if (r->drafts->n == 1 && r->set->settings.n == 0) {
        (void)json_object_set_new(result, "id", reservation_id_json(r->drafts->at->asked.new_id));
    }
    add_notes(r, result);
    return result;
}

static json_t *conclude(struct run *r, const struct call *call)
{
    const enum outcome outcome = call->result.outcome;

    if (outcome == OUTCOME_DONE) {
        FOREACH(d, r->drafts->at, r->drafts->n) {
            d->asked.index = d->is_skipped ? 0 : call->result.index;
        }
        r->set->is_applied |= call->kind != CALL_READ;
        (void)report(r);
        return result_of(r, call);
    }
    if (outcome != OUTCOME_CONFLICT && outcome != OUTCOME_INVALID) {
        handler_answer_refusal(r->answer, call);
        return nullptr;
    }
    /* The state has changed since the trial. Another one finds what is in the way now. */
    if (r->file == nullptr && !call_with_drafts(r, CALL_READ, &change_trial_task, nullptr)) {
        return nullptr;
    }
    if (report(r)) {
        refuse(r->answer, OUTCOME_CONFLICT, "the state has changed meanwhile; try again", 0);
        return nullptr;
    }
    return json_object();
}

/* --- the whole run --- */

static json_t *propose(struct run *r)
{
    struct put_settings_command settings = { .version = r->drafts->settings_version + 1 };
    char author[HTTP_AUTHOR_MAX];
    struct call *call = call_new(CALL_PROPOSE);
    json_t *result = nullptr;

    if (r->file != nullptr) {
        const char *comment = comment_of(r);

        settings.document = r->file->encoded;
        settings.source = r->request.body;
        settings.file = r->set->settings_file;
        settings.undone_since = r->set->undone_since;
        settings.comment = bytes_of_text(comment == nullptr ? "" : comment);
    }

    const int rv = call == nullptr ? ERR_NOMEM
                                   : change_command_make(
                                         call,
                                         r->set,
                                         r->drafts,
                                         r->file == nullptr ? nullptr : &settings,
                                         bytes_of_text(http_author(&r->request, author)));

    if (!report(r)) {
        result = json_object();
    } else if (rv == PACKED_TOO_LARGE) {
        refuse(
            r->answer,
            OUTCOME_LIMITED,
            "one change takes 1 MiB after compression; make several smaller ones",
            0);
    } else if (rv == 0 && !r->set->arena->is_exhausted) {
        call = handler_call(&r->request, call, CALL_WAIT_MS, r->answer);
        result = call == nullptr ? nullptr : conclude(r, call);
    }
    (void)call_free(call);
    return result;
}

/* Replaces the refusal of a harmful set by any that a yes would only lead to, such as that of a
 * role which is limited to other networks. */
static void prefer_other_refusal(struct run *r)
{
    const bool is_dry_run = r->set->is_dry_run;

    r->set->is_dry_run = true;
    json_decref(propose(r));
    r->set->is_dry_run = is_dry_run;
}

static json_t *judge_and_propose(struct run *r)
{
    const uint64_t version = r->set->settings_version;
    struct network_map *rest = nullptr;
    unsigned n_skipped = 0;

    if (edits_settings(r) && !open_settings(r)) {
        return nullptr;
    }
    if (version != 0 && version != r->drafts->settings_version) {
        refuse(r->answer, OUTCOME_STALE, "the settings have changed meanwhile; start again", 0);
        return nullptr;
    }
    if (!note_edits(r) ||
        (edits_settings(r) && written_reservations_rest(r->written, &rest) != 0) ||
        !call_with_drafts(r, CALL_READ, &change_trial_task, rest)) {
        return nullptr;
    }
    if (!report(r)) {
        return json_object();
    }
    if (edits_settings(r) && !make_settings(r)) {
        return nullptr;
    }

    const struct bytes document = r->file == nullptr ? (struct bytes){} : r->file->encoded;

    if (!change_review_allows(&r->request, r->answer, r->set, r->drafts, document)) {
        prefer_other_refusal(r);
        return nullptr;
    }
    if (r->file != nullptr) {
        r->set->document =
            r->set->is_dry_run ? arena_copy(r->set->arena, document) : r->set->document;
        return propose(r);
    }
    for (unsigned i = 0; i < r->drafts->n; i++) {
        n_skipped += r->drafts->at[i].is_skipped;
    }
    return n_skipped == r->drafts->n ? result_of(r, nullptr) : propose(r);
}

json_t *change_set_run(
    const struct http_request *request, struct http_answer *answer, struct change_set *set)
{
    struct run r = { .request = *request, .answer = answer, .set = set };
    json_t *result = nullptr;

    if (!look_up(&r)) {
        /* the error is in @answer */
    } else if (edits_settings(&r)) {
        (void)pthread_mutex_lock(&one_edit_at_a_time);
        result = judge_and_propose(&r);
        (void)pthread_mutex_unlock(&one_edit_at_a_time);
    } else {
        result = judge_and_propose(&r);
    }
    (void)settings_file_free(r.file);
    free(r.text);
    (void)written_reservations_free(r.written);
    json_decref(r.current);
    (void)call_free(r.call);
    return result;
}

json_t *change_set_run_whole(
    const struct http_request *request, struct http_answer *answer, struct change_set *set)
{
    json_t *result = handler_read_flag(request, answer, "edit-settings", &set->may_edit_file)
                         ? change_set_run(request, answer, set)
                         : nullptr;

    for (unsigned i = 0; result != nullptr && i < set->n; i++) {
        const struct reservation_change *c = &set->changes[i];

        if (c->outcome != OUTCOME_DONE) {
            refuse(answer, c->outcome, c->detail, c->obstacle);
            json_decref(result);
            result = nullptr;
        }
    }
    return result;
}

void change_set_answer(struct http_answer *answer, json_t *result_take)
{
    if (result_take != nullptr) {
        answer->etag = (uint64_t)member_number(result_take, "version");
        http_answer_json(answer, MHD_HTTP_OK, result_take);
    }
}
