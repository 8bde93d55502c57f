#include "server/manage/admin/revert/undo.h"

#include <stdio.h>

#include "base/array.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/parts.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/admin/revert/undo_plan.h"
#include "storage/settings/packed.h"

/*
 * POST /v1/undo takes back a change.
 *
 * Its plan (undo_plan.h) is only a request: it becomes a change set and a set of blocks, which have
 * all checks of any other change. Each row must still have the version that the change has given
 * it, and the log compares that when it applies the entry.
 *
 * What is too large for this node's memory or for a log entry comes back in parts. These pass over
 * the rows that are back already, so an undo that has stopped halfway can be repeated.
 */

/* Parsed, the step for a reservation with a name and a comment takes 1.6 kB. */
constexpr int TREE_MAX = CHANGE_SET_MAX * 4096;
constexpr int PART_ROWS = 256;

static_assert(
    PART_ROWS * (CHANGED_RESERVATION_OVERHEAD + RESERVATION_ENCODED_MAX) <= PUT_SETTINGS_MAX,
    "any part fits into a log entry");

struct undo {
    const struct http_request *request;
    struct http_answer *answer;
    struct undo_plan plan; /* its rows are numbered first, and then its blocks */
    bool is_forced;
    bool is_in_parts;
};

void undo_refuse_stale(struct http_answer *answer, const char *what)
{
    struct call call = { .has_majority = true };

    (void)change_refuse(&call, OUTCOME_STALE, "somebody has changed %s since", what);
    handler_answer_refusal(answer, &call);
}

static void refuse_change(
    struct http_answer *answer, const struct reservation_change *c, unsigned n_refused)
{
    struct call call = { .has_majority = true, .obstacle = c->obstacle };
    char what[64] = "the reservation";

    if (c->outcome != OUTCOME_STALE) {
        (void)change_refuse(&call, c->outcome, "%s", c->detail == nullptr ? "" : c->detail);
        handler_answer_refusal(answer, &call);
        return;
    }
    if (n_refused > 1) {
        (void)snprintf(what, sizeof what, "%u of the reservations", n_refused);
    }
    undo_refuse_stale(answer, what);
}

json_t *undo_run_set(
    const struct http_request *request, struct http_answer *answer, struct change_set *set)
{
    json_t *result = change_set_run(request, answer, set);
    const struct reservation_change *first = nullptr;
    unsigned n_stale = 0;

    for (unsigned i = 0; result != nullptr && i < set->n; i++) {
        const struct reservation_change *c = &set->changes[i];

        n_stale += c->outcome == OUTCOME_STALE;
        if (c->outcome != OUTCOME_DONE && (first == nullptr || c->outcome == OUTCOME_STALE)) {
            first = c; /* a row that has changed may be in the way of others */
        }
    }
    if (first == nullptr) {
        return result;
    }
    refuse_change(answer, first, n_stale);
    json_decref(result);
    return nullptr;
}

/* Fills in the changes of @set from as many @rows. Returns false when out of memory. */
static bool fill_set(struct change_set *set, const struct undo_row *rows)
{
    set->changes = arena_array(set->arena, set->n + 1, sizeof *set->changes);
    for (unsigned i = 0; set->changes != nullptr && i < set->n; i++) {
        const struct undo_row *row = &rows[i];

        set->changes[i] = (struct reservation_change){
            .name.id = row->id, .version = row->version, .value = row->parsed, .may_add = true
        };
        if (row->stored.encoded.n == 0) {
            continue;
        }

        struct single_reservation *value = arena_array(set->arena, 1, sizeof *value);

        if (value == nullptr ||
            reservation_decode(row->stored.encoded, set->arena, &value->value) != 0) {
            return false;
        }
        value->subnet.network = ip4_of(row->stored.subnet_id);
        set->changes[i].value = value;
    }
    return set->changes != nullptr;
}

/* Puts back the first @n rows of @part, which are reservations, and with the first part the
 * settings. */
static json_t *run_rows(const struct undo *u, const struct part *part, unsigned n)
{
    struct arena arena;
    struct change_set set = { .n = n,
                              .is_dry_run = part->is_trial,
                              .is_prompt = !part->is_last,
                              .skips_done = u->is_in_parts || u->plan.n_blocks > 0,
                              .refuses_harm = !u->is_forced,
                              .arena = &arena };
    json_t *result = nullptr;

    arena_init(&arena);
    if (fill_set(&set, n == 0 ? nullptr : u->plan.rows + part->first)) {
        result = part->first == 0 && u->plan.versions.last != 0
                     ? undo_settings(u->request, u->answer, u->plan.versions, u->is_forced, &set)
                     : undo_run_set(u->request, u->answer, &set);
    }
    arena_deinit(&arena);
    return result;
}

