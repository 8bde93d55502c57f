#include "server/dhcp/policy/v4/impact.h"

#include "base/check.h"
#include "proto/dhcp/message_build.h"
#include "proto/dhcp/option.h"
#include "server/dhcp/policy/times.h"
#include "server/dhcp/policy/v4/client_classes.h"
#include "server/dhcp/policy/v4/decide.h"
#include "server/dhcp/policy/v4/pick.h"

constexpr int DATAGRAM_MAX = 2048;
constexpr int ELAPSED_MS = 60000; /* assume that the client has retried past every threshold */

static_assert(
    DATAGRAM_MAX > MESSAGE_HEADER_SIZE + CLIENT_KEY_MAX + 2 * CLASS_TEXT_MAX + HOSTNAME_MAX +
                       AGENT_INFO_MAX + 64,
    "all that a lease remembers fits");

static void write_option(struct writer *w, uint8_t code, struct bytes value)
{
    if (value.n > 0) {
        message_build_option(w, code, value);
    }
}

/* Builds the broadcast REQUEST with which the client of @l would rebind. */
static struct bytes datagram_of(const struct lease *l, uint8_t out[DATAGRAM_MAX])
{
    struct writer w = writer_of(out, DATAGRAM_MAX);
    struct message_header header = {
        .op = MESSAGE_BOOTREQUEST,
        .hardware = { .type = l->hw_type, .n = (uint8_t)l->hw_address.n },
        .ciaddr = l->address,
        .giaddr = l->relay,
    };

    for (size_t i = 0; i < l->hw_address.n; i++) {
        header.hardware.address[i] = l->hw_address.at[i];
    }
    message_build_header(&w, &header);
    message_build_u8(&w, OPTION_MESSAGE_TYPE, MESSAGE_REQUEST);
    if (l->client_key.n >= 2) {
        write_option(&w, OPTION_CLIENT_IDENTIFIER, l->client_key);
    }
    write_option(&w, OPTION_HOST_NAME, l->client_hostname.n > 0 ? l->client_hostname : l->hostname);
    write_option(&w, OPTION_VENDOR_CLASS, l->vendor_class);
    write_option(&w, OPTION_USER_CLASS, l->user_class);
    write_option(&w, OPTION_AGENT_INFO, l->agent_info);
    message_build_end(&w);
    ensure(!w.overrun);
    return writer_done(&w);
}

static const struct impact_link *find_link(const struct impact_links *links, struct bytes network)
{
    for (unsigned i = 0; i < links->n; i++) {
        if (bytes_equal(links->at[i].network, network)) {
            return &links->at[i];
        }
    }
    return nullptr;
}

/* Returns whether the network @after replaces @before on its link: @before has no link, or it was
 * removed while @after is new and has one. */
static bool is_renamed(
    const struct impact_links *links,
    const struct forecast_context *context,
    struct bytes before,
    struct bytes after)
{
    bool is_new = network_map_by_name(context->map, before) == nullptr &&
                  network_map_by_name(context->before, after) == nullptr;

    return find_link(links, before) == nullptr || (is_new && find_link(links, after) != nullptr);
}

/* Returns how a broadcast of the client at @address would arrive under the new settings. The
 * client's link keeps its old network name, unless node.yaml has the new one. */
static struct arrival arrival_of(
    const struct impact_links *links, const struct forecast_context *context, struct ip4 address)
{
    const struct impact_link *link = nullptr;
    const struct network *before = nullptr;
    const struct network *after = nullptr;
    struct arrival arrival = { .was_broadcast = true };

    (void)network_map_subnet_of(context->before, address, &before);
    (void)network_map_subnet_of(context->map, address, &after);
    if (before != nullptr) {
        arrival.network = before->name;
    }
    if (after != nullptr &&
        (before == nullptr ||
         (links != nullptr && is_renamed(links, context, before->name, after->name)))) {
        arrival.network = after->name;
    }
    link = links == nullptr ? nullptr : find_link(links, arrival.network);
    arrival.relays_only = link != nullptr && link->relays_only;
    return arrival;
}

/* Returns the free address reserved for the client elsewhere in its network, or IP4_ANY. */
static struct ip4 awaited_at(const struct decide_facts *f)
{
    struct allocation reserved;

