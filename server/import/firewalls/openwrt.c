#include <string.h>

#include "base/err.h"
#include "server/import/firewalls/openwrt_parts.h"

/*
 * Imports /etc/config/dhcp of OpenWrt by generating the dnsmasq lines that OpenWrt would. The
 * addresses of the interfaces are in /etc/config/network, which is a second file or appended to the
 * first.
 *
 * The import converts the dnsmasq settings: `config dhcp` with its options, `host`, `tag`, `match`
 * and similar sections, `boot`, and the domain and DHCP settings of `config dnsmasq`. If odhcpd is
 * the main DHCP server, it converts its `dns`, `router`, `ntp` and `domain`. The router and DNS
 * server default to the OpenWrt device.
 *
 * In DHCPv6 it converts `dhcpv6 'server'`, for each `ip6addr` and for the interface's share of
 * `ula_prefix`; `dns`, `domain`, `ntp`; hosts with `duid` or `mac`, and their `hostid`. The server
 * DUID is `dhcp_default_duid`. Hosts without `hostid` keep the address that odhcpd derives from
 * IPv4: `::23` for `192.168.1.23`.
 */
/* --- option values --- */

static void put_option(
    struct openwrt_import *in, unsigned line, const char *tag, bool is_forced, const char *value)
{
    const char *needs = tag == nullptr ? "" : plan_text(in->plan, "tag:%s,", tag);

    (void)inner_put(
        &in->lines, line, "dhcp-option%s=%s%s", is_forced ? "-force" : "", needs, value);
}

/* An "option" holds several values separated by spaces; each "list" entry is one value. */
void openwrt_put_options(struct openwrt_import *in, struct tree *s, const char *tag, bool is_forced)
{
    for (struct tree *o = s->inside; o != nullptr; o = o->next) {
        bool is_force_list = tree_is(o, "dhcp_option_force");
        const char *items[PLAN_ITEMS_MAX] = { o->text };
        unsigned n = 1;

        if (!is_force_list && !tree_is(o, "dhcp_option")) {
            continue;
        }
        if (!o->is_list) {
            n = plan_split(in->plan, o->text, " ", items);
        }
        for (unsigned i = 0; i < n; i++) {
            put_option(in, o->line, tag, is_forced || is_force_list, items[i]);
        }
    }
}

/* --- hosts --- */

/* Returns the dhcp-host prefix for this UCI option, or nullptr if it is handled separately or
 * unused. */
static const char *prefix_of(struct tree *o)
{
    static const struct {
        const char *key, *prefix;
    } keys[] = {
        { "mac",       ""     },
        { "tag",       "set:" },
        { "networkid", "set:" },
        { "match_tag", "tag:" },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (tree_is(o, keys[i].key)) {
            return keys[i].prefix;
        }
    }
    return nullptr;
}

const char *openwrt_comment_of(struct tree *host)
{
    const char *comment = tree_text(host, "comment");
    const char *id = host->id;

    comment = comment != nullptr ? comment : tree_text(host, "description");
    /* UCI calls an anonymous section "@host[0]" or "cfg05fe63". */
    if (comment != nullptr || id == nullptr || id[0] == '@' || tree_text_is(host, "name", id) ||
        (strncmp(id, "cfg", 3) == 0 && id[3 + strspn(id + 3, "0123456789abcdef")] == '\0')) {
        return comment;
    }
    return id;
}

/* dhcp-host=ADDRESS,...,set:TAG,...,IP,NAME,TIME */
static void take_host(struct openwrt_import *in, struct tree *s)
{
    const char *text = "";
    const char *name = tree_text(s, "name");
    const char *address = tree_text(s, "ip");
    const char *time = tree_text(s, "leasetime");
    struct dnsmasq_line *l = nullptr;

    if (tree_text(s, "enable") != nullptr && !uci_is_yes(s, "enable")) {
        plan_note(in->plan, PLAN_UNRELATED, s->line, "a host that is switched off");
        s->is_reported = true;
        return;
    }
    for (struct tree *o = s->inside; o != nullptr; o = o->next) {
        const char *prefix = prefix_of(o);
        const char *items[PLAN_ITEMS_MAX];
        unsigned n = prefix == nullptr ? 0 : plan_split(in->plan, o->text, " ", items);

        for (unsigned i = 0; i < n; i++) {
            text = plan_text(in->plan, "%s,%s%s", text, prefix, items[i]);
        }
    }
    if (tree_text(s, "mac") == nullptr && name == nullptr) {
        plan_note(in->plan, PLAN_UNRELATED, s->line, "a host without a mac, which is not served");
        s->is_reported = true;
        return;
    }
    if (address != nullptr) {
        text = plan_text(in->plan, "%s,%s", text, address);
    }
    if (name != nullptr) {
        text = plan_text(in->plan, "%s,%s", text, name);
    }
    l = inner_put(
        &in->lines,
        s->line,
        "dhcp-host=%s%s%s",
        text + 1,
        time == nullptr ? "" : ",",
        time == nullptr ? "" : time);
    if (l != nullptr) {
        l->comment = openwrt_comment_of(s);
    }
    openwrt_put_options(in, s, tree_text(s, "networkid"), uci_is_yes(s, "force"));
}

