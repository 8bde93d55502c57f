#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/common/settings_body.h"
#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/reservations/change_set.h"
#include "server/manage/admin/reservations/old_device.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/reservation_select.h"
#include "server/services/json/member.h"

/* The handlers of /v1/reservations. */

static const char none[] = "there is no such reservation";

/* --- the list --- */

/* The lease columns by which a reservation is matched, in order of preference. An IPv4 reservation
 * by DUID alone is matched by its address. */
static const struct mark {
    const char *name;
    enum lease_column column;
} marks[] = {
    { "hw_address",    LEASE_COLUMN_HW_ADDRESS    },
    { "client_id",     LEASE_COLUMN_CLIENT_ID     },
    { "circuit_id",    LEASE_COLUMN_CIRCUIT_ID    },
    { "remote_id",     LEASE_COLUMN_REMOTE_ID     },
    { "address",       LEASE_COLUMN_ADDRESS       },
    { "duid",          LEASE_COLUMN_DUID          },
    { "interface_id",  LEASE_COLUMN_INTERFACE_ID  },
    { "subscriber_id", LEASE_COLUMN_SUBSCRIBER_ID },
};

static const struct mark *mark_of(const json_t *row)
{
    unsigned i = 0;

    while (i + 1 < ARRAY_LENGTH(marks) && !json_is_string(json_object_get(row, marks[i].name))) {
        i++;
    }
    return &marks[i];
}

/* Returns nullptr if @row has no mark. Jansson neither sets nor finds such a key. */
static const char *value_of(const json_t *row)
{
    return json_string_value(json_object_get(row, mark_of(row)->name));
}

/* For each of the marks, @seen maps the wanted values to the last renewal of a lease with that
 * value; 0: never. */
static void record_sighting(json_t *const *seen, const struct lease *l, const struct lease_v6 *v6)
{
    char text[LEASE_CELL_TEXT_MAX];

    for (unsigned i = 0; i < ARRAY_LENGTH(marks); i++) {
        if (json_object_size(seen[i]) > 0) {
            struct lease_cell cell = lease_cell_of(marks[i].column, l, v6, nullptr);

            (void)lease_cell_text(&cell, text);

            json_t *at = json_object_get(seen[i], text);

            if (at != nullptr && json_integer_value(at) < l->renewed_at.ms) {
                (void)json_integer_set(at, l->renewed_at.ms);
            }
        }
    }
}

static void add_sightings(const struct lease_cache *cache, json_t *rows)
{
    json_t *seen[ARRAY_LENGTH(marks)];
    size_t i = 0;
    json_t *row = nullptr;
    struct lease l;

    for (unsigned k = 0; k < ARRAY_LENGTH(marks); k++) {
        seen[k] = json_object();
    }
    json_array_foreach(rows, i, row) {
        (void)json_object_set_new(seen[mark_of(row) - marks], value_of(row), json_integer(0));
    }
    for (uint32_t slot = 0; slot < lease_cache_slots(cache); slot++) {
        if (lease_cache_at(cache, slot, &l)) {
            record_sighting(seen, &l, lease_cache_v6(cache, slot));
        }
    }
    json_array_foreach(rows, i, row) {
        const json_t *at = json_object_get(seen[mark_of(row) - marks], value_of(row));
        char text[INSTANT_TEXT_MAX];
        struct instant t = { json_integer_value(at) };

        (void)json_object_set_new(
            row, "seen_at", t.ms == 0 ? json_null() : json_string(instant_format(t, text)));
        oui_add(row);
    }
    for (unsigned k = 0; k < ARRAY_LENGTH(marks); k++) {
        json_decref(seen[k]);
    }
}

/* Adds `seen_at` and the vendor to the page. Its JSON tree is many times larger than the text, so
 * it is built under the cache's lock, for one request at a time. */
static void add_seen(const struct http_request *request, struct http_answer *answer)
{
    char *text = TAKE(answer->body);
    json_t *page = nullptr;

    oui_refresh();
    if (lease_cache_enter(request->leases) != 0) {
        handler_query_error(answer, ROWS_BUSY, nullptr);
        free(text);
        return;
    }
    page = json_loads(text, 0, nullptr);
    free(text);
    add_sightings(request->leases, json_object_get(page, "reservations"));
    http_answer_json(answer, MHD_HTTP_OK, page);
    http_answer_seal(answer);
    lease_cache_leave(request->leases);
}

