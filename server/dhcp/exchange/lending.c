#include "server/dhcp/exchange/lending.h"

#include <stdlib.h>

#include "base/err.h"
#include "proto/command_codec.h"
#include "server/dhcp/exchange/head.h"
#include "server/dhcp/exchange/stays.h"
#include "server/dhcp/policy/v6/decide6.h"
#include "server/dhcp/policy/v6/renumber6.h"
#include "storage/lease/hold.h"
#include "storage/store6.h"
#include "storage/store_holds.h"

/*
 * Keeps this node's loans, which are the leases that it gives within a hold and without the log
 * (server/dhcp/policy/loans.h), and records them in the log when there is quorum. The node does not
 * vouch while it has a marked loan, which is one within a marked hold.
 *
 * A lasting run, which outlives its process, saves a marked loan to its file before its first
 * reply, and once more before it proposes the Bind of a spare address (loan_saver.c).
 *
 * Its disk may turn read-only while it is alone. So it notes in the file beforehand that the file
 * may be partial, that is, may lack loans. It can then still lend within the holds of known and
 * reserved clients, because a process that finds such a file makes all those holds wait for the
 * loans that may be missing.
 *
 * The Bind that records a loan is timestamped just after the last entry that the node had applied
 * when it answered. If the lease has been renewed since that timestamp, it keeps the next hop,
 * relay data, host name and DNS name of that renewal. The exception is a renewal since which
 * cluster time has stood still, because that renewal preceded the loss of quorum. When quorum
 * returns, the leader ends no lease and no DNS name until the nodes have recorded their loans, or
 * ten seconds have passed.
 *
 * A client may have spare addresses from two nodes, and the log keeps the one recorded first.
 * So a node abandons its loan when it sees the client select a peer's. It lets the peers record
 * first if its own loan has ended, is abandoned, or is of its last process and so may have run out.
 *
 * A node already answers by loans when its majority needs a peer that is stopping or disconnected,
 * so no client waits for the failure to be detected. It does the same while its majority needs a
 * disk that hangs, while the log is slow (replication/slow_log.c), and while a pair has no leader.
 *
 * A client whose lease had ended before quorum was lost has no DNS name during its loan. A node
 * that starts without quorum, and has no lasting run, answers only DNS queries and requests for
 * options.
 */
/* Commands proposed at once. Together with EXCHANGES_MAX, this is less than PROPOSALS_MAX. */
constexpr int RECORDS_MAX = 96;
constexpr int VISITS_MAX = 4096; /* loans that are checked in one tick */
/* Loans that are checked after each result, so that recording keeps pace with the log. */
constexpr int VISITS_NEXT = 8;
/* The time without quorum after which the file is declared partial. An election takes less. */
constexpr int ALONE_MS = 3000;
/* How long after quorum returns some spare addresses wait: see lets_peers_go_first(). */
constexpr int PEERS_FIRST_MS = 2000;

/* A slot for one pending command, which is about either a loan or a stay (stays.h). */
struct record {
    struct proposal proposal;
    struct exchanges *all;
    struct loan *loan; /* both nullptr: the slot is free */
    struct stay *stay;
};

/* The loans of the last process that its partial file may lack. They count as one marked loan. */
struct missing_loans {
    bool is_marked, is_proposed;
    struct instant until; /* monotonic */
    struct proposal proposal;
};

struct lending {
    struct loans *loans;
    struct command_decoder *decoder;
    uint64_t seed;        /* of the hashes of clients */
    uint64_t lasting_run; /* the run for which the loans are saved; 0: none */
    bool is_recording;    /* a loan has needed a record since the last tick began */
    unsigned n_marked;
    struct instant marked_until; /* monotonic end of the marked loans; valid while there are any */
    bool has_spare; /* a spare address has been among the marked loans; valid likewise */
    struct instant alone_since;  /* monotonic: since when a lasting run has had no quorum */
    struct instant quorum_since; /* monotonic: since when this node has had quorum */
    uint64_t partial_in; /* the first version of the file that says it may be partial; 0: none */
    struct missing_loans missing_loans;
    struct stays stays;
    struct record records[RECORDS_MAX];
};

int lending_new(struct lending **ret_lending, uint64_t seed)
{
    struct lending *l = calloc(1, sizeof *l);

    if (l == nullptr || loans_new(&l->loans) != 0 || command_decoder_new(&l->decoder) != 0) {
        (void)lending_free(l);
        return ERR_NOMEM;
    }
    stays_init(&l->stays);
    l->seed = seed;
    *ret_lending = l;
    return 0;
}

struct lending *lending_free(struct lending *l)
{
    if (l != nullptr) {
        for (unsigned i = 0; i < RECORDS_MAX; i++) {
            free(l->records[i].stay);
        }
        stays_deinit(&l->stays);
        l->loans = loans_free(l->loans);
        l->decoder = command_decoder_free(l->decoder);
        free(l);
    }
    return nullptr;
}

