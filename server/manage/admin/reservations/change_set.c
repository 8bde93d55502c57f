#include "server/manage/admin/reservations/change_set.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "proto/level.h"
#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/settings_body.h"
#include "server/manage/admin/reservations/change_calls.h"
#include "server/manage/admin/reservations/reservation_task.h"
#include "server/manage/admin/reservations/written_reservations.h"
#include "server/services/json/member.h"
#include "storage/settings/packed.h"

/*
 * All changes are tried as changes of rows, against settings that lack the reservations to be
 * changed. So both owners have the same rules and messages. Only then is the text edited.
 *
 * Each step returns false with the answer filled in, or when out of memory.
 */
struct run {
    struct http_request request; /* its body is the text of the settings, if that is needed */
    struct http_answer *answer;
    struct change_set *set;
    struct call *lookup;
    struct drafts *drafts; /* of the lookup; one for each change */
    struct draft **by_id;

    json_t *current; /* from change_set_read_settings(), or NULL */
    struct written_reservations *written;
    bool edits_text;
    char *text;                 /* if it has been edited */
    struct settings_file *file; /* the new settings */
};

/* Of two edits of the same version, one would be refused. */
static pthread_mutex_t one_edit_at_a_time = PTHREAD_MUTEX_INITIALIZER;

static void refuse(
    struct http_answer *answer, enum outcome outcome, const char *why, uint64_t obstacle)
{
    struct call call = { .has_majority = true, .obstacle = obstacle };

    (void)reservation_refuse(&call, outcome, why);
    handler_answer_refusal(answer, &call);
}

static void refuse_draft(struct draft *d, enum outcome outcome, const char *why)
{
    d->outcome = outcome;
    d->detail = why;
    d->is_skipped = true;
}

static const char is_stale[] = "somebody else has changed it; look at it and try again";
static const char is_too_long[] = "the reservation and its options are too long";

/* --- the drafts --- */

static bool encode(
    const struct single_reservation *r, struct arena *arena, struct added_reservation *ret)
{
    ret->subnet_id = ip4_is_any(r->value.address) ? r->subnet.network.value : 0;
    return reservation_encode(&r->value, arena, &ret->encoded) == 0;
}

static int compare_ids(const void *one, const void *other)
{
    const uint64_t a = (*(struct draft *const *)one)->change.id;
    const uint64_t b = (*(struct draft *const *)other)->change.id;

    return (a > b) - (a < b);
}

static const char *name_of(const struct run *r, const struct draft *d)
{
    const unsigned line = r->set->changes[d - r->drafts->at].line;

    return line == 0 ? "another change" : bulk_sentence(r->set->arena, "line %u", line);
}

static void check_rows(struct run *r)
{
    for (unsigned i = 0; i < r->set->n; i++) {
        const struct reservation_change *c = &r->set->changes[i];
        struct draft *d = &r->drafts->at[i];

        r->by_id[i] = d;
        d->is_skipped = d->is_skipped || d->outcome != OUTCOME_DONE;
        d->change.is_in_settings =
            c->id != 0 ? d->change.expected_version == 0 : c->value->value.n_other_macs > 0;
        if (d->change.value.encoded.n > RESERVATION_ENCODED_MAX) {
            refuse_draft(d, OUTCOME_INVALID, is_too_long);
        } else if (
            !d->change.is_in_settings && c->version != 0 &&
            c->version != d->change.expected_version) {
            refuse_draft(d, OUTCOME_STALE, is_stale);
        }
    }
    qsort((void *)r->by_id, r->set->n, sizeof *r->by_id, compare_ids);
    for (unsigned i = 1; i < r->set->n; i++) {
        struct draft *a = r->by_id[i - 1], *b = r->by_id[i];

        if (a->change.id == b->change.id) {
            refuse_draft(
                a < b ? b : a,
                OUTCOME_CONFLICT,
                bulk_sentence(
                    r->set->arena, "%s is about the same reservation", name_of(r, a < b ? a : b)));
        }
    }
}

