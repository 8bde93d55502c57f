#include "server/dhcp/leasequery/bindings.h"

#include "base/own.h"
#include "proto/dhcp6/option.h"
#include "proto/dhcp6/reply.h"
#include "server/dhcp/policy/times.h"

constexpr int LEASE_SIZE_MAX = TLV_HEADER_SIZE + 9 + IP6_SIZE;
constexpr int TIMES_SIZE = 2 * (TLV_HEADER_SIZE + 4); /* OPTION_CLT_TIME and OPTION_LQ_BASE_TIME */

/* ---- Access control */

bool bindings_is_allowed(const struct query_view *v, struct ip6 requestor)
{
    const struct settings *settings = network_map_settings(v->map);

    return prefix6_list_contains(settings->requestors, settings->n_requestors, requestor);
}

bool bindings_is_for_us(const struct query_view *v, const struct query6 *q)
{
    const struct settings *settings = network_map_settings(v->map);
    bool is_ours = q->server.n == 0 || bytes_equal(q->server, v->server);

    for (unsigned i = 0; i < settings->n_former_duids; i++) {
        is_ours = is_ours || bytes_equal(q->server, settings->former_duids[i]);
    }
    return is_ours;
}

/* ---- Links */

/* Prefix pools count too: a network that is selected by Interface-Id may have nothing else. */
static const struct network *network_of_link(const struct query_view *v, struct ip6 link)
{
    const struct network *network = network6_of_link(v->map, link);

    return network != nullptr ? network
                              : network6_locate(v->map, prefix6_of(link, IP6_BITS - 1)).network;
}

static bool is_global(struct ip6 link)
{
    return !ip6_is_any(link) && !ip6_is_link_local(link);
}

/*
 * Returns the network of @l, or nullptr. The network name stored in the lease dates from its last
 * renewal and may be outdated, so it is the last resort: for a client without a relay whose pool is
 * no longer in the settings.
 */
static const struct network *network_of(const struct query_view *v, const struct lease6 *l)
{
    const struct ip6 link = l->client.link_address;
    const struct network *n = is_global(link) ? network_of_link(v, link) : nullptr;

    n = n != nullptr ? n : network6_locate(v->map, l->prefix).network;
    n = n != nullptr ? n : network6_of_interface_id(v->map, l->client.interface_id);
    n = n != nullptr || ip6_is_any(link) ? n : network6_of_link(v->map, link);
    return n != nullptr || !ip6_is_any(link) ? n : network_map_by_name(v->map, l->network);
}

struct ip6 bindings_link(const struct query_view *v, const struct lease6 *l)
{
    const struct network *network = network_of(v, l);
    const struct ip6 link = l->client.link_address;

    if (is_global(link) && network_of_link(v, link) == network) {
        return link;
    }
    if (network == nullptr) {
        return l->prefix.address;
    }
    if (network->ipv6.n_subnets > 0) {
        return network->ipv6.subnets[0].prefix.address;
    }
    for (unsigned i = 0; i < network->ipv6.n_links; i++) {
        if (is_global(network->ipv6.links[i].address)) {
            return network->ipv6.links[i].address;
        }
    }
    return network->ipv6.n_delegations > 0 ? network->ipv6.delegations[0].prefix.address
                                           : l->prefix.address;
}

/* An existing lease counts too, since its pool may have been removed from the settings. */
bool bindings_is_configured(const struct query_view *v, const struct query6 *q)
{
    struct lease6 l;

    if (!ip6_is_any(q->link)) {
        return network_of_link(v, q->link) != nullptr;
    }
    return q->type != QUERY6_BY_ADDRESS || network_of_link(v, q->address) != nullptr ||
           lease6_table_find_around(v->leases, q->address, &l);
}

bool bindings_is_on_link(const struct query_view *v, const struct query6 *q, const struct lease6 *l)
{
    return ip6_is_any(q->link) || network_of_link(v, q->link) == network_of(v, l);
}

static bool share_link(const struct query_view *v, const struct lease6 *a, const struct lease6 *b)
{
    return prefix6_equal(a->prefix, b->prefix) || network_of(v, a) == network_of(v, b);
}

/* ---- Lifetimes */

/* Moves the time @at of a lease back by the cluster's outages since its renewal, during which the
 * client's clock kept running. */
