#include "proto/dhcp/option.h"
#include "proto/option/text.h"
#include "server/dhcp/exchange/v4/parts.h"

/* Proposes Bind, Release and Decline commands to the Raft log, and handles their results. */

static struct bytes at_most(struct bytes b, size_t max)
{
    return (struct bytes){ b.at, b.n < max ? b.n : max };
}

/* Stores the reservation's host name as the lease's name, and the client's own name beside it. */
static void add_given_name(
    const struct exchanges *x, const struct exchange4 *e, struct bind_command *bind)
{
    const struct network_map *map = store_map(x->store);
    const struct subnet *subnet = scope_subnet_of(&e->scope, map, bind->address);
    const struct reservation *r = nullptr;

    if (subnet != nullptr && store_has(x->store, FEATURE_GIVEN_NAMES) &&
        decide_has_reservation(map, &e->request)) {
        r = decide_reservation(map, subnet, &e->request);
    }
    if (r != nullptr && r->hostname.n > 0 && !bytes_equal(r->hostname, bind->hostname)) {
        bind->client_hostname =
            bind->client_hostname.n > 0 ? bind->client_hostname : bind->hostname;
        bind->hostname = r->hostname;
    }
}

static struct bind_command bind_of(
    const struct exchanges *x,
    const struct exchange4 *e,
    struct instant received,
    struct instant probed_stamp,
    const char *hostname)
{
    const struct hardware *hardware = &e->message.header.hardware;
    struct bytes agent_info = exchange4_agent_info(x, &e->request);

    return (struct bind_command){
        .address = e->grant.address,
        .client_key = e->request.client,
        .hw_type = hardware->type,
        .hw_address = hardware_address(hardware),
        .lease = e->grant.lease,
        .hold = e->grant.hold,
        .server_id = e->server_id,
        .relay = e->request.relay,
        .hostname = bytes_of_text(hostname),
        .agent_info = agent_info.n <= AGENT_INFO_MAX ? agent_info : (struct bytes){ nullptr, 0 },
        .vendor_class = at_most(e->request.vendor_class, CLASS_TEXT_MAX),
        .user_class = at_most(e->request.user_class, CLASS_TEXT_MAX),
        .waited_s =
            store_has(x->store, FEATURE_WAITED) ? (uint32_t)(e->head.turn.elapsed_ms / 1000) : 0,
        .probed_at = probed_stamp,
        .is_without_request =
            e->request.kind == REQUEST_DISCOVER || e->request.kind == REQUEST_BOOTP,
        .received_at = received,
    };
}

/* What a Bind points into. */
struct bind_texts {
    char hostname[TEXT_HOST_NAME_MAX];
    uint8_t original[LATIN_NAME_MAX];
    uint8_t label[NAME_LABEL_MAX];
};

/* Builds in @c the Bind for the grant of @e. It points into @texts. */
static void make_bind(
    const struct exchanges *x,
    const struct exchange4 *e,
    struct instant received,
    struct bind_texts *texts,
    struct command *c)
{
    struct client_name sent;

    exchange4_read_sent_name(x, e, &sent);
    c->kind = COMMAND_BIND;
    c->bind = bind_of(
        x,
        e,
        received,
        exchange4_handover_stamp(x, e),
        client_name_sanitised(&sent, texts->hostname));
    /* A unicast renewal may reach the log before its loan is recorded. It takes the relay and
     * option 82 from the loan, or the row would keep the port of the stored lease. */
    if (c->bind.agent_info.n == 0 && e->lent.agent_info.n > 0) {
        c->bind.relay = e->lent.relay;
        c->bind.agent_info = e->lent.agent_info;
    }
    if (store_has(x->store, FEATURE_ORIGINAL_NAMES)) {
        c->bind.client_hostname = client_name_original(&sent, texts->original);
    }
    add_given_name(x, e, &c->bind);
    exchange4_name_to_bind(x, e, texts->label, &c->bind);
    c->bind.settings_version = network_map_version(store_map(x->store));
    c->bind.source = e->grant.is_adopted ? BIND_ADOPTED : BIND_ASKED;
}

