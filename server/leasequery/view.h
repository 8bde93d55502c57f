#ifndef LEASEQUERY_VIEW_H
#define LEASEQUERY_VIEW_H

#include "proto/dhcp6/duid.h"
#include "proto/peer.h"
#include "storage/lease6/table.h"
#include "storage/settings/network6.h"

/* View - what leasequery answers from; lent until the loop goes on */
struct query_view {
    const struct lease6_table *leases;
    const struct network_map *map;
    struct bytes server;       /* the DUID */
    bool is_sure;              /* this node has a majority, and has caught up */
    struct instant now;        /* cluster time */
    struct instant applied_at; /* cluster time of the last entry */
    struct instant monotonic;
};

#endif
