#include "base/check.h"
#include "replication/peer/mesh_state.h"

/*
 * Peer mesh: enforces the validity of peer certificates, on new and on established connections.
 *
 * A peer is checked when it connects, when our certificate files change, and every minute, so a
 * revocation takes effect within a minute. When this node gets a new certificate, it reconnects to
 * one peer at a time, so that quorum is never lost.
 */

/* Returns the link under which a refusal is logged; nullptr for an unauthenticated peer, which may
 * claim any node id. */
static struct link *link_of(struct mesh *m, const struct connection *c)
{
    return c->is_dialler || c->state == CONNECTION_UP ? mesh_link(m, c->node) : nullptr;
}

void mesh_tls_failed(void *data, struct connection *c, int outcome)
{
    struct mesh *m = data;
    struct link *l = link_of(m, c);
    const char *reason = transport_reason(&c->transport);

    switch ((enum tls_outcome)outcome) {
    case TLS_UNTRUSTED:
        m->counters.refused_certificates++;
        break;
    case TLS_ALERTED:
        m->counters.refused_by_peers++;
        break;
    case TLS_GARBAGE:
    case TLS_ENDED:
    case TLS_REFUSED:
        m->counters.refused_garbage++;
        reason = reason[0] != '\0' ? reason : "it does not speak our protocol";
        break;
    }
    c->lacks_settings = c->state != CONNECTION_UP && transport_lacks_settings(&c->transport);
    mesh_log_refusal(m, l, c, bytes_of_text(reason), outcome == TLS_ALERTED);
    if (l != nullptr) {
        l->dial_at = uv_now(m->config.loop) + MESH_REFUSED_RETRY_MS;
    }
    if (l != nullptr && transport_is_foreign(&c->transport)) {
        mesh_report_foreign(m, l, c);
    }
    if (l != nullptr && transport_is_locked_out(&c->transport)) {
        const struct peer_refusal refusal = { .reason = bytes_of_text(reason), .is_removed = true };

        m->ops.refused(m->ops.data, l->node, &refusal);
    }
}

/* Closes the connections whose peer certificate no longer verifies. */
static void check_all(struct mesh *m)
{
    struct connection *c;

    TAILQ_FOREACH(c, &m->connections, link)
    {
        int r = c->state == CONNECTION_UP ? transport_check(&c->transport) : 0;

        if (r > 0) {
            mesh_tls_failed(m, c, r);
            connection_close(c);
        }
    }
}

/* Closes one connection that was made with a previous certificate of this node. */
static void remake_one(struct mesh *m, uint64_t now)
{
    struct connection *c;

    TAILQ_FOREACH(c, &m->connections, link)
    {
        if (c->state == CONNECTION_UP && transport_is_outdated(&c->transport)) {
            connection_close(c);
            m->remake_at = now + MESH_REMAKE_MS;
            return;
        }
    }
}

void mesh_reload(struct mesh *m)
{
    if (m->config.tls != nullptr) {
        (void)tls_reload(m->config.tls); /* even if that fails, the roster may have changed */
        check_all(m);
    }
}

struct instant mesh_certificate_until(const struct mesh *m)
{
    return m->config.tls == nullptr ? (struct instant){} : tls_valid_until(m->config.tls);
}

bool mesh_peer_has_expired(const struct mesh *m, uint32_t node)
{
    for (unsigned i = 0; i < m->n_links; i++) {
        const struct connection *c = m->links[i].current;

        if (m->links[i].node == node && c != nullptr) {
            return transport_has_expired(&c->transport);
        }
    }
    return false;
}

void mesh_trust_tick(struct mesh *m)
{
    uint64_t now = uv_now(m->config.loop);

    if (m->config.tls == nullptr) {
        return;
    }
    tls_set_lacks_settings(m->config.tls, mesh_lacks_settings(m));
    if (now >= m->certificates_at) {
        m->certificates_at = now + MESH_CERTIFICATES_MS;
        (void)tls_refresh(m->config.tls); /* logs a failure, and keeps the old certificates */
        check_all(m);
    }
    if (now >= m->remake_at) {
        remake_one(m, now);
    }
}
