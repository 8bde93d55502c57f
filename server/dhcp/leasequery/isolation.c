#include "server/dhcp/leasequery/isolation.h"

void isolation_follow(struct isolation *i, const struct isolation_facts *f)
{
    /* A node knows nothing of the others for the time before its start, or while it was paused. */
    bool has_gap = !i->has_checked || f->monotonic.ms - i->checked_at.ms > ISOLATION_GAP_MS;
    bool is_isolated = f->n_well < f->n_others || (has_gap && f->n_others > 0) ||
                       (!f->has_quorum && (i->has_served || f->n_others > 0));

    if (is_isolated || i->was_isolated) {
        i->until = instant_max(i->until, f->now);
    }
    i->was_isolated = is_isolated;
    i->has_served |= f->has_quorum;
    i->has_checked = true;
    i->checked_at = f->monotonic;
}
