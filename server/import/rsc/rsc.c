#include <string.h>

#include "base/err.h"
#include "server/import/plan/ipv6.h"
#include "server/import/rsc/parts.h"

/*
 * Imports a RouterOS export: stores its commands as records, and runs the passes over them.
 *
 * Each menu becomes the following:
 * - `/ip dhcp-server`: a network named after the server, or after its interface if the name has no
 *   usable characters. `lease-time`, `authoritative`, `always-broadcast`, `bootp-support`,
 *   `bootp-lease-time`, `conflict-detection`, `ipv6-only-preferred` and the domain of
 *   `add-dns-entries` are kept. `dynamic-lease-identifiers` becomes `match-client-id`. A server
 *   without a pool serves only its static leases.
 * - `/ip pool`: pools in the subnets that contain them, following `next-pool`. A subnet belongs to
 *   the server whose interface or relay is in it; ranges of other servers there are reported.
 * - `/ip dhcp-server network`: a subnet with `routers`, `domain-name-servers`, `domain-name`,
 *   `ntp-servers`, `netbios-name-servers`, `subnet-mask`, option 138, `next-server` and
 *   `boot-file`. `dns-server` defaults to the servers of `/ip dns`, `ntp-server` to those of
 *   `/system ntp client`, and `next-server` to the router. If networks split a subnet or are
 *   nested, their values become options of the reservations and pools inside them.
 * - `/ip dhcp-server lease`: a reservation, with its comment and lease time. A `client-id` that is
 *   only `1:` plus the MAC address is dropped, so that the reservation survives a change of client
 *   ID. `block-access` becomes a block with its comment, which the settings keep as a class. If the
 *   router has several servers, the class names the network of its server, so rename that with
 *   `--map`, or in both places. A pool as its address becomes a class with that pool. A lease with
 *   relay agent IDs of its own matches by those alone.
 * - `/ip dhcp-server option`, `option sets`: `option-N` with the same bytes, and `force`. A
 *   server's options override those of its networks. `$(NETWORK_GATEWAY)` is filled in; variables
 *   that vary per client cannot be converted. `$(HOSTNAME)` becomes the router's identity, and a
 *   quoted number above 255 two or four bytes. MikroTik's manuals do not settle these two, so the
 *   report has the `raw-value` to check.
 * - `/ip dhcp-server matcher`, `vendor-class-id`: a class with its pool and options. With neither,
 *   its clients get only reserved addresses. A `next-pool` that leads to the pool of the server is
 *   reported.
 *
 * Of two routers, the one without `delay-threshold` gives the settings, or else the first. The
 * other adds its static leases, also if its servers are disabled because it stands by. If both have
 * one address for different clients, the first keeps it, and the report says so. The addresses of
 * both routers are taken out of the pools. For a router with a `delay-threshold`, the set-up asks
 * which node waits in its place, and writes that node's delay into the same networks.
 *
 * The report names a bridge with `dhcp-snooping` or `vlan-filtering`. The router's own server was
 * on the bridge itself, but a node is behind a port, which then needs `trusted=yes` or the right
 * `pvid`. It also names each script that works with a DHCP server, and gives the command that
 * keeps the `rate-limit` of a static lease. lists.c imports `address-lists`.
 *
 * `add-arp` matters only on an interface with `arp=reply-only`, and the set-up asks about that. An
 * export of only a part has no interfaces, so it gets a warning in any case.
 *
 * Defaults are those of the RouterOS version in the export's header. If there is no header and the
 * servers have `disabled=no`, the import assumes version 6 and says so.
 */

static const char lost_queue[] =
    "the router made queues that limit the speed of its clients, and Leasehold makes none: add "
    "queues for their addresses on the router";

/* --- reading --- */

const char *rsc_text(struct rsc_import *in, const struct rsc_command *c, const char *key)
{
    const struct bytes *value = rsc_value(c, key);

    return value == nullptr || value->n == 0 ? nullptr
                                             : plan_decode(in->plan, *value, in->options->charset);
}

bool rsc_is_ipv6(const struct rsc_command *c)
{
    return strncmp(c->menu, "ipv6 ", 5) == 0;
}