/* --- tags and boot files --- */

/* Imports a section that sets a tag by what the client sends, with its options. Returns false for
 * other sections. */
static bool take_match(struct openwrt_import *in, struct tree *s)
{
    static const struct {
        const char *type, *value, *key;
    } types[] = {
        { "mac",         "mac",          "dhcp-mac"         },
        { "vendorclass", "vendorclass",  "dhcp-vendorclass" },
        { "userclass",   "userclass",    "dhcp-userclass"   },
        { "circuitid",   "circuitid",    "dhcp-circuitid"   },
        { "remoteid",    "remoteid",     "dhcp-remoteid"    },
        { "subscrid",    "subscriberid", "dhcp-subscrid"    },
        { "match",       "match",        "dhcp-match"       },
    };

    const char *tag = tree_text(s, "networkid");

    for (unsigned i = 0; i < ARRAY_LENGTH(types); i++) {
        if (!tree_is(s, types[i].type)) {
            continue;
        }
        if (tag != nullptr && tree_text(s, types[i].value) != nullptr) {
            (void)inner_put(
                &in->lines,
                s->line,
                "%s=set:%s,%s",
                types[i].key,
                tag,
                tree_text(s, types[i].value));
            openwrt_put_options(in, s, tag, uci_is_yes(s, "force"));
        }
        return true;
    }
    return false;
}

static void take_boot(struct openwrt_import *in, struct tree *s)
{
    const char *tag = tree_text(s, "networkid");
    const char *file = tree_text(s, "filename");
    const char *server = tree_text(s, "servername");
    const char *address = tree_text(s, "serveraddress");

    if (file == nullptr || (address != nullptr && server == nullptr)) {
        plan_note(
            in->plan,
            PLAN_UNRELATED,
            s->line,
            "a boot file without a filename, or with a serveraddress and no servername, which "
            "OpenWrt passes over");
        s->is_reported = true;
        return;
    }
    (void)inner_put(
        &in->lines,
        s->line,
        "dhcp-boot=%s%s%s%s,%s%s%s",
        tag == nullptr ? "" : "tag:",
        tag == nullptr ? "" : tag,
        tag == nullptr ? "" : ",",
        file,
        server == nullptr ? "" : server,
        address == nullptr ? "" : ",",
        address == nullptr ? "" : address);
    openwrt_put_options(in, s, tag, uci_is_yes(s, "force"));
}

/* --- the section dnsmasq --- */

/* Imports extraconftext: verbatim dnsmasq.conf lines, separated by "\n". */
static void put_extra(struct openwrt_import *in, struct tree *o)
{
    const char *text = o->text;

    while (*text != '\0') {
        const char *end = strstr(text, "\\n");
        size_t n = end == nullptr ? strlen(text) : (size_t)(end - text);

        (void)inner_put(&in->lines, o->line, "%.*s", (int)n, text);
        text += n + (end == nullptr ? 0 : 2);
    }
}

/* Imports the domain and options of a dnsmasq instance. With several instances, they apply only to
 * its own interfaces. */
static void put_common(struct openwrt_import *in, struct tree *s)
{
    const char *domain = tree_text(s, "domain");
    bool is_alone = !in->has_servers;

    for (struct tree *o = s->inside; o != nullptr && in->has_servers; o = o->next) {
        if (!tree_is(o, "interface")) {
            continue;
        }
        is_alone = false;
        if (domain != nullptr) {
            (void)inner_put(&in->lines, o->line, "dhcp-option=tag:%s,15,%s", o->text, domain);
        }
        openwrt_put_options(in, s, o->text, false);
    }
    if (is_alone || tree_text(s, "interface") == nullptr) {
        if (domain != nullptr) {
            (void)inner_put(&in->lines, s->line, "domain=%s", domain);
        }
        openwrt_put_options(in, s, nullptr, false);
    }
}

