#include "server/dhcp/policy/v4/probe.h"

#include "base/event.h"
#include "base/hash.h"
#include "base/own.h"
#include "proto/dhcp/client_id.h"
#include "server/dhcp/exchange/v4/parts.h"
#include "storage/lease/hand_over.h"

/*
 * DHCPv4 conflict detection (RFC 2131 2.2): probes an address by ARP or ICMP before it is offered,
 * or leased without an OFFER.
 *
 *   decided -> probe -+-> no answer: offered
 *                     +-> in use: quarantined through the log; decide and probe again
 *                     +-> very many are in use: no reply; the client's retransmission
 *                     |   continues the search
 *                     +-> one host has answered for several (proxy ARP?): offered unprobed
 *                     +-> the link goes down: no reply, so that another node answers
 *                     +-> probing is impossible, or tells nothing: offered, and counted
 *
 * In a rush, DISCOVERs wait in the backlog until their probes can begin.
 *
 * Only the node that answers the client probes, and not on a REQUEST (RFC.md rule 42). Results are
 * cached (server/dhcp/policy/v4/probed.h). An answer from the client's own MAC address is no
 * conflict: a host that restarts its DHCP client may still have its old address.
 */
enum {
    PROBES_AMONG_MANY = 64,        /* addresses probed for one OFFER if several hosts answer */
    UNPROBED_AFTER_MS = 30 * 1000, /* after waiting this long, a client gets one unprobed */
};

/* ---- Addresses found in use */

static void report_conflict(
    struct exchanges *x, const struct quarantine *q, const struct result *result)
{
    struct instant now = x->ops.monotonic(x->ops.data);
    char address[IP4_TEXT_MAX];
    char holder[CLIENT_ID_TEXT_MAX] = "unseen";
    unsigned suppressed = 0;

    if (!log_limit_pass(&x->limits[LOG_WARNING], now.ms, &suppressed)) {
        return;
    }
    if (q->seen.n > 0) {
        (void)client_id_format(hardware_address(&q->seen), holder);
    }
    event_raise(
        EVENT_ADDRESS_CONFLICT,
        "address=%s hardware=%s found-by=%s quarantine=%s suppressed=%u",
        ip4_format(q->address, address),
        holder,
        probe_kind_name(q->kind),
        outcome_name(result->outcome),
        suppressed);
}

static void on_quarantined(struct proposal *p, const struct result *result)
{
    struct quarantine *q = p->data;
    struct exchanges *x = q->all;

    x->counters.quarantined += result->outcome == OUTCOME_DONE;
    report_conflict(x, q, result);
    q->is_busy = false;
}

static struct quarantine *free_quarantine(struct exchanges *x)
{
    for (unsigned i = 0; i < QUARANTINES_MAX; i++) {
        if (!x->quarantines[i].is_busy) {
            return &x->quarantines[i];
        }
    }
    return NULL;
}

/* Proposes a Quarantine. If too many are pending, only this node skips the address, until a probe
 * finds it in use again. */
static void quarantine(
    struct exchanges *x, const struct probe *probe, const struct probe_result *found)
{
    struct quarantine *q = free_quarantine(x);
    struct hardware holder = probe_holder(&found->hardware, probe->address);
    const struct command c = {
        .kind = COMMAND_QUARANTINE,
        .quarantine = { .address = probe->address,
                       .client_key = client_id_of_hardware(&holder),
                       .hw_type = found->hardware.type,
                       .hw_address = hardware_address(&found->hardware) },
    };

    if (q == NULL) {
        return;
    }
    *q = (struct quarantine){
        .proposal = { .done = on_quarantined, .data = q },
        .all = x,
        .address = probe->address,
        .seen = found->hardware,
        .kind = probe->kind,
    };
    q->is_busy = x->proposer.propose(x->proposer.data, &q->proposal, &c, EXCHANGE_TIMEOUT_MS) == 0;
}

/* ---- Hosts behind a Wi-Fi repeater, which answers ARP for all of them with its own MAC address */

