#include "server/admin/status/service.h"

#include <limits.h>

#include "server/admin/common/phrase.h"
#include "server/admin/status/advice.h"
#include "server/admin/status/network_problems.h"
#include "server/admin/status/served.h"
#include "server/admin/status/verdict_nodes.h"
#include "server/policy/failover/order.h"

enum { NETWORKS_NAMED = 3 };

/* ---- Facts */

static void collect_family(
    const struct admin_sources *sources,
    const struct network *network,
    enum serving_family family,
    struct status_service *s)
{
    const bool is_main = family == SERVING_IPV4 || !s->ipv4;
    struct serving_view view = { .n = 0 };

    served_view(sources, network, family, &view);
    for (const struct serving_node *n = view.nodes; n < view.nodes + view.n; n++) {
        for (struct status_turn *t = s->nodes.at; t < s->nodes.at + s->nodes.n; t++) {
            if (t->node == n->node) {
                *(family == SERVING_IPV4 ? &t->ipv4 : &t->ipv6) = n->is_serving;
                t->relays_only |= n->relays_only;
                t->misses_clients |= n->is_unreachable;
                t->holds_service_address |= is_main && n->holds_service;
            }
        }
    }
}

static struct status_service service_of(
    const struct status *status, struct arena *arena, const struct network *network)
{
    char text[IP6_TEXT_MAX];
    struct status_service s = {
        .network = status_text(arena, network->name),
        .ipv4 = served_has(network, SERVING_IPV4),
        .ipv6 = served_has(network, SERVING_IPV6),
        .collapse = network->collapse,
        .service_address = status_address(arena, network->service_address),
        .nodes.at = arena_array(arena, status->members.n + 1, sizeof *s.nodes.at),
    };

    if (!s.ipv4 && !ip6_is_any(network->ipv6.service_address)) {
        s.service_address =
            status_print(arena, "%s", ip6_format(network->ipv6.service_address, text));
    }
    for (unsigned i = 0; i < status->members.n && !arena->is_exhausted; i++) {
        const struct status_member *m = &status->members.at[i];

        if (!m->witness) {
            s.nodes.at[s.nodes.n++] = (struct status_turn){
                .node = m->node,
                .linked = status_lists(&m->links, s.network),
                .threshold_ms = order_threshold(network, (uint32_t)m->node),
            };
        }
    }
    return s;
}

/* Marks the networks to which some member has a link. Returns at least their number. */
static unsigned mark_linked(const struct network_map *map, const struct status *status, bool *marks)
{
    unsigned n = 0;

    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_texts *links = &status->members.at[i].links;

        for (unsigned k = 0; k < links->n; k++, n++) {
            const struct network *network = network_map_by_name(map, bytes_of_text(links->at[k]));

            if (network != NULL) {
                marks[network - network_map_settings(map)->networks] = true;
            }
        }
    }
    return n;
}

void service_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status)
{
    const struct network_map *map = store_map(sources->store);
    const struct settings *settings = network_map_settings(map);
    bool *is_linked = arena_array(arena, settings->n_networks + 1u, sizeof *is_linked);
    const unsigned n_linked = arena->is_exhausted ? 0 : mark_linked(map, status, is_linked);
    unsigned n_relayed = 0;

    status->service.at =
        arena_array(arena, n_linked + SERVICE_RELAYED_MAX, sizeof *status->service.at);
    for (unsigned i = 0; i < settings->n_networks && !arena->is_exhausted; i++) {
        const struct network *network = &settings->networks[i];

        if (!is_linked[i] && n_relayed++ >= SERVICE_RELAYED_MAX) {
            status->service_unlisted++;
            continue;
        }

        struct status_service s = service_of(status, arena, network);

        s.relayed = !is_linked[i];
        s.awaits_relay = s.relayed && network_problems_awaits_relay(sources, network);
        for (enum serving_family f = 0; f < SERVING_FAMILIES && !s.relayed && s.nodes.n > 0; f++) {
            if (served_has(network, f)) {
                collect_family(sources, network, f, &s);
            }
        }
        status->service.at[status->service.n++] = s;
    }
}

