#include "storage/lease6/choose.h"
#include "storage/state/hold_pool.h"
#include "storage/store_unclaimed.h"

/* Counts the addresses and prefixes that no other node may give out. */

static uint64_t less(uint64_t n, uint64_t by)
{
    return n > by ? n - by : 0;
}

static bool is_own_and_unlent(
    const struct store *s, const struct unclaimed_walk *w, const struct hold_row *row)
{
    return w->keeper != 0 &&
           hold_is_lent_by(hold_row_period(row), w->keeper, store_run(s, w->keeper).since) &&
           !w->is_lent(w->data, hold_row_at(row));
}

/* Returns how many new clients are sure to get something unclaimed of an IPv6 pool that has it. The
 * search finds any slot without a row, but passes only so many claimed rows, to which each new
 * client adds one. */
static uint64_t count_findable(
    const struct store *s, const struct hold_pool_use *use, uint64_t n_claimed_spares)
{
    const uint64_t n_unused = less(use->n_free, lease6_table_count_remembered(s->v6.leases));
    const uint64_t n_passed = less(CHOICE6_CLAIMED_MAX, use->size - use->n_free + n_claimed_spares);

    return n_unused > n_passed ? n_unused : n_passed;
}

static uint64_t count(
    const struct store *s, const struct unclaimed_walk *w, const struct hold_pool *p)
{
    const struct hold_pool_use use = hold_pool_count(s, p);
    uint64_t n = use.n_free, n_claimed = 0, cursor = 0;
    struct hold_row row;

    while (hold_pool_next_spare(s, p, 0, &cursor, &row)) {
        const struct lease_period *t = hold_row_period(&row);

        n += is_own_and_unlent(s, w, &row);
        n_claimed += lease_period_is_remembered(t) &&
                     hold_old_claim(t, s->meta.cluster_time, false) != OLD_CLAIM_NONE;
    }
    n = less(n, n_claimed);

    const uint64_t n_findable = p->map == NULL ? count_findable(s, &use, n_claimed) : n;

    return n < n_findable ? n : n_findable;
}

bool store_next_unclaimed(const struct store *s, struct unclaimed_walk *w)
{
    struct hold_pool p;

    while (hold_pool_at(s, w->network, w->next++, &p)) {
        if (p.map != NULL || rules6_is_remembered(s->map, prefix6_of(ip_as6(p.first), p.length))) {
            w->first = p.first;
            w->last = p.last;
            w->is_of_prefixes = p.delegated.length > 0;
            w->n = count(s, w, &p);
            return true;
        }
    }
    return false;
}
