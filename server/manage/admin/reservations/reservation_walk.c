#include "server/manage/admin/reservations/reservation_walk.h"

#include "server/manage/admin/common/loop_read.h"
#include "storage/settings/network6.h"
#include "storage/settings/reservation_id.h"

/* --- on the loop thread --- */

struct placed_reservation reservation_place(
    const struct network_map *map, const struct operator_reservation *row)
{
    return (struct placed_reservation){
        .value = &row->value,
        .network = operator_reservation_network(map, row),
        .subnet = operator_reservation_subnet(map, row),
        .row = row,
    };
}

struct single_reservation reservation_single(const struct placed_reservation *p)
{
    struct single_reservation single = { .value = *p->value,
                                         .is_ipv6_alone =
                                             p->subnet == NULL && !p->value->is_global };

    if (p->subnet != NULL) {
        single.subnet = p->subnet->prefix;
    } else if (p->network != NULL) {
        single.value.network = p->network->name;
    }
    return single;
}

uint64_t reservation_view_id(const struct placed_reservation *p)
{
    return p->row != NULL ? p->row->id
                          : reservation_settings_id(p->map, p->network, p->subnet, p->value, NULL);
}

struct walker {
    const struct network_map *map;
    struct reservation_cursor *cursor;
    bool (*visit)(void *data, const struct placed_reservation *p);
    void *data;
    uint32_t n_passed; /* reservations of the settings in the lists so far */
    bool goes_on;
};

/* Walks the @count reservations of @list, which belong to @n and @subnet. */
static void walk_list(
    struct walker *w,
    const struct network *n,
    const struct subnet *subnet,
    const struct reservation *list,
    unsigned count)
{
    uint32_t first = w->n_passed;

    w->n_passed += count;
    while (w->goes_on && w->cursor->from < w->n_passed) {
        const struct placed_reservation p = {
            &list[w->cursor->from++ - first], n, subnet, NULL, w->map
        };

        w->goes_on = w->visit(w->data, &p);
    }
}

static void walk_settings(struct walker *w, const struct settings *settings)
{
    for (unsigned i = 0; i < settings->n_networks && w->goes_on; i++) {
        const struct network *n = &settings->networks[i];

        for (unsigned k = 0; k < n->n_subnets; k++) {
            walk_list(
                w, n, &n->subnets[k], n->subnets[k].reservations, n->subnets[k].n_reservations);
        }
        walk_list(w, n, NULL, n->ipv6.reservations, n->ipv6.n_reservations);
    }
    walk_list(w, NULL, NULL, settings->reservations, settings->n_reservations);
}

static void walk_commands(struct walker *w, const struct network_map *map)
{
    const struct reservation_table *table = operator_reservations(map);
    const struct operator_reservation *row = NULL;

    while (w->goes_on && (row = reservation_table_next(table, &w->cursor->from)) != NULL) {
        const struct placed_reservation p = reservation_place(map, row);

        w->goes_on = w->visit(w->data, &p);
    }
}

void reservations_walk(
    const struct network_map *map,
    struct reservation_cursor *cursor,
    bool (*visit)(void *data, const struct placed_reservation *p),
    void *data)
{
    struct walker w = { map, cursor, visit, data, .goes_on = true };

    while (w.goes_on && cursor->source < RESERVATIONS_END) {
        if (cursor->source == RESERVATIONS_OF_SETTINGS) {
            walk_settings(&w, network_map_settings(map));
        } else {
            walk_commands(&w, map);
        }
        if (w.goes_on) {
            *cursor = (struct reservation_cursor){ .source = cursor->source + 1 };
        }
    }
}

static bool keep_place(void *data, const struct placed_reservation *p)
{
    struct placed_reservation *wanted = data;

    if (p->value == wanted->value) {
        *wanted = *p;
    }
    return p->value != wanted->value;
}

struct placed_reservation reservation_place_in_settings(
    const struct network_map *map, const struct reservation *value)
{
    struct placed_reservation p = { .value = value };

    reservations_walk(map, &(struct reservation_cursor){ .from = 0 }, keep_place, &p);
    return p;
}

/* --- copies for an HTTP thread --- */

enum { COPIES_PER_CALL = 256 }; /* so that clients do not wait for the loop */

struct copies {
    struct reservation_cursor cursor;
    uint64_t version;
    size_t n, max;

    struct {
        uint64_t id, view_id, version;
        struct ip4_prefix subnet;
        bool is_ipv6_alone;
        struct bytes encoded;
    } at[COPIES_PER_CALL];
};

static bool copy_one(void *data, const struct placed_reservation *p)
{
    struct call *call = data;
    struct copies *c = call->input;
    const struct single_reservation single = reservation_single(p);

    c->at[c->n].id = p->row == NULL ? 0 : p->row->id;
    c->at[c->n].view_id = reservation_view_id(p);
    c->at[c->n].version = p->row == NULL ? 0 : p->row->version;
    c->at[c->n].subnet = single.subnet;
    c->at[c->n].is_ipv6_alone = single.is_ipv6_alone;
    if (reservation_encode(&single.value, &call->arena, &c->at[c->n].encoded) != 0) {
        call->arena.is_exhausted = true;
    }
    return ++c->n < c->max;
}

static bool copy_batch(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    struct copies *c = call->input;

    c->version = network_map_version(map);
    reservations_walk(map, &c->cursor, copy_one, call);
    return false;
}

static bool visit_copies(const struct reservation_scan *scan, const struct copies *c)
{
    struct arena arena;
    bool is_good = true;

    arena_init(&arena);
    for (size_t i = 0; i < c->n && is_good; i++) {
        struct reservation_copy r = {
            .id = c->at[i].id,
            .view_id = c->at[i].view_id,
            .version = c->at[i].version,
            .single = { .subnet = c->at[i].subnet, .is_ipv6_alone = c->at[i].is_ipv6_alone },
            .encoded = c->at[i].encoded,
        };

        is_good = reservation_decode(r.encoded, &arena, &r.single.value) == 0;
        if (is_good) {
            scan->visit(scan->data, &r);
        }
    }
    arena_deinit(&arena);
    return is_good;
}

bool reservations_scan(
    const struct http_request *request,
    struct http_answer *answer,
    struct reservation_scan *scan,
    size_t limit)
{
    static const struct call_task task = { copy_batch, NULL };
    bool is_good = true;

    while (is_good && limit > 0 && scan->cursor.source < RESERVATIONS_END) {
        const struct copies wanted = { .cursor = scan->cursor,
                                       .max = limit < COPIES_PER_CALL ? limit : COPIES_PER_CALL };
        struct call *call = handler_read(request, &task, &wanted, sizeof wanted, answer);

        if (call == NULL) {
            return false;
        }

        const struct copies *c = call->input;
        bool is_outdated = scan->cursor.source == RESERVATIONS_OF_SETTINGS && scan->version != 0 &&
                           scan->version != c->version;

        if (is_outdated) {
            http_problem(
                answer,
                MHD_HTTP_CONFLICT,
                "the settings have changed meanwhile; start again",
                NULL);
        }
        is_good = !is_outdated && visit_copies(scan, c);
        scan->cursor = c->cursor;
        scan->version = scan->version == 0 ? c->version : scan->version;
        limit -= c->n;
        (void)call_free(call);
    }
    return is_good;
}
