#include <string.h>

#include "base/array.h"
#include "base/reader.h"
#include "server/dhcp/exchange/holds.h"
#include "server/dhcp/policy/admission.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/common/shown_name.h"
#include "server/manage/admin/leases/columns.h"
#include "server/manage/admin/leases/lent.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/networks/address_map.h"
#include "server/manage/admin/networks/subnet_options.h"
#include "server/services/json/object.h"

/*
 * GET /v1/networks/{network}/map: the address map of one subnet. The loop thread copies the data,
 * and the HTTP thread builds the JSON for the addresses. Large subnets are counted in several
 * calls.
 */
constexpr int PAGE = 256; /* addresses with details, and blocks per zoom level */

/* The details of one address. */
struct detail {
    struct ip4 address;
    const char *what; /* its owner or purpose; nullptr if the state says enough */
    uint32_t node;
    struct bytes name, label, comment;
    bool has_lease;
    struct lease lease; /* with wall-clock times */
};

struct wanted {
    char network[HTTP_CAPTURE_MAX];
    struct ip4 from; /* IP4_ANY: start at the first lease */
    bool has_details;

    const char *lack; /* the 404 message, or nullptr */
    struct ip4_prefix subnet;
    unsigned n_subnets;
    struct ip4_prefix *subnets;
    unsigned n_details;
    struct detail *details;
};

/* Returns the aligned block of @size addresses that contains @address, or all of @subnet if that is
 * smaller. */
static struct ip4_range part_of(struct ip4_prefix subnet, struct ip4 address, uint64_t size)
{
    const struct ip4_range whole = { subnet.network, ip4_prefix_last(subnet) };
    uint32_t first = (uint32_t)(address.value - address.value % size);

    return ip4_range_size(whole) <= size
               ? whole
               : (struct ip4_range){ ip4_of(first), ip4_of((uint32_t)(first + size - 1)) };
}

/* --- on the loop thread --- */

static const struct subnet *find_subnet(
    const struct network_map *map, struct wanted *w, const struct network **ret_network)
{
    const struct network *network = network_map_by_name(map, bytes_of_text(w->network));
    const struct network *of = nullptr;
    const struct subnet *subnet = nullptr;
    struct ip4 address;

    if (network == nullptr && ip4_parse(w->network, &address) &&
        network_map_subnet_of(map, address, &network) != nullptr && ip4_is_any(w->from)) {
        w->from = address;
    }
    *ret_network = network;
    if (network == nullptr || network->n_subnets == 0) {
        w->lack = network == nullptr ? "no network has this name or address" : "it has no subnet";
        return nullptr;
    }
    if (ip4_is_any(w->from)) {
        return &network->subnets[0];
    }
    subnet = network_map_subnet_of(map, w->from, &of);
    w->lack =
        subnet != nullptr && of == network ? nullptr : "from: the network has no such address";
    return w->lack == nullptr ? subnet : nullptr;
}

/* Returns the first leased address from the start of the first pool on, or else that start. */
static struct ip4 where_to_begin(const struct address_map *m)
{
    const struct subnet *s = m->subnet;
    struct ip4 first = s->n_pools > 0 ? s->pools[0].range.first : s->prefix.network;
    uint64_t cursor = first.value;
    struct lease l;

    return lease_table_next(store_leases(m->sources->store), &cursor, &l) &&
                   ip4_prefix_contains(s->prefix, l.address)
               ? l.address
               : first;
}

static bool names_router(struct option_list options, struct ip4 address)
{
    for (unsigned i = 0; i < options.n; i++) {
        struct reader in = reader_of(options.at[i].value);

        while (options.at[i].code == OPTION_ROUTERS && in.rest.n >= sizeof address.value) {
            if (reader_u32(&in) == address.value) {
                return true;
            }
        }
    }
    return false;
}

static const char *owner_of(const struct address_map *m, struct ip4 address, uint32_t *ret_node)
{
    struct serving_view view;

    if (ip4_equal(address, m->network->service_address)) {
        return "service";
    }
    replica_serving(m->sources->replica, m->network->name, &view);
    FOREACH(node, view.nodes, view.n) {
        bool has = ip4_equal(node->server_id, address) || ip4_equal(node->address, address);

        for (unsigned i = 0; i < node->n_other_ids; i++) {
            has = has || ip4_equal(node->other_ids[i], address);
        }
        if (has) {
            *ret_node = node->node;
            return "node";
        }
    }
    if (names_router(m->subnet->options, address) || names_router(m->network->options, address) ||
        names_router(network_map_settings(store_map(m->sources->store))->options, address)) {
        return "router";
    }
    if (network_map_is_named(store_map(m->sources->store), address)) {
        return "server";
    }
    return address_map_has_record(m, address) ? "record" : "relay";
}

