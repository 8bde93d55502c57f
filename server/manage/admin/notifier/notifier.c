#include "server/manage/admin/notifier/notifier.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/array.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/log.h"
#include "base/monotonic.h"
#include "base/priority.h"
#include "server/manage/admin/http/certificate.h"
#include "server/manage/admin/notifier/delivery.h"
#include "server/manage/admin/notifier/event_rows.h"
#include "server/manage/admin/notifier/message.h"
#include "server/manage/admin/notifier/rules.h"
#include "server/manage/admin/notifier/saved.h"
#include "server/manage/admin/notifier/told.h"
#include "server/manage/admin/status/rogues.h"
#include "server/manage/admin/status/verdict_tone.h"
#include "server/services/notify/schedule/board.h"

/* What the loop thread has to learn about a receiver or the heartbeat. */
struct report {
    uint32_t id; /* of the destination */
    bool has_result, is_checked, is_idle;
    struct outbound_result result, check;
};

/* The argument and the result of the call. */
struct board_call {
    int64_t wall_ms;
    struct report reports[BOARD_CHANNELS];
    struct marks own;
    uint64_t cluster_id;
    unsigned n_peers;
    struct marks peers[MEMBERS_MAX];
    struct destination_list destinations;
};

enum channel_state {
    CHANNEL_FREE,
    CHANNEL_OPEN,
    CHANNEL_CLOSING, /* its destination is gone, but a delivery still uses it */
};

struct channel {
    enum channel_state state;
    struct arena arena; /* the texts of delivery.to */
    struct delivery delivery;
    struct schedule_batch batch; /* the alerts of the delivery, */
    uint64_t last_event;         /* or its last event; 0: it has alerts */
    struct report report;
    struct log_limit log_limit;
    int64_t heartbeat_due_ms;
    struct pace heartbeat_pace;
};

struct notifier {
    struct notifier_config config;
    pthread_t thread;
    char link[NOTIFY_LINK_MAX + 1];
    int done_fd;
    bool are_pools_uncounted; /* the last attempt has failed */
    json_t *pools;
    long long pools_version; /* of the settings */
    int64_t pools_due_ms, check_due_ms;
    struct notify_alerts alerts;
    struct channel channels[BOARD_CHANNELS];
    struct schedule schedules[BOARD_CHANNELS];
};

static int64_t wall_ms(void)
{
    return (int64_t)time(nullptr) * 1000;
}

/* ---- Channels */

static bool is_receiver(const struct channel *c)
{
    return c->state == CHANNEL_OPEN && !c->delivery.to.is_heartbeat;
}

static void close_channel(struct notifier *n, unsigned i)
{
    struct channel *c = &n->channels[i];

    delivery_deinit(&c->delivery);
    arena_deinit(&c->arena);
    memset(c, 0, sizeof *c);
    memset(&n->schedules[i], 0, sizeof n->schedules[i]);
    n->schedules[i].has_changed = true;
}

static uint32_t name_of(const struct destination *to)
{
    return (uint32_t)hash64(to->receiver.label, 0);
}

/* Returns the progress of the receiver whose name @to has, which it is about to replace. */
static struct schedule_progress progress_before(
    const struct notifier *n, const struct destination *to)
{
    FOREACH(s, n->schedules, BOARD_CHANNELS) {
        if (s->takes_events && s->name == name_of(to)) {
            return s->events.progress;
        }
    }
    return (struct schedule_progress){};
}

/* Without a free channel or memory it does nothing, and the next tick tries again. */
static void open_channel(
    struct notifier *n, const struct destination *to, struct schedule_progress before)
{
    unsigned i = 0;

    while (i < BOARD_CHANNELS && n->channels[i].state != CHANNEL_FREE) {
        i++;
    }
    if (i == BOARD_CHANNELS) {
        return;
    }

    struct channel *c = &n->channels[i];
    struct schedule *s = &n->schedules[i];

