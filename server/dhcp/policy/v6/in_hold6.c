#include "server/dhcp/policy/v6/in_hold6.h"

#include "base/array.h"
#include "base/hash.h"
#include "server/dhcp/policy/failover/order.h"
#include "server/dhcp/policy/v6/in_use6.h"
#include "server/dhcp/policy/v6/renumber6.h"
#include "storage/lease/circuit.h"
#include "storage/lease/hold.h"

static const struct request6_ia *ia_of(const struct assignment6 *g)
{
    return &g->f->requester->request->ias[g->ia];
}

/* Returns whether the current IA renews leases. An empty one asks for some (RFC 9915 18.3.4). */
static bool renews(const struct assignment6 *g)
{
    return assign6_is_renewal(g) && ia_of(g)->n_items > 0;
}

/* Returns whether this node may give leases that the client does not renew, without the log. With
 * quorum, a node answers here only with a spare address. It must give nothing else anew, because a
 * peer may be binding that to another identity of the host. */
static bool may_give_anew(const struct decide6_facts *f)
{
    return f->headroom.serves && (f->is_alone || f->is_losing_quorum);
}

struct lender in_hold6_lender(struct lender lender, uint32_t iaid)
{
    lender.client = hash64(bytes_of(&iaid, sizeof iaid), lender.client);
    return lender;
}

static bool is_named(const struct assignment6 *g, struct prefix6 p)
{
    const struct prefix6 *items = request6_items(g->f->requester->request, ia_of(g));

    for (unsigned i = 0; i < ia_of(g)->n_items; i++) {
        if (prefix6_equal(items[i], p)) {
            return true;
        }
    }
    return false;
}

/* Returns whether @row may be the lease of a clone of the client. Under `match-duid: no`, an
 * imported lease (it has no next hop) matches every clone with its DUID, until a Bind6 ties it to
 * one MAC address. Only a renewal shows which of them has the lease. */
static bool may_be_of_clone(const struct assignment6 *g, const struct lease6 *row)
{
    return g->f->requester->network->ipv6.ignores_duid && !lease_period_is_spare(&row->period) &&
           row->client.hw_source < HW_SOURCE_RELAY && ip6_is_any(row->next_hop) && !renews(g);
}

/* Returns whether this node can rely on the hold of @row for the current IA. */
static bool is_reliable(const struct assignment6 *g, const struct lease6 *row)
{
    const struct lender lender = in_hold6_lender(g->f->lender, ia_of(g)->iaid);

    if (!headroom_serves(&g->f->headroom, &row->period)) {
        return renews(g) && assign6_is_sure(g, row);
    }
    if (may_be_of_clone(g, row) ||
        loans_keep_from(lender.loans, ip_prefix_of6(row->prefix), lender.client)) {
        return false;
    }
    if (hold_is_vacant(&row->period)) {
        return may_give_anew(g->f) && !assign6_is_kept(g, row->prefix);
    }
    return !lease_period_is_spare(&row->period) ||
           (lender_owns(&lender, &row->period) &&
            (!renews(g) || lender_has_lent(&lender, ip_prefix_of6(row->prefix))));
}

/* Returns whether the log would bind @row to the current IA, as its own or as a spare address. */
static bool is_allowed(const struct assignment6 *g, const struct lease6 *row, struct verdict6 *v)
{
    const struct bind6_item item = { .prefix = row->prefix,
                                     .iaid = ia_of(g)->iaid,
                                     .others = OTHERS_STAY };
    const struct bind6_command c = {
        .client = g->f->requester->client,
        .received_at = INSTANT_NEVER,
        .settings_version = network_map_version(g->f->context.map),
        .source = lease_period_is_spare(&row->period) ? BIND_GIVEN : BIND_ASKED,
    };
    struct lease6_context context = g->f->context;

    context.origin = g->f->lender.node;
    return (lease6_kind_of(row->prefix) == LEASE6_ADDRESS) == (ia_of(g)->kind == IA_ADDRESSES) &&
           !assign6_is_off_link(g, row->prefix) &&
           rules6_check_bind(&context, &c, &item, v) == OUTCOME_DONE &&
           (v->is_own || v->is_regained) &&
           (renews(g) || v->is_reserved || assign6_admits(g, &v->location));
}

