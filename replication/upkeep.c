#include <inttypes.h>
#include <sys/random.h>

#include "base/array.h"
#include "base/err.h"
#include "base/event.h"
#include "base/hash.h"
#include "base/log.h"
#include "replication/raft/long_log.h"
#include "replication/replica_state.h"
#include "storage/state/lineage.h"
#include "storage/store6.h"
#include "storage/store_ended.h"
#include "storage/store_names.h"
#include "storage/store_tokens.h"

/*
 * The replica's periodic work: status messages, timeouts of proposals, timestamps of entries, lease
 * expiry, registering this node in the log, and tracking the leader.
 *
 * Expire lists its addresses, because with "expire up to n rows" the nodes could choose different
 * rows. The leader's scan may lag by up to a minute, but expiring late is safe.
 *
 * A cluster at rest writes few entries, because an entry of 100 bytes costs a disk tens of
 * kilobytes, and no proof depends on the interval. Each node writes one at its start and after each
 * leader change, and when it has written none for as many hours as there are members.
 *
 * The SQL views take the last entry's time for the present. So the leader writes an entry within a
 * minute of a lease's expiry, and when the last one is older than ten minutes for each member. A
 * restart of all nodes loses the time since the last entry, which counts as part of the outage:
 * without NTP, expired leases stay held that much longer.
 */
constexpr int NODE_RETRY_MS = 1000;      /* between two PutNode commands */
constexpr int RECENT_ENTRY_MS = 60000;   /* the age of the last entry, where that matters */
constexpr int OLD_ENTRY_MS = 10 * 60000; /* otherwise, for each member */
constexpr int OWN_ENTRY_MS = 60 * 60000; /* the age of a node's own last entry, for each member */
/* a voter must be missing so long: after a pause, status messages come one by one */
constexpr int INCOMPLETE_MS = 1000;
constexpr int CHANGE_ELECTIONS = 2; /* election timeouts that a leader change may take */

static const struct digest no_digest = { 0, 0 }; /* of a member: there is none to compare */

/* Returns the timestamp of the cluster's first entry: the consensus of the wall clocks, or else
 * this node's own. */
static struct instant first_stamp(const struct replica *r)
{
    struct status_times now = replica_times(r);
    struct wall_clocks clocks;
    struct instant first = now.wall;

    status_wall_clocks(&r->status, &now, &clocks);
    (void)wall_clocks_consensus(&clocks, &first);
    return instant_max(first, (struct instant){ 1 });
}

struct instant upkeep_stamp(const struct replica *r)
{
    const bool is_first = store_cluster_time(r->store).ms == 0 && r->clock.stamped.ms == 0;

    return is_first ? first_stamp(r) : clock_next_stamp(&r->clock, replica_now(r));
}

/* Returns whether this node is a ready leader, or follows a leader, has caught up with it and is
 * not stalled. */
static bool has_caught_up(const struct replica *r)
{
    if (replica_is_leader(r)) {
        return replica_is_ready_leader(r);
    }
    return replica_leader(r) != 0 && r->catching_up.is_done &&
           !r->status.members[r->status.self].progress.is_stalled;
}

/* Returns whether a leader change may be in progress. No node falls behind meanwhile, so all keep
 * serving; proposals wait for the next leader. */
static bool is_between_leaders(const struct replica *r)
{
    return instant_before(replica_now(r), r->upkeep.current_until);
}

bool replica_is_caught_up(const struct replica *r)
{
    return r->is_started && !contact_is_asking(r) && !rivals_is_outranked(r) &&
           !guard_is_installing(r->guard) && (has_caught_up(r) || is_between_leaders(r));
}

static bool has_quorum(const struct replica *r)
{
    bool is_led = replica_leader(r) != 0 || is_between_leaders(r);

    /* A node whose disk hangs follows no leader, but still gets the status messages. */
    return (is_led || replica_disk_hangs(r)) && status_has_majority(&r->status, replica_now(r));
}

bool replica_has_majority(const struct replica *r)
{
    return r->membership.is_formed && has_quorum(r);
}

