#include "server/config/subnet_notes.h"

#include <netinet/in.h>

#include "base/array.h"
#include "base/own.h"
#include "base/reader.h"
#include "proto/dhcp/option.h"
#include "proto/dhcp6/option.h"
#include "proto/settings_codec.h"
#include "server/config/settings_options.h"
#include "storage/settings/network6.h"

/* A subnet with its outer scopes. */
struct served {
    const struct settings *settings;
    const struct network *network;
    const struct subnet *subnet;
};

/* Returns true if a scope that can apply to new clients of the subnet has option @code. */
static bool mentions(const struct served *s, uint16_t code)
{
    bool found = settings_option_in(s->settings->options, code) != nullptr ||
                 settings_option_in(s->network->options, code) != nullptr ||
                 settings_option_in(s->subnet->options, code) != nullptr;

    for (unsigned i = 0; i < s->subnet->n_pools && !found; i++) {
        found = settings_option_in(s->subnet->pools[i].options, code) != nullptr;
    }
    for (unsigned i = 0; i < s->settings->n_classes && !found; i++) {
        found = settings_option_in(s->settings->classes[i].options, code) != nullptr;
    }
    return found;
}

static void check_subnet(struct problem_list *found, const struct served *s)
{
    bool has_router = mentions(s, OPTION_ROUTERS) || mentions(s, OPTION_CLASSLESS_ROUTES);
    bool has_dns = mentions(s, OPTION_DOMAIN_NAME_SERVERS);
    const char *missing =
        "gateway and no DNS server: set the options routers and domain-name-servers";

    if (s->subnet->n_pools == 0 || (has_router && has_dns)) {
        return;
    }
    if (has_router) {
        missing = "DNS server: set the option domain-name-servers";
    } else if (has_dns) {
        missing = "gateway: set the option routers";
    }
    problem_add(
        found,
        "clients of %s/%u get no %s; the value {send: no} says that they need none",
        address_text_of(s->subnet->prefix.network).text,
        (unsigned)s->subnet->prefix.length,
        missing);
}

void subnet_notes_collect(struct problem_list *found, const struct settings *s)
{
    found->here = problem_nowhere();
    for (unsigned i = 0; i < s->n_networks; i++) {
        const struct network *network = &s->networks[i];

        found->here.network = (int)i;
        for (unsigned k = 0; k < network->n_subnets; k++) {
            found->here.subnet = (int)k;
            check_subnet(found, &(struct served){ s, network, &network->subnets[k] });
        }
    }
    found->here = problem_nowhere();
}

/* --- gateways outside the subnet --- */

/* Returns the value of option @code for a client whose pool or reservation has @own. */
static struct bytes value_of(const struct served *s, struct option_list own, uint16_t code)
{
    const struct option_list scopes[] = {
        own, s->subnet->options, s->network->options, s->settings->options
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(scopes); i++) {
        const struct option_value *option = settings_option_in(scopes[i], code);

        if (option != nullptr) {
            return option->value;
        }
    }
    return bytes_of(nullptr, 0);
}

/* Returns a gateway of such a client that is not on its link, or IP4_ANY. The option subnet-mask
 * can widen the link. */
static struct ip4 stray_gateway(const struct served *s, struct option_list own)
{
    struct reader masks = reader_of(value_of(s, own, OPTION_SUBNET_MASK));
    const uint32_t usual = ip4_prefix_mask(s->subnet->prefix).value;
    const uint32_t mask = masks.rest.n > 0 ? reader_u32(&masks) : usual;

    for (struct reader r = reader_of(value_of(s, own, OPTION_ROUTERS)); r.rest.n >= sizeof mask;) {
        const struct ip4 gateway = ip4_of(reader_u32(&r));

        if (mask < usual ? ((gateway.value ^ s->subnet->prefix.network.value) & mask) != 0
                         : !subnet_has_host(s->subnet, gateway)) {
            return gateway;
        }
    }
    return IP4_ANY;
}

/* Returns the first in the subnet. If a pool or reservation sets it, that goes into @at. */
static struct ip4 find_stray_gateway(const struct served *s, struct settings_problem *at)
{
    const unsigned n_pools = s->subnet->n_pools;

