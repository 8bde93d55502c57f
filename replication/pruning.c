#include "replication/replica_state.h"
#include "storage/store_space.h"

/*
 * The leader removes the oldest events and lease history, by commands in the log.
 *
 * It does so as the settings require, and earlier if the database is larger than a member has room
 * for. Every member stores the same rows, so the smallest disk decides. A silent member does not
 * count: when it returns, it refuses a snapshot that is too large until the leader has pruned.
 */
enum { PRUNE_AGAIN_MS = 1000 };

static void prune_done(struct proposal *p, const struct result *result)
{
    struct replica *r = p->data;

    r->upkeep.pruned_index = replica_log_end(r);
    if (result->outcome == OUTCOME_DONE && r->upkeep.may_prune_more) {
        r->upkeep.prune_not_before = replica_now(r);
    }
}

void pruning_init(struct replica *r)
{
    r->upkeep.prune = (struct proposal){ .done = prune_done, .data = r };
    r->upkeep.prune_not_before = (struct instant){ INT64_MIN };
}

struct replica_database replica_database(const struct replica *r)
{
    return r->ops.database == NULL ? (struct replica_database){ .limit = 0 }
                                   : r->ops.database(r->ops.data);
}

uint64_t replica_room(const struct replica *r, uint32_t *ret_node)
{
    *ret_node = r->upkeep.room.node;
    return r->upkeep.room.size;
}

bool pruning_lets_end(const struct replica *r)
{
    return replica_has_space(r) || replica_database(r).limit != 0;
}

/* A member's database can be larger than the leader's, which may have fuller pages after a restore,
 * or less lease history after a full disk. Its report counts once it has applied all pruning. */
static uint64_t used_by(const struct replica *r, const struct member *m)
{
    const uint64_t own = replica_database(r).used_bytes;

    return m->applied_index >= r->upkeep.pruned_index && m->database_used > own ? m->database_used
                                                                                : own;
}

static struct store_shortage find_shortage(const struct replica *r)
{
    const struct status_table *t = &r->status;
    struct store_shortage s = { .excess_bytes = 0 };
    unsigned n_voters_with_room = 0;

    for (unsigned i = 0; i < t->n; i++) {
        const uint64_t limit = t->members[i].database_limit;
        const uint64_t used = used_by(r, &t->members[i]);

        if (!status_is_fresh(t, i, replica_now(r))) {
            continue;
        }
        if (limit == 0 || limit >= used) {
            n_voters_with_room += t->members[i].role == MEMBER_VOTER;
        } else if (used - limit > s.excess_bytes) {
            s.used_bytes = used;
            s.excess_bytes = used - limit;
        }
    }
    s.threatens_quorum = 2 * n_voters_with_room <= status_count_voters(t);
    return s;
}

/* Returns whether more may be left to prune. A search for single rows ranks thousands of them,
 * however few it finds, so it is repeated at once only then. */
static bool may_leave_more(const struct prune_command *p)
{
    return p->events_through > 0 || p->history_through > 0 || p->changes_through > 0 ||
           p->versions_through > 0 || p->n_events == PRUNE_SINGLE_MAX ||
           p->n_history == PRUNE_SINGLE_MAX;
}

static bool is_empty(const struct prune_command *p)
{
    return !may_leave_more(p) && p->n_events + p->n_history == 0;
}

void pruning_tick(struct replica *r)
{
    struct command c = { .kind = COMMAND_PRUNE };

    if (!replica_is_ready_leader(r) || proposal_is_pending(&r->upkeep.prune)) {
        return;
    }

    const struct store_shortage shortage = find_shortage(r);
    int rv =
        shortage.excess_bytes == 0 ? 0 : store_prunable_for_space(r->store, &shortage, &c.prune);

    if (rv == 0 && is_empty(&c.prune) &&
        !instant_before(replica_now(r), r->upkeep.prune_not_before)) {
        r->upkeep.prune_not_before = instant_add_ms(replica_now(r), PRUNE_AGAIN_MS);
        rv = store_prunable(r->store, upkeep_stamp(r), &c.prune);
    }
    if (rv != 0) {
        replica_fatal(r, "the database cannot be read");
    }
    r->upkeep.may_prune_more = may_leave_more(&c.prune);
    if (!is_empty(&c.prune)) {
        (void)proposer_add(r, &r->upkeep.prune, &c, UPKEEP_TIMEOUT_MS);
    }
}