bool replica_is_starting(const struct replica *r)
{
    return !(r->upkeep.has_served && r->membership.is_formed) &&
           instant_before(replica_now(r), r->upkeep.starting_until);
}

/*
 * Extends the time for which this node serves without a leader, while it is caught up. Ends that
 * time without a majority, because no leader change is in progress then. What is left of it would
 * give this node quorum for a moment when a peer returns, and take it away again before the
 * election.
 */
static void update_current(struct replica *r)
{
    if (r->is_started && !guard_is_installing(r->guard) && has_caught_up(r)) {
        r->upkeep.current_until =
            instant_add_ms(replica_now(r), (int64_t)CHANGE_ELECTIONS * r->config.election_ms);
    } else if (!status_has_majority(&r->status, replica_now(r))) {
        r->upkeep.current_until = (struct instant){ INT64_MIN };
    }
}

/* Returns whether this node may answer clients. If its disk is full or hangs, the others do. */
bool replica_may_serve(const struct replica *r)
{
    return replica_is_voter(r) && has_quorum(r) && r->ops.has_space(r->ops.data) &&
           !rivals_is_outranked(r) &&
           (r->upkeep.is_last_resort || (replica_is_caught_up(r) && disk_watch_lets_serve(r)));
}

/* Builds this node's status message in @s, without the fields that differ for each peer. @s borrows
 * @networks. */
static void own_status(
    struct replica *r, struct network_status networks[NETWORKS_MAX], struct peer_status *s)
{
    struct digest digest = store_digest(r->store);
    struct status_times now = replica_times(r);

    unsigned n_networks = r->ops.own_networks(r->ops.data, networks);

    for (unsigned i = 0; i < n_networks; i++) {
        networks[i].draining = networks[i].draining || membership_is_leaving(r) ||
                               store_is_draining(r->store, r->config.node);
    }
    last_resort_update(r, networks, n_networks);
    *s = (struct peer_status){
        .wall = now.wall,
        .monotonic = now.monotonic,
        .applied_index = replica_applied_index(r),
        .term = replica_term(r),
        .leader = replica_leader(r),
        .has_majority = replica_may_serve(r),
        .has_time_server = r->ops.has_time_server != nullptr && r->ops.has_time_server(r->ops.data),
        .since = r->clock.since,
        .cluster_time = clock_estimate(&r->clock, now.monotonic),
        .n_networks = n_networks,
        .networks = networks,
        .digest_high = digest.high,
        .digest_low = digest.low,
        .https = r->config.https,
        .is_witness = r->config.is_witness,
        .n_silent = status_count_voters(&r->status) - status_count_fresh(&r->status, now.monotonic),
        .log_end = replica_log_end(r),
        .question = r->confirmations.question,
        .disk_hangs = replica_disk_hangs(r),
        .is_last_resort = r->upkeep.is_last_resort,
        .served_ms = (uint64_t)contact_served_ms(r),
        .write_ms = guard_disk_write_ms(r->guard),
    };
    pruning_fill_status(r, s);
    status_list_unheard(&r->status, now.monotonic, s);
    rollback_fill_status(r, s);
    claim_fill_status(r, s);
    vouching_fill_status(r, s);
    if (r->ops.gossip_fill != nullptr) {
        r->ops.gossip_fill(r->ops.data, &s->gossip);
    }
    if (r->config.is_witness) {
        s->gossip.sampling = 0; /* or it would seem to miss the messages of every relay */
    }
}

