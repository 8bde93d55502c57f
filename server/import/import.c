#include "server/import/import.h"

#include <string.h>

#include "base/err.h"
#include "proto/settings.h"
#include "server/import/plan/dns.h"
#include "server/import/plan/global_hosts.h"
#include "server/import/plan/ipv6.h"
#include "server/import/plan/lists.h"
#include "server/import/plan/named.h"
#include "server/import/plan/options.h"

/*
 * The formats that can be imported. docs/IMPORT.md says what is not converted, and the head of each
 * importer says how its directives are mapped. These rules apply to all formats:
 * - Defaults, such as lease times, authority and DNS servers, are written out. Values that only the
 *   old host knows, such as its address, are reported.
 * - Conditions become classes, and denied clients a class with `block: yes`.
 * - Options keep their bytes; custom ones become `option-definitions` or `option-N`.
 * - Hosts become reservations, with their descriptive name as `comment`, and their lease time as a
 *   class like `lease-1h`. If a client has two host entries, the one that the old server did not
 *   use is reported. One without an address becomes a global reservation. A host that is matched by
 *   client ID under `match-client-id: no` becomes a class with a pool of one address.
 * - Other users of a pool take addresses from it without DHCP. They are the router itself; PPP,
 *   IPsec, WireGuard peers, containers and hotspots in RouterOS; and L2TP and bridged OpenVPN
 *   servers in pfSense and OPNsense. Their addresses are taken out of the pool, so `lease import`
 *   needs `--partial` if a client has one. If a user shares more than half of a range, the range
 *   stays, because its DHCP clients would go without addresses.
 * - Dynamic BOOTP keeps its pools.
 * - The settings keep `pair-serves-alone` if the cluster has it, and on a pair without it they get
 *   `headroom: 16h`.
 *
 * In DHCPv6, the import converts subnets, pools, prefix pools (from Kea with an excluded /64),
 * lifetimes, timers, `rapid-commit`, `preference`, options with definitions and vendor spaces, and
 * Kea's `relay` and `interface-id`. A range of prefixes may become several pools. Reservations
 * match by DUID or MAC address, from dhcpd also by interface, remote or subscriber ID. Tests of
 * options, vendors and relays become classes; one that blocks or sets a lease time is restricted to
 * its `family`. If a subnet contains delegation pools, each /64 with client addresses becomes a
 * subnet, and the whole prefix goes into `links`. Delegated prefixes cannot contain a subnet. A
 * host with a reserved address gets a second one if another subnet of its network has a pool, and
 * each such host is reported.
 *
 * `leasehold import --output` does not overwrite a file, and without that option the TSIG keys are
 * neither written nor printed. With --strict, the command writes nothing if the report has a
 * problem.
 *
 * Other servers can give a client one boot file in the header and another in option 67; Leasehold
 * gives it one, and the import reports such clients.
 */

const struct import_format import_formats[] = {
#define X(name, text, read, takes, find_include) { #name, text, read, takes, find_include },
    IMPORT_FORMATS(X)
#undef X
};

const unsigned import_n_formats = ARRAY_LENGTH(import_formats);

const struct import_format lease_formats[] = {
    { .name = "kea",     .text = "Kea: the CSV file of its memfile backend", .read = leases_kea     },
    { .name = "dhcpd",   .text = "ISC dhcpd: dhcpd.leases",                  .read = leases_dhcpd   },
    { .name = "dnsmasq", .text = "dnsmasq: dnsmasq.leases",                  .read = leases_dnsmasq },
    { .name = "rest",    .text = "RouterOS: GET /rest/ip/dhcp-server/lease", .read = leases_rest    },
    { .name = "json",    .text = "Leasehold: lease export --format json",    .read = leases_json    },
    { .name = "windows",
     .text = "Windows Server: Export-DhcpServer -Leases",
     .read = leases_windows                                                                         },
    { .name = "odhcpd",  .text = "OpenWrt: the leasefile of odhcpd",         .read = leases_odhcpd  },
};

const unsigned lease_n_formats = ARRAY_LENGTH(lease_formats);

static const struct import_format *by_name(
    const struct import_format *formats, unsigned n, const char *name)
{
    for (unsigned i = 0; i < n; i++) {
        if (strcmp(formats[i].name, name) == 0) {
            return &formats[i];
        }
    }
    return nullptr;
}

const struct import_format *import_format_by_name(const char *name)
{
    return by_name(import_formats, import_n_formats, name);
}

const struct import_format *lease_format_by_name(const char *name)
{
    return by_name(lease_formats, lease_n_formats, name);
}

const char *import_mapped(struct plan *p, const struct import_options *options, const char *theirs)
{
    size_t n = strlen(theirs);

    if (options->map_used != nullptr && options->n_map > 0) {
        plan_add_name(
            p, plan_is_ipv6(p) ? &p->first->mappable : &p->mappable, plan_text(p, "%s", theirs));
    }
    for (unsigned i = 0; i < options->n_map; i++) {
        if (strncmp(options->map[i], theirs, n) == 0 && options->map[i][n] == '=') {
            if (options->map_used != nullptr) {
                options->map_used[i] = true;
            }
            return plan_name(p, options->map[i] + n + 1);
        }
    }
    return nullptr;
}

