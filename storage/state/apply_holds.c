#include "storage/state/apply.h"
#include "storage/state/apply_event.h"
#include "storage/state/hold_row.h"

/* Applies the commands for serving without quorum: SetRun and TendHolds. storage/lease/run.h
 * explains runs and their horizons, and storage/lease/hold.h the kinds of holds. */

/* Returns the latest end of a marked hold in one family, or @last if that is later. */
static struct instant last_marked_hold(const struct store *s, bool is_ipv6, struct instant last)
{
    struct hold_row row = { .is_ipv6 = is_ipv6 };
    uint64_t cursor = 0;

    while (hold_row_next(s, &cursor, UINT64_MAX, &row)) {
        const struct lease_period *t = hold_row_period(&row);

        last = lease_period_is_marked(t) ? instant_max(last, t->held_until) : last;
    }
    return last;
}

/* Returns the latest end of a hold that @run may know of. That includes holds which an operator has
 * ended early. */
static struct instant last_known_hold(const struct apply_context *a, const struct node_run *run)
{
    const struct instant cut =
        a->level >= LEVEL_OF_OPERATOR_CUTS ? former_holds_last_end(a->s) : a->now;

    if (run->is_lasting) {
        return INSTANT_NEVER;
    }
    return last_marked_hold(a->s, true, last_marked_hold(a->s, false, instant_max(a->now, cut)));
}

/* Records that @run has ended, so that closed holds wait until its loans are over. The command's
 * figure for those counts only if @is_self_reported: no other node knows them. */
static void end_run(const struct apply_context *a, struct node_run *run, bool is_self_reported)
{
    const struct set_run_command *c = &a->c->set_run;
    const struct seconds wait = run_wait(is_self_reported, c->lent);
    const struct run_horizon h = run_horizon_at(run, a->now, instant_add_seconds(a->now, wait));

    run->ended.until = instant_max(run->ended.until, h.until);
    if (wait.value > 0 && a->level >= LEVEL_OF_OWN_WAITS) {
        run->ended.since = h.since;
        run->spares_ended_at = is_self_reported && c->has_kept_spares ? run->since : a->now;
    }
}

/* Returns whether the SetRun may replace the run @present. A process may have several runs, and its
 * commands can overtake each other. So a sign-on names the run that it replaces, unless it is the
 * first run of its process, and neither run is lasting. */
static bool may_sign_on(const struct apply_context *a, const struct node_run *present)
{
    const struct set_run_command *c = &a->c->set_run;

    if (a->level >= LEVEL_OF_LASTING_RUNS && c->replaces == present->id) {
        return true;
    }
    return c->run == a->c->boot_id && c->replaces == 0 && !c->is_lasting && !present->is_lasting;
}

/* Records that @run has stopped vouching, or vouches again. Either is safe at any time, because the
 * run learns of it before it learns of any later hold. */
static int set_away_or_back(
    const struct apply_context *a, struct node_run run, struct result *result)
{
    const struct set_run_command *c = &a->c->set_run;

    if (run.id == 0 || run.id != c->run || c->is_away == run_is_away(&run)) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    run.away = (struct run_horizon){ .since.ms = c->is_away ? a->now.ms : 0 };
    if (c->is_away && a->level >= LEVEL_OF_AWAY_ENDS) {
        run.away.until = last_known_hold(a, &run);
    }
    return state_put_run(a->s, c->node, &run);
}

/* Makes closed holds wait for the loans of a process that has ended. Its run goes on in the next
 * process, which does not know these loans. */
static int await_missing_loans(
    const struct apply_context *a, struct node_run run, struct result *result)
{
    if (run.id == 0 || !run_is_on(&run, a->c->set_run.run)) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    end_run(a, &run, true);
    return state_put_run(a->s, a->c->set_run.node, &run);
}