static struct client_key transaction_of(const struct message *m)
{
    return (struct client_key){ hardware_address(&m->header.hardware), m->header.xid };
}

void exchange4_note_repeater(
    struct exchanges *x, const struct message *m, const struct hardware *from)
{
    struct client_record *record =
        m->header.hardware.n == 0
            ? NULL
            : client_table_touch(x->repeated, transaction_of(m), exchanges_now(x));

    if (record != NULL) {
        record->mark = hash64(hardware_address(from), 0);
    }
}

/* Returns whether the answer came from the repeater that has forwarded the client's message. */
static bool is_of_repeater(
    const struct exchanges *x, const struct exchange4 *e, const struct probe_result *found)
{
    const struct client_record *record =
        e->message.header.hardware.n == 0
            ? NULL
            : client_table_find(x->repeated, transaction_of(&e->message));

    return record != NULL && record->mark == hash64(hardware_address(&found->hardware), 0);
}

static bool has_running_lease(
    const struct exchanges *x, const struct exchange4 *e, struct ip4 address)
{
    const struct lease_client client = exchange4_client(x, &e->request);
    const struct lender lender = exchange4_lender(x, e);
    const struct loan *loan = loans_find(lender.loans, ip_prefix_of_host4(address));
    struct lease row;

    if (loan != NULL) {
        return loan->client == lender.client && loan->state != LOAN_ABANDONED;
    }
    return lease_table_find(store_leases(x->store), address, &row) && lease_is_of(&row, &client) &&
           lease_period_is_running(&row.period, x->proposer.cluster_time(x->proposer.data));
}

/* ---- Probing */

/* Returns whether the answer came from the client itself. Its own MAC address does not prove that
 * if it wants to take over a lease that another DHCP client on the same interface holds. That of
 * its repeater counts only while the client has reason to use the address. */
static bool is_clients_own(
    const struct exchanges *x,
    const struct exchange4 *e,
    const struct probe *probe,
    const struct probe_result *found)
{
    const struct hardware *own = &e->message.header.hardware;
    struct lease row;

    if (found->hardware.n == 0 || found->hardware.type != own->type ||
        !bytes_equal(hardware_address(&found->hardware), hardware_address(own))) {
        return !e->probed->grant.takes_over && is_of_repeater(x, e, found) &&
               has_running_lease(x, e, probe->address);
    }
    return !e->probed->grant.takes_over ||
           !lease_table_find(store_leases(x->store), probe->address, &row) ||
           !bytes_equal(row.hw_address, hardware_address(own));
}

/*
 * Returns whether the answer may have come from a client that reboots, and still has its
 * address configured: neither a ping after a recovery nor a repeater shows who answers. The client
 * gets no ACK, and so gives the address up. A new probe for its DISCOVER then tells whether
 * another host has it.
 */
static bool may_be_clients_own(
    const struct exchanges *x, const struct exchange4 *e, const struct probe_result *found)
{
    return e->request.kind == REQUEST_INIT_REBOOT &&
           (found->hardware.n == 0 ? e->probed->grant.is_in_doubt : is_of_repeater(x, e, found));
}

/* Tracks whether several hosts have answered.
 * An answer without a MAC address counts as a new host. */
static void note_holder(struct waiting *w, const struct hardware *holder)
{
    w->has_holders =
        w->has_holders ||
        (w->n_probes > 1 &&
         (holder->n == 0 || !bytes_equal(hardware_address(holder), hardware_address(&w->holder))));
    w->holder = *holder;
}

/* Discards the results if one host answered every probe: it may be a router with proxy ARP. */
static void forget_answers(struct exchanges *x, const struct exchange4 *e)
{
    const struct waiting *w = e->probed;
    bool is_one = w != NULL && !w->has_holders && w->n_probes > 1;

    for (unsigned i = 0; is_one && i < PROBES_OF_ONE_MAX && i < w->n_probes; i++) {
        probed_note(x->probed, w->answered[i], PROBED_UNKNOWN, w->probed_stamp, e->head.now);
    }
}

