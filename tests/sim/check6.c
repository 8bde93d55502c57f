#include "sim/check6.h"

#include "base/array.h"
#include "base/check.h"
#include "sim/available.h"
#include "sim/check.h"
#include "sim/ipv6.h"
#include "sim/kept.h"
#include "sim/lan6.h"
#include "sim/majority_rule.h"
#include "sim/renumber.h"
#include "sim/running.h"
#include "sim/serve.h"
#include "storage/lease6/rules.h"
#include "storage/state/lineage.h"
#include "storage/store6.h"

/*
 * A lifetime may exceed its hold only by the time that no node can know: a pause of its host, and
 * the transit of the reply.
 */

constexpr int ROWS_MAX = 512;
constexpr int GRANTS = 4096;   /* more than are made during one hold time */
constexpr int SLACK_MS = 3000; /* the estimate of cluster time may be ahead by this much */
constexpr int WAIT_MAX_MS = 10000;
constexpr int FREE_MIN_MS = 5000; /* a node skips a prefix that another client is about to get */
constexpr int POOLS_MAX6 = 3;

/* A lease as the log has it. */
struct row {
    struct prefix6 prefix;
    unsigned client;
    uint32_t iaid;
    uint64_t ia; /* a hash of DUID and IAID */
    struct lease_period period;
    int64_t since;    /* true time since which the IA has had it */
    bool is_in_doubt; /* not renewed since a recovery, so another host may turn out to use it */
};

/* A hold that a log entry has begun or extended. */
struct grant {
    struct prefix6 prefix;
    unsigned client;
    uint64_t index;
    struct instant held_until;
    bool was_stored; /* on a majority when applied; a disk may be rolled back later */
};

static struct world *world;

static struct {
    unsigned n_rows, n_grants, n_pools;
    struct row rows[ROWS_MAX]; /* sorted by prefix */
    struct grant grants[GRANTS];
    struct delegation pools[POOLS_MAX6];
    uint64_t settings;  /* revision of the settings */
    int64_t changed_at; /* when the settings came into force */
    int64_t on_since;   /* since when the cluster has a server DUID; 0: not yet */
    struct duid server;
    unsigned level;
    bool is_in_doubt; /* before this entry, leases that a recovery has lost could be running */
} seen;

void check6_begin(struct world *w)
{
    world = w;
    memset(&seen, 0, sizeof seen);
}

unsigned check6_level(void)
{
    return seen.level;
}

static const char *text_of(struct prefix6 p)
{
    static char texts[2][PREFIX6_TEXT_MAX];
    static unsigned n;

    return prefix6_format_short(p, texts[n++ % 2]);
}

static uint64_t ia_of(struct bytes duid, uint32_t iaid)
{
    return hash64(duid, iaid);
}

static struct instant cluster_time(void)
{
    return majority_rule_cluster_time(check_rule(world->check));
}

static const struct row *row_of(struct prefix6 p)
{
    FOREACH(r, seen.rows, seen.n_rows) {
        if (prefix6_equal(r->prefix, p)) {
            return r;
        }
    }
    return nullptr;
}

static bool is_held_for(const struct row *r, unsigned client)
{
    const unsigned holder = r == nullptr ? 0 : kept_for(&r->period, r->client);

    return holder == client || holder == KEPT_SPARE;
}

static bool is_bound(const struct row *r, struct instant now)
{
    return r->period.state == LEASE_BOUND && instant_before(now, kept_end(&r->period));
}

/* Returns true if both belong to one IA, and are addresses of one subnet or prefixes of one
 * network. */
static bool is_beside(const struct row *a, const struct row *b)
{
    bool is_address = a->prefix.length == IP6_BITS;

    return a != b && a->ia == b->ia && is_address == (b->prefix.length == IP6_BITS) &&
           (is_address ? ip6_high(a->prefix.address) == ip6_high(b->prefix.address)
                       : ipv6_is_far(a->prefix) == ipv6_is_far(b->prefix));
}

/* An IA has a prefix in each value of a named prefix. All pools of a network are in one /32. */
static bool share_value(const struct row *a, const struct row *b)
{
    return prefix6_covers(prefix6_of(a->prefix.address, 32), b->prefix);
}

