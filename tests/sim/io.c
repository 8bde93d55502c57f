#include "sim/io.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "sim/breaks.h"
#include "sim/log_matching.h"
#include "sim/machine.h"
#include "sim/node.h"

enum io_kind { IO_APPEND, IO_TRUNCATE, IO_INSTALL };

struct io_op {
    struct io_op *next;
    enum io_kind kind;
    struct raft_io_append *append;
    const struct raft_entry *entries;
    unsigned n;
    raft_index index; /* IO_TRUNCATE */
    struct raft_io_snapshot_put *put;
    const struct raft_snapshot *snapshot;
};

struct put {
    struct sim_io *io;
    struct raft_io_snapshot_put *req;
    const struct raft_snapshot *snapshot;
    unsigned trailing;
};

struct get {
    struct sim_io *io;
    struct raft_io_snapshot_get *req;
};

struct send {
    struct raft_io_send *req;
    int status;
};

struct work {
    struct raft_io_async_work *req;
};

static struct sim_io *io_of(struct raft_io *raft)
{
    return raft->impl;
}

/* Calls @fire after @ms. If the node is killed first, @data is freed, unless it is @io itself. */
static void after(struct sim_io *io, int64_t ms, void (*fire)(void *data), void *data)
{
    world_schedule(
        io->world,
        &(struct event){
            .at = io->world->queue.now + ms,
            .node = io->node,
            .fire = fire,
            .drop = data == io ? nullptr : free,
            .data = data,
        });
}

static void *new_of(const void *value, size_t n)
{
    void *p = malloc(n);

    require(p != nullptr);
    memcpy(p, value, n);
    return p;
}

/* ---- log operations */

static struct world_disk *state_of(struct sim_io *io)
{
    return &io->world->disks[io->node];
}

/* Returns the result of the next write: 0, or RAFT_IOERR if a fault is pending. */
static int write_status(struct sim_io *io)
{
    struct world_disk *d = state_of(io);

    if (!d->fails_next) {
        return 0;
    }
    d->fails_next = false;
    d->has_failed = true;
    return RAFT_IOERR;
}

/* Term and vote are written synchronously. So a hanging disk blocks the whole node, and delays the
 * messages that it has just sent. */
static void wait_for_disk(struct sim_io *io)
{
    int64_t ms = state_of(io)->hangs_until - io->world->queue.now;

    if (ms > 0) {
        machine_pause(io->world, io->node, ms, MACHINE_COUNTS);
    }
}

static int64_t disk_delay(struct sim_io *io)
{
    int64_t hangs_ms = state_of(io)->hangs_until - io->world->queue.now;

    if (hangs_ms > 0) {
        return hangs_ms + random_between(&io->world->random, 1, io->world->faults.disk_max);
    }
    if (io->world->queue.now < state_of(io)->slow_until) {
        return random_between(&io->world->random, 1, SIM_STALL_MAX_MS);
    }
    return io->world->faults.shared_disk_ms +
           random_between(&io->world->random, 1, io->world->faults.disk_max);
}

static int64_t lie(struct sim_io *io)
{
    int64_t now = io->world->queue.now;

    return is_broken(BREAK_DISK_LIES) ? now + random_between(&io->world->random, 200, 3000) : now;
}

static void do_append(struct sim_io *io, const struct io_op *op, unsigned n, int64_t durable_at)
{
    for (unsigned i = 0; i < n; i++) {
        log_matching_check(io->world, io->node, io->disk, &op->entries[i]);
        disk_append(io->disk, &op->entries[i], durable_at);
    }
}

/* A failed write may leave some of its entries on the disk. */
static int write_entries(struct sim_io *io, const struct io_op *op)
{
    int status = write_status(io);
    unsigned n = status == 0 ? op->n : (unsigned)random_below(&io->world->random, op->n + 1);

    io->has_failed = status != 0;
    do_append(io, op, n, lie(io));
    return status;
}

static int write_installed(struct sim_io *io, const struct io_op *op)
{
    int status = write_status(io);

    io->has_failed = status != 0;
    if (status == 0) {
        disk_put_snapshot(io->disk, op->snapshot, 0);
    }
    return status;
}

static void finish(void *data);

static void start(struct sim_io *io)
{
    if (io->head != nullptr) {
        after(io, disk_delay(io), finish, io);
    }
}

/* Completes the operation at the head of the queue, and calls its callback. */
static void finish(void *data)
{
    struct sim_io *io = data;
    struct io_op op = *io->head;

    free(io->head);
    io->head = op.next;
    io->tail = op.next == nullptr ? nullptr : io->tail;
    switch (op.kind) {
    case IO_APPEND:
        op.append->cb(op.append, write_entries(io, &op));
        break;
    case IO_TRUNCATE:
        disk_truncate(io->disk, op.index);
        break;
    case IO_INSTALL:
        op.put->cb(op.put, write_installed(io, &op));
        break;
    }
    start(io);
}