bool lending_is_recording(const struct lending *l)
{
    return l->is_recording;
}

static bool is_taken(const struct record *record)
{
    return record->loan != nullptr || record->stay != nullptr;
}

void exchange_lending_withdraw(struct exchanges *x)
{
    for (unsigned i = 0; x->lending != nullptr && i < RECORDS_MAX; i++) {
        if (is_taken(&x->lending->records[i])) {
            x->proposer.cancel(x->proposer.data, &x->lending->records[i].proposal);
        }
    }
    if (x->lending != nullptr && x->lending->missing_loans.is_proposed) {
        x->proposer.cancel(x->proposer.data, &x->lending->missing_loans.proposal);
    }
}

/* ---- Facts for the policy and the status */

static struct headroom_facts headroom_of(
    const struct serving_view *view, const struct network *network)
{
    return (struct headroom_facts){
        .is_known = view->knows_holds,
        .since = view->since,
        .latest = view->latest,
        .away = view->away,
        .is_signed_on = view->is_signed_on,
        .is_lasting = view->is_lasting,
        .serves = network->without_quorum == WITHOUT_QUORUM_SERVE,
    };
}

struct headroom_facts exchange_headroom(const struct exchange_head *h)
{
    return headroom_of(&h->view, h->network);
}

struct lender exchange_lender(
    const struct exchanges *x, const struct exchange_head *h, struct loan_tags tags)
{
    return (struct lender){
        .loans = x->lending->loans,
        .node = h->view.self,
        .since = store_run(x->store, h->view.self).since,
        .client = hash64(h->key.client, h->key.network ^ x->lending->seed),
        .tags = tags,
        .now = h->now,
    };
}

/* Returns until when the named prefix that contains @at is preferred, and so lets new clients have
 * @at. Returns INSTANT_NEVER if there is no such limit. */
static struct instant preferred_until(const struct exchanges *x, struct ip_prefix at)
{
    if (!ip_is6(at.network)) {
        return INSTANT_NEVER;
    }

    const struct prefix_value *v = renumber6_value(
        prefix_table_around(
            network_map_prefixes(store_map(x->store)), prefix6_of(ip_as6(at.network), at.length)),
        x->ops.reported_prefixes == nullptr ? nullptr : x->ops.reported_prefixes(x->ops.data));

    return v == nullptr ? INSTANT_NEVER : v->preferred_until;
}

struct spare_count exchanges_spares(
    const struct exchanges *x, const struct network *network, bool is_ipv6)
{
    struct spare_count count = {};
    struct serving_view view;

    exchange_network_serving(x, is_ipv6, network->name, &view);

    const struct headroom_facts facts = headroom_of(&view, network);
    struct spare_walk w = { .network = network, .node = view.self, .is_ipv6 = is_ipv6 };

    while (order_serves_alone(network, &view) && store_next_spare(x->store, &w)) {
        const bool is_lent = loans_find(x->lending->loans, w.at) != nullptr;

        count.lent += is_lent;
        count.left += !is_lent && headroom_serves(&facts, &w.period) &&
                      headroom_lease(&facts, &w.period, hold_lease_max()).value > 0 &&
                      instant_before(view.latest, preferred_until(x, w.at));
        count.until = instant_max(count.until, headroom_last_expiry(&facts, &w.period));
    }
    return count;
}

unsigned exchanges_n_unrecorded(const struct exchanges *x)
{
    return loans_count(x->lending->loans);
}

const struct loans *exchanges_loans(const struct exchanges *x)
{
    return x->lending->loans;
}

/* Flags the lease row of @at as changed. The API keeps a copy of the row, and shows a loan in its
 * place. */
static void touch_row(const struct exchanges *x, struct ip_prefix at)
{
    if (ip_is6(at.network)) {
        lease6_table_touch(store6_leases(x->store), prefix6_of(ip_as6(at.network), at.length));
    } else {
        lease_table_touch(store_leases(x->store), ip_as4(at.network));
    }
}

bool exchanges_may_lend_unsaved(const struct exchanges *x)
{
    return loan_saver_has(x->saver, x->lending->partial_in);
}

bool exchanges_find_loan(const struct exchanges *x, struct ip_prefix at, struct command *ret_bind)
{
    const struct loan *loan = loans_find(x->lending->loans, at);

    return loan != nullptr &&
           command_decode(x->lending->decoder, bytes_of(loan->bind, loan->n_bind), ret_bind) == 0;
}

bool exchange_find_loan4(
    const struct exchanges *x,
    struct ip4 address,
    struct bytes client,
    struct bind_command *ret_bind)
{
    struct command c;

