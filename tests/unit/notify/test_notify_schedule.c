#include <stdlib.h>
#include <string.h>

#include "server/services/notify/schedule/board.h"
#include "server/services/notify/schedule/schedule.h"
#include "support/test.h"

/* Three nodes with one receiver, on a false clock. Each second they do what the notifier does. */
constexpr int NODES = 3;
constexpr int SENT_MAX = 200;
constexpr int MINUTE = 60;
constexpr int HOUR = 3600;
constexpr int DAY = 86400;
constexpr int RECEIVER = 77;

enum { NO_CLUSTER, FIRST_CLUSTER = 0x1000, RECOVERED_CLUSTER = 0x2000 }; /* unlike alerts' keys */

struct node {
    bool is_down, is_cut, is_without_quorum;
    uint64_t cluster_id;
    struct outbound_result result; /* of its deliveries */
    unsigned n_attempts, n_alerts, n_writes;
    const struct notify_alert *alerts[4];
    struct notify_board board;
    struct schedule schedule;
};

struct sent {
    int64_t at; /* seconds */
    uint32_t node;
    unsigned n; /* alerts or events */
    enum schedule_news news;
};

static struct world {
    int64_t now; /* seconds */
    uint64_t last_event;
    struct node nodes[NODES + 1]; /* by id */
    unsigned n_sent;
    struct sent sent[SENT_MAX];
} w;

static const struct notify_alert warning = { .key = 1, .delay_ms = 120000 };
static const struct notify_alert worse = { .key = 1, .delay_ms = 30000, .is_critical = true };
static const struct notify_alert other = { .key = 2, .delay_ms = 120000 };
static const struct notify_alert no_quorum = { .key = 3, .delay_ms = 10000, .is_critical = true };

static void start(uint32_t id)
{
    memset(&w.nodes[id], 0, sizeof w.nodes[id]);
    w.nodes[id].cluster_id = FIRST_CLUSTER;
    w.nodes[id].schedule.receiver = RECEIVER;
    w.nodes[id].schedule.since_event = w.last_event;
    w.nodes[id].schedule.takes_events = true;
    w.nodes[id].schedule.now_ms = w.now * 1000;
}

static void start_all(void)
{
    for (uint32_t id = 1; id <= NODES; id++) {
        start(id);
    }
}

static void reset(void)
{
    memset(&w, 0, sizeof w);
    w.now = 1000;
    start_all();
}

static void attempt(uint32_t id, unsigned n, enum schedule_news news)
{
    w.nodes[id].n_attempts++;
    if (w.nodes[id].result.outcome == OUTBOUND_OK) {
        assert_true(w.n_sent < SENT_MAX);
        w.sent[w.n_sent++] = (struct sent){ w.now, id, n, news };
    }
}

static void step(uint32_t id)
{
    static struct marks peers[MEMBERS_MAX];
    static struct schedule_batch batch;
    struct node *n = &w.nodes[id];
    struct schedule *s = &n->schedule;
    const struct schedule_input in = {
        .now_ms = w.now * 1000,
        .wall_ms = (1800000000 + w.now) * 1000,
        .n_alerts = n->n_alerts,
        .alerts = n->alerts,
        .is_current = !n->is_without_quorum,
        .cluster_id = n->cluster_id,
        .last_event = w.last_event,
        .peers = { id, board_peers(&n->board, w.now * 1000, peers), peers },
    };

    schedule_update(s, &in);
    if (schedule_is_behind(s)) {
        schedule_events_found(s, true);
    }
    if (schedule_next(s, &batch)) {
        attempt(id, batch.n, batch.items[0].news);
        schedule_sent(s, &batch, &n->result);
    } else if (schedule_wants_events(s) && w.last_event > s->events.progress.cursor) {
        attempt(id, (unsigned)(w.last_event - s->events.progress.cursor), NEWS_NONE);
        schedule_events_sent(s, w.last_event, &n->result);
    } else if (schedule_wants_events(s)) {
        schedule_events_sent(s, w.last_event, nullptr);
    }
    n->n_writes += s->has_changed;
    s->has_changed = false;
    n->board.own.at_ms = in.now_ms;
    n->board.own.marks.n = 0;
    schedule_marks(s, &n->board.own.marks);
}

