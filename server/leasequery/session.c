#include <stdlib.h>

#include "base/err.h"
#include "base/reader.h"
#include "server/leasequery/session_state.h"

int session_new(
    struct session **ret_session,
    const struct query_view *v,
    struct ip6 from,
    const struct changes *changes,
    struct query_counters *counters)
{
    struct session *s = calloc(1, sizeof *s);

    if (s == NULL) {
        return ERR_NOMEM;
    }
    s->from = from;
    s->is_stranger = !bindings_may_ask(v, from);
    s->changes = changes;
    s->counters = counters;
    s->moved_at = s->sure_at = v->monotonic;
    *ret_session = s;
    return 0;
}

struct session *session_free(struct session *s)
{
    free(s);
    return NULL;
}

/* --- what comes in --- */

static size_t frame_size(const struct session *s)
{
    struct reader r = reader_of(bytes_of(s->in, s->n_in));
    size_t n = reader_u16(&r);

    return FRAME_HEADER_SIZE + n;
}

static bool has_frame(const struct session *s)
{
    return s->n_in >= frame_size(s);
}

static bool is_active(const struct session *s)
{
    return (s->phase == PHASE_WALK || s->phase == PHASE_CHANGES) && s->selection.query.is_active;
}

size_t session_room(struct session *s, uint8_t **ret_at)
{
    *ret_at = s->in + s->n_in;
    return sizeof s->in - s->n_in;
}

void session_received(struct session *s, size_t n)
{
    s->has_ended = s->has_ended || n == 0;
    s->n_in += is_active(s) ? 0 : n; /* an active query is the last of its connection */
}

static void drop_frame(struct session *s)
{
    size_t n = frame_size(s);

    s->n_in -= n;
    memmove(s->in, s->in + n, s->n_in);
}

static void begin_query(struct session *s, const struct query_view *v)
{
    struct bytes frame = bytes_of(s->in + FRAME_HEADER_SIZE, frame_size(s) - FRAME_HEADER_SIZE);
    struct message6 m;

    if (message6_parse(&m, frame) != 0 || m.envelopes.n > 0) {
        s->counters->of[QUERY_DROPPED]++;
        s->phase = PHASE_CLOSING;
        return;
    }
    series_begin(s, v, &m);
    if (s->phase == PHASE_WALK) {
        series_step(s, v);
    }
}

/* --- what is due --- */

static bool has_work(const struct session *s)
{
    return s->phase == PHASE_IDLE ? has_frame(s) : s->phase != PHASE_CLOSING;
}

static bool is_unsure_for_long(const struct session *s, const struct query_view *v)
{
    return v->monotonic.ms - s->sure_at.ms >= SESSION_UNSURE_MS;
}

static bool is_due(const struct session *s, const struct query_view *v)
{
    if (!has_work(s)) {
        return false;
    }
    if (!v->is_sure && !s->is_stranger) {
        return is_unsure_for_long(s, v);
    }
    return s->phase == PHASE_IDLE || s->is_stranger || series_is_due(s, v);
}

static bool is_finished(const struct session *s)
{
    if (s->has_ended && is_active(s)) {
        return true;
    }
    return s->n_out == 0 && (s->phase == PHASE_CLOSING || (s->has_ended && !has_work(s)));
}

static void cut_off(struct session *s, enum query_fate why)
{
    s->counters->of[why] += !s->is_over;
    s->is_over = true;
}

struct session_wish session_wish(struct session *s, const struct query_view *v)
{
    if (!s->is_stranger && !bindings_may_ask(v, s->from)) { /* the settings have changed */
        s->is_stranger = true;
        s->moved_at = v->monotonic;
    }
    if (v->is_sure || !has_work(s)) {
        s->sure_at = v->monotonic;
    }
    if (v->monotonic.ms - s->moved_at.ms >=
        (s->is_stranger ? SESSION_STRANGER_MS : SESSION_PATIENCE_MS)) {
        cut_off(s, QUERY_CUT_OFF);
    }
    if (s->phase == PHASE_IDLE && frame_size(s) > sizeof s->in && s->n_out == 0) {
        cut_off(s, QUERY_DROPPED);
    }
    return (struct session_wish){
        .reads = !s->has_ended && s->n_in < sizeof s->in,
        .steps = s->n_out > 0 || is_due(s, v),
        .is_over = s->is_over || is_finished(s),
    };
}

/* --- what goes out --- */

static void work(struct session *s, const struct query_view *v)
{
    if (s->phase == PHASE_IDLE) {
        begin_query(s, v);
    } else if (s->is_stranger || !v->is_sure) {
        s->counters->of[s->is_stranger ? QUERY_NOT_ALLOWED : QUERY_NOT_SURE]++;
        series_break_off(s, v, s->is_stranger ? STATUS6_NOT_ALLOWED : STATUS6_QUERY_TERMINATED);
    } else {
        series_step(s, v);
    }
    if (s->phase == PHASE_IDLE) {
        drop_frame(s);
    }
}

struct bytes session_step(struct session *s, const struct query_view *v)
{
    if (s->n_out == 0 && is_due(s, v)) {
        work(s, v);
    }
    return bytes_of(s->out + s->n_sent, s->n_out - s->n_sent);
}

void session_sent(struct session *s, const struct query_view *v, size_t n)
{
    s->moved_at = v->monotonic;
    s->n_sent += n;
    if (s->n_sent == s->n_out) {
        s->n_sent = s->n_out = 0;
    }
}
