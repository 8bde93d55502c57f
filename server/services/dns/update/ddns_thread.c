#include "server/services/dns/update/ddns_thread.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/array.h"
#include "base/err.h"
#include "base/log.h"
#include "base/monotonic.h"
#include "base/priority.h"
#include "server/services/dns/update/dns_request.h"
#include "server/services/dns/update/gss_keys.h"

/*
 * Signing and sending would take too long for the event loop. The thread uses ldns, because libknot
 * is GPL 3 and needs five more libraries, and nsupdate would need a process for each batch.
 */

constexpr int TICK_MS = 50;
constexpr int TRANSACTIONS_MAX = 16 * UPDATER_IN_FLIGHT_MAX; /* each takes a socket */

struct transaction {
    struct updater_request request;
    struct dns_request dns_request;
    bool is_sent; /* false: it waits for the handshake of its account, and has no socket */
};

struct ddns_thread {
    int wake_fd;
    _Atomic(struct ddns_input *) input;
    _Atomic(struct ddns_report *) report;
    _Atomic int64_t allowed_until_ms;

    /* Private to the thread. */
    uint64_t epoch;
    struct updater *updater; /* nullptr during an epoch: it has failed */
    struct tsig_keys *keys;
    struct gss_keys gss_keys;
    struct dynamic_ranges *ranges;
    struct instant ticked_at;
    struct log_limit refusals;
    struct ddns_report next;
    unsigned n_transactions; /* in flight: the first so many of `transactions` */
    struct transaction *transactions[TRANSACTIONS_MAX];
    struct transaction storage[TRANSACTIONS_MAX];
};

struct ddns_input *ddns_input_free(struct ddns_input *o)
{
    if (o != nullptr) {
        (void)tsig_keys_free(o->keys);
        free((void *)o->targets);
        (void)dynamic_ranges_free(o->ranges);
        free(o->rows);
    }
    free(o);
    return nullptr;
}

struct ddns_report *ddns_report_free(struct ddns_report *n)
{
    if (n != nullptr) {
        free(n->outcomes);
    }
    free(n);
    return nullptr;
}

static struct instant now(void)
{
    return (struct instant){ monotonic_ms() };
}

static bool may_send(struct ddns_thread *t)
{
    return monotonic_ms() < atomic_load(&t->allowed_until_ms);
}

/* --- input and reports --- */

static void report_state(void *data, uint64_t version, enum name_dns dns)
{
    struct ddns_report *n = &((struct ddns_thread *)data)->next;

    if (ARRAY_RESERVE(n->outcomes, n->outcomes_capacity, n->n_outcomes + 1)) {
        n->outcomes[n->n_outcomes++] = (struct ddns_outcome){ version, dns };
    } else {
        n->is_broken = true;
    }
}

static void abandon(void *data, const struct ddns_row *row, const struct ddns_server *server)
{
    const struct abandoned_zone one = { row->target->zone, *server, 1 };

    abandoned_add(&((struct ddns_thread *)data)->next.abandoned, &one);
}

static bool is_dynamic(void *data, struct ip address)
{
    return dynamic_ranges_have(((struct ddns_thread *)data)->ranges, address);
}

static void end_updater(struct ddns_thread *t)
{
    for (; t->n_transactions > 0; t->n_transactions--) {
        dns_request_end(&t->transactions[t->n_transactions - 1]->dns_request, DDNS_TIMEOUT);
    }
    t->updater = updater_free(t->updater);
}

static int follow(struct ddns_thread *t, const struct ddns_input *o)
{
    int r = o->targets == nullptr ? 0 : updater_configure(t->updater, o->targets, o->n_targets);

    for (size_t i = 0; i < o->n_rows && r == 0; i++) {
        r = updater_put(t->updater, &o->rows[i]);
    }
    if (r == 0 && o->starts) {
        updater_start(t->updater, now());
    }
    if (r == 0 && o->retries) {
        updater_retry_now(t->updater, o->compares);
    }
    return r;
}

