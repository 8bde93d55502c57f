#include "server/dhcp/policy/v6/assign6.h"

#include "server/dhcp/policy/stand_in.h"
#include "server/dhcp/policy/v6/doubt6.h"
#include "server/dhcp/policy/v6/in_use6.h"
#include "server/dhcp/policy/v6/renumber6.h"
#include "storage/lease/hold.h"

static const struct request6_ia *ia_of(const struct assignment6 *g)
{
    return &g->f->requester->request->ias[g->ia];
}

static const struct network6 *ipv6_of(const struct assignment6 *g)
{
    return &g->f->requester->network->ipv6;
}

bool assign6_is_renewal(const struct assignment6 *g)
{
    enum request6_kind kind = g->f->requester->request->kind;

    return kind == REQUEST6_RENEW || kind == REQUEST6_REBIND;
}

/* ---- The IA's existing leases */

/* Returns whether @row is a bound or revoked lease of the current IA. */
static bool is_record(const struct assignment6 *g, const struct lease6 *row)
{
    const struct request6_ia *ia = ia_of(g);

    return (row->state == LEASE_BOUND || row->state == LEASE_REVOKED) &&
           (lease6_kind_of(row->prefix) == LEASE6_ADDRESS) == (ia->kind == IA_ADDRESSES) &&
           rules6_is_of(
               row,
               &g->f->requester->client,
               ia->iaid,
               g->f->requester->network,
               g->f->context.level);
}

bool assign6_find_own(const struct assignment6 *g, struct prefix6 p, struct lease6 *ret_row)
{
    return lease6_table_find(g->f->context.leases, p, ret_row) && is_record(g, ret_row);
}

bool assign6_has_record(const struct assignment6 *g)
{
    uint64_t cursor = 0;
    struct lease6 row;

    while (lease6_table_next_of_duid(
        g->f->context.leases, g->f->requester->client.duid, &cursor, &row)) {
        if (is_record(g, &row)) {
            return true;
        }
    }
    return false;
}

bool assign6_is_off_link(const struct assignment6 *g, struct prefix6 p)
{
    const struct network *here = g->f->requester->network;
    bool is_address = ia_of(g)->kind == IA_ADDRESSES;
    const struct network *there = is_address ? network6_of_link(g->f->context.map, p.address)
                                             : network6_locate(g->f->context.map, p).network;
    struct lease6 row;

    if (there != nullptr) {
        return there != here;
    }
    /* A prefix's pool may have been removed from the settings while its network has stayed. */
    if (assign6_find_own(g, p, &row)) {
        return is_address || !bytes_equal(row.network, here->name);
    }
    return is_address ? here->ipv6.n_subnets > 0 : here->ipv6.n_delegations > 0;
}

/* ---- Lifetimes */

struct times6 assign6_times(const struct assignment6 *g, const struct location6 *location)
{
    return times6_with_classes(
        location->times != nullptr ? location->times : &ipv6_of(g)->times,
        network_map_settings(g->f->context.map),
        &g->f->requester->classes);
}

static struct seconds shorter(struct seconds a, struct seconds b)
{
    return a.value < b.value ? a : b;
}

/* Returns the rest of the valid lifetime, rounded up so that a repeated REPLY equals the first. */
static struct seconds promise_left(const struct assignment6 *g, const struct lease6 *row)
{
    return instant_seconds_until(row->expires_at, instant_add_ms(g->f->headroom.latest, -999));
}

bool assign6_is_sure(const struct assignment6 *g, const struct lease6 *row)
{
    return headroom_knows(&g->f->headroom, &row->period) &&
           instant_before(g->f->given_up_at, row->renewed_at);
}

/* Returns whether @row was committed for an earlier copy of the message. After a RELEASE, which may
 * still be uncommitted, only a new log entry keeps the lease. */
static bool is_repeat(const struct assignment6 *g, const struct lease6 *row, struct seconds due)
{
    const struct decide6_facts *f = g->f;

    return !instant_before(row->renewed_at, f->bound_at) && assign6_is_sure(g, row) &&
           f->headroom.latest.ms - row->renewed_at.ms < DECIDE6_REPEAT_MS &&
           promise_left(g, row).value > due.value / 2;
}

void assign6_repeat(struct assignment6 *g)
{
    for (unsigned i = 0; i < g->plan->n; i++) {
        struct planned6 *l = &g->plan->at[i];
        struct lease6 row;

        if (l->is_item && lease6_table_find(g->f->context.leases, l->prefix, &row)) {
            const struct location6 location = network6_locate(g->f->context.map, l->prefix);
            const struct times6 times = assign6_times(g, &location);

            l->times = renumber6_lifetimes(
                g->f, l->prefix, &times, shorter(l->times.valid, promise_left(g, &row)));
            l->is_item = false;
        }
    }
    g->plan->n_items = 0;
}

