#include "base/array.h"
#include "replication/replica_state.h"

/*
 * Makes a cluster at rest cheap, without moving a deadline.
 *
 * A packet and its acknowledgement cost more than a status that has hardly changed. So the leader
 * sends its status early, with each heartbeat that is not left out (guard/heartbeat.c), and a
 * follower sends its own with the result.
 *
 * A node is at rest while it hears every member in time, and neither the log nor the leader has
 * changed for a while. No deadline but that of its status is near then, so Raft's own ticks are
 * enough. A member that falls silent ends the rest before the shortest timeout has passed.
 */
constexpr int REST_AFTER_MS = 2000;

/* Returns whether the next status of the peer @m is not overdue. */
static bool is_punctual(const struct replica *r, const struct member *m)
{
    return m->has_reported && !m->is_disconnected &&
           replica_now(r).ms - m->received_at.ms <= r->config.status_ms + r->config.heartbeat_ms;
}

bool rest_is_near(void *data, raft_id id)
{
    const struct replica *r = data;
    const int i = status_index_of(&r->status, (uint32_t)id);

    return i >= 0 && store_node_level(r->store, (uint32_t)id) >= PEER_LEVEL_QUIET &&
           is_punctual(r, &r->status.members[i]) &&
           r->status.members[i].round_trip.smoothed_us < r->config.heartbeat_ms * 1000;
}

bool rest_may_send_early(const struct replica *r)
{
    const int64_t early_ms = r->config.status_ms - r->config.heartbeat_ms / 2;

    return !instant_before(instant_add_ms(replica_now(r), early_ms), r->upkeep.status_due);
}

void rest_beats(void *data)
{
    struct replica *r = data;

    if (rest_may_send_early(r)) {
        r->upkeep.status_due = replica_now(r);
    }
}

/* Returns whether anything is going on at this moment. */
static bool is_busy(const struct replica *r)
{
    const uint32_t leader = replica_leader(r);

    if (leader == 0 || replica_applied_index(r) != r->rest.index ||
        replica_log_end(r) != r->rest.index || r->pending.n > 0 || store_is_deriving(r->store)) {
        return true;
    }
    FOREACH(m, r->status.members, r->status.n) {
        if (m->role != MEMBER_ABSENT && (m->is_stopping || m->leader != leader ||
                                         (m->node != r->config.node && !is_punctual(r, m)))) {
            return true;
        }
    }
    return false;
}

void rest_tick(struct replica *r, struct instant now)
{
    if (is_busy(r)) {
        r->rest = (struct rest){ replica_applied_index(r), now };
    }
}

uint64_t replica_rest_ms(const struct replica *r)
{
    const struct instant now = replica_now(r);

    if (now.ms - r->rest.busy_at.ms < REST_AFTER_MS || is_busy(r)) {
        return 0;
    }
    return (uint64_t)(instant_max(r->upkeep.status_due, now).ms - now.ms);
}
