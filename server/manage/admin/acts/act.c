#include "server/manage/admin/acts/act.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/hash.h"
#include "server/manage/admin/acts/shown.h"
#include "server/manage/admin/common/parts.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

constexpr int SAMPLE_ROWS = 20;
constexpr int ALWAYS_WHOLE = 1000; /* removing so many rows at once delays no client for long */

static const char *copy_text(struct arena *arena, const char *text)
{
    return text == nullptr || text[0] == '\0'
               ? nullptr
               : (const char *)arena_copy(arena, bytes_of(text, strlen(text) + 1)).at;
}

void act_add(struct act *act, struct act_row row)
{
    struct act_texts *t = &row.shown;

    if (act->n >= act->max) {
        act->n++;
        return;
    }
    if (!ARRAY_RESERVE(act->rows, act->capacity, act->n + 1)) {
        act->arena.is_exhausted = true;
        return;
    }
    row.key = arena_copy(&act->arena, row.key);
    t->address = copy_text(&act->arena, t->address);
    t->client = copy_text(&act->arena, t->client);
    t->name = copy_text(&act->arena, t->name);
    t->network = copy_text(&act->arena, t->network);
    act->rows[act->n++] = row;
}

/* --- what it hits --- */

static int compare_rows(const void *a, const void *b)
{
    const struct act_row *one = a, *other = b;
    int order = other->is_in_settings - one->is_in_settings;

    order = order != 0 ? order : lease_address_compare(&one->address, &other->address);
    order = order != 0 ? order : (one->id > other->id) - (one->id < other->id);
    return order != 0 ? order : bytes_compare(one->key, other->key);
}

static uint64_t hash_of(const struct act_row *r)
{
    const struct bytes address = bytes_of_text(r->shown.address == nullptr ? "" : r->shown.address);

    return hash64(address, hash64(r->key, r->id ^ r->version << 32));
}

/* Returns a number that stands for the rows, and that JavaScript can hold. It is never 0. */
static uint64_t etag_of(const struct act *act)
{
    uint64_t sum = 0;

    FOREACH(r, act->rows, act->n) {
        sum += hash_of(r);
    }
    return sum >> 12 | 1;
}

static void remember_rows(const struct act *act)
{
    uint64_t *hashes = calloc(act->n + 1, sizeof *hashes);

    for (size_t i = 0; hashes != nullptr && i < act->n; i++) {
        hashes[i] = hash_of(&act->rows[i]);
    }
    shown_remember(etag_of(act), hashes, act->n);
}

/* Leaves out the rows that the dry run with the etag @seen has not shown. Returns false if this
 * node does not remember that. */
static bool keep_shown_rows(struct act *act, uint64_t seen)
{
    struct shown shown;
    size_t n = 0;

    if (!shown_recall(seen, &shown)) {
        return false;
    }
    FOREACH(r, act->rows, act->n) {
        if (shown_has(&shown, hash_of(r))) {
            act->rows[n++] = *r;
        }
    }
    act->n = n;
    free(shown.hashes);
    return true;
}

static json_t *text_json(const char *text)
{
    return text == nullptr ? json_null() : rows_text(text);
}

static json_t *sample_of(const struct act *act)
{
    json_t *sample = json_array();

    for (size_t i = 0; i < act->n && i < SAMPLE_ROWS; i++) {
        const struct act_texts *t = &act->rows[i].shown;

        (void)json_array_append_new(
            sample,
            JSON_OBJ(
                J_VALUE("address", text_json(t->address)),
                J_VALUE("client", text_json(t->client)),
                J_VALUE("name", text_json(t->name)),
                J_VALUE("network", text_json(t->network))));
    }
    return sample;
}

/* --- the changes --- */

static json_t *run_part(const void *data, struct part *part)
{
    const struct act *act = data;

    if (part->n == 0) {
        return json_object();
    }

    struct act_batch batch = { .rows = act->rows + part->first,
                               .n = part->n,
                               .is_trial = part->is_trial,
                               .is_prompt = !part->is_last,
                               .n_changed = part->n };
    json_t *done = act->run(act, &batch);

    part->n_changed = batch.n_changed;
    return done;
}

/* Returns false, with the answer filled in, if the rows need parts that the caller has not
 * allowed. */