static bool is_connected(uint32_t id)
{
    return !w.nodes[id].is_down && !w.nodes[id].is_cut;
}

/* Marks arrive only after all nodes have acted, as if they had acted at the same instant. */
static void pass(int seconds)
{
    for (int i = 0; i < seconds; i++) {
        int64_t now_ms = ++w.now * 1000;

        for (uint32_t id = 1; id <= NODES; id++) {
            if (!w.nodes[id].is_down) {
                step(id);
            }
        }
        for (uint32_t k = 0; k < NODES * NODES; k++) {
            uint32_t from = 1 + k / NODES, to = 1 + k % NODES;

            if (from != to && is_connected(from) && is_connected(to)) {
                board_put_peer(
                    &w.nodes[to].board,
                    from,
                    board_own_marks(&w.nodes[from].board, now_ms),
                    now_ms);
            }
        }
    }
}

/* Makes @alert, or none, the only one of the @nodes, such as "23". */
static void show(const char *nodes, const struct notify_alert *alert)
{
    for (; *nodes != '\0'; nodes++) {
        w.nodes[*nodes - '0'].alerts[0] = alert;
        w.nodes[*nodes - '0'].n_alerts = alert != nullptr;
    }
}

static void answer(const char *nodes, enum outbound_outcome outcome)
{
    for (; *nodes != '\0'; nodes++) {
        w.nodes[*nodes - '0'].result.outcome = outcome;
    }
}

static void expect(unsigned n_sent, uint32_t node, enum schedule_news news)
{
    assert_int_equal(w.n_sent, n_sent);
    assert_int_equal(w.sent[n_sent - 1].node, node);
    assert_int_equal(w.sent[n_sent - 1].news, news);
}

TEST(an_alert_of_all_nodes_is_sent_once_and_so_is_its_end)
{
    reset();
    show("123", &warning);
    pass(120);
    assert_int_equal(w.n_sent, 0);
    pass(1);
    expect(1, 1, NEWS_FIRING);
    pass(2 * DAY);
    show("123", nullptr);
    pass(59);
    assert_int_equal(w.n_sent, 1);
    pass(5);
    expect(2, 1, NEWS_RESOLVED);
    pass(3 * HOUR);
    assert_int_equal(w.n_sent, 2);
    assert_int_equal(w.nodes[2].schedule.n, 0);
}

TEST(short_alerts_are_not_sent)
{
    reset();
    for (int i = 0; i < 20; i++) { /* within one episode, but only 100 s in all */
        show("123", &warning);
        pass(5);
        show("123", nullptr);
        pass(30);
    }
    pass(HOUR);
    assert_int_equal(w.n_sent, 0);
}

TEST(the_return_of_the_first_node_is_sent_by_the_second)
{
    reset();
    w.nodes[1].is_down = true;
    show("23", &warning);
    pass(10 * MINUTE);
    expect(1, 2, NEWS_FIRING);
    start(1);
    show("23", nullptr);
    pass(HOUR);
    expect(2, 2, NEWS_RESOLVED);
}

TEST(restarts_of_all_nodes_in_turn_repeat_nothing)
{
    reset();
    show("123", &warning);
    pass(5 * MINUTE);
    for (uint32_t id = 1; id <= NODES; id++) {
        w.nodes[id].is_down = true;
        pass(20);
        start(id);
        show("123", &warning);
        pass(5);
    }
    pass(HOUR);
    expect(1, 1, NEWS_FIRING);
    show("123", nullptr);
    pass(HOUR);
    expect(2, 1, NEWS_RESOLVED);
}

TEST(a_restored_alert_is_not_repeated_and_gets_its_end)
{
    reset();
    show("3", &warning);
    pass(5 * MINUTE);

    uint64_t counter = w.nodes[3].schedule.entries[0].counter;

    start(3);
    schedule_restore(&w.nodes[3].schedule, &warning, counter);
    show("3", &warning);
    pass(HOUR);
    expect(1, 3, NEWS_FIRING);
    start(3);
    schedule_restore(&w.nodes[3].schedule, &warning, counter);
    pass(HOUR);
    expect(2, 3, NEWS_RESOLVED);
}