    for (unsigned i = 0; i < n_pools + s->subnet->n_reservations; i++) {
        const struct option_list own = i < n_pools ? s->subnet->pools[i].options
                                                   : s->subnet->reservations[i - n_pools].options;
        const bool is_own = settings_option_in(own, OPTION_ROUTERS) != nullptr;
        const struct ip4 gateway = stray_gateway(s, own);

        if (!ip4_is_any(gateway)) {
            at->pool = is_own && i < n_pools ? (int)i : -1;
            at->reservation = is_own && i >= n_pools ? (int)(i - n_pools) : -1;
            return gateway;
        }
    }
    return IP4_ANY;
}

bool subnet_notes_reach_gateway(
    const struct settings *s, const struct network *network, const struct subnet *subnet)
{
    struct settings_problem at;

    return ip4_is_any(find_stray_gateway(&(struct served){ s, network, subnet }, &at));
}

static void add_stray_gateway(
    struct problem_list *found, const struct served *s, struct ip4 gateway)
{
    if (!ip4_is_any(gateway)) {
        problem_add(
            found,
            "the gateway %s is not a host of the subnet %s/%u, so its clients cannot reach it",
            address_text_of(gateway).text,
            address_text_of(s->subnet->prefix.network).text,
            (unsigned)s->subnet->prefix.length);
    }
}

static void check_gateway(struct problem_list *found, const struct served *s)
{
    add_stray_gateway(found, s, find_stray_gateway(s, &found->here));
    found->here.pool = found->here.reservation = -1;
}

static bool has_gateway(const struct served *s, struct option_list own, struct ip4 address)
{
    for (struct reader r = reader_of(value_of(s, own, OPTION_ROUTERS));
         r.rest.n >= sizeof address.value;) {
        if (reader_u32(&r) == address.value) {
            return true;
        }
    }
    return false;
}

/* Returns whether the clients of the subnet, or of one of its pools, get @address as gateway. */
static bool is_gateway(const struct served *s, struct ip4 address)
{
    bool is_so = has_gateway(s, s->subnet->options, address);

    for (unsigned i = 0; i < s->subnet->n_pools; i++) {
        is_so = is_so || has_gateway(s, s->subnet->pools[i].options, address);
    }
    return is_so && !ip4_is_any(address);
}

/* It is no fault: people reserve the addresses of their routers to document them. */
static void check_reserved_gateway(
    struct problem_list *found, const struct served *s, struct ip4 reserved)
{
    if (is_gateway(s, reserved)) {
        problem_add(
            found,
            "%s is the gateway of its subnet; if this reservation is not for that router, its "
            "client may take the router's address",
            address_text_of(reserved).text);
    }
}

static void check_service_address(struct problem_list *found, const struct served *s)
{
    const struct ip4 address = s->network->service_address;

    if (is_gateway(s, address)) {
        problem_add(
            found,
            "the service-address %s is the clients' gateway: a node would take this address from "
            "the router, and get their traffic; choose an unused address",
            address_text_of(address).text);
    }
}

/* --- options that inner scopes override everywhere --- */

struct reach {
    const struct option_value *option;
    bool is_sent, is_overridden;
};

/* Takes in clients for whom @inner and then @outer come before the option's own scope. */
static void visit(struct reach *r, struct option_list inner, struct option_list outer)
{
    const struct option_value *own = settings_option_in(inner, r->option->code);

    own = own != nullptr ? own : settings_option_in(outer, r->option->code);
    if (own == nullptr || bytes_equal(own->value, r->option->value)) {
        r->is_sent = true;
    } else {
        r->is_overridden = true;
    }
}

static void visit_network(struct reach *r, const struct network *n)
{
    for (unsigned i = 0; i < n->n_subnets; i++) {
        if (n->subnets[i].n_pools + n->subnets[i].n_reservations > 0) {
            visit(r, n->subnets[i].options, n->options);
        }
    }
}

static void visit_network6(struct reach *r, const struct network6 *n)
{
    for (unsigned i = 0; i < n->n_subnets; i++) {
        visit(r, n->subnets[i].options, n->options);
    }
    for (unsigned i = 0; i < n->n_delegations; i++) {
        visit(r, n->delegations[i].options, n->options);
    }
    if (n->is_on && n->n_subnets == 0) {
        visit(r, n->options, n->options);
    }
}