static void take_server(struct openwrt_import *in, struct tree *s)
{
    static const struct {
        const char *key, *theirs;
        bool is_switch;
    } keys[] = {
        { "authoritative", "dhcp-authoritative", true  },
        { "noping",        "no-ping",            true  },
        { "rapidcommit",   "dhcp-rapid-commit",  true  },
        { "sequential_ip", "dhcp-sequential-ip", true  },
        { "dhcpleasemax",  "dhcp-lease-max",     false },
        { "local_ttl",     "local-ttl",          false },
        { "port",          "port",               false },
        { "address",       "address",            false },
        { "dhcp_boot",     "dhcp-boot",          false },
        { "pxe_service",   "pxe-service",        false },
        { "pxe_prompt",    "pxe-prompt",         false },
        { "dhcphostsfile", "dhcp-hostsfile",     false },
        { "confdir",       "conf-dir",           false },
        { "dhcpscript",    "dhcp-script",        false },
        { "enable_tftp",   "enable-tftp",        true  },
    };

    for (struct tree *o = s->inside; o != nullptr; o = o->next) {
        for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
            if (!tree_is(o, keys[i].key)) {
                continue;
            }
            if (!keys[i].is_switch) {
                (void)inner_put(&in->lines, o->line, "%s=%s", keys[i].theirs, o->text);
            } else if (uci_is_yes(s, o->name)) {
                (void)inner_put(&in->lines, o->line, "%s", keys[i].theirs);
            }
        }
        if (tree_is(o, "extraconftext")) {
            put_extra(in, o);
        } else if (tree_is(o, "readethers") && uci_is_yes(s, o->name)) {
            plan_note(
                in->plan,
                PLAN_CHANGED,
                o->line,
                "hosts in /etc/ethers, if there are any, are missing here: write each as a config "
                "host and import again");
        }
    }
    put_common(in, s);
}

/* The script that OpenWrt ships only passes the names of clients to dnsmasq. */
static bool has_own_trigger(struct tree *odhcpd)
{
    const char *script = tree_text(odhcpd, "leasetrigger");

    return script != nullptr && strcmp(script, "/usr/sbin/odhcpd-update") != 0;
}

/* --- static DNS records --- */

/* Returns @name, qualified with the domain of the first dnsmasq instance if it has no dot. */
static const char *whole_name(struct openwrt_import *in, const char *name)
{
    const char *domain = tree_text(in->server, "domain");

    return domain == nullptr || strchr(name, '.') != nullptr
               ? name
               : plan_text(in->plan, "%s.%s", name, domain);
}

/* Imports a section domain, hostrecord or cname. Returns false for other sections. */
static bool take_record(struct openwrt_import *in, struct tree *s)
{
    bool is_cname = tree_is(s, "cname");
    bool is_domain = tree_is(s, "domain");
    const char *names[PLAN_ITEMS_MAX];
    const char *values[PLAN_ITEMS_MAX];

    if (!is_cname && !is_domain && !tree_is(s, "hostrecord")) {
        return false;
    }
    for (struct tree *o = tree_child(s, is_cname ? "cname" : "name"); o != nullptr;
         o = tree_next_sibling(o)) {
        const char *text = tree_text(s, is_cname ? "target" : "ip");
        unsigned n_values = text == nullptr ? 0 : plan_split(in->plan, text, " ", values);
        unsigned n = plan_split(in->plan, o->text, " ", names);

        for (unsigned i = 0; i < n * n_values; i++) {
            (void)inner_put(
                &in->lines,
                s->line,
                "%s=%s,%s",
                is_cname ? "cname" : "host-record",
                is_domain ? whole_name(in, names[i / n_values]) : names[i / n_values],
                values[i % n_values]);
        }
    }
    s->is_reported = true;
    return true;
}

/* A section with `instance` applies to that dnsmasq alone. */
static bool is_of_disabled_instance(const struct openwrt_import *in, struct tree *s)
{
    const char *instance = in->is_odhcpd ? nullptr : tree_text(s, "instance");

    for (struct tree *i = in->sections; instance != nullptr && i != nullptr; i = i->next) {
        if (i->id != nullptr && strcmp(i->id, instance) == 0 && tree_is(i, "dnsmasq")) {
            return uci_is_yes(i, "disabled");
        }
    }
    return false;
}

