#ifndef REPLICATION_PEER_HOST_H
#define REPLICATION_PEER_HOST_H

#include <uv.h>

#include "replication/peer/mesh.h"
#include "replication/peer/tls.h"
#include "replication/peer/turn_clock.h"
#include "replication/replica.h"

/*
 * Runs a replica in production, on a libuv loop. The simulator replaces this module.
 *
 * It wires together the data directory's identity, the certificates, Raft's disk, the peer
 * connections (mesh) and the replica. Before the loop blocks, it calls replica_turn(), sends the
 * resulting messages, and then lets the replica commit to the database. It also monitors free disk
 * space, and runs WAL checkpoints on a worker.
 *
 * Waking up is most of what an idle node does, so all periodic work shares one tick. That follows
 * each tick of Raft. Unless the node is at rest, it also comes HOST_TICK_MS after the last one.
 */
struct host;

constexpr int HOST_TICK_MS = 50;
constexpr int HOST_CHECKPOINT_MS = 1000;
/* threads in libuv's pool, for Raft's slow writes, snapshots and checkpoints */
constexpr int HOST_WORKERS = 8;

struct host_config {
    uv_loop_t *loop;
    struct turn_clock *clock; /* the loop's; borrowed */
    const char *dir;          /* the data directory; must exist */
    const char *listen;       /* nullptr: this node's member address */
    /* Certificates; cluster and node are filled in. nullptr: plain TCP, for tests and `tls:
     * none`. */
    const struct tls_config *tls;
    struct mesh_joining joining;
    uint64_t space_min; /* bytes of free disk below which leases are refused; 0: by the budget */
    /* incarnation and boot_id are filled in from the file `identity` */
    struct replica_config replica;
};

struct host_ops {
    void *data;
    /* The next four are passed on to the replica: see replica_ops. */
    unsigned (*own_networks)(void *data, struct network_status networks[NETWORKS_MAX]);
    void (*gossip_fill)(void *data, struct gossip *ret_gossip);
    void (*gossip_received)(void *data, uint32_t node, const struct gossip *gossip);
    bool (*denies_claim)(void *data, const struct peer_claim *claim);
    [[gnu::noreturn]] void (*fatal)(void *data, const char *reason);
    /* Sends the Wake-on-LAN packet that another node requests. May be nullptr. */
    void (*wake)(void *data, const struct peer_wake *wake);
    /* Does the owner's periodic work. Returns whether the next tick must come within HOST_TICK_MS.
     * May be nullptr. */
    bool (*tick)(void *data);
    /* Sends the replies to clients of this loop iteration. May be nullptr. */
    void (*flush)(void *data);
    /* Restarts the process, which must not answer another client: a recovery has replaced the
     * cluster, and the next start moves its files aside. nullptr: calls `fatal`. */
    [[gnu::noreturn]] void (*restart)(void *data);
};

enum host_outcome {
    HOST_REFUSED = 1, /* unusable data directory or certificate; logged with the fix */
    /* These are logged without a fix, which depends on the kind of node. */
    HOST_BAD_IDENTITY, /* the file `identity` is damaged, missing, or not that of this node */
    HOST_BAD_LOG,      /* the log is damaged, and no other node has it */
};

/* The fatal error of a node that a member refuses, and that its own log does not record. */
extern const char host_not_admitted[];

/*
 * Opens the data directory, bootstraps the cluster if the directory is new, starts Raft and listens
 * for peers. @store is borrowed. Returns 0, a host_outcome or ERR_*. A failure is logged, and the
 * process must then end.
 */
[[nodiscard]] int host_open(
    struct host **ret_host,
    const struct host_config *config,
    const struct host_ops *ops,
    struct store *store);

/* Stops the node from making loans, and saves in the file `stopped` what this run has lent, unless
 * it has signed off in the log. Call it just before the process ends. */
void host_end_run(struct host *h);

/* Reloads the certificates now. They are checked for changes every minute anyway. */
void host_reload(struct host *h);

struct replica *host_replica(struct host *h);
struct mesh *host_mesh(const struct host *h);

/* Returns whether a reader keeps SQLite's WAL from restarting: true from event=database-held until
 * event=database-released. */
bool host_is_database_pinned(const struct host *h);

/* Closes the host, for tests; a server just exits, since nothing needs to be flushed. @closed is
 * called from the loop when nothing is in flight. Call host_free() after it, not from it. */
void host_close(struct host *h, void (*closed)(void *data), void *data);
struct host *host_free(struct host *h);

/* Returns whether the node has set a damaged log aside, and has no whole copy yet. */
bool host_lacks_log(const struct host *h);

#endif