static bool is_always_overridden(
    const struct option_value *option, const struct network *networks, unsigned n, bool is_ipv6)
{
    struct reach r = { .option = option, .is_sent = option->withheld };

    for (unsigned i = 0; i < n && !r.is_sent; i++) {
        if (is_ipv6) {
            visit_network6(&r, &networks[i].ipv6);
        } else {
            visit_network(&r, &networks[i]);
        }
    }
    return r.is_overridden && !r.is_sent;
}

/* Checks the @options that the @n @networks inherit. */
static void check_reach(
    struct problem_list *found,
    struct option_list options,
    const struct network *networks,
    unsigned n,
    bool is_ipv6)
{
    for (unsigned i = 0; i < options.n; i++) {
        const uint16_t code = options.at[i].code;
        const struct option_spec *spec = is_ipv6 ? option6_spec(code) : option_spec(code);

        if (is_always_overridden(&options.at[i], networks, n, is_ipv6)) {
            found->here.option = is_ipv6 ? -1 : (int)i;
            problem_add(
                found,
                "no client gets the %s that you set for %s: change it there",
                spec == nullptr ? "IPv6 option" : spec->name,
                found->here.network < 0
                    ? "all networks, because each network or subnet has its own value"
                    : "this network, because each of its subnets has its own value");
        }
    }
    found->here.option = -1;
}

/* --- DNS servers on loopback --- */

static void add_loopback(struct problem_list *found, const char *address)
{
    problem_add(
        found,
        "the DNS server %s is a loopback address, so each client asks itself; write the address "
        "that the server has in your network",
        address);
}

static void check_loopback(struct problem_list *found, struct option_list options)
{
    const struct option_value *dns = settings_option_in(options, OPTION_DOMAIN_NAME_SERVERS);

    for (size_t at = 0; dns != nullptr && at + sizeof(uint32_t) <= dns->value.n;
         at += sizeof(uint32_t)) {
        struct reader r = reader_of(bytes_slice(dns->value, at, sizeof(uint32_t)));

        if (dns->value.at[at] == IN_LOOPBACKNET) {
            found->here.option = (int)(dns - options.at);
            add_loopback(found, address_text_of(ip4_of(reader_u32(&r))).text);
            found->here.option = -1;
        }
    }
}

static void check_loopback6(struct problem_list *found, struct option_list options)
{
    const struct option_value *dns = settings_option_in(options, OPTION6_DNS_SERVERS);
    const struct bytes loopback = bytes_of(&in6addr_loopback, sizeof in6addr_loopback);

    for (size_t at = 0; dns != nullptr && at < dns->value.n; at += loopback.n) {
        if (bytes_equal(bytes_slice(dns->value, at, loopback.n), loopback)) {
            add_loopback(found, "::1");
        }
    }
}

static void check_loopback_of_hosts(
    struct problem_list *found, const struct reservation *list, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        found->here.reservation = (int)i;
        check_loopback(found, list[i].options);
        check_loopback6(found, list[i].options6);
    }
    found->here.reservation = -1;
}

static void check_loopback_in(struct problem_list *found, const struct network *n)
{
    check_loopback(found, n->options);
    for (unsigned i = 0; i < n->n_subnets; i++) {
        found->here.subnet = (int)i;
        check_loopback(found, n->subnets[i].options);
        for (unsigned k = 0; k < n->subnets[i].n_pools; k++) {
            found->here.pool = (int)k;
            check_loopback(found, n->subnets[i].pools[k].options);
        }
        found->here.pool = -1;
        check_loopback_of_hosts(found, n->subnets[i].reservations, n->subnets[i].n_reservations);
    }
    found->here.subnet = -1;
    found->here.is_in_ipv6 = true;
    check_loopback6(found, n->ipv6.options);
    for (unsigned i = 0; i < n->ipv6.n_subnets; i++) {
        found->here.subnet = (int)i;
        check_loopback6(found, n->ipv6.subnets[i].options);
    }
}

