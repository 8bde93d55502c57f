#ifndef ADMIN_H
#define ADMIN_H

#include <uv.h>

#include "replication/replica.h"
#include "server/config/node_file.h"
#include "server/events/event_log.h"
#include "server/events/hooks.h"
#include "server/exchange/exchange.h"
#include "server/io/udp.h"

/*
 * Admin - the HTTP API on a unix socket, and over HTTPS where node.yaml says so (docs/API.md)
 *
 * libmicrohttpd runs on threads of its own. What needs the state of the node is asked of the loop
 * thread through a queue; SQL runs on the asking thread with a connection of its own. The socket
 * is 0660, in the group `leasehold` where there is one: who may open it may do everything. Over
 * HTTPS a token or a session says what somebody may do.
 */
struct admin;
struct answers;
struct mesh;
struct udp6;
struct updates;

/* What the API shows and changes; borrowed, and touched on the loop thread only. */
struct admin_sources {
    const struct node_config *config;
    const char *database; /* path, for SQL */
    struct store *store;
    struct replica *replica;
    const struct mesh *mesh;
    struct udp *udp;
    struct udp6 *const *udp6; /* where the app keeps it, which is NULL without IPv6; may be NULL */
    struct exchanges *exchanges;
    const struct event_log *event_log;
    const struct hooks *hooks;
    const struct answers *answers;
    const struct updates *updates;
    const struct routes *routes; /* this one and the next two may all be NULL */
    const struct advertisements *advertisements;
    const struct leasequery *leasequery;
    const bool *settings_are_coming; /* this node is about to apply the first ones */
};

enum admin_outcome {
    ADMIN_NO_SOCKET = 1, /* a socket, or HTTPS, cannot be made; the cause is logged */
};

/* Begins to serve. Returns 0, ERR_NOMEM or ADMIN_NO_SOCKET. */
int admin_new(struct admin **ret_admin, uv_loop_t *loop, const struct admin_sources *sources);

/* Loop thread, now and then. */
void admin_tick(struct admin *a);

/* Answers what waits with "stopping", ends the threads and removes the socket. Takes NULL. */
struct admin *admin_free(struct admin *a);

#endif