/* ---- Waiting for what is reserved */

/* Returns whether the IA has a lease in @subnet, or a prefix if that is nullptr, that is no
 * stand-in. */
static bool has_usual_lease(const struct assignment6 *g, const struct subnet6 *subnet)
{
    const struct requester6 *a = g->f->requester;
    const struct ia_scope ia = { &a->client, a->request->ias[g->ia].iaid, a->network, subnet };
    uint64_t cursor = 0;
    struct lease6 row;

    while (rules6_next_of_ia(&g->f->context, &ia, &cursor, &row)) {
        if (row.period.state == LEASE_BOUND && !stand_in_is_like(&row.period)) {
            return true;
        }
    }
    return false;
}

/* Returns whether a host that matches the client's reservation has @p. The client then does not
 * wait for it. */
static bool is_with_host(const struct assignment6 *g, struct prefix6 p)
{
    const struct lease6_context *c = &g->f->context;
    const struct requester6 *a = g->f->requester;
    struct lease6 row;

    return a->is_displaced ||
           (lease6_table_find(c->leases, p, &row) && lease_period_is_running(&row.period, c->now) &&
            rules6_reservation_of(c->map, a->network, &row.client) == a->reservation);
}

/* Finds what the client lacks of its reservation: the address in @subnet or, if that is nullptr, a
 * prefix. Returns false, with *@ret_awaited unchanged, if it lacks nothing. */
static bool awaits(
    const struct assignment6 *g, const struct subnet6 *subnet, struct prefix6 *ret_awaited)
{
    const struct reservation *r = g->f->requester->reservation;
    struct prefix6 address = { .length = IP6_BITS };

    if (r == nullptr) {
        return false;
    }

    const struct prefix6 *reserved = subnet == nullptr ? r->prefixes : &address;
    const unsigned n =
        subnet == nullptr ? r->n_prefixes : reservation_address6(r, subnet, &address.address);
    /* Only a node with quorum tries the handover, and so finds out whether the holder is gone. */
    const bool was_tried = !g->f->is_alone || has_usual_lease(g, subnet);

    for (unsigned i = 0; i < n; i++) {
        if (plan6_gives(g->plan, reserved[i]) || (was_tried && is_with_host(g, reserved[i]))) {
            return false;
        }
    }
    if (n > 0) {
        *ret_awaited = reserved[0];
    }
    return n > 0;
}

struct seconds assign6_valid(struct assignment6 *g, const struct verdict6 *v, struct seconds usual)
{
    return !v->is_reserved && !v->location.is_ending &&
                   awaits(g, v->location.subnet, &g->plan->awaited)
               ? stand_in_time(usual, ipv6_of(g)->on_move)
               : usual;
}

bool assign6_must_move(const struct assignment6 *g, struct prefix6 p)
{
    const struct reservation *own = g->f->requester->reservation;
    const struct reservation *r = network6_reservation_of(g->f->context.map, p);
    const struct subnet6 *subnet = network6_locate(g->f->context.map, p).subnet;
    struct prefix6 awaited;
    struct lease6 row;

    if (own == nullptr) {
        return r != nullptr && assign6_find_own(g, p, &row);
    }
    if (r != nullptr) {
        return r != own;
    }
    /* A stand-in is renewed soon enough. */
    return subnet != nullptr && awaits(g, subnet, &awaited) &&
           !(assign6_find_own(g, p, &row) && stand_in_is_like(&row.period));
}

/* ---- Assigning */

/* Returns whether, after a recovery, the client may be using a lease of the IA besides @p: one that
 * the new cluster has granted, or that any IA renews. */
static bool may_use_other(const struct assignment6 *g, struct prefix6 p, const struct verdict6 *v)
{
    const struct requester6 *a = g->f->requester;
    const struct subnet6 *subnet = ia_of(g)->kind == IA_ADDRESSES ? v->location.subnet : nullptr;
    const struct ia_scope ia = { &a->client, ia_of(g)->iaid, a->network, subnet };
    uint64_t cursor = 0;
    struct lease6 row;

    while (rules6_next_of_ia(&g->f->context, &ia, &cursor, &row)) {
        if (row.state == LEASE_BOUND && !prefix6_equal(row.prefix, p) &&
            (doubt6_is_confirmed(g->f, row.prefix) || doubt6_is_renewed(g->f, row.prefix))) {
            return true;
        }
    }
    return false;
}

