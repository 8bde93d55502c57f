#include <string.h>

#include "proto/dhcp6/option.h"
#include "proto/identifier.h"
#include "server/config/values.h"
#include "server/import/firewalls/pfsense_parts.h"
#include "server/import/plan/ipv6.h"
#include "server/import/plan/named.h"

/* Imports DHCPv6 of pfSense and OPNsense: <dhcpdv6>, with a section per interface, and Kea's
 * <dhcp6>. */

/* How to report elements that are not imported; see struct plan_unread. */
static const struct plan_unread unread_keys[] = {
    { "ddnsupdate", plan_names_of_ipv6 },
    { "ddns_dns_server", plan_names_of_ipv6 },
    { "decline_probation_period", "write probation into the network" },
    { "numberoptions", "write them as option-N under ipv6" },
    /* the router keeps sending router advertisements */
    { "ra*", nullptr },
    { "Adv*", nullptr },
    /* these affect no client, or match our behavior */
    { "allocator", nullptr },
    { "bootfile_url", nullptr }, /* if netboot is off */
    { "ddns*", nullptr },
    { "description", nullptr },
    { "dhcpv6leaseinlocaltime", nullptr },
    { "dnsreg*", nullptr },
    { "domain", nullptr },
    { "earlydnsregpolicy", nullptr },
    { "fwrules", nullptr },
    { "ha*", nullptr },
    { "interfaces", nullptr },
    { "lexpire", nullptr },
    { "mac_sources", nullptr },
    { "maxleasetime", nullptr },
    { "pd-allocator", nullptr },
    { "pddellen", nullptr }, /* this and the next: without Kea, or without a pool */
    { "pdprefix*", nullptr },
    { "prefixlength", nullptr }, /* without a range */
    { "service_sockets_*", nullptr },
    { "subnet_id", nullptr },
    { .word = nullptr },
};

static struct tree *interface_of(const struct pfsense_import *in, const char *key)
{
    return key == nullptr ? nullptr : tree_child(tree_child(in->root, "interfaces"), key);
}

bool pfsense_address6(
    const struct pfsense_import *in,
    const char *key,
    struct ip6 *ret_own,
    struct prefix6 *ret_subnet)
{
    const char *address = tree_text(interface_of(in, key), "ipaddrv6");
    const char *length = tree_text(interface_of(in, key), "subnetv6");
    uint64_t bits = 0;

    if (address == nullptr || length == nullptr || !ip6_parse(address, ret_own) ||
        !values_parse_number(length, IP6_BITS, &bits)) {
        return false;
    }
    *ret_subnet = prefix6_of(*ret_own, (unsigned)bits);
    return true;
}

/* --- interfaces that track a prefix --- */

constexpr int ID_BITS_MAX = 32;

static bool read_number(struct tree *n, const char *name, uint64_t max, uint64_t *ret_number)
{
    return tree_text(n, name) != nullptr &&
           values_parse_number(tree_text(n, name), max, ret_number);
}

/* An interface that has changed its type may keep the other elements of tracking. */
static bool is_tracking(struct tree *interface)
{
    return tree_text_is(interface, "ipaddrv6", "track6") ||
           tree_text_is(interface, "ipaddrv6", "idassoc6");
}

/* The place of a tracking interface in the provider's prefix. */
struct place {
    const char *name; /* of that prefix */
    uint64_t id, id_bits;
};

/* The file has the prefix ID in decimal, and the delegation size as the number of its bits. If the
 * router does not go by these, the interface's /64 is a prefix of its own. */
static struct place place_of(struct pfsense_import *in, struct tree *interface)
{
    struct place at = { .name = tree_text(interface, "track6-interface") };
    struct tree *upstream = interface_of(in, at.name);
    const char *iaid = tree_text(interface, "track6_assoc_pd");

