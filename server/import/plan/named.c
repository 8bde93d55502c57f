#include "server/import/plan/named.h"

#include <string.h>

#include "server/config/yaml_out.h"
#include "server/import/plan/ipv6.h"
#include "storage/settings/named_prefix.h"

/*
 * Makes a named prefix of each prefix that the old server took from its provider.
 * - dnsmasq: a /64 for the interface of each `constructor:`.
 * - RouterOS: the pool of a `/ipv6 dhcp-client`, as long as its `prefix-hint`, or else a /56. A
 *   pool with `from-pool` is a part of it, or without `prefix` a named prefix of its own. If the
 *   router takes prefixes from the same pool, clients get only the upper half. MikroTik's manual
 *   does not say which part a `from-pool` gives.
 * - OpenWrt: a /64 for each interface with `ip6assign`, beside its ULA, as far as `prefix_filter`
 *   admits them. A filter narrower than `2000::/3` does not restrict the value.
 * - pfSense, OPNsense: the tracked WAN with its delegation size, and a subnet for each prefix ID.
 *   Without a size, or with a custom DHCPv6 client configuration, a /64 for each interface. This
 *   includes OPNsense's automatic server and Kea's dynamic pools.
 *
 * If several networks delegated prefixes from one such pool, each gets an equal part of it. The
 * subnet IDs that the file assigns to the router's own interfaces are not delegated.
 */

constexpr int NAME_KEPT = 40; /* leaves room to make a name valid and unique */

struct plan_named {
    struct settings settings; /* has only `prefixes` */
    struct named_prefix prefixes[NAMED_PREFIXES_MAX];

    struct named_source {
        const char *theirs, *name, *length;
        unsigned line;
        bool is_used;
    } sources[NAMED_PREFIXES_MAX];

    struct router_link {
        struct router_link *next;
        struct prefix6 prefix;
    } *router_links;
};

static const char *unique_name(struct plan *p, const char *theirs)
{
    const char *base = plan_text(p, "%.*s", NAME_KEPT, plan_name(p, theirs));
    const char *name = nullptr;

    base = named_prefix_is_name(bytes_of_text(base)) ? base : plan_text(p, "isp-%s", base);
    name = base;
    for (unsigned i = 2; i <= NAMED_PREFIXES_MAX &&
                         named_prefix_by_name(&p->named->settings, bytes_of_text(name)) != nullptr;
         i++) {
        name = plan_text(p, "%s-%u", base, i);
    }
    return name;
}

bool plan_name_prefix(
    struct plan *p,
    const char *theirs,
    unsigned length,
    unsigned line,
    struct prefix6 *ret_placeholder)
{
    p->named = p->named != nullptr ? p->named : arena_array(&p->arena, 1, sizeof *p->named);
    if (p->named == nullptr) {
        return false;
    }

    struct plan_named *all = p->named;
    unsigned i = 0;

    all->settings.prefixes = all->prefixes;
    while (i < all->settings.n_prefixes && strcmp(all->sources[i].theirs, theirs) != 0) {
        i++;
    }
    if (i == NAMED_PREFIXES_MAX) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            line,
            "DHCPv6 in the prefix of %s: the settings name at most %d prefixes; name the "
            "provider's whole prefix, and write each subnet by its ID in that",
            theirs,
            NAMED_PREFIXES_MAX);
        return false;
    }
    if (i == all->settings.n_prefixes) {
        const char *name = unique_name(p, theirs);

        all->sources[i] =
            (struct named_source){ theirs, name, plan_text(p, "%u", length), line, false };
        all->prefixes[i] =
            (struct named_prefix){ .name = bytes_of_text(name), .length = (uint8_t)length };
        all->settings.n_prefixes++;
    }
    *ret_placeholder = named_prefix_placeholder(&all->settings, &all->prefixes[i]);
    return true;
}

bool plan_is_named(const struct plan *p, struct ip6 address)
{
    return p->named != nullptr && named_prefix_of(&p->named->settings, address) != nullptr;
}

/* --- who shares the provider's prefix --- */

void plan_add_router_link(struct plan *p, struct ip6 address)
{
    struct router_link *link = arena_array(&p->arena, 1, sizeof *link);

    if (link != nullptr) {
        *link = (struct router_link){ p->named->router_links, prefix6_of(address, LINK_BITS) };
        p->named->router_links = link;
    }
}

size_t plan_router_links(const struct plan *p, struct prefix6 *to)
{
    const struct router_link *link = p->named == nullptr ? nullptr : p->named->router_links;
    size_t n = 0;

    for (; link != nullptr; link = link->next, n++) {
        if (to != nullptr) {
            to[n] = link->prefix;
        }
    }
    return n;
}

static struct plan_pool *pool_like(const struct plan_network *n, struct plan_delegation like)
{
    struct plan_pool *pool = n->delegations;

    while (pool != nullptr && !(prefix6_equal(pool->delegation.prefix, like.prefix) &&
                                pool->delegation.length == like.length)) {
        pool = pool->next;
    }
    return pool;
}

/* If there are too few prefixes, the last networks get parts twice, which validation reports. */
static void divide_pool(
    struct plan *p, const struct plan_network *first, struct plan_delegation whole)
{
    unsigned length = whole.prefix.length;
    uint64_t n_sharing = 0, n_given = 0;

