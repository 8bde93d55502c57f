#include "server/services/notify/schedule/schedule.h"

#include "base/array.h"
#include "base/own.h"

/*
 * When messages are sent. MONITORING.md has the delays of alerts, and pace.h the rate limits and
 * the retries after a failure.
 *
 * - Some alerts are normal for a while, and wait longer. Those that maintenance causes, such as
 *   differing receivers, wait for 10 minutes. Those of a set-up, such as no settings, wait an hour.
 * - The end of an alert is sent when it has been gone for a minute. If it returns within two hours,
 *   its next end waits for 10 minutes, and any later one for 30.
 * - If an alert returns before its end was sent, it is sent again once it has stayed for as long as
 *   that end would have waited. A gap counts if it lasts a minute, or longer than the alert's
 *   delay.
 * - An alert that is about another node now is sent again after its usual delay. That delay doubles
 *   with each such message of a node, up to five times, until two hours pass without one. So if one
 *   node of a pair comes back and the other fails, a second "is down" can follow without "Quorum is
 *   back" in between. The latest message names the host to bring back.
 * - Messages with events are 30 seconds apart, which doubles up to 15 minutes while more events
 *   arrive. Each lists 20 events, and counts the rest.
 * - All nodes together send a receiver 20 such messages, and one more for each 15 minutes: at most
 *   116 in a day. That leaves more than half of the 250 of ntfy's free service to the alerts.
 * - For people, an event of a node's failure waits until it is clear whether an alert tells that
 *   failure. Later events wait behind it.
 * - A delivery times out after 30 seconds by HTTP, and after a minute by a program. Mail has 30
 *   seconds to connect, 5 minutes for a reply, and 10 for the last one.
 * - If a node fails to deliver a message, the next node tries 30 seconds later.
 * - A message that may have arrived, as after a timeout, is repeated after 1, 10 and 60 minutes.
 *   The first node to give up does so for all, and logs event=notify-abandoned.
 *
 * A queue would replay stale alarms after a receiver's outage. A message that may have arrived is
 * repeated only a few times, because retrying for ever floods a person. Hooks, by contrast, promise
 * every event, so they keep their progress in the log, and stop without quorum.
 *
 * With `also: [new-client]`, a client with IPv4 and IPv6 is announced once, if its MAC address or
 * DUID shows that both leases are its own.
 */

/* The low bits of a counter: the last thing that the receiver accepted about the alert. */
enum known { KNOWN_NOTHING, KNOWN_WARNING, KNOWN_CRITICAL, KNOWN_STATES = 4 };

/* a longer time between updates means that this node was paused */
constexpr int STEP_MAX_MS = 5000;
constexpr int HEARING_MS = 3000; /* by then, the marks of each reachable peer are up to date */
constexpr int DOUBLINGS_MAX = 5; /* of the delay of a correction */

static enum known known_of(uint64_t counter)
{
    return (enum known)(counter % KNOWN_STATES);
}

/* Returns the wall time of the message that @counter stands for. */
static int64_t sent_ms_of(uint64_t counter)
{
    return (int64_t)(counter / KNOWN_STATES) * 1000;
}

bool schedule_is_open(const struct schedule_entry *e)
{
    return known_of(e->counter) != KNOWN_NOTHING;
}

bool schedule_is_again(const struct schedule_entry *e)
{
    return (schedule_is_open(e) ? e->has_returned : e->n_episodes > 0) &&
           (e->alert.variant == 0 || e->alert.variant == e->own_variant);
}

/* Returns true if the receiver has yet to learn that the alert is over, now or later. */
static bool needs_end(const struct schedule_entry *e)
{
    return schedule_is_open(e) || e->is_missed;
}

int64_t schedule_clear_ms(const struct schedule_entry *e, unsigned n_more)
{
    unsigned n = e->n_episodes + n_more;

    return n <= 1   ? SCHEDULE_CLEAR_MS
           : n == 2 ? SCHEDULE_CLEAR_AGAIN_MS
                    : SCHEDULE_CLEAR_FLAPPING_MS;
}

static bool is_other_variant(const struct schedule_entry *e)
{
    return e->alert.variant != 0 && e->alert.variant != e->told_variant;
}

/* Returns true if the last message, if any, describes an alert that this node has now. */
static bool is_told(const struct schedule_entry *e)
{
    return e->is_present && !e->has_returned && !is_other_variant(e);
}

