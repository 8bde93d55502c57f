#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "replication/fence.h"
#include "support/test.h"

/*
 * Checks four rules for rivals over all short stories that follow a recovery:
 * 1. When they meet, in any order, exactly one side goes on serving.
 * 2. A side that was off or paused for hours never beats one that served those hours with quorum.
 * 3. A mistaken recovery never costs a majority that kept serving its data.
 * 4. A side that has stored no lease and no change since the parting never beats one that has. This
 *    goes before rules 2 and 3.
 *
 * The verdicts are those of fence_judge(). The nodes around it are a model, whose logs lag as far
 * as they can. Each story ends with all nodes running and meeting until nothing changes. Rule 2
 * does not apply if each side has served for hours alone, and neither 2 nor 3 once an old node has
 * run without quorum for hours. A node that has stored a lease does not lose it with its database.
 * The comparisons of versions 0.9.0 and 0.10.0 are planted bugs.
 */
constexpr int NODES_MAX = 5;
constexpr int OLD = 9; /* the id of the first cluster; a successor has the number of its survivor */
constexpr int BEGIN_MS = 1000000;
constexpr int SECONDS_MS = 10000;
constexpr int MINUTE_MS = 60000;
constexpr int HOURS_MS = 5 * 60 * MINUTE_MS;
/* between two entries at rest; the old cluster's is 1 min */
constexpr int SUCCESSOR_LAG_MS = 10 * MINUTE_MS;
constexpr int SEEN_SLOTS = 1 << 24;
constexpr int STEPS_MAX = 10;

enum power { RUNNING, PAUSED, OFF };

enum rule { ONE_SIDE = 1, HOURS_COUNT = 2, MAJORITY_KEPT = 4, USE_COUNTS = 8 };

enum version { PRESENT, VERSION_0_9_0, VERSION_0_10_0 };

/* All members are of one size, so that a state has no padding and can be hashed. */
struct node {
    int32_t cluster; /* 0: it was fenced */
    int32_t power, state;
    int32_t served_ms, logged_ms, proven_ms; /* in memory, in its database, and without that */
    int32_t parted_ms;                       /* of a survivor */
    int32_t is_used;                         /* it has a lease from after the parting */
    int32_t outranked_by;                    /* a bit for each node */
    /* What only 0.9.0 looks at: */
    int32_t time_ms, unbroken_ms, unheard, lacks_database;
};

struct site {
    struct node nodes[NODES_MAX + 1];
    int32_t n_nodes, n_survivors, n_steps_left;
    int32_t
        served_alone[OLD + 1]; /* by cluster: a bit for each that missed hours which it served */
    int32_t old_has_hours, old_missed_ms, old_is_excused;
    int32_t used; /* a bit for each cluster that has stored a lease since the parting */
};

static struct {
    enum version version;
    uint64_t *seen;
    unsigned n_states, broken, n_judged[USE_COUNTS + 1];
    char steps[STEPS_MAX][40];
    unsigned n_steps;
} search;

static int depth = 5; /* the steps of a story; the program's argument */

/* ---- The verdicts */

static struct fence fence_of_node(const struct site *s, int i)
{
    const struct node *n = &s->nodes[i];

    return (struct fence){
        .node = (uint32_t)i,
        .cluster_id = (uint64_t)n->cluster,
        .n_replaced = n->cluster != OLD && n->state != FENCE_STANDS_BACK,
        .replaced = { { OLD, (uint32_t)i, (uint64_t)n->parted_ms, BEGIN_MS } },
        .state = (enum fence_state)n->state,
        .logged_ms = n->logged_ms,
        .served_ms = n->served_ms,
        .used_at = { search.version == PRESENT ? BEGIN_MS + n->is_used : 0 },
    };
}

static bool is_unheard(const struct node *old, const struct node *survivor)
{
    return (old->unheard & 1 << survivor->cluster) != 0;
}

static bool prevails_in_090(const struct node *a, const struct node *b)
{
    const struct node *both[] = { a, b };
    int64_t rank[2];

    for (int i = 0; i < 2; i++) {
        const struct node *n = both[i], *other = both[1 - i];
        const bool serves = n->state == FENCE_SERVING;
        const bool never_stopped = n->cluster == OLD && serves && !is_unheard(n, other);
        const bool is_established = serves && n->unbroken_ms >= FENCE_REBOOT_MS;

        rank[i] = (int64_t)(2 * never_stopped + is_established) * INT32_MAX + n->time_ms +
                  (other->cluster == OLD ? FENCE_REBOOT_MS : 0);
    }
    return rank[0] != rank[1] ? rank[0] > rank[1] : a->cluster > b->cluster;
}

