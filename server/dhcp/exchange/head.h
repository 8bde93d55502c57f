#ifndef SERVER_EXCHANGE_HEAD_H
#define SERVER_EXCHANGE_HEAD_H

#include "base/log.h"
#include "server/dhcp/exchange/exchange.h"
#include "server/dhcp/exchange/new_clients.h"
#include "server/dhcp/exchange/roll_call.h"
#include "server/dhcp/policy/admission.h"
#include "server/dhcp/policy/client_table.h"
#include "server/dhcp/policy/failover/observed.h"
#include "server/dhcp/policy/failover/order.h"
#include "server/dhcp/policy/failover/reachability.h"
#include "server/dhcp/policy/monitor/evidence.h"
#include "server/dhcp/policy/monitor/findings.h"
#include "server/dhcp/policy/monitor/rogue.h"
#include "server/dhcp/policy/v4/decide.h"
#include "server/dhcp/policy/v4/offers.h"
#include "server/dhcp/policy/v4/probed.h"
#include "storage/lease6/lease.h"
#include "storage/room.h"
#include "storage/store_recall.h"

/*
 * The part of an exchange that DHCPv4 and DHCPv6 share, and the files that need only this part.
 *
 *   exchange.c      life cycle, entry points and the periodic tick
 *   waiting.c       exchanges that wait for the log, for peers or for a probe
 *   backlog.c       priority queues of messages under overload
 *   declined.c      what clients have declined, if the log cannot quarantine it
 *   deferred.c      failover: messages left to another node, kept in case it has failed
 *   reachability.c  which other nodes receive the same client messages
 *   evidence.c      what each node has heard and answered, for the status
 *   admission.c     rate limits for unknown clients
 *   openings.c      the classes of a DISCOVER or SOLICIT, for a REQUEST with fewer options
 *   failover.c      reports when this node answers as a backup for a preferred one
 *   lending.c       leases that are given without quorum, and recorded afterwards
 *   stays.c         reports such leases (loans) to the lease history
 *   loan_saver.c    writes the loans of a lasting run to disk, and delays their replies until then
 *   recall.c        messages that wait a moment for a hold to be freed
 *   waits.c         hosts that wait for their reserved address, and the probes that end the wait
 *   wait_state.c    works out why such a host does not have its address
 *   departure.c     signs that the holder of such an address has left it
 *   client_trace.c  the last messages of each client, for troubleshooting
 *   new_clients.c   announces and counts clients with their first lease
 *   holds.c         which holds depend on a missing node, and which a recall could free
 *   room.c          keeps clients' commands within the storage quota
 *   report.c        counters and the log line of each exchange
 */
constexpr int EXCHANGE_DATAGRAM_MAX = 1500;
constexpr int EXCHANGE_REPLY_MAX = 1500 - MESSAGE_UDP_OVERHEAD;
constexpr int EXCHANGE_BUCKETS = 2048; /* a power of two */
constexpr int OF_ONE_CLIENT_MAX = 8;   /* waiting messages of one client, including copies */

/* How a message reached this node, which determines the other nodes that have received it too. */
struct exchange_ingress {
    uint64_t source;     /* the relay or the link: see reachability_source() */
    uint64_t path;       /* distinguishes copies that each need a reply */
    struct ip relay;     /* giaddr, or the sender of a Relay-forward; or IP_NONE */
    bool is_relayed;     /* `source` is a relay */
    bool names_link;     /* it names the client's link, so relay-only nodes serve it too */
    bool is_to_one_node; /* sent to the service address, which only one node has */
};

/* The state of an exchange common to both families. Points into the datagram and the settings. */
struct exchange_head {
    struct arrival arrival;
    struct bytes datagram;
    struct instant now;            /* monotonic */
    struct instant deferred_since; /* cluster time when it was deferred; -1 if just received */
    struct client_key key;         /* `key.network` is valid once `network` is set */
    const struct network *network; /* the client's network, or nullptr */
    struct exchange_ingress ingress;
    struct serving_view view; /* the nodes that could answer the message */
    struct turn turn;
    struct decision decision;
    bool has_waited;  /* it has waited for a commit, or for a quorum read */
    int64_t again_ms; /* if deferred, retry this long after arrival; 0: no timed retry */
    /* Its reply waits until this version of the loans is on disk (loan_saver.c); 0: no wait. */
    uint64_t needs_saved;
};

