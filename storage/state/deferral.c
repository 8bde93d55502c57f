#include "storage/state/deferral.h"

#include "storage/state/state.h"

/*
 * To notice readers in other processes, the node takes a file lease on leases.db-shm
 * (storage/db/oplock.h). Other ways to spare flash memory do not work. With checkpoints that are
 * not synced, or the database in RAM, every power cut would need a rebuild. With log blocks of 512
 * bytes the kernel would count fewer bytes, but flash memory programs whole pages.
 */

/* Renewals are followed by NTP's confirmation of their time, and by the progress of hooks. */
void deferral_note_command(struct deferral *d, enum command_kind kind)
{
    if (kind != COMMAND_BIND && kind != COMMAND_BIND6 && kind != COMMAND_REGISTER6 &&
        kind != COMMAND_SET_WALL && kind != COMMAND_HOOK_PROGRESS) {
        d->is_ended = true;
    }
}

void deferral_note_lease(struct deferral *d, const struct lease_period *renewed, struct instant now)
{
    if (renewed != NULL && instant_before(instant_add_ms(now, DEFERRAL_MS), renewed->expires_at)) {
        d->n_renewals++;
    } else {
        d->is_ended = true;
    }
}

bool store_defers_commit(struct store *s, struct instant now)
{
    struct deferral *d = &s->deferral;
    const bool has_only_renewals = s->in_transaction && !d->is_ended && d->n_renewals > 0;
    const bool hides_expiry = instant_before(d->shown_time, s->last_expiry);

    if (s->is_volatile || !has_only_renewals || hides_expiry ||
        d->n_renewals >= DEFERRAL_RENEWALS_MAX) {
        return false;
    }
    if (!d->lock.is_taken) {
        d->until = instant_add_ms(now, DEFERRAL_MS);
    }
    return instant_before(now, d->until) && oplock_keep(&d->lock, s->path);
}

uint64_t store_deferred_after(const struct store *s)
{
    const struct deferral *d = &s->deferral;

    return d->lock.is_taken && !d->is_ended ? d->shown_index : UINT64_MAX;
}

void store_end_deferral(struct store *s)
{
    s->deferral.is_ended = true;
}
