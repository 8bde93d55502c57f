#include "server/import/plan/dns.h"

#include <string.h>

#include "server/config/values.h"
#include "server/import/dnsmasq/parts.h"

/* Imports the local domains of dnsmasq's DNS. The nodes will answer for them, and dnsmasq forwards
 * the queries. */

static const char advice[] =
    "keep dnsmasq as the resolver, and give it the lines of leasehold names forward dnsmasq (or "
    "pihole)";

/* Returns the last duration of @key, or nullptr if that is 0, for which we have no TTL. */
static const char *ttl_of(struct dnsmasq_import *in, const char *key)
{
    uint64_t seconds = 0;

    for (const struct dnsmasq_line *l = dnsmasq_lines(in, key); l != nullptr; l = l->same) {
        if (l->n != 1 || !values_parse_number(l->items[0].text, INT32_MAX, &seconds)) {
            seconds = 0;
        }
    }
    return seconds == 0 ? nullptr : plan_duration(in->plan, seconds);
}

/* Applies the last domain= line that covers @subnet. A line with an address range beats one
 * without. */
static void take_domain(struct dnsmasq_import *in, struct plan_subnet *subnet, const char *ttl)
{
    struct ip4 some = subnet->pools == nullptr ? ip4_of(subnet->prefix.network.value + 1)
                                               : subnet->pools->range.first;
    const struct dnsmasq_line *best = nullptr;

    for (const struct dnsmasq_line *l = dnsmasq_lines(in, "domain"); l != nullptr; l = l->same) {
        struct ip4_range r = { IP4_ANY, IP4_ANY };

        if (l->n == 1
                ? best == nullptr || best->n == 1
                : l->n > 1 && dnsmasq_domain_addresses(l, &r) && ip4_range_contains(r, some)) {
            best = l;
        }
    }
    if (best != nullptr) {
        plan_set_dns_config(
            in->plan,
            subnet,
            (struct plan_dns_config){
                .line = best->line,
                .domain = strcmp(best->items[0].text, "#") == 0 ? nullptr : best->items[0].text,
                .ttl = ttl,
                .advice = advice });
    }
}

/* --- records --- */

static bool is_number(const char *text)
{
    return text[strspn(text, "0123456789")] == '\0';
}

static bool is_address(const char *text)
{
    struct ip4 address = IP4_ANY;

    return ip4_parse(text, &address) ? !ip4_is_any(address)
                                     : strchr(text, ':') != nullptr && strcmp(text, "::") != 0;
}

/* host-record=NAME,...,ADDRESS,...[,TTL] */
static void take_host_record(struct plan *p, const struct dnsmasq_line *l)
{
    for (unsigned i = 0; i < l->n; i++) {
        const char *name = l->items[i].text;

        for (unsigned k = 0; k < l->n && !is_address(name) && !is_number(name); k++) {
            if (is_address(l->items[k].text)) {
                plan_add_dns_record(p, name, l->items[k].text, l->line);
            }
        }
    }
}

/* Imports address=/NAME/.../ADDRESS. Without an address it blocks the name, which is left to
 * dnsmasq. */
static void take_address(struct plan *p, const struct dnsmasq_line *l)
{
    const char *items[PLAN_ITEMS_MAX];
    const char *last = l->n == 1 ? strrchr(l->items[0].text, '/') : nullptr;
    unsigned n =
        last != nullptr && is_address(last + 1) ? plan_split(p, l->items[0].text, "/", items) : 0;

    for (unsigned i = 0; i + 1 < n; i++) {
        plan_add_dns_record(p, items[i], last + 1, l->line);
    }
}

/* cname=NAME,...,TARGET[,TTL] */
static void take_cname(struct plan *p, const struct dnsmasq_line *l)
{
    unsigned n = l->n - (l->n > 2 && is_number(l->items[l->n - 1].text));

    for (unsigned i = 0; i + 1 < n; i++) {
        plan_add_dns_record(p, l->items[i].text, l->items[n - 1].text, l->line);
    }
}

/* --- forbidden names --- */

/* Forbids the name of each dhcp-name-match=set:TAG,NAME with this tag. Returns false if there is
 * none. */
static bool take_never(struct dnsmasq_import *in, const char *tag)
{
    bool is_found = false;

    for (const struct dnsmasq_line *l = dnsmasq_lines(in, "dhcp-name-match"); l != nullptr;
         l = l->same) {
        const char *colon = l->n == 2 ? strchr(l->items[0].text, ':') : nullptr;

        if (colon == nullptr || strcmp(colon + 1, tag) != 0) {
            continue;
        }

        const char *name = plan_dns_name(in->plan, l->items[1].text);

        is_found = true;
        if (values_is_name(name) && strpbrk(name, "._") == nullptr) {
            plan_add_dns_never(in->plan, name);
        } else {
            plan_note(
                in->plan,
                PLAN_LEFT_OUT,
                l->line,
                "clients that call themselves %.80s had no DNS name: write each such name under "
                "never",
                name);
        }
    }
    return is_found;
}

static void take_ignored(struct dnsmasq_import *in)
{
    for (const struct dnsmasq_line *l = dnsmasq_lines(in, "dhcp-ignore-names"); l != nullptr;
         l = l->same) {
        struct dnsmasq_needs needs = dnsmasq_needs(in, l);

        if (needs.n != 1 || !take_never(in, needs.tags[0])) {
            plan_note(
                in->plan,
                PLAN_CHANGED,
                l->line,
                "dhcp-ignore-names: these clients have the names that they send in DNS here; write "
                "names: no into a network whose clients must have none");
        }
    }
}

void dnsmasq_take_dns(struct dnsmasq_import *in)
{
    static const struct {
        const char *key;
        void (*take)(struct plan *p, const struct dnsmasq_line *l);
    } keys[] = {
        { "host-record", take_host_record },
        { "address",     take_address     },
        { "cname",       take_cname       },
    };

    if (in->has_no_dns || dnsmasq_lines(in, "domain") == nullptr) {
        return;
    }

    const char *ttl =
        ttl_of(in, dnsmasq_lines(in, "dhcp-ttl") != nullptr ? "dhcp-ttl" : "local-ttl");
    const struct dnsmasq_line *by_clients = dnsmasq_lines(in, "dhcp-client-update");

    if (by_clients != nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            by_clients->line,
            "dhcp-client-update: %s",
            plan_lost_client_updates);
    }
    for (struct plan_network *n = in->plan->networks; n != nullptr; n = n->next) {
        for (struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            take_domain(in, s, ttl);
        }
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        for (const struct dnsmasq_line *l = dnsmasq_lines(in, keys[i].key); l != nullptr;
             l = l->same) {
            keys[i].take(in->plan, l);
        }
    }
    take_ignored(in);
}