/* The reservations and the settings are one log entry. The blocks follow, and are checked first. */
static json_t *run_part(const void *data, struct part *part)
{
    const struct undo *u = data;
    const struct undo_plan *p = &u->plan;
    const size_t rows_left = part->first < p->n_rows ? p->n_rows - part->first : 0;
    const unsigned n_rows = rows_left < part->n ? (unsigned)rows_left : part->n;
    const unsigned n_blocks = part->n - n_rows;
    const struct block_change *blocks =
        n_blocks == 0 ? nullptr : p->blocks + (part->first + n_rows - p->n_rows);
    const bool has_rows = n_rows > 0 || (part->first == 0 && p->versions.last != 0);
    const uint64_t undoes = part->is_last ? p->change : 0; /* only the last command says so */

    u->request->change->undoes = n_blocks == 0 ? undoes : 0;
    if ((has_rows || part->is_trial) && !block_set_check(u->request, u->answer, blocks, n_blocks)) {
        return nullptr;
    }

    json_t *first = has_rows ? run_rows(u, part, n_rows) : json_object();

    if (first == nullptr || n_blocks == 0 || part->is_trial) {
        return first;
    }

    u->request->change->undoes = undoes;

    json_t *second = block_set_run(u->request, u->answer, blocks, n_blocks);

    undo_add(second != nullptr ? second : u->answer->json, first);
    json_decref(first);
    return second;
}

static bool fits_log_entry(const struct undo_plan *p)
{
    struct arena arena;
    struct bytes packed;
    size_t size = 0;

    FOREACH(row, p->rows, p->n_rows) {
        size += CHANGED_RESERVATION_OVERHEAD + row->stored.encoded.n;
    }
    if (size <= PUT_SETTINGS_MAX || size > SETTINGS_MAX) {
        return size <= PUT_SETTINGS_MAX;
    }
    arena_init(&arena);

    uint8_t *buffer = arena_alloc(&arena, size);
    struct writer out = writer_of(buffer, buffer == nullptr ? 0 : size);

    FOREACH(row, p->rows, p->n_rows) {
        const struct changed_reservation change = {
            .id = row->id,
            .expected_version = row->version == CHANGE_NO_VERSION ? 0 : row->version,
            .value = row->stored,
        };

        changed_reservation_write(&out, &change);
    }

    const bool fits = !out.overrun && packed_make_changes(writer_done(&out), &arena, &packed) == 0;

    arena_deinit(&arena);
    return fits;
}

/* Rows that have changed in one log entry with the settings may have moved with their subnet, and
 * can then only move back in one. If they took several, the settings may leave no room for all. */
static bool may_be_whole(const struct undo_plan *p)
{
    const size_t most = p->versions.last == 0 ? change_set_rows_max()
                        : p->has_parts        ? PART_ROWS
                                              : CHANGE_SET_MAX;

    return p->n_rows <= most && p->n_blocks <= BLOCK_SET_MAX && fits_log_entry(p);
}

static json_t *carry_out(struct undo *u)
{
    const size_t n = u->plan.n_rows + u->plan.n_blocks;

    if (u->plan.has_gap) {
        undo_refuse_stale(u->answer, "the settings");
        return nullptr;
    }
    u->is_in_parts = !may_be_whole(&u->plan);
    FOREACH(block, u->plan.blocks, u->plan.n_blocks) {
        block->skips_done = u->is_in_parts;
    }
    return parts_run(&(struct parts){ .answer = u->answer,
                                      .run = run_part,
                                      .data = u,
                                      .n = n,
                                      .size = u->is_in_parts ? PART_ROWS : n });
}

void api_undo(const struct http_request *request, struct http_answer *answer)
{
    const uint64_t share = change_set_memory() / 4;
    struct undo u = { .request = request, .answer = answer };
    json_t *body = handler_read_flag(request, answer, "force", &u.is_forced)
                       ? http_json_body_within(request, answer, share < TREE_MAX ? share : TREE_MAX)
                       : nullptr;

    if (body == nullptr) {
        return;
    }
    if (undo_plan_read(request, answer, json_object_get(body, "undo"), &u.plan)) {
        json_t *result = carry_out(&u);

        (void)json_object_del(result, "changed");
        change_set_answer(answer, result);
    }
    undo_plan_deinit(&u.plan);
    json_decref(body);
}