static void push(struct sim_io *io, const struct io_op *op)
{
    struct io_op *pushed = new_of(op, sizeof *op);
    bool was_idle = io->head == nullptr;

    if (was_idle) {
        io->head = pushed;
    } else {
        io->tail->next = pushed;
    }
    io->tail = pushed;
    if (was_idle) {
        start(io);
    }
}

static int io_append(
    struct raft_io *raft,
    struct raft_io_append *req,
    const struct raft_entry entries[],
    unsigned n,
    raft_io_append_cb cb)
{
    req->cb = cb;
    push(
        io_of(raft),
        &(struct io_op){ .kind = IO_APPEND, .append = req, .entries = entries, .n = n });
    return 0;
}

static int io_truncate(struct raft_io *raft, raft_index index)
{
    struct sim_io *io = io_of(raft);

    /* raft_uv would lose this truncation. The reverse order is safe: it delays the snapshot. */
    if (io->is_putting) {
        world_fail(io->world, "node %u truncates while it writes a snapshot", io->node);
    }
    push(io, &(struct io_op){ .kind = IO_TRUNCATE, .index = index });
    return 0;
}

/* ---- snapshots */

static void finish_put(void *data)
{
    struct put put = *(struct put *)data;

    free(data);
    int status = write_status(put.io);

    put.io->is_putting = false;
    if (status == 0) {
        disk_put_snapshot(put.io->disk, put.snapshot, put.trailing);
    }
    put.req->cb(put.req, status);
}

static int io_snapshot_put(
    struct raft_io *raft,
    unsigned trailing,
    struct raft_io_snapshot_put *req,
    const struct raft_snapshot *snapshot,
    raft_io_snapshot_put_cb cb)
{
    struct sim_io *io = io_of(raft);

    req->cb = cb;
    if (trailing == 0) {
        push(io, &(struct io_op){ .kind = IO_INSTALL, .put = req, .snapshot = snapshot });
        return 0;
    }

    struct put put = { io, req, snapshot, trailing };

    io->is_putting = true;
    after(io, random_between(&io->world->random, 1, 300), finish_put, new_of(&put, sizeof put));
    return 0;
}

static struct raft_snapshot *read_snapshot(const struct disk_snapshot *from)
{
    struct raft_snapshot *s = raft_calloc(1, sizeof *s);

    s->index = from->index;
    s->term = from->term;
    s->configuration_index = from->configuration_index;
    disk_copy_configuration(&from->configuration, &s->configuration);
    s->n_bufs = 1;
    s->bufs = raft_malloc(sizeof *s->bufs);
    s->bufs[0].len = from->n;
    s->bufs[0].base = raft_malloc(from->n);
    memcpy(s->bufs[0].base, from->data, from->n);
    return s;
}

static void finish_get(void *data)
{
    struct get get = *(struct get *)data;

    free(data);
    require(get.io->disk->has_snapshot);
    get.req->cb(get.req, read_snapshot(&get.io->disk->snapshot), 0);
}

static int io_snapshot_get(
    struct raft_io *raft, struct raft_io_snapshot_get *req, raft_io_snapshot_get_cb cb)
{
    struct get get = { io_of(raft), req };

    req->cb = cb;
    after(get.io, disk_delay(get.io), finish_get, new_of(&get, sizeof get));
    return 0;
}

static void finish_work(void *data)
{
    struct raft_io_async_work *req = ((struct work *)data)->req;

    free(data);
    req->cb(req, req->work(req));
}

static int io_async_work(
    struct raft_io *raft, struct raft_io_async_work *req, raft_io_async_work_cb cb)
{
    struct sim_io *io = io_of(raft);
    struct work work = { req };

    req->cb = cb;
    after(io, random_between(&io->world->random, 1, 300), finish_work, new_of(&work, sizeof work));
    return 0;
}

/* ---- start, term and vote */

static int io_init(struct raft_io *raft, raft_id id, const char *)
{
    require(id == io_of(raft)->node);
    return 0;
}

static void io_close(struct raft_io *raft, raft_io_close_cb cb)
{
    if (cb != nullptr) {
        cb(raft);
    }
}

static struct raft_entry *read_entries(const struct disk *d)
{
    if (d->n == 0) {
        return nullptr;
    }

    struct raft_entry *entries = raft_calloc(d->n, sizeof *entries);
    size_t total = 0;

    for (uint64_t i = 0; i < d->n; i++) {
        total += d->entries[i].n;
    }

    uint8_t *batch = raft_malloc(total);
    size_t at = 0;

    for (uint64_t i = 0; i < d->n; i++) {
        const struct disk_entry *e = &d->entries[i];

        memcpy(batch + at, e->data, e->n);
        entries[i] = (struct raft_entry){
            .term = e->term, .type = e->type, .buf = { batch + at, e->n },
                    .batch = batch
        };
        at += e->n;
    }
    return entries;
}

