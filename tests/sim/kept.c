#include "sim/kept.h"

#include <string.h>

#include "base/array.h"
#include "base/check.h"
#include "server/dhcp/policy/headroom.h"
#include "sim/available.h"
#include "sim/check.h"
#include "sim/check6.h"
#include "sim/client.h"
#include "sim/heap.h"
#include "sim/ipv6.h"
#include "sim/lan.h"
#include "sim/lan6.h"
#include "sim/node.h"
#include "sim/serve.h"
#include "storage/lease/hold.h"
#include "storage/store6.h"

constexpr int HOLDS_MAX = 768;
constexpr int HANDOVERS = 256; /* more than happen during one hold */
constexpr int SLACK_MS = 1000; /* clocks drift */

struct hold {
    struct prefix6 prefix;
    unsigned client;
    struct lease_period period;
    struct instant began_at; /* under this lease or an earlier one */
};

struct holds {
    unsigned n;
    struct hold at[HOLDS_MAX];
};

static struct world *world;
static struct holds tables[2];
static struct holds *before = &tables[0], *after = &tables[1]; /* the entry */
static struct kept_counts counts;
static int64_t ended_at[CHECK_ADDRESSES];
static unsigned n_handovers, scrapped;

static struct handover {
    struct prefix6 prefix;
    unsigned from;
    uint64_t index;
} handovers[HANDOVERS];

void kept_begin(struct world *w)
{
    world = w;
    after->n = n_handovers = scrapped = 0;
    memset(ended_at, 0, sizeof ended_at);
}

unsigned kept_for(const struct lease_period *t, unsigned client)
{
    if (lease_period_is_marked(t)) {
        return lease_period_is_spare(t) ? KEPT_SPARE : client;
    }
    return t->state == LEASE_BOUND || t->state == LEASE_REVOKED ? client : 0;
}

struct instant kept_end(const struct lease_period *t)
{
    return lease_period_is_lasting(t) ? INSTANT_NEVER : t->held_until;
}

struct prefix6 kept_prefix_of(struct ip4 address)
{
    return prefix6_of(ip6_of(0, address.value), IP6_BITS);
}

static bool is_ipv4(struct prefix6 p)
{
    return ip6_high(p.address) == 0;
}

static struct ip4 address_of(struct prefix6 p)
{
    return ip4_of((uint32_t)ip6_low(p.address));
}

static const char *text_of(struct prefix6 p)
{
    static char text[PREFIX6_TEXT_MAX];

    return is_ipv4(p) ? ip4_format(address_of(p), text) : prefix6_format_short(p, text);
}

static void add(struct prefix6 p, const struct lease_period *t, unsigned client)
{
    if (kept_for(t, client) != 0) {
        require(after->n < HOLDS_MAX);
        after->at[after->n++] = (struct hold){ p, kept_for(t, client), *t, t->started_at };
    }
}

static void read_holds(const struct store *s)
{
    struct lease6_walk walk = { .range = prefix6_range(prefix6_of(IP6_ANY, 0)) };
    struct holds *unused = before;
    uint64_t cursor = 0;
    struct lease6 l6;
    struct lease l;

    before = after;
    after = unused;
    after->n = 0;
    while (lease_table_next(store_leases(s), &cursor, &l)) {
        add(kept_prefix_of(l.address),
            &l.period,
            outgoing_client(l.hw_address.n > 0 ? l.hw_address : l.client_key));
    }
    while (check6_is_on() && lease6_table_next(store6_leases(s), &walk, &l6)) {
        add(l6.prefix, &l6.period, client6_number(l6.client.duid));
    }
}

/* Returns the hold of @p in @t, or one for nobody. It is likely to be at @hint. */
static const struct hold *find(const struct holds *t, struct prefix6 p, unsigned hint)
{
    static const struct hold none;

    for (unsigned i = 0; i < t->n; i++) {
        if (prefix6_equal(t->at[(hint + i) % t->n].prefix, p)) {
            return &t->at[(hint + i) % t->n];
        }
    }
    return &none;
}

bool kept_is_spare(struct ip4 address)
{
    const struct hold *h = find(after, kept_prefix_of(address), 0);

    return h->client == KEPT_SPARE && !hold_is_vacant(&h->period);
}

static bool is_on_offer(struct ip4 address)
{
    bool is_so = false;

    for (unsigned i = 1; i <= world->n_nodes; i++) {
        is_so = is_so || node_offers(world->nodes[i], address);
    }
    return is_so;
}

bool kept_has_rival(unsigned client, struct ip4 address)
{
    const struct hold *own = find(after, kept_prefix_of(address), 0);

    FOREACH(h, after->at, after->n) {
        if (h != own && is_ipv4(h->prefix) && h->client == client &&
            h->period.state == LEASE_BOUND &&
            (is_on_offer(address_of(h->prefix)) ||
             !instant_before(h->period.held_until, own->period.held_until))) {
            return true;
        }
    }
    return false;
}

