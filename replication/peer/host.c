#include "replication/peer/host.h"

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/err.h"
#include "base/log.h"
#include "replication/data_dir.h"
#include "replication/dir_file.h"
#include "replication/dir_switch.h"
#include "replication/guard/guard.h"
#include "replication/peer/free_space.h"
#include "replication/peer/host_exit.h"
#include "replication/peer/host_fence.h"
#include "replication/peer/keys_file.h"
#include "replication/peer/loans_writer.h"
#include "replication/peer/log_clock.h"
#include "replication/peer/peer_files.h"
#include "replication/peer/places_file.h"
#include "replication/peer/reached_file.h"
#include "replication/peer/rpc_codec.h"
#include "replication/peer/settings_ahead.h"
#include "replication/raft/disk.h"
#include "replication/rivals.h"
#include "replication/stopped_file.h"
#include "replication/stored_members.h"
#include "storage/disk_budget.h"

struct host {
    struct host_config config;
    struct host_ops ops;
    struct store *store;
    struct identity identity;
    struct raft_disk *disk;
    struct tls *tls; /* nullptr: plain TCP */
    struct mesh *mesh;
    struct replica *replica;
    struct store_checkpointer *checkpointer;
    uv_prepare_t turn;
    uv_timer_t tick;               /* for the ticks between those of Raft */
    uint64_t tick_at, slow_at;     /* uv_now(); when these are due */
    bool is_owner_busy;            /* by the result of ops.tick */
    uv_work_t warming, checkpoint; /* `warming` is an empty job that starts libuv's workers */
    bool is_warming, is_checkpointing;
    int checkpoint_result;
    uint64_t checkpoint_hangs_at; /* uv_now() */
    uint64_t checkpoint_pages;    /* length of the WAL when the last checkpoint began */
    struct peer_files files;
    struct loans_writer loans;
    struct settings_ahead ahead;
    struct free_space space;
    uint64_t space_index; /* the applied index at the last check of the space */
    bool is_clock_behind; /* the wall clock is behind the log's timestamps */
    unsigned n_handles;
    bool is_closing, is_replica_closed, is_ahead_closed, has_called_closed, is_abandoned;
    void (*closed)(void *data);
    void *closed_data;
};

static void maybe_closed(struct host *h);

struct replica *host_replica(struct host *h)
{
    return h->replica;
}

void host_end_run(struct host *h)
{
    const struct stopped_run run = replica_end_run(h->replica);

    if (run.id != 0 && !replica_disk_hangs(h->replica)) {
        stopped_file_write(h->config.dir, h->config.replica.node, h->identity.incarnation, run);
    }
}

void host_reload(struct host *h)
{
    mesh_reload(h->mesh);
}

struct mesh *host_mesh(const struct host *h)
{
    return h->mesh;
}

/* ---- struct replica_ops */

static struct instant monotonic(void *data)
{
    return turn_clock_monotonic(((struct host *)data)->config.clock);
}

static struct instant wall(void *data)
{
    return turn_clock_wall(((struct host *)data)->config.clock);
}

static bool has_time_server(void *data)
{
    return turn_clock_has_time_server(((struct host *)data)->config.clock);
}

static void send_message(void *data, uint32_t node, const struct peer_message *message)
{
    struct host *h = data;

    mesh_send(h->mesh, node, message);
}

static unsigned own_networks(void *data, struct network_status networks[NETWORKS_MAX])
{
    struct host *h = data;

    return h->ops.own_networks(h->ops.data, networks);
}

static void gossip_fill(void *data, struct gossip *ret_gossip)
{
    struct host *h = data;

    if (h->ops.gossip_fill != nullptr) {
        h->ops.gossip_fill(h->ops.data, ret_gossip);
    }
}

static bool denies_claim(void *data, const struct peer_claim *q)
{
    struct host *h = data;

    return h->ops.denies_claim != nullptr && h->ops.denies_claim(h->ops.data, q);
}

static void gossip_received(void *data, uint32_t node, const struct gossip *gossip)
{
    struct host *h = data;

    if (h->ops.gossip_received != nullptr) {
        h->ops.gossip_received(h->ops.data, node, gossip);
    }
}

[[gnu::noreturn]] static void host_fatal(void *data, const char *reason)
{
    struct host *h = data;

    if (reason == replica_was_removed) {
        loans_writer_abolish(&h->loans); /* or the node would serve if it started alone */
    }
    h->ops.fatal(h->ops.data, reason);
}

