#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/manage/admin/acts/act.h"
#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/machines/machines.h"
#include "server/manage/admin/reservations/block_select.h"
#include "server/manage/admin/reservations/block_set.h"
#include "server/manage/admin/reservations/block_value.h"
#include "server/manage/admin/reservations/reservation_select.h"
#include "server/manage/admin/reservations/rows_review.h"
#include "server/services/json/member.h"

/* Removes the reservations or blocks of a selection, or those of a selection of clients. */

constexpr int ROWS_MAX_IN_PARTS = 100000;

/* The cells that both queries have. */
enum {
    CELL_KEY,
    CELL_VERSION,
    CELL_ORIGIN,
    CELL_ADDRESS,
    CELL_CLIENT,
    CELL_NAME,
    CELL_NETWORK,
    CELL_KIND
};

struct removal {
    struct act act; /* first, so that a batch finds the rest */
    struct whole_change *whole;
    json_t *of_clients; /* if not nullptr, only rows whose key it has count */
    unsigned n_kept;    /* blocks of the settings */
};

static bool is_wanted(const struct removal *r, const struct query_cell *cells)
{
    return r->of_clients == nullptr ||
           json_object_get(r->of_clients, cells[CELL_KEY].text) != nullptr;
}

static struct act_row row_of(const struct query_cell *cells)
{
    struct act_row row = {
        .version = strtoull(cells[CELL_VERSION].text, nullptr, 10),
        .is_in_settings = strcmp(cells[CELL_ORIGIN].text, "file") == 0,
        .shown = { cells[CELL_ADDRESS].text,
                  cells[CELL_CLIENT].text,
                  cells[CELL_NAME].text,
                  cells[CELL_NETWORK].text },
    };

    if (row.shown.address == nullptr || !lease_address_parse(row.shown.address, &row.address)) {
        row.address = (struct lease_address){ .v4 = IP4_ANY };
    }
    return row;
}

/* --- reservations --- */

static bool add_reservation(void *data, unsigned, const struct query_cell *cells)
{
    struct removal *r = data;
    struct act_row row = row_of(cells);

    row.id = strtoull(cells[CELL_KEY].text, nullptr, 16);
    if (is_wanted(r, cells)) {
        act_add(&r->act, row);
    }
    return true;
}

static json_t *remove_reservations(const struct act *act, struct act_batch *batch)
{
    struct arena arena;
    struct change_set set = {
        .n = batch->n, .is_dry_run = batch->is_trial, .is_prompt = batch->is_prompt, .arena = &arena
    };
    bool is_forced = false;

    if (!handler_read_flag(act->request, act->answer, "force", &is_forced)) {
        return nullptr;
    }
    set.refuses_harm = !is_forced;
    set.whole = batch->n < act->n ? ((const struct removal *)act)->whole : nullptr;
    arena_init(&arena);
    set.changes = arena_array(&arena, batch->n, sizeof *set.changes);
    for (unsigned i = 0; set.changes != nullptr && i < batch->n; i++) {
        set.changes[i].name.id = batch->rows[i].id;
        set.changes[i].version = batch->rows[i].version;
    }

    json_t *done =
        set.changes == nullptr ? nullptr : change_set_run_whole(act->request, act->answer, &set);

    arena_deinit(&arena);
    return done;
}

static int remove_from_map(const void *edits, struct network_map *map)
{
    const struct act *act = edits;

    for (size_t i = 0; i < act->n; i++) {
        if (reservation_table_find(operator_reservations(map), act->rows[i].id) != nullptr) {
            network_map_remove_reservation(map, act->rows[i].id);
        }
    }
    return 0;
}

