#include "sim/client6.h"

#include "base/array.h"
#include "base/check.h"
#include "base/hash.h"
#include "proto/level.h"
#include "sim/check6.h"
#include "sim/ipv6.h"
#include "sim/kept.h"
#include "sim/lan.h"
#include "sim/lan6.h"
#include "sim/running.h"
#include "sim/serve.h"
#include "sim/week.h"

constexpr int RETRY_MIN_MS = 1000;
constexpr int RETRY_MAX_MS = 4000;
constexpr int TRIES_MAX = 4;
constexpr int WAKE_MS = 10;
constexpr int XIDS = 1 << 24;
constexpr int AGE_UNIT_MS = 10;

/* The action of a timer. It is packed into one argument with the timer's number. */
enum act { ACT_SOLICIT, ACT_RENEW, ACT_AGAIN, ACT_RELEASE, ACT_POWER_OFF, ACT_POWER_ON, ACTS };

struct hardware client6_mac(unsigned number)
{
    return (struct hardware){
        HARDWARE_ETHERNET, { 2, 6, 0, 0, 0, (uint8_t)number },
         6
    };
}

struct duid client6_duid(unsigned number, unsigned stage)
{
    return (struct duid){
        8, { 0, DUID_ENTERPRISE, 0, 0, 0x7e, 0xd9, (uint8_t)stage, (uint8_t)number }
    };
}

unsigned client6_number(struct bytes duid)
{
    return duid.n == 0 ? 0 : duid.at[duid.n - 1];
}

/* The clients of the reservation scenarios stay on the LAN. */
static bool may_be_far(unsigned number)
{
    return number > IPV6_BY_DUID && number != IPV6_GUEST;
}

static int64_t now_of(const struct sim_client6 *c)
{
    return c->world->queue.now;
}

static int64_t between(struct sim_client6 *c, int64_t least, int64_t most)
{
    return random_between(&c->world->random, least, most);
}

/* Draws whether the client does something disruptive; never once the LAN is calm. */
static bool dares(struct sim_client6 *c, unsigned per_mille)
{
    return !lan_is_calm(c->world->lan) && random_chance(&c->world->random, per_mille);
}

static void fire(struct world *w, unsigned number, unsigned timer);

/* Does @act after @ms, unless the client sets another timer first. */
static void set_timer(struct sim_client6 *c, int64_t ms, enum act act)
{
    world_after(c->world, ms > 0 ? ms : 1, fire, c->number, (unsigned)++c->timer * ACTS + act);
}

/* ---- the leases that a client believes in */

const struct belief6 *client6_belief_in(
    const struct sim_client6 *c, struct prefix6 p, const struct client6_ia *except)
{
    FOREACH(ia, c->ias, c->n_ias) {
        for (const struct belief6 *b = ia->leases; ia != except && b < ia->leases + ia->n; b++) {
            if (b->until > now_of(c) && prefix6_overlaps(b->prefix, p)) {
                return b;
            }
        }
    }
    return nullptr;
}

static void drop(struct client6_ia *ia, struct prefix6 p)
{
    for (unsigned i = 0; i < ia->n; i++) {
        if (prefix6_equal(ia->leases[i].prefix, p)) {
            ia->leases[i] = ia->leases[--ia->n];
            return;
        }
    }
}

static void keep(struct client6_ia *ia, struct belief6 b)
{
    drop(ia, b.prefix);
    require(ia->n < CLIENT6_LEASES_MAX);
    ia->leases[ia->n++] = b;
}

/* Drops leases that have expired or were only advertised. Returns the latest expiry, or 0. */
static int64_t prune(struct sim_client6 *c)
{
    int64_t last = 0;

    FOREACH(ia, c->ias, c->n_ias) {
        for (unsigned i = ia->n; i > 0; i--) {
            const struct belief6 b = ia->leases[i - 1];

            if (b.until <= now_of(c)) {
                drop(ia, b.prefix);
            } else if (b.until > last) {
                last = b.until;
            }
        }
    }
    return last;
}