static void write_loans(void *data, struct loans_file file)
{
    loans_writer_start(&((struct host *)data)->loans, file);
}

static void on_loans_written(void *data, enum loans_write outcome)
{
    struct host *h = data;

    replica_loans_written(h->replica, outcome);
    maybe_closed(h);
}

static bool has_space(void *data)
{
    return !((struct host *)data)->space.is_short;
}

static struct replica_database database(void *data)
{
    return free_space_report(&((struct host *)data)->space);
}

static bool is_ready(void *data, const struct put_settings_command *c)
{
    return settings_ahead_is_ready(&((struct host *)data)->ahead, c);
}

/* ---- struct mesh_ops, and Raft's send function */

static uint64_t cluster_id(void *data)
{
    return store_cluster_id(((struct host *)data)->store);
}

static bool is_removed(void *data, uint32_t node)
{
    return replica_has_removed(((struct host *)data)->replica, node);
}

static void members_changed(void *data, const struct replica_member *members, unsigned n)
{
    mesh_set_members(((struct host *)data)->mesh, members, n);
}

static uint64_t incarnation(void *data, uint32_t node)
{
    return replica_known_dir(((struct host *)data)->replica, node);
}

static unsigned level(void *data)
{
    return store_level(((struct host *)data)->store);
}

static uint64_t members_index(void *data)
{
    return replica_members_index(((struct host *)data)->replica);
}

static uint64_t applied_index(void *data)
{
    return store_applied_index(((struct host *)data)->store);
}

static void receive(void *data, uint32_t node, const struct peer_message *m)
{
    struct host *h = data;

    if (m->kind == PEER_WAKE && h->ops.wake != nullptr) {
        h->ops.wake(h->ops.data, &m->wake);
    } else {
        replica_receive(h->replica, node, m);
    }
}

static void receive_raft(void *data, struct raft_message *m)
{
    struct host *h = data;

    if (!free_space_admits(&h->space, m)) {
        rpc_codec_discard(m);
        return;
    }
    settings_ahead_delay_commit(&h->ahead, m);
    raft_disk_receive(h->disk, m);
}

static bool awaits(void *data, uint32_t node)
{
    return replica_awaits(((struct host *)data)->replica, node);
}

static uint64_t commit_index(void *data)
{
    return replica_commit_index(((struct host *)data)->replica);
}

static void peer_changed(void *data, uint32_t node, bool is_up)
{
    replica_peer_changed(((struct host *)data)->replica, node, is_up);
}

static void refused(void *data, uint32_t node, const struct peer_refusal *refusal)
{
    struct host *h = data;

    host_exit_if_refused(&h->config, &h->ops, h->replica, node, refusal);
}

static void foreign(void *data, uint32_t node)
{
    replica_found_foreign(((struct host *)data)->replica, node);
}

static struct fence fence(void *data)
{
    return replica_fence(((struct host *)data)->replica);
}

static void fenced(void *data, struct rival peer, struct fence_verdict verdict)
{
    struct host *h = data;
    const enum fence_order order = replica_met(h->replica, peer, verdict);

    host_fence_obey(&h->config, &h->ops, store_cluster_id(h->store), peer, order);
}

static void other_dir(void *data, const struct peer_hello *hello)
{
    replica_other_dir(((struct host *)data)->replica, hello);
}

static bool is_snapshot_sound(void *data, struct bytes snapshot, bool is_own)
{
    bool is_sound = store_image_is_whole(snapshot);

    if (!is_sound && is_own) {
        replica_renew_snapshot(((struct host *)data)->replica);
    }
    return is_sound;
}

static int send_raft(
    void *data,
    struct raft_io_send *request,
    const struct raft_message *message,
    raft_io_send_cb sent)
{
    return mesh_send_raft(((struct host *)data)->mesh, request, message, sent);
}

static void check_clock(struct host *h)
{
    h->is_clock_behind =
        log_clock_check(h->store, h->tls, turn_clock_wall(h->config.clock), h->is_clock_behind);
}

/*
 * ---- SQLite's write-ahead log (WAL)
 *
 * Reports a reader that keeps the WAL from being reset, and ends the node before the disk is full.
 *
 * The database can be rebuilt from the Raft snapshot and log. So a node whose WAL has grown too
 * long exits, and its next start rebuilds the database. That takes seconds, while the other nodes
 * serve. The reader keeps its open files, whose space is freed when it exits.
 */