    if (!exchanges_find_loan(x, ip_prefix_of_host4(address), &c)) {
        return false;
    }
    *ret_bind = c.bind;
    return bytes_equal(c.bind.client_key, client);
}

/* ---- Giving */

/* Returns when @loan has ended by any client's clock, which includes a margin for drift. */
static struct instant end_of(const struct loan *loan)
{
    const struct seconds lease = hold_lease_max();

    return instant_add_seconds(
        loan->until,
        (struct seconds){ lease_hold_time(lease, (struct seconds){}).value - lease.value });
}

/* The lease of a Bind, or of the one item of a Bind6. */
struct given {
    struct ip_prefix at;
    struct seconds lease;
    struct lease_period held;
};

/*
 * Returns the wall time with which the loan for @h is dated. When the loan is recorded, it replaces
 * the client's other leases that were last renewed before that time.
 *
 * Nodes with quorum may have answered the same message, or a later one, and the client takes the
 * first reply. If there can be such nodes, the time is before any entry that their reply rests on.
 *
 * A client that has selected this address takes no other for the same message. But it may have got
 * a NAK for another offer just before, whose Bind is still under way. So a node of a pair dates the
 * loan late enough to replace that Bind, even if it reaches the log later. A client hardly starts
 * over so soon, before the loan is recorded. A node with quorum records the loan at once, but if
 * its log is slow, that Bind may be later still.
 */
static struct instant date_loan(
    const struct exchanges *x, const struct exchange_head *h, const struct lender *lender)
{
    /* The greatest difference between this node's estimate of cluster time and the leader's. */
    constexpr int SKEW_MS = 1000;
    constexpr int SLOW_LOG_MS = 10000;

    const struct instant now =
        wall_of(store_wall(x->store), x->proposer.cluster_time(x->proposer.data));
    const int64_t age_ms = exchanges_now(x).ms - h->arrival.received.ms;

    if (lender->has_selected && h->view.has_majority && h->view.is_losing_quorum) {
        return instant_add_ms(now, SLOW_LOG_MS - age_ms);
    }
    if (lender->has_selected) {
        return instant_add_ms(
            now, (order_is_in_every_majority(&h->view) ? EXCHANGE_TIMEOUT_MS : -SKEW_MS) - age_ms);
    }
    return order_may_have_other_side(&h->view)
               ? instant_add_ms(now, -(age_ms + DECIDE6_REPEAT_MS + SKEW_MS))
               : now;
}

/* Turns the Bind or Bind6 @c into the command that records a loan which is given now. Returns the
 * address, lease time and hold of that loan. */
static struct given prepare(
    const struct exchanges *x,
    const struct exchange_head *h,
    const struct lender *lender,
    struct command *c)
{
    const struct store *store = x->store;
    const struct instant lent_at =
        store_has(store, FEATURE_LATER_LOANS) ? date_loan(x, h, lender) : (struct instant){};
    /* The loan is later than all that this node has applied, and may be earlier than all other
     * entries. */
    const struct instant at = instant_add_ms(store_cluster_time(store), 1);
    struct lease6 row6 = {};
    struct lease row = {};

    c->origin = 1; /* only a whole command can be encoded; the replica sets these anew */
    c->boot_id = c->sequence = 1;
    if (c->kind == COMMAND_BIND) {
        c->bind.source = BIND_GIVEN;
        c->bind.received_at = at;
        c->bind.lent_at = lent_at;
        (void)lease_table_find(store_leases(store), c->bind.address, &row);
        return (struct given){ ip_prefix_of_host4(c->bind.address), c->bind.lease, row.period };
    }
    c->bind6.source = BIND_GIVEN;
    c->bind6.received_at = at;
    c->bind6.lent_at = lent_at;
    (void)lease6_table_find(store6_leases(store), c->bind6.items->prefix, &row6);
    return (
        struct given){ ip_prefix_of6(c->bind6.items->prefix), c->bind6.items->lease, row6.period };
}

/* Counts a loan as marked, and sets its flag *@is_marked. Tells the replica not to vouch before the
 * loan's @end. */
static void note_marked(struct exchanges *x, bool *is_marked, struct instant end, bool is_spare)
{
    struct lending *l = x->lending;

    l->marked_until = l->n_marked == 0 ? end : instant_max(l->marked_until, end);
    l->has_spare = is_spare || (l->n_marked > 0 && l->has_spare);
    l->n_marked += !*is_marked;
    *is_marked = true;
    x->proposer.set_lent_until(x->proposer.data, l->marked_until, l->has_spare);
}

static bool keeps_history(const struct exchanges *x)
{
    return x->proposer.wall_clock != nullptr && store_has(x->store, FEATURE_TRUE_HISTORY);
}

/* Queues a gap for the lease history, because the stays of the last process are lost. That process
 * had none if it signed off, or left an empty file. */
