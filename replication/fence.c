#include "replication/fence.h"

#include <string.h>

#include "base/array.h"
#include "storage/state/served.h"
#include "storage/store.h"

bool node_set_has(const struct node_set *s, uint32_t node)
{
    for (unsigned i = 0; i < s->n; i++) {
        if (s->at[i] == node) {
            return true;
        }
    }
    return false;
}

/* Returns the record of the recovery by which the cluster of @f has replaced @cluster_id, or
 * nullptr. */
static const struct peer_replaced *find_replaced(const struct fence *f, uint64_t cluster_id)
{
    for (unsigned i = 0; i < f->n_replaced && cluster_id != 0; i++) {
        if (f->replaced[i].cluster_id == cluster_id) {
            return &f->replaced[i];
        }
    }
    return nullptr;
}

/* Returns the nodes that were removed from the cluster of @s; the last ones, if not all fit. */
static struct node_set removed_from(const struct store *s)
{
    struct node_set removed = {};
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

struct fence fence_of(const struct store *s, enum fence_state state)
{
    const struct lineage *l = store_lineage(s);
    struct fence f = {
        .cluster_id = store_cluster_id(s),
        .state = state,
        .lacks_settings = network_map_version(store_map(s)) == 0,
        .logged_ms = store_served_ms(s),
        .served_ms = store_served_ms(s),
        .used_at = store_used_at(s),
        .n_choices = lineage_count_choices(s),
        .removed = removed_from(s),
        .lineage = l,
    };

    /* The row of a restore replaces nothing, and a node that stands back fences nobody. */
    for (unsigned i = 0; i < l->n_recoveries && state != FENCE_STANDS_BACK; i++) {
        const struct lineage_recovery *r = &l->recoveries[i];

        if (r->number != 0) {
            f.replaced[f.n_replaced++] = (struct peer_replaced){
                .cluster_id = r->replaced_id,
                .survivor = r->survivor,
                .served_ms = (uint64_t)(r->since.ms - r->idle_ms),
                .parted_ms = (uint64_t)r->since.ms,
            };
        }
    }
    return f;
}

/* ---- The messages */

void fence_fill_hello(const struct fence *f, struct peer_hello *hello)
{
    hello->n_replaced = f->n_replaced;
    hello->replaced = f->replaced;
    hello->state = f->state;
    hello->logged_ms = (uint64_t)f->logged_ms;
    hello->served_ms = (uint64_t)f->served_ms;
    hello->used_ms = (uint64_t)f->used_at.ms;
    hello->n_choices = f->n_choices;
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
        .logged_ms = (int64_t)hello->logged_ms,
        .served_ms = (int64_t)hello->served_ms,
        .used_at = { (int64_t)hello->used_ms },
        .n_choices = hello->n_choices,
        .removed.n = hello->n_removed,
        .dismissed.n = hello->n_dismissed,
    };

    for (unsigned i = 0; i < hello->n_replaced; i++) {
        f.replaced[i] = hello->replaced[i];
    }
    memcpy(f.removed.at, hello->removed, sizeof hello->removed);
    memcpy(f.dismissed.at, hello->dismissed, sizeof hello->dismissed);
    return f;
}

/* ---- The comparison */

/* Returns for how long @old has served since the survivor of @successor left it. That is 0 if it
 * has committed nothing since, or is not replaced by @successor. */
static int64_t served_apart_ms(const struct fence *old, const struct fence *successor)
{
    const struct peer_replaced *entry = find_replaced(successor, old->cluster_id);

    return entry != nullptr && old->logged_ms > (int64_t)entry->served_ms
               ? old->served_ms - (int64_t)entry->served_ms
               : 0;
}

/* Returns whether an operator has gone on with @old, and removed the survivor of @successor. */
static bool has_removed(const struct fence *old, const struct fence *successor)
{
    const struct peer_replaced *entry = find_replaced(successor, old->cluster_id);

    return entry != nullptr && node_set_has(&old->removed, entry->survivor);
}

/* Returns the served time that counts for @f against @rival. The first minutes of a replaced
 * cluster count twice, so that a reboot does not put it behind a mistaken recovery. */
static int64_t credit_ms(const struct fence *f, const struct fence *rival)
{
    const int64_t apart_ms = served_apart_ms(f, rival);

    return f->served_ms + (apart_ms < FENCE_REBOOT_MS ? apart_ms : FENCE_REBOOT_MS);
}

/* Returns the cluster time of the last entry that the rivals @a and @b both have. */
static int64_t parting_ms(const struct fence *a, const struct fence *b)
{
    const struct peer_replaced *of_a = find_replaced(a, b->cluster_id);
    const struct peer_replaced *of_b = find_replaced(b, a->cluster_id);
    uint64_t ms = 0;

    if (of_a != nullptr || of_b != nullptr) {
        return (int64_t)(of_a != nullptr ? of_a : of_b)->parted_ms;
    }
    FOREACH(own, a->replaced, a->n_replaced) { /* the last that both have replaced counts */
        const struct peer_replaced *other = find_replaced(b, own->cluster_id);

        if (other != nullptr) {
            ms = own->parted_ms < other->parted_ms ? own->parted_ms : other->parted_ms;
        }
    }
    return (int64_t)ms;
}

