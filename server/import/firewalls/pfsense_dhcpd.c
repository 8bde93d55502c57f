#include <string.h>

#include "server/import/firewalls/pfsense_parts.h"

/* Imports <dhcpd>, which has a section per interface with its pools and static mappings. Both
 * firewalls generate dhcpd.conf from it, so the same statements are generated here. */

/* How to report elements that are not imported; see struct plan_unread. */
static const struct plan_unread unread_keys[] = {
    /* pfsense_dns.c reads these later */
    { "dnsreg*", nullptr },
    { "earlydnsregpolicy", nullptr },
    /* unused if netboot is off */
    { "filename*", nullptr },
    { "uefihttpboot", nullptr },
    /* these affect no client, or match our behavior */
    { "arp_table_*", nullptr },
    { "ddns*", nullptr },
    { "descr", nullptr },
    { "dhcpleaseinlocaltime", nullptr },
    { "disableauthoritative", nullptr },
    { "failover_*", nullptr },
    { "nonak", nullptr },
    { "omapi*", nullptr },
    { "statsgraph", nullptr },
    { .word = nullptr },
};

/* --- static mappings --- */

/* The firewalls replace dots and spaces in a host name with '_'. */
static const char *host_name(struct pfsense_import *in, const char *text)
{
    char *name = arena_alloc(&in->plan->arena, strlen(text) + 1);

    for (size_t i = 0; name != nullptr && i <= strlen(text); i++) {
        name[i] = (char)(text[i] == '.' || text[i] == ' ' ? '_' : text[i]);
    }
    return name == nullptr ? "" : name;
}

/* Generates the host's MAC address, client identifier and fixed address. */
static void put_identifiers(struct pfsense_import *in, struct pfsense_list *inside, struct tree *m)
{
    const char *mac = tree_text(m, "mac");
    const char *id = tree_text(m, "cid");
    const char *address = tree_text(m, "ipaddr");

    if (mac != nullptr) {
        (void)pfsense_put(in, inside, m->line, "hardware ethernet %s;", pfsense_bare(in, mac));
    }
    if (address != nullptr) {
        (void)pfsense_put(in, inside, m->line, "fixed-address %s;", pfsense_bare(in, address));
    }
    if (id != nullptr) {
        (void)pfsense_put(
            in, inside, m->line, "option dhcp-client-identifier %s;", pfsense_quoted(in, id));
    }
}

static void put_host(
    struct pfsense_import *in, const struct pfsense_section *s, struct tree *m, unsigned number)
{
    struct pfsense_list inside = {};
    const char *id = plan_text(in->plan, "%s-host-%u", s->key, number);
    const char *gateway = tree_text(m, "gateway");
    const char *hostname = tree_text(m, "hostname");
    const char *comment = tree_text(m, "descr");
    struct dhcpd_statement *host = nullptr;

    put_identifiers(in, &inside, m);
    m->subject = plan_text(in->plan, "a static mapping of %s", s->interface.name);
    if (hostname != nullptr) {
        hostname = pfsense_quoted(in, host_name(in, hostname));
        (void)pfsense_put(in, &inside, m->line, "option host-name %s;", hostname);
    }
    /* Even an empty comment keeps the generated name of the host from becoming its comment. */
    comment = pfsense_quoted(in, comment == nullptr ? "" : comment);
    (void)pfsense_put(in, &inside, m->line, "comment %s;", comment);
    if (gateway != nullptr && strcmp(gateway, "none") != 0) {
        (void)pfsense_put(in, &inside, m->line, "option routers %s;", pfsense_bare(in, gateway));
    }
    pfsense_put_definitions(in, s->top, m, id);
    pfsense_put_values(in, &inside, m, s->node, id);
    host = pfsense_put(in, s->top, m->line, "host s_%s_%u { }", s->key, number);
    if (host != nullptr) {
        host->inside = inside.first;
    }
}

/* --- sections --- */

/* Gateway and DNS server default to the router's own address, as in the firewalls. */
static void put_servers(
    struct pfsense_import *in, const struct pfsense_section *s, struct pfsense_list *subnet)
{
    const char *gateway = tree_text(s->node, "gateway");
    char address[IP4_TEXT_MAX];

