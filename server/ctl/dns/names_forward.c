#include <stdio.h>
#include <string.h>

#include "base/pasted.h"
#include "proto/dns/question.h"
#include "server/config/values.h"
#include "server/ctl/dns/names.h"
#include "server/ctl/dns/names_zones.h"
#include "server/ctl/output/export_file.h"
#include "storage/settings/names.h"

/* `leasehold names forward`: prints the configuration that makes a resolver forward the cluster's
 * zones to the nodes (conditional forwarding). */

enum { LOOPBACK = 127 };

struct forward {
    struct names_zones zones;
    unsigned n_nodes;

    struct {
        char address[IP4_TEXT_MAX];
        uint16_t port;
    } nodes[MEMBERS_MAX];

    bool has_loopback, has_other_port;
};

/* --- the addresses of the nodes --- */

static void add_node(struct forward *f, struct ip4 address, uint16_t port)
{
    (void)ip4_format(address, f->nodes[f->n_nodes].address);
    f->nodes[f->n_nodes++].port = port;
    f->has_loopback = f->has_loopback || address.value >> 24 == LOOPBACK;
    f->has_other_port = f->has_other_port || port != DNS_PORT;
}

static int read_nodes(struct forward *f, const char *text)
{
    do {
        size_t n = strcspn(text, ", ");
        char one[PASTED_PART_MAX];
        struct ip4 address = IP4_ANY;
        uint16_t port = DNS_PORT;

        (void)snprintf(one, sizeof one, "%.*s", (int)n, text);
        if (f->n_nodes == MEMBERS_MAX ||
            (!ip4_parse(one, &address) && !values_parse_endpoint(one, &address, &port))) {
            return ctl_fail(
                CTL_USAGE,
                "--nodes: expected the addresses of the nodes, like 10.0.0.1,10.0.0.2:5353");
        }
        add_node(f, address, port);
        text += n + strspn(text + n, ", ");
    } while (*text != '\0');
    return CTL_DONE;
}

/* Finds an address of @node on a served link, in the @status of the contacted node. */
static bool find_on_links(const json_t *status, json_int_t node, struct ip4 *ret_address)
{
    size_t i = 0;
    json_t *network = NULL;

    json_array_foreach(json_object_get(status, "networks"), i, network)
    {
        size_t k = 0;
        json_t *server = NULL;

        json_array_foreach(json_object_get(network, "nodes"), k, server)
        {
            const char *text = json_string_value(json_object_get(server, "address"));

            if (json_integer_value(json_object_get(server, "node")) == node && text != NULL &&
                ip4_parse(text, ret_address) && !ip4_is_any(*ret_address)) {
                return true;
            }
        }
    }
    return false;
}

/* For a node that is down, uses its cluster address if that lies in a served subnet. */
static bool find_as_member(const struct forward *f, const json_t *member, struct ip4 *ret_address)
{
    const char *text = json_string_value(json_object_get(member, "address"));
    uint16_t port = 0;

    return text != NULL && values_parse_endpoint(text, ret_address, &port) &&
           ctl_subnet_of(&f->zones.file->value, *ret_address, NULL) != NULL;
}

/* For the contacted node, uses the address of its `names: listen` setting, if there is one. */
static bool find_as_listening(const json_t *status, const json_t *member, struct ip4 *ret_address)
{
    const char *text = json_string_value(json_object_get(status, "dns_address"));

    return json_is_true(json_object_get(member, "self")) && text != NULL &&
           ip4_parse(text, ret_address);
}

/* Adds all members with the DNS port of the contacted node: nodes do not exchange their ports. */
static void take_members(struct forward *f, const json_t *status)
{
    uint16_t port = (uint16_t)json_integer_value(json_object_get(status, "dns_port"));
    size_t i = 0;
    json_t *member = NULL;

    json_array_foreach(json_object_get(status, "members"), i, member)
    {
        json_int_t node = json_integer_value(json_object_get(member, "node"));
        bool is_silent = port == 0 && json_is_true(json_object_get(member, "self"));
        struct ip4 address = IP4_ANY;

        if (json_is_true(json_object_get(member, "witness")) &&
            !find_as_listening(status, member, &address)) {
            continue;
        }
        if (f->n_nodes < MEMBERS_MAX && !is_silent &&
            (find_as_listening(status, member, &address) || find_on_links(status, node, &address) ||
             find_as_member(f, member, &address))) {
            add_node(f, address, port == 0 ? DNS_PORT : port);
        } else {
            (void)ctl_fail(
                0,
                "warning: node %lld is left out, because no address is known at which it answers "
                "DNS; name all addresses with --nodes",
                (long long)node);
        }
    }
    if (f->has_other_port && f->n_nodes > 1) {
        (void)ctl_fail(
            0, "this node listens at port %u; if the others do not, name all with --nodes", port);
    }
}

