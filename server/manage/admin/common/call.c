#include "server/manage/admin/common/call.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/check.h"
#include "base/err.h"
#include "base/monotonic.h"
#include "server/manage/admin/common/feature_level.h"
#include "server/manage/admin/common/node_hosts.h"
#include "server/manage/admin/common/permit.h"
#include "storage/db/present.h"
#include "storage/store_deferral.h"
#include "storage/store_tokens.h"

constexpr int CALL_POLL_MS = 2;
constexpr int CALL_POLLS_MAX = 2000 / CALL_POLL_MS; /* until this node has applied the entry */
constexpr int CALL_POLLS_APPLIED =
    60 / CALL_POLL_MS; /* then until SQLite has it; a tight disk delays that */
constexpr int CALL_POLLS_SPREAD =
    3000 / CALL_POLL_MS; /* then until the other reachable nodes have it */
constexpr int CALL_REPEAT_POLLS = 250 / CALL_POLL_MS; /* between two proposals of an item */

struct calls {
    pthread_mutex_t lock; /* guards everything up to `wake` and the shared fields of a call */
    pthread_cond_t answered;
    struct call *first, *last;        /* queue of calls that have not started */
    struct call *proposed[CALLS_MAX]; /* calls that await a result; loop thread only */
    unsigned n_waiting;
    bool is_stopped;

    /* An eventfd. uv_async_send() is avoided: the loop would spin until the sender returns. */
    int wake;

    /* Allocated separately, because libuv uses a handle until its close callback. */
    uv_poll_t *woken;
    uv_timer_t *poll_timer; /* runs while a call is deferred, or waits to be applied */
    struct admin_sources sources;
};

/* --- HTTP threads --- */

struct call *call_new(enum call_kind kind)
{
    struct call *call = calloc(1, sizeof *call);

    if (call != nullptr) {
        call->kind = kind;
        call->n_references = 1;
        arena_init(&call->arena);
    }
    return call;
}

static void call_destroy(struct call *call)
{
    arena_deinit(&call->arena);
    json_decref(call->json);
    (void)network_map_free(call->map);
    free(call);
}

/* Drops a reference, and returns true if it was the last. Once the call has been queued, the lock
 * must be held. */
static bool call_drop(struct call *call)
{
    call->n_references--;
    return call->n_references == 0;
}

struct call *call_free(struct call *call)
{
    if (call == nullptr) {
        return nullptr;
    }

    struct calls *c = call->queue;

    if (c != nullptr) {
        (void)pthread_mutex_lock(&c->lock);
    }

    bool is_last = call_drop(call);

    if (c != nullptr) {
        (void)pthread_mutex_unlock(&c->lock);
    }
    if (is_last) {
        call_destroy(call);
    }
    return nullptr;
}

int call_make(struct calls *c, struct call *call, unsigned wait_ms)
{
    struct timespec deadline = monotonic_in(wait_ms);
    int r = 0;

    (void)pthread_mutex_lock(&c->lock);
    if (c->is_stopped || c->n_waiting >= CALLS_MAX) {
        (void)pthread_mutex_unlock(&c->lock);
        return CALL_STOPPING;
    }
    call->queue = c;
    call->n_references++; /* for the loop thread */
    *(c->last == nullptr ? &c->first : &c->last->next) = call;
    c->last = call;
    c->n_waiting++;
    (void)pthread_mutex_unlock(&c->lock); /* before the wakeup, so the loop never blocks on it */
    (void)eventfd_write(c->wake, 1);
    (void)pthread_mutex_lock(&c->lock);
    while (!call->is_done && r == 0) {
        r = pthread_cond_timedwait(&c->answered, &c->lock, &deadline);
    }
    if (call->is_done) {
        r = call->result.outcome == OUTCOME_TIMEOUT && c->is_stopped ? CALL_STOPPING : 0;
    } else {
        r = CALL_TIMEOUT;
    }
    (void)pthread_mutex_unlock(&c->lock);
    present_mark(); /* the caller has seen the state in memory */
    return r;
}

