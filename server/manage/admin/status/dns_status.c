#include "server/manage/admin/status/dns_status.h"

#include <string.h>

#include "server/manage/admin/common/handler.h"
#include "server/services/dns/update/ddns.h"
#include "storage/store_names.h"

static const char *const kinds[] = {
    [NOTICE_FAILING] = "failing",
    [NOTICE_ZONE_MISSING] = "zone-missing",
    [NOTICE_KEY_LACKING] = "key-lacking",
    [NOTICE_KEYS_EXPOSED] = "keys-exposed",
};

/* --- the status --- */

static const char *copy_of(struct arena *arena, const char *text)
{
    return text[0] == '\0' ? nullptr : status_text(arena, bytes_of_text(text));
}

static void add_problem(
    struct status *status, struct arena *arena, long long node, const struct notice *n)
{
    bool is_of_server = n->kind == NOTICE_FAILING || n->kind == NOTICE_ZONE_MISSING;
    const char *subject = copy_of(arena, n->subject);
    const char *result = copy_of(arena, n->result);

    status->dns_problems.at[status->dns_problems.n++] = (struct status_dns_problem){
        .kind = kinds[n->kind],
        .node = node,
        .zone = is_of_server ? subject : nullptr,
        .server = copy_of(arena, n->server),
        .answer = is_of_server ? result : nullptr,
        .key = is_of_server ? nullptr : subject,
        .reason = is_of_server ? nullptr : result,
    };
}

/* Returns a member's report on its TSIG keys, which is empty if the member is unreachable. */
static const struct node_notices *keys_of(const struct notices *all, const struct status_member *m)
{
    static const struct node_notices none;

    for (unsigned i = 0; i < MEMBERS_MAX && m->fresh && !m->self; i++) {
        if (all->peers[i].node == m->node) {
            return &all->peers[i];
        }
    }
    return m->self ? &all->keys : &none;
}

/* Returns the name of a TSIG key that some node signs with although the settings name none, or
 * nullptr. */
static const char *only_key(const struct notices *all, const struct status *status)
{
    for (unsigned i = 0; i < status->members.n; i++) {
        const struct node_notices *keys = keys_of(all, &status->members.at[i]);

        for (unsigned k = 0; k < keys->n; k++) {
            if (keys->at[k].kind == NOTICE_SIGNS) {
                return keys->at[k].subject;
            }
        }
    }
    return nullptr;
}

static void collect_problems(const struct notices *all, struct arena *arena, struct status *status)
{
    const char *key = only_key(all, status);

    for (unsigned i = 0; i < all->servers.n; i++) {
        add_problem(status, arena, status->leader, &all->servers.at[i]);
    }
    for (unsigned i = 0; i < status->members.n; i++) {
        const struct node_notices *keys = keys_of(all, &status->members.at[i]);

        for (unsigned k = 0; k < keys->n; k++) {
            struct notice n = keys->at[k];

            if (n.kind == NOTICE_SIGNS_NOT && key != nullptr) {
                n.kind = NOTICE_KEY_LACKING;
                memcpy(n.subject, key, sizeof n.subject);
            }
            if (n.kind == NOTICE_KEY_LACKING || n.kind == NOTICE_KEYS_EXPOSED) {
                add_problem(status, arena, status->members.at[i].node, &n);
            }
        }
    }
}

static void collect_tallies(
    const struct ddns_counters *all, struct arena *arena, struct status *status)
{
    char server[DDNS_SERVER_TEXT_MAX];

    for (unsigned i = 0; i < all->n * DDNS_RESULTS; i++) {
        const struct ddns_server_counters *t = &all->at[i / DDNS_RESULTS];
        enum ddns_result result = (enum ddns_result)(i % DDNS_RESULTS);

        if (t->counts[result] > 0) {
            status->dns_updates.at[status->dns_updates.n++] = (struct status_dns_update){
                .server = copy_of(arena, ddns_server_format(&t->server, server)),
                .answer = ddns_result_text(result),
                .count = (long long)t->counts[result],
            };
        }
    }
}