static int fetch_nodes(struct forward *f, const struct ctl_line *line)
{
    struct node_response answer;
    int exit = node_get_status(ctl_socket(line), NODE_PRINT_ERRORS, &answer);

    if (exit != CTL_DONE) {
        return ctl_fail(exit, "without a node, name the addresses of the nodes with --nodes");
    }
    take_members(f, answer.body);
    node_response_deinit(&answer);
    return f->n_nodes > 0 ? CTL_DONE : CTL_REFUSED;
}

/* --- configuration for each resolver --- */

/* The syntax of a list of server addresses in a resolver's configuration. */
struct spelling {
    const char *before, *port, *after; /* around each address */
    const char *between;
};

static void print_node(const struct forward *f, unsigned i, const char *before_port)
{
    (void)fputs(f->nodes[i].address, stdout);
    if (f->nodes[i].port != DNS_PORT) {
        (void)printf("%s%u", before_port, f->nodes[i].port);
    }
}

static void print_nodes(const struct forward *f, struct spelling s)
{
    for (unsigned i = 0; i < f->n_nodes; i++) {
        (void)printf("%s%s", i == 0 ? "" : s.between, s.before);
        print_node(f, i, s.port);
        (void)fputs(s.after, stdout);
    }
}

static void print_dnsmasq_servers(const struct forward *f, const char *before, const char *zone)
{
    for (unsigned i = 0; i < f->n_nodes; i++) {
        (void)printf("server=/%s%s/", before, zone);
        print_node(f, i, "#");
        (void)putchar('\n');
    }
}

/* Needs no DNSSEC exception: dnsmasq makes one for any zone with its own servers. Since dnsmasq
 * 2.92, local=/ZONE/ overrides server=/ZONE/; a wildcard is a longer match than both. */
static void print_dnsmasq_lines(const struct forward *f, bool may_be_local)
{
    for (size_t i = 0; i < f->zones.n; i++) {
        const struct names_zone *z = &f->zones.at[i];

        print_dnsmasq_servers(f, "", z->name);
        if (!z->is_reverse && may_be_local) {
            print_dnsmasq_servers(f, "*.", z->name);
        }
        if (!z->is_reverse) {
            (void)printf("rebind-domain-ok=/%s/\n", z->name);
        }
    }
}

static void print_dnsmasq(const struct forward *f)
{
    (void)puts(
        "# Save this as /etc/dnsmasq.d/leasehold.conf, and restart dnsmasq.\n"
        "# Remove other lines for these zones: local=, server=, and \"local\" behind domain=.");
    print_dnsmasq_lines(f, false);
}

/* Pi-hole writes local= for its own domain, for home.arpa since 6.2, and for internal since 6.3. */
static void print_pihole(const struct forward *f)
{
    (void)puts(
        "# Pi-hole 6: paste the lines into Settings, All settings (Expert), Miscellaneous,\n"
        "# misc.dnsmasq_lines. Pi-hole 5: save this as /etc/dnsmasq.d/10-leasehold.conf, and\n"
        "# run pihole restartdns.\n"
        "# Switch off Pi-hole's DHCP server, and its conditional forwarding for these zones.\n"
        "# The lines with * are needed where Pi-hole keeps the zone to itself, like home.arpa.");
    print_dnsmasq_lines(f, true);
}

/* Returns true for reverse zones of RFC 6303 4, which AdGuard Home treats as private by default. */
static bool is_locally_served(const struct names_zone *z)
{
    static const struct {
        const char *network;
        unsigned length;
    } ranges[] = {
        { "10.0.0.0",     8  },
        { "127.0.0.0",    8  },
        { "169.254.0.0",  16 },
        { "172.16.0.0",   12 },
        { "192.0.2.0",    24 },
        { "192.168.0.0",  16 },
        { "198.51.100.0", 24 },
        { "203.0.113.0",  24 },
        { "2001:db8::",   32 },
        { "fd00::",       8  },
        { "fe80::",       10 },
    };

    for (unsigned i = 0; z->is_reverse && i < ARRAY_LENGTH(ranges); i++) {
        struct ip network = IP_NONE;

        if (ip_parse(ranges[i].network, &network) &&
            ip_prefix_overlaps(ip_prefix_of(network, ranges[i].length), z->prefix)) {
            return true;
        }
    }
    return false;
}

