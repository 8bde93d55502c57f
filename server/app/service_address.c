#include <errno.h>
#include <string.h>

#include "base/log.h"
#include "server/app/state.h"
#include "server/dhcp/policy/failover/service_owner.h"
#include "storage/store6.h"

/* Failover of the service addresses (virtual IPs): connects service.h to the interfaces and to the
 * choice of the holder. */

static const struct network *network_of(const struct app *a, unsigned link)
{
    return network_map_by_name(store_map(a->store), a->file->value.links[link].network);
}

/* ---- Configuring the interface, IPv4 */

/* Returns EADDRINUSE if this host has @address otherwise, EBUSY if a client holds it, another
 * errno, or 0. */
static int find_obstacle(struct app *a, unsigned index, struct ip4 address)
{
    struct assigned list[ASSIGNED_MAX];
    struct lease row;
    unsigned n = 0;
    int error = addresses_list(a->addresses, list, &n);

    for (unsigned i = 0; i < n; i++) {
        bool is_ours = list[i].is_marked && list[i].index == index;

        if (ip4_equal(list[i].address, address) && !is_ours) {
            return EADDRINUSE;
        }
    }
    if (lease_table_find(store_leases(a->store), address, &row) &&
        lease_is_held(&row, replica_cluster_time(host_replica(a->host)))) {
        return EBUSY;
    }
    return error;
}

static int put(void *data, unsigned link, struct ip address)
{
    struct app *a = data;
    unsigned index = udp_link_state(a->udp, link)->index;
    bool is_prolonged = ip_equal(a->services[link].address, address);
    int error = is_prolonged ? 0 : find_obstacle(a, index, ip_as4(address));

    if (error == 0) {
        error = addresses_put(a->addresses, index, address, SERVICE_LIFE_S);
    }
    if (error == 0 && !is_prolonged) {
        udp_refresh(a->udp); /* so that replies can use it as source at once */
    }
    return error;
}

static int remove_address(void *data, unsigned link, struct ip address)
{
    struct app *a = data;
    int error = addresses_remove(a->addresses, udp_link_state(a->udp, link)->index, address);

    udp_refresh(a->udp);
    return error == EADDRNOTAVAIL ? 0 : error;
}

static void announce(void *data, unsigned link, struct ip address)
{
    const struct app *a = data;

    neighbours_announce(a->neighbours, udp_link_state(a->udp, link), ip_as4(address));
}

/* ---- Configuring the interface, IPv6 */

static int find_obstacle6(struct app *a, unsigned index, struct ip6 address)
{
    struct interfaces_with6 holders = {};
    struct lease6 row;
    int error = addresses_find6(a->addresses, address, &holders);

    if (holders.other != 0 || (holders.marked != 0 && holders.marked != index)) {
        return EADDRINUSE;
    }
    if (lease6_table_find_around(store6_leases(a->store), address, &row) &&
        lease6_is_held(&row, app_cluster_time(a))) {
        return EBUSY;
    }
    return error;
}

static int put6(void *data, unsigned link, struct ip address)
{
    struct app *a = data;
    unsigned index = udp_link_state(a->udp, link)->index;
    bool is_prolonged = ip_equal(a->services6[link].address, address);
    int error = is_prolonged ? 0 : find_obstacle6(a, index, ip_as6(address));

    if (error == 0) {
        error = addresses_put(a->addresses, index, address, SERVICE_LIFE_S);
    }
    if (error == 0 && !is_prolonged) {
        udp6_refresh(a->udp6);
    }
    return error;
}

static int remove_address6(void *data, unsigned link, struct ip address)
{
    struct app *a = data;
    int error = addresses_remove(a->addresses, udp_link_state(a->udp, link)->index, address);

    udp6_refresh(a->udp6);
    return error == EADDRNOTAVAIL ? 0 : error;
}

static void announce6(void *data, unsigned link, struct ip address)
{
    app_routers_announce(data, link, ip_as6(address));
}

/* ---- Choosing the holder */

static bool probe(void *data, unsigned link, struct ip address, struct probe *p)
{
    if (ip_is6(address)) {
        p->kind = PROBE_ND;
        p->address6 = ip_as6(address);
    } else {
        p->kind = PROBE_ARP;
        p->address = ip_as4(address);
    }
    return app_probe(data, link, p);
}

static void cancel(void *data, const struct probe *p)
{
    neighbours_cancel(((struct app *)data)->neighbours, p);
}

static struct ip address4_of(const struct network *network)
{
    bool has_one = network != nullptr && !ip4_is_any(network->service_address);

    return has_one ? ip_of4(network->service_address) : IP_NONE;
}

static struct ip address6_of(const struct network *network)
{
    bool has_one = network != nullptr && !ip6_is_any(network->ipv6.service_address);

    return has_one ? ip_of6(network->ipv6.service_address) : IP_NONE;
}

