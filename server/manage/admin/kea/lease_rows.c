#include "server/manage/admin/kea/lease_rows.h"

#include <stdlib.h>
#include <string.h>

#include "server/import/kea_api.h"
#include "server/manage/admin/leases/dns_names.h"
#include "storage/settings/kea_id.h"
#include "storage/settings/names.h"
#include "storage/settings/network6.h"
#include "storage/store6.h"

/* The limits of one call, which then blocks the loop for about 0.1 ms. */
constexpr int ROWS_MAX_OF_CALL = 128;
constexpr int STEPS_MAX = 256;

/* Input and result of a call. */
struct reading {
    bool is_ipv6;
    unsigned max;
    struct lease_address next; /* of a walk: the lowest address still to visit */
    bool is_over;
    unsigned n_addresses; /* of a fetch */
    struct lease_address addresses[ROWS_MAX_OF_CALL];
    unsigned n;
    struct kea_lease *leases; /* in the call's arena */
    bool has_state;
    enum kea_state state;
    bool has_subnets;
    size_t n_subnets;
    uint32_t subnets[]; /* sorted */
};

enum kea_state kea_state_of(const struct lease_period *t, struct instant now)
{
    if (!lease_period_is_held(t, now) || lease_period_is_idle(t) || t->state == LEASE_REVOKED) {
        return KEA_STATE_NONE;
    }
    if (t->state == LEASE_DECLINED) {
        return KEA_STATE_DECLINED;
    }
    return instant_before(now, t->expires_at) ? KEA_STATE_ASSIGNED : KEA_STATE_EXPIRED;
}

static json_t *hex_of(struct bytes value)
{
    char text[IDENTIFIER_TEXT_MAX + 1];

    return json_string(bytes_format_hex(value, ':', text, sizeof text));
}

static void set(json_t *object, const char *key, json_t *value_take)
{
    (void)json_object_set_new(object, key, value_take);
}

json_t *kea_lease_json(const struct kea_lease *l)
{
    const struct lease_cell hostname = { .kind = LEASE_CELL_TEXT, .bytes = l->hostname };
    bool is_ipv6 = lease_address_is_v6(&l->address);
    char text[LEASE_CELL_TEXT_MAX];
    json_t *o = json_object();

    set(o,
        "ip-address",
        json_string(
            is_ipv6 ? ip6_format(l->address.v6.address, text) : ip4_format(l->address.v4, text)));
    set(o, "subnet-id", json_integer(l->subnet_id));
    set(o, "state", json_integer(l->state));
    set(o, "cltt", json_integer(l->renewed_s));
    set(o, "valid-lft", json_integer(l->valid));
    set(o, "hostname", json_stringn(text, lease_cell_text(&hostname, text)));
    set(o, "fqdn-fwd", json_boolean(l->has_name));
    set(o, "fqdn-rev", json_boolean(l->has_reverse_name));
    if (!is_ipv6 || l->hw_address.n > 0) {
        set(o, "hw-address", hex_of(l->hw_address));
    }
    if (!is_ipv6 && l->client.n > 0) {
        set(o, "client-id", hex_of(l->client));
    }
    if (is_ipv6) {
        set(o, "type", json_string(l->address.v6.length == IP6_BITS ? "IA_NA" : "IA_PD"));
        set(o, "duid", l->client.n > 0 ? hex_of(l->client) : json_string("00:00:00"));
        set(o, "iaid", json_integer(l->iaid));
        set(o, "preferred-lft", json_integer(l->preferred));
    }
    if (is_ipv6 && l->address.v6.length < IP6_BITS) {
        set(o, "prefix-len", json_integer(l->address.v6.length));
    }
    return o;
}

/* --- on the loop thread --- */

static int compare_ids(const void *a, const void *b)
{
    uint32_t x = *(const uint32_t *)a;
    uint32_t y = *(const uint32_t *)b;

    return (x > y) - (x < y);
}

static bool is_wanted(const struct reading *b, uint32_t subnet_id)
{
    return !b->has_subnets ||
           bsearch(&subnet_id, b->subnets, b->n_subnets, sizeof subnet_id, compare_ids) != nullptr;
}

/* Completes @l and adds it to the batch, unless Kea would not list it. Like Kea, it does not name
 * the client that has declined an address. @network may be nullptr. */