    return pick_reserved(f, &reserved) == 0 ? reserved.address : IP4_ANY;
}

/* Returns whether @lease is a BOOTP client's (RFC 1534). An infinite lease is, if DHCP clients
 * cannot get one. */
static bool speaks_bootp(const struct forecast_context *context, const struct lease *lease)
{
    const struct class_set none = { .bits = {} };
    const struct network *network = nullptr;
    const struct subnet *subnet = network_map_subnet_of(context->before, lease->address, &network);

    return instant_is_never(lease->expires_at) && subnet != nullptr &&
           network->bootp != BOOTP_NONE && seconds_is_infinite(network->bootp_lease) &&
           !seconds_is_infinite(
               times_with_classes(
                   subnet, lease->address, network_map_settings(context->before), &none)
                   .max);
}

/* Returns whether the client would get a NAK in INIT-REBOOT, which is stricter than a renewal. */
static bool is_refused_at_boot(const struct decide_facts *facts)
{
    struct request request = *facts->request;
    struct decide_facts f = *facts;
    struct decision d;
    struct grant g;

    if (request.kind == REQUEST_BOOTP) { /* BOOTP has no separate reboot case */
        return false;
    }
    request.kind = REQUEST_INIT_REBOOT;
    f.request = &request;
    decide_request(&f, &d, &g);
    return d.verdict == VERDICT_NAK;
}

/* Returns the fate of the lease if its client is in @classes. */
static enum forecast_fate fate_in(
    const struct decide_facts *facts, const struct class_set *classes, struct ip4 *ret_to)
{
    struct decide_facts f = *facts;
    struct decision d;
    struct grant g;

    f.classes = *classes;
    decide_request(&f, &d, &g);
    if (d.verdict == VERDICT_SILENT) {
        return FORECAST_DROPPED;
    }
    if (!ip4_equal(g.address, f.request->address)) { /* BOOTP takes whatever address is assigned */
        *ret_to = g.address;
        return FORECAST_MOVES;
    }
    if (d.verdict != VERDICT_NAK && d.reason != REASON_RUNNING_OUT) {
        return is_refused_at_boot(&f) ? FORECAST_UNTIL_BOOT : FORECAST_STAYS;
    }
    *ret_to = awaited_at(&f);
    return ip4_is_any(*ret_to) ? FORECAST_REFUSED : FORECAST_MOVES;
}

static bool is_sure(const struct client_classes *classes)
{
    return class_set_count(&classes->sure) == class_set_count(&classes->possible);
}

/* The REQUEST of a lease's client. Its members point to each other. */
struct rebuilt {
    uint8_t datagram[DATAGRAM_MAX];
    struct message message;
    struct request request;
    struct scope scope;
    struct decide_facts facts;
    struct client_classes classes;
};

/* Fills in @r. Returns false if the request would reach no network. */
static bool rebuild(
    const struct impact_links *links,
    const struct forecast_context *context,
    const struct lease *lease,
    struct rebuilt *r)
{
    const struct arrival arrival = arrival_of(links, context, lease->address);
    struct request *request = &r->request;
    enum reason reason = REASON_COUNT;

    if (message_parse(&r->message, datagram_of(lease, r->datagram)) != 0 ||
        request_of(&r->message, (struct request_origin){ .was_unicast = false }, request) != 0 ||
        !scope_of(context->map, &arrival, request, &r->scope, &reason)) {
        return false;
    }
    scope_know_client(&r->scope, context->level, request);
    request->kind = speaks_bootp(context, lease) ? REQUEST_BOOTP : request->kind;
    r->facts = (struct decide_facts){
        .request = request,
        .scope = &r->scope,
        .map = context->map,
        .leases = context->leases,
        .level = context->level,
        .now = context->now,
        .elapsed_ms = ELAPSED_MS,
        .share = { 0, 1 },
    };
    request->is_displaced = client_is_displaced(&r->facts, lease->address);
    r->classes = client_classes_of(context->map, &r->scope, request, request->relay, true);
    return true;
}

/* Returns the fate of @lease, or FORECAST_BY_CLASS if that depends on classes which the stored
 * lease does not show. */
static enum forecast_fate forecast_lease(
    void *data,
    const struct forecast_context *context,
    const struct lease *lease,
    struct ip4 *ret_to)
{
    struct rebuilt r;