void api_list_reservations(const struct http_request *request, struct http_answer *answer)
{
    struct where where = {};
    bool wants_seen = false;

    if (!handler_read_flag(request, answer, "seen", &wants_seen) ||
        !where_read(request, answer, WHERE_RESERVATIONS, &where)) {
        return;
    }
    reservations_answer_page(request, answer, &where);
    if (wants_seen && answer->status == MHD_HTTP_OK && answer->body != nullptr) {
        add_seen(request, answer);
    }
}

/* --- one reservation --- */

/* Parses the ID or address in the path. Returns false, with 400 in @answer, if it is invalid. */
static bool read_name(
    const struct http_request *request, struct http_answer *answer, struct reservation_name *ret)
{
    if (reservation_name_parse(request->captures[0], ret)) {
        return true;
    }
    http_problem(
        answer,
        MHD_HTTP_BAD_REQUEST,
        "a reservation is named by its id, 16 hex digits, or by its address",
        nullptr);
    return false;
}

static json_t *find_row(const struct http_request *request, struct http_answer *answer, uint64_t id)
{
    char sql[96];

    (void)snprintf(
        sql, sizeof sql, "SELECT * FROM reservations WHERE id = '%016" PRIx64 "' LIMIT 1", id);
    return handler_find_row(request, answer, sql, none);
}

/* Sets call->id and call->json to those of the row with an id, or else of an address. */
static bool find_stored(struct call *call, const struct admin_sources *sources)
{
    struct reservation_name *name = call->input;
    struct placed_reservation p = reservation_find(store_map(sources->store), name);

    name->id = 0;
    p = p.value != nullptr ? p : reservation_find(store_map(sources->store), name);
    if (p.value != nullptr) {
        const struct single_reservation single = reservation_single(&p);

        call->id = reservation_view_id(&p);
        call->json = reservation_to_json(&single);
    }
    return false;
}

static const struct call_task find_task = { find_stored, nullptr };

struct search {
    uint64_t id;
    json_t *found;
};

static void keep_wanted(void *data, const struct reservation_copy *r)
{
    struct search *s = data;

    s->found = s->found == nullptr && r->id == s->id ? reservation_to_json(&r->single) : s->found;
}

/* Returns the exact reservation for @row of the view, which shows some octets as hex, like a text
 * that looks so. Returns NULL with @answer filled in. */
static json_t *stored_json(
    const struct http_request *request, struct http_answer *answer, const json_t *row)
{
    struct search search = { .id = strtoull(member_text(row, "id"), nullptr, 16) };
    struct reservation_scan scan = { .visit = keep_wanted, .data = &search };
    struct reservation_name name = { .id = search.id };

    (void)ip4_parse(member_text(row, "address"), &name.address);

    struct call *call = handler_read(request, &find_task, &name, sizeof name, answer);
    bool is_good = call != nullptr;

    search.found = is_good && call->id == search.id ? json_deep_copy(call->json) : nullptr;
    (void)call_free(call);
    /* The settings have no index by id. */
    while (is_good && search.found == nullptr && scan.cursor.source == RESERVATIONS_OF_SETTINGS) {
        is_good = reservations_scan(request, answer, &scan, RESERVATION_COPIES_MAX);
    }
    if (is_good && search.found == nullptr) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, none, nullptr);
    }
    return search.found;
}

void api_get_reservation(const struct http_request *request, struct http_answer *answer)
{
    struct reservation_name name;

    if (!read_name(request, answer, &name)) {
        return;
    }
    if (name.id == 0) {
        struct call *call = handler_read(request, &find_task, &name, sizeof name, answer);

        if (call == nullptr) {
            return;
        }
        name.id = call->id;
        (void)call_free(call);
    }

    json_t *row = find_row(request, answer, name.id);

    /* The stored value may be newer than the row, but never older. If it is newer, the row's ETag
     * is stale, and If-Match rejects a change. */
    json_t *fields = row == nullptr ? nullptr : stored_json(request, answer, row);

    if (fields == nullptr) {
        json_decref(row);
        return;
    }
    answer->etag = (uint64_t)json_integer_value(json_object_get(row, "version"));
    (void)json_object_set_new(row, "reservation", fields);
    http_answer_json(answer, MHD_HTTP_OK, row);
}

/* --- changes --- */

