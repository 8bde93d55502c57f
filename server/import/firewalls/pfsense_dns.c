#include <string.h>

#include "proto/dns/reverse.h"
#include "server/import/firewalls/pfsense_parts.h"
#include "server/import/plan/dns.h"

/* Imports the DNS registration of pfSense and OPNsense: DDNS, or the router's own resolver. */

/* The DDNS configuration of one subnet. */
struct updates {
    struct plan_subnet *subnet;
    struct plan_dns_config config;
    const char *zone, *reverse_zone; /* the second may be nullptr */
    const char *servers[2], *ports[2];
    struct plan_dns_key key;
};

static void take_updates(struct plan *p, const struct updates *u)
{
    const char *const zones[] = { u->zone, u->reverse_zone };

    for (unsigned i = 0; i < ARRAY_LENGTH(zones); i++) {
        struct plan_dns_zone *z = zones[i] == nullptr ? nullptr : plan_dns_zone(p, zones[i]);

        if (z != nullptr && z->servers == nullptr) {
            z->key = u->key.name;
            plan_add_dns_server(p, z, u->servers[0], u->ports[0], u->config.line);
            plan_add_dns_server(p, z, u->servers[1], u->ports[1], u->config.line);
        }
    }
    plan_add_dns_key(p, u->key);
    plan_set_dns_config(p, u->subnet, u->config);
}

static const char *either(const char *first, const char *second)
{
    return first != nullptr ? first : second;
}

static struct plan_subnet *subnet_of(const struct pfsense_import *in, const struct tree *section)
{
    struct pfsense_interface interface;

    return pfsense_interface(in, section->name, &interface)
               ? plan_subnet_of(in->plan, interface.address)
               : nullptr;
}

static void take_section(struct pfsense_import *in, struct tree *n, struct plan_subnet *subnet)
{
    const char *domain = either(tree_text(n, "ddnsdomain"), plan_domain_of(in->plan, subnet));
    char reverse[DNS_REVERSE_TEXT_MAX];
    const struct updates u = {
        .subnet = subnet,
        .config = { .line = tree_child(n, "ddnsupdate")->line,
                   .domain = domain,
                   .is_updated = true },
        .zone = domain,
        .reverse_zone =
            dns_reverse_format(dns_reverse_zone(ip_prefix_of4(subnet->prefix), 0), reverse),
        .servers = { tree_text(n, "ddnsdomainprimary"), tree_text(n, "ddnsdomainsecondary") },
        .ports = { tree_text(n, "ddnsdomainprimaryport"), tree_text(n, "ddnsdomainsecondaryport") },
        .key = { .line = n->line,
                   .name = tree_text(n, "ddnsdomainkeyname"),
                   .algorithm = either(
                     tree_text(n, "ddnsdomainkeyalgorithm"), tree_text(n, "ddnsdomainalgorithm")),
                   .secret = tree_text(n, "ddnsdomainkey") },
    };

    take_updates(in->plan, &u);
    if (tree_text_is(n, "ddnsclientupdates", "allow")) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            tree_child(n, "ddnsclientupdates")->line,
            "ddnsclientupdates: %s",
            plan_lost_client_updates);
    }
    for (struct tree *i = n->inside; i != nullptr; i = i->next) {
        const char *own = tree_text(i, "ddnsdomain");

        if (own != nullptr && !tree_text_is(i, "ddnsdomain", either(domain, ""))) {
            plan_note(
                in->plan,
                PLAN_LEFT_OUT,
                i->line,
                "the DNS domain %.80s of a pool or static mapping: a network has one zone here",
                own);
        }
    }
}

/* --- the resolver of the router --- */

/* Returns the element that makes an enabled resolver register DHCP leases, or nullptr. */
static struct tree *registers_in(struct tree *resolver, const char *on)
{
    if (!pfsense_is_on(resolver, on)) {
        return nullptr;
    }
    return pfsense_is_on(resolver, "regdhcp")         ? tree_child(resolver, "regdhcp")
           : pfsense_is_on(resolver, "regdhcpstatic") ? tree_child(resolver, "regdhcpstatic")
                                                      : nullptr;
}

static struct tree *registers(const struct pfsense_import *in, struct tree *section)
{
    struct tree *plus = tree_child(tree_child(in->root, "OPNsense"), "unboundplus");
    struct tree *kea = tree_child(in->root, "kea");
    struct tree *found = nullptr;

    if (tree_text_is(in->root, "dhcpbackend", "kea")) {
        return tree_text_is(section, "dnsregpolicy", "enable") ? tree_child(section, "dnsregpolicy")
               : tree_text_is(section, "dnsregpolicy", "disable") ? nullptr
                                                                  : tree_child(kea, "dnsreg");
    }
    found = registers_in(tree_child(plus, "general"), "enabled");
    found = found != nullptr ? found : registers_in(tree_child(in->root, "unbound"), "enable");
    return found != nullptr ? found : registers_in(tree_child(in->root, "dnsmasq"), "enable");
}

static void take_registered(struct pfsense_import *in, struct tree *on, struct plan_subnet *subnet)
{
    bool is_dnsmasq = tree_is(on->outer, "dnsmasq");
    const char *domain = either(
        tree_text(on->outer, "regdhcpdomain"), tree_text(tree_child(in->root, "system"), "domain"));

    plan_set_dns_config(
        in->plan,
        subnet,
        (struct plan_dns_config){
            .line = on->line,
            .domain = either(plan_domain_of(in->plan, subnet), domain),
            .advice = plan_text(
                in->plan,
                "in place of registering leases, let the router forward this domain to the nodes "
                "(%s): leasehold names forward %s prints the entries",
                is_dnsmasq || !in->is_opnsense ? "Domain Overrides" : "Query Forwarding",
                is_dnsmasq ? "dnsmasq" : "unbound") });
}

void pfsense_take_dns(struct pfsense_import *in, struct tree *section)
{
    struct plan_subnet *subnet = subnet_of(in, section);
    struct tree *on = registers(in, section);

    if (subnet != nullptr && pfsense_is_on(section, "ddnsupdate")) {
        take_section(in, section, subnet);
    } else if (subnet != nullptr && on != nullptr) {
        take_registered(in, on, subnet);
    }
}

void opnsense_take_dns(struct pfsense_import *in, struct tree *n)
{
    const char *text = tree_text(n, "subnet");
    const char *zone = tree_text(n, "ddns_forward_zone");
    struct ip4_prefix prefix;
    struct updates u = {
        .config = { .line = n->line,
                   .domain = either(tree_text(n, "ddns_qualifying_suffix"), zone),
                   .is_updated = true },
        .zone = zone,
        .reverse_zone = tree_text(n, "ddns_reverse_zone"),
        .servers = { tree_text(n, "ddns_dns_server") },
        .ports = { tree_text(n, "ddns_dns_port") },
        .key = { .line = n->line,
                   .name = tree_text(n, "ddns_domain_key_name"),
                   .algorithm = tree_text(n, "ddns_domain_key_algorithm"),
                   .secret = tree_text(n, "ddns_domain_key_secret") },
    };
    struct tree *on = registers(in, n);

    u.subnet = text != nullptr && plan_prefix_parse(text, &prefix)
                   ? plan_subnet_of(in->plan, prefix.network)
                   : nullptr;
    if (u.subnet != nullptr && u.servers[0] != nullptr) {
        take_updates(in->plan, &u);
    } else if (u.subnet != nullptr && on != nullptr) {
        take_registered(in, on, u.subnet);
    }
}