/* Stops using the leases, but keeps listing them in messages. */
static void give_up(struct sim_client6 *c)
{
    FOREACH(ia, c->ias, c->n_ias) {
        for (unsigned i = 0; i < ia->n; i++) {
            ia->leases[i].until = 0;
        }
    }
}

/* ---- sending */

static void add_ia(const struct sim_client6 *c, const struct client6_ia *ia, struct packet6 *p)
{
    bool is_of_addresses = c->type == MESSAGE6_CONFIRM || c->type == MESSAGE6_DECLINE;
    bool asks = !is_of_addresses && c->type != MESSAGE6_RELEASE;
    struct prefix6 items[CLIENT6_LEASES_MAX + 1];
    unsigned n = 0;

    for (; n < ia->n; n++) {
        items[n] = ia->leases[n].prefix;
    }
    if (asks && ia->hint != 0) {
        items[n++] = prefix6_of(IP6_ANY, ia->hint);
    }
    if (asks || (n > 0 && (!is_of_addresses || ia->kind == IA_ADDRESSES))) {
        packet6_add_ia(p, ia->kind, ia->iaid, items, n);
    }
}

static uint64_t bit_of(struct prefix6 p)
{
    return UINT64_C(1) << hash64(ip6_bytes(&p.address), 0) % 64;
}

static void transmit(struct sim_client6 *c)
{
    const struct duid duid = client6_duid(c->number, c->stage);
    int64_t age = c->hides_age ? 0 : (now_of(c) - c->began) / AGE_UNIT_MS;
    uint8_t elapsed[2];
    struct writer w = writer_of(elapsed, sizeof elapsed);
    struct packet6 p;

    writer_u16(&w, (uint16_t)(age < UINT16_MAX ? age : UINT16_MAX));
    packet6_begin(&p, c->type, c->xid);
    packet6_add(&p, OPTION6_CLIENT_ID, duid_bytes(&duid));
    packet6_add(&p, OPTION6_ELAPSED, writer_done(&w));
    if (c->type != MESSAGE6_SOLICIT && c->type != MESSAGE6_CONFIRM && c->type != MESSAGE6_REBIND) {
        packet6_add(&p, OPTION6_SERVER_ID, duid_bytes(&c->server));
    }
    if (c->type == MESSAGE6_SOLICIT && c->wants_rapid_commit) {
        packet6_add(&p, OPTION6_RAPID_COMMIT, bytes_of(nullptr, 0));
    }
    for (unsigned i = 0; i < c->n_ias; i++) {
        add_ia(c, &c->ias[i], &p);
        for (unsigned k = 0; k < c->ias[i].n; k++) {
            c->requested |= bit_of(c->ias[i].leases[k].prefix);
        }
    }
    c->tries++;
    week_note_message6(c);
    lan6_send(c, &p);
    set_timer(c, lan_retry_delay(c->world, c->began), ACT_AGAIN);
}

static void begin(struct sim_client6 *c, enum message6_type type)
{
    c->type = (uint8_t)type;
    c->xid = (uint32_t)between(c, 0, XIDS - 1);
    c->tries = 0;
    c->began = now_of(c);
    world_trace(
        c->world, "client %u of IPv6 begins message %u, xid %x", c->number, c->type, c->xid);
    transmit(c);
}

/* ---- the state machine */

/* As in IPv4, lists a lease that was never this client's: one that another has or has given up. */
static bool lists_lost_lease(struct sim_client6 *c)
{
    if (c->wants_rapid_commit || !lan_draws_lost_lease(c->world)) {
        return false;
    }

    const struct client6_ia *other =
        lan6_client((unsigned)between(c, 1, c->world->n_clients6))->ias;

    if (other->n == 0 || other->kind != c->ias[0].kind ||
        (c->requested & bit_of(other->leases[0].prefix)) != 0) {
        return false;
    }
    (void)prune(c);
    keep(&c->ias[0], (struct belief6){ .prefix = other->leases[0].prefix });
    return true;
}