    (void)read_number(interface, "track6-prefix-id", UINT32_MAX, &at.id);
    if (!tree_text_is(upstream, "ipaddrv6", "dhcp6") ||
        tree_text(upstream, "adv_dhcp6_config_file_override") != nullptr ||
        tree_text(upstream, "adv_dhcp6_config_advanced") != nullptr ||
        !read_number(upstream, "dhcp6-ia-pd-len", ID_BITS_MAX, &at.id_bits) ||
        at.id >> at.id_bits != 0) {
        return (struct place){ .name = interface->name };
    }
    /* OPNsense asks the provider for a prefix for each IAID. */
    at.name = iaid == nullptr ? at.name : plan_text(in->plan, "%s-%s", at.name, iaid);
    return at;
}

bool pfsense_tracked(
    struct pfsense_import *in, const char *key, struct pfsense_tracked *ret_tracked)
{
    struct tree *own = interface_of(in, key);
    uint64_t host = 0;

    if (!is_tracking(own)) {
        return false;
    }

    const struct place at = place_of(in, own);

    if (!plan_name_prefix(
            in->plan, at.name, LINK_BITS - (unsigned)at.id_bits, own->line, &ret_tracked->whole)) {
        return false;
    }
    ret_tracked->link = prefix6_slot(ret_tracked->whole, LINK_BITS, at.id);
    ret_tracked->own = read_number(own, "track6_ifid", INT64_MAX, &host)
                           ? prefix6_host(ret_tracked->link, ip6_of(0, host))
                           : IP6_ANY;
    return true;
}

/* Keeps the subnets of all tracking interfaces out of the prefix pools. */
static void add_router_links(struct pfsense_import *in)
{
    struct pfsense_tracked at;

    for (struct tree *i = tree_list(in->root, "interfaces"); i != nullptr; i = i->next) {
        if (is_tracking(i) && place_of(in, i).id_bits > 0 && !pfsense_is_disabled(in, i->name) &&
            pfsense_tracked(in, i->name, &at)) {
            plan_add_router_link(in->plan, at.link.address);
        }
    }
}

/* Which addresses are relative to a subnet that tracks a prefix. */
enum relative {
    RELATIVE_SUFFIXES, /* those like ::1000 */
    RELATIVE_ALL,
};

/* In ranges and static mappings, pfSense replaces whatever prefix is written. */
static enum relative relative_leases(const struct pfsense_import *in)
{
    return in->is_opnsense ? RELATIVE_SUFFIXES : RELATIVE_ALL;
}

static struct ip6 completed(
    const struct plan *p, const struct plan_subnet *s, struct ip6 address, enum relative which)
{
    const bool is_relative = plan_is_named(p->first, s->prefix6.address) &&
                             (which == RELATIVE_ALL || ip6_high(address) >> ID_BITS_MAX == 0);

    return is_relative ? prefix6_host(s->prefix6, address) : address;
}

static struct plan_name *complete_all(
    struct plan *p, const struct plan_subnet *s, struct plan_name *list, enum relative which)
{
    struct ip6 address;

    for (struct plan_name *a = list; a != nullptr; a = a->next) {
        if (ip6_parse(a->name, &address)) {
            a->name = plan_address6_text(p, completed(p, s, address, which));
        }
    }
    return list;
}

/* Completes an end of a prefix range within @whole. OPNsense reads ::f0 as ::f0:0:0:0:0. */
static struct ip6 completed_prefix(struct prefix6 whole, struct ip6 written)
{
    const uint64_t id = ip6_high(written) != 0 ? ip6_high(written) : ip6_low(written);

    return prefix6_host(whole, ip6_of(id, 0));
}

static void note_unplaced_prefixes(struct plan *p, unsigned line)
{
    plan_note(
        p,
        PLAN_LEFT_OUT,
        line,
        "prefixes that are delegated out of the provider's: the import cannot tell which part of "
        "it they are; write a delegation");
}

/* --- shared by <dhcpdv6> and Kea --- */

static struct plan_network *add_network(
    struct pfsense_import *in, const char *key, const char *instead, unsigned line)
{
    struct pfsense_interface interface = { .name = instead };
    struct plan *p = plan_add_ipv6(in->plan);
    struct plan_network *n = p == nullptr ? nullptr : p->networks;

