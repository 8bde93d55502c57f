#include "server/ctl/setup/clients.h"

#include <string.h>

#include "base/own.h"
#include "base/reader.h"
#include "base/strbuf.h"
#include "server/config/settings_options.h"
#include "server/ctl/init/host.h"
#include "server/ctl/output/duration.h"
#include "storage/settings/named_prefix.h"

bool clients_exist(const struct clients *c)
{
    return c->subnet->n_pools > 0 || c->subnet->n_reservations > 0;
}

static struct clients_addresses addresses_in(
    const struct clients *c, struct option_list of_pool, uint16_t code)
{
    const struct option_list scopes[] = {
        of_pool, c->subnet->options, c->network->options, c->settings->options
    };
    const struct option_value *option = NULL;
    struct clients_addresses a = { .n = 0 };

    for (unsigned i = 0; i < ARRAY_LENGTH(scopes) && option == NULL; i++) {
        option = settings_option_in(scopes[i], code);
    }
    if (option == NULL) {
        return a;
    }
    a.is_withheld = option->withheld;
    for (struct reader r = reader_of(option->value);
         a.n < CLIENTS_ADDRESSES_MAX && a.n < option->value.n / sizeof(uint32_t);) {
        a.at[a.n++] = ip4_of(reader_u32(&r));
    }
    return a;
}

struct clients_addresses clients_get(const struct clients *c, uint16_t code)
{
    struct clients_addresses found = addresses_in(c, (struct option_list){ 0 }, code);

    for (unsigned i = 0; i < c->subnet->n_pools; i++) {
        const struct clients_addresses a = addresses_in(c, c->subnet->pools[i].options, code);

        if (i == 0 || (a.n == 0 && !a.is_withheld)) {
            found = a;
        }
    }
    return found;
}

bool clients_lack(const struct clients *c, uint16_t code)
{
    const struct clients_addresses a = clients_get(c, code);

    for (unsigned i = 0; i < a.n; i++) {
        if (code != OPTION_DOMAIN_NAME_SERVERS || !host_is_local_resolver(a.at[i])) {
            return false;
        }
    }
    return !a.is_withheld;
}

json_t *clients_format(const struct clients_addresses *a)
{
    char text[CLIENTS_ADDRESSES_MAX * (IP4_TEXT_MAX + sizeof ", ")];
    struct strbuf list = strbuf_of(text, sizeof text);
    char address[IP4_TEXT_MAX];

    for (unsigned i = 0; i < a->n; i++) {
        strbuf_separate(&list, ", ");
        strbuf_printf(&list, "%s", ip4_format(a->at[i], address));
    }
    return json_string(text);
}

json_t *clients_format_time(struct seconds time)
{
    char text[CTL_DURATION_MAX];
    const char *zero =
        strstr(ctl_format_duration(time.value, text), " 0 "); /* as in "12 h 0 min" */

    return seconds_is_infinite(time)
               ? json_string("infinite")
               : json_stringn(text, zero == NULL ? strlen(text) : (size_t)(zero - text));
}

static json_t *describe_range(struct ip4_range range)
{
    char first[IP4_TEXT_MAX];
    char last[IP4_TEXT_MAX];

    (void)ip4_format(range.first, first);
    return ip4_equal(range.first, range.last)
               ? json_string(first)
               : json_sprintf("%s to %s", first, ip4_format(range.last, last));
}

static json_t *describe_option(const struct clients *c, uint16_t code)
{
    const struct clients_addresses a = clients_get(c, code);

    return clients_exist(c) ? clients_format(&a) : NULL;
}

static json_t *describe_subnet(const struct clients *c)
{
    const struct subnet *subnet = c->subnet;
    char prefix[IP4_PREFIX_TEXT_MAX];
    json_t *pools = json_array();
    json_t *excluded = json_array();

    for (const struct pool *p = subnet->pools; p < subnet->pools + subnet->n_pools; p++) {
        (void)json_array_append_new(pools, describe_range(p->range));
        for (unsigned i = 0; i < p->n_excludes; i++) {
            (void)json_array_append_new(excluded, describe_range(p->excludes[i]));
        }
    }
    return json_pack(
        "{s:s%, s:s, s:b, s:o, s:o, s:i, s:o*, s:o*, s:o*}",
        "network",
        (const char *)c->network->name.at,
        c->network->name.n,
        "subnet",
        ip4_prefix_format(subnet->prefix, prefix),
        "ready",
        !clients_exist(c) ||
            (!clients_lack(c, OPTION_ROUTERS) && !clients_lack(c, OPTION_DOMAIN_NAME_SERVERS)),
        "pools",
        pools,
        "excluded",
        excluded,
        "reservations",
        (int)subnet->n_reservations,
        "gateway",
        describe_option(c, OPTION_ROUTERS),
        "dns",
        describe_option(c, OPTION_DOMAIN_NAME_SERVERS),
        "lease_time",
        clients_exist(c) ? clients_format_time(subnet->times.default_) : NULL);
}

/* IPv6 clients learn their gateway from router advertisements, and often their DNS servers too. */
static json_t *describe_subnet6(
    const struct settings *s, const struct network *network, const struct subnet6 *subnet)
{
    char prefix[NAMED_PREFIX_TEXT_MAX];
    char first[NAMED_PREFIX_TEXT_MAX];
    char last[NAMED_PREFIX_TEXT_MAX];
    json_t *pools = json_array();

    for (unsigned i = 0; i < subnet->n_pools; i++) {
        const struct ip6_range range = subnet->pools[i].range;

        (void)named_prefix_format(s, prefix6_of(range.first, IP6_BITS), first);
        (void)named_prefix_format(s, prefix6_of(range.last, IP6_BITS), last);
        (void)json_array_append_new(pools, json_sprintf("%s to %s", first, last));
    }
    return json_pack(
        "{s:s%, s:s, s:b, s:o, s:o}",
        "network",
        (const char *)network->name.at,
        network->name.n,
        "subnet",
        named_prefix_format(s, subnet->prefix, prefix),
        "ready",
        true,
        "pools",
        pools,
        "lease_time",
        clients_format_time(subnet->times.valid.default_));
}

json_t *clients_describe(const struct settings *s)
{
    json_t *subnets = json_array();

    for (const struct network *n = s->networks; n < s->networks + s->n_networks; n++) {
        for (unsigned k = 0; k < n->n_subnets; k++) {
            const struct clients c = { s, n, &n->subnets[k] };

            (void)json_array_append_new(subnets, describe_subnet(&c));
        }
        for (unsigned k = 0; k < n->ipv6.n_subnets; k++) {
            (void)json_array_append_new(subnets, describe_subnet6(s, n, &n->ipv6.subnets[k]));
        }
    }
    return subnets;
}
