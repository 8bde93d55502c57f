#include "base/array.h"
#include "base/hash.h"
#include "server/dhcp/exchange/holds.h"
#include "server/dhcp/exchange/v6/parts.h"
#include "server/dhcp/policy/v6/classify6.h"
#include "storage/lease/circuit.h"
#include "storage/state/displaced.h"

/* Collects the input of the DHCPv6 policy, including this node's soft state, and calls it. */

/* ---- Facts about the client */

/* Returns whether another host has the client's reserved leases, and the plan gives it none. */
static bool is_displaced(const struct exchanges *x, const struct exchange6 *e)
{
    const struct requester6 *a = &e->requester;
    struct lease6_context context;

    if (a->reservation == nullptr) {
        return false;
    }
    context = store6_context(x->store, store_cluster_time(x->store));
    FOREACH(l, e->plan.at, e->plan.n) {
        if (planned6_is_given(l) &&
            network6_reservation_of(context.map, l->prefix) == a->reservation) {
            return false;
        }
    }
    return displaced_is6(&context, a->network, a->reservation, &a->client);
}

/* Returns the classes of the pools in which the client has leases, although @classes would not
 * admit it to them. A reserved address says nothing, because it needs no admission. */
static struct class_set classes_by_leases(
    const struct exchanges *x, const struct requester6 *a, const struct class_set *classes)
{
    const struct network6 *n = &a->network->ipv6;
    struct class_set all = { .bits = {} };
    uint64_t cursor = 0;
    struct lease6 row;

    while (lease6_table_next_of_duid(store6_leases(x->store), a->client.duid, &cursor, &row)) {
        const struct location6 at = network6_locate_in_pools(store_map(x->store), row.prefix);
        const struct class_set *wanted = at.pool != nullptr         ? &at.pool->classes
                                         : at.delegation != nullptr ? &at.delegation->classes
                                                                    : nullptr;

        if (wanted != nullptr && !classes_admit(wanted, classes) && at.network == a->network &&
            row.state == LEASE_BOUND &&
            network6_reservation_of(store_map(x->store), row.prefix) == nullptr &&
            rules6_is_of(&row, &a->client, row.iaid, a->network, store_level(x->store)) &&
            exchange_was_in_class(x, row.renewed_at, n->on_move)) {
            for (unsigned i = class_set_next(wanted, 0); i < CLASSES_MAX;
                 i = class_set_next(wanted, i + 1)) {
                class_set_add(&all, i);
            }
        }
    }
    return all;
}

/* Returns the client's global reservation if one in its network overrides it, else nullptr. */
static const struct reservation *overridden(const struct exchanges *x, const struct requester6 *a)
{
    return a->reservation == nullptr || a->reservation->is_global
               ? nullptr
               : rules6_reservation_of(store_map(x->store), nullptr, &a->client);
}

/* Returns the classes of the client. Later messages may omit what put its SOLICIT into a class, so
 * the classes of that SOLICIT, or else those of its leases' pools, count too. */
static struct class_set classes_of(const struct exchanges *x, const struct exchange6 *e)
{
    const struct settings *settings = network_map_settings(store_map(x->store));
    const struct requester6 *a = &e->requester;
    const enum request6_kind kind = e->request.kind;
    const struct opening *opening =
        kind == REQUEST6_REQUEST ? exchange_opening(x, &e->head) : nullptr;
    struct client6_facts facts = { .message = &e->message,
                                   .hardware = e->hardware,
                                   .network = a->network,
                                   .reservation = requester6_as_host(a),
                                   .global = overridden(x, a),
                                   .earlier = opening == nullptr ? nullptr : &opening->classes };
    const struct class_set classes = classify6_client(settings, &facts);

    if (kind == REQUEST6_SOLICIT) {
        (void)exchange_note_opening(x, &e->head, &classes);
    }
    if (opening != nullptr ||
        (kind != REQUEST6_REQUEST && kind != REQUEST6_RENEW && kind != REQUEST6_REBIND)) {
        return classes;
    }