/*
 * Returns the lifetime for a loan of @row, which is at most @usual. Both sides of a network
 * partition may answer a REQUEST that names no spare address, and neither learns whose REPLY the
 * client takes. So the loan is brief until it is renewed, and the unused one has ended when the log
 * could record it.
 */
static struct seconds time_to_lend(
    const struct assignment6 *g, const struct lease6 *row, struct seconds usual)
{
    constexpr int UNASKED_S = 60;

    const bool is_unasked = g->f->requester->request->kind == REQUEST6_REQUEST &&
                            hold_lender(&row->period) != 0 && !is_named(g, row->prefix);

    return is_unasked && usual.value > UNASKED_S ? (struct seconds){ UNASKED_S } : usual;
}

/* Plans the lease of @row in *@ret_lease. Returns false if the current IA cannot have it. */
static bool can_give(struct assignment6 *g, const struct lease6 *row, struct planned6 *ret_lease)
{
    const bool is_spare = lease_period_is_spare(&row->period);
    struct verdict6 v;

    if (!is_reliable(g, row) || !is_allowed(g, row, &v) || plan6_gives(g->plan, row->prefix) ||
        in_use6_refuses(g->f, row->prefix)) {
        return false;
    }

    const struct times6 times = assign6_times(g, &v.location);
    const struct seconds due = time_to_lend(g, row, assign6_valid(g, &v, times.valid.default_));
    const struct lifetimes6 lifetimes = renumber6_lifetimes(
        g->f, row->prefix, &times, headroom_lease(&g->f->headroom, &row->period, due));
    const struct seconds valid = lifetimes.valid;
    const bool is_replaced = !is_spare && v.has_other &&
                             instant_before(row->renewed_at, v.other.renewed_at) &&
                             !renumber6_is_deprecated(g->f, v.other.prefix);

    *ret_lease = (struct planned6){
        .prefix = row->prefix,
        .ia = (uint8_t)g->ia,
        .is_new = is_spare,
        .times = lifetimes,
        .hold = times_hold(&times.valid, valid),
    };
    g->is_known |= !is_spare || v.is_reserved;
    return valid.value > 0 && !is_replaced && (renews(g) || lifetimes.preferred.value > 0);
}

/* Gives the IA the lease @p, if it can have that. */
static void give(struct assignment6 *g, struct prefix6 p)
{
    struct planned6 lease;
    struct lease6 row;

    if (lease6_table_find(g->f->context.leases, p, &row) && can_give(g, &row, &lease)) {
        plan6_add(g->plan, &lease);
    }
}

/* Gives the IA those of the leases that it names which it can have. */
static void renew(struct assignment6 *g)
{
    const struct prefix6 *items = request6_items(g->f->requester->request, ia_of(g));

    for (unsigned i = 0; i < ia_of(g)->n_items; i++) {
        give(g, items[i]);
    }
}

/* ---- IAs that ask anew */

/* Gives the IA what is reserved for the client in @subnet or, if that is nullptr, its reserved
 * prefixes. A vacant hold is not filed under the client's DUID, so only the reservation leads to
 * it. */
static void give_reserved(struct assignment6 *g, const struct subnet6 *subnet)
{
    struct prefix6 reserved[RESERVATION6_LIST_MAX];
    const unsigned n = reservation6_list_in(subnet, g->f->requester->reservation, reserved);
    const unsigned n_before = g->plan->n;

    /* An IA gets all reserved prefixes, but one address in a subnet. */
    for (unsigned i = 0; i < n && (subnet == nullptr || g->plan->n == n_before); i++) {
        give(g, reserved[i]);
    }
}

/* Gives the IA what is held for it in @subnet or, if that is nullptr, its prefixes. Returns false
 * if there is nothing. */
static bool give_own(struct assignment6 *g, const struct subnet6 *subnet)
{
    const struct requester6 *a = g->f->requester;
    const struct ia_scope ia = { &a->client, ia_of(g)->iaid, a->network, subnet };
    const unsigned n_before = g->plan->n;
    uint64_t cursor = 0;
    struct planned6 lease;
    struct lease6 row;

    while (rules6_next_of_ia(&g->f->context, &ia, &cursor, &row)) {
        if (can_give(g, &row, &lease)) {
            plan6_add(g->plan, &lease);
        }
    }
    if (g->plan->n == n_before && a->reservation != nullptr) {
        give_reserved(g, subnet);
    }
    return g->plan->n > n_before;
}

