#include "server/manage/admin/revert/undo_plan.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "proto/block_changes.h"
#include "proto/option/hex.h"
#include "server/config/values.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/admin/reservations/block_value.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/services/json/member.h"

struct reading {
    struct undo_plan *plan;
    json_t *places;                /* by a key for each row: its index in the plan */
    size_t first_row, first_block; /* of those that the present step has added */
    uint64_t applied_index;        /* of the last stored row */
    const char *fault;             /* of a stored row */
    bool is_as_rows;               /* the present step has `as_rows` */
    struct config_problems problems;
};

/* The functions that return a text return nullptr, or what is wrong with the step. */

static const char malformed[] = "expected a step from the `undo` of a response";
static const char repeated[] = "an earlier step is for the same thing";
static const char damaged[] = "what the cluster has kept of this change is damaged";

/* --- the plan --- */

/* Returns the place of the row with @key, which is @next if the plan lacks it. */
static size_t place_of(struct reading *r, const char *key, size_t next)
{
    const json_t *known = json_object_get(r->places, key);

    if (known != nullptr) {
        return (size_t)json_integer_value(known);
    }
    r->plan->arena.is_exhausted |=
        json_object_set_new(r->places, key, json_integer((json_int_t)next)) != 0;
    return next;
}

/* If one change has touched a row twice, the first value and the last version count. Between two
 * changes, somebody else may have had a turn. */
static const char *add_row(struct reading *r, struct undo_row row)
{
    struct undo_plan *p = r->plan;
    char key[24];

    (void)snprintf(key, sizeof key, "%" PRIx64, row.id);

    const size_t at = place_of(r, key, p->n_rows);

    if (at < r->first_row) {
        return repeated;
    }
    if (at < p->n_rows) {
        p->rows[at].version = row.version;
    } else if (ARRAY_RESERVE(p->rows, p->rows_capacity, p->n_rows + 1)) {
        p->rows[p->n_rows++] = row;
    } else {
        p->arena.is_exhausted = true;
    }
    return nullptr;
}

static const char *add_block(struct reading *r, const struct changed_block *c)
{
    struct undo_plan *p = r->plan;
    char hex[2 * UINT8_MAX + 1], key[sizeof hex + 24];

    (void)bytes_format_hex(c->subject.value, '\0', hex, sizeof hex);
    (void)snprintf(key, sizeof key, "%d %d %s", c->is_label, (int)c->subject.kind, hex);

    const size_t at = place_of(r, key, p->n_blocks);

    if (at < r->first_block) {
        return repeated;
    }
    if (at < p->n_blocks) {
        p->blocks[at].version = c->expected_version;
    } else if (ARRAY_RESERVE(p->blocks, p->blocks_capacity, p->n_blocks + 1)) {
        p->blocks[p->n_blocks++] = (struct block_change){ .is_label = c->is_label,
                                                          .removes = c->removes,
                                                          .subject = c->subject,
                                                          .comment = c->comment,
                                                          .block_id = c->block_id,
                                                          .sets_block_id = true,
                                                          .version = c->expected_version };
    } else {
        p->arena.is_exhausted = true;
    }
    return nullptr;
}

static const char *add_settings(struct undo_plan *p, long long version)
{
    if (version < 2 || (uint64_t)version <= p->versions.last) {
        return malformed;
    }
    p->has_gap |= p->versions.last != 0 && (uint64_t)version != p->versions.last + 1;
    p->versions.first = p->versions.first != 0 ? p->versions.first : (uint64_t)version;
    p->versions.last = (uint64_t)version;
    return nullptr;
}

/* --- a change that the cluster keeps --- */

enum { CELL_CHANGE, CELL_INDEX, CELL_SETTINGS, CELL_RESERVATIONS, CELL_BLOCKS };

/* Returns the octets of a cell, which has a blob in hex, or NULL. */
static struct bytes octets_of(struct arena *arena, const char *hex)
{
    const size_t n = hex == nullptr ? 0 : strlen(hex) / 2;
    uint8_t *octets = n == 0 ? nullptr : arena_alloc(arena, n);

