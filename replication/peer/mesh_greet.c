#include "base/array.h"
#include "base/check.h"
#include "proto/level.h"
#include "replication/peer/handshake.h"
#include "replication/peer/mesh_state.h"

/* Peer mesh: exchanges Hello messages on a new connection, and brings the link up or refuses it. */
static uint64_t members_index(const struct mesh *m)
{
    return m->ops.members_index == nullptr ? 0 : m->ops.members_index(m->ops.data);
}

static struct fence own_fence(const struct mesh *m)
{
    return m->ops.fence == nullptr ? (struct fence){ .cluster_id = 0 } : m->ops.fence(m->ops.data);
}

/* Tells the owner if, by @verdict, a recovery separates this node from @peer. */
static void report_fenced(const struct mesh *m, struct rival peer, struct fence_verdict verdict)
{
    if (m->ops.fenced != nullptr && fence_separates(verdict)) {
        m->ops.fenced(m->ops.data, peer, verdict);
    }
}

bool mesh_lacks_settings(const struct mesh *m)
{
    return own_fence(m).lacks_settings;
}

/* Any host can dial this node, so only the answer at the member's own address counts. A node
 * without settings has given out no address. */
void mesh_report_foreign(const struct mesh *m, const struct link *l, const struct connection *c)
{
    if (m->ops.foreign != nullptr && c->is_dialler && !c->lacks_settings) {
        m->ops.foreign(m->ops.data, l->node);
    }
}

static void send_hello(struct mesh *m, struct connection *c, uint32_t to_node)
{
    const struct fence fence = own_fence(m);
    struct peer_address addresses[MEMBERS_MAX];
    struct peer_message hello = {
        .kind = PEER_HELLO,
        .hello = {
            .protocol = PEER_PROTOCOL,
            .cluster = bytes_of_text(m->config.cluster),
            .cluster_id = m->ops.cluster_id(m->ops.data),
            .node = m->config.node,
            .incarnation = m->config.incarnation,
            .boot_id = m->config.boot_id,
            .to_node = to_node,
            .former_incarnation = m->config.former,
            .members_index = members_index(m),
            .level = level_highest(),
            .n_addresses = mesh_list_addresses(m, addresses),
            .addresses = addresses,
        },
    };

    fence_fill_hello(&fence, &hello.hello);
    if (connection_send(c, &hello, nullptr, nullptr) != 0) {
        connection_close(c);
    }
}

void mesh_greet(void *data, struct connection *c)
{
    send_hello(data, c, c->node);
}

void mesh_log_refusal(
    struct mesh *m, struct link *l, const struct connection *c, struct bytes why, bool refuses_us)
{
    struct log_limit *limit = l != nullptr ? &l->log_limit : &m->log_limit;
    char address[MEMBER_ADDRESS_MAX], text[LOG_TEXT_MAX];
    unsigned n_suppressed;

    (void)log_reason(why, text, sizeof text);
    if (l != nullptr) {
        mesh_record_refusal(m, l, c, text, refuses_us);
    }
    if (log_limit_pass(limit, (int64_t)uv_now(m->config.loop), &n_suppressed)) {
        log_event(
            handshake_is_routine(text) ? LOG_INFO : LOG_WARNING,
            refuses_us ? "peer-refuses-us" : "peer-refused",
            "peer=%u address=%s reason=\"%s\" suppressed=%u",
            l != nullptr ? l->node : 0,
            transport_peer_address(&c->transport, address, sizeof address),
            text,
            n_suppressed);
    }
}

static void refuse(
    struct mesh *m, struct connection *c, uint32_t node, const struct peer_refusal *refusal)
{
    struct peer_message message = { .kind = PEER_REFUSAL, .refusal = *refusal };
    struct link *l = mesh_link(m, node);

    message.refusal.lacks_settings = mesh_lacks_settings(m);
    m->counters.refused_hellos++;
    mesh_log_refusal(m, l, c, refusal->reason, false);
    if (l != nullptr && c->is_dialler) {
        l->dial_at = uv_now(m->config.loop) + MESH_REFUSED_RETRY_MS;
    }
    (void)connection_send(c, &message, nullptr, nullptr);
    connection_close_when_sent(c);
}

