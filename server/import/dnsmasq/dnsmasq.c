#include <string.h>

#include "base/err.h"
#include "server/config/values.h"
#include "server/import/dnsmasq/parts.h"
#include "server/import/inner.h"
#include "server/import/plan/ipv6.h"

/*
 * Imports dnsmasq.conf: runs the passes over its lines, and makes dnsmasq's defaults explicit.
 *
 * The import reads `dnsmasq.conf`. Further files that no directive names follow it in the order of
 * their names, as in a `conf-dir`. It converts `dhcp-range`, `dhcp-host`, `dhcp-option`,
 * `dhcp-option-force`, `dhcp-boot`, `dhcp-ignore`, `domain`, `dhcp-authoritative`, and the other
 * directives that have an equivalent.
 *
 * - dnsmasq takes the netmask from its interface. For a range without one, the set-up takes that of
 *   the node's own interface in this subnet. Otherwise the netmask option counts, or else a /24,
 *   which is widened to include the range and a nearby gateway. Each such guess is reported.
 * - A `dhcp-host` that matches by host name, by MAC address prefix or with `tag:` becomes a class
 *   with a pool of one address.
 * - Each range keeps its lease time, options and boot file. A reserved address outside all ranges
 *   gets, through a class, those of the range that dnsmasq would use.
 * - Settings for a tag go to the pool whose range sets the tag, or to a class. The class matches
 *   the hosts that set the tag, or the clients of `dhcp-match`, `dhcp-vendorclass`,
 *   `dhcp-userclass`, `dhcp-mac`, `dhcp-circuitid`, `dhcp-remoteid`, `dhcp-subscrid`,
 *   `dhcp-name-match` or `tag-if`. An option that some clients must not get has `send: no` in their
 *   pool or class.
 * - In DHCPv6 it converts `dhcp-range`, including `static` and `ra-stateless`; `option6:` for all
 *   clients or for the tags of ranges; `dhcp-host` by DUID or MAC address; `dhcp-duid`. The server
 *   DUID comes from the lease file.
 */

/* --- index of lines by key --- */

static void find_keys(struct dnsmasq_import *in, struct dnsmasq_line *lines)
{
    struct name_index last = {};

    for (struct dnsmasq_line *l = lines; l != nullptr; l = l->next) {
        struct dnsmasq_line *before = name_index_find(&last, l->key);

        if (before == nullptr) {
            name_index_put(&in->keys, &in->plan->arena, l->key, l);
        } else {
            before->same = l;
        }
        name_index_put(&last, &in->plan->arena, l->key, l);
    }
}

const struct dnsmasq_line *dnsmasq_lines(const struct dnsmasq_import *in, const char *key)
{
    return name_index_find(&in->keys, key);
}

/* --- dnsmasq's defaults --- */

const char *dnsmasq_own_address(const struct dnsmasq_import *in, const struct plan_subnet *subnet)
{
    const char *found = nullptr;

    for (const struct dnsmasq_line *l = dnsmasq_lines(in, "listen-address"); l != nullptr;
         l = l->same) {
        for (unsigned i = 0; i < l->n; i++) {
            struct ip4 address = IP4_ANY;
            bool is_here = ip4_parse(l->items[i].text, &address) && address.value >> 24 != 127 &&
                           (subnet == nullptr || ip4_prefix_contains(subnet->prefix, address));

            if (is_here && found != nullptr && subnet == nullptr) {
                return nullptr; /* ambiguous: one per network */
            }
            found = is_here ? l->items[i].text : found;
        }
    }
    return found;
}

/* Returns true if the option is set in the class of a tag that a range of @subnet sets. */
static bool has_by_tag(struct dnsmasq_import *in, const struct plan_subnet *subnet, uint16_t code)
{
    for (const struct dnsmasq_pool *pool = subnet->ranges; pool != nullptr;
         pool = pool->next_in_subnet) {
        const char *name = pool->tag == nullptr ? nullptr : plan_class_name(in->plan, pool->tag);

        for (const struct plan_class *c = in->plan->classes; name != nullptr && c != nullptr;
             c = c->next) {
            if (strcmp(c->name, name) == 0 && plan_option_of(&c->scope, code) != nullptr) {
                return true;
            }
        }
    }
    return false;
}