static void take_input(struct ddns_thread *t)
{
    const struct updater_ops ops = { t, report_state, abandon, is_dynamic };
    struct ddns_input *o = atomic_exchange(&t->input, nullptr);
    uint64_t seed = 0;

    if (o == nullptr) {
        return;
    }
    if (o->keys != nullptr) {
        (void)tsig_keys_free(t->keys);
        t->keys = o->keys;
        o->keys = nullptr;
    }
    if (o->compares) { /* an operator may have repaired the account at the controller */
        gss_keys_retry(&t->gss_keys);
    }
    if (o->ranges != nullptr) {
        (void)dynamic_ranges_free(t->ranges);
        t->ranges = o->ranges;
        o->ranges = nullptr;
    }
    if (o->epoch != t->epoch) {
        end_updater(t);
        t->epoch = o->epoch;
        t->next.is_broken =
            t->epoch != 0 && (getrandom(&seed, sizeof seed, 0) != (ssize_t)sizeof seed ||
                              t->keys == nullptr || updater_new(&t->updater, &ops, seed) != 0);
    }
    if (t->updater != nullptr && follow(t, o) != 0) {
        end_updater(t);
        t->next.is_broken = true;
    }
    (void)ddns_input_free(o);
}

static void give_report(struct ddns_thread *t)
{
    struct ddns_report *n = atomic_load(&t->report) == nullptr ? malloc(sizeof *n) : nullptr;

    if (n == nullptr) {
        return;
    }
    *n = t->next;
    n->epoch = t->epoch;
    if (t->updater != nullptr) {
        n->knows_failures = updater_knows_failures(t->updater, now());
        n->n_failures = updater_failures(t->updater, now(), n->failures, DDNS_FAILURES_MAX);
    }
    t->next.outcomes = nullptr;
    t->next.n_outcomes = t->next.outcomes_capacity = 0;
    t->next.abandoned.n = 0;
    atomic_store(&t->report, n);
}

/* --- transactions --- */

static void count(struct ddns_counters *all, const struct transaction *transaction)
{
    const struct ddns_server *server = &transaction->request.server;
    unsigned i = 0;

    while (i < all->n && memcmp(&all->at[i].server, server, sizeof *server) != 0) {
        i++;
    }
    if (i < DDNS_COUNTED_SERVERS_MAX) {
        all->n += i == all->n;
        all->at[i].server = *server;
        all->at[i].counts[transaction->dns_request.answer.result]++;
    }
}

/* Logs the name, because no event reports a single record that the server refuses. */
static void log_failure(struct ddns_thread *t, const struct transaction *transaction)
{
    enum ddns_result result = transaction->dns_request.answer.result;
    char name[DDNS_TEXT_MAX];
    char server[DDNS_SERVER_TEXT_MAX];
    unsigned n_suppressed = 0;

    if (!ddns_result_is_definite(result) && log_limit_pass(&t->refusals, now().ms, &n_suppressed)) {
        log_warning(
            "dns-update-failed",
            "name=%s server=%s answer=%s suppressed=%u",
            ddns_name_format(&transaction->request.message.name, name),
            ddns_server_format(&transaction->request.server, server),
            ddns_result_text(result),
            n_suppressed);
    }
}

static void end_transaction(struct ddns_thread *t, unsigned i)
{
    struct transaction *transaction = t->transactions[i];
    const enum ddns_result result = transaction->dns_request.answer.result;

    if (!ddns_is_query(transaction->request.message.form)) {
        count(&t->next.counters, transaction);
        log_failure(t, transaction);
        if (!ddns_result_is_definite(result) && result != DDNS_TIMEOUT) {
            gss_keys_doubt(&t->gss_keys, &transaction->request.server, now());
        }
    }
    updater_answer(t->updater, &transaction->request, &transaction->dns_request.answer, now());
    t->transactions[i] = t->transactions[--t->n_transactions];
    t->transactions[t->n_transactions] = transaction;
}

/* Sends transaction @i, unless it has to wait for a handshake. Queries are not signed for an
 * account, but wait too, so that a fault shows before the first client needs a name. */
