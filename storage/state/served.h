#ifndef STORAGE_STATE_SERVED_H
#define STORAGE_STATE_SERVED_H

#include <stdint.h>

#include "base/instant.h"

/*
 * The served time: a clock that runs only while the cluster serves with quorum. Rival clusters are
 * compared by it (replication/fence.h), and a recovery carries it on. Only differences mean
 * anything.
 *
 * It is stored as its distance from cluster time, which also counts waits for a majority and
 * suspends. That distance seldom changes, so an ordinary entry writes no row for it.
 */
struct idle_row {
    unsigned id; /* 1; 0: there is no row yet */
    /* Cluster time minus served time. It is negative if a new leader has lost more cluster time
     * than the cluster has waited. */
    int64_t ms;
};

struct store;

/* Returns the served time of the last applied entry. */
int64_t store_served_ms(const struct store *s);

/* Returns the cluster time at which the cluster has last stored a lease or an operator's change; 0
 * below FEATURE_LAST_USE. It is in the row `meta`, which every commit writes anyway. No command
 * depends on it, so the digest does not cover it. */
struct instant store_used_at(const struct store *s);

#endif