bool rsc_is_yes(const struct rsc_command *c, const char *key)
{
    const struct bytes *value = rsc_value(c, key);

    return value != nullptr && (bytes_equal(*value, bytes_of_text("yes")) ||
                                bytes_equal(*value, bytes_of_text("true")));
}

struct rsc_record *rsc_by_name(struct rsc_record *list, const char *name)
{
    for (; list != nullptr; list = list->next) {
        const struct bytes *value = rsc_value(&list->command, "name");

        if (value != nullptr && bytes_equal(*value, bytes_of_text(name))) {
            return list;
        }
    }
    return nullptr;
}

const struct rsc_record *rsc_server_of(struct rsc_import *in, const struct rsc_command *lease)
{
    const char *name = rsc_text(in, lease, "server");

    if (name == nullptr) {
        return nullptr;
    }
    return rsc_is_ipv6(lease) ? rsc_by_name(in->servers6, name)
                              : name_index_find(&in->servers_by_name, name);
}

void rsc_mark_read(const struct rsc_command *c)
{
    for (unsigned i = 0; i < c->n_pairs; i++) {
        c->pairs[i].is_read = true;
    }
}

static struct rsc_record **list_of(struct rsc_import *in, const struct rsc_command *c)
{
    const struct {
        const char *menu, *verb;
        struct rsc_record **list;
    } menus[] = {
        { "ip pool",                        "add", &in->pools        },
        { "ip dhcp-server",                 "add", &in->servers      },
        { "ip dhcp-server network",         "add", &in->networks     },
        { "ip dhcp-server lease",           "add", &in->leases       },
        { "ip dhcp-server option",          "add", &in->dhcp_options },
        { "ip dhcp-server option sets",     "add", &in->option_sets  },
        { "ip dhcp-server matcher",         "add", &in->matchers     },
        { "ip dhcp-server vendor-class-id", "add", &in->matchers     },
        { "ip address",                     "add", &in->addresses    },
        { "ipv6 pool",                      "add", &in->pools6       },
        { "ipv6 dhcp-server",               "add", &in->servers6     },
        { "ipv6 dhcp-server binding",       "add", &in->bindings     },
        { "ipv6 dhcp-server option",        "add", &in->options6     },
        { "ipv6 dhcp-server option sets",   "add", &in->option_sets6 },
        { "ipv6 dhcp-client",               "add", &in->clients6     },
        { "ipv6 address",                   "add", &in->addresses6   },
        { "system ntp client",              "set", &in->ntp_client   },
        { "system ntp client servers",      "add", &in->ntp_servers  },
        { "ip dns",                         "set", &in->dns          },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(menus); i++) {
        if (strcmp(c->menu, menus[i].menu) == 0 && strcmp(c->verb, menus[i].verb) == 0) {
            return menus[i].list;
        }
    }
    return nullptr;
}

/* Reports a command that is not imported. Outside the DHCP menus, it is only counted. */
static void note_other(struct rsc_import *in, const struct rsc_command *c)
{
    static const char *const config_menus[] = { "ip dhcp-server config", "ip dhcp-server alert" };
    bool is_dhcp =
        (strncmp(c->menu, "ip dhcp-server", 14) == 0 || strcmp(c->menu, "ip pool") == 0 ||
         strncmp(c->menu, "ipv6 dhcp-server", 16) == 0 || strcmp(c->menu, "ipv6 pool") == 0) &&
        strcmp(c->verb, "enable") != 0;
    const char *ppp_pool =
        strcmp(c->menu, "ppp profile") == 0 ? rsc_text(in, c, "dhcpv6-pd-pool") : nullptr;
    const bool has_script = rsc_note_scripts(in, c);

    if (ppp_pool != nullptr && !plan_is_off_value(ppp_pool)) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            c->line,
            "dhcpv6-pd-pool=%s: the router starts a DHCPv6 server for each PPP session; leave "
            "these clients and their pool to it",
            ppp_pool);
        return;
    }
    if (strcmp(c->menu, "ip dhcp-server alert") == 0 && !rsc_is_yes(c, "disabled") &&
        !in->options->is_for_hosts) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            c->line,
            "/ip dhcp-server alert takes the nodes for rogue servers%s: add their MAC addresses to "
            "valid-server, or disable it",
            rsc_value(c, "on-alert") == nullptr ? "" : ", and runs its script");
        return;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(config_menus); i++) {
        is_dhcp = is_dhcp && strcmp(c->menu, config_menus[i]) != 0;
    }
    in->plan->has_silent = in->plan->has_silent || strcmp(c->menu, "ip dhcp-relay") == 0;
    if (has_script && !is_dhcp) {
        return;
    }
    plan_note(
        in->plan,
        is_dhcp ? PLAN_LEFT_OUT : PLAN_UNRELATED,
        c->line,
        "/%s %s: %s",
        plan_printable(in->plan, bytes_of_text(c->menu)),
        c->verb,
        is_dhcp ? "only \"add\" is imported; write what it changes into the settings"
                : "not about DHCP");
}