static void print_adguard_lines(const struct forward *f, bool is_private, const char *comment)
{
    for (size_t i = 0; i < f->zones.n; i++) {
        if (is_locally_served(&f->zones.at[i]) != is_private) {
            continue;
        }
        (void)fputs(comment, stdout);
        comment = "";
        for (unsigned k = 0; k < f->n_nodes; k++) {
            (void)printf("[/%s/]", f->zones.at[i].name);
            print_node(f, k, ":");
            (void)putchar('\n');
        }
    }
}

/* AdGuard Home has a separate server list for private reverse zones, which allows no other zone. */
static void print_adguard(const struct forward *f)
{
    print_adguard_lines(
        f,
        false,
        "# Switch off the DHCP server of AdGuard Home, and open Settings, DNS settings.\n"
        "# Add these lines to those in Upstream DNS servers:\n");
    print_adguard_lines(
        f,
        true,
        "# Add these to Private reverse DNS servers, and tick Use private reverse DNS resolvers.\n"
        "# That field also needs a server for all other zones: if it is empty, add your router.\n");
}

/* Uses local-zone "transparent", because "nodefault" has no effect below a built-in zone. */
static void print_unbound(const struct forward *f)
{
    (void)puts("# Save this as /etc/unbound/unbound.conf.d/leasehold.conf, and reload Unbound.\n"
               "# OPNsense: as /usr/local/etc/unbound.opnsense.d/leasehold.conf.\n"
               "# pfSense: paste it into Services, DNS Resolver, Custom options.\n"
               "server:");
    if (f->has_loopback) {
        (void)puts("    do-not-query-localhost: no");
    }
    for (size_t i = 0; i < f->zones.n; i++) {
        const struct names_zone *z = &f->zones.at[i];

        (void)printf("    local-zone: \"%s.\" transparent\n", z->name);
        (void)printf("    domain-insecure: \"%s.\"\n", z->name);
        if (!z->is_reverse) {
            (void)printf("    private-domain: \"%s.\"\n", z->name);
        }
    }
    for (size_t i = 0; i < f->zones.n; i++) {
        (void)printf("forward-zone:\n    name: \"%s.\"\n", f->zones.at[i].name);
        print_nodes(f, (struct spelling){ "    forward-addr: ", "@", "\n", "" });
    }
}

/* Needs "forward only", or BIND's built-in empty zones would hide the reverse zones. */
static void print_bind(const struct forward *f)
{
    (void)puts("# Add this to /etc/bind/named.conf.local, and run rndc reconfig.\n"
               "# BIND validates DNSSEC, so also add this line inside of options { }:");
    (void)fputs("#   validate-except {", stdout);
    for (size_t i = 0; i < f->zones.n; i++) {
        (void)printf(" \"%s\";", f->zones.at[i].name);
    }
    (void)puts(" };\n"
               "# If this BIND has a zone above one of these, that needs an NS record for it.");
    for (size_t i = 0; i < f->zones.n; i++) {
        (void)printf(
            "zone \"%s\" {\n    type forward;\n    forward only;\n    forwarders { ",
            f->zones.at[i].name);
        print_nodes(f, (struct spelling){ "", " port ", ";", " " });
        (void)puts(" };\n};");
    }
}

static void print_coredns(const struct forward *f)
{
    (void)puts("# Add this to the Corefile, and restart CoreDNS.");
    for (size_t i = 0; i < f->zones.n; i++) {
        (void)printf("%s ", f->zones.at[i].name);
    }
    (void)fputs("{\n    forward . ", stdout);
    print_nodes(f, (struct spelling){ "", ":", "", " " });
    (void)puts("\n}");
}

/* Windows accepts no conditional forwarder inside a zone that it hosts, unless it is delegated. */
static void print_delegation(const struct forward *f, const char *zone)
{
    const char *dot = strchr(zone, '.');

    if (dot == NULL) {
        return;
    }
    (void)printf("if (Get-DnsServerZone -Name \"%s\" -ErrorAction Ignore) {\n", dot + 1);
    (void)printf(
        "    Add-DnsServerZoneDelegation -Name \"%s\" -ChildZoneName \"%.*s\" -NameServer "
        "\"ns1.%s\" -IPAddress ",
        dot + 1,
        (int)(dot - zone),
        zone,
        zone);
    print_nodes(f, (struct spelling){ "", "", "", "," });
    (void)puts("\n}");
}

static void print_windows(const struct forward *f)
{
    (void)puts(
        "# Run this in PowerShell on a domain controller. On a DNS server outside of a domain,\n"
        "# leave out -ReplicationScope. Skip a reverse zone that Windows has itself.");
    for (size_t i = 0; i < f->zones.n; i++) {
        const struct names_zone *z = &f->zones.at[i];

        if (!z->is_reverse) {
            print_delegation(f, z->name);
        }
        (void)printf("Add-DnsServerConditionalForwarderZone -Name \"%s\" -MasterServers ", z->name);
        print_nodes(f, (struct spelling){ "", "", "", "," });
        (void)puts(" -ForwarderTimeout 1 -ReplicationScope Domain");
    }
}

