#include "server/manage/admin/reservations/block_set.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/array.h"
#include "base/ip.h"
#include "proto/block_changes.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/admin/reservations/block_review.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

constexpr int TRIES_MAX = 20;
constexpr int RETRY_MS = 25;

struct entry {
    struct block_change change;
    struct block former; /* its version is 0 if there is none */
    bool is_wanted;
};

struct lookup {
    struct entry *entries;
    unsigned n;
    bool is_trial;
    bool has_passed; /* result: prepare() has refused nothing */
};

static const char *noun_of(const struct block_change *c)
{
    return c->is_label ? "label" : "block";
}

static uint64_t version_of(const struct block *row)
{
    return row->version == 0 ? CHANGE_NO_VERSION : row->version;
}

/* --- on the loop thread --- */

static bool is_same(const struct entry *e)
{
    const struct block_change *c = &e->change;

    if (c->removes || e->former.version == 0) {
        return c->removes && e->former.version == 0;
    }
    return c->block_id == e->former.block_id &&
           (c->keeps_comment || bytes_equal(c->comment, e->former.comment));
}

static struct changed_block change_of(const struct entry *e, uint64_t version)
{
    const struct block_change *c = &e->change;

    return (struct changed_block){ .is_label = c->is_label,
                                   .removes = c->removes,
                                   .subject = c->subject,
                                   .comment = c->comment,
                                   .block_id = c->block_id,
                                   .expected_version = version };
}

static void as_one_command(struct call *call, const struct lookup *b)
{
    size_t size = 0;

    FOREACH(e, b->entries, b->n) {
        size += CHANGED_BLOCK_OVERHEAD + e->change.subject.value.n + e->change.comment.n;
    }

    uint8_t *buffer = arena_alloc(&call->arena, size);
    struct writer out = writer_of(buffer, buffer == nullptr ? 0 : size);

    FOREACH(e, b->entries, b->n) {
        const struct changed_block change = change_of(e, version_of(&e->former));

        if (e->is_wanted) {
            changed_block_write(&out, &change);
        }
    }
    call->kind = CALL_PROPOSE;
    call->command =
        (struct command){ .kind = COMMAND_PUT_BLOCKS, .put_blocks.changes = writer_done(&out) };
}

static void as_items(struct call *call, const struct lookup *b, bool has_versions)
{
    call->items = arena_array(&call->arena, b->n, sizeof *call->items);
    call->n_items = call->items == nullptr ? 0 : b->n;
    for (unsigned i = 0; i < call->n_items; i++) {
        const struct entry *e = &b->entries[i];
        const struct changed_block change = change_of(e, has_versions ? version_of(&e->former) : 0);

        call->items[i].command = changed_block_command(&change, bytes_of_text(call->author));
        call->items[i].is_wanted = e->is_wanted;
    }
}

static void look_up(const struct store *store, struct arena *arena, struct entry *e)
{
    const struct block *row = block_table_find(
        e->change.is_label ? store_labels(store) : network_map_blocks(store_map(store)),
        &e->change.subject);

    if (row != nullptr) {
        e->former = *row;
        e->former.subject = e->change.subject;
        e->former.comment = arena_copy(arena, row->comment);
        e->former.author = bytes_of(nullptr, 0);
    }
}

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    struct lookup *b = call->input;

    call->is_unchanged = true;
    FOREACH(e, b->entries, b->n) {
        look_up(sources->store, &call->arena, e);
        if (!store_has(sources->store, FEATURE_CLIENT_BLOCKS)) {
            e->change.block_id = 0;
        } else if (e->former.version != 0 && !e->change.sets_block_id) {
            e->change.block_id = e->former.block_id;
        }
        e->is_wanted = !is_same(e);
        call->is_unchanged &= !e->is_wanted;
        if (!e->is_wanted && e->change.skips_done) {
            continue;
        }
        if (e->change.version != 0 && e->change.version != version_of(&e->former)) {
            return change_refuse(
                call, OUTCOME_STALE, "somebody has changed the %s since", noun_of(&e->change));
        }
        if (e->change.removes && e->former.version == 0) {
            return change_refuse(call, OUTCOME_UNKNOWN, "there is no such %s", noun_of(&e->change));
        }
    }
    if (store_has(sources->store, FEATURE_UNDO)) {
        as_one_command(call, b);
    } else {
        as_items(call, b, store_has(sources->store, FEATURE_BLOCK_VERSIONS));
    }
    b->has_passed = true;
    if (call->is_unchanged) {
        call->result.index = b->entries->former.version;
        call->result.at = wall_of(store_wall(sources->store), b->entries->former.put_at);
    }
    return !b->is_trial && !call->is_unchanged && !call->arena.is_exhausted;
}

/* --- on the HTTP thread --- */

/* Returns the finished call for the @n @changes, or nullptr with @answer filled in. */
static struct call *call_with(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n,
    bool is_trial)
{
    static const struct call_task task = { prepare, nullptr };

    if (n > BLOCK_SET_MAX) {
        http_problemf(
            answer, MHD_HTTP_CONFLICT, "one change takes at most %d blocks", BLOCK_SET_MAX);
        return nullptr;
    }

    struct call *call = call_new(CALL_BULK);
    struct lookup *b = call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *b);

    if (b == nullptr) {
        return call_free(call);
    }
    *b = (struct lookup){ arena_array(&call->arena, n, sizeof *b->entries), n, is_trial, false };
    for (unsigned i = 0; b->entries != nullptr && i < n; i++) {
        b->entries[i].change = changes[i];
        b->entries[i].change.subject.value = arena_copy(&call->arena, changes[i].subject.value);
        b->entries[i].change.comment = arena_copy(&call->arena, changes[i].comment);
    }
    call->task = &task;
    call->input = b;
    call->signs_each = true;
    call = call->arena.is_exhausted ? call_free(call) : call;
    call = handler_call(request, call, CALL_WAIT_MS, answer);
    return call != nullptr && call->arena.is_exhausted ? call_free(call) : call;
}

