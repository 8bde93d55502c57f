#include "replication/replica_state.h"
#include "replication/rivals.h"

/*
 * Builds the failover view (serving.h): adds this node's own state to the members' status.
 *
 * The drain state is in the log, so all nodes know it and it survives restarts. A drained node
 * reports that it serves no network, and the others take over. It still answers messages that name
 * it, or that only it receives. The others do not wait for that answer, because a drained node is
 * usually about to stop. So a client that has just selected it may get two identical ACKs for one
 * committed lease. It keeps its spare addresses, but gets no more.
 */
constexpr int EARLY_MS = 30000; /* by then, every member that is up has reported */

/* Returns whether no leader can make cluster time jump. Older versions do, which ends holds
 * early. */
static bool all_are_steady(const struct replica *r)
{
    uint32_t node = 0;

    return store_has(r->store, FEATURE_STEADY_TIME) ||
           store_lowest_level(r->store, &node) >= feature_level(FEATURE_STEADY_TIME);
}

/* Returns whether this node of a pair counts as serving, although there is no leader and no
 * transfer. A partner that is back within seconds restores the majority before a leader is elected.
 * A leadership transfer takes only milliseconds, for which clients can wait. */
static bool is_pair_without_leader(const struct replica *r)
{
    return status_count_voters(&r->status) == 2 && replica_leader(r) == 0 && replica_may_serve(r) &&
           !succession_is_transferring(r);
}

/* Returns whether a commit is likely to stall: half of the voters or more are silent, disconnected,
 * stopping or have a hung disk, or a pair has no leader. */
static bool is_losing_quorum(const struct replica *r)
{
    const struct status_table *t = &r->status;
    const struct instant now = replica_now(r);
    unsigned n = 0;

    for (unsigned i = 0; i < t->n; i++) {
        const struct member *m = &t->members[i];

        n += m->role == MEMBER_VOTER && status_is_fresh(t, i, now) && !m->is_stopping &&
             !m->is_disconnected && !m->disk_hangs;
    }
    return n * 2 <= status_count_voters(t) || is_pair_without_leader(r);
}

/* Returns whether this node is ready to make loans. It needs a committed command of its own since
 * its start. For a lasting run, the wait for the partner does instead; but such a run makes no
 * loans while its data may be old, or while its disk hangs and its partner can serve. */
static bool may_lend(const struct replica *r)
{
    return r->vouching.is_lasting ? (r->clock.has_own || lasting_has_asked(r)) &&
                                        !replica_awaits_operator(r) && disk_watch_lets_serve(r)
                                  : r->clock.has_own;
}

/* Fills in the fields of @ret_view that are about this node. */
static void describe_self(const struct replica *r, struct serving_view *ret_view)
{
    const bool is_server = all_are_steady(r) && replica_is_voter(r) && !membership_is_leaving(r) &&
                           !guard_is_installing(r->guard) && !rivals_is_outranked(r);

    ret_view->self = r->config.node;
    ret_view->has_majority = r->membership.is_formed && replica_may_serve(r);
    ret_view->knows_holds = r->clock.has_own && is_server;
    ret_view->is_signed_on = is_server && vouching_is_signed_on(r) && may_lend(r);
    ret_view->is_lasting = ret_view->is_signed_on && r->vouching.is_lasting;
    ret_view->has_started_alone =
        ret_view->is_lasting && !r->clock.has_own && !ret_view->has_majority;
    ret_view->has_kept_loans = !r->is_rolled_back;
    ret_view->lasting_run = r->vouching.is_lasting ? r->vouching.id : 0;
    ret_view->proven_index = r->proven.index;
    ret_view->old_terms_end = r->old_terms_end;
    ret_view->is_losing_quorum = (ret_view->is_signed_on && is_losing_quorum(r)) ||
                                 (ret_view->knows_holds && slow_log_is_on(r));
    ret_view->has_share = claim_has_share(r);
    ret_view->is_early =
        instant_before(replica_now(r), instant_add_ms(r->upkeep.starting_until, EARLY_MS));
    ret_view->claims_since = replica_claims_since(r);
    ret_view->room = r->upkeep.room.size;
    ret_view->away = store_run(r->store, r->config.node).away;
    ret_view->since = r->clock.since;
    ret_view->latest = r->clock.has_own || !ret_view->is_lasting
                           ? clock_latest(&r->clock, replica_now(r))
                           : replica_cluster_time(r);
}

void replica_set_saved_host(struct replica *r, uint32_t node, const char *name)
{
    status_set_saved_host(&r->status, node, name);
}

void replica_serving(const struct replica *r, struct bytes network, struct serving_view *ret_view)
{
    describe_self(r, ret_view);
    status_serving(&r->status, network, replica_now(r), ret_view);
}

void replica_serving6(const struct replica *r, struct bytes network, struct serving_view *ret_view)
{
    describe_self(r, ret_view);
    status_serving6(&r->status, network, replica_now(r), ret_view);
}