    const struct class_set earlier = classes_by_leases(x, a, &classes);

    facts.earlier = &earlier;
    return class_set_is_empty(&earlier) ? classes : classify6_client(settings, &facts);
}

/* Sets the client's classes. With @as_displaced, it does not count as the host of its
 * reservation. */
static void set_classes(const struct exchanges *x, struct exchange6 *e, bool as_displaced)
{
    const struct settings *settings = network_map_settings(store_map(x->store));
    struct requester6 *a = &e->requester;

    a->is_displaced = as_displaced;
    if (settings->n_classes > 0) {
        a->classes = classes_of(x, e);
    }
}

void exchange6_classify(const struct exchanges *x, struct exchange6 *e)
{
    struct requester6 *a = &e->requester;

    if (e->is_classified || a->client.duid.n == 0) {
        return;
    }
    e->is_classified = true;
    a->reservation = rules6_reservation_of(store_map(x->store), a->network, &a->client);
    set_classes(x, e, is_displaced(x, e));
}

bool exchange6_knows(const struct exchanges *x, struct exchange6 *e, struct instant *ret_renewed)
{
    const struct lease6_context context = store6_context(x->store, store_cluster_time(x->store));

    exchange6_classify(x, e);
    return decide6_knows(&context, &e->requester, ret_renewed);
}

/* Returns the latest cluster time at which the client's last RELEASE or DECLINE could commit. */
static struct instant given_up_at(const struct exchanges *x, const struct exchange6 *e)
{
    const struct client_record *known = client_table_find(x->given_up, e->head.key);
    const struct client_record *unknown = client_table_find(x->given_up_unknown, e->head.key);
    struct instant last = { INT64_MIN };

    last = known == nullptr ? last : known->since_cluster;
    last = unknown == nullptr ? last : instant_max(last, unknown->since_cluster);
    return instant_add_ms(last, EXCHANGE_TIMEOUT_MS);
}

static bool is_by_switch(const struct exchanges *x, const struct exchange6 *e)
{
    return circuit_is_by_switch(&e->head.network->ipv6.limits, store_level(x->store));
}

struct lender exchange6_lender(const struct exchanges *x, const struct exchange6 *e)
{
    const struct client6 *c = &e->requester.client;
    const bool has_limit = e->head.network->ipv6.limits.leases_per_circuit > 0;
    const struct loan_tags tags = {
        .mac = tally_tag_of_hardware(c->hw_type, c->hw_address),
        .circuit = client6_circuit(c, has_limit && is_by_switch(x, e)),
    };
    struct lender lender = exchange_lender(x, &e->head, tags);

    if (c->hw_source >= HW_SOURCE_RELAY && store_has(x->store, FEATURE_CLONES6)) {
        lender.client = hash64(c->hw_address, lender.client); /* each clone has its own loans */
    }
    return lender;
}

/* ---- Leases that are unavailable to the client */

static uint64_t hash_of_lease(const struct prefix6 *p)
{
    return hash64(ip6_bytes(&p->address), p->length);
}

void exchange6_set_pending(
    struct exchanges6 *v6, const struct plan6 *plan, uint64_t client, bool is_pending)
{
    for (unsigned i = 0; i < plan->n; i++) {
        if (!plan->at[i].is_new) {
            continue;
        }

        uint64_t lease = hash_of_lease(&plan->at[i].prefix);
        struct pending6 *p = &v6->pending[lease & (PENDING6_MAX - 1)];

        if (is_pending) {
            *p = (struct pending6){ lease, client };
        } else if (p->lease == lease && p->client == client) {
            *p = (struct pending6){};
        }
    }
}

/* Returns whether @p is an address of a node or of the client's relay. */
static bool is_owned(const struct exchanges *x, const struct exchange6 *e, struct prefix6 p)
{
    return p.length == IP6_BITS &&
           (ip6_equal(p.address, e->requester.client.link_address) ||
            ip6_equal(p.address, e->head.network->ipv6.service_address) ||
            (x->ops.is_own6 != nullptr && x->ops.is_own6(x->ops.data, p.address)));
}