    if (key != nullptr) {
        (void)pfsense_interface(in, key, &interface);
    }
    while (n != nullptr && (n->interface == nullptr || strcmp(n->interface, interface.name) != 0)) {
        n = n->next;
    }
    if (n == nullptr && p != nullptr) {
        n = import_network(
            p,
            in->options,
            (struct import_named){ .name = interface.name, .instead = instead, .line = line });
    }
    if (n != nullptr) {
        n->interface = interface.name;
        n->scope.preferred = plan_usual_preferred;
    }
    return n;
}

/* Returns the values of all children @name of @n, split at spaces, semicolons and commas. */
static struct plan_name *list_of(struct plan *p, struct tree *n, const char *name)
{
    struct plan_name *all = nullptr;
    const char *items[PLAN_ITEMS_MAX];

    for (struct tree *i = tree_child(n, name); i != nullptr; i = tree_next_sibling(i)) {
        for (unsigned k = 0, n_items = plan_split(p, i->text, " ;,", items); k < n_items; k++) {
            plan_add_name(p, &all, items[k]);
        }
    }
    return all;
}

static struct plan_name *only_ipv6(struct plan *p, const struct plan_name *list)
{
    struct plan_name *left = nullptr;
    struct ip6 address;

    for (; list != nullptr; list = list->next) {
        if (ip6_parse(list->name, &address)) {
            plan_add_name(p, &left, list->name);
        }
    }
    return left;
}

static const char *time_of(struct plan *p, struct tree *n, const char *name, const char *usual)
{
    const char *text = tree_text(n, name);
    uint64_t seconds = 0;

    if (text != nullptr && !values_parse_number(text, UINT32_MAX, &seconds)) {
        plan_note(p, PLAN_PROBLEM, n->line, "%s %s: expected seconds", name, text);
    }
    return seconds == 0 ? usual : plan_duration(p, seconds);
}

/* The element names within a reservation, which differ between <dhcpdv6> and Kea. */
struct host_names {
    const char *address, *prefix, *comment, *search;
};

static void take_host(
    struct pfsense_import *in,
    struct tree *m,
    struct plan_subnet *subnet,
    const struct host_names *names)
{
    struct plan *p = in->plan->ipv6;
    const char *duid = tree_text(m, "duid");
    const char *mac = tree_text(m, "hw_address");
    struct plan_reservation host = {
        .line = m->line,
        .duid = plan_identifier(p, IDENTIFIER_DUID, duid),
        .hw_address = plan_identifier(p, IDENTIFIER_MAC, mac),
        .hostname = tree_text(m, "hostname"),
        .comment = tree_text(m, names->comment),
    };
    bool is_read = host.duid != nullptr || (duid == nullptr && host.hw_address != nullptr);

    for (const struct plan_name *a = list_of(p, m, names->address); a != nullptr; a = a->next) {
        is_read = is_read && plan_reserve6(p, &host.addresses6, a->name);
    }
    for (const struct plan_name *a = list_of(p, m, names->prefix); a != nullptr; a = a->next) {
        is_read = is_read && plan_reserve6(p, &host.prefixes, a->name);
    }
    if (!is_read) {
        plan_note(
            p,
            PLAN_PROBLEM,
            m->line,
            "an IPv6 reservation: expected a DUID, and an address or a prefix");
        m->is_reported = true;
        return;
    }
    host.addresses6 = complete_all(p, subnet, host.addresses6, relative_leases(in));
    plan_give6(p, &host.options, OPTION6_DOMAIN_SEARCH, list_of(p, m, names->search), m->line);
    (void)plan_add_copy(p, &subnet->reservations, &host);
    plan_note(p, PLAN_TAKEN, m->line, "a host");
}

/* The element names of a prefix pool of Kea, which differ between pfSense and OPNsense. */
struct pd_names {
    const char *address, *length, *delegated;
};