/* Returns true if an open alert needs another message. One that names the wrong node is corrected
 * soon, but ever later, because each side of a flapping link would correct the other. A mere return
 * has to last as long as an end. */
static bool is_news_again(const struct schedule_entry *e)
{
    const unsigned doublings = e->n_corrections < DOUBLINGS_MAX ? e->n_corrections : DOUBLINGS_MAX;

    return e->untold_ms >
           (is_other_variant(e) ? e->alert.delay_ms << doublings : schedule_clear_ms(e, 0));
}

/* ---- The table */

static struct schedule_entry *find(struct schedule *s, uint32_t key)
{
    for (unsigned i = 0; i < s->n; i++) {
        if (s->entries[i].alert.key == key) {
            return &s->entries[i];
        }
    }
    return nullptr;
}

/* Returns a zeroed entry. In a full table it replaces one that is only remembered; nullptr:
 * none. */
static struct schedule_entry *add(struct schedule *s)
{
    struct schedule_entry *e = s->n < SCHEDULE_ALERTS_MAX ? &s->entries[s->n++] : nullptr;

    for (unsigned i = 0; i < s->n && e == nullptr; i++) {
        e = s->entries[i].is_firing || needs_end(&s->entries[i]) ? nullptr : &s->entries[i];
    }
    if (e != nullptr) {
        *e = (struct schedule_entry){ .counter = 0 };
    }
    return e;
}

static void forget_old(struct schedule *s)
{
    for (unsigned i = s->n; i-- > 0;) {
        const struct schedule_entry *e = &s->entries[i];

        if (!e->is_firing && !needs_end(e) &&
            (e->counter == 0 || s->now_ms - e->counted_ms > SCHEDULE_MEMORY_MS) && i != --s->n) {
            s->entries[i] = s->entries[s->n];
        }
    }
}

/* Counters follow the wall clock, so that a message from a partitioned node, which could not adopt
 * the latest counter, still supersedes older ones. */
static uint64_t next_counter(const struct schedule_entry *e, enum known known, int64_t wall_ms)
{
    uint64_t by_count = e->counter / KNOWN_STATES + 1, by_clock = (uint64_t)wall_ms / 1000;

    return (by_count > by_clock ? by_count : by_clock) * KNOWN_STATES + known;
}

/* Takes note of a delivery by any node. */
static void adopt(struct schedule *s, struct schedule_entry *e, uint64_t counter)
{
    if (counter <= e->counter) {
        return;
    }
    if (!schedule_is_open(e) && known_of(counter) != KNOWN_NOTHING) {
        e->n_episodes++;
        e->is_inherited = e->present_ms < e->alert.delay_ms / 2;
    }
    e->n_episodes += e->has_returned && schedule_is_open(e) && known_of(counter) != KNOWN_NOTHING;
    e->told_variant = 0;
    e->has_returned = false;
    e->absent_ms = e->untold_ms = 0;
    e->counter = counter;
    e->counted_ms = s->now_ms;
    e->is_missed = false;
    e->news = NEWS_NONE;
    e->repeats = (struct pace_repeats){ .n = 0 };
    s->has_changed = true;
}

void schedule_restore(struct schedule *s, const struct notify_alert *alert, uint64_t counter)
{
    struct schedule_entry *e = find(s, alert->key) == nullptr ? add(s) : nullptr;

    if (e != nullptr) {
        *e = (struct schedule_entry){
            .alert = *alert,
            .counter = counter,
            .counted_ms = s->now_ms,
            .is_firing = true,
            .is_inherited = true,
            .seen_ms = s->now_ms,
            .n_episodes = 1,
            .told_variant = alert->variant,
            .own_variant = alert->variant,
        };
    }
}

/* ---- What is due */

static bool is_told_by_peer(
    const struct schedule *s, const struct notify_alert *alert, const struct marks_peers *peers)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(alert->seen_as) && alert->seen_as[i] != 0; i++) {
        if (marks_find(peers, s->receiver ^ alert->seen_as[i], MARK_READY).is_firing) {
            return true;
        }
    }
    return false;
}

