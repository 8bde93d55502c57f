#include <string.h>

#include "proto/dhcp6/option.h"
#include "server/config/values.h"
#include "server/import/plan/ipv6.h"
#include "server/import/plan/named.h"
#include "server/import/rsc/parts.h"
#include "server/import/rsc/value.h"

/*
 * Imports /ipv6 dhcp-server. Each server becomes the IPv6 part of the network on its interface.
 *
 * It converts `/ipv6 dhcp-server` with `lease-time`, `preference` and `rapid-commit`. A pool with
 * `prefix-length=128` becomes an address range, any other a `delegation`. Bindings become
 * reservations, for any IAID. Options and option sets, or else the IPv6 servers of `/ip dns`.
 */

/* --- options --- */

static void take_option(
    struct rsc_import *in, const struct rsc_command *c, const char *name, struct plan_scope *to)
{
    struct plan *p = in->plan->ipv6;
    struct rsc_record *option = rsc_by_name(in->options6, name);
    const char *text = option == nullptr ? nullptr : rsc_text(in, &option->command, "code");
    const char *why = nullptr;
    const char *hex = rsc_evaluate(in, option, (struct rsc_names){ .is_ipv6 = true }, &why);
    struct plan_given given = {
        .line = c->line, .subject = "DHCPv6 clients", .items = &hex, .n_items = 1
    };
    const char *before = nullptr;
    uint64_t code = 0;

    if (hex == nullptr || text == nullptr || !values_parse_number(text, UINT16_MAX, &code)) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            c->line,
            "dhcp-option %s: %s",
            name,
            hex == nullptr ? why : "it has no code");
        return;
    }
    given.name = plan_text(p, "dhcp-option %s", name);
    given.spec = plan_option_spec(p, (uint16_t)code);
    before = plan_option_text(plan_option_of(to, (uint16_t)code));
    /* Users often define one option per DNS server and list them all, so concatenate the values. */
    if (before != nullptr && given.spec != nullptr && option_type_is_list(given.spec->type)) {
        hex = plan_text(p, "%s%s", before, hex + 2);
    }
    plan_give(p, &to->options, &given);
}

void rsc_take_options6(
    struct rsc_import *in, const struct rsc_command *c, struct plan_option **list)
{
    const char *text = rsc_text(in, c, "dhcp-option");
    const char *names[PLAN_ITEMS_MAX];
    unsigned n = text == nullptr ? 0 : plan_split(in->plan, text, ",", names);
    struct plan_scope made = {};

    for (unsigned i = 0; i < n; i++) {
        const struct rsc_record *set = rsc_by_name(in->option_sets6, names[i]);
        const char *members[PLAN_ITEMS_MAX] = { names[i] };
        unsigned n_members = 1;

        if (set != nullptr) {
            text = rsc_text(in, &set->command, "options");
            n_members = text == nullptr ? 0 : plan_split(in->plan, text, ",", members);
        }
        for (unsigned k = 0; k < n_members; k++) {
            take_option(in, c, members[k], &made);
        }
    }
    *list = made.options;
}

/* Without option 23, clients get the IPv6 addresses among the servers of /ip dns. */
static void fill_in_dns(struct rsc_import *in, const struct rsc_command *c, struct plan_scope *to)
{
    struct plan *p = in->plan->ipv6;
    const char *text = nullptr;
    const char *items[PLAN_ITEMS_MAX];
    struct plan_name *servers = nullptr;
    struct ip6 address;

    if (rsc_is_yes(c, "dns-none") || plan_option_of(to, OPTION6_DNS_SERVERS) != nullptr) {
        return;
    }
    for (const struct rsc_record *r = in->dns; r != nullptr && text == nullptr; r = r->next) {
        text = rsc_text(in, &r->command, "servers");
    }
    for (unsigned i = 0, n = text == nullptr ? 0 : plan_split(p, text, ",", items); i < n; i++) {
        if (ip6_parse(items[i], &address)) {
            plan_add_name(p, &servers, items[i]);
        }
    }
    plan_give6(p, &to->options, OPTION6_DNS_SERVERS, servers, c->line);
}

