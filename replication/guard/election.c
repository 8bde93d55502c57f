#include "replication/guard/state.h"

/*
 * Guard, election - which votes a leader needs, and in which term
 *
 * Raft relies on each voter to remember what it has promised. One that has lost its disk does not,
 * and until the log names the voters' data folders, it looks like one that starts for the first
 * time. So while a cluster is being formed, a leader needs the vote of every voter.
 *
 * A voter whose disk was put back to an older image does not remember either. The others tell it
 * what it owes. Until it has that again, it votes for nobody who lacks it (replication/owed.c).
 */

/* Enters @term, and gives this node its own vote. */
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

/* Returns the clock as the new term, if it is later than @least. A voter whose disk was put back
 * may have elected a leader in a term that no running node remembers. If that leader came back,
 * and its term was not below today's, its log would replace all that was committed since. */
static raft_term later_term(struct guard *g, raft_term least)
{
    uint64_t now = g->options.time != NULL ? g->options.time(g->options.data) : 0;

    return now > least && guard_acts(g, GUARD_LATER_TERM) ? now : least;
}

void guard_election_begins(struct guard *g, struct raft_request_vote *vote)
{
    struct raft *r = g->raft;

    g->is_forming = g->options.is_forming != NULL && g->options.is_forming(g->options.data);
    if (!vote->pre_vote && g->candidacy != r->current_term) {
        enter_term(g, later_term(g, r->current_term));
        g->candidacy = r->current_term;
    }
    vote->term = vote->pre_vote ? vote->term : r->current_term;
}

/* Returns whether it grants the vote that this node asks for now: same phase, same term. */
static bool is_granted_now(const struct raft *r, const struct raft_request_vote_result *result)
{
    bool is_pre_vote = result->pre_vote == raft_tribool_true;

    return r->state == RAFT_CANDIDATE && result->vote_granted &&
           is_pre_vote == r->candidate_state.in_pre_vote &&
           result->term == r->current_term + is_pre_vote;
}

/* Notes the vote of @id, as libraft does. Returns whether this node has all votes now. */
static bool has_all(struct raft *r, raft_id id)
{
    bool *votes = r->candidate_state.votes; /* one for each voter, not for each server */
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

/* Returns whether a log that ends there lacks something that this node has acknowledged. */
static bool lacks_owed(const struct guard *g, raft_index last_index, raft_term last_term)
{
    struct guard_owed owed;

    return g->options.owes != NULL && g->options.owes(g->options.data, &owed) &&
           (last_term < owed.last_term ||
            (last_term == owed.last_term && last_index < owed.last_index));
}

bool guard_election_may_stand(struct guard *g)
{
    raft_index last = raft_last_index(g->raft);

    return !lacks_owed(g, last, guard_log_term(g->raft, last)) || !guard_acts(g, GUARD_OWED);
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

/* Keeps an only voter that owes something from leading at once, as libraft would let it: its disk
 * may be an image from when it was alone, and the others a majority without it since. libraft
 * starts with it as a stand-by, and the node stands for election when it may. */
void guard_election_starts(struct guard *g)
{
    if (g->raft->configuration.n > 0 && is_only_voter(g->raft) && !guard_election_may_stand(g)) {
        g->is_lone = true;
        set_own_role(g->raft, RAFT_STANDBY);
    }
}

void guard_started(struct guard *g)
{
    if (g->is_lone) {
        set_own_role(g->raft, RAFT_VOTER);
    }
}

/* libraft would raise its term at each timeout for ever, and each higher term ends a pre-vote of
 * another node. */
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

void guard_election_tick(struct guard *g)
{
    return_to_pre_vote(g);
    if (g->is_lone && guard_election_may_stand(g)) {
        g->is_lone = false;
        g->raft->election_timer_start = 0; /* at once, if nobody leads */
    }
}

/* Returns whether the candidate has this node's vote already. It may have led in this term, lost
 * its disk, and would lead in it again with other entries. The next term is as good. */
static bool is_given(const struct guard *g, const struct raft_request_vote *vote)
{
    return !vote->pre_vote && vote->term == g->raft->current_term &&
           vote->candidate_id == g->raft->voted_for;
}

bool guard_election_asked(struct guard *g, const struct raft_request_vote *vote)
{
    if (is_given(g, vote) && guard_acts(g, GUARD_VOTE_ONCE)) {
        return false;
    }
    return !lacks_owed(g, vote->last_log_index, vote->last_log_term) || !guard_acts(g, GUARD_OWED);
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
    if (!guard_election_may_stand(g)) {
        return false;
    }
    return !g->is_forming || !is_granted_now(g->raft, &m->request_vote_result) ||
           !guard_acts(g, GUARD_FORMED_BY_ALL) || has_all(g->raft, m->server_id);
}

/* Begins a new term if this node is the only voter. libraft lets it lead without an election in
 * the term that it finds, in which it was killed, or another node led. A stand-by may have entries
 * of that term that this disk lacks, and would take the new ones for the same. */
void guard_election_won(struct guard *g)
{
    struct raft *r = g->raft;

    if (is_only_voter(r) && guard_acts(g, GUARD_SOLE_TERM)) {
        enter_term(g, later_term(g, r->current_term + 1));
    }
}