/* NOLINTNEXTLINE(readability-function-size): the signature is libraft's */
static int io_load(
    struct raft_io *raft,
    raft_term *term,
    raft_id *voted_for,
    struct raft_snapshot **snapshot,
    raft_index *start_index,
    struct raft_entry *entries[],
    size_t *n_entries)
{
    const struct disk *d = io_of(raft)->disk;

    *term = d->term;
    *voted_for = d->vote;
    *snapshot = d->has_snapshot ? read_snapshot(&d->snapshot) : nullptr;
    *start_index = d->first;
    *entries = read_entries(d);
    *n_entries = d->n;
    return 0;
}

static void tick(void *data)
{
    struct sim_io *io = data;

    after(io, io->tick_ms, tick, io);
    io->tick(&io->raft);
}

static int io_start(
    struct raft_io *raft, unsigned ms, raft_io_tick_cb tick_cb, raft_io_recv_cb recv_cb)
{
    struct sim_io *io = io_of(raft);

    io->tick = tick_cb;
    io->recv = recv_cb;
    io->tick_ms = ms;
    after(io, ms, tick, io);
    return 0;
}

static int io_bootstrap(struct raft_io *raft, const struct raft_configuration *conf)
{
    struct disk *d = io_of(raft)->disk;
    struct raft_entry e = { .term = 1, .type = RAFT_CHANGE };

    if (d->term != 0) {
        return RAFT_CANTBOOTSTRAP;
    }
    require(raft_configuration_encode(conf, &e.buf) == 0);
    disk_append(d, &e, 0);
    raft_free(e.buf.base);
    d->term = 1;
    return 0;
}

static int io_recover(struct raft_io *, const struct raft_configuration *)
{
    return RAFT_IOERR;
}

static int io_set_term(struct raft_io *raft, raft_term term)
{
    int status = write_status(io_of(raft));

    wait_for_disk(io_of(raft));
    if (status == 0) {
        io_of(raft)->disk->term = term;
        io_of(raft)->disk->vote = 0;
    }
    return status;
}

static int io_set_vote(struct raft_io *raft, raft_id server)
{
    int status = write_status(io_of(raft));

    wait_for_disk(io_of(raft));
    if (status == 0) {
        io_of(raft)->disk->vote = server;
    }
    return status;
}

/* ---- network, time */

static void finish_send(void *data)
{
    struct send send = *(struct send *)data;

    free(data);
    if (send.req->cb != nullptr) {
        send.req->cb(send.req, send.status);
    }
}

/* Returns RAFT_NOCONNECTION if the connection is down and this run reports such failures; else
 * 0. */
static int send_status(const struct sim_io *io, unsigned to)
{
    const struct world *w = io->world;
    bool is_up = node_is_alive(w->nodes[to]) && !w->cut[io->node][to] && !w->cut[to][io->node];

    return is_up || !w->reports_send_errors ? 0 : RAFT_NOCONNECTION;
}

static int io_send(
    struct raft_io *raft,
    struct raft_io_send *req,
    const struct raft_message *message,
    raft_io_send_cb cb)
{
    struct sim_io *io = io_of(raft);
    struct send send = { req, send_status(io, (unsigned)message->server_id) };

    req->cb = cb;
    io->transmit(io->transmit_data, message);
    after(io, 0, finish_send, new_of(&send, sizeof send));
    return 0;
}

static raft_time io_time(struct raft_io *raft)
{
    const struct sim_io *io = io_of(raft);

    return (raft_time)machine_steady(io->world, io->node).ms;
}

static int io_random(struct raft_io *raft, int min, int max)
{
    return (int)random_between(&io_of(raft)->world->random, min, max);
}

void sim_io_init(struct sim_io *io, struct world *w, unsigned node, struct disk *disk)
{
    *io = (struct sim_io){ .world = w, .node = node, .disk = disk };
    io->raft = (struct raft_io){
        .version = 2,
        .impl = io,
        .init = io_init,
        .close = io_close,
        .load = io_load,
        .start = io_start,
        .bootstrap = io_bootstrap,
        .recover = io_recover,
        .set_term = io_set_term,
        .set_vote = io_set_vote,
        .send = io_send,
        .append = io_append,
        .truncate = io_truncate,
        .snapshot_put = io_snapshot_put,
        .snapshot_get = io_snapshot_get,
        .time = io_time,
        .random = io_random,
        .async_work = io_async_work,
    };
}

void sim_io_kill(struct sim_io *io)
{
    struct random *r = &io->world->random;
    int64_t now = io->world->queue.now;

    if (io->head != nullptr && io->head->kind == IO_APPEND && !io->has_failed) {
        unsigned torn = (unsigned)random_below(r, io->head->n + 1);

        do_append(io, io->head, torn, now);
    }
    disk_lose(io->disk, now);
    while (io->head != nullptr) {
        struct io_op *next = io->head->next;

        free(io->head);
        io->head = next;
    }
    io->tail = nullptr;
}

void sim_io_receive(struct sim_io *io, struct raft_message *message)
{
    io->recv(&io->raft, message);
}