/* The search for a spare address in one subnet. */
struct search {
    struct lender lender;
    struct loan_counts counts;
    bool is_asked;  /* the IA names a spare address of this node */
    uint64_t score; /* of `best`; 0: there is none */
    struct planned6 best;
};

/* Returns how well the spare address @row suits the IA; higher is better. An ADVERTISE reserves
 * nothing, so among equal addresses a hash keeps clients that ask at once apart. */
static uint64_t score_of(
    const struct assignment6 *g,
    const struct search *q,
    const struct pool6 *pool,
    const struct lease6 *row)
{
    const struct prefix6 p = row->prefix;
    const uint64_t past = bytes_equal(row->client.duid, g->f->requester->client.duid)
                              ? 2
                              : !hold_key_is_of_client(row->client.duid);
    const uint64_t rank = lender_has_lent(&q->lender, ip_prefix_of6(p)) ? 4
                          : is_named(g, p)                              ? 3
                          : class_set_is_empty(&pool->classes)          ? 1
                                                                        : 2;

    return rank << 34 | past << 32 | (uint32_t)hash64(ip6_bytes(&p.address), q->lender.client);
}

/* Searches this node's spare addresses in @pool for the best one, and counts their loans. */
static void search_pool(struct assignment6 *g, struct search *q, const struct pool6 *pool)
{
    uint64_t cursor = 0;
    struct planned6 lease;
    struct lease6 row;

    while (lease6_table_next_spare(g->f->context.leases, pool->range, &cursor, &row)) {
        if (row.node != q->lender.node || !lease_period_is_marked(&row.period)) {
            continue;
        }

        const uint64_t score = score_of(g, q, pool, &row);

        q->is_asked |= is_named(g, row.prefix);
        lender_count(&q->lender, ip_prefix_of6(row.prefix), &q->counts);
        if (plan6_gives(g->plan, row.prefix) &&
            loans_find(q->lender.loans, ip_prefix_of6(row.prefix)) == nullptr) {
            q->counts.of_mac += q->lender.tags.mac != 0; /* to another IA of this message */
            q->counts.of_circuit += q->lender.tags.circuit != 0;
        }
        if (score > q->score && can_give(g, &row, &lease) && !assign6_is_kept(g, row.prefix)) {
            q->score = score;
            q->best = lease;
        }
    }
}

/* Gives the IA a spare address in @subnet, if this node has one and the limits allow it. */
static void lend(struct assignment6 *g, const struct subnet6 *subnet)
{
    const struct requester6 *a = g->f->requester;
    const struct prefix6 like = prefix6_of(subnet->prefix.address, IP6_BITS);
    const bool by_switch = circuit_is_by_switch(&a->network->ipv6.limits, g->f->context.level);
    struct search q = {
        .lender = in_hold6_lender(g->f->lender, ia_of(g)->iaid),
        .counts = { lease6_table_count_of_mac(g->f->context.leases, &a->client, like),
                   lease6_table_count_of_circuit(
                        g->f->context.leases, &a->client, like, by_switch) },
    };

    for (unsigned i = 0; i < subnet->n_pools; i++) {
        search_pool(g, &q, &subnet->pools[i]);
    }
    /* All nodes share one server DUID, so only the address in a REQUEST shows whose ADVERTISE it
     * accepts. */
    if (q.score == 0 || (a->request->kind == REQUEST6_REQUEST && !q.is_asked &&
                         a->request->elapsed_ms < ORDER_ALONE_MS)) {
        return;
    }
    if (lender_has_lent(&q.lender, ip_prefix_of6(q.best.prefix))) {
        g->is_known = true;
    } else if (loan_counts_reach(q.counts, &a->network->ipv6.limits)) {
        g->lack = REASON_LIMITED;
        return;
    }
    g->has_new = true;
    plan6_add(g->plan, &q.best);
}