/* @address is the service address of the network in one family, or IP_NONE. */
static void tick(struct app *a, struct service *s, struct ip address, bool is_there)
{
    const struct network *network = network_of(a, s->link);
    struct service_wish wish = {
        .network = a->file->value.links[s->link].network,
        .address = IP_NONE,
        .is_there = is_there,
    };
    struct serving_view view;

    if (address.n != 0) {
        (ip_is6(address) ? replica_serving6 : replica_serving)(
            host_replica(a->host), network->name, &view);
        if (service_owner_is_me(network, &view, ip_equal(s->address, address))) {
            wish.address = address;
        }
        wish.is_elsewhere = service_owner_may_be_other(&view);
        wish.rival = service_owner_rival(network, &view);
        wish.rank = service_owner_rank(network, &view);
    }
    service_tick(s, &wish, app_monotonic(a));
}

bool app_service_tick(struct app *a)
{
    bool has_any = false;

    for (unsigned i = 0; i < a->file->value.n_links; i++) {
        const struct network *network = network_of(a, i);
        struct service *s = &a->services[i];

        has_any = has_any || address4_of(network).n != 0 || address6_of(network).n != 0;
        tick(
            a,
            s,
            address4_of(network),
            own_addresses_contain(udp_own_addresses(a->udp), ip_as4(s->address)));
        if (a->udp6 != nullptr) {
            s = &a->services6[i];
            tick(
                a,
                s,
                address6_of(network),
                s->address.n != 0 && udp6_is_own(a->udp6, ip_as6(s->address)));
        }
    }
    return has_any;
}

void app_service_describe(struct app *a, unsigned link, struct network_status *network)
{
    const struct network *settings = network_of(a, link);
    const struct service *s = &a->services[link];

    network->has_service_address = s->address.n != 0;
    network->cannot_take_service = service_cannot(s, address4_of(settings), app_monotonic(a));
    network->ipv6_has_service_address = a->services6[link].address.n != 0;
    network->ipv6_cannot_take_service =
        service_cannot(&a->services6[link], address6_of(settings), app_monotonic(a));
}

bool app_is_service_address(const struct app *a, struct ip4 address)
{
    const struct network *network = nullptr;

    for (unsigned i = 0; i < a->file->value.n_links; i++) {
        if (ip4_equal(ip_as4(a->services[i].address), address)) {
            return true;
        }
    }
    return network_map_subnet_of(store_map(a->store), address, &network) != nullptr &&
           ip4_equal(network->service_address, address);
}

/* ---- Start and stop */

/* Removes IPv4 service addresses that a killed process has left on the interfaces. An IPv6 one is
 * left to expire, because nothing mistakes it for this node's own address meanwhile. */
static void remove_left_over(struct app *a)
{
    struct assigned list[ASSIGNED_MAX];
    unsigned n = 0;
    int error = addresses_list(a->addresses, list, &n);

    if (error != 0) {
        log_warning("addresses-unread", "reason=\"%s\"", strerror(error));
    }
    for (unsigned i = 0; i < n; i++) {
        for (unsigned k = 0; k < a->file->value.n_links && list[i].is_marked; k++) {
            if (udp_link_state(a->udp, k)->index == list[i].index) {
                error = addresses_remove(a->addresses, list[i].index, ip_of4(list[i].address));
                log_warning(
                    "service-address-left-over",
                    "interface=%s address=%s reason=\"%s\"",
                    node_text(a->file->value.links[k].interface),
                    IP4_TEXT(list[i].address),
                    error == 0 ? "removed" : strerror(error));
            }
        }
    }
    udp_refresh(a->udp);
}

static void begin(struct app *a, unsigned link)
{
    a->services[link] = (struct service){
        .ops = &a->service_ops,
        .link = link,
        .node = a->file->value.node,
        .has_it = SERVICE_LATCH,
    };
    a->services6[link] = a->services[link];
    a->services6[link].ops = &a->service_ops6;
}

void app_service_end(struct app *a, unsigned link)
{
    service_stop(&a->services[link], a->file->value.links[link].network);
    service_stop(&a->services6[link], a->file->value.links[link].network);
    begin(a, link);
}

int app_service_open(struct app *a)
{
    a->service_ops = (struct service_ops){
        .data = a,
        .put = put,
        .remove = remove_address,
        .announce = announce,
        .probe = probe,
        .cancel = cancel,
    };
    a->service_ops6 = (struct service_ops){
        .data = a,
        .put = put6,
        .remove = remove_address6,
        .announce = announce6,
        .probe = probe,
        .cancel = cancel,
    };
    for (unsigned i = 0; i < LINKS_MAX; i++) {
        begin(a, i);
    }
    remove_left_over(a);
    return 0;
}

void app_service_stop(struct app *a)
{
    for (unsigned i = 0; i < a->file->value.n_links; i++) {
        app_service_end(a, i);
    }
}