/* Starts over with a SOLICIT, which may list the former leases as hints. Client IPV6_BY_HARDWARE
 * enters its next boot stage, and so changes its DUID. */
static void solicit(struct sim_client6 *c)
{
    bool has_other_iaids = c->changes_iaids && dares(c, 500);

    give_up(c);
    if (random_chance(&c->world->random, 700)) {
        (void)prune(c);
    }
    for (unsigned i = 0; i < c->n_ias && has_other_iaids; i++) {
        c->ias[i].iaid += CLIENT6_IAS_MAX;
    }
    if (c->number == IPV6_BY_HARDWARE) {
        c->stage = (c->stage + 1) % 3;
    }
    /* Below this feature level, any client with the same MAC address would take over the lease. */
    if (c->number == IPV6_GUEST && check6_level() >= LEVEL_OF_HANDOVER) {
        c->is_guest = true;
        c->stage = dares(c, 300) ? (c->stage + 1) % 3 : c->stage;
    }
    c->waiting_since = c->waiting_since == 0 ? now_of(c) : c->waiting_since;
    begin(c, lists_lost_lease(c) ? MESSAGE6_REBIND : MESSAGE6_SOLICIT);
}

static void renew(struct sim_client6 *c)
{
    enum message6_type type = now_of(c) < c->t2 ? MESSAGE6_RENEW : MESSAGE6_REBIND;

    if (prune(c) == 0) {
        lan6_counts()->expired++;
        running_check_expiry(c->world, c->number, true);
        solicit(c);
    } else if (c->type == type) {
        transmit(c);
    } else {
        begin(c, type);
    }
}

static void rest(struct sim_client6 *c, int64_t most_ms, enum act then)
{
    c->type = 0;
    set_timer(c, between(c, 1, most_ms), then);
}

static void again(struct sim_client6 *c)
{
    if (c->type == MESSAGE6_RENEW || c->type == MESSAGE6_REBIND) {
        renew(c);
    } else if (c->type == MESSAGE6_SOLICIT || c->tries < TRIES_MAX) {
        transmit(c);
    } else if (c->type == MESSAGE6_CONFIRM) {
        rest(c, RETRY_MIN_MS, ACT_RENEW);
    } else {
        solicit(c);
    }
}

/* Sends a RELEASE or DECLINE. Some clients do not wait for the REPLY, and solicit a moment
 * later. */
static void give_back(struct sim_client6 *c, enum message6_type type)
{
    give_up(c);
    begin(c, type);
    if (random_chance(&c->world->random, 300)) {
        rest(c, RETRY_MIN_MS, ACT_SOLICIT);
    }
}

/* After a reboot a router sends REBIND, a host CONFIRM (RFC 9915 18.2.12), and stateless firmware
 * SOLICIT. */
static void power_on(struct sim_client6 *c)
{
    bool is_router = c->ias[c->n_ias - 1].kind == IA_PREFIXES;

    c->is_far ^= c->is_off && may_be_far(c->number) && dares(c, 200);
    c->is_off = false;
    if (prune(c) == 0 || c->changes_iaids || c->number == IPV6_BY_HARDWARE) {
        solicit(c);
    } else if (is_router) {
        c->t2 = now_of(c);
        renew(c);
    } else {
        begin(c, MESSAGE6_CONFIRM);
    }
}

static void fire(struct world *w, unsigned number, unsigned timer)
{
    struct sim_client6 *c = lan6_client(number);

    if (timer / ACTS != c->timer || lan_is_hushed(w->lan)) {
        return;
    }
    switch ((enum act)(timer % ACTS)) {
    case ACT_SOLICIT:
        solicit(c);
        return;
    case ACT_RENEW:
        renew(c);
        return;
    case ACT_AGAIN:
        again(c);
        return;
    case ACT_RELEASE:
        lan6_counts()->released++;
        give_back(c, MESSAGE6_RELEASE);
        return;
    case ACT_POWER_OFF:
        c->is_off = true;
        rest(c, world_ms(c->world, 20000), ACT_POWER_ON);
        return;
    case ACT_POWER_ON:
    case ACTS:
        power_on(c);
        return;
    }
}

