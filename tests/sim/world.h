#ifndef SIM_WORLD_H
#define SIM_WORLD_H

#include "base/bytes.h"
#include "sim/event.h"
#include "sim/random.h"

/*
 * The simulated world: virtual time, the random generator, the current faults, and the network
 * between the nodes.
 *
 * Nodes are numbered from 1 to n_nodes. Number 0 is the world itself, with the clients. "True time"
 * is the time of the event queue, which no node can read.
 */
constexpr int SIM_FIRST_MAX = 5;  /* initial members of a cluster */
constexpr int SIM_NODES_MAX = 12; /* nodes in a whole run; numbers are not reused */

struct node;
struct lan;
struct check;

struct world_faults {
    unsigned loss_per_mille;     /* of each message between nodes */
    unsigned lan_loss_per_mille; /* of each DHCP datagram */
    unsigned latency_max;        /* ms between nodes */
    unsigned disk_max;           /* ms for a write */
    unsigned shared_disk_ms;     /* ms that each write of each disk takes beside that */
    unsigned mean_ms;            /* between faults */
};

/* The faults of a node's disk. */
struct world_disk {
    int64_t slow_until; /* writes take up to SIM_STALL_MAX_MS */
    int64_t hangs_until;
    int64_t stuck_until; /* the file of loans can be neither written nor removed */
    bool is_full;
    bool fails_next; /* the next write to the log */
    bool has_failed; /* since the node's start, so it may exit */
};

constexpr int SIM_STALL_MAX_MS = 3000;

constexpr int SIM_STEPS_MAX = 64;

/* From true time @at on, a host's monotonic clock continues from @steady. */
struct world_step {
    int64_t at, steady, ppm; /* ppm: how much too fast it runs */
};

/* The clocks of a host (sim/machine.h). */
struct world_machine {
    /* The latest steps of the monotonic clock. Without any, it shows true time. */
    struct world_step steps[SIM_STEPS_MAX];
    unsigned n_steps;
    int64_t goes_on_at;  /* the host is paused until then */
    int64_t wall_offset; /* a small, harmless error that even a right clock has */
    int64_t wall_error, wall_since, slew_ppm;
    bool has_time_server;
};

/* Log entries between two snapshots, and entries kept behind a snapshot. */
struct world_snapshots {
    unsigned threshold, trailing;
};

/* Where a node or a client is during a cut of sim/sides.h. */
enum world_side { SIDE_BOTH, SIDE_MAIN, SIDE_BRANCH };

constexpr int LAN_CLIENTS_MAX = 256;

struct world {
    uint64_t seed;
    struct event_queue queue;
    struct random random;
    struct world_faults faults;
    unsigned n_first;                               /* initial members */
    unsigned n_nodes;                               /* nodes created so far */
    bool is_retired[SIM_NODES_MAX + 1];             /* failed for good, or removed and exited */
    struct node *nodes[SIM_NODES_MAX + 1];          /* by number; [0] unused */
    bool cut[SIM_NODES_MAX + 1][SIM_NODES_MAX + 1]; /* between nodes, per direction */
    bool lan_cut[SIM_NODES_MAX + 1];                /* the node's cable to the clients */
    unsigned island;  /* the node that is isolated with its clients; 0: none */
    unsigned n_roams; /* with each, other clients are those of the island */
    enum world_side node_sides[SIM_NODES_MAX + 1], client_sides[LAN_CLIENTS_MAX + 1];
    struct world_machine machines[SIM_NODES_MAX + 1];
    struct world_disk disks[SIM_NODES_MAX + 1];
    struct world_snapshots snapshots[SIM_NODES_MAX + 1];
    bool reports_send_errors; /* sending to a node that is down or cut off returns an error */
    int64_t last_delivery[SIM_NODES_MAX + 1][SIM_NODES_MAX + 1];
    uint32_t headroom_s; /* of the only subnet */
    uint32_t lease_s, lease_max_s;
    uint32_t least_headroom_s; /* whatever the operator draws */
    bool serves;               /* the operator wants `without-quorum: serve` */
    bool serves_alone;         /* and `pair-serves-alone` */
    uint32_t spare;
    uint32_t pool_first;
    unsigned pool_size, upper_pool_size; /* of IPv4: on the LAN, and behind the relay */
    unsigned n_clients, n_clients6;
    uint32_t scale; /* factor for the times of clients and operators */
    unsigned pace;  /* factor for the nodes' timers, which cost the most in a long run */
    int64_t run_ms; /* duration of the faults */
    /* A paused process later reads what has reached its host, even if the link was cut since. */
    bool has_buffers;
    bool was_removed_selected; /* a client requested the offer of a removed node (members.h) */
    bool has_fences;           /* a recovery may replace the cluster (successor.h) */
    bool has_lost_leases;      /* there was a recovery or a restore */
    uint64_t successor_id;     /* of the cluster that the last recovery made; 0: none */
    bool
        is_replaced[SIM_NODES_MAX + 1]; /* its log is of such a cluster: unchecked; [0]: backup.c */
    bool detects_no_conflicts;          /* `conflict-detection: no` */
    bool keeps_history;                 /* all of it, instead of a few rows */
    bool shares_load;                   /* no `delay-threshold` */
    struct lan *lan;
    struct check *check;
    char dir[64]; /* of the databases */
    bool is_verbose;
};

/* Returns @ms times world.scale. */
static inline int64_t world_ms(const struct world *w, int64_t ms)
{
    return ms * w->scale;
}

/* Schedules @e in the current life of its node. */
void world_schedule(struct world *w, const struct event *e);

/* Calls @act with @a and @b after @ms. */
void world_after(
    struct world *w,
    int64_t ms,
    void (*act)(struct world *w, unsigned a, unsigned b),
    unsigned a,
    unsigned b);

/* If @node is paused, schedules @fire for when it resumes and returns true; else returns false. */
bool world_defer(
    struct world *w, unsigned node, void (*fire)(void *data), void (*drop)(void *data), void *data);

/* Returns when a message that @node sends now is on the wire: later if it is blocked on its
 * disk. */
int64_t world_leaves_at(const struct world *w, unsigned node);

/* Sends a copy of @message between two nodes. It arrives in order after a delay, or is lost. */
void world_transmit(struct world *w, unsigned from, unsigned to, struct bytes message);

/* Prints a line of the trace, with --verbose. */
[[gnu::format(printf, 2, 3)]] void world_trace(const struct world *w, const char *format, ...);

/* Reports a violated invariant, and exits with status 1. */
[[noreturn, gnu::format(printf, 2, 3)]] void world_fail(
    const struct world *w, const char *format, ...);

#endif