    c->state = CHANNEL_OPEN;
    c->log_limit = (struct log_limit){ .burst = 3, .interval_ms = 600000 };
    c->delivery.to = *to;
    c->delivery.stop_fd = n->config.stop_fd;
    c->delivery.done_fd = n->done_fd;
    arena_init(&c->delivery.arena);
    arena_init(&c->arena);
    destination_own(&c->delivery.to, &c->arena);
    if (c->arena.is_exhausted) {
        close_channel(n, i);
        return;
    }
    s->receiver = to->id;
    s->name = name_of(to);
    s->takes_events = to->receiver.also.n > 0;
    s->since_event = to->since_event;
    s->is_for_people =
        to->receiver.kind != RECEIVER_PROGRAM && to->receiver.kind != RECEIVER_WEBHOOK;
    s->now_ms = monotonic_ms();
    saved_read(node_text(n->config.node->data), s, 1);
    if (s->takes_events && before.has_cursor) {
        schedule_resume(s, before);
    }
    n->check_due_ms = 0;
    (void)eventfd_write(n->done_fd, 1); /* the next tick comes at once, and checks its files */
}

/* Opens and closes channels to match @list. The others keep their state. */
static void follow(struct notifier *n, const struct destination_list *list)
{
    bool has_channel[BOARD_CHANNELS] = { false };
    struct schedule_progress before[BOARD_CHANNELS] = {};

    for (unsigned k = 0; k < list->n; k++) {
        before[k] = progress_before(n, &list->at[k]);
    }
    for (unsigned i = 0; i < BOARD_CHANNELS; i++) {
        struct channel *c = &n->channels[i];
        const unsigned k = destination_list_find(list, c->delivery.to.id);

        if (c->state == CHANNEL_OPEN && k < list->n) {
            has_channel[k] = true;
        } else if (c->delivery.is_running) {
            c->state = CHANNEL_CLOSING;
            n->schedules[i].has_changed |= n->schedules[i].takes_events;
            n->schedules[i].takes_events = false;
        } else if (c->state != CHANNEL_FREE) {
            close_channel(n, i);
        }
    }
    for (unsigned k = 0; k < list->n; k++) {
        if (!has_channel[k]) {
            open_channel(n, &list->at[k], before[k]);
        }
    }
}

/* ---- The call */

/* Runs on the loop thread. */
static bool visit_board(struct call *call, const struct admin_sources *sources)
{
    struct board_call *c = call->input;
    struct notify_board *board = sources->board;
    int64_t now_ms = exchanges_now(sources->exchanges).ms;

    c->destinations = *sources->destinations;
    destination_list_own(&c->destinations, &call->arena);
    FOREACH(r, c->reports, BOARD_CHANNELS) {
        const unsigned i = destination_list_find(&c->destinations, r->id);

        if (i == c->destinations.n) {
            continue;
        }
        if (r->has_result) {
            board_record(board, i, &r->result, c->wall_ms);
        }
        if (r->is_checked) {
            memcpy(board->health[i].file_error, r->check.error, sizeof r->check.error);
        }
        if (r->is_idle) {
            board_record_idle(board, i);
        }
    }
    board->own = (struct board_marks){ now_ms, c->own };
    c->cluster_id = store_cluster_id(sources->store);
    c->n_peers = board_peers(board, now_ms, c->peers);
    call->status = status_collect(sources, &call->arena);
    return false;
}

/* Returns the finished call, or nullptr if it has failed. */
static struct call *call_loop(struct notifier *n)
{
    static const struct call_task task = { visit_board, nullptr };
    struct call *call = call_new(CALL_READ);
    struct board_call *c = call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *c);

    if (c == nullptr) {
        return call_free(call);
    }
    c->wall_ms = wall_ms();
    for (unsigned i = 0; i < BOARD_CHANNELS; i++) {
        c->reports[i] = n->channels[i].report;
        c->reports[i].id = n->channels[i].delivery.to.id;
        if (is_receiver(&n->channels[i])) {
            c->reports[i].is_idle = schedule_is_idle(&n->schedules[i]);
            schedule_marks(&n->schedules[i], &c->own);
        }
    }
    call->task = &task;
    call->input = c;

    int r = call_make(n->config.calls, call, CALL_WAIT_MS);

    for (unsigned i = 0; i < BOARD_CHANNELS && r != CALL_STOPPING; i++) {
        n->channels[i].report = (struct report){ .has_result = false }; /* also a late call runs */
    }
    return r != 0 || call->status == nullptr || call->arena.is_exhausted ? call_free(call) : call;
}