/* Stores a relevant command as a record. The lists are newest first. */
static int keep(struct rsc_import *in, const struct rsc_command *c)
{
    struct rsc_record **list = list_of(in, c);
    struct rsc_record *record = nullptr;

    if (list == nullptr) {
        rsc_observe(in, c);
        rsc_observe_rule(in, c);
        note_other(in, c);
        return 0;
    }
    if ((list == &in->addresses || list == &in->addresses6 || list == &in->ntp_servers) &&
        rsc_is_yes(c, "disabled")) {
        rsc_observe(in, c);
        return 0;
    }
    record = arena_array(&in->plan->arena, 1, sizeof *record);
    if (record == nullptr) {
        return ERR_NOMEM;
    }
    record->command = *c;
    record->next = *list;
    *list = record;
    return 0;
}

static struct rsc_record *reversed(struct rsc_record *list)
{
    struct rsc_record *ordered = nullptr;

    while (list != nullptr) {
        struct rsc_record *next = list->next;

        list->next = ordered;
        ordered = list;
        list = next;
    }
    return ordered;
}

/* Parses the addresses once, because every lease looks up its network. */
static void read_prefixes(struct rsc_import *in, struct rsc_record *list)
{
    for (struct rsc_record *r = list; r != nullptr; r = r->next) {
        const char *address = rsc_text(in, &r->command, "address");

        r->interface = rsc_text(in, &r->command, "interface");
        r->has_prefix = address != nullptr && plan_prefix_parse(address, &r->prefix);
    }
}

/* Guesses the version, because users remove the header, which has the serial number. Version 6
 * writes disabled=no for each enabled server; version 7 does so only in a verbose export. */
static bool looks_like_version_6(struct rsc_import *in)
{
    unsigned line = 0;
    bool is_silent = false;

    for (const struct rsc_record *s = in->servers; s != nullptr; s = s->next) {
        const struct bytes *disabled = rsc_value(&s->command, "disabled");

        line = disabled != nullptr && bytes_equal(*disabled, bytes_of_text("no")) ? s->command.line
                                                                                  : line;
        is_silent = is_silent || disabled == nullptr ||
                    rsc_value(&s->command, "lease-time") == nullptr ||
                    rsc_value(&s->command, "authoritative") == nullptr;
    }
    if (line > 0 && is_silent) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            line,
            "the file names no version, but has disabled=no as RouterOS 6 writes it: so servers "
            "without that are disabled, and the defaults are lease-time=10m and "
            "authoritative=after-2sec-delay");
    }
    return line > 0 && is_silent;
}

/* Indexes servers and networks, which every lease looks up. The first of a name wins. */
static void index_records(struct rsc_import *in)
{
    struct arena *arena = &in->plan->arena;

    for (struct rsc_record *s = in->servers; s != nullptr; s = s->next) {
        const char *name = rsc_text(in, &s->command, "name");

        if (name != nullptr && name_index_find(&in->servers_by_name, name) == nullptr) {
            name_index_put(&in->servers_by_name, arena, name, s);
        }
    }
    for (struct rsc_record *n = in->networks; n != nullptr; n = n->next) {
        if (n->has_prefix &&
            prefix_index_find(&in->networks_by_prefix, n->prefix.network, n->prefix.length) ==
                nullptr) {
            prefix_index_put(&in->networks_by_prefix, arena, n->prefix, n);
        }
    }
}