/* --- loop thread --- */

static void finish(struct calls *c, struct call *call)
{
    (void)pthread_mutex_lock(&c->lock);
    call->is_done = true;
    c->n_waiting--;

    bool is_last = call_drop(call);

    (void)pthread_cond_broadcast(&c->answered);
    (void)pthread_mutex_unlock(&c->lock);
    if (is_last) {
        call_destroy(call);
    }
}

/*
 * Returns true once the change is committed to this node's database, so that the API client can
 * read its own write. A follower gets the result from the leader, possibly before it has applied
 * the entry.
 */
static bool is_committed_locally(const struct calls *c, struct call *call)
{
    const struct store *store = c->sources.store;

    if (call->result.outcome != OUTCOME_DONE) {
        return true;
    }
    if (store_applied_index(store) < call->result.index) {
        return false;
    }
    return store_committed_index(store) >= call->result.index ||
           (!store_is_deriving(store) && call->n_polls_applied++ >= CALL_POLLS_APPLIED);
}

/* Records the reachable peers that have not yet reported that they applied the entry. */
static void find_lagging(const struct calls *c, struct call *call)
{
    struct replica_peer peers[MEMBERS_MAX];
    unsigned n = replica_peers(c->sources.replica, peers);

    call->n_lagging = 0;
    for (unsigned i = 0; i < n; i++) {
        if (!peers[i].is_self && peers[i].is_fresh && peers[i].applied_index < call->result.index) {
            call->lagging[call->n_lagging++] = peers[i].node;
        }
    }
}

/* Returns true once every reachable node has applied the change, or the wait has timed out. */
static bool is_applied_everywhere(const struct calls *c, struct call *call)
{
    if (call->result.outcome != OUTCOME_DONE) {
        return true;
    }
    find_lagging(c, call);
    return call->n_lagging == 0 || call->n_polls_spread++ >= CALL_POLLS_SPREAD;
}

static bool is_refused(const struct call *call)
{
    return call->result.outcome != OUTCOME_DONE && call->result.outcome != OUTCOME_TIMEOUT &&
           call->result.outcome != OUTCOME_OVERLOADED;
}

static bool is_over(const struct calls *c, struct call *call)
{
    if (call->is_prompt) {
        return true;
    }

    bool is_seen = is_committed_locally(c, call) ||
                   (!store_is_deriving(c->sources.store) && call->n_polls++ >= CALL_POLLS_MAX);

    return is_seen && is_applied_everywhere(c, call);
}

static void propose_one(struct calls *c, struct call *call, unsigned slot);
static bool repeat_items(struct calls *c, struct call *call);

/* Converts the times of @result from cluster time to wall-clock time. */
static void convert_times(const struct calls *c, struct result *result)
{
    const struct wall *wall = store_wall(c->sources.store);

    result->at = wall_of(wall, result->at);
    result->expires_at = wall_of(wall, result->expires_at);
    result->held_until = wall_of(wall, result->held_until);
}

static void conclude(struct calls *c, struct call *call)
{
    convert_times(c, &call->result);
    if (call->result.outcome == OUTCOME_UNSUPPORTED) {
        feature_level_explain_command(call, &c->sources);
    } else if (is_refused(call) && call->task->explain != nullptr) {
        call->task->explain(call, &c->sources);
    }
    finish(c, call);
}

static void on_poll(uv_timer_t *timer)
{
    struct calls *c = timer->data;
    unsigned n_waiting = 0;

    for (unsigned i = 0; i < CALLS_MAX; i++) {
        struct call *call = c->proposed[i];

        if (call == nullptr || (!call->has_result && !call->is_held)) {
            continue;
        }
        if (call->is_held) {
            c->proposed[i] = nullptr;
            propose_one(c, call, i);
            n_waiting += c->proposed[i] != nullptr;
        } else if (!repeat_items(c, call) && is_over(c, call)) {
            c->proposed[i] = nullptr;
            conclude(c, call);
        } else {
            n_waiting++;
        }
    }
    if (n_waiting == 0) {
        (void)uv_timer_stop(timer);
    }
}

