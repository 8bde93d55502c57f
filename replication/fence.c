#include "replication/fence.h"

#include "storage/store.h"

static bool contains(const struct peer_replaced *list, unsigned n, uint64_t cluster_id)
{
    for (unsigned i = 0; i < n; i++) {
        if (list[i].cluster_id == cluster_id) {
            return cluster_id != 0;
        }
    }
    return false;
}

struct fence fence_of(const struct store *s, uint64_t left)
{
    const struct lineage *l = store_lineage(s);
    struct fence f = { .cluster_id = store_cluster_id(s), .lineage = l };

    for (unsigned i = 0; i < l->n_recoveries; i++) {
        f.replaced[f.n_replaced++].cluster_id = l->recoveries[i].replaced_id;
        f.recovered_at = l->recoveries[i].window_until;
    }
    if (left != 0 && f.n_replaced < RECOVERIES_MAX && !contains(f.replaced, f.n_replaced, left)) {
        f.replaced[f.n_replaced++].cluster_id = left;
    }
    return f;
}

void fence_fill_hello(const struct fence *f, struct peer_hello *hello)
{
    hello->n_replaced = f->n_replaced;
    hello->replaced = f->replaced;
    hello->recovered_at = f->recovered_at;
}

/* A node that has lost its database does not know its cluster id until it has quorum. */
static bool has_former_dir(const struct fence *self, const struct peer_hello *h)
{
    const struct former_node *f =
        self->lineage == NULL ? NULL : lineage_node(self->lineage, h->node);

    return f != NULL && f->incarnation != 0 &&
           (f->incarnation == h->incarnation || peer_hello_replaces(h, f->incarnation));
}

static bool are_rivals(const struct fence *self, const struct peer_hello *h)
{
    bool has_common = false;

    for (unsigned i = 0; i < h->n_replaced; i++) {
        has_common |= contains(self->replaced, self->n_replaced, h->replaced[i].cluster_id);
    }
    return has_common && self->recovered_at.ms != 0 && h->recovered_at.ms != 0;
}

enum fence_verdict fence_judge(const struct fence *self, const struct peer_hello *hello)
{
    if (hello->cluster_id == 0) {
        if (contains(hello->replaced, hello->n_replaced, self->cluster_id)) {
            return FENCE_SELF;
        }
        return has_former_dir(self, hello) ? FENCE_PEER : FENCE_NEITHER;
    }
    if (hello->cluster_id == self->cluster_id) {
        return FENCE_NEITHER;
    }
    if (contains(self->replaced, self->n_replaced, hello->cluster_id)) {
        return FENCE_PEER;
    }
    if (contains(hello->replaced, hello->n_replaced, self->cluster_id)) {
        return FENCE_SELF;
    }
    if (!are_rivals(self, hello)) {
        return FENCE_NEITHER;
    }
    if (instant_equal(self->recovered_at, hello->recovered_at)) {
        return self->cluster_id < hello->cluster_id ? FENCE_SELF : FENCE_PEER;
    }
    return instant_before(self->recovered_at, hello->recovered_at) ? FENCE_SELF : FENCE_PEER;
}
