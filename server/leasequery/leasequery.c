#include "server/leasequery/leasequery.h"

#include <errno.h>
#include <stdlib.h>

#include "base/err.h"
#include "base/log.h"
#include "server/leasequery/bindings.h"
#include "server/leasequery/session.h"

struct leasequery {
    uv_loop_t *loop;
    struct leasequery_port port;
    struct streams *streams;
    struct changes *changes; /* NULL while the settings name no requestor */
    struct instant unnoted_until;
    uint64_t era;
    unsigned n_strangers;
    struct leasequery_state state;
};

struct talker {
    struct leasequery *owner;
    struct session *session;
    unsigned *places; /* of which it has one */
};

static struct query_view view_of(const struct leasequery *q)
{
    return q->port.view(q->port.data);
}

int leasequery_new(
    struct leasequery **ret_leasequery, uv_loop_t *loop, const struct leasequery_port *port)
{
    struct leasequery *q = calloc(1, sizeof *q);

    if (q == NULL) {
        return ERR_NOMEM;
    }
    q->loop = loop;
    q->port = *port;

    struct query_view v = view_of(q);

    q->era = lease6_table_era(v.leases);
    q->unnoted_until = v.applied_at;
    *ret_leasequery = q;
    return 0;
}

const struct leasequery_state *leasequery_state(const struct leasequery *q)
{
    return &q->state;
}

struct bytes leasequery_answer(
    struct leasequery *q,
    const struct message6 *m,
    struct ip6 source,
    uint8_t buffer[REPLY6_SIZE_MAX])
{
    struct query_view v = view_of(q);

    return datagram_answer(&v, m, source, buffer, &q->state.counters);
}

/* --- changes --- */

/* A snapshot has changed rows without a word. */
static void follow_era(struct leasequery *q, const struct query_view *v)
{
    if (lease6_table_era(v->leases) != q->era) {
        q->era = lease6_table_era(v->leases);
        q->unnoted_until = v->applied_at;
        if (q->changes != NULL) {
            changes_begin(q->changes, q->unnoted_until);
        }
    }
}

bool leasequery_note(struct leasequery *q, const struct lease6 *old, const struct lease6 *new)
{
    struct query_view v = view_of(q);

    follow_era(q, &v);
    if (q->changes == NULL) {
        q->unnoted_until = v.now;
    } else {
        changes_note(q->changes, &v, old, new);
    }
    return q->state.n_requestors > 0;
}

void leasequery_wake(struct leasequery *q)
{
    if (q->streams != NULL) {
        streams_wake(q->streams);
    }
}

/* --- connections --- */

static void *accept_talker(void *data, struct ip6 from)
{
    struct leasequery *q = data;
    struct query_view v = view_of(q);
    bool may_ask = bindings_may_ask(&v, from);
    unsigned *places = may_ask ? &q->state.n_requestors : &q->n_strangers;
    struct talker *t =
        *places < (may_ask ? REQUESTORS_MAX : UNINVITED_MAX) ? calloc(1, sizeof *t) : NULL;

    if (t == NULL || session_new(&t->session, &v, from, q->changes, &q->state.counters) != 0) {
        q->state.counters.of[QUERY_TURNED_AWAY]++;
        free(t);
        return NULL;
    }
    t->owner = q;
    t->places = places;
    ++*places;
    return t;
}

static void end(void *data, void *talker)
{
    struct talker *t = talker;

    (void)data;
    --*t->places;
    (void)session_free(t->session);
    free(t);
}

static struct stream_wish wish(void *talker)
{
    const struct talker *t = talker;
    struct query_view v = view_of(t->owner);
    struct session_wish w = session_wish(t->session, &v);

    return (struct stream_wish){ w.reads, w.steps, w.is_over };
}

static size_t room(void *talker, uint8_t **ret_at)
{
    return session_room(((struct talker *)talker)->session, ret_at);
}

static void received(void *talker, size_t n)
{
    session_received(((struct talker *)talker)->session, n);
}

static struct bytes step(void *talker)
{
    const struct talker *t = talker;
    struct query_view v = view_of(t->owner);

    follow_era(t->owner, &v);
    return session_step(t->session, &v);
}

static void sent(void *talker, size_t n)
{
    const struct talker *t = talker;
    struct query_view v = view_of(t->owner);

    session_sent(t->session, &v, n);
}

/* --- the port --- */

static int open_port(struct leasequery *q)
{
    const struct streams_port port = { q, accept_talker, end, wish, room, received, step, sent };

    if (q->changes == NULL) {
        q->changes = calloc(1, sizeof *q->changes); /* takes its pages as they are used */
        if (q->changes == NULL) {
            return ENOMEM;
        }
        changes_begin(q->changes, q->unnoted_until);
    }
    return streams_new(&q->streams, q->loop, MESSAGE6_PORT_SERVER, SESSION_PATIENCE_MS, &port);
}

void leasequery_tick(struct leasequery *q)
{
    struct query_view v = view_of(q);
    bool is_wanted = network_map_settings(v.map)->n_requestors > 0;

    follow_era(q, &v);

    int error = is_wanted && q->streams == NULL ? open_port(q) : 0;

    if (error != 0 && error != q->state.error) {
        log_warning(
            "leasequery-port", "port=%d reason=\"%s\"", MESSAGE6_PORT_SERVER, strerror(error));
    }
    q->state.error = error;
    if (!is_wanted && q->changes != NULL) {
        q->streams = streams_free(q->streams);
        q->unnoted_until = v.now;
        free(q->changes);
        q->changes = NULL;
    }
    leasequery_wake(q);
}