/* Returns the address or prefix in @name, with its value in @text. An id has none. */
static struct reservation_default default_of(
    const struct reservation_name *name, char text[PREFIX6_TEXT_MAX])
{
    if (name->v6.length == IP6_BITS) {
        return (struct reservation_default){ "address6", ip6_format(name->v6.address, text) };
    }
    if (name->v6.length != 0) {
        return (struct reservation_default){ "prefixes", prefix6_format(name->v6, text) };
    }
    return ip4_is_any(name->address)
               ? RESERVATION_NO_DEFAULT
               : (struct reservation_default){ "address", ip4_format(name->address, text) };
}

/* Parses the body into @ret. It need not repeat the address in @name. Returns false, with 422 in
 * @answer if it has errors, or 413 if its aliases stand for too much. */
static bool read_body(
    const struct http_request *request,
    struct http_answer *answer,
    const struct reservation_name *name,
    struct arena *arena,
    struct single_reservation *ret)
{
    if (!settings_body_fits(request, answer)) {
        return false;
    }

    char text[PREFIX6_TEXT_MAX];
    struct config_problems *problems = calloc(1, sizeof *problems);
    const int r =
        problems == nullptr
            ? ERR_NOMEM
            : reservation_json_parse(request->body, default_of(name, text), arena, problems, ret);

    if (r == RESERVATION_TEXT_INVALID) {
        http_problem(
            answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "the reservation has errors; nothing is changed",
            handler_problems_json(problems));
    }
    free(problems);
    return r == 0;
}

static bool release_old_device(
    const struct http_request *request, struct http_answer *answer, uint64_t id)
{
    json_t *row = find_row(request, answer, id);
    const bool is_done = row != nullptr && old_device_release(request, answer, row);

    json_decref(row);
    return is_done;
}

/* Makes the one @change, whose value is in the body unless it @removes. */
static void answer_change(
    const struct http_request *request,
    struct http_answer *answer,
    struct reservation_change change,
    bool removes)
{
    struct single_reservation value = {};
    struct arena arena;
    struct change_set set = { .changes = &change, .n = 1, .is_single = true, .arena = &arena };
    bool is_forced = false;

    if (!handler_read_flag(request, answer, "force", &is_forced)) {
        return;
    }
    set.refuses_harm = !is_forced;
    arena_init(&arena);
    if (removes || read_body(request, answer, &change.name, &arena, &value)) {
        change.value = removes ? nullptr : &value;

        json_t *result = change_set_run_whole(request, answer, &set);

        if (result != nullptr && change.is_old_device_gone &&
            !release_old_device(request, answer, change.new_id)) {
            json_decref(result);
            result = nullptr;
        }
        change_set_answer(answer, result);
    }
    arena_deinit(&arena);
}

void api_add_reservation(const struct http_request *request, struct http_answer *answer)
{
    answer_change(request, answer, (struct reservation_change){ .may_exist = true }, false);
}

static bool is_id_of_settings(const struct http_request *request, uint64_t id)
{
    struct http_answer unused = {};
    json_t *row = find_row(request, &unused, id);
    const bool is_there = strcmp(member_text(row, "origin"), "file") == 0;

    json_decref(row);
    http_answer_deinit(&unused);
    return is_there;
}

/* Parses the name in the path, and If-Match. Returns false with 400 in @answer. */
static bool read_target(
    const struct http_request *request, struct http_answer *answer, struct reservation_change *ret)
{
    uint64_t version = 0;

    if (!read_name(request, answer, &ret->name) ||
        !handler_read_if_match(request, answer, &version)) {
        return false;
    }
    ret->version = version == UINT64_MAX ? 0 : version == 0 ? CHANGE_NO_VERSION : version;
    return true;
}

void api_put_reservation(const struct http_request *request, struct http_answer *answer)
{
    const char *unless = http_header(request, MHD_HTTP_HEADER_IF_NONE_MATCH);
    struct reservation_change change = {};

    if (read_target(request, answer, &change) &&
        handler_read_flag(request, answer, "old-device-gone", &change.is_old_device_gone)) {
        /* RFC 9110 13.1.2 */
        change.version =
            unless != nullptr && strcmp(unless, "*") == 0 ? CHANGE_NO_VERSION : change.version;
        change.may_add = change.name.id != 0 && !is_id_of_settings(request, change.name.id);
        answer_change(request, answer, change, false);
    }
}

void api_delete_reservation(const struct http_request *request, struct http_answer *answer)
{
    struct reservation_change change = {};

    if (read_target(request, answer, &change)) {
        answer_change(request, answer, change, true);
    }
}
