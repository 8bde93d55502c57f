#include "replication/leadership.h"
#include "replication/replica_state.h"
#include "storage/settings/threshold.h"

/*
 * Leadership transfer (thesis 3.10): decides when the leader hands over to another node.
 *
 * It does so at once when it is stopping or drained, its disk is nearly full or hangs, or it is a
 * witness and a server is ready; when another node has been preferable for PREFER_MS
 * (leadership.h); and at an operator's request. A transfer takes a few milliseconds, during which
 * nothing is proposed. A failed one is aborted after an election timeout, and this node remains
 * leader.
 *
 * A witness is known by a flag in its status message. Its election
 * timeout is longer than any server's, and it grants votes early (replication/guard/election.c), so
 * a server whose log suffices is elected first. It stays electable, and as leader it hands over as
 * soon as a server is ready that is neither drained nor stopping.
 *
 * Each node reports how many voters are silent for it, and in a cluster with a witness, a node that
 * hears more ranks higher as leader. If only the link between two servers is cut, the server that
 * leads goes on with the witness, and after a little over ten seconds the witness leads. A
 * restarted node takes the witness for a server until it has reached it, so until then `leasehold
 * node drain` does not warn that the witness is down.
 *
 * While the servers reach the witness but not each other, each answers the clients that it hears.
 * If the clients' network is split too, each side has the virtual IP. DDNS updates wait meanwhile,
 * and so do the events for a `hook` that the witness's node.yaml lacks.
 *
 * Nodes stop serving only after two election timeouts without a leader.
 */
constexpr int AGAIN_MS = 2000;   /* between two attempts */
constexpr int PREFER_MS = 10000; /* another node must be preferable for so long */

/* Sums the delay thresholds of member @i; a network that it does not serve counts as an hour. */
static uint64_t cost_of(const struct replica *r, unsigned i)
{
    const struct settings *settings = network_map_settings(store_map(r->store));
    const char *host = status_host_of(&r->status, i);
    uint64_t cost = 0;

    for (unsigned k = 0; k < settings->n_networks; k++) {
        const struct network *network = &settings->networks[k];
        const uint32_t threshold = threshold_ms_of(network, r->status.members[i].node, host);

        cost += status_is_open(&r->status, i, network->name) ? threshold : LEADERSHIP_UNSERVED_MS;
    }
    return cost;
}

static bool has_witness(const struct status_table *t)
{
    for (unsigned i = 0; i < t->n; i++) {
        if (t->members[i].is_witness && t->members[i].role == MEMBER_VOTER) {
            return true;
        }
    }
    return false;
}

/* Describes each member as a possible leader, by its index in the status table. */
static void find_candidates(const struct replica *r, struct leadership_candidate c[MEMBERS_MAX])
{
    struct instant now = replica_now(r);
    bool counts_silent = has_witness(&r->status);

    for (unsigned i = 0; i < r->status.n; i++) {
        const struct member *m = &r->status.members[i];

        c[i] = (struct leadership_candidate){
            .node = m->node,
            .can_lead = m->role == MEMBER_VOTER && status_is_fresh(&r->status, i, now),
            .is_ready = m->has_majority && !m->progress.is_stalled,
            .is_leaving = store_is_draining(r->store, m->node) ||
                          store_role(r->store, m->node) == STORE_REMOVED ||
                          store_role(r->store, m->node) == STORE_STANDBY || m->disk_hangs ||
                          m->is_stopping,
            .is_witness = m->is_witness,
            .lacks_kerberos = m->lacks_kerberos,
            .n_silent = counts_silent ? m->n_silent : 0,
            .write_ms = m->write_ms,
            .cost_ms = cost_of(r, i),
            .applied_index = m->applied_index,
        };
    }
}

static void on_transferred(struct raft_transfer *request)
{
    struct replica *r = request->data;

    r->succession.is_under_way = false; /* success shows as a change of leader */
}

/* Starts transferring this node's leadership to @node. */
static void transfer(struct replica *r, uint32_t node)
{
    int rv;

    if (r->succession.is_under_way || r->is_closing) {
        return;
    }
    r->succession.is_under_way = true;
    r->succession.request.data = r;
    rv = raft_transfer(&r->raft, &r->succession.request, node, on_transferred);
    if (rv != 0) {
        r->succession.is_under_way = false;
        log_warning("step-down", "to=%u reason=\"%s\"", node, raft_errmsg(&r->raft));
    }
}

bool replica_step_down(struct replica *r)
{
    struct leadership_candidate c[MEMBERS_MAX];
    const struct leadership_candidate *successor;

    if (!replica_is_leader(r) || r->is_closing) {
        return false;
    }
    find_candidates(r, c);
    successor = leadership_successor(c, r->status.n, r->config.node);
    if (successor != nullptr) {
        transfer(r, successor->node);
    }
    return successor != nullptr;
}

int replica_transfer(struct replica *r, uint32_t node)
{
    struct peer_message m = { .kind = PEER_LEAD, .lead.node = node };
    int i = status_index_of(&r->status, node);
    uint32_t leader = replica_leader(r);

    if (i < 0) {
        return REPLICA_NO_MEMBER;
    }
    if (node == leader) {
        return 0;
    }
    if (r->status.members[i].is_witness) {
        return REPLICA_WITNESS;
    }
    if (leader == 0) {
        return REPLICA_NO_LEADER;
    }
    if (!status_is_fresh(&r->status, (unsigned)i, replica_now(r)) ||
        !r->status.members[i].has_majority || r->status.members[i].is_last_resort ||
        r->status.members[i].progress.is_stalled) {
        return REPLICA_NOT_READY;
    }
    if (replica_is_leader(r)) {
        transfer(r, node);
    } else {
        r->ops.send(r->ops.data, leader, &m);
    }
    return 0;
}

bool succession_is_transferring(const struct replica *r)
{
    return r->succession.is_under_way ||
           (r->raft.state == RAFT_CANDIDATE && r->raft.candidate_state.disrupt_leader);
}

void succession_requested(struct replica *r, uint32_t node)
{
    if (replica_is_leader(r)) {
        (void)replica_transfer(r, node);
    }
}

void succession_init(struct replica *r)
{
    r->succession.not_before = (struct instant){ INT64_MIN };
    r->succession.preferred_since = INSTANT_NEVER;
}

void succession_tick(struct replica *r, struct instant now)
{
    struct leadership_candidate c[MEMBERS_MAX];
    struct leadership_candidate *self = &c[r->status.self];
    const struct leadership_candidate *successor;

    if (!replica_is_ready_leader(r)) {
        r->succession.preferred_since = INSTANT_NEVER;
        return;
    }
    find_candidates(r, c);
    self->is_leaving = self->is_leaving || !r->ops.has_space(r->ops.data);
    successor = leadership_successor(c, r->status.n, r->config.node);
    if (successor == nullptr || !leadership_prefers(successor, self)) {
        r->succession.preferred_since = INSTANT_NEVER;
        return;
    }
    if (instant_is_never(r->succession.preferred_since)) {
        r->succession.preferred_since = now;
    }
    if ((leadership_is_urgent(self, successor) ||
         now.ms - r->succession.preferred_since.ms >= PREFER_MS) &&
        !instant_before(now, r->succession.not_before)) {
        r->succession.not_before = instant_add_ms(now, AGAIN_MS);
        log_info("step-down", "to=%u", successor->node);
        transfer(r, successor->node);
    }
}