/* Polls in the next turn, by which time a single node has committed the change. */
static void poll_soon(struct calls *c)
{
    (void)uv_timer_start(c->poll_timer, on_poll, 0, CALL_POLL_MS);
}

static void on_proposed(struct proposal *p, const struct result *result)
{
    struct call *call = p->data;

    call->result = *result;
    call->is_unauthorized = result->outcome == OUTCOME_UNAUTHORIZED;
    call->has_result = true;
    poll_soon(call->queue);
}

/* Called once for each item of a CALL_BULK; items that share a log entry complete together. */
static void on_item_proposed(struct proposal *p, const struct result *result)
{
    struct call_item *item = p->data;
    struct call *call = item->call;

    item->is_waiting = false;
    item->result = *result;
    call->n_unanswered--;
    call->is_unauthorized = call->is_unauthorized || result->outcome == OUTCOME_UNAUTHORIZED;
    if (result->outcome == OUTCOME_DONE && result->index >= call->result.index) {
        call->result = *result;
    }
    if (call->n_unanswered == 0) {
        call->has_result = true;
        poll_soon(call->queue);
    }
}

static unsigned free_slot(const struct calls *c)
{
    unsigned slot = 0;

    while (slot < CALLS_MAX && c->proposed[slot] != nullptr) {
        slot++;
    }
    ensure(slot < CALLS_MAX); /* call_make() limits the pending calls */
    return slot;
}

/* Returns whether the call's commands carry its token, so that apply checks it. */
static bool is_token_in_log(const struct calls *c, const struct call *call)
{
    return call->has_token && call->kind != CALL_LEAD &&
           store_has(c->sources.store, FEATURE_TOKEN_CHECKED);
}

static struct bytes token_for_log(const struct calls *c, const struct call *call)
{
    return bytes_of(call->token, is_token_in_log(c, call) ? sizeof call->token : 0);
}

/* Marks @command for the audit log. Returns false while the feature level has none. */
static bool sign(const struct calls *c, const struct call *call, struct command *command)
{
    if (call->author[0] == '\0' || !store_has(c->sources.store, FEATURE_AUDIT)) {
        return false;
    }
    command->author = bytes_of_text(call->author);
    command->import_file = call->import_file;
    command->part_of = call->part_of;
    command->undoes = call->undoes;
    return true;
}

/* An import is one event of the audit log: its first command has the author and the count. */
static void sign_import(const struct calls *c, struct call *call)
{
    struct command *first = nullptr;
    unsigned n = 0;

    for (unsigned i = 0; i < call->n_items; i++) {
        if (call->signs_each) {
            (void)sign(c, call, &call->items[i].command);
        } else if (call->items[i].is_wanted) {
            first = first == nullptr ? &call->items[i].command : first;
            n++;
        }
    }
    if (first != nullptr && sign(c, call, first)) {
        first->n_imported = n;
    }
}

static void propose_item(struct calls *c, struct call *call, struct call_item *item)
{
    item->call = call;
    item->command.token = token_for_log(c, call);
    item->proposal = (struct proposal){ .done = on_item_proposed, .data = item };
    item->is_waiting =
        replica_propose(c->sources.replica, &item->proposal, &item->command, CALL_PROPOSE_MS) == 0;
    item->result.outcome = OUTCOME_OVERLOADED; /* overwritten when a result arrives */
    call->n_unanswered += item->is_waiting;
}

static bool is_to_repeat(const struct call_item *item)
{
    return item->awaits_hold && item->result.outcome == OUTCOME_TAKEN;
}

/* Now and then proposes again the items that await the end of a hold. Returns false if there are
 * none, or their time is over. */
