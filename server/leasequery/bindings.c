#include "server/leasequery/bindings.h"

#include "proto/dhcp6/option.h"
#include "proto/dhcp6/reply.h"
#include "server/policy/times.h"

enum {
    LEASE_SIZE_MAX = RUN_HEADER_SIZE + 9 + IP6_SIZE,
    TIMES_SIZE = 2 * (RUN_HEADER_SIZE + 4), /* of the last transaction, and the base time */
};

/* --- which leases --- */

bool bindings_may_ask(const struct query_view *v, struct ip6 requestor)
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

/* A lease counts too: its pool may have left the settings. */
static bool is_configured(const struct query_view *v, struct ip6 address)
{
    struct lease6 l;

    return lease6_table_find_around(v->leases, address, &l) ||
           network6_of_link(v->map, address) != NULL ||
           network6_place_of(v->map, prefix6_of(address, IP6_BITS - 1)).network != NULL;
}

enum status6 bindings_select(
    const struct query_view *v, const struct query6 *q, struct selection *ret_selection)
{
    const struct network *network = ip6_is_any(q->link) ? NULL : network6_of_link(v->map, q->link);

    if (q->flaw != STATUS6_SUCCESS) {
        return q->flaw;
    }
    if (network == NULL &&
        (!ip6_is_any(q->link) || (q->type == QUERY6_BY_ADDRESS && !is_configured(v, q->address)))) {
        return STATUS6_NOT_CONFIGURED;
    }
    *ret_selection = (struct selection){ .query = *q };
    if (network != NULL) {
        ret_selection->n_network = network->name.n;
        memcpy(ret_selection->network, network->name.at, network->name.n);
    }
    return STATUS6_SUCCESS;
}

bool bindings_is_valid(const struct lease6 *l, struct instant now)
{
    return (l->state == LEASE_BOUND || l->state == LEASE_REVOKED) &&
           instant_before(now, l->expires_at);
}

/* Any relay on the way counts. */
static bool came_with(const struct lease6 *l, uint16_t code, struct bytes value)
{
    struct envelopes e;

    envelopes_of_kept(l->relay, &e);
    for (unsigned i = 0; i < e.n; i++) {
        if (bytes_equal(run_find(e.at[i].options, code), value)) {
            return true;
        }
    }
    return false;
}

static bool is_subject(const struct query6 *q, const struct lease6 *l)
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

bool bindings_match(const struct query_view *v, const struct selection *s, const struct lease6 *l)
{
    return bindings_is_valid(l, v->now) && !instant_before(l->renewed_at, s->query.start) &&
           !instant_before(s->query.end, l->renewed_at) &&
           (s->n_network == 0 || bytes_equal(l->network, bytes_of(s->network, s->n_network))) &&
           is_subject(&s->query, l);
}

bool bindings_oldest(
    const struct query_view *v,
    const struct selection *s,
    const struct lease6 *of,
    struct lease6 *ret_oldest,
    size_t *work)
{
    uint64_t cursor = 0;
    bool is_found = false;
    struct lease6 l;

    for (; lease6_table_next_of_duid(v->leases, of->client.duid, &cursor, &l); ++*work) {
        if ((!is_found || l.id < ret_oldest->id) && bytes_equal(l.network, of->network) &&
            bindings_match(v, s, &l)) {
            *ret_oldest = l;
            is_found = true;
        }
    }
    return is_found;
}

/* --- the option --- */

/* Follows from the settings in force, and from the lifetime at the last renewal. */
static struct seconds preferred_left(const struct query_view *v, const struct lease6 *l)
{
    const struct times6 *times = network6_place_of(v->map, l->prefix).times;
    struct seconds whole = instant_seconds_until(l->expires_at, l->renewed_at);

    if (times == NULL || l->state == LEASE_REVOKED) {
        return (struct seconds){ 0 };
    }
    return instant_seconds_until(
        instant_add_seconds(l->renewed_at, times6_of(times, whole).preferred), v->now);
}

static struct reply6_lease lease_told(const struct query_view *v, const struct lease6 *l)
{
    struct reply6_lease told = { .prefix = l->prefix };

    if (bindings_is_valid(l, v->now)) {
        told.valid = instant_seconds_until(l->expires_at, v->now);
        told.valid.value += told.valid.value == 0; /* 0 would say that it has ended */
        told.preferred = preferred_left(v, l);
    }
    return told;
}

static void put_lease(struct writer *out, const struct query_view *v, const struct lease6 *l)
{
    const struct reply6_lease told = lease_told(v, l);
    bool is_prefix = lease6_kind_of(l->prefix) == LEASE6_PREFIX;

    reply6_put_lease(out, is_prefix ? IA_PREFIXES : IA_ADDRESSES, &told, false);
}

static size_t room_of(const struct writer *out)
{
    return out->size - out->n;
}

static void put_relay_data(struct writer *out, const struct lease6 *l)
{
    if (l->relay.n > 0 && RUN_HEADER_SIZE + IP6_SIZE + l->relay.n <= room_of(out)) {
        size_t opened = run_open(out, OPTION6_RELAY_DATA);

        writer_bytes(out, ip6_bytes(&l->relay_address));
        writer_bytes(out, l->relay);
        run_close(out, opened);
    }
}

void bindings_put(
    struct writer *out,
    const struct query_view *v,
    const struct query6 *q,
    const struct lease6 *first,
    struct instant base_time)
{
    size_t opened = run_open(out, OPTION6_CLIENT_DATA);
    struct lease6 latest = *first;
    uint64_t cursor = 0;
    struct lease6 l;

    run_put(out, OPTION6_CLIENT_ID, first->client.duid);
    put_lease(out, v, first);
    while (lease6_table_next_of_duid(v->leases, first->client.duid, &cursor, &l)) {
        if (bytes_equal(l.network, first->network) && bindings_is_valid(&l, v->now) &&
            !prefix6_equal(l.prefix, first->prefix) &&
            LEASE_SIZE_MAX + TIMES_SIZE <= room_of(out)) {
            put_lease(out, v, &l);
            latest = instant_before(latest.renewed_at, l.renewed_at) ? l : latest;
        }
    }

    size_t time = run_open(out, OPTION6_CLIENT_TIME);

    writer_u32(out, instant_seconds_until(v->now, latest.renewed_at).value);
    run_close(out, time);
    if (q->wants_base_time) {
        query6_put_base_time(out, base_time);
    }
    if (q->wants_relay_data) {
        put_relay_data(out, latest.relay.n > 0 ? &latest : first);
    }
    run_close(out, opened);
}