    if (!rebuild(data, context, lease, &r)) {
        return FORECAST_DROPPED;
    }

    const enum forecast_fate fate = fate_in(&r.facts, &r.classes.sure, ret_to);

    return is_sure(&r.classes) || fate == fate_in(&r.facts, &r.classes.possible, ret_to)
               ? fate
               : FORECAST_BY_CLASS;
}

/* A blocked client is reported as unaffected, because blocks are not part of the settings. */
enum forecast_fate impact_of(
    void *data,
    const struct forecast_context *context,
    const struct lease *lease,
    struct ip4 *ret_to)
{
    bool is_blocked =
        network_map_is_client_blocked(context->map, lease->client_key, lease->hw_address) ||
        network_map_is_address_blocked(context->map, lease->address);

    return is_blocked ? FORECAST_STAYS : forecast_lease(data, context, lease, ret_to);
}

struct outlook impact_outlook_at(const struct network_map *map, struct ip4 address)
{
    struct outlook o = { .way = OUTLOOK_KEEPS };
    const struct subnet *subnet = network_map_subnet_of(map, address, &o.network);
    const struct pool *pool = subnet == nullptr ? nullptr : subnet_pool_of(subnet, address);

    if (subnet != nullptr) {
        o.place = (struct outlook_place){ .of_subnet = &subnet->options, .subnet = subnet };
    }
    if (pool == nullptr) {
        return o;
    }
    o.place.pool = &pool->classes;
    o.place.of_pool = &pool->options;
    if (network_map_reservation_of_address(map, address) == nullptr &&
        !network_map_is_named(map, address) && !network_map_is_address_blocked(map, address)) {
        o.way = OUTLOOK_IN_POOL;
    }
    return o;
}

/* Sets the reservations of @o. One that has no place yet gets the first that it has in a subnet. */
static void find_reservations(const struct rebuilt *r, struct outlook *o)
{
    const struct client_identity client = decide_identity(&r->request);

    if (!decide_has_reservation(r->facts.map, &r->request)) {
        return;
    }
    o->reservation = o->global = network_map_global_reservation(r->facts.map, &client);
    for (unsigned i = 0; i < r->scope.n && o->reservation == o->global; i++) {
        if (o->place.subnet == nullptr || o->place.subnet == r->scope.subnets[i]) {
            o->home = r->scope.subnets[i];
            o->reservation = decide_reservation(r->facts.map, o->home, &r->request);
        }
    }
}

static struct class_set classes_of(
    const struct forecast_context *context, const struct lease *lease, const struct rebuilt *r)
{
    if (is_sure(&r->classes)) {
        return r->classes.sure;
    }

    const struct outlook was = impact_outlook_at(context->before, lease->address);

    return outlook_classes(
        context,
        was.way == OUTLOOK_IN_POOL ? was.place.pool : nullptr,
        client_classes_of(context->map, &r->scope, &r->request, r->request.relay, false).sure,
        &r->classes.possible);
}

struct outlook impact_outlook(
    const struct impact_links *links,
    const struct forecast_context *context,
    const struct lease *lease)
{
    struct outlook o = { .way = OUTLOOK_NEEDS_POOL };
    struct ip4 to = IP4_ANY;
    struct rebuilt r;

    if (!rebuild(links, context, lease, &r)) {
        return (struct outlook){ .way = OUTLOOK_UNANSWERED };
    }
    r.facts.classes = classes_of(context, lease, &r);

    const enum forecast_fate fate = fate_in(&r.facts, &r.facts.classes, &to);

    to = fate == FORECAST_UNTIL_BOOT ? awaited_at(&r.facts) : to;
    if (fate == FORECAST_DROPPED) {
        return (struct outlook){ .way = OUTLOOK_UNANSWERED };
    }
    if (fate == FORECAST_STAYS) {
        o = impact_outlook_at(context->map, lease->address);
    } else if (!ip4_is_any(to)) {
        o.way = OUTLOOK_MOVES;
        o.place = impact_outlook_at(context->map, to).place;
    }
    o.network = r.scope.network;
    o.classes = r.facts.classes;
    find_reservations(&r, &o);
    return o;
}