/* ---- the lease table */

static bool is_in_use(const struct row *r)
{
    const struct belief6 *b = client6_belief_in(lan6_client(r->client), r->prefix, nullptr);

    return b != nullptr && prefix6_equal(b->prefix, r->prefix);
}

/* The survivor of a pair records loans from before the recovery, which their clients may have left.
 * And a loan may end while its adoption waits for a probe. */
static bool is_in_use_or_lent(const struct row *r)
{
    return is_in_use(r) || (serve_is_for_pair() && available_is_lent(ip_prefix_of6(r->prefix)));
}

/* Returns true if the new row @r adopts a lease that a recovery has lost, while its client also
 * uses @other. Both must then be held. */
static bool is_adopted_beside(const struct row *r, const struct row *other)
{
    return seen.is_in_doubt && is_in_use_or_lent(r) && is_in_use_or_lent(other);
}

/* Returns true if the IA of @r gets back a lease that the log had ended in favour of another. */
static bool is_taken_back(const struct row *r, const struct row *old)
{
    return old != nullptr && old->ia == r->ia && old->period.state == LEASE_EXPIRED &&
           lease_period_is_closed(&old->period) && !lease_period_is_spare(&old->period);
}

static void check_single(const struct row *r, struct instant now)
{
    FOREACH(o, seen.rows, seen.n_rows) {
        if (is_beside(r, o) && share_value(r, o) && is_bound(o, now) && !o->is_in_doubt &&
            o->prefix.length == r->prefix.length && ipv6_reserved_for(r->prefix) == 0 &&
            ipv6_reserved_for(o->prefix) == 0 && !ipv6_was_reserved(r->prefix) &&
            !ipv6_was_reserved(o->prefix) && !is_adopted_beside(r, o)) {
            world_fail(
                world,
                "one IA of client %u has both %s and %s",
                r->client,
                text_of(o->prefix),
                text_of(r->prefix));
        }
    }
}

/* Checks a row that the entry @index has changed. @old is the row before, or nullptr. */
static void check_change(struct row *r, const struct row *old, struct instant now, uint64_t index)
{
    const struct lease_period *t = &r->period;
    unsigned owner = ipv6_reserved_for(r->prefix);
    bool goes_on = old != nullptr && old->period.state == LEASE_BOUND && old->ia == r->ia &&
                   instant_equal(old->period.started_at, t->started_at);

    world_trace(
        world,
        "entry %llu: %s of client %u is %s",
        (unsigned long long)index,
        text_of(r->prefix),
        r->client,
        lease_state_name(t->state));
    r->since = goes_on ? old->since : world->queue.now;
    if (instant_before(t->held_until, t->expires_at)) {
        world_fail(world, "%s is promised beyond its hold", text_of(r->prefix));
    }
    if (t->state == LEASE_BOUND || lease_period_is_open(t)) {
        seen.grants[seen.n_grants++ % GRANTS] =
            (struct grant){ r->prefix,
                            kept_for(t, r->client),
                            index,
                            kept_end(t),
                            majority_rule_is_stored(check_rule(world->check), index) };
    }
    if (t->state != LEASE_BOUND) {
        return;
    }
    if (owner != 0 && owner != r->client &&
        !(owner == IPV6_BY_HARDWARE && r->client == IPV6_GUEST)) {
        world_fail(world, "%s is reserved, and client %u has it", text_of(r->prefix), r->client);
    }
    if (goes_on && (instant_before(t->expires_at, old->period.expires_at) ||
                    instant_before(t->held_until, old->period.held_until))) {
        world_fail(world, "the promise of %s has shrunk", text_of(r->prefix));
    }
    if (!goes_on) {
        lan6_counts()->handed_over += old != nullptr && old->ia != r->ia && is_bound(old, now);
    }
    if (!goes_on && !is_taken_back(r, old)) {
        check_single(r, now);
    }
}

static bool is_same(const struct row *a, const struct row *b)
{
    return a->ia == b->ia && a->period.state == b->period.state &&
           a->period.hold == b->period.hold &&
           instant_equal(a->period.started_at, b->period.started_at) &&
           instant_equal(a->period.expires_at, b->period.expires_at) &&
           instant_equal(kept_end(&a->period), kept_end(&b->period));
}

