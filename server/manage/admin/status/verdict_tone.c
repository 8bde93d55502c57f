#include "server/manage/admin/status/verdict_tone.h"

#include <string.h>

#include "base/own.h"
#include "server/manage/admin/status/alert_spec.h"
#include "server/manage/admin/status/verdict_nodes.h"

static const char *const tones[] = { TONE_OK, TONE_CALM, TONE_WARNING, TONE_RED };

static const char *worse_of(const char *one, const char *other)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(tones); i++) {
        if (strcmp(one, tones[i]) == 0) {
            return other;
        }
        if (strcmp(other, tones[i]) == 0) {
            break;
        }
    }
    return one;
}

static const char *tone_of(const struct status_alert *a, enum verdict_service service)
{
    const bool is_critical = strcmp(a->severity, HEALTH_CRITICAL) == 0;

    switch (alert_spec(alert_kind_named(a->kind))->tone) {
    case ALERT_TONE_CALM:
        return TONE_CALM;
    case ALERT_TONE_WARNING:
        return TONE_WARNING;
    case ALERT_TONE_RED:
        return a->intended ? TONE_WARNING : TONE_RED;
    case ALERT_TONE_BY_CLIENTS:
        if (service == VERDICT_FAILS) {
            return is_critical ? TONE_RED : TONE_WARNING;
        }
        return service == VERDICT_MAY_FAIL ? TONE_WARNING : TONE_CALM;
    case ALERT_TONE_BY_SEVERITY:
        break;
    }
    return is_critical ? TONE_RED : a->intended ? TONE_CALM : TONE_WARNING;
}

void verdict_set_tones(struct status *status, enum verdict_service service, bool all_answer)
{
    struct status_verdict *v = &status->verdict;

    v->tone = service == VERDICT_FAILS                          ? TONE_RED
              : v->refused.n > 0 || service == VERDICT_MAY_FAIL ? TONE_WARNING
              : service == VERDICT_SERVES && all_answer         ? TONE_OK
                                                                : TONE_CALM;
    for (unsigned i = 0; i < status->alerts.n; i++) {
        struct status_alert *a = &status->alerts.at[i];

        a->tone = tone_of(a, service);
        v->tone = worse_of(v->tone, a->tone);
    }
}
