#include "replication/fence.h"
#include "sim/breaks.h"
#include "sim/node_parts.h"

/* Emulates the part of the peer handshake that fences the nodes of a replaced cluster. */

enum { RESTART_MS = 100 };

static void start(struct world *w, unsigned number, unsigned life)
{
    if (node_life(w->nodes[number]) == life) {
        node_start(w->nodes[number]);
    }
}

/* Does what the host does: moves the node's files aside, and restarts it. */
static void fence(struct world *w, unsigned number, unsigned life)
{
    struct node *n = w->nodes[number];

    if (node_life(n) != life) {
        return;
    }
    if (!w->is_replaced[number]) {
        world_fail(w, "node %u is fenced, although its cluster is the current one", number);
    }
    world_trace(w, "node %u is fenced", number);

    const uint64_t cluster_id = store_cluster_id(n->store);

    node_kill(n);
    if (!is_broken(BREAK_FENCE_FORGOTTEN)) {
        node_lose_disk(n);
        n->dir.left = cluster_id;
        n->dir.reached = (struct reached_all){ 0 };
        n->joins = true;
        w->is_replaced[number] = false;
        disk_deinit(&n->dir.lost);
        disk_init(&n->dir.lost);
    }
    world_after(w, RESTART_MS, start, number, (unsigned)node_life(n));
}

static void fence_soon(const struct node *n)
{
    world_after(n->world, 1, fence, n->number, (unsigned)node_life(n));
}

/* Node @to checks the Hello of @from. Returns whether it goes on with the handshake. */
static bool greet(const struct node *from, const struct node *to)
{
    const struct fence theirs = fence_of(from->store, from->dir.left);
    const struct fence own = fence_of(to->store, to->dir.left);
    struct peer_hello hello = {
        .cluster_id = theirs.cluster_id,
        .node = from->number,
        .incarnation = from->dir.incarnation,
        .former_incarnation = from->dir.former,
    };

    fence_fill_hello(&theirs, &hello);

    const enum fence_verdict verdict = fence_judge(&own, &hello);

    if (verdict == FENCE_SELF) {
        fence_soon(to);
    } else if (verdict == FENCE_PEER && !to->world->cut[to->number][from->number]) {
        fence_soon(from);
    }
    return verdict == FENCE_NEITHER &&
           (own.cluster_id == 0 || theirs.cluster_id == 0 || own.cluster_id == theirs.cluster_id);
}

bool node_passes_fence(const struct node *n, const struct node_sender *sender)
{
    const struct node *from = n->world->nodes[sender->number];

    if (!n->world->has_fences) {
        return true;
    }
    if (!from->is_alive || from->dir.incarnation != sender->incarnation) {
        return false;
    }
    return greet(from, n) && greet(n, from) && node_knows_dir(from, n->number, n->dir.incarnation);
}

void node_dial_formers(const struct node *n)
{
    const struct lineage *l = n->is_alive ? store_lineage(n->store) : NULL;

    for (unsigned i = 0; l != NULL && i < l->n_nodes; i++) {
        const struct node *to = n->world->nodes[l->nodes[i].node];

        if (lineage_is_absent(n->store, &l->nodes[i]) && to != n && to->is_alive &&
            !n->world->cut[n->number][to->number] && greet(n, to)) {
            (void)greet(to, n);
        }
    }
}

void node_note_cluster(const struct node *n)
{
    const uint64_t id = store_cluster_id(n->store);

    if (n->world->successor_id != 0 && id != 0) {
        n->world->is_replaced[n->number] = id != n->world->successor_id;
    }
}

bool node_may_reply(const struct node *n)
{
    if (n->world->is_replaced[n->number] && !n->world->lan_cut[n->number] &&
        replica_has_majority(n->replica) && replica_is_caught_up(n->replica)) {
        world_fail(n->world, "node %u serves clients for a replaced cluster", n->number);
    }
    return !n->world->is_replaced[n->number];
}
