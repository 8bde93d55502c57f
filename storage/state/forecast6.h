#ifndef STORAGE_STATE_FORECAST6_H
#define STORAGE_STATE_FORECAST6_H

#include "storage/db/db.h"
#include "storage/state/forecast.h"

/*
 * The DHCPv6 part of the dry run of new settings. Private to forecast.c.
 *
 * Each lease is checked in isolation, by the rules for Bind6 (storage/lease6/rules.h).
 */

/* Evaluates the IPv6 leases in @db that are held, and adds them to @f, whose maps must be
 * set. Returns 0 or ERR_*. */
[[nodiscard]] int forecast6_count(
    struct forecast *f,
    struct db *db,
    const struct forecast_context *context,
    struct forecast_observer observer);

/* What one version of the settings does to a client. */
struct forecast_prospect {
    enum forecast_fate fate;
    struct forecast_hit hit;
};

/* Counts one client (in forecast.c). If the @current settings already do the same to it as the
 * @next ones, it counts as FORECAST_STAYS. Copies the host name. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int forecast_add(
    struct forecast *f,
    const struct forecast_prospect *next,
    const struct forecast_prospect *current);

#endif
