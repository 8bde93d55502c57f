#ifndef LEASEQUERY_VIEW_H
#define LEASEQUERY_VIEW_H

#include "proto/dhcp6/duid.h"
#include "proto/peer.h"
#include "storage/lease/table.h"
#include "storage/lease6/table.h"
#include "storage/settings/network6.h"
#include "storage/state/wall.h"

/* The view of this node's state from which leasequery answers, and how current it is. */

/* The quorum reads (replica_confirm()) of leasequery, numbered from 1. */
struct confirmed_rows {
    uint64_t begun, done;      /* the last one started, and the last one that succeeded */
    struct instant started_at; /* cluster time when `done` was started */
    struct instant done_at;    /* monotonic */
};

/* The state from which leasequery answers. Valid only within the current loop callback. */
struct query_view {
    const struct lease6_table *leases;
    const struct lease_table *leases4;
    const struct network_map *map;
    const struct wall *wall;
    struct bytes server; /* the server DUID */
    bool has_quorum;     /* and has caught up */
    bool is_current;     /* the same, and there is a server DUID, which DHCPv6 needs */
    bool is_stopping;
    struct confirmed_rows confirmed;
    struct instant now;            /* cluster time */
    struct instant applied_at;     /* cluster time of the last applied entry */
    struct instant isolated_until; /* cluster time; see isolation.h */
    struct instant clock;          /* this host's wall clock */
    struct instant monotonic;
};

/* Returns a cluster time such that this node has applied all entries committed before it. */
static inline struct instant view_complete_at(const struct query_view *v)
{
    return instant_max(v->applied_at, v->confirmed.started_at);
}

#endif