/* --- pools --- */

/* Returns true if the address or pool @c takes its prefix from the pool @name. */
static bool takes_from(struct rsc_import *in, const struct rsc_command *c, const char *name)
{
    const char *pool = rsc_text(in, c, "from-pool");

    return pool != nullptr && strcmp(pool, name) == 0 && !rsc_is_yes(c, "disabled");
}

/* Excludes the router's own addresses from @subnet, and reports prefixes that it takes from the
 * pool @name. */
static void exclude_router(struct rsc_import *in, const char *name, struct plan_subnet *subnet)
{
    struct plan *p = in->plan->ipv6;

    for (const struct rsc_record *r = in->addresses6; r != nullptr; r = r->next) {
        const char *text = subnet == nullptr ? nullptr : rsc_text(in, &r->command, "address");
        struct ip6 own;

        if (takes_from(in, &r->command, name)) {
            plan_note(
                p,
                PLAN_LEFT_OUT,
                r->command.line,
                "from-pool=%s: the router took a prefix of this pool for itself, and here a client "
                "may get that; give the interface a fixed prefix outside the pool",
                name);
        } else if (text != nullptr && plan_host6_parse(text, &own)) {
            plan_exclude6(p, subnet, (struct ip6_range){ own, own });
        }
    }
}

static void note_pool_users(struct rsc_import *in, const char *name)
{
    static const char *const keys[] = { "remote-ipv6-prefix-pool", "dhcpv6-pd-pool" };

    for (const struct rsc_record *u = in->pool_users; u != nullptr; u = u->next) {
        for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
            const char *pool = rsc_text(in, &u->command, keys[i]);

            if (pool != nullptr && strcmp(pool, name) == 0) {
                plan_note(
                    in->plan,
                    PLAN_PROBLEM,
                    u->command.line,
                    "%s=%s: the router goes on using this pool, so two clients may get the same "
                    "prefix; give PPP another pool before the cutover",
                    keys[i],
                    name);
            }
        }
    }
}

/* Returns true if the router takes from the pool @name, whose prefix is @whole. An address like
 * ::ff:0:0:0:1 pins its subnet ID, which may be in either half. */
static bool find_router_links(struct rsc_import *in, const char *name, struct prefix6 whole)
{
    bool takes = false;
    struct ip6 own;

    for (const struct rsc_record *r = in->addresses6; r != nullptr; r = r->next) {
        if (takes_from(in, &r->command, name)) {
            const char *text = rsc_text(in, &r->command, "address");

            takes = true;
            if (text != nullptr && plan_host6_parse(text, &own)) {
                plan_add_router_link(in->plan, prefix6_host(whole, own));
            }
        }
    }
    for (const struct rsc_record *r = in->pools6; r != nullptr; r = r->next) {
        takes |= takes_from(in, &r->command, name);
    }
    return takes;
}

/* The router goes on taking prefixes from the provider's pool, and no longer knows which ones
 * clients have. Leaves it the lower half, and returns true if it did. */
static bool share_with_router(struct rsc_import *in, const char *name, struct plan_pool *pool)
{
    struct plan_delegation *d = &pool->delegation;

    if (!plan_is_named(in->plan, d->prefix.address) || d->length > LINK_BITS ||
        d->length <= d->prefix.length || !find_router_links(in, name, d->prefix)) {
        return false;
    }
    d->prefix = prefix6_slot(d->prefix, d->prefix.length + 1u, 1);
    plan_note(
        in->plan,
        PLAN_CHANGED,
        pool->line,
        "from-pool=%s: the router takes prefixes of this pool for itself, so clients get only its "
        "upper half, %s; check with /ipv6 pool used print that the router has none there",
        name,
        plan_prefix6_text(in->plan, d->prefix));
    return true;
}

