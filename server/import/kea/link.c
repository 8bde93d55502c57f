#include <stdlib.h>
#include <string.h>

#include "server/config/values.h"
#include "server/import/kea/parts.h"

/*
 * How Kea selects the subnet of a client, and what becomes of that.
 *
 * A subnet or shared network can name its link: by an interface, relay addresses or an
 * Interface-Id. Of the subnets that name one link, Kea takes the one with the lowest id that admits
 * the client's classes. It does so before it looks for a reservation. Here a link has one network,
 * so these subnets are joined, and the pools of each exclude the classes of those before it.
 */

static const char *with_relay(struct plan *p, const char *relays, const char *text)
{
    if (text == nullptr || strcmp(text, "0.0.0.0") == 0 || strcmp(text, "::") == 0) {
        return relays; /* config-get prints that for none */
    }
    return relays == nullptr ? plan_text(p, "the relay %s", text)
                             : plan_text(p, "%.200s and %s", relays, text);
}

const char *kea_link_name(struct plan *p, struct tree *o)
{
    struct tree *relay = tree_child(o, "relay");
    const char *relays = with_relay(p, nullptr, tree_text(relay, "ip-address"));

    for (const struct tree *i = tree_list(relay, "ip-addresses"); i != nullptr; i = i->next) {
        relays = with_relay(p, relays, i->text);
    }
    if (plan_is_ipv6(p) && tree_text(o, "interface-id") != nullptr) {
        return plan_text(p, "the interface-id %s", tree_text(o, "interface-id"));
    }
    return relays != nullptr ? relays : tree_text(o, "interface");
}

/* --- subnets outside shared networks --- */

static uint64_t id_of(const char *text)
{
    uint64_t id = 0;

    return text != nullptr && values_parse_number(text, UINT32_MAX, &id) ? id : 0;
}

static int by_id(const void *a, const void *b)
{
    const struct kea_lone *x = *(const struct kea_lone *const *)a;
    const struct kea_lone *y = *(const struct kea_lone *const *)b;

    return x->id != y->id ? (x->id < y->id ? -1 : 1) : x < y ? -1 : x > y;
}

static const char *prefix_of(struct tree *o)
{
    return tree_text(o, "subnet") == nullptr ? "(none)" : tree_text(o, "subnet");
}

/* Puts @lone behind the subnets of its link, of which @last_of_links has the last. */
static void line_up(struct kea_import *in, struct name_index *last_of_links, struct kea_lone *lone)
{
    struct kea_lone *last =
        lone->link == nullptr ? nullptr : name_index_find(last_of_links, lone->link);

    if (last != nullptr && !kea_is_restricted(last->o)) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            lone->o->line,
            "a later subnet of %s: Kea gave the clients there addresses of %s; here it is a "
            "network of its own, so their node or relay must have its address in the earlier "
            "one",
            lone->link,
            prefix_of(last->o));
        plan_set_minor(in->plan);
        lone->link = nullptr;
        return;
    }
    if (last != nullptr && tree_text_is(lone->o, "interface", lone->link)) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            lone->o->line,
            "a later subnet of %s: it is in one network with %s; if it is behind a relay, give it "
            "a network of its own",
            lone->link,
            prefix_of(last->o));
        plan_set_minor(in->plan);
    }
    if (last != nullptr) {
        last->next = lone;
        lone->is_joined = true;
    }
    if (lone->link != nullptr) {
        name_index_put(last_of_links, &in->plan->arena, lone->link, lone);
    }
}

struct kea_lone *kea_lone_subnets(struct kea_import *in, struct tree *list, unsigned *ret_n)
{
    struct name_index last_of_links = {};
    unsigned number = 0;
    unsigned n = 0;

    for (const struct tree *o = list; o != nullptr; o = o->next) {
        n++;
    }

    struct kea_lone *all = arena_array(&in->plan->arena, n + 1u, sizeof *all);
    struct kea_lone **sorted = arena_array(&in->plan->arena, n + 1u, sizeof(struct kea_lone *));

