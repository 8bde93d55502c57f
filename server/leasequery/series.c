#include "server/leasequery/session_state.h"

/*
 * Series - the messages that answer one query by TCP
 *
 * The first is a LEASEQUERY-REPLY. If that has a client, more follow as LEASEQUERY-DATA, and a
 * LEASEQUERY-DONE ends them. An active query has no end.
 */
enum {
    WORK_PER_STEP = 2048, /* rows that are read */
    SLOTS_PER_LOOK = 256,
};

/* --- messages --- */

static bool has_room(const struct session *s)
{
    return sizeof s->out - s->n_out >= FRAME_HEADER_SIZE + BINDINGS_SIZE_MAX;
}

static struct writer open_frame(struct session *s)
{
    return writer_of(s->out + s->n_out + FRAME_HEADER_SIZE, BINDINGS_SIZE_MAX);
}

/* Begins a message of @later, or the reply if there has been none. */
static struct writer open_message(struct session *s, const struct query_view *v, uint8_t later)
{
    const struct query6 *q = &s->selection.query;
    struct writer w = open_frame(s);

    if (s->has_replied) {
        message6_put_header(&w, later, q->xid);
    } else {
        query6_put_reply(&w, q, q->server.n > 0 ? q->server : v->server);
    }
    s->has_replied = true;
    return w;
}

static void close_frame(struct session *s, const struct writer *w)
{
    struct writer header = writer_of(s->out + s->n_out, FRAME_HEADER_SIZE);

    writer_u16(&header, (uint16_t)w->n);
    s->n_out += FRAME_HEADER_SIZE + w->n;
}

/* Returns the time from which the requestor can go on at any node, and miss nothing. */
static struct instant base_time(const struct session *s, const struct query_view *v)
{
    bool is_behind =
        s->phase == PHASE_CHANGES && s->change >= s->changes->first && s->change < s->changes->next;

    return is_behind ? changes_at(s->changes, s->change)->base_time : changes_base_time(v);
}

static void tell_status(
    struct session *s, const struct query_view *v, uint8_t later, enum status6 status)
{
    struct writer w = open_message(s, v, later);

    if (status != STATUS6_SUCCESS) {
        message6_put_status(&w, status);
    }
    if (s->selection.query.wants_base_time && !s->is_stranger && v->is_sure) {
        query6_put_base_time(&w, base_time(s, v));
    }
    close_frame(s, &w);
}

static void tell_client(struct session *s, const struct query_view *v, const struct lease6 *l)
{
    const struct query6 *q = &s->selection.query;
    struct writer w = open_message(s, v, MESSAGE6_LEASEQUERY_DATA);

    if (q->is_active) {
        query6_put_base_time(&w, base_time(s, v));
    }
    bindings_put(&w, v, q, l, base_time(s, v));
    close_frame(s, &w);
}

static void finish(struct session *s, const struct query_view *v, enum status6 status)
{
    tell_status(s, v, MESSAGE6_LEASEQUERY_DONE, status);
    s->phase = PHASE_IDLE;
}

void series_break_off(struct session *s, const struct query_view *v, enum status6 status)
{
    finish(s, v, status);
    s->phase = PHASE_CLOSING;
}

/* --- the walk --- */

static void begin_walk(struct session *s, const struct query_view *v)
{
    s->phase = PHASE_WALK;
    s->era = lease6_table_era(v->leases);
    s->slot = 0;
    s->change = s->changes->next;
}

/* Tells a client once in each network: at its oldest lease there. */
static void visit(
    struct session *s, const struct query_view *v, const struct lease6 *l, size_t *work)
{
    struct lease6 oldest;

    if (bindings_match(v, &s->selection, l) &&
        bindings_oldest(v, &s->selection, l, &oldest, work) && oldest.id == l->id) {
        tell_client(s, v, l);
    }
}

/* Looks for the next row in a few places. Returns false at the end. */
static bool walk_on(struct session *s, const struct query_view *v, size_t *work)
{
    uint64_t from = s->slot;
    struct lease6 l;

    if (lease6_table_next_slot(v->leases, &s->slot, from + SLOTS_PER_LOOK, &l)) {
        visit(s, v, &l, work);
    }
    *work += s->slot - from;
    return s->slot < lease6_table_slots(v->leases);
}

/* Answers at once what needs no walk. Returns false if the output is too small for it. */
static bool tell_few(struct session *s, const struct query_view *v)
{
    const struct query6 *q = &s->selection.query;
    uint64_t cursor = 0;
    size_t work = 0;
    struct lease6 l;

    if (q->type == QUERY6_BY_ADDRESS) {
        if (lease6_table_find_around(v->leases, q->address, &l)) {
            visit(s, v, &l, &work);
        }
        return true;
    }
    while (has_room(s) && lease6_table_next_of_duid(v->leases, q->id, &cursor, &l)) {
        visit(s, v, &l, &work);
    }
    return has_room(s);
}

/* --- changes --- */

/* An ended lease has left no row, or one that is another's by now. */
static struct lease6 lease_of(const struct query_view *v, const struct change *c)
{
    const struct network *network = network6_place_of(v->map, c->prefix).network;

    return (struct lease6){
        .prefix = c->prefix,
        .renewed_at = c->base_time,
        .state = LEASE_RELEASED,
        .client.duid = duid_bytes(&c->duid),
        .network = network == NULL ? bytes_of(NULL, 0) : network->name,
    };
}

