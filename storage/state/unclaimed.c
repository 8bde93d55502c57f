#include "storage/state/hold_pool.h"
#include "storage/store_unclaimed.h"

/* Counts the addresses and prefixes that no other node may give out. In an IPv6 pool, the search
 * for one gives up after CHOICE6_CLAIMED_MAX claimed rows, and so may not find all of these. */

static bool is_own_and_unlent(
    const struct store *s, const struct unclaimed_walk *w, const struct hold_row *row)
{
    return w->keeper != 0 &&
           hold_is_lent_by(hold_row_period(row), w->keeper, store_run(s, w->keeper).since) &&
           !w->is_lent(w->data, hold_row_at(row));
}

static uint64_t count(
    const struct store *s, const struct unclaimed_walk *w, const struct hold_pool *p)
{
    uint64_t n = hold_pool_count(s, p).n_free, n_claimed = 0, cursor = 0;
    struct hold_row row;

    while (hold_pool_next_spare(s, p, 0, &cursor, &row)) {
        const struct lease_period *t = hold_row_period(&row);

        n += is_own_and_unlent(s, w, &row);
        n_claimed += lease_period_is_remembered(t) &&
                     hold_old_claim(t, s->meta.cluster_time, false) != OLD_CLAIM_NONE;
    }
    return n > n_claimed ? n - n_claimed : 0;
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
