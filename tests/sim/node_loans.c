#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "sim/breaks.h"
#include "sim/node_parts.h"

/* The file `loans` of a simulated node. A kill during a write leaves the old one or the new. */

void node_loans_copy(struct node_loans *to, const struct node_loans *from)
{
    free(to->at);
    *to = from == nullptr ? (struct node_loans){ .run = 0 } : *from;
    to->at = to->n == 0 ? nullptr : malloc(to->n);
    if (to->n > 0) {
        require(to->at != nullptr);
        memcpy(to->at, from->at, to->n);
    }
}

struct loans_file node_loans_read(const struct node *n)
{
    const struct node_loans *l = &n->dir.loans;

    return l->incarnation == n->dir.incarnation
               ? (struct loans_file){ .run = l->run, .loans = bytes_of(l->at, l->n) }
               : (struct loans_file){ .run = 0 };
}

void node_lose_loans(struct node *n)
{
    require(!n->is_alive);
    if (is_broken(BREAK_LOANS_UNMISSED)) {
        n->dir.loans.n = 0;
    } else {
        node_loans_copy(&n->dir.loans, nullptr);
    }
}

static void after(struct node *n, int64_t ms, void (*fire)(void *data))
{
    world_schedule(
        n->world,
        &(struct event){
            .at = n->world->queue.now + ms, .node = n->number, .fire = fire, .data = n });
}

static int64_t latency(struct node *n)
{
    struct world *w = n->world;
    const struct world_disk *d = &w->disks[n->number];
    const int64_t hangs_ms = d->hangs_until > w->queue.now ? d->hangs_until - w->queue.now : 0;

    return hangs_ms + 2 * w->faults.shared_disk_ms + /* for the file, and for its directory */
           random_between(
               &w->random,
               1,
               w->queue.now < d->slow_until ? SIM_STALL_MAX_MS / 2 : w->faults.disk_max);
}

static void report_written(void *data)
{
    replica_loans_written(((struct node *)data)->replica, LOANS_WRITTEN);
}

static void report_removed(void *data)
{
    replica_loans_written(((struct node *)data)->replica, LOANS_REMOVED);
}

static void reach_disk(void *data)
{
    struct node *n = data;
    const struct world_disk *d = &n->world->disks[n->number];
    const struct loans_file f = n->dir.writing;
    const struct node_loans next = {
        n->dir.incarnation, f.run, (uint8_t *)(uintptr_t)f.loans.at, f.loans.n
    };

    if (n->world->queue.now < d->stuck_until) {
        replica_loans_written(
            n->replica, is_broken(BREAK_FAILURE_IGNORED) ? LOANS_REMOVED : LOANS_STUCK);
    } else if (f.run == 0 || d->is_full) {
        world_trace(n->world, "node %u removes its file of loans", n->number);
        if (!is_broken(BREAK_FILE_OUTLASTS)) {
            node_loans_copy(&n->dir.loans, nullptr);
        }
        after(n, latency(n), report_removed);
    } else {
        world_trace(n->world, "node %u writes %zu octets of loans", n->number, f.loans.n);
        node_loans_copy(&n->dir.loans, &next);
        after(n, latency(n), report_written);
    }
}

void node_loans_write(void *data, struct loans_file file)
{
    struct node *n = data;

    n->dir.writing = file;
    after(n, latency(n), reach_disk);
}