static void observe(
    struct schedule *s,
    const struct notify_alert *alert,
    const struct marks_peers *peers,
    int64_t step_ms)
{
    struct schedule_entry *e = find(s, alert->key);
    const bool is_inhibited =
        alert->is_inhibited ||
        (s->is_for_people && (alert->adds_nothing || is_told_by_peer(s, alert, peers)));

    e = e == nullptr ? add(s) : e;
    if (e == nullptr) {
        return;
    }
    if (e->is_firing || needs_end(e)) {
        e->present_ms += is_inhibited ? 0 : step_ms;
    } else {
        e->began_ms = s->now_ms;
        e->present_ms = 0;
        e->is_inherited = false;
    }
    if (alert->is_critical && !e->alert.is_critical) {
        e->repeats.next_ms = 0;
    }
    e->alert = *alert;
    e->alert.is_inhibited = is_inhibited;
    if (s->is_for_people && alert->people_delay_ms > 0) {
        e->alert.delay_ms = alert->people_delay_ms;
    }
    e->seen_ms = s->now_ms;
    e->is_present = e->is_firing = true;
}

/* Returns what is due within @ahead_ms for an alert that is firing. */
static enum schedule_news news_of_firing(
    const struct schedule *s, const struct schedule_entry *e, int64_t ahead_ms)
{
    enum known known = known_of(e->counter);

    if (!e->is_present || e->alert.is_inhibited || e->present_ms + ahead_ms < e->alert.delay_ms) {
        return NEWS_NONE;
    }
    if (known == KNOWN_NOTHING || (known == KNOWN_WARNING && e->alert.is_critical) ||
        is_news_again(e)) {
        return NEWS_FIRING;
    }
    return e->alert.is_critical && s->now_ms - e->counted_ms >= SCHEDULE_REMINDER_MS ? NEWS_REMINDER
                                                                                     : NEWS_NONE;
}

/* A gap counts if it is as long as the delay of the alert, or would have been a first end. */
static void watch_gap(struct schedule_entry *e, bool is_current, int64_t step_ms)
{
    if (!e->is_present) {
        e->absent_ms += is_current ? step_ms : 0;
        return;
    }

    const bool was_away = e->absent_ms > e->alert.delay_ms || e->absent_ms >= SCHEDULE_CLEAR_MS;

    e->has_returned = (e->has_returned || was_away) && schedule_is_open(e) && !e->peers.is_told;
    e->absent_ms = 0;
}

static void watch_message(const struct schedule *s, struct schedule_entry *e, int64_t step_ms)
{
    const bool is_untold = schedule_is_open(e) && e->is_present && !e->alert.is_inhibited &&
                           !is_told(e) && !e->peers.is_told;

    e->untold_ms = is_untold ? e->untold_ms + step_ms : 0;
    if (s->now_ms - e->counted_ms > SCHEDULE_MEMORY_MS) {
        e->n_corrections = 0;
    }
    if (is_news_again(e)) {
        e->began_ms = s->now_ms - e->untold_ms;
        e->is_inherited = false;
    }
}

/* Counts what people learn from the messages about the cause of @e as delivered. */
static void follow_cause(struct schedule *s, struct schedule_entry *e)
{
    struct schedule_entry *cause = e->alert.cause == 0 ? nullptr : find(s, e->alert.cause);

    if (cause == nullptr || cause->is_present || cause->counter == 0) {
        return;
    }
    if (e->alert.continues_cause) {
        if (e->is_present && schedule_is_open(cause)) {
            adopt(s, cause, next_counter(cause, KNOWN_NOTHING, s->wall_ms));
            adopt(s, e, next_counter(e, KNOWN_WARNING, s->wall_ms));
        }
    } else if (
        !e->is_firing && !e->peers.is_firing && schedule_is_open(e) &&
        cause->seen_ms - e->seen_ms < SCHEDULE_CLEAR_MS &&
        (schedule_is_open(cause) || (cause->counted_ms >= e->seen_ms &&
                                     sent_ms_of(cause->counter) >= sent_ms_of(e->counter)))) {
        adopt(s, e, next_counter(e, KNOWN_NOTHING, s->wall_ms));
    }
}

static void update_entry(
    struct schedule *s, struct schedule_entry *e, const struct schedule_input *in, int64_t step_ms)
{
    e->is_firing =
        e->is_firing && (!in->is_current || s->now_ms - e->seen_ms < schedule_clear_ms(e, 0));

    struct marks_summary peers =
        marks_find(&in->peers, s->receiver ^ e->alert.key, e->is_firing ? MARK_READY : MARK_ENDING);
    enum schedule_news news = NEWS_NONE;