/* The lines of @file are counted from *@line, which becomes the first that it has not used. */
static int read_all(struct rsc_import *in, struct bytes file, unsigned *line)
{
    struct rsc_reader reader;
    struct rsc_command command;
    int r = 0;

    rsc_reader_init(&reader, file, &in->plan->arena);
    reader.line = *line;
    while ((r = rsc_read(&reader, &command)) != RSC_END) {
        if (r == RSC_MALFORMED) {
            plan_note(
                in->plan,
                PLAN_PROBLEM,
                command.line,
                "the line cannot be read, or a value in it has more than %d octets: it is skipped",
                RSC_VALUE_MAX);
        } else if (keep(in, &command) != 0) {
            return ERR_NOMEM;
        }
    }
    *line = reader.line + 1;
    in->is_version_6 =
        reader.version == 0 ? looks_like_version_6(in) : reader.version < RSC_VERSION(7, 0);
    in->has_short_leases =
        in->is_version_6 || (reader.version > 0 && reader.version < RSC_VERSION(7, 9));
    if (reader.lost_line > 0) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            reader.lost_line,
            "the export says that a part about DHCP failed (#error exporting): what it contains is "
            "missing here; export again");
    }
    return 0;
}

/* Reads one export, and finds out what runs on its router. */
static int read_export(struct rsc_import *in, struct bytes file, unsigned *line)
{
    if (read_all(in, file, line) != 0) {
        return ERR_NOMEM;
    }
    in->pools = reversed(in->pools);
    in->servers = reversed(in->servers);
    in->networks = reversed(in->networks);
    in->leases = reversed(in->leases);
    in->servers6 = reversed(in->servers6);
    in->ntp_servers = reversed(in->ntp_servers);
    in->pool_users = reversed(in->pool_users);
    in->bindings = reversed(in->bindings);
    in->matchers = reversed(in->matchers);
    in->rules = reversed(in->rules);
    rsc_drop_invalid_addresses(in, &in->addresses);
    rsc_drop_invalid_addresses(in, &in->addresses6);
    read_prefixes(in, in->networks);
    read_prefixes(in, in->addresses);
    index_records(in);
    rsc_find_links(in);
    rsc_index_leases(in);
    if (!in->options->is_for_hosts) {
        rsc_survey_router(in);
    }
    return 0;
}

/* The further exports continue the line numbers of the first. */
static int read_exports(struct rsc_import *in, struct bytes text)
{
    const struct import_extra_file *files = in->options->extra_files;
    unsigned line = 1;

    if (files[0].text.n > 0) {
        plan_add_piece(in->plan, line, in->plan->name);
    }

    int r = read_export(in, text, &line);

    for (unsigned i = 0; r == 0 && i < IMPORT_EXTRA_FILES_MAX && files[i].text.n > 0; i++) {
        struct rsc_import other = { .plan = in->plan, .options = in->options };

        plan_add_piece(in->plan, line, files[i].name);
        r = read_export(&other, files[i].text, &line);
        if (r == 0) {
            rsc_add_other(in, &other);
        }
    }
    return r;
}

/* --- properties that are not imported --- */

static const struct plan_unread unread_keys[] = {
    { "lease-script", plan_lost_script },
    { "binding-script", plan_lost_script },
    { "add-dns-entries*", plan_lost_names },
    { "routes", "the router loses its routes through this client; add them under /ip route" },
    { "use-reconfigure", "the nodes cannot make a client renew, so a change waits until it does" },
    { "rate-limit", lost_queue },
    { "parent-queue", lost_queue },
    /* details of the queues that other keys create */
    { "allow-dual-stack-queue", nullptr },
    { "insert-queue-before", nullptr },
    { "queue-type", nullptr },
    /* RADIUS details; use-radius has the note */
    { "support-broadband-tr101", nullptr },
    { "use-framed-as-classless", nullptr },
    /* DHCPv6: the routes have a note */
    { "route-distance", nullptr },
    /* informational */
    { "comment", nullptr },
    { .word = nullptr },
};

