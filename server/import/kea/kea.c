#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "server/config/values.h"
#include "server/import/inner.h"
#include "server/import/kea/parts.h"
#include "server/import/plan/ipv6.h"
#include "storage/settings/kea_id.h"

/*
 * Imports the configuration of kea-dhcp4 or kea-dhcp6: shared networks, subnets and pools.
 *
 * The import reads `kea-dhcp4.conf`, or the output of `config-get`. It converts shared networks,
 * subnets, pools, lifetimes, timers, options, `option-def`, boot fields, `authoritative`,
 * `match-client-id`, `client-classes` and what requires them, and reservations by MAC address,
 * client ID, DUID or circuit ID.
 *
 * - A subnet outside a shared network becomes a network named after its interface, or `subnet-ID`.
 *   Its ID becomes `kea-id`. Those that share a link become one network; see link.c.
 * - A `test` can compare options, relay agent information, and MAC addresses or their prefixes,
 *   with `member`, `and`, `or`, `not`, and `ifelse` for a missing option.
 * - Where a subnet's option overrode a class's, the class gets `behind: network`.
 * - Reservations keep their comments and host names, including the `ddns-qualifying-suffix`. Global
 *   ones need `reservations-global`. Those that Kea ignores are reported.
 *
 * kea-dhcp6-serverid is not needed if the configuration has the complete DUID. The DUID of a second
 * such file, that of an HA partner, goes into `former-duids`.
 */

struct tree *kea_subnets(const struct plan *p, struct tree *o)
{
    return tree_list(o, plan_is_ipv6(p) ? "subnet6" : "subnet4");
}

void kea_note_pool(struct kea_import *in, struct tree *o)
{
    const char *text = tree_text(o, "pool");

    plan_note(
        in->plan,
        PLAN_PROBLEM,
        o->line,
        "the pool %s: expected FIRST - LAST; nobody gets its addresses",
        text == nullptr ? "(none)" : text);
    o->is_reported = true;
}

static struct plan_pool *add_pool(struct kea_import *in, struct tree *o, struct plan_subnet *subnet)
{
    const char *text = tree_text(o, "pool");
    struct ip4_prefix prefix;
    struct ip4_range range;

    o->subject =
        plan_text(in->plan, "clients with an address of %s", text == nullptr ? "a pool" : text);
    if (plan_is_ipv6(in->plan)) {
        return kea_add_pool6(in, o, subnet);
    }
    if (text != nullptr && ip4_prefix_parse_host(text, &prefix)) {
        /* For "10.0.0.20/27", Kea starts at the address as written. */
        range = (struct ip4_range){ prefix.network, ip4_prefix_last(prefix) };
    } else if (text == nullptr || !values_parse_range(text, &range)) {
        kea_note_pool(in, o);
        return nullptr;
    }
    return plan_add_pool(in->plan, subnet, range, o->line);
}

/* --- subnets --- */

static const char **network_param_of(const struct kea_import *in, struct plan_network *network)
{
    return plan_is_ipv6(in->plan) ? &network->preference : &network->server_identifier;
}

/* Imports the parameters that Kea has per subnet, and Leasehold per network. */
static void take_network_params(struct kea_import *in, struct tree *o, struct plan_network *network)
{
    if (plan_is_ipv6(in->plan) && tree_text_is(o, "rapid-commit", "true")) {
        network->rapid_commit = "yes";
    }
    if (tree_text(o, "interface") != nullptr) {
        network->interface = tree_text(o, "interface");
    }
    if (tree_text(o, "authoritative") != nullptr) {
        network->authoritative = tree_text_is(o, "authoritative", "true") ? "yes" : "no";
    }
    if (tree_text(o, "match-client-id") != nullptr) {
        network->match_client_id = tree_text_is(o, "match-client-id", "false") ? "no" : "yes";
    }
}

static void add_place(struct kea_import *in, struct kea_place made)
{
    struct kea_place *place = arena_array(&in->plan->arena, 1, sizeof *place);

    if (place != nullptr) {
        *place = made;
        *(in->last_place == nullptr ? &in->places : &in->last_place->next) = place;
        in->last_place = place;
    }
}

/* Reports reservations in a subnet that is restricted to classes: Leasehold honors them whatever
 * the client's classes are. */
static void note_reserved(
    struct kea_import *in,
    const struct plan_subnet *subnet,
    const struct plan_name *access,
    const struct tree *o)
{
    if (access != nullptr && subnet->reservations != nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "the reservations of %s: Kea used them only for clients that were in class %s without "
            "them; here they always apply",
            tree_subject(o),
            access->name);
    }
}

