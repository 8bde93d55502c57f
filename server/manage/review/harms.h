#ifndef SERVER_REVIEW_HARMS_H
#define SERVER_REVIEW_HARMS_H

#include <jansson.h>

#include "storage/settings/network.h"

/*
 * Decides whether a change is harmful, and so needs a yes. Too slow for the event loop.
 *
 * Only what the change brings counts. A fault that the current settings have too is no harm, so an
 * unchanged file passes, and so does any edit beside a fault that somebody has once accepted.
 * affected.h judges what the present clients get, and server/manage/admin/networks/settings_harms.c
 * adds the other harms that only a running node can see.
 *
 * A harm is an object with a `kind`, which scripts rely on, and a `text`. Each function that adds
 * appends to the array @harms, and returns false when out of memory.
 */

bool harms_add(json_t *harms, const char *kind, json_t *text_take);

bool harms_have(const json_t *harms, const char *kind);

/* The options that a client cannot do without. */
enum harms_option { HARMS_GATEWAY, HARMS_DNS, HARMS_DNS6, HARMS_OPTIONS };

/* Adds that some clients, which are @who, lose @option in @subnet, or for nullptr in @network;
 * unless @harms says so of the whole subnet. */
bool harms_add_lost_option(
    json_t *harms,
    const char *who,
    const struct network *network,
    const struct subnet *subnet,
    enum harms_option option);

/* Adds what the settings and the operators' reservations themselves show. */
bool harms_of_settings(
    json_t *harms, const struct network_map *before, const struct network_map *after);

/* Add a queue that stays behind on the routers, or all such (server/config/router_queue.h). Each
 * text has a command that the owner needs, so their number has no limit. */
bool harms_add_queue(json_t *harms, const char *text);
bool harms_of_queues(
    json_t *harms, const struct network_map *before, const struct network_map *after);

#endif