constexpr int PAGE_SIZE = 4096;

bool host_is_database_pinned(const struct host *h)
{
    return h->space.pinned.is_on;
}

/* Reports a reader of the WAL, and ends the node if the WAL is too long. Follows a checkpoint. */
static void check_wal(struct host *h)
{
    const struct store_reader *r = store_checkpointer_reader(h->checkpointer);

    free_space_report_reader(&h->space, r, h->config.replica.node, monotonic(h));
    if (free_space_is_wal_too_long(&h->space, r) && store_outgrow(h->store) == 0) {
        log_error(
            "database-outgrown",
            "pid=%d program=%s wal_bytes=%llu next=\"end that program; this node rebuilds the "
            "database when it starts again\"",
            r->pid,
            r->program,
            (unsigned long long)r->wal_bytes);
        h->ops.fatal(h->ops.data, "the write-ahead log of the database is too long");
    }
}

/* Sets the time after which the checkpoint that begins now counts as hung. */
static void set_checkpoint_deadline(struct host *h)
{
    uint64_t timeout_ms =
        guard_write_timeout_ms((size_t)store_work(h->store).wal_pages * PAGE_SIZE);

    h->checkpoint_hangs_at = uv_now(h->config.loop) + timeout_ms;
}

/* Returns whether the WAL has grown by its whole budget since the last checkpoint began. */
static bool is_wal_racing(const struct host *h)
{
    uint64_t pages = store_work(h->store).wal_pages;
    uint64_t grown = pages < h->checkpoint_pages ? pages : pages - h->checkpoint_pages;

    return grown * PAGE_SIZE >= disk_budget_of_store(h->store).wal;
}

static bool disk_hangs(void *data)
{
    const struct host *h = data;

    return h->is_checkpointing && uv_now(h->config.loop) > h->checkpoint_hangs_at;
}

/* ---- Loop iteration and timers */

static void end_on_error(struct host *h, int r)
{
    if (r != 0) {
        host_fatal(h, err_str(r));
    }
}

static bool is_wal_busy(const struct host *h)
{
    return h->is_checkpointing || replica_is_taking_snapshot(h->replica);
}

static void bound_wal(struct host *h)
{
    if (!is_wal_busy(h)) {
        end_on_error(h, free_space_bound_wal(&h->space, uv_now(h->config.loop)));
    }
}

static void on_tick(uv_timer_t *timer);

/* Sets the time of the next tick, in case that of Raft does not come first. */
static void schedule_tick(struct host *h)
{
    const uint64_t now = uv_now(h->config.loop);
    const uint64_t ms = h->tick_at > now ? h->tick_at - now : 0;
    const uint64_t rest_ms = h->is_owner_busy ? 0 : replica_rest_ms(h->replica);

    (void)uv_timer_start(&h->tick, on_tick, ms > rest_ms ? ms : rest_ms, 0);
}

/* Ends a turn of the loop. The database commit comes last: it is slow, and no client waits. */
static void on_turn(uv_prepare_t *handle)
{
    struct host *h = handle->data;

    replica_turn(h->replica);
    mesh_flush(h->mesh);
    if (h->ops.flush != nullptr) {
        h->ops.flush(h->ops.data);
    }
    if (!free_space_defers_commit(&h->space, uv_now(h->config.loop), is_wal_busy(h))) {
        replica_commit(h->replica);
    }
    bound_wal(h);
    schedule_tick(h);
}

/* Fits the log's segments and the reserve to the number of leases, and checks the reserve. */
static void check_space(struct host *h)
{
    raft_disk_set_segment_size(h->disk, (size_t)disk_budget_of_store(h->store).segment);
    h->space_index = store_applied_index(h->store);
    end_on_error(h, free_space_check(&h->space, replica_counters(h->replica)));
}

/* Checkpoints the WAL, saves the files about the peers, and surveys the disk, on a worker. */
static void run_checkpoint(uv_work_t *work)
{
    struct host *h = work->data;

    h->checkpoint_result = store_checkpointer_run(h->checkpointer);
    peer_files_write(&h->files, h->config.dir);
    free_space_survey(&h->space);
}

