#include "server/services/notify/schedule/pace.h"

#include "base/own.h"

/*
 * A node sends each receiver at most one message in 10 seconds, and 30 with alerts in an hour,
 * unless they are critical. A failed message is retried after a second, which doubles up to a
 * minute, or when the server's Retry-After says. After a permanent error, such as HTTP 401, it is
 * retried every five minutes.
 */

constexpr int MINUTE_MS = 60000;
constexpr int HOUR_MS = 3600000;

bool pace_allows(const struct pace *p, bool is_critical, int64_t now_ms)
{
    if (now_ms < p->requested_ms) {
        return false;
    }
    return is_critical ? now_ms >= p->next_critical_ms
                       : now_ms >= p->next_ms && now_ms >= p->hour_ends_ms[p->oldest];
}

static int64_t next_backoff(const struct pace *p, enum outbound_outcome outcome)
{
    if (outcome == OUTBOUND_REFUSED) {
        return PACE_REFUSED_MS;
    }
    if (p->retry_ms == 0) {
        return PACE_RETRY_MS;
    }
    return 2 * p->retry_ms < PACE_RETRY_MAX_MS ? 2 * p->retry_ms : PACE_RETRY_MAX_MS;
}

void pace_record(struct pace *p, const struct outbound_result *r, bool is_exempt, int64_t now_ms)
{
    if (!is_exempt && pace_may_have_arrived(r)) {
        p->hour_ends_ms[p->oldest] = now_ms + HOUR_MS;
        p->oldest = (p->oldest + 1) % PACE_PER_HOUR;
    }
    if (r->outcome != OUTBOUND_OK) {
        p->retry_ms = next_backoff(p, r->outcome);
        p->next_ms = p->next_critical_ms = now_ms + p->retry_ms;
        p->requested_ms = now_ms + r->retry_after_ms;
        return;
    }
    p->retry_ms = 0;
    p->next_ms = now_ms + PACE_GAP_MS;
    p->next_critical_ms = now_ms + PACE_CRITICAL_GAP_MS;
}

void pace_reset(struct pace *p)
{
    if (pace_is_failing(p)) {
        p->retry_ms = p->next_ms = p->next_critical_ms = 0;
    }
}

bool pace_is_settled(struct pace_repeats *repeats, const struct outbound_result *r, int64_t now_ms)
{
    /* Few, because each may be a duplicate; far apart, to outlast an outage if none is. */
    static const int64_t delays_ms[] = { MINUTE_MS, 10 * (int64_t)MINUTE_MS, HOUR_MS };

    if (r->outcome == OUTBOUND_UNCONFIRMED && repeats->n < ARRAY_LENGTH(delays_ms)) {
        repeats->next_ms = now_ms + delays_ms[repeats->n++];
        return false;
    }
    return pace_may_have_arrived(r);
}
