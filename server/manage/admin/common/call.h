#ifndef SERVER_ADMIN_COMMON_CALL_H
#define SERVER_ADMIN_COMMON_CALL_H

#include <jansson.h>
#include <uv.h>

#include "base/arena.h"
#include "server/config/role_networks.h"
#include "server/manage/admin/common/sources.h"

/*
 * Synchronous calls from an HTTP thread to the loop thread, which owns the node's state.
 *
 * The HTTP thread queues a call and blocks. The loop thread runs it, at once or after a Raft
 * proposal completes, and wakes the caller. Both threads hold a reference, so a caller that times
 * out does not free memory that the loop thread still writes to.
 */
enum call_kind {
    CALL_PING,
    CALL_READ,    /* runs a task that only reads the state */
    CALL_AWAIT,   /* runs a task that proposes nothing, and ends later by call_complete() */
    CALL_DIGEST,  /* gets this node's state digest at a log index */
    CALL_PROPOSE, /* proposes one command to the Raft log */
    CALL_BULK,    /* proposes many in one loop iteration, so that they share log entries */
    CALL_LEAD,    /* starts a leadership transfer to `node`, without waiting for it */
};

constexpr int CALL_WAIT_MS = 10000; /* default timeout of the HTTP thread */
constexpr int CALL_PING_WAIT_MS = 2000;
constexpr int CALL_PROPOSE_MS = 5000; /* timeout of a proposal */
/* for how long an item that awaits the end of a hold is repeated */
constexpr int CALL_REPEAT_MS = 7000;
constexpr int CALL_DETAIL_MAX = 400;
constexpr int CALLS_MAX = 64;
constexpr int CALL_ITEMS_MAX = 1024; /* below PROPOSALS_MAX, to leave capacity for DHCP clients */

struct call;
struct status;

/* One command of a CALL_BULK. */
struct call_item {
    struct command command;
    bool is_wanted;   /* set by prepare() if it is to be proposed */
    bool is_waiting;  /* proposed, but no result yet */
    bool awaits_hold; /* set by prepare(): OUTCOME_TAKEN closes a hold, so a repeat will succeed */
    const char *detail;  /* error message, or nullptr */
    const char *network; /* name of its network, or nullptr */
    struct ip4 address;  /* its IPv4 address */
    struct result result;
    struct proposal proposal;
    struct call *call;
};

/* The callbacks of a call. They run on the loop thread. */
struct call_task {
    /*
     * Fills in call->command, or marks the wanted call->items. Returns false to finish the call
     * without a proposal; an error is then in result.outcome and `detail`. For a CALL_READ it does
     * all the work, and its return value is ignored. For a CALL_AWAIT it returns whether it has
     * started something, and then sets call->abandon.
     */
    bool (*prepare)(struct call *call, const struct admin_sources *sources);
    /* Writes to `detail` why the state machine refused the command. May be nullptr. */
    void (*explain)(struct call *call, const struct admin_sources *sources);
};

struct call {
    enum call_kind kind;
    const struct call_task *task; /* CALL_PROPOSE, CALL_BULK, CALL_READ, CALL_AWAIT */
    void *input;                  /* argument of the task, in the arena */
    struct arena arena;           /* owns the memory of `input` and `command` */
    char author[AUTHOR_MAX + 1];  /* for the audit log; handler_call() sets it */
    struct bytes import_file;     /* likewise; bulk_call() sets it, in the arena */
    uint64_t part_of, undoes;     /* as in struct command; handler_call() sets them */
    bool has_token;               /* a cluster token permits the call; handler_call() sets it */
    uint8_t token[CLUSTER_TOKEN_HASH_SIZE];
    struct role_networks networks; /* to which the caller is limited; handler_call() sets them */
    bool is_own_password;          /* it changes nothing else, so every role may */
    bool needs_all_commits;        /* the task runs after a quorum read */
    struct command command;
    struct call_item *items; /* CALL_BULK; in the arena */
    unsigned n_items, n_unanswered;
    uint64_t repeat_until; /* loop time */
    bool signs_each;       /* CALL_BULK: it is no import, so the audit log gets every item */
    bool is_prompt; /* CALL_BULK: finish on commit, without waiting for the nodes to apply it */

    struct network_map *map; /* more input of the task, which is freed with the call; or nullptr */

    struct status *status; /* result of status_call_new(); in the arena */
    json_t *json;          /* result of a CALL_READ, or extra response fields of a change */

    /* CALL_AWAIT: cancels what the task has started, because the node stops */
    void (*abandon)(struct call *call, const struct admin_sources *sources);

    uint32_t node;    /* CALL_LEAD: the new leader */
    int lead_outcome; /* CALL_LEAD: result of replica_transfer() */

    uint64_t digest_index; /* CALL_DIGEST: the log index */
    bool has_digest;       /* CALL_DIGEST: `digest` is valid */
    struct digest digest;

    struct result result;         /* for a CALL_BULK, of the last item that succeeded */
    char detail[CALL_DETAIL_MAX]; /* error message; may be empty */
    const char *note;             /* warning in a successful response, or nullptr */
    uint64_t version;             /* resulting version; 0: use the log index */
    uint64_t id;                  /* ID of the affected reservation, or 0 */
    uint64_t obstacle;            /* ID of the reservation that causes a refusal, or 0 */
    bool has_majority;
    bool is_unauthorized; /* the token had ended, for all of the call or some of its items */
    bool is_forbidden;    /* it reaches beyond `networks`, so nothing was proposed; see `detail` */
    bool is_unchanged;    /* already in the desired state: nothing was proposed */
    unsigned n_lagging;   /* reachable nodes that did not confirm the entry in time */
    uint32_t lagging[MEMBERS_MAX];

    struct calls *queue;
    struct call *next;
    struct proposal proposal;
    struct confirmation confirmation;
    bool is_confirming;       /* waits for a quorum read before its rights are checked */
    bool is_held;             /* deferred until replica_is_ready() */
    bool has_result;          /* the proposal has completed */
    unsigned n_polls;         /* since the proposal completed */
    unsigned n_polls_applied; /* since this node applied the entry */
    unsigned n_polls_spread;  /* since this node's database has the entry */
    bool is_done;
    unsigned n_references;
};

struct calls;

enum call_outcome {
    CALL_STOPPING = 1, /* the node is shutting down, or the queue is full */
    CALL_TIMEOUT = 2,  /* the loop thread did not respond in time */
};

[[nodiscard]] int calls_new(
    struct calls **ret_calls, uv_loop_t *loop, const struct admin_sources *sources);

/* Fails all pending and future calls with CALL_STOPPING. Loop thread only. */
void calls_stop(struct calls *c);

/* Call on the loop thread, after calls_stop() and after all other threads have ended. Returns
 * nullptr. */
struct calls *calls_free(struct calls *c);

/* Allocates a call, on an HTTP thread. Returns nullptr when out of memory. */
struct call *call_new(enum call_kind kind);

/* Queues @call and waits for it. Returns 0 with the result in @call, or a call_outcome. */
[[nodiscard]] int call_make(struct calls *c, struct call *call, unsigned wait_ms);
struct call *call_free(struct call *call);

/* Ends a CALL_AWAIT. Loop thread only, and not from within its task. */
void call_complete(struct call *call);

/* For tasks: returns whether @node is a member that this node hears. */
bool call_is_reachable(const struct admin_sources *sources, uint32_t node);

#endif