static void after_checkpoint(uv_work_t *work, int status)
{
    struct host *h = work->data;

    h->is_checkpointing = false;
    if (status == 0 && h->checkpoint_result == 0 && !h->is_closing && !is_wal_busy(h)) {
        h->checkpoint_result = store_checkpointer_end(h->checkpointer, h->store);
    }
    if (status == 0 && h->checkpoint_result != 0) {
        log_error("checkpoint", "reason=\"%s\"", err_str(h->checkpoint_result));
        host_fatal(h, "the database's write-ahead log cannot be written back");
    }
    if (status == 0 && !h->is_closing) {
        check_wal(h);
        end_on_error(h, free_space_end_survey(&h->space, uv_now(h->config.loop)));
    }
    maybe_closed(h);
}

/* Records in the identity that a log exists, so that its loss is detected. */
static int record_log(struct host *h)
{
    int r = 0;

    if (!h->identity.is_formed && replica_has_log(h->replica)) {
        r = identity_set_formed(&h->identity, h->config.dir);
    }
    if (r == 0 && h->identity.former != 0 && replica_has_whole_log(h->replica)) {
        r = identity_set_whole(&h->identity, h->config.dir);
    }
    return r;
}

static void start_checkpoint(struct host *h)
{
    if (!h->is_checkpointing) {
        peer_files_collect(&h->files, h->replica, h->mesh, h->tls, uv_now(h->config.loop));
        free_space_begin_survey(&h->space, replica_leader(h->replica) != 0);
        set_checkpoint_deadline(h);
        h->checkpoint_pages = store_work(h->store).wal_pages;
        h->is_checkpointing =
            uv_queue_work(h->config.loop, &h->checkpoint, run_checkpoint, after_checkpoint) == 0;
    }
}

/* Does the work of every HOST_CHECKPOINT_MS. */
static void tick_slowly(struct host *h)
{
    check_space(h);
    if (free_space_tick(&h->space, h->replica, host_lacks_log(h)) && h->ops.restart != nullptr) {
        host_end_run(h);
        h->ops.restart(h->ops.data);
    }
    check_clock(h);
    host_exit_if_outdated(&h->config, &h->ops, h->replica, h->store);
    host_fence_dial_formers(h->mesh, h->store, h->config.replica.node);
    if (record_log(h) != 0) {
        host_fatal(h, "the file `identity` cannot be written");
    }
    start_checkpoint(h);
}

static void tick(void *data)
{
    struct host *h = data;
    const uint64_t now = uv_now(h->config.loop);

    if (h->is_closing) {
        return;
    }
    (void)uv_timer_stop(&h->tick);
    h->tick_at = now + HOST_TICK_MS;
    mesh_tick(h->mesh);
    h->is_owner_busy = h->ops.tick != nullptr && h->ops.tick(h->ops.data);
    if (store_applied_index(h->store) != h->space_index || h->space.is_shrinking) {
        check_space(h); /* a storm can use up a small reserve within a second */
    }
    if (is_wal_racing(h) || free_space_wants_checkpoint(&h->space)) {
        start_checkpoint(h);
    }
    replica_tick(h->replica);
    if (peer_files_are_urgent(&h->files, h->replica)) {
        start_checkpoint(h); /* save now: the peer that reported it may be down at our next start */
    }
    if (now >= h->slow_at) {
        h->slow_at = now + HOST_CHECKPOINT_MS;
        tick_slowly(h);
    }
}

static void on_tick(uv_timer_t *timer)
{
    tick(timer->data);
}

/* ---- Opening the data directory and the Raft log */

static int refuse(const struct host *h, enum host_outcome outcome, const char *reason)
{
    log_error("data-folder", "path=%s reason=\"%s\"", h->config.dir, reason);
    return (int)outcome;
}

static int refuse_identity(const struct host *h, int outcome)
{
    const bool is_bad = outcome != IDENTITY_IN_USE && outcome != IDENTITY_NOT_WRITABLE &&
                        outcome != IDENTITY_NO_SPACE;

    return refuse(h, is_bad ? HOST_BAD_IDENTITY : HOST_REFUSED, identity_outcome_text(outcome));
}

/* Refuses a log whose file `identity` was missing. Deletes the file that this start has made, or
 * the next start would use the log under another incarnation. */
static int refuse_log_without_identity(const struct host *h)
{
    char path[PATH_MAX];

    if (dir_path(h->config.dir, "identity", path)) {
        (void)unlink(path);
    }
    return refuse_identity(h, IDENTITY_UNREADABLE);
}

