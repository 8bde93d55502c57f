#include "sim/week.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "sim/check.h"
#include "sim/lan.h"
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
    REGULARS = WEEK_CLIENTS - 8, /* the others are new guests at each visit */
    POOL_SIZE = 200,
    HEADROOM_S = 16 * 3600,
    SPARE = 30,
    PACE = 300, /* world.pace: a failure is detected in minutes */
    ACKS_MAX = 1 << 16,
    QUESTIONS = 1000,
    MARGIN_MS = 5000, /* around a message or an expiry, either answer is right */
    ANSWER_MAX = 200,
};

struct ack {
    struct ip4 address;
    unsigned client, mac, port;
    int64_t at, until;
    int64_t left_at; /* when its client stopped using the lease, if that is before `until` */
};

static struct random chance;
static bool is_on;
static unsigned survivor, n_acks, n_moves;
static int64_t alone_from, alone_until;
static bool is_here[WEEK_CLIENTS + 1];
static struct ack acks[ACKS_MAX];

/* ---- the wire */

static void note_leaving(unsigned client, int64_t now)
{
    for (unsigned i = n_acks; i-- > 0;) {
        if (acks[i].client == client) {
            acks[i].left_at = now < acks[i].left_at ? now : acks[i].left_at;
            return;
        }
    }
}

void week_note_ack(const struct client *c, uint32_t lease_s)
{
    const int64_t now = c->world->queue.now;
    const int64_t until = now + (int64_t)lease_s * 1000;

    if (is_on) {
        require(n_acks < ACKS_MAX);
        note_leaving(c->number, now);
        acks[n_acks++] = (struct ack){ c->address, c->number, c->mac, c->port, now, until, until };
    }
}

/* ---- the week */

static void move_client(struct world *w, unsigned number)
{
    struct client *c = lan_client(w->lan, number);

    if (is_here[number] && random_chance(&chance, 15)) {
        note_leaving(number, w->queue.now);
        if (random_chance(&chance, 700)) {
            lan_forget(w->lan, number); /* and so releases nothing */
        }
        client_leave(c);
        is_here[number] = false;
    } else if (random_chance(&chance, is_here[number] ? 10 : 25)) {
        if (!is_here[number] && number > REGULARS) {
            c->key[4] = (uint8_t)++c->mac;
            c->address = IP4_ANY;
        }
        note_leaving(number, w->queue.now);
        n_moves += is_here[number];
        c->port += is_here[number] || random_chance(&chance, 300);
        c->reboots_after_release = !ip4_is_any(c->address);
        client_restart(c, c->reboots_after_release);
        is_here[number] = true;
    }
}

static void move_nodes(struct world *w, unsigned step)
{
    const unsigned back = ALONE_FROM + (w->n_nodes == 2 ? 2 * DAY : 10 * HOUR);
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
        move_client(w, i);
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
    n_acks = n_moves = 0;
    memset(is_here, 0, sizeof is_here);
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

static struct truth truth_of(struct ip4 address, int64_t at)
{
    struct truth t = { .is_used = false };
    const struct ack *last = NULL;
    int64_t promised = 0;

    for (const struct ack *a = acks; a < acks + n_acks; a++) {
        if (ip4_equal(a->address, address)) {
            t.is_near |= is_near(a->at, at) || is_near(a->until, at) || is_near(a->left_at, at);
            last = a->at <= at ? a : last;
            promised = a->at <= at && a->until > promised ? a->until : promised;
        }
    }
    if (last != NULL && at < promised) {
        const struct hardware mac = outgoing_hardware(last->client, last->mac);
        const uint8_t *m = hardware_address(&mac).at;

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

/* Returns whether the history names a client. Only the survivor has lent while it was alone. */
static bool check_moment(struct world *w, struct ip4 address, int64_t at, const struct truth *t)
{
    const struct node *n = w->nodes[1 + random_below(&chance, w->n_nodes)];
    const long long wall = machine_wall(w, survivor).ms - w->queue.now + at;
    char sql[400], answer[ANSWER_MAX];

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT group_concat(DISTINCT hw_address || ' ' || coalesce(circuit_id, '')) FROM history "
        "WHERE address_n = %u AND started_at_ms <= %lld "
        "AND coalesce(ended_at_ms, expires_at_ms, 9e15) > %lld",
        address.value,
        wall,
        wall);
    ask(w, n, sql, answer);
    if (strcmp(answer, t->name) != 0 && (t->is_used || answer[0] != '\0')) {
        world_fail(
            w,
            "for address %u at %lld the history names '%s', and the wire '%s'",
            address.value & 0xff,
            (long long)at,
            answer,
            t->name);
    }
    return answer[0] != '\0';
}

void week_check(struct world *w)
{
    unsigned n_named = 0, n_alone = 0;
    char n_gaps[ANSWER_MAX];

    if (!is_on) {
        return;
    }
    for (unsigned i = 1; i <= w->n_nodes; i++) {
        require(store_commit(node_own_store(w->nodes[i])) == 0);
    }
    for (unsigned n = 0; n < QUESTIONS;) {
        const struct ip4 address = acks[random_below(&chance, n_acks)].address;
        const int64_t at = acks[0].at + (int64_t)random_below(&chance, (uint64_t)w->run_ms);
        const struct truth t = truth_of(address, at);

        if (!t.is_near) {
            const bool is_named = check_moment(w, address, at, &t);

            n_named += is_named;
            n_alone += is_named && at > alone_from && at < alone_until;
            n++;
        }
    }
    ask(w, w->nodes[1], "SELECT count(*) FROM history_gaps WHERE reason = 'unrecorded'", n_gaps);
    if (n_alone == 0 || n_named == QUESTIONS || n_moves == 0) {
        world_fail(w, "the questions miss a case");
    }
    (void)printf(
        "week: %u moves, %s gaps; of %d answers %u name a client, %u of them of the lone node\n",
        n_moves,
        n_gaps,
        QUESTIONS,
        n_named,
        n_alone);
}