static void take_pd_pool(
    struct plan *p, struct tree *n, struct plan_subnet *subnet, const struct pd_names *names)
{
    const char *address = tree_text(n, names->address);
    const char *length = tree_text(n, names->length);
    struct prefix6 prefix;
    uint64_t delegated = 0;

    if (!read_number(n, names->delegated, IP6_BITS, &delegated) || address == nullptr ||
        length == nullptr || !plan_prefix6_parse(plan_text(p, "%s/%s", address, length), &prefix)) {
        plan_note(
            p,
            PLAN_PROBLEM,
            n->line,
            "a pd_pool: expected %s, %s and %s",
            names->address,
            names->length,
            names->delegated);
    } else if (plan_add_delegation(p, subnet, prefix, (unsigned)delegated, n->line) != nullptr) {
        plan_note_routes(p, n->line);
    }
}

/* --- <dhcpdv6> --- */

/* Parses <from> and <to>. Returns false if both are missing, or after a note in the import
 * report. */
static bool read_range(struct plan *p, struct tree *n, struct ip6_range *ret_range)
{
    const char *from = tree_text(n, "from");
    const char *to = tree_text(n, "to");

    if (from == nullptr && to == nullptr) {
        return false;
    }
    if (from == nullptr || to == nullptr ||
        !ip6_range_parse(plan_text(p, "%s-%s", from, to), ret_range)) {
        plan_note(
            p, PLAN_PROBLEM, n->line, "%s: expected two IPv6 addresses; nobody gets them", n->name);
        return false;
    }
    return true;
}

static void take_range(struct pfsense_import *in, struct tree *n, struct plan_subnet *subnet)
{
    struct plan *p = in->plan->ipv6;
    struct ip6_range range;

    if (read_range(p, n, &range)) {
        range.first = completed(p, subnet, range.first, relative_leases(in));
        range.last = completed(p, subnet, range.last, relative_leases(in));
        (void)plan_add_pool6(p, subnet, range, n->line);
    }
}

/* @whole is the prefix that the interface tracks, or has the length 0. */
static void take_prefix_range(
    struct plan *p, struct tree *n, struct plan_subnet *subnet, struct prefix6 whole)
{
    struct ip6_range range;
    uint64_t length = 0;

    if (!read_range(p, n, &range)) {
        return;
    }
    (void)read_number(n, "prefixlength", IP6_BITS, &length);
    if (whole.length > 0 && ip6_high(range.last) >> ID_BITS_MAX == 0) {
        range.first = completed_prefix(whole, range.first);
        range.last = completed_prefix(whole, range.last);
        if (length <= whole.length || ip6_compare(range.first, range.last) > 0) {
            note_unplaced_prefixes(p, n->line);
            return;
        }
    }
    plan_add_delegations(
        p, subnet, range, (unsigned)length, &(struct plan_pool){ .line = n->line });
    plan_note_routes(p, n->line);
}

/* Each backend of pfSense has its own elements for prefix delegation, and ignores the other's. */
static void take_prefixes(
    struct pfsense_import *in,
    struct tree *section,
    struct plan_subnet *subnet,
    struct prefix6 whole)
{
    static const struct pd_names names = { "pdprefix", "pdprefixlen", "pddellen" };
    struct tree *range = tree_child(section, "prefixrange");

    if (!tree_text_is(in->root, "dhcpbackend", "kea")) {
        take_prefix_range(in->plan->ipv6, range, subnet, whole);
        return;
    }
    if (range != nullptr) {
        range->is_reported = true;
    }
    if (tree_text(section, names.address) != nullptr) {
        take_pd_pool(in->plan->ipv6, section, subnet, &names);
    }
}

static void take_ranges(struct pfsense_import *in, struct tree *section, struct plan_subnet *subnet)
{
    take_range(in, tree_child(section, "range"), subnet);
    for (struct tree *pool = tree_child(section, "pool"); pool != nullptr;
         pool = tree_next_sibling(pool)) {
        (void)tree_child(pool, "descr");
        take_range(in, tree_child(pool, "range"), subnet);
    }
}

