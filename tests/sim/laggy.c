#include "sim/laggy.h"

#include "base/own.h"
#include "sim/check.h"
#include "sim/client.h"
#include "sim/ipv6.h"
#include "sim/lan.h"
#include "sim/running.h"
#include "sim/sides.h"

/* world.scale. A loan then lasts 60 s, of which a client has 30 s to renew it. */
constexpr int SCALE = 5;
constexpr int LEASE_S = 60;
constexpr int HEADROOM_S = 600;

constexpr int RUN_MS = 240000;
constexpr int FIRST_MS = 20000;
constexpr int REST_MS = 10000; /* between two troubles */
constexpr int TROUBLE_MS = 15000;
constexpr int SLOW_DISKS_MS = 70000;
constexpr int STALL_MS = 6000;
constexpr int LOSS = 300; /* per mille */

static struct random chance;
static int64_t ends_at;

static unsigned any_node(const struct world *w)
{
    return 1 + (unsigned)random_below(&chance, w->n_nodes);
}

/* ---- The troubles. Each returns for how long it lasts. */

static int64_t lose_messages(struct world *w)
{
    world_trace(w, "the network loses messages");
    w->faults.loss_per_mille = LOSS;
    return TROUBLE_MS;
}

static void stall_link(struct world *w, unsigned from, unsigned to)
{
    const int64_t until = w->queue.now + random_between(&chance, 1, STALL_MS);

    world_trace(w, "link %u -> %u stalls until %lld", from, to, (long long)until);
    w->last_delivery[from][to] =
        until > w->last_delivery[from][to] ? until : w->last_delivery[from][to];
}

static int64_t stall_links(struct world *w)
{
    for (unsigned i = 0; i < 2 * w->n_nodes * w->n_nodes; i++) {
        const unsigned from = any_node(w), to = any_node(w);

        world_after(w, random_between(&chance, 1, TROUBLE_MS - STALL_MS), stall_link, from, to);
    }
    return TROUBLE_MS;
}

static int64_t hang_disk(struct world *w)
{
    const unsigned number = any_node(w);
    const int64_t ms = random_between(&chance, 1000, TROUBLE_MS);

    world_trace(w, "the disk of node %u hangs for %lld ms", number, (long long)ms);
    w->disks[number].hangs_until = w->queue.now + ms;
    return ms;
}

/* A loan of a lasting run may wait for two versions of its file, each of two writes. */
static int64_t slow_disks(struct world *w)
{
    w->faults.shared_disk_ms =
        (unsigned)random_between(&chance, 1000, w->serves_alone ? 2000 : 5000);
    world_trace(w, "each write of each disk takes %u ms", w->faults.shared_disk_ms);
    return SLOW_DISKS_MS;
}

/* ---- The schedule */

static void come_back(struct world *w, unsigned number, unsigned)
{
    sides_restart(w, number);
}

/* Lets some clients leave, and ask for a new lease in the next trouble. */
static void send_clients_away(struct world *w)
{
    for (unsigned i = 1; i <= w->n_clients; i++) {
        if (random_chance(&chance, 400)) {
            sides_leave(w, i);
            world_after(w, REST_MS + random_between(&chance, 0, STALL_MS), come_back, i, 0);
        }
    }
}

static void trouble(struct world *w, unsigned, unsigned);

static void rest(struct world *w, unsigned, unsigned)
{
    world_trace(w, "the trouble is over");
    w->faults.loss_per_mille = w->faults.shared_disk_ms = 0;
    if (w->queue.now + REST_MS + TROUBLE_MS < ends_at) {
        send_clients_away(w);
        world_after(w, REST_MS, trouble, 0, 0);
    }
}

static void trouble(struct world *w, unsigned, unsigned)
{
    static int64_t (*const troubles[])(struct world *w) = {
        lose_messages, stall_links, stall_links, stall_links, hang_disk, slow_disks,
    };
    const int64_t ms = troubles[random_below(&chance, ARRAY_LENGTH(troubles))](w);

    world_after(w, w->queue.now + ms < ends_at ? ms : ends_at - w->queue.now, rest, 0, 0);
}

static void keep_settings(struct world *, unsigned, unsigned)
{
    ipv6_end();
}

void laggy_begin(struct world *w)
{
    chance = random_of(w->seed ^ UINT64_C(0x6c61676779));
    w->scale = SCALE;
    w->run_ms = RUN_MS;
    ends_at = w->queue.now + RUN_MS;
    w->pool_size = SIM_POOL_SIZE;
    w->lease_s = w->lease_max_s = LEASE_S;
    w->headroom_s = HEADROOM_S;
    w->spare = 2;
    w->shares_load = random_chance(&chance, 500);
    w->faults.loss_per_mille = w->faults.lan_loss_per_mille = 0;
    for (unsigned i = 1; i <= w->n_clients; i++) {
        lan_client(w->lan, i)->wanted_lease = 0;
    }
    lan_calm(w->lan);
    running_expect_answers();
    world_after(w, 0, keep_settings, 0, 0);
    world_after(w, FIRST_MS, rest, 0, 0);
}
