#ifndef SERVER_POLICY_V4_IMPACT_H
#define SERVER_POLICY_V4_IMPACT_H

#include "server/dhcp/policy/outlook.h"

/*
 * Forecasts what new settings would do to a DHCPv4 lease when its client next renews.
 *
 * It rebuilds from the lease the REQUEST that the client would broadcast, and runs the same
 * decide_request() that answers real clients.
 */

/* A link of some node under the new settings. */
struct impact_link {
    struct bytes network; /* the network's name in node.yaml */
    bool relays_only;     /* no node serves direct clients on this link */
};

struct impact_links {
    unsigned n;
    const struct impact_link *at;
};

/* Returns the fate of @lease, and in *@ret_to the new address if it moves. This is a callback of
 * the forecast; @data is a struct impact_links, or nullptr to assume that every network has a
 * link. */
enum forecast_fate impact_of(
    void *data,
    const struct forecast_context *context,
    const struct lease *lease,
    struct ip4 *ret_to);

/* Returns the outlook of the client of @lease under context->map. @links is as above. */
struct outlook impact_outlook(
    const struct impact_links *links,
    const struct forecast_context *context,
    const struct lease *lease);

/* Returns the outlook of any client that keeps @address, without its classes and reservations. */
struct outlook impact_outlook_at(const struct network_map *map, struct ip4 address);

#endif