    peers.is_firing |= s->now_ms < s->listens_until_ms;
    e->peers = peers;
    adopt(s, e, peers.counter);
    if (s->is_for_people) {
        follow_cause(s, e);
    }
    watch_gap(e, in->is_current, step_ms);
    watch_message(s, e, step_ms);
    if (e->is_firing) {
        news = news_of_firing(s, e, 0);
        e->is_missed = e->is_missed || (news == NEWS_FIRING && !schedule_is_open(e));
    } else if (needs_end(e) && !peers.is_firing) {
        /* An alert is over only if no node has it: else two nodes would contradict each other. */
        news = schedule_is_open(e) ? NEWS_RESOLVED : NEWS_MISSED;
    }
    if (news != e->news || peers.is_preceded) {
        e->due_ms = s->now_ms;
    }
    e->news = news;
}

/* A fenced node may hear a replaced cluster, whose event numbers the new one uses again. */
static uint32_t key_of_cursor(const struct schedule *s)
{
    return s->receiver ^ s->events.progress.cluster;
}

static uint32_t key_of_quota(const struct schedule *s)
{
    return ~s->receiver;
}

/* A cursor that stayed on the disk would repeat the events since then after a crash. */
static void unsave_cursor(struct schedule *s)
{
    s->has_changed |= s->events.is_saved;
    s->events.is_saved = false;
    s->events.behind_ms = s->now_ms;
}

static void advance_cursor(struct schedule *s, uint64_t sequence)
{
    if (sequence > s->events.progress.cursor) {
        s->events.progress.cursor = sequence;
        unsave_cursor(s);
    }
}

void schedule_resume(struct schedule *s, struct schedule_progress progress)
{
    s->events.progress = progress;
    s->events.is_saved = progress.has_cursor;
    s->events.first_ms = s->now_ms;
}

/* Adopts what the peers have spent. A time that no messages can explain comes from a clock that is
 * ahead, or that was set back since. */
static void update_quota(struct schedule *s, const struct marks_peers *peers)
{
    const int64_t spent_ms = s->wall_ms + (int64_t)SCHEDULE_EVENT_BURST * SCHEDULE_EVENT_GAP_MAX_MS;
    const uint64_t theirs = marks_find(peers, key_of_quota(s), MARK_READY).counter;
    int64_t *paid_ms = &s->events.progress.paid_ms;

    if (theirs < (uint64_t)spent_ms + SCHEDULE_EVENT_GAP_MAX_MS && (int64_t)theirs > *paid_ms) {
        *paid_ms = (int64_t)theirs;
    }
    *paid_ms = *paid_ms < spent_ms ? *paid_ms : spent_ms;
}

static bool has_quota(const struct schedule *s)
{
    return s->events.progress.paid_ms - s->wall_ms <=
           (int64_t)(SCHEDULE_EVENT_BURST - 1) * SCHEDULE_EVENT_GAP_MAX_MS;
}

static void update_events(struct schedule *s, const struct schedule_input *in)
{
    struct schedule_events *e = &s->events;
    struct schedule_progress *p = &e->progress;

    if (in->cluster_id != 0 && (uint32_t)in->cluster_id != p->cluster) {
        p->cluster = (uint32_t)in->cluster_id;
        p->has_cursor = false;
        unsave_cursor(s);
    }

    const struct marks_summary peers = marks_find(&in->peers, key_of_cursor(s), MARK_READY);

    if (!p->has_cursor) {
        p->cursor = peers.is_known ? peers.counter : s->since_event;
    } else if (peers.counter > p->cursor) {
        advance_cursor(s, peers.counter);
        e->repeats = (struct pace_repeats){ .n = 0 };
    }
    if (!p->has_cursor || in->last_event <= p->cursor) {
        e->behind_ms = s->now_ms;
    }
    e->is_ready = in->is_current;
    e->peers = peers;
    /* The first update begins the wait for the marks of peers that would send the same. */
    if (!p->has_cursor || !e->is_ready || peers.is_preceded) {
        e->first_ms = s->now_ms;
        e->is_pending = false;
    }
    p->has_cursor = p->has_cursor || peers.is_known || in->is_current;
    update_quota(s, &in->peers);
}

bool schedule_is_behind(const struct schedule *s)
{
    return s->events.progress.has_cursor && !s->events.is_saved &&
           s->now_ms - s->events.behind_ms >= SCHEDULE_EVENT_SAVE_MS;
}