/* ---- receiving */

/* Returns the true time at which @s seconds from the reply have passed on the client's clock. */
static int64_t end_of(const struct sim_client6 *c, const struct client6_reply *r, struct seconds s)
{
    return r->sent_at + (int64_t)s.value * 1000 + (int64_t)s.value * c->drift_ppm / 1000;
}

static void on_advertise(struct sim_client6 *c, const struct client6_reply *r)
{
    unsigned n = 0;

    FOREACH(ia, c->ias, c->n_ias) {
        struct parsed_ia6 reply_ia;

        (void)packet6_find_ia(r->message, ia->kind, ia->iaid, &reply_ia);
        for (ia->n = 0; ia->n < reply_ia.n; ia->n++, n++) {
            ia->leases[ia->n] = (struct belief6){ .prefix = reply_ia.leases[ia->n].prefix };
        }
    }
    if (n > 0) {
        begin(c, MESSAGE6_REQUEST);
    }
}

/* Updates an IA from a REPLY. Leases that it omits stay unchanged (RFC 9915 18.2.10.1). */
static void take_ia(
    struct sim_client6 *c,
    struct client6_ia *ia,
    const struct parsed_ia6 *reply_ia,
    const struct client6_reply *r)
{
    check6_reply_ia(c, ia, reply_ia, r);
    FOREACH(l, reply_ia->leases, reply_ia->n) {
        if (l->valid.value == 0) {
            lan6_counts()->ended++;
            drop(ia, l->prefix);
        } else if (!kept_excuses(l->prefix, c->number, r->alone_at)) {
            serve_count_lease(r->node, r->alone_at);
            lan6_counts()->leases[ia->kind]++;
            keep(ia, (struct belief6){ l->prefix, end_of(c, r, l->valid), r->alone_at != 0 });
            check6_belief(c, ia, &ia->leases[ia->n - 1]);
            week_note_reply(c, &ia->leases[ia->n - 1], l->valid.value);
        }
    }
    if (reply_ia->status == STATUS6_NOT_ON_LINK) {
        ia->n = 0;
    }
}

static void go_on_bound(struct sim_client6 *c, int64_t t1, int64_t last)
{
    bool is_new = c->type == MESSAGE6_SOLICIT || c->type == MESSAGE6_REQUEST;
    struct client6_ia *last_ia = &c->ias[c->n_ias - 1];

    c->type = 0;
    c->waiting_since = 0;
    if (last_ia->kind == IA_PREFIXES && dares(c, 30)) {
        last_ia->hint = last_ia->hint == 60 ? 56 : 60;
    }
    if (is_new && c->ias[0].kind == IA_ADDRESSES && dares(c, 100)) {
        lan6_counts()->declined++;
        give_back(c, MESSAGE6_DECLINE);
    } else if (dares(c, 150)) {
        rest(c, last - now_of(c), ACT_RELEASE);
    } else if (dares(c, 150)) {
        rest(c, last - now_of(c), ACT_POWER_OFF);
    } else {
        set_timer(c, t1 > now_of(c) + RETRY_MIN_MS ? t1 - now_of(c) : RETRY_MIN_MS, ACT_RENEW);
    }
}

static void on_leases(struct sim_client6 *c, const struct client6_reply *r)
{
    bool lacks_binding = false;
    int64_t t1 = 0;
    int64_t last = 0;

    lan6_counts()->replies++;
    (void)prune(c);
    FOREACH(ia, c->ias, c->n_ias) {
        struct parsed_ia6 reply_ia;

        if (packet6_find_ia(r->message, ia->kind, ia->iaid, &reply_ia)) {
            take_ia(c, ia, &reply_ia, r);
            lacks_binding = lacks_binding || reply_ia.status == STATUS6_NO_BINDING;
        }
        if (reply_ia.t1.value > 0) {
            t1 = end_of(c, r, reply_ia.t1);
            c->t2 = end_of(c, r, reply_ia.t2);
        }
    }
    last = prune(c);
    if (lacks_binding && c->type != MESSAGE6_REQUEST) {
        begin(c, MESSAGE6_REQUEST);
    } else if (last == 0) {
        rest(c, world_ms(c->world, RETRY_MAX_MS), ACT_SOLICIT);
    } else {
        go_on_bound(c, t1, last);
    }
}