/* Decides what happens to the IA's other leases. They end only if a REQUEST, or the renewal of a
 * lease that a recovery has lost, shows that the client does not use them. */
static enum other_leases others_of(
    const struct assignment6 *g, struct prefix6 p, const struct verdict6 *v)
{
    bool is_unused = !v->is_own && (g->f->requester->request->kind == REQUEST6_REQUEST ||
                                    doubt6_is_renewed(g->f, p));
    const struct prefix6 *items = request6_items(g->f->requester->request, ia_of(g));
    struct lease6 row;

    if (!v->has_other) {
        return OTHERS_NONE;
    }
    /* An earlier copy of this renewal may have got the other lease. For a reserved @p, the log
     * would not notice if this node has missed that. */
    if (assign6_is_renewal(g) && (v->is_reserved || may_use_other(g, p, v))) {
        return OTHERS_STAY;
    }
    for (unsigned i = 0; is_unused && i < ia_of(g)->n_items; i++) {
        is_unused = !assign6_find_own(g, items[i], &row) ||
                    (v->location.subnet != nullptr &&
                     !prefix6_contains(v->location.subnet->prefix, items[i].address));
    }
    return is_unused ? OTHERS_END : OTHERS_STAY;
}

/* Returns whether the lease of @v could be handed over to another client. Every REPLY for such a
 * lease needs its own log entry, which invalidates any earlier probe. */
static bool may_be_handed_over(const struct assignment6 *g, const struct verdict6 *v)
{
    const struct network_limits *limits = &ipv6_of(g)->limits;

    return v->is_reserved || limits->leases_per_hardware > 0 || limits->leases_per_circuit > 0;
}

/* Adds the lease @p to the plan, as an item for the log. */
static void bind(struct assignment6 *g, struct prefix6 p, const struct verdict6 *v)
{
    const struct times6 times = assign6_times(g, &v->location);
    const struct lifetimes6 lifetimes =
        renumber6_lifetimes(g->f, p, &times, assign6_valid(g, v, times.valid.default_));
    const struct seconds valid = lifetimes.valid;
    const struct planned6 lease = {
        .prefix = p,
        .ia = (uint8_t)g->ia,
        .is_item = true,
        .is_new = !v->is_own,
        .is_adopted = v->is_regained && hold_is_orphan(&v->old.period),
        .others = others_of(g, p, v),
        .times = lifetimes,
        .hold = times_hold(&times.valid, valid),
        .holder_renewed_at = v->is_handed_over ? v->old.renewed_at : (struct instant){},
    };

    g->has_new |= !v->is_own;
    g->is_known |= v->is_own || v->is_reserved;
    g->is_repeat =
        g->is_repeat && v->is_own && !may_be_handed_over(g, v) && is_repeat(g, &v->old, valid);
    plan6_add(g->plan, &lease);
}

/* Returns whether the message renews @p although the log has no lease of it. */
static bool renews_unrecorded(const struct assignment6 *g, struct prefix6 p)
{
    const struct request6 *q = g->f->requester->request;
    struct lease6 row;

    return q->n_ias > 1 && decide6_renews(q, p) &&
           (!lease6_table_find(g->f->context.leases, p, &row) || hold_is_vacant(&row.period) ||
            lease_period_is_remembered(&row.period));
}

/* Returns whether another IA of the message renews @p, which a recovery or crash may have lost. */
static bool is_of_other_ia(const struct assignment6 *g, struct prefix6 p)
{
    const struct prefix6 *items = request6_items(g->f->requester->request, ia_of(g));
    bool is_so = doubt6_is_renewed(g->f, p) || renews_unrecorded(g, p);

    for (unsigned i = 0; is_so && i < ia_of(g)->n_items; i++) {
        is_so = !prefix6_equal(items[i], p);
    }
    return is_so;
}

/* Returns whether a client with a reservation renews its revoked lease @p. A revoked lease returns
 * only to a client that asks anew. */
static bool renews_revoked(const struct assignment6 *g, struct prefix6 p)
{
    struct lease6 row;

    return g->f->requester->reservation != nullptr && assign6_is_renewal(g) &&
           assign6_find_own(g, p, &row) && row.state == LEASE_REVOKED &&
           lease6_is_held(&row, g->f->context.now);
}

bool assign6_is_kept(const struct assignment6 *g, struct prefix6 p)
{
    return g->f->is_kept != nullptr && g->f->is_kept(g->f->data, p);
}