/* In Kea, a reservation without an address counted only for a client with one of its subnet. Here
 * its classes, and in IPv6 also its options, count in the whole network. */
static void note_unplaced(
    struct kea_import *in, const struct plan_subnet *subnet, const struct tree *o)
{
    bool is_any = false;

    for (const struct plan_reservation *r = subnet->reservations; r != nullptr; r = r->next) {
        is_any |= ip4_is_any(r->address) && r->addresses6 == nullptr &&
                  (r->classes != nullptr || (plan_is_ipv6(in->plan) && r->options != nullptr));
    }
    if (is_any) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "the reservations without an address of %s: their %s also with an address of another "
            "subnet of the network here",
            tree_subject(o),
            plan_is_ipv6(in->plan) ? "classes and options apply" : "classes apply");
    }
}

/* What a subnet inherits from the enclosing scopes. */
struct around {
    struct tree *subnets; /* all subnets of its network */
    struct plan_name *access;
    struct kea_lookup lookup;
    struct kea_place place; /* as far as these scopes determine it */
};

static void take_reservations(
    struct kea_import *in,
    struct tree *o,
    struct kea_global_subnet target,
    struct kea_lookup lookup)
{
    if (lookup.is_in_subnet) {
        kea_take_reservations(in, o, &target.subnet->reservations);
    } else if (tree_list(o, "reservations") != nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "the reservations of %s: Kea is told not to look at them, so nobody gets them here",
            tree_subject(o));
        tree_child(o, "reservations")->is_reported = true;
    }
    if (lookup.is_global) {
        struct kea_global_subnet *kept = arena_array(&in->plan->arena, 1, sizeof *kept);

        if (kept != nullptr) {
            *kept = target;
            kept->next = in->global_subnets;
            in->global_subnets = kept;
        }
    }
}

static void take_pools(
    struct kea_import *in,
    struct tree *list,
    struct plan_subnet *subnet,
    const struct around *around)
{
    for (struct tree *o = list; o != nullptr; o = o->next) {
        struct plan_pool *pool = tree_is(o->outer, "pd-pools") ? kea_add_delegation(in, o, subnet)
                                                               : add_pool(in, o, subnet);

        if (pool != nullptr) {
            kea_take_options(in, o, &pool->scope.options);
            pool->classes = kea_within(in, around->access, kea_access(in, o));
        }
        kea_take_required(in, o, subnet->network, around->subnets);
    }
}

/* Adds the Kea subnet @o to @network. Returns nullptr if it cannot be imported, which is reported
 * to the user, or when out of memory. */
static struct plan_subnet *add_subnet(
    struct kea_import *in, struct tree *o, struct plan_network *network)
{
    const char *text = tree_text(o, "subnet");
    struct ip4_prefix prefix;
    struct prefix6 prefix6;

    if (text != nullptr && plan_is_ipv6(in->plan) && plan_prefix6_parse(text, &prefix6)) {
        return plan_subnet6(in->plan, network, prefix6);
    }
    if (text != nullptr && !plan_is_ipv6(in->plan) && plan_prefix_parse(text, &prefix)) {
        return plan_subnet(in->plan, network, prefix);
    }
    plan_note(
        in->plan,
        PLAN_PROBLEM,
        o->line,
        "the subnet %s, with all that is in it: expected ADDRESS/LENGTH",
        text == nullptr ? "(none)" : text);
    o->is_reported = true;
    return nullptr;
}

/* Returns the id of the subnet @o, by which the programs that use Kea's API know it; or nullptr. */
static const char *take_id(struct kea_import *in, struct tree *o)
{
    const char *text = o->id != nullptr ? o->id : tree_text(o, "id");
    uint64_t id = 0;

    if (text == nullptr || !values_parse_number(text, KEA_ID_MAX, &id) || id == 0) {
        return nullptr;
    }
    text = plan_text(in->plan, "%u", (unsigned)id);
    if (name_index_find(&in->subnet_ids, text) != nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "the id %s is that of an earlier subnet: this one gets another in Kea's API",
            text);
        plan_set_minor(in->plan);
        return nullptr;
    }
    name_index_put(&in->subnet_ids, &in->plan->arena, text, o);
    return text;
}

static void take_subnet(
    struct kea_import *in, struct tree *o, struct plan_network *network, struct around around)
{
    const char *suffix = in->suffix;
    struct plan_subnet *subnet = add_subnet(in, o, network);

