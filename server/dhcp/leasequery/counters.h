#ifndef LEASEQUERY_COUNTERS_H
#define LEASEQUERY_COUNTERS_H

#include <stdint.h>

/* Counters of the outcomes of leasequeries and connections, with their names in status and
 * metrics. */
#define LEASEQUERY_OUTCOMES(X)                                           \
    X(ANSWERED, "answered") /* with or without bindings */               \
    X(FAILED, "failed")     /* answered with an error status */          \
    X(NOT_ALLOWED, "not-allowed")                                        \
    X(DROPPED, "dropped")         /* malformed, or for another server */ \
    X(NOT_SURE, "not-sure")       /* no quorum, or not caught up */      \
    X(TURNED_AWAY, "turned-away") /* too many connections */             \
    X(CUT_OFF, "cut-off")         /* timed out, or evicted */

enum leasequery_outcome {

#define X(id, name) QUERY_##id,
    LEASEQUERY_OUTCOMES(X)
#undef X
        LEASEQUERY_OUTCOME_COUNT,
};

struct query_counters {
    uint64_t of[LEASEQUERY_OUTCOME_COUNT];
};

#endif