static struct kea_lease *add(
    struct call *call,
    const struct admin_sources *sources,
    struct kea_lease l,
    struct lease_period t,
    const struct network *network)
{
    const struct names_settings *names =
        network == nullptr ? nullptr : network_map_names(store_map(sources->store), network);
    struct reading *b = call->input;

    l.state = kea_state_of(&t, replica_cluster_time(sources->replica));
    if (l.state == KEA_STATE_NONE || (b->has_state && l.state != b->state)) {
        return nullptr;
    }

    bool is_declined = l.state == KEA_STATE_DECLINED;
    struct instant end = is_declined ? t.held_until : t.expires_at;
    int64_t valid =
        end.ms == INSTANT_NEVER.ms ? UINT32_MAX : (end.ms - t.renewed_at.ms + 500) / 1000;
    json_t *name = dns_name_of(sources->store, lease_address_ip(&l.address));

    l.renewed_s = wall_of(store_wall(sources->store), t.renewed_at).ms / 1000;
    l.valid = valid > UINT32_MAX ? UINT32_MAX : (uint32_t)(valid < 0 ? 0 : valid);
    l.client = arena_copy(&call->arena, is_declined ? bytes_of(nullptr, 0) : l.client);
    l.hw_address = arena_copy(&call->arena, is_declined ? bytes_of(nullptr, 0) : l.hw_address);
    l.hostname = arena_copy(&call->arena, is_declined ? bytes_of(nullptr, 0) : l.hostname);
    l.has_name = json_is_string(name);
    l.has_reverse_name = l.has_name && names != nullptr && !names->without_reverse;
    json_decref(name);
    b->leases[b->n] = l;
    return &b->leases[b->n++];
}

/* Returns the last address that a walk need not visit after @row: its own, or the last one of a
 * subnet that is not wanted. */
static struct ip4 take4(
    struct call *call, const struct admin_sources *sources, const struct lease *row)
{
    const struct network *network = nullptr;
    const struct subnet *s =
        network_map_subnet_of(store_map(sources->store), row->address, &network);
    const struct kea_lease l = {
        .address.v4 = row->address,
        .subnet_id = s == nullptr ? 0 : kea_id_of_subnet(s),
        .client = row->client_key,
        .hw_address = row->hw_address,
        .hostname = row->hostname,
    };

    if (!is_wanted(call->input, l.subnet_id)) {
        return s == nullptr ? row->address : ip4_prefix_last(s->prefix);
    }
    (void)add(call, sources, l, row->period, s == nullptr ? nullptr : network);
    return row->address;
}

static struct ip6 take6(
    struct call *call, const struct admin_sources *sources, const struct lease6 *row)
{
    struct location6 at = network6_locate(store_map(sources->store), row->prefix);
    const struct kea_lease l = {
        .address.v6 = row->prefix,
        .subnet_id = at.network == nullptr ? 0 : kea_id_of_prefix6(at.network, row->prefix),
        .iaid = row->iaid,
        .client = row->client.duid,
        .hw_address = row->client.hw_address,
        .hostname = row->hostname,
    };

    if (!is_wanted(call->input, l.subnet_id)) {
        return prefix6_range(at.subnet != nullptr ? at.subnet->prefix : row->prefix).last;
    }

    struct kea_lease *added = add(call, sources, l, row->period, at.network);

    if (added != nullptr && added->state != KEA_STATE_DECLINED) {
        added->preferred =
            at.times == nullptr ? added->valid : kea_api_preferred(at.times, added->valid);
    }
    return prefix6_range(row->prefix).last;
}

static struct ip6 last_ip6(void)
{
    return ip6_of(UINT64_MAX, UINT64_MAX);
}

/* Moves the walk behind @last. */
static void pass(struct reading *b, struct lease_address last)
{
    b->is_over =
        b->is_ipv6 ? ip6_compare(last.v6.address, last_ip6()) == 0 : last.v4.value == UINT32_MAX;
    b->next.v4 = ip4_of(last.v4.value + (b->is_over ? 0 : 1));
    b->next.v6.address = ip6_add(last.v6.address, b->is_over ? 0 : 1);
}

static void step4(struct call *call, const struct admin_sources *sources)
{
    struct reading *b = call->input;
    uint64_t cursor = b->next.v4.value;
    struct lease row;

    if (lease_table_next(store_leases(sources->store), &cursor, &row)) {
        pass(b, (struct lease_address){ .v4 = take4(call, sources, &row) });
    } else {
        b->is_over = true;
    }
}