static void copy_lease(struct arena *arena, const struct address_map *m, struct detail *d)
{
    const struct wall *wall = store_wall(m->sources->store);
    struct lease *l = &d->lease;

    for (unsigned i = 0; i < LEASE_TEXTS; i++) {
        l->texts[i] = arena_copy(arena, l->texts[i]);
    }
    l->renewed_at = wall_of(wall, l->renewed_at);
    l->held_until = wall_of(wall, l->held_until);
    d->name = d->name.n > 0 ? d->name : l->hostname;
}

static struct detail detail_of(
    struct arena *arena, const struct address_map *m, struct ip4 address, char state)
{
    const struct network_map *map = store_map(m->sources->store);
    const struct reservation *r = network_map_reservation_of_address(map, address);
    const struct block *block = block_table_of_address(network_map_blocks(map), address);
    struct detail d = { .address = address };
    struct lease stored;

    d.has_lease =
        address_map_holder(m, address, &d.lease) && !lease_period_is_idle(&d.lease.period);
    d.node = state == ADDRESS_SPARE ? d.lease.node : 0;
    if (r != nullptr) {
        d.what = "reserved";
        d.name = arena_copy(arena, r->hostname);
        d.comment = arena_copy(arena, r->comment);
    }
    if (block != nullptr) {
        d.what = "blocked";
        d.comment = arena_copy(arena, block->comment);
    }
    if (d.has_lease) {
        copy_lease(arena, m, &d);
    } else {
        d.lease = (struct lease){
            .hw_address = r == nullptr ? (struct bytes){} : arena_copy(arena, r->hw_address),
        };
    }
    if (d.has_lease && lease_table_find(store_leases(m->sources->store), address, &stored) &&
        lease_period_is_idle(&stored.period)) {
        d.what = "lent";
    }
    d.label =
        arena_copy(arena, store_label(m->sources->store, d.lease.client_key, d.lease.hw_address));
    if (state == ADDRESS_OWN) {
        d.what = owner_of(m, address, &d.node);
    }
    return d;
}

static void collect_details(struct call *call, const struct address_map *m, const char *cells)
{
    struct wanted *w = call->input;
    struct ip4_range page = part_of(w->subnet, w->from, PAGE);

    w->details = arena_alloc(&call->arena, PAGE * sizeof *w->details);
    for (unsigned i = 0; w->details != nullptr && i < ip4_range_size(page); i++) {
        if (cells[i] != ADDRESS_FREE && cells[i] != ADDRESS_OUT) {
            w->details[w->n_details++] =
                detail_of(&call->arena, m, ip4_of(page.first.value + i), cells[i]);
        }
    }
}

static void put_use(json_t *object, struct pool_figures use, uint64_t recallable)
{
    (void)json_object_set_new(object, "recallable", json_integer((json_int_t)recallable));
    (void)json_object_set_new(object, "size", json_integer((json_int_t)use.size));
    (void)json_object_set_new(object, "used", json_integer((json_int_t)use.used));
    (void)json_object_set_new(object, "free", json_integer((json_int_t)use.free));
}

/* Adds the utilization of the subnet, and of each pool listed in @json. */
static void add_use(json_t *json, const struct admin_sources *sources, const struct subnet *subnet)
{
    const struct store *store = sources->store;
    uint64_t all_recallable = 0;
    unsigned n = 0;
    const struct pool_map *pools = network_map_pools(store_map(store), subnet, &n);
    struct pool_figures all = {};

    for (unsigned i = 0; i < n; i++) {
        json_t *listed =
            json_array_get(json_object_get(json, "pools"), (size_t)(pools[i].pool - subnet->pools));
        struct pool_figures use = {};
        uint64_t recallable = exchanges_recallable4(sources->exchanges, &pools[i], 1).used;

        pool_figures_add(&use, store_map(store), store_leases(store), &pools[i], 1);
        for (struct lent_walk w = {}; use.free > 0 && lent_next_free(sources, &w);) {
            if (!w.is_ipv6 && ip4_range_contains(pools[i].range, w.row.address)) {
                use.used++;
                use.free--;
            }
        }
        recallable = recallable < use.used ? recallable : use.used;
        all_recallable += recallable;
        all.size += use.size;
        all.used += use.used;
        all.free += use.free;
        if (listed != nullptr) {
            put_use(listed, use, recallable);
        }
    }
    put_use(json, all, all_recallable);
}