/* Returns a key that is distinct for each path by which the client's messages arrive. */
static inline struct client_key exchange_path_key(const struct exchange_head *h)
{
    return (struct client_key){ h->key.client, h->key.network ^ h->ingress.path };
}

/* A suspended exchange, waiting for the log, for peers or for a probe. It keeps a copy of the
 * message, which is parsed again on resumption because settings and leases may have changed. */
struct waiting {
    struct exchanges *all;
    struct waiting *next; /* in its bucket, or in the free list */
    struct proposal proposal;
    struct confirmation confirmation;
    struct instant began; /* when it began to wait, or its command was proposed */
    int64_t elapsed_ms;   /* how long the client has waited (struct turn) */
    struct decision decision;
    struct arrival arrival;
    bool is_unknown;
    uint64_t hash; /* of client, network and verdict */
    uint64_t network;
    uint16_t n_client, n_datagram;
    uint8_t *long_datagram; /* owned copy of a message too long for `datagram`, or nullptr */
    uint64_t transaction;   /* identifies the message for which it began to wait */
    uint64_t path;
    struct waiting *copy; /* next copy, received by another path, waiting for the same result */
    bool is_copy;
    struct room_growth growth; /* the storage that its command will take */

    /* IPv6 */
    uint64_t client_hash;
    struct instant dated_at; /* `received_at` of its command */
    unsigned n_tries;
    bool is_new_client; /* the machine had no lease when the command was proposed */

    /* IPv4 */
    struct grant grant;
    struct ip4 server_id;     /* option 54 of the reply */
    struct ip4 bound_by;      /* the server identifier in the Bind */
    struct instant joined_at; /* cluster time of a message that came after the Bind; 0: none */
    bool wants_other;         /* that message needs a Bind of its own */
    unsigned n_offers;
    struct claim claim;
    struct probe probe;
    bool is_pending;             /* what it waits for is outstanding, so the slot stays in use */
    struct instant probed_stamp; /* last-change stamp of the lease row when the probe began */
    unsigned n_probes;

    /* The large buffers come last, so that most of their pages are never touched. */
    uint8_t client[CLIENT_KEY_MAX];
    uint8_t datagram[EXCHANGE_DATAGRAM_MAX];
};

struct waiting_table {
    unsigned n, n_unknown, n_copies;
    unsigned max;                /* the number of slots */
    uint64_t growth[ROOM_KINDS]; /* the sum of `growth` over all slots */
    uint64_t seed;
    struct waiting *free;
    struct waiting *buckets[EXCHANGE_BUCKETS];
    struct waiting at[]; /* pages are touched only as slots are used */
};

/* A pending Quarantine command for an address that a probe found in use. */
struct quarantine {
    bool is_busy;
    struct proposal proposal;
    struct exchanges *all;
    struct ip4 address;
    struct hardware seen;
    enum probe_kind kind;
    bool is_late; /* the answer came after the probe had ended */
};

/* A cache of the nodes that serve the network of one link, valid for one millisecond. */
struct cached_view {
    struct instant at;
    struct bytes network; /* the network of the link, as in struct arrival */
    bool is_ipv6;
    struct serving_view view;
};

struct exchanges {
    struct store *store;
    struct proposer_ops proposer;
    struct exchange_ops ops;
    uint32_t self; /* the id of this node; 0 before the first tick */
#define MEMORY(type, name, arguments) struct type *name;
#include "server/dhcp/exchange/memory.def"
#undef MEMORY
    struct exchange_stats stats, stats6;
    struct exchange_counters counters;
    struct log_limit limits[LOG_DEBUG + 1];
    uint8_t reply[EXCHANGE_REPLY_MAX];
    struct exchanges6 *v6; /* nullptr until the first DHCPv6 message */
    /* When the first client message was handled, for exchange_awaits_partner(); 0: none yet. */
    struct instant first_heard_at;

