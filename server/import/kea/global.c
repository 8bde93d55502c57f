#include "server/import/kea/parts.h"
#include "server/import/plan/global_hosts.h"
#include "server/import/plan/ipv6.h"

/*
 * Places Kea's global reservations. Kea consults them only in subnets with "reservations-global",
 * whereas ours hold everywhere. So a network without such a subnet is closed (plan.h): there they
 * neither make a client known nor put it into a class.
 */

/* The subnets in which Kea consults the global reservations. */
struct reach {
    struct prefix_index subnets; /* IPv4 only */
    unsigned n_subnets, n_others, n_networks;
    bool is_uneven; /* a shared network has subnets of both kinds */
};

static struct reach close_networks(struct kea_import *in)
{
    struct reach reach = {};
    unsigned n_in_open = 0;

    for (struct plan_network *n = in->plan->networks; n != nullptr; n = n->next) {
        n->is_closed = true;
    }
    for (const struct kea_global_subnet *g = in->global_subnets; g != nullptr; g = g->next) {
        reach.n_networks += g->network->is_closed;
        reach.n_subnets++;
        g->network->is_closed = false;
        if (!plan_is_ipv6(in->plan)) {
            prefix_index_put(&reach.subnets, &in->plan->arena, g->subnet->prefix, g->subnet);
        }
    }
    for (const struct plan_network *n = in->plan->networks; n != nullptr; n = n->next) {
        for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            n_in_open += !n->is_closed;
            reach.n_others += n->is_closed;
        }
    }
    reach.is_uneven = n_in_open > reach.n_subnets;
    reach.n_others += reach.is_uneven ? n_in_open - reach.n_subnets : 0;
    return reach;
}

/* Returns the subnet in which @r gives its address, or nullptr. */
static struct plan_subnet *subnet_of(
    struct plan *p, const struct reach *reach, const struct plan_reservation *r)
{
    const struct plan_subnet *s = plan_subnet_of(p, r->address);

    if (s == nullptr) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            r->line,
            "a host with the address %s, which is in no subnet of the file: it gets another one",
            IP4_TEXT(r->address));
    }
    return s == nullptr ? nullptr
                        : prefix_index_find(&reach->subnets, r->address, s->prefix.length);
}

static void distribute4(
    struct kea_import *in, const struct reach *reach, struct plan_reservation *list)
{
    for (struct plan_reservation *r = plan_reversed(list); r != nullptr; r = r->next) {
        struct plan_subnet *s = ip4_is_any(r->address) ? nullptr : subnet_of(in->plan, reach, r);

        if (s != nullptr) {
            (void)plan_add_copy(in->plan, &s->reservations, r);
        }
        if ((s != nullptr && reach->n_networks == 1) ||
            (plan_gives_nothing(r) && !in->is_known_used)) {
            continue;
        }
        r->address = IP4_ANY;
        r->reach = PLAN_REACH_OPEN;
        if (reach->n_subnets == 1) {
            (void)plan_add_copy(in->plan, &in->global_subnets->subnet->reservations, r);
        } else {
            plan_add_global_host(in->plan, r);
        }
    }
}

static bool gives_values(const struct plan_reservation *r)
{
    const struct plan_reservation values = { .hostname = r->hostname,
                                             .options = r->options,
                                             .boot = r->boot };

    return !plan_gives_nothing(&values);
}

static void note_wider(struct plan *p, const struct reach *reach)
{
    const struct plan_reservation *first = nullptr;

    for (const struct plan_reservation *r = p->global_hosts; r != nullptr; r = r->next) {
        first = reach->is_uneven || gives_values(r) ? r : first;
    }
    if (first != nullptr && reach->n_others > 0) {
        plan_note(
            p,
            PLAN_CHANGED,
            first->line,
            "the reservations at the top of the file: \"reservations-global\" is not true in %u of "
            "%u subnets; here their clients get their host names, options and boot fields there "
            "too%s",
            reach->n_others,
            reach->n_others + reach->n_subnets,
            reach->is_uneven ? ", and are known and in their classes in all subnets of a shared "
                               "network if one of them has it"
                             : "");
    }
}

/* Returns a bit for each kind of identifier that @r has. */
static unsigned kinds_of(const struct plan_reservation *r)
{
    return (r->hw_address != nullptr ? 1u : 0) | (r->client_id != nullptr ? 2u : 0) |
           (r->duid != nullptr ? 4u : 0) | (r->circuit_id != nullptr ? 8u : 0);
}

static unsigned kinds_in_subnets(const struct kea_import *in)
{
    unsigned kinds = 0;

    for (const struct kea_global_subnet *g = in->global_subnets; g != nullptr; g = g->next) {
        for (const struct plan_reservation *r = g->subnet->reservations; r != nullptr;
             r = r->next) {
            kinds |= kinds_of(r);
        }
    }
    return kinds;
}

/* Kea gave a client the classes of one reservation. Here it has those of both, and the file does
 * not show which identifiers belong to one client. */
static void note_classes(struct kea_import *in, const struct plan_reservation *list)
{
    const unsigned kinds = kinds_in_subnets(in);
    const struct plan_reservation *first = nullptr;

    for (const struct plan_reservation *r = list; r != nullptr; r = r->next) {
        first = r->classes != nullptr && (kinds & ~kinds_of(r)) != 0 ? r : first;
    }
    if (first != nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            first->line,
            "the classes of the reservations at the top of the file: a client that has one in a "
            "subnet too, by another kind of identifier, is in the classes of both here");
        plan_set_minor(in->plan);
    }
}

void kea_distribute_global(struct kea_import *in, struct plan_reservation *list)
{
    if (list == nullptr) {
        return;
    }
    if (in->global_subnets == nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            plan_reversed(list)->line,
            "the reservations at the top of the file: Kea gives them to nobody where "
            "\"reservations-global\" is not true, so nobody gets them here; write them into their "
            "subnets if you want them");
        return;
    }

    const struct reach reach = close_networks(in);

    note_classes(in, list);
    if (plan_is_ipv6(in->plan)) {
        plan_distribute_hosts6(
            in->plan,
            list,
            (struct plan_hosts6_use){ .is_everywhere = true,
                                      .is_known_used = in->is_known_used,
                                      .reach = PLAN_REACH_OPEN });
    } else {
        distribute4(in, &reach, list);
    }
    note_wider(in->plan, &reach);
}