/* Records this node's own status, and sends it to the peers if that is due. */
static void update_status(struct replica *r)
{
    struct network_status networks[NETWORKS_MAX];
    struct peer_message m = { .kind = PEER_STATUS };
    struct status_times now = replica_times(r);

    own_status(r, networks, &m.status);
    status_record(&r->status, r->status.self, &m.status, &now);
    if (status_tick(&r->status, now.monotonic)) {
        r->upkeep.status_due = now.monotonic; /* so that all nodes soon agree on the order */
    }
    r->upkeep.has_served = r->upkeep.has_served || replica_may_serve(r);
    if (instant_before(now.monotonic, r->upkeep.status_due)) {
        return;
    }
    r->upkeep.status_due = instant_add_ms(now.monotonic, r->config.status_ms);
    for (unsigned i = 0; i < m.status.n_networks; i++) {
        status_fill_kept_back(&r->status, now.monotonic, &networks[i]);
    }
    for (unsigned i = 0; i < r->status.n; i++) {
        if (i != r->status.self) {
            m.status.answered = r->status.members[i].question;
            m.status.echo = status_echo(&r->status, i, now.monotonic);
            rollback_fill_reply(r, r->status.members[i].node, &m.status);
            claim_fill_reply(r, i, &m.status);
            r->ops.send(r->ops.data, r->status.members[i].node, &m);
        }
    }
}

void replica_send_status(struct replica *r)
{
    if (r->is_started && !r->is_closing) {
        r->upkeep.status_due = replica_now(r);
        update_status(r);
    }
}

static void take_gossip(struct replica *r, uint32_t node, const struct peer_status *s)
{
    if (r->ops.gossip_received != nullptr) {
        r->ops.gossip_received(r->ops.data, node, &s->gossip);
    }
}

/* Passes the status @s of member @author on to the members that do not hear it. */
static void pass_on(struct replica *r, unsigned author, const struct peer_status *s)
{
    for (unsigned i = 0; i < r->status.n; i++) {
        if (status_is_wanted(&r->status, author, i, replica_now(r))) {
            struct peer_message m = { .kind = PEER_STATUS, .status = *s };

            m.status.author = r->status.members[author].node;
            r->ops.send(r->ops.data, r->status.members[i].node, &m);
        }
    }
}

void upkeep_indirect_received(struct replica *r, const struct peer_status *s)
{
    int author = status_index_of(&r->status, s->author);

    if (author >= 0 && status_record_indirect(&r->status, (unsigned)author, s, replica_now(r))) {
        take_gossip(r, s->author, s);
    }
}

void upkeep_status_received(struct replica *r, unsigned member, const struct peer_status *s)
{
    struct status_times now = replica_times(r);
    bool is_leader = r->status.members[member].node == replica_leader(r);
    bool has_pending_read = s->question != r->status.members[member].question;

    status_record(&r->status, member, s, &now);
    if (store_cluster_id(r->store) == 0) {
        /* The peer may be of a replaced cluster, and not of the one that this node will join. */
        r->status.members[member].digest = no_digest;
        r->status.members[member].vouched = (struct instant){};
    }
    contact_status_received(r, s, now.monotonic);
    clock_record_peer(&r->clock, s->cluster_time, now.monotonic);
    if (is_leader && s->has_majority && s->term == replica_term(r) &&
        !r->catching_up.is_target_known) {
        r->catching_up.is_target_known = true;
        r->catching_up.target = s->applied_index;
    }
    if (s->applied_index < r->upkeep.new_peer_index) {
        /* It drops the gossip about networks that its settings do not have yet. */
        r->upkeep.new_peer_until = instant_add_ms(now.monotonic, r->config.peer_timeout_ms);
    }
    rollback_status_received(r, r->status.members[member].node, s);
    take_gossip(r, r->status.members[member].node, s);
    pass_on(r, member, s);
    if (claim_received(r, member, &s->claims) || has_pending_read ||
        (is_leader && rest_may_send_early(r))) {
        replica_send_status(r);
    }
}

/*
 * Forgets the log positions that peers had reported before this node knew its cluster, once it
 * learns that this was recovered. A node that joins a recovered cluster may have heard of entries
 * that only a replaced one has. It would wait for them for ever: vote for nobody, and take all
 * members for stalled.
 */
static void forget_foreign_status(struct replica *r)
{
    if (!r->upkeep.may_have_foreign_status || lineage_last(store_lineage(r->store)) == nullptr) {
        return;
    }
    r->upkeep.may_have_foreign_status = false;
    FOREACH(m, r->status.members, r->status.n) {
        m->applied_index = 0;
        m->vouched = (struct instant){};
        m->digest = no_digest;
        m->progress = (struct member_progress){ .target = 0 };
    }
    rollback_ask_again(r);
}

