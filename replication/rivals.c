#include "replication/rivals.h"

#include "base/array.h"
#include "replication/replica_state.h"

/* a rival counts as present so long; it is dialled again every second */
constexpr int HEARD_MS = 5000;
/* How long an operator's decision against a node applies: for it to hear that, restart, and connect
 * with an empty directory. */
constexpr int DISMISSED_MS = 30000;
/* How long a rival must prevail before this node stands back. A node that was paused believes in
 * its majority for the peer timeout and REPLICA_ALONE_MS. */
constexpr int CONFIRM_MS = REPLICA_ALONE_MS + 3000;

struct rival replica_stands_back_for(const struct replica *r)
{
    return r->config.rival;
}

bool replica_stands_back(const struct replica *r)
{
    return r->config.rival.node != 0;
}

static bool is_heard(const struct replica *r, const struct known_rival *k)
{
    return k->rival.node != 0 && instant_before(replica_now(r), k->heard_until);
}

static bool is_dismissed(const struct replica *r, const struct known_rival *k)
{
    return k->rival.node != 0 && instant_before(replica_now(r), k->dismissed_until);
}

/* Returns the index of @node in r->rivals, or -1. */
static int index_of(const struct replica *r, uint32_t node)
{
    for (int i = 0; i < MEMBERS_MAX; i++) {
        if (r->rivals[i].rival.node == node) {
            return i;
        }
    }
    return -1;
}

struct fence replica_fence(const struct replica *r)
{
    struct fence f =
        fence_of(r->store, replica_stands_back(r) ? FENCE_STANDS_BACK : contact_state(r));

    f.node = r->config.node;
    f.served_ms = contact_served_ms(r);
    FOREACH(k, r->rivals, MEMBERS_MAX) {
        if (is_dismissed(r, k)) {
            f.dismissed.at[f.dismissed.n++] = k->rival.node;
        }
    }
    return f;
}

enum fence_order replica_met(struct replica *r, struct rival peer, struct fence_verdict verdict)
{
    const struct instant now = replica_now(r);
    int i = index_of(r, peer.node);

    for (int k = 0; k < MEMBERS_MAX && i < 0; k++) {
        i = is_heard(r, &r->rivals[k]) || is_dismissed(r, &r->rivals[k]) ? -1 : k;
    }
    if (i < 0) {
        return verdict.self;
    }

    struct known_rival *k = &r->rivals[i];

    if (!k->outranks || !is_heard(r, k)) {
        k->outranks_since = now;
    }
    k->rival = peer;
    k->stands_back = verdict.peer == FENCE_STAND_BACK;
    k->outranks = verdict.self == FENCE_STAND_BACK;
    k->heard_until = instant_add_ms(now, HEARD_MS);
    return k->outranks && now.ms - k->outranks_since.ms < CONFIRM_MS ? FENCE_UNDECIDED
                                                                     : verdict.self;
}

bool rivals_is_outranked(const struct replica *r)
{
    FOREACH(k, r->rivals, MEMBERS_MAX) {
        if (k->outranks && is_heard(r, k)) {
            return true;
        }
    }
    return false;
}

unsigned replica_rivals(const struct replica *r, struct rival rivals[MEMBERS_MAX])
{
    unsigned n = 0;

    FOREACH(k, r->rivals, MEMBERS_MAX) {
        if (is_heard(r, k) && k->stands_back) {
            rivals[n++] = k->rival;
        }
    }
    return n;
}

struct instant replica_claims_since(const struct replica *r)
{
    const struct lineage_recovery *last = lineage_last(store_lineage(r->store));

    if (last == nullptr) {
        return (struct instant){};
    }

    bool has_claims = lineage_has_former_out(r->store);

    /* The leases go on while the node that has reported them is down. */
    FOREACH(m, r->status.members, r->status.n) {
        has_claims |= m->collisions.n_clients > 0 &&
                      replica_now(r).ms - m->received_at.ms <= m->collisions.left_s * INT64_C(1000);
    }
    return has_claims ? last->since : (struct instant){};
}

bool replica_knows_standing_back(const struct replica *r, uint32_t node)
{
    const int i = index_of(r, node);

    return i >= 0 && is_heard(r, &r->rivals[i]) && r->rivals[i].stands_back;
}

bool replica_dismiss(struct replica *r, uint32_t node)
{
    if (!replica_knows_standing_back(r, node)) {
        return false;
    }
    r->rivals[index_of(r, node)].dismissed_until = instant_add_ms(replica_now(r), DISMISSED_MS);
    return true;
}

bool rivals_is_dismissed(const struct replica *r, uint32_t node)
{
    const int i = index_of(r, node);

    return i >= 0 && is_dismissed(r, &r->rivals[i]);
}
