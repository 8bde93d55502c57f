#ifndef LEASEQUERY_VIEW_H
#define LEASEQUERY_VIEW_H

#include "proto/dhcp6/duid.h"
#include "proto/peer.h"
#include "storage/lease6/table.h"
#include "storage/settings/network6.h"
#include "storage/state/wall.h"

/* The rounds of replica_confirm(), in which a quorum confirms this node's rows; numbered from 1. */
struct confirmed_rows {
    uint64_t begun, done;    /* the last one that has begun, and the last one that has succeeded */
    struct instant asked_at; /* cluster time when the second began */
    struct instant done_at;  /* monotonic */
};

/* View - what leasequery answers from; lent until the loop goes on */
struct query_view {
    const struct lease6_table *leases;
    const struct network_map *map;
    const struct wall *wall;
    struct bytes server; /* the DUID */
    bool is_sure;        /* this node has a majority, and has caught up */
    bool is_stopping;
    struct confirmed_rows confirmed;
    struct instant now;            /* cluster time */
    struct instant applied_at;     /* cluster time of the last entry */
    struct instant isolated_until; /* cluster time; see isolation.h */
    struct instant clock;          /* this machine's wall clock */
    struct instant monotonic;
};

/* Returns a cluster time before which all committed entries are applied here. */
static inline struct instant view_complete_at(const struct query_view *v)
{
    return instant_max(v->applied_at, v->confirmed.asked_at);
}

#endif