/*
 * Implements decide6_facts.is_kept. Also skips leases with a pending Bind6 for another client: in a
 * nearly full pool, many clients would pick the same one. And skips what the client has just
 * declined. A bound lease takes precedence.
 */
static bool is_kept(void *data, struct prefix6 p)
{
    const struct exchanges *x = data;
    const struct exchange6 *e = &x->v6->current;
    uint64_t lease = hash_of_lease(&p);
    const struct pending6 *pending = &x->v6->pending[lease & (PENDING6_MAX - 1)];
    const bool is_pending = pending->lease == lease && pending->client != e->client &&
                            network6_reservation_of(store_map(x->store), p) == nullptr;
    struct lease6 row;

    return (is_pending || is_owned(x, e, p) ||
            exchange_has_declined(x, &e->head, ip_of6(p.address))) &&
           !(lease6_table_find(store6_leases(x->store), p, &row) && row.state == LEASE_BOUND);
}

/* Implements decide6_facts.waits_for_node: returns whether @holder was replaced in its reservation,
 * but a missing node may still be serving it. */
static bool waits_for_node(void *data, const struct lease6 *holder)
{
    const struct exchanges *x = data;

    return exchanges_replaced_waits(x, &x->v6->current.head.view, &holder->period);
}

/* Returns whether @e is a RENEW for a lease that another IA now holds. That shows that the previous
 * holder is still running. */
static bool renews_lost_lease(const struct exchanges *x, const struct exchange6 *e)
{
    const struct request6 *q = &e->request;
    struct lease6 row;

    for (const struct request6_ia *ia = q->ias; q->kind == REQUEST6_RENEW && ia < q->ias + q->n_ias;
         ia++) {
        for (unsigned i = 0; i < ia->n_items; i++) {
            if (lease6_table_find(store6_leases(x->store), request6_items(q, ia)[i], &row) &&
                row.state == LEASE_BOUND &&
                !rules6_is_of(
                    &row, &e->requester.client, ia->iaid, e->head.network, store_level(x->store))) {
                return true;
            }
        }
    }
    return false;
}

/* ---- The decision */

/* Returns whether the storage quota (the room) has no new row for the client of @e. The last part
 * of it is kept for the hosts that IPv4 knows, and for the networks that the flood is not in. */
static bool lacks_room(const struct exchanges *x, const struct exchange6 *e)
{
    const bool registers = exchange6_registers(e);
    const enum room_access access =
        exchange_room(x, &e->head.view, registers ? ROOM_REGISTRATIONS : ROOM_LEASES6);
    const struct lease6_table *rows =
        registers ? store6_registered(x->store) : store6_leases(x->store);

    if (access != ROOM_FOR_PREFERRED) {
        return access == ROOM_FOR_NOBODY;
    }
    return !new_clients_known4(x->store, &e->hardware) &&
           exchange_is_flooded(
               rules6_count_held(rows, &e->head.network->ipv6, store_level(x->store)),
               lease6_table_count(rows));
}

/*
 * Decides with the client as the host of its reservation, and again without the reservation if
 * another host keeps the reserved leases. The client may be about to take those over, so only the
 * decision shows which of the two is the reserved host. A client that the classes of its
 * reservation block stays blocked.
 */
static void decide_as_host_first(
    const struct exchanges *x, struct exchange6 *e, const struct decide6_facts *facts)
{
    if (e->requester.is_displaced) {
        set_classes(x, e, false);
    }
    decide6_request(facts, &e->head.decision, &e->plan);
    if (e->head.decision.reason != REASON_BLOCKED && is_displaced(x, e)) {
        set_classes(x, e, true);
        decide6_request(facts, &e->head.decision, &e->plan);
    }
}