/* Implements choice6_request.is_kept: returns whether the allocator has to pass over @p. */
static bool is_kept(void *data, struct prefix6 p)
{
    const struct assignment6 *g = data;

    return plan6_gives(g->plan, p) || in_use6_refuses(g->f, p) || is_of_other_ia(g, p) ||
           renews_revoked(g, p) || renumber6_is_deprecated(g->f, p) || assign6_is_kept(g, p);
}

/* Implements choice6_request.may_take_over, and notes a refused handover in the plan. */
static bool may_take_over(void *data, const struct verdict6 *v)
{
    struct assignment6 *g = data;
    const enum handover6 h = handover6_decide(g->f, v, g->is_last_resort);

    if (handover6_refusal(h) != nullptr) {
        g->plan->refusal = h;
        g->plan->withheld = v->old.prefix;
        g->was_refused = true;
    } else if (prefix6_equal(g->plan->withheld, v->old.prefix)) {
        g->plan->refusal = HANDOVER6_ALLOWED;
    }
    return h == HANDOVER6_ALLOWED || h == HANDOVER6_AFTER_PROBE;
}

/* Builds the allocator's request for an address in @subnet or, if that is nullptr, for a prefix. */
static struct choice6_request request_for(
    struct assignment6 *g, const struct subnet6 *subnet, struct prefix6 wanted)
{
    const struct requester6 *a = g->f->requester;

    return (struct choice6_request){
        .ia = { &a->client, ia_of(g)->iaid, a->network, subnet },
        .classes = &a->classes,
        .address_key = g->f->address_key,
        .wanted = wanted,
        .hint = ia_of(g)->length_hint,
        .may_move = !class_set_is_empty(&a->classes) && !assign6_is_renewal(g) && !g->f->lacks_room,
        .is_just_restored = g->f->is_just_restored,
        .is_renewal = assign6_is_renewal(g),
        .claims_since = g->f->claims_since,
        .is_kept = is_kept,
        .may_take_over = may_take_over,
        .data = g,
    };
}

static enum outcome allocate_for_ia(
    struct assignment6 *g,
    const struct subnet6 *subnet,
    struct prefix6 wanted,
    struct choice6 *ret_choice)
{
    const struct choice6_request request = request_for(g, subnet, wanted);

    return lease6_choose(&g->f->context, &request, ret_choice);
}

/* Returns the first address in @subnet that the IA names; its length is 0 if there is none. */
static struct prefix6 named_address(const struct assignment6 *g, const struct subnet6 *subnet)
{
    const struct prefix6 *items = request6_items(g->f->requester->request, ia_of(g));

    for (unsigned i = 0; i < ia_of(g)->n_items; i++) {
        if (prefix6_contains(subnet->prefix, items[i].address)) {
            return items[i];
        }
    }
    return (struct prefix6){ .length = 0 };
}

/* Returns the named prefix that the IA renewed last, else the first named; length 0 if none is. */
static struct prefix6 named_prefix(const struct assignment6 *g)
{
    const struct prefix6 *items = request6_items(g->f->requester->request, ia_of(g));
    struct prefix6 found = ia_of(g)->n_items > 0 ? items[0] : (struct prefix6){ .length = 0 };
    struct instant newest = { INT64_MIN };
    struct lease6 row;

    for (unsigned i = 0; i < ia_of(g)->n_items; i++) {
        if (assign6_find_own(g, items[i], &row) && instant_before(newest, row.renewed_at)) {
            newest = row.renewed_at;
            found = items[i];
        }
    }
    return found;
}

/* Returns the outcome that the log would give to a Bind6 of @p for the current IA. */
static enum outcome check_bind(
    const struct assignment6 *g, struct prefix6 p, struct verdict6 *ret_verdict)
{
    const struct bind6_item item = { .prefix = p, .iaid = ia_of(g)->iaid, .others = OTHERS_STAY };
    const struct bind6_command c = {
        .client = g->f->requester->client,
        .received_at = g->f->context.now,
        .source = doubt6_is_renewed(g->f, p) ? BIND_ADOPTED : BIND_ASKED,
        .settings_version = network_map_version(g->f->context.map),
    };

    return rules6_check_bind(&g->f->context, &c, &item, ret_verdict);
}

