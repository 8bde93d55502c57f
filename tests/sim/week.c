#include "sim/week.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/ip.h"
#include "server/admin/events/history_sql.h"
#include "sim/check.h"
#include "sim/check6.h"
#include "sim/ipv6.h"
#include "sim/lan.h"
#include "sim/lan6.h"
#include "sim/machine.h"
#include "sim/members.h"
#include "sim/node_parts.h"
#include "storage/db/query.h"

enum {
    STEP_MS = 5 * 60000,
    HOUR = 12, /* steps */
    DAY = 24 * HOUR,
    END = 7 * DAY,
    ALONE_FROM = 2 * DAY + 3 * HOUR,
    FAILURE_EACH = 12 * HOUR,
    REGULARS = WEEK_CLIENTS - 4, /* the others are new guests at each visit */
    CLIENTS6 = 10,
    PORTS = 3, /* of each client, so that it often returns to one */
    POOL_SIZE = 80,
    HEADROOM_S = 16 * 3600,
    SPARE = 6,
    PACE = 600, /* world.pace: a failure is detected in minutes */
    ACKS_MAX = 1 << 16,
    QUESTIONS = 1000, /* of each family */
    MARGIN_MS = 5000, /* around a message or an expiry, either answer is right */
    ANSWER_MAX = 200,
};

/* An ACK, or a lease in a REPLY. */
struct ack {
    struct ip_prefix address;
    unsigned client, port;
    struct hardware mac;
    int64_t at, until;
    int64_t left_at; /* when its client stopped using the lease, if that is before `until` */
};

/* What has happened in one address family. */
struct wire {
    unsigned n_acks, n_moves;
    bool is_here[WEEK_CLIENTS + 1];
    struct ack acks[ACKS_MAX];
};

static struct random chance;
static bool is_on;
static unsigned survivor;
static int64_t alone_from, alone_until;
static struct wire wire4, wire6;

/* ---- the wire */

static void note_leaving(struct wire *wire, unsigned client, int64_t now)
{
    for (unsigned i = wire->n_acks; i-- > 0;) {
        struct ack *a = &wire->acks[i];

        if (a->client == client) {
            a->left_at = now < a->left_at ? now : a->left_at;
            return;
        }
    }
}

static void note(struct wire *wire, const struct world *w, struct ack a, uint32_t lease_s)
{
    a.at = w->queue.now;
    a.until = a.left_at = a.at + (int64_t)lease_s * 1000;
    require(wire->n_acks < ACKS_MAX);
    note_leaving(wire, a.client, a.at);
    wire->acks[wire->n_acks++] = a;
}

void week_note_ack(const struct client *c, uint32_t lease_s)
{
    const struct ack a = { .address = ip_prefix_of_host4(c->address),
                           .client = c->number,
                           .port = c->port,
                           .mac = outgoing_hardware(c->number, c->mac) };

    if (is_on) {
        note(&wire4, c->world, a, lease_s);
    }
}

void week_note_reply(const struct sim_client6 *c, struct prefix6 p, uint32_t valid_s)
{
    const struct ack a = { .address = ip_prefix_of6(p),
                           .client = c->number,
                           .port = c->port,
                           .mac = client6_mac(c->number) };

    if (c->port != 0) {
        note(&wire6, c->world, a, valid_s);
    }
}

/* ---- the week */

enum move { MOVE_NONE, MOVE_VANISH, MOVE_RELEASE, MOVE_ARRIVE, MOVE_REPLUG };

/* Draws what client @number does next, and which *@port it is on then. */
static enum move draw_move(struct wire *wire, struct world *w, unsigned number, unsigned *port)
{
    const bool was_here = wire->is_here[number];
    const bool leaves = was_here && random_chance(&chance, 30);

