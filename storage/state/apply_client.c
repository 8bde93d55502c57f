#include "base/check.h"
#include "storage/lease/hand_over.h"
#include "storage/lease/hold.h"
#include "storage/lease/limit.h"
#include "storage/lease/others.h"
#include "storage/lease/transition.h"
#include "storage/settings/address_lists.h"
#include "storage/state/apply.h"
#include "storage/state/apply_event.h"
#include "storage/state/hold_row.h"
#include "storage/state/naming.h"

/*
 * Applies the commands for IPv4 leases: Bind, Release, Decline, Quarantine and Expire.
 *
 * Anyone can answer an ARP probe from any MAC address. That is why a Quarantine ends no lease, and
 * why neither one host nor many can quarantine a whole pool.
 *
 * A client's classes depend on its message, which apply does not see. So a Bind carries the version
 * of the settings by which the origin has classified the client.
 *
 * An old DECLINE is ignored like an old RELEASE. If it were obeyed, the client would keep using the
 * address, and another would get it after the quarantine. Ignoring a DECLINE costs one more round,
 * in which the client gets the address, finds the conflict and declines again.
 */

/* How long a client's message may cross the reply to an earlier one in flight. */
constexpr int CROSSING_MS = 60000;

/* Returns the facts that the settings give for an address. *@ret_network is nullptr if it is in
 * none. */
static struct transition_facts facts_of(
    const struct apply_context *a, struct ip4 address, const struct network **ret_network)
{
    const struct network *network = nullptr;
    const struct subnet *subnet = network_map_subnet_of(a->s->map, address, &network);
    struct transition_facts facts = {
        .now = a->now,
        .level = a->level,
        .node = a->c->origin,
        .probation = { PROBATION_DEFAULT_S },
        .settings_version = network_map_version(a->s->map),
    };

    if (subnet != nullptr) {
        facts.subnet_id = subnet->prefix.network.value;
        const struct pool *pool = subnet_pool_of(subnet, address);

        facts.in_pool = pool != nullptr;
        facts.for_classes = pool != nullptr && !class_set_is_empty(&pool->classes);
        facts.may_stay = network->on_move == ON_MOVE_KEEP;
        facts.probation = network->probation;
        facts.marks = network->without_quorum == WITHOUT_QUORUM_SERVE;
    }
    if (ret_network != nullptr) {
        *ret_network = network;
    }
    return facts;
}

static struct lease_client client_of(const struct apply_context *a, const struct bind_command *b)
{
    return lease_client_of(b->client_key, b->hw_type, b->hw_address, a->level);
}

/* Records whether the address is reserved for this client or for another. */
static void add_reservation(
    const struct apply_context *a,
    const struct bind_command *b,
    const struct lease *old,
    struct transition_facts *facts)
{
    const struct network_map *map = a->s->map;
    const struct subnet *subnet = network_map_subnet_of(map, b->address, nullptr);
    const struct reservation *of_address = network_map_reservation_of_address(map, b->address);

    if (subnet == nullptr || of_address == nullptr) {
        return;
    }

    const struct lease_client requester = client_of(a, b);
    struct bytes agent_info = lease_agent_info(old, &requester, b->relay, b->agent_info);
    struct client_identity client =
        client_identity_of(b->client_key, b->hw_type, b->hw_address, agent_info, a->level);
    const struct reservation *of_client = network_map_reservation_of_client(map, subnet, &client);

    facts->reserved_for_client = of_client == of_address;
    facts->reserved_for_other = of_client != of_address;
}

static const struct lease *find(
    const struct apply_context *a, struct ip4 address, struct lease *buf)
{
    return lease_table_find(a->s->leases, address, buf) ? buf : nullptr;
}

/* Returns an iterator over the other leases that the client of @b has in @network. */
static struct others others_of(
    const struct apply_context *a, const struct bind_command *b, const struct network *network)
{
    return (struct others){ .map = a->s->map,
                            .leases = a->s->leases,
                            .network = network,
                            .client = client_of(a, b),
                            .address = b->address,
                            .is_ordered = a->level >= LEVEL_OF_ONE_ORDER };
}