static bool repeat_items(struct calls *c, struct call *call)
{
    unsigned i = 0;

    while (i < call->n_items && !is_to_repeat(&call->items[i])) {
        i++;
    }
    if (i == call->n_items || uv_now(c->poll_timer->loop) >= call->repeat_until) {
        return false;
    }
    call->n_polls = (call->n_polls + 1) % CALL_REPEAT_POLLS;
    for (; i < call->n_items && call->n_polls == 0; i++) {
        struct command *command = &call->items[i].command;

        if (command->n_imported > 1) { /* the audit log has this import already */
            command->author = command->import_file = bytes_of(nullptr, 0);
            command->n_imported = 0;
        }
        if (is_to_repeat(&call->items[i])) {
            propose_item(c, call, &call->items[i]);
        }
    }
    call->has_result = call->n_unanswered == 0;
    return true;
}

/* Proposes the wanted items. Those that do not fit into the queue get OUTCOME_OVERLOADED. */
static void propose_items(struct calls *c, struct call *call, unsigned slot)
{
    call->result.outcome = OUTCOME_UNKNOWN; /* until an item succeeds */
    call->repeat_until = uv_now(c->poll_timer->loop) + CALL_REPEAT_MS;
    for (unsigned i = 0; i < call->n_items; i++) {
        if (call->items[i].is_wanted) {
            propose_item(c, call, &call->items[i]);
        }
    }
    if (call->n_unanswered == 0) {
        finish(c, call);
    } else {
        c->proposed[slot] = call;
    }
}

static enum outcome outcome_of(int r)
{
    return r == REPLICA_UNSUPPORTED ? OUTCOME_UNSUPPORTED
           : r == REPLICA_INVALID   ? OUTCOME_INVALID
                                    : OUTCOME_OVERLOADED;
}

static void propose_one(struct calls *c, struct call *call, unsigned slot)
{
    int r = 0;

    call->is_held = !replica_is_ready(c->sources.replica, &call->command);
    if (call->is_held) {
        c->proposed[slot] = call;
        (void)uv_timer_start(c->poll_timer, on_poll, CALL_POLL_MS, CALL_POLL_MS);
        return;
    }
    r = replica_propose(c->sources.replica, &call->proposal, &call->command, CALL_PROPOSE_MS);
    if (r == 0) {
        c->proposed[slot] = call;
        return;
    }
    call->result.outcome = outcome_of(r);
    conclude(c, call);
}

/* The survivor of a pair never gets quorum by waiting for a dead node, so it names the way out. */
static void explain_lost_partner(struct call *call, const struct admin_sources *sources)
{
    uint32_t voters[MEMBERS_MAX];
    uint64_t index = 0;
    char name[NODE_NAME_MAX];

    if (replica_voters(sources->replica, voters, &index) != 2 ||
        !replica_is_voter(sources->replica)) {
        return;
    }

    const uint32_t partner = voters[voters[0] == sources->config->node];
    const bool removes = call->command.kind == COMMAND_CHANGE_NODE &&
                         call->command.change_node.change == NODE_CHANGE_REMOVE &&
                         call->command.change_node.node == partner;

    if (!call_is_reachable(sources, partner)) {
        (void)snprintf(
            call->detail,
            sizeof call->detail,
            "no quorum: %s cannot be reached; next step: bring it back, or if it is switched "
            "off, run `leasehold recover%s` and try again",
            node_name_now(sources, partner, name),
            removes ? "" : " --for-now");
    }
}

static bool is_limited(const struct call *call)
{
    return call->networks.text[0] != '\0' && !call->is_own_password;
}

/* Returns whether the caller's role covers all commands that the task has prepared. */
static bool is_permitted(const struct calls *c, struct call *call)
{
    const struct store *store = c->sources.store;
    char why[PERMIT_WHY_MAX];
    bool may = (unsigned)call->command.kind == COMMAND_POSITION_NONE ||
               permit_command(store, &call->networks, &call->command, why);

    for (unsigned i = 0; may && i < call->n_items; i++) {
        may = !call->items[i].is_wanted ||
              permit_command(store, &call->networks, &call->items[i].command, why);
    }
    if (!may) {
        static_assert(sizeof call->detail == sizeof why, "the reason fits");
        memcpy(call->detail, why, sizeof why);
    }
    return may;
}