static void print_routeros(const struct forward *f)
{
    (void)printf(
        "# Paste this into a terminal of RouterOS 7. If yours has no /ip dns forwarders, skip\n"
        "# the first line and write forward-to=%s: then it asks only this node.\n"
        "/ip dns forwarders add name=leasehold dns-servers=",
        f->nodes[0].address);
    print_nodes(f, (struct spelling){ "", "", "", "," });
    (void)putchar('\n');
    for (size_t i = 0; i < f->zones.n; i++) {
        (void)printf(
            "/ip dns static add type=FWD name=%s match-subdomain=yes forward-to=leasehold\n",
            f->zones.at[i].name);
    }
}

static const struct resolver {
    const char *name;
    void (*print)(const struct forward *f);
    bool knows_ports;
    const char *ends_at_alias; /* for the warning; NULL: it follows a CNAME (RFC 1034 5.3.3) */
} resolvers[] = {
    { "dnsmasq",  print_dnsmasq,  true,  "does not" },
    { "pihole",   print_pihole,   true,  "does not" },
    { "adguard",  print_adguard,  true,  "does not" },
    { "unbound",  print_unbound,  true,  NULL       },
    { "bind",     print_bind,     true,  NULL       },
    { "coredns",  print_coredns,  true,  "does not" },
    { "windows",  print_windows,  false, NULL       },
    { "routeros", print_routeros, false, "may not"  },
};

/* --- aliases --- */

static bool is_answered(const struct forward *f, struct bytes text)
{
    struct dns_name name;
    struct dns_name zone;

    for (size_t i = 0; i < f->zones.n && !f->zones.at[i].is_reverse; i++) {
        if (dns_name_make(text, (struct bytes){ 0 }, &name) &&
            dns_name_make(bytes_of_text(f->zones.at[i].name), (struct bytes){ 0 }, &zone) &&
            dns_name_is_in(dns_name_bytes(&name), dns_name_bytes(&zone))) {
            return true;
        }
    }
    return false;
}

/* Warns of aliases whose target is outside our zones: the nodes return only the CNAME, and a plain
 * forwarder passes that on unresolved. */
static void warn_of_aliases(const struct forward *f, const struct resolver *r)
{
    const struct names_settings *names = NULL;

    for (unsigned at = 0; (names = settings_next_names(&f->zones.file->value, &at)) != NULL;) {
        for (unsigned i = 0; i < names->n_records; i++) {
            const struct name_record *alias = &names->records[i];

            if (alias->target.n > 0 && !is_answered(f, alias->target)) {
                (void)ctl_fail(
                    0,
                    "warning: %.*s.%.*s is an alias for %.*s, outside the nodes' zones. %s %s look "
                    "that up, which leaves clients without an address; write the address under "
                    "`records` instead",
                    (int)alias->name.n,
                    (const char *)alias->name.at,
                    (int)names->zone.n,
                    (const char *)names->zone.at,
                    (int)alias->target.n,
                    (const char *)alias->target.at,
                    r->name,
                    r->ends_at_alias);
            }
        }
    }
}

int ctl_names_forward(const struct ctl_line *line)
{
    const char *given = line->values[CTL_OPTION_NODES];
    const struct resolver *r = NULL;
    struct forward f = { .n_nodes = 0 };
    int exit = CTL_DONE;

    for (unsigned i = 0; i < ARRAY_LENGTH(resolvers); i++) {
        r = strcmp(resolvers[i].name, line->arguments[0]) == 0 ? &resolvers[i] : r;
    }
    if (r == NULL) {
        return ctl_fail(
            CTL_USAGE,
            "names forward %s: expected dnsmasq, pihole, adguard, unbound, bind, coredns, "
            "windows or routeros",
            line->arguments[0]);
    }
    exit = given == NULL ? CTL_DONE : read_nodes(&f, given);
    exit = exit == CTL_DONE ? names_zones_read(line, NAMES_ANSWERED, &f.zones) : exit;
    exit = exit == CTL_DONE && given == NULL ? fetch_nodes(&f, line) : exit;
    if (exit == CTL_DONE && f.has_other_port && !r->knows_ports) {
        exit = ctl_fail(CTL_USAGE, "%s asks only at port %d", r->name, DNS_PORT);
    }
    if (exit == CTL_DONE) {
        r->print(&f);
    }
    if (exit == CTL_DONE && r->ends_at_alias != NULL) {
        warn_of_aliases(&f, r);
    }
    names_zones_deinit(&f.zones);
    return export_close(line, stdout, exit);
}
