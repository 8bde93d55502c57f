#include "server/dhcp/policy/v4/in_hold.h"

#include "server/dhcp/policy/times.h"
#include "server/dhcp/policy/v4/address_status.h"
#include "server/dhcp/policy/v4/doubt.h"
#include "server/dhcp/policy/v4/pick.h"
#include "storage/lease/hold.h"

static struct decision silence(enum reason reason)
{
    return (struct decision){ .verdict = VERDICT_SILENT, .reason = reason };
}

static struct lease_times times_of(const struct decide_facts *f, const struct address_status *s)
{
    return times_with_classes(s->subnet, s->address, network_map_settings(f->map), &f->classes);
}

/* Returns the grant of @s, whose lease time is 0 if the hold is about to end. */
static struct grant grant_of(const struct decide_facts *f, const struct address_status *s)
{
    const struct lease_times times = times_of(f, s);
    const struct seconds lease =
        headroom_lease(&f->headroom, &s->row.period, times_lease(&times, f->request->wanted_lease));

    return (struct grant){
        .address = s->address,
        .lease = lease,
        .hold = times_hold(&times, lease),
        .has_new_id = s->has_new_id,
        .claim = s->claim,
    };
}

/* ---- `without-quorum: renew` */

/* Renews the lease of the client within its hold, or stays silent. */
static struct decision renew(const struct decide_facts *f, struct grant *ret_grant)
{
    const struct address_status s = address_status_of(f, f->request->address);
    enum reason reason = REASON_BOUND;

    if (!s.is_clients || !s.is_held || address_status_is_refused(f, &s, &reason) ||
        !headroom_is_sure(&f->headroom, f->request->kind, &s.row)) {
        return silence(REASON_NO_MAJORITY);
    }

    const struct grant grant = grant_of(f, &s);

    if (grant.lease.value == 0) {
        return silence(REASON_HOLD_OVER);
    }
    *ret_grant = grant;
    return (struct decision){ VERDICT_ACK_IN_HOLD, REASON_RENEWED_IN_HOLD, false };
}

/* ---- `without-quorum: serve` */

/* How well an address suits the client, from worst to best. */
enum fit {
    FIT_NONE,
    FIT_SPARE,          /* a spare address of this node */
    FIT_SPARE_OF_CLASS, /* one in a pool that is limited to classes */
    FIT_OFFERED,        /* a spare address that is on offer to it */
    FIT_STANDING,       /* held for it without a lease. From here on, the address is the client's */
    FIT_BOUND,          /* the log has its lease */
    FIT_LENT,           /* a spare address that this node has lent to it */
};

/* Returns whether the settings let the client have the address of @s. A loan is not checked against
 * its pool again: the client may omit from later messages the options that have admitted it
 * there. */
static bool is_allowed(const struct decide_facts *f, const struct address_status *s)
{
    const bool may_stay =
        s->row.state == LEASE_BOUND
            ? request_is_renewal(f->request) && f->scope->network->on_move == ON_MOVE_KEEP
            : lender_has_lent(&f->lender, ip_prefix_of_host4(s->address));

    return s->subnet != nullptr && !s->is_reserved_for_other &&
           !network_map_is_address_blocked(f->map, s->address) &&
           (s->is_reserved_for_client || may_stay ||
            (s->pool != nullptr && pool_admits(s->pool, &f->classes)));
}

/* Returns whether @row may be the lease of a clone of the client. An imported lease without a MAC
 * address matches every clone with its client identifier, until a Bind ties it to one. Only a
 * renewal shows which of them has the address. */
static bool may_be_of_clone(const struct decide_facts *f, const struct lease *row)
{
    return !lease_period_is_spare(&row->period) && row->hw_address.n == 0 &&
           f->request->message->header.hardware.n > 0 && !request_is_renewal(f->request);
}

static enum fit fit_of(const struct decide_facts *f, const struct address_status *s)
{
    const struct ip_prefix at = ip_prefix_of_host4(s->address);

