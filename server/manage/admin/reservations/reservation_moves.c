#include <stdlib.h>

#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/reservations/reservation_import.h"

/* Finds the clients that an import of reservations would move to another IPv4 address. It scans the
 * lease cache, because the lease table has no index by MAC address. */

/* A new reservation, by its MAC address or else its client identifier. */
struct target {
    struct bytes key;
    struct bytes network;
    const struct reservation *reservation;
};

static int compare(const void *a, const void *b)
{
    const struct target *one = a, *other = b;
    int order = bytes_compare(one->key, other->key);

    return order != 0 ? order : bytes_compare(one->network, other->network);
}

/* Writes the new reservations of an IPv4 address to @targets, sorted. Returns their number. */
static size_t list_targets(
    const struct call *call, const struct reservation_import *import, struct target *targets)
{
    size_t n = 0;

    for (unsigned i = 0; i < call->n_items; i++) {
        const struct call_item *item = &call->items[i];
        const struct reservation *r = &import->rows[i].row.value;
        struct bytes key = r->hw_address.n > 0 ? r->hw_address : r->client_id;

        if (item->is_wanted && item->network != NULL && key.n > 0 && !ip4_is_any(r->address)) {
            targets[n++] = (struct target){ key, bytes_of_text(item->network), r };
        }
    }
    qsort(targets, n, sizeof *targets, compare);
    return n;
}

/* Returns the new reservation for the client of @l in @network, or NULL. */
static const struct reservation *find(
    const struct target *targets, size_t n, const struct lease *l, struct bytes network)
{
    const struct target by_mac = { l->hw_address, network, NULL };
    const struct target by_client = { l->client_key, network, NULL };
    const struct target *t = bsearch(&by_mac, targets, n, sizeof *t, compare);

    t = t != NULL ? t : bsearch(&by_client, targets, n, sizeof *t, compare);
    if (t == NULL) {
        return NULL;
    }

    struct bytes client_id = t->reservation->client_id;

    return client_id.n == 0 || bytes_equal(client_id, l->client_key) ? t->reservation : NULL;
}

static json_t *hit_json(const struct lease *l, const struct reservation *r)
{
    const struct lease_cell name = { .kind = LEASE_CELL_TEXT, .bytes = l->hostname };
    char text[LEASE_CELL_TEXT_MAX];

    return json_pack(
        "{s:o, s:o, s:o}",
        "address",
        rows_address(l->address),
        "to",
        rows_address(r->address),
        "hostname",
        l->hostname.n == 0 ? json_null() : json_stringn(text, lease_cell_text(&name, text)));
}

json_t *reservation_import_moves(
    struct lease_cache *cache, const struct call *call, const struct reservation_import *import)
{
    struct target *targets = calloc(call->n_items + 1, sizeof *targets);

    if (targets == NULL || lease_cache_enter(cache) != 0) {
        free(targets);
        return json_null();
    }

    size_t n = list_targets(call, import, targets);
    json_t *hits = json_array();
    struct lease l;

    for (uint32_t slot = 0; n > 0 && slot < lease_cache_slots4(cache); slot++) {
        if (!lease_cache_at(cache, slot, &l) || l.state != LEASE_BOUND ||
            l.expires_at.ms <= lease_cache_time(cache).ms) {
            continue;
        }

        const struct reservation *r =
            find(targets, n, &l, lease_network(NULL, lease_cache_subnet(cache, &l)));

        if (r != NULL && !ip4_equal(r->address, l.address)) {
            (void)json_array_append_new(hits, hit_json(&l, r));
        }
    }
    lease_cache_leave(cache);
    free(targets);
    return hits;
}