static struct release_command release_of(
    const struct exchanges *x, const struct exchange4 *e, struct instant received)
{
    const struct hardware *hardware = &e->message.header.hardware;
    bool knows_macs = exchange_knows_macs(x);

    return (struct release_command){
        .address = e->grant.address,
        .client_key = e->request.client,
        .server_id = e->request.server_id,
        .received_at = received,
        .hw_type = knows_macs ? hardware->type : 0,
        .hw_address = knows_macs ? hardware_address(hardware) : bytes_of(nullptr, 0),
    };
}

static struct decline_command decline_of(
    const struct exchanges *x, const struct exchange4 *e, struct instant received)
{
    const struct hardware *hardware = &e->message.header.hardware;
    /* Name a server if there is no lease, or the row would look like that of a probe that found the
     * client. */
    const bool needs_server = !e->head.decision.is_known && ip4_is_any(e->request.server_id);

    return (struct decline_command){
        .address = e->grant.address,
        .client_key = e->request.client,
        .server_id = needs_server ? e->server_id : e->request.server_id,
        .received_at = received,
        .offered = ip4_equal(offers_of(x->offers, e->head.key, e->head.now), e->grant.address),
        .hw_type = hardware->type,
        .hw_address = hardware_address(hardware),
    };
}

static struct seconds shorter(struct seconds a, struct seconds b)
{
    return a.value < b.value ? a : b;
}

/*
 * Returns the lease time for the ACK: what was committed, counted from the log entry as the client
 * counts it from its request (RFC 2131 4.4.1). It never exceeds the rest of the hold (the time for
 * which the address is withheld from other clients), nor the time that is @due under the current
 * settings.
 */
static struct seconds promise_of(
    const struct result *result, struct instant now, struct seconds due)
{
    struct seconds promise = instant_seconds_until(result->expires_at, result->at);
    struct seconds hold = instant_seconds_until(result->held_until, now);

    return shorter(due, shorter(promise, hold));
}

/* The client now has a lease, so its offer and its waiting time are cleared. */
void exchange4_acknowledge(struct exchanges *x, struct exchange4 *e, struct seconds lease)
{
    enum message_type type = e->request.kind == REQUEST_BOOTP ? MESSAGE_BOOTP : MESSAGE_ACK;

    if (exchange4_is_offer_over(x, e->grant.address)) {
        offers_remove(x->offers, e->head.key);
    } else {
        offers_take_up(x->offers, e->head.key, e->grant.address);
    }
    observed_remove(x->observed, e->head.key);
    if (lease.value > 0) {
        exchange4_reply(x, e, type, lease);
    } else {
        exchange4_silence(e, REASON_NO_RESULT);
    }
}

void exchange4_lend(struct exchanges *x, struct exchange4 *e)
{
    struct lender lender = exchange4_lender(x, e);
    struct bind_command first;
    struct bind_texts texts;
    struct command c = {};
    struct lease row;

    lender.has_selected = e->request.kind == REQUEST_SELECTING;
    make_bind(x, e, store_cluster_time(x->store), &texts, &c);
    /* A renewal bypasses the relay, and may omit options that the client has sent before. */
    if (e->request.kind == REQUEST_RENEWING &&
        exchange_find_loan4(x, e->grant.address, e->request.client, &first)) {
        first.lease = c.bind.lease;
        first.hold = c.bind.hold;
        first.server_id = c.bind.server_id;
        c.bind = first;
        lender.tags.circuit = exchange4_circuit(x, e, first.relay, first.agent_info);
    } else if (
        e->request.kind == REQUEST_RENEWING && c.bind.agent_info.n == 0 &&
        exchange4_find_lease(x, &e->request, &row)) {
        /* Copy the relay data, because a majority may let the row expire meanwhile, and then
         * carries nothing over from it. */
        c.bind.relay = row.relay;
        c.bind.agent_info = row.agent_info;
    }

    const enum reason failure = exchange_lend(x, &e->head, &lender, &c);

    if (failure != REASON_NONE) {
        exchange4_silence(e, failure);
        return;
    }
    if (!e->head.decision.is_known && e->head.decision.reason == REASON_LENT) {
        exchange4_report_client(x, e);
    }
    exchange4_acknowledge(x, e, e->grant.lease);
}

