#include <stdlib.h>

#include "server/manage/admin/networks/settings.h"
#include "server/manage/admin/revert/revert.h"
#include "server/services/json/member.h"

/* Carries out the changes of a revert. New settings are refused while a reservation conflicts with
 * them, and a reservation needs its subnet. So the settings go between two rounds of commands. */

enum round { MAKE_WAY, BRING_BACK };

static bool is_due(const struct revert_change *c, enum round round)
{
    return round == MAKE_WAY ? c->makes_way
                             : c->obstacle == NULL && (c->wanted != NULL || !c->makes_way);
}

static struct command reservation_command(
    struct arena *arena, const struct revert_change *c, enum round round, struct bytes author)
{
    const struct operator_reservation *current = c->current, *wanted = c->wanted;

    if (round == MAKE_WAY) {
        return (struct command){
            .kind = COMMAND_DELETE_RESERVATION,
            .delete_reservation = { .id = current->id, .expected_version = current->version },
        };
    }
    return (struct command){
        .kind = COMMAND_PUT_RESERVATION,
        .put_reservation = {
            .id = current != NULL ? current->id : wanted->id,
            .expected_version = current == NULL || c->makes_way ? 0 : current->version,
            .subnet_id = wanted->subnet_id,
            .reservation = arena_copy(arena, wanted->encoded),
            .author = author,
        },
    };
}

static struct command block_command(
    struct arena *arena, const struct revert_change *c, struct bytes author)
{
    const struct block *b = c->wanted != NULL ? c->wanted : c->current;
    const struct block_subject subject = { b->subject.kind, arena_copy(arena, b->subject.value) };
    const struct bytes text = c->wanted != NULL ? arena_copy(arena, b->comment) : bytes_of(NULL, 0);

    if (c->kind == REVERT_LABEL) {
        return (struct command){
            .kind = COMMAND_LABEL,
            .label = { .subject = subject, .text = text, .author = author },
        };
    }
    if (c->wanted == NULL) {
        return (struct command){ .kind = COMMAND_UNBLOCK, .unblock.subject = subject };
    }
    return (struct command){
        .kind = COMMAND_BLOCK,
        .block = { .subject = subject, .comment = text, .author = author },
    };
}

static bool accept_all(struct call *call, const struct admin_sources *sources)
{
    (void)call;
    (void)sources;
    return true;
}

/* Returns a call with an item for each of the @n @changes, or NULL when out of memory. */
static struct call *batch_call(
    const struct revert *r, const struct revert_change *changes, unsigned n, enum round round)
{
    static const struct call_task task = { accept_all, NULL };
    struct call *call = call_new(CALL_BULK);
    char name[HTTP_AUTHOR_MAX];

    if (call == NULL) {
        return NULL;
    }

    const struct bytes author =
        arena_copy(&call->arena, bytes_of_text(http_author(&r->request, name)));

    call->task = &task;
    call->signs_each = true;
    call->n_items = n;
    call->items = arena_array(&call->arena, n, sizeof *call->items);
    for (unsigned i = 0; call->items != NULL && i < n; i++) {
        call->items[i].is_wanted = is_due(&changes[i], round);
        if (call->items[i].is_wanted) {
            call->items[i].command =
                changes[i].kind == REVERT_RESERVATION
                    ? reservation_command(&call->arena, &changes[i], round, author)
                    : block_command(&call->arena, &changes[i], author);
        }
    }
    return call->arena.is_exhausted ? call_free(call) : call;
}

/* A row that the log refuses does not keep the others from coming back. */
static bool run_batch(struct revert *r, struct revert_change *changes, unsigned n, enum round round)
{
    struct call *call =
        handler_call(&r->request, batch_call(r, changes, n, round), CALL_WAIT_MS, r->answer);
    bool goes_on = call != NULL && call->has_majority;

    for (unsigned i = 0; goes_on && i < n; i++) {
        const enum outcome outcome = call->items[i].result.outcome;

        if (!call->items[i].is_wanted || outcome == OUTCOME_DONE) {
            continue;
        }
        if (outcome == OUTCOME_TIMEOUT || outcome == OUTCOME_OVERLOADED ||
            outcome == OUTCOME_REPEATED) {
            call->result.outcome = outcome;
            goes_on = false;
        }
        changes[i].obstacle = "the cluster has refused it; revert again to see why";
    }
    if (call != NULL && !goes_on) {
        handler_answer_refusal(r->answer, call);
    }
    (void)call_free(call);
    return goes_on;
}

static bool run_round(struct revert *r, enum round round)
{
    for (unsigned i = 0; i < r->n; i += CALL_ITEMS_MAX) {
        if (!run_batch(
                r, &r->changes[i], r->n - i < CALL_ITEMS_MAX ? r->n - i : CALL_ITEMS_MAX, round)) {
            return false;
        }
    }
    return true;
}

static bool replace_settings(struct revert *r, const char *comment)
{
    struct http_answer answer = { .status = 0 };

    settings_replace(&r->request, &answer, r->settings, r->current.version, comment);
    if (answer.status != MHD_HTTP_OK) {
        *r->answer = answer;
        return false;
    }
    free(answer.body);
    return true;
}

static void say_unfinished(struct http_answer *answer)
{
    json_t *problem = answer->body == NULL ? NULL : json_loads(answer->body, 0, NULL);
    json_t *detail = json_sprintf(
        "the revert is unfinished, and repeating it does the rest: %s",
        member_text(problem, "detail"));

    if (problem != NULL && detail != NULL) {
        free(answer->body);
        answer->body = NULL;
        (void)json_object_del(problem, "detail");
        http_problem(answer, answer->status, json_string_value(detail), json_incref(problem));
    }
    json_decref(detail);
    json_decref(problem);
}

bool revert_apply(struct revert *r, const char *comment)
{
    const bool is_done = run_round(r, MAKE_WAY) &&
                         (!revert_changes_settings(r) || replace_settings(r, comment)) &&
                         run_round(r, BRING_BACK);

    if (!is_done) {
        say_unfinished(r->answer);
    }
    return is_done;
}
