#include "replication/guard/state.h"

/*
 * libraft guard: which votes a candidate needs, and in which term.
 *
 * Raft relies on every voter to persist its term, vote and log (thesis 3.8). A voter that lost its
 * disk has not, and until the log records each voter's data directory, it looks like a node on its
 * first start. So while the cluster is being bootstrapped, a leader needs every vote.
 *
 * A voter whose disk was restored from an older image has forgotten, too. The other nodes report
 * which entries it had acknowledged. Until it has these again, it votes for no candidate that lacks
 * them (replication/rollback.c).
 */

/* Advances to @term, and votes for this node in it. */
static void enter_term(struct guard *g, raft_term term)
{
    struct raft *r = g->raft;

    if (r->current_term < term && guard_set_term(g->io, term) == 0) {
        r->current_term = term;
        r->voted_for = 0;
    }
    if (r->current_term == term && r->voted_for == 0 && guard_set_vote(g->io, r->id) == 0) {
        r->voted_for = r->id;
    }
}

/*
 * Returns the wall clock in ms as the new term, or @least if that is higher. A voter whose disk was
 * rolled back may have elected a leader in a term that no running node remembers. If that leader
 * returned with a term not below the current one, its log would replace everything committed since.
 */
static raft_term later_term(struct guard *g, raft_term least)
{
    uint64_t now = g->options.time != nullptr ? g->options.time(g->options.data) : 0;

    return now > least && guard_acts(g, GUARD_LATER_TERM) ? now : least;
}

void guard_election_begins(struct guard *g, struct raft_request_vote *vote)
{
    struct raft *r = g->raft;

    g->is_forming = g->options.is_forming != nullptr && g->options.is_forming(g->options.data);
    if (!vote->pre_vote && g->candidacy != r->current_term) {
        enter_term(g, later_term(g, r->current_term));
        g->candidacy = r->current_term;
    }
    vote->term = vote->pre_vote ? vote->term : r->current_term;
}

/* Returns whether @result grants this node's current request: same term, and same phase (pre-vote
 * or real vote). */
static bool is_granted_now(const struct raft *r, const struct raft_request_vote_result *result)
{
    bool is_pre_vote = result->pre_vote == raft_tribool_true;

    return r->state == RAFT_CANDIDATE && result->vote_granted &&
           is_pre_vote == r->candidate_state.in_pre_vote &&
           result->term == r->current_term + is_pre_vote;
}

/* Records the vote of @id, as libraft would. Returns whether all voters have now voted for us. */
static bool has_all(struct raft *r, raft_id id)
{
    bool *votes = r->candidate_state.votes; /* indexed by voter; non-voting servers are skipped */
    bool has = true;
    unsigned k = 0;

    for (unsigned i = 0; i < r->configuration.n; i++) {
        if (r->configuration.servers[i].role == RAFT_VOTER) {
            votes[k] = votes[k] || r->configuration.servers[i].id == id;
            has = has && votes[k];
            k++;
        }
    }
    return has;
}

/* Returns whether a log with this last entry lacks entries that this node once acknowledged. */
static bool lacks_acknowledged(const struct guard *g, raft_index last_index, raft_term last_term)
{
    struct guard_owed owed;

    return g->options.owes != nullptr && g->options.owes(g->options.data, &owed) &&
           (last_term < owed.last_term ||
            (last_term == owed.last_term && last_index < owed.last_index));
}

bool guard_election_may_campaign(struct guard *g)
{
    raft_index last = raft_last_index(g->raft);

    return !lacks_acknowledged(g, last, guard_log_term(g->raft, last)) ||
           !guard_acts(g, GUARD_OWED);
}

static bool is_only_voter(const struct raft *r)
{
    unsigned i = 0;

    while (i < r->configuration.n && (r->configuration.servers[i].id == r->id ||
                                      r->configuration.servers[i].role != RAFT_VOTER)) {
        i++;
    }
    return i == r->configuration.n;
}

static void set_own_role(struct raft *r, int role)
{
    for (unsigned i = 0; i < r->configuration.n; i++) {
        if (r->configuration.servers[i].id == r->id) {
            r->configuration.servers[i].role = role;
        }
    }
}

/*
 * Keeps a single voter that may lack acknowledged entries from becoming leader at once, as libraft
 * would make it. Its disk may be an image from when it was alone, while the nodes added since form
 * a majority without it. So libraft starts it as a standby, and it campaigns once that is safe.
 */
void guard_election_starts(struct guard *g)
{
    if (g->raft->configuration.n > 0 && is_only_voter(g->raft) && !guard_election_may_campaign(g)) {
        g->is_single_voter = true;
        set_own_role(g->raft, RAFT_STANDBY);
    }
}