TEST(an_alert_ends_only_when_no_node_has_it)
{
    reset();
    show("123", &warning);
    pass(5 * MINUTE);
    show("12", nullptr);
    pass(HOUR);
    assert_int_equal(w.n_sent, 1);
    show("3", nullptr);
    pass(HOUR);
    expect(2, 1, NEWS_RESOLVED);
}

TEST(a_node_that_was_paused_listens_to_its_peers_before_it_ends_their_alert)
{
    reset();
    show("123", &warning);
    pass(3 * MINUTE);
    show("23", nullptr);
    pass(2 * MINUTE);
    w.now += MINUTE;
    pass(MINUTE);
    expect(1, 1, NEWS_FIRING);
}

TEST(an_end_is_not_left_to_the_cause_of_an_earlier_failure)
{
    static const struct notify_alert effect = { .key = 1, .delay_ms = 120000, .cause = 3 };

    reset();
    for (uint32_t id = 1; id <= NODES; id++) {
        w.nodes[id].schedule.is_for_people = true;
    }
    show("3", &no_quorum);
    w.nodes[3].alerts[w.nodes[3].n_alerts++] = &effect;
    pass(3 * MINUTE);
    show("3", nullptr);
    pass(10 * MINUTE);
    w.n_sent = 0;
    show("2", &warning);
    pass(3 * MINUTE);
    expect(1, 2, NEWS_FIRING);
    w.nodes[2].is_down = true;
    pass(HOUR);
    expect(2, 3, NEWS_RESOLVED);
}

TEST(nor_to_a_cause_whose_end_is_older_than_its_message)
{
    static const struct notify_alert effect = { .key = 1, .delay_ms = 120000, .cause = 3 };

    reset();
    w.nodes[1].is_down = true;
    w.nodes[2].schedule.is_for_people = w.nodes[3].schedule.is_for_people = true;
    show("3", &no_quorum);
    pass(MINUTE);
    show("3", nullptr);
    pass(10 * MINUTE);
    w.n_sent = 0;
    show("2", &warning);
    pass(3 * MINUTE);
    show("2", &no_quorum); /* for a moment, as the other node returns */
    w.nodes[2].alerts[w.nodes[2].n_alerts++] = &effect;
    pass(1);
    show("2", nullptr);
    pass(HOUR);
    expect(2, 2, NEWS_RESOLVED);
}

TEST(no_alert_ends_without_quorum)
{
    reset();
    show("3", &warning);
    pass(5 * MINUTE);
    show("3", nullptr);
    w.nodes[3].is_without_quorum = true;
    pass(HOUR);
    assert_int_equal(w.n_sent, 1);
}

TEST(each_side_of_a_partition_sends)
{
    reset();
    for (uint32_t id = 3; id > 1; id--) { /* the second time, the others remember a counter */
        unsigned before = w.n_sent;

        w.nodes[id].is_cut = true;
        pass(10);
        show("123", id == 3 ? &warning : &other);
        w.nodes[id].alerts[0] = &no_quorum;
        pass(11);
        expect(before + 1, id, NEWS_FIRING);
        pass(3 * MINUTE);
        expect(before + 2, 1, NEWS_FIRING);
        w.nodes[id].is_cut = false;
        show("123", nullptr);
        pass(20 * MINUTE);
        assert_int_equal(w.n_sent, before + 4);
    }
}

TEST(the_next_node_sends_if_the_first_cannot)
{
    reset();
    answer("1", OUTBOUND_RETRY);
    show("123", &warning);
    pass(170);
    expect(1, 2, NEWS_FIRING);
    assert_true(schedule_is_idle(&w.nodes[1].schedule));
    answer("1", OUTBOUND_OK);
    pass(HOUR);
    assert_int_equal(w.n_sent, 1);
}

TEST(a_receiver_that_was_down_gets_the_present_state_once)
{
    for (int second = 0; second < 80; second++) { /* at any point of the retries */
        reset();
        answer("123", OUTBOUND_RETRY);
        show("123", &other);
        pass(5 * MINUTE);
        show("123", &warning);
        pass(HOUR + second);
        assert_in_range(w.nodes[1].n_attempts, 45, 75);
        answer("123", OUTBOUND_OK);
        pass(HOUR);
        assert_int_equal(w.n_sent, 1);
        assert_int_equal(w.sent[0].n, 2); /* one is firing, and one came and went */
    }
}