int apply_set_run(const struct apply_context *a, struct result *result)
{
    const struct set_run_command *c = &a->c->set_run;
    const struct node_row *row = state_node(a->s, c->node);
    const bool is_of_node = c->node == a->c->origin && a->c->author.n == 0;
    struct node_run run = store_run(a->s, c->node);

    result->outcome = row == nullptr ? OUTCOME_UNKNOWN : OUTCOME_DONE;
    if (c->is_away || c->is_back) {
        return set_away_or_back(a, run, result);
    }
    if (a->level >= LEVEL_OF_PARTIAL_LOANS && is_of_node && !c->is_off && c->stopped == c->run) {
        return await_missing_loans(a, run, result);
    }
    if (row == nullptr || run.id == (c->is_off ? 0 : c->run)) {
        return 0;
    }
    if (c->is_off ? run.id != c->run
                  : !is_of_node || !may_sign_on(a, &run) || row->role == STORE_REMOVED) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    if (run.id != 0) {
        const bool is_of_process = c->is_off && run.id == a->c->boot_id;

        end_run(a, &run, is_of_node && (is_of_process || c->stopped == run.id));
    }
    run.away = (struct run_horizon){ .since.ms = 0 };
    run.is_lasting = !c->is_off && c->is_lasting;
    run.id = c->is_off ? 0 : c->run;
    run.since = c->is_off ? run.since : a->now;
    return state_put_run(a->s, c->node, &run);
}

int apply_removed_run(const struct apply_context *a, uint32_t node)
{
    struct node_run run = store_run(a->s, node);

    if (run.id == 0 || run.gone_at.ms != 0) {
        return 0;
    }

    const struct run_horizon h = run_horizon_at(&run, a->now, last_known_hold(a, &run));

    run.gone_at = h.until;
    if (!run.is_lasting && a->level >= LEVEL_OF_OWN_WAITS) {
        run.ended.since = a->level >= LEVEL_OF_AWAY_ENDS ? h.since : a->now;
        run.spares_ended_at = a->now;
    }
    return state_put_run(a->s, node, &run);
}

/* ---- Holds */

void apply_lasting(
    const struct apply_context *a, const struct lease_period *old, struct lease_period *next)
{
    if (!lease_period_is_marked(next) || store_runs_kind(a->s) == RUNS_PLAIN) {
        return;
    }
    next->hold |= HOLD_LASTING;
    if (lease_period_is_open(next) && (old == nullptr || old->hold != next->hold)) {
        a->s->last_opening = a->index;
    }
}

void apply_carry(
    const struct apply_context *a, const struct lease_period *old, struct lease_period *next)
{
    hold_carry(old, next, a->now);
    if (lease_period_is_marked(old) && lease_period_is_held(old, a->now) &&
        !instant_equal(old->started_at, next->started_at) && store_waits_for_away(a->s, old)) {
        next->hold |= HOLD_OLDER;
    }
}

uint64_t store_last_opening(const struct store *s)
{
    return s->last_opening;
}

static const struct instant never_vouched = {};

/* Writes @row with the period @t, in place of @old, which may be nullptr. */
static int put_period(
    const struct apply_context *a,
    const struct hold_row *old,
    struct hold_row row,
    const struct lease_period *t)
{
    const enum lease_state was = old == nullptr ? t->state : hold_row_period(old)->state;
    const enum binding_end end = was == t->state        ? BINDING_CONTINUES
                                 : was == LEASE_BOUND   ? BINDING_EXPIRED
                                 : was == LEASE_REVOKED ? BINDING_REVOKED
                                                        : BINDING_CONTINUES;

    if (row.is_ipv6) {
        row.v6.period = *t;
        return apply6_settle(
            a, (struct step6){ old == nullptr ? nullptr : &old->v6, &row.v6, end });
    }
    row.v4.period = *t;
    return apply_lease_as(a, old == nullptr ? nullptr : &old->v4, &row.v4, end);
}

/* Takes the step that is due for the hold of @row, if any: see hold_tend(). @is_needed says that
 * the address is wanted for another client. */
static int tend(
    const struct apply_context *a,
    const struct hold_row *row,
    struct instant vouched,
    bool is_needed)
{
    struct hold_facts f = hold_row_facts(a->s, row, a->now, vouched);
    struct lease_period t = *hold_row_period(row);

    f.is_needed |= is_needed;
    return hold_tend(&t, &f) ? put_period(a, row, *row, &t) : 0;
}

/* Gives @row the identity of the client of @old. */
static void remember_client(const struct hold_row *old, struct hold_row *row)
{
    if (row->is_ipv6) {
        row->v6.client = old->v6.client;
        row->v6.iaid = old->v6.iaid;
        row->v6.next_hop = old->v6.next_hop;
    } else {
        row->v4.client_key = old->v4.client_key;
        row->v4.hw_type = old->v4.hw_type;
        row->v4.hw_address = old->v4.hw_address;
        row->v4.server_id = old->v4.server_id;
    }
}

