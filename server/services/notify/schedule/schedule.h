#ifndef SERVER_NOTIFY_SCHEDULE_SCHEDULE_H
#define SERVER_NOTIFY_SCHEDULE_SCHEDULE_H

#include "server/services/notify/schedule/marks.h"
#include "server/services/notify/schedule/pace.h"

/*
 * Decides what is due for one receiver, and whether this node sends it. Pure.
 *
 * There is no queue of messages. The schedule compares the alerts that exist with what the receiver
 * has accepted from any node (marks.h), and the difference is the next message. So a receiver that
 * was down gets the present state, and one line for each alert that came and went.
 *
 * An alert whose end was not sent is news again if the last message no longer describes it: it is
 * about another node now, or it has been away and is back to stay.
 *
 * People get one message for a failure, and one for its end. So an alert that follows from another
 * is sent to them only if it says more about the clients, and ends silently with its cause. If the
 * nodes see one failure as different alerts, as when one line between them is cut, one tells it.
 * Programs and webhooks get every alert.
 *
 * Each second, call schedule_update(), and then schedule_next() unless a delivery is in progress.
 */
constexpr int SCHEDULE_ALERTS_MAX = 128;
/* an alert that is due this soon joins a message that is due now */
constexpr int SCHEDULE_BATCH_MS = 10000;
/* How long an alert must be gone to count as over: the first, second and any later time that it
 * was sent. It starts again at the first after SCHEDULE_MEMORY_MS without a message. */
constexpr int SCHEDULE_CLEAR_MS = 60000;
constexpr int SCHEDULE_CLEAR_AGAIN_MS = 600000;
constexpr int SCHEDULE_CLEAR_FLAPPING_MS = 1800000;
constexpr int SCHEDULE_MEMORY_MS = 7200000;
constexpr int SCHEDULE_REMINDER_MS = 86400000; /* of a critical alert */
constexpr int SCHEDULE_EVENT_POLL_MS = 3000;
/* between messages with events; doubles while more arrive */
constexpr int SCHEDULE_EVENT_GAP_MS = 30000;
constexpr int SCHEDULE_EVENT_GAP_MAX_MS = 900000;
/* The quota of messages with events: so many at once, and one more for each longest gap. */
constexpr int SCHEDULE_EVENT_BURST = 20;
/* Events that wait this long are worth a write to the disk. The first two gaps are shorter. */
constexpr int SCHEDULE_EVENT_SAVE_MS = 90000;

/* An alert, with all that a message needs. The texts are NUL-terminated. */
struct notify_alert {
    uint32_t key;     /* the same on all nodes that have this alert */
    uint32_t variant; /* its node, if the key leaves that out; else 0 */
    int64_t delay_ms; /* how long it must last to be sent */
    bool is_critical;
    bool is_inhibited; /* another alert covers it */
    uint32_t node;     /* 0: none */
    char kind[32], network[NETWORK_NAME_MAX], subject[256];
    char title[NOTIFICATION_TITLE_MAX], effect[400];
    char step[600];   /* the first one */
    int64_t found_ms; /* wall time of the status that had it */
    int64_t since_ms; /* wall time of its start; 0: the status does not say */

    /* For people alone */
    uint32_t cause;          /* the key of the alert from which it follows; 0: none */
    bool adds_nothing;       /* to the message of its cause */
    bool continues_cause;    /* it is the same failure to them, which ends when this alert does */
    bool is_start_unknown;   /* it may be much older than this node's process */
    int64_t people_delay_ms; /* 0: `delay_ms` */
    uint32_t seen_as[2];     /* the keys of the alerts by which a peer would tell it; 0: none */
};

enum schedule_news {
    NEWS_NONE,
    NEWS_FIRING,   /* new, critical now, or not what the last message says */
    NEWS_REMINDER, /* still critical */
    NEWS_RESOLVED,
    NEWS_MISSED, /* it came and went before it could be delivered */
};

struct schedule_entry {
    struct notify_alert alert; /* as last seen */
    uint64_t counter;          /* its mark; the low two bits are what the receiver knows */
    int64_t counted_ms;        /* when that changed */
    bool is_present;           /* in the last update */
    bool is_firing;            /* present, or not yet gone for long enough */
    bool is_missed;            /* it has been due, and no node has delivered it */
    bool is_inherited;         /* it was sent before this node saw it: began_ms is too late */
    int64_t began_ms, seen_ms;
    int64_t present_ms;     /* the sum, without the gaps and the time that it was inhibited */
    unsigned n_episodes;    /* how often it was sent as new */
    uint32_t told_variant;  /* of the last message; 0 if another node has sent that */
    uint32_t own_variant;   /* that this node has last reported as firing */
    unsigned n_corrections; /* how often this node has sent another variant */
    bool has_returned;      /* after the last message, and before its end was due */
    int64_t absent_ms;      /* the length of the present gap, as far as this node can tell */
    int64_t untold_ms;      /* for how long the last message has described no node's alert */
    enum schedule_news news;
    int64_t due_ms; /* since when `news` is due */
    struct pace_repeats repeats;
    struct marks_summary peers;
};

