#include "server/import/plan/dns.h"

#include <string.h>

#include "proto/option/text.h"
#include "server/config/base64.h"
#include "server/config/values.h"
#include "server/import/plan/options.h"

/*
 * Collects the DNS configuration that the importers find; dns_finalize.c builds the sections.
 *
 * They take the following from each server:
 * - ISC dhcpd: `ddns-update-style`, `ddns-updates`, `ddns-domainname`, `ddns-ttl`,
 *   `do-reverse-updates`, `zone` and `key`.
 * - Kea: `enable-updates`, `ddns-send-updates`, `ddns-qualifying-suffix`, `ddns-ttl`; domains,
 *   servers and keys from a second file: `leasehold import kea kea-dhcp4.conf kea-dhcp-ddns.conf`.
 * - pfSense, OPNsense: the dynamic DNS settings of an interface or subnet, with the key.
 * - pfSense, OPNsense, without DDNS: lease registration in the router's resolver.
 * - dnsmasq, Pi-hole, OpenWrt: `domain`; `host-record`, `address` and `cname` in that domain as
 *   `records`; `dhcp-name-match` for `dhcp-ignore-names` as `never`; `dhcp-ttl` or `local-ttl`. All
 *   other names stay with dnsmasq.
 * - Windows Server: the DNS domain and servers of each scope that updates DNS, and the account.
 *
 * If the old server sent no domain name, the import keeps it that way with `domain-name: {send:
 * no}`.
 */

const char plan_lost_client_updates[] =
    "the nodes register the name of each client, and tell it not to do so itself";

const char *plan_dns_name(struct plan *p, const char *name)
{
    const char *from = name + strspn(name, ". ");
    size_t n = strlen(from);
    char *small = nullptr;

    while (n > 0 && strchr(". ", from[n - 1]) != nullptr) {
        n--;
    }
    small = arena_alloc(&p->arena, n + 1);
    if (small == nullptr) {
        return "";
    }
    for (size_t i = 0; i < n; i++) {
        small[i] = ascii_lower(from[i]);
    }
    small[n] = '\0';
    return small;
}

const char *plan_domain_of(const struct plan *p, const struct plan_subnet *subnet)
{
    const struct plan_scope *const scopes[] = { &subnet->scope,
                                                &subnet->network->scope,
                                                &p->global };

    for (unsigned i = 0; i < ARRAY_LENGTH(scopes); i++) {
        const struct plan_option *o = plan_option_of(scopes[i], OPTION_DOMAIN_NAME);

        if (o != nullptr) {
            return o->n_items == 1 ? o->items[0] : nullptr;
        }
    }
    return nullptr;
}

void plan_set_dns_config(struct plan *p, struct plan_subnet *subnet, struct plan_dns_config config)
{
    struct plan_dns_config *kept =
        subnet == nullptr ? nullptr : arena_array(&p->arena, 1, sizeof *kept);

    if (kept != nullptr) {
        *kept = config;
        kept->domain = plan_dns_name(p, config.domain == nullptr ? "" : config.domain);
        subnet->dns_config = kept;
    }
}

/* --- zones and keys --- */

struct plan_dns_zone *plan_dns_zone(struct plan *p, const char *name)
{
    const char *ours = plan_dns_name(p, name);
    struct plan_dns_zone *z = name_index_find(&p->dns.zones, ours);

    if (z == nullptr) {
        z = arena_array(&p->arena, 1, sizeof *z);
        name_index_put(&p->dns.zones, &p->arena, ours, z);
    }
    return z;
}

static bool is_ip6(const char *text)
{
    struct ip6 address;

    return ip6_parse(text, &address);
}

void plan_add_dns_server(
    struct plan *p, struct plan_dns_zone *z, const char *address, const char *port, unsigned line)
{
    struct ip4 ip4 = IP4_ANY;

    if (z == nullptr || address == nullptr) {
        return;
    }
    address = strcmp(address, "localhost") == 0 ? "127.0.0.1" : address;
    /* JSON may have 53.0 */
    port = port == nullptr ? "53" : plan_text(p, "%.*s", (int)strcspn(port, "."), port);
    if (is_ip6(address)) {
        plan_add_name(p, &z->servers, plan_text(p, "[%s]:%s", address, port));
    } else if (ip4_parse(address, &ip4)) {
        plan_add_name(
            p,
            &z->servers,
            strcmp(port, "53") == 0 ? address : plan_text(p, "%s:%s", address, port));
    } else {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            line,
            "the DNS server %.80s, which the old server looked up: write its address",
            address);
    }
}

void plan_add_dns_key(struct plan *p, struct plan_dns_key key)
{
    const char *algorithm = plan_dns_name(p, key.algorithm == nullptr ? "hmac-md5" : key.algorithm);
    struct plan_dns_key *kept = nullptr;

    if (key.name == nullptr) {
        return;
    }
    key.name = plan_dns_name(p, key.name);
    key.algorithm = plan_text(p, "%.*s", (int)strcspn(algorithm, "."), algorithm);
    if (key.secret == nullptr || !base64_is_secret(key.secret) || !values_is_name(key.algorithm) ||
        !values_is_name(key.name)) {
        key.secret = nullptr;
    }
    kept = name_index_find(&p->dns.keys_by_name, key.name) != nullptr
               ? nullptr
               : arena_array(&p->arena, 1, sizeof *kept);
    if (kept != nullptr) {
        *kept = key;
        kept->next = p->dns.keys;
        p->dns.keys = kept;
        name_index_put(&p->dns.keys_by_name, &p->arena, kept->name, kept);
    }
}

/* --- static records and forbidden names --- */

void plan_add_dns_record(struct plan *p, const char *name, const char *value, unsigned line)
{
    const char *ours = plan_dns_name(p, name);
    struct plan_dns_record *r = name_index_find(&p->dns.records_by_name, ours);
    struct ip4 address = IP4_ANY;

    if (r == nullptr) {
        r = arena_array(&p->arena, 1, sizeof *r);
        if (r == nullptr) {
            return;
        }
        *r = (struct plan_dns_record){ .line = line, .name = ours };
        *(p->dns.last_record == nullptr ? &p->dns.records : &p->dns.last_record->next) = r;
        p->dns.last_record = r;
        name_index_put(&p->dns.records_by_name, &p->arena, ours, r);
    }
    if (ip4_parse(value, &address) || is_ip6(value)) {
        plan_add_name(p, &r->addresses, value);
    } else {
        r->target = plan_dns_name(p, value);
    }
}

void plan_add_dns_never(struct plan *p, const char *name)
{
    plan_add_name(p, &p->dns.never, plan_dns_name(p, name));
}