/* Handles a new leader or term: this node must catch up again, and resends its commands. Unless it
 * leads, it drops those that peers have forwarded. */
static void role_changed(struct replica *r, const struct role *role)
{
    if (role->leader != 0 && role->leader != r->role.leader) {
        r->counters.leader_changes++;
        log_info("leader", "leader=%u term=%" PRIu64, role->leader, role->term);
    }
    if (role->term != r->role.term) {
        clock_forget_stamps(&r->clock);
    }
    r->upkeep.is_leader_new = true;
    r->catching_up = (struct catching_up){ .is_done = false };
    r->counters.proposals_retried += pending_retry_sent_before(&r->pending, INSTANT_NEVER);
    for (unsigned i = 0; i < r->status.n && role->leader != r->config.node; i++) {
        inbox_clear(&r->inboxes[i]);
    }
}

/* Generates the server DUID and the address key as soon as the settings first have IPv6. */
static void draw_identity(struct replica *r)
{
    uint8_t drawn[DUID_UUID_SIZE + ADDRESS_KEY_SIZE];
    struct command c = { .kind = COMMAND_PUT_IDENTITY };
    struct duid duid;

    if (!store6_lacks_identity(r->store) || !replica_is_ready_leader(r) ||
        proposal_is_pending(&r->upkeep.identity) ||
        !(r->ops.draw != nullptr
              ? r->ops.draw(r->ops.data, drawn, sizeof drawn)
              : getrandom(drawn, sizeof drawn, GRND_NONBLOCK) == (ssize_t)sizeof drawn)) {
        return;
    }
    duid = duid_of_random(drawn);
    c.put_identity.server_duid = duid_bytes(&duid);
    c.put_identity.address_key = bytes_of(drawn + DUID_UUID_SIZE, ADDRESS_KEY_SIZE);
    (void)proposer_add(r, &r->upkeep.identity, &c, UPKEEP_TIMEOUT_MS);
}

void upkeep_turn(struct replica *r)
{
    struct role role = { replica_leader(r), replica_term(r), replica_is_ready_leader(r) };
    bool was_done = r->catching_up.is_done;
    bool is_same = role.leader == r->role.leader && role.term == r->role.term;

    forget_foreign_status(r);
    long_log_trim(&r->raft.log, r->raft.snapshot.trailing);
    if (!is_same) {
        role_changed(r, &role);
    }
    if (r->catching_up.is_target_known && replica_applied_index(r) >= r->catching_up.target) {
        r->catching_up.is_done = true;
    }
    if (!is_same || role.is_ready != r->role.is_ready || was_done != r->catching_up.is_done) {
        r->role = role;
        r->upkeep.status_due = replica_now(r);
        update_status(r); /* at once, so that the peers can resume serving */
    }
    draw_identity(r);
}

/* Proposes an Expire for the IPv4 leases that have ended, if this node leads. */
static void expire(struct replica *r)
{
    struct ip4 at[EXPIRE_MAX];
    struct command c = { .kind = COMMAND_EXPIRE, .expire.at = at };

    if (!vouching_lets_expire(r) || proposal_is_pending(&r->upkeep.expire) ||
        !r->ops.has_space(r->ops.data)) {
        return;
    }
    c.expire.n = store_expired(r->store, upkeep_stamp(r), at);
    if (c.expire.n > 0) {
        (void)proposer_add(r, &r->upkeep.expire, &c, UPKEEP_TIMEOUT_MS);
    }
}

/* Proposes an Expire6 for the IPv6 leases that have ended, or else for surplus rows, if this node
 * leads. */