void guard_started(struct guard *g)
{
    if (g->is_single_voter) {
        set_own_role(g->raft, RAFT_VOTER);
    }
}

/* Returns a candidate to the pre-vote phase (thesis 9.6) after a failed election. libraft would
 * raise its term at every timeout, and each higher term aborts the pre-vote of another node. */
static void return_to_pre_vote(struct guard *g)
{
    struct raft *r = g->raft;

    if (r->state == RAFT_CANDIDATE && r->pre_vote && !r->candidate_state.in_pre_vote &&
        g->io->time(g->io) - r->election_timer_start >=
            r->candidate_state.randomized_election_timeout &&
        guard_acts(g, GUARD_PRE_VOTE_AGAIN)) {
        r->candidate_state.in_pre_vote = true;
        r->candidate_state.disrupt_leader = false;
    }
}

/*
 * Moves the random election timeout of a node that campaigns last beyond the longest one of the
 * others, with two ticks to spare. So any other voter whose log suffices is elected first. Two
 * candidates that are a round trip of 200 ms apart would otherwise often split the vote.
 */
static void campaign_last(struct guard *g)
{
    struct raft *r = g->raft;
    unsigned *timeout = r->state == RAFT_FOLLOWER ? &r->follower_state.randomized_election_timeout
                                                  : &r->candidate_state.randomized_election_timeout;

    if (g->options.campaigns_last && (r->state == RAFT_FOLLOWER || r->state == RAFT_CANDIDATE) &&
        *timeout <= 2 * r->election_timeout) {
        *timeout += r->election_timeout + 2 * r->heartbeat_timeout;
    }
}

/*
 * Makes a node that campaigns last forget a silent leader, so that it can vote. libraft refuses
 * votes until its own election timeout has expired, which is too late on such a node. So it waits
 * only for the shortest timeout (thesis 4.2.3), less the time by which its last heartbeat may have
 * come after the candidate's. Heartbeats that are left out lengthen both alike.
 */
static void forget_silent_leader(struct guard *g)
{
    struct raft *r = g->raft;

    if (g->options.campaigns_last && r->state == RAFT_FOLLOWER &&
        g->io->time(g->io) - r->election_timer_start + r->heartbeat_timeout >=
            r->election_timeout) {
        r->follower_state.current_leader.id = 0;
    }
}

void guard_election_tick(struct guard *g)
{
    campaign_last(g);
    return_to_pre_vote(g);
    if (g->is_single_voter && guard_election_may_campaign(g)) {
        g->is_single_voter = false;
        g->raft->election_timer_start = 0; /* campaign at once if there is no leader */
    }
}

/*
 * Returns whether the candidate already has this node's vote in this term. It may have been leader
 * in the term and lost its disk, and would lead again with different entries. It can win the next
 * term instead.
 */
static bool is_given(const struct guard *g, const struct raft_request_vote *vote)
{
    return !vote->pre_vote && vote->term == g->raft->current_term &&
           vote->candidate_id == g->raft->voted_for;
}

bool guard_election_request(struct guard *g, const struct raft_request_vote *vote)
{
    forget_silent_leader(g);
    if (is_given(g, vote) && guard_acts(g, GUARD_VOTE_ONCE)) {
        return false;
    }
    return !lacks_acknowledged(g, vote->last_log_index, vote->last_log_term) ||
           !guard_acts(g, GUARD_OWED);
}

void guard_resume_term(struct guard *g, raft_term term)
{
    struct raft *r = g->raft;

    if (r->state != RAFT_FOLLOWER) {
        return;
    }
    if (r->current_term < term) {
        r->follower_state.current_leader.id = 0;
    }
    enter_term(g, term);
}

bool guard_election_result(struct guard *g, const struct raft_message *m)
{
    if (!guard_election_may_campaign(g)) {
        return false;
    }
    return !g->is_forming || !is_granted_now(g->raft, &m->request_vote_result) ||
           !guard_acts(g, GUARD_FORMED_BY_ALL) || has_all(g->raft, m->server_id);
}

/*
 * Starts a new term if this node is the only voter. libraft makes it leader without an election, in
 * the stored term, in which it was killed or another node led. A standby may have entries of that
 * term which this disk lacks, and would mistake the new entries for those.
 */
void guard_election_won(struct guard *g)
{
    struct raft *r = g->raft;

    if (is_only_voter(r) && guard_acts(g, GUARD_SINGLE_VOTER_TERM)) {
        enter_term(g, later_term(g, r->current_term + 1));
    }
}