/* Returns whether the Bind @b records a loan that replaces the client's lease @other. A reserved
 * one stays, and its host moves to it at the next renewal. */
static bool is_replaced_by_loan(
    const struct apply_context *a, const struct bind_command *b, const struct lease *other)
{
    return apply_yields_to_loan(a, &other->period, b->received_at, b->lent_at) &&
           network_map_reservation_of_address(a->s->map, other->address) == nullptr;
}

/*
 * Returns true if the client got another lease in the network after this request arrived. This
 * happens when a paused node reads an old request. Applying it would end the lease in use.
 *
 * A message that requests no address, such as a DISCOVER with rapid commit, may have crossed
 * another node's reply. So in that case, a lease granted shortly before it is kept too.
 *
 * The client may not have taken a lease that was given without quorum, so that ends no promise. It
 * can take the place of an earlier lease, whose promise then goes on as a former hold.
 */
static bool is_overtaken(
    const struct apply_context *a, const struct bind_command *b, const struct network *network)
{
    struct instant since = instant_add_ms(b->received_at, b->is_without_request ? -CROSSING_MS : 0);
    struct others others = others_of(a, b, network);
    bool is_newer = false;
    bool checks_more = b->received_at.ms != 0;
    struct lease other;

    while (checks_more && !is_newer && others_next(&others, &other)) {
        const bool may_end =
            b->source != BIND_GIVEN ||
            (lease_period_is_marked(&other.period) && hold_promise_is_over(&other.period, a->now));

        is_newer = lease_is_held(&other, a->now) &&
                   (!may_end || !instant_before(other.renewed_at, since)) &&
                   !is_replaced_by_loan(a, b, &other);
        checks_more = others.is_ordered;
    }
    return is_newer;
}

/* Writes @row, which ends the lease @old after a RELEASE, a DECLINE or a move. A marked hold is
 * closed, and not freed. @old may be nullptr. */
static int put_ended(const struct apply_context *a, const struct lease *old, struct lease *row)
{
    const enum binding_end end = lease_binding_end(old, row, a->level);

    if (old != nullptr) {
        hold_close(&old->period, &row->period, a->now);
    }
    if (old != nullptr && end == BINDING_RELEASED) {
        hold_keep_open(&old->period, &row->period, a->now);
    }
    return apply_lease_as(a, old, row, end);
}

/* Ends the client's other leases in the network (invariant 2 of docs/internals/PROTOCOL.md). */
static int move_others(
    const struct apply_context *a, const struct bind_command *b, const struct network *network)
{
    struct others others = others_of(a, b, network);
    struct lease other;
    struct lease moved;

    while (others_next(&others, &other)) {
        struct transition_facts facts = facts_of(a, other.address, nullptr);

        ensure(transition_move(&other, &facts, &moved) == OUTCOME_DONE);

        int r = put_ended(a, &other, &moved);

        if (r == 0 && is_replaced_by_loan(a, b, &other)) {
            r = apply_yielded(
                a, ip_prefix_of_host4(other.address), hold_promise_end(&other.period));
        }
        if (r != 0) {
            return r;
        }
    }
    return 0;
}

/*
 * Revokes the client's leases in subnets that have left the settings, as after a renumbering. No
 * row says in which network such a lease was, and a client in two networks may still use it. So it
 * keeps its hold, in case the subnet comes back.
 */
static int revoke_outside(const struct apply_context *a, const struct bind_command *b)
{
    struct others others = others_of(a, b, nullptr);
    struct lease other, revoked;
    int r = 0;

    others.is_outside = true;
    while (r == 0 && others_next(&others, &other)) {
        const struct transition_facts facts = facts_of(a, other.address, nullptr);
        const struct revoke_lease_command c = { .address = other.address,
                                                .client_key = other.client_key,
                                                .how = REVOCATION_AFTER_HOLD };

        if (transition_revoke(&other, &c, &facts, &revoked) == OUTCOME_DONE) {
            r = apply_lease(a, &other, &revoked);
        }
    }
    return r;
}

/* Ends the client's other leases in @network. If its lease is new, as @started_at shows, also
 * revokes those in subnets that have left the settings. A renewal is no sign that the client has
 * left another network. */