/* If the section has no DNS servers, clients get the router itself if it runs a resolver, else the
 * router's DNS servers. @own is :: if the router's address is unknown. */
static void take_options(
    struct pfsense_import *in,
    struct tree *section,
    const struct plan_subnet *subnet,
    struct ip6 own,
    struct plan_option **list)
{
    struct plan *p = in->plan->ipv6;
    struct tree *system = tree_child(in->root, "system");
    struct plan_name router = { .name = plan_address6_text(p, own) };
    struct plan_name *servers = list_of(p, section, "dnsserver");
    const bool sends_dns = !tree_text_is(section, "dhcp6c-dns", "disabled");
    const struct plan_name *domains = list_of(p, section, "domainsearchlist");
    const struct plan_name url = { .name = tree_text(section, "bootfile_url") };

    if (servers == nullptr) {
        servers = pfsense_has_dns(in) ? &router : only_ipv6(p, list_of(p, system, "dnsserver"));
    }
    if (sends_dns && servers == &router && ip6_is_any(own)) {
        plan_note_router_dns(p, section->line);
    } else if (sends_dns) {
        servers = complete_all(p, subnet, servers, RELATIVE_SUFFIXES);
        plan_give6(p, list, OPTION6_DNS_SERVERS, servers, section->line);
    }
    domains = domains == nullptr && in->is_opnsense ? list_of(p, system, "domain") : domains;
    plan_give6(p, list, OPTION6_DOMAIN_SEARCH, domains, section->line);
    plan_give6(
        p,
        list,
        OPTION6_SNTP_SERVERS,
        complete_all(p, subnet, only_ipv6(p, list_of(p, section, "ntpserver")), RELATIVE_SUFFIXES),
        section->line);
    if (pfsense_is_on(section, "netboot") && url.name != nullptr) {
        plan_give6(p, list, OPTION6_BOOT_FILE_URL, &url, section->line);
    }
}

static void note_no_prefix(struct pfsense_import *in, const char *key, unsigned line)
{
    struct pfsense_interface interface;

    (void)pfsense_interface(in, key, &interface);
    plan_note(
        in->plan,
        PLAN_LEFT_OUT,
        line,
        "the DHCPv6 server of %s, whose interface neither has a fixed IPv6 address nor tracks a "
        "prefix: write its subnet under ipv6",
        interface.name);
}

/* The pools of the server that OPNsense runs by itself on a tracking interface. It delegates the
 * upper half of the provider's prefix. */
static void add_automatic_pools(struct plan *p, struct plan_subnet *subnet, struct prefix6 whole)
{
    const uint64_t link = ip6_high(subnet->prefix6.address);
    const struct ip6_range range = { ip6_of(link, 0x1000), ip6_of(link, 0x2000) };
    const unsigned id_bits = LINK_BITS - (unsigned)whole.length;

    (void)plan_add_pool6(p, subnet, range, subnet->line);
    if (id_bits > 2) {
        const struct prefix6 half = prefix6_slot(whole, whole.length + 1u, 1);

        (void)plan_add_delegation(p, subnet, half, LINK_BITS - (id_bits + 2) / 4, subnet->line);
        plan_note_routes(p, subnet->line);
    }
}

static bool is_automatic(const struct pfsense_import *in, const char *key)
{
    struct tree *interface = interface_of(in, key);

    return in->is_opnsense && tree_text_is(interface, "ipaddrv6", "track6") &&
           !pfsense_is_on(interface, "dhcpd6track6allowoverride");
}