/* Sends the ACK for a committed Bind, and updates the soft state about the client. */
static void on_bound(struct exchanges *x, struct exchange4 *e, const struct result *result)
{
    struct instant cluster_time = x->proposer.cluster_time(x->proposer.data);
    struct instant now = instant_max(cluster_time, result->at);

    e->result = result;
    exchange4_note_relay(x, e->request.relay, e->request.agent_info, e->head.now);
    if (!e->grant.was_clients) {
        exchange4_report_client(x, e);
    }
    client_table_remove(x->given_up, e->head.key);
    client_table_remove(x->given_up_unknown, e->head.key);
    exchange4_acknowledge(x, e, promise_of(result, now, e->grant.lease));
}

/* Handles a command that has succeeded. */
static void finish(struct exchanges *x, struct exchange4 *e, const struct result *result)
{
    if (e->head.decision.verdict == VERDICT_PROPOSE_BIND) {
        on_bound(x, e, result);
    } else if (e->head.decision.verdict == VERDICT_PROPOSE_DECLINE) {
        offers_remove(x->offers, e->head.key);
    }
}

/* Sends no reply and frees the offer: the client has another address, or may not have one. */
static void pass_over(struct exchanges *x, struct exchange4 *e, enum reason reason)
{
    exchange4_silence(e, reason);
    offers_remove(x->offers, e->head.key);
}

/* The log has refused the binding. Sends a NAK, unless the message was a DISCOVER or BOOTP. */
static void refuse(struct exchanges *x, struct exchange4 *e, enum reason reason)
{
    bool can_nak = e->head.decision.verdict == VERDICT_PROPOSE_BIND &&
                   e->request.kind != REQUEST_BOOTP && e->request.kind != REQUEST_DISCOVER;

    pass_over(x, e, reason);
    if (can_nak) {
        e->head.decision.verdict = VERDICT_NAK;
        exchange4_reply(x, e, MESSAGE_NAK, (struct seconds){});
    }
}

/* Turns the outcome of a command into an ACK, a NAK or no reply. */
static void conclude(struct exchanges *x, struct exchange4 *e, const struct result *result)
{
    switch (result->outcome) {
    case OUTCOME_DONE:
        finish(x, e, result);
        break;
    case OUTCOME_UNAVAILABLE:
        refuse(x, e, REASON_NOT_IN_POOL);
        break;
    case OUTCOME_RESERVED:
        refuse(x, e, REASON_RESERVED_FOR_OTHER);
        break;
    case OUTCOME_TAKEN:
        refuse(x, e, REASON_LEASED_TO_OTHER);
        break;
    case OUTCOME_DECLINED:
        refuse(x, e, REASON_IN_QUARANTINE);
        break;
    case OUTCOME_BLOCKED:
        pass_over(x, e, REASON_BLOCKED);
        break;
    case OUTCOME_UNKNOWN:
        exchange4_silence(e, REASON_UNKNOWN_LEASE);
        break;
    case OUTCOME_STALE:
    case OUTCOME_REPEATED:
        pass_over(x, e, REASON_STALE);
        break;
    case OUTCOME_LIMITED:
        pass_over(x, e, REASON_LIMITED);
        break;
    case OUTCOME_OVERLOADED:
        exchange4_silence(e, REASON_OVERLOADED);
        break;
    case OUTCOME_INVALID:
    case OUTCOME_CONFLICT:
    case OUTCOME_UNSUPPORTED:
    case OUTCOME_UNAUTHORIZED:
    case OUTCOME_TIMEOUT: /* it may still commit; the client retransmits (RFC.md rule 70) */
        exchange4_silence(e, REASON_NO_RESULT);
        break;
    }
}

/* Returns whether this node knows that the client has lost or given up the lease of @result. */
static bool has_ended(
    const struct exchanges *x,
    const struct exchange4 *e,
    const struct waiting *w,
    const struct result *result)
{
    const struct client_record *known = client_table_find(x->given_up, e->head.key);
    const struct client_record *unknown = client_table_find(x->given_up_unknown, e->head.key);
    const struct lease_client client = exchange4_client(x, &e->request);
    struct lease row;

    if ((known != nullptr && !instant_before(known->touched, w->began)) ||
        (unknown != nullptr && !instant_before(unknown->touched, w->began))) {
        return true;
    }
    return store_applied_index(x->store) >= result->index &&
           !(lease_table_find(store_leases(x->store), w->grant.address, &row) &&
             row.state == LEASE_BOUND && lease_is_of(&row, &client));
}