static void check_all_loopback(struct problem_list *found, const struct settings *s)
{
    found->here = problem_nowhere();
    check_loopback(found, s->options);
    check_loopback6(found, s->options6);
    check_loopback_of_hosts(found, s->reservations, s->n_reservations);
    for (unsigned i = 0; i < s->n_classes; i++) {
        found->here.client_class = (int)i;
        check_loopback(found, s->classes[i].options);
        check_loopback6(found, s->classes[i].options6);
    }
    for (unsigned i = 0; i < s->n_networks; i++) {
        found->here = problem_nowhere();
        found->here.network = (int)i;
        check_loopback_in(found, &s->networks[i]);
    }
}

void subnet_notes_collect_faults(struct problem_list *found, const struct settings *s)
{
    check_all_loopback(found, s);
    found->here = problem_nowhere();
    for (unsigned i = 0; i < s->n_networks; i++) {
        const struct network *network = &s->networks[i];

        found->here.network = (int)i;
        for (unsigned k = 0; k < network->n_subnets; k++) {
            const struct served served = { s, network, &network->subnets[k] };

            found->here.subnet = (int)k;
            check_gateway(found, &served);
            check_service_address(found, &served);
        }
    }
    found->here = problem_nowhere();
}

void subnet_notes_collect_useless(struct problem_list *found, const struct settings *s)
{
    found->here = problem_nowhere();
    check_reach(found, s->options, s->networks, s->n_networks, false);
    check_reach(found, s->options6, s->networks, s->n_networks, true);
    for (unsigned i = 0; i < s->n_networks; i++) {
        const struct network *network = &s->networks[i];

        found->here.network = (int)i;
        check_reach(found, network->options, network, 1, false);
        found->here.is_in_ipv6 = true;
        check_reach(found, network->ipv6.options, network, 1, true);
        found->here = problem_nowhere();
    }
}

static void check_reserved_in(
    struct problem_list *found, const struct network_map *map, const struct served *s)
{
    for (unsigned i = 0; i < s->subnet->n_reservations; i++) {
        const struct ip4 address = s->subnet->reservations[i].address;

        found->here.reservation = (int)i;
        if (network_map_is_named(map, address)) {
            check_reserved_gateway(found, s, address);
        }
    }
}

void subnet_notes_collect_reserved(struct problem_list *found, const struct network_map *map)
{
    const struct settings *s = network_map_settings(map);

    found->here = problem_nowhere();
    FOREACH(n, s->networks, s->n_networks) {
        found->here.network = (int)(n - s->networks);
        FOREACH(k, n->subnets, n->n_subnets) {
            found->here.subnet = (int)(k - n->subnets);
            check_reserved_in(found, map, &(struct served){ s, n, k });
        }
    }
    found->here = problem_nowhere();
}

const struct option_list *subnet_notes_own_gateway(
    const struct settings *s, const struct reservation *r)
{
    if (settings_option_in(r->options, OPTION_ROUTERS) != nullptr) {
        return &r->options;
    }
    for (unsigned i = 0; r->classes.n > 0 && i < s->n_classes; i++) {
        const struct client_class *c = &s->classes[i];
        struct bytes rest = r->classes, name;

        while (c->precedence == CLASS_FIRST && reservation_next_class(&rest, &name)) {
            if (bytes_equal(name, c->name) &&
                settings_option_in(c->options, OPTION_ROUTERS) != nullptr) {
                return &c->options;
            }
        }
    }
    return nullptr;
}

static struct served served_of(
    const struct network_map *map, const struct operator_reservation *row)
{
    return (struct served){ network_map_settings(map),
                            operator_reservation_network(map, row),
                            operator_reservation_subnet(map, row) };
}

void subnet_notes_faults_of_reservation(
    struct problem_list *found,
    const struct network_map *map,
    const struct operator_reservation *row)
{
    const struct option_list *own =
        subnet_notes_own_gateway(network_map_settings(map), &row->value);
    const struct served s = own == nullptr ? (struct served){} : served_of(map, row);

    check_loopback_of_hosts(found, &row->value, 1);
    if (s.subnet != nullptr) {
        add_stray_gateway(found, &s, stray_gateway(&s, *own));
    }
}

void subnet_notes_of_reservation(
    struct problem_list *found,
    const struct network_map *map,
    const struct operator_reservation *row)
{
    const struct served s = served_of(map, row);

    subnet_notes_faults_of_reservation(found, map, row);
    if (s.subnet != nullptr && network_map_is_named(map, row->value.address)) {
        check_reserved_gateway(found, &s, row->value.address);
    }
}