TEST(retry_after_is_honoured)
{
    reset();
    w.nodes[1].result =
        (struct outbound_result){ .outcome = OUTBOUND_RETRY, .retry_after_ms = 90000 };
    show("1", &no_quorum);
    pass(11);
    answer("1", OUTBOUND_OK);
    pass(89);
    assert_int_equal(w.nodes[1].n_attempts, 1);
    pass(1);
    expect(1, 1, NEWS_FIRING);
}

TEST(an_alert_that_becomes_critical_is_sent_again_and_then_daily)
{
    reset();
    show("123", &warning);
    pass(5 * MINUTE);
    show("123", &worse);
    pass(HOUR);
    expect(2, 1, NEWS_FIRING);
    pass(2 * DAY);
    expect(4, 1, NEWS_REMINDER);
}

TEST(alerts_that_are_due_close_together_share_a_message)
{
    reset();
    show("1", &warning);
    pass(8);
    w.nodes[1].alerts[w.nodes[1].n_alerts++] = &other;
    pass(HOUR);
    expect(1, 1, NEWS_FIRING);
    assert_int_equal(w.sent[0].n, 2);
}

TEST(an_hour_of_flapping_gives_a_handful_of_messages)
{
    static const int seconds[][2] = {
        { 5,   5   },
        { 30,  30  },
        { 125, 65  },
        { 180, 120 },
        { 130, 620 },
        { 600, 300 }
    };

    for (unsigned i = 0; i < sizeof seconds / sizeof *seconds; i++) {
        reset();
        while (w.now < 1000 + HOUR) {
            w.nodes[1].is_down = true;
            show("23", &warning);
            pass(seconds[i][0]);
            start(1);
            show("23", nullptr);
            pass(seconds[i][1]);
        }
        pass(HOUR);
        assert_in_range(w.n_sent, 2, 6);
        assert_int_equal(w.sent[w.n_sent - 1].news, NEWS_RESOLVED);
    }
}

TEST(only_critical_alerts_pass_the_hourly_limit)
{
    struct notify_alert changing = { .delay_ms = 1000 };

    reset();
    show("123", &changing);
    for (changing.key = 10; changing.key < 70; changing.key++) {
        pass(20);
    }
    assert_int_equal(w.n_sent, PACE_PER_HOUR);
    for (unsigned i = 1; i < w.n_sent; i++) {
        assert_true(w.sent[i].at - w.sent[i - 1].at >= 10);
    }
    show("123", &no_quorum);
    pass(11);
    expect(PACE_PER_HOUR + 1, 1, NEWS_FIRING);
}

static unsigned count_events(void)
{
    unsigned n = 0;

    for (unsigned i = 0; i < w.n_sent; i++) {
        n += w.sent[i].n;
    }
    return n;
}

TEST(ten_thousand_events_in_a_minute_give_a_handful_of_messages)
{
    reset();
    w.last_event = 500; /* from before the start */
    start_all();
    pass(5);
    for (int i = 0; i < 50; i++) {
        w.last_event += 200;
        pass(1);
    }
    pass(HOUR);
    assert_in_range(w.n_sent, 1, 4);
    assert_int_equal(count_events(), 10000);
}

TEST(events_are_sent_that_come_before_the_first_update_with_quorum)
{
    reset();
    w.last_event = 500;
    start_all();
    w.nodes[1].is_down = w.nodes[3].is_down = w.nodes[2].is_without_quorum = true;
    pass(HOUR);
    w.last_event += 2; /* they have waited for quorum */
    w.nodes[3].is_down = w.nodes[2].is_without_quorum = false;
    pass(MINUTE);
    expect(1, 2, NEWS_NONE);
    assert_int_equal(count_events(), 2);
}

TEST(an_event_right_after_a_receiver_was_added_is_sent_once)
{
    reset();
    w.last_event++;
    pass(MINUTE);
    expect(1, 1, NEWS_NONE);
}

TEST(a_steady_flow_of_events_gives_ever_fewer_messages)
{
    reset();
    for (int i = 0; i < 360; i++) {
        pass(10);
        w.last_event++;
    }
    pass(HOUR);
    assert_in_range(w.n_sent, 5, 10);
    assert_int_equal(count_events(), 360);
}