    for (size_t i = 0; octets != nullptr && i < n; i++) {
        octets[i] = (uint8_t)(16 * hex_digit_value(hex[2 * i]) + hex_digit_value(hex[2 * i + 1]));
    }
    return bytes_of(octets, octets == nullptr ? 0 : n);
}

static const char *add_stored(struct reading *r, struct bytes rows, struct bytes blocks)
{
    struct changed_reservation c;
    struct changed_block block;
    const char *fault = nullptr;

    while (fault == nullptr && changed_reservation_next(&rows, &c)) {
        const uint64_t version = c.expected_version == 0 ? CHANGE_NO_VERSION : c.expected_version;

        if (!c.is_in_settings || r->is_as_rows) {
            fault =
                add_row(r, (struct undo_row){ .id = c.id, .version = version, .stored = c.value });
        }
    }
    while (fault == nullptr && changed_block_next(&blocks, &block)) {
        fault = add_block(r, &block);
    }
    return fault == nullptr && rows.n + blocks.n > 0 ? damaged : fault;
}

static bool take_stored(void *data, unsigned, const struct query_cell *cells)
{
    struct reading *r = data;
    struct undo_plan *p = r->plan;
    const uint64_t index = strtoull(cells[CELL_INDEX].text, nullptr, 10);

    p->change = strtoull(cells[CELL_CHANGE].text, nullptr, 10);
    if (cells[CELL_BLOCKS].text == nullptr) {
        p->has_parts |= r->applied_index != 0 && r->applied_index != index;
        r->applied_index = index;
    }
    if (r->fault == nullptr && cells[CELL_SETTINGS].text != nullptr && !r->is_as_rows) {
        r->fault = add_settings(p, strtoll(cells[CELL_SETTINGS].text, nullptr, 10));
    }
    if (r->fault == nullptr) {
        r->fault = add_stored(
            r,
            octets_of(&p->arena, cells[CELL_RESERVATIONS].text),
            octets_of(&p->arena, cells[CELL_BLOCKS].text));
    }
    return true;
}

/* Reads the change that has this @number, or an event with it. Returns false with @answer filled
 * in. */
static bool read_change(
    const struct http_request *request,
    struct http_answer *answer,
    struct reading *r,
    long long number)
{
    static const struct query_limits limits = { .rows = UINT32_MAX, .ms = ROWS_LEASES_MS };
    const struct query_sink sink = { r, rows_pass_columns, take_stored };
    char sql[512], error[QUERY_ERROR_MAX] = "";

    (void)snprintf(
        sql,
        sizeof sql,
        "WITH own AS NOT MATERIALIZED (SELECT * FROM undo WHERE change = "
        "coalesce((SELECT change FROM event WHERE sequence = %lld), %lld)) "
        "SELECT change, applied_index, settings_version, reservations, blocks FROM own "
        "WHERE NOT %d OR (SELECT " UNDO_AS_ROWS_SQL " FROM own) ORDER BY id",
        number,
        number,
        r->is_as_rows);
    r->plan->change = 0;

    const int outcome = query_run(request->database, sql, &limits, &sink, error);

    if (outcome != 0) {
        handler_query_error(answer, outcome, error);
    } else if (r->plan->change == 0) {
        http_problemf(
            answer,
            MHD_HTTP_NOT_FOUND,
            "the audit log has no change of reservations, blocks, labels or settings with the "
            "number %lld that can be undone",
            number);
    }
    return outcome == 0 && r->plan->change != 0;
}

/* --- steps that have the former values --- */

/* Returns the version that the row of @step must have, or 0 if the step is invalid. */
static uint64_t version_of(const json_t *step)
{
    if (json_object_get(step, "version") == nullptr) {
        return json_object_get(step, "before") == nullptr ? 0 : CHANGE_NO_VERSION;
    }
    return member_number(step, "version") > 0 ? (uint64_t)member_number(step, "version") : 0;
}