/* Tries the removal of the rows that are in the settings, which come first. */
static bool edit_settings(const struct act *act, struct http_answer *answer, struct change_set *set)
{
    while (set->n < act->n && act->rows[set->n].is_in_settings) {
        set->n++;
    }
    if (set->n == 0) {
        return true;
    }
    set->changes = arena_array(set->arena, set->n, sizeof *set->changes);
    for (unsigned i = 0; set->changes != nullptr && i < set->n; i++) {
        set->changes[i].name.id = act->rows[i].id;
    }

    json_auto_t *done =
        set->changes == nullptr ? nullptr : change_set_run_whole(act->request, answer, set);

    return done != nullptr;
}

/* The forecast has each reservation twice. A node that has too little memory for that tells no
 * effect. */
static bool has_memory(const struct act *act, struct http_answer *answer)
{
    constexpr int MEMORY_PER_RESERVATION = 2048;
    json_auto_t *row = handler_find_row(
        act->request, answer, "SELECT count(*) AS n FROM reservations", "no reservations");

    return row != nullptr &&
           (uint64_t)member_number(row, "n") * MEMORY_PER_RESERVATION <= change_set_memory() / 4;
}

static json_t *foretell_removal(const struct act *act)
{
    CLEANUP(arena_deinit) struct arena arena;
    CLEANUP(http_answer_deinit) struct http_answer unused = {};
    struct change_set set = { .is_dry_run = true, .is_reviewed = true, .arena = &arena };
    json_auto_t *harms = json_array();
    json_t *effect = nullptr;

    arena_init(&arena);
    if (act->n == 0 || !has_memory(act, &unused) || !edit_settings(act, &unused, &set) ||
        query_gate_enter(act->request->gate) != 0) {
        return nullptr;
    }

    const struct forecast_change change = { .document = set.document,
                                            .edit_rows = remove_from_map,
                                            .edits = act };
    const bool is_done = rows_review_ask(act->request, &unused, change, harms, &effect);

    query_gate_leave(act->request->gate);
    return is_done ? effect : nullptr;
}

static void write_reservations(const struct where *where, struct strbuf *sql)
{
    reservations_write_query(
        "id, version, origin, coalesce(address, reserved6), coalesce(min(hw_address), client_id, "
        "duid, "
        "circuit_id, remote_id, interface_id), coalesce(comment, hostname), network",
        where,
        sql);
}

static void note_reservation(void *data, uint64_t id)
{
    const struct removal *r = data;
    char key[2 * sizeof id + 1];

    (void)snprintf(key, sizeof key, "%016llx", (unsigned long long)id);
    (void)json_object_set_new(r->of_clients, key, json_true());
}

/* --- blocks --- */

static bool add_block(void *data, unsigned, const struct query_cell *cells)
{
    struct removal *r = data;
    struct act_row row = row_of(cells);
    struct block_value value;

    if (!is_wanted(r, cells)) {
        return true;
    }
    if (row.is_in_settings) {
        r->n_kept++;
        return true;
    }
    if (!block_value_parse(
            cells[CELL_KIND].text,
            row.shown.address != nullptr ? row.shown.address : row.shown.client,
            &value)) {
        return false;
    }
    row.id = value.kind;
    row.key = identifier_bytes(&value.id);
    act_add(&r->act, row);
    return true;
}

static json_t *remove_blocks(const struct act *act, struct act_batch *batch)
{
    struct block_change *changes = calloc(batch->n, sizeof *changes);

    if (changes == nullptr) {
        return nullptr;
    }
    for (unsigned i = 0; i < batch->n; i++) {
        const struct act_row *row = &batch->rows[i];

        changes[i] = (struct block_change){
            .removes = true,
            .subject = { (enum block_kind)row->id, row->key },
            .version = row->version
        };
    }

    json_t *done = nullptr;

    if (!batch->is_trial) {
        done = block_set_run(act->request, act->answer, changes, batch->n);
    } else if (block_set_check(act->request, act->answer, changes, batch->n)) {
        done = json_object();
    }
    free(changes);
    return done;
}

static void write_blocks(const struct where *where, struct strbuf *sql)
{
    blocks_write_query(
        "kind || ' ' || replace(value, ':', ''), version, origin, iif(kind = 'address', value, "
        "NULL), "
        "iif(kind = 'address', NULL, value), comment, network, kind",
        where,
        sql);
}

