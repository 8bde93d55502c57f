#include "storage/settings/address_lists.h"
#include "storage/settings/reservation_walk.h"
#include "storage/state/hold_row.h"
#include "storage/store_lists.h"

/* Implements storage/store_lists.h. */

struct search {
    const struct store *s;
    const struct address_lists *all;
    struct list_walk *w;
    const struct network *network; /* the last one that was looked up */
    uint64_t of_network;
};

static struct search search_of(const struct store *s, struct list_walk *w)
{
    return (struct search){ .s = s, .all = &network_map_settings(s->map)->address_lists, .w = w };
}

static uint64_t lists_of(struct search *q, const struct network *n, const struct reservation *r)
{
    if (n != q->network) {
        q->network = n;
        q->of_network = address_lists_of_network(q->all, n);
    }
    return q->of_network | address_lists_of_reservation(q->all, r);
}

/* Returns whether @address is held for a client that does not match its reservation @r. */
static bool is_with_other(const struct search *q, struct ip address, const struct reservation *r)
{
    const struct ip_prefix at = hold_at_host(address);
    struct hold_row row;

    if (!hold_row_find(q->s, at, &row)) {
        return false;
    }

    const struct lease_period *t = hold_row_period(&row);
    const struct hold_place place = hold_place_of(q->s, at);

    return (t->state == LEASE_BOUND || t->state == LEASE_REVOKED) && place.network != nullptr &&
           hold_row_reservation(q->s, &row, &place) != r;
}

static int take_reserved(void *data, const struct network *n, const struct reservation *r)
{
    struct search *q = data;
    struct ip addresses[RESERVED_ADDRESSES_MAX];
    const uint64_t lists = lists_of(q, n, r);
    const unsigned count = lists == 0 ? 0 : reservation_addresses(n, r, addresses);

    for (unsigned i = 0; i < count; i++) {
        if (!is_with_other(q, addresses[i], r)) {
            q->w->take(q->w->data, addresses[i], lists);
        }
    }
    return 0;
}

void store_list_reserved(const struct store *s, struct list_walk *w)
{
    struct search q = search_of(s, w);

    (void)reservation_walk(s->map, take_reserved, &q);
}

/* Gives @row the client to which this node has lent its address. Returns false if there is none. */
static bool read_loan(const struct list_walk *w, struct hold_row *row)
{
    struct command c;

    if (!w->find_loan(w->data, hold_row_at(row), &c)) {
        return false;
    }
    if (row->is_ipv6) {
        row->v6.client = c.bind6.client;
    } else {
        row->v4.client_key = c.bind.client_key;
        row->v4.hw_type = c.bind.hw_type;
        row->v4.hw_address = c.bind.hw_address;
        row->v4.agent_info = c.bind.agent_info;
    }
    return true;
}

static void take_lease(struct search *q, struct hold_row *row)
{
    struct list_walk *w = q->w;
    const struct lease_period *t = hold_row_period(row);
    const struct ip_prefix at = hold_row_at(row);
    const struct instant end = w->has_quorum ? t->expires_at : t->held_until;
    const bool is_running =
        t->state == LEASE_BOUND &&
        (instant_before(w->now, end) || (!w->has_quorum && lease_period_is_lasting(t)));

    if (at.length != 8 * at.network.n ||
        !(is_running || (lease_period_is_marked(t) && read_loan(w, row)))) {
        return;
    }

    const struct hold_place place = hold_place_of(q->s, at);
    const uint64_t lists =
        place.network == nullptr
            ? 0
            : lists_of(q, place.network, hold_row_reservation(q->s, row, &place));

    if (lists == 0) {
        return;
    }
    w->take(w->data, at.network, lists);
    if (is_running && (w->first_end.ms == 0 || instant_before(end, w->first_end))) {
        w->first_end = end;
    }
}

bool store_list_leases(const struct store *s, struct list_walk *w, unsigned n)
{
    const uint64_t end = w->cursor + n;
    struct search q = search_of(s, w);
    struct hold_row row = { .is_ipv6 = w->is_in_ipv6 };

    while (hold_row_next(s, &w->cursor, end, &row)) {
        take_lease(&q, &row);
    }
    if (w->cursor == end) {
        return true;
    }
    w->cursor = 0;
    w->is_in_ipv6 = !w->is_in_ipv6;
    return w->is_in_ipv6;
}