    /* IPv4 */
    struct exchange4 *current;
    bool knew_macs; /* exchange_knows_macs() when the keys of `offers` were made */
    struct instant members_noted_at;
    struct instant ran_at;       /* the last time that this node was seen to run; 0: never */
    struct instant absent_until; /* the last time that it lacked quorum, or woke from a pause */
    struct instant timeout_at;   /* when the last timeout in `n_timeouts` happened */
    unsigned n_timeouts;         /* commands that have timed out: see exchanges_are_timing_out() */
    struct quarantine quarantines[QUARANTINES_MAX];
    struct log_limit rogue_limit, rogue_probe_limit, clone_limit, handover_limit, ignored_limit;
    struct log_limit duplicate_limit;
    struct cached_view cached_view;
    struct sign_of_life signs[MEMBERS_MAX];
    unsigned n_signs;         /* entries ever made in `signs`, which is a ring */
    struct instant called_at; /* when this node last answered a roll call */
};

/* ---- waiting.c */

[[nodiscard]] int waiting_table_new(struct waiting_table **ret_table, unsigned max, uint64_t seed);
struct waiting_table *waiting_table_free(struct waiting_table *table);

/* Returns the exchange in @t with the same client and verdict as @h, or nullptr. */
struct waiting *waiting_find(const struct waiting_table *t, const struct exchange_head *h);

/* Returns the next match of waiting_find() after @w, or nullptr. */
struct waiting *waiting_next(const struct waiting *w, const struct exchange_head *h);

/* Returns how many slots of @t unknown clients may have. A quarter is kept for known ones. */
static inline unsigned waiting_unknown_max(const struct waiting_table *t)
{
    return t->max / 4 * 3;
}

/* Takes a slot and copies the message of @h into it. Returns nullptr if there is none for such a
 * client, or if memory is short. */
struct waiting *waiting_begin(struct waiting_table *t, const struct exchange_head *h);

/* Replaces the stored message with the retransmission @h, so that the reply answers that one. */
void waiting_replace(struct waiting *w, const struct exchange_head *h);

/* Makes @w a copy that waits for the same result as @first. */
void waiting_add_copy(struct waiting_table *t, struct waiting *first, struct waiting *w);

/* Moves the DHCPv4 message of the next copy into @first, and frees the slot of that copy. */
void waiting_take_copy(struct waiting_table *t, struct waiting *first);

/* Returns the stored message, which is valid until waiting_end(). */
struct bytes waiting_datagram(const struct waiting *w);

/* Removes @w from @t and frees its slot. */
void waiting_end(struct waiting_table *t, struct waiting *w);

/* Returns any exchange in @t, or nullptr if there is none. */
struct waiting *waiting_any(const struct waiting_table *t);

/* Ends each pending Bind as timed out if this node is one of a pair, and the other is gone. */
void exchange_give_up_binds(struct exchanges *x);

/* Returns whether to decide the message of @h again after its Bind has timed out, because the log
 * has turned out to be slow. Its client may then get a loan. The view of @h must be current. */
bool exchange_retries_as_loan(const struct exchange_head *h);

/* ---- backlog.c */

/* The queues by priority: known clients first; within each kind, REQUEST before DISCOVER or
 * SOLICIT. */
enum backlog_queue {
    BACKLOG_KNOWN_REQUEST,
    BACKLOG_KNOWN_DISCOVER,
    BACKLOG_UNKNOWN_REQUEST,
    BACKLOG_UNKNOWN_DISCOVER,
    BACKLOG_QUEUES,
};

/* A queued message that this node is to answer. */
struct backlogged {
    TAILQ_ENTRY(backlogged) link;
    enum backlog_queue queue;
    struct arrival arrival;
    int64_t elapsed_ms;    /* how long the client has waited (struct turn) */
    struct ip4 server_id;  /* IPv4: option 54 of the reply */
    struct client_key key; /* points into `bytes` */
    struct bytes datagram; /* points into `bytes` */
    uint8_t bytes[];
};

