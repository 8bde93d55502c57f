#include "server/leasequery/changes.h"

enum { APPLIED_WITHIN_MS = 2000 }; /* else a node does not count as caught up for long */

struct instant changes_base_time(const struct query_view *v)
{
    return instant_max(v->applied_at, instant_add_ms(v->now, -APPLIED_WITHIN_MS));
}

void changes_begin(struct changes *c, struct instant since)
{
    c->first = ++c->next;
    c->since = since;
}

const struct change *changes_at(const struct changes *c, uint64_t number)
{
    return &c->kept[number % CHANGES_KEPT];
}

static void add(struct changes *c, const struct query_view *v, const struct lease6 *l, bool ends)
{
    struct instant noted_at = instant_max(v->now, c->since);

    if (c->next > c->first) { /* keeps them in order, whatever the clock does */
        noted_at = instant_max(noted_at, changes_at(c, c->next - 1)->noted_at);
    }
    if (c->next - c->first == CHANGES_KEPT) {
        c->since = changes_at(c, c->first++)->noted_at;
    }
    c->kept[c->next++ % CHANGES_KEPT] = (struct change){
        .prefix = l->prefix,
        .has_ended = ends,
        .duid = duid_of(l->client.duid),
        .noted_at = noted_at,
        .base_time = instant_max(changes_base_time(v), l->renewed_at),
    };
}

static bool is_a_clients(const struct lease6 *l)
{
    return l != NULL && (l->state == LEASE_BOUND || l->state == LEASE_REVOKED);
}

void changes_note(
    struct changes *c,
    const struct query_view *v,
    const struct lease6 *old,
    const struct lease6 *new)
{
    if (is_a_clients(old) &&
        (!is_a_clients(new) || !bytes_equal(old->client.duid, new->client.duid))) {
        add(c, v, old, true);
    }
    if (is_a_clients(new)) {
        add(c, v, new, false);
    }
}

bool changes_find(const struct changes *c, struct instant start, uint64_t *ret_number)
{
    uint64_t low = c->first, high = c->next;

    if (!instant_before(c->since, start)) {
        return false;
    }
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;

        if (instant_before(changes_at(c, middle)->noted_at, start)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *ret_number = low;
    return true;
}