    if (!s->has_row || !headroom_serves(&f->headroom, &s->row.period) || !is_allowed(f, s) ||
        loans_keep_from(f->lender.loans, at, f->lender.client) || grant_of(f, s).lease.value == 0 ||
        may_be_of_clone(f, &s->row) || s->is_in_use) {
        return FIT_NONE;
    }
    if (s->is_awaited) {
        return s->is_reserved_for_client ? FIT_STANDING : FIT_NONE;
    }
    if (!lender_owns(&f->lender, &s->row.period)) {
        return !s->is_clients ? FIT_NONE : s->row.state == LEASE_BOUND ? FIT_BOUND : FIT_STANDING;
    }
    if (lender_has_lent(&f->lender, at)) {
        return FIT_LENT;
    }
    if (network_map_is_named(f->map, s->address) ||
        pick_is_kept(f, s->address, KEPT_BY_NEW_OFFER | KEPT_BY_OWNER)) {
        return FIT_NONE;
    }
    if (ip4_equal(f->offered, s->address)) {
        return FIT_OFFERED;
    }
    return s->pool == nullptr || class_set_is_empty(&s->pool->classes) ? FIT_SPARE
                                                                       : FIT_SPARE_OF_CLASS;
}

/* The search for the address that suits the client best. */
struct search {
    const struct decide_facts *f;
    enum fit fit;
    struct address_status best;
    struct loan_counts counts;
};

/* Returns whether the row of @s names another client as its last one. */
static bool remembers_other(const struct decide_facts *f, const struct address_status *s)
{
    return hold_key_is_of_client(s->row.client_key) &&
           !bytes_equal(s->row.client_key, f->request->client);
}

/* Makes @address the best one if it fits better. Of two spare addresses that fit equally, one whose
 * row names no other client is better. */
static void consider(struct search *q, struct ip4 address)
{
    const struct address_status s = address_status_of(q->f, address);
    const enum fit fit = fit_of(q->f, &s);

    if (fit > q->fit || (fit == q->fit && fit < FIT_OFFERED && remembers_other(q->f, &q->best) &&
                         !remembers_other(q->f, &s))) {
        q->fit = fit;
        q->best = s;
    }
}

/* Considers the addresses that are held for the client. */
static void visit_own(struct search *q)
{
    uint64_t cursor = 0;
    struct lease row;

    while (lease_table_next_of_client(q->f->leases, q->f->request->client, &cursor, &row) &&
           !lease_period_is_remembered(&row.period)) {
        consider(q, row.address);
    }
}

/* Considers this node's spare addresses in @pool for a DISCOVER, and counts their loans. */
static void visit_pool(struct search *q, const struct pool *pool)
{
    uint64_t cursor = 0;
    struct lease row;

    while (lease_table_next_spare(q->f->leases, pool->range, &cursor, &row)) {
        if (row.node != q->f->lender.node || !lease_period_is_marked(&row.period)) {
            continue;
        }
        if (q->f->request->kind == REQUEST_DISCOVER) {
            consider(q, row.address);
        }
        lender_count(&q->f->lender, ip_prefix_of_host4(row.address), &q->counts);
    }
}

/* Visits this node's spare addresses in all pools, and counts the leases and loans that are subject
 * to the client's limits. */
static void visit_spares(struct search *q)
{
    const struct decide_facts *f = q->f;

    q->counts.of_mac = tally_count(lease_table_tally(f->leases), f->lender.tags.mac);
    q->counts.of_circuit = tally_count(lease_table_tally(f->leases), f->lender.tags.circuit);
    for (unsigned i = 0; i < f->scope->n; i++) {
        for (unsigned k = 0; k < f->scope->subnets[i]->n_pools; k++) {
            visit_pool(q, &f->scope->subnets[i]->pools[k]);
        }
    }
}

/* Answers a DISCOVER or REQUEST with an address that is held for the client, or with a spare
 * address. */
static struct decision serve(const struct decide_facts *f, struct grant *ret_grant)
{
    const bool is_discover = f->request->kind == REQUEST_DISCOVER;
    struct search q = { .f = f };

