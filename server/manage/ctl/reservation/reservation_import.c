#include "server/manage/ctl/reservation/reservation_import.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "proto/settings.h"
#include "server/import/plan/reservation_json.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/import/import_file.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/services/json/long_member.h"
#include "server/services/json/object.h"

/* Imports reservations like leases: a dry run first, and then the real requests. The node applies
 * each request in one turn of its loop. */
constexpr int CHUNK = 512;
/* one client stays in one chunk, so that the node sees duplicates */
constexpr int CHUNK_MAX = 1024;

struct import_run {
    const struct ctl_line *line;
    const char *path;
    const struct plan_reservation **all; /* without those that repeat an address */
    size_t n_all;
    unsigned n_contradictions;
    const struct plan_reservation *chunk[CHUNK_MAX];
    unsigned n_chunk;
    struct import_counts counts;
    json_t *done;    /* has the `undo` of all chunks */
    bool has_warned; /* the dry run has printed the node's warnings */
};

/* --- requests to the node --- */

static void print_remark(
    const struct import_run *run,
    const struct plan_reservation *r,
    const char *kind,
    const char *remark)
{
    char *text = escape_text(remark);

    (void)fprintf(
        stderr,
        "%s:%u: %s: %s: %s\n",
        run->path,
        r->line,
        kind,
        r->addresses6 != nullptr ? r->addresses6->name
        : r->prefixes != nullptr ? r->prefixes->name
                                 : IP4_TEXT(r->address),
        text == nullptr ? "out of memory" : text);
    free(text);
}

static void take_result(
    struct import_run *run, const struct plan_reservation *r, const json_t *result)
{
    const char *outcome = json_string_value(json_object_get(result, "outcome"));
    const char *detail = json_string_value(json_object_get(result, "detail"));
    const char *note = json_string_value(json_object_get(result, "note"));

    if (outcome != nullptr && strcmp(outcome, "done") == 0) {
        run->counts.n_new++;
        if (note != nullptr && !run->has_warned) {
            print_remark(run, r, "warning", note);
        }
        return;
    }

    const bool is_there = outcome != nullptr && strcmp(outcome, "stale") == 0;

    if (is_there && detail == nullptr) {
        run->counts.n_same++;
        return;
    }
    ++*(is_there ? &run->counts.n_differing : &run->counts.n_refused);
    print_remark(run, r, is_there ? "left out" : "refused", detail == nullptr ? "refused" : detail);
}

/* Returns the JSON body for the current chunk, or nullptr when out of memory. */
static char *body_of(const struct import_run *run)
{
    json_t *list = json_array();
    bool is_whole = true;
    char *text = nullptr;

    for (unsigned i = 0; i < run->n_chunk; i++) {
        const struct plan_reservation *r = run->chunk[i];
        json_t *words = plan_reservation_json(r);

        if (r->network != nullptr) {
            is_whole =
                json_object_set_new(words, "network", json_string(r->network)) == 0 && is_whole;
        }
        is_whole = json_array_append_new(list, words) == 0 && is_whole;
        if (!is_whole) {
            json_decref(list);
            return nullptr;
        }
    }
    json_t *body = JSON_OBJ(J_VALUE("reservations", list));

    text = json_dumps(body, JSON_COMPACT);
    json_decref(body);
    return text;
}

static int post_chunk(struct import_run *run, const char *how)
{
    const bool is_forced = run->line->values[CTL_OPTION_FORCE] != nullptr;
    char query[sizeof "dry-run=yes&force=yes"];

    (void)snprintf(query, sizeof query, "%s%s", how, is_forced ? "&force=yes" : "");

    struct node_request request = {
        .socket = ctl_socket(run->line),
        .route = REQUEST(import_reservations),
        .query = query,
        .accept = run->line->values[CTL_OPTION_ACCEPT],
        .type = "application/json",
        .file = run->path,
    };
    struct node_response answer;
    char *text = body_of(run);
    int exit = CTL_DONE;

    if (text == nullptr) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    request.body = bytes_of_text(text);
    exit = node_call(&request, nullptr, &answer);
    free(text);
    for (unsigned i = 0; exit == CTL_DONE && i < run->n_chunk; i++) {
        take_result(run, run->chunk[i], json_array_get(json_object_get(answer.body, "results"), i));
    }
    if (exit == CTL_DONE) {
        undo_add(run->done, answer.body);
        node_response_deinit(&answer);
    }
    run->n_chunk = 0;
    return exit;
}