static void expire6(struct replica *r)
{
    struct prefix6 at[EXPIRE6_MAX];
    struct command c = { .kind = COMMAND_EXPIRE6 };

    if (!vouching_lets_expire(r) || proposal_is_pending(&r->upkeep.expire6) ||
        store6_count_rows(r->store) == 0 || !pruning_lets_end(r)) {
        return;
    }

    const struct room room = room_of(r->store, r->upkeep.room.size);
    unsigned n = store6_expired(r->store, upkeep_stamp(r), at);

    if (n == 0) {
        n = surplus_find6(r->store, &room, upkeep_stamp(r), &r->upkeep.surplus, at);
        c.expire6.is_surplus = true;
    }
    c.expire6.prefixes = bytes_of(at, n * sizeof *at);
    if (c.expire6.prefixes.n > 0) {
        (void)proposer_add(r, &r->upkeep.expire6, &c, UPKEEP_TIMEOUT_MS);
    }
}

/* Updates the DNS names of leases after new settings, one step per tick so that clients are served
 * in between. */
static void name_leases(struct replica *r)
{
    struct command c = { .kind = COMMAND_NAME_LEASES };

    if (replica_is_ready_leader(r) && !proposal_is_pending(&r->upkeep.names) &&
        store_names_are_due(r->store) && r->ops.has_space(r->ops.data)) {
        c.name_leases.settings_version = network_map_version(store_map(r->store));
        (void)proposer_add(r, &r->upkeep.names, &c, UPKEEP_TIMEOUT_MS);
    }
}

const char replica_has_other_dir[] = "another data directory is already known under this node's id";

static void node_done(struct proposal *p, const struct result *result)
{
    struct replica *r = p->data;

    if (result->outcome == OUTCOME_CONFLICT) {
        replica_fatal(r, replica_has_other_dir);
    }
}

/* Derives a cluster id from this node's random incarnation. The first one in the log wins. */
static uint64_t proposed_cluster_id(const struct replica *r)
{
    return hash64(bytes_of_text(r->config.cluster), r->config.incarnation) | 1;
}

static void propose_node(struct replica *r)
{
    struct command c = {
        .kind = COMMAND_PUT_NODE,
        .put_node = {
            .node = r->config.node,
            .incarnation = r->config.incarnation,
            .address = bytes_of_text(r->status.members[r->status.self].address),
            .cluster_id = proposed_cluster_id(r),
            .level = level_highest(),
        },
    };

    r->upkeep.node_not_before = instant_add_ms(replica_now(r), NODE_RETRY_MS);
    (void)proposer_add(r, &r->upkeep.node, &c, UPKEEP_TIMEOUT_MS);
}

/* Returns whether the log must show that the cluster goes on without a silent voter, which may be
 * recovered by mistake (fence.h): once at first, and then every minute. */
static bool goes_on_without_voter(const struct replica *r, int64_t entry_age_ms)
{
    const int64_t ms = r->contact.incomplete_ms;

    return ms >= INCOMPLETE_MS && (entry_age_ms >= ms || entry_age_ms >= RECENT_ENTRY_MS);
}

/*
 * Returns whether an entry is due only for its timestamp: so that a prefix or a token ends, so that
 * the SQL views keep up with the time, or because the only voter stops. With an old log, its next
 * start would wait for members that a restored disk image may have forgotten (rollback.c).
 */
static bool needs_recent_entry(const struct replica *r)
{
    const struct status_table *t = &r->status;
    const bool is_last_entry = t->members[t->self].is_stopping && status_count_voters(t) == 1;

    if (!replica_is_ready_leader(r)) {
        return false;
    }

    const struct instant now = upkeep_stamp(r);
    const int64_t age_ms = now.ms - store_cluster_time(r->store).ms;

    return store6_has_due_prefix(r->store, now) || store_has_due_token(r->store, now) ||
           age_ms >= (int64_t)OLD_ENTRY_MS * t->n || goes_on_without_voter(r, age_ms) ||
           (age_ms >= RECENT_ENTRY_MS && (is_last_entry || store_hides_expiry(r->store)));
}

/*
 * Registers this node in the log (PutNode): once, and again when its supported feature level
 * changes. The same command, without effect, renews the upper bound of cluster time (clock.h) after
 * a leader change, or after OWN_ENTRY_MS for each member, since every node stores every entry. It
 * is also the entry that libraft needs before it takes a snapshot.
 */