static struct instant lived(
    const struct query_view *v, const struct lease_period *t, struct instant at)
{
    return instant_add_ms(at, -wall_passed(v->wall, t->renewed_at));
}

/* Returns the latest expiry that a node without quorum may have given the client: one lease time
 * after the isolation ended, but no later than the address is withheld from other clients. */
static struct instant end_in_hold(
    const struct query_view *v, const struct lease_period *t, const struct lease_times *times)
{
    const struct instant hold = lived(v, t, t->held_until);
    struct instant end = instant_add_ms(v->isolated_until, t->expires_at.ms - t->renewed_at.ms);

    if (times != nullptr) {
        end = instant_max(end, instant_add_seconds(v->isolated_until, times->default_));
    }
    return instant_before(end, hold) ? end : hold;
}

struct instant bindings_period_end(
    const struct query_view *v, const struct lease_period *t, const struct lease_times *times)
{
    const struct instant promise = lived(v, t, t->expires_at);

    return instant_before(v->isolated_until, t->renewed_at)
               ? promise
               : instant_max(promise, end_in_hold(v, t, times));
}

struct instant bindings_end(const struct query_view *v, const struct lease6 *l)
{
    const struct prefix_value *value = prefix_table_around(network_map_prefixes(v->map), l->prefix);
    const struct times6 *times = network6_locate(v->map, l->prefix).times;
    const struct instant end =
        bindings_period_end(v, &l->period, times == nullptr ? nullptr : &times->valid);

    return value != nullptr && instant_before(value->valid_until, end) ? value->valid_until : end;
}

bool bindings_is_valid(const struct query_view *v, const struct lease6 *l)
{
    return (l->state == LEASE_BOUND || l->state == LEASE_REVOKED) &&
           instant_before(v->now, bindings_end(v, l));
}

/* ---- Matching */

/* Returns whether any relay in the lease's chain sent the option @code with @value. */
static bool came_with(const struct lease6 *l, uint16_t code, struct bytes value)
{
    struct relay_chain e;

    relay_chain_of_kept(l->relay, &e);
    for (unsigned i = 0; i < e.n; i++) {
        if (bytes_equal(tlv_find(e.at[i].options, code), value)) {
            return true;
        }
    }
    return false;
}

static bool has_subject(const struct query6 *q, const struct lease6 *l)
{
    switch (q->type) {
    case QUERY6_BY_ADDRESS:
        return prefix6_contains(l->prefix, q->address);
    case QUERY6_BY_CLIENT:
        return bytes_equal(l->client.duid, q->id);
    case QUERY6_BY_RELAY_ID:
        return bytes_equal(l->client.relay_id, q->id) || came_with(l, OPTION6_RELAY_ID, q->id);
    case QUERY6_BY_REMOTE_ID:
        return came_with(l, OPTION6_REMOTE_ID, q->id);
    case QUERY6_BY_LINK:
        break;
    }
    return true;
}

bool bindings_is_subject(const struct query_view *v, const struct query6 *q, const struct lease6 *l)
{
    return bindings_is_on_link(v, q, l) && has_subject(q, l);
}

bool bindings_match(const struct query_view *v, const struct query6 *q, const struct lease6 *l)
{
    const struct instant renewed_at = wall_of(v->wall, l->renewed_at);

    return bindings_is_valid(v, l) && !instant_before(renewed_at, q->start) &&
           !instant_before(q->end, renewed_at) && bindings_is_subject(v, q, l);
}

bool bindings_oldest(
    const struct query_view *v,
    const struct query6 *q,
    const struct lease6 *of,
    struct lease6 *ret_oldest,
    size_t *work)
{
    uint64_t cursor = 0;
    bool is_found = false;
    struct lease6 l;

    for (; lease6_table_next_of_duid(v->leases, of->client.duid, &cursor, &l); ++*work) {
        if ((!is_found || l.id < ret_oldest->id) && share_link(v, &l, of) &&
            bindings_match(v, q, &l)) {
            *ret_oldest = l;
            is_found = true;
        }
    }
    return is_found;
}

/* ---- OPTION_CLIENT_DATA */

/* Derives the end of the preferred lifetime from the current settings and the last valid
 * lifetime. */
