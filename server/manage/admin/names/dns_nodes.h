#ifndef SERVER_ADMIN_NAMES_DNS_NODES_H
#define SERVER_ADMIN_NAMES_DNS_NODES_H

#include <jansson.h>

#include "proto/peer.h"
#include "proto/settings.h"

/* The addresses at which the nodes answer DNS, for the API and the command line. */

struct dns_node {
    long long node; /* 0: unknown */
    struct ip4 address;
    uint16_t port;
};

struct dns_nodes {
    unsigned n, n_left_out;
    struct dns_node at[MEMBERS_MAX];
    long long left_out[MEMBERS_MAX]; /* members without a known address */
};

/* Lists the members in @status, a response of GET /v1/status. All get the DNS port of the node that
 * made it, because nodes do not exchange their ports. */
struct dns_nodes dns_nodes_of_status(const json_t *status, const struct settings *s);

/* Returns true if some node does not listen at port 53. */
bool dns_nodes_have_other_port(const struct dns_nodes *nodes);

#endif