/*
 * Returns whether @result answers the message in @w, which may have come after the Bind. An entry
 * that is older than the message may be outdated: the client may have released the lease since, or
 * have got from a peer what was refused here. But within one transaction it releases nothing, and
 * would accept the ACK to its first message just the same.
 */
static bool is_answer(
    const struct exchanges *x,
    const struct exchange4 *e,
    const struct waiting *w,
    const struct result *result)
{
    if (w->wants_other) {
        return false;
    }
    if (result->index == 0 || !instant_before(result->at, w->joined_at)) {
        return true;
    }
    return result->outcome == OUTCOME_DONE && w->transaction == e->message.header.xid &&
           !has_ended(x, e, w, result);
}

/* Returns whether the result is too late to use, as after a pause of this node: the client has
 * moved on. */
static bool is_late(const struct waiting *w, struct instant now)
{
    return w->decision.verdict == VERDICT_PROPOSE_BIND &&
           now.ms - w->began.ms > EXCHANGE_TIMEOUT_MS;
}

/* Returns whether the Bind of @w has timed out because quorum was lost or the log is slow, and its
 * client still waits for an answer that this node can give alone. */
static bool is_left_alone(struct exchanges *x, const struct waiting *w, const struct result *result)
{
    struct exchange_head *h = &x->current->head;

    if (result->outcome != OUTCOME_TIMEOUT || w->decision.verdict != VERDICT_PROPOSE_BIND ||
        h->now.ms - w->began.ms > EXCHANGE_TIMEOUT_MS + ORDER_ALONE_MS) {
        return false;
    }
    exchange_serving(x, &h->arrival, &h->ingress, &h->view);
    return exchange_retries_as_loan(h) ||
           (!h->view.has_majority && order_serves_alone(h->network, &h->view));
}

/* Returns whether the Bind was refused only for lack of a probe: the reserved address was free at
 * the decision, and the leader has since restored its standing hold for the host's former client
 * identifier. */
static bool has_met_standing_hold(
    const struct exchanges *x, const struct exchange4 *e, const struct result *result)
{
    struct lease row;

    return result->outcome == OUTCOME_TAKEN && e->grant.was_clients && !e->grant.has_new_id &&
           network_map_reservation_of_address(store_map(x->store), e->grant.address) != nullptr &&
           lease_table_find(store_leases(x->store), e->grant.address, &row) &&
           lease_period_has_ended(&row.period) && !bytes_equal(row.client_key, e->request.client);
}

/* Returns whether the Bind may have been refused because the leader has just made its address a
 * spare one, which can be recalled. */
static bool may_have_met_spare(
    struct exchanges *x, struct exchange4 *e, const struct result *result)
{
    struct lease row;

    if (result->outcome != OUTCOME_TAKEN || e->grant.is_adopted || e->grant.takes_over) {
        return false;
    }
    exchange_serving(x, &e->head.arrival, &e->head.ingress, &e->head.view);
    return exchange_may_recall(x, &e->head) &&
           (!lease_table_find(store_leases(x->store), e->grant.address, &row) ||
            lease_period_has_ended(&row.period));
}

/* Gives the log's result to the message in @w, or decides anew if it is no answer to that one. */
static void deliver(struct exchanges *x, struct waiting *w, const struct result *result)
{
    struct exchange4 *e = x->current;

    e->head.has_waited = true;
    e->grant = w->grant;
    if (is_left_alone(x, w, result)) {
        exchange4_resume(x, w);
        if (e->waits) {
            exchange_count_timeout(x, e->head.now);
        }
        return;
    }
    if (is_late(w, e->head.now)) {
        exchange4_silence(e, REASON_NO_RESULT);
        return;
    }
    if (exchange4_peer_may_have_answered(x, e)) {
        exchange4_silence(e, REASON_SERVED_MEANWHILE);
        return;
    }
    if (!is_answer(x, e, w, result)) {
        exchange4_resume(x, w);
        return;
    }
    e->head.decision = w->decision;
    e->server_id = w->server_id;
    e->n_offers = w->n_offers;
    if (has_met_standing_hold(x, e, result) || may_have_met_spare(x, e, result)) {
        e->head.turn.elapsed_ms = w->elapsed_ms;
        exchange4_confirm(x, e); /* a follower may not have applied that hold yet */
        return;
    }
    exchange4_classify(x, e);
    conclude(x, e, result);
    w->grant.was_clients = true; /* so that the copies do not report the lease as new again */
    w->decision.reason = REASON_REPEATED;
}