    if (subnet == nullptr) {
        return;
    }
    o->subject = plan_text(in->plan, "clients of %s", tree_text(o, "subnet"));
    subnet->line = o->line;
    subnet->kea_id = take_id(in, o);
    in->suffix = kea_suffix(in, o, suffix);
    around.place.o = o;
    around.place.network = network;
    around.place.subnet = subnet;
    around.place.classes = kea_access(in, o);
    add_place(in, around.place);
    around.access = kea_within(in, around.access, around.place.classes);
    take_network_params(in, o, network);
    in->network_param = network_param_of(in, network);
    in->network = network;
    in->is_whole =
        !around.place.is_shared && around.subnets != nullptr && around.subnets->next == nullptr;
    kea_take_scope(in, o, &subnet->scope);
    in->network_param = nullptr;
    in->is_whole = false;
    take_pools(in, tree_list(o, "pools"), subnet, &around);
    if (plan_is_ipv6(in->plan)) {
        take_pools(in, tree_list(o, "pd-pools"), subnet, &around);
    }
    take_reservations(
        in,
        o,
        (struct kea_global_subnet){ .network = network, .subnet = subnet },
        kea_lookup(o, around.lookup));
    note_reserved(in, subnet, around.access, o);
    if (around.place.is_shared && around.subnets->next != nullptr) {
        note_unplaced(in, subnet, o);
    }
    kea_take_required(in, o, network, around.subnets);
    kea_take_subnet_dns(in, o, subnet);
    in->suffix = suffix;
    plan_note(in->plan, PLAN_TAKEN, o->line, "a subnet");
}

/* --- networks --- */

/* Returns a list of the subnets that are chained to @first, made of shallow copies. */
static struct tree *list_of(struct plan *p, const struct kea_lone *first)
{
    struct tree *list = nullptr;

    for (const struct kea_lone *lone = first; lone != nullptr; lone = lone->next) {
        struct tree *copy = arena_array(&p->arena, 1, sizeof *copy);

        if (copy != nullptr) {
            *copy = *lone->o;
            copy->next = list;
            list = copy;
        }
    }
    return list;
}

/* A subnet outside a shared network becomes a network, with the others of its link. That is named
 * after its interface, unless that name is taken or the subnet is behind a relay. */
static void take_lone_subnets(
    struct kea_import *in, const struct kea_lone *first, struct kea_lookup lookup)
{
    const char *interface = tree_text(first->o, "interface");
    const bool is_direct =
        interface != nullptr && first->link != nullptr && strcmp(first->link, interface) == 0;
    const char *by_number =
        plan_text(in->plan, "subnet%s-%u", plan_is_ipv6(in->plan) ? "6" : "", first->number);
    struct plan_network *network = import_network(
        in->plan,
        in->options,
        (struct import_named){ .name = is_direct ? interface : by_number,
                               .instead = is_direct ? by_number : tree_text(first->o, "subnet"),
                               .line = first->o->line });
    struct around around = {
        .subnets = list_of(in->plan, first),
        .lookup = lookup,
        .place = { .is_hidden = first->link == nullptr },
    };

    for (const struct kea_lone *lone = first; lone != nullptr && network != nullptr;
         lone = lone->next) {
        take_subnet(in, lone->o, network, around);
        if (lone->next != nullptr) {
            network->gave_each_subnet = true; /* only one of them admits a client */
            around.access = kea_within(in, around.access, kea_outside(in, kea_access(in, lone->o)));
        }
    }
}

static void take_shared_network(struct kea_import *in, struct tree *o, struct kea_lookup lookup)
{
    struct tree *subnets = kea_subnets(in->plan, o);
    const char *name = tree_text(o, "name");
    const char *suffix = in->suffix;
    struct plan_network *network = import_network(
        in->plan,
        in->options,
        (struct import_named){ .name = name == nullptr ? "network" : name,
                               .instead = tree_text(o, "interface"),
                               .line = o->line });

    if (network == nullptr) {
        return;
    }
    o->subject =
        plan_text(in->plan, "clients of the shared network %s", name == nullptr ? "(none)" : name);
    in->suffix = kea_suffix(in, o, suffix);
    take_network_params(in, o, network);
    in->network_param = network_param_of(in, network);
    in->network = network;
    in->is_whole = true;
    kea_take_scope(in, o, &network->scope);
    in->network_param = nullptr;
    in->is_whole = false;

    const struct around around = {
        .subnets = subnets,
        .access = kea_access(in, o),
        .lookup = kea_lookup(o, lookup),
        .place = { .entry = kea_entry_of(in->plan, o), .is_shared = true },
    };

    add_place(in, (struct kea_place){ .o = o, .network = network, .classes = around.access });
    for (struct tree *subnet = subnets; subnet != nullptr; subnet = subnet->next) {
        take_subnet(in, subnet, network, around);
    }
    kea_take_required(in, o, network, nullptr);
    in->suffix = suffix;
}