[[nodiscard]] int backlog_new(struct backlog **ret_backlog, uint64_t seed);
struct backlog *backlog_free(struct backlog *b);

/* Notes how long a message has waited in the socket buffer: the kernel got it at @received, and it
 * is read at @now. Many late messages in a row mean that the node is behind. */
void backlog_note(struct backlog *b, struct instant received, struct instant now);

/* Returns whether this node has lagged behind its sockets at any time after @since. */
bool backlog_was_behind(const struct backlog *b, struct instant since);

/* Returns whether a message for @queue has to be queued rather than handled now. If this is false
 * for the last queue, it is false for all. */
bool backlog_must_queue(const struct exchanges *x, enum backlog_queue queue);

/* Returns whether at least BACKLOG_LONG clients are queued. */
bool backlog_is_long(const struct backlog *b);

/* Queues a copy of the message of @h, and returns it; nullptr if the backlog is full. It replaces
 * the client's earlier message, and keeps that one's position if the queue is the same. */
struct backlogged *backlog_put(
    struct backlog *b, enum backlog_queue queue, const struct exchange_head *h);

/* Begins a round of dequeuing. Returns how many messages may be taken in it. */
unsigned backlog_step(struct backlog *b);

/* Removes and returns the next message that can be handled or has expired (*@ret_is_too_old), or
 * returns nullptr. The caller frees it. */
struct backlogged *backlog_take(struct exchanges *x, struct instant now, bool *ret_is_too_old);

/* ---- declined.c */

/* Note that the client of @h has declined @address, and return whether it has done so within the
 * last minute. */
void exchange_note_declined(struct exchanges *x, const struct exchange_head *h, struct ip address);
bool exchange_has_declined(
    const struct exchanges *x, const struct exchange_head *h, struct ip address);

/* ---- deferred.c */

struct deferred_message {
    struct arrival arrival;
    struct instant since; /* cluster time */
    uint16_t n;
    uint8_t datagram[EXCHANGE_DATAGRAM_MAX];
};

[[nodiscard]] int deferred_table_new(struct deferred_table **ret_table, uint64_t seed);
struct deferred_table *deferred_table_free(struct deferred_table *table);

/* Keeps the message of @h if it was left to another node, or waits for a recall. Forgets the
 * client's earlier message. */
void deferred_note(
    struct deferred_table *t, const struct exchange_head *h, struct instant cluster_time);

/* Takes the next message whose retry time has come, or that a change of the serving nodes may have
 * left to this node. Start with *@cursor = 0. Returns false at the end. */
[[nodiscard]] bool deferred_next(
    struct exchanges *x,
    struct instant now,
    unsigned *cursor,
    struct deferred_message *ret_message);

/* ---- reachability.c */

[[nodiscard]] int unreachable_nodes_new(struct unreachable_nodes **ret_nodes);
struct unreachable_nodes *unreachable_nodes_free(struct unreachable_nodes *unreachable_nodes);

/* Gets from the replica the nodes that serve @network in one address family. */
void exchange_network_serving(
    const struct exchanges *x, bool is_ipv6, struct bytes network, struct serving_view *ret_view);

/* Gets the nodes that serve the link of @arrival and also receive what comes by @ingress. */
void exchange_serving(
    const struct exchanges *x,
    const struct arrival *arrival,
    const struct exchange_ingress *ingress,
    struct serving_view *ret_view);

/* Like exchange_serving(), but from a cache that is up to a millisecond old and lacks the nodes'
 * secondary addresses. That is good enough to leave a message to a peer, but never to answer. */
void exchange_serving_cached(
    struct exchanges *x,
    const struct arrival *arrival,
    const struct exchange_ingress *ingress,
    struct instant now,
    struct serving_view *ret_view);

/* Works out which nodes miss client traffic, and raises event=clients-unheard and clients-heard. */
void exchange_reachability_tick(struct exchanges *x, struct instant now);

/* ---- evidence.c */

