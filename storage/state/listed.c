#include "storage/state/listed.h"

#include "base/array.h"
#include "base/err.h"
#include "storage/settings/reservation_walk.h"
#include "storage/state/apply.h"
#include "storage/state/hold_row.h"

constexpr int MINUTE_MS = 60000;
constexpr int VOUCHED_MS = 10000; /* a closed hold ends sooner, unless it waits for a node */

static const struct address_lists *lists_of(const struct store *s)
{
    return &network_map_settings(s->map)->address_lists;
}

/* Returns when an address that leaves its lists now is free for all clients. */
static struct instant end_of_delay(const struct apply_context *a)
{
    const struct address_lists *all = lists_of(a->s);

    return instant_add_seconds(
        a->now, all->n_lists > 0 ? all->reuse_delay : (struct seconds){ ADDRESS_LISTS_DELAY_S });
}

static uint64_t client_of(const struct hold_row *row)
{
    return address_lists_client(
        row->is_ipv6               ? row->v6.client.duid
        : row->v4.hw_address.n > 0 ? row->v4.hw_address
                                   : row->v4.client_key);
}

/* Returns the signature of the lists that the address of @row is on only by its lease; or 0. */
static uint64_t lists_by_lease(const struct store *s, const struct hold_row *row)
{
    if (hold_row_period(row)->state != LEASE_BOUND ||
        (row->is_ipv6 && row->v6.prefix.length != IP6_BITS)) {
        return 0;
    }

    const struct hold_place place = hold_place_of(s, hold_row_at(row));
    const struct reservation *own =
        place.network == nullptr ? nullptr : hold_row_reservation(s, row, &place);

    return own == place.reservation ? 0 : address_lists_signature(lists_of(s), place.network, own);
}

/* ---- The table */

/* Adds @row, or replaces that of its address, in memory and digest. */
static int remember(struct store *s, const struct listed_address *row)
{
    const struct listed_address *old = listed_table_find(network_map_listed(s->map), row->address);

    if (old != nullptr) {
        rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_LISTED, old);
    }
    rows_digest(&s->meta.digest, DIGEST_ADD, ROWS_LISTED, row);
    return listed_table_put(network_map_listed(s->map), row);
}

/* Stores @row. If its address may still be on other lists, no client counts as on the same ones. */
static int put(const struct apply_context *a, struct listed_address row)
{
    const struct listed_address *old =
        listed_table_find(network_map_listed(a->s->map), row.address);

    if (old != nullptr && instant_before(a->now, old->until) && old->lists != row.lists) {
        row.lists = LISTED_MIXED;
    }
    if (old != nullptr && old->lists == row.lists && old->client == row.client &&
        instant_equal(old->until, row.until)) {
        return 0;
    }
    deferral_note_change(&a->s->deferral);

    const int r = remember(a->s, &row);

    return r == 0 ? rows_put(a->s->db, ROWS_LISTED, &row) : r;
}

int listed_load(struct store *s, enum row_table table)
{
    struct listed_address row = {};

    return rows_read(s->db, table, &row) && (row.address.n == 4 || row.address.n == IP6_SIZE)
               ? remember(s, &row)
               : STATE_DAMAGED;
}

int listed_expire(const struct apply_context *a)
{
    struct listed_table *t = network_map_listed(a->s->map);
    struct hold_row lease;

    if (a->now.ms / MINUTE_MS == a->s->meta.cluster_time.ms / MINUTE_MS) {
        return 0;
    }
    for (unsigned i = listed_table_count(t); i-- > 0;) {
        const struct listed_address *row = listed_table_at(t, i);

        if (instant_before(a->now, row->until) ||
            (hold_row_find(a->s, hold_at_host(row->address), &lease) &&
             lease_period_is_marked(hold_row_period(&lease)) &&
             !lease_period_is_open_spare(hold_row_period(&lease)))) {
            continue;
        }

        const int r = rows_delete(a->s->db, ROWS_LISTED, row);

        if (r != 0) {
            return r;
        }
        rows_digest(&a->s->meta.digest, DIGEST_SUBTRACT, ROWS_LISTED, row);
        listed_table_remove(t, i);
    }
    return 0;
}

/* ---- Reserved addresses */

/* Notes the addresses of @r, a reservation in @n, if it is on a list. @data is the store. */
static int watch(void *data, const struct network *n, const struct reservation *r)
{
    struct store *s = data;
    struct listed_watch *w = &s->listed_watch;
    const uint64_t lists = address_lists_signature(lists_of(s), n, r);
    struct ip addresses[RESERVED_ADDRESSES_MAX];
    const unsigned count = lists == 0 ? 0 : reservation_addresses(n, r, addresses);

    for (unsigned i = 0; i < count; i++) {
        const bool is_by_duid = ip_is6(addresses[i]) && r->duid.n > 0;
        const struct bytes id = is_by_duid || r->hw_address.n == 0 ? r->duid : r->hw_address;

        if (!ARRAY_RESERVE(w->at, w->capacity, w->n + 1)) {
            return ERR_NOMEM;
        }
        w->at[w->n++] = (struct listed_address){
            .address = addresses[i],
            .lists = lists,
            .client = address_lists_client(id.n > 0 ? id : r->client_id),
        };
    }
    return 0;
}