bool kept_has_ended_early(unsigned client, bool is_ipv6)
{
    FOREACH(h, after->at, after->n) {
        if (is_ipv4(h->prefix) != is_ipv6 && h->client == client &&
            h->period.state == LEASE_EXPIRED && lease_period_is_closed(&h->period)) {
            return true;
        }
    }
    return false;
}

int64_t kept_until(struct ip4 address)
{
    return ended_at[check_index_of(address)];
}

static bool is_same(const struct hold *a, const struct hold *b)
{
    return a->client == b->client && a->period.state == b->period.state &&
           a->period.hold == b->period.hold &&
           instant_equal(a->period.held_until, b->period.held_until);
}

/* ---- handovers */

static bool is_handover(const struct hold *old, const struct hold *next)
{
    if (old->client == next->client) {
        return false;
    }
    if (is_ipv4(old->prefix)) {
        return lan_are_twins(world->lan, old->client, next->client);
    }
    return ipv6_reserved_for(old->prefix) == IPV6_BY_HARDWARE && next->client != 0;
}

bool kept_excuses(struct prefix6 p, unsigned client, uint64_t alone_at)
{
    if (alone_at != 0 && client == IPV6_GUEST && !is_ipv4(p) &&
        ipv6_reserved_for(p) == IPV6_BY_HARDWARE && hold_is_vacant(&find(after, p, 0)->period)) {
        counts.excused++;
        return true;
    }
    for (unsigned i = 0; i < n_handovers && i < HANDOVERS && alone_at != 0; i++) {
        const struct handover *h = &handovers[i];

        if (h->from == client && h->index > alone_at && prefix6_equal(h->prefix, p)) {
            counts.excused++;
            return true;
        }
    }
    return false;
}

static void note_handover(const struct hold *old, const struct hold *next, uint64_t index)
{
    const unsigned other = next->client == IPV6_GUEST ? IPV6_BY_HARDWARE : IPV6_GUEST;
    const unsigned from = hold_is_vacant(&old->period) ? other : old->client;

    if (lease_period_is_marked(&old->period)) {
        handovers[n_handovers++ % HANDOVERS] = (struct handover){ old->prefix, from, index };
    }
    counts.excused +=
        is_ipv4(old->prefix)
            ? client_drop_exposed(lan_client(world->lan, from), address_of(old->prefix))
            : client6_drop_exposed(lan6_client(from), old->prefix);
}

/* ---- the check */

/* Returns until when client @number uses @p, in true time; 0 if it does not. */
static int64_t used_until(struct prefix6 p, unsigned number)
{
    if (is_ipv4(p)) {
        const struct client *c = lan_client(world->lan, number);

        return client_has(c, address_of(p)) ? c->until : 0;
    }

    const struct belief6 *b = client6_belief_in(lan6_client(number), p, nullptr);

    return b != nullptr && prefix6_equal(b->prefix, p) ? b->until : 0;
}

static bool is_for(const struct hold *h, unsigned client)
{
    return h->client == client || h->client == KEPT_SPARE;
}

static void check_clients(const struct hold *old, const struct hold *next, struct instant now)
{
    const unsigned n = is_ipv4(old->prefix) ? world->n_clients : LAN6_CLIENTS;

    for (unsigned i = 1; i <= n; i++) {
        const int64_t until = is_for(old, i) ? used_until(old->prefix, i) : 0;
        const struct instant end = instant_add_ms(now, until - world->queue.now - SLACK_MS);
        const bool is_cut = instant_before(kept_end(&next->period), end) &&
                            instant_before(kept_end(&next->period), kept_end(&old->period));

        if (until != 0 && (!is_for(next, i) || is_cut)) {
            world_fail(
                world,
                "the hold of %s ends, and client %u uses it until %lld",
                text_of(old->prefix),
                i,
                (long long)until);
        }
    }
}

/* A run that is away may use the holds that began before. Any other counts if it does use that. */
static bool may_use(
    const struct serving_view *view, const struct hold *h, const struct lease_period *t)
{
    const struct headroom_facts facts = {
        .is_known = true, .away = view->away, .is_signed_on = true, .serves = true
    };

    return view->away.since.ms == 0 || h->began_at.ms <= view->away.since.ms ||
           headroom_serves(&facts, t);
}

/* Returns until when node @number would serve from its row of @h without quorum; 0: not at all. */
static struct instant usable_by(unsigned number, const struct hold *h)
{
    const struct prefix6 p = h->prefix;
    const struct store *s = node_store(world->nodes[number]);
    const struct bytes name = bytes_of_text("lan");
    const struct network *lan = s == nullptr ? nullptr : network_map_by_name(store_map(s), name);
    struct serving_view view = {};
    struct lease6 l6;
    struct lease l;