static struct instant preferred_until(const struct query_view *v, const struct lease6 *l)
{
    const struct times6 *times = network6_locate(v->map, l->prefix).times;
    struct seconds whole = instant_seconds_until(l->expires_at, l->renewed_at);

    if (times == nullptr || l->state == LEASE_REVOKED ||
        network6_former_value(v->map, l->prefix) != nullptr) {
        return (struct instant){};
    }
    return lived(
        v, &l->period, instant_add_seconds(l->renewed_at, times6_of(times, whole).preferred));
}

static void put_lease(
    struct writer *out, const struct query_view *v, const struct lease6 *l, struct instant base)
{
    struct reply6_lease lease = { .prefix = l->prefix };
    bool is_prefix = lease6_kind_of(l->prefix) == LEASE6_PREFIX;

    if (bindings_is_valid(v, l)) {
        lease.valid = instant_seconds_until(bindings_end(v, l), base);
        lease.valid.value += lease.valid.value == 0; /* 0 would mean that it has ended */
        lease.preferred = instant_seconds_until(preferred_until(v, l), base);
        lease.preferred = lease.preferred.value < lease.valid.value ? lease.preferred : lease.valid;
    }
    reply6_put_lease(out, is_prefix ? IA_PREFIXES : IA_ADDRESSES, &lease, false);
}

static size_t space_left(const struct writer *out)
{
    return out->size - out->n;
}

/* Writes the relay options that the query's Option Request option asks for (RFC 5007, 4.4.2). */
static void put_requested(struct writer *out, const struct query6 *q, const struct lease6 *l)
{
    static const uint16_t codes[] = { OPTION6_INTERFACE_ID,
                                      OPTION6_REMOTE_ID,
                                      OPTION6_SUBSCRIBER_ID,
                                      OPTION6_RELAY_ID,
                                      OPTION6_CLIENT_HARDWARE };
    struct relay_chain relays;

    if (query6_asks_for(q, OPTION6_RELAY_DATA) && l->relay.n > 0 &&
        TLV_HEADER_SIZE + IP6_SIZE + l->relay.n <= space_left(out)) {
        size_t opened = tlv_open(out, OPTION6_RELAY_DATA);

        writer_bytes(out, ip6_bytes(&l->relay_address));
        writer_bytes(out, l->relay);
        tlv_close(out, opened);
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(codes); i++) {
        if (query6_asks_for(q, codes[i])) {
            relay_chain_of_kept(l->relay, &relays);

            const struct bytes value = relay_chain_option(&relays, codes[i]);

            if (value.n > 0 && TLV_HEADER_SIZE + value.n <= space_left(out)) {
                tlv_put(out, codes[i], value);
            }
        }
    }
}

void bindings_put_base_time(
    struct writer *out, const struct query_view *v, const struct query6 *q, struct instant base)
{
    if (q->is_active || query6_asks_for(q, OPTION6_BASE_TIME)) {
        query6_put_base_time(out, wall_of(v->wall, base));
    }
}

void bindings_put(
    struct writer *out,
    const struct query_view *v,
    const struct query6 *q,
    const struct lease6 *first,
    struct instant base)
{
    size_t opened = tlv_open(out, OPTION6_CLIENT_DATA);
    struct lease6 latest = *first;
    uint64_t cursor = 0;
    struct lease6 l;

    tlv_put(out, OPTION6_CLIENT_ID, first->client.duid);
    put_lease(out, v, first, base);
    while (lease6_table_next_of_duid(v->leases, first->client.duid, &cursor, &l)) {
        if (!prefix6_equal(l.prefix, first->prefix) && share_link(v, &l, first) &&
            bindings_is_valid(v, &l) && LEASE_SIZE_MAX + TIMES_SIZE <= space_left(out)) {
            put_lease(out, v, &l, base);
            latest = instant_before(latest.renewed_at, l.renewed_at) ? l : latest;
        }
    }

    size_t time = tlv_open(out, OPTION6_CLIENT_TIME);

    writer_u32(
        out,
        instant_seconds_until(wall_of(v->wall, base), wall_of(v->wall, latest.renewed_at)).value);
    tlv_close(out, time);
    bindings_put_base_time(out, v, q, base); /* the ORO also applies within client data */
    put_requested(out, q, &latest);
    tlv_close(out, opened);
}
