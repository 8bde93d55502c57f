#ifndef LEASEQUERY_SESSION_STATE_H
#define LEASEQUERY_SESSION_STATE_H

#include "server/leasequery/bindings.h"
#include "server/leasequery/session.h"

/* Session state - shared by session.c, which has the connection, and series.c, which answers */
enum {
    FRAME_HEADER_SIZE = 2,
    SESSION_OUT_SIZE = 32768 + BINDINGS_SIZE_MAX,
};

enum phase {
    PHASE_IDLE,
    PHASE_ACCEPTED, /* the query waits for its first confirmation */
    PHASE_WALK,     /* of a bulk query, through all rows */
    PHASE_CHANGES,  /* of an active query; of a bulk one, those that its walk may have missed */
    PHASE_CLOSING,
};

struct session {
    struct ip6 from;
    bool is_stranger;
    bool has_ended; /* nothing more comes in */
    bool is_over;
    bool has_waited; /* for a confirmation, at the last look */
    const struct changes *changes;
    struct query_counters *counters;
    struct instant moved_at, sure_at; /* monotonic */

    /* The query in hand, which borrows `in`. */
    enum phase phase;
    struct query6 query;
    uint64_t round; /* of confirmations: the first that began after it came */
    bool has_replied;
    bool is_catching_up;    /* CatchUpComplete is to come */
    struct instant told_at; /* the last base time */
    uint64_t era, slot;
    uint64_t change;      /* the next to tell */
    uint64_t last_change; /* the first that is no part of a bulk answer, or of the catch-up */

    size_t n_in, n_out, n_sent;
    uint8_t in[FRAME_HEADER_SIZE + MESSAGE6_SIZE_MAX];
    uint8_t ignored[64];
    uint8_t out[SESSION_OUT_SIZE];
};

/* Accepts the query @m, or refuses it for a reason that needs no rows. The output must be empty. */
void series_accept(struct session *s, const struct query_view *v, const struct message6 *m);

/* Returns whether series_step(), which needs confirmed rows, has something to do. */
bool series_is_due(const struct session *s, const struct query_view *v);
void series_step(struct session *s, const struct query_view *v);

/* Ends the answer and the connection with @status. The output must be empty. */
void series_break_off(struct session *s, const struct query_view *v, enum status6 status);

#endif
