#ifndef LEASEQUERY_SESSION_H
#define LEASEQUERY_SESSION_H

#include "server/leasequery/changes.h"
#include "server/leasequery/counters.h"

/*
 * Session - one TCP connection of a requestor: bulk (RFC 5460) and active (RFC 7653) leasequery
 *
 * It reads and answers one query after the other, in bounded steps, and makes no more while its
 * output has not been sent. It answers only from rows that a quorum has confirmed since the query
 * came, and lately. Its memory is fixed. Pure.
 */
struct session;

enum {
    SESSION_BULK_TIMEOUT_MS = 300000,   /* BULK_LQ_DATA_TIMEOUT (RFC 5460, 5.6) */
    SESSION_ACTIVE_TIMEOUT_MS = 120000, /* ACTIVE_LQ_SEND_TIMEOUT (RFC 7653, 6.4) */
    SESSION_SIGN_OF_LIFE_MS = 60000,    /* ACTIVE_LQ_IDLE_TIMEOUT */
    SESSION_STRANGER_MS = 2000,         /* for a requestor that may not ask */
    SESSION_UNSURE_MS = 5000, /* without a confirmation: then another node is to be asked */
    SESSION_FRESH_MS = 500,   /* for so long a confirmation counts */
};

struct session_wish {
    bool reads, steps, is_over;
    bool confirms; /* it waits for a new round of struct confirmed_rows */
};

/* Borrows @changes and @counters. Returns 0 or ERR_NOMEM. */
int session_new(
    struct session **ret_session,
    const struct query_view *v,
    struct ip6 from,
    const struct changes *changes,
    struct query_counters *counters);
struct session *session_free(struct session *s);

struct session_wish session_wish(struct session *s, const struct query_view *v);

/* Returns for how long the connection has had no query; 0: it has one. */
int64_t session_idle_ms(const struct session *s, const struct query_view *v);

/* Ends the connection without a word. */
void session_cut_off(struct session *s);

/* Lends the room for what comes in, and takes @n octets of it; 0: nothing more will come. */
size_t session_room(struct session *s, uint8_t **ret_at);
void session_received(struct session *s, size_t n);

/* Works for a moment, and lends what is to be sent; then takes @n octets of that as sent. */
struct bytes session_step(struct session *s, const struct query_view *v);
void session_sent(struct session *s, const struct query_view *v, size_t n);

#endif
