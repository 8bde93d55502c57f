#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "server/config/values.h"
#include "server/import/rsc_script.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/reservations/reservation_csv_write.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/reservation_select.h"
#include "server/manage/admin/reservations/reservation_walk.h"
#include "server/manage/admin/reservations/router_charset.h"
#include "server/services/json/object.h"

/* /v1/reservations:export: lists the reservations without loss, in the form of network.yaml. */

constexpr int PAGE_ROWS = 1000;

/* Parses the `next` of a page: the version of the settings, the source and the place in it. */
static bool parse_cursor(const char *text, struct reservation_scan *scan)
{
    char copy[48];
    char *rest = copy;
    uint64_t numbers[3] = {};
    bool is_good = (size_t)snprintf(copy, sizeof copy, "%s", text) < sizeof copy;

    for (unsigned i = 0; i < 3 && is_good; i++) {
        is_good =
            rest != nullptr && values_parse_number(strsep(&rest, "-"), UINT32_MAX, &numbers[i]);
    }
    scan->version = numbers[0];
    scan->cursor = (struct reservation_cursor){ (uint32_t)numbers[1], (uint32_t)numbers[2] };
    return is_good && rest == nullptr && scan->cursor.source < RESERVATIONS_END;
}

static json_t *cursor_json(const struct reservation_scan *s)
{
    return s->cursor.source == RESERVATIONS_END
               ? json_null()
               : json_sprintf("%" PRIu64 "-%u-%u", s->version, s->cursor.source, s->cursor.from);
}

struct page {
    json_t *rows; /* becomes nullptr when out of memory */
    FILE *csv;    /* the same rows, or NULL if they are not wanted as CSV */
    bool is_for_spreadsheet;
};

static void add_row(void *data, const struct reservation_copy *r)
{
    struct page *page = data;
    json_t *row = JSON_OBJ(
        J_VALUE("id", r->version == 0 ? json_null() : reservation_id_json(r->id)),
        J_VALUE("reservation", reservation_to_json(&r->single)),
        J_VALUE("encoded", reservation_hex_json("", r->encoded)));

    if (json_array_append_new(page->rows, row) != 0 ||
        (page->csv != nullptr &&
         !reservation_csv_write(page->csv, &r->single, page->is_for_spreadsheet))) {
        json_decref(page->rows);
        page->rows = nullptr;
    }
}

static void answer_page(
    const struct http_request *request,
    struct http_answer *answer,
    struct reservation_scan scan,
    bool wants_csv,
    bool is_for_spreadsheet)
{
    char *csv = nullptr;
    size_t n = 0;
    struct page page = { json_array(),
                         wants_csv ? open_memstream(&csv, &n) : nullptr,
                         is_for_spreadsheet };

    if (page.csv != nullptr && http_argument(request, "after") == nullptr) {
        reservation_csv_write_header(page.csv);
    }
    scan.visit = add_row;
    scan.data = &page;

    const bool is_read =
        reservations_scan(request, answer, &scan, scan.only == nullptr ? PAGE_ROWS : SIZE_MAX);
    const bool is_whole = page.csv != nullptr ? fclose(page.csv) == 0 : !wants_csv;

    if (is_read) {
        http_answer_json(
            answer,
            MHD_HTTP_OK,
            JSON_OBJ(
                J_VALUE("next", cursor_json(&scan)),
                J_VALUE("reservations", json_incref(is_whole ? page.rows : nullptr)),
                J_TEXT_IF("csv", csv)));
    }
    json_decref(page.rows);
    free(csv);
}

/* The reservations for a script, which sorts them. */
struct hosts {
    struct arena arena;
    struct rsc_host *at;
    size_t n, capacity;
};

static void keep_host(void *data, const struct reservation_copy *r)
{
    struct hosts *all = data;
    struct reservation *value = arena_array(&all->arena, 1, sizeof *value);
    const struct bytes encoded = arena_copy(&all->arena, r->encoded);

    if (all->arena.is_exhausted || reservation_decode(encoded, &all->arena, value) != 0 ||
        !ARRAY_RESERVE(all->at, all->capacity, all->n + 1)) {
        all->arena.is_exhausted = true;
        return;
    }
    all->at[all->n++] =
        (struct rsc_host){ value, arena_copy(&all->arena, r->network), r->single.is_ipv6_alone };
}

/* Returns false with @answer filled in, or when out of memory. */
static bool write_script(
    const struct http_request *request,
    struct http_answer *answer,
    struct reservation_scan scan,
    struct rsc_script *script)
{
    struct hosts all = {};

    arena_init(&all.arena);
    scan.visit = keep_host;
    scan.data = &all;

