#include "server/admin/status/verdict_nodes.h"

#include <stdio.h>
#include <string.h>

#include "server/admin/common/phrase.h"
#include "server/admin/status/advice.h"
#include "server/admin/status/holds.h"
#include "server/admin/status/pair.h"

enum { LAG_SHOWN = 100 }; /* log entries; a few are always on their way */

static bool has_role(const struct status_member *m, const char *role)
{
    return m != NULL && m->role != NULL && strcmp(m->role, role) == 0;
}

bool verdict_is_voter(const struct status_member *m)
{
    return has_role(m, "voter");
}

bool verdict_is_joining(const struct status_member *m)
{
    return has_role(m, "joining");
}

static bool is_up(const struct status_member *m)
{
    return m->self || m->fresh;
}

unsigned verdict_count_voters(const struct status *status)
{
    unsigned n = 0;

    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_member *member = &status->members.at[i];

        n += verdict_is_voter(member);
    }
    return n;
}

int verdict_spare_voters(const struct status *status)
{
    int n = 0, n_working = 0;

    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_member *m = &status->members.at[i];

        n += verdict_is_voter(m);
        n_working += verdict_is_voter(m) && is_up(m) && !m->stalled && !m->disk_hangs;
    }
    return n_working - (n / 2 + 1);
}

const struct status_node *verdict_node_of(const struct status *status, long long node)
{
    static const struct status_node none;

    for (unsigned i = 0; i < status->verdict.nodes.n; i++) {
        if (status->verdict.nodes.at[i].node == node) {
            return &status->verdict.nodes.at[i];
        }
    }
    return &none;
}

void verdict_add_node(struct arena *arena, struct status_texts *nodes, long long node)
{
    char text[sizeof "-9223372036854775808"];

    (void)snprintf(text, sizeof text, "%lld", node);
    status_add(arena, nodes, bytes_of_text(text));
}

void verdict_put_nodes(struct strbuf *t, const struct status_texts *nodes)
{
    strbuf_printf(t, "%s ", nodes->n == 1 ? "node" : "nodes");
    advice_put_list(t, nodes);
}

/* ---- One node */

static struct status_node present(const char *health, const char *state, const char *text)
{
    return (struct status_node){ .health = health, .state = state, .text = text };
}

static struct status_node absent(const char *health, const char *state, const char *text)
{
    return (struct status_node){ .health = health, .state = state, .text = text, .absent = true };
}

static struct status_node without_quorum(const struct status *status, const struct status_member *m)
{
    struct status_node n = present(HEALTH_WARNING, "no quorum", "Has no quorum");

    if (m->self && status->outage.serves) {
        n.text = "Answers without quorum";
        n.answers = true;
    } else if (m->self && status->outage.renews) {
        n.text = "Has no quorum, and only renews leases";
    } else if (m->self && !m->witness) {
        n = absent(HEALTH_CRITICAL, "no quorum", "Has no quorum, and serves nobody");
    }
    return n;
}

static struct status_node of_server(
    const struct status *status, struct arena *arena, const struct status_member *m)
{
    struct status_node n = present(HEALTH_WARNING, "not serving", "Answers no new client");

    if (m->majority && status->settings_version > 0 && m->links.n > m->unserved.n) {
        const unsigned n_served = m->links.n - m->unserved.n;

        n.answers = true;
        n.state = "ready";
        n.health = m->unserved.n == 0 ? HEALTH_OK : HEALTH_WARNING;
        n.text = status_print(arena, "Answers on %u link%s", n_served, n_served == 1 ? "" : "s");
    }
    return n;
}

static struct status_node state_of(
    const struct status *status, struct arena *arena, const struct status_member *m)
{
    if (!is_up(m)) {
        return absent(HEALTH_CRITICAL, "silent", m->age_ms < 0 ? "Never reached" : "Unreachable");
    }
    if (m->self && (status->fenced || status->stands_back)) {
        return absent(HEALTH_CRITICAL, "not serving", "Serves nobody since a recovery");
    }
    if (m->disk_hangs || m->stalled) {
        return absent(
            HEALTH_CRITICAL, "stalled", m->disk_hangs ? "Its disk hangs" : "Does not catch up");
    }
    if (m->self && status->starting) {
        return present(HEALTH_WARNING, "starting", "Has just started");
    }
    if (!status->majority && (m->self || !m->majority)) {
        return without_quorum(status, m);
    }
    if (m->draining) {
        return absent(HEALTH_IDLE, "paused", "Paused");
    }
    if (!verdict_is_voter(m)) {
        return absent(HEALTH_IDLE, m->role, verdict_is_joining(m) ? "Joining" : "Keeps a copy");
    }
    return m->witness ? present(HEALTH_OK, "ready", "Stores and votes. Answers no clients.")
                      : of_server(status, arena, m);
}