void exchange6_decide(struct exchanges *x, struct exchange6 *e, struct instant cluster_time)
{
    const struct serving_view *view = &e->head.view;
    enum request6_kind kind = e->request.kind;
    bool may_bind = kind != REQUEST6_SOLICIT || e->request.wants_rapid_commit;
    struct decide6_facts facts = {
        .requester = &e->requester,
        .context = store6_context(x->store, cluster_time),
        .is_alone = e->head.turn.is_alone,
        .headroom = exchange_headroom(&e->head),
        .is_losing_quorum = view->is_losing_quorum,
        .lender = exchange6_lender(x, e),
        .given_up_at = may_bind ? given_up_at(x, e) : cluster_time,
        .bound_at = may_bind ? exchange6_transaction(x, e)->bound_at : INSTANT_NEVER,
        .lacks_room = lacks_room(x, e),
        .holder_state = exchange6_holder_state,
        .waits_for_node = waits_for_node,
        .is_kept = is_kept,
    };
    struct register6_command registration;
    struct client_name6 name;

    if ((facts.is_alone || facts.is_losing_quorum) && x->ops.reported_prefixes != nullptr) {
        facts.reported = x->ops.reported_prefixes(x->ops.data);
    }
    facts.claims_since = e->head.view.claims_since;
    exchange6_add_probe_facts(x, &facts);
    exchange6_classify(x, e);
    if (exchange6_registers(e)) {
        registration =
            exchange6_registration(x, e, exchange6_after_lease(x, e, exchange6_date(x, e)), &name);
        facts.registration = &registration;
    }
    if (renews_lost_lease(x, e)) {
        (void)client_table_touch(x->v6->lost, e->head.key, e->head.now);
    }
    facts.has_lost_lease = client_table_count(x->v6->lost) > 0 &&
                           client_table_find(x->v6->lost, e->head.key) != nullptr;
    decide_as_host_first(x, e, &facts);
    if (e->head.decision.verdict == VERDICT_PROPOSE_BIND) {
        exchange6_check_duplicate(x, e, cluster_time);
    }
}

/* ---- Rate limits for unknown clients */

/* Returns whether @n is low on leases, measured against `max-leases`: in IPv6 memory runs out,
 * rather than addresses. */
static bool is_low(const struct exchanges *x, const struct network6 *n)
{
    const struct lease6_table *leases = store6_leases(x->store);
    struct pool_use use = { .size = n->max_leases, .used = lease6_table_count(leases) };

    if (!pool_use_is_low(use, n->limits.low_percent, false)) {
        return false; /* not low even if the leases of all networks count */
    }
    use.used = rules6_count_held(leases, n, store_level(x->store));
    return pool_use_is_low(use, n->limits.low_percent, false);
}

static struct admission_rates rates_of(const struct exchanges *x, const struct exchange6 *e)
{
    const struct network6 *n = &e->head.network->ipv6;

    return admission_rates_of(&n->limits, n->limits.new_clients_when_low > 0 && is_low(x, n));
}

bool exchange6_admits(struct exchanges *x, const struct exchange6 *e, struct instant cluster_time)
{
    const struct admission_rates rates = rates_of(x, e);
    struct unknown_client client = {
        .relay = e->head.ingress.is_relayed ? (uint32_t)e->head.ingress.source | 1 : 0,
        .circuit = e->requester.client.interface_id,
        .hardware = &e->hardware,
    };

    if (!admission_is_limited(&rates) || exchange_was_admitted(x, &e->head)) {
        return true;
    }
    if (is_by_switch(x, e)) {
        client.switch_id = client6_switch(&e->requester.client);
    }
    return exchange_admit(x, &e->head, &client, &rates, cluster_time);
}

void exchange6_count_for_peer(struct exchanges *x, struct exchange6 *e, struct instant cluster_time)
{
    enum reason reason = e->head.turn.reason;
    struct admission_rates rates;
    struct instant renewed;

    if (e->request.kind != REQUEST6_SOLICIT || e->head.deferred_since.ms >= 0 ||
        (reason != REASON_NOT_MY_TURN && reason != REASON_BELOW_THRESHOLD)) {
        return;
    }
    rates = rates_of(x, e);
    if (admission_is_limited(&rates) && !exchange6_knows(x, e, &renewed)) {
        (void)exchange6_admits(x, e, cluster_time);
    }
}
