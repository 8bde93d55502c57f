#include "replication/fence.h"

#include <stdlib.h>
#include <string.h>

#include "storage/store.h"

enum { SAME_TIME_MS = 2000 }; /* the two sides judge at different moments */

bool node_set_has(const struct node_set *s, uint32_t node)
{
    for (unsigned i = 0; i < s->n; i++) {
        if (s->at[i] == node) {
            return true;
        }
    }
    return false;
}

bool node_set_equal(const struct node_set *a, const struct node_set *b)
{
    return a->n == b->n && memcmp(a->at, b->at, a->n * sizeof *a->at) == 0;
}

/* Returns the entry by which @f has replaced @cluster_id, or NULL. */
static const struct peer_replaced *find_replaced(const struct fence *f, uint64_t cluster_id)
{
    for (unsigned i = 0; i < f->n_replaced && cluster_id != 0; i++) {
        if (f->replaced[i].cluster_id == cluster_id) {
            return &f->replaced[i];
        }
    }
    return NULL;
}

static void add_replaced(struct fence *f, const struct rival *rival, struct peer_replaced entry)
{
    if (entry.cluster_id != 0 && entry.cluster_id != f->cluster_id &&
        entry.cluster_id != rival->cluster_id && f->n_replaced < RECOVERIES_MAX &&
        find_replaced(f, entry.cluster_id) == NULL) {
        f->replaced[f->n_replaced++] = entry;
    }
}

static struct node_set removed_from(const struct store *s)
{
    struct node_set removed = { .n = 0 };
    struct store_member m;
    unsigned n = 0;

    for (unsigned cursor = 0; store_next_member(s, &cursor, &m);) {
        if (m.role == STORE_REMOVED) {
            removed.at[n++ % MEMBERS_MAX] = m.node;
        }
    }
    removed.n = n < MEMBERS_MAX ? n : MEMBERS_MAX;
    return removed;
}

struct fence fence_of(const struct store *s, const struct fence_memory *memory)
{
    const struct lineage *l = store_lineage(s);
    struct fence f = { .cluster_id = store_cluster_id(s), .lineage = l };

    for (const struct lineage_recovery *r = l->recoveries; r < l->recoveries + l->n_recoveries;
         r++) {
        add_replaced(&f, &memory->rival, (struct peer_replaced){ r->replaced_id, r->survivor });
    }
    add_replaced(&f, &memory->rival, (struct peer_replaced){ .cluster_id = memory->left });
    f.unheard = memory->unheard;
    f.removed = removed_from(s);
    return f;
}

/* ---- The messages */

void fence_fill_hello(const struct fence *f, struct peer_hello *hello)
{
    hello->n_replaced = f->n_replaced;
    hello->replaced = f->replaced;
    hello->state = f->state;
    hello->cluster_time = f->cluster_time;
    hello->n_voters = f->n_voters;
    hello->n_unheard = f->unheard.n;
    memcpy(hello->unheard, f->unheard.at, sizeof hello->unheard);
    hello->n_removed = f->removed.n;
    memcpy(hello->removed, f->removed.at, sizeof hello->removed);
    hello->n_dismissed = f->dismissed.n;
    memcpy(hello->dismissed, f->dismissed.at, sizeof hello->dismissed);
}

static struct fence read_hello(const struct peer_hello *hello)
{
    struct fence f = {
        .node = hello->node,
        .cluster_id = hello->cluster_id,
        .n_replaced = hello->n_replaced,
        .state = hello->state,
        .cluster_time = hello->cluster_time,
        .n_voters = hello->n_voters,
        .unheard.n = hello->n_unheard,
        .removed.n = hello->n_removed,
        .dismissed.n = hello->n_dismissed,
    };

    for (unsigned i = 0; i < hello->n_replaced; i++) {
        f.replaced[i] = hello->replaced[i];
    }
    memcpy(f.unheard.at, hello->unheard, sizeof hello->unheard);
    memcpy(f.removed.at, hello->removed, sizeof hello->removed);
    memcpy(f.dismissed.at, hello->dismissed, sizeof hello->dismissed);
    return f;
}

/* ---- A cluster and its successor */

static bool is_serving(const struct fence *f)
{
    return f->state == FENCE_SERVING || f->state == FENCE_ESTABLISHED;
}

/* Returns whether @old began to serve while @survivor (0: not known) was silent. */
static bool began_without(const struct fence *old, uint32_t survivor)
{
    return survivor == 0 ? old->unheard.n > 0 : node_set_has(&old->unheard, survivor);
}

/* Returns whether @old may have served after the recovery from @survivor, which may have been
 * abandoned. A node that stands back waits for an operator in any case. */
static bool objects(const struct fence *old, uint32_t survivor)
{
    return began_without(old, survivor) || is_serving(old) || old->state == FENCE_STANDS_BACK;
}

/* Returns whether @successor has replaced @old, which has served without a break since before. */
static bool has_never_stopped(const struct fence *old, const struct fence *successor)
{
    const struct peer_replaced *entry = find_replaced(successor, old->cluster_id);

    return entry != NULL && is_serving(old) && !began_without(old, entry->survivor);
}