static bool look_up(struct run *r)
{
    const struct change_set *set = r->set;
    const struct drafts drafts = { .at = arena_array(set->arena, set->n + 1, sizeof *drafts.at),
                                   .n = set->n };
    bool is_good = drafts.at != NULL;

    for (unsigned i = 0; is_good && i < set->n; i++) {
        const struct reservation_change *c = &set->changes[i];
        struct draft *d = &drafts.at[i];

        d->change.id = c->id != 0 ? c->id : reservation_new_id();
        if (c->value != NULL) {
            d->needs_network = c->value->is_ipv6_alone && c->value->value.network.n == 0;
            is_good = encode(c->value, set->arena, &d->change.value);
        }
    }
    r->by_id = (struct draft **)arena_array(set->arena, set->n + 1, sizeof *r->by_id);
    r->lookup =
        is_good && r->by_id != NULL ? change_call_look_up(&r->request, r->answer, &drafts) : NULL;
    if (r->lookup != NULL) {
        r->drafts = r->lookup->input;
        check_rows(r);
    }
    return r->lookup != NULL;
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

static bool needs_settings(const struct run *r)
{
    bool needs = r->set->settings.n > 0;

    for (unsigned i = 0; i < r->set->n; i++) {
        needs = needs || r->drafts->at[i].change.is_in_settings;
    }
    return needs;
}

static bool open_settings(struct run *r)
{
    r->current = change_set_read_settings(&r->request, r->answer);
    if (r->current == NULL) {
        return false;
    }
    r->drafts->settings_version = (uint64_t)member_number(r->current, "version");
    r->request.body = r->set->settings.n > 0 ? r->set->settings
                                             : bytes_of_text(member_text(r->current, "source"));

    struct settings_file *file = settings_read(&r->request, r->answer);

    return file != NULL &&
           written_reservations_new(&r->written, file, r->request.body, &r->drafts->prefixes) == 0;
}

/* Finds the former value of change @i, which is of the settings, and notes the edit. */
static bool note_edit(struct run *r, unsigned i)
{
    struct reservation_change *c = &r->set->changes[i];
    struct draft *d = &r->drafts->at[i];
    struct arena *arena = r->set->arena;
    struct single_reservation former;

    if (c->id != 0 && !written_reservations_find(r->written, c->id, &former)) {
        refuse_draft(d, OUTCOME_UNKNOWN, "there is no such reservation");
        return true;
    }
    if (c->version != 0 && c->version != (uint64_t)member_number(r->current, "applied_index")) {
        refuse_draft(d, OUTCOME_STALE, is_stale);
        return true;
    }
    if (c->id != 0 && !encode(&former, arena, &d->change.former)) {
        return false;
    }
    d->is_skipped = bytes_equal(d->change.former.encoded, d->change.value.encoded) &&
                    d->change.former.subnet_id == d->change.value.subnet_id;
    if (d->is_skipped) {
        return true;
    }
    r->edits_text = true;
    if (c->value == NULL) {
        return written_reservations_change(r->written, c->id, NULL, &c->new_id) == 0;
    }

    struct single_reservation value = *c->value;

    return reservation_decode(d->change.value.encoded, arena, &value.value) == 0 &&
           written_reservations_change(r->written, c->id, &value, &c->new_id) == 0 &&
           encode(&value, arena, &d->tried);
}

static bool may_edit_settings(struct run *r)
{
    const char *file = json_string_value(json_object_get(r->current, "file"));

    if (file != NULL && !r->set->may_edit_file) {
        http_problem(
            r->answer,
            MHD_HTTP_CONFLICT,
            bulk_sentence(
                r->set->arena,
                "this is defined in the settings, which are kept in a file (%s); change it there, "
                "or add --edit-settings, and the file will lack the change",
                file),
            json_pack(
                "{s:s, s:b, s:s}", "outcome", "conflict", "majority", true, "settings_file", file));
        return false;
    }
    if (!role_permits(r->request.role, ROLE_ADMIN)) {
        http_problem(
            r->answer,
            MHD_HTTP_FORBIDDEN,
            "this is defined in the settings, and changing them needs the role admin",
            NULL);
        return false;
    }
    r->request.needed = ROLE_ADMIN;
    return true;
}

static bool note_edits(struct run *r)
{
    bool is_good = true;

    for (unsigned i = 0; is_good && i < r->set->n; i++) {
        if (r->drafts->at[i].change.is_in_settings && !r->drafts->at[i].is_skipped) {
            is_good = note_edit(r, i);
        }
    }
    r->set->edits_settings = r->edits_text || r->set->settings.n > 0;
    return is_good && (!r->set->edits_settings || may_edit_settings(r));
}

static bool make_settings(struct run *r)
{
    struct config_problems *problems = calloc(1, sizeof *problems);
    const int rv = problems == NULL
                       ? ERR_NOMEM
                       : written_reservations_edit(r->written, problems, &r->text, &r->file);

    if (rv == WRITTEN_INVALID) {
        refuse(r->answer, OUTCOME_INVALID, problems->list[0].text, 0);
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

/* --- the trial --- */

/* Takes the verdict of @tried for @d. A row of the same set is named by its line. */
static void take_verdict(const struct run *r, struct draft *d, const struct draft *tried)
{
    const struct draft key = { .change.id = tried->obstacle }, *wanted = &key;
    struct draft *const *rival = (struct draft *const *)bsearch(
        (const void *)&wanted, (const void *)r->by_id, r->set->n, sizeof *r->by_id, compare_ids);

    if (rival == NULL || (*rival)->is_skipped) {
        d->obstacle = tried->obstacle;
        d->detail = bulk_sentence(r->set->arena, "%s", tried->detail);
    } else {
        d->detail = bulk_sentence(
            r->set->arena,
            tried->fault == RESERVATION_ADDRESS_RESERVED ? "%s reserves the same address already"
                                                         : "%s is for the same client",
            name_of(r, *rival));
    }
    d->outcome = tried->outcome;
}

static bool try_all(struct run *r)
{
    struct change_set *set = r->set;
    struct network_map *rest = NULL;

    if (set->edits_settings && written_reservations_rest(r->written, &rest) != 0) {
        return false;
    }

    struct call *call = change_call_try(&r->request, r->answer, r->drafts, rest);
    const struct drafts *tried = call == NULL ? NULL : call->input;

    for (unsigned i = 0; tried != NULL && i < set->n; i++) {
        struct reservation_change *c = &set->changes[i];
        struct draft *d = &r->drafts->at[i];

        if (!d->is_skipped && tried->at[i].outcome != OUTCOME_DONE) {
            take_verdict(r, d, &tried->at[i]);
        }
        c->outcome = d->outcome;
        c->detail = d->detail;
        c->obstacle = d->obstacle;
        c->is_in_settings = d->change.is_in_settings;
        c->is_unchanged = d->is_skipped && d->outcome == OUTCOME_DONE;
        c->new_id = c->new_id != 0 ? c->new_id : d->change.id;
        set->n_refused += d->outcome != OUTCOME_DONE;
    }
    (void)call_free(call);
    return tried != NULL && !set->arena->is_exhausted;
}

/* --- the command --- */

/* Lists the changes of rows, and if @has_edits those of the settings. Counts the additions. */
static struct bytes list_changes(const struct run *r, bool has_edits, uint32_t *ret_n_added)
{
    size_t size = 1;

    for (const struct draft *d = r->drafts->at; d < r->drafts->at + r->set->n; d++) {
        size +=
            CHANGED_RESERVATION_OVERHEAD + d->change.value.encoded.n + d->change.former.encoded.n;
    }

    uint8_t *buffer = arena_alloc(r->set->arena, size);
    struct writer out = writer_of(buffer, buffer == NULL ? 0 : size);

    *ret_n_added = 0;
    for (unsigned i = 0; i < r->set->n; i++) {
        struct changed_reservation change = r->drafts->at[i].change;

        change.id = r->set->changes[i].new_id;
        if (!r->drafts->at[i].is_skipped && change.former.encoded.n <= RESERVATION_ENCODED_MAX &&
            (has_edits || !change.is_in_settings)) {
            changed_reservation_write(&out, &change);
            *ret_n_added += r->set->changes[i].id == 0;
        }
    }
    return writer_done(&out);
}

static const char *comment_of(const struct run *r)
{
    const struct draft *last = NULL;
    char client[CHANGE_CLIENT_MAX];
    struct reservation value;
    unsigned n = 0;

    for (const struct draft *d = r->drafts->at; d < r->drafts->at + r->set->n; d++) {
        if (d->change.is_in_settings && !d->is_skipped) {
            last = d;
            n++;
        }
    }
    if (r->set->comment != NULL || n == 0) {
        return r->set->comment != NULL ? r->set->comment : "";
    }

    const struct bytes before = last->change.former.encoded, after = last->change.value.encoded;

    if (n > 1 || reservation_decode(after.n > 0 ? after : before, r->set->arena, &value) != 0) {
        return bulk_sentence(r->set->arena, "changed %u reservations", n);
    }
    return bulk_sentence(
        r->set->arena,
        "%s the reservation for %s",
        before.n == 0  ? "added"
        : after.n == 0 ? "removed"
                       : "changed",
        change_describe_client(&value, client));
}

/* Returns 0, ERR_NOMEM or PACKED_TOO_LARGE. */
static int make_command(const struct run *r, bool has_edits, struct command *c)
{
    const struct bytes changes = list_changes(r, has_edits, &c->n_imported);
    struct put_settings_command *p = &c->put_settings;
    char author[HTTP_AUTHOR_MAX];
    uint8_t *packed = NULL;

    c->n_imported = r->set->is_import ? c->n_imported : 0;
    c->import_file = r->set->import_file;
    if (r->file == NULL) {
        c->kind = COMMAND_PUT_RESERVATIONS;
        c->put_reservations = (struct put_reservations_command){ .changes = changes };
        return changes.n > PUT_SETTINGS_MAX ? PACKED_TOO_LARGE : 0;
    }
    c->kind = COMMAND_PUT_SETTINGS;
    *p = (struct put_settings_command){
        .version = r->drafts->settings_version + 1,
        .document = r->file->encoded,
        .source = r->request.body,
        .comment = bytes_of_text(comment_of(r)),
        .author = arena_copy(r->set->arena, bytes_of_text(http_author(&r->request, author))),
        .changes = changes,
    };

    const int rv = packed_make(p, &packed);

    p->packed = arena_copy(r->set->arena, p->packed);
    free(packed);
    return rv;
}

static json_t *result_of(const struct run *r, const struct call *call)
{
    json_t *result = change_done_json(call, call->result.index);
    const char *file = json_string_value(json_object_get(r->current, "file"));

    if (r->set->edits_settings) {
        (void)json_object_update_new(
            result,
            json_pack(
                "{s:I, s:s*, s:o*}",
                "settings_version",
                (json_int_t)call->command.put_settings.version,
                "settings_file",
                file,
                "note",
                file == NULL
                    ? NULL
                    : json_sprintf("the file of the settings (%s) lacks this change", file)));
    }
    return result;
}

/* The versions of the settings keep each former value too, so the edits are listed for the audit
 * log only where that is possible. */
static json_t *propose(struct run *r)
{
    const struct change_set *set = r->set;
    struct command command = { .origin = 0 };
    int rv = make_command(r, r->drafts->level >= LEVEL_OF_CHANGE_SETS, &command);

    rv = rv == PACKED_TOO_LARGE ? make_command(r, false, &command) : rv;
    if (rv == PACKED_TOO_LARGE) {
        refuse(r->answer, OUTCOME_LIMITED, "one change takes 1 MiB; make several smaller ones", 0);
    }
    if (rv != 0 || set->arena->is_exhausted) {
        return NULL;
    }
    if (set->is_dry_run) {
        return json_object();
    }
    if (!set->edits_settings && command.put_reservations.changes.n == 0) {
        return json_pack(
            "{s:O*, s:O*, s:O*, s:[], s:b}",
            "version",
            json_object_get(r->current, "applied_index"),
            "index",
            json_object_get(r->current, "applied_index"),
            "applied_at",
            json_object_get(r->current, "applied_at"),
            "lagging",
            "unchanged",
            true);
    }

    struct call *call =
        change_call_propose(&r->request, r->answer, &command, set->settings_version);
    json_t *result = call == NULL ? NULL : result_of(r, call);

    (void)call_free(call);
    return result;
}

static json_t *judge_and_propose(struct run *r, bool has_settings)
{
    const struct change_set *set = r->set;

    if (has_settings && !open_settings(r)) {
        return NULL;
    }
    if (set->settings_version != 0 && set->settings_version != r->drafts->settings_version) {
        refuse(r->answer, OUTCOME_STALE, "the settings have changed meanwhile; start again", 0);
        return NULL;
    }
    if (!note_edits(r) || !try_all(r)) {
        return NULL;
    }
    if (set->n_refused > 0) {
        return json_object();
    }
    return !set->edits_settings || make_settings(r) ? propose(r) : NULL;
}

json_t *change_set_run(
    const struct http_request *request, struct http_answer *answer, struct change_set *set)
{
    struct run r = { .request = *request, .answer = answer, .set = set };
    json_t *result = NULL;

    set->n_refused = 0;
    for (unsigned i = 0; i < set->n; i++) {
        set->changes[i].new_id = 0;
    }
    if (set->n > CHANGE_SET_MAX) {
        http_problemf(
            answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "one change takes %d reservations; make several smaller ones",
            CHANGE_SET_MAX);
    } else if (!look_up(&r)) {
        /* the error is in @answer */
    } else if (needs_settings(&r)) {
        (void)pthread_mutex_lock(&one_edit_at_a_time);
        result = judge_and_propose(&r, true);
        (void)pthread_mutex_unlock(&one_edit_at_a_time);
    } else {
        result = judge_and_propose(&r, false);
    }
    (void)settings_file_free(r.file);
    free(r.text);
    (void)written_reservations_free(r.written);
    json_decref(r.current);
    (void)call_free(r.lookup);
    return result;
}

json_t *change_set_run_whole(
    const struct http_request *request, struct http_answer *answer, struct change_set *set)
{
    json_t *result = handler_read_flag(request, answer, "edit-settings", &set->may_edit_file)
                         ? change_set_run(request, answer, set)
                         : NULL;

    for (unsigned i = 0; result != NULL && i < set->n; i++) {
        const struct reservation_change *c = &set->changes[i];

        if (c->outcome != OUTCOME_DONE) {
            refuse(answer, c->outcome, c->detail, c->obstacle);
            json_decref(result);
            result = NULL;
        }
    }
    return result;
}

void change_set_answer(struct http_answer *answer, json_t *result_take)
{
    if (result_take != NULL) {
        answer->etag = (uint64_t)member_number(result_take, "version");
        http_answer_json(answer, MHD_HTTP_OK, result_take);
    }
}