static void send_transaction(struct ddns_thread *t, unsigned i)
{
    struct transaction *transaction = t->transactions[i];
    const struct updater_request *r = &transaction->request;
    const struct tsig_key *key = nullptr;
    enum ddns_result result = DDNS_NOERROR;

    if (!r->upstream->is_unsigned && !tsig_keys_choose(t->keys, r->upstream->key, &key)) {
        result = DDNS_NOKEY;
    } else if (key != nullptr && tsig_key_is_account(key)) {
        if (!gss_keys_get(&t->gss_keys, &key, &r->server, now(), &result)) {
            return;
        }
        key = ddns_is_query(r->message.form) ? nullptr : key;
    }
    transaction->is_sent = true;
    if (result == DDNS_NOERROR) {
        dns_request_begin(&transaction->dns_request, &r->server, &r->message, key, now());
    } else {
        transaction->dns_request = (struct dns_request){ .is_over = true, .answer.result = result };
    }
    if (transaction->dns_request.is_over) {
        end_transaction(t, i);
    }
}

static void begin_transactions(struct ddns_thread *t)
{
    for (unsigned i = t->n_transactions; i-- > 0;) {
        if (!t->transactions[i]->is_sent && may_send(t)) {
            send_transaction(t, i);
        }
    }
    while (t->n_transactions < TRANSACTIONS_MAX && may_send(t) &&
           updater_next(t->updater, now(), &t->transactions[t->n_transactions]->request)) {
        t->transactions[t->n_transactions]->is_sent = false;
        t->transactions[t->n_transactions]->dns_request = (struct dns_request){ .fd = -1 };
        send_transaction(t, t->n_transactions++);
    }
}

static void wait_and_listen(struct ddns_thread *t)
{
    struct pollfd fds[TRANSACTIONS_MAX + 1];
    unsigned n = t->n_transactions;
    eventfd_t n_wakeups = 0;

    for (unsigned i = 0; i < n; i++) {
        fds[i] = dns_request_pollfd(&t->transactions[i]->dns_request);
    }
    fds[n] = (struct pollfd){ .fd = t->wake_fd, .events = POLLIN };
    (void)poll(fds, n + 1, t->epoch == 0 ? -1 : TICK_MS);
    if (fds[n].revents != 0) {
        (void)eventfd_read(t->wake_fd, &n_wakeups);
    }
    while (n-- > 0) {
        if (!t->transactions[n]->is_sent) {
            continue;
        }
        dns_request_process(&t->transactions[n]->dns_request, fds[n].revents, may_send(t), now());
        if (t->transactions[n]->dns_request.is_over) {
            end_transaction(t, n);
        }
    }
}

[[gnu::noreturn]] static void *run(void *data)
{
    struct ddns_thread *t = data;

    priority_set_background();
    for (;;) {
        wait_and_listen(t);
        take_input(t);
        gss_keys_tick(&t->gss_keys, now());
        if (t->updater != nullptr && now().ms - t->ticked_at.ms >= TICK_MS / 2) {
            t->ticked_at = now();
            updater_tick(t->updater, t->ticked_at);
        }
        if (t->updater != nullptr) {
            begin_transactions(t);
        }
        give_report(t);
    }
}

/* --- called by the main loop --- */

int ddns_thread_new(struct ddns_thread **ret_thread)
{
    struct ddns_thread *t = calloc(1, sizeof *t);
    pthread_t thread;

    if (t == nullptr) {
        return ERR_NOMEM;
    }
    t->refusals = (struct log_limit){ .burst = 5, .interval_ms = 60000 };
    for (unsigned i = 0; i < TRANSACTIONS_MAX; i++) {
        t->transactions[i] = &t->storage[i];
    }
    t->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    t->gss_keys.wake_fd = t->wake_fd;
    if (t->wake_fd < 0 || pthread_create(&thread, nullptr, run, t) != 0) {
        if (t->wake_fd >= 0) {
            (void)close(t->wake_fd);
        }
        free(t);
        return ERR_LIMIT;
    }
    (void)pthread_setname_np(thread, "dns-updates");
    (void)pthread_detach(thread);
    *ret_thread = t;
    return 0;
}

bool ddns_thread_give(struct ddns_thread *t, struct ddns_input *input)
{
    if (atomic_load(&t->input) != nullptr) {
        return false;
    }
    atomic_store(&t->input, input);
    (void)eventfd_write(t->wake_fd, 1);
    return true;
}

struct ddns_report *ddns_thread_take(struct ddns_thread *t)
{
    return atomic_exchange(&t->report, nullptr);
}

void ddns_thread_allow(struct ddns_thread *t, int64_t ms)
{
    atomic_store(&t->allowed_until_ms, monotonic_ms() + ms);
}
