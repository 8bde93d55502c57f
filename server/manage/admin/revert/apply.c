#include <stdlib.h>

#include "base/check.h"
#include "server/manage/admin/networks/settings.h"
#include "server/manage/admin/reservations/block_set.h"
#include "server/manage/admin/revert/revert.h"
#include "server/services/json/member.h"

/* Carries out the changes of a revert. New settings are refused while a reservation conflicts with
 * them, and a reservation needs its subnet. So if they are not all one change set, the settings go
 * between two rounds of changes. */

enum round { MAKE_WAY, BRING_BACK };

static bool is_due(const struct revert_change *c, enum round round)
{
    return round == MAKE_WAY ? c->makes_way
                             : c->obstacle == nullptr && (c->wanted != nullptr || !c->makes_way);
}

/* Returns false, with r->answer filled in, if the revert cannot go on. */
static bool take_outcome(struct revert *r, struct revert_change *c, enum outcome outcome)
{
    if (outcome == OUTCOME_TIMEOUT || outcome == OUTCOME_OVERLOADED ||
        outcome == OUTCOME_REPEATED) {
        handler_answer_refusal(
            r->answer, &(struct call){ .has_majority = true, .result.outcome = outcome });
        return false;
    }
    if (outcome != OUTCOME_DONE) {
        c->obstacle = "the cluster has refused it; revert again to see why";
    }
    return true;
}

/* --- reservations --- */

static struct reservation_change change_of(
    const struct revert_change *c, enum round round, struct single_reservation *value)
{
    const struct operator_reservation *current = c->current, *wanted = c->wanted;

    if (round == MAKE_WAY || wanted == nullptr) {
        return (struct reservation_change){ .name.id = current->id, .version = current->version };
    }
    *value = (struct single_reservation){ .value = wanted->value,
                                          .subnet.network = ip4_of(wanted->subnet_id) };
    return (struct reservation_change){
        .name.id = current != nullptr ? current->id : wanted->id,
        .version = current == nullptr || c->makes_way ? CHANGE_NO_VERSION : current->version,
        .value = value,
        .may_add = true,
    };
}

/* Runs the @n changes that are @due, for which @set has the rest. One that is refused does not keep
 * the others from coming back. */
static bool run_set(
    struct revert *r,
    struct revert_change **due,
    unsigned n,
    enum round round,
    struct change_set set)
{
    struct arena arena;

    arena_init(&arena);

    struct single_reservation *values = arena_array(&arena, n, sizeof *values);

    set.changes = arena_array(&arena, n, sizeof *set.changes);
    set.n = n;
    set.arena = &arena;
    set.is_reviewed = true;

    bool goes_on = values != nullptr && set.changes != nullptr;

    for (unsigned i = 0; goes_on && i < n; i++) {
        set.changes[i] = change_of(due[i], round, &values[i]);
    }
    for (bool is_open = true; goes_on && is_open; is_open = set.n_refused > 0 && !set.is_applied) {
        json_t *result = change_set_run(&r->request, r->answer, &set);

        goes_on = result != nullptr;
        json_decref(result);
    }
    for (unsigned i = 0; goes_on && i < n; i++) {
        goes_on = take_outcome(r, due[i], set.changes[i].outcome);
    }
    arena_deinit(&arena);
    return goes_on;
}

/* --- blocks and labels --- */

static bool run_batch(struct revert *r, struct revert_change **due, unsigned n)
{
    struct block_change *changes = calloc(n, sizeof *changes);

    for (unsigned i = 0; changes != nullptr && i < n; i++) {
        const struct block *b = due[i]->wanted != nullptr ? due[i]->wanted : due[i]->current;

        changes[i] = (struct block_change){ .is_label = due[i]->kind == REVERT_LABEL,
                                            .removes = due[i]->wanted == nullptr,
                                            .subject = b->subject,
                                            .comment = b->comment,
                                            .block_id = b->block_id,
                                            .sets_block_id = true };
    }

    json_t *result =
        changes == nullptr ? nullptr : block_set_run(&r->request, r->answer, changes, n);
    const bool goes_on = result != nullptr;

    json_decref(result);
    free(changes);
    return goes_on;
}

/* --- the whole revert --- */

/* Makes the changes of @round that are of reservations, or those that are not. */
static bool run_round(struct revert *r, enum round round, bool are_rows)
{
    constexpr size_t ROW_MAX = CHANGED_RESERVATION_OVERHEAD + RESERVATION_ENCODED_MAX;

    const struct change_set set = {};
    struct revert_change *due[CALL_ITEMS_MAX];
    size_t room = PUT_SETTINGS_MAX; /* in the log entry */
    unsigned n = 0;

    for (unsigned i = 0; i < r->n; i++) {
        struct revert_change *c = &r->changes[i];
        const struct operator_reservation *row = are_rows ? c->wanted : nullptr;

        if ((c->kind == REVERT_RESERVATION) == are_rows && is_due(c, round)) {
            due[n++] = c;
            room -= CHANGED_RESERVATION_OVERHEAD + (row == nullptr ? 0 : row->encoded.n);
        }
        if (n == CALL_ITEMS_MAX || room < ROW_MAX || (n > 0 && i + 1 == r->n)) {
            if (!(are_rows ? run_set(r, due, n, round, set) : run_batch(r, due, n))) {
                return false;
            }
            n = 0;
            room = PUT_SETTINGS_MAX;
        }
    }
    return true;
}

static bool replace_settings(struct revert *r, const char *comment)
{
    struct http_answer answer = {};

    settings_replace(&r->request, &answer, r->settings, r->current.version, comment);
    if (answer.status != MHD_HTTP_OK) {
        *r->answer = answer;
        return false;
    }
    http_answer_deinit(&answer);
    return true;
}

static bool run_in_steps(struct revert *r, const char *comment)
{
    return run_round(r, MAKE_WAY, true) &&
           (!revert_changes_settings(r) || replace_settings(r, comment)) &&
           run_round(r, BRING_BACK, true);
}

/* Replaces the settings by the same change set as the reservations. */
static bool run_at_once(struct revert *r, const char *comment)
{
    const char *own = http_argument(&r->request, "comment");
    const struct change_set set = { .settings = r->request.body,
                                    .settings_version = r->current.version,
                                    .comment = own != nullptr && own[0] != '\0' ? own : comment,
                                    .may_edit_file = true };
    struct revert_change *due[CALL_ITEMS_MAX];
    unsigned n = 0;

    for (unsigned i = 0; i < r->n; i++) {
        if (r->changes[i].kind == REVERT_RESERVATION && r->changes[i].obstacle == nullptr) {
            require(n < CALL_ITEMS_MAX);
            due[n++] = &r->changes[i];
        }
    }
    return run_set(r, due, n, BRING_BACK, set);
}

static void say_unfinished(struct http_answer *answer)
{
    (void)json_object_set_new(
        answer->json,
        "detail",
        json_sprintf(
            "the revert is unfinished, and repeating it does the rest: %s",
            member_text(answer->json, "detail")));
}

bool revert_apply(struct revert *r, const char *comment)
{
    const bool is_at_once = r->is_one_set && revert_changes_settings(r);
    const bool is_done = (is_at_once ? run_at_once(r, comment) : run_in_steps(r, comment)) &&
                         run_round(r, BRING_BACK, false);

    if (!is_done) {
        say_unfinished(r->answer);
    }
    return is_done;
}