    consider(&q, is_discover ? pick_reserved_address(f) : f->request->address);
    if (is_discover) {
        visit_own(&q);
        consider(&q, f->request->address); /* it goes before spare addresses that fit as well */
    }
    if (is_discover ? q.fit < FIT_STANDING : q.fit == FIT_OFFERED) {
        visit_spares(&q);
    }
    if (q.fit < (is_discover ? FIT_SPARE : FIT_OFFERED)) {
        return silence(is_discover ? REASON_NO_SPARE : REASON_NO_MAJORITY);
    }

    const bool is_known = q.fit >= FIT_STANDING;
    const enum reason reason = request_is_renewal(f->request)           ? REASON_RENEWED_IN_HOLD
                               : q.best.is_clients || q.best.is_awaited ? REASON_GIVEN_IN_HOLD
                                                                        : REASON_LENT;

    if (!is_known && loan_counts_reach(q.counts, &f->scope->network->limits)) {
        return silence(REASON_LIMITED);
    }
    *ret_grant = grant_of(f, &q.best);
    ret_grant->was_clients = is_known;
    ret_grant->needs_probe = f->request->kind == REQUEST_INIT_REBOOT;
    ret_grant->is_in_doubt = doubt_needs_probe(f, &q.best);
    return is_discover ? (struct decision){ VERDICT_OFFER, REASON_OFFERED, is_known }
                       : (struct decision){ VERDICT_ACK_IN_HOLD, reason, is_known };
}

/* Answers a BOOTP client without quorum. It keeps its address for ever, which no loan covers. So it
 * gets only one that the log has promised it without end, and only if no majority can have ended
 * that promise since. */
static struct decision serve_bootp(const struct decide_facts *f, struct grant *ret_grant)
{
    const enum bootp_mode mode = f->scope->network->bootp;
    struct search q = { .f = f };

    visit_own(&q);
    if (!f->is_last_side || q.fit != FIT_BOUND || !instant_is_never(q.best.row.expires_at) ||
        mode == BOOTP_NONE || (mode == BOOTP_STATIC && !q.best.is_reserved_for_client)) {
        return silence(REASON_NO_MAJORITY);
    }
    *ret_grant = grant_of(f, &q.best);
    ret_grant->was_clients = true;
    ret_grant->needs_probe = true;
    return (struct decision){ VERDICT_ACK_IN_HOLD, REASON_GIVEN_IN_HOLD, true };
}

/*
 * Returns whether the client is to get a NAK for an offer that needs the log. It would else insist
 * for up to a minute before it asks for a spare address. It has no lease to lose, unless another
 * node has answered its REQUEST. Each of three facts speaks against that, and two are enough: the
 * offer was this node's, no other node can have quorum, and the client still asks.
 */
static bool takes_offer_back(const struct decide_facts *f)
{
    const bool is_own = ip4_equal(f->offered, f->request->address);

    return f->request->kind == REQUEST_SELECTING && f->headroom.serves &&
           is_own + f->is_last_side + f->is_repeated >= 2;
}

/* ---- Dispatch */

/*
 * Returns whether to leave the REQUEST unanswered, because @row is a spare address that may be lent
 * to the client. Only the lender knows the client until the loan is in the log, also if the hold
 * was closed meanwhile.
 *
 * A client that reboots may instead remember the address from long ago, and then needs its NAK. So
 * it is left to the lender only for ORDER_ALONE_MS, unless the log may lack loans.
 */
static bool leaves_to_lender(const struct decide_facts *f, const struct lease *row)
{
    if (!lease_period_is_set_aside(&row->period) || hold_lender(&row->period) == 0) {
        return false;
    }
    if (row->node == f->lender.node) {
        return lease_period_is_closed(&row->period) &&
               lender_is_recording(&f->lender, ip_prefix_of_host4(row->address));
    }
    if (f->request->kind == REQUEST_SELECTING) {
        return !ip4_equal(f->offered, row->address);
    }
    return request_is_renewal(f->request) || f->elapsed_ms < ORDER_ALONE_MS ||
           pick_is_kept(f, row->address, KEPT_BY_LOAN);
}