void schedule_events_found(struct schedule *s, bool is_any_waiting)
{
    s->events.behind_ms = s->now_ms;
    s->events.is_saved = is_any_waiting;
    s->has_changed |= is_any_waiting;
}

void schedule_update(struct schedule *s, const struct schedule_input *in)
{
    int64_t step_ms = in->now_ms - s->now_ms < STEP_MAX_MS ? in->now_ms - s->now_ms : STEP_MAX_MS;

    s->listens_until_ms = in->peers.n < s->n_peers ? in->now_ms + HEARING_MS : s->listens_until_ms;
    s->n_peers = in->peers.n;
    s->now_ms = in->now_ms;
    s->wall_ms = in->wall_ms;
    for (unsigned i = 0; i < s->n; i++) {
        s->entries[i].is_present = false;
    }
    for (unsigned i = 0; i < in->n_alerts; i++) {
        observe(s, in->alerts[i], &in->peers, step_ms);
    }
    for (unsigned i = 0; i < s->n; i++) {
        update_entry(s, &s->entries[i], in, step_ms);
    }
    forget_old(s);
    if (s->takes_events) {
        update_events(s, in);
    }
    if (schedule_is_idle(s)) {
        pace_reset(&s->pace);
    }
}

enum schedule_told schedule_told(
    const struct schedule *s, const struct marks_peers *peers, uint32_t key, int64_t at_ms)
{
    struct marks_summary all = marks_find(peers, s->receiver ^ key, MARK_READY);

    FOREACH(e, s->entries, s->n) {
        if (e->alert.key == key) {
            all.is_firing |= e->is_firing || e->is_missed;
            all.counter = e->counter > all.counter ? e->counter : all.counter;
        }
    }
    if (known_of(all.counter) != KNOWN_NOTHING || sent_ms_of(all.counter) >= at_ms) {
        return TOLD_ALREADY;
    }
    return all.is_firing ? TOLD_PERHAPS : TOLD_NOT;
}

bool schedule_is_idle(const struct schedule *s)
{
    for (unsigned i = 0; i < s->n; i++) {
        if (s->entries[i].news != NEWS_NONE || s->entries[i].is_missed) {
            return false;
        }
    }
    return !s->events.is_pending;
}

/* ---- Messages */

static bool is_own_turn(const struct schedule *s, const struct schedule_entry *e)
{
    return e->news != NEWS_NONE && s->now_ms >= e->repeats.next_ms &&
           marks_is_own_turn(&e->peers, s->now_ms - e->due_ms, s->wall_ms);
}

/* Returns what a message that is sent now says about @e. */
static enum schedule_news news_to_send(const struct schedule *s, const struct schedule_entry *e)
{
    int64_t ahead_ms = e->alert.delay_ms / 4;

    if (is_own_turn(s, e)) {
        return e->news;
    }
    return e->is_firing && s->now_ms >= e->repeats.next_ms &&
                   marks_is_own_turn(&e->peers, 0, s->wall_ms)
               ? news_of_firing(s, e, ahead_ms < SCHEDULE_BATCH_MS ? ahead_ms : SCHEDULE_BATCH_MS)
               : NEWS_NONE;
}

/* Adds the news after which the receiver knows @known. */
static void add_items(const struct schedule *s, enum known known, struct schedule_batch *b)
{
    FOREACH(e, s->entries, s->n) {
        enum schedule_news news = news_to_send(s, e);
        enum known severity = e->alert.is_critical ? KNOWN_CRITICAL : KNOWN_WARNING;

        if (news != NEWS_NONE && known == (e->is_firing ? severity : KNOWN_NOTHING)) {
            b->items[b->n++] = (struct schedule_item){
                .entry = e,
                .news = news,
                .key = e->alert.key,
                .variant = e->alert.variant,
                .counter = next_counter(e, known, s->wall_ms),
            };
        }
    }
}

bool schedule_next(const struct schedule *s, struct schedule_batch *ret_batch)
{
    bool is_due = false;

    for (unsigned i = 0; i < s->n; i++) {
        is_due = is_due || is_own_turn(s, &s->entries[i]);
    }
    if (!is_due) {
        return false;
    }
    ret_batch->n = 0;
    add_items(s, KNOWN_CRITICAL, ret_batch);
    ret_batch->is_critical = ret_batch->n > 0;
    add_items(s, KNOWN_WARNING, ret_batch);
    add_items(s, KNOWN_NOTHING, ret_batch);
    return pace_allows(&s->pace, ret_batch->is_critical, s->now_ms);
}