    *ret_n = 0;
    if (all == nullptr || sorted == nullptr) {
        return nullptr;
    }
    for (struct tree *o = list; o != nullptr; o = o->next, (*ret_n)++) {
        const uint64_t id = id_of(tree_text(o, "id"));

        number = id == 0 ? number + 1 : (unsigned)id;
        all[*ret_n] = (struct kea_lone){ .o = o,
                                         .link = kea_link_name(in->plan, o),
                                         .id = id == 0 ? id_of(o->id) : id,
                                         .number = number };
        sorted[*ret_n] = &all[*ret_n];
    }
    qsort(sorted, n, sizeof(struct kea_lone *), by_id);
    for (unsigned i = 0; i < n; i++) {
        line_up(in, &last_of_links, sorted[i]);
    }
    return all;
}

/* --- relays --- */

/* The nodes find a network by the subnet of giaddr, so an address outside becomes a subnet. */
static void take_relay(struct plan *p, const struct kea_place *place, const char *text)
{
    struct ip4 address = IP4_ANY;

    if (text == nullptr || !ip4_parse(text, &address) || ip4_is_any(address)) {
        return;
    }

    const struct plan_subnet *around = plan_subnet_of(p, address);

    if (around == nullptr && place->network->subnets != nullptr) {
        struct plan_subnet *s = plan_subnet(p, place->network, (struct ip4_prefix){ address, 32 });

        if (s != nullptr) {
            s->line = place->o->line;
        }
        plan_note(
            p,
            PLAN_CHANGED,
            place->o->line,
            "the relay %s of %s: its address is a subnet without pools in their network",
            text,
            tree_subject(place->o));
        plan_set_minor(p);
    } else if (around != nullptr && !plan_has_address(place->network, address)) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            place->o->line,
            "the relay %s of %s: its address is of another network, whose addresses they get here; "
            "give the relay an address of their subnet",
            text,
            tree_subject(place->o));
    }
}

void kea_take_relays(struct kea_import *in)
{
    for (const struct kea_place *place = in->places; place != nullptr; place = place->next) {
        struct tree *relay = tree_child(place->o, "relay");

        if (place->is_hidden) {
            continue;
        }
        if (plan_is_ipv6(in->plan)) {
            kea_take_link(in, place->o, place->network);
            continue;
        }
        for (struct tree *i = tree_list(relay, "ip-addresses"); i != nullptr; i = i->next) {
            take_relay(in->plan, place, i->text);
        }
        take_relay(in->plan, place, tree_text(relay, "ip-address"));
    }
}

/* --- classes of subnets --- */

enum kea_entry kea_entry_of(struct plan *p, struct tree *network)
{
    struct tree *subnets = kea_subnets(p, network);
    struct tree *open = subnets;

    while (open != nullptr && kea_is_restricted(open)) {
        open = open->next;
    }
    if (subnets == nullptr || subnets->next == nullptr) {
        return KEA_ENTRY_CLASS;
    }
    if (kea_link_name(p, network) == nullptr &&
        kea_link_name(p, open != nullptr ? open : subnets) == nullptr) {
        return KEA_ENTRY_ADDRESS;
    }
    return open != nullptr ? KEA_ENTRY_OPEN : KEA_ENTRY_CLASS;
}

void kea_note_entries(struct kea_import *in, const struct plan_name *by_reservation)
{
    for (const struct kea_place *place = in->places; place != nullptr; place = place->next) {
        const struct plan_name *late = place->classes;

        while (late != nullptr && !plan_has_name(by_reservation, late->name)) {
            late = late->next;
        }
        if (place->classes != nullptr && place->entry == KEA_ENTRY_ADDRESS) {
            plan_note(
                in->plan,
                PLAN_CHANGED,
                place->o->line,
                "class %s of %s: if the relay or the server had its address in this subnet, Kea "
                "answered no other client there; here others get addresses of the other subnets",
                place->classes->name,
                tree_subject(place->o));
        } else if (late != nullptr && place->entry == KEA_ENTRY_CLASS) {
            plan_note(
                in->plan,
                PLAN_CHANGED,
                place->o->line,
                "class %s of %s: Kea chose the subnet before it knew whether a client has a "
                "reservation; here that counts for the choice too",
                late->name,
                tree_subject(place->o));
        }
    }
}
