#include "server/dhcp/policy/v6/choose6.h"

#include <string.h>

#include "proto/dhcp6/option.h"
#include "proto/option/domain.h"
#include "server/dhcp/policy/stand_in.h"
#include "storage/settings/names.h"

struct choosing {
    struct chosen *chosen;
    unsigned n;
    struct location6 locations[PLAN6_LEASES_MAX + 1];
};

/* Adds the options of @list. It ignores those beyond CHOSEN_MAX codes; no reply has space for that
 * many. */
static void add(struct chosen *c, struct option_list list)
{
    size_t capacity = CHOSEN_MAX - (c->n > c->n_withheld ? c->n : c->n_withheld);

    list.n = list.n < capacity ? list.n : (unsigned)capacity;
    chosen_add_all(c, list);
}

static void visit(void *data, enum scope_kind kind, const struct scope_settings *scope)
{
    const struct choosing *c = data;

    add(c->chosen, scope->options);
    for (unsigned i = 0; i < c->n; i++) {
        const struct location6 *p = &c->locations[i];

        if (kind == SCOPE_POOL && p->pool != nullptr) {
            add(c->chosen, p->pool->options);
        } else if (kind == SCOPE_POOL && p->delegation != nullptr) {
            add(c->chosen, p->delegation->options);
        } else if (kind == SCOPE_SUBNET && p->subnet != nullptr) {
            add(c->chosen, p->subnet->options);
        }
    }
}

/* Returns the subnet of the relay's link-address, else the first; nullptr if the network has
 * none. */
static const struct subnet6 *subnet_of_link(const struct requester6 *a)
{
    const struct network6 *n = &a->network->ipv6;

    for (unsigned i = 0; i < n->n_subnets; i++) {
        if (prefix6_contains(n->subnets[i].prefix, a->client.link_address)) {
            return &n->subnets[i];
        }
    }
    return n->n_subnets > 0 ? &n->subnets[0] : nullptr;
}

/* Adds the DNS zone as the search list (RFC 3646 4), because DHCPv6 has no domain name option. */
static void add_zone(struct options6 *o, const struct names_settings *names)
{
    struct writer labels = writer_of(o->zone, sizeof o->zone);
    char zone[NAMES_ZONE_MAX + 1] = "";

    if (names == nullptr || o->chosen.n == CHOSEN_MAX) {
        return;
    }
    memcpy(zone, names->zone.at, names->zone.n);
    if (domain_build(zone, &labels)) {
        chosen_add(&o->chosen, OPTION6_DOMAIN_SEARCH, false, writer_done(&labels));
    }
}

/* Adds the shortest Information Refresh Time if the network has a prefix that may change. A client
 * without leases learns of a new prefix in its options only when it refreshes them. */
static void add_refresh(struct chosen *c, const struct network6 *n)
{
    static const uint8_t least[] = { 0, 0, 600 >> 8, 600 & 0xff }; /* IRT_MINIMUM (RFC 9915 7.6) */

    if (n->renew_max.value > 0 && c->n < CHOSEN_MAX) {
        chosen_add(c, OPTION6_INFORMATION_REFRESH, false, bytes_of(least, sizeof least));
    }
}

/* Adds a short SOL_MAX_RT for a client that waits for what is reserved for it, and gets no lease.
 * It would otherwise solicit ever more rarely, up to once an hour (RFC 9915 7.6). */
static void add_retry(struct chosen *c, const struct plan6 *plan)
{
    static const uint8_t seconds[] = { 0, 0, 0, STAND_IN_S / 2 };

    if (plan->awaited.length > 0 && plan->n_items == 0 && c->n < CHOSEN_MAX) {
        chosen_add(c, OPTION6_SOL_MAX_RT, false, bytes_of(seconds, sizeof seconds));
    }
}

void choose6_options(
    const struct network_map *map,
    const struct requester6 *requester,
    const struct plan6 *plan,
    struct options6 *ret_options)
{
    struct scopes scopes = {
        .at[SCOPE_NETWORK].options = requester->network->ipv6.options,
        .at[SCOPE_ALL].options = network_map_settings(map)->options6,
        .settings = network_map_settings(map),
        .classes = &requester->classes,
        .is_ipv6 = true,
    };
    struct choosing c;
    bool has_subnet = false;

    c.chosen = &ret_options->chosen;
    c.n = 0;
    for (unsigned i = 0; i < plan->n; i++) {
        if (planned6_is_given(&plan->at[i])) {
            c.locations[c.n] = network6_locate(map, plan->at[i].prefix);
            has_subnet |= c.locations[c.n++].subnet != nullptr;
        }
    }
    if (!has_subnet) {
        c.locations[c.n++] = (struct location6){ .subnet = subnet_of_link(requester) };
    }
    if (requester6_as_host(requester) != nullptr) {
        scopes.at[SCOPE_RESERVATION].options = requester->reservation->options6;
    }
    c.chosen->n = 0;
    c.chosen->n_withheld = 0;
    scopes_visit(&scopes, visit, &c);
    add_refresh(c.chosen, &requester->network->ipv6);
    add_retry(c.chosen, plan);
    add_zone(ret_options, network_map_names(map, requester->network));
}