static void take_section(struct pfsense_import *in, struct tree *section)
{
    static const struct host_names names = { "ipaddrv6", "pdprefix", "descr", "domainsearchlist" };
    struct plan *p = nullptr;
    struct plan_network *n = nullptr;
    struct plan_subnet *subnet = nullptr;
    struct pfsense_tracked at = {};

    if (!pfsense_address6(in, section->name, &at.own, &at.link) &&
        !pfsense_tracked(in, section->name, &at)) {
        note_no_prefix(in, section->name, section->line);
        return;
    }
    n = add_network(in, section->name, section->name, section->line);
    p = in->plan->ipv6;
    subnet = n == nullptr ? nullptr : plan_subnet6(p, n, at.link);
    if (subnet == nullptr) {
        return;
    }
    subnet->line = section->line;
    section->subject = plan_text(p, "DHCPv6 on %s", n->interface);
    n->rapid_commit = in->is_opnsense ? "yes" : nullptr;
    plan_fix_lease_time(&n->scope, time_of(p, section, "defaultleasetime", "2h"));
    take_ranges(in, section, subnet);
    take_prefixes(in, section, subnet, at.whole);
    if (is_automatic(in, section->name)) {
        add_automatic_pools(p, subnet, at.whole);
    }
    plan_exclude6(p, subnet, (struct ip6_range){ at.own, at.own });
    take_options(in, section, subnet, at.own, &n->scope.options);
    for (struct tree *m = tree_child(section, "staticmap"); m != nullptr;
         m = tree_next_sibling(m)) {
        if (m->inside != nullptr) {
            take_host(in, m, subnet, &names);
        }
    }
    plan_note(p, PLAN_TAKEN, section->line, "a DHCPv6 server");
    tree_note_rest(p, section, unread_keys);
}

static bool is_switched_on(struct tree *section)
{
    return pfsense_is_on(section, "enable") && !tree_text_is(section, "enable", "-1");
}

static struct tree *kea_of(const struct pfsense_import *in)
{
    return tree_child(tree_child(tree_child(in->root, "OPNsense"), "Kea"), "dhcp6");
}

/* Returns true if Kea or dnsmasq has replaced the automatic server of the interface @key. */
static bool has_other_server(const struct pfsense_import *in, const char *key)
{
    struct tree *kea = kea_of(in);

    for (struct tree *n = tree_list(kea, "subnets"); n != nullptr; n = n->next) {
        if (tree_text_is(n, "interface", key) &&
            pfsense_is_on(tree_child(kea, "general"), "enabled")) {
            return true;
        }
    }
    return opnsense_has_range6(in, key);
}

static bool take_sections(struct pfsense_import *in)
{
    struct tree *all = tree_child(in->root, "dhcpdv6");
    bool is_on = false;

    for (struct tree *s = all == nullptr ? nullptr : all->inside; s != nullptr; s = s->next) {
        if (is_switched_on(s) && !is_automatic(in, s->name) && !pfsense_is_disabled(in, s->name)) {
            take_section(in, s);
            is_on = true;
        }
    }
    /* An automatic server reads nothing of its section but the switch. */
    for (struct tree *i = tree_list(in->root, "interfaces"); i != nullptr; i = i->next) {
        if (is_automatic(in, i->name) && !tree_text_is(tree_child(all, i->name), "enable", "-1") &&
            !pfsense_is_disabled(in, i->name) && !has_other_server(in, i->name)) {
            take_section(in, &(struct tree){ .name = i->name, .line = i->line });
            is_on = true;
        }
    }
    return is_on;
}

/* --- Kea of OPNsense --- */

static void take_kea_pools(struct plan *p, struct tree *n, struct plan_subnet *subnet)
{
    const char *text = tree_text(n, "pools");
    const char *items[PLAN_ITEMS_MAX];
    unsigned n_items =
        text == nullptr ? 0 : plan_split(p, opnsense_without_gaps(p, text), " ,", items);

    /* The dynamic pool is the /64 or ::1000-::2000, depending on the version. */
    if (plan_is_named(p->first, subnet->prefix6.address)) {
        (void)plan_add_pool6(p, subnet, prefix6_range(subnet->prefix6), n->line);
        return;
    }
    for (unsigned i = 0; i < n_items; i++) {
        struct prefix6 prefix;
        struct ip6_range range;

        if (plan_prefix6_parse(items[i], &prefix)) {
            (void)plan_add_pool6(p, subnet, prefix6_range(prefix), n->line);
        } else if (ip6_range_parse(items[i], &range)) {
            (void)plan_add_pool6(p, subnet, range, n->line);
        } else {
            plan_note(
                p,
                PLAN_PROBLEM,
                n->line,
                "the pool %s: expected FIRST-LAST, or a prefix",
                items[i]);
        }
    }
}