void dns_status_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status)
{
    const struct name_table *names = store_names(sources->store);
    const struct ddns_counters *tallies = ddns_counters(sources->ddns);
    struct name_row oldest;

    status->names = (long long)name_table_counts(names).live;
    status->names_waiting = (long long)name_table_counts(names).waiting;
    if (name_table_first_waiting(names, &oldest)) {
        int64_t ms = replica_cluster_time(sources->replica).ms - oldest.waits_since.ms;

        status->names_oldest_waiting_ms = ms < 0 ? 0 : ms;
    }
    status->dns_problems.at = arena_array(
        arena, (size_t)(status->members.n + 1) * DNS_NOTICES_MAX, sizeof *status->dns_problems.at);
    status->dns_updates.at =
        arena_array(arena, (size_t)tallies->n * DDNS_RESULTS + 1, sizeof *status->dns_updates.at);
    if (status->dns_problems.at != nullptr && status->dns_updates.at != nullptr) {
        collect_problems(ddns_notices(sources->ddns), arena, status);
        collect_tallies(tallies, arena, status);
    }
}

/* --- alerts --- */

static const char *text_of(const char *text)
{
    return text == nullptr ? "" : text;
}

static bool is_kind(const struct status_dns_problem *p, enum notice_kind kind)
{
    return strcmp(text_of(p->kind), kinds[kind]) == 0;
}

static void alert_of_server(struct alerts *a, const struct status_dns_problem *p)
{
    alerts_about(a, 0, nullptr, p->zone);
    alerts_set_text(a, "server", p->server);
    if (is_kind(p, NOTICE_FAILING)) {
        alerts_set_text(a, "answer", p->answer);
        alerts_set_text(a, "next", notice_advice(text_of(p->answer)));
        alerts_raise(a, ALERT_IS_DNS_FAILING);
    } else {
        alerts_set_flag(a, "reverse", strstr(text_of(p->zone), ".arpa") != nullptr);
        alerts_raise(a, ALERT_IS_DNS_ZONE_MISSING);
    }
}

static void alert_of_keys(struct alerts *a, const struct status_dns_problem *p)
{
    alerts_about(a, p->node, nullptr, p->key);
    if (is_kind(p, NOTICE_KEY_LACKING)) {
        alerts_set_text(a, "reason", p->reason);
        alerts_set_flag(a, "account", strchr(text_of(p->key), '@') != nullptr);
        alerts_raise(a, ALERT_IS_DNS_KEY_LACKING);
    } else {
        alerts_raise(a, ALERT_IS_DNS_KEYS_EXPOSED);
    }
}

void dns_status_alert(struct alerts *a, const struct status *status)
{
    for (unsigned i = 0; i < status->dns_problems.n; i++) {
        const struct status_dns_problem *p = &status->dns_problems.at[i];

        if (is_kind(p, NOTICE_FAILING) || is_kind(p, NOTICE_ZONE_MISSING)) {
            alert_of_server(a, p);
        } else if (is_kind(p, NOTICE_KEY_LACKING) || is_kind(p, NOTICE_KEYS_EXPOSED)) {
            alert_of_keys(a, p);
        }
    }
    if (status->names_oldest_waiting_ms >= ALERT_NAMES_WAIT_MS) {
        alerts_about(a, 0, nullptr, nullptr);
        alerts_set_number(a, "count", status->names_waiting);
        alerts_set_number(a, "minutes", status->names_oldest_waiting_ms / 60000);
        alerts_set_number(a, "leader", status->leader);
        alerts_raise(a, ALERT_IS_NAMES_WAITING);
    }
}

/* --- POST /v1/names/sync --- */

static bool prepare_sync(struct call *call, const struct admin_sources *)
{
    call->command = (struct command){ .kind = COMMAND_NAMES_DONE };
    call->command.names_done.compare = true;
    return true;
}

void api_sync_names(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { prepare_sync, nullptr };
    struct call *call = call_new(CALL_PROPOSE);

    if (call != nullptr) {
        call->task = &task;
    }
    handler_answer_change(request, answer, call);
}
