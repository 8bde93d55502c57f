#ifndef LEASEQUERY_COUNTERS_H
#define LEASEQUERY_COUNTERS_H

#include <stdint.h>

/* Counters - what came of queries and connections, each with its name in status and metrics */
#define QUERY_FATES(X)                                                      \
    X(ANSWERED, "answered") /* with leases, or without */                   \
    X(FLAWED, "failed")     /* with a status that says what is amiss */     \
    X(NOT_ALLOWED, "not-allowed")                                           \
    X(DROPPED, "dropped")         /* no query, or one for another server */ \
    X(NOT_SURE, "not-sure")       /* no majority, or not caught up */       \
    X(TURNED_AWAY, "turned-away") /* a connection too many */               \
    X(CUT_OFF, "cut-off")         /* it has not read or asked for too long */

enum query_fate {

#define X(id, name) QUERY_##id,
    QUERY_FATES(X)
#undef X
        QUERY_FATE_COUNT,
};

struct query_counters {
    uint64_t of[QUERY_FATE_COUNT];
};

#endif