/* The properties with which a lease feeds the firewall, the queues or a script of the router. */
static bool is_of_router(const char *key)
{
    static const char *const keys[] = { "address-lists", "address-list", "rate-limit",
                                        "parent-queue",  "lease-script", "binding-script" };

    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (strcmp(key, keys[i]) == 0) {
            return true;
        }
    }
    return false;
}

static void note_command(struct rsc_import *in, const struct rsc_command *c, const char *whose)
{
    for (unsigned i = 0; i < c->n_pairs; i++) {
        const struct rsc_pair *pair = &c->pairs[i];
        const char *value = plan_printable(in->plan, pair->value);

        if (!pair->is_read && !pair->is_unset && !plan_is_off_value(value)) {
            plan_note_unread(
                in->plan,
                unread_keys,
                c->line,
                plan_text(in->plan, "%s=%s", pair->key, value),
                whose);
            if (is_of_router(pair->key) && in->plan->latest_note != nullptr) {
                in->plan->latest_note->is_of_router = true;
            }
        }
    }
}

static bool is_read(const struct rsc_command *c, const char *key)
{
    unsigned i = 0;

    while (i < c->n_pairs && (!c->pairs[i].is_read || strcmp(c->pairs[i].key, key) != 0)) {
        i++;
    }
    return i < c->n_pairs;
}

static void note_rest(struct rsc_import *in)
{
    const struct {
        const struct rsc_record *list;
        const char *name;
        /* A key that is read whenever the record is used; nullptr: nothing refers to such
         * records. */
        const char *key;
    } lists[] = {
        { in->servers,                                        "a server",        nullptr         },
        { in->networks,                                       "a network",       nullptr         },
        { in->leases,                                         "a lease",         nullptr         },
        { in->matchers,                                       "a matcher",       nullptr         },
        { in->pools,                                          "a pool",          "ranges"        },
        { in->dhcp_options,                                   "an option",       "value"         },
        { in->option_sets,                                    "a set",           "options"       },
        { in->options->is_for_hosts ? nullptr : in->servers6, "a DHCPv6 server", nullptr         },
        { in->bindings,                                       "a binding",       nullptr         },
        { in->pools6,                                         "an IPv6 pool",    "prefix-length" },
        { in->options6,                                       "a DHCPv6 option", "value"         },
        { in->option_sets6,                                   "a set",           "options"       },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(lists); i++) {
        for (const struct rsc_record *r = lists[i].list; r != nullptr; r = r->next) {
            if (lists[i].key == nullptr || is_read(&r->command, lists[i].key)) {
                note_command(in, &r->command, lists[i].name);
            } else {
                plan_note(
                    in->plan,
                    PLAN_UNRELATED,
                    r->command.line,
                    "%s that no server uses",
                    lists[i].name);
            }
        }
    }
}

int import_rsc(struct plan *p, struct bytes text, const struct import_options *options)
{
    struct rsc_import in = { .plan = p, .options = options };

    if (read_exports(&in, text) != 0) {
        return ERR_NOMEM;
    }
    rsc_take_servers(&in);
    rsc_take_leased_subnets(&in);
    if (!options->is_for_hosts) {
        rsc_take_lease_pools(&in);
    }
    rsc_take_matchers(&in);
    rsc_note_unused_networks(&in);
    for (const struct rsc_record *s = in.servers; s != nullptr; s = s->next) {
        rsc_take_server_options(&in, &s->command);
    }
    rsc_take_leases(&in);
    if (!options->is_for_hosts) {
        rsc_cede_to_router(&in);
        rsc_note_probes(&in);
        rsc_take_servers6(&in);
    }
    rsc_take_bindings(&in);
    rsc_take_lists(&in);
    if (p->ipv6 != nullptr) {
        plan_note_hidden_duid(p->ipv6, "/ipv6 dhcp-server print detail shows it");
    }
    note_rest(&in);
    return plan_is_exhausted(p) ? ERR_NOMEM : 0;
}
