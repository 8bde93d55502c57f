#include "server/services/dns/answer/acl.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/ip.h"
#include "base/own.h"
#include "base/reader.h"
#include "proto/dhcp6/option.h"
#include "storage/settings/names.h"

static const uint8_t mapped[12] = { [10] = 0xff, [11] = 0xff };

struct dns_address dns_address_of(struct bytes address)
{
    struct dns_address a = { 0 };

    require(address.n == 4 || address.n == sizeof a.at);
    memcpy(a.at, mapped, sizeof mapped);
    memcpy(a.at + sizeof a.at - address.n, address.at, address.n);
    return a;
}

struct bytes dns_address_ip4(const struct dns_address *a)
{
    return bytes_of(a->at + sizeof mapped, memcmp(a->at, mapped, sizeof mapped) == 0 ? 4 : 0);
}

struct dns_acl {
    unsigned n_subnets, n_resolvers;
    struct prefix6 at[]; /* the subnets, then the resolvers; each sorted, IPv4 mapped */
};

/* Orders prefixes. Overlapping ones are equal, so that bsearch() finds a containing prefix. */
static int compare(const void *a, const void *b)
{
    const struct prefix6 *x = a;
    const struct prefix6 *y = b;

    return prefix6_overlaps(*x, *y) ? 0 : prefix6_compare(*x, *y);
}

static struct prefix6 prefix_of(struct bytes address, unsigned length)
{
    struct ip6 a;

    memcpy(a.octets, dns_address_of(address).at, sizeof a.octets);
    return prefix6_of(a, length + 8 * (unsigned)(sizeof a.octets - address.n));
}

/* The DNS servers that DHCP options hand to clients. */
struct resolvers {
    struct prefix6 *at; /* NULL: only count them */
    unsigned n;
};

static void add_resolvers(struct resolvers *list, struct option_list options, bool is_ipv6)
{
    const unsigned code = is_ipv6 ? OPTION6_DNS_SERVERS : OPTION_DOMAIN_NAME_SERVERS;
    const unsigned size = is_ipv6 ? IP6_SIZE : 4;

    for (unsigned i = 0; i < options.n; i++) {
        struct reader r = reader_of(options.at[i].value);

        for (; options.at[i].code == code && r.rest.n >= size; list->n++) {
            const struct prefix6 address = prefix_of(reader_take(&r, size), 8 * size);

            if (list->at != NULL) {
                list->at[list->n] = address;
            }
        }
    }
}

static void add_network(struct resolvers *list, const struct network *n)
{
    add_resolvers(list, n->options, false);
    add_resolvers(list, n->ipv6.options, true);
    for (unsigned i = 0; i < n->n_subnets; i++) {
        add_resolvers(list, n->subnets[i].options, false);
        for (unsigned k = 0; k < n->subnets[i].n_pools; k++) {
            add_resolvers(list, n->subnets[i].pools[k].options, false);
        }
    }
    for (unsigned i = 0; i < n->ipv6.n_subnets; i++) {
        add_resolvers(list, n->ipv6.subnets[i].options, true);
    }
}

static unsigned list_resolvers(struct prefix6 *at, const struct settings *s)
{
    struct resolvers list = { at, 0 };

    add_resolvers(&list, s->options, false);
    add_resolvers(&list, s->options6, true);
    for (unsigned i = 0; i < s->n_classes; i++) {
        add_resolvers(&list, s->classes[i].options, false);
        add_resolvers(&list, s->classes[i].options6, true);
    }
    for (unsigned i = 0; i < s->n_networks; i++) {
        add_network(&list, &s->networks[i]);
    }
    return list.n;
}

struct dns_acl *dns_acl_new(const struct settings *s)
{
    size_t n = list_resolvers(NULL, s);
    struct dns_acl *m = NULL;

    for (unsigned i = 0; i < s->n_networks; i++) {
        n += names_n_subnets(&s->networks[i]);
    }
    m = calloc(1, sizeof *m + n * sizeof *m->at);
    if (m == NULL) {
        return NULL;
    }
    for (unsigned i = 0; i < s->n_networks; i++) {
        for (unsigned k = 0; k < names_n_subnets(&s->networks[i]); k++) {
            const struct ip_prefix p = names_subnet(&s->networks[i], k);

            m->at[m->n_subnets++] = prefix_of(ip_bytes(&p.network), p.length);
        }
    }
    m->n_resolvers = list_resolvers(m->at + m->n_subnets, s);
    qsort(m->at, m->n_subnets, sizeof *m->at, compare);
    qsort(m->at + m->n_subnets, m->n_resolvers, sizeof *m->at, compare);
    return m;
}

static bool has(const struct prefix6 *at, unsigned n, struct prefix6 address)
{
    return bsearch(&address, at, n, sizeof address, compare) != NULL;
}

#define MAPPED(a, b, length) { { { [10] = 0xff, 0xff, a, b } }, 96 + (length) }

enum dns_acl_class dns_acl_check(const struct dns_acl *m, const struct dns_address *a)
{
    static const struct prefix6 loopback[] = {
        { { { [15] = 1 } }, 128 },
        MAPPED(127, 0, 8)
    };
    static const struct prefix6 private[] = {
        MAPPED(10, 0, 8),     MAPPED(169, 254, 16), MAPPED(172, 16, 12),
        MAPPED(192, 168, 16), { { { 0xfc } },       7  },
           { { { 0xfe, 0x80 } }, 10 },
    };
    const struct prefix6 address = prefix_of(bytes_of(a->at, sizeof a->at), IP6_BITS);

    if (has(loopback, ARRAY_LENGTH(loopback), address)) {
        return DNS_ACL_RESOLVER;
    }
    if (!has(private, ARRAY_LENGTH(private), address) && !has(m->at, m->n_subnets, address)) {
        return DNS_ACL_DENIED;
    }
    return has(m->at + m->n_subnets, m->n_resolvers, address) ? DNS_ACL_RESOLVER : DNS_ACL_ALLOWED;
}