/* Starts the node again with what it writes at a stop. */
static void restart(uint32_t id)
{
    const struct schedule_progress progress = w.nodes[id].schedule.events.progress;

    start(id);
    schedule_resume(&w.nodes[id].schedule, progress);
}

TEST(a_day_of_events_leaves_most_of_a_quota_of_250_whichever_nodes_send_them)
{
    reset();
    for (uint32_t i = 0; i < DAY / (2 * MINUTE); i++) {
        w.last_event++;
        pass(2 * MINUTE);
        if (i % 20 == 19) { /* it has crashed, and hears its peers before it has quorum */
            const uint32_t id = 1 + i / 20 % NODES;

            start(id);
            w.nodes[id].is_without_quorum = true;
            pass(1);
            w.nodes[id].is_without_quorum = false;
        } else if (i % 100 == 50) {
            for (uint32_t id = 1; id <= NODES; id++) {
                restart(id);
            }
        }
    }
    assert_in_range(w.n_sent, 96, 116);
    pass(16 * MINUTE);
    assert_int_equal(count_events(), DAY / (2 * MINUTE));
}

TEST(events_take_nothing_from_the_hourly_limit_of_warnings)
{
    struct notify_alert changing = { .delay_ms = 1000 };

    reset();
    for (int i = 0; i < SCHEDULE_EVENT_BURST; i++) {
        w.last_event++;
        pass(MINUTE);
    }
    assert_int_equal(w.n_sent, SCHEDULE_EVENT_BURST);
    show("123", &changing);
    for (changing.key = 10; changing.key < 70; changing.key++) {
        pass(20);
    }
    assert_int_equal(w.n_sent, SCHEDULE_EVENT_BURST + PACE_PER_HOUR);
}

TEST(a_clock_that_was_a_year_ahead_delays_events_by_one_gap_at_most)
{
    reset();
    pass(5);
    w.nodes[1].schedule.events.progress.paid_ms = (1800000000 + 365 * (int64_t)DAY) * 1000;
    w.last_event++;
    pass(16 * MINUTE);
    expect(1, 1, NEWS_NONE);
}

TEST(events_that_wait_at_a_restart_of_all_nodes_are_sent_once)
{
    reset();
    w.last_event++;
    pass(10);
    w.last_event++;
    pass(10);
    expect(1, 1, NEWS_NONE);
    start(1); /* it was killed */
    w.nodes[1].is_without_quorum = true;
    restart(2);
    restart(3);
    pass(2);
    w.nodes[1].is_without_quorum = false;
    pass(HOUR);
    assert_int_equal(count_events(), 2);
    assert_false(w.nodes[2].schedule.events.is_saved);
}

TEST(a_saved_cursor_does_not_count_in_another_cluster)
{
    reset();
    w.last_event = 100;
    start_all();
    pass(5);
    w.last_event = 10;
    for (uint32_t id = 1; id <= NODES; id++) {
        restart(id);
        w.nodes[id].cluster_id = RECOVERED_CLUSTER;
    }
    w.last_event++;
    pass(MINUTE);
    assert_int_equal(count_events(), 1);
}

TEST(only_events_that_wait_long_are_worth_a_write)
{
    reset();
    for (int i = 0; i < 24; i++) { /* each hour, three messages in a row */
        for (int k = 0; k < 6; k++) {
            w.last_event++;
            pass(10);
        }
        pass(HOUR - MINUTE);
    }
    assert_int_equal(w.n_sent, 3 * 24);
    assert_int_equal(w.nodes[1].n_writes + w.nodes[2].n_writes, 0);
    answer("123", OUTBOUND_RETRY);
    w.last_event++;
    pass(HOUR);
    assert_true(w.nodes[1].schedule.events.is_saved && w.nodes[2].schedule.events.is_saved);
    answer("123", OUTBOUND_OK);
    pass(HOUR);
    assert_false(w.nodes[1].schedule.events.is_saved || w.nodes[2].schedule.events.is_saved);
    assert_int_equal(w.nodes[1].n_writes + w.nodes[2].n_writes, 4);
}