/* Runs the task, and returns whether its commands are to be proposed. Those of a dry run are judged
 * too, so that it is refused like the change. */
static bool prepare(const struct calls *c, struct call *call)
{
    const bool is_wanted = call->task->prepare(call, &c->sources);

    call->is_forbidden = is_limited(call) && !is_permitted(c, call);
    return is_wanted && !call->is_forbidden;
}

/* Prepares and proposes the call. Finishes it at once without quorum, or if prepare() refuses. */
static void propose(struct calls *c, struct call *call)
{
    unsigned slot = free_slot(c);

    call->has_majority = replica_has_majority(c->sources.replica);
    call->proposal = (struct proposal){ .done = on_proposed, .data = call };
    if (!call->has_majority) {
        call->result.outcome = OUTCOME_OVERLOADED;
        explain_lost_partner(call, &c->sources);
        finish(c, call);
    } else if (!prepare(c, call)) {
        finish(c, call);
    } else if (call->kind == CALL_BULK) {
        sign_import(c, call);
        propose_items(c, call, slot);
    } else {
        (void)sign(c, call, &call->command);
        call->command.token = token_for_log(c, call);
        propose_one(c, call, slot);
    }
}

static void change(struct calls *c, struct call *call)
{
    if (call->kind == CALL_LEAD) {
        call->lead_outcome = replica_transfer(c->sources.replica, call->node);
        finish(c, call);
    } else {
        propose(c, call);
    }
}

static void on_confirmed(struct confirmation *confirmation, bool is_current)
{
    struct call *call = confirmation->data;
    struct calls *c = call->queue;
    const struct instant now = replica_cluster_time(c->sources.replica);

    for (unsigned i = 0; i < CALLS_MAX; i++) {
        c->proposed[i] = c->proposed[i] == call ? nullptr : c->proposed[i];
    }
    call->is_confirming = false;
    call->is_unauthorized =
        call->has_token &&
        !store_accepts_token(c->sources.store, bytes_of(call->token, sizeof call->token), now);
    if (is_current && !call->is_unauthorized) {
        change(c, call);
        return;
    }
    call->result.outcome = OUTCOME_OVERLOADED;
    call->lead_outcome = REPLICA_NO_LEADER;
    finish(c, call);
}

/* What apply does not check, this node does, once it has all that was committed: the networks of a
 * limited role, and at some levels the token. */
static void begin_change(struct calls *c, struct call *call)
{
    if (!call->needs_all_commits && !is_limited(call) &&
        (!call->has_token || is_token_in_log(c, call))) {
        change(c, call);
        return;
    }
    call->is_confirming = true;
    call->confirmation = (struct confirmation){ .done = on_confirmed, .data = call };
    c->proposed[free_slot(c)] = call;
    replica_confirm(c->sources.replica, &call->confirmation);
}

static void begin_await(struct calls *c, struct call *call)
{
    call->is_prompt = true;
    if (call->task->prepare(call, &c->sources)) {
        c->proposed[free_slot(c)] = call;
    } else {
        finish(c, call);
    }
}

void call_complete(struct call *call)
{
    call->has_result = true;
    poll_soon(call->queue);
}

static void run(struct calls *c, struct call *call)
{
    switch (call->kind) {
    case CALL_PING:
        finish(c, call);
        break;
    case CALL_READ:
        (void)prepare(c, call);
        finish(c, call);
        break;
    case CALL_AWAIT:
        begin_await(c, call);
        break;
    case CALL_DIGEST:
        call->has_digest = store_digest_at(c->sources.store, call->digest_index, &call->digest);
        finish(c, call);
        break;
    case CALL_PROPOSE:
    case CALL_BULK:
    case CALL_LEAD:
        begin_change(c, call);
        break;
    }
}

static struct call *take_all(struct calls *c)
{
    (void)pthread_mutex_lock(&c->lock);

    struct call *first = c->first;

    c->first = nullptr;
    c->last = nullptr;
    (void)pthread_mutex_unlock(&c->lock);
    return first;
}

