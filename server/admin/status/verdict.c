#include "server/admin/status/verdict.h"

#include <string.h>

#include "server/admin/status/backups.h"
#include "server/admin/status/causes.h"
#include "server/admin/status/outage.h"
#include "server/admin/status/service.h"
#include "server/admin/status/verdict_nodes.h"
#include "server/config/values.h"

enum { REFUSED_MS = 3600000 }; /* for how long a refused client needs attention */

static bool is_same(const char *a, const char *b)
{
    return strcmp(a == NULL ? "" : a, b == NULL ? "" : b) == 0;
}

static bool is_critical(const struct status_alert *a)
{
    return is_same(a->severity, HEALTH_CRITICAL);
}

/* Returns what the state means for clients. Sets *@ret_are_served if that is nothing. */
static const char *clients_sentence(
    const struct status *status, struct arena *arena, struct instant now, bool *ret_are_served)
{
    if (status->fenced || status->stands_back) {
        return status_print(arena, "Clients get no address from node %lld.", status->node);
    }
    if (status->starting) {
        return status_print(arena, "Clients get no address from node %lld yet.", status->node);
    }
    if (!status->majority) {
        return outage_sentence(status, arena, now);
    }

    const char *sentence = service_sentence(status, arena, ret_are_served);

    for (unsigned i = 0; i < status->alerts.n && *ret_are_served; i++) {
        if (is_critical(&status->alerts.at[i]) && status->alerts.at[i].effect != NULL) {
            sentence = status->alerts.at[i].effect;
            *ret_are_served = false;
        }
    }
    return sentence;
}

/* The effects of warnings, like "New clients still get addresses", take quorum for granted. */
static void complete_effects(struct status *status, bool are_served)
{
    for (unsigned i = 0; i < status->alerts.n; i++) {
        struct status_alert *a = &status->alerts.at[i];
        const struct alert_spec *spec = alert_spec(alert_kind_named(a->kind));

        if (a->effect == NULL || (!status->majority && !is_critical(a) && !spec->keeps_effect)) {
            const bool is_brief = are_served && !spec->names_failover;

            a->effect = is_brief ? "Clients are served." : status->verdict.clients;
        }
    }
}

/* Returns whether @r is recent, not intended, and explained by no alert. */
static bool needs_attention(const struct status *status, const struct status_refused *r)
{
    struct instant at, now;

    for (unsigned i = 0; i < status->alerts.n; i++) {
        const struct status_alert *a = &status->alerts.at[i];

        if (is_same(a->explains, r->reason) && is_same(a->network, r->network)) {
            return false;
        }
    }
    return !is_same(r->reason, "BLOCKED") && !is_same(r->reason, "STRANGER_CHOSEN") &&
           r->at != NULL && values_parse_time(r->at, &at) && status->cluster_time != NULL &&
           values_parse_time(status->cluster_time, &now) && now.ms - at.ms < REFUSED_MS;
}

static void list_refused(struct status *status, struct arena *arena)
{
    struct status_verdict *v = &status->verdict;

    v->refused.at = arena_array(arena, status->refused.n + 1, sizeof *v->refused.at);
    for (unsigned i = 0; i < status->refused.n && v->refused.at != NULL; i++) {
        if (needs_attention(status, &status->refused.at[i])) {
            v->refused.at[v->refused.n++] = status->refused.at[i];
        }
    }
}

static const char *headline_of(
    const struct status *status,
    struct arena *arena,
    unsigned n_causes,
    bool all_answer,
    bool are_served)
{
    const unsigned n = n_causes + (status->verdict.refused.n > 0);

    if (n > 0) {
        return status_print(arena, "%u %s you", n, n == 1 ? "thing needs" : "things need");
    }
    if (!all_answer) {
        return status->verdict.answering;
    }
    return are_served ? "All is well" : "Some clients are not served";
}

void verdict_conclude(struct status *status, struct arena *arena, struct instant now)
{
    struct status_verdict *v = &status->verdict;
    bool are_served = false;

    *v = (struct status_verdict){
        .severity = status->alerts.n == 0 ? HEALTH_OK : status->alerts.at[0].severity,
        .may_change = status->majority && !status->fenced && !status->stands_back,
        .backups = backups_advice(status),
    };

    const bool all_answer = verdict_judge_nodes(status, arena);

    service_judge(status, arena);
    v->clients = clients_sentence(status, arena, now, &are_served);
    complete_effects(status, are_served);
    list_refused(status, arena);
    outage_list_times(status, arena, now);
    v->headline = headline_of(status, arena, causes_link(status), all_answer, are_served);
}

void verdict_judge(struct status *status, struct arena *arena, struct instant now)
{
    alerts_find(status, arena, now);
    verdict_conclude(status, arena, now);
}