static bool plan_parts(const struct act *act, struct parts *ret_parts)
{
    bool is_allowed = act->whole_max == 0;

    if (!is_allowed && !handler_read_flag(act->request, act->answer, "in-parts", &is_allowed)) {
        return false;
    }
    if (!is_allowed && act->n > act->whole_max) {
        http_problemf(
            act->answer,
            MHD_HTTP_BAD_REQUEST,
            "nothing is changed: the selection has %zu rows, and this node removes %u as a whole; "
            "add in-parts=yes to remove them in several steps",
            act->n,
            act->whole_max);
        return false;
    }

    const bool is_whole = act->whole_max != 0 && (!is_allowed || act->n <= ALWAYS_WHOLE);

    *ret_parts = (struct parts){ .answer = act->answer,
                                 .run = run_part,
                                 .data = act,
                                 .n = act->n,
                                 .size = is_whole ? act->n : ACT_BATCH };
    FOREACH(r, act->rows, act->n) {
        ret_parts->n_together += r->is_in_settings;
    }
    return true;
}

/* Makes the changes, and adds what came of them to @result. Returns false with the answer filled
 * in. */
static bool change(const struct parts *parts, json_t *result)
{
    static const char *const members[] = {
        "changed",          "index",         "applied_at", "lagging", "revoked",
        "settings_version", "settings_file", "note",       "undo",
    };
    json_t *done = parts_run(parts);

    for (unsigned i = 0; member_number(done, "changed") > 0 && i < ARRAY_LENGTH(members); i++) {
        (void)json_object_set(result, members[i], json_object_get(done, members[i]));
    }
    json_decref(done);
    return done != nullptr;
}

/* Returns false, with the answer filled in, unless the caller can have meant these rows. */
static bool is_meant(struct act *act, bool is_dry_run)
{
    uint64_t seen = 0;

    if (!handler_read_if_match(act->request, act->answer, &seen)) {
        return false;
    }
    if (seen == UINT64_MAX && !is_dry_run && !act->is_narrowed) {
        http_problem(
            act->answer,
            MHD_HTTP_BAD_REQUEST,
            "nothing is changed: without a condition this hits all rows, and so needs the etag of "
            "a dry run in If-Match",
            nullptr);
        return false;
    }
    if (seen != UINT64_MAX && seen != etag_of(act) &&
        !(act->spares_newer && keep_shown_rows(act, seen))) {
        http_problem(
            act->answer,
            MHD_HTTP_PRECONDITION_FAILED,
            "nothing is changed: the selection has other rows now than it has shown; look at it "
            "again",
            nullptr);
        return false;
    }
    return true;
}

static void answer_sorted(struct act *act)
{
    bool is_dry_run = false;
    struct parts parts;

    if (!handler_read_flag(act->request, act->answer, "dry-run", &is_dry_run) ||
        !is_meant(act, is_dry_run) || !plan_parts(act, &parts) ||
        (is_dry_run && !parts_try(&parts))) {
        return;
    }
    if (is_dry_run && act->spares_newer) {
        remember_rows(act);
    }

    json_t *result = JSON_OBJ(
        J_BOOL("dry_run", is_dry_run),
        J_INT("selected", act->n),
        J_INT("changed", 0),
        J_VALUE_IF(
            "parts", act->whole_max == 0 ? nullptr : json_integer((json_int_t)parts_count(&parts))),
        J_INT("etag", etag_of(act)),
        J_VALUE("sample", sample_of(act)),
        J_VALUE_IF("effect", is_dry_run && act->foretell != nullptr ? act->foretell(act) : nullptr),
        J_TEXT_IF("note", act->note));

    if (result != nullptr && (is_dry_run || change(&parts, result))) {
        http_answer_json(act->answer, MHD_HTTP_OK, json_incref(result));
    }
    json_decref(result);
}

void act_answer(struct act *act, bool is_selected)
{
    if (is_selected && act->n > act->max) {
        http_problemf(
            act->answer,
            MHD_HTTP_BAD_REQUEST,
            "nothing is changed: the selection has %zu rows, and one request takes %zu; add a "
            "condition",
            act->n,
            act->max);
    } else if (is_selected && !act->arena.is_exhausted) {
        if (act->n > 0) { /* qsort() takes no nullptr */
            qsort(act->rows, act->n, sizeof *act->rows, compare_rows);
        }
        answer_sorted(act);
    }
    free(act->rows);
    arena_deinit(&act->arena);
}