static void record_result(
    struct exchanges *x,
    const struct exchange4 *e,
    const struct probe *probe,
    const struct probe_result *found)
{
    if (!found->is_in_use && found->is_inconclusive && probe->control.n > 0) {
        x->counters.probes_impossible++;
        offers_remove(x->offers, e->head.key);
        probed_note(x->probed, probe->address, PROBED_HELD, e->probed->probed_stamp, e->head.now);
        return;
    }
    if (!found->is_in_use || is_clients_own(x, e, probe, found)) {
        const bool is_blind = !found->is_in_use && found->is_inconclusive;

        x->counters.probes_impossible += is_blind;
        x->counters.probes_clear += !is_blind;
        probed_note(x->probed, probe->address, PROBED_CLEAR, e->probed->probed_stamp, e->head.now);
        return;
    }
    x->counters.probes_in_use++;
    note_holder(e->probed, &found->hardware);
    if (e->probed->n_probes <= PROBES_OF_ONE_MAX) {
        e->probed->answered[e->probed->n_probes - 1] = probe->address;
    }
    offers_remove(x->offers, e->head.key);
    if (e->probed->grant.has_new_id) {
        exchange4_report_holder(x, e, probe->address);
    }
    if (e->probed->grant.takes_over) {
        probed_note(x->probed, probe->address, PROBED_HELD, e->probed->probed_stamp, e->head.now);
    } else if (may_be_clients_own(x, e, found)) {
        probed_note(x->probed, probe->address, PROBED_UNSURE, e->probed->probed_stamp, e->head.now);
    } else {
        probed_note(x->probed, probe->address, PROBED_IN_USE, e->probed->probed_stamp, e->head.now);
        quarantine(x, probe, found);
    }
}

static void on_probed(struct probe *p, const struct probe_result *found)
{
    struct waiting *w = p->data;
    struct exchanges *x = w->all;
    struct exchange4 *e = x->current;
    bool is_first = true;

    do {
        if (!exchange4_reload(x, w)) {
            continue;
        }
        e->probed = w;
        if (found->was_cut) {
            exchange4_silence(e, REASON_PROBING);
            continue;
        }
        if (is_first) {
            record_result(x, e, p, found);
        }
        is_first = false;
        exchange4_resume(x, w);
    } while (exchange4_end_wait(x, x->probing, w));
}

struct instant exchange4_row_stamp(const struct exchanges *x, struct ip4 address)
{
    struct lease row;

    return lease_table_find(store_leases(x->store), address, &row) ? hand_over_probe_time(&row)
                                                                   : (struct instant){ 0 };
}

struct instant exchange4_probed_stamp(
    const struct exchanges *x, const struct exchange4 *e, struct ip4 address)
{
    struct instant at = { 0 };

    return probed_of(x->probed, address, e->head.now, &at) == PROBED_CLEAR ? at
                                                                           : (struct instant){ 0 };
}

struct instant exchange4_vouched_until(const struct exchanges *x, const struct exchange4 *e)
{
    if (e->grant.takes_over) {
        return exchange4_probed_stamp(x, e, e->grant.address);
    }
    /* No handover: the host at the address is the client itself, so no probe is needed. */
    return e->grant.has_new_id || e->grant.was_pinged ? exchange4_row_stamp(x, e->grant.address)
                                                      : (struct instant){ 0 };
}

static bool is_held(const struct exchanges *x, struct ip4 address)
{
    struct lease row;

    return lease_table_find(store_leases(x->store), address, &row) &&
           lease_is_held(&row, x->proposer.cluster_time(x->proposer.data));
}

bool exchange4_is_in_use(const struct exchanges *x, const struct exchange4 *e, struct ip4 address)
{
    struct instant at = { 0 };
    enum probed_state state = probed_of(x->probed, address, e->head.now, &at);
    bool is_found = state == PROBED_IN_USE || (state == PROBED_HELD && is_held(x, address));

    return is_found && instant_equal(at, exchange4_row_stamp(x, address));
}