static void on_confirmed(struct sim_client6 *c, const struct client6_reply *r)
{
    bool is_on_link = packet6_status(r->message->options) == STATUS6_SUCCESS;

    check6_confirmed(c, is_on_link, r->node);
    if (is_on_link) {
        rest(c, RETRY_MAX_MS, ACT_RENEW);
    } else {
        solicit(c);
    }
}

void client6_reply(struct sim_client6 *c, const struct client6_reply *r)
{
    const struct message6 *m = r->message;

    if (c->type == 0 || m->xid != c->xid || lan_is_hushed(c->world->lan)) {
        return;
    }
    if ((m->type == MESSAGE6_ADVERTISE || message6_has(m, OPTION6_RAPID_COMMIT)) !=
        (c->type == MESSAGE6_SOLICIT)) {
        world_fail(c->world, "node %u answers message %u with %u", r->node, c->type, m->type);
    }
    c->server = duid_of(message6_option(m, OPTION6_SERVER_ID));
    if (m->type == MESSAGE6_ADVERTISE) {
        on_advertise(c, r);
    } else if (c->type == MESSAGE6_CONFIRM) {
        on_confirmed(c, r);
    } else if (c->type == MESSAGE6_RELEASE || c->type == MESSAGE6_DECLINE) {
        rest(c, world_ms(c->world, 10000), ACT_SOLICIT);
    } else {
        on_leases(c, r);
    }
}

/* ---- setup and changes from outside */

void client6_wake(struct sim_client6 *c)
{
    if (!c->is_off) {
        rest(c, WAKE_MS, ACT_POWER_ON);
    }
}

void client6_leave(struct sim_client6 *c)
{
    if (prune(c) != 0) {
        give_back(c, MESSAGE6_RELEASE);
    }
    c->is_off = true;
    c->type = 0;
    c->timer++;
}

void client6_restart(struct sim_client6 *c, bool remembers)
{
    if (!remembers) {
        give_up(c);
    }
    power_on(c);
}

bool client6_drop_exposed(struct sim_client6 *c, struct prefix6 p)
{
    const struct belief6 *b = client6_belief_in(c, p, nullptr);
    const bool drops = b != nullptr && b->is_exposed;

    for (unsigned i = 0; i < c->n_ias && drops; i++) {
        drop(&c->ias[i], p);
    }
    return drops;
}

/* A shape lists the client's IAs: 'a' is an IA_NA, 'p' an IA_PD. */
void client6_init(struct sim_client6 *c, struct world *w, unsigned number)
{
    static const char *const shapes[] = { "ap", "a", "ap", "aap", "p", "app" };
    const char *shape = shapes[may_be_far(number) ? random_below(&w->random, 6) : 0];

    *c = (struct sim_client6){ .world = w, .number = number };
    for (; shape[c->n_ias] != '\0'; c->n_ias++) {
        c->ias[c->n_ias].kind = shape[c->n_ias] == 'a' ? IA_ADDRESSES : IA_PREFIXES;
        c->ias[c->n_ias].iaid = c->n_ias > 0 && shape[c->n_ias] == shape[c->n_ias - 1] ? 2 : 1;
    }
    c->is_far = may_be_far(number) && random_chance(&w->random, 300);
    c->changes_iaids = random_chance(&w->random, may_be_far(number) ? 250 : 500);
    c->wants_rapid_commit = random_chance(&w->random, 300);
    c->hides_age = random_chance(&w->random, 200);
    c->drift_ppm = between(c, -50, 50);
    set_timer(c, between(c, 1, 15000), ACT_SOLICIT);
}