/* Copies the lease table. It is sorted, so comparing neighbours finds every overlap. */
static void read_rows(const struct store *s)
{
    struct lease6_walk walk = { .range = prefix6_range(prefix6_of(IP6_ANY, 0)) };
    struct lease6 l;

    for (seen.n_rows = 0; lease6_table_next(store6_leases(s), &walk, &l); seen.n_rows++) {
        require(seen.n_rows < ROWS_MAX);
        if (seen.n_rows > 0 && prefix6_overlaps(seen.rows[seen.n_rows - 1].prefix, l.prefix)) {
            world_fail(world, "%s overlaps another row", text_of(l.prefix));
        }
        seen.rows[seen.n_rows] = (struct row){
            .prefix = l.prefix,
            .client = client6_number(l.client.duid),
            .iaid = l.iaid,
            .ia = ia_of(l.client.duid, l.iaid),
            .period = l.period,
        };
    }
    if (seen.n_rows != lease6_table_count(store6_leases(s))) {
        world_fail(world, "a row of IPv6 lies inside another one");
    }
}

static void read_settings(const struct store *s)
{
    const struct network_map *map = store_map(s);
    const struct settings *settings = network_map_settings(map);

    if (seen.on_since == 0 && store6_server_duid(s).n > 0) {
        seen.on_since = world->queue.now;
        seen.server = duid_of(store6_server_duid(s));
    }
    if (renumber_note(s)) {
        seen.changed_at = world->queue.now;
    }
    if (network_map_revision(map) == seen.settings || !network_map_has_ipv6(map)) {
        return;
    }
    seen.settings = network_map_revision(map);
    seen.changed_at = world->queue.now;
    seen.n_pools = 0;
    for (unsigned i = 0; i < settings->n_networks; i++) {
        const struct network6 *n = &settings->networks[i].ipv6;

        for (unsigned j = 0; j < n->n_delegations && seen.n_pools < POOLS_MAX6; j++) {
            seen.pools[seen.n_pools++] = n->delegations[j];
        }
    }
}

static void check_kept(const struct row *old, const struct row *now)
{
    if (lease_period_is_spare(&old->period)) {
        return; /* it has no client; kept.c checks it */
    }

    const struct belief6 *b = client6_belief_in(lan6_client(old->client), old->prefix, nullptr);
    /* After a recovery, a client may use a lease whose row had ended or was revoked before. */
    const bool was_held =
        is_held_for(old, old->client) && !(old->is_in_doubt && old->period.state == LEASE_REVOKED);

    if (b != nullptr && prefix6_equal(b->prefix, old->prefix) && was_held &&
        !is_held_for(now, old->client)) {
        world_fail(
            world,
            "client %u loses %s, which it uses until %lld",
            old->client,
            text_of(b->prefix),
            (long long)b->until);
    }
}

static void carry_doubts(const struct row *old, const struct row *end)
{
    for (; old < end; old++) {
        const struct row *r = old->is_in_doubt ? row_of(old->prefix) : nullptr;

        if (r != nullptr && r->ia == old->ia &&
            instant_equal(r->period.renewed_at, old->period.renewed_at)) {
            seen.rows[r - seen.rows].is_in_doubt = true;
        }
    }
}

static void note_doubt(const struct store *s)
{
    struct instant since;

    seen.is_in_doubt = lineage_is_in_doubt(s, &since);
}

void check6_entry(const struct store *s, uint64_t index)
{
    static struct row before[ROWS_MAX];
    const struct row *old = before;
    const struct row *end = before + seen.n_rows;

    if (world == nullptr) {
        return;
    }
    memcpy(before, seen.rows, seen.n_rows * sizeof *before);
    seen.level = store_level(s);
    read_settings(s);
    read_rows(s);
    carry_doubts(before, end);
    FOREACH(r, seen.rows, seen.n_rows) {
        for (; old < end && prefix6_compare(old->prefix, r->prefix) < 0; old++) {
            check_kept(old, nullptr);
        }
        if (old == end || !prefix6_equal(old->prefix, r->prefix)) {
            check_change(r, nullptr, store_cluster_time(s), index);
        } else if (is_same(old, r)) {
            r->since = old++->since;
        } else {
            check_kept(old, r);
            check_change(r, old++, store_cluster_time(s), index);
        }
    }
    for (; old < end; old++) {
        check_kept(old, nullptr);
    }
    note_doubt(s);
}