/* Makes @at a spare address of @node or, if that is 0, gives it a vacant hold. */
static int take_standing_hold(const struct apply_context *a, struct ip_prefix at, uint32_t node)
{
    const struct hold_place place = hold_place_of(a->s, at);
    const struct lease_period t = {
        .started_at = a->now,
        .renewed_at = a->now,
        .expires_at = a->now,
        .held_until = instant_add_seconds(a->now, hold_standing_time(place.headroom)),
        .node = node,
        .state = LEASE_EXPIRED,
        .hold = HOLD_SPARE | HOLD_OPEN | (node == 0 ? HOLD_VACANT : 0),
    };
    uint8_t buffer[HOLD_SPARE_KEY_MAX];
    const struct bytes key = node == 0 ? hold_place_vacant_key(&place, at, buffer)
                                       : hold_spare_key(node, place.pool, buffer);
    struct hold_row old, row = { .is_ipv6 = ip_is6(at.network) };

    if (row.is_ipv6) {
        row.v6 = (struct lease6){
            .prefix = { ip_as6(at.network), at.length },
            .client.duid = key,
            .network = place.network->name,
        };
    } else {
        row.v4 = (struct lease){
            .address = ip_as4(at.network),
            .subnet_id = place.subnet->prefix.network.value,
            .client_key = key,
        };
    }
    if (!hold_row_find(a->s, at, &old)) {
        return put_period(a, nullptr, row, &t);
    }
    if (node != 0 && a->level >= LEVEL_OF_SPARES_REMEMBER && hold_row_has_client(&old)) {
        remember_client(&old, &row);
    }
    return put_period(a, &old, row, &t);
}

/* Finds the row of @at if that is an open spare address of the origin. */
static bool find_own_spare(
    const struct apply_context *a, struct ip_prefix at, struct hold_row *ret_row)
{
    const uint32_t node = a->c->origin;

    return hold_row_find(a->s, at, ret_row) &&
           hold_is_lent_by(hold_row_period(ret_row), node, store_run(a->s, node).since);
}

/* Closes the hold of a spare address at which a host has answered a probe, in a way that keeps the
 * leader from taking it again. A quarantine would also withhold it from that host, whose lease may
 * be about to be imported. */
static int return_spare(const struct apply_context *a, struct ip_prefix at)
{
    struct hold_row row;

    if (!find_own_spare(a, at, &row)) {
        return 0;
    }

    struct lease_period t = lease_period_ended(hold_row_period(&row), LEASE_RELEASED, a->now);

    hold_close(hold_row_period(&row), &t, a->now);
    return put_period(a, &row, row, &t);
}

/* Keeps @at from being freed @until then, for a loan that the log lacks in whole or in part, or for
 * the promise of a lease that a loan has replaced. The lending node can then vouch for all other
 * addresses. */
static int await_loan(const struct apply_context *a, struct ip_prefix at, struct instant until)
{
    struct hold_row row;

    if (!hold_row_find(a->s, at, &row)) {
        return 0;
    }
    return row.is_ipv6 ? former_holds_add6(a->s, &row.v6, until)
                       : former_holds_add4(a->s, &row.v4, until);
}

int apply_tend_holds(const struct apply_context *a, struct result *result)
{
    const struct tend_holds_command *c = &a->c->tend_holds;
    int r = 0;

    result->outcome = OUTCOME_DONE;
    for (unsigned i = 0; r == 0 && i < c->n_items; i++) {
        const struct tended_hold *item = &c->items[i];
        const struct ip_prefix at = { ip_of_bytes(item->address), item->length };
        struct hold_row row;

        if (item->is_needed && c->vouched.ms == HOLD_UNVOUCHED_MS) {
            recalled_add(&a->s->recalled, at, a->now);
        }
        if (item->lent.value > 0) {
            r = await_loan(a, at, instant_add_seconds(a->now, item->lent));
        } else if (item->is_in_use) {
            r = return_spare(a, at);
        } else if (item->spare_of != 0) {
            r = hold_can_be_spare(a->s, at, a->now) ? take_standing_hold(a, at, item->spare_of) : 0;
        } else if (hold_can_be_vacant(a->s, at, a->now)) {
            r = take_standing_hold(a, at, 0);
        } else if (hold_row_find(a->s, at, &row)) {
            r = tend(a, &row, instant_max(c->vouched, item->vouched), item->is_needed);
        }
    }
    return r;
}