static void register_node(struct replica *r)
{
    bool is_current = replica_is_ready_leader(r) || replica_is_caught_up(r);
    uint64_t known = store_incarnation(r->store, r->config.node);
    int64_t own_ms = (int64_t)OWN_ENTRY_MS * r->status.n;
    bool is_quiet = replica_is_voter(r) && (!r->clock.has_own || r->upkeep.is_leader_new ||
                                            replica_now(r).ms - r->clock.own_at.ms >= own_ms);
    bool is_registered =
        known != 0 && store_node_level(r->store, r->config.node) == level_highest();

    if (!has_quorum(r) || !is_current) {
        return;
    }
    if (known != 0 && known != r->config.incarnation) {
        if (r->membership.is_formed && !r->config.rejoins) {
            replica_fatal(r, replica_has_other_dir);
        }
        return; /* the leader removes this node, and readmits it with its new data directory */
    }
    if ((!is_registered || is_quiet || r->wants_snapshot || needs_recent_entry(r)) &&
        !proposal_is_pending(&r->upkeep.node) &&
        !instant_before(replica_now(r), r->upkeep.node_not_before)) {
        propose_node(r);
    }
}

/* Gets the digest after entry @index. Raft's own entries, such as configurations, do not change it.
 * Returns false if the entry is too old, or not applied yet. */
static bool digest_after(const struct replica *r, uint64_t index, struct digest *ret_digest)
{
    if (index > store_applied_index(r->store) && index <= replica_applied_index(r)) {
        *ret_digest = store_digest(r->store);
        return true;
    }
    return store_digest_at(r->store, index, ret_digest);
}

/* Compares the digest of member @m with ours at the same index, if known, and raises an event if
 * they differ. A difference from the leader also makes this node rebuild its database (fsm.c). */
static void compare_digest(struct replica *r, struct member *m)
{
    struct digest own = { 0, 0 };
    bool was_same = m->has_same_digest || m->compared_index == 0;

    if (m->applied_index == m->compared_index || digest_equal(m->digest, no_digest) ||
        !digest_after(r, m->applied_index, &own)) {
        return;
    }
    m->compared_index = m->applied_index;
    m->has_same_digest = digest_equal(own, m->digest);
    if (was_same && !m->has_same_digest) {
        event_raise(EVENT_DIVERGED, "peer=%u index=%" PRIu64, m->node, m->applied_index);
    }
}

void upkeep_init(struct replica *r)
{
    r->upkeep.node = (struct proposal){ .done = node_done, .data = r };
    r->upkeep.node_not_before = (struct instant){ INT64_MIN };
    pruning_init(r);
    notices_init(r);
    wall_init(r);
    vouching_init(r);
    r->upkeep.status_due = (struct instant){ INT64_MIN };
    r->upkeep.current_until = (struct instant){ INT64_MIN };
}

void upkeep_tick(struct replica *r)
{
    struct instant now = replica_now(r);

    r->counters.proposals_timed_out += pending_expire(&r->pending, now);
    if (!replica_is_leader(r)) {
        r->counters.proposals_retried +=
            pending_retry_sent_before(&r->pending, instant_add_ms(now, -FORWARD_RETRY_MS));
    }
    contact_update(r, now);
    update_current(r);
    disk_watch_tick(r, now);
    slow_log_tick(r, now);
    update_status(r);
    if (store_cluster_id(r->store) != 0) { /* or the peers may be of different clusters */
        status_update_progress(&r->status, now);
    }
    wall_tick(r, now);
    for (unsigned i = 0; i < r->status.n; i++) {
        compare_digest(r, &r->status.members[i]);
    }
    notices_tick(r);
    succession_tick(r, now);
    membership_tick(r, now);
    expire(r);
    expire6(r);
    vouching_tick(r, now);
    name_leases(r);

    const struct room rows = room_of(r->store, 0);

    r->upkeep.room = least_room_of(&r->status, &rows, now);
    pruning_tick(r);
    if (store_count_leases(r->store) != 0) {
        replica_fatal(r, err_str(ERR_NOMEM));
    }
    register_node(r);
    rest_tick(r, now);
}
