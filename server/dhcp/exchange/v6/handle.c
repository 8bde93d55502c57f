#include <stdlib.h>

#include "base/array.h"
#include "base/err.h"
#include "base/memory.h"
#include "server/dhcp/exchange/v6/parts.h"

/*
 * The DHCPv6 packet path (RFC 9915): one datagram from its arrival to its reply.
 *
 *   datagram -> read -> turn -> decide -+-> no reply, ADVERTISE, or a REPLY without leases
 *                                       |
 *                                       +-> a handover: decided again after probing the holder
 *                                       |
 *                                       +-> REPLY within the committed holds, if there is no quorum
 *                                       |
 *                                       +-> a lease is withdrawn or repeated: decided again once a
 *                                       |   majority confirms that this node is up to date
 *                                       |
 *                                       +-> propose -> result -+-> DONE: REPLY
 *                                                              +-> refused: confirm, decide again
 *                                                              +-> no result: no reply
 *
 * A handover moves a lease to another DUID or IAID. The hold of a lease is the time for which its
 * address is withheld from other clients.
 *
 * "turn" decides whether this node or a peer answers. Under overload a message waits in the backlog
 * between turn and decide. Every branch ends in exchange6_report(). A REPLY that grants or extends
 * a lease is sent only on the result from the log (propose.c), unless the committed leases already
 * cover it.
 */

int exchanges6_new(struct exchanges6 **ret_v6, uint64_t seed)
{
    struct exchanges6 *v6 = calloc(1, sizeof *v6);

    if (v6 == nullptr ||
        client_table_new(&v6->advertised, memory_records(OBSERVED_MAX), seed) != 0 ||
        client_table_new(&v6->reported, REPORTED6_MAX, seed) != 0 ||
        client_table_new(&v6->lost, LOST6_MAX, seed) != 0 ||
        waiting_table_new(&v6->probing, EXCHANGES_MAX, seed) != 0) {
        exchanges6_free(v6);
        return ERR_NOMEM;
    }
    v6->seed = seed;
    v6->rogue_limit = (struct log_limit){ .burst = 10, .interval_ms = 60000 };
    v6->clone_limit = v6->rogue_limit;
    v6->handover_limit = v6->rogue_limit;
    *ret_v6 = v6;
    return 0;
}

struct exchanges6 *exchanges6_free(struct exchanges6 *v6)
{
    if (v6 != nullptr) {
        v6->advertised = client_table_free(v6->advertised);
        v6->reported = client_table_free(v6->reported);
        v6->lost = client_table_free(v6->lost);
        v6->probing = waiting_table_free(v6->probing);
        free(v6);
    }
    return nullptr;
}

void exchanges6_tick(struct exchanges6 *v6, struct instant now)
{
    client_table_forget(v6->advertised, instant_add_ms(now, -OFFERS_LIFE_MS));
    client_table_forget(v6->reported, instant_add_ms(now, -REPORTED6_MS));
    client_table_forget(v6->lost, instant_add_ms(now, -LOST6_MS));
}

void exchange6_silence(struct exchange6 *e, enum reason reason)
{
    e->head.decision.verdict = VERDICT_SILENT;
    e->head.decision.reason = reason;
}

void exchange6_end(struct exchanges *x, const struct exchange6 *e)
{
    if (!e->waits) {
        exchange6_report(x, e);
    }
}

/* ---- Carrying out the decision */

/* Returns whether the decision needs a quorum read first, because it takes a lease away or repeats
 * one without the log. */
static bool needs_confirming(const struct exchange6 *e)
{
    enum verdict verdict = e->head.decision.verdict;

    return !e->is_confirmed && verdict != VERDICT_SILENT &&
           (e->plan.takes_away || verdict == VERDICT_REPEAT_ACK);
}

static void advertise(struct exchanges *x, struct exchange6 *e)
{
    if (!exchange6_is_first(e)) {
        (void)client_table_touch(x->v6->advertised, e->head.key, e->head.now);
    }
    exchange6_reply(x, e);
}

/* Returns whether the plan gives a lease that was not yet free when the message was deferred. */
static bool gives_newly_free(
    const struct exchanges *x, const struct exchange6 *e, struct instant cluster_time)
{
    struct lease6 row;

    FOREACH(p, e->plan.at, e->plan.n) {
        if (p->is_new && lease6_table_find(store6_leases(x->store), p->prefix, &row) &&
            lease_period_came_free(&row.period, e->head.deferred_since, cluster_time)) {
            return true;
        }
    }
    return false;
}