    if (!leaves && !random_chance(&chance, was_here ? 25 : 50)) {
        return MOVE_NONE;
    }
    note_leaving(wire, number, w->queue.now);
    wire->is_here[number] = !leaves;
    if (leaves) {
        return random_chance(&chance, 700) ? MOVE_VANISH : MOVE_RELEASE;
    }
    if (was_here || random_chance(&chance, 300)) {
        *port = 1 + (*port + (unsigned)random_below(&chance, PORTS - 1)) % PORTS;
    }
    wire->n_moves += was_here;
    return was_here ? MOVE_REPLUG : MOVE_ARRIVE;
}

static void move_client(struct world *w, struct client *c)
{
    const enum move move = draw_move(&wire4, w, c->number, &c->port);

    if (move == MOVE_VANISH) {
        lan_forget(w->lan, c->number); /* and so releases nothing */
    } else if (move == MOVE_ARRIVE && c->number > REGULARS) {
        c->key[4] = (uint8_t)++c->mac;
        c->address = IP4_ANY;
    }
    if (move == MOVE_VANISH || move == MOVE_RELEASE) {
        client_leave(c);
    } else if (move != MOVE_NONE) {
        c->reboots_after_release = !ip4_is_any(c->address);
        client_restart(c, c->reboots_after_release);
    }
}

static void move_client6(struct world *w, struct sim_client6 *c)
{
    const enum move move = draw_move(&wire6, w, c->number, &c->port);

    if (move == MOVE_VANISH) {
        c->ias[0].n = 0;
    }
    if (move == MOVE_VANISH || move == MOVE_RELEASE) {
        client6_leave(c);
    } else if (move != MOVE_NONE) {
        client6_restart(c, true);
    }
}

/* Puts the clients without a reservation behind the relays, each with one address or prefix. */
static void begin_ipv6(struct world *w, unsigned a, unsigned b)
{
    (void)w, (void)a, (void)b;
    if (!check6_is_on()) {
        return;
    }
    ipv6_keep_plain(false);
    for (unsigned i = 1; i <= LAN6_CLIENTS; i++) {
        struct sim_client6 *c = lan6_client(i);

        client6_leave(c);
        if (i > IPV6_BY_DUID && i <= CLIENTS6 && i != IPV6_GUEST) {
            c->is_far = true;
            c->port = c->n_ias = 1;
            c->ias[0].kind = i % 5 == 0 ? IA_PREFIXES : IA_ADDRESSES;
        }
    }
}

static void move_nodes(struct world *w, unsigned step)
{
    const unsigned back = ALONE_FROM + (w->n_nodes == 2 ? 2 * DAY : 11 * HOUR);
    const bool is_alone = step >= ALONE_FROM && step < back;

    for (unsigned i = 1; i <= w->n_nodes; i++) {
        const bool is_down = is_alone ? i != survivor
                                      : step % FAILURE_EACH / 4 == HOUR / 4 &&
                                            i == 1 + step / FAILURE_EACH % w->n_nodes;

        if (is_down && node_is_alive(w->nodes[i])) {
            node_kill(w->nodes[i]);
        } else if (!is_down && !node_is_alive(w->nodes[i])) {
            node_start(w->nodes[i]);
        }
    }
    alone_from = step == ALONE_FROM ? w->queue.now : alone_from;
    alone_until = step == back ? w->queue.now : alone_until;
}

static void take_step(struct world *w, unsigned step, unsigned unused)
{
    move_nodes(w, step);
    for (unsigned i = 1; i <= w->n_clients; i++) {
        move_client(w, lan_client(w->lan, i));
    }
    for (unsigned i = 1; check6_is_on() && i <= LAN6_CLIENTS; i++) {
        if (lan6_client(i)->port != 0) {
            move_client6(w, lan6_client(i));
        }
    }
    if (step < END) {
        world_after(w, STEP_MS, take_step, step + 1, unused);
        return;
    }
    for (unsigned i = 1; i <= w->n_clients; i++) {
        client_restart(lan_client(w->lan, i), false);
    }
}