/* Does the work of in_hold_decide(), except for lets_rebind(). */
static bool answer(
    const struct decide_facts *f, struct decision *ret_decision, struct grant *ret_grant)
{
    const enum request_kind kind = f->request->kind;
    const bool is_request =
        kind == REQUEST_SELECTING || kind == REQUEST_INIT_REBOOT || request_is_renewal(f->request);
    const bool serves = f->headroom.serves && (is_request || kind == REQUEST_DISCOVER);
    struct lease row;
    const bool has_row =
        serves && is_request && lease_table_find(f->leases, f->request->address, &row);
    const bool names_spare = has_row && lease_period_is_open_spare(&row.period);

    *ret_decision = silence(REASON_NO_MAJORITY);
    if (serves && (f->is_alone || f->is_losing_quorum || names_spare)) {
        *ret_decision = serve(f, ret_grant);
    } else if (f->headroom.serves && f->is_alone && kind == REQUEST_BOOTP) {
        *ret_decision = serve_bootp(f, ret_grant);
    }
    if (ret_decision->verdict != VERDICT_SILENT) {
        return true;
    }
    if (f->is_alone && takes_offer_back(f) && !(names_spare && row.node != f->lender.node) &&
        ret_decision->reason == REASON_NO_MAJORITY) {
        *ret_decision = (struct decision){ .verdict = VERDICT_NAK, .reason = REASON_NO_MAJORITY };
        *ret_grant = (struct grant){ .address = f->request->address };
        return true;
    }
    if (f->is_alone && kind != REQUEST_INFORM) {
        *ret_decision =
            ret_decision->reason == REASON_NO_MAJORITY ? renew(f, ret_grant) : *ret_decision;
        return true;
    }
    if (f->is_losing_quorum && !f->headroom.serves && request_is_renewal(f->request)) {
        *ret_decision = renew(f, ret_grant);
        return ret_decision->verdict != VERDICT_SILENT;
    }
    *ret_decision = silence(REASON_LENT_BY_PEER);
    return has_row && leaves_to_lender(f, &row);
}

/* Returns how much of its lease of @s the client has left, as far as this node knows. */
static struct seconds time_left(const struct decide_facts *f, const struct address_status *s)
{
    const struct loan *loan = loans_find(f->lender.loans, ip_prefix_of_host4(s->address));

    return loan != nullptr ? instant_seconds_until(loan->until, f->lender.now)
                           : instant_seconds_until(s->row.expires_at, f->headroom.latest);
}

/*
 * Returns whether to leave a renewal unanswered although @grant is possible, because other nodes
 * may have quorum, and the grant would not extend the lease. Each answer starts the client's timers
 * anew, so it would renew at this node down to the last second, and never rebind.
 */
static bool lets_rebind(const struct decide_facts *f, const struct grant *grant)
{
    constexpr int ROUNDING_S = 2;

    if (f->request->kind != REQUEST_RENEWING || !f->is_alone || f->is_last_side) {
        return false;
    }

    const struct address_status s = address_status_of(f, grant->address);
    const struct lease_times times = times_of(f, &s);
    const struct seconds usual =
        headroom_longest(&s.row.period, times_lease(&times, f->request->wanted_lease));

    /* A longer grant is repeated, since the client may have missed the ACK that extended it. */
    return grant->lease.value <= usual.value / 2 &&
           grant->lease.value < (uint64_t)time_left(f, &s).value + ROUNDING_S;
}

bool in_hold_decide(
    const struct decide_facts *f, struct decision *ret_decision, struct grant *ret_grant)
{
    const bool is_decided = answer(f, ret_decision, ret_grant);

    if (ret_decision->verdict == VERDICT_ACK_IN_HOLD && lets_rebind(f, ret_grant)) {
        *ret_decision = silence(REASON_HOLD_OVER);
    }
    return is_decided;
}