/* Records that this node has received the new message @h, which all nodes should get. @mark is its
 * fingerprint from reachability_fingerprint(), and is needed only for DHCPv4. */
void exchange_note_heard(struct exchanges *x, const struct exchange_head *h, uint32_t mark);

/* Records that this node has answered @h. Call it after an offer that the client should accept, and
 * after granting a request for one. */
void exchange_note_answered(struct exchanges *x, const struct exchange_head *h);

/* Records that the client has selected the offer of another server. */
void exchange_note_passed_over(struct exchanges *x, const struct exchange_head *h);

/* Records how well the peers hear and reach the clients of each link and relay with recent traffic,
 * and forgets removed networks. Call it once a second. */
void exchange_evidence_tick(
    struct exchanges *x, const struct serving_view *members, struct instant now);

/* ---- exchange.c: dating a message */

/* Returns when the kernel received the message, in cluster time. The log uses this to refuse old
 * messages (OUTCOME_STALE), so time spent in the socket buffer must count. */
struct instant exchange_received_at(const struct exchange_head *h, struct instant cluster_time);

/*
 * Returns @received, capped to just after the last log entry that this node has applied. The node's
 * estimate of cluster time runs ahead when the cluster loses time, and without the cap an old
 * message could undo a lease that the client got later.
 */
struct instant exchange_before_unapplied(const struct exchanges *x, struct instant received);

/* ---- admission.c */

/* Returns the index of the network of @h in the current settings. */
unsigned exchange_network_index(const struct exchanges *x, const struct exchange_head *h);

/* Returns whether the client of @h has passed the rate limits within OFFERS_LIFE_MS. */
bool exchange_was_admitted(const struct exchanges *x, const struct exchange_head *h);

/* Applies the rate limits to the unknown @client of @h. Returns true and counts the client if it is
 * admitted, false if it has to retry. */
bool exchange_admit(
    struct exchanges *x,
    const struct exchange_head *h,
    struct unknown_client *client,
    const struct admission_rates *rates,
    struct instant cluster_time);

/* Expires the records of admitted and refused clients. */
void exchange_admission_tick(struct exchanges *x, struct instant now);

/* ---- room.c */

/* Returns whether a network that has @n_own of all @n_all rows may be the one whose flood has
 * filled the storage quota (the room). */
bool exchange_is_flooded(uint64_t n_own, uint64_t n_all);

/* Returns which clients may still get a new row of @kind, counting the pending commands too. */
enum room_access exchange_room(
    const struct exchanges *x, const struct serving_view *view, enum room_kind kind);

/* Proposes @c for @w, and counts the storage that it takes until @w ends. Returns REASON_NONE, or
 * why it was not proposed. */
enum reason exchange_propose_within_room(
    struct exchanges *x, const struct exchange_head *h, struct waiting *w, const struct command *c);

/* ---- openings.c */

/* The classes of a client, as found in its opening message: its last DISCOVER or SOLICIT. */
struct opening {
    uint64_t client;  /* hash of its key */
    uint64_t version; /* of the settings that `classes` refers to */
    struct instant until;
    struct class_set classes;
    uint8_t n_vendor_class, n_user_class; /* IPv4 */
    uint8_t vendor_class[CLASS_TEXT_MAX], user_class[CLASS_TEXT_MAX];
};

[[nodiscard]] int openings_new(struct openings **ret_openings, uint64_t seed);
struct openings *openings_free(struct openings *o);

/* Records the @classes of the DISCOVER or SOLICIT @h, for as long as an offer lasts. */
struct opening *exchange_note_opening(
    const struct exchanges *x, const struct exchange_head *h, const struct class_set *classes);

/* Returns that record for the client of @h; nullptr if there is none under the current settings. */
const struct opening *exchange_opening(const struct exchanges *x, const struct exchange_head *h);

/* Returns whether a lease that was renewed at @renewed_at proves that its client is in a class of
 * its pool: it was granted under the current settings, and not merely kept by @on_move. */
bool exchange_was_in_class(
    const struct exchanges *x, struct instant renewed_at, enum on_move on_move);

/* ---- failover.c */