void week_begin(struct world *w)
{
    chance = random_of(w->seed ^ UINT64_C(0x7765656b));
    is_on = true;
    survivor = 1 + (unsigned)random_below(&chance, w->n_nodes);
    memset(&wire4, 0, sizeof wire4);
    memset(&wire6, 0, sizeof wire6);
    w->pool_first = SIM_RESERVED + 1;
    w->pool_size = POOL_SIZE;
    w->lease_s *= w->scale;
    w->lease_max_s = w->lease_s;
    w->headroom_s = HEADROOM_S;
    w->spare = SPARE;
    w->pace = PACE;
    w->keeps_history = true;
    w->faults.loss_per_mille = w->faults.lan_loss_per_mille = 0;
    w->run_ms = (int64_t)END * STEP_MS;
    members_reset();
    lan_calm(w->lan);
    for (unsigned i = 1; i <= w->n_clients; i++) {
        struct client *c = lan_client(w->lan, i);

        client_leave(c);
        c->wanted_lease = 0;
        c->port = 1;
        if (i > REGULARS) {
            client_use_identifier(c);
        }
    }
    world_after(w, 0, begin_ipv6, 0, 0);
    world_after(w, STEP_MS, take_step, 1, 0);
}

/* ---- the questions */

/* What the wire showed of an address at a moment. */
struct truth {
    char name[ANSWER_MAX]; /* of the last client and its port, while a promise to it runs */
    bool is_used;          /* so the history must name it */
    bool is_near;          /* to a change */
};

static bool is_near(int64_t a, int64_t b)
{
    return a - b < MARGIN_MS && b - a < MARGIN_MS;
}

static struct truth truth_of(const struct wire *wire, struct ip_prefix address, int64_t at)
{
    struct truth t = { .is_used = false };
    const struct ack *last = NULL;
    int64_t promised = 0;

    for (const struct ack *a = wire->acks; a < wire->acks + wire->n_acks; a++) {
        if (ip_prefix_overlaps(a->address, address)) {
            t.is_near |= is_near(a->at, at) || is_near(a->until, at) || is_near(a->left_at, at);
            last = a->at <= at ? a : last;
            promised = a->at <= at && a->until > promised ? a->until : promised;
        }
    }
    if (last != NULL && at < promised) {
        const uint8_t *m = last->mac.address;

        (void)snprintf(
            t.name,
            sizeof t.name,
            "%02x:%02x:%02x:%02x:%02x:%02x port-%u",
            m[0],
            m[1],
            m[2],
            m[3],
            m[4],
            m[5],
            last->port);
        t.is_used = at < last->left_at;
    }
    return t;
}

static void skip_columns(void *data, unsigned n, const char *const *names)
{
    (void)data, (void)n, (void)names;
}

static bool keep_cell(void *data, unsigned n, const struct query_cell *cells)
{
    (void)snprintf(data, ANSWER_MAX, "%s", n > 0 && cells[0].text != NULL ? cells[0].text : "");
    return true;
}

static void ask(struct world *w, const struct node *n, const char *sql, char answer[ANSWER_MAX])
{
    static const struct query_limits limits = { .rows = 1, .ms = UINT32_MAX };
    const struct query_sink sink = { answer, skip_columns, keep_cell };
    char error[QUERY_ERROR_MAX] = "";

    answer[0] = '\0';
    if (query_run(n->path, sql, &limits, &sink, error) != 0) {
        world_fail(w, "a query fails: %s", error);
    }
}

/* Returns the malloc()ed query for the rows of @address at the wall time @at. */
typedef char *question(const char *address, bool is_ipv6, int64_t at);

static char *by_sql(const char *address, bool is_ipv6, int64_t at)
{
    char *sql = NULL;

    require(
        asprintf(
            &sql,
            "SELECT * FROM %s WHERE address = '%s' AND started_at_ms <= %lld "
            "AND coalesce(ended_at_ms, expires_at_ms, 9e15) > %lld",
            is_ipv6 ? "history6" : "history",
            address,
            (long long)at,
            (long long)at) > 0);
    return sql;
}