bool exchange4_is_usurped(const struct exchanges *x, const struct exchange4 *e, struct ip4 address)
{
    struct instant at = { 0 };
    const enum probed_state state = probed_of(x->probed, address, e->head.now, &at);
    const bool is_found = state == PROBED_IN_USE ||
                          (state == PROBED_UNSURE && e->request.kind == REQUEST_INIT_REBOOT);

    return is_found && instant_equal(at, exchange4_row_stamp(x, address));
}

/* Returns whether the address is given only after a probe, also if that takes another attempt. */
static bool is_probe_required(const struct exchange4 *e)
{
    return e->grant.takes_over || e->grant.is_in_doubt;
}

/* Returns whether a probe has found the address unused, and its lease has not changed since. A
 * handover needs a probe by this very exchange, because the link may have been down during an
 * earlier one. So does an address in doubt. */
static bool is_known_clear(const struct exchanges *x, const struct exchange4 *e)
{
    struct ip4 address = e->grant.address;
    struct instant at = { 0 };
    const bool is_clear = probed_of(x->probed, address, e->head.now, &at) == PROBED_CLEAR &&
                          instant_equal(at, exchange4_row_stamp(x, address));
    const bool is_own = e->probed != NULL && ip4_equal(e->probed->probe.address, address);

    return is_clear && (is_own || !is_probe_required(e));
}

void exchange4_forget_clear(struct exchanges *x, const struct exchange4 *e)
{
    struct instant at = { 0 };

    if (probed_of(x->probed, e->grant.address, e->head.now, &at) == PROBED_CLEAR) {
        probed_note(x->probed, e->grant.address, PROBED_UNKNOWN, at, e->head.now);
    }
}

/* Returns how to probe the address; PROBE_NONE if it is known to be unused or needs no probe. */
static enum probe_kind probe_kind_for(const struct exchanges *x, const struct exchange4 *e)
{
    const struct subnet *subnet = scope_subnet_of(&e->scope, store_map(x->store), e->grant.address);

    return subnet == NULL || is_known_clear(x, e)
               ? PROBE_NONE
               : probe_kind_of(e->head.decision.verdict, &e->grant, subnet, &e->request);
}

/* Returns the exchange's probing slot, old or new;
 * NULL if none is free, or its probes are used up. */
static struct waiting *slot_of(struct exchanges *x, const struct exchange4 *e)
{
    struct waiting *w = e->probed;

    if (w != NULL) {
        return w->n_probes < (w->has_holders ? PROBES_AMONG_MANY : PROBES_OF_ONE_MAX) ? w : NULL;
    }
    w = exchange4_wait(x, x->probing, e);
    if (w != NULL) {
        w->n_probes = 0;
        w->holder = (struct hardware){ .n = 0 };
        w->has_holders = false;
    }
    return w;
}

/* Returns how long to wait for an answer. A node that counts as unreachable for clients waits half
 * as long: its OFFER must arrive first to be selected, which proves that it is reachable again. So
 * does a node that alone knows the client's former address. */
static unsigned wait_of(const struct exchange4 *e)
{
    for (unsigned i = 0; i < e->head.view.n; i++) {
        if (e->head.view.nodes[i].is_self &&
            (e->head.view.nodes[i].is_unreachable || e->knows_more)) {
            return PROBE_WAIT_MS / 2;
        }
    }
    return PROBE_WAIT_MS;
}

/* Returns the extra wait before a handover from a holder that has only just got its lease: it
 * answers probes only once it has received its ACK. */
static unsigned settling_ms(const struct exchanges *x, const struct exchange4 *e)
{
    struct lease row;

    if (!e->grant.takes_over || !lease_table_find(store_leases(x->store), e->grant.address, &row) ||
        row.state != LEASE_BOUND) {
        return 0;
    }

    const int64_t age = x->proposer.cluster_time(x->proposer.data).ms - row.renewed_at.ms;

    return age < EXCHANGE_TIMEOUT_MS ? (unsigned)(EXCHANGE_TIMEOUT_MS - age) : 0;
}