/* @own is :: if the router's address is unknown. */
static void take_kea_options(
    struct pfsense_import *in, struct tree *n, struct ip6 own, struct plan_option **list)
{
    struct plan *p = in->plan->ipv6;
    struct plan_name *servers = list_of(p, tree_child(n, "option_data"), "dns_servers");
    struct plan_name *domains = list_of(p, tree_child(n, "option_data"), "domain_search");

    if (tree_text_is(n, "option_data_autocollect", "1")) {
        domains =
            domains != nullptr ? domains : list_of(p, tree_child(in->root, "system"), "domain");
        if (servers == nullptr && ip6_is_any(own)) {
            plan_note_router_dns(p, n->line);
        } else if (servers == nullptr) {
            plan_add_name(p, &servers, plan_address6_text(p, own));
        }
    }
    plan_give6(p, list, OPTION6_DNS_SERVERS, servers, n->line);
    plan_give6(p, list, OPTION6_DOMAIN_SEARCH, domains, n->line);
}

/* Returns nullptr after a note in the import report. */
static struct plan_subnet *take_kea_subnet(
    struct pfsense_import *in, struct tree *n, const char *time)
{
    const bool is_dynamic = tree_text_is(n, "dynamic_prefix", "1");
    const char *fixed = tree_text(n, "subnet");
    const char *text = is_dynamic ? tree_text(n, "interface") : fixed;
    struct plan_network *network = nullptr;
    struct plan_subnet *subnet = nullptr;
    struct plan *p = nullptr;
    struct pfsense_tracked at = {};

    (void)pfsense_address6(in, tree_text(n, "interface"), &at.own, &at.link);
    if (text == nullptr ||
        !(is_dynamic ? pfsense_tracked(in, text, &at) : plan_prefix6_parse(text, &at.link)) ||
        ip6_high(at.link.address) == 0) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            n->line,
            "a DHCPv6 subnet whose prefix is neither fixed nor tracked: write it under ipv6");
        n->is_reported = true;
        return nullptr;
    }
    network = add_network(in, tree_text(n, "interface"), text, n->line);
    p = in->plan->ipv6;
    subnet = network == nullptr ? nullptr : plan_subnet6(p, network, at.link);
    if (subnet == nullptr) {
        return nullptr;
    }
    subnet->line = n->line;
    n->subject = plan_text(p, "clients of %s", text);
    plan_fix_lease_time(&subnet->scope, time_of(p, n, "valid_lifetime", time));
    take_kea_pools(p, n, subnet);
    take_kea_options(in, n, at.own, &subnet->scope.options);
    plan_note(p, PLAN_TAKEN, n->line, "a subnet");
    return subnet;
}

/* Returns the subnet that @n refers to by uuid, or nullptr after a note in the import report. */
static struct plan_subnet *referenced_subnet(
    struct plan *p, const struct name_index *subnets, struct tree *n)
{
    const char *uuid = tree_text(n, "subnet");
    struct plan_subnet *subnet = uuid == nullptr ? nullptr : name_index_find(subnets, uuid);

    if (subnet == nullptr) {
        plan_note(
            p, PLAN_LEFT_OUT, n->line, "a %s of DHCPv6 whose subnet is not imported", n->name);
        n->is_reported = true;
    }
    return subnet;
}

/* Returns the largest prefix that begins with the /64 of the dynamic subnet @uuid, within the range
 * of IDs that its interface reserves. */
static struct prefix6 reserved_block(
    struct pfsense_import *in, const char *uuid, struct prefix6 link)
{
    struct tree *n = tree_list(kea_of(in), "subnets");
    struct pfsense_tracked at;
    uint64_t n_ids = 0;