/* A receiver that confirms a message works again, so no repeat has to wait any longer. */
static void record(struct schedule *s, const struct outbound_result *r, bool is_exempt)
{
    pace_record(&s->pace, r, is_exempt, s->now_ms);
    if (r->outcome == OUTBOUND_OK) {
        s->events.repeats.next_ms = 0;
        for (unsigned i = 0; i < s->n; i++) {
            s->entries[i].repeats.next_ms = 0;
        }
    }
}

bool schedule_sent(
    struct schedule *s, const struct schedule_batch *batch, const struct outbound_result *r)
{
    bool gives_up = false;

    record(s, r, batch->is_critical);
    for (unsigned i = 0; i < batch->n; i++) {
        struct schedule_entry *e = find(s, batch->items[i].key);

        if (e != nullptr && e->counter < batch->items[i].counter &&
            pace_is_settled(&e->repeats, r, s->now_ms)) {
            e->n_corrections += is_news_again(e) && is_other_variant(e);
            adopt(s, e, batch->items[i].counter);
            e->told_variant = batch->items[i].variant;
            e->own_variant = schedule_is_open(e) ? e->told_variant : e->own_variant;
            gives_up = r->outcome != OUTBOUND_OK;
        }
    }
    return gives_up;
}

bool schedule_wants_events(const struct schedule *s)
{
    const struct schedule_events *e = &s->events;

    return e->is_ready && s->now_ms - e->first_ms >= HEARING_MS &&
           marks_is_own_turn(&e->peers, s->now_ms - e->first_ms, s->wall_ms) &&
           s->now_ms >= e->next_ms && s->now_ms >= e->repeats.next_ms && has_quota(s) &&
           pace_allows(&s->pace, false, s->now_ms);
}

bool schedule_events_sent(struct schedule *s, uint64_t sequence, const struct outbound_result *r)
{
    struct schedule_events *e = &s->events;

    if (r != nullptr) {
        record(s, r, true); /* events take nothing from the hourly limit of the warnings */
    }
    if (r != nullptr && pace_may_have_arrived(r)) {
        const int64_t paid_ms = e->progress.paid_ms;

        e->progress.paid_ms =
            (paid_ms > s->wall_ms ? paid_ms : s->wall_ms) + SCHEDULE_EVENT_GAP_MAX_MS;
    }
    e->is_pending = r != nullptr && !pace_is_settled(&e->repeats, r, s->now_ms);
    if (e->is_pending) {
        return false;
    }
    e->repeats = (struct pace_repeats){ .n = 0 };
    advance_cursor(s, sequence);
    if (r == nullptr) {
        e->gap_ms = 0;
        e->next_ms = s->now_ms + SCHEDULE_EVENT_POLL_MS;
        return false;
    }
    e->gap_ms = e->gap_ms == 0 ? SCHEDULE_EVENT_GAP_MS : 2 * e->gap_ms;
    e->gap_ms = e->gap_ms < SCHEDULE_EVENT_GAP_MAX_MS ? e->gap_ms : SCHEDULE_EVENT_GAP_MAX_MS;
    e->next_ms = s->now_ms + e->gap_ms;
    return r->outcome != OUTBOUND_OK;
}

void schedule_marks(const struct schedule *s, struct marks *marks)
{
    const unsigned failing = pace_is_failing(&s->pace) ? MARK_FAILING : 0;
    const struct schedule_progress *p = &s->events.progress;

    if (p->has_cursor) {
        unsigned flags = failing | (s->events.is_ready ? MARK_READY : 0);

        marks_add(marks, (struct mark){ key_of_cursor(s), (uint8_t)flags, p->cursor });
    }
    if (p->paid_ms > s->wall_ms) {
        marks_add(marks, (struct mark){ key_of_quota(s), 0, (uint64_t)p->paid_ms });
    }
    FOREACH(e, s->entries, s->n) {
        unsigned flags = failing;

        if (e->is_firing) {
            flags |= MARK_FIRING | (is_told(e) ? 0 : MARK_UNTOLD);
            flags |= e->is_present && !e->alert.is_inhibited ? MARK_READY : 0;
        } else if (needs_end(e)) {
            flags |= MARK_ENDING;
        }
        marks_add(marks, (struct mark){ s->receiver ^ e->alert.key, (uint8_t)flags, e->counter });
    }
}