/* The walk has missed a client whose oldest lease ended after another was passed over for it. */
static void tell_change(struct session *s, const struct query_view *v, size_t *work)
{
    const struct change *c = changes_at(s->changes, s->change);
    struct lease6 l = lease_of(v, c);
    struct lease6 row;

    if (!s->selection.query.is_active) {
        if (c->has_ended && bindings_oldest(v, &s->selection, &l, &row, work)) {
            tell_client(s, v, &row);
        }
    } else if (c->has_ended) {
        tell_client(s, v, &l);
    } else if (
        lease6_table_find(v->leases, c->prefix, &row) && bindings_is_valid(&row, v->now) &&
        bytes_equal(row.client.duid, l.client.duid)) {
        tell_client(s, v, &row);
    }
    s->change++;
    ++*work;
}

static bool has_lost_track(const struct session *s, const struct query_view *v)
{
    return s->change < s->changes->first || s->era != lease6_table_era(v->leases);
}

/* Begins an active query again with all that there is. */
static void start_over(struct session *s, const struct query_view *v)
{
    begin_walk(s, v);
    s->is_catching_up = true;
    tell_status(s, v, MESSAGE6_LEASEQUERY_DATA, STATUS6_DATA_MISSING);
}

/* Returns false when the session has to wait. */
static bool go_on(struct session *s, const struct query_view *v, size_t *work)
{
    bool is_active = s->selection.query.is_active;

    if (has_lost_track(s, v) && is_active) {
        start_over(s, v);
    } else if (has_lost_track(s, v)) {
        finish(s, v, STATUS6_QUERY_TERMINATED);
    } else if (s->phase == PHASE_WALK) {
        s->phase = walk_on(s, v, work) ? PHASE_WALK : PHASE_CHANGES;
        s->last_change = s->changes->next;
    } else if (s->change == s->last_change && !is_active) {
        finish(s, v, STATUS6_SUCCESS);
    } else if (s->change == s->last_change && s->is_catching_up) {
        s->is_catching_up = false;
        tell_status(s, v, MESSAGE6_LEASEQUERY_DATA, STATUS6_CATCH_UP_COMPLETE);
    } else if (s->change < s->changes->next) {
        tell_change(s, v, work);
    } else {
        return false;
    }
    return s->phase != PHASE_IDLE;
}

static bool owes_sign_of_life(const struct session *s, const struct query_view *v)
{
    return s->selection.query.is_active &&
           v->monotonic.ms - s->moved_at.ms >= SESSION_SIGN_OF_LIFE_MS;
}

bool series_is_due(const struct session *s, const struct query_view *v)
{
    return !s->selection.query.is_active || s->is_catching_up || s->change < s->changes->next ||
           has_lost_track(s, v) || owes_sign_of_life(s, v);
}

void series_step(struct session *s, const struct query_view *v)
{
    bool has_more = true;

    for (size_t work = 0; has_more && work < WORK_PER_STEP && has_room(s);) {
        has_more = go_on(s, v, &work);
    }
    if (s->n_out == 0 && owes_sign_of_life(s, v)) {
        tell_status(s, v, MESSAGE6_LEASEQUERY_DATA, STATUS6_SUCCESS);
    }
}

/* --- the beginning --- */

/* An active query is about all leases. Its reply has none, and says that it was taken. */
static void begin_active(struct session *s, const struct query_view *v)
{
    struct query6 *q = &s->selection.query;
    struct instant start = q->start;

    q->type = QUERY6_BY_LINK;
    q->start.ms = 0;
    s->selection.n_network = 0;
    s->is_catching_up = true;
    begin_walk(s, v);
    if (q->has_start && !changes_find(s->changes, start, &s->change)) {
        start_over(s, v);
        return;
    }
    if (q->has_start) {
        s->phase = PHASE_CHANGES;
        s->last_change = s->changes->next;
    }
    tell_status(s, v, MESSAGE6_LEASEQUERY_DATA, STATUS6_SUCCESS);
}

static void begin_answer(struct session *s, const struct query_view *v)
{
    if (s->selection.query.is_active) {
        begin_active(s, v);
    } else if (s->selection.query.type > QUERY6_BY_CLIENT) {
        begin_walk(s, v);
    } else if (tell_few(s, v)) {
        finish(s, v, STATUS6_SUCCESS);
    } else {
        s->n_out = 0;
        s->has_replied = false;
        begin_walk(s, v);
    }
}

static void refuse_tls(struct session *s, const struct message6 *m)
{
    struct writer w = open_frame(s);

    message6_put_header(&w, MESSAGE6_REPLY, m->xid);
    message6_put_status(&w, STATUS6_TLS_CONNECTION_REFUSED);
    close_frame(s, &w);
    s->phase = s->is_stranger ? PHASE_CLOSING : PHASE_IDLE;
}

static enum query_fate begin(struct session *s, const struct query_view *v, const struct query6 *q)
{
    enum status6 status = STATUS6_SUCCESS;

    s->selection.query = *q;
    s->has_replied = false;
    if (s->is_stranger || !v->is_sure) {
        series_break_off(s, v, s->is_stranger ? STATUS6_NOT_ALLOWED : STATUS6_QUERY_TERMINATED);
        return s->is_stranger ? QUERY_NOT_ALLOWED : QUERY_NOT_SURE;
    }
    status = bindings_select(v, q, &s->selection);
    if (status != STATUS6_SUCCESS) {
        finish(s, v, status);
        return QUERY_FLAWED;
    }
    begin_answer(s, v);
    return QUERY_ANSWERED;
}

void series_begin(struct session *s, const struct query_view *v, const struct message6 *m)
{
    enum query_fate outcome = QUERY_FLAWED;
    struct query6 q;

    if (m->type == MESSAGE6_STARTTLS) {
        refuse_tls(s, m);
    } else if (query6_read(m, &q) && bindings_is_for_us(v, &q) && v->server.n > 0) {
        outcome = begin(s, v, &q);
    } else {
        outcome = QUERY_DROPPED;
        s->phase = PHASE_CLOSING;
    }
    s->counters->of[outcome]++;
}