/* Finds the alerts of call->status. Returns false if some may be missing. */
static bool find_alerts(struct notifier *n, struct call *call)
{
    struct status *status = call->status;

    if (monotonic_ms() >= n->pools_due_ms || status->settings_version != n->pools_version) {
        json_t *pools =
            pool_rows_get(n->config.pools, n->config.database, status->settings_version);

        n->are_pools_uncounted = pools == nullptr;
        if (pools != nullptr) {
            json_decref(n->pools);
            n->pools = pools;
        }
        n->pools_version = status->settings_version;
        n->pools_due_ms = monotonic_ms() + NOTIFIER_POOLS_MS;
    }
    status_read_list(&status_pool_shape, n->pools, &call->arena, &status->pools);
    status->pools_uncounted = n->are_pools_uncounted;
    rogues_recognise(n->config.database, &call->arena, status);
    notify_find_alerts(status, &call->arena, (struct instant){ wall_ms() }, &n->alerts);
    return !call->arena.is_exhausted;
}

/* ---- Deliveries */

static void log_result(struct channel *c)
{
    const struct delivery *d = &c->delivery;
    const char *label = node_text(d->to.receiver.label);
    char text[4 * OUTBOUND_ERROR_MAX];
    unsigned suppressed = 0;

    if (d->result.outcome == OUTBOUND_OK && !d->to.is_heartbeat) {
        (void)log_sentence(bytes_of_text(d->message.title), text, sizeof text);
        log_info("notified", "receiver=\"%s\" title=\"%s\"", label, text);
    } else if (
        d->result.outcome != OUTBOUND_OK && d->result.outcome != OUTBOUND_STOPPED &&
        log_limit_pass(&c->log_limit, monotonic_ms(), &suppressed)) {
        (void)log_reason(bytes_of_text(d->result.error), text, sizeof text);
        log_warning(
            "notify-failed",
            "receiver=\"%s\" reason=\"%s\" suppressed=%u",
            label,
            text,
            suppressed);
    }
}

/* The message may be lost, so the receiver counts as failing until it accepts another one. */
static void report_abandoned(struct channel *c)
{
    char title[4 * NOTIFICATION_TITLE_MAX];

    c->report.result.outcome = OUTBOUND_REFUSED;
    log_warning(
        "notify-abandoned",
        "receiver=\"%s\" title=\"%s\" reason=\"no attempt was confirmed, and each may have "
        "arrived\"",
        node_text(c->delivery.to.receiver.label),
        log_sentence(bytes_of_text(c->delivery.message.title), title, sizeof title));
}

/* Retries a failed heartbeat soon, whatever the cause: a long pause raises the monitor's alarm. */
static void finish_heartbeat(struct channel *c, struct outbound_result result)
{
    if (result.outcome != OUTBOUND_OK) {
        result.outcome = OUTBOUND_RETRY;
        c->heartbeat_due_ms = 0;
    }
    pace_record(&c->heartbeat_pace, &result, true, monotonic_ms());
}

static void finish_delivery(struct notifier *n, unsigned i)
{
    struct channel *c = &n->channels[i];
    const struct outbound_result *result = &c->delivery.result;

    if (!delivery_finish(&c->delivery)) {
        return;
    }
    log_result(c);
    c->report.has_result = true;
    c->report.result = *result;
    if (c->delivery.to.is_heartbeat) {
        finish_heartbeat(c, *result);
    } else if (
        c->last_event != 0 ? schedule_events_sent(&n->schedules[i], c->last_event, result)
                           : schedule_sent(&n->schedules[i], &c->batch, result)) {
        report_abandoned(c);
    }
}