static void take_section(struct openwrt_import *in, struct tree *s)
{
    if (is_of_disabled_instance(in, s)) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            s->line,
            "config %s is skipped: its instance of dnsmasq is disabled",
            s->name);
        plan_set_minor(in->plan);
        s->is_reported = true;
        in->plan->has_silent = true;
    } else if (tree_is(s, "dhcp")) {
        openwrt_take_dhcp(in, s);
    } else if (tree_is(s, "host")) {
        take_host(in, s);
    } else if (tree_is(s, "tag") && s->id != nullptr) {
        openwrt_put_options(in, s, s->id, uci_is_yes(s, "force"));
    } else if (tree_is(s, "boot")) {
        take_boot(in, s);
    } else if (tree_is(s, "dnsmasq")) {
        s->is_reported = in->is_odhcpd || uci_is_yes(s, "disabled");
        if (!s->is_reported) {
            take_server(in, s);
        }
    } else if (tree_is(s, "relay")) {
        (void)inner_put(
            &in->lines,
            s->line,
            "dhcp-relay=%s,%s",
            tree_text(s, "local_addr") == nullptr ? "" : tree_text(s, "local_addr"),
            tree_text(s, "server_addr") == nullptr ? "" : tree_text(s, "server_addr"));
    } else if (tree_is(s, "boot6")) {
        plan_note(in->plan, PLAN_LEFT_OUT, s->line, "boot6: write boot-file-url under ipv6");
        s->is_reported = true;
    } else if (tree_is(s, "odhcpd") && has_own_trigger(s)) {
        plan_note(in->plan, PLAN_LEFT_OUT, s->line, "leasetrigger: %s", plan_lost_script);
        s->is_reported = true;
    } else if (!take_match(in, s) && !take_record(in, s)) {
        plan_note(in->plan, PLAN_UNRELATED, s->line, "%s", s->name);
        s->is_reported = true;
    }
}

/* Reports the options that were not imported. Those left in a section dnsmasq are about DNS. */
static void note_rest(struct openwrt_import *in)
{
    static const struct plan_unread of_server[] = {
        { "*", nullptr }
    };
    static const struct plan_unread unread_keys[] = {
        { "broadcast", "write always-broadcast into its network" },
        { "dhcpv4_forcereconf", "the nodes cannot make a client renew, and serve all clients" },
        /* about DNS, IPv6, or the operation of the server */
        { "captive_portal_uri", nullptr },
        { "dhcpv6_raw", "write its options by their names" },
        { "dhcpv6*", nullptr },
        { "dhcp_option*", nullptr }, /* odhcpd ignores it */
        { "dns", nullptr },
        { "dns_service", nullptr },
        { "domain", nullptr },
        { "duid", nullptr },
        { "force", nullptr },
        { "hostid", nullptr },
        { "instance", nullptr },
        { "ipv6_only_preferred", nullptr },
        { "leasetrigger", plan_lost_script },
        { "master", nullptr },
        { "max_*", nullptr },
        { "ndp*", nullptr },
        { "ntp", nullptr },
        { "preferred_lifetime", nullptr },
        { "prefix_filter", nullptr },
        { "ra*", nullptr },
        { "router", nullptr },
        { .word = nullptr },
    };

    for (struct tree *s = in->sections; s != nullptr; s = s->next) {
        s->subject = s->id == nullptr ? s->name : plan_text(in->plan, "%s %s", s->name, s->id);
        if (!s->is_reported) {
            tree_note_rest(in->plan, s, tree_is(s, "dnsmasq") ? of_server : unread_keys);
        }
    }
}

int import_openwrt(struct plan *p, struct bytes text, const struct import_options *options)
{
    struct tree *file = uci_parse(p, text, options->charset);
    struct openwrt_import in = { .plan = p,
                                 .lines = { .plan = p },
                                 .sections = file == nullptr ? nullptr : file->inside };
    unsigned n_servers = 0;

    p->file = options->extra_files[0].name;
    file = uci_parse(p, options->extra_files[0].text, options->charset);
    p->file = nullptr;
    in.network = file == nullptr ? nullptr : file->inside;
    for (struct tree *s = in.sections; s != nullptr; s = s->next) {
        bool is_server = tree_is(s, "dnsmasq") && !uci_is_yes(s, "disabled");

        in.is_odhcpd = in.is_odhcpd || (tree_is(s, "odhcpd") && uci_is_yes(s, "maindhcp"));
        in.has_servers = in.has_servers || (is_server && n_servers > 0);
        in.server = in.server == nullptr && is_server ? s : in.server;
        n_servers += is_server;
    }
    for (struct tree *s = in.sections; s != nullptr; s = s->next) {
        take_section(&in, s);
    }
    openwrt_take_ipv6(&in, options);
    note_rest(&in);
    return plan_is_exhausted(p) ? ERR_NOMEM : import_dnsmasq_lines(p, in.lines.first, options);
}