/* Opens the data directory, and reads its small files. Returns what host_open() does. */
static int open_identity(struct host *h)
{
    uint64_t sequence;
    struct identity_options options = {
        .dir = h->config.dir,
        .cluster = h->config.replica.cluster,
        .node = h->config.replica.node,
        .wall = turn_clock_wall(h->config.clock),
        .last_boot = store_last_command(h->store, h->config.replica.node, &sequence),
    };
    int r = data_dir_open(&h->identity, &options);

    if (r > 0) {
        return refuse_identity(h, r);
    }
    if (r < 0) {
        log_error("data-folder", "path=%s reason=\"%s\"", h->config.dir, err_str(r));
        return r;
    }
    h->config.replica.incarnation = h->identity.incarnation;
    h->config.replica.boot_id = h->identity.boot_id;
    h->config.replica.stopped = stopped_file_read(h->config.dir, h->identity.incarnation);
    h->config.replica.suspicion = birth_file_read(h->config.dir);
    reached_file_read(h->config.dir, &h->config.replica.reached);
    h->files.reached = h->config.replica.reached;
    places_file_read(h->config.dir, &h->files.addresses);
    h->config.replica.rival = host_fence_read_rival(h->config.dir);
    if (dir_switch_is_fenced(h->config.dir, &(uint64_t){})) {
        h->config.replica.joins = true;
        /* A fenced node that has lost a log since had rejoined, and now rejoins by itself. */
        h->config.replica.is_fenced = h->identity.former == 0;
    }
    if (h->identity.former != 0) {
        h->config.replica.rejoins = true;
        h->config.replica.joins = h->config.replica.joins || !h->identity.is_formed;
        stored_members_load(&h->config.replica, h->store);
    }
    return 0;
}

/* Moves aside a log that lacks acknowledged entries. Returns an error as host_open() does. */
static int set_log_aside(struct host *h)
{
    stored_members_load(&h->config.replica, h->store);
    if (h->config.replica.n_members < 2) {
        return refuse(
            h, HOST_BAD_LOG, "its log is damaged, and there is no other node that has it");
    }

    int r = data_dir_set_log_aside(&h->identity, h->config.dir);

    return r == 0 ? ERR_CORRUPT : r;
}

bool host_lacks_log(const struct host *h)
{
    return h->identity.former != 0;
}

static void on_log_loaded(void *data, const struct loaded_log *log)
{
    struct host *h = data;

    end_on_error(h, free_space_log_loaded(&h->space, log, h->replica));
}

/* Opens the Raft log, and checks it against the identity. Returns what host_open() does. */
static int open_disk(struct host *h)
{
    char dir[PATH_MAX];
    struct raft_disk_options options = {
        .loop = h->config.loop,
        .dir = dir,
        .data = h,
        .send = send_raft,
        .ticked = tick,
        .fatal = host_fatal,
        .loaded = h->identity.is_formed && !host_lacks_log(h) ? on_log_loaded : nullptr,
    };
    int r = snprintf(dir, sizeof dir, "%s/raft", h->config.dir);

    if (r >= (int)sizeof dir) {
        return refuse(h, HOST_REFUSED, "its path is too long");
    }
    r = raft_disk_new(&h->disk, &options);
    if (r == RAFT_DISK_DAMAGED) {
        return h->identity.is_new ? refuse_log_without_identity(h) : set_log_aside(h);
    }
    if (r != 0) {
        return r > 0 ? HOST_REFUSED : r;
    }
    if (h->identity.is_formed && raft_disk_is_pristine(h->disk)) {
        log_error("log-damaged", "path=%s reason=\"it is gone\"", dir);
        return set_log_aside(h);
    }
    if (h->identity.is_new && !raft_disk_is_pristine(h->disk)) {
        return refuse_log_without_identity(h);
    }
    return 0;
}

/* ---- Starting */

static void warm(uv_work_t *)
{
}

static void after_warming(uv_work_t *work, int)
{
    struct host *h = work->data;

    h->is_warming = false;
    if (h->is_abandoned) {
        free(h);
    } else {
        maybe_closed(h);
    }
}

/* Starts libuv's workers with all signals blocked: libraft mistakes an interrupted
 * posix_fallocate() for a disk error. */