    (void)ip4_format(s->interface.address, address);
    if (gateway == nullptr || strcmp(gateway, "none") != 0) {
        (void)pfsense_put(
            in,
            subnet,
            s->node->line,
            "option routers %s;",
            gateway == nullptr ? address : pfsense_bare(in, gateway));
    }
    if (tree_text(s->node, "dnsserver") == nullptr && pfsense_has_dns(in)) {
        (void)pfsense_put(in, subnet, s->node->line, "option domain-name-servers %s;", address);
    }
}

/* Generates the WPAD option 252, with the URL of the proxy auto-config file of OPNsense. */
static void put_proxy(
    struct pfsense_import *in, const struct pfsense_section *s, struct pfsense_list *subnet)
{
    struct tree *system = tree_child(in->root, "system");
    const char *domain = tree_text(system, "domain");
    const char *protocol = tree_text(tree_child(system, "webgui"), "protocol");
    const char *port = tree_text(tree_child(system, "webgui"), "port");
    const char *url = nullptr;

    if (!pfsense_is_on(s->node, "wpad") || domain == nullptr) {
        return;
    }
    if (port == nullptr) {
        port = protocol != nullptr && strcmp(protocol, "https") == 0 ? "443" : "80";
    }
    url = plan_text(
        in->plan,
        "%s://wpad.%s:%s/wpad.dat",
        protocol == nullptr ? "https" : protocol,
        domain,
        port);
    (void)pfsense_put(in, s->top, s->node->line, "option pac-webui code 252 = text;");
    (void)pfsense_put(
        in,
        subnet,
        tree_child(s->node, "wpad")->line,
        "option pac-webui %s;",
        pfsense_quoted(in, url));
}

static void put_subnet(struct pfsense_import *in, const struct pfsense_section *s)
{
    struct pfsense_list inside = {};
    struct pfsense_list network = {};
    struct dhcpd_statement *block = nullptr;
    char address[IP4_TEXT_MAX];
    char mask[IP4_TEXT_MAX];
    unsigned number = 0;

    put_servers(in, s, &inside);
    put_proxy(in, s, &inside);
    pfsense_put_definitions(in, s->top, s->node, s->key);
    pfsense_put_values(in, &inside, s->node, nullptr, s->key);
    pfsense_put_pool(in, s, &inside, s->node, 0);
    for (struct tree *p = tree_child(s->node, "pool"); p != nullptr; p = tree_next_sibling(p)) {
        number++;
        pfsense_put_definitions(in, s->top, p, plan_text(in->plan, "%s-%u", s->key, number));
        pfsense_put_pool(in, s, &inside, p, number);
        p->subject = plan_text(in->plan, "a pool of %s", s->interface.name);
    }
    if (pfsense_is_on(s->node, "disablepingcheck")) {
        (void)pfsense_put(in, &inside, s->node->line, "ping-check false;");
    }
    if (pfsense_is_on(s->node, "ignoreclientuids") || pfsense_is_on(s->node, "ignoreuids")) {
        (void)pfsense_put(in, &inside, s->node->line, "ignore-client-uids true;");
    }
    if (pfsense_is_on(s->node, "ignorebootp")) {
        (void)pfsense_put(in, &inside, s->node->line, "ignore bootp;");
    }
    block = pfsense_put(
        in,
        &network,
        s->node->line,
        "subnet %s netmask %s { }",
        ip4_format(s->interface.prefix.network, address),
        ip4_format(ip4_prefix_mask(s->interface.prefix), mask));
    if (block != nullptr) {
        block->inside = inside.first;
    }
    block = pfsense_put(
        in,
        s->top,
        s->node->line,
        "shared-network %s %s { }",
        pfsense_quoted(in, s->interface.name),
        pfsense_quoted(in, s->key));
    if (block != nullptr) {
        block->inside = network.first;
    }
}

/* Returns true if DHCP or the interface is disabled. */
static bool is_switched_off(const struct pfsense_import *in, struct tree *section)
{
    return !pfsense_is_on(section, "enable") || pfsense_is_disabled(in, section->name);
}

