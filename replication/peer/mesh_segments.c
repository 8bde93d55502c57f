#include "replication/peer/mesh_state.h"

/*
 * Mesh, segments - keeps TCP segments small enough for a path that drops large packets
 *
 * A tunnel or a switch may drop them without an ICMP message (a black hole, RFC 2923), and Linux
 * probes for that only if the whole machine is told to. So connections begin with segments that fit
 * the smallest MTU of IPv6. After one got stuck, new ones fit the smallest packet that every IPv4
 * host takes. Either end's limit holds for both directions (the MSS option), so it also helps a
 * peer of an older version. The listener has one limit for all peers, and so has the mesh.
 */
enum {
    SMALL_MS = 600000, /* after the last stuck connection, new ones have small segments */
    ALIVE_MS = 2000,   /* within which a machine that is there has sent some packet */
    STUCK_RETRANSMITS = 3,
};

static void use_segments(struct mesh *m, unsigned size)
{
    m->connecting.segment_size = size;
    transport_limit_segments(&m->listener, size);
}

/* A stopped process looks the same from outside; smaller segments do it no harm. */
static bool is_stuck(const struct connection *c, uint64_t now)
{
    struct transport_health health;

    if (c->state == CONNECTION_GREETING) {
        return c->is_dialler && now - c->opened_at > MESH_HELLO_MS;
    }
    return c->state == CONNECTION_UP && transport_health(&c->transport, &health) &&
           health.quiet_ms < ALIVE_MS &&
           (now - c->heard_at > MESH_SILENCE_MS / 2 || health.n_retransmits >= STUCK_RETRANSMITS);
}

void mesh_note_closing(void *data, const struct connection *c)
{
    struct mesh *m = data;
    struct link *l = mesh_link(m, c->node);
    uint64_t now = uv_now(m->config.loop);
    unsigned n_suppressed = 0;

    if (m->is_closing || l == NULL || !is_stuck(c, now)) {
        return;
    }
    l->stuck_at = now;
    m->small_segments_until = now + SMALL_MS;
    use_segments(m, MESH_SEGMENT_SMALL);
    if (log_limit_pass(&m->stuck_limit, (int64_t)now, &n_suppressed)) {
        log_warning(
            "connection-stuck",
            "peer=%u segment_bytes=%d suppressed=%u next=\"new connections have smaller segments; "
            "unless a node hung, check the MTU between the nodes\"",
            l->node,
            MESH_SEGMENT_SMALL,
            n_suppressed);
    }
}

void mesh_segments_tick(struct mesh *m, uint64_t now)
{
    if (m->connecting.segment_size != MESH_SEGMENT && now >= m->small_segments_until) {
        use_segments(m, MESH_SEGMENT);
    }
}
