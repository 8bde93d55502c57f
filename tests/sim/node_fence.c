#include "replication/replica_state.h"
#include "replication/rivals.h"
#include "sim/breaks.h"
#include "sim/node_parts.h"

/* Emulates the part of the peer handshake that fences the nodes of a replaced cluster. */

constexpr int RESTART_MS = 100;

static void start(struct world *w, unsigned number, unsigned life)
{
    if (node_life(w->nodes[number]) == life) {
        node_start(w->nodes[number]);
    }
}

static void restart(struct node *n)
{
    node_kill(n);
    world_after(n->world, RESTART_MS, start, n->number, (unsigned)node_life(n));
}

/* Does what the host does: moves the node's files aside, and restarts it. */
static void leave(struct node *n)
{
    struct world *w = n->world;

    if (!w->is_replaced[n->number]) {
        world_fail(w, "node %u is fenced, although its cluster is the current one", n->number);
    }
    world_trace(w, "node %u is fenced", n->number);
    restart(n);
    if (!is_broken(BREAK_FENCE_FORGOTTEN)) {
        node_lose_disk(n);
        n->dir.rival = (struct rival){ .node = 0 };
        n->dir.reached = (struct reached_all){};
        n->joins = true;
        w->is_replaced[n->number] = false;
        disk_deinit(&n->dir.lost);
        disk_init(&n->dir.lost);
    }
}

static void obey(struct world *w, unsigned number, unsigned life)
{
    struct node *n = w->nodes[number];

    if (node_life(n) != life) {
        return;
    }
    if (n->order == FENCE_REPLACED) {
        leave(n);
    } else if (n->order == FENCE_STAND_BACK) {
        if (!w->is_replaced[number]) {
            world_fail(w, "node %u has the present data, and stands back", number);
        }
        world_trace(w, "node %u stands back for node %u", number, n->ordered_by.node);
        restart(n);
        n->dir.rival = n->ordered_by;
    } else if (n->ordered_by.cluster_id == store_cluster_id(n->store)) {
        world_trace(w, "node %u no longer stands back", number);
        restart(n);
        n->dir.rival = (struct rival){ .node = 0 };
    } else {
        leave(n);
    }
}

/* Has @n follow the @verdict of a meeting with @peer. */
static void meet(struct node *n, const struct node *peer, struct fence_verdict verdict)
{
    const struct rival rival = { peer->number, store_cluster_id(peer->store) };
    const enum fence_order order = replica_met(n->replica, rival, verdict);

    if (order != FENCE_GO_ON && order != FENCE_UNDECIDED && n->order == FENCE_GO_ON &&
        !(order == FENCE_STAND_BACK && replica_stands_back(n->replica))) {
        n->order = order;
        n->ordered_by = rival;
        world_after(n->world, 1, obey, n->number, (unsigned)node_life(n));
    }
}

/* Returns what @n says of itself. The planted bug has it count only the time since its start. */
static struct fence fence_of_node(const struct node *n)
{
    struct fence f = replica_fence(n->replica);

    /* The stories expect the last survivor to go on, even if no client has reached it yet.
     * unit.fence_orders has those in which it must not. */
    f.used_at = (struct instant){};
    if (is_broken(BREAK_BOOT_DECIDES)) {
        f.served_ms = f.logged_ms = INT64_MAX / 4 + n->world->queue.now - n->started_at;
    }
    return f;
}

/* Returns the verdict of @own on @hello, which is of @theirs. */
static struct fence_verdict judge(
    const struct fence *own, const struct fence *theirs, const struct peer_hello *hello)
{
    const struct fence_verdict v = fence_judge(own, hello);
    const struct lineage_recovery *own_last = lineage_last(own->lineage);
    const struct lineage_recovery *their_last = lineage_last(theirs->lineage);

    if (is_broken(BREAK_LATER_CLOCK_WINS) && own_last != nullptr && their_last != nullptr &&
        (v.self == FENCE_STAND_BACK || v.peer == FENCE_STAND_BACK)) {
        return instant_before(own_last->window_until, their_last->window_until)
                   ? (struct fence_verdict){ .self = FENCE_REPLACED }
                   : (struct fence_verdict){ .peer = FENCE_REPLACED };
    }
    return v;
}

/* Node @to checks the Hello of @from. Returns whether it goes on with the handshake. */
static bool greet(struct node *from, struct node *to)
{
    const struct fence theirs = fence_of_node(from);
    const struct fence own = fence_of_node(to);
    struct peer_hello hello = {
        .cluster_id = theirs.cluster_id,
        .node = from->number,
        .incarnation = from->dir.incarnation,
        .former_incarnation = from->dir.former,
    };

    if (from->order != FENCE_GO_ON || to->order != FENCE_GO_ON) {
        return false; /* the real process has already ended */
    }
    fence_fill_hello(&theirs, &hello);

    const struct fence_verdict verdict = judge(&own, &theirs, &hello);

    if (fence_separates(verdict)) {
        meet(to, from, verdict);
    }
    if (fence_separates(verdict) && !to->world->cut[to->number][from->number]) {
        meet(from, to, (struct fence_verdict){ verdict.peer, verdict.self });
    }
    return !fence_separates(verdict) &&
           (own.cluster_id == 0 || theirs.cluster_id == 0 || own.cluster_id == theirs.cluster_id);
}

bool node_passes_fence(struct node *n, const struct node_sender *sender)
{
    struct node *from = n->world->nodes[sender->number];

    if (!n->world->has_fences) {
        return true;
    }
    if (!from->is_alive || from->dir.incarnation != sender->incarnation) {
        return false;
    }
    return greet(from, n) && greet(n, from) && node_knows_dir(from, n->number, n->dir.incarnation);
}

void node_dial_formers(struct node *n)
{
    const struct lineage *l = n->is_alive ? store_lineage(n->store) : nullptr;

    for (unsigned i = 0; l != nullptr && i < l->n_nodes; i++) {
        struct node *to = n->world->nodes[l->nodes[i].node];

        if (lineage_is_absent(n->store, &l->nodes[i]) && to != n && to->is_alive &&
            !n->world->cut[n->number][to->number] && greet(n, to)) {
            (void)greet(to, n);
        }
    }
}

void node_note_cluster(struct node *n)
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
    if (n->world->is_replaced[n->number] && !n->world->lan_cut[n->number] &&
        n->world->queue.now - n->started_at < REPLICA_ALONE_MS / 2) {
        world_fail(
            n->world,
            "node %u serves clients for a replaced cluster, and has not asked",
            n->number);
    }
    return !n->world->is_replaced[n->number];
}