static void note_lost_stays(struct exchanges *x, bool has_saved_loans)
{
    struct serving_view view;

    if (!keeps_history(x)) {
        return;
    }
    exchange_network_serving(x, false, bytes_of_text(""), &view);
    if (has_saved_loans ||
        (view.n > 1 && view.lasting_run == 0 && store_run(x->store, view.self).id != 0)) {
        stays_add_gap(
            &x->lending->stays,
            wall_of(store_wall(x->store), store_cluster_time(x->store)),
            exchanges_now(x));
    }
}

int exchange_inherit_loans(struct exchanges *x)
{
    struct lending *l = x->lending;
    const struct bytes saved = x->proposer.saved_loans == nullptr
                                   ? bytes_of(nullptr, 0)
                                   : x->proposer.saved_loans(x->proposer.data);

    l->alone_since = l->quorum_since = exchanges_now(x);
    note_lost_stays(x, saved.n > 0);
    if (saved.n == 0) {
        return 0;
    }

    const int r = loans_decode(
        l->loans, saved, instant_add_seconds(exchanges_now(x), hold_lease_max()), &l->seed);
    struct serving_view view;

    exchange_network_serving(x, false, bytes_of_text(""), &view);
    l->lasting_run = view.lasting_run;
    for (unsigned n = loans_count(l->loans); n > 0 && r == 0; n--) {
        struct loan *loan = loans_rotate(l->loans);

        loan->saved_in = 1;
        loan->started_at = loan->renewed_at = exchanges_now(x);
        note_marked(x, &loan->is_marked, end_of(loan), loan->is_spare);
    }
    if (loans_are_partial(l->loans)) {
        l->partial_in = 1;
        l->missing_loans.until = instant_add_seconds(
            exchanges_now(x), lease_hold_time(hold_lease_max(), (struct seconds){}));
        note_marked(x, &l->missing_loans.is_marked, l->missing_loans.until, false);
    }
    return r;
}

int lending_encode(const struct lending *l, uint8_t **ret_bytes, size_t *ret_n)
{
    return loans_encode(l->loans, l->seed, ret_bytes, ret_n);
}

/* Counts all loans as unsaved if the lasting run has changed, because the file of another run may
 * lack any of them. */
static void follow_run(struct lending *l, const struct serving_view *view)
{
    if (l->lasting_run == view->lasting_run) {
        return;
    }
    for (unsigned n = loans_count(l->loans); n > 0; n--) {
        loans_rotate(l->loans)->saved_in = 0;
    }
    l->partial_in = 0;
    loans_set_partial(l->loans, false);
    l->lasting_run = view->lasting_run;
}

/* Returns whether a lasting run must ask for a write before it gives @given to the client. */
static bool needs_saving(
    const struct lending *l, const struct lender *lender, const struct given *given)
{
    return l->lasting_run != 0 && lease_period_is_marked(&given->held) &&
           !loans_have_saved(
               l->loans, given->at, lender->client, lease_period_is_spare(&given->held));
}

/* Returns whether the loan of @given cannot get to disk: the file cannot be changed, and may lack
 * it. @is_unsaved is the result of needs_saving(). */
static bool cannot_be_saved(const struct exchanges *x, const struct given *given, bool is_unsaved)
{
    const struct loan *loan = loans_find(x->lending->loans, given->at);

    return loan_saver_is_stuck(x->saver) &&
           (is_unsaved ||
            (loan != nullptr && loan->saved_in != 0 && !loan_saver_has(x->saver, loan->saved_in)));
}

/* Updates what the API shows of the client of @h, which is about to get @loan: sets the times of
 * the loan, and withdraws every node's finding that the client was refused. */
static void show_served(
    struct exchanges *x, const struct exchange_head *h, struct loan *loan, uint64_t client)
{
    const struct finding refusal = { .kind = FINDING_REFUSED,
                                     .network = h->network->name,
                                     .client_key = h->key.client };

    loan->renewed_at = exchanges_now(x);
    if (loan->bind == nullptr || loan->client != client) {
        loan->started_at = loan->renewed_at;
    }
    touch_row(x, loan->at);
    findings_withdraw(x->findings, 0, &refusal);
    for (unsigned i = 0; i < h->view.n; i++) {
        findings_withdraw(x->findings, h->view.nodes[i].node, &refusal);
    }
}

enum reason exchange_lend(
    struct exchanges *x, struct exchange_head *h, const struct lender *lender, struct command *bind)
{
    if (!store_has(x->store, FEATURE_WITHOUT_QUORUM)) {
        return REASON_NONE; /* no hold is marked, and the log could not record the lease */
    }
    follow_run(x->lending, &h->view);

    const struct given given = prepare(x, h, lender, bind);
    const bool is_unsaved = needs_saving(x->lending, lender, &given);
    const bool misses_file = cannot_be_saved(x, &given, is_unsaved);