/* What a receiver has got of the events. It outlasts a restart, and a change of the receiver. */
struct schedule_progress {
    uint32_t cluster; /* the low bits of the id of the cluster that has numbered the events */
    bool has_cursor;
    uint64_t cursor; /* the events up to this sequence number need no message */
    int64_t paid_ms; /* the wall time at which the quota is whole again */
};

struct schedule_events {
    struct schedule_progress progress;
    bool is_ready;
    bool is_pending;   /* a delivery has failed */
    bool is_saved;     /* the cursor belongs on the disk, until it moves */
    int64_t behind_ms; /* since when there are events after the cursor, or the last look at them */
    int64_t first_ms;  /* the last time that a preceding node was able to deliver */
    int64_t next_ms, gap_ms;
    struct pace_repeats repeats;
    struct marks_summary peers;
};

/* Set `receiver`, `name`, `since_event`, `takes_events` and `is_for_people`, and zero the rest. */
struct schedule {
    uint32_t receiver;    /* a hash that is the same on all nodes that have this receiver */
    uint32_t name;        /* a hash of its label, which stays when the receiver is changed */
    uint64_t since_event; /* where the cursor of the events begins if nobody has one */
    bool takes_events, is_for_people;
    bool has_changed; /* what belongs on the disk has changed; for the caller to reset */
    int64_t now_ms, wall_ms;
    /* Until then, a peer that fell silent may have any alert: this node may have been paused. */
    int64_t listens_until_ms;
    unsigned n_peers;
    struct pace pace;
    struct schedule_events events;
    unsigned n;
    struct schedule_entry entries[SCHEDULE_ALERTS_MAX];
};

struct schedule_input {
    int64_t now_ms; /* monotonic */
    int64_t wall_ms;
    unsigned n_alerts;
    const struct notify_alert *const *alerts; /* those that the receiver wants; keys are unique */
    /* This node has quorum and has caught up. Otherwise it cannot detect some alerts, so none ends,
     * and it sends no events. */
    bool is_current;
    uint64_t cluster_id; /* 0: the node has not joined one yet */
    uint64_t last_event;
    struct marks_peers peers;
};

void schedule_update(struct schedule *s, const struct schedule_input *in);

/* The alerts of one message: critical ones, warnings, then those that are over. */
struct schedule_batch {
    bool is_critical;
    unsigned n;

    struct schedule_item {
        const struct schedule_entry *entry; /* valid until the next schedule_update() */
        enum schedule_news news;
        uint32_t key, variant;
        uint64_t counter; /* of the entry, once delivered */
    } items[SCHEDULE_ALERTS_MAX];
};

/* Returns true if this node has to send alerts now, and fills in @ret_batch. */
[[nodiscard]] bool schedule_next(const struct schedule *s, struct schedule_batch *ret_batch);

/* Records the result of sending @batch. Returns true if it gives up some of the news, after too
 * many unconfirmed attempts. */
bool schedule_sent(
    struct schedule *s, const struct schedule_batch *batch, const struct outbound_result *r);

/* Returns true if this node has to send the events after the cursor now, if there are any. */
bool schedule_wants_events(const struct schedule *s);

/* Records the result of sending the events up to @sequence. @r is nullptr if none of them was for
 * this receiver. Returns true if it gives them up. */
bool schedule_events_sent(struct schedule *s, uint64_t sequence, const struct outbound_result *r);

/* Returns true if the cursor has stayed behind for SCHEDULE_EVENT_SAVE_MS, and is not on the disk.
 * The caller then tells schedule_events_found() whether a later event is for this receiver. */
bool schedule_is_behind(const struct schedule *s);
void schedule_events_found(struct schedule *s, bool is_any_waiting);

enum schedule_told { TOLD_NOT, TOLD_PERHAPS, TOLD_ALREADY };

/* Returns whether any node has told the receiver of an alert with @key that lasted until the wall
 * time @at_ms or longer, or may yet do so. */
enum schedule_told schedule_told(
    const struct schedule *s, const struct marks_peers *peers, uint32_t key, int64_t at_ms);

/* Returns true if nothing waits for delivery. */
bool schedule_is_idle(const struct schedule *s);

/* Appends the marks for this node's status message. */
void schedule_marks(const struct schedule *s, struct marks *marks);

/* Returns true if the receiver got the alert of @e, and not yet its end. */
bool schedule_is_open(const struct schedule_entry *e);

/* Returns true if the receiver has had the alert of @e before, and about the same node. */
bool schedule_is_again(const struct schedule_entry *e);

/* Returns how long the alert of @e must be gone to count as over, after @n_more further messages
 * that report it as new. */
int64_t schedule_clear_ms(const struct schedule_entry *e, unsigned n_more);

/* Adds an open alert from before a restart, with the @counter of its entry, and its
 * `told_variant` as the variant of @alert. */
void schedule_restore(struct schedule *s, const struct notify_alert *alert, uint64_t counter);

/* Continues the events from before a restart, or from before a change of the receiver. */
void schedule_resume(struct schedule *s, struct schedule_progress progress);

#endif