/* Under `on-move: keep`, selects the lease being renewed even if the IA would now get another. */
static bool keeps(const struct assignment6 *g, struct prefix6 p, struct choice6 *ret_choice)
{
    struct lease6 row;
    struct verdict6 v;

    if (!assign6_is_renewal(g) || ipv6_of(g)->on_move != ON_MOVE_KEEP ||
        !assign6_find_own(g, p, &row) || row.state != LEASE_BOUND || assign6_is_off_link(g, p) ||
        renumber6_is_deprecated(g->f, p) || check_bind(g, p, &v) != OUTCOME_DONE) {
        return false;
    }
    *ret_choice = (struct choice6){ .prefix = p, .source = CHOICE6_CURRENT, .verdict = v };
    return true;
}

bool assign6_admits(const struct assignment6 *g, const struct location6 *location)
{
    const struct class_set *wanted = location->pool != nullptr ? &location->pool->classes
                                     : location->delegation != nullptr
                                         ? &location->delegation->classes
                                         : nullptr;

    return wanted == nullptr || classes_admit(wanted, &g->f->requester->classes);
}

/* Returns whether @p is still held for the IA, although the log has ended its lease, and the
 * client has given nothing up since. The log may have chosen wrongly between it and a loan. */
static bool is_kept_for_ia(const struct assignment6 *g, struct prefix6 p)
{
    const struct requester6 *a = g->f->requester;
    struct lease6 row;

    return lease6_table_find(g->f->context.leases, p, &row) && row.state == LEASE_EXPIRED &&
           lease_period_is_closed(&row.period) && !lease_period_is_spare(&row.period) &&
           rules6_is_of(&row, &a->client, ia_of(g)->iaid, a->network, g->f->context.level) &&
           instant_before(g->f->given_up_at, row.expires_at);
}

/* Returns whether the IA may adopt the lease @p, which the log lacks. Usually it may not if it has
 * another, or if the client has just given one up, because the renewal may then be a late copy.
 * After a recovery it more likely names a lost lease. */
static bool may_adopt(const struct assignment6 *g, struct prefix6 p)
{
    return assign6_is_renewal(g) && (g->f->is_in_doubt || is_kept_for_ia(g, p) ||
                                     (g->f->given_up_at.ms < 0 && !assign6_has_record(g)));
}

/* Returns whether a node of the cluster that a recovery has replaced may still give @p to another
 * client. */
static bool is_wanted_by_old_node(const struct assignment6 *g, struct prefix6 p)
{
    const struct choice6_request renewal = {
        .ia.client = &g->f->requester->client,
        .wanted = p,
        .is_renewal = true,
        .claims_since = g->f->claims_since,
    };

    return lease6_old_claim(&g->f->context, &renewal, p) != OLD_CLAIM_NONE;
}

/* Selects @p if the client renews it, and it is free in one of its pools. */
static bool adopts(const struct assignment6 *g, struct prefix6 p, struct choice6 *ret_choice)
{
    struct verdict6 v;

    if (!may_adopt(g, p) || !prefix6_is_valid(p) || renumber6_is_deprecated(g->f, p) ||
        (lease6_kind_of(p) == LEASE6_ADDRESS) != (ia_of(g)->kind == IA_ADDRESSES) ||
        plan6_gives(g->plan, p) || assign6_is_kept(g, p) || check_bind(g, p, &v) != OUTCOME_DONE ||
        v.is_own || !v.in_pool || v.location.network != g->f->requester->network ||
        !assign6_admits(g, &v.location) || is_wanted_by_old_node(g, p)) {
        return false;
    }
    *ret_choice = (struct choice6){ .prefix = p, .source = CHOICE6_WANTED, .verdict = v };
    return true;
}

bool assign6_can_adopt(const struct assignment6 *g)
{
    const struct prefix6 *items = request6_items(g->f->requester->request, ia_of(g));
    struct choice6 c;

    for (unsigned i = 0; i < ia_of(g)->n_items; i++) {
        if (adopts(g, items[i], &c)) {
            return true;
        }
    }
    return false;
}

static bool has_room_for(const struct assignment6 *g, const struct choice6 *c)
{
    return !g->f->lacks_room || c->verdict.has_old || c->verdict.is_reserved;
}

/* Replaces the choice as long as a prefix closer to @length is available. 0 means no preference. */
static void approach(struct assignment6 *g, struct prefix6 named, uint8_t length, struct choice6 *c)
{
    struct choice6_request request = request_for(g, nullptr, named);
    struct choice6 nearer;

    request.hint = length;
    while (length != 0 && c->prefix.length != length) {
        request.length_to_beat = c->prefix.length;
        if (lease6_choose(&g->f->context, &request, &nearer) != OUTCOME_DONE ||
            !has_room_for(g, &nearer)) {
            return;
        }
        *c = nearer;
    }
}