static int end_left_leases(
    const struct apply_context *a, const struct network *network, struct instant started_at)
{
    const int r = move_others(a, &a->c->bind, network);

    if (r != 0 || a->level < LEVEL_OF_RENUMBERED || !instant_equal(started_at, a->now)) {
        return r;
    }
    return revoke_outside(a, &a->c->bind);
}

/* Sets @result to DONE, with the expiry and the hold of @l. */
static void report_lease(const struct lease *l, struct result *result)
{
    result->outcome = OUTCOME_DONE;
    result->expires_at = l->expires_at;
    result->held_until = l->held_until;
}

/* Returns whether the lease that @b asks for would exceed a lease limit of @network. */
static bool is_over_limit(
    const struct apply_context *a, const struct bind_command *b, const struct network *network)
{
    const struct lease wanted = {
        .address = b->address,
        .client_key = b->client_key,
        .hw_type = b->hw_type,
        .hw_address = b->hw_address,
        .relay = b->relay,
        .agent_info = b->agent_info,
    };

    return network != nullptr &&
           limit_is_reached(a->s->map, a->s->leases, network, &wanted, a->level);
}

/*
 * Returns whether the client of @b takes over the address of @old before its hold ends. A probe
 * must have found the address unused, and either its holder is the same host under another MAC
 * address or in an earlier boot stage, or the address is in quarantine. The host that is the reason
 * for a quarantine needs no probe.
 */
static bool is_handed_over(
    const struct apply_context *a,
    const struct bind_command *b,
    const struct lease *old,
    const struct transition_facts *facts)
{
    struct lease_client client = client_of(a, b);

    client.has_reserved = facts->reserved_for_client;
    if (old != nullptr && hand_over_is_to_host_found(old, &client)) {
        return lease_is_held(old, a->now);
    }
    if (b->probed_at.ms == 0 || old == nullptr || facts->reserved_for_other ||
        lease_is_of(old, &client) || !hand_over_is_due(old, b->probed_at)) {
        return false;
    }
    if (old->state == LEASE_DECLINED) {
        return lease_is_held(old, a->now) && !lease_period_is_marked(&old->period);
    }
    if (a->level >= LEVEL_OF_NEW_MAC && hand_over_is_to_new_mac(old, &client, a->now)) {
        return true;
    }
    return facts->reserved_for_client
               ? hand_over_is_possible(a->s->map, old, a->now)
               : limit_hands_over(a->s->map, a->s->leases, old, &client, a->now);
}

/*
 * Returns true if the same MAC address holds @old under another client identifier, and the
 * proposing node has not probed it since the last renewal. That node's rows may have been outdated:
 * hosts behind a repeater all send requests at once when it restarts.
 */
static bool lacks_probe(
    const struct apply_context *a,
    const struct lease *old,
    const struct network *network,
    bool is_reserved)
{
    struct lease_client client = client_of(a, &a->c->bind);

    client.has_reserved = is_reserved;
    return a->level >= LEVEL_OF_HANDOVER && old != nullptr && !network->ignores_client_id &&
           hand_over_is_to_new_id(old, &client, a->now) &&
           !hand_over_is_due(old, a->c->bind.probed_at);
}

/* Updates the DNS name of the bound address, and puts it into @result. With @is_late, the client's
 * request is ignored, because a later one has been applied. */
static int follow_name(const struct apply_context *a, bool is_late, struct result *result)
{
    const struct bind_command *b = &a->c->bind;
    const struct name_request request = {
        b->name_wish, b->name_label, b->is_arriving, b->has_no_client_id
    };
    const int r = naming_follow(a, ip_of4(b->address), is_late ? nullptr : &request);

    result->name = naming_label(a->s, ip_of4(b->address));
    return r;
}

/* Lets the new lease @row inherit the hold of @old, the previous row of its address, and notes a
 * returning client. */