static json_t *subnet_json(const struct address_map *m, struct ip4 first, struct bytes cells)
{
    const struct store *store = m->sources->store;
    char subnet[IP4_PREFIX_TEXT_MAX], from[IP4_TEXT_MAX];
    json_t *json = JSON_OBJ(
        J_BYTES("network", m->network->name),
        J_TEXT("subnet", ip4_prefix_format(m->subnet->prefix, subnet)),
        J_TEXT("from", ip4_format(first, from)),
        J_BYTES("cells", cells),
        J_VALUE(
            "next_free",
            JSON_OBJ(
                J_VALUE("inside", rows_address(address_map_next_inside(m))),
                J_VALUE("outside", rows_address(address_map_next_outside(m))))));

    subnet_options_add(json, network_map_settings(store_map(store)), m->network, m->subnet);
    add_use(json, m->sources, m->subnet);
    return json;
}

static bool collect_map(struct call *call, const struct admin_sources *sources)
{
    struct wanted *w = call->input;
    const struct network *network = nullptr;
    const struct subnet *subnet = find_subnet(store_map(sources->store), w, &network);
    char cells[ADDRESS_MAP_CELLS_MAX];
    struct address_map m;

    if (subnet == nullptr) {
        return false;
    }
    address_map_init(&m, sources, &call->arena, network, subnet);
    w->subnet = subnet->prefix;
    w->from = ip4_is_any(w->from) ? where_to_begin(&m) : w->from;
    w->subnets = arena_alloc(&call->arena, network->n_subnets * sizeof *w->subnets);
    for (; w->subnets != nullptr && w->n_subnets < network->n_subnets; w->n_subnets++) {
        w->subnets[w->n_subnets] = network->subnets[w->n_subnets].prefix;
    }

    bool is_small = 1ULL << (32 - subnet->prefix.length) <= ADDRESS_MAP_CELLS_MAX;
    struct ip4_range shown = part_of(w->subnet, w->from, is_small ? ADDRESS_MAP_CELLS_MAX : PAGE);
    unsigned n = (unsigned)ip4_range_size(shown);

    address_map_cells(&m, shown.first, n, cells);
    if (w->has_details) {
        collect_details(
            call, &m, cells + (part_of(w->subnet, w->from, PAGE).first.value - shown.first.value));
    }
    call->json = subnet_json(&m, shown.first, bytes_of(cells, n));
    return false;
}

struct counting {
    struct ip4_range range;
    uint32_t size; /* addresses per block */
    struct address_count counts[PAGE];
};

static bool count(struct call *call, const struct admin_sources *sources)
{
    struct counting *c = call->input;
    struct address_map m = { .sources = sources };

    m.subnet = network_map_subnet_of(store_map(sources->store), c->range.first, &m.network);
    if (m.subnet != nullptr) { /* nullptr if the settings have changed meanwhile */
        address_map_count(&m, c->range, c->size, c->counts);
    }
    return false;
}

/* --- on the HTTP thread --- */

/* Counts the used and free addresses of @range in blocks of @size. Returns nullptr with @answer
 * filled in, or when out of memory. */
static json_t *level_json(
    const struct http_request *request,
    struct http_answer *answer,
    struct ip4_range range,
    uint32_t size)
{
    static const struct call_task task = { count, nullptr };
    uint64_t all = ip4_range_size(range);
    uint64_t step = all < ADDRESS_MAP_COUNTED_MAX ? all : ADDRESS_MAP_COUNTED_MAX;
    struct address_count counts[PAGE] = {};

    for (uint64_t done = 0; done < all; done += step) {
        struct ip4 first = ip4_of((uint32_t)(range.first.value + done));
        const struct counting part = {
            .range = { first, ip4_of((uint32_t)(first.value + step - 1)) },
            .size = size,
        };
        struct call *call = handler_read(request, &task, &part, sizeof part, answer);

        if (call == nullptr) {
            return nullptr;
        }
        for (uint64_t i = 0; i * size < step; i++) {
            struct address_count got = ((const struct counting *)call->input)->counts[i];

            counts[done / size + i].used += got.used;
            counts[done / size + i].free += got.free;
        }
        (void)call_free(call);
    }

    json_t *used = json_array(), *vacant = json_array();

    for (uint64_t i = 0; i < all / size; i++) {
        (void)json_array_append_new(used, json_integer(counts[i].used));
        (void)json_array_append_new(vacant, json_integer(counts[i].free));
    }
    return JSON_OBJ(
        J_TEXT("from", IP4_TEXT(range.first)),
        J_INT("size", size),
        J_VALUE("used", used),
        J_VALUE("free", vacant));
}