    for (const struct plan_network *n = first; n != nullptr; n = n->next) {
        n_sharing += pool_like(n, whole) != nullptr;
    }
    while (length < whole.length && prefix6_slot_count(whole.prefix, length) < n_sharing) {
        length++;
    }
    if (length == whole.prefix.length) {
        return;
    }
    for (const struct plan_network *n = first; n != nullptr; n = n->next) {
        struct plan_pool *pool = pool_like(n, whole);

        if (pool != nullptr) {
            pool->delegation.prefix = prefix6_slot(whole.prefix, length, n_given++);
            plan_note(
                p,
                PLAN_CHANGED,
                n->line,
                "the network %s shared its pool of prefixes with others: it has %s here, and "
                "leases outside that cannot be imported",
                n->name,
                plan_prefix6_text(p, pool->delegation.prefix));
        }
    }
}

void plan_divide_named_pools(struct plan *p)
{
    for (const struct plan_network *n = p->ipv6->networks; n != nullptr; n = n->next) {
        for (const struct plan_pool *pool = n->delegations; pool != nullptr; pool = pool->next) {
            if (plan_is_named(p, pool->delegation.prefix.address)) {
                divide_pool(p, n, pool->delegation);
            }
        }
    }
}

/* --- from placeholders to names --- */

/* Returns nullptr for a fixed prefix. */
static const char *by_name(struct plan *p, struct prefix6 prefix)
{
    const struct named_prefix *named = named_prefix_of(&p->named->settings, prefix.address);
    char text[NAMED_PREFIX_TEXT_MAX];

    if (named == nullptr) {
        return nullptr;
    }
    p->named->sources[named - p->named->settings.prefixes].is_used = true;
    return plan_text(p, "%s", named_prefix_format(&p->named->settings, prefix, text));
}

static const char *rename_text(struct plan *p, const char *text)
{
    struct prefix6 prefix;
    const char *named = prefix6_parse_short(text, &prefix) ? by_name(p, prefix) : nullptr;

    return named != nullptr ? named : text;
}

static void rename_list(struct plan *p, struct plan_name *list)
{
    for (; list != nullptr; list = list->next) {
        list->name = rename_text(p, list->name);
    }
}

static void rename_options(struct plan *p, struct plan_option *list)
{
    for (struct plan_option *o = list; o != nullptr; o = o->next) {
        const char **items = arena_array(&p->arena, o->n_items + 1u, sizeof *items);

        for (unsigned i = 0; items != nullptr && i < o->n_items; i++) {
            items[i] = rename_text(p, o->items[i]);
        }
        o->items = items != nullptr ? items : o->items;
    }
}

static void rename_network(struct plan *p, struct plan_network *n)
{
    rename_options(p, n->scope.options);
    for (struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
        s->by_name = by_name(p, s->prefix6);
        rename_options(p, s->scope.options);
        for (struct plan_pool *pool = s->pools; pool != nullptr; pool = pool->next) {
            struct ip6_range *r = &pool->range6;

            if (plan_is_named(p, r->first)) {
                *r =
                    (struct ip6_range){ ip6_of(0, ip6_low(r->first)), ip6_of(0, ip6_low(r->last)) };
            }
        }
    }
    for (struct plan_pool *pool = n->delegations; pool != nullptr; pool = pool->next) {
        pool->delegation.by_name = by_name(p, pool->delegation.prefix);
        rename_options(p, pool->scope.options);
    }
    for (struct plan_reservation *r = n->reservations; r != nullptr; r = r->next) {
        rename_list(p, r->addresses6);
        rename_list(p, r->prefixes);
    }
}

static void rename_notes(struct plan *p)
{
    for (struct plan_note *note = p->notes; note != nullptr; note = note->next) {
        const size_t size = strlen(note->text) + 2 * (size_t)NAMED_PREFIX_TEXT_MAX;
        char *text = arena_alloc(&p->arena, size);

        if (text != nullptr) {
            named_prefix_respell(&p->named->settings, note->text, text, size);
            note->text = text;
        }
    }
}

void plan_finalize_named(struct plan *p)
{
    if (p->named == nullptr) {
        return;
    }
    for (struct plan_network *n = p->ipv6->networks; n != nullptr; n = n->next) {
        rename_network(p, n);
    }
    rename_notes(p);
    for (unsigned i = 0; i < p->named->settings.n_prefixes; i++) {
        const struct named_source *s = &p->named->sources[i];

        if (s->is_used) {
            plan_note(
                p,
                PLAN_LEFT_OUT,
                s->line,
                "the value of the prefix %s, a /%s: nobody gets a lease in it until you add from "
                "and router under prefixes, or the router calls leasehold prefix set (IPV6.md)",
                s->name,
                s->length);
        }
    }
}

void plan_write_named(struct yaml_out *y, const struct plan *p)
{
    unsigned n_written = 0;

    for (unsigned i = 0; p->named != nullptr && i < p->named->settings.n_prefixes; i++) {
        const struct named_source *s = &p->named->sources[i];

        if (!s->is_used) {
            continue;
        }
        if (n_written++ == 0) {
            yaml_out_text(y, "prefixes");
            yaml_out_list(y, YAML_OUT_BLOCK);
        }
        yaml_out_map(y, YAML_OUT_FLOW);
        yaml_out_pair(y, "name", s->name);
        yaml_out_pair(y, "length", s->length);
        yaml_out_map_end(y);
    }
    if (n_written > 0) {
        yaml_out_list_end(y);
    }
}