static int inherit_from_old(
    const struct apply_context *a, const struct lease *old, struct lease *row)
{
    const struct lease_client client = client_of(a, &a->c->bind);

    apply_carry(a, &old->period, &row->period);
    if (a->level >= LEVEL_OF_REGULARS && lease_is_of(old, &client)) {
        hold_note_return(&old->period, &row->period, a->now);
    }
    return former_holds_carry4(a, old, row);
}

/* Writes the accepted lease @row in place of @old, which may be nullptr. In a handover, @moved is
 * the row that first ends the lease of the former client; otherwise it is nullptr. */
static int put_bound(
    const struct apply_context *a,
    const struct lease *old,
    const struct lease *moved,
    struct lease *row,
    struct result *result)
{
    struct lease buf;
    int r = old == nullptr ? 0 : inherit_from_old(a, old, row);

    if (r != 0) {
        return r;
    }
    if (moved != nullptr) {
        r = apply_lease(a, old, moved);
        if (r != 0) {
            return r;
        }
        old = find(a, a->c->bind.address, &buf);
    }
    former_holds_inherit4(a->s, row); /* also the hold that a handover has just ended */
    report_lease(row, result);
    return apply_lease(a, old, row);
}

/* Returns whether a router may still have the address of @b on the lists of another client. A loan
 * is recorded all the same, because its client has the address already. */
static bool is_on_other_lists(const struct apply_context *a, const struct bind_command *b)
{
    const struct client_identity client =
        client_identity_of(b->client_key, b->hw_type, b->hw_address, b->agent_info, a->level);

    return b->source != BIND_GIVEN &&
           address_lists_keep_from(a->s->map, ip_of4(b->address), &client, a->now);
}

int apply_bind(const struct apply_context *a, struct result *result)
{
    const struct bind_command *b = &a->c->bind;
    const struct network *network = nullptr;
    struct transition_facts facts = facts_of(a, b->address, &network);
    struct lease buf, moved, row;
    const struct lease *old = find(a, b->address, &buf);
    bool is_moved = false;

    add_reservation(a, b, old, &facts);
    facts.is_blocked = network_map_is_client_blocked(a->s->map, b->client_key, b->hw_address) ||
                       network_map_is_address_blocked(a->s->map, b->address);
    facts.is_named = a->level >= LEVEL_OF_SAME_MAC && network_map_is_named(a->s->map, b->address);
    facts.is_over_limit = is_over_limit(a, b, network);
    facts.is_late =
        old != nullptr && apply_record_is_late(a, &old->period, b->source, b->received_at);
    is_moved = is_handed_over(a, b, old, &facts);
    if (is_moved) {
        ensure(transition_move(old, &facts, &moved) == OUTCOME_DONE);
    }
    result->outcome = transition_bind(is_moved ? &moved : old, b, &facts, &row);
    if (result->outcome == OUTCOME_DONE && is_on_other_lists(a, b)) {
        result->outcome = OUTCOME_TAKEN;
    }
    if (result->outcome == OUTCOME_DONE && is_overtaken(a, b, network)) {
        result->outcome = OUTCOME_STALE;
        return b->source == BIND_GIVEN
                   ? apply_overtaken_loan(a, &(struct hold_row){ .v4 = row }, b->received_at)
                   : 0;
    }
    if (result->outcome == OUTCOME_DONE && network != nullptr &&
        lacks_probe(a, old, network, facts.reserved_for_client)) {
        result->outcome = OUTCOME_TAKEN;
    }
    if (result->outcome != OUTCOME_DONE) {
        return b->source == BIND_GIVEN ? apply_refused_loan(a, ip_prefix_of_host4(b->address)) : 0;
    }
    /* invariant 3 of docs/internals/PROTOCOL.md */
    ensure(network != nullptr && !facts.reserved_for_other);

    int r = put_bound(a, old, is_moved ? &moved : nullptr, &row, result);

    if (r != 0) {
        return r;
    }
    r = end_left_leases(a, network, row.started_at);
    return r == 0 ? follow_name(a, facts.is_late, result) : r;
}

