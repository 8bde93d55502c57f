#ifndef SERVER_NOTIFY_SCHEDULE_PACE_H
#define SERVER_NOTIFY_SCHEDULE_PACE_H

#include "server/services/notify/receiver/receiver.h"

/* The rate limits and the retry backoff of one receiver. Pure; times are monotonic. Start with all
 * members zero. */
constexpr int PACE_GAP_MS = 10000; /* between messages, unless the second is critical */
constexpr int PACE_CRITICAL_GAP_MS = 1000;
constexpr int PACE_PER_HOUR = 30;   /* messages with alerts that are not critical */
constexpr int PACE_RETRY_MS = 1000; /* doubles with each failure */
constexpr int PACE_RETRY_MAX_MS = 60000;
constexpr int PACE_REFUSED_MS = 300000; /* after an error that needs an operator */

struct pace {
    int64_t next_ms, next_critical_ms;
    int64_t retry_ms;     /* the current backoff; 0: the last attempt did not fail */
    int64_t requested_ms; /* end of the delay that the server requested by Retry-After */
    int64_t hour_ends_ms[PACE_PER_HOUR]; /* a ring: an hour after each of the last messages */
    unsigned oldest;
};

bool pace_allows(const struct pace *p, bool is_critical, int64_t now_ms);

/* Records an attempt. If it @is_exempt, it does not count against PACE_PER_HOUR. */
void pace_record(struct pace *p, const struct outbound_result *r, bool is_exempt, int64_t now_ms);

static inline bool pace_may_have_arrived(const struct outbound_result *r)
{
    return r->outcome == OUTBOUND_OK || r->outcome == OUTBOUND_UNCONFIRMED;
}

/* Ends the backoff because nothing is left to retry, so that it does not delay the next alert. */
void pace_reset(struct pace *p);

/* The attempts for one piece of news that may have delivered it. Start with all members zero. */
struct pace_repeats {
    unsigned n;
    int64_t next_ms; /* no attempt before this */
};

/* Counts @r if it is unconfirmed. Returns true if the news needs no further attempt: it has been
 * delivered, or there have been too many such attempts. */
bool pace_is_settled(struct pace_repeats *repeats, const struct outbound_result *r, int64_t now_ms);

static inline bool pace_is_failing(const struct pace *p)
{
    return p->retry_ms > 0;
}

#endif