bool check6_is_on(void)
{
    return world != nullptr;
}

void check6_restored(const struct store *s)
{
    check6_begin(world);
    note_doubt(s);
    read_settings(s);
    read_rows(s);
    FOREACH(r, seen.rows, seen.n_rows) {
        r->since = world->queue.now;
        r->is_in_doubt = seen.is_in_doubt;
        seen.grants[seen.n_grants++] =
            (struct grant){ r->prefix,
                            lease_period_is_open(&r->period) ? kept_for(&r->period, r->client)
                                                             : r->client,
                            0,
                            kept_end(&r->period),
                            true };
    }
}

/* ---- a REPLY promises only what a majority has stored */

static bool is_granted(unsigned client, const struct parsed_lease6 *l, int64_t sent_at)
{
    int64_t left_ms = sent_at + (int64_t)l->valid.value * 1000 - world->queue.now;
    struct instant end = instant_add_ms(cluster_time(), left_ms - SLACK_MS);

    renumber_check_lease(l->prefix, end);
    for (unsigned i = 1; i <= GRANTS && i <= seen.n_grants; i++) {
        const struct grant *g = &seen.grants[(seen.n_grants - i) % GRANTS];

        if ((g->client == client || g->client == KEPT_SPARE) &&
            prefix6_equal(g->prefix, l->prefix) && !instant_before(g->held_until, end) &&
            (g->was_stored || majority_rule_is_stored(check_rule(world->check), g->index))) {
            return true;
        }
    }
    return false;
}

/* Checks only the IAs that the client has now: it ignores all others. */
bool check6_is_covered(const struct message6 *m, int64_t sent_at)
{
    const struct sim_client6 *c =
        lan6_client(client6_number(message6_option(m, OPTION6_CLIENT_ID)));
    bool is_covered = true;

    if (!bytes_equal(message6_option(m, OPTION6_SERVER_ID), duid_bytes(&seen.server))) {
        world_fail(world, "a node answers under another DUID than the cluster's");
    }
    for (unsigned i = 0; i < c->n_ias && m->type == MESSAGE6_REPLY; i++) {
        struct parsed_ia6 reply_ia;

        (void)packet6_find_ia(m, c->ias[i].kind, c->ias[i].iaid, &reply_ia);
        FOREACH(l, reply_ia.leases, reply_ia.n) {
            is_covered = is_covered && (l->valid.value == 0 || is_granted(c->number, l, sent_at));
        }
    }
    return is_covered;
}

/* ---- replies to clients */

static bool is_in_pool(struct prefix6 p)
{
    bool is_in = p.length == IP6_BITS;

    FOREACH(d, seen.pools, seen.n_pools) {
        is_in = is_in || (prefix6_covers(d->prefix, p) && d->length == p.length);
    }
    return is_in;
}

/* Checks that the node was right to withdraw @p. Only new settings, a move to the other link or a
 * replacement lease may end a lease early. */
static void check_refusal(
    const struct sim_client6 *c,
    const struct client6_ia *ia,
    struct prefix6 p,
    const struct client6_reply *r)
{
    const struct duid duid = client6_duid(c->number, c->stage);
    const struct row *row = row_of(p);

    running_check_refusal6(c, p, r->node);
    if (row == nullptr || row->ia != ia_of(duid_bytes(&duid), ia->iaid) ||
        !is_bound(row, cluster_time()) || row->since > r->requested_at ||
        ipv6_is_far(p) != c->is_far || seen.changed_at >= r->requested_at || !is_in_pool(p) ||
        ipv6_was_reserved(p) || renumber_excuses(p, cluster_time())) {
        return;
    }
    FOREACH(o, seen.rows, seen.n_rows) {
        if (is_beside(row, o) && o->period.state != LEASE_EXPIRED) {
            return;
        }
    }
    world_fail(
        world, "node %u denies client %u its own lease of %s", r->node, c->number, text_of(p));
}