/* Returns true if every range of @subnet sets the option itself. */
static bool has_by_range(const struct plan_subnet *subnet, uint16_t code)
{
    const struct dnsmasq_pool *range = subnet->ranges;

    while (range != nullptr && plan_option_of(range->scope, code) != nullptr) {
        range = range->next_in_subnet;
    }
    return subnet->ranges != nullptr && range == nullptr;
}

/* Sets option @code to dnsmasq's own address, its default, unless the file sets the option. Returns
 * true if that address is needed but unknown. */
static bool fill_in(struct dnsmasq_import *in, struct plan_subnet *subnet, uint16_t code)
{
    const char *own = dnsmasq_own_address(in, subnet);
    const struct plan_given given = { .line = subnet->line,
                                      .subject = "clients of the range",
                                      .name = "what dnsmasq fills in",
                                      .spec = option_spec(code),
                                      .items = &own,
                                      .n_items = 1 };

    if (plan_option_of(&in->plan->global, code) != nullptr ||
        plan_option_of(&subnet->scope, code) != nullptr || has_by_tag(in, subnet, code) ||
        has_by_range(subnet, code)) {
        return false;
    }
    *(code == OPTION_ROUTERS ? &in->plan->gave_own_router : &in->plan->gave_own_dns) = true;
    if (own == nullptr) {
        return true;
    }
    plan_give(in->plan, &subnet->scope.options, &given);
    return false;
}

/* Reports that clients got dnsmasq's own address as router or DNS server, and the file lacks it. */
static void note_missing(
    struct dnsmasq_import *in, const struct plan_subnet *subnet, bool lacks_router, bool lacks_dns)
{
    plan_note(
        in->plan,
        PLAN_LEFT_OUT,
        subnet->line,
        "the %s of clients of %s/%u: dnsmasq names its own address where the file says nothing, "
        "here none is sent; write %s",
        lacks_router && lacks_dns ? "router and the DNS server"
        : lacks_router            ? "router"
                                  : "DNS server",
        IP4_TEXT(subnet->prefix.network),
        subnet->prefix.length,
        lacks_router && lacks_dns ? "routers and domain-name-servers"
        : lacks_router            ? "routers"
                                  : "domain-name-servers");
    plan_set_minor(in->plan);
    if (lacks_router) {
        plan_set_missing_option(in->plan, OPTION_ROUTERS);
    }
    if (lacks_dns) {
        plan_set_missing_option(in->plan, OPTION_DOMAIN_NAME_SERVERS);
    }
}

static void fill_in_subnet(struct dnsmasq_import *in, struct plan_subnet *subnet)
{
    bool lacks_router = fill_in(in, subnet, OPTION_ROUTERS);
    bool lacks_dns = !in->has_no_dns && fill_in(in, subnet, OPTION_DOMAIN_NAME_SERVERS);
    const char *own = dnsmasq_own_address(in, subnet);
    struct ip4 taken = IP4_ANY;

    if (in->plan->global.boot.boot_file != nullptr &&
        in->plan->global.boot.next_server == nullptr &&
        strstr(in->plan->global.boot.boot_file, "://") == nullptr) {
        subnet->scope.boot.next_server = own;
    }
    if (own != nullptr && ip4_parse(own, &taken)) {
        plan_exclude(in->plan, subnet, taken); /* dnsmasq never leases its own address */
        (void)plan_add_own_address(in->plan, taken, false, subnet->line);
    }
    if (lacks_router || lacks_dns) {
        note_missing(in, subnet, lacks_router, lacks_dns);
    }
}

/* --- global switches --- */

/* Imports dhcp-ignore as a class that blocks the clients with these tags. */
static void take_ignore(struct dnsmasq_import *in, const struct dnsmasq_line *l)
{
    struct dnsmasq_needs needs = dnsmasq_needs(in, l);
    struct plan_node *condition = nullptr;
    struct plan_class *c = nullptr;

    needs.is_early = true;
    if (needs.n == 0) {
        return; /* matches no client */
    }
    if (!dnsmasq_condition(
            in,
            &needs,
            l->line,
            "dhcp-ignore, by which no address is given to them,",
            &condition)) {
        return;
    }
    c = plan_class_in_front(in->plan, plan_line_class_name(in->plan, "ignored", l->line), l->line);
    if (c != nullptr && condition != nullptr) {
        c->match = condition;
        c->is_blocked = true;
    }
}

