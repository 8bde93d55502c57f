#include "replication/replica_state.h"
#include "storage/state/lineage.h"

/*
 * Tracks this node's contact with a majority, for the two sides of `leasehold recover`.
 *
 * A recovery is refused until the survivor has been alone for a while. The old nodes may return
 * together, and are then a majority of the replaced cluster. So a node that starts, or was alone
 * for long enough for a recovery, does not serve as soon as it reaches a majority. It first gives
 * each missing member ASK_MS to be reached; a survivor would fence it in that time (fence.h). It
 * need not wait if all members have reported, or if one of them already serves.
 */
enum { ASK_MS = 2000 }; /* a lost SYN or ARP request is repeated after a second */

void contact_init(struct replica *r)
{
    r->contact = (struct contact){
        .is_asking = r->config.asks_members,
        .alone_since = INSTANT_NEVER,
        .asks_until = INSTANT_NEVER,
    };
}

/* Returns whether a member of a replaced cluster is still out. It may have been recovered too. */
static bool has_absent_former(const struct replica *r)
{
    const struct lineage *l = store_lineage(r->store);

    for (unsigned i = 0; i < l->n_nodes; i++) {
        if (lineage_is_absent(r->store, &l->nodes[i])) {
            return true;
        }
    }
    return false;
}

static bool has_answer(const struct replica *r, struct instant now)
{
    bool are_all_fresh = true;

    for (unsigned i = 0; i < r->status.n; i++) {
        const struct member *m = &r->status.members[i];

        if (i == r->status.self || m->role == MEMBER_ABSENT) {
            continue;
        }
        if (!status_is_fresh(&r->status, i, now)) {
            are_all_fresh = false;
        } else if (m->has_majority) {
            return true;
        }
    }
    return are_all_fresh && !has_absent_former(r);
}

void contact_update(struct replica *r, struct instant now)
{
    struct contact *c = &r->contact;

    if (!status_has_majority(&r->status, now)) {
        c->alone_since = instant_is_never(c->alone_since) ? now : c->alone_since;
        c->asks_until = INSTANT_NEVER;
        c->is_asking |= r->config.asks_members && replica_alone_ms(r) >= REPLICA_ALONE_MS;
        return;
    }
    c->alone_since = INSTANT_NEVER;
    if (!c->is_asking) {
        return;
    }
    c->asks_until = instant_is_never(c->asks_until) ? instant_add_ms(now, ASK_MS) : c->asks_until;
    if (has_answer(r, now) || !instant_before(now, c->asks_until)) {
        c->is_asking = false;
        r->upkeep.status_due = now;
    }
}

int64_t replica_alone_ms(const struct replica *r)
{
    return instant_is_never(r->contact.alone_since) ? -1
                                                    : replica_now(r).ms - r->contact.alone_since.ms;
}

bool replica_is_fenced(const struct replica *r)
{
    return r->config.is_fenced && !replica_has_log(r);
}