static void step6(struct call *call, const struct admin_sources *sources)
{
    struct reading *b = call->input;
    struct lease6_walk walk = {
        .range = { b->next.v6.address, last_ip6() },
          .which = TREE_HOLDING
    };
    struct lease6 row;

    if (!lease6_table_next(store6_leases(sources->store), &walk, &row)) {
        b->is_over = true;
        return;
    }

    /* A page that begins after the first address of a prefix finds that prefix again. */
    bool is_passed = ip6_compare(row.prefix.address, b->next.v6.address) < 0;
    struct ip6 last = is_passed ? prefix6_range(row.prefix).last : take6(call, sources, &row);

    pass(b, (struct lease_address){ .v6.address = last });
}

static void fetch(struct call *call, const struct admin_sources *sources, struct lease_address a)
{
    struct lease row;
    struct lease6 row6;

    if (!lease_address_is_v6(&a)) {
        if (lease_table_find(store_leases(sources->store), a.v4, &row)) {
            (void)take4(call, sources, &row);
        }
    } else if (
        lease6_table_find_around(store6_leases(sources->store), a.v6.address, &row6) &&
        ip6_compare(row6.prefix.address, a.v6.address) == 0) {
        (void)take6(call, sources, &row6);
    }
}

static bool read_batch(struct call *call, const struct admin_sources *sources)
{
    struct reading *b = call->input;

    b->leases = arena_alloc(&call->arena, b->max * sizeof *b->leases);
    for (unsigned i = 0; b->leases != nullptr && i < b->n_addresses; i++) {
        fetch(call, sources, b->addresses[i]);
    }
    for (unsigned i = 0; b->leases != nullptr && !b->is_over && b->n < b->max && i < STEPS_MAX;
         i++) {
        (b->is_ipv6 ? step6 : step4)(call, sources);
    }
    return false;
}

/* --- on the HTTP thread --- */

/* Reads one batch, visits its leases, and updates the position and the count in @b. */
static bool visit_batch(struct kea_call *c, struct reading *b, kea_lease_visitor *visit, void *data)
{
    static const struct call_task task = { read_batch, nullptr };

    b->n = 0;

    struct call *call = kea_read(c, &task, b, sizeof *b + b->n_subnets * sizeof *b->subnets);

    if (call == nullptr) {
        return false;
    }

    const struct reading *read = call->input;

    for (unsigned i = 0; i < read->n; i++) {
        visit(&read->leases[i], data);
    }
    b->n = read->n;
    b->next = read->next;
    b->is_over = read->is_over;
    (void)call_free(call);
    return true;
}

bool kea_leases_walk(
    struct kea_call *c, const struct kea_lease_walk *walk, kea_lease_visitor *visit, void *data)
{
    size_t n_subnets = json_array_size(walk->subnets);
    struct reading *b = calloc(1, sizeof *b + n_subnets * sizeof *b->subnets);
    bool is_good = true;

    if (b == nullptr) {
        return false;
    }
    b->is_ipv6 = kea_is_ipv6(c);
    b->has_state = walk->state != nullptr;
    b->state = b->has_state ? *walk->state : KEA_STATE_NONE;
    b->has_subnets = walk->subnets != nullptr;
    for (; b->n_subnets < n_subnets; b->n_subnets++) {
        b->subnets[b->n_subnets] =
            (uint32_t)json_integer_value(json_array_get(walk->subnets, b->n_subnets));
    }
    qsort(b->subnets, n_subnets, sizeof *b->subnets, compare_ids);
    if (walk->after != nullptr) {
        pass(b, *walk->after);
    }
    for (size_t left = walk->limit; is_good && left > 0 && !b->is_over; left -= b->n) {
        b->max = left < ROWS_MAX_OF_CALL ? (unsigned)left : ROWS_MAX_OF_CALL;
        is_good = visit_batch(c, b, visit, data);
    }
    free(b);
    return is_good;
}

bool kea_leases_fetch(
    struct kea_call *c,
    const struct lease_address *addresses,
    size_t n,
    kea_lease_visitor *visit,
    void *data)
{
    struct reading b = { .is_over = true };

    for (size_t i = 0; i < n; i += b.max) {
        b.max = b.n_addresses = n - i < ROWS_MAX_OF_CALL ? (unsigned)(n - i) : ROWS_MAX_OF_CALL;
        memcpy(b.addresses, addresses + i, b.max * sizeof *addresses);
        if (!visit_batch(c, &b, visit, data)) {
            return false;
        }
    }
    return true;
}
