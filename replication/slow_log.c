#include "replication/replica_state.h"

/*
 * Notices a log that works, but too slowly for the clients, as while the storage of all nodes is
 * being backed up. No disk then counts as hung (disk_watch.c), and no node as silent.
 *
 * Each node times the last entry of its log until that is committed, and then starts over. The
 * limit is the peer timeout, which is half the time for which a Bind waits. So an entry that takes
 * longer than a Bind waits is noticed, even if it had to wait for its turn to be timed.
 *
 * A change of the leader starts the timing anew. So does a hang of this node's own disk, which says
 * nothing about the majority.
 */

/* The peer timeouts for which the log still counts as slow, unless a commit is quick. */
constexpr int LINGERS = 2;

static bool is_overdue(const struct replica *r)
{
    return r->slow_log.waited_ms >= r->config.peer_timeout_ms;
}

void slow_log_tick(struct replica *r, struct instant now)
{
    struct slow_log *s = &r->slow_log;
    const uint64_t committed = replica_commit_index(r), last = raft_last_index(&r->raft);
    const int64_t step_ms = now.ms - s->ticked_at.ms;

    s->ticked_at = now;
    if (s->term == replica_term(r) && replica_leader(r) != 0 && !replica_disk_hangs(r) &&
        committed < s->index && s->index <= last) {
        s->waited_ms += step_ms < r->config.status_ms ? step_ms : r->config.status_ms;
        return;
    }
    if (is_overdue(r)) {
        s->slow_until = instant_add_ms(now, (int64_t)LINGERS * r->config.peer_timeout_ms);
    } else if (committed >= s->index) {
        s->slow_until = now;
    }
    s->index = last > committed ? last : committed + 1;
    s->term = replica_term(r);
    s->waited_ms = 0;
}

bool slow_log_is_on(const struct replica *r)
{
    return is_overdue(r) || instant_before(replica_now(r), r->slow_log.slow_until);
}