    if (lan != nullptr && lan->without_quorum == WITHOUT_QUORUM_SERVE &&
        !world->is_replaced[number]) {
        replica_serving(node_replica(world->nodes[number]), name, &view);
    }
    if (view.is_signed_on && (is_ipv4(p) ? lease_table_find(store_leases(s), address_of(p), &l)
                                         : lease6_table_find(store6_leases(s), p, &l6))) {
        const struct lease_period *t = is_ipv4(p) ? &l.period : &l6.period;

        if (lease_period_is_open(t) && may_use(&view, h, t) &&
            (!lease_period_is_spare(t) || hold_is_vacant(t) || t->node == number)) {
            const struct instant end = view.away.until.ms == 0 ? INSTANT_NEVER : view.away.until;

            return view.is_lasting && lease_period_is_lasting(t) ? INSTANT_NEVER
                   : view.knows_holds                            ? instant_min(t->held_until, end)
                                                                 : (struct instant){};
        }
    }
    return (struct instant){};
}

/* The node that applies the entry knows of it. A lender knows whom it has proposed. */
static void check_nodes(const struct hold *old, const struct hold *next, struct instant now)
{
    const bool is_taken = old->client == KEPT_SPARE && !hold_is_vacant(&old->period) &&
                          next->period.node != old->period.node;
    const struct instant end = next->client == 0 || is_taken ? now : kept_end(&next->period);

    for (unsigned i = 1; i <= world->n_nodes && instant_before(end, kept_end(&old->period)); i++) {
        if (i != heap_owner() && instant_before(end, usable_by(i, old))) {
            world_fail(
                world,
                "the hold of %s ends, and node %u may serve from it",
                text_of(old->prefix),
                i);
        }
    }
}

static void count_change(const struct hold *old, const struct hold *next, struct instant now)
{
    counts.closed += lease_period_is_open(&old->period) && lease_period_is_closed(&next->period);
    counts.freed += lease_period_is_closed(&old->period) && next->client == 0 &&
                    instant_before(now, kept_end(&old->period));
    counts.spares_bound += old->client == KEPT_SPARE && next->period.state == LEASE_BOUND;
}

static void trace_changes(const struct store *s)
{
    const struct instant now = store_cluster_time(s);

    for (unsigned i = 0; i < after->n && world->is_verbose; i++) {
        const struct hold *h = &after->at[i];

        if (!is_same(h, find(before, h->prefix, i))) {
            world_trace(
                world,
                "entry %llu: %s is held for client %u by node %u: %s, hold %u, promised %lld ms, "
                "held %lld ms",
                (unsigned long long)store_applied_index(s),
                text_of(h->prefix),
                h->client,
                h->period.node,
                lease_state_name(h->period.state),
                (unsigned)h->period.hold,
                (long long)(h->period.expires_at.ms - now.ms),
                (long long)(h->period.held_until.ms - now.ms));
        }
    }
}

static void carry_beginnings(struct instant now)
{
    for (unsigned i = 0; i < after->n; i++) {
        struct hold *next = &after->at[i];
        const struct hold *old = find(before, next->prefix, i);

        if (old->client == next->client && old->client != KEPT_SPARE &&
            lease_period_is_marked(&old->period) && instant_before(now, kept_end(&old->period))) {
            next->began_at = old->began_at;
        }
    }
}

void kept_note_scrapped(unsigned client)
{
    scrapped = client;
}

void kept_check_entry(const struct store *s)
{
    const struct instant now = store_cluster_time(s);

    if (!serve_is_on()) {
        return;
    }
    available_note_entry(s);
    read_holds(s);
    carry_beginnings(now);
    trace_changes(s);
    for (unsigned i = 0; i < before->n; i++) {
        const struct hold *old = &before->at[i];
        const struct hold *next = find(after, old->prefix, i);

        if (is_same(old, next)) {
            continue;
        }
        if (next->client == 0) {
            world_trace(world, "%s is held no more", text_of(old->prefix));
        }
        if (next->client == 0 && is_ipv4(old->prefix)) {
            ended_at[check_index_of(address_of(old->prefix))] = world->queue.now;
        }
        if (is_handover(old, next)) {
            note_handover(old, next, store_applied_index(s));
        }
        check_clients(old, next, now);
        if (old->client != scrapped) {
            check_nodes(old, next, now);
        }
        count_change(old, next, now);
    }
}

struct kept_counts kept_peek_counts(void)
{
    return counts;
}

struct kept_counts kept_take_counts(void)
{
    const struct kept_counts taken = counts;

    counts = (struct kept_counts){};
    return taken;
}