/* Adjusts the choice for a SOLICIT or REQUEST: a named prefix takes precedence over the length
 * hint, and both over an existing lease of another length (RFC 8168 3.2). */
static void follow_hint_of_request(struct assignment6 *g, struct prefix6 named, struct choice6 *c)
{
    const uint8_t hint = ia_of(g)->length_hint;
    struct choice6 as_named = *c;

    approach(g, named, named.length, &as_named);
    if (hint == 0 || prefix6_equal(as_named.prefix, named)) {
        *c = as_named;
    } else {
        approach(g, named, hint, c);
    }
}

/* Adjusts the choice for a RENEW or REBIND: the length hint takes precedence over the named prefix
 * (RFC 8168 3.5). A router that sends no hint keeps the length that it renews. */
static void follow_hint_of_renewal(struct assignment6 *g, struct prefix6 named, struct choice6 *c)
{
    const uint8_t hint = ia_of(g)->length_hint;
    struct lease6 row;

    if (hint != 0 || assign6_find_own(g, named, &row)) {
        approach(g, named, hint != 0 ? hint : named.length, c);
    }
}

/* Gives the message's last IA_PD the reserved prefixes that no other IA has got. */
static void add_reserved(struct assignment6 *g)
{
    const struct request6 *q = g->f->requester->request;
    struct choice6 c;

    for (unsigned i = g->ia + 1; i < q->n_ias; i++) {
        if (q->ias[i].kind == IA_PREFIXES) {
            return;
        }
    }
    while (plan6_has_capacity(g->plan) &&
           allocate_for_ia(g, nullptr, (struct prefix6){ .length = 0 }, &c) == OUTCOME_DONE &&
           c.source == CHOICE6_RESERVATION) {
        bind(g, c.prefix, &c.verdict);
        g->plan->at[g->plan->n - 1].others = OTHERS_STAY;
    }
}

/* Returns whether @subnet has a pool that is not deprecated or, if it is nullptr, whether the
 * network has such a delegation pool. */
static bool has_pools(const struct assignment6 *g, const struct subnet6 *subnet)
{
    for (unsigned i = 0; subnet == nullptr && i < ipv6_of(g)->n_delegations; i++) {
        if (!renumber6_is_deprecated(g->f, ipv6_of(g)->delegations[i].prefix)) {
            return true;
        }
    }
    return subnet != nullptr && subnet->n_pools > 0 &&
           !renumber6_is_deprecated(g->f, subnet->prefix);
}

static bool has_admitting_pool(const struct assignment6 *g, const struct subnet6 *subnet)
{
    const struct network6 *n = ipv6_of(g);

    for (unsigned i = 0; i < (subnet == nullptr ? n->n_delegations : subnet->n_pools); i++) {
        if (classes_admit(
                subnet == nullptr ? &n->delegations[i].classes : &subnet->pools[i].classes,
                &g->f->requester->classes)) {
            return true;
        }
    }
    return false;
}

/* Returns why the IA gets nothing, and notes in the plan what it lacks. */
static enum reason note_lack(
    struct assignment6 *g, const struct subnet6 *subnet, enum outcome outcome)
{
    const bool is_awaiting = awaits(g, subnet, &g->plan->awaited);

    if (outcome == OUTCOME_LIMITED) {
        return REASON_LIMITED;
    }
    if (g->was_refused) {
        return REASON_LEASED_TO_OTHER;
    }
    if (!has_pools(g, subnet)) {
        return is_awaiting ? REASON_RESERVED_NOT_FREE : REASON_NO_POOL;
    }
    if (!has_admitting_pool(g, subnet)) {
        return is_awaiting ? REASON_RESERVED_NOT_FREE : REASON_NOT_ADMITTED;
    }
    if (subnet != nullptr) {
        g->plan->full_subnet = subnet->prefix;
    } else {
        g->plan->lacks_prefix = true;
    }
    return REASON_POOL_EXHAUSTED;
}

/* Assigns an address in @subnet or, if that is nullptr, a prefix. Returns REASON_NONE, or why
 * not. */
static enum reason give_in(struct assignment6 *g, const struct subnet6 *subnet)
{
    struct prefix6 wanted = subnet != nullptr ? named_address(g, subnet) : named_prefix(g);
    enum outcome outcome = OUTCOME_LIMITED;
    struct choice6 c;