/* A loan does not count as late if cluster time has stood still since the renewal. That renewal is
 * older than the loans of the outage, although their lender had not applied it: it was committed
 * only when quorum was back. */
bool apply_record_is_late(
    const struct apply_context *a,
    const struct lease_period *t,
    enum bind_source source,
    struct instant received_at)
{
    return source == BIND_GIVEN && t->state == LEASE_BOUND &&
           !instant_before(t->renewed_at, received_at) &&
           !(a->level >= LEVEL_OF_TRUE_HISTORY && wall_has_lost_since(&a->s->wall, t->renewed_at));
}

/* Compares the lease and the loan by wall time, because cluster time stands still without quorum.
 * If the wall clock is wrong, the client has to change its address, but no other client gets either
 * address too early. */
bool apply_yields_to_loan(
    const struct apply_context *a,
    const struct lease_period *t,
    struct instant received_at,
    struct instant lent_at)
{
    const bool is_new_to_lender = !instant_before(t->started_at, received_at);
    /* A lease that expired in the outage still seems to run, if cluster time stood still. */
    const bool seems_to_run = a->level >= LEVEL_OF_LONG_OUTAGES && !hold_promise_is_over(t, a->now);

    return lent_at.ms != 0 && (is_new_to_lender || seems_to_run) &&
           hold_yields_to_loan(t, wall_to_cluster(&a->s->wall, lent_at));
}

/* The closed hold stays its client's, in case the order was wrong and the client renews this
 * address. Below FEATURE_KEPT_LOANS it becomes a vacant hold, for no host. */
int apply_yielded(const struct apply_context *a, struct ip_prefix at, struct instant until)
{
    struct hold_row row;

    if (a->level >= LEVEL_OF_KEPT_LOANS || !hold_row_find(a->s, at, &row)) {
        return await_loan(a, at, until);
    }

    struct lease_period t = *hold_row_period(&row);

    t.hold |= HOLD_SPARE | HOLD_VACANT;
    t.node = 0;

    const int r = put_period(a, &row, row, &t);

    return r == 0 ? await_loan(a, at, until) : r;
}

int apply_refused_loan(const struct apply_context *a, struct ip_prefix at)
{
    struct hold_row row;

    return find_own_spare(a, at, &row) ? tend(a, &row, never_vouched, true) : 0;
}

/* The log cannot tell which of its two addresses the client uses, but its next renewal does. So the
 * row is written as if the loan had been recorded, and then replaced by the other lease. */
int apply_overtaken_loan(
    const struct apply_context *a, const struct hold_row *lease, struct instant received_at)
{
    const struct ip_prefix at = hold_row_at(lease);
    struct hold_row old;

    if (a->level < LEVEL_OF_KEPT_LOANS || !hold_row_find(a->s, at, &old) ||
        !lease_period_is_marked(hold_row_period(&old)) ||
        !lease_period_is_held(hold_row_period(&old), a->now) ||
        !hold_spare_admits(hold_row_period(&old), BIND_GIVEN, a->c->origin, received_at)) {
        return apply_refused_loan(a, at);
    }

    struct lease_period t = *hold_row_period(lease);

    apply_carry(a, hold_row_period(&old), &t);

    struct lease_period closed = lease_period_ended(&t, LEASE_EXPIRED, a->now);
    int r = old.is_ipv6 ? former_holds_carry6(a, &old.v6, &lease->v6)
                        : former_holds_carry4(a, &old.v4, &lease->v4);

    if (r != 0) {
        return r;
    }
    hold_close(&t, &closed, a->now);
    r = put_period(a, &old, *lease, &closed);
    return r == 0 ? await_loan(a, at, hold_promise_end(&t)) : r;
}

int apply_import_over(const struct apply_context *a, struct ip_prefix at, struct result *result)
{
    struct hold_row row;

    if (result->outcome != OUTCOME_DONE || !hold_row_find(a->s, at, &row) ||
        !lease_period_is_spare(hold_row_period(&row)) ||
        !lease_period_is_held(hold_row_period(&row), a->now)) {
        return 0;
    }
    if (hold_is_vacant(hold_row_period(&row)) &&
        hold_row_facts(a->s, &row, a->now, never_vouched).is_standing) {
        return 0; /* the import has matched the reservation, so it is for the awaited host */
    }
    result->outcome = OUTCOME_TAKEN;
    a->s->import_waits_at = a->now;
    return tend(a, &row, never_vouched, true);
}