/* Starts the next message for receiver @i, if one is due. Alerts go before events. */
static void start_delivery(
    struct notifier *n, unsigned i, const struct status *status, const struct marks_peers *peers)
{
    struct channel *c = &n->channels[i];
    struct schedule *s = &n->schedules[i];
    struct delivery *d = &c->delivery;
    const struct message_context context = { status, n->link, &d->arena, s->wall_ms };
    const uint64_t cursor = s->events.progress.cursor;
    struct event_rows events;

    arena_reset(&d->arena);
    if (schedule_next(s, &c->batch)) {
        c->last_event = 0;
        d->message = message_of_alerts(&context, &c->batch);
        delivery_start(d);
        return;
    }
    if (!schedule_wants_events(s)) {
        return;
    }
    if ((uint64_t)status->last_event <= cursor ||
        !event_rows_read(n->config.database, node_text(d->to.receiver.also), cursor, &events)) {
        (void)schedule_events_sent(s, cursor, nullptr);
        return;
    }
    if (s->is_for_people) {
        told_sift(&(struct told_context){ status, s, peers }, &events);
    }
    if (events.list == nullptr) {
        (void)schedule_events_sent(s, events.last, nullptr);
    } else {
        c->last_event = events.last;
        d->message = message_of_events(&context, events.list, events.n_total, events.are_clients);
        json_decref(events.list);
        delivery_start(d);
    }
}

/* Has the cursor of receiver @i saved if events wait long, so that a power cut drops none of them.
 * Every node does so, because it may be the only one to return. */
static void watch_events(struct notifier *n, unsigned i)
{
    struct schedule *s = &n->schedules[i];
    const char *kinds = node_text(n->channels[i].delivery.to.receiver.also);

    if (schedule_is_behind(s)) {
        schedule_events_found(
            s, event_rows_exist(n->config.database, kinds, s->events.progress.cursor));
    }
}

static void serve_receivers(struct notifier *n, const struct call *call)
{
    const struct status *status = call->status;
    const struct board_call *c = call->input;
    const struct notify_alert *alerts[SCHEDULE_ALERTS_MAX];
    struct schedule_input in = {
        .now_ms = monotonic_ms(),
        .wall_ms = wall_ms(),
        .alerts = alerts,
        .is_current = status->majority && status->caught_up && !status->starting,
        .cluster_id = c->cluster_id,
        .last_event = (uint64_t)status->last_event,
        .peers = { n->config.node->node, c->n_peers, c->peers },
    };

    for (unsigned i = 0; i < BOARD_CHANNELS; i++) {
        if (!is_receiver(&n->channels[i])) {
            continue;
        }
        in.n_alerts =
            notify_select_alerts(&n->alerts, &n->channels[i].delivery.to.receiver, alerts);
        schedule_update(&n->schedules[i], &in);
        watch_events(n, i);
        if (!n->channels[i].delivery.is_running) {
            start_delivery(n, i, status, &in.peers);
        }
    }
}

/* Without quorum, a node works for as long as its clients get addresses, as one of a pair does.
 * @status has its verdict if it @is_judged. */
static bool is_working(const struct status *status, bool is_judged)
{
    return status->majority ||
           (is_judged && status->outage.serves && strcmp(status->verdict.tone, TONE_RED) != 0);
}

static bool is_heartbeat(const struct channel *c)
{
    return c->state == CHANNEL_OPEN && c->delivery.to.is_heartbeat;
}

/* Every working node requests the URL, so the monitor raises its alarm only if none does. */
static void serve_heartbeat(struct channel *c, bool works)
{
    struct delivery *d = &c->delivery;
    int64_t now_ms = monotonic_ms();

    if (is_heartbeat(c) && works && !d->is_running && now_ms >= c->heartbeat_due_ms &&
        pace_allows(&c->heartbeat_pace, true, now_ms)) {
        c->heartbeat_due_ms = now_ms + NOTIFIER_HEARTBEAT_MS;
        delivery_start(d);
    }
}

