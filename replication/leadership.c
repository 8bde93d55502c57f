#include "replication/leadership.h"

#include <stddef.h>

/* Returns whether the disk of @a is more than @times times slower than that of @b. */
static bool is_slower(
    const struct leadership_candidate *a, const struct leadership_candidate *b, unsigned times)
{
    return b->write_ms != 0 && a->write_ms > times * (b->write_ms + LEADERSHIP_DISK_MS);
}

bool leadership_prefers(const struct leadership_candidate *a, const struct leadership_candidate *b)
{
    if (a->can_lead != b->can_lead) {
        return a->can_lead;
    }
    if (a->is_ready != b->is_ready) {
        return a->is_ready;
    }
    if (a->is_leaving != b->is_leaving) {
        return b->is_leaving;
    }
    if (a->n_silent != b->n_silent) {
        return a->n_silent < b->n_silent;
    }
    if (a->is_witness != b->is_witness) {
        return b->is_witness;
    }
    /* Hysteresis: a disk 4 times slower loses the lead; it must be under 2 times to regain it. */
    if (is_slower(b, a, 4)) {
        return true;
    }
    if (is_slower(a, b, 2)) {
        return false;
    }
    return a->lacks_kerberos != b->lacks_kerberos ? b->lacks_kerberos : a->cost_ms < b->cost_ms;
}

bool leadership_is_urgent(
    const struct leadership_candidate *self, const struct leadership_candidate *successor)
{
    return self->is_leaving || (self->is_witness && !successor->is_witness);
}

const struct leadership_candidate *leadership_successor(
    const struct leadership_candidate *c, unsigned n, uint32_t self)
{
    const struct leadership_candidate *best = nullptr;

    for (unsigned i = 0; i < n; i++) {
        if (c[i].node == self || !c[i].can_lead) {
            continue;
        }
        if (best == nullptr || leadership_prefers(&c[i], best) ||
            (!leadership_prefers(best, &c[i]) && c[i].applied_index > best->applied_index)) {
            best = &c[i];
        }
    }
    return best;
}