int listed_watch_row(
    struct store *s,
    const struct operator_reservation *old,
    const struct operator_reservation *next)
{
    s->listed_watch.may_list_leases |=
        next != nullptr && address_lists_of_reservation(lists_of(s), &next->value) != 0;
    return old == nullptr || lists_of(s)->n_lists == 0
               ? 0
               : watch(s, operator_reservation_network(s->map, old), &old->value);
}

int listed_watch_all(struct store *s)
{
    s->listed_watch.may_list_leases = true;
    return lists_of(s)->n_lists == 0 ? 0 : reservation_walk(s->map, watch, s);
}

/* Stores @row, unless its address is still reserved for a client on the same lists. */
static int follow_reserved(const struct apply_context *a, struct listed_address row)
{
    const struct hold_place place = hold_place_of(a->s, hold_at_host(row.address));
    struct hold_row lease;

    if (address_lists_signature(lists_of(a->s), place.network, place.reservation) == row.lists) {
        return 0;
    }
    row.until = end_of_delay(a);
    if (hold_row_find(a->s, hold_at_host(row.address), &lease) &&
        hold_row_period(&lease)->state == LEASE_BOUND) {
        row.client = client_of(&lease);
        row.until = lists_by_lease(a->s, &lease) != 0 ? INSTANT_NEVER : row.until;
    }
    return put(a, row);
}

/* ---- Leases */

/* Returns whether @next ends the closed hold of @old, after that has waited for a node. */
static bool has_waited(const struct hold_row *old, const struct hold_row *next, struct instant now)
{
    return old != nullptr && lease_period_is_closed(hold_row_period(old)) &&
           (next == nullptr || !lease_period_is_marked(hold_row_period(next))) &&
           now.ms - hold_row_period(old)->expires_at.ms > VOUCHED_MS;
}

static int follow_lease(
    const struct apply_context *a, const struct hold_row *old, const struct hold_row *next)
{
    const struct ip address = hold_row_at(next != nullptr ? next : old).network;
    const struct listed_address *known = listed_table_find(network_map_listed(a->s->map), address);
    const uint64_t before = old == nullptr ? 0 : lists_by_lease(a->s, old);
    const uint64_t after = next == nullptr ? 0 : lists_by_lease(a->s, next);

    if (after != 0) {
        return put(a, (struct listed_address){ address, after, client_of(next), INSTANT_NEVER });
    }
    if (before == 0 && known == nullptr) {
        return 0;
    }

    struct listed_address row =
        before != 0 ? (struct listed_address){ address, before, client_of(old), INSTANT_NEVER }
                    : *known;

    if (instant_is_never(row.until) || has_waited(old, next, a->now)) {
        row.until = end_of_delay(a);
    }
    if (next != nullptr && hold_row_period(next)->state == LEASE_BOUND) {
        row.client = client_of(next);
    }
    return put(a, row);
}

/* Stores a row for each lease of one family whose address is on a list only by that lease. */
static int follow_all_leases(const struct apply_context *a, bool is_ipv6)
{
    struct hold_row lease = { .is_ipv6 = is_ipv6 };
    int r = 0;

    for (uint64_t cursor = 0; r == 0 && hold_row_next(a->s, &cursor, UINT64_MAX, &lease);) {
        if (lists_by_lease(a->s, &lease) != 0) {
            r = follow_lease(a, &lease, &lease);
        }
    }
    return r;
}

int listed_follow_watched(const struct apply_context *a)
{
    struct listed_watch *w = &a->s->listed_watch;
    const bool may_list_leases = w->may_list_leases && lists_of(a->s)->n_lists > 0;
    int r = 0;

    for (size_t i = 0; r == 0 && i < w->n; i++) {
        r = follow_reserved(a, w->at[i]);
    }
    w->n = 0;
    w->may_list_leases = false;
    if (r != 0 || !may_list_leases) {
        return r;
    }
    r = follow_all_leases(a, false);
    return r == 0 ? follow_all_leases(a, true) : r;
}

static bool is_in_use(const struct store *s)
{
    return lists_of(s)->n_lists > 0 || listed_table_count(network_map_listed(s->map)) > 0;
}

int listed_follow_lease4(
    const struct apply_context *a, const struct lease *old, const struct lease *next)
{
    if (!is_in_use(a->s)) {
        return 0;
    }
    return follow_lease(
        a,
        old == nullptr ? nullptr : &(struct hold_row){ .v4 = *old },
        next == nullptr ? nullptr : &(struct hold_row){ .v4 = *next });
}

int listed_follow_lease6(
    const struct apply_context *a, const struct lease6 *old, const struct lease6 *next)
{
    if (!is_in_use(a->s) || (next != nullptr ? next : old)->prefix.length != IP6_BITS) {
        return 0;
    }
    return follow_lease(
        a,
        old == nullptr ? nullptr : &(struct hold_row){ .is_ipv6 = true, .v6 = *old },
        next == nullptr ? nullptr : &(struct hold_row){ .is_ipv6 = true, .v6 = *next });
}
