#ifndef SERVER_ADMIN_STATUS_RELAYS_H
#define SERVER_ADMIN_STATUS_RELAYS_H

#include "server/dhcp/policy/monitor/evidence.h"
#include "server/manage/admin/status/alert_list.h"

/*
 * Each relay, judged by itself. Two routers often relay the same network, and while one works, no
 * client shows that the other does not.
 */

/* Adds the relay of @p to @s, with the nodes of @s that it reaches. */
void relays_add(
    struct status_service *s, struct arena *arena, const struct evidence *e, const struct path *p);

/*
 * Sets `only_relay` and `relay_may_be_down` in `service`. Loop thread only.
 *
 * Two servers often run on the two routers that relay to them, so a server's failure takes a relay
 * along. Which one is unknown. A site whose networks all have one relay may be built otherwise,
 * so a pair is told only while it lacks a server and has not heard that relay since.
 */
void relays_collect_lone(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

/* Fills in `refused_relays`, and adds them to their networks in `service`. Loop thread only. */
void relays_collect_refused(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

/* Returns the IPv4 address of @node to which relays should send, or IP4_ANY if none is known. A
 * node answers only on its links, and its cluster address may be on none. Loop thread only. */
struct ip4 relays_destination(const struct admin_sources *sources, uint32_t node);

/* Returns how many nodes get the requests of the relay in @f, and answer them. */
unsigned relays_count_reached(const struct status *status, const struct status_path_fault *f);

/* Adds an alert for each refused relay. */
void relays_alerts(struct alerts *a, const struct status *status);

#endif
