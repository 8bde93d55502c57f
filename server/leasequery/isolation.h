#ifndef LEASEQUERY_ISOLATION_H
#define LEASEQUERY_ISOLATION_H

#include "base/instant.h"

/*
 * Isolation - until when some node may have been without a quorum
 *
 * Such a node renews leases inside their holds, and the log never learns of it. So a client may use
 * a lease for longer than its row says. Zero-initialise. Pure.
 */
struct isolation {
    struct instant until; /* cluster time; 0: never */
    struct instant looked_at;
    bool has_looked, has_served, was_isolated;
};

struct isolation_facts {
    bool has_quorum;   /* this node */
    unsigned n_others; /* voters */
    unsigned n_well;   /* those of them that are heard, and say that they have a quorum */
    struct instant now, monotonic;
};

enum { ISOLATION_GAP_MS = 1500 }; /* between two looks, in which a node can lose its quorum */

/* Call a few times a second. */
void isolation_follow(struct isolation *i, const struct isolation_facts *f);

#endif
