#include <string.h>

#include "server/import/plan/global_hosts.h"
#include "server/import/plan/ipv6.h"
#include "server/import/plan/lists.h"
#include "server/import/plan/options.h"

/* The IPv6 reservations of a plan: assigns each to a network, with one per client there. */

bool plan_reserve6(struct plan *p, struct plan_name **list, const char *text)
{
    struct prefix6 prefix = { .length = IP6_BITS };

    if (!ip6_parse(text, &prefix.address) && !plan_prefix6_parse(text, &prefix)) {
        return false;
    }
    plan_add_name(p, list, plan_prefix6_text(p, prefix));
    return true;
}

/* --- hosts declared outside the subnets --- */

static const struct plan_network *network_of(const struct plan *p, const char *text)
{
    struct prefix6 prefix;
    const struct plan_subnet *s =
        prefix6_parse_short(text, &prefix) ? plan_subnet6_of(p, prefix.address) : nullptr;

    return s == nullptr ? nullptr : s->network;
}

static bool delegates(const struct plan_network *n, const char *text)
{
    struct prefix6 prefix;

    if (!prefix6_parse_short(text, &prefix)) {
        return false;
    }
    for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
        for (const struct plan_pool *pool = s->pools; pool != nullptr; pool = pool->next) {
            if (pool->delegation.length > 0 && prefix6_covers(pool->delegation.prefix, prefix)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns the one network for a reserved prefix of @r, or nullptr. In two networks it could be
 * delegated twice. */
static const struct plan_network *network_of_prefix(
    struct plan *p, const struct plan_reservation *r, const char *prefix)
{
    const struct plan_network *found = nullptr;

    for (const struct plan_network *n = p->networks; n != nullptr && found == nullptr;
         n = n->next) {
        found = delegates(n, prefix) ? n : nullptr;
    }
    for (const struct plan_name *a = r->addresses6; a != nullptr && found == nullptr; a = a->next) {
        found = network_of(p, a->name);
    }
    found = found != nullptr           ? found
            : r->written_in != nullptr ? r->written_in
                                       : network_of(p, prefix);
    return found == nullptr && p->networks != nullptr && p->networks->next == nullptr ? p->networks
                                                                                      : found;
}

/* An address or prefix of a host, with the network that it belongs to. */
struct reserved_item {
    const char *text;
    const struct plan_network *network;
    bool is_prefix;
};

static unsigned locate_items(
    struct plan *p, const struct plan_reservation *r, struct reserved_item items[PLAN_ITEMS_MAX])
{
    unsigned n = 0;

    for (const struct plan_name *a = r->addresses6;
         a != nullptr && plan_has_room(p, n, r->line, a->name);
         a = a->next) {
        items[n++] = (struct reserved_item){ a->name, network_of(p, a->name), false };
    }
    for (const struct plan_name *a = r->prefixes;
         a != nullptr && plan_has_room(p, n, r->line, a->name);
         a = a->next) {
        items[n++] = (struct reserved_item){ a->name, network_of_prefix(p, r, a->name), true };
    }
    for (unsigned i = 0; i < n; i++) {
        if (items[i].network == nullptr) {
            plan_note(
                p,
                PLAN_LEFT_OUT,
                r->line,
                items[i].is_prefix
                    ? "a host with the prefix %s: nothing says which network it is in; write it "
                      "into the reservations there"
                    : "a host with the address %s, which is in no subnet of the file: it gets "
                      "another one",
                items[i].text);
        }
    }
    return n;
}

/* Puts @r into each network in which it has an address or prefix. Returns their number. */
static unsigned add_to_networks(
    struct plan *p, const struct plan_reservation *r, enum plan_reach reach)
{
    struct reserved_item items[PLAN_ITEMS_MAX];
    const unsigned n_items = locate_items(p, r, items);
    unsigned n_networks = 0;

    for (unsigned first = 0; first < n_items; first++) {
        const struct plan_network *n = items[first].network;
        struct plan_reservation here = *r;

        if (n == nullptr || n->subnets == nullptr || (reach == PLAN_REACH_OPEN && n->is_closed)) {
            continue;
        }
        here.addresses6 = here.prefixes = nullptr;
        for (unsigned i = first; i < n_items; i++) {
            if (items[i].network == n) {
                plan_add_name(
                    p, items[i].is_prefix ? &here.prefixes : &here.addresses6, items[i].text);
                items[i].network = nullptr;
            }
        }
        (void)plan_add_copy(p, &n->subnets->reservations, &here);
        n_networks++;
    }
    return n_networks;
}

void plan_distribute_hosts6(
    struct plan *p, struct plan_reservation *list, struct plan_hosts6_use use)
{
    unsigned n_networks = 0;

    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        n_networks += n->subnets != nullptr && !(use.reach == PLAN_REACH_OPEN && n->is_closed);
        use.is_known_used |= n->tests_known;
    }
    for (struct plan_reservation *r = plan_reversed(list); r != nullptr; r = r->next) {
        const bool is_global =
            use.is_everywhere || (r->addresses6 == nullptr && r->prefixes == nullptr);

        r->reach = use.reach;
        if (add_to_networks(p, r, use.reach) < n_networks && is_global &&
            (use.is_known_used || !plan_gives_nothing(r))) {
            plan_add_global_host(p, r);
        }
    }
}

/* --- duplicate clients --- */

void plan_join_hosts6(
    struct plan *p, struct plan_reservation *first, const struct plan_reservation *r)
{
    struct plan_option *options = nullptr;
    struct plan_name *classes = plan_copy_names(p, first->classes);

    for (const struct plan_name *a = r->addresses6; a != nullptr; a = a->next) {
        plan_add_name(p, &first->addresses6, a->name);
    }
    for (const struct plan_name *a = r->prefixes; a != nullptr; a = a->next) {
        plan_add_name(p, &first->prefixes, a->name);
    }
    /* The parts of a host share these lists, so build new ones. */
    plan_inherit_options(p, &options, first->options);
    plan_inherit_options(p, &options, r->options);
    for (const struct plan_name *c = r->classes; c != nullptr; c = c->next) {
        plan_add_name(p, &classes, c->name);
    }
    first->options = options;
    first->classes = classes;
    plan_join_tags(p, first, r);
    first->hostname = first->hostname != nullptr ? first->hostname : r->hostname;
    first->comment = first->comment != nullptr ? first->comment : r->comment;
    plan_note(
        p,
        PLAN_CHANGED,
        r->line,
        "a host: %s is for the same client in the same network; the two become one reservation",
        plan_line_name(p, first->line));
    plan_set_minor(p);
}

/* Drops the addresses or prefixes of @list that an earlier host has reserved. */
static void drop_taken(
    struct plan *p, struct plan_reservation *r, struct plan_name **list, struct name_index *taken)
{
    while (*list != nullptr) {
        const struct plan_reservation *first = name_index_find(taken, (*list)->name);

        if (first == nullptr) {
            name_index_put(taken, &p->arena, (*list)->name, r);
            list = &(*list)->next;
            continue;
        }
        plan_note(
            p,
            PLAN_LEFT_OUT,
            r->line,
            "a host: %s is reserved already, in %s; its client gets another",
            (*list)->name,
            plan_line_name(p, first->line));
        *list = (*list)->next;
    }
}

static void deduplicate(struct plan *p, struct plan_network *n, struct name_index *taken)
{
    struct name_index clients = {};

    for (struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
        for (struct plan_reservation *r = plan_reversed(s->reservations), *next = nullptr;
             r != nullptr;
             r = next) {
            const char *client = plan_client_key(p, r);
            struct plan_reservation *first = name_index_find(&clients, client);

            next = r->next;
            drop_taken(p, r, &r->addresses6, taken);
            drop_taken(p, r, &r->prefixes, taken);
            if (first != nullptr) {
                plan_join_hosts6(p, first, r);
                continue;
            }
            name_index_put(&clients, &p->arena, client, r);
            r->next = n->reservations;
            n->reservations = r;
        }
        s->reservations = nullptr;
    }
}

void plan_finalize_reservations6(struct plan *p)
{
    struct name_index taken = {};

    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        deduplicate(p, n, &taken);
    }
}