    g->was_refused = false;
    if (plan6_has_capacity(g->plan)) {
        outcome = allocate_for_ia(g, subnet, wanted, &c);
    }
    if (outcome != OUTCOME_DONE && g->was_refused) {
        g->is_last_resort = true;
        outcome = allocate_for_ia(g, subnet, wanted, &c);
        g->is_last_resort = false;
    }
    if ((outcome != OUTCOME_DONE || c.source != CHOICE6_CURRENT) && keeps(g, wanted, &c)) {
        outcome = OUTCOME_DONE;
    }
    /* What the client renews goes before any choice but a reservation: it may have moved on from
     * the lease that the log knows, or have got a spare address. */
    if ((outcome != OUTCOME_DONE || c.source != CHOICE6_RESERVATION) &&
        plan6_has_capacity(g->plan) && !in_use6_refuses(g->f, wanted) && adopts(g, wanted, &c)) {
        outcome = OUTCOME_DONE;
    }
    if (outcome != OUTCOME_DONE) {
        return note_lack(g, subnet, outcome);
    }
    if (!has_room_for(g, &c)) {
        return REASON_STORAGE_FULL;
    }
    g->is_known |= c.source == CHOICE6_CURRENT || c.source == CHOICE6_REMEMBERED;
    if (subnet == nullptr && c.source != CHOICE6_RESERVATION && assign6_is_renewal(g)) {
        follow_hint_of_renewal(g, wanted, &c);
    } else if (subnet == nullptr && c.source == CHOICE6_CURRENT) {
        follow_hint_of_request(g, wanted, &c);
    }
    bind(g, c.prefix, &c.verdict);
    if (c.source == CHOICE6_NEW) {
        g->plan->at[g->plan->n - 1].is_any = true;
    }
    if (subnet == nullptr && c.source == CHOICE6_RESERVATION) {
        add_reserved(g);
    }
    return REASON_NONE;
}

/* ---- Withdrawing */

void assign6_take_away(struct assignment6 *g, struct prefix6 p, enum reason why)
{
    plan6_add(g->plan, &(struct planned6){ .prefix = p, .ia = (uint8_t)g->ia });
    g->plan->takes_away = true;
    g->loss = why;
}

/* Returns the lease that the IA gets instead of the one in @v, or nullptr. */
static const struct planned6 *successor_of(const struct assignment6 *g, const struct verdict6 *v)
{
    for (unsigned i = 0; i < g->plan->n; i++) {
        const struct planned6 *l = &g->plan->at[i];

        if (l->ia == g->ia && l->is_item &&
            (v->location.subnet == nullptr ||
             prefix6_contains(v->location.subnet->prefix, l->prefix.address))) {
            return l;
        }
    }
    return nullptr;
}

/* Returns why the IA must give up a lease that it holds; REASON_NONE if it asked for another. */
static enum reason why_moved(const struct assignment6 *g, const struct verdict6 *v)
{
    const struct planned6 *next = successor_of(g, v);

    if (v->outcome == OUTCOME_RESERVED) {
        return REASON_RESERVED_FOR_OTHER;
    }
    if (!v->in_pool && !v->is_reserved) {
        return REASON_NOT_IN_POOL;
    }
    if (!v->is_reserved && !assign6_admits(g, &v->location)) {
        return REASON_OTHER_CLASS;
    }
    return next != nullptr && network6_reservation_of(g->f->context.map, next->prefix) != nullptr
               ? REASON_MOVED
               : REASON_NONE;
}

/*
 * Plans the remaining lifetime of a lease that is not extended, deprecated if it has a successor.
 * If this node cannot be sure that the address is still held for the client, the lease is omitted
 * and the client keeps its old lifetimes. Returns false if the lease cannot run out, because it has
 * ended or is infinite.
 */
static bool let_run_out(struct assignment6 *g, const struct lease6 *row, bool has_successor)
{
    const struct seconds promise = instant_seconds_until(row->expires_at, g->f->context.now);
    const struct lifetimes6 most = renumber6_longest(g->f, row->prefix);
    const struct seconds left =
        shorter(shorter(promise, most.valid), headroom_left(&g->f->headroom, &row->period));
    const struct seconds preferred = { has_successor ? 0 : shorter(left, most.preferred).value };
    const struct planned6 lease = {
        .prefix = row->prefix,
        .ia = (uint8_t)g->ia,
        .times = { .preferred = preferred, .valid = left, .t1 = left, .t2 = left },
    };

    if (promise.value == 0 || seconds_is_infinite(promise)) {
        return false;
    }
    if (left.value > 0 && assign6_is_sure(g, row)) {
        plan6_add(g->plan, &lease);
    }
    g->plan->takes_away = true;
    g->is_known = true;
    return true;
}