static struct status_node judge(
    const struct status *status, struct arena *arena, const struct status_member *m)
{
    struct status_node n = state_of(status, arena, m);
    const bool may_change = status->verdict.may_change;

    n.node = m->node;
    n.behind = is_up(m) && !m->stalled && status->applied_index - m->applied_index > LAG_SHOWN;
    n.may_resume = may_change && m->draining;
    n.may_pause = may_change && is_up(m) && !m->draining && !m->witness;
    n.may_lead = may_change && !n.absent && !m->witness && m->node != status->leader;
    return n;
}

/* ---- All nodes */

struct counts {
    unsigned n_voters, n_answering;
    unsigned n_servers; /* that are meant to answer, also those that have yet to return */
    bool has_others;    /* witnesses or standbys */
    struct status_texts silent_others;
};

static const char *answering_text(struct arena *arena, const struct counts *t)
{
    const char *noun = t->has_others ? "server" : "node";
    char buffer[PHRASE_MAX];
    struct strbuf text = strbuf_of(buffer, sizeof buffer);

    if (t->n_answering == 0) {
        return "No node answers new clients";
    }
    if (t->n_answering < t->n_servers) {
        return status_print(arena, "%u of %u %ss answer", t->n_answering, t->n_servers, noun);
    }
    strbuf_printf(&text, t->n_servers > 1 ? "All %ss answer" : "The %s answers", noun);
    if (t->silent_others.n > 0) {
        strbuf_printf(&text, ", but ");
        verdict_put_nodes(&text, &t->silent_others);
        strbuf_printf(&text, " %s unreachable", t->silent_others.n == 1 ? "is" : "are");
    }
    return status_text(arena, bytes_of_text(buffer));
}

static const char *outlook_text(
    const struct status *status, struct arena *arena, const struct counts *t)
{
    const int n_voters = verdict_spare_voters(status), n_servers = (int)t->n_answering - 1;
    const int n = n_voters < n_servers ? n_voters : n_servers;

    if (!status->verdict.may_change) {
        return "Nothing can be changed here without quorum.";
    }
    if (t->n_answering == 0) {
        return NULL;
    }
    if (t->n_voters == 1) {
        return "One node works alone. If it fails, nobody gets an address.";
    }
    if (t->n_answering == 1) {
        return "One server is left to answer clients. If it fails, nobody gets an address.";
    }
    if (n > 0) {
        return status_print(
            arena,
            "%d node%s may fail, and the others still give out addresses.",
            n,
            n == 1 ? "" : "s");
    }
    if (holds_serve_everywhere(status) && pair_is_on(status)) {
        return "If one node fails, the other serves with no time limit, and changes wait.";
    }
    return holds_serve_everywhere(status)
               ? "After the next failure, clients are still served for a limited time."
               : "If one more fails, new clients get no address.";
}

bool verdict_judge_nodes(struct status *status, struct arena *arena)
{
    struct status_verdict *v = &status->verdict;
    struct counts t = { .n_servers = status->former_members.n };

    v->nodes.at = arena_array(arena, status->members.n + 1, sizeof *v->nodes.at);
    v->nodes.n = v->nodes.at == NULL ? 0 : status->members.n;
    for (unsigned i = 0; i < v->nodes.n; i++) {
        const struct status_member *m = &status->members.at[i];
        const bool is_server = !m->witness && (verdict_is_voter(m) || verdict_is_joining(m));

        v->nodes.at[i] = judge(status, arena, m);
        t.n_voters += verdict_is_voter(m);
        t.n_answering += v->nodes.at[i].answers;
        t.n_servers += is_server;
        t.has_others |= !is_server;
        if (!is_server && !is_up(m)) {
            verdict_add_node(arena, &t.silent_others, m->node);
        }
    }
    v->answering = answering_text(arena, &t);
    v->outlook = outlook_text(status, arena, &t);
    return t.n_answering == t.n_servers && t.silent_others.n == 0;
}