/* Carries out the decision. Returns false if @e has to be decided again. */
static bool act(struct exchanges *x, struct exchange6 *e, struct instant cluster_time)
{
    const struct decision *d = &e->head.decision;
    bool is_entry = d->verdict == VERDICT_PROPOSE_BIND || d->verdict == VERDICT_PROPOSE_RELEASE ||
                    d->verdict == VERDICT_PROPOSE_DECLINE || d->verdict == VERDICT_REGISTER;
    bool is_unknown =
        !d->is_known && (d->verdict == VERDICT_OFFER || d->verdict == VERDICT_PROPOSE_BIND ||
                         d->verdict == VERDICT_ACK_IN_HOLD);

    if (exchange6_registers(e)) {
        exchange6_postpone(x, e);
    }
    if (e->is_overdue && (!is_entry || gives_newly_free(x, e, cluster_time))) {
        /* A peer may have sent a reply that needs no command, or may have refused the client
         * because a lease was not free yet. Neither leaves a log entry by which to tell. */
        exchange6_silence(e, REASON_SERVED_MEANWHILE);
        return true;
    }
    if (is_unknown && !exchange6_admits(x, e, cluster_time)) {
        exchange6_silence(e, REASON_LIMITED);
        return true;
    }
    if (exchange6_recalls_first(x, e, cluster_time)) {
        return true;
    }

    const enum probing6 probing = exchange6_probe_holders(x, e, cluster_time);

    if (probing != PROBING6_DONE) {
        return probing == PROBING6_STOPPED;
    }
    if (needs_confirming(e)) {
        exchange6_confirm(x, e);
    } else if (is_entry) {
        exchange6_propose(x, e);
    } else if (d->verdict == VERDICT_OFFER) {
        advertise(x, e);
    } else if (d->verdict == VERDICT_ACK_IN_HOLD) {
        exchange6_lend(x, e);
    } else if (d->verdict != VERDICT_SILENT) {
        exchange6_reply(x, e);
    }
    return true;
}

/* Decides @e and carries that out, as often as it has to be decided again. Every round but the last
 * rules out one holder that cannot be probed, which bounds the loop. */
static void decide_and_act(struct exchanges *x, struct exchange6 *e, struct instant cluster_time)
{
    for (unsigned i = 0; i <= ITEMS6_MAX; i++) {
        exchange6_decide(x, e, cluster_time);
        if (act(x, e, cluster_time)) {
            return;
        }
    }
    exchange6_silence(e, REASON_PROBING);
}

/* ---- Suspending and resuming */

struct instant exchange6_date(const struct exchanges *x, struct exchange6 *e)
{
    const struct exchange_head *h = &e->head;

    if (e->dated_at.ms < 0) {
        struct instant now = x->proposer.cluster_time(x->proposer.data);

        e->dated_at = exchange_before_unapplied(x, exchange_received_at(h, now));
    }
    /* A late copy of a RELEASE or DECLINE is dated like the first. So is a deferred message, which
     * a peer may have answered without a log entry. */
    if (exchange6_gives_up(e) || h->deferred_since.ms >= 0) {
        struct instant first = instant_add_ms(exchange6_transaction(x, e)->seen_after, 1);

        e->dated_at = instant_before(first, e->dated_at) ? first : e->dated_at;
    }
    return e->dated_at;
}

struct waiting *exchange6_wait(
    struct exchanges *x, struct waiting_table *t, struct exchange6 *e, struct waiting **ret_first)
{
    struct waiting *w = waiting_find(t, &e->head);
    unsigned n = 0;

    *ret_first = nullptr;
    for (; w != nullptr && n < OF_ONE_CLIENT_MAX; w = waiting_next(w, &e->head), n++) {
        if (w->transaction == e->transaction && w->path == e->head.ingress.path) {
            exchange6_silence(e, REASON_WAITING);
            return nullptr;
        }
        if (w->transaction == e->transaction && !w->is_copy) {
            *ret_first = w;
        }
    }
    w = n < OF_ONE_CLIENT_MAX ? waiting_begin(t, &e->head) : nullptr;
    if (w == nullptr) {
        exchange6_silence(e, REASON_OVERLOADED);
        return nullptr;
    }
    w->all = x;
    w->transaction = e->transaction;
    w->dated_at = exchange6_date(x, e);
    w->n_tries = e->n_tries;
    e->waits = true;
    return w;
}

bool exchange6_reload(struct exchanges *x, const struct waiting *w)
{
    struct exchange6 *e = &x->v6->current;

    if (!exchange6_read(x, &w->arrival, waiting_datagram(w))) {
        return false;
    }
    e->head.has_waited = true;
    e->head.turn.elapsed_ms = w->elapsed_ms;
    e->dated_at = w->dated_at;
    e->n_tries = w->n_tries;
    return true;
}

void exchange6_give_up(struct exchanges *x, struct exchange6 *e, enum reason reason)
{
    struct exchange_head *h = &e->head;

    exchange6_silence(e, reason);
    exchange_serving(x, &h->arrival, &h->ingress, &h->view);
    if (!h->view.has_majority && responder6_answers_alone(e->request.kind, h->network, &h->view)) {
        h->turn.is_alone = true;
        decide_and_act(x, e, x->proposer.cluster_time(x->proposer.data));
    } else if (reason == REASON_NO_RESULT && exchange_retries_as_loan(h)) {
        decide_and_act(x, e, x->proposer.cluster_time(x->proposer.data));
        if (e->waits) {
            exchange_count_timeout(x, h->now);
        }
    }
}

