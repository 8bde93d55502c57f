#include "server/manage/admin/networks/renumber.h"

#include <stdio.h>

#include "base/reader.h"
#include "base/strbuf.h"
#include "base/writer.h"
#include "proto/dhcp/option.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/common/settings_body.h"
#include "server/manage/admin/networks/renumber_text.h"
#include "server/manage/admin/reservations/reservation_walk.h"

/* --- the subnets that are replaced --- */

/* On the loop thread. */
static bool copy_subnets(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);

    *(struct subnet_list *)call->input = subnet_list_of(network_map_settings(map), &call->arena);
    call->version = network_map_version(map);
    return false;
}

/* Returns a call whose input is the struct subnet_list of the current settings, or nullptr. */
static struct call *read_subnets(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { copy_subnets, nullptr };
    static const struct subnet_list none = {};
    struct call *call = handler_read(request, &task, &none, sizeof none, answer);

    return call != nullptr && call->arena.is_exhausted ? call_free(call) : call;
}

/* The role `read` may ask this, so large files are parsed one at a time. */
void api_renumber_settings(const struct http_request *request, struct http_answer *answer)
{
    if (query_gate_enter(request->gate) != 0) {
        handler_query_error(answer, ROWS_BUSY, nullptr);
        return;
    }

    struct call *call =
        settings_body_fits(request, answer) ? read_subnets(request, answer) : nullptr;

    if (call != nullptr) {
        const struct subnet_list *before = call->input;

        http_answer_json(
            answer,
            MHD_HTTP_OK,
            renumber_text(request->body, *before, http_argument(request, "tried")));
    }
    (void)call_free(call);
    http_answer_seal(answer);
    settings_body_trim();
    query_gate_leave(request->gate);
}

static bool find_moves(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings *settings,
    struct renumbering *r)
{
    struct call *call = read_subnets(request, answer);

    if (call == nullptr) {
        return false;
    }

    const struct subnet_list *before = call->input;

    r->version = call->version;
    r->moves = subnet_moves_find(*before, subnet_list_of(settings, &r->arena), &r->arena);
    for (unsigned i = 0; i < r->moves.n; i++) {
        r->moves.at[i].network = arena_copy(&r->arena, r->moves.at[i].network);
    }
    r->n_rows_of = arena_array(&r->arena, r->moves.n + 1u, sizeof *r->n_rows_of);
    (void)call_free(call);
    return !r->arena.is_exhausted;
}

/* --- addresses --- */

/* Returns the new place of @a, or @a if it stays or has none. */
static struct ip4 moved(const struct renumbering *r, struct ip4 a)
{
    const struct subnet_move *m = subnet_moves_of(&r->moves, a);
    const struct ip4 place = m == nullptr ? IP4_ANY : subnet_moves_place(&r->moves, m, a);

    return ip4_is_any(place) ? a : place;
}

/* Returns @o with its addresses moved, if it is a list of addresses or of routes. */
static struct bytes moved_value(struct renumbering *r, const struct option_value *o)
{
    const struct option_spec *spec = option_spec(o->code);
    const enum option_type type = spec == nullptr ? OPTION_TYPE_BYTES : spec->type;
    const bool is_routes = type == OPTION_TYPE_CLASSLESS_ROUTES;
    const bool has_addresses = is_routes || type == OPTION_TYPE_IP4 || type == OPTION_TYPE_IP4_LIST;
    uint8_t *copy = has_addresses && o->value.n > 0 ? arena_alloc(&r->arena, o->value.n) : nullptr;
    struct reader in = reader_of(o->value);
    struct writer out = writer_of(copy, copy == nullptr ? 0 : o->value.n);

    while (copy != nullptr && in.rest.n > 0 && !in.overrun) {
        if (is_routes) { /* the prefix length and its significant octets come first (RFC 3442) */
            writer_bytes(&out, reader_take(&in, 1 + (in.rest.at[0] + 7u) / 8));
        }
        writer_u32(&out, moved(r, ip4_of(reader_u32(&in))).value);
    }
    return copy == nullptr || in.overrun ? o->value : writer_done(&out);
}