static int by_client(const void *left, const void *right)
{
    const struct plan_reservation *a = *(const struct plan_reservation *const *)left;
    const struct plan_reservation *b = *(const struct plan_reservation *const *)right;
    const char *const identifiers[][2] = {
        { a->hw_address, b->hw_address },
        { a->client_id,  b->client_id  },
        { a->duid,       b->duid       },
        { a->circuit_id, b->circuit_id },
        { a->remote_id,  b->remote_id  },
    };
    int order = 0;

    for (unsigned i = 0; i < ARRAY_LENGTH(identifiers) && order == 0; i++) {
        order = strcmp(
            identifiers[i][0] == nullptr ? "" : identifiers[i][0],
            identifiers[i][1] == nullptr ? "" : identifiers[i][1]);
    }
    return order;
}

/* Returns true if the chunk is complete: it is full, or large enough and @next is another
 * client. */
static bool is_chunk(const struct import_run *run, const struct plan_reservation *const *next)
{
    return run->n_chunk == CHUNK_MAX ||
           (run->n_chunk >= CHUNK && by_client(&run->chunk[run->n_chunk - 1], next) != 0);
}

static int each(struct import_run *run, const char *query)
{
    int exit = CTL_DONE;

    run->counts = (struct import_counts){ .n_refused = run->n_contradictions };
    for (size_t i = 0; i < run->n_all && exit == CTL_DONE; i++) {
        if (is_chunk(run, &run->all[i])) {
            exit = post_chunk(run, query);
        }
        run->chunk[run->n_chunk++] = run->all[i];
    }
    return exit == CTL_DONE && run->n_chunk > 0 ? post_chunk(run, query) : exit;
}

/* --- the file as a whole --- */

static bool collect(struct import_run *run, const struct plan_reservation *list)
{
    size_t n = 0;

    for (const struct plan_reservation *r = list; r != nullptr; r = r->next) {
        n++;
    }

    const struct plan_reservation **all = realloc(run->all, (run->n_all + n + 1) * sizeof *all);

    if (all == nullptr) {
        return false;
    }
    run->all = all;
    for (; list != nullptr; list = list->next) {
        run->all[run->n_all++] = list;
    }
    return true;
}

/* Collects all reservations of the plan, inside and outside its subnets. */
static bool collect_all(struct import_run *run, const struct plan *p)
{
    bool is_whole = collect(run, p->loose);

    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        for (const struct plan_subnet *s = n->subnets; s != nullptr && is_whole; s = s->next) {
            is_whole = collect(run, s->reservations);
        }
    }
    return is_whole;
}

static int by_address(const void *left, const void *right)
{
    const struct plan_reservation *a = *(const struct plan_reservation *const *)left;
    const struct plan_reservation *b = *(const struct plan_reservation *const *)right;

    if (a->address.value != b->address.value) {
        return a->address.value < b->address.value ? -1 : 1;
    }
    return (a->line > b->line) - (a->line < b->line);
}

/* Refuses addresses that the file reserves twice. The node checks each request only against the
 * stored reservations, so across two chunks it would accept the first and refuse the second. */
static void refuse_contradictions(struct import_run *run)
{
    size_t n = 0;

    qsort(run->all, run->n_all, sizeof *run->all, by_address);
    for (size_t i = 0; i < run->n_all; i++) {
        const struct plan_reservation *r = run->all[i];
        const struct plan_reservation *before = n == 0 ? nullptr : run->all[n - 1];

        if (before != nullptr && !ip4_is_any(r->address) &&
            ip4_equal(r->address, before->address)) {
            run->n_contradictions++;
            (void)fprintf(
                stderr,
                "%s:%u: refused: %s: line %u reserves the same address\n",
                run->path,
                r->line,
                IP4_TEXT(r->address),
                before->line);
        } else {
            run->all[n++] = r;
        }
    }
    run->n_all = n;
    if (n > 0) {
        qsort(run->all, n, sizeof *run->all, by_client);
    }
}