/* A node that has lost its database does not know its cluster id until it has quorum. */
static bool has_former_dir(const struct fence *self, const struct peer_hello *h)
{
    const struct former_node *f =
        self->lineage == NULL ? NULL : lineage_node(self->lineage, h->node);

    return h->cluster_id == 0 && f != NULL && f->incarnation != 0 &&
           (f->incarnation == h->incarnation || peer_hello_replaces(h, f->incarnation));
}

/* Returns whether an operator has gone on with @old, and removed the survivor of @entry (or NULL)
 * from it. If that is not known, it is the node that passes the fence on. */
static bool has_removed(
    const struct fence *old, const struct fence *successor, const struct peer_replaced *entry)
{
    return entry != NULL &&
           node_set_has(&old->removed, entry->survivor != 0 ? entry->survivor : successor->node);
}

/* Returns whether @old must give way to @successor, which has replaced it by @entry (or NULL). */
static bool gives_way(
    const struct fence *old, const struct fence *successor, const struct peer_replaced *entry)
{
    return entry != NULL && !objects(old, entry->survivor) && !has_removed(old, successor, entry);
}

/* ---- Rivals */

static bool have_common_past(const struct fence *a, const struct fence *b)
{
    bool has_common = false;

    for (unsigned i = 0; i < b->n_replaced; i++) {
        has_common |= find_replaced(a, b->replaced[i].cluster_id) != NULL;
    }
    return has_common;
}

/* Returns how far the data of @f has come. A successor has a head start on the cluster that it has
 * replaced, so that the minutes by which the hosts boot earlier or later do not decide. */
static int64_t progress_ms(const struct fence *f, const struct fence *rival)
{
    return f->cluster_time.ms +
           (find_replaced(f, rival->cluster_id) != NULL ? FENCE_ESTABLISHED_MS : 0);
}

/*
 * Returns whether @a may go on beside its rival @b. @counts_voters is false if one is the old
 * cluster, and no operator has chosen it by removing the survivor.
 */
static bool prevails(const struct fence *a, const struct fence *b, bool counts_voters)
{
    if (has_never_stopped(a, b) != has_never_stopped(b, a)) {
        return has_never_stopped(a, b);
    }
    if ((a->state == FENCE_ESTABLISHED) != (b->state == FENCE_ESTABLISHED)) {
        return a->state == FENCE_ESTABLISHED;
    }
    if (counts_voters && a->n_voters != b->n_voters) {
        return a->n_voters > b->n_voters;
    }

    const int64_t lead_ms = progress_ms(a, b) - progress_ms(b, a);

    return llabs(lead_ms) > SAME_TIME_MS ? lead_ms > 0 : a->cluster_id > b->cluster_id;
}

static struct fence_verdict judge_rivals(
    const struct fence *self, const struct fence *peer, bool counts_voters)
{
    return (struct fence_verdict){
        .self = prevails(self, peer, counts_voters) ? FENCE_GO_ON : FENCE_STAND_BACK,
        .peer = prevails(peer, self, counts_voters) ? FENCE_GO_ON : FENCE_STAND_BACK,
    };
}

/* A node that stands back connects to nobody, and makes no other stand back. */
static enum fence_order keep_standing(const struct fence *f, const struct fence *other)
{
    if (f->state != FENCE_STANDS_BACK) {
        return FENCE_GO_ON;
    }
    return node_set_has(&other->dismissed, f->node) ? FENCE_DISMISSED : FENCE_STAND_BACK;
}

/* ---- The verdict */

struct fence_verdict fence_judge(const struct fence *self, const struct peer_hello *hello)
{
    static const struct peer_replaced by_directory = { .survivor = 0 };
    const struct fence peer = read_hello(hello);
    const struct peer_replaced *of_self = find_replaced(&peer, self->cluster_id);
    const struct peer_replaced *of_peer =
        has_former_dir(self, hello) ? &by_directory : find_replaced(self, peer.cluster_id);
    const struct fence_verdict standing = { keep_standing(self, &peer),
                                            keep_standing(&peer, self) };

    if (of_self == NULL && gives_way(&peer, self, of_peer)) {
        return (struct fence_verdict){ standing.self, FENCE_REPLACED };
    }
    if (of_peer == NULL && gives_way(self, &peer, of_self)) {
        return (struct fence_verdict){ FENCE_REPLACED, standing.peer };
    }
    if (fence_separates(standing) || self->cluster_id == 0 || peer.cluster_id == 0 ||
        self->cluster_id == peer.cluster_id) {
        return standing;
    }
    if (of_self != NULL || of_peer != NULL) {
        return judge_rivals(
            self, &peer, has_removed(self, &peer, of_self) || has_removed(&peer, self, of_peer));
    }
    return have_common_past(self, &peer) ? judge_rivals(self, &peer, true) : standing;
}

void fence_fill_refusal(const struct fence *self, struct fence_verdict v, struct peer_refusal *r)
{
    r->order = v.peer;
    r->own_order = v.self;
    r->cluster_id = self->cluster_id;
}

struct fence_verdict fence_read_refusal(const struct peer_refusal *r)
{
    return (struct fence_verdict){ r->order, r->own_order };
}