    const bool is_read =
        reservations_scan(request, answer, &scan, SIZE_MAX) && !all.arena.is_exhausted;

    if (is_read) {
        rsc_script_write(script, all.at, all.n);
    }
    free(all.at);
    arena_deinit(&all.arena);
    return is_read;
}

/* Gives the struct address_lists in call->input a copy of the lists of the settings. */
static bool copy_lists(struct call *call, const struct admin_sources *sources)
{
    const struct address_lists *all =
        &network_map_settings(store_map(sources->store))->address_lists;
    struct address_list *lists = arena_array(&call->arena, all->n_lists + 1, sizeof *lists);
    struct address_lists *copy = call->input;

    copy->lists = lists;
    FOREACH(l, all->lists, lists == nullptr ? 0 : all->n_lists) {
        struct bytes *networks = arena_array(&call->arena, l->n_networks + 1, sizeof *networks);

        for (unsigned i = 0; networks != nullptr && i < l->n_networks; i++) {
            networks[i] = arena_copy(&call->arena, l->networks[i]);
        }
        lists[copy->n_lists++] = (struct address_list){ .name = arena_copy(&call->arena, l->name),
                                                        .tag = arena_copy(&call->arena, l->tag),
                                                        .networks = networks,
                                                        .n_networks = l->n_networks };
    }
    return false;
}

static const struct call_task copy_lists_task = { copy_lists, nullptr };

static void ask_for_charset(struct http_answer *answer, const struct rsc_charset *charset)
{
    http_problem(
        answer,
        MHD_HTTP_UNPROCESSABLE_CONTENT,
        "some texts are not ASCII; name the router's encoding, as in charset=utf-8",
        JSON_OBJ(J_VALUE("charsets", router_charset_choices(charset))));
}

/* The script is not paged, because its options are numbered throughout. */
static void answer_script(
    const struct http_request *request, struct http_answer *answer, struct reservation_scan scan)
{
    struct rsc_charset charset;

    if (!router_charset_read(request, answer, &charset)) {
        return;
    }

    const struct address_lists none = {};
    struct call *call = handler_read(request, &copy_lists_task, &none, sizeof none, answer);

    if (call == nullptr) {
        return;
    }

    char *text = nullptr, *notes = nullptr;
    size_t n_text = 0, n_notes = 0;
    struct rsc_script script = { .to = open_memstream(&text, &n_text),
                                 .notes = open_memstream(&notes, &n_notes),
                                 .lists = call->input,
                                 .charset = &charset };
    bool is_whole = script.to != nullptr && script.notes != nullptr &&
                    write_script(request, answer, scan, &script);

    is_whole = script.to != nullptr && fclose(script.to) == 0 && is_whole;
    is_whole = script.notes != nullptr && fclose(script.notes) == 0 && is_whole;
    if (is_whole && charset.n_samples > 0) {
        ask_for_charset(answer, &charset);
    } else if (is_whole) {
        http_answer_json(
            answer, MHD_HTTP_OK, JSON_OBJ(J_TEXT("rsc", text), J_TEXT("notes", notes)));
    }
    free(text);
    free(notes);
    (void)call_free(call);
}

void api_export_reservations(const struct http_request *request, struct http_answer *answer)
{
    const char *after = http_argument(request, "after");
    struct reservation_scan scan = {};
    struct selected_reservations selected = {};
    struct where where = {};
    bool only_added = false;
    bool wants_csv = false, is_for_spreadsheet = false, wants_script = false;

    if (!handler_read_flag(request, answer, "added", &only_added) ||
        !handler_read_flag(request, answer, "csv", &wants_csv) ||
        !handler_read_flag(request, answer, "rsc", &wants_script) ||
        !handler_read_flag(request, answer, "spreadsheet", &is_for_spreadsheet)) {
        return;
    }
    scan.cursor.source = only_added ? RESERVATIONS_OF_COMMANDS : RESERVATIONS_OF_SETTINGS;
    if (after != nullptr && !parse_cursor(after, &scan)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "after: expected the next of a page", nullptr);
        return;
    }
    if (!where_read(request, answer, WHERE_RESERVATIONS, &where) ||
        (where.n > 0 && !reservations_select(request, answer, &where, &selected))) {
        return;
    }
    scan.only = where.n > 0 ? &selected : nullptr;
    if (query_gate_enter(request->gate) != 0) {
        handler_query_error(answer, ROWS_BUSY, nullptr);
        free(selected.at);
        return;
    }
    if (wants_script) {
        answer_script(request, answer, scan);
    } else {
        answer_page(request, answer, scan, wants_csv || is_for_spreadsheet, is_for_spreadsheet);
    }
    http_answer_seal(answer);
    query_gate_leave(request->gate);
    free(selected.at);
}
