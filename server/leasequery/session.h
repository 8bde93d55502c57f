#ifndef LEASEQUERY_SESSION_H
#define LEASEQUERY_SESSION_H

#include "server/leasequery/changes.h"
#include "server/leasequery/counters.h"

/*
 * Session - one TCP connection of a requestor: bulk (RFC 5460) and active (RFC 7653) leasequery
 *
 * It answers one query after the other, in bounded steps, and makes no more while its output has
 * not been sent. Its memory is fixed. Pure.
 */
struct session;

enum {
    SESSION_PATIENCE_MS = 120000,   /* with a requestor that neither reads nor asks */
    SESSION_STRANGER_MS = 2000,     /* with one that may not ask */
    SESSION_UNSURE_MS = 5000,       /* with a node that is not sure: then another is to be asked */
    SESSION_SIGN_OF_LIFE_MS = 60000 /* to an active requestor, without changes */
};

struct session_wish {
    bool reads, steps, is_over;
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

/* Lends the room for what comes in, and takes @n octets of it; 0: nothing more will come. */
size_t session_room(struct session *s, uint8_t **ret_at);
void session_received(struct session *s, size_t n);

/* Works for a moment, and lends what is to be sent; then takes @n octets of that as sent. */
struct bytes session_step(struct session *s, const struct query_view *v);
void session_sent(struct session *s, const struct query_view *v, size_t n);

#endif
