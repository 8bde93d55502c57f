#include "base/check.h"
#include "replication/guard/state.h"

/*
 * libraft guard: limits what a leader commits, and how much it sends at once.
 *
 * libraft 0.15 commits entries of earlier terms by counting replicas. Raft forbids that, because
 * such an entry can still be overwritten (thesis 3.6.2). So a new leader at once appends a barrier
 * entry, and the followers' results are kept back until it is stored. From then on, every count is
 * of an entry of the current term.
 */
static unsigned index_of(const struct raft_configuration *c, raft_id id)
{
    unsigned i = 0;

    while (i < c->n && c->servers[i].id != id) {
        i++;
    }
    return i;
}

struct guard_follower *guard_leader_follower(struct guard *g, raft_id id)
{
    struct guard_follower *f = g->leading.followers;

    for (unsigned i = 0; i < g->leading.n; i++) {
        if (f[i].id == id) {
            return &f[i];
        }
    }
    for (unsigned i = 0; i < g->leading.n && g->leading.n == MEMBERS_MAX; i++) {
        if (index_of(&g->raft->configuration, f[i].id) == g->raft->configuration.n) {
            f[i] = (struct guard_follower){ .id = id }; /* reuses the slot of a removed server */
            return &f[i];
        }
    }
    require(g->leading.n < MEMBERS_MAX);
    f[g->leading.n] = (struct guard_follower){ .id = id };
    return &f[g->leading.n++];
}

/* Returns how many entries of @a may go into one message. */
static unsigned bounded_length(const struct guard *g, const struct raft_append_entries *a)
{
    size_t size = 0;
    unsigned n = 0;

    while (n < a->n_entries && n < g->options.append_entries_max) {
        size += a->entries[n].buf.len;
        if (n > 0 && size > g->options.append_bytes_max) {
            break;
        }
        n++;
    }
    return n;
}

/* Cuts @m to @n entries. libraft assumes that all were sent; guard_leader_poll() corrects that. */
static void shorten(struct guard *g, struct raft_message *m, unsigned n)
{
    m->append_entries.n_entries = n;
    guard_leader_follower(g, m->server_id)->resume = m->append_entries.prev_log_index + n + 1;
}

/*
 * Withholds from a voter the entry that demotes it, until that is committed. A node that has the
 * entry does not campaign, and votes for no candidate without it; until the commit, the others may
 * need it for both.
 */
static void keep_vote(struct guard *g, struct raft_message *m)
{
    const struct raft_append_entries *a = &m->append_entries;
    raft_index out = guard_configuration_votes_out(g, m->server_id);

    if (out > a->prev_log_index && out <= a->prev_log_index + a->n_entries &&
        guard_acts(g, GUARD_VOTED_OUT)) {
        shorten(g, m, (unsigned)(out - a->prev_log_index - 1));
    }
}

void guard_leader_append(struct guard *g, struct raft_message *m)
{
    unsigned n;

    guard_leader_follower(g, m->server_id)->owes_result = true;
    keep_vote(g, m);
    n = bounded_length(g, &m->append_entries);
    if (n < m->append_entries.n_entries && guard_acts(g, GUARD_APPEND_BOUND)) {
        shorten(g, m, n);
    }
}

/* Moves nextIndex back for each follower whose AppendEntries was shortened, so that it gets the
 * rest. */
static void resume_followers(struct guard *g)
{
    const struct raft *r = g->raft;

    for (unsigned i = 0; i < g->leading.n; i++) {
        struct guard_follower *f = &g->leading.followers[i];
        unsigned k = index_of(&r->configuration, f->id);

        if (f->resume != 0 && k < r->configuration.n) {
            struct raft_progress *p = &r->leader_state.progress[k];

            if (p->state == GUARD_PROGRESS_PIPELINE && p->next_index > f->resume) {
                p->next_index = f->resume;
            }
        }
        f->resume = 0;
    }
}

/*
 * Preserves nextIndex for a follower that has not replied to this leader yet. After a failed send,
 * libraft falls back to what the follower has acknowledged, here nothing, and would send a whole
 * snapshot in place of a few entries. So assume that it has everything, as after an election.
 */