static const char *read_reservation(struct reading *r, const json_t *step)
{
    const json_t *before = json_object_get(step, "before");
    struct arena *arena = &r->plan->arena;
    struct single_reservation *value = nullptr;
    struct reservation_name name;

    if (version_of(step) == 0 || !reservation_name_parse(member_text(step, "reservation"), &name) ||
        name.id == 0) {
        return malformed;
    }
    if (before != nullptr) {
        value = arena_array(arena, 1, sizeof *value);
        if (value == nullptr || reservation_from_json(before, arena, &r->problems, value) != 0) {
            arena->is_exhausted |= r->problems.n == 0;
            return r->problems.list[0].text;
        }
    }
    return add_row(
        r, (struct undo_row){ .id = name.id, .version = version_of(step), .parsed = value });
}

static const char *read_block(
    struct reading *r, const json_t *step, const char *noun, bool is_label)
{
    const json_t *before = json_object_get(step, "before");
    const char *comment = json_string_value(json_object_get(before, "comment"));
    struct block_value v;

    if (version_of(step) == 0 || (uint64_t)member_number(before, "block_id") > BLOCK_ID_MAX ||
        (before != nullptr && (comment == nullptr || !values_is_note(comment))) ||
        !block_value_parse(member_text(step, noun), member_text(step, "value"), &v)) {
        return malformed;
    }
    if (is_label && ((v.kind != BLOCK_HW_ADDRESS && v.kind != BLOCK_CLIENT_ID) ||
                     (comment != nullptr && comment[0] == '\0'))) {
        return malformed;
    }
    return add_block(
        r,
        &(struct changed_block){
            .is_label = is_label,
            .removes = before == nullptr,
            .subject = { v.kind, arena_copy(&r->plan->arena, identifier_bytes(&v.id)) },
            .comment = bytes_of_text(member_text(before, "comment")),
            .block_id = (uint64_t)member_number(before, "block_id"),
            .expected_version = version_of(step),
    });
}

static const char *read_values(struct reading *r, const json_t *step)
{
    return json_object_get(step, "reservation") != nullptr ? read_reservation(r, step)
           : json_object_get(step, "block") != nullptr     ? read_block(r, step, "block", false)
           : json_object_get(step, "label") != nullptr
               ? read_block(r, step, "label", true)
               : add_settings(r->plan, member_number(step, "settings"));
}

/* --- all steps --- */

static bool read_steps(
    const struct http_request *request,
    struct http_answer *answer,
    struct reading *r,
    const json_t *steps)
{
    const struct undo_plan *p = r->plan;

    for (size_t i = 0; i < json_array_size(steps) && !p->arena.is_exhausted; i++) {
        const json_t *step = json_array_get(steps, i);
        const long long number = member_number(step, "change");

        r->is_as_rows = json_is_true(json_object_get(step, "as_rows"));
        r->first_row = p->n_rows;
        r->first_block = p->n_blocks;
        if (number <= 0) {
            r->fault = read_values(r, step);
        } else if (
            (p->change == 0 && !handler_catch_up(request, answer)) ||
            !read_change(request, answer, r, number)) {
            return false;
        }
        if (r->fault != nullptr && !p->arena.is_exhausted) {
            http_problemf(answer, MHD_HTTP_BAD_REQUEST, "undo: step %zu: %s", i + 1, r->fault);
            return false;
        }
    }
    return !p->arena.is_exhausted;
}

bool undo_plan_read(
    const struct http_request *request,
    struct http_answer *answer,
    const json_t *steps,
    struct undo_plan *ret_plan)
{
    *ret_plan = (struct undo_plan){};
    arena_init(&ret_plan->arena);
    if (json_array_size(steps) == 0) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "expected an object with the `undo` of a response",
            nullptr);
        return false;
    }

    struct reading *r = calloc(1, sizeof *r);

    if (r == nullptr) {
        return false;
    }
    r->plan = ret_plan;
    r->places = json_object();

    const bool is_read = read_steps(request, answer, r, steps);

    json_decref(r->places);
    free(r);
    return is_read;
}

void undo_plan_deinit(struct undo_plan *p)
{
    free(p->rows);
    free(p->blocks);
    arena_deinit(&p->arena);
}