/* --- reservations --- */

/* Adds @row to the plan if anything in it moves. Returns false when out of memory. */
static bool move_row(struct renumbering *r, const struct operator_reservation *row)
{
    const struct option_list old = row->value.options;
    struct option_value *options = arena_array(&r->arena, old.n + 1u, sizeof *options);
    const struct subnet_move *m = subnet_moves_of(&r->moves, ip4_of(row->subnet_id));
    struct operator_reservation next = { .id = row->id, .version = row->version };
    struct reservation value = row->value;

    for (unsigned i = 0; options != nullptr && i < old.n; i++) {
        options[i] = old.at[i];
        options[i].value = moved_value(r, &old.at[i]);
    }
    value.options.at = options;
    value.address = moved(r, value.address);
    value.boot.next_server = moved(r, value.boot.next_server);
    next.subnet_id = m != nullptr ? m->to.network.value : row->subnet_id;
    if (options == nullptr || reservation_encode(&value, &r->arena, &next.encoded) != 0) {
        return false;
    }
    if (next.subnet_id == row->subnet_id && bytes_equal(next.encoded, row->encoded)) {
        return true;
    }
    m = m != nullptr ? m : subnet_moves_of(&r->moves, row->value.address);
    if (m != nullptr) {
        r->n_rows_of[m - r->moves.at]++;
    }
    r->rows[r->n_rows++] = next;
    return reservation_decode(next.encoded, &r->arena, &r->rows[r->n_rows - 1].value) == 0;
}

constexpr int STUCK_SHOWN = 10;

/* Refuses the plan if a new subnet is too small for some of the moved @rows. */
static bool have_room(
    const struct renumbering *r, const struct reservation_table *rows, struct http_answer *answer)
{
    const struct operator_reservation *row = nullptr;
    char detail[CALL_DETAIL_MAX], text[IP4_TEXT_MAX];
    struct strbuf out = strbuf_of(detail, sizeof detail);
    uint64_t first = 0;
    unsigned n = 0;

    strbuf_printf(&out, "the new subnet has no place for the reservation of");
    for (unsigned at = 0; (row = reservation_table_next(rows, &at)) != nullptr;) {
        const struct ip4 a = row->value.address;

        if (subnet_moves_of(&r->moves, a) != nullptr &&
            network_map_subnet_of(r->target, a, nullptr) == nullptr && n++ < STUCK_SHOWN) {
            first = first == 0 ? row->id : first;
            strbuf_printf(&out, "%s %s", n > 1 ? "," : "", ip4_format(a, text));
        }
    }
    if (n > STUCK_SHOWN) {
        strbuf_printf(&out, " and %u more", n - STUCK_SHOWN);
    }
    strbuf_printf(&out, "; choose a larger subnet, or first give each an address that fits");
    if (n > 0) {
        http_problem(answer, MHD_HTTP_CONFLICT, detail, change_obstacle_json(first));
    }
    return n == 0;
}

static bool fit_settings(
    const struct renumbering *r, const struct reservation_table *rows, struct http_answer *answer)
{
    char detail[CALL_DETAIL_MAX];
    const uint64_t id = change_explain_conflict(r->target, rows, detail);

    if (id != 0) {
        http_problem(answer, MHD_HTTP_CONFLICT, detail, change_obstacle_json(id));
    }
    return id == 0;
}