/* Defers @h and returns true if this node has started without its partner in a pair, and has only
 * just begun to hear clients. The partner may still turn up, because a switch port can have a
 * carrier long before it forwards, as with spanning tree. */
bool exchange_awaits_partner(struct exchanges *x, struct exchange_head *h);

[[nodiscard]] int failovers_new(struct failovers **ret_failovers);
struct failovers *failovers_free(struct failovers *s);

/* Records that this node has answered @h as a backup, if another node has a lower
 * `delay-threshold`. Call it for each answered message that any node could have answered. @mac may
 * be empty. */
void exchange_note_failover(struct exchanges *x, const struct exchange_head *h, struct bytes mac);

/* Raises event=backup-quiet for the networks in which this node no longer acts as a backup. */
void exchange_failovers_tick(struct exchanges *x, struct instant now);

/* ---- lending.c */

[[nodiscard]] int lending_new(struct lending **ret_lending, uint64_t seed);
struct lending *lending_free(struct lending *l);
/* Returns whether a loan has yet to get into the log. */
bool lending_is_recording(const struct lending *l);

/* Takes over the loans that the last process has saved, and counts each as running for the longest
 * time that a loan can last. Returns 0 or ERR_*. */
[[nodiscard]] int exchange_inherit_loans(struct exchanges *x);
/* Encodes the loans for the next process, as loans_encode() does. */
[[nodiscard]] int lending_encode(const struct lending *l, uint8_t **ret_bytes, size_t *ret_n);

/* Returns what the policy needs to decide which holds this node may use without quorum, in the
 * network of @h. */
struct headroom_facts exchange_headroom(const struct exchange_head *h);

/* Returns what the policy needs to lend to the client of @h: this node's loans and its run, and the
 * hashes that identify the client. */
struct lender exchange_lender(
    const struct exchanges *x, const struct exchange_head *h, struct loan_tags tags);

/* Notes a loan: a lease that @h is about to give within its hold, without the log. @bind, a Bind or
 * a Bind6 with one item, is proposed when there is quorum. Returns REASON_NONE, or why the lease
 * must not be given. */
enum reason exchange_lend(
    struct exchanges *x,
    struct exchange_head *h,
    const struct lender *lender,
    struct command *bind);

/* Finds the Bind of an unrecorded loan of @address to @client. Its bytes are valid until the next
 * call or tick. Returns false if there is none. */
[[nodiscard]] bool exchange_find_loan4(
    const struct exchanges *x,
    struct ip4 address,
    struct bytes client,
    struct bind_command *ret_bind);

/* Abandons the loan of @at, if the client has one there, because it has released or declined it. */
void exchange_end_loan(
    struct exchanges *x, const struct lender *lender, struct ip_prefix at, bool is_declined);

/* Notes that the client has selected @at, whose hold is @held. If that is a spare address of a
 * peer, abandons the loan of any spare address that this node has given the client. */
void exchange_note_selected(
    struct exchanges *x,
    const struct lender *lender,
    struct ip_prefix at,
    const struct lease_period *held);

void exchange_lending_withdraw(struct exchanges *x); /* cancels its proposals */

/* ---- loan_saver.c */

[[nodiscard]] int loan_saver_new(struct loan_saver **ret_saver);
struct loan_saver *loan_saver_free(struct loan_saver *s);

/* Ask for the changed loans to be written to disk. loan_saver_want() has them written at the next
 * tick or reply, and returns the version that will have the change. loan_saver_want_later() is for
 * a change that nothing waits for, and has them written within a minute. */
uint64_t loan_saver_want(struct loan_saver *s);
void loan_saver_want_later(struct loan_saver *s, struct instant now);

/* Returns whether @version is on disk; false for 0. */
bool loan_saver_has(const struct loan_saver *s, uint64_t version);
/* Returns whether the last attempt to write the loans has failed. */
bool loan_saver_is_stuck(const struct loan_saver *s);
/* Begins to write the loans to disk, if that is due and no write is running. */
void exchange_save_loans(struct exchanges *x);