TEST(an_inhibited_alert_is_left_to_a_node_where_it_is_not)
{
    struct notify_alert inhibited = warning;

    inhibited.is_inhibited = true;
    reset();
    show("1", &inhibited);
    pass(HOUR);
    assert_int_equal(w.n_sent, 0);
    show("2", &warning);
    pass(HOUR);
    expect(1, 2, NEWS_FIRING);
}

/* When a partition heals, a node has quorum again a moment before it reaches all of its peers. */
TEST(an_alert_has_its_whole_delay_after_it_was_inhibited)
{
    struct notify_alert inhibited = warning;

    inhibited.is_inhibited = true;
    reset();
    show("1", &inhibited);
    pass(HOUR);
    show("1", &warning);
    pass(MINUTE);
    assert_int_equal(w.n_sent, 0);
    pass(HOUR);
    expect(1, 1, NEWS_FIRING);
}

TEST(events_survive_a_change_of_the_sender)
{
    reset();
    pass(5);
    w.nodes[1].is_down = true;
    w.last_event++;
    pass(10);
    expect(1, 2, NEWS_NONE);
    start(1);
    answer("1", OUTBOUND_RETRY);
    pass(5);
    w.last_event++;
    pass(MINUTE);
    expect(2, 2, NEWS_NONE);
    answer("1", OUTBOUND_OK);
    pass(HOUR);
    assert_int_equal(count_events(), 2);
}

/* Node 1 has missed 90 events, and is recovered. Node 2 is fenced, and still hears node 3. */
TEST(events_are_sent_once_if_the_nodes_get_quorum_together)
{
    reset();
    pass(10);
    for (uint32_t id = 1; id <= NODES; id++) {
        w.nodes[id].is_without_quorum = true;
    }
    pass(10);
    w.last_event = 1;
    w.nodes[1].is_without_quorum = w.nodes[2].is_without_quorum = false;
    pass(MINUTE);
    expect(1, 1, NEWS_NONE);
}

TEST(events_are_sent_although_a_replaced_cluster_used_their_numbers)
{
    reset();
    w.last_event = 100;
    start_all();
    w.nodes[1].is_down = true;
    pass(5);
    start(2);
    w.nodes[2].cluster_id = NO_CLUSTER;
    w.nodes[2].schedule.since_event = 0;
    w.nodes[2].is_without_quorum = true;
    pass(5);

    w.nodes[3].is_down = true;
    w.last_event = 10;
    start(1);
    w.nodes[1].cluster_id = w.nodes[2].cluster_id = RECOVERED_CLUSTER;
    w.nodes[2].is_without_quorum = false;
    pass(5);
    w.last_event++;
    pass(MINUTE);
    assert_int_equal(count_events(), 1);
}

TEST(a_stuck_notifier_withdraws_its_marks)
{
    reset();
    pass(1);
    assert_int_equal(board_own_marks(&w.nodes[1].board, w.now * 1000).n, MARK_SIZE);
    assert_int_equal(board_own_marks(&w.nodes[1].board, (w.now + 31) * 1000).n, 0);
}

TEST(marks_beyond_the_limit_and_truncated_ones_are_ignored)
{
    static struct marks m = { .node = 1 };
    const struct marks_peers peers = { 2, 1, &m };

    for (uint32_t key = 0; key <= MARKS_MAX; key++) {
        marks_add(&m, (struct mark){ key, MARK_READY, key });
    }
    assert_int_equal(marks_find(&peers, MARKS_MAX - 1, MARK_READY).counter, MARKS_MAX - 1);
    assert_false(marks_find(&peers, MARKS_MAX, MARK_READY).is_known);
    m.n--;
    assert_false(marks_find(&peers, MARKS_MAX - 1, MARK_READY).is_known);
}

TEST(an_alert_that_may_have_arrived_is_repeated_three_times)
{
    reset();
    answer("1", OUTBOUND_UNCONFIRMED);
    show("1", &warning);
    pass(121 + 59);
    assert_int_equal(w.nodes[1].n_attempts, 1);
    pass(10 * MINUTE);
    assert_int_equal(w.nodes[1].n_attempts, 2);
    pass(HOUR);
    assert_int_equal(w.nodes[1].n_attempts, 3);
    pass(DAY);
    assert_int_equal(w.nodes[1].n_attempts, 4);
    answer("1", OUTBOUND_OK);
    show("1", nullptr);
    pass(2 * MINUTE);
    expect(1, 1, NEWS_RESOLVED);
}