int reservation_import_report(
    const struct ctl_line *line,
    const struct import_counts *c,
    bool is_done,
    const json_t *answer,
    struct bytes results)
{
    if (ctl_wants_json(line)) {
        json_auto_t *report = JSON_OBJ(
            J_BOOL("dry_run", !is_done),
            J_INT("imported", c->n_new),
            J_INT("changed", c->n_changed),
            J_INT("removed", c->n_removed),
            J_INT("unchanged", c->n_same),
            J_INT("differing", c->n_differing),
            J_INT("refused", c->n_refused),
            J_VALUE_IF("notes", json_incref(json_object_get(answer, "notes"))),
            J_VALUE_IF("undo", json_incref(json_object_get(answer, "undo"))));

        (void)(results.n == 0 ? ctl_print_json(TAKE(report))
                              : ctl_print_json_text(long_member_join(report, "results", results)));
    } else {
        (void)printf(
            "%s: %u reservations, %u there already, %u refused",
            is_done ? "imported" : "would import",
            c->n_new,
            c->n_same,
            c->n_refused);
        if (c->n_changed > 0) {
            (void)printf("; %s: %u", is_done ? "changed" : "would change", c->n_changed);
        }
        if (c->n_removed > 0) {
            (void)printf("; %s: %u", is_done ? "removed" : "would remove", c->n_removed);
        }
        if (c->n_differing > 0) {
            (void)printf("; different, and left out: %u", c->n_differing);
        }
        (void)putchar('\n');
    }
    return c->n_refused == 0 ? CTL_DONE : CTL_REFUSED;
}

static int finish(const struct import_run *run, bool is_done)
{
    return reservation_import_report(run->line, &run->counts, is_done, run->done, (struct bytes){});
}

/* Checks the total against RESERVATIONS_MAX. The node checks each request on its own, and so would
 * import only the first part of a file that is too large. */
static int check_capacity(const struct import_run *run)
{
    static const char body[] =
        "{\"sql\":\"SELECT count(DISTINCT id) FROM reservations WHERE origin = 'command'\"}";
    struct node_response answer;
    int exit = node_query_sql(ctl_socket(run->line), bytes_of_text(body), &answer);

    if (exit != CTL_DONE) {
        return exit;
    }

    json_int_t n = json_integer_value(
        json_array_get(json_array_get(json_object_get(answer.body, "rows"), 0), 0));

    node_response_deinit(&answer);
    return n + run->counts.n_new <= RESERVATIONS_MAX
               ? CTL_DONE
               : ctl_fail(
                     CTL_REFUSED,
                     "%s: %u new reservations, and %lld that commands have made: expected at most "
                     "%d; nothing is imported",
                     run->path,
                     run->counts.n_new,
                     (long long)n,
                     RESERVATIONS_MAX);
}

static int import_all(struct import_run *run)
{
    bool is_partial = run->line->values[CTL_OPTION_PARTIAL] != nullptr;
    int exit = each(run, "dry-run=yes");

    run->has_warned = true;
    if (exit != CTL_DONE) {
        return exit;
    }
    if (!is_partial) {
        exit = check_capacity(run);
        if (exit != CTL_DONE) {
            return exit;
        }
    }
    if (run->line->values[CTL_OPTION_DRY_RUN] != nullptr) {
        return finish(run, false);
    }
    if (run->counts.n_refused > 0 && !is_partial) {
        (void)finish(run, false);
        return ctl_fail(
            CTL_REFUSED,
            "nothing is imported; next step: correct or remove these, or import the others with "
            "--partial");
    }
    if (run->counts.n_new == 0) {
        return finish(run, true);
    }
    exit = each(run, is_partial ? "partial=yes" : "partial=no");
    if (exit != CTL_DONE) {
        return exit;
    }
    return finish(run, true);
}

int reservation_import_plan(const struct ctl_line *line, const char *path, const struct plan *plan)
{
    struct import_run run = { .line = line, .path = path, .done = json_object() };
    int exit = CTL_DONE;

    if (!collect_all(&run, plan)) {
        exit = ctl_fail(CTL_REFUSED, "out of memory");
    } else {
        refuse_contradictions(&run);
        exit = import_all(&run);
    }
    json_decref(run.done);
    free(run.all);
    return exit;
}

int ctl_reservation_import(const struct ctl_line *line)
{
    CLEANUP(plan_freep) struct plan *plan = nullptr;
    const int exit = import_file_read(
        line,
        import_format_by_name("rsc"),
        line->arguments[line->n_arguments - 1],
        PLAN_TEXT_MAX,
        &plan);

    return exit == CTL_DONE ? reservation_import_plan(line, line->arguments[1], plan) : exit;
}