/* Moves the reservations in @d, and puts them and its blocks into the target. */
static bool move_rows(struct renumbering *r, struct operator_data *d, struct http_answer *answer)
{
    const struct operator_reservation *row = nullptr;
    const struct block *b = nullptr;

    r->rows = arena_array(&r->arena, reservation_table_count(d->reservations) + 1u, sizeof *row);

    bool is_good = r->rows != nullptr;

    for (unsigned at = 0;
         is_good && (row = reservation_table_next(d->reservations, &at)) != nullptr;) {
        is_good = move_row(r, row);
    }
    for (unsigned i = 0; is_good && i < r->n_rows; i++) {
        is_good = reservation_table_put(d->reservations, &r->rows[i]) == 0;
    }
    is_good = is_good && have_room(r, d->reservations, answer) &&
              fit_settings(r, d->reservations, answer);
    for (unsigned at = 0;
         is_good && (row = reservation_table_next(d->reservations, &at)) != nullptr;) {
        is_good = network_map_put_reservation(r->target, row) == 0;
    }
    for (unsigned at = 0; is_good && (b = block_table_next(d->blocks, &at)) != nullptr;) {
        is_good = network_map_put_block(r->target, b) == 0;
    }
    return is_good;
}

bool renumbering_plan(
    const struct http_request *request,
    struct http_answer *answer,
    const struct settings_file *settings,
    struct renumbering *ret_plan)
{
    struct renumbering *r = ret_plan;
    struct settings_document *document = nullptr;
    struct operator_data current = {};

    *r = (struct renumbering){ .target = nullptr };
    arena_init(&r->arena);
    if (!find_moves(request, answer, &settings->value, r)) {
        return false;
    }
    if (r->moves.n == 0) {
        return true;
    }
    if (settings_decode(settings->encoded, &document) != 0 ||
        network_map_new(&r->target, document, 1) != 0) {
        return false;
    }
    if (operator_data_of_database(request->database, &current) != 0) {
        http_problem(
            answer, MHD_HTTP_INTERNAL_SERVER_ERROR, "the database cannot be read", nullptr);
    } else if (move_rows(r, &current, answer)) {
        r->described = renumbering_describe(request, answer, r, current.blocks);
    }
    operator_data_deinit(&current);
    if (r->n_rows == 0) {
        r->target = network_map_free(r->target);
    }
    return r->described != nullptr && !r->arena.is_exhausted;
}

void renumbering_deinit(struct renumbering *r)
{
    r->target = network_map_free(r->target);
    json_decref(r->described);
    arena_deinit(&r->arena);
}

/* --- applying --- */

static struct reservation_change *changes_of(const struct renumbering *r, struct arena *arena)
{
    struct reservation_change *changes = arena_array(arena, r->n_rows, sizeof *changes);
    struct single_reservation *values = arena_array(arena, r->n_rows, sizeof *values);

    for (unsigned i = 0; !arena->is_exhausted && i < r->n_rows; i++) {
        const struct placed_reservation p = reservation_place(r->target, &r->rows[i]);

        values[i] = reservation_single(&p);
        changes[i] = (struct reservation_change){ .name.id = r->rows[i].id,
                                                  .version = r->rows[i].version,
                                                  .value = &values[i] };
    }
    return arena->is_exhausted ? nullptr : changes;
}

json_t *renumbering_apply(
    const struct http_request *request,
    struct http_answer *answer,
    const struct renumbering *r,
    struct change_set set)
{
    struct arena arena;

    arena_init(&arena);
    set.arena = &arena;
    set.changes = changes_of(r, &arena);
    set.n = r->n_rows;
    set.settings = request->body;
    set.may_edit_file = true; /* as any edit of the whole text */

    json_t *result = set.changes == nullptr ? nullptr : change_set_run(request, answer, &set);

    for (unsigned i = 0; result != nullptr && i < set.n; i++) {
        const struct reservation_change *c = &set.changes[i];
        char detail[CALL_DETAIL_MAX];

        if (c->outcome != OUTCOME_DONE) {
            (void)snprintf(detail, sizeof detail, "a reservation cannot move along: %s", c->detail);
            http_problem(answer, MHD_HTTP_CONFLICT, detail, change_obstacle_json(c->name.id));
            json_decref(result);
            result = nullptr;
        }
    }
    arena_deinit(&arena);
    return result;
}

bool renumbering_try(
    const struct http_request *request, struct http_answer *answer, const struct renumbering *r)
{
    json_t *result =
        renumbering_apply(request, answer, r, (struct change_set){ .is_dry_run = true });
    const bool fits = result != nullptr;

    json_decref(result);
    return fits;
}