/* Applies a global switch to every network. One that requires tags is only reported. */
static void take_switch(struct dnsmasq_import *in, const struct dnsmasq_line *l)
{
    struct dnsmasq_needs needs = dnsmasq_needs(in, l);

    if (needs.n > 0) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            l->line,
            "%s for %s: here this setting applies only to a whole network",
            l->key,
            needs.text);
        return;
    }
    for (struct plan_network *n = in->plan->networks; n != nullptr; n = n->next) {
        if (strcmp(l->key, "dhcp-authoritative") == 0) {
            n->authoritative = "yes";
        } else if (strcmp(l->key, "dhcp-broadcast") == 0) {
            n->always_broadcast = "yes";
        } else if (strcmp(l->key, "dhcp-rapid-commit") == 0) {
            n->rapid_commit = "yes";
        } else if (strcmp(l->key, "dhcp-ignore-clid") == 0) {
            n->match_client_id = "no";
        } else if (strcmp(l->key, "no-ping") == 0) {
            n->conflict_detection = "no";
        } else if (strcmp(l->key, "bootp-dynamic") == 0) {
            n->bootp = "dynamic";
        }
    }
}

/* The line sets a tag, which dnsmasq_take_sources() has already imported. */
static void take_tag(struct dnsmasq_import *in, const struct dnsmasq_line *l)
{
    plan_note(in->plan, PLAN_TAKEN, l->line, "a tag");
}

/* The text has the files of the directory that were given, but these may not be all. */
static void take_directory(struct dnsmasq_import *in, const struct dnsmasq_line *l)
{
    const struct plan_piece *piece = in->plan->pieces;
    const bool has_files = piece != nullptr && piece->next != nullptr;

    plan_note(
        in->plan,
        has_files ? PLAN_CHANGED : PLAN_LEFT_OUT,
        l->line,
        "%s=%s: %s",
        l->key,
        l->n == 0 ? "" : l->items[0].text,
        has_files ? "only the files that you gave are read; check that it has no others"
                  : "hosts and options in it are missing here; add its files, and import again");
    if (!has_files) {
        plan_set_grave(in->plan);
    }
}

static const char no_lease_max[] = "only the size of the pools limits the number of leases here";

/* The limit matters only if the pools have more addresses. */
static void take_lease_max(struct dnsmasq_import *in, const struct dnsmasq_line *l)
{
    uint64_t limit = 0;
    uint64_t n_addresses = 0;

    if (l != dnsmasq_lines(in, l->key)) { /* counts the pools once */
        plan_note(in->plan, PLAN_LEFT_OUT, l->line, "a further dhcp-lease-max: %s", no_lease_max);
        return;
    }
    for (const struct plan_network *n = in->plan->networks; n != nullptr; n = n->next) {
        for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            for (const struct plan_pool *pool = s->pools; pool != nullptr; pool = pool->next) {
                n_addresses += (uint64_t)pool->range.last.value - pool->range.first.value + 1;
            }
        }
    }

    const bool is_lower = l->n == 1 && values_parse_number(l->items[0].text, UINT32_MAX, &limit) &&
                          limit < n_addresses;

    plan_note(
        in->plan,
        is_lower ? PLAN_LEFT_OUT : PLAN_UNRELATED,
        l->line,
        "dhcp-lease-max: %s",
        no_lease_max);
}

/* The line is imported in a separate pass. */
static void take_later(struct dnsmasq_import *, const struct dnsmasq_line *)
{
}

/* --- keys --- */

