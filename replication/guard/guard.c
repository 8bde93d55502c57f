#include "replication/guard/guard.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/err.h"
#include "replication/guard/state.h"
#include "replication/raft/long_log.h"

static const char *const rule_names[] = {
#define X(name, text) #name,
    GUARD_RULES(X)
#undef X
};

const char *guard_rule_name(enum guard_rule rule)
{
    require((unsigned)rule < GUARD_N_RULES);
    return rule_names[rule];
}

struct guard *guard_of(struct raft_io *io)
{
    struct raft *r = io->data;

    return r->data;
}

bool guard_is_on(const struct guard *g, enum guard_rule rule)
{
    return (g->options.rules_off & UINT64_C(1) << rule) == 0;
}

bool guard_acts(struct guard *g, enum guard_rule rule)
{
    if (!guard_is_on(g, rule)) {
        return false;
    }
    g->counts[rule]++;
    return true;
}

uint64_t guard_count(const struct guard *g, enum guard_rule rule)
{
    require((unsigned)rule < GUARD_N_RULES);
    return g->counts[rule];
}

void guard_fatal(struct guard *g, const char *reason)
{
    g->options.fatal(g->options.data, reason);
}

const struct raft_entry *guard_log_entry(const struct raft *r, raft_index index)
{
    const struct raft_log *l = &r->log;

    return index > l->offset && index - l->offset <= long_log_length(l)
               ? &l->entries[(l->front + (size_t)(index - l->offset - 1)) % l->size]
               : nullptr;
}

raft_term guard_log_term(const struct raft *r, raft_index index)
{
    const struct raft_log *l = &r->log;
    const struct raft_entry *e = guard_log_entry(r, index);

    if (e != nullptr) {
        return e->term;
    }
    return index == l->snapshot.last_index ? l->snapshot.last_term : 0;
}

void guard_deliver(struct guard *g, struct raft_message *m)
{
    g->handling = m->type;
    g->inner.receive(g->io, m);
    g->handling = 0;
    g->following.offered = 0;
}

/* Applies the rules to a received message. Returns false if it was deferred or dropped. */
static bool accept_message(struct guard *g, struct raft_message *m)
{
    switch (m->type) {
    case RAFT_IO_APPEND_ENTRIES:
        return guard_follower_append(g, m);
    case RAFT_IO_INSTALL_SNAPSHOT:
        guard_follower_install(g, &m->install_snapshot);
        return true;
    case RAFT_IO_TIMEOUT_NOW:
        return guard_follower_timeout_now(g, m);
    case RAFT_IO_APPEND_ENTRIES_RESULT:
        return guard_leader_result(g, m);
    case RAFT_IO_REQUEST_VOTE_RESULT:
        return guard_election_result(g, m);
    case RAFT_IO_REQUEST_VOTE:
        return guard_transfer_vote(g, &m->request_vote) &&
               guard_election_request(g, &m->request_vote);
    default:
        return true;
    }
}

static void receive(struct raft_io *io, struct raft_message *m)
{
    struct guard *g = guard_of(io);

    if (guard_hang_receive(g, m) && accept_message(g, m)) {
        if (m->type == RAFT_IO_REQUEST_VOTE) {
            guard_follower_vote(g, m);
        } else {
            guard_deliver(g, m);
        }
    }
    guard_poll(g);
}

static void tick(struct raft_io *io)
{
    struct guard *g = guard_of(io);

    guard_hang_tick(g);
    guard_election_tick(g);
    guard_follower_tick(g);
    guard_heartbeat_tick(g);
    g->inner.tick(io);
    guard_poll(g);
}

static int start(
    struct raft_io *io, unsigned msecs, raft_io_tick_cb tick_cb, raft_io_recv_cb receive_cb)
{
    struct guard *g = guard_of(io);

    g->inner.tick = tick_cb;
    g->inner.receive = receive_cb;
    guard_configuration_started(g);
    guard_election_starts(g);
    return g->inner.start(io, msecs, tick, receive);
}

/* Puts this node's term into a rejected pre-vote, if it is higher. libraft echoes the candidate's
 * term, which suits a candidate that is ahead; one that is behind must learn the current term. */