    if (misses_file && (hold_lender(&given.held) != 0 || !exchanges_may_lend_unsaved(x))) {
        return REASON_LOAN_UNSAVED;
    }

    const struct instant until = instant_add_seconds(exchanges_now(x), given.lease);
    uint8_t *encoded = nullptr;
    size_t n = 0;
    struct loan *loan = command_encode_new(bind, &encoded, &n) == 0
                            ? loans_get(x->lending->loans, given.at)
                            : nullptr;

    if (loan == nullptr) {
        free(encoded);
        return REASON_OVERLOADED;
    }
    show_served(x, h, loan, lender->client);
    loan->until = loan->bind == nullptr ? until : instant_max(loan->until, until);
    if (keeps_history(x)) {
        stays_lend(&x->lending->stays, &loan->stay, x->store, bind, exchanges_now(x));
    }
    free(loan->bind);
    loan->bind = encoded;
    loan->n_bind = n;
    loan->client = lender->client;
    loan->tags = lender->tags;
    loan->state = LOAN_UNRECORDED;
    loan->is_outdated = true;
    loan->is_awaited = loan->is_inherited = false;
    x->lending->is_recording = true;
    /* After a restart the address may look like a spare one again, so a lasting run keeps the
     * flag. */
    loan->is_spare =
        lease_period_is_spare(&given.held) || (loan->is_spare && x->lending->lasting_run != 0);
    if (lease_period_is_marked(&given.held)) {
        note_marked(x, &loan->is_marked, end_of(loan), hold_lender(&given.held) != 0);
    }
    if (is_unsaved) {
        /* With quorum, note the Bind in this write already, which saves a second one. */
        loan->is_noted |= loan->is_spare && h->view.has_majority;
        loan->saved_in = loan_saver_want(x->saver);
    }
    if (x->lending->lasting_run != 0 && !misses_file && loan->saved_in > h->needs_saved) {
        h->needs_saved = loan->saved_in;
    }
    return REASON_NONE;
}

/* The message may be an old one, so an abandoned loan still runs to its end. */
void exchange_end_loan(
    struct exchanges *x, const struct lender *lender, struct ip_prefix at, bool is_declined)
{
    struct loan *loan = loans_find(x->lending->loans, at);

    if (loan != nullptr && loan->client == lender->client && loan->state == LOAN_UNRECORDED) {
        loan->state = LOAN_ABANDONED;
        loan->is_declined = is_declined;
        stays_end(
            &x->lending->stays,
            &loan->stay,
            is_declined ? STAY_DECLINED : STAY_RELEASED,
            exchanges_now(x));
        touch_row(x, at);
    }
}

void exchange_note_selected(
    struct exchanges *x,
    const struct lender *lender,
    struct ip_prefix at,
    const struct lease_period *held)
{
    const struct loans *loans = x->lending->loans;

    if (!lease_period_is_open_spare(held) || held->node == lender->node) {
        return;
    }
    for (const struct loan *l = loans_next(loans, nullptr); l != nullptr;
         l = loans_next(loans, l)) {
        if (l->is_spare && l->client == lender->client && l->at.length == at.length) {
            exchange_end_loan(x, lender, l->at, false);
        }
    }
}

/* ---- Recording */

static void visit(struct exchanges *x, unsigned max);

/* Handles the result of the Bind that records a loan, and goes on with the next loans. */
static void on_result(struct proposal *p, const struct result *result)
{
    struct record *record = p->data;
    struct loan *loan = record->loan;

    record->loan = nullptr;
    loan->is_proposed = false;
    loan->is_uncertain = result->index == 0 || result->outcome == OUTCOME_REPEATED;
    loan->index = result->index > loan->index ? result->index : loan->index;
    if (!loan->is_uncertain && !loan->is_outdated) {
        loan->state = result->outcome == OUTCOME_DONE ? LOAN_RECORDED : LOAN_ABANDONED;
        touch_row(record->all, loan->at);
    }
    if (loan->state == LOAN_RECORDED) {
        free(loan->stay);
        loan->stay = nullptr;
    }
    if (!loan->is_uncertain) {
        visit(record->all, VISITS_NEXT);
    }
}

/* Handles the result of the command of propose_wait(). */
static void on_awaited(struct proposal *p, const struct result *result)
{
    struct record *record = p->data;
    struct loan *loan = record->loan;

    record->loan = nullptr;
    loan->is_proposed = false;
    loan->is_awaited = result->outcome == OUTCOME_DONE && !loan->is_outdated;
}

/* Handles the result of a PutStay or PutGap. One that did not reach the log is queued again. */
static void on_stay_result(struct proposal *p, const struct result *result)
{
    struct record *record = p->data;
    struct stay *stay = record->stay;

    record->stay = nullptr;
    if (result->index == 0) {
        stays_put_back(&record->all->lending->stays, stay);
    } else {
        free(stay);
        visit(record->all, VISITS_NEXT);
    }
}