void mesh_link_down(struct mesh *m, struct link *l)
{
    l->current = nullptr;
    l->reverse_dial_at = uv_now(m->config.loop) + MESH_REVERSE_DIAL_MS;
    snapshot_receiver_reset(&l->receiver);
    mesh_release(m, l);
    l->delayed.busy_until = 0;
    mesh_fail_snapshot(m, l);
    if (!l->is_refused) {
        l->diagnosis.since = uv_now(m->config.loop);
        log_info("peer-disconnected", "peer=%u address=%s", l->node, l->address);
    }
    m->ops.peer_changed(m->ops.data, l->node, false);
}

void mesh_log_connected(struct link *l)
{
    l->is_refused = false;
    l->diagnosis = (struct diagnosis){ .text = "" };
    log_info(
        "peer-connected",
        "peer=%u address=%s",
        l->node,
        l->advertised[0] == '\0' ? l->address : l->advertised);
}

/* Brings forward the time at which this node dials even the peers with a lower id. A new peer may
 * complete a majority, which then waits only briefly for the missing members
 * (replication/contact.c). One that has replaced the cluster may never dial this node. */
static void dial_missing_soon(struct mesh *m)
{
    const uint64_t soon = uv_now(m->config.loop) + MESH_DIAL_MISSING_MS;

    FOREACH(l, m->links, m->n_links) {
        l->reverse_dial_at = l->reverse_dial_at < soon ? l->reverse_dial_at : soon;
    }
}

/* Makes @c the established connection of @l, in place of any older one. */
static void link_up(struct mesh *m, struct link *l, struct connection *c)
{
    if (l->current != nullptr) { /* the peer reconnected before we noticed the loss */
        connection_close(l->current);
        mesh_link_down(m, l);
    }
    if (c->is_dialler) {
        l->dialling = nullptr;
    }
    mesh_set_unauthenticated(m, c, false);
    connection_set_up(c);
    l->current = c;
    m->counters.connected++;
    dial_missing_soon(m);
    if (!l->is_refused) {
        mesh_log_connected(l);
    }
    m->ops.peer_changed(m->ops.data, l->node, true);
}

static int check_hello(
    struct mesh *m,
    const struct connection *c,
    const struct link *l,
    const struct peer_hello *h,
    char refusal[PEER_REFUSAL_MAX])
{
    struct handshake_self self = {
        .cluster = bytes_of_text(m->config.cluster),
        .cluster_id = m->ops.cluster_id(m->ops.data),
        .node = m->config.node,
        .members_index = members_index(m),
        .applied_index = mesh_applied_index(m),
        .level = m->ops.level == nullptr ? LEVEL_FIRST : m->ops.level(m->ops.data),
        .uses_tokens = m->config.tls != nullptr && tls_has_roster(m->config.tls),
        .fence = own_fence(m),
    };
    struct handshake_known known = {
        .is_member = l != nullptr && l->is_member,
        .expected = c->node,
        .is_removed = m->ops.is_removed != nullptr && m->ops.is_removed(m->ops.data, h->node),
        .certified = transport_node(&c->transport),
    };

    if (l != nullptr) {
        known.incarnation = m->ops.incarnation(m->ops.data, h->node);
    }
    if (l != nullptr && l->current != nullptr) {
        known.is_connected = true;
        known.live_incarnation = l->current->incarnation;
        known.live_boot_id = l->current->boot_id;
    }
    return handshake_check(&self, &known, h, refusal);
}

/* Refuses a peer that a recovery separates from this node, and tells the owner. The Refusal is
 * written first, because what this node must do may end the process. */
static void refuse_by_fence(
    struct mesh *m, struct connection *c, const struct peer_hello *h, const char *reason)
{
    const struct fence fence = own_fence(m);
    const struct fence_verdict verdict = fence_judge(&fence, h);
    struct peer_refusal refusal = { .reason = bytes_of_text(reason) };