static char *by_who(const char *address, bool is_ipv6, int64_t at)
{
    const enum lease_family family = is_ipv6 ? LEASE_IPV6 : LEASE_IPV4;
    struct history_wanted wanted = { .has_selector = true, .is_past = true, .at = { at } };

    require(selector_parse(address, &wanted.selector) && history_may_have(&wanted, family));
    return history_sql(&wanted, family);
}

struct moment_asked {
    const struct node *node;
    struct ip_prefix address;
    int64_t at;
    struct truth truth;
};

/* Returns whether the answer names a client. Only the survivor has lent while it was alone. */
static bool check_answer(struct world *w, const struct moment_asked *m, question *by)
{
    const bool is_ipv6 = ip_is6(m->address.network);
    const int64_t wall = machine_wall(w, survivor).ms - w->queue.now + m->at;
    char address[IP_TEXT_MAX], answer[ANSWER_MAX];
    char *rows = by(ip_format(m->address.network, address), is_ipv6, wall);
    char *sql = NULL;

    require(
        rows != NULL &&
        asprintf(
            &sql,
            "SELECT group_concat(DISTINCT hw_address || ' ' || coalesce(%s, '')) FROM (%s)",
            is_ipv6 ? "interface_id" : "circuit_id",
            rows) > 0);
    ask(w, m->node, sql, answer);
    free(rows);
    free(sql);
    if (strcmp(answer, m->truth.name) != 0 && (m->truth.is_used || answer[0] != '\0')) {
        world_fail(
            w,
            "for %s at %lld (wall time %lld) %s names '%s', and the wire '%s'",
            address,
            (long long)m->at,
            (long long)wall,
            by == by_who ? "who" : "SQL",
            answer,
            m->truth.name);
    }
    return answer[0] != '\0';
}

/* Each node answers an equal share of the questions. */
static void check_wire(struct world *w, const struct wire *wire, const char *family)
{
    unsigned n_named = 0, n_alone = 0;
    struct moment_asked m = { .node = NULL };

    require(wire->n_acks > 0);
    for (unsigned n = 0; n < QUESTIONS;) {
        const struct node *node = w->nodes[1 + n * w->n_nodes / QUESTIONS];

        if (m.node != node) {
            m.node = node;
            query_keep_connection(node->path);
        }
        m.address = wire->acks[random_below(&chance, wire->n_acks)].address;
        m.at = wire->acks[0].at + (int64_t)random_below(&chance, (uint64_t)w->run_ms);
        m.truth = truth_of(wire, m.address, m.at);
        if (!m.truth.is_near) {
            const bool is_named = check_answer(w, &m, by_sql);

            if (check_answer(w, &m, by_who) != is_named) {
                world_fail(w, "who and SQL disagree about the moment %lld", (long long)m.at);
            }
            n_named += is_named;
            n_alone += is_named && m.at > alone_from && m.at < alone_until;
            n++;
        }
    }
    query_keep_connection(NULL);
    if (n_alone == 0 || n_named == QUESTIONS || wire->n_moves == 0) {
        world_fail(w, "the questions of %s miss a case", family);
    }
    (void)printf(
        "week: %s: %u moves; of %d answers %u name a client, %u of them of the lone node\n",
        family,
        wire->n_moves,
        QUESTIONS,
        n_named,
        n_alone);
}

void week_check(struct world *w)
{
    char n_gaps[ANSWER_MAX];

    if (!is_on) {
        return;
    }
    for (unsigned i = 1; i <= w->n_nodes; i++) {
        require(store_commit(node_own_store(w->nodes[i])) == 0);
    }
    check_wire(w, &wire4, "IPv4");
    if (check6_is_on()) {
        check_wire(w, &wire6, "IPv6");
    }
    ask(w, w->nodes[1], "SELECT count(*) FROM history_gaps WHERE reason = 'unrecorded'", n_gaps);
    (void)printf("week: %s gaps\n", n_gaps);
}