static void keep_next(struct guard *g)
{
    const struct raft *r = g->raft;

    for (unsigned i = 0; i < r->configuration.n; i++) {
        struct raft_progress *p = &r->leader_state.progress[i];
        raft_id id = r->configuration.servers[i].id;

        if (id != r->id && p->state == GUARD_PROGRESS_PROBE && p->next_index == 1 &&
            !guard_leader_follower(g, id)->has_answered && guard_acts(g, GUARD_NEXT_KEPT)) {
            p->next_index = raft_last_index(g->raft) + 1;
        }
    }
}

/* Expires libraft's timeout for a snapshot to @id, so that it is resent at once. A snapshot counts
 * as sent once the kernel has it, so it may be lost with the connection. */
void guard_connection_lost(struct guard *g, raft_id id)
{
    struct raft *r = g->raft;
    unsigned i = index_of(&r->configuration, id);

    if (r->state == RAFT_LEADER && i < r->configuration.n &&
        r->leader_state.progress[i].state == GUARD_PROGRESS_SNAPSHOT &&
        guard_acts(g, GUARD_SNAPSHOT_AGAIN)) {
        r->leader_state.progress[i].snapshot_last_send =
            r->io->time(r->io) - r->install_snapshot_timeout;
    }
}

/* Returns whether this leader has stored an entry of its own term, so that commits are safe. */
static bool has_own_entry(const struct guard *g)
{
    return g->leading.term == g->raft->current_term && g->leading.barrier_index != 0 &&
           g->raft->last_stored >= g->leading.barrier_index;
}

/* Keeps back the result @m, or an earlier one of the same follower if that reaches further. */
static void defer_result(struct guard *g, const struct raft_message *m)
{
    struct guard_follower *f = guard_leader_follower(g, m->server_id);
    const struct raft_append_entries_result *result = &m->append_entries_result;

    if (!f->has_deferred || result->last_log_index > f->deferred.last_log_index) {
        f->deferred = *result;
    }
    f->has_deferred = true;
}

/* Returns the matchIndex of server @i, taking into account @result from server @from. */
static raft_index match_of(
    const struct raft *r,
    unsigned i,
    unsigned from,
    const struct raft_append_entries_result *result)
{
    raft_index match = r->leader_state.progress[i].match_index;

    if (r->configuration.servers[i].id == r->id) {
        return r->last_stored;
    }
    return i == from && result->last_log_index > match ? result->last_log_index : match;
}

/* Returns the highest index that a majority of the voters has stored. */
static raft_index majority_match(
    const struct raft *r, unsigned from, const struct raft_append_entries_result *result)
{
    raft_index sorted[MEMBERS_MAX] = {}; /* descending */
    unsigned n = 0;

    require(r->configuration.n <= MEMBERS_MAX);
    for (unsigned i = 0; i < r->configuration.n; i++) {
        raft_index match = match_of(r, i, from, result);
        unsigned at = n;

        if (r->configuration.servers[i].role != RAFT_VOTER) {
            continue;
        }
        for (; at > 0 && sorted[at - 1] < match; at--) {
            sorted[at] = sorted[at - 1];
        }
        sorted[at] = match;
        n++;
    }
    return n > 0 ? sorted[n / 2] : 0;
}

/* Commits what a majority has stored. libraft waits until a majority has its whole log. */
static void advance_commit(
    struct guard *g, unsigned from, const struct raft_append_entries_result *result)
{
    struct raft *r = g->raft;
    raft_index match = majority_match(r, from, result);

    if (match > r->last_stored) {
        match = r->last_stored;
    }
    if (match > r->commit_index && guard_log_term(r, match) == r->current_term &&
        guard_acts(g, GUARD_QUORUM_COMMIT)) {
        r->commit_index = match; /* libraft applies up to this index when it handles the result */
    }
}

/*
 * Handles a rejected AppendEntries. During bootstrap, a follower may lose its disk and return with
 * less than it acknowledged. libraft would take its reply for a stale one, and keep sending later
 * entries.
 */
static void handle_rejection(
    struct guard *g, struct raft_progress *p, const struct raft_append_entries_result *result)
{
    if (guard_acts(g, GUARD_FAST_RETRY)) {
        p->last_send = 0;
    }
    if (result->last_log_index < p->match_index && guard_acts(g, GUARD_LOG_LOST)) {
        p->match_index = result->last_log_index;
        p->state = GUARD_PROGRESS_PROBE;
    }
}

