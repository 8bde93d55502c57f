#ifndef SERVER_ADMIN_STATUS_ROGUES_H
#define SERVER_ADMIN_STATUS_ROGUES_H

#include "server/manage/admin/status/refused.h"

/*
 * The rogue DHCP servers that currently answer clients, merged from the reports of all nodes.
 *
 * rogues_collect() puts at most ROGUES_SHOWN into the status, each with the clients in @refused
 * that accepted its OFFER. Loop thread only.
 */
constexpr int ROGUES_SHOWN = 50;
constexpr int ROGUE_CLIENTS_SHOWN = 10;

void rogues_collect(
    const struct admin_sources *sources,
    const struct refused_list *refused,
    struct arena *arena,
    struct status *status);

/* Adds to each rogue server its vendor, and the reservation that authorizes it, if any: one with
 * the tag dhcp-server for its MAC address or IP address, which is global or in the network where
 * it answers. Not for the loop thread. */
void rogues_recognise(const char *database, struct arena *arena, struct status *status);

#endif