static bool is_fenced_in_090(const struct node *n, const struct node *other)
{
    return n->cluster == OLD && n->state != FENCE_STANDS_BACK &&
           (n->lacks_database || (n->state != FENCE_SERVING && !is_unheard(n, other)));
}

static enum fence_order order_in_090(const struct node *n, const struct node *other)
{
    if (is_fenced_in_090(n, other)) {
        return FENCE_REPLACED;
    }
    return is_fenced_in_090(other, n) || other->state == FENCE_STANDS_BACK ||
                   prevails_in_090(n, other)
               ? FENCE_GO_ON
               : FENCE_STAND_BACK;
}

static struct fence_verdict judge(const struct site *s, int a, int b)
{
    const struct fence self = fence_of_node(s, a), peer = fence_of_node(s, b);
    struct peer_hello hello = { .node = peer.node, .cluster_id = peer.cluster_id };

    if (search.version == VERSION_0_9_0) {
        return (struct fence_verdict){ order_in_090(&s->nodes[a], &s->nodes[b]),
                                       order_in_090(&s->nodes[b], &s->nodes[a]) };
    }
    fence_fill_hello(&peer, &hello);
    return fence_judge(&self, &hello);
}

/* ---- Meetings */

static bool can_meet(const struct site *s, int a, int b)
{
    const struct node *x = &s->nodes[a], *y = &s->nodes[b];

    return x->power == RUNNING && y->power == RUNNING && x->cluster != 0 && y->cluster != 0 &&
           x->cluster != y->cluster;
}

/* As replica_met() has it, a node stands back only if the verdict @has_held. */
static void obey(struct node *n, int peer, enum fence_order order, bool has_held)
{
    n->outranked_by &= ~(1 << peer);
    if (order == FENCE_REPLACED) {
        *n = (struct node){ .cluster = 0 };
    } else if (order == FENCE_STAND_BACK && (has_held || search.version == VERSION_0_9_0)) {
        *n = (struct node){ .cluster = n->cluster, .state = FENCE_STANDS_BACK };
    } else if (order == FENCE_STAND_BACK && n->state != FENCE_STANDS_BACK) {
        n->outranked_by |= 1 << peer;
    }
}

/* In its first minutes, a majority that lacks a member at the meeting has not kept serving. */
static void note_excuse(struct site *s, const struct node *n)
{
    s->old_is_excused |= n->cluster == OLD && (n->state == FENCE_ALONE ||
                                               (n->state == FENCE_WAITING && !s->old_has_hours));
}

static void meet(struct site *s, int a, int b, bool has_held)
{
    const struct fence_verdict v = judge(s, a, b);

    note_excuse(s, &s->nodes[a]);
    note_excuse(s, &s->nodes[b]);
    obey(&s->nodes[a], b, v.self, has_held);
    obey(&s->nodes[b], a, v.peer, false);
}

static void confirm(struct site *s)
{
    for (int a = 1; a <= s->n_nodes; a++) {
        for (int b = 1; b <= s->n_nodes && s->nodes[a].outranked_by != 0; b++) {
            if ((s->nodes[a].outranked_by & 1 << b) != 0 && can_meet(s, a, b)) {
                meet(s, a, b, true);
            }
        }
        s->nodes[a].outranked_by = 0;
    }
}

/* ---- Time */

static bool votes(const struct node *n, int cluster)
{
    return n->cluster == cluster && n->power == RUNNING && n->state != FENCE_STANDS_BACK;
}

/* Returns a bit for each running member, or 0 if they are no majority. */
static int quorum_of(const struct site *s, int cluster)
{
    int members = 0;

    for (int i = 1; i <= s->n_nodes; i++) {
        members |= votes(&s->nodes[i], cluster) << i;
    }
    return cluster != OLD || __builtin_popcount((unsigned)members) * 2 > s->n_nodes ? members : 0;
}

