#include "storage/lease/hold.h"

#include "base/hash.h"
#include "base/reader.h"
#include "base/writer.h"
#include "proto/level.h"

struct seconds hold_lease_max(void)
{
    return (struct seconds){ 3600 };
}

struct seconds hold_kept_time(void)
{
    return (struct seconds){ 7 * 24 * 3600 };
}

uint32_t hold_spares_max(void)
{
    return 256;
}

bool hold_is_revocable(const struct lease_period *t, unsigned level)
{
    return !lease_period_is_spare(t) || level >= LEVEL_OF_SPARES_RETURNED;
}

bool hold_outlasts(
    const struct lease_period *t, enum revocation how, unsigned level, struct instant now)
{
    return how == REVOCATION_AFTER_HOLD || how == REVOCATION_END_QUARANTINE ||
           (level >= LEVEL_OF_UNLEASED_CLOSED && hold_is_unleased(t, now));
}

void hold_close(const struct lease_period *old, struct lease_period *next, struct instant now)
{
    if (lease_period_is_marked(old) && lease_period_is_held(old, now)) {
        next->hold = (old->hold & (HOLD_KIND | HOLD_WITH_MARK | HOLD_REPLACED)) | HOLD_CLOSED;
        next->expires_at = instant_max(next->expires_at, now);
        next->held_until = instant_max(instant_max(next->held_until, old->held_until), now);
    }
}

void hold_carry(const struct lease_period *old, struct lease_period *next, struct instant now)
{
    const bool is_revoked = old->state == LEASE_REVOKED;

    if (!lease_period_is_held(old, now) || !(is_revoked || lease_period_is_marked(old))) {
        return;
    }
    next->held_until = instant_max(next->held_until, old->held_until);
    if (is_revoked) {
        next->expires_at = instant_max(next->expires_at, old->expires_at);
    }
    if (lease_period_is_marked(old)) {
        next->hold = (old->hold & HOLD_WITH_MARK) | HOLD_OPEN;
    }
}

bool hold_is_vouched(const struct lease_period *t, struct instant vouched)
{
    return instant_before(t->expires_at, vouched);
}

bool hold_promise_is_over(const struct lease_period *t, struct instant now)
{
    const struct seconds lease = instant_seconds_until(t->expires_at, t->renewed_at);
    const struct seconds with_margin = lease_hold_time(lease, (struct seconds){ 0 });

    return (t->state != LEASE_BOUND && t->state != LEASE_REVOKED) ||
           !instant_before(now, instant_add_seconds(t->renewed_at, with_margin));
}

struct instant hold_awaited_until(const struct lease_period *t)
{
    enum { STAYS = 12 }; /* so six hours at work outlast a weekend */

    return instant_add_ms(t->expires_at, STAYS * (t->renewed_at.ms - t->started_at.ms));
}

bool hold_is_lent_by(const struct lease_period *t, uint32_t node, struct instant since)
{
    return lease_period_is_open_spare(t) && t->node == node && instant_before(since, t->started_at);
}

bool hold_is_orphan(const struct lease_period *t)
{
    return (t->hold & ~HOLD_LASTING) == (HOLD_SPARE | HOLD_CLOSED) && t->node == 0;
}

bool hold_spare_admits(
    const struct lease_period *t,
    enum bind_source source,
    uint32_t origin,
    struct instant received_at)
{
    if (source == BIND_ADOPTED) {
        return hold_is_orphan(t);
    }
    /* If the address was freed and taken again since, it may be lent to another client. */
    return source == BIND_GIVEN && lease_period_is_spare(t) && t->node == origin &&
           instant_before(t->started_at, received_at);
}

struct bytes hold_spare_key(uint32_t node, struct ip pool, uint8_t buffer[HOLD_SPARE_KEY_MAX])
{
    struct writer w = writer_of(buffer, HOLD_SPARE_KEY_MAX);

    writer_u16(&w, 0); /* no hardware type, and no type of DUID */
    writer_u32(&w, node);
    writer_bytes(&w, ip_bytes(&pool));
    return writer_done(&w);
}

bool hold_key_is_of_client(struct bytes key)
{
    return key.n < 2 || key.at[0] != 0 || key.at[1] != 0;
}

struct bytes hold_vacant_key(struct hold_host host, uint8_t buffer[HOLD_SPARE_KEY_MAX])
{
    struct writer w = writer_of(buffer, HOLD_SPARE_KEY_MAX);

    writer_u16(&w, 0);
    writer_u64(&w, hash64(host.mac, 0));
    writer_u64(&w, hash64(host.duid, 0));
    return writer_done(&w);
}

bool hold_awaits(const struct lease_period *t, struct bytes key, struct hold_host host)
{
    if (!hold_is_vacant(t)) {
        return false;
    }

    struct reader r = reader_of(key);

    (void)reader_u16(&r);

    const uint64_t mac = reader_u64(&r);
    const uint64_t duid = reader_u64(&r);

    return (host.mac.n > 0 && mac == hash64(host.mac, 0)) ||
           (host.duid.n > 0 && duid == hash64(host.duid, 0));
}