/* Returns the zoom levels of blocks around w->from, coarsest first. */
static json_t *blocks_json(
    const struct http_request *request, struct http_answer *answer, const struct wanted *w)
{
    uint64_t all = 1ULL << (32 - w->subnet.length);
    json_t *levels = json_array();

    for (uint64_t size = PAGE; all > ADDRESS_MAP_CELLS_MAX && size < all; size *= PAGE) {
        json_t *level =
            level_json(request, answer, part_of(w->subnet, w->from, size * PAGE), (uint32_t)size);

        if (json_array_insert_new(levels, 0, level) != 0) {
            json_decref(levels);
            return nullptr;
        }
    }
    return levels;
}

static void add_cell(json_t *row, const char *name, struct lease_cell cell)
{
    char text[LEASE_CELL_TEXT_MAX];

    if (lease_cell_text(&cell, text) > 0) {
        (void)json_object_set_new(row, name, json_string(text));
    }
}

static void add_note(json_t *row, const char *name, struct bytes text)
{
    if (text.n > 0) {
        (void)json_object_set_new(row, name, json_stringn((const char *)text.at, text.n));
    }
}

static json_t *detail_json(const struct detail *d)
{
    static const enum lease_column of_lease[] = {
        LEASE_COLUMN_CLIENT_ID,
        LEASE_COLUMN_RENEWED_AT,
        LEASE_COLUMN_HELD_UNTIL,
    };

    json_t *row = JSON_OBJ(
        J_VALUE("address", rows_address(d->address)),
        J_TEXT_IF("what", d->what),
        J_VALUE_IF("node", d->node == 0 ? nullptr : json_integer(d->node)));

    add_cell(row, "hostname", (struct lease_cell){ .kind = LEASE_CELL_TEXT, .bytes = d->name });
    add_cell(
        row, "hw_address", lease_cell_of(LEASE_COLUMN_HW_ADDRESS, &d->lease, nullptr, nullptr));
    add_note(row, "name", shown_name(d->name, d->lease.client_hostname));
    add_note(row, "label", d->label);
    add_note(row, "comment", d->comment);
    for (size_t i = 0; d->has_lease && i < sizeof of_lease / sizeof *of_lease; i++) {
        add_cell(
            row,
            lease_column_name(of_lease[i]),
            lease_cell_of(of_lease[i], &d->lease, nullptr, nullptr));
    }
    oui_add(row);
    return row;
}

static json_t *map_json(struct call *call, json_t *blocks_take)
{
    const struct wanted *w = call->input;
    json_t *subnets = json_array();
    char text[IP4_PREFIX_TEXT_MAX];

    for (unsigned i = 0; i < w->n_subnets; i++) {
        (void)json_array_append_new(subnets, json_string(ip4_prefix_format(w->subnets[i], text)));
    }
    (void)json_object_set_new(call->json, "subnets", subnets);
    (void)json_object_set_new(call->json, "blocks", blocks_take);
    (void)json_object_set_new(call->json, "at", json_string(ip4_format(w->from, text)));
    if (w->has_details) {
        json_t *addresses = json_array();

        oui_refresh();
        for (unsigned i = 0; i < w->n_details; i++) {
            (void)json_array_append_new(addresses, detail_json(&w->details[i]));
        }
        (void)json_object_set_new(call->json, "addresses", addresses);
    }
    return json_incref(call->json);
}

void api_get_network_map(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { collect_map, nullptr };
    const char *from = http_argument(request, "from");
    struct wanted wanted = {};

    if (from != nullptr && !ip4_parse(from, &wanted.from)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "from: expected an IPv4 address", nullptr);
        return;
    }
    if (!handler_read_flag(request, answer, "details", &wanted.has_details)) {
        return;
    }
    memcpy(wanted.network, request->captures[0], sizeof wanted.network);

    struct call *call = handler_read(request, &task, &wanted, sizeof wanted, answer);
    const struct wanted *w = call == nullptr ? nullptr : call->input;
    json_t *blocks = w == nullptr || w->lack != nullptr ? nullptr : blocks_json(request, answer, w);

    if (blocks != nullptr) {
        http_answer_json(answer, MHD_HTTP_OK, map_json(call, blocks));
    } else if (w != nullptr && w->lack != nullptr) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, w->lack, nullptr);
    }
    (void)call_free(call);
}
