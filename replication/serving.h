#ifndef REPLICATION_SERVING_H
#define REPLICATION_SERVING_H

#include "base/instant.h"
#include "base/ip4.h"
#include "proto/peer.h"

/*
 * Serving - who serves a network, as this node sees it
 *
 * This is all that server/policy knows of the cluster. The nodes are sorted by their ids.
 */
enum serving_family { SERVING_IPV4, SERVING_IPV6, SERVING_FAMILIES };

struct serving_node {
    uint32_t node;
    bool is_self;
    bool is_voter;
    bool is_serving;      /* fresh, open and with a majority for long enough (status.h) */
    bool relays_only;     /* serves only relays */
    bool is_deaf;         /* misses clients on the link that others hear */
    struct ip4 server_id; /* last known own address on the network; kept when it stops serving */
    unsigned n_other_ids; /* its addresses in the other subnets there */
    const struct ip4 *other_ids; /* lent until the member is heard again */
    struct ip4 address;       /* where its peers find it, on whatever network; IP4_ANY: by a name */
    bool holds_service;       /* says that it has the service address of the network */
    bool cannot_hold_service; /* its system refuses it the address */
};

struct serving_view {
    uint32_t self;
    bool has_majority; /* this node's own right to offer and bind: majority and caught up */
    bool is_early;     /* started a moment ago: some members may not have been heard yet */
    bool has_share;    /* may offer its own addresses without asking (replication/claim.c) */
    bool knows_holds;  /* may promise the rest of a hold that was renewed at `since` or later */
    struct instant since, latest; /* in cluster time, which is `latest` at most */
    unsigned n;
    struct serving_node nodes[MEMBERS_MAX];
};

/* Counts the nodes that answer only relays, too: for a message that came by one. */
void serving_view_for_relay(struct serving_view *view);

#endif