static const struct {
    const char *name;
    void (*take)(struct dnsmasq_import *in, const struct dnsmasq_line *l);
} keys[] = {
    { "dhcp-host",          dnsmasq_take_host   },
    { "dhcp-option",        dnsmasq_take_option },
    { "dhcp-option-force",  dnsmasq_take_option },
    { "dhcp-boot",          dnsmasq_take_boot   },
    { "dhcp-ignore",        take_ignore         },
    { "dhcp-authoritative", take_switch         },
    { "dhcp-rapid-commit",  take_switch         },
    { "dhcp-ignore-clid",   take_switch         },
    { "no-ping",            take_switch         },
    { "bootp-dynamic",      take_switch         },
    { "dhcp-broadcast",     take_switch         },
    { "dhcp-match",         take_tag            },
    { "dhcp-name-match",    take_tag            },
    { "dhcp-mac",           take_tag            },
    { "dhcp-vendorclass",   take_tag            },
    { "dhcp-userclass",     take_tag            },
    { "dhcp-circuitid",     take_tag            },
    { "dhcp-remoteid",      take_tag            },
    { "dhcp-subscrid",      take_tag            },
    { "tag-if",             take_tag            },
    { "domain",             take_tag            },
    { "conf-dir",           take_directory      },
    { "dhcp-hostsdir",      take_directory      },
    { "dhcp-optsdir",       take_directory      },
    { "dhcp-lease-max",     take_lease_max      },
    { "dhcp-range",         take_later          },
    { "pxe-service",        take_later          },
};

static const char other_file[] =
    "hosts and options in it are missing here; add that file, and import again";
static const char relay[] =
    "clients behind it are no longer served; keep dnsmasq or another relay there";

/* How to report keys that are not imported; see struct plan_unread. */
static const struct plan_unread unread_keys[] = {
    { "!conf-*",             other_file                                                          },
    { "!dhcp-hosts*",        other_file                                                          },
    { "!dhcp-opts*",         other_file                                                          },
    { "!read-ethers",
     "the addresses in /etc/ethers are not reserved here; add that file, and import again"       },
    { "dhcp-reply-delay",    "write delay-threshold with the number of a node"                   },
    { "dhcp-alternate-port", "clients that ask there are not served; they must ask at port 67"   },
    { "dhcp-relay",          relay                                                               },
    { "dhcp-split-relay",    relay                                                               },
    { "dhcp-proxy",
     "clients behind a relay renew with the node itself, not through the relay; routers between "
      "them must let that pass"                                                                  },
    { "enable-tftp",
     "dnsmasq serves the boot files, and nobody does here; keep dnsmasq for that, or another "
      "server, and write next-server with its address"                                           },
    { "shared-network",      "write both subnets into one network"                               },
    { "dhcp-script",         plan_lost_script                                                    },
    { "dhcp-luascript",      plan_lost_script                                                    },
    { "leasequery",          plan_lost_leasequery                                                },
    { "dhcp-generate-names", "clients that send no name have none in DNS here"                   },
    { "dhcp-sequential-ip",  "a new client gets any free address here, not the lowest"           },
    { "bridge-interface",    "name each of these interfaces under links in node.yaml"            },
    { "no-dhcp*",
     "the file does not say which subnet this interface has; if a range is in it, take that out" },
    /* dns.c takes these, if dnsmasq has a domain */
    { "dhcp-client-update",  nullptr                                                             },
    { "dhcp-ignore-names",   nullptr                                                             },
    { "dhcp-ttl",            nullptr                                                             },
    /* these affect no client, or match our behavior */
    { "dhcp-duid",           nullptr                                                             },
    { "dhcp-fqdn",           nullptr                                                             },
    { "dhcp-leasefile",      nullptr                                                             },
    { "dhcp-scriptuser",     nullptr                                                             },
    /* any other DHCP or PXE key is reported; the rest is not about DHCP */
    { "dhcp-*",              ""                                                                  },
    { "pxe-*",               ""                                                                  },
    { "*",                   nullptr                                                             },
};

static void take_line(struct dnsmasq_import *in, const struct dnsmasq_line *l)
{
    unsigned first = dnsmasq_needs(in, l).n_items;

    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (strcmp(l->key, keys[i].name) == 0) {
            keys[i].take(in, l);
            return;
        }
    }
    plan_note_unread(
        in->plan,
        unread_keys,
        l->line,
        first < l->n ? plan_text(in->plan, "%s=%s", l->key, l->items[first].text) : l->key,
        nullptr);
}

static bool has_line(const struct dnsmasq_import *in, const char *key, const char *value)
{
    const struct dnsmasq_line *l = dnsmasq_lines(in, key);

    while (l != nullptr && (l->n == 0 || strcmp(l->items[0].text, value) != 0)) {
        l = l->same;
    }
    return l != nullptr;
}