static void take_section(struct pfsense_import *in, struct tree *n, struct pfsense_list *top)
{
    struct pfsense_section s = { .node = n, .key = n->name, .top = top };
    unsigned number = 0;

    if (is_switched_off(in, n)) {
        plan_note(in->plan, PLAN_UNRELATED, n->line, "dhcp of %s, which is switched off", n->name);
        return;
    }
    if (!pfsense_interface(in, n->name, &s.interface)) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            n->line,
            "the clients of %s: its interface has no address of its own in the file; write a "
            "static one and save the file again",
            n->name);
        return;
    }
    put_subnet(in, &s);
    for (struct tree *m = tree_child(n, "staticmap"); m != nullptr; m = tree_next_sibling(m)) {
        put_host(in, &s, m, number++);
    }
    if (pfsense_is_on(n, "staticarp")) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            tree_child(n, "staticarp")->line,
            "static ARP on %s: the router talks only to the hosts of its own static mappings, and "
            "learns of no reservation that you add here; turn it off before the cutover",
            s.interface.name);
    }
    n->subject = s.interface.name;
    tree_note_rest(in->plan, n, unread_keys);
}

/* If the router runs no resolver, clients get the router's own DNS servers. */
static void put_system_dns(struct pfsense_import *in, struct tree *system, struct pfsense_list *top)
{
    const char *list = "";
    unsigned line = 0;

    for (struct tree *d = tree_child(system, "dnsserver"); d != nullptr; d = tree_next_sibling(d)) {
        struct ip4 address = IP4_ANY;

        if (ip4_parse(d->text, &address)) {
            list = plan_text(in->plan, "%s%s%s", list, list[0] == '\0' ? "" : ", ", d->text);
            line = d->line;
        }
    }
    if (list[0] != '\0' && !pfsense_has_dns(in)) {
        (void)pfsense_put(in, top, line, "option domain-name-servers %s;", list);
    }
}

/* The first section sets these parameters for all sections, even if it is disabled. */
static void put_params(struct pfsense_import *in, struct tree *dhcpd, struct pfsense_list *top)
{
    struct tree *first = dhcpd->inside;

    while (first != nullptr && first->inside == nullptr) {
        first = first->next;
    }
    if (!pfsense_is_on(first, "disableauthoritative")) {
        (void)pfsense_put(in, top, dhcpd->line, "authoritative;");
    }
    if (pfsense_is_on(first, "alwaysbroadcast")) {
        (void)pfsense_put(in, top, dhcpd->line, "always-broadcast on;");
    }
}

int pfsense_import_dhcpd(struct pfsense_import *in, struct tree *dhcpd)
{
    struct tree *system = tree_child(in->root, "system");
    const char *domain = tree_text(system, "domain");
    struct pfsense_list top = {};

    put_params(in, dhcpd, &top);
    (void)pfsense_put(in, &top, dhcpd->line, "default-lease-time 7200; max-lease-time 86400;");
    (void)pfsense_put(in, &top, dhcpd->line, "option ldap-server code 95 = text;");
    (void)pfsense_put(in, &top, dhcpd->line, "option arch code 93 = unsigned integer 16;");
    if (domain != nullptr) {
        (void)pfsense_put(
            in,
            &top,
            tree_child(system, "domain")->line,
            "option domain-name %s;",
            pfsense_quoted(in, domain));
    }
    put_system_dns(in, system, &top);
    if (tree_text(tree_child(in->root, "kea"), "custom_kea_config") != nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            tree_child(in->root, "kea")->line,
            "the settings that somebody wrote by hand for Kea (custom_kea_config): import "
            "/usr/local/etc/kea/kea-dhcp4.conf with leasehold import kea");
    }
    for (struct tree *n = dhcpd->inside; n != nullptr; n = n->next) {
        take_section(in, n, &top);
    }

    int r = import_dhcpd_statements(in->plan, top.first, in->options);

    for (struct tree *n = dhcpd->inside; n != nullptr; n = n->next) {
        if (!is_switched_off(in, n)) {
            pfsense_take_dns(in, n);
        }
    }
    return r;
}
