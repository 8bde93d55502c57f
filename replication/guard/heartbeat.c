#include "replication/guard/state.h"

/*
 * libraft guard: leaves out the heartbeats that tell nobody anything. This is no defect of libraft,
 * but heartbeats are most of what an idle cluster sends.
 *
 * A leader leaves out one heartbeat to a follower that has the whole log, and has answered the last
 * message. So a loss or a delay brings the full rate back at once. In each election timeout, the
 * leader checks that a majority has answered (thesis 6.2). It leaves out nothing until the follower
 * has answered in that period, so the check fails no more often. Three heartbeats of five remain.
 *
 * A follower's last heartbeat may thus be one interval older when its leader stops. So the shortest
 * of its random election timeouts is that much longer, and the longest stays. Counted from the
 * moment when the leader stops, the earliest and the latest election are then those of libraft.
 */

int guard_heartbeat_random(struct raft_io *io, int min, int max)
{
    struct guard *g = guard_of(io);
    const bool is_patient = g->options.is_near != nullptr && g->raft->state == RAFT_FOLLOWER;

    return g->inner.random(io, min + (is_patient ? (int)g->raft->heartbeat_timeout : 0), max);
}

/* Returns whether the heartbeat that is due for the follower @f with the progress @p can be left
 * out. That of a late tick cannot. */
static bool is_needless(
    const struct raft *r,
    const struct guard_follower *f,
    const struct raft_progress *p,
    raft_time now)
{
    return !f->owes_result && p->last_send != f->skipped_at &&
           now - p->last_send < r->heartbeat_timeout + r->heartbeat_timeout / 2 && p->recent_recv &&
           now - r->election_timer_start < r->election_timeout;
}

void guard_heartbeat_tick(struct guard *g)
{
    struct raft *r = g->raft;
    const raft_time now = g->io->time(g->io);

    if (r->state != RAFT_LEADER || g->options.is_near == nullptr) {
        return;
    }
    for (unsigned i = 0; i < r->configuration.n; i++) {
        const raft_id id = r->configuration.servers[i].id;
        struct raft_progress *p = &r->leader_state.progress[i];

        if (id == r->id || now - p->last_send < r->heartbeat_timeout ||
            !guard_leader_is_idle(r, p) || !g->options.is_near(g->options.data, id)) {
            continue;
        }

        struct guard_follower *f = guard_leader_follower(g, id);

        if (is_needless(r, f, p, now)) {
            p->last_send = f->skipped_at = now;
        } else {
            g->options.beats(g->options.data);
        }
    }
}