static void start_workers(struct host *h)
{
    char n[8];
    sigset_t all, before;

    (void)snprintf(n, sizeof n, "%d", HOST_WORKERS);
    (void)setenv("UV_THREADPOOL_SIZE", n, 0);
    (void)sigfillset(&all);
    (void)pthread_sigmask(SIG_BLOCK, &all, &before);
    h->warming.data = h;
    h->is_warming = uv_queue_work(h->config.loop, &h->warming, warm, after_warming) == 0;
    (void)pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

static int open_tls(struct host *h)
{
    struct tls_config config;
    int r;

    if (h->config.tls == nullptr) {
        log_warning(
            "no-tls",
            "next=\"whoever reaches the peer port can assign addresses: leasehold pki init\"");
        return 0;
    }
    config = *h->config.tls;
    config.cluster = h->config.replica.cluster;
    config.node = h->config.replica.node;
    r = tls_new(&h->tls, &config);
    if (r == 0) {
        keys_file_read(h->config.dir, &h->files.keys);
        tls_set_keys(h->tls, &h->files.keys);
    }
    return r > 0 ? HOST_REFUSED : r;
}

static int open_mesh(struct host *h)
{
    struct mesh_config config = {
        .loop = h->config.loop,
        .tls = h->tls,
        .node = h->config.replica.node,
        .incarnation = h->identity.incarnation,
        .boot_id = h->identity.boot_id,
        .former = h->identity.former,
        .n_members = h->config.replica.n_members,
        .addresses = h->files.addresses,
        .joining = h->config.joining,
    };
    struct mesh_ops ops = {
        .data = h,
        .cluster_id = cluster_id,
        .incarnation = incarnation,
        .members_index = members_index,
        .applied_index = applied_index,
        .level = level,
        .is_removed = is_removed,
        .receive = receive,
        .receive_raft = receive_raft,
        .awaits = awaits,
        .commit_index = commit_index,
        .peer_changed = peer_changed,
        .other_dir = other_dir,
        .is_snapshot_sound = is_snapshot_sound,
        .refused = refused,
        .foreign = foreign,
        .fence = fence,
        .fenced = fenced,
        .fatal = host_fatal,
    };

    memcpy(config.cluster, h->config.replica.cluster, sizeof config.cluster);
    memcpy(config.members, h->config.replica.members, sizeof config.members);
    if (h->config.listen != nullptr) {
        (void)snprintf(config.listen, sizeof config.listen, "%s", h->config.listen);
    }
    return mesh_new(&h->mesh, &config, &ops);
}

/* Opens all that the replica needs. Returns what host_open() does. */
static int open_parts(struct host *h)
{
    int r = free_space_open(&h->space, h->config.dir, h->store, h->config.space_min);

    if (r != 0) {
        return r;
    }
    r = open_identity(h);
    if (r != 0) {
        return r;
    }
    r = open_tls(h);
    if (r != 0) {
        return r;
    }
    r = open_disk(h);
    if (r != 0) {
        return r;
    }
    return open_mesh(h);
}

static int open_replica(struct host *h)
{
    struct replica_ops ops = {
        .data = h,
        .monotonic = monotonic,
        .wall = wall,
        .has_time_server = has_time_server,
        .send = send_message,
        .own_networks = own_networks,
        .gossip_fill = gossip_fill,
        .gossip_received = gossip_received,
        .denies_claim = denies_claim,
        .fatal = host_fatal,
        .members_changed = members_changed,
        .has_space = has_space,
        .database = database,
        .disk_hangs = disk_hangs,
        .is_ready = is_ready,
        .write_loans = write_loans,
    };
    struct replica_config config = h->config.replica;
    uint8_t *buffer = nullptr;

    config.loans = loans_file_read(h->config.dir, h->identity.incarnation, &buffer);
    h->loans = (struct loans_writer){
        .loop = h->config.loop,
        .dir = h->config.dir,
        .incarnation = h->identity.incarnation,
        .done = on_loans_written,
        .data = h,
    };

    const int r = replica_new(&h->replica, &config, raft_disk_io(h->disk), h->store, &ops);

    free(buffer);
    return r;
}

/* Starts Raft on the log, and then the mesh. Returns what host_open() does. */
static int start(struct host *h)
{
    bool is_pristine = raft_disk_is_pristine(h->disk);
    int r;

    check_space(h); /* first, so that a full disk is named even if Raft cannot start on it */
    r = replica_start(h->replica, is_pristine);
    if (r == ERR_CORRUPT) {
        return set_log_aside(h);
    }
    if (r == 0 &&
        identity_is_damaged(&h->identity, replica_known_dir(h->replica, h->identity.node))) {
        return refuse_identity(h, IDENTITY_UNREADABLE);
    }
    if (r == 0) {
        free_space_log_accepted(&h->space);
        check_space(h);
        r = record_log(h);
    }
    check_clock(h);
    host_fence_dial_formers(h->mesh, h->store, h->config.replica.node);
    return r == 0 ? mesh_open(h->mesh) : r;
}

static void start_timers(struct host *h)
{
    (void)uv_prepare_init(h->config.loop, &h->turn);
    (void)uv_timer_init(h->config.loop, &h->tick);
    h->n_handles += 2;
    h->turn.data = h;
    h->tick.data = h;
    h->checkpoint.data = h;
    (void)uv_prepare_start(&h->turn, on_turn);
    (void)uv_timer_start(&h->tick, on_tick, 0, 0); /* before the first packet is read */
    h->slow_at = uv_now(h->config.loop) + HOST_CHECKPOINT_MS;
}

/* Frees everything after a refusal. A failure after Raft has started ends the process instead. */
static void abandon(struct host *h)
{
    h->mesh = mesh_free(h->mesh);
    h->tls = tls_destroy(h->tls);
    h->disk = raft_disk_free(h->disk);
    identity_close(&h->identity);
    h->is_abandoned = true;
    if (!h->is_warming) {
        free(h);
    }
}

int host_open(
    struct host **ret_host,
    const struct host_config *config,
    const struct host_ops *ops,
    struct store *store)
{
    struct host *h = calloc(1, sizeof *h);
    int r;

    if (h == nullptr) {
        return ERR_NOMEM;
    }
    h->config = *config;
    h->ops = *ops;
    h->store = store;
    h->files.store = store;
    h->identity.lock = -1;
    start_workers(h);
    r = open_parts(h);
    if (r != 0) {
        abandon(h);
        return r;
    }
    r = open_replica(h);
    if (r != 0) {
        return r;
    }
    r = settings_ahead_init(&h->ahead, h->config.loop, store);
    if (r != 0) {
        return r;
    }
    r = start(h);
    if (r != 0) {
        return r;
    }
    r = store_checkpointer_new(store, &h->checkpointer); /* after any compaction */
    if (r != 0) {
        return r;
    }
    start_timers(h);
    *ret_host = h;
    return 0;
}

/* ---- Closing (tests only): the mesh first, so that no send outlives Raft */

static void on_replica_closed(void *data)
{
    struct host *h = data;

    h->is_replica_closed = true;
    maybe_closed(h);
}

static void on_ahead_closed(void *data)
{
    struct host *h = data;

    h->is_ahead_closed = true;
    maybe_closed(h);
}

static void on_mesh_closed(void *data)
{
    struct host *h = data;

    replica_close(h->replica, on_replica_closed, h);
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct host *h = handle->data;

    h->n_handles--;
    maybe_closed(h);
}

static void maybe_closed(struct host *h)
{
    if (h->is_replica_closed && h->n_handles == 0 && !h->is_warming && !h->is_checkpointing &&
        !h->loans.is_busy && h->is_ahead_closed && !h->has_called_closed) {
        h->has_called_closed = true;
        h->closed(h->closed_data);
    }
}

void host_close(struct host *h, void (*closed)(void *data), void *data)
{
    require(!h->is_closing);
    h->is_closing = true;
    h->closed = closed;
    h->closed_data = data;
    uv_close((uv_handle_t *)&h->turn, on_handle_closed);
    uv_close((uv_handle_t *)&h->tick, on_handle_closed);
    settings_ahead_close(&h->ahead, on_ahead_closed, h);
    mesh_close(h->mesh, on_mesh_closed, h);
}

struct host *host_free(struct host *h)
{
    if (h != nullptr) {
        require(h->has_called_closed);
        h->replica = replica_free(h->replica);
        h->mesh = mesh_free(h->mesh);
        h->tls = tls_destroy(h->tls);
        h->disk = raft_disk_free(h->disk);
        h->checkpointer = store_checkpointer_free(h->checkpointer);
        settings_ahead_deinit(&h->ahead);
        identity_close(&h->identity);
        free(h);
    }
    return nullptr;
}