/* Gives an IA that asks anew what is held for it or, in a subnet without that, a spare address. */
static void assign(struct assignment6 *g)
{
    const struct network6 *n = &g->f->requester->network->ipv6;

    if (ia_of(g)->kind == IA_PREFIXES) {
        (void)give_own(g, nullptr);
    }
    for (unsigned i = 0; ia_of(g)->kind == IA_ADDRESSES && i < n->n_subnets; i++) {
        if (!give_own(g, &n->subnets[i])) {
            lend(g, &n->subnets[i]);
        }
    }
}

/* ---- Dispatch */

/* Completes the plan for a SOLICIT or REQUEST. */
static struct decision answer_anew(struct assignment6 *g)
{
    const struct request6 *q = g->f->requester->request;

    plan6_mark_empty(g->plan, q);
    return q->kind == REQUEST6_SOLICIT
               ? (struct decision){ VERDICT_OFFER, REASON_OFFERED, g->is_known }
               : (struct decision){ VERDICT_ACK_IN_HOLD,
                                    g->has_new ? REASON_LENT : REASON_GIVEN_IN_HOLD,
                                    g->is_known };
}

static struct decision answer(struct assignment6 *g)
{
    const struct request6 *q = g->f->requester->request;

    g->lack = q->kind == REQUEST6_SOLICIT ? REASON_NO_SPARE : REASON_NO_MAJORITY;
    for (g->ia = 0; g->ia < q->n_ias; g->ia++) {
        (renews(g) || !may_give_anew(g->f) ? renew : assign)(g);
    }
    if (g->plan->n == 0) {
        return (struct decision){ VERDICT_SILENT,
                                  g->is_known && assign6_is_renewal(g) ? REASON_HOLD_OVER : g->lack,
                                  false };
    }
    if (assign6_is_renewal(g)) {
        return (struct decision){ VERDICT_ACK_IN_HOLD,
                                  REASON_RENEWED_IN_HOLD,
                                  g->is_known || !g->has_new };
    }
    return answer_anew(g);
}

/* Returns whether the spare address @row may be lent to @ia. If its hold is closed, the lender may
 * be gone for good, so its peers assume that only at first. */
static bool may_be_lent(
    const struct decide6_facts *f, const struct request6_ia *ia, const struct lease6 *row)
{
    const struct lender lender = in_hold6_lender(f->lender, ia->iaid);

    if (!lease_period_is_closed(&row->period)) {
        return lease_period_is_open(&row->period);
    }
    return row->node == lender.node ? lender_is_recording(&lender, ip_prefix_of6(row->prefix))
                                    : f->requester->request->elapsed_ms < ORDER_ALONE_MS;
}

/* Returns the node that may have lent the client a spare address which the message names, or 0. */
static uint32_t lender_named(const struct assignment6 *g)
{
    const struct request6 *q = g->f->requester->request;
    struct lease6 row;

    FOREACH(ia, q->ias, q->n_ias) {
        for (unsigned i = 0; i < ia->n_items; i++) {
            if (lease6_table_find(g->f->context.leases, request6_items(q, ia)[i], &row) &&
                hold_lender(&row.period) != 0 && may_be_lent(g->f, ia, &row)) {
                return row.node;
            }
        }
    }
    return 0;
}

bool in_hold6_decide(struct assignment6 g, struct decision *ret_decision)
{
    const struct decide6_facts *f = g.f;
    const enum request6_kind kind = f->requester->request->kind;
    const bool serves = f->headroom.serves;
    const bool is_for_lender =
        f->is_alone ? kind != REQUEST6_SOLICIT && f->requester->request->elapsed_ms < ORDER_ALONE_MS
                    : assign6_is_renewal(&g);
    const uint32_t lender = serves && is_for_lender ? lender_named(&g) : 0;

    if (!assign6_is_renewal(&g) &&
        !(serves && (kind == REQUEST6_SOLICIT || kind == REQUEST6_REQUEST))) {
        return false;
    }
    /* Only the lender knows the client of a spare address until that is in the log. */
    if (lender != 0 && lender != f->lender.node) {
        *ret_decision = (struct decision){ VERDICT_SILENT, REASON_LENT_BY_PEER, false };
        return true;
    }
    if (!f->is_alone && lender == 0 && !f->is_losing_quorum) {
        return false;
    }
    *ret_decision = answer(&g);
    return f->is_alone || g.plan->n > 0;
}