    while (n != nullptr && (n->id == nullptr || strcmp(n->id, uuid) != 0)) {
        n = n->next;
    }

    const char *key = tree_text(n, "interface");

    if (!pfsense_tracked(in, key, &at) ||
        !read_number(interface_of(in, key), "track6_prefix_range", UINT32_MAX, &n_ids) ||
        n_ids == 0) {
        return link;
    }
    link = plan_largest_prefix(link, ip6_of(ip6_high(link.address) + n_ids - 1, UINT64_MAX));
    return link.length < at.whole.length ? at.whole : link;
}

/* A dynamic subnet delegates the upper half of its reserved block. */
static void take_kea_prefixes(struct pfsense_import *in, struct tree *n, struct plan_subnet *subnet)
{
    static const struct pd_names names = { "prefix", "prefix_len", "delegated_len" };
    struct plan *p = in->plan->ipv6;
    uint64_t length = 0;

    if (!plan_is_named(in->plan, subnet->prefix6.address)) {
        take_pd_pool(p, n, subnet, &names);
        return;
    }

    const struct prefix6 block = reserved_block(in, tree_text(n, "subnet"), subnet->prefix6);

    n->is_reported = true;
    if (block.length >= LINK_BITS || !read_number(n, names.delegated, IP6_BITS, &length)) {
        note_unplaced_prefixes(p, n->line);
    } else if (
        plan_add_delegation(
            p, subnet, prefix6_slot(block, block.length + 1u, 1), (unsigned)length, n->line) !=
        nullptr) {
        plan_note_routes(p, n->line);
    }
}

static void take_kea(struct pfsense_import *in, struct tree *kea)
{
    static const struct host_names names = {
        "ip_address", "prefix", "description", "domain_search"
    };
    struct tree *general = tree_child(kea, "general");
    const char *time = time_of(in->plan, general, "valid_lifetime", plan_duration(in->plan, 4000));
    struct name_index subnets = {};
    struct plan_subnet *subnet = nullptr;

    for (struct tree *n = tree_list(kea, "subnets"); n != nullptr; n = n->next) {
        subnet = take_kea_subnet(in, n, time);
        if (subnet != nullptr && n->id != nullptr) {
            name_index_put(&subnets, &in->plan->arena, n->id, subnet);
        }
    }
    for (struct tree *n = tree_list(kea, "pd_pools"); n != nullptr; n = n->next) {
        subnet = referenced_subnet(in->plan, &subnets, n);
        if (subnet != nullptr) {
            take_kea_prefixes(in, n, subnet);
        }
    }
    for (struct tree *n = tree_list(kea, "reservations"); n != nullptr; n = n->next) {
        subnet = referenced_subnet(in->plan, &subnets, n);
        if (subnet != nullptr) {
            take_host(in, n, subnet, &names);
        }
    }
    if (pfsense_is_on(general, "manual_config") || tree_list(kea, "subnets") == nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            kea->line,
            "what Kea serves in IPv6 beside the subnets of this file: import "
            "/usr/local/etc/kea/kea-dhcp6.conf with leasehold import kea");
    }
    kea->subject = "Kea's DHCPv6";
    tree_note_rest(in->plan, kea, unread_keys);
}

bool pfsense_take_ipv6(struct pfsense_import *in)
{
    struct tree *kea = kea_of(in);
    bool is_kea_on = pfsense_is_on(tree_child(kea, "general"), "enabled");
    bool is_on = take_sections(in);

    if (is_kea_on) {
        take_kea(in, kea);
    }
    add_router_links(in);
    if (is_on && tree_text(tree_child(in->root, "kea6"), "custom_kea_config") != nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            tree_child(in->root, "kea6")->line,
            "the settings that somebody wrote by hand for Kea (custom_kea_config): import "
            "/usr/local/etc/kea/kea-dhcp6.conf with leasehold import kea");
    }
    return is_on || is_kea_on;
}
