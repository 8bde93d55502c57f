#ifndef EVENTS_DELIVERER_H
#define EVENTS_DELIVERER_H

#include "proto/command.h"

/*
 * Deliverer - tells one hook the events of this node's database, in their order
 *
 * A thread of its own reads the database, and runs the program or posts to the URL. When that
 * fails, it waits for a second, then twice as long each time, up to a minute. It skips only what
 * the hook does not want to hear, and what is no longer kept. It tells while this node leads; the
 * loop asks how far it has come.
 */
struct deliverer;

enum {
    DELIVERER_READ_MAX = 200, /* events read at a time, and in one post */
    DELIVERER_RETRY_MS = 1000,
    DELIVERER_RETRY_MAX_MS = 60000,
};

struct deliverer_config {
    enum hook hook;
    const char *database; /* its path */
    const char *cluster;
    const char *program;               /* for HOOK_PROGRAM */
    const char *url, *ca, *token_file; /* for HOOK_WEBHOOK; the last two may be NULL */
    const char *kinds;                 /* ",bound,expired,": all when NULL */
    unsigned timeout_ms;
    bool takes_ipv6; /* the events of its leases */
};

/* Starts the thread; what @config points to is borrowed. Returns 0, ERR_NOMEM or ERR_IO. */
int deliverer_new(struct deliverer **ret_deliverer, const struct deliverer_config *config);

/* Ends what is on its way, and the thread. */
struct deliverer *deliverer_free(struct deliverer *d);

/* Begins after event @sequence. deliverer_follow() ends once what is on its way is over. */
void deliverer_lead(struct deliverer *d, uint64_t sequence);
void deliverer_follow(struct deliverer *d);

/* Says that there are events up to @last. */
void deliverer_tell(struct deliverer *d, uint64_t last);

#define DELIVERER_COUNTERS(X)                         \
    X(delivered) /* events that the hook has taken */ \
    X(failures)  /* times that it did not */          \
    X(missed)    /* events that were forgotten before it did */

struct deliverer_state {
    uint64_t sequence; /* the hook was told everything up to this one */
    bool is_failing;   /* the last try came to nothing */
    int64_t missed_at; /* wall clock in ms, when events were missed last; 0: never */
#define X(name) uint64_t name;
    DELIVERER_COUNTERS(X)
#undef X
};

struct deliverer_state deliverer_state(struct deliverer *d);

#endif