/* ---- Each node in each network */

static bool has_open_link(const struct status *status, const char *network)
{
    for (unsigned i = 0; i < status->networks.n; i++) {
        const struct status_network *n = &status->networks.at[i];

        if (bytes_equal(bytes_of_text(n->network), bytes_of_text(network))) {
            return n->up && (n->open || n->open6);
        }
    }
    return false;
}

/* Returns whether this node, which has no quorum, still hears the clients of @s as @t. */
static bool is_alone_there(
    const struct status *status, const struct status_service *s, const struct status_turn *t)
{
    return t->node == status->node && status->outage.renews &&
           (!status->outage.restarted || status_lists(&status->holds.serve, s->network)) &&
           (s->relayed || has_open_link(status, s->network));
}

static bool answers(
    const struct status *status, const struct status_service *s, const struct status_turn *t)
{
    if (is_alone_there(status, s, t)) {
        return status->outage.serves && status_lists(&status->holds.serve, s->network);
    }
    return s->relayed ? verdict_node_of(status, t->node)->answers
                      : t->ipv4 || t->ipv6 || t->relays_only;
}

/* Returns the lowest delay threshold of the nodes that answer, or LLONG_MAX if there is none. */
static long long lowest_threshold(const struct status_service *s)
{
    long long ms = LLONG_MAX;

    for (unsigned i = 0; i < s->nodes.n; i++) {
        const struct status_turn *t = &s->nodes.at[i];

        ms = t->answers && t->threshold_ms < ms ? t->threshold_ms : ms;
    }
    return ms;
}

static const char *delay_text(
    struct arena *arena, const struct status_service *s, const struct status_turn *t)
{
    const long long ms = t->threshold_ms - (s->collapse ? lowest_threshold(s) : 0);
    char buffer[PHRASE_MAX];
    struct strbuf text = strbuf_of(buffer, sizeof buffer);

    if (ms > 0) {
        strbuf_printf(&text, "after %g s", (double)ms / 1000);
    } else {
        strbuf_printf(&text, "at once");
    }
    if (t->holds_service_address && s->service_address != NULL) {
        strbuf_printf(&text, " with %s", s->service_address);
    }
    return status_text(arena, bytes_of_text(buffer));
}

static void say(struct status_turn *t, const char *health, const char *text)
{
    t->health = health;
    t->text = text;
}

static void judge_turn(
    const struct status *status,
    struct arena *arena,
    const struct status_service *s,
    struct status_turn *t)
{
    const struct status_node *node = verdict_node_of(status, t->node);

    if (is_alone_there(status, s, t)) {
        say(t, HEALTH_WARNING, t->answers ? "without quorum" : "only renews");
    } else if (node->absent) {
        say(t, node->health, node->state);
    } else if (!t->answers) {
        say(t,
            t->misses_clients ? HEALTH_CRITICAL : HEALTH_IDLE,
            t->misses_clients ? "no client traffic" : "does not answer");
    } else if (s->awaits_relay) {
        say(t, HEALTH_IDLE, "no relay yet");
    } else if (!s->relayed && !t->ipv4 && !t->ipv6) {
        say(t, HEALTH_IDLE, "relays only");
    } else if (s->ipv4 && s->ipv6 && t->ipv4 != t->ipv6) {
        say(t, HEALTH_WARNING, t->ipv4 ? "IPv4 only" : "IPv6 only");
    } else {
        say(t, HEALTH_OK, delay_text(arena, s, t));
    }
}