/* Resumes each copy of the message. Parses each again, as the settings may have changed. */
static void on_result(struct proposal *p, const struct result *result)
{
    struct waiting *w = p->data;
    struct exchanges *x = w->all;

    do {
        if (exchange4_reload(x, w)) {
            deliver(x, w, result);
        }
    } while (exchange4_end_wait(x, x->waiting, w));
}

/* Proposes @c. On any failure no reply is sent, and the client retransmits. */
static void propose(struct exchanges *x, struct exchange4 *e, const struct command *c)
{
    struct waiting *w = exchange4_wait(x, x->waiting, e);

    exchange4_silence(e, REASON_OVERLOADED);
    if (w == nullptr) {
        return;
    }
    w->proposal = (struct proposal){ .done = on_result, .data = w };
    w->bound_by = e->server_id;
    w->n_offers = offers_in_a_row(x->offers, e->head.key, e->head.now);
    w->is_pending = true;

    const enum reason failure = exchange_propose_within_room(x, &e->head, w, c);

    e->waits = failure == REASON_NONE;
    if (!e->waits) {
        exchange4_silence(e, failure);
        waiting_end(x->waiting, w);
    }
}

/* Lets @e wait for the result of the pending Bind of @first, and notes whether that Bind suits
 * it. */
static void join(
    struct exchanges *x, struct exchange4 *e, struct waiting *first, struct instant cluster_time)
{
    struct waiting *w = exchange4_join(x->waiting, first, e, REASON_WAITING);

    if (w != nullptr) {
        w->joined_at = exchange_received_at(&e->head, cluster_time);
        w->wants_other = !ip4_equal(first->grant.address, e->grant.address) ||
                         !ip4_equal(first->bound_by, e->server_id);
    }
}

bool exchange4_joins_bind(struct exchanges *x, struct exchange4 *e, struct instant cluster_time)
{
    const enum verdict verdict = e->head.decision.verdict;
    struct waiting *first = nullptr;

    e->head.decision.verdict = VERDICT_PROPOSE_BIND;
    first = exchange4_pending(x->waiting, e);
    if (first == nullptr || first->transaction != e->message.header.xid ||
        !ip4_equal(first->grant.address, e->grant.address)) {
        e->head.decision.verdict = verdict;
        return false;
    }
    join(x, e, first, cluster_time);
    return true;
}

void exchange4_propose(struct exchanges *x, struct exchange4 *e, struct instant cluster_time)
{
    struct bind_texts texts;
    struct instant received = exchange_received_at(&e->head, cluster_time);
    bool is_bind = e->head.decision.verdict == VERDICT_PROPOSE_BIND;
    struct waiting *first = exchange4_pending(x->waiting, e);
    struct command c = {};

    if (first != nullptr && is_bind) { /* a client has at most one pending command of each kind */
        join(x, e, first, cluster_time);
        return;
    }
    if (first != nullptr) {
        exchange4_silence(e, REASON_WAITING);
        return;
    }
    if (is_bind && !exchange4_admits(x, e, cluster_time)) {
        exchange4_silence(e, REASON_LIMITED);
        return;
    }
    /* Before FEATURE_STEADY_TIME, a leader's time may jump forward, and the hold of a Bind counts
     * from the uncapped estimate. */
    if (!is_bind || store_has(x->store, FEATURE_STEADY_TIME) || e->head.view.knows_holds) {
        received = exchange_before_unapplied(x, received);
    }
    if (is_bind) {
        make_bind(x, e, received, &texts, &c);
    } else if (e->head.decision.verdict == VERDICT_PROPOSE_RELEASE) {
        c.kind = COMMAND_RELEASE;
        c.release = release_of(x, e, received);
    } else {
        c.kind = COMMAND_DECLINE;
        c.decline = decline_of(x, e, received);
    }
    propose(x, e, &c);
}
