#ifndef SERVER_POLICY_V6_IMPACT6_H
#define SERVER_POLICY_V6_IMPACT6_H

#include "server/dhcp/policy/outlook.h"
#include "storage/lease6/rules.h"

/* Forecasts what the client of a DHCPv6 lease would get, from what that lease stores. Pure. */

/* Returns the outlook of the client of @l under context->map. */
struct outlook impact6_outlook(const struct forecast_context *context, const struct lease6 *l);

/* Returns the outlook of any client that keeps @p, without its classes and reservations. */
struct outlook impact6_outlook_at(const struct network_map *map, struct prefix6 p);

#endif