void service_judge(struct status *status, struct arena *arena)
{
    for (unsigned i = 0; i < status->service.n; i++) {
        const struct status_service *s = &status->service.at[i];

        for (unsigned k = 0; k < s->nodes.n; k++) {
            s->nodes.at[k].answers = answers(status, s, &s->nodes.at[k]);
        }
        for (unsigned k = 0; k < s->nodes.n; k++) {
            judge_turn(status, arena, s, &s->nodes.at[k]);
        }
    }
}

/* ---- The sentence */

/* Returns whether @t would answer first in @s, if its node were there. */
static bool is_replaced(
    const struct status *status, const struct status_service *s, const struct status_turn *t)
{
    return (t->linked || s->relayed) && t->threshold_ms <= lowest_threshold(s) &&
           verdict_node_of(status, t->node)->absent &&
           verdict_is_voter(status_member_of(status, t->node));
}

static bool stands_in(
    const struct status *status, const struct status_service *s, const struct status_turn *t)
{
    bool is_needed = false;

    for (unsigned i = 0; i < s->nodes.n; i++) {
        is_needed = is_needed || is_replaced(status, s, &s->nodes.at[i]);
    }
    return is_needed && t->answers && t->threshold_ms == lowest_threshold(s);
}

typedef bool turn_test(
    const struct status *status, const struct status_service *s, const struct status_turn *t);

/* Lists the nodes that pass @test in some network. */
static struct status_texts nodes_that(
    const struct status *status, struct arena *arena, turn_test *test)
{
    struct status_texts nodes = { .n = 0 };

    for (unsigned m = 0; m < status->members.n; m++) {
        const long long node = status->members.at[m].node;
        bool passes = false;

        for (unsigned i = 0; i < status->service.n && !passes; i++) {
            const struct status_service *s = &status->service.at[i];

            for (unsigned k = 0; k < s->nodes.n && !s->awaits_relay; k++) {
                passes |= s->nodes.at[k].node == node && test(status, s, &s->nodes.at[k]);
            }
        }
        if (passes) {
            verdict_add_node(arena, &nodes, node);
        }
    }
    return nodes;
}

static void put_failover(struct strbuf *t, const struct status *status, struct arena *arena)
{
    const struct status_texts standing_in = nodes_that(status, arena, stands_in);
    const struct status_texts replaced = nodes_that(status, arena, is_replaced);

    if (standing_in.n > 0) {
        strbuf_printf(t, " by ");
        verdict_put_nodes(t, &standing_in);
        strbuf_printf(t, " in place of ");
        verdict_put_nodes(t, &replaced);
    }
}

const char *service_sentence(const struct status *status, struct arena *arena, bool *ret_is_whole)
{
    struct status_texts served = { .n = 0 }, unserved = { .n = 0 };
    char buffer[PHRASE_MAX];
    struct strbuf t = strbuf_of(buffer, sizeof buffer);
    bool has_relays = false;

    for (unsigned i = 0; i < status->service.n; i++) {
        const struct status_service *s = &status->service.at[i];
        const bool is_served = lowest_threshold(s) < LLONG_MAX;

        if (!s->awaits_relay) {
            status_add(arena, is_served ? &served : &unserved, bytes_of_text(s->network));
            has_relays |= s->relayed;
        }
    }
    *ret_is_whole = unserved.n == 0 && served.n > 0;
    if (served.n == 0) {
        return "No client gets an address.";
    }
    if (unserved.n > NETWORKS_NAMED) {
        return status_print(arena, "Clients in %u networks get no address.", unserved.n);
    }
    if (unserved.n == 0 && served.n > NETWORKS_NAMED) {
        strbuf_printf(&t, "Clients%s", has_relays ? ", also behind relays," : "");
    } else {
        strbuf_printf(&t, "Clients in ");
        advice_put_list(&t, unserved.n > 0 ? &unserved : &served);
    }
    strbuf_printf(&t, "%s", unserved.n > 0 ? " get no address" : " are served");
    if (unserved.n == 0) {
        put_failover(&t, status, arena);
    }
    return status_print(arena, "%s.", buffer);
}