/* Sends the reply to @h, once its loans are saved. @route is for DHCPv4, and @port for DHCPv6. */
void exchange_send(
    struct exchanges *x,
    const struct exchange_head *h,
    const struct route *route,
    uint16_t port,
    struct bytes reply);

/* ---- recall.c */

[[nodiscard]] int recalls_new(struct recalls **ret_recalls, uint64_t seed);
struct recalls *recalls_free(struct recalls *recalls);

/* Returns whether @h may wait for a recall at all: its network has `without-quorum: serve`, this
 * node has quorum, and the client has not waited too long. */
bool exchange_may_recall(const struct exchanges *x, const struct exchange_head *h);

/* Defers the message of @h until the next tick. */
void exchange_retry_soon(struct exchanges *x, struct exchange_head *h);

/* Recalls an address that suits @wish for the client of @h, or goes on waiting for one, and defers
 * the message. Drops the message instead if its client is unknown and @admits finds a rate limit
 * reached. Returns false if there is no such address; the decision in @h then stands. */
bool exchange_recall(
    struct exchanges *x,
    struct exchange_head *h,
    const struct recall_wish *wish,
    bool (*admits)(struct exchanges *x));

/* Returns whether the deferred message of @h has been waiting for a recall. */
bool exchange_is_recalling(const struct exchanges *x, const struct exchange_head *h);

/* Returns what has been recalled for the client of @h; its length is 0 if nothing has. */
struct ip_prefix exchange_recalled(const struct exchanges *x, const struct exchange_head *h);

void exchange_recalls_withdraw(struct exchanges *x); /* cancels its proposal */

/* ---- waits.c */

[[nodiscard]] int waits_new(struct waits **ret_waits);
struct waits *waits_free(struct waits *waits);

/* A message that has left its client without the address or prefix that is reserved for it. */
struct wait_note {
    struct ip_prefix at;
    struct bytes client_key, hardware; /* as in struct finding */
    struct seconds lease;              /* the lease time of what it has got instead */
    enum probe_kind kind;              /* the probe that reaches the client's link */
    struct ip relay;                   /* must answer a ping for silence to count; or IP_NONE */
    bool is_occupied;                  /* a host without a lease was found there */
    struct hardware occupant;          /* its MAC address; n == 0: unknown */
};

/* Begins or goes on watching the host of @note: reports its wait, and probes its reserved
 * address. */
void exchange_note_wait(
    struct exchanges *x, const struct exchange_head *h, const struct wait_note *note);
void exchange_waits_tick(struct exchanges *x, struct instant now);
void exchange_waits_withdraw(struct exchanges *x); /* cancels its probes and proposals */

/* ---- departure.c */

/* Return the cluster time of the last sign that the holder of @row has left that address, which is
 * reserved for another host; 0 if there is none since its last renewal. A sign that does not count
 * yet lies in the future. */
struct instant exchange_departure4(const struct exchanges *x, const struct lease *row);
struct instant exchange_departure6(const struct exchanges *x, const struct lease6 *row);

/* ---- report.c */

/* Counts a Bind that has timed out, for exchanges_are_timing_out(). Call it if the message waits
 * again, because the client's next one may then replace it before it is reported. */
void exchange_count_timeout(struct exchanges *x, struct instant now);

/* The fields of an exchange's log line that each family formats in its own way. */
struct exchange_log_fields {
    const char *kind, *client, *address;
    const char *relay; /* " relay=..." including the key, or "" */
};

/* Counts the outcome of @h. @kind is its row in struct exchange_stats. */
void exchange_count(struct exchanges *x, const struct exchange_head *h, unsigned kind);

/* Returns whether the verdict of @h includes a reply to the client. */
bool exchange_is_answered(const struct exchange_head *h);

/* Returns whether log level and rate limit allow a line about @h. If so, call exchange_log(). */
bool exchange_is_logged(
    struct exchanges *x, const struct exchange_head *h, unsigned *ret_suppressed);
void exchange_log(
    const struct exchange_head *h, const struct exchange_log_fields *fields, unsigned suppressed);

#endif