void apply_bind_again(const struct apply_context *a, struct result *result)
{
    const struct lease_client client = client_of(a, &a->c->bind);
    struct lease l;

    if (lease_table_find(a->s->leases, a->c->bind.address, &l) &&
        lease_period_is_running(&l.period, a->now) && lease_is_of(&l, &client) &&
        (a->level < LEVEL_OF_HANDOVER || bytes_equal(l.client_key, client.key))) {
        report_lease(&l, result);
        result->name = naming_label(a->s, ip_of4(l.address));
    }
}

int apply_release(const struct apply_context *a, struct result *result)
{
    struct transition_facts facts = facts_of(a, a->c->release.address, nullptr);
    struct lease buf;
    struct lease row;
    const struct lease *old = find(a, a->c->release.address, &buf);

    result->outcome = transition_release(old, &a->c->release, &facts, &row);
    return result->outcome == OUTCOME_DONE ? put_ended(a, old, &row) : 0;
}

int apply_decline(const struct apply_context *a, struct result *result)
{
    const struct network *network = nullptr;
    struct transition_facts facts = facts_of(a, a->c->decline.address, &network);
    struct lease buf;
    struct lease row;
    const struct lease *old = find(a, a->c->decline.address, &buf);

    if (old == nullptr && network == nullptr) {
        result->outcome = OUTCOME_UNKNOWN; /* not in our subnets: create no row */
        return 0;
    }
    facts.declines_max = network == nullptr ? 0 : network->limits.declines;
    facts.n_quarantined = lease_table_count_quarantined(
        a->s->leases, a->c->decline.client_key, a->now, facts.declines_max);
    result->outcome = transition_decline(old, &a->c->decline, &facts, &row);
    return result->outcome == OUTCOME_DONE ? put_ended(a, old, &row) : 0;
}

/* Returns true if more than 1/QUARANTINES_SHARE of the pool addresses are in quarantine. */
static bool is_subnet_full(const struct apply_context *a, struct ip4 address)
{
    const struct subnet *subnet = network_map_subnet_of(a->s->map, address, nullptr);
    uint64_t n = 0;

    for (unsigned i = 0; i < subnet->n_pools; i++) {
        n += ip4_range_size(subnet->pools[i].range);
    }
    return lease_table_count_declined(a->s->leases, subnet->prefix.network.value) >
           n / QUARANTINES_SHARE;
}

int apply_quarantine(const struct apply_context *a, struct result *result)
{
    const struct quarantine_command *q = &a->c->quarantine;
    const struct network *network = nullptr;
    struct transition_facts facts = facts_of(a, q->address, &network);
    struct lease buf;
    struct lease row;
    const struct lease *old = find(a, q->address, &buf);

    if (network == nullptr) {
        result->outcome = OUTCOME_UNKNOWN; /* not in our subnets: create no row */
        return 0;
    }
    facts.n_quarantined =
        lease_table_count_quarantined(a->s->leases, q->client_key, a->now, QUARANTINES_OF_ONE_MAX);
    facts.is_subnet_full = is_subnet_full(a, q->address);
    result->outcome = transition_quarantine(old, q, &facts, &row);
    return result->outcome == OUTCOME_DONE ? apply_lease(a, old, &row) : 0;
}

/* Ends the leases and DNS names of the listed addresses whose time is over. The outcome is DONE if
 * any lease or DNS name expired, otherwise that of the last address. */
int apply_expire(const struct apply_context *a, struct result *result)
{
    bool any = false;

    for (unsigned i = 0; i < a->c->expire.n; i++) {
        struct ip4 address = a->c->expire.at[i];
        struct transition_facts facts = facts_of(a, address, nullptr);
        struct lease buf;
        struct lease row;
        const struct lease *old = find(a, address, &buf);

        facts.passed_ms = old == nullptr ? 0 : state_hold_passed(a->s, &old->period);
        result->outcome = transition_expire(old, &facts, &row);
        if (result->outcome == OUTCOME_DONE || name_is_over(a->s, ip_of4(address), a->now)) {
            int r = result->outcome == OUTCOME_DONE ? apply_lease(a, old, &row)
                                                    : naming_end(a, ip_of4(address));

            if (r != 0) {
                return r;
            }
            any = true;
        }
    }
    result->outcome = any ? OUTCOME_DONE : result->outcome;
    return 0;
}