void exchange6_resume(struct exchanges *x, struct exchange6 *e)
{
    exchange_serving(x, &e->head.arrival, &e->head.ingress, &e->head.view);
    if (e->head.view.has_majority) {
        decide_and_act(x, e, x->proposer.cluster_time(x->proposer.data));
    } else {
        exchange6_give_up(x, e, REASON_NO_MAJORITY);
    }
}

static void on_confirmed(struct confirmation *c, bool is_current)
{
    struct waiting *w = c->data;
    struct exchanges *x = w->all;
    struct exchange6 *e = &x->v6->current;
    bool is_read = exchange6_reload(x, w);

    if (is_read && is_current) {
        e->is_confirmed = true;
        exchange6_resume(x, e);
    } else if (is_read) {
        exchange6_give_up(x, e, REASON_UNCONFIRMED);
    }
    exchange6_end(x, e);
    waiting_end(x->confirming, w);
}

void exchange6_confirm(struct exchanges *x, struct exchange6 *e)
{
    struct waiting *first = nullptr;
    struct waiting *w = exchange6_wait(x, x->confirming, e, &first);

    if (w != nullptr) {
        w->confirmation = (struct confirmation){ .done = on_confirmed, .data = w };
        x->proposer.confirm(x->proposer.data, &w->confirmation);
    }
}

/* ---- Overload */

static enum backlog_queue queue_of(const struct exchanges *x, struct exchange6 *e)
{
    bool is_solicit = e->request.kind == REQUEST6_SOLICIT;
    struct instant renewed;

    if (exchange6_knows(x, e, &renewed)) {
        return is_solicit ? BACKLOG_KNOWN_DISCOVER : BACKLOG_KNOWN_REQUEST;
    }
    return is_solicit ? BACKLOG_UNKNOWN_DISCOVER : BACKLOG_UNKNOWN_REQUEST;
}

/*
 * Under overload, queues @e or drops it, and returns true. Returns false if it can be handled now.
 * A client that a peer answers first is dropped: it is in that peer's backlog, which may be as long
 * as this node's.
 */
static bool enqueue_if_busy(struct exchanges *x, struct exchange6 *e)
{
    bool is_solicit = e->request.kind == REQUEST6_SOLICIT;

    if ((!is_solicit && e->request.kind != REQUEST6_REQUEST) ||
        !backlog_must_queue(x, BACKLOG_QUEUES - 1)) {
        return false;
    }

    enum backlog_queue queue = queue_of(x, e);
    bool is_ours = exchange6_is_first(e) ||
                   (!is_solicit && client_table_find(x->v6->advertised, e->head.key) != nullptr);

    if (!backlog_must_queue(x, queue)) {
        return false;
    }
    exchange6_silence(e, REASON_OVERLOADED);
    e->waits = is_ours && backlog_put(x->backlog, queue, &e->head) != nullptr;
    return true;
}

void exchange6_dequeue(struct exchanges *x, const struct backlogged *b, bool is_too_old)
{
    struct exchange6 *e = &x->v6->current;
    bool is_read = exchange6_read(x, &b->arrival, b->datagram);

    if (is_read && is_too_old) {
        exchange6_silence(e, REASON_OVERLOADED);
    } else if (is_read) {
        e->head.turn.elapsed_ms = b->elapsed_ms;
        exchange6_resume(x, e);
    }
    exchange6_end(x, e);
}

/* ---- The main path */

/*
 * Returns the cluster time from which a renewal makes the deferred @e obsolete. For a RELEASE or
 * DECLINE, every renewal that this node has not applied yet does: obeying such a message late would
 * free a lease that is in use.
 */
static struct instant deferred_since_of(
    const struct exchanges *x, struct exchange6 *e, struct instant cluster_time)
{
    if (e->head.deferred_since.ms >= 0) {
        return e->head.deferred_since;
    }
    return exchange6_gives_up(e) && e->head.turn.reason != REASON_NONE
               ? exchange6_date(x, e)
               : exchange_received_at(&e->head, cluster_time);
}

void exchange6_handle(
    struct exchanges *x,
    const struct arrival *arrival,
    struct bytes datagram,
    struct instant deferred_since)
{
    struct exchange6 *e = &x->v6->current;
    struct instant cluster_time = x->proposer.cluster_time(x->proposer.data);
    bool is_read = exchange6_read(x, arrival, datagram);

    e->head.deferred_since = deferred_since;
    if (is_read && exchange6_gives_up(e)) {
        e->dated_at = deferred_since;
    }
    if (is_read && exchange6_take_turn(x, e, cluster_time) && !enqueue_if_busy(x, e)) {
        decide_and_act(x, e, cluster_time);
    } else if (e->head.decision.reason == REASON_STRANGER_CHOSEN) {
        exchange6_report_rogue(x, e);
    }
    exchange6_end(x, e);
    if (e->head.network != nullptr) {
        /* A registration replaces any host's deferred message for the same address. */
        if (exchange6_registers(e)) {
            e->head.key.client = ip6_bytes(&e->request.items[0].address);
        }
        deferred_note(x->deferred, &e->head, deferred_since_of(x, e, cluster_time));
    }
}