static bool has_been_free(struct prefix6 slot)
{
    struct instant since = instant_add_ms(cluster_time(), -FREE_MIN_MS);

    FOREACH(r, seen.rows, seen.n_rows) {
        /* The row of a hold that was freed shows only when it was closed. */
        const bool is_fresh = serve_is_on() && world->queue.now - r->since < FREE_MIN_MS;

        if (prefix6_overlaps(r->prefix, slot) &&
            (is_fresh || instant_before(since, kept_end(&r->period)))) {
            return false;
        }
    }
    return ipv6_reserved_for(slot) == 0 && !renumber_excuses(slot, cluster_time());
}

static void check_none_free(const struct sim_client6 *c, unsigned node)
{
    FOREACH(d, seen.pools, seen.n_pools) {
        for (uint64_t i = 0; i < prefix6_slot_count(d->prefix, d->length); i++) {
            struct prefix6 slot = prefix6_slot(d->prefix, d->length, i);

            if (ipv6_is_far(slot) == c->is_far && has_been_free(slot)) {
                world_fail(
                    world,
                    "node %u has no prefix for client %u, and %s is free",
                    node,
                    c->number,
                    text_of(slot));
            }
        }
    }
}

void check6_reply_ia(
    const struct sim_client6 *c,
    const struct client6_ia *ia,
    const struct parsed_ia6 *reply_ia,
    const struct client6_reply *r)
{
    if (!r->is_covered) {
        world_fail(
            world,
            "node %u gives client %u a lease of IPv6 which no majority has stored",
            r->node,
            c->number);
    }
    if (reply_ia->t1.value > reply_ia->t2.value) {
        world_fail(world, "node %u tells a T1 behind T2", r->node);
    }
    FOREACH(l, reply_ia->leases, reply_ia->n) {
        if (l->preferred.value > l->valid.value) {
            world_fail(
                world,
                "node %u prefers %s for longer than it is valid",
                r->node,
                text_of(l->prefix));
        }
        if (l->valid.value == 0) {
            check_refusal(c, ia, l->prefix, r);
        }
    }
    for (unsigned i = 0; i < ia->n && reply_ia->status != STATUS6_SUCCESS && reply_ia->n == 0;
         i++) {
        check_refusal(c, ia, ia->leases[i].prefix, r);
    }
    if (reply_ia->status == STATUS6_NO_PREFIX_AVAIL && lan_is_settled(world->lan) &&
        seen.changed_at < r->requested_at) {
        check_none_free(c, r->node);
    }
}

/* Returns true if a recovery has lost the prefix @lost of @client, and @given, from a pool with
 * another length, begins at another address. No probe finds that overlap. */
static bool is_beyond_probes(
    const struct belief6 *lost, unsigned client, const struct belief6 *given)
{
    return world->has_lost_leases && !is_held_for(row_of(lost->prefix), client) &&
           !ip6_equal(lost->prefix.address, given->prefix.address);
}

void check6_belief(
    const struct sim_client6 *c, const struct client6_ia *ia, const struct belief6 *b)
{
    world_trace(
        world,
        "client %u has %s in IA %u until %lld",
        c->number,
        text_of(b->prefix),
        ia->iaid,
        (long long)b->until);
    if (b->until <= world->queue.now) {
        return;
    }
    for (unsigned i = 1; i <= LAN6_CLIENTS; i++) {
        const struct belief6 *other = client6_belief_in(lan6_client(i), b->prefix, ia);

        if (other != nullptr && !is_beyond_probes(other, i, b)) {
            world_fail(
                world,
                "%s of client %u overlaps %s of client %u",
                text_of(b->prefix),
                c->number,
                text_of(other->prefix),
                i);
        }
    }
    if (!is_held_for(row_of(b->prefix), c->number)) {
        world_fail(
            world,
            "client %u is given %s, which is not held for it",
            c->number,
            text_of(b->prefix));
    }
}

