#include "server/dhcp/policy/v6/impact6.h"

#include "base/array.h"
#include "server/dhcp/policy/v6/classify6.h"

struct outlook impact6_outlook_at(const struct network_map *map, struct prefix6 p)
{
    const struct location6 at = network6_locate(map, p);
    const bool is_address = lease6_kind_of(p) == LEASE6_ADDRESS;
    struct outlook o = { .kind = is_address ? OUTLOOK_ADDRESS6 : OUTLOOK_PREFIX,
                         .network = at.network };

    if (is_address && at.pool != nullptr) {
        o.place = (struct outlook_place){ .pool = &at.pool->classes, .of_pool = &at.pool->options };
    } else if (!is_address && at.delegation != nullptr && at.delegation->length == p.length) {
        o.place = (struct outlook_place){ .pool = &at.delegation->classes,
                                          .of_pool = &at.delegation->options };
    }
    o.place.of_subnet = at.subnet == nullptr ? nullptr : &at.subnet->options;
    o.way = o.place.pool != nullptr && network6_reservation_of(map, p) == nullptr ? OUTLOOK_IN_POOL
                                                                                  : OUTLOOK_KEEPS;
    return o;
}

/* Returns the network that the relay of @c names, or nullptr (RFC.md rule 147). */
static const struct network *network_of_relay(
    const struct network_map *map, const struct client6 *c)
{
    const struct ip6 link = c->link_address;
    const struct network *by_link = ip6_is_any(link) ? nullptr : network6_of_link(map, link);
    const struct network *by_id = by_link == nullptr || ip6_is_link_local(link)
                                      ? network6_of_interface_id(map, c->interface_id)
                                      : nullptr;

    return by_id != nullptr ? by_id : by_link;
}

/* Returns the network in which the client of @l would be answered, or nullptr. */
static const struct network *network_of(
    const struct forecast_context *context, const struct lease6 *l)
{
    const struct network *was = lease6_network(context->before, l);
    const struct network *n = network6_locate(context->map, l->prefix).network;

    if (network_of_relay(context->before, &l->client) != nullptr) {
        n = network_of_relay(context->map, &l->client);
    } else if (n == nullptr && was != nullptr) {
        n = network_map_by_name(context->map, was->name);
    }

    const bool is_strange =
        n != nullptr && l->relay.n > 0 && n->ipv6.n_relays > 0 &&
        !prefix6_list_contains(n->ipv6.relays, n->ipv6.n_relays, l->relay_address);

    return n == nullptr || !n->ipv6.is_on || is_strange ? nullptr : n;
}

static bool is_blocked(const struct network_map *map, struct prefix6 p)
{
    return lease6_kind_of(p) == LEASE6_ADDRESS && network6_is_address_blocked(map, p.address);
}

/* Finds what the reservation of @o has in the subnet @s, or for nullptr among the prefixes. That is
 * @own if it has this. */
static bool find_reserved(
    const struct network_map *map,
    const struct outlook *o,
    const struct subnet6 *s,
    struct prefix6 own,
    struct prefix6 *ret_reserved)
{
    struct prefix6 list[RESERVATION6_LIST_MAX];
    const unsigned n =
        o->reservation == nullptr ? 0 : reservation6_list_in(s, o->reservation, list);
    bool is_found = false;

    FOREACH(p, list, n) {
        if (!is_blocked(map, *p) && (!is_found || prefix6_equal(*p, own))) {
            *ret_reserved = *p;
            is_found = true;
        }
    }
    return is_found;
}

/* Returns the options of the subnet of the relay's link-address, else those of the first. A client
 * with an address gets them only if it can have one of that subnet too. */
static const struct option_list *options_of_link(
    const struct network_map *map, const struct outlook *o, const struct lease6 *l)
{
    const struct network6 *n = &o->network->ipv6;
    const struct subnet6 *found = n->subnets;
    struct prefix6 reserved = {};

    if (n->n_subnets == 0) {
        return nullptr;
    }
    FOREACH(s, n->subnets, n->n_subnets) {
        found = prefix6_contains(s->prefix, l->client.link_address) ? s : found;
    }

    bool is_given = o->kind == OUTLOOK_PREFIX || find_reserved(map, o, found, l->prefix, &reserved);

    FOREACH(pool, found->pools, found->n_pools) {
        is_given = is_given || classes_admit(&pool->classes, &o->classes);
    }
    return is_given ? &found->options : nullptr;
}

/* Sets the way and the place of @o, whose client has @own. */
static void place(const struct network_map *map, struct prefix6 own, struct outlook *o)
{
    const struct network6 *n = &o->network->ipv6;
    const struct outlook here = impact6_outlook_at(map, own);
    const struct subnet6 *subnet = network6_locate(map, own).subnet;
    const bool is_address = o->kind == OUTLOOK_ADDRESS6;
    const bool is_here = here.network == o->network;
    struct prefix6 to = {};
    bool has_reserved =
        is_address ? is_here && subnet != nullptr && find_reserved(map, o, subnet, own, &to)
                   : find_reserved(map, o, nullptr, own, &to);

    if (!has_reserved && is_here && here.way == OUTLOOK_IN_POOL && !is_blocked(map, own) &&
        classes_admit(here.place.pool, &o->classes)) {
        o->way = OUTLOOK_IN_POOL;
        o->place = here.place;
        return;
    }
    for (unsigned i = 0; is_address && !has_reserved && i < n->n_subnets; i++) {
        has_reserved = find_reserved(map, o, &n->subnets[i], own, &to);
    }
    if (has_reserved) {
        o->way = prefix6_equal(to, own) ? OUTLOOK_KEEPS : OUTLOOK_MOVES;
        o->place = impact6_outlook_at(map, to).place;
    } else {
        o->way = n->awaits_prefix ? OUTLOOK_UNKNOWN : OUTLOOK_NEEDS_POOL;
    }
}

struct outlook impact6_outlook(const struct forecast_context *context, const struct lease6 *l)
{
    const struct network_map *map = context->map;
    const struct settings *settings = network_map_settings(map);
    const struct outlook was = impact6_outlook_at(context->before, l->prefix);
    const struct outlook unanswered = { .kind = was.kind };
    struct outlook o = { .kind = was.kind, .network = network_of(context, l) };

    if (o.network == nullptr ||
        network6_is_client_blocked(map, l->client.duid, l->client.hw_address)) {
        return unanswered;
    }
    o.reservation = rules6_reservation_of(map, o.network, &l->client);
    o.global = rules6_reservation_of(map, nullptr, &l->client);

    const struct client6_facts facts = {
        .lease = l, .network = o.network, .reservation = o.reservation, .global = o.global
    };
    struct class_set possible;
    const struct class_set likely = classify6_remembered(settings, &facts, &possible);

    o.classes = outlook_classes(
        context, was.way == OUTLOOK_IN_POOL ? was.place.pool : nullptr, likely, &possible);
    if (classify_is_blocked(settings, &o.classes)) {
        return unanswered;
    }
    o.of_link = options_of_link(map, &o, l);
    place(map, l->prefix, &o);
    return o;
}
