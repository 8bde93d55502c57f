#include "replication/guard/state.h"

/*
 * libraft guard: sends a new commit index to idle followers at once.
 *
 * libraft 0.15 sends it only with the next entries or the next heartbeat, so a follower would show
 * a single new lease up to a heartbeat after the client got it. A follower with more entries in
 * flight learns the commit index from those.
 */
static void on_sent(struct raft_io_send *req, int status)
{
    (void)status; /* the next heartbeat repeats it */
    raft_free(req);
}

bool guard_leader_is_idle(struct raft *r, const struct raft_progress *p)
{
    const raft_index last = raft_last_index(r);

    return p->state == GUARD_PROGRESS_PIPELINE && p->match_index == last &&
           guard_log_term(r, last) != 0;
}

/* Sends @to an empty AppendEntries, which carries the commit index. */
static void send_commit(struct guard *g, const struct raft_server *to, raft_index last)
{
    struct raft *r = g->raft;
    struct raft_io_send *req = raft_malloc(sizeof *req);
    const struct raft_message m = {
        .type = RAFT_IO_APPEND_ENTRIES,
        .server_id = to->id,
        .server_address = to->address,
        .append_entries = {
            .term = r->current_term,
            .prev_log_index = last,
            .prev_log_term = guard_log_term(r, last),
            .leader_commit = r->commit_index,
        },
    };

    if (req != nullptr && g->inner.send(g->io, req, &m, on_sent) != 0) {
        raft_free(req);
    }
}

void guard_leader_send_commit(struct guard *g)
{
    struct raft *r = g->raft;
    raft_index last = raft_last_index(r);

    for (unsigned i = 0; i < r->configuration.n; i++) {
        const struct raft_server *to = &r->configuration.servers[i];
        struct guard_follower *f = to->id == r->id ? nullptr : guard_leader_follower(g, to->id);

        if (f != nullptr && f->commit_sent < r->commit_index &&
            guard_leader_is_idle(r, &r->leader_state.progress[i]) &&
            guard_acts(g, GUARD_COMMIT_SENT)) {
            f->commit_sent = r->commit_index;
            send_commit(g, to, last);
        }
    }
}