void check6_confirmed(const struct sim_client6 *c, bool is_on_link, unsigned node)
{
    bool is_right = true;
    bool may_have_ended = false;

    for (unsigned i = 0; i < c->ias[0].n; i++) {
        is_right = is_right && ipv6_is_far(c->ias[0].leases[i].prefix) == c->is_far;
        may_have_ended |= renumber_affects(c->ias[0].leases[i].prefix) &&
                          (seen.changed_at >= c->began ||
                           renumber_excuses(c->ias[0].leases[i].prefix, cluster_time()));
        /* NotOnLink also sends a host to its reserved address (RFC.md rule 131). */
        may_have_ended |= ipv6_may_have_to_leave(c->number, c->ias[0].leases[i].prefix);
    }
    if (is_on_link != is_right && (is_on_link || !may_have_ended)) {
        world_fail(world, "node %u is wrong about the link of client %u", node, c->number);
    }
}

/* ---- after the faults */

/* Returns true if the DUID of @c holds as many addresses as it may. One that keeps changing its
 * IAIDs gets there while no hold can end early. */
static bool is_at_limit(const struct sim_client6 *c)
{
    const struct duid duid = client6_duid(c->number, c->stage);
    unsigned n = 0;

    FOREACH(r, seen.rows, seen.n_rows) {
        n += r->prefix.length == IP6_BITS && r->ia == ia_of(duid_bytes(&duid), r->iaid) &&
             lease_period_is_held(&r->period, cluster_time());
    }
    return n >= LEASES6_OF_CLIENT_MAX;
}

/* Returns true if a late message with an earlier DUID of @c has just got its reserved address. The
 * handover to the present DUID then begins anew. */
static bool awaits_handover(const struct sim_client6 *c)
{
    const struct duid duid = client6_duid(c->number, c->stage);
    const struct instant recent = instant_add_ms(cluster_time(), -world_ms(world, WAIT_MAX_MS) / 2);

    FOREACH(r, seen.rows, seen.n_rows) {
        if (r->client == c->number && r->ia != ia_of(duid_bytes(&duid), r->iaid) &&
            ipv6_reserved_for(r->prefix) == c->number && is_bound(r, cluster_time()) &&
            instant_before(recent, r->period.renewed_at)) {
            return true;
        }
    }
    return false;
}

/* Each link has a whole /64, so only its own limit or a handover lets a client wait. */
void check6_waiting(void)
{
    int64_t since = world == nullptr ? 0 : world->queue.now - world_ms(world, WAIT_MAX_MS);

    for (unsigned i = 1; seen.on_since != 0 && seen.on_since <= since && i <= LAN6_CLIENTS; i++) {
        const struct sim_client6 *c = lan6_client(i);

        if (c->ias[0].kind == IA_ADDRESSES && c->waiting_since != 0 && c->waiting_since <= since &&
            !is_at_limit(c) && !awaits_handover(c)) {
            world_fail(world, "ten seconds after the last fault client %u of IPv6 waits", i);
        }
    }
}

static void check_node_has(unsigned number, const struct store *s)
{
    struct lease6 l;

    FOREACH(r, seen.rows, seen.n_rows) {
        if (!lease6_table_find(store6_leases(s), r->prefix, &l) ||
            !is_same(r, &(struct row){ .ia = ia_of(l.client.duid, l.iaid), .period = l.period })) {
            world_fail(world, "node %u lost the lease of %s", number, text_of(r->prefix));
        }
    }
    if (lease6_table_count(store6_leases(s)) != seen.n_rows) {
        world_fail(world, "node %u has more rows of IPv6 than the log", number);
    }
}

void check6_settled(void)
{
    unsigned n = 0;

    if (world == nullptr) {
        return;
    }
    for (unsigned i = 1; i <= world->n_nodes; i++) {
        if (node_is_alive(world->nodes[i])) {
            check_node_has(i, node_store(world->nodes[i]));
        }
    }
    for (unsigned i = 1; i <= LAN6_CLIENTS; i++) {
        n += client6_belief_in(lan6_client(i), prefix6_of(IP6_ANY, 0), nullptr) != nullptr;
    }
    if (n < world->n_clients6 / 2) {
        world_fail(world, "only %u clients have a lease of IPv6 after all faults are over", n);
    }
}