int import_dnsmasq(struct plan *p, struct bytes text, const struct import_options *options)
{
    int r = import_dnsmasq_lines(p, dnsmasq_parse(p, text, options->charset), options);

    if (p->ipv6 != nullptr) {
        plan_note_no_duid(p->ipv6, "/var/lib/misc/dnsmasq.leases");
    }
    return r;
}

/* Makes dnsmasq's implicit defaults explicit. */
static void fill_in_all(struct dnsmasq_import *in)
{
    struct plan *p = in->plan;

    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        for (struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            fill_in_subnet(in, s);
            dnsmasq_fill_in_boot(in, &s->scope);
        }
    }
    for (struct plan_class *c = p->classes; c != nullptr; c = c->next) {
        dnsmasq_fill_in_boot(in, &c->scope);
    }
    dnsmasq_fill_in_boot(in, &p->global);
    if (p->networks != nullptr) {
        p->global.min_lease_time = "2m";
    }
}

/* A host with several MAC addresses is in the list once for each. */
static void note_ipv4_hosts(struct dnsmasq_import *in)
{
    for (const struct plan_reservation *r = plan_reversed(in->hosts); r != nullptr; r = r->next) {
        if (!ip4_is_any(r->address) && (r->next == nullptr || r->next->line != r->line)) {
            plan_note(
                in->plan,
                PLAN_LEFT_OUT,
                r->line,
                "the IPv4 address %s of a host: no IPv4 range is imported",
                IP4_TEXT(r->address));
        }
    }
}

/* With only some of its tags, a line would apply to more clients. */
static void drop_lines_with_too_many_tags(struct plan *p, struct dnsmasq_line **at)
{
    while (*at != nullptr) {
        unsigned n = 0;

        for (unsigned i = 0; i < (*at)->n; i++) {
            n += dnsmasq_begins_with((*at)->items[i].text, "tag:");
        }
        if (n > DNSMASQ_LIST_MAX) {
            plan_note(
                p,
                PLAN_PROBLEM,
                (*at)->line,
                "the line tests more than %d tags: it is skipped",
                DNSMASQ_LIST_MAX);
            *at = (*at)->next;
        } else {
            at = &(*at)->next;
        }
    }
}

int import_dnsmasq_lines(
    struct plan *p, struct dnsmasq_line *lines, const struct import_options *options)
{
    struct dnsmasq_import in = { .plan = p, .options = options };

    p->last_host_wins = true;
    drop_lines_with_too_many_tags(p, &lines);
    in.lines = lines;
    find_keys(&in, lines);
    in.has_no_dns = has_line(&in, "port", "0");
    in.has_no_ids = dnsmasq_lines(&in, "dhcp-ignore-clid") != nullptr;
    in.has_dhcpv6 = dnsmasq_has_dhcpv6(&in);
    p->has_silent = p->has_silent || dnsmasq_lines(&in, "dhcp-relay") != nullptr;
    dnsmasq_take_ranges(&in);
    dnsmasq_take_sources(&in);
    dnsmasq_restrict_ranges(&in);
    for (const struct dnsmasq_line *l = in.lines; l != nullptr; l = l->next) {
        take_line(&in, l);
    }
    dnsmasq_merge_suboptions(&in);
    for (const struct dnsmasq_pool *range = in.pools; range != nullptr; range = range->next) {
        dnsmasq_fill_in_boot(&in, range->scope);
    }
    dnsmasq_order_ranges(&in);
    for (const struct dnsmasq_line *l = in.lines; l != nullptr; l = l->next) {
        if (strcmp(l->key, "dhcp-host") == 0) {
            dnsmasq_take_shared_host(&in, l);
        } else if (strcmp(l->key, "pxe-service") == 0) {
            dnsmasq_take_menu(&in, l);
        }
    }
    fill_in_all(&in);
    dnsmasq_take_domains(&in);
    dnsmasq_take_dns(&in);
    dnsmasq_resolve_reserved(&in);
    dnsmasq_resolve_tags(&in);
    dnsmasq_make_known(&in);
    dnsmasq_take_ipv6(&in);
    if (in.pools != nullptr || in.ranges6 == nullptr) {
        plan_distribute_hosts(p, in.hosts, in.is_known_used);
    } else { /* the hosts are for DHCPv6 only */
        note_ipv4_hosts(&in);
    }
    return plan_is_exhausted(p) ? ERR_NOMEM : 0;
}