static int32_t later(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

/* Lets the @members of a cluster with quorum serve for @ms. */
static void serve(struct site *s, int members, int32_t ms, int32_t lag_ms)
{
    struct node best = {};

    for (int i = 1; i <= s->n_nodes; i++) {
        if ((members & 1 << i) != 0) {
            best.served_ms = later(best.served_ms, s->nodes[i].served_ms);
            best.logged_ms = later(best.logged_ms, s->nodes[i].logged_ms);
            best.is_used |= s->nodes[i].is_used;
            best.time_ms = later(best.time_ms, s->nodes[i].time_ms);
            best.unbroken_ms = later(best.unbroken_ms, s->nodes[i].unbroken_ms);
        }
    }
    for (int i = 1; i <= s->n_nodes; i++) {
        struct node *n = &s->nodes[i];

        if ((members & 1 << i) != 0) {
            n->served_ms = best.served_ms + ms;
            n->logged_ms = later(best.logged_ms + 1, n->served_ms - lag_ms);
            n->proven_ms = later(best.logged_ms, n->logged_ms - lag_ms);
            n->is_used = best.is_used;
            n->time_ms = best.time_ms + ms;
            n->unbroken_ms = best.unbroken_ms + ms;
            n->unheard = (n->state == FENCE_SERVING ? n->unheard : ~0) & ~members;
            n->lacks_database = false;
            n->state = FENCE_SERVING;
        }
    }
}

/* Returns a bit for each cluster that has served. */
static int run_clusters(struct site *s, int32_t ms)
{
    int serving = 0;

    for (int i = 1; i <= s->n_nodes; i++) {
        struct node *n = &s->nodes[i];

        if (n->cluster == 0 || !votes(n, n->cluster) || (serving & 1 << n->cluster) != 0) {
            continue;
        }

        const int members = quorum_of(s, n->cluster);

        if (members != 0) {
            serve(s, members, ms, n->cluster == OLD ? MINUTE_MS : SUCCESSOR_LAG_MS);
            serving |= 1 << n->cluster;
        } else {
            n->state = ms == HOURS_MS || n->state == FENCE_ALONE ? FENCE_ALONE : FENCE_WAITING;
            n->unbroken_ms = 0;
        }
    }
    return serving;
}

/* Seconds pass first, in which nodes notice their majority or its loss, and verdicts hold. */
static void pass(struct site *s, int32_t ms)
{
    (void)run_clusters(s, 0);
    confirm(s);

    const int serving = run_clusters(s, ms);

    for (int cluster = 1; cluster <= OLD && ms == HOURS_MS; cluster++) {
        s->served_alone[cluster] |= (serving & 1 << cluster) != 0 ? ~serving : 0;
    }
    if ((serving & 1 << OLD) != 0) {
        s->old_has_hours |= ms == HOURS_MS;
    } else {
        s->old_missed_ms += s->old_has_hours ? ms : HOURS_MS;
    }
}

/* Has node @i store a lease. Returns false if it cannot, or has one already. */
static bool store_lease(struct site *s, int i)
{
    struct node *n = &s->nodes[i];
    const int members = n->cluster == 0 ? 0 : quorum_of(s, n->cluster);

    if ((members & 1 << i) == 0 || n->state != FENCE_SERVING || n->outranked_by != 0 ||
        n->is_used) {
        return false;
    }
    n->is_used = true;
    s->used |= 1 << n->cluster;
    serve(s, members, 0, 0);
    return true;
}

/* ---- What happens to a node */

static void start(struct site *s, struct node *n, bool loses_database)
{
    bool old_runs_on = false;

    n->power = RUNNING;
    n->state = n->state == FENCE_STANDS_BACK ? n->state : FENCE_WAITING;
    n->logged_ms = loses_database ? n->proven_ms : n->logged_ms;
    n->served_ms = n->logged_ms;
    n->outranked_by = n->unbroken_ms = 0;
    n->lacks_database |= loses_database;
    for (const struct node *m = s->nodes + 1; m <= s->nodes + s->n_nodes; m++) {
        old_runs_on |= m->cluster == OLD && m->state == FENCE_SERVING && m->power != OFF;
    }
    s->old_missed_ms += old_runs_on || s->old_has_hours ? 0 : HOURS_MS;
}

static void recover(struct site *s, int i)
{
    struct node *n = &s->nodes[i];

    *n = (struct node){ .cluster = i,
                        .state = FENCE_SERVING,
                        .served_ms = n->logged_ms,
                        .logged_ms = n->logged_ms,
                        .proven_ms = n->logged_ms,
                        .parted_ms = n->logged_ms,
                        .time_ms = n->time_ms,
                        .unbroken_ms = FENCE_REBOOT_MS };
}

/* ---- The rules */

static void expect_rule(enum rule rule, bool holds)
{
    search.n_judged[rule]++;
    if (!holds && (search.broken & rule) == 0) {
        search.broken |= rule;
        (void)printf("rule %d is broken by:", __builtin_ffs((int)rule));
        for (unsigned i = 0; i < search.n_steps; i++) {
            (void)printf(" %s;", search.steps[i]);
        }
        (void)printf("\n");
    }
}

static void let_all_meet(struct site *s)
{
    for (int a = 1; a <= s->n_nodes; a++) {
        for (int b = a + 1; b <= s->n_nodes; b++) {
            if (can_meet(s, a, b)) {
                meet(s, a, b, false);
            }
        }
    }
}

/* Returns a bit for each cluster that serves in the end. */
static int end_story(struct site *s)
{
    for (struct node *n = s->nodes + 1; n <= s->nodes + s->n_nodes; n++) {
        if (n->power == OFF) {
            start(s, n, false);
        }
        n->power = RUNNING;
    }
    for (int round = 0; round < 3; round++) {
        let_all_meet(s);
        pass(s, SECONDS_MS);
    }
    return run_clusters(s, 0);
}

/* Returns whether the cluster @a has served for hours that @b has missed, and not the reverse. */
static bool has_outlasted(const struct site *s, int a, int b)
{
    return (s->served_alone[a] & 1 << b) != 0 && (s->served_alone[b] & 1 << a) == 0 &&
           !(a == OLD && s->old_is_excused);
}

/* Returns whether rule 4 puts one of the @others, a bit for each, before @cluster. */
static bool is_less_used(const struct site *s, int cluster, int others)
{
    return (s->used & 1 << cluster) == 0 && (s->used & others) != 0;
}

static void check(const struct site *before)
{
    struct site s = *before;
    const int serving = end_story(&s);
    const int winner = __builtin_ffs(serving) - 1;

    expect_rule(ONE_SIDE, __builtin_popcount((unsigned)serving) == 1);
    for (int a = 1; a <= OLD && serving != 0; a++) {
        for (int b = 1; b <= OLD && s.served_alone[a] != 0; b++) {
            if ((b == OLD || b <= s.n_survivors) && has_outlasted(&s, a, b) &&
                !is_less_used(&s, a, 1 << b)) {
                expect_rule(HOURS_COUNT, winner != b);
            }
        }
    }
    if (before->old_missed_ms <= MINUTE_MS && !s.old_is_excused && !is_less_used(&s, OLD, ~0)) {
        expect_rule(MAJORITY_KEPT, serving == 1 << OLD);
    }
    if (s.used != 0) {
        expect_rule(USE_COUNTS, (serving & ~s.used) == 0);
    }
}

/* ---- All stories */

static bool is_new(const struct site *s)
{
    const uint64_t hash = hash64(bytes_of(s, sizeof *s), 0) | 1;
    size_t i = hash / 2 % SEEN_SLOTS;

    while (search.seen[i] != 0 && search.seen[i] != hash) {
        i = (i + 1) % SEEN_SLOTS;
    }
    if (search.seen[i] == hash) {
        return false;
    }
    search.seen[i] = hash;
    assert_true(++search.n_states < SEEN_SLOTS / 2);
    return true;
}

static void explore(const struct site *s);

static void go_on(struct site *next, const char *step, int a, int b)
{
    (void)snprintf(search.steps[search.n_steps++], sizeof *search.steps, "%s %d %d", step, a, b);
    next->n_steps_left--;
    explore(next);
    search.n_steps--;
}

static void explore_node(const struct site *s, int i)
{
    static const char *const powers[] = { "resume", "pause", "stop" };
    const struct node *n = &s->nodes[i];
    struct site next;

    for (int power = RUNNING; power <= OFF; power++) {
        if (power != n->power && n->power != OFF) {
            next = *s;
            next.nodes[i].power = power;
            go_on(&next, powers[power], i, 0);
        }
    }
    for (int loses_database = 0; loses_database < 2; loses_database++) {
        next = *s;
        start(&next, &next.nodes[i], loses_database);
        go_on(&next, loses_database ? "rebuild" : "start", i, 0);
    }
    next = *s;
    if (store_lease(&next, i)) {
        go_on(&next, "lease", i, 0);
    }
    for (int k = i + 1; k <= s->n_nodes; k++) {
        if (can_meet(s, i, k)) {
            next = *s;
            meet(&next, i, k, false);
            go_on(&next, "meet", i, k);
        }
    }
}

static void explore(const struct site *s)
{
    static const int32_t spans_ms[] = { SECONDS_MS, MINUTE_MS, HOURS_MS };
    struct site next;

    if (!is_new(s)) {
        return;
    }
    check(s);
    for (unsigned i = 0; i < 3 && s->n_steps_left > 0; i++) {
        next = *s;
        pass(&next, spans_ms[i]);
        go_on(&next, "seconds", spans_ms[i] / 1000, 0);
    }
    for (int i = 1; i <= s->n_nodes && s->n_steps_left > 0; i++) {
        if (s->nodes[i].cluster != 0 && s->nodes[i].state != FENCE_STANDS_BACK) {
            explore_node(s, i);
        }
    }
}

/* The first @n_survivors nodes are gone for @missed_ms, in which the others are @power. They are
 * then recovered. */
static void tell_stories(int n_nodes, int n_survivors, int n_steps, int32_t missed_ms, int power)
{
    struct site s = { .n_nodes = n_nodes, .n_survivors = n_survivors, .n_steps_left = n_steps };

    for (int i = 1; i <= n_nodes; i++) {
        s.nodes[i] = (struct node){ .cluster = OLD,
                                    .power = i <= n_survivors ? OFF : power,
                                    .state = FENCE_SERVING,
                                    .served_ms = BEGIN_MS + SECONDS_MS,
                                    .logged_ms = BEGIN_MS,
                                    .proven_ms = BEGIN_MS - 1,
                                    .unbroken_ms = BEGIN_MS };
    }
    pass(&s, missed_ms);
    for (int i = 1; i <= n_survivors; i++) {
        recover(&s, i);
    }
    (void)snprintf(search.steps[0], sizeof *search.steps, "%d of %d", n_survivors, n_nodes);
    (void)snprintf(search.steps[1], sizeof *search.steps, "miss %d %d", missed_ms / 1000, power);
    search.n_steps = 2;
    explore(&s);
}

/* Returns the rules that some story breaks. */
static unsigned search_all(enum version version, int n_steps)
{
    static const struct {
        int n_nodes, n_survivors, n_fewer_steps;
    } sites[] = {
        { 2, 1, 0 },
        { 2, 2, 0 },
        { 3, 1, 0 },
        { 3, 2, 1 },
        { 5, 1, 2 },
        { 5, 2, 2 }
    };

    memset(&search, 0, sizeof search);
    search.version = version;
    search.seen = calloc(SEEN_SLOTS, sizeof *search.seen);
    assert_non_null(search.seen);
    for (unsigned i = 0; i < sizeof sites / sizeof *sites; i++) {
        const int n = sites[i].n_nodes, n_survivors = sites[i].n_survivors;
        const int steps = n_steps - sites[i].n_fewer_steps;

        tell_stories(n, n_survivors, steps, SECONDS_MS, RUNNING);
        tell_stories(n, n_survivors, steps, HOURS_MS, RUNNING);
        tell_stories(n, n_survivors, steps, SECONDS_MS, PAUSED);
    }
    free(search.seen);
    (void)printf(
        "%u states; rule 2 applies to %u, rule 3 to %u, and rule 4 to %u\n",
        search.n_states,
        search.n_judged[HOURS_COUNT],
        search.n_judged[MAJORITY_KEPT],
        search.n_judged[USE_COUNTS]);
    assert_true(search.n_judged[HOURS_COUNT] > 0 && search.n_judged[MAJORITY_KEPT] > 0);
    return search.broken;
}

TEST(the_four_rules_hold_in_every_order)
{
    assert_int_equal(search_all(PRESENT, depth), 0);
}

TEST(the_comparison_of_0_9_0_breaks_each_of_them)
{
    assert_int_equal(
        search_all(VERSION_0_9_0, 4), ONE_SIDE | HOURS_COUNT | MAJORITY_KEPT | USE_COUNTS);
}

TEST(the_comparison_of_0_10_0_breaks_the_fourth)
{
    assert_int_equal(search_all(VERSION_0_10_0, 3), USE_COUNTS);
}

int main(int argc, char **argv)
{
    depth = argc > 1 ? (int)strtol(argv[1], nullptr, 10) : depth;
    assert_in_range(depth, 2, STEPS_MAX - 2);
    return test_run();
}
