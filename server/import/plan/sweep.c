#include "server/import/plan/options.h"

/* Removes from the plan what validation has marked with is_refused. */

/* Unlinks the marked elements of a list. */
#define SWEEP(list)                    \
    for (; *(list) != NULL;) {         \
        if ((*(list))->is_refused) {   \
            *(list) = (*(list))->next; \
        } else {                       \
            (list) = &(*(list))->next; \
        }                              \
    }

static void sweep_options(struct plan *p, struct plan_option **at, const void *data)
{
    (void)p;
    (void)data;
    SWEEP(at)
}

static void sweep_leased(struct plan_pool **pools, struct plan_reservation **reservations)
{
    SWEEP(pools)
    SWEEP(reservations)
}

static void sweep_hosts(struct plan_reservation **hosts)
{
    SWEEP(hosts)
}

void plan_sweep(struct plan *p)
{
    struct plan_class **classes = &p->classes;
    struct plan_definition **definitions = &p->definitions;
    struct plan_network **networks = &p->networks;

    if (p->ipv6 != NULL) {
        plan_sweep(p->ipv6);
    }
    sweep_hosts(&p->global_hosts);
    SWEEP(classes)
    SWEEP(definitions)
    for (struct plan_network *n = p->networks; n != NULL; n = n->next) {
        struct plan_subnet **subnets = &n->subnets;

        SWEEP(subnets)
        sweep_leased(&n->delegations, &n->reservations);
        n->ipv6 = n->ipv6 != NULL && n->ipv6->is_refused ? NULL : n->ipv6;
        n->is_refused =
            n->is_refused || (n->subnets == NULL && n->delegations == NULL &&
                              n->reservations == NULL && n->ipv6 == NULL && !n->is_stateless);
        for (struct plan_subnet *s = n->subnets; s != NULL; s = s->next) {
            sweep_leased(&s->pools, &s->reservations);
        }
    }
    SWEEP(networks)
    plan_each_options(p, sweep_options, NULL);
    plan_reindex(p);
}
