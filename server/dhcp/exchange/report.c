#include "server/dhcp/exchange/report.h"

#include "server/dhcp/exchange/head.h"

/* The counters, the latency histograms and the log line of every exchange. */

static_assert((int)REASON_LEVEL_ERROR == (int)LOG_ERROR, "the levels are those of the log");
static_assert((int)REASON_LEVEL_DEBUG == (int)LOG_DEBUG, "the levels are those of the log");

const uint32_t latency_bounds_ms[LATENCY_BOUNDS] = { 1,   2,   5,   10,   20,   50,
                                                     100, 200, 500, 1000, 2000, 5000 };

void latency_note(struct latency *l, int64_t ms)
{
    uint64_t took = ms < 0 ? 0 : (uint64_t)ms;
    unsigned i = 0;

    while (i < LATENCY_BOUNDS && took > latency_bounds_ms[i]) {
        i++;
    }
    l->buckets[i]++;
    l->count++;
    l->sum_ms += took;
}

bool exchange_is_answered(const struct exchange_head *h)
{
    switch (h->decision.verdict) {
    case VERDICT_OFFER:
    case VERDICT_OFFER_NOTHING:
    case VERDICT_INFORM_ACK:
    case VERDICT_NAK:
    case VERDICT_REPEAT_ACK:
    case VERDICT_ACK_IN_HOLD:
    case VERDICT_PROPOSE_BIND:
        return true;
    case VERDICT_PROPOSE_RELEASE:
    case VERDICT_PROPOSE_DECLINE:
    case VERDICT_REGISTER:
        return h->arrival.is_ipv6;
    case VERDICT_SILENT:
        break;
    }
    return false;
}

constexpr int TIMEOUTS_MIN = 3;
/* How long a timeout counts. A client retransmits at least every 64 s (RFC 2131 4.1). */
constexpr int TIMEOUT_KEPT_MS = 120000;

/* Those of one moment, as in a failover, count once. */
void exchange_count_timeout(struct exchanges *x, struct instant now)
{
    const int64_t gap_ms = now.ms - x->timeout_at.ms;

    if (gap_ms >= EXCHANGE_TIMEOUT_MS) {
        x->n_timeouts = gap_ms < TIMEOUT_KEPT_MS ? x->n_timeouts + 1 : 1;
        x->timeout_at = now;
    }
}

/* Counts the timeouts since the last lease. */
static void count_timeouts(struct exchanges *x, const struct exchange_head *h)
{
    if (h->decision.verdict == VERDICT_PROPOSE_BIND) {
        x->n_timeouts = 0;
    } else if (h->decision.reason == REASON_NO_RESULT) {
        exchange_count_timeout(x, h->now);
    }
}

bool exchanges_are_timing_out(const struct exchanges *x)
{
    return x->n_timeouts >= TIMEOUTS_MIN &&
           exchanges_now(x).ms - x->timeout_at.ms < TIMEOUT_KEPT_MS;
}

void exchange_count(struct exchanges *x, const struct exchange_head *h, unsigned kind)
{
    struct exchange_stats *stats = h->arrival.is_ipv6 ? &x->stats6 : &x->stats;

    stats->counts[kind][h->decision.reason]++;
    count_timeouts(x, h);
    if (exchange_is_answered(h)) {
        latency_note(
            h->has_waited ? &stats->from_log : &stats->from_memory,
            h->now.ms - h->arrival.received.ms);
    }
}

void exchanges_count_invalid_packet(struct exchanges *x)
{
    x->counters.packets_invalid++;
}

static enum log_level renewal_level = LOG_INFO;

void exchanges_log_renewals_at(enum log_level level)
{
    renewal_level = level;
}

/* Returns the level at which the decision @d is logged. Unanswered messages are lowered from info
 * to debug; only those that harm a client are logged higher. */
static enum log_level level_of(const struct decision *d)
{
    enum log_level level = (enum log_level)reason_spec(d->reason)->level;

    if (d->reason == REASON_RENEWED || d->reason == REASON_RENEWED_IN_HOLD) {
        level = renewal_level;
    }
    return d->verdict == VERDICT_SILENT && level == LOG_INFO ? LOG_DEBUG : level;
}

bool exchange_is_logged(
    struct exchanges *x, const struct exchange_head *h, unsigned *ret_suppressed)
{
    enum log_level level = level_of(&h->decision);

    return log_is_on(level) && log_limit_pass(&x->limits[level], h->now.ms, ret_suppressed);
}

void exchange_log(
    const struct exchange_head *h, const struct exchange_log_fields *fields, unsigned suppressed)
{
    struct bytes network = h->network != nullptr ? h->network->name : h->arrival.network;

    log_event(
        level_of(&h->decision),
        "exchange",
        "kind=%s answer=%s reason=%s client=%s address=%s network=%.*s%s ms=%lld suppressed=%u",
        fields->kind,
        (h->arrival.is_ipv6 ? verdict6_name : verdict_name)(h->decision.verdict),
        reason_spec(h->decision.reason)->name,
        fields->client,
        fields->address,
        BYTES_ARG(network),
        fields->relay,
        (long long)(h->now.ms - h->arrival.received.ms),
        suppressed);
}