static json_t *before_json(const struct block *former)
{
    char comment[BLOCK_COMMENT_MAX + 1];

    (void)snprintf(comment, sizeof comment, "%.*s", BYTES_ARG(former->comment));
    return JSON_OBJ(
        J_VALUE("comment", rows_text(comment)),
        J_VALUE_IF(
            "block_id",
            former->block_id == 0 ? nullptr : json_integer((json_int_t)former->block_id)));
}

static json_t *undo_step_of(const struct entry *e, uint64_t index)
{
    const struct block_subject *s = &e->change.subject;
    const bool is_address = s->kind == BLOCK_ADDRESS || s->kind == BLOCK_ADDRESS6;
    json_t *before = e->former.version == 0 ? nullptr : before_json(&e->former);
    char text[3 * UINT8_MAX + 1];

    if (e->former.version != 0 && before == nullptr) {
        return nullptr;
    }
    return JSON_OBJ(
        J_TEXT(noun_of(&e->change), block_kind_name(is_address ? BLOCK_ADDRESS : s->kind)),
        J_TEXT(
            "value",
            is_address ? ip_format(ip_of_bytes(s->value), text)
                       : bytes_format_hex(s->value, ':', text, sizeof text)),
        J_VALUE_IF("version", e->change.removes ? nullptr : json_integer((json_int_t)index)),
        J_VALUE_IF("before", before));
}

/* Adds to @result what @call has done. Moves the changes that the log has refused only because this
 * node had not seen the latest row to the front of @changes, and returns their number. Any other
 * refusal becomes the outcome of @call. */
static unsigned take_results(struct call *call, struct block_change *changes, json_t *result)
{
    const struct lookup *b = call->input;
    json_t *steps = json_array();
    enum outcome refusal = OUTCOME_DONE;
    unsigned n_again = 0;

    for (unsigned i = 0; i < b->n; i++) {
        const struct result *own = call->n_items > 0 ? &call->items[i].result : &call->result;

        if (!b->entries[i].is_wanted || own->change != 0) {
            /* it was so already, or the cluster keeps what was there */
        } else if (own->outcome == OUTCOME_DONE) {
            (void)json_array_append_new(steps, undo_step_of(&b->entries[i], own->index));
        } else if (own->outcome == OUTCOME_STALE && changes[i].version == 0) {
            changes[n_again++] = changes[i];
        } else if (own->outcome == OUTCOME_INVALID) {
            refusal = own->outcome;
            (void)change_refuse(
                call, refusal, "there are %d %ss; remove some", BLOCKS_MAX, noun_of(&changes[i]));
        } else {
            refusal = own->outcome;
        }
    }
    if (call->result.change != 0 || json_array_size(steps) > 0 ||
        (call->is_unchanged && json_object_size(result) == 0)) {
        (void)json_object_del(result, "unchanged");
        (void)json_object_update_new(result, change_done_json(call, call->result.index));
    }
    undo_add_steps(result, steps);
    call->result.outcome = refusal;
    return n_again;
}

/* Answers with the refusal of @call, and with the undo of what @result has so far. */
static void refuse(struct http_answer *answer, const struct call *call, const json_t *result)
{
    handler_answer_refusal(answer, call);
    if (json_object_get(result, "undo") != nullptr && answer->json != nullptr) {
        (void)json_object_set_new(
            answer->json,
            "detail",
            json_sprintf("only a part is done: %s", member_text(answer->json, "detail")));
        undo_add(answer->json, result);
    }
}

/* Makes the @n changes in @open, which it overwrites. */
static bool run(
    const struct http_request *request,
    struct http_answer *answer,
    struct block_change *open,
    unsigned n,
    json_t *result)
{
    for (unsigned tries = 1; n > 0; tries++) {
        struct call *call = call_with(request, answer, open, n, false);

        if (call == nullptr) {
            return false;
        }
        n = ((const struct lookup *)call->input)->has_passed ? take_results(call, open, result) : n;
        if (n > 0 && tries == TRIES_MAX && call->result.outcome == OUTCOME_DONE) {
            call->result.outcome = OUTCOME_STALE;
        }

        const bool is_refused = call->result.outcome != OUTCOME_DONE;

        if (is_refused) {
            refuse(answer, call, result);
        }
        (void)call_free(call);
        if (is_refused) {
            return false;
        }
        if (n > 0) {
            (void)usleep(RETRY_MS * 1000); /* for the other change to arrive here */
        }
    }
    return true;
}

static bool check_rows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n)
{
    if (n == 0) {
        return true;
    }

    struct call *call = call_with(request, answer, changes, n, true);
    const bool passes = call != nullptr && call->result.outcome == OUTCOME_DONE;

    if (call != nullptr && !passes) {
        handler_answer_refusal(answer, call);
    }
    (void)call_free(call);
    return passes;
}

bool block_set_check(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n)
{
    return check_rows(request, answer, changes, n) &&
           block_review_allows(request, answer, changes, n);
}

json_t *block_set_run(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n)
{
    if (!block_review_allows(request, answer, changes, n)) {
        (void)check_rows(request, answer, changes, n); /* its refusal, as of a role, comes first */
        return nullptr;
    }

    struct block_change *open = calloc(n + 1, sizeof *open);

    if (open == nullptr) {
        return nullptr;
    }
    memcpy(open, changes, n * sizeof *open);

    json_t *result = json_object();

    if (result != nullptr && !run(request, answer, open, n, result)) {
        json_decref(result);
        result = nullptr;
    }
    free(open);
    return result;
}