bool guard_leader_result(struct guard *g, struct raft_message *m)
{
    struct raft *r = g->raft;
    const struct raft_append_entries_result *result = &m->append_entries_result;
    unsigned from = index_of(&r->configuration, m->server_id);

    if (r->state != RAFT_LEADER || result->term != r->current_term || from == r->configuration.n) {
        return true;
    }
    guard_leader_follower(g, m->server_id)->has_answered = true;
    guard_leader_follower(g, m->server_id)->owes_result = false;
    if (result->rejected > 0) {
        handle_rejection(g, &r->leader_state.progress[from], result);
        return true;
    }
    if (!has_own_entry(g) && guard_acts(g, GUARD_COMMIT_OWN_TERM)) {
        defer_result(g, m);
        return false;
    }
    if (result->last_log_index > r->leader_state.progress[from].match_index) {
        guard_leader_follower(g, m->server_id)->match_turn = ++g->leading.n_matches;
    }
    advance_commit(g, from, result);
    return true;
}

/* Returns whether server @a has stored more of the log than server @b, or the same sooner. */
static bool is_ahead(struct guard *g, unsigned a, unsigned b)
{
    const struct raft_progress *p = g->raft->leader_state.progress;
    const struct raft_server *s = g->raft->configuration.servers;

    return p[a].match_index != p[b].match_index ? p[a].match_index > p[b].match_index
                                                : guard_leader_follower(g, s[a].id)->match_turn <
                                                      guard_leader_follower(g, s[b].id)->match_turn;
}

bool guard_leader_awaits(struct guard *g, raft_id id)
{
    const struct raft *r = g->raft;
    const struct raft_configuration *c = &r->configuration;
    unsigned it = index_of(c, id);
    unsigned n_voters = 0;
    unsigned n_ahead = 0;

    if (!guard_leader_is_ready(g) || it == c->n ||
        r->leader_state.progress[it].state != GUARD_PROGRESS_PIPELINE) {
        return true;
    }
    for (unsigned i = 0; i < c->n; i++) {
        bool is_voter = c->servers[i].role == RAFT_VOTER;

        n_voters += is_voter;
        n_ahead += is_voter && c->servers[i].id != r->id && is_ahead(g, i, it);
    }
    return c->servers[it].role == RAFT_VOTER && n_ahead < n_voters / 2;
}

/* Delivers the results that were kept back to libraft. */
static void release_results(struct guard *g)
{
    for (unsigned i = 0; i < g->leading.n && g->raft->state == RAFT_LEADER; i++) {
        struct guard_follower *f = &g->leading.followers[i];
        unsigned k = index_of(&g->raft->configuration, f->id);
        struct raft_message m = { .type = RAFT_IO_APPEND_ENTRIES_RESULT, .server_id = f->id };

        if (!f->has_deferred || k == g->raft->configuration.n) {
            continue;
        }
        f->has_deferred = false;
        m.server_address = g->raft->configuration.servers[k].address;
        m.append_entries_result = f->deferred;
        if (guard_leader_result(g, &m)) {
            guard_deliver(g, &m);
        }
    }
}

static void barrier_done(struct raft_barrier *req, int)
{
    struct guard *g = req->data;

    g->leading.barrier_is_pending = false;
}

static void append_barrier(struct guard *g)
{
    raft_index index = raft_last_index(g->raft) + 1;

    g->leading.barrier.data = g;
    g->leading.barrier_is_pending = true;
    if (raft_barrier(g->raft, &g->leading.barrier, barrier_done) == 0) {
        g->leading.barrier_index = index;
    } else { /* retried at the next poll */
        g->leading.barrier_is_pending = false;
    }
}

static void begin_leading(struct guard *g)
{
    guard_election_won(g);
    g->leading.term = g->raft->current_term;
    g->leading.barrier_index = 0;
    g->leading.n = 0;
}

void guard_leader_poll(struct guard *g)
{
    if (g->raft->state != RAFT_LEADER) {
        return;
    }
    if (g->leading.term != g->raft->current_term) {
        begin_leading(g);
    }
    if (g->leading.barrier_index == 0 && !g->leading.barrier_is_pending &&
        guard_is_on(g, GUARD_COMMIT_OWN_TERM)) {
        append_barrier(g);
    }
    resume_followers(g);
    keep_next(g);
    if (has_own_entry(g)) {
        release_results(g);
    }
    if (g->raft->state == RAFT_LEADER) {
        guard_leader_send_commit(g);
    }
}

bool guard_leader_is_ready(const struct guard *g)
{
    return g->raft->state == RAFT_LEADER && has_own_entry(g) &&
           g->raft->last_applied >= g->leading.barrier_index;
}