/* Returns a free slot from *@slot on, or nullptr. */
static struct record *next_slot(struct lending *l, unsigned *slot)
{
    while (*slot < RECORDS_MAX && is_taken(&l->records[*slot])) {
        ++*slot;
    }
    return *slot < RECORDS_MAX ? &l->records[*slot] : nullptr;
}

/* Proposes the queued stays, as far as there are free slots. Returns whether none is left. */
static bool propose_stays(struct exchanges *x)
{
    struct lending *l = x->lending;
    struct record *record = nullptr;

    for (unsigned slot = 0; l->stays.n > 0 && (record = next_slot(l, &slot)) != nullptr;) {
        struct stay *stay = stays_take(&l->stays);
        const struct command c = stay_command(
            stay, x->store, x->proposer.wall_clock(x->proposer.data).ms - exchanges_now(x).ms);

        record->all = x;
        record->proposal = (struct proposal){ .done = on_stay_result, .data = record };
        if (x->proposer.propose(x->proposer.data, &record->proposal, &c, EXCHANGE_TIMEOUT_MS) !=
            0) {
            stays_put_back(&l->stays, stay);
            break;
        }
        record->stay = stay;
    }
    return l->stays.n == 0;
}

/* Proposes @c for @loan in the free slot @record. If that fails, a later visit tries again. */
static void submit(
    struct exchanges *x, struct record *record, struct loan *loan, const struct command *c)
{
    record->all = x;
    record->proposal =
        (struct proposal){ .done = c->kind == COMMAND_TEND_HOLDS ? on_awaited : on_result,
                           .data = record };
    if (x->proposer.propose(x->proposer.data, &record->proposal, c, EXCHANGE_TIMEOUT_MS) == 0) {
        record->loan = loan;
        loan->is_proposed = true;
        loan->is_outdated = false;
    }
}

/* Returns the seconds from @now to @until, rounded up, and at least one. */
static struct seconds rest_of(struct instant until, struct instant now)
{
    return instant_seconds_until(
        instant_max(until, instant_add_ms(now, 1)), instant_add_ms(now, -999));
}

/* Proposes that the hold of this one address waits for the end of @loan, which the log lacks in
 * whole or in part. Otherwise the loan would keep this node from vouching, and so delay every
 * closed hold. */
static void propose_wait(
    struct exchanges *x, struct record *record, struct loan *loan, struct instant now)
{
    const struct tended_hold item = {
        .address = ip_bytes(&loan->at.network),
        .length = loan->at.length,
        .lent = rest_of(end_of(loan), now),
    };
    const struct command c = {
        .kind = COMMAND_TEND_HOLDS,
        .tend_holds = { .vouched = { HOLD_UNVOUCHED_MS }, .items = &item, .n_items = 1 },
    };

    submit(x, record, loan, &c);
}

/* Sets *@lease to @left, and changes *@hold so that the headroom stays the same. */
static void set_rest(struct seconds *lease, struct seconds *hold, struct seconds left)
{
    const uint64_t held = (uint64_t)left.value + hold->value - lease->value;

    *hold = seconds_is_infinite(*hold) || held > SECONDS_INFINITE.value
                ? SECONDS_INFINITE
                : (struct seconds){ (uint32_t)held };
    *lease = left;
}

/* Proposes the Bind or Bind6 that records the rest of @loan. */
static void propose(
    struct exchanges *x,
    const struct serving_view *view,
    struct record *record,
    struct loan *loan,
    struct instant now)
{
    struct seconds left = rest_of(loan->until, now);
    const uint64_t version = network_map_version(store_map(x->store));
    struct bind6_item item;
    struct command c;

    if (command_decode(x->lending->decoder, bytes_of(loan->bind, loan->n_bind), &c) != 0) {
        return;
    }

    /* After a start, a loan counts as running for an hour. The row is to show the lease time that
     * was given, by which a stand-in is recognised, so the rest of that hour becomes a former
     * hold. */
    const struct seconds given = c.kind == COMMAND_BIND ? c.bind.lease : c.bind6.items[0].lease;

    loan->is_understated =
        left.value > given.value && loan->is_marked && store_has(x->store, FEATURE_OWN_WAITS);
    left = loan->is_understated ? given : left;
    /* Date a loan of the last process no later than the end of the Raft terms before this start. If
     * cluster time has stood still, a peer's record of a later loan seems older than this loan. But
     * that record is of a new term, unlike a Bind that was under way when quorum was lost. */
    if (loan->is_inherited) {
        struct instant *lent_at = c.kind == COMMAND_BIND ? &c.bind.lent_at : &c.bind6.lent_at;

        *lent_at = instant_min(
            *lent_at, wall_of(store_wall(x->store), instant_add_ms(view->old_terms_end, 1)));
    }
    /* The client has the lease, whatever new settings say about its classes. */
    if (c.kind == COMMAND_BIND) {
        c.bind.settings_version = version;
        set_rest(&c.bind.lease, &c.bind.hold, left);
    } else {
        item = c.bind6.items[0];
        c.bind6.items = &item;
        c.bind6.settings_version = version;
        set_rest(&item.lease, &item.hold, left);
    }
    submit(x, record, loan, &c);
}