TEST(the_first_node_to_give_up_events_does_so_for_all)
{
    reset();
    pass(5);
    answer("123", OUTBOUND_UNCONFIRMED);
    w.last_event++;
    pass(DAY);
    assert_int_equal(w.nodes[1].n_attempts + w.nodes[2].n_attempts + w.nodes[3].n_attempts, 10);
}

TEST(worse_news_does_not_wait_for_a_repeat)
{
    const struct notify_alert *const news[] = { &worse, &no_quorum };

    for (unsigned i = 0; i < 2; i++) {
        reset();
        answer("1", OUTBOUND_UNCONFIRMED);
        show("1", &warning);
        pass(20 * MINUTE);
        answer("1", OUTBOUND_OK);
        show("1", news[i]);
        pass(15);
        expect(1, 1, NEWS_FIRING);
    }
    pass(MINUTE);
    expect(2, 1, NEWS_MISSED); /* the success has ended the wait of the warning */
}

/* One alert that each node reports of itself, by id. */
static const struct notify_alert alone[] = {
    [1] = { .key = 3, .variant = 1, .delay_ms = 10000, .is_critical = true },
    [2] = { .key = 3, .variant = 2, .delay_ms = 10000, .is_critical = true },
};

/* Sends @alert and its end twice, so that the next end takes half an hour. */
static void repeat(const char *nodes, const struct notify_alert *alert)
{
    reset();
    for (int i = 0; i < 2; i++) {
        show(nodes, alert);
        pass(3 * MINUTE);
        show(nodes, nullptr);
        pass(11 * MINUTE);
    }
    assert_int_equal(w.n_sent, 4);
}

TEST(each_survivor_reports_although_the_last_outage_was_not_ended)
{
    repeat("2", &alone[2]);
    for (uint32_t i = 0; i < 5; i++) {
        const uint32_t survivor = 2 - i % 2, failed = 3 - survivor;

        w.nodes[failed].is_down = true;
        show("12", &alone[survivor]);
        pass(25);
        expect(5 + i, survivor, NEWS_FIRING);
        w.nodes[failed].is_down = false;
        show("12", nullptr);
        pass(5);
    }
    pass(HOUR);
    expect(10, 1, NEWS_RESOLVED);
}

TEST(an_alert_that_moves_to_another_node_is_sent_again)
{
    repeat("1", &alone[1]);
    show("1", &alone[1]);
    show("2", &alone[2]);
    pass(HOUR);
    expect(5, 1, NEWS_FIRING);
    show("1", nullptr);
    pass(15);
    expect(6, 2, NEWS_FIRING);
    show("2", &alone[1]); /* as in a comparison with a peer */
    pass(HOUR);
    expect(7, 2, NEWS_FIRING);
}

TEST(a_node_that_no_longer_has_an_alert_keeps_no_other_from_sending_it)
{
    repeat("12", &no_quorum);
    show("1", &no_quorum);
    pass(2);
    show("1", nullptr);
    show("2", &no_quorum);
    pass(11);
    expect(5, 2, NEWS_FIRING);
}

TEST(an_alert_that_returns_before_its_end_was_sent_is_sent_again_if_it_stays)
{
    repeat("123", &warning);
    show("123", &warning);
    pass(3 * MINUTE);
    show("123", nullptr);
    pass(20 * MINUTE);
    show("123", &warning);
    pass(29 * MINUTE);
    assert_int_equal(w.n_sent, 5);
    pass(2 * MINUTE);
    expect(6, 1, NEWS_FIRING);
    pass(DAY);
    assert_int_equal(w.n_sent, 6);
}

TEST(the_sides_of_a_flapping_link_soon_stop_correcting_each_other)
{
    reset();
    while (w.now < 1000 + HOUR) {
        w.nodes[2].is_cut = true;
        show("1", &alone[1]);
        pass(1);
        show("2", &alone[2]);
        pass(30);
        w.nodes[2].is_cut = false;
        show("12", nullptr);
        pass(30);
    }
    assert_in_range(w.n_sent, 2, 6);
}
