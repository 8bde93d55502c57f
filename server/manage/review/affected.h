#ifndef SERVER_REVIEW_AFFECTED_H
#define SERVER_REVIEW_AFFECTED_H

#include <jansson.h>

#include "server/dhcp/policy/v4/impact.h"

/*
 * Judges a change by its outcome: asks what the client of each running lease would get before and
 * after it, in both families. Too slow for the event loop.
 *
 * A client that the change does not name (naming.h) must not lose its service, its gateway or its
 * DNS servers, and no client may get a gateway that it cannot reach. To get another address is no
 * harm. The clients that need one from the pools are placed last, when it is known who stays.
 */
struct affected;

/* @links is borrowed, and may be nullptr as for impact_of(). With @keeps_settings, the change is
 * only of reservations and blocks, so the clients that these miss are not asked. Returns 0 or
 * ERR_NOMEM. */
[[nodiscard]] int affected_new(
    struct affected **ret_affected, const struct impact_links *links, bool keeps_settings);
struct affected *affected_free(struct affected *a);

/* Returns the observer for the forecast of the change. */
struct forecast_observer affected_observer(struct affected *a);

/* Call once after the forecast, while that still has its maps. Appends to the array @harms
 * (harms.h). Returns false when out of memory. */
[[nodiscard]] bool affected_judge(struct affected *a, json_t *harms);

/* After that, for a change that keeps the settings: returns a new array of sentences on what
 * happens to the leases that it reaches. */
json_t *affected_describe(const struct affected *a);

#endif