/* Before 7.17, address-pool named the pool for prefix delegation, so prefix-length decides the
 * kind. */
static void take_pool(
    struct rsc_import *in, const struct rsc_command *c, const char *name, struct plan_network *n)
{
    struct plan *p = in->plan->ipv6;
    struct plan_pool read = {};
    const struct plan_delegation *d = &read.delegation;
    struct plan_subnet *subnet = nullptr;

    if (name == nullptr || strcmp(name, "static-only") == 0 ||
        !rsc_read_pool6(in, c->line, name, &read)) {
        return;
    }

    const bool is_shared = share_with_router(in, name, &read);

    n->follows_prefix |= plan_is_named(in->plan, d->prefix.address);
    subnet =
        d->length == IP6_BITS ? plan_subnet6_at(p, n, d->prefix.address) : plan_any_subnet6(p, n);
    if (subnet == nullptr) {
        return;
    }
    if (d->length == IP6_BITS) {
        (void)plan_add_pool6(p, subnet, prefix6_range(d->prefix), read.line);
    } else if (plan_add_delegation(p, subnet, d->prefix, d->length, read.line) != nullptr) {
        plan_note_routes(p, c->line);
    }
    note_pool_users(in, name);
    /* In a whole /64, the hash that picks addresses practically never hits the router's. */
    if (!is_shared && (d->length != IP6_BITS || d->prefix.length > LINK_BITS)) {
        exclude_router(in, name, d->prefix.length > LINK_BITS ? subnet : nullptr);
    }
}

/* --- servers --- */

static void take_params(struct rsc_import *in, const struct rsc_command *c, struct plan_network *n)
{
    const char *time = rsc_duration(in, c, "lease-time");
    const char *preference = rsc_text(in, c, "preference");

    plan_fix_lease_time(&n->scope, time == nullptr ? "3d" : time);
    n->scope.preferred = "90%";
    n->preference = preference == nullptr ? "255" : preference;
    n->rapid_commit =
        rsc_value(c, "rapid-commit") == nullptr || rsc_is_yes(c, "rapid-commit") ? "yes" : nullptr;
    rsc_note_radius(in, c);
}

/* Returns its network, or nullptr when out of memory. */
static struct plan_network *take_server(struct rsc_import *in, const struct rsc_command *c)
{
    const char *name = rsc_text(in, c, "name");
    const char *addresses = rsc_text(in, c, "address-pool");
    const struct import_named theirs = { .name = name == nullptr ? "dhcp6" : name,
                                         .instead = rsc_text(in, c, "interface"),
                                         .line = c->line };
    struct plan *p = plan_add_ipv6(in->plan);
    struct plan_network *n = p == nullptr ? nullptr : import_network(p, in->options, theirs);

    if (n == nullptr) {
        return nullptr;
    }
    in->plan->has_serving = true;
    n->interface = theirs.instead;
    name_index_put(&in->networks6, &p->arena, theirs.name, n);
    take_params(in, c, n);
    rsc_take_options6(in, c, &n->scope.options);
    fill_in_dns(in, c, &n->scope);
    n->is_stateless = n->scope.options != nullptr;
    if (!rsc_is_yes(c, "ignore-ia-na-bindings")) {
        take_pool(in, c, addresses, n);
    }
    take_pool(in, c, rsc_text(in, c, "prefix-pool"), n);
    plan_note(p, PLAN_TAKEN, c->line, "a DHCPv6 server");
    return n;
}

void rsc_take_servers6(struct rsc_import *in)
{
    for (struct rsc_record *s = in->servers6; s != nullptr; s = s->next) {
        if (rsc_skip_server(in, &s->command)) {
            rsc_mark_read(&s->command);
        } else {
            s->network = take_server(in, &s->command);
        }
    }
}