static struct plan_network *mapped_network(const struct plan *p, const char *name)
{
    struct plan_network *n = p->networks;

    while (n != nullptr && (!n->is_mapped || strcmp(n->name, name) != 0)) {
        n = n->next;
    }
    return n;
}

struct plan_network *import_network(
    struct plan *p, const struct import_options *options, struct import_named theirs)
{
    const char *mapped = import_mapped(p, options, theirs.name);
    const char *instead = theirs.instead == nullptr || mapped != nullptr
                              ? nullptr
                              : import_mapped(p, options, theirs.instead);
    const char *ours = mapped != nullptr ? mapped : instead;
    struct plan_network *n = ours == nullptr ? nullptr : mapped_network(p, ours);

    if (n != nullptr) {
        return n;
    }
    n = plan_add_network(p, ours != nullptr ? ours : theirs.name, theirs.line);
    if (n != nullptr) {
        n->is_mapped = ours != nullptr;
        n->instead = theirs.instead;
        n->map_by = theirs.name;
    }
    return n;
}

/* Settings with too many networks are rejected as a whole, so report this in terms of the file. */
static void note_many(struct plan *p)
{
    unsigned n = 0;

    for (const struct plan_network *network = p->networks; network != nullptr;
         network = network->next) {
        n++;
    }
    if (n > SETTINGS_NETWORKS_MAX) {
        plan_note(
            p,
            PLAN_PROBLEM,
            0,
            "the file has %u networks, and a cluster has at most %d: write subnets that share a "
            "link into one shared network, or leave some to another cluster",
            n,
            SETTINGS_NETWORKS_MAX);
    }
}

static void note_server_identifiers(struct plan *p)
{
    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        if (n->server_identifier != nullptr) {
            plan_note(
                p,
                PLAN_CHANGED,
                n->line,
                "server-identifier %s is kept, so clients renew there: if it is the old server's "
                "address, remove it, or make it the service-address",
                n->server_identifier);
        }
    }
}

static void finalize_ipv4(struct plan *p, const struct import_options *options)
{
    plan_finalize_reservations(p);
    plan_finalize_identifiers(p);
    plan_finalize_global_hosts(p);
    plan_finalize_octets(p);
    plan_finalize_precedence(p);
    plan_finalize_withheld(p);
    plan_finalize_classes(p);
    plan_note_boot_files(p);
    plan_finalize_dns(p, options->why_no_names, options->account);
    plan_add_dns_search(p);
}

/* Drops the IPv4 configuration of a file without IPv4 subnets: it applied to no client. */
static void forget_ipv4(struct plan *p)
{
    p->global = (struct plan_scope){ .options = nullptr };
    p->classes = nullptr;
    p->global_hosts = nullptr;
    p->global_hosts_by_client = (struct name_index){ .n = 0 };
    p->definitions = nullptr;
    plan_reindex(p);
}

int import_configuration(
    struct plan *p,
    const struct import_format *format,
    struct bytes text,
    const struct import_options *options)
{
    p->name = options->name;
    p->pieces = options->pieces;
    p->found_duids = options->server_duids;

    int r = format->read(p, text, options);

    if (r != 0) {
        return r;
    }
    for (const struct plan_name *duid = p->found_duids; duid != nullptr; duid = duid->next) {
        plan_add_name(p, &p->server_duids, plan_text(p, "%s", duid->name));
    }
    plan_finalize_names(p);
    if (p->networks == nullptr && p->ipv6 != nullptr) {
        forget_ipv4(p);
    }
    if (p->ipv6 != nullptr) {
        plan_pair_global_hosts(p);
    }
    if (p->networks != nullptr) {
        finalize_ipv4(p, options);
    }
    if (p->ipv6 != nullptr) {
        plan_finalize_ipv6(p->ipv6);
        plan_finalize_named(p);
        plan_join_global_hosts(p);
        plan_join_ipv6(p);
    }
    if (p->networks == nullptr) {
        return 0;
    }
    p->may_be_pair = options->may_be_pair;
    p->pair_serves_alone = options->pair_serves_alone;
    note_many(p);
    r = plan_is_exhausted(p) ? ERR_NOMEM : plan_validate(p);
    plan_finalize_lists(p, false);
    note_server_identifiers(p);
    plan_note_dns_steps(p, options->keys_file);
    return r;
}

int import_plan(
    const struct import_format *format,
    struct bytes text,
    const struct import_options *options,
    struct plan **ret_plan)
{
    const int r = plan_new(ret_plan);

    if (r != 0) {
        return r;
    }
    return options->is_for_hosts ? format->read(*ret_plan, text, options)
                                 : import_configuration(*ret_plan, format, text, options);
}