/* Returns whether @f has stored a lease or a change since the parting, and @rival is known to have
 * stored none. */
static bool is_only_one_used(const struct fence *f, const struct fence *rival)
{
    const int64_t parted_ms = parting_ms(f, rival);

    return f->used_at.ms > parted_ms && rival->used_at.ms != 0 && rival->used_at.ms <= parted_ms;
}

/* Returns whether the cluster of @a goes on serving, rather than its rival @b. An operator's
 * decisions count first, then whether only one was used, then the served time, and then the higher
 * cluster id. */
static bool prevails(const struct fence *a, const struct fence *b)
{
    if (a->n_choices != b->n_choices) {
        return a->n_choices > b->n_choices;
    }
    if (has_removed(a, b) || has_removed(b, a)) {
        return has_removed(a, b);
    }
    if (is_only_one_used(a, b) || is_only_one_used(b, a)) {
        return is_only_one_used(a, b);
    }

    const int64_t lead_ms = credit_ms(a, b) - credit_ms(b, a);

    return lead_ms != 0 ? lead_ms > 0 : a->cluster_id > b->cluster_id;
}

/* ---- The verdict */

/* Returns whether @successor has replaced the cluster of @old, and no operator has decided against
 * that. */
static bool is_replaced(const struct fence *old, const struct fence *successor)
{
    return find_replaced(successor, old->cluster_id) != nullptr && !has_removed(old, successor);
}

/* Returns whether the node @old must give up its files to @successor. */
static bool is_fenced(const struct fence *old, const struct fence *successor)
{
    const int64_t apart_ms = served_apart_ms(old, successor);

    if (!is_replaced(old, successor) ||
        (is_only_one_used(old, successor) && prevails(old, successor))) {
        return false;
    }
    if (old->state == FENCE_SERVING) {
        return apart_ms == 0; /* it was paused, and has yet to miss its majority */
    }
    /* A cluster that has served for long gets the time to come back from a reboot. */
    return old->state == FENCE_ALONE || apart_ms < FENCE_REBOOT_MS || !prevails(old, successor);
}

/* Returns what @f must do, if neither it nor @rival is fenced. */
static enum fence_order order_beside(const struct fence *f, const struct fence *rival)
{
    if (prevails(f, rival)) {
        return FENCE_GO_ON;
    }
    return is_replaced(rival, f) && rival->state != FENCE_SERVING ? FENCE_UNDECIDED
                                                                  : FENCE_STAND_BACK;
}

static bool have_common_past(const struct fence *a, const struct fence *b)
{
    bool has_common =
        find_replaced(a, b->cluster_id) != nullptr || find_replaced(b, a->cluster_id) != nullptr;

    for (unsigned i = 0; i < b->n_replaced; i++) {
        has_common |= find_replaced(a, b->replaced[i].cluster_id) != nullptr;
    }
    return has_common;
}

/* Returns whether the sender of @h has a data directory of a cluster that ours has replaced, or its
 * successor after a lost log. A node that has lost its log does not know its cluster id. */
static bool has_former_dir(const struct fence *self, const struct peer_hello *h)
{
    const struct former_node *f = self->n_replaced == 0 || self->lineage == nullptr
                                      ? nullptr
                                      : lineage_node(self->lineage, h->node);

    return h->cluster_id == 0 && f != nullptr && f->incarnation != 0 &&
           (f->incarnation == h->incarnation || peer_hello_replaces(h, f->incarnation));
}

/* Returns the order for @f if it stands back already, and otherwise FENCE_GO_ON. A node that stands
 * back connects to nobody, and makes no other stand back. */
static enum fence_order keep_standing(const struct fence *f, const struct fence *other)
{
    if (f->state != FENCE_STANDS_BACK) {
        return FENCE_GO_ON;
    }
    return node_set_has(&other->dismissed, f->node) ? FENCE_DISMISSED : FENCE_STAND_BACK;
}

struct fence_verdict fence_judge(const struct fence *self, const struct peer_hello *hello)
{
    const struct fence peer = read_hello(hello);
    const struct fence_verdict standing = { keep_standing(self, &peer),
                                            keep_standing(&peer, self) };

    if (fence_separates(standing)) {
        return standing;
    }
    if (has_former_dir(self, hello) || is_fenced(&peer, self)) {
        return (struct fence_verdict){ FENCE_GO_ON, FENCE_REPLACED };
    }
    if (self->cluster_id == 0 || peer.cluster_id == 0 || self->cluster_id == peer.cluster_id ||
        !have_common_past(self, &peer)) {
        return (struct fence_verdict){ FENCE_GO_ON, FENCE_GO_ON };
    }
    if (is_fenced(self, &peer)) {
        return (struct fence_verdict){ FENCE_REPLACED, FENCE_GO_ON };
    }
    return (struct fence_verdict){ order_beside(self, &peer), order_beside(&peer, self) };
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
