#ifndef LEASEQUERY_LEASEQUERY_H
#define LEASEQUERY_LEASEQUERY_H

#include "server/io/streams.h"
#include "server/leasequery/datagram.h"

/*
 * Leasequery - tells relays and routers about leases of IPv6, from memory
 *
 * Has TCP port 547 while the settings name requestors. For the loop's thread.
 */
struct leasequery;

enum {
    REQUESTORS_MAX = 10, /* connections (RFC 5460, 5.6) */
    UNINVITED_MAX = 4,   /* beside them, that wait for their NotAllowed */
};

struct leasequery_port {
    void *data;
    struct query_view (*view)(void *data);
};

struct leasequery_state {
    unsigned n_requestors;
    int error; /* why the port is closed; 0: it is open, or not wanted */
    struct query_counters counters;
};

/* Opens nothing yet. Returns 0 or ERR_NOMEM. */
int leasequery_new(
    struct leasequery **ret_leasequery, uv_loop_t *loop, const struct leasequery_port *port);

/* Follows the settings, and ends connections that are idle. Call a few times a second. */
void leasequery_tick(struct leasequery *q);

/* As store6_watcher. Returns whether requestors want to be woken when the entry is applied. */
bool leasequery_note(struct leasequery *q, const struct lease6 *old, const struct lease6 *new);
void leasequery_wake(struct leasequery *q);

/* As datagram_answer(). */
struct bytes leasequery_answer(
    struct leasequery *q,
    const struct message6 *m,
    struct ip6 source,
    uint8_t buffer[REPLY6_SIZE_MAX]);

const struct leasequery_state *leasequery_state(const struct leasequery *q);

#endif