static void note_block(void *data, struct block_subject subject)
{
    const struct removal *r = data;
    char hex[2 * UINT8_MAX + 1], key[sizeof hex + 16];

    (void)snprintf(
        key,
        sizeof key,
        "%s %s",
        block_kind_name(subject.kind),
        bytes_format_hex(subject.value, '\0', hex, sizeof hex));
    (void)json_object_set_new(r->of_clients, key, json_true());
}

/* --- both --- */

struct kind {
    enum where_list list;
    void (*write_query)(const struct where *where, struct strbuf *sql);
    bool (*add)(void *removal, unsigned n_cells, const struct query_cell *cells);
    json_t *(*run)(const struct act *act, struct act_batch *batch);
};

static const struct kind reservations = {
    WHERE_RESERVATIONS, write_reservations, add_reservation, remove_reservations
};
static const struct kind blocks = { WHERE_BLOCKS, write_blocks, add_block, remove_blocks };

static bool select_rows(struct removal *r, const struct kind *kind, const struct where *where)
{
    const struct http_request *request = r->act.request;
    const struct query_limits limits = { .rows = UINT32_MAX,
                                         .ms = ROWS_LEASES_MS,
                                         .test = where_test(where) };
    const struct query_sink sink = { r, rows_pass_columns, kind->add };
    char sql[WHERE_SQL_MAX], error[QUERY_ERROR_MAX] = "";
    struct strbuf text = strbuf_of(sql, sizeof sql);
    int outcome = ROWS_BUSY;

    kind->write_query(where, &text);
    if (query_gate_enter(request->gate) == 0) {
        outcome = query_run(request->database, sql, &limits, &sink, error);
        query_gate_leave(request->gate);
    }
    if (outcome != 0) {
        handler_query_error(r->act.answer, outcome, error);
    }
    if (r->n_kept > 0) {
        r->act.note = bulk_sentence(
            &r->act.arena,
            "the blocks that are in the settings stay (%u); remove those one by one, or there",
            r->n_kept);
    }
    return outcome == 0;
}

/* Notes what the selected clients have. */
static bool select_clients(struct removal *r)
{
    const struct machine_visitor visitor = { .reservation = note_reservation,
                                             .block = note_block,
                                             .data = r };

    r->of_clients = json_object();
    return r->of_clients != nullptr &&
           machines_visit(r->act.request, r->act.answer, &visitor, &r->act.is_narrowed);
}

static void remove_rows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct kind *kind,
    bool is_of_clients)
{
    struct removal r = {
        .act = { .request = request,
                .answer = answer,
                .run = kind->run,
                .max = ROWS_MAX_IN_PARTS,

                .whole_max = kind == &blocks ? BLOCK_SET_MAX : change_set_rows_max() }
    };
    struct whole_change whole = { .edit_rows = remove_from_map, .edits = &r.act };
    struct where where = {};

    arena_init(&r.act.arena);
    r.whole = &whole;
    r.act.foretell = kind == &reservations ? foretell_removal : nullptr;

    const bool is_read =
        is_of_clients ? select_clients(&r) : where_read(request, answer, kind->list, &where);

    r.act.is_narrowed |= where.n > 0;
    act_answer(&r.act, is_read && select_rows(&r, kind, &where));
    json_decref(r.of_clients);
}

void api_remove_reservations(const struct http_request *request, struct http_answer *answer)
{
    remove_rows(request, answer, &reservations, false);
}

void api_remove_blocks(const struct http_request *request, struct http_answer *answer)
{
    remove_rows(request, answer, &blocks, false);
}

void api_unreserve_machines(const struct http_request *request, struct http_answer *answer)
{
    remove_rows(request, answer, &reservations, true);
}

void api_unblock_machines(const struct http_request *request, struct http_answer *answer)
{
    remove_rows(request, answer, &blocks, true);
}