/* Returns whether a Bind must be proposed for @loan: it is running and unrecorded, or it is of a
 * spare address whose last Bind got no result. A spare address stays its client's while a Bind for
 * it can still be applied. Once one has a result, the address is bound or its hold is closed. */
static bool needs_record(const struct loan *loan, struct instant now)
{
    return (loan->state == LOAN_UNRECORDED && instant_before(now, loan->until)) ||
           (loan->is_spare && loan->is_uncertain);
}

/* Returns whether the record of @loan waits for the records of the peers. It does for a spare
 * address that its client may have left for a peer's, since the log keeps the first of the two. */
static bool lets_peers_go_first(const struct exchanges *x, const struct loan *loan)
{
    const bool is_in_use = !loan->is_inherited && loan->state == LOAN_UNRECORDED &&
                           instant_before(exchanges_now(x), loan->until);

    return loan->is_spare && !is_in_use &&
           exchanges_now(x).ms - x->lending->quorum_since.ms < PEERS_FIRST_MS;
}

/* Returns whether the Bind of @loan may be proposed. For a spare address of a lasting run, the file
 * must say so first, so that the node knows after a restart that such a Bind may be applied. */
static bool is_ready(const struct exchanges *x, const struct loan *loan)
{
    return x->lending->lasting_run == 0 || !loan->is_spare ||
           (loan->is_noted && loan->saved_in != 0 && loan_saver_has(x->saver, loan->saved_in));
}

/* Returns is_ready(). If the file does not yet note the Bind of @loan, asks for that write. */
static bool may_propose(struct exchanges *x, struct loan *loan)
{
    if (!is_ready(x, loan) && (!loan->is_noted || loan->saved_in == 0)) {
        loan->is_noted = true;
        loan->saved_in = loan_saver_want(x->saver);
    }
    return is_ready(x, loan);
}

/* Returns whether the log has all that the client may have been promised. */
static bool is_whole_in_log(const struct loan *loan)
{
    return loan->state == LOAN_RECORDED && (!loan->is_understated || loan->is_awaited);
}

/* Returns whether @loan is no longer needed: this node has applied the last entry about it, and
 * either the log has the whole loan or the loan has ended. */
static bool is_over(const struct exchanges *x, const struct loan *loan, struct instant now)
{
    return store_applied_index(x->store) >= loan->index &&
           (is_whole_in_log(loan) || !instant_before(now, end_of(loan)));
}

/* Stops counting a loan as marked, and clears *@is_marked. After the last one, the replica may
 * vouch again. */
static void unmark(struct exchanges *x, bool *is_marked, struct instant now)
{
    if (*is_marked && --x->lending->n_marked == 0) {
        x->proposer.set_lent_until(x->proposer.data, now, false);
    }
    *is_marked = false;
}

static void forget(struct exchanges *x, struct loan *loan, struct instant now)
{
    if (loan->saved_in != 0) {
        loan_saver_want_later(x->saver, now);
    }
    unmark(x, &loan->is_marked, now);
    stays_end(&x->lending->stays, &loan->stay, STAY_EXPIRED, now);
    touch_row(x, loan->at);
    loans_remove(x->lending->loans, loan);
}

/* Takes the next step for @loan: records it, has its hold wait for it, or forgets it. @record is a
 * free slot, or nullptr if nothing may be proposed now, as without quorum. */
static void advance(
    struct exchanges *x, const struct serving_view *view, struct record *record, struct loan *loan)
{
    const struct instant now = exchanges_now(x);

    if (loan->is_inherited && !view->has_kept_loans) {
        forget(x, loan, now); /* its address may have been lent again since */
    } else if (needs_record(loan, now)) {
        if (record != nullptr && may_propose(x, loan) && !lets_peers_go_first(x, loan)) {
            propose(x, view, record, loan, now);
        }
    } else if (is_over(x, loan, now)) {
        /* A slow disk may have saved the loan too late for its first reply. The client's next
         * message must not wait for another write. */
        if (loan->saved_in != 0 && view->has_majority && view->is_losing_quorum) {
            return;
        }
        /* Keep the loan of a spare address until any restart would apply its entry. Before that,
         * the address would look like a spare one again after a restart. */
        if (view->lasting_run != 0 && loan->is_spare && view->proven_index < loan->index) {
            unmark(x, &loan->is_marked, now);
        } else {
            forget(x, loan, now);
        }
    } else if (loan->is_awaited) {
        unmark(x, &loan->is_marked, now);
    } else if (
        record != nullptr && loan->is_marked && !is_whole_in_log(loan) &&
        store_has(x->store, FEATURE_OWN_WAITS)) {
        propose_wait(x, record, loan, now);
    }
}