static void name_true_term(struct guard *g, struct raft_request_vote_result *result)
{
    if (result->pre_vote == raft_tribool_true && !result->vote_granted &&
        result->term < g->raft->current_term && guard_acts(g, GUARD_PRE_VOTE_TERM)) {
        result->term = g->raft->current_term;
    }
}

/* Reports a failed send through the callback: after an error return, libraft frees the received
 * message twice. */
static int send_result(
    struct guard *g, struct raft_io_send *req, const struct raft_message *m, raft_io_send_cb cb)
{
    int r = g->inner.send(g->io, req, m, cb);

    if (r != 0 && guard_acts(g, GUARD_RESULT_SEND)) {
        cb(req, r);
        return 0;
    }
    return r;
}

static int send(
    struct raft_io *io,
    struct raft_io_send *req,
    const struct raft_message *message,
    raft_io_send_cb cb)
{
    struct guard *g = guard_of(io);
    struct raft_message m = *message;

    switch (m.type) {
    case RAFT_IO_APPEND_ENTRIES:
        guard_leader_append(g, &m);
        return g->inner.send(io, req, &m, cb);
    case RAFT_IO_APPEND_ENTRIES_RESULT:
        if (!guard_follower_result(g, &m.append_entries_result)) {
            cb(req, RAFT_CANCELED);
            return 0;
        }
        return send_result(g, req, &m, cb);
    case RAFT_IO_REQUEST_VOTE:
        guard_election_begins(g, &m.request_vote);
        return g->inner.send(g->io, req, &m, cb);
    case RAFT_IO_REQUEST_VOTE_RESULT:
        name_true_term(g, &m.request_vote_result);
        return send_result(g, req, &m, cb);
    case RAFT_IO_TIMEOUT_NOW:
        return guard_transfer_send(g, req, &m, cb);
    default:
        return g->inner.send(io, req, &m, cb);
    }
}

/* Puts the guard's functions into @io, and keeps the original ones in g->inner. */
static void wrap(struct guard *g, struct raft_io *io)
{
    g->inner.start = io->start;
    g->inner.load = io->load;
    g->inner.send = io->send;
    g->inner.append = io->append;
    g->inner.truncate = io->truncate;
    g->inner.snapshot_put = io->snapshot_put;
    g->inner.set_term = io->set_term;
    g->inner.set_vote = io->set_vote;
    g->inner.random = io->random;
    io->start = start;
    io->load = guard_load;
    io->send = send;
    io->append = guard_append;
    io->truncate = guard_truncate;
    io->snapshot_put = guard_snapshot_put;
    io->set_term = guard_set_term;
    io->set_vote = guard_set_vote;
    io->random = guard_heartbeat_random;
}

int guard_new(
    struct guard **ret_guard,
    struct raft *r,
    struct raft_io *io,
    const struct guard_options *options)
{
    struct guard *g = calloc(1, sizeof *g);

    require(io->data == r && options->fatal != nullptr);
    if (g == nullptr) {
        return ERR_NOMEM;
    }
    g->raft = r;
    g->io = io;
    g->options = *options;
    if (g->options.append_entries_max == 0) {
        g->options.append_entries_max = PEER_APPEND_ENTRIES_MAX;
    }
    if (g->options.append_bytes_max == 0) {
        g->options.append_bytes_max = PEER_APPEND_BYTES_MAX;
    }
    g->state = r->state;
    r->data = g;
    wrap(g, io);
    *ret_guard = g;
    return 0;
}

struct guard *guard_free(struct guard *g)
{
    if (g != nullptr) {
        guard_disk_deinit(g);
        free(g);
    }
    return nullptr;
}

/* Ends the process if libraft has given up. RAFT_UNAVAILABLE is legitimate only after
 * raft_close(). */
static void check_available(struct guard *g)
{
    if (g->state == RAFT_UNAVAILABLE && g->raft->close_cb == nullptr &&
        guard_acts(g, GUARD_UNAVAILABLE_FATAL)) {
        guard_fatal(g, "libraft gave up: a disk write failed, memory ran out, or logs contradict");
    }
}

void guard_poll(struct guard *g)
{
    if (g->is_polling || g->handling != 0) {
        return;
    }
    g->is_polling = true;
    if (g->raft->state != g->state) {
        g->state = g->raft->state;
        check_available(g);
    }
    guard_follower_poll(g);
    guard_leader_poll(g);
    g->is_polling = false;
}