/* --- the file --- */

static void take_networks(struct kea_import *in, struct tree *top)
{
    struct kea_lookup lookup = kea_lookup(top, (struct kea_lookup){ .is_in_subnet = true });
    unsigned n_lones = 0;
    const struct kea_lone *lones = kea_lone_subnets(in, kea_subnets(in->plan, top), &n_lones);

    for (struct tree *n = tree_list(top, "shared-networks"); n != nullptr; n = n->next) {
        take_shared_network(in, n, lookup);
    }
    FOREACH(lone, lones, n_lones) {
        if (!lone->is_joined) {
            take_lone_subnets(in, lone, lookup);
        }
    }
    if (plan_is_ipv6(in->plan) && in->plan->networks == nullptr &&
        in->plan->global.options != nullptr) {
        kea_take_stateless(in, top);
    }
}

/* Returns the quarantine that the owner has chosen, or nullptr. config-get prints Kea's default. */
static const char *probation_of(struct kea_import *in, struct tree *top)
{
    static const char key[] = "decline-probation-period";

    return tree_text_is(top, key, "86400") ? nullptr : kea_duration(in, top, key);
}

/* Applies the global parameters to each network. */
static void apply_params(struct kea_import *in, struct tree *top, const char *network_param)
{
    struct plan *p = in->plan;
    bool is_one_by_mac = tree_text_is(top, "match-client-id", "false");
    bool is_echo_off = tree_text_is(top, "echo-client-id", "false");
    bool serves_bootp = kea_has_hook(top, "_bootp.");
    const char *probation = probation_of(in, top);

    if (tree_text_is(top, "authoritative", "true")) {
        plan_set_authoritative(p, "yes");
    }
    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        if (n->match_client_id == nullptr && is_one_by_mac) {
            n->match_client_id = "no";
        } else if (n->match_client_id != nullptr && strcmp(n->match_client_id, "yes") == 0) {
            n->match_client_id = nullptr; /* our default */
        }
        n->echo_client_id = is_echo_off ? "no" : nullptr;
        n->probation = probation;
        n->bootp = serves_bootp ? "dynamic" : nullptr;
        if (*network_param_of(in, n) == nullptr) {
            *network_param_of(in, n) = network_param;
        }
    }
}

/* Kea can skip addresses that end in .0 or .255, which some old clients reject. */
static void note_edges(struct plan *p, struct tree *top)
{
    struct tree *compatibility = tree_child(top, "compatibility");

    if (tree_text_is(compatibility, "exclude-first-last-24", "true")) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            compatibility->line,
            "\"exclude-first-last-24\": new clients may get addresses that end with .0 and .255; "
            "exclude these from the pools");
    }
}

static void take_all(struct kea_import *in, struct tree *top)
{
    struct plan_reservation *outside = nullptr;
    const char *network_param = nullptr;

    top->subject = "every client";
    in->identifiers = tree_list(top, "host-reservation-identifiers");
    in->classes = tree_list(top, "client-classes");
    kea_take_updates(in, top);
    in->suffix = tree_text(tree_child(top, "dhcp-ddns"), "qualifying-suffix"); /* older versions */
    in->suffix = kea_suffix(in, top, in->suffix);
    kea_take_definitions(in, top);
    kea_resolve_times(in->plan, top);
    in->network_param = &network_param;
    in->is_whole = true;
    kea_take_scope(in, top, &in->plan->global);
    in->network_param = nullptr;
    in->is_whole = false;
    take_networks(in, top);
    apply_params(in, top, network_param);
    kea_take_reservations(in, top, &outside);
    kea_take_classes(in);
    kea_order_classes(in, in->global_subnets == nullptr ? nullptr : outside);
    kea_distribute_global(in, outside);
    kea_take_relays(in);
    kea_note_subnets6(in->plan);
    kea_spread_flags(in->plan);
    note_edges(in->plan, top);
    top->subject = nullptr; /* the rest concerns the server itself */
    kea_note_rest(in, top);
}

int import_kea_object(struct plan *p, struct tree *top, const struct import_options *options)
{
    struct kea_import in = { .plan = p, .options = options };

    take_all(&in, top);
    return plan_is_exhausted(p) ? ERR_NOMEM : 0;
}