/* Records or forgets the next @max loans, as far as that is due. */
static void visit(struct exchanges *x, unsigned max)
{
    const struct instant now = exchanges_now(x);
    struct lending *l = x->lending;
    const unsigned n = loans_count(l->loans);
    struct serving_view view = {};
    unsigned slot = 0;

    if (n > 0 || l->stays.n > 0) {
        exchange_network_serving(x, false, bytes_of_text(""), &view);
        follow_run(l, &view);
    }
    l->quorum_since = view.has_majority ? l->quorum_since : now;
    l->is_recording |= view.has_majority && !propose_stays(x);
    for (unsigned i = 0; i < n && i < max; i++) {
        const struct loan *next = loans_next(l->loans, nullptr);

        /* Queue the loan's stay so far, so that it goes into the log just before the Bind, with
         * which the next row of the history begins. */
        if (next->stay != nullptr && view.has_majority && needs_record(next, now) &&
            is_ready(x, next)) {
            stays_tell(
                &l->stays, next->stay, x->store, now, x->proposer.wall_clock(x->proposer.data));
        } else if (next->stay != nullptr && !view.has_majority) {
            next->stay->is_told = false;
        }

        const bool may_record = view.has_majority && propose_stays(x);

        if (next_slot(l, &slot) == nullptr) {
            l->is_recording = true;
            return;
        }

        struct loan *loan = loans_rotate(l->loans);

        l->is_recording |= needs_record(loan, now);
        if (!loan->is_proposed) {
            advance(x, &view, may_record ? &l->records[slot] : nullptr, loan);
        }
    }
}

/* ---- A file of loans that may be partial */

static void on_missing_loans_awaited(struct proposal *p, const struct result *result)
{
    struct exchanges *x = p->data;

    x->lending->missing_loans.is_proposed = false;
    if (result->outcome == OUTCOME_DONE) {
        unmark(x, &x->lending->missing_loans.is_marked, exchanges_now(x));
    }
}

/* Proposes that the holds wait for the loans that a partial file may lack, so that this node can
 * vouch for all other holds. Stops counting those loans once they have ended. */
static void await_missing_loans(
    struct exchanges *x, const struct serving_view *view, struct instant now)
{
    struct missing_loans *u = &x->lending->missing_loans;
    const uint64_t run = store_run(x->store, view->self).id;
    const struct command c = {
        .kind = COMMAND_SET_RUN,
        .set_run = { .node = view->self,
                    .run = run,
                    .stopped = run,
                    .lent = rest_of(u->until, now),
                    .has_kept_spares = true },
    };

    if (!instant_before(now, u->until)) {
        unmark(x, &u->is_marked, now);
    } else if (view->has_majority && view->is_signed_on && !u->is_proposed) {
        u->proposal = (struct proposal){ .done = on_missing_loans_awaited, .data = x };
        u->is_proposed =
            x->proposer.propose(x->proposer.data, &u->proposal, &c, EXCHANGE_TIMEOUT_MS) == 0;
    }
}

/* Declares the file of a lasting run partial after ALONE_MS without quorum, and takes that back
 * when the file is complete again. The version that ceases to be partial has all the loans of this
 * process. */
static void update_partial_flag(struct exchanges *x)
{
    const struct instant now = exchanges_now(x);
    struct lending *l = x->lending;
    struct serving_view view;

    exchange_network_serving(x, false, bytes_of_text(""), &view);
    follow_run(l, &view);
    if (l->missing_loans.is_marked) {
        await_missing_loans(x, &view, now);
    }
    if (view.has_majority || !view.is_lasting) {
        l->alone_since = now;
    }

    /* A file that cannot be changed stays partial, and is of use again in the next outage. */
    const bool is_partial =
        loans_are_partial(l->loans)
            ? l->missing_loans.is_marked || !view.has_majority || loan_saver_is_stuck(x->saver)
            : now.ms - l->alone_since.ms >= ALONE_MS && store_has(x->store, FEATURE_PARTIAL_LOANS);

    if (l->lasting_run != 0 && is_partial != loans_are_partial(l->loans)) {
        const uint64_t version = loan_saver_want(x->saver);

        loans_set_partial(l->loans, is_partial);
        l->partial_in = is_partial ? version : 0;
    }
}

void exchanges_record(struct exchanges *x)
{
    update_partial_flag(x);
    x->lending->is_recording = false;
    visit(x, VISITS_MAX);
    exchange_save_loans(x);
}