/* ---- The thread */

static void check_files(struct notifier *n)
{
    if (monotonic_ms() < n->check_due_ms) {
        return;
    }
    n->check_due_ms = monotonic_ms() + NOTIFIER_CHECK_MS;
    certificate_refresh(); /* else a renewal ends its alert only at the next handshake */
    FOREACH(c, n->channels, BOARD_CHANNELS) {
        if (is_receiver(c)) {
            c->report.check = destination_check(&c->delivery.to);
            c->report.is_checked = true;
        }
    }
}

static void finish_deliveries(struct notifier *n)
{
    for (unsigned i = 0; i < BOARD_CHANNELS; i++) {
        finish_delivery(n, i);
    }
}

static void tick(struct notifier *n)
{
    finish_deliveries(n);
    check_files(n);

    struct call *call = call_loop(n);

    if (call != nullptr) {
        bool has_receiver = false, has_heartbeat = false;

        follow(n, &((const struct board_call *)call->input)->destinations);
        for (unsigned i = 0; i < BOARD_CHANNELS; i++) {
            has_receiver = has_receiver || is_receiver(&n->channels[i]);
            has_heartbeat = has_heartbeat || is_heartbeat(&n->channels[i]);
        }

        const bool is_judged =
            (has_receiver || (has_heartbeat && !call->status->majority)) && find_alerts(n, call);

        for (unsigned i = 0; i < BOARD_CHANNELS; i++) {
            serve_heartbeat(&n->channels[i], is_working(call->status, is_judged));
        }
        if (has_receiver && is_judged) {
            serve_receivers(n, call);
        }
    }
    (void)call_free(call);
}

/* Sleeps until the next tick, or until a delivery ends, which the peers should learn at once.
 * Returns false if the thread must stop. */
static bool wait_for_tick(const struct notifier *n)
{
    struct pollfd fds[] = {
        { n->config.stop_fd, POLLIN, 0 },
        { n->done_fd,        POLLIN, 0 }
    };
    eventfd_t count = 0;

    (void)poll(fds, 2, NOTIFIER_TICK_MS);
    (void)eventfd_read(n->done_fd, &count);
    return fds[0].revents == 0;
}

static void *run(void *data)
{
    struct notifier *n = data;
    const char *dir = node_text(n->config.node->data);

    (void)prctl(PR_SET_NAME, "notifier");
    priority_set_background();
    do {
        tick(n);
        saved_write(dir, n->schedules, BOARD_CHANNELS);
    } while (wait_for_tick(n));
    finish_deliveries(n);
    saved_write_last(dir, n->schedules, BOARD_CHANNELS);
    return nullptr;
}

int notifier_new(struct notifier **ret_notifier, const struct notifier_config *config)
{
    struct notifier *n = calloc(1, sizeof *n);

    if (n == nullptr) {
        return ERR_NOMEM;
    }
    n->config = *config;
    (void)node_dashboard_link(config->node, config->https, n->link);
    n->done_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (n->done_fd < 0 || pthread_create(&n->thread, nullptr, run, n) != 0) {
        if (n->done_fd >= 0) {
            (void)close(n->done_fd);
        }
        free(n);
        return ERR_NOMEM;
    }
    *ret_notifier = n;
    return 0;
}

struct notifier *notifier_free(struct notifier *n)
{
    if (n == nullptr) {
        return nullptr;
    }
    (void)pthread_join(n->thread, nullptr);
    for (unsigned i = 0; i < BOARD_CHANNELS; i++) {
        delivery_deinit(&n->channels[i].delivery);
        arena_deinit(&n->channels[i].arena);
    }
    (void)close(n->done_fd);
    json_decref(n->pools);
    free(n);
    return nullptr;
}