/* Plans the end of a lease that the IA holds and names, but does not get again. */
static void part_with(struct assignment6 *g, const struct lease6 *row)
{
    struct verdict6 v;
    enum reason why = REASON_NONE;

    if (check_bind(g, row->prefix, &v) == OUTCOME_BLOCKED || row->state == LEASE_REVOKED) {
        assign6_take_away(
            g, row->prefix, row->state == LEASE_REVOKED ? REASON_REVOKED : REASON_BLOCKED);
        return;
    }
    why = why_moved(g, &v);
    if ((why != REASON_NONE && ipv6_of(g)->on_move == ON_MOVE_NAK) ||
        !let_run_out(g, row, successor_of(g, &v) != nullptr)) {
        assign6_take_away(g, row->prefix, why == REASON_NONE ? REASON_MOVED : why);
    }
}

/* Renews a lease in a deprecated prefix with a preferred lifetime of 0, while that is valid. */
static void deprecate(struct assignment6 *g, struct prefix6 p)
{
    struct verdict6 v;

    if (renumber6_longest(g->f, p).valid.value > 0 && plan6_has_capacity(g->plan) &&
        check_bind(g, p, &v) == OUTCOME_DONE && v.is_own) {
        bind(g, p, &v);
    } else {
        assign6_take_away(g, p, REASON_NOT_IN_POOL);
    }
}

/* Gives lifetimes of 0 to the IA's unexpired leases in prefixes that have ended, even if it does
 * not name them: a router that has restarted must still tell its hosts (RFC 9096 3.5). */
static void withdraw_stale(struct assignment6 *g)
{
    constexpr int STALE_MAX = 4; /* so that they leave room in the reply */

    const struct lease6_context *c = &g->f->context;
    uint64_t cursor = 0;
    unsigned n = 0;
    struct lease6 row;

    while (n < STALE_MAX && network_map_prefixes(c->map)->n > 0 &&
           lease6_table_next_of_duid(c->leases, g->f->requester->client.duid, &cursor, &row)) {
        if (is_record(g, &row) && instant_before(c->now, row.expires_at) &&
            network6_has_ended(c->map, row.prefix) && !plan6_mentions(g->plan, g->ia, row.prefix)) {
            assign6_take_away(g, row.prefix, REASON_NOT_IN_POOL);
            n++;
        }
    }
}

/* Plans the answer for a lease @p that the IA names, and that the plan does not have yet. */
static void answer_named(struct assignment6 *g, struct prefix6 p)
{
    struct lease6 row;
    bool is_own = assign6_find_own(g, p, &row);

    if (!is_own && !assign6_is_renewal(g)) {
        return; /* it was only a hint */
    }
    if (assign6_is_off_link(g, p)) {
        assign6_take_away(g, p, REASON_WRONG_NETWORK);
    } else if (is_own && in_use6_refuses(g->f, p)) {
        assign6_take_away(g, p, REASON_LEASED_TO_OTHER);
    } else if (is_own && renumber6_is_deprecated(g->f, p)) {
        deprecate(g, p);
    } else if (is_own) {
        part_with(g, &row);
    } else {
        assign6_take_away(g, p, REASON_UNKNOWN_LEASE);
    }
}

void assign6_leases(struct assignment6 *g)
{
    const struct request6 *q = g->f->requester->request;
    const struct request6_ia *ia = ia_of(g);
    const struct prefix6 *items = request6_items(q, ia);
    unsigned n_before = g->plan->n_items;
    enum reason lack = ia->kind == IA_PREFIXES ? give_in(g, nullptr) : REASON_NO_POOL;

    for (unsigned i = 0; ia->kind == IA_ADDRESSES && i < ipv6_of(g)->n_subnets; i++) {
        enum reason reason = give_in(g, &ipv6_of(g)->subnets[i]);

        lack = reason == REASON_NO_POOL || reason == REASON_NONE ? lack : reason;
    }
    if (g->plan->n_items == n_before && (g->lack == REASON_NONE || lack != REASON_NO_POOL)) {
        g->lack = lack;
    }
    for (unsigned i = 0; q->kind != REQUEST6_SOLICIT && i < ia->n_items; i++) {
        if (!plan6_mentions(g->plan, g->ia, items[i])) {
            answer_named(g, items[i]);
        }
    }
    if (q->kind != REQUEST6_SOLICIT && g->plan->n_items > n_before) {
        withdraw_stale(g);
    }
}