    fence_fill_refusal(&fence, verdict, &refusal);
    refuse(m, c, h->node, &refusal);
    connection_flush(c);
    report_fenced(m, (struct rival){ h->node, h->cluster_id }, verdict);
}

/* Checks the peer's Hello, and then either refuses it or brings the link up. */
static void receive_hello(struct mesh *m, struct connection *c, const struct peer_hello *h)
{
    struct link *l = mesh_link(m, h->node);
    char reason[PEER_REFUSAL_MAX];
    int r = check_hello(m, c, l, h, reason);

    c->lacks_settings = r != 0 && h->cluster_id == 0;
    if (r == HANDSHAKE_FENCED) {
        refuse_by_fence(m, c, h, reason);
        return;
    }
    if (r != 0) {
        const struct peer_refusal refusal = {
            .reason = bytes_of_text(reason),
            .is_removed = r == HANDSHAKE_REMOVED,
            .cluster_id = m->ops.cluster_id(m->ops.data),
        };

        refuse(m, c, h->node, &refusal);
        if (r == HANDSHAKE_OTHER_DIR && m->ops.other_dir != nullptr) {
            m->ops.other_dir(m->ops.data, h);
        }
        if (h->cluster_id == 0 && m->config.joining.waits != nullptr) {
            m->config.joining.waits(m->config.joining.data, transport_node(&c->transport));
        }
        return;
    }
    l = l == nullptr ? mesh_add_nonmember(m, h->node) : l;
    if (l == nullptr) {
        refuse(m, c, h->node, &(struct peer_refusal){ .reason = bytes_of_text("too many peers") });
        return;
    }
    mesh_learn_addresses(m, h);
    c->node = h->node;
    c->incarnation = h->incarnation;
    c->boot_id = h->boot_id;
    c->takes_patches = h->level >= PEER_LEVEL_QUIET;
    c->members_index = h->members_index;
    c->cluster_id = h->cluster_id;
    c->own_cluster_id = m->ops.cluster_id(m->ops.data);
    if (!c->is_dialler) {
        send_hello(m, c, h->node);
    }
    if (c->state != CONNECTION_CLOSING) {
        link_up(m, l, c);
    }
}

bool mesh_must_greet_again(const struct mesh *m, const struct connection *c)
{
    const uint64_t own = c->own_cluster_id == 0 ? m->ops.cluster_id(m->ops.data) : 0;

    return own != 0 && own != c->cluster_id && (c->cluster_id != 0 || own_fence(m).n_replaced > 0);
}

/* Handles the first message of a connection, which must be a Hello or a Refusal. */
void mesh_greeting(struct mesh *m, struct connection *c, const struct peer_message *message)
{
    require(c->state == CONNECTION_GREETING);
    if (message->kind == PEER_HELLO) {
        receive_hello(m, c, &message->hello);
        return;
    }
    if (message->kind == PEER_REFUSAL && c->is_dialler) {
        mesh_refused(m, mesh_link(m, c->node), c, &message->refusal);
    } else {
        m->counters.refused_garbage++;
    }
    connection_close(c);
}

void mesh_refused(
    struct mesh *m, struct link *l, struct connection *c, const struct peer_refusal *refusal)
{
    const struct fence_verdict verdict = fence_read_refusal(refusal);
    const uint64_t own_id = m->ops.cluster_id(m->ops.data);

    c->lacks_settings = refusal->lacks_settings;
    mesh_log_refusal(m, l, c, refusal->reason, true);
    l->is_refused = true;
    l->dial_at = uv_now(m->config.loop) + MESH_REFUSED_RETRY_MS;
    l->reverse_dial_at = l->dial_at;
    report_fenced(m, (struct rival){ l->node, refusal->cluster_id }, verdict);
    /* A node of a replaced cluster has no say in this one. */
    if (l->is_former || fence_separates(verdict)) {
        return;
    }
    if (own_id != 0 && refusal->cluster_id != 0 && refusal->cluster_id != own_id) {
        mesh_report_foreign(m, l, c);
    }
    m->ops.refused(m->ops.data, l->node, refusal);
}
