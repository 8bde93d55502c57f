#ifndef ROUTES_LINKS_H
#define ROUTES_LINKS_H

#include "proto/peer.h"
#include "proto/settings.h"

/* Links6 - this node's links by their numbers, as far as clients of IPv6 are on them */
struct client_link6 {
    const struct network *network; /* lent by the map; NULL: no such clients are there */
    unsigned index;                /* of the interface, also without a network; 0: there is none */
    bool is_open;
};

struct links6 {
    struct client_link6 at[NETWORKS_MAX];
};

#endif
