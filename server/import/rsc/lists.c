#include "server/import/plan/lists.h"

#include <string.h>

#include "base/array.h"
#include "proto/settings.h"
#include "server/import/rsc/parts.h"

/*
 * Imports the `address-lists` of static leases, bindings and servers, and finds the addresses from
 * which the routers will ask for them. A client is on the lists of both its lease and its server.
 *
 * The lists of a second router are in the plan of the first, so its own plan has none.
 */

/* A server of a further export that has lists. */
struct rsc_twin {
    struct rsc_twin *next;
    const struct rsc_record *theirs, *ours;
};

/* --- the members --- */

struct bytes rsc_lists_of(const struct rsc_command *c)
{
    const struct bytes *lists = rsc_value(c, "address-lists");

    lists = lists != nullptr ? lists : rsc_value(c, "address-list");
    return lists != nullptr ? *lists : bytes_of(nullptr, 0);
}

/* Takes the next list of @c from *@rest. Returns nullptr if that item names none. */
static struct plan_list *next_list(
    struct rsc_import *in, const struct rsc_command *c, struct bytes *rest)
{
    const struct bytes name = rsc_next_item(rest, ',');

    return name.n == 0 || in->options->is_second_router
               ? nullptr
               : plan_add_list(
                     in->plan, plan_decode(in->plan, name, in->options->charset), name, c->line);
}

void rsc_take_lease_lists(
    struct rsc_import *in, const struct rsc_command *lease, struct plan_reservation *r)
{
    for (struct bytes rest = rsc_lists_of(lease); rest.n > 0;) {
        const struct plan_list *list = next_list(in, lease, &rest);

        if (list != nullptr) {
            plan_add_tag(in->plan, r, list->tag);
        }
    }
}

void rsc_take_prefix_lists(
    struct rsc_import *in, const struct rsc_command *binding, const char *prefix)
{
    for (struct bytes rest = rsc_lists_of(binding); rest.n > 0;) {
        const struct bytes name = rsc_next_item(&rest, ',');

        if (name.n > 0) {
            plan_note_unlisted(
                in->plan, binding->line, plan_decode(in->plan, name, in->options->charset), prefix);
        }
    }
}

static void take_server(
    struct rsc_import *in, const struct rsc_command *c, const struct plan_network *network)
{
    for (struct bytes rest = rsc_lists_of(c); network != nullptr && rest.n > 0;) {
        struct plan_list *list = next_list(in, c, &rest);

        if (list != nullptr) {
            plan_add_member(in->plan, rsc_is_ipv6(c) ? &list->networks6 : &list->networks, network);
        }
    }
}

void rsc_add_twin(
    struct rsc_import *in, const struct rsc_record *theirs, const struct rsc_record *ours)
{
    struct rsc_twin *twin =
        ours == nullptr ? nullptr : arena_array(&in->plan->arena, 1, sizeof *twin);

    if (twin != nullptr) {
        *twin = (struct rsc_twin){ in->twins, theirs, ours };
        in->twins = twin;
    }
}

/* --- the routers --- */

/* How sure it is that a router asks the nodes from an address. */
enum fitness { UNFIT, IN_SERVED_SUBNET, BESIDE_HOST, BESIDE_NODE };

static enum fitness fitness_of(const struct rsc_import *in, const struct plan_own_address *a)
{
    const struct import_options *o = in->options;

    FOREACH(node, o->nodes, o->n_nodes) {
        if (a->subnet.length > 0 && ip4_prefix_contains(a->subnet, *node)) {
            return BESIDE_NODE;
        }
    }
    FOREACH(subnet, o->own_subnets, o->n_own_subnets) {
        if (ip4_prefix_contains(*subnet, a->address)) {
            return BESIDE_HOST;
        }
    }
    return plan_subnet_of(in->plan, a->address) != nullptr ? IN_SERVED_SUBNET : UNFIT;
}

/* A VRRP address is no source, as long as the router has one of its own there. */
static unsigned rank_of(const struct rsc_import *in, const struct plan_own_address *a)
{
    const enum fitness fitness = fitness_of(in, a);

    return fitness == UNFIT ? 0 : 2U * fitness + !a->is_vrrp;
}

static void add_router(struct plan *p, struct ip4 address, bool is_guess)
{
    unsigned n = 0;

    for (const struct plan_name *r = p->lists->routers; r != nullptr; r = r->next) {
        n++;
    }
    if (n < LIST_ROUTERS_MAX && !plan_has_name(p->lists->routers, IP4_TEXT(address))) {
        struct plan_name *router = arena_array(&p->arena, 1, sizeof *router);

        if (router != nullptr) { /* in front, because the last export comes first */
            *router =
                (struct plan_name){ p->lists->routers, plan_text(p, "%s", IP4_TEXT(address)) };
            p->lists->routers = router;
        }
    }
    p->lists->are_routers_guessed |= is_guess || n == LIST_ROUTERS_MAX;
}

/* Adds the fittest address of the router that has the addresses from @first on. With nodes in
 * several of its subnets, it asks from several. Returns those of the next router. */
static const struct plan_own_address *take_router(
    struct rsc_import *in, const struct plan_own_address *first)
{
    const struct plan_own_address *best = first, *end = first;

    for (; end != nullptr && end->file == first->file; end = end->next) {
        best = rank_of(in, end) > rank_of(in, best) ? end : best;
    }
    for (const struct plan_own_address *a = first; a != end; a = a->next) {
        const bool is_other_way = fitness_of(in, a) == BESIDE_NODE && !a->is_vrrp &&
                                  !ip4_prefix_contains(best->subnet, a->address);

        if ((a == best && fitness_of(in, a) != UNFIT) || is_other_way) {
            add_router(in->plan, a->address, fitness_of(in, a) == IN_SERVED_SUBNET);
        }
    }
    return end;
}

/* An export of the DHCP menus alone names the router only as a gateway. */
static void take_gateway(struct plan *p)
{
    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        const char *gateway = n->subnets == nullptr ? nullptr : rsc_gateway_of(&n->subnets->scope);
        struct ip4 address;

        if (gateway != nullptr && ip4_parse(gateway, &address)) {
            add_router(p, address, true);
            return;
        }
    }
}

void rsc_take_lists(struct rsc_import *in)
{
    struct plan *p = in->plan;

    if (in->options->is_for_hosts) {
        plan_finalize_lists(p, true);
        return;
    }
    for (const struct rsc_record *s = in->servers; s != nullptr; s = s->next) {
        take_server(in, &s->command, s->network);
    }
    for (const struct rsc_record *s = in->servers6; s != nullptr; s = s->next) {
        take_server(in, &s->command, s->network);
    }
    for (const struct rsc_twin *t = in->twins; t != nullptr; t = t->next) {
        take_server(in, &t->theirs->command, t->ours->network);
    }
    if (p->lists == nullptr) {
        return;
    }
    for (const struct plan_own_address *a = p->own_addresses; a != nullptr;) {
        a = take_router(in, a);
    }
    if (p->lists->routers == nullptr) {
        take_gateway(p);
    }
    rsc_take_rules(in);
}