static struct ip relay_to_ping(const struct exchange4 *e)
{
    const struct ip4 relay = probe_relay_of(&e->grant, &e->request);

    return ip4_is_any(relay) ? IP_NONE : ip_of4(relay);
}

/* Starts a probe. Returns false if it cannot be sent. */
static bool start_probe(
    struct exchanges *x, struct exchange4 *e, struct waiting *w, enum probe_kind kind)
{
    const unsigned wait_ms = settling_ms(x, e) + wait_of(e);

    w->probed_stamp = exchange4_row_stamp(x, e->grant.address);
    exchange4_keep(w, e);
    w->n_probes++;
    w->probe = (struct probe){
        .address = e->grant.address,
        .control = relay_to_ping(e),
        .kind = kind,
        .wait_ms = wait_ms,
        .every_ms = e->grant.takes_over ? probe_interval_for_holder(wait_ms) : wait_ms / 2,
        .done = on_probed,
        .data = w,
    };
    w->is_pending = x->ops.probe(x->ops.data, &e->head.arrival, &w->probe);
    if (!w->is_pending && kind == PROBE_ARP && is_probe_required(e)) {
        w->probe.kind = PROBE_ICMP; /* the link has no ARP */
        w->is_pending = x->ops.probe(x->ops.data, &e->head.arrival, &w->probe);
    }
    e->waits = w->is_pending;
    return e->waits;
}

/* Gives up a handover because the holder cannot be probed, and picks another address. */
static void pass_over(struct exchanges *x, struct exchange4 *e)
{
    struct instant cluster_time = x->proposer.cluster_time(x->proposer.data);

    offers_remove(x->offers, e->head.key);
    probed_note(
        x->probed,
        e->grant.address,
        PROBED_HELD,
        exchange4_row_stamp(x, e->grant.address),
        e->head.now);
    exchange4_decide(x, e, cluster_time);
    exchange4_act(x, e, cluster_time);
}

/*
 * Returns whether to leave the search to the client's retransmission, after the probes for this
 * message are used up or one could not be sent. The address is given unprobed only if probes tell
 * nothing: one host answers them all, as with proxy ARP; none can be sent; or for half a minute
 * every ping is answered. After a recovery, the client also waits that long if none can be sent.
 */
static bool must_retry(const struct exchange4 *e, enum probe_kind kind)
{
    const struct waiting *w = e->probed;

    if (w != NULL && !w->has_holders && w->n_probes >= PROBES_OF_ONE_MAX) {
        return false;
    }
    if (e->head.turn.elapsed_ms < UNPROBED_AFTER_MS) {
        return e->grant.is_in_doubt || (w != NULL && w->has_holders);
    }
    return e->grant.is_in_doubt && w != NULL && kind == PROBE_ARP;
}

bool exchange4_probes_first(struct exchanges *x, struct exchange4 *e)
{
    enum probe_kind kind = probe_kind_for(x, e);
    struct waiting *w = NULL;

    if (kind == PROBE_NONE) {
        return false;
    }
    if (e->probed == NULL && exchange4_joins(x->probing, e)) {
        return true;
    }
    w = slot_of(x, e);
    if (w == NULL && e->probed == NULL) {
        exchange4_silence(e, REASON_OVERLOADED);
        return true;
    }
    if (w != NULL && start_probe(x, e, w, kind)) {
        x->counters.probes++;
        return true;
    }
    if (w != NULL && w != e->probed) {
        waiting_end(x->probing, w);
    }
    if (must_retry(e, kind)) {
        exchange4_silence(e, REASON_PROBING);
        return true;
    }
    x->counters.probes_impossible++;
    forget_answers(x, e);
    if (!e->grant.takes_over) {
        return false;
    }
    pass_over(x, e);
    return true;
}