static void on_woken(uv_poll_t *woken, int, int)
{
    struct calls *c = woken->data;
    eventfd_t times = 0;

    (void)eventfd_read(c->wake, &times);

    for (struct call *call = take_all(c), *next = nullptr; call != nullptr; call = next) {
        next = call->next;
        run(c, call);
    }
}

/* Cancels the callbacks of the call's proposals. The commands may still be committed. */
static void cancel(struct calls *c, struct call *call)
{
    for (unsigned i = 0; i < call->n_items; i++) {
        if (call->items[i].is_waiting) {
            replica_cancel(c->sources.replica, &call->items[i].proposal);
            call->items[i].result.outcome = OUTCOME_TIMEOUT;
        }
    }
    if (call->kind == CALL_AWAIT) {
        call->abandon(call, &c->sources);
    } else if (call->is_confirming) {
        replica_cancel_confirmation(c->sources.replica, &call->confirmation);
    } else if (call->kind != CALL_BULK) {
        replica_cancel(c->sources.replica, &call->proposal);
    }
    call->result.outcome = OUTCOME_TIMEOUT;
}

void calls_stop(struct calls *c)
{
    (void)pthread_mutex_lock(&c->lock);
    c->is_stopped = true;
    (void)pthread_mutex_unlock(&c->lock);
    for (struct call *call = take_all(c), *next = nullptr; call != nullptr; call = next) {
        next = call->next;
        call->result.outcome = OUTCOME_TIMEOUT;
        finish(c, call);
    }
    for (unsigned i = 0; i < CALLS_MAX; i++) {
        struct call *call = c->proposed[i];

        if (call != nullptr) {
            c->proposed[i] = nullptr;
            if (!call->has_result) {
                cancel(c, call);
            }
            finish(c, call);
        }
    }
}

static bool init_sync(struct calls *c)
{
    pthread_condattr_t attributes;

    return pthread_condattr_init(&attributes) == 0 &&
           pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC) == 0 &&
           pthread_cond_init(&c->answered, &attributes) == 0 &&
           pthread_mutex_init(&c->lock, nullptr) == 0 && pthread_condattr_destroy(&attributes) == 0;
}

static void on_handle_closed(uv_handle_t *handle)
{
    free(handle);
}

int calls_new(struct calls **ret_calls, uv_loop_t *loop, const struct admin_sources *sources)
{
    struct calls *c = calloc(1, sizeof *c);

    if (c == nullptr) {
        return ERR_NOMEM;
    }
    c->sources = *sources;
    c->woken = malloc(sizeof *c->woken);
    c->poll_timer = malloc(sizeof *c->poll_timer);
    c->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (c->woken == nullptr || c->poll_timer == nullptr || c->wake < 0 || !init_sync(c) ||
        uv_poll_init(loop, c->woken, c->wake) != 0 ||
        uv_poll_start(c->woken, UV_READABLE, on_woken) != 0) {
        (void)close(c->wake);
        free(c->woken);
        free(c->poll_timer);
        free(c);
        return ERR_NOMEM;
    }
    (void)uv_timer_init(loop, c->poll_timer);
    c->woken->data = c;
    c->poll_timer->data = c;
    *ret_calls = c;
    return 0;
}

struct calls *calls_free(struct calls *c)
{
    if (c != nullptr) {
        uv_close((uv_handle_t *)c->woken, on_handle_closed);
        (void)close(c->wake);
        uv_close((uv_handle_t *)c->poll_timer, on_handle_closed);
        (void)pthread_cond_destroy(&c->answered);
        (void)pthread_mutex_destroy(&c->lock);
        free(c);
    }
    return nullptr;
}

bool call_is_reachable(const struct admin_sources *sources, uint32_t node)
{
    struct replica_peer peers[MEMBERS_MAX];
    unsigned n = replica_peers(sources->replica, peers);
    bool is_fresh = false;

    for (unsigned i = 0; i < n; i++) {
        is_fresh = is_fresh || (peers[i].node == node && peers[i].is_fresh);
    }
    return is_fresh;
}
