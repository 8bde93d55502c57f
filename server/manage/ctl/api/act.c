#include <stdio.h>

#include "base/own.h"
#include "server/manage/ctl/api/change.h"
#include "server/manage/ctl/api/find_node.h"
#include "server/manage/ctl/api/where_query.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/manage/ctl/output/table.h"
#include "server/services/json/member.h"

/* The commands that change one row or, with --where, all that the node selects. They show a dry
 * run, and then ask the node for those rows. */

static const char *noun_of(const struct ctl_line *line, long long n)
{
    return n == 1 ? line->command->many.noun : line->command->many.nouns;
}

static void print_hits(const struct ctl_line *line, const json_t *answer)
{
    static const char *const headings[] = { "ADDRESS", "CLIENT", "NETWORK", "NAME" };
    static const char *const members[] = { "address", "client", "network", "name" };
    const json_t *sample = json_object_get(answer, "sample");
    const json_t *effect = json_object_get(answer, "effect");
    const long long n = member_number(answer, "selected");
    struct table *table = n == 0 ? nullptr : table_new(headings, ARRAY_LENGTH(headings));

    for (size_t i = 0; table != nullptr && i < json_array_size(sample); i++) {
        json_t *cells[ARRAY_LENGTH(members)];

        for (unsigned k = 0; k < ARRAY_LENGTH(members); k++) {
            cells[k] = json_object_get(json_array_get(sample, i), members[k]);
        }
        (void)table_add(table, cells);
    }
    if (table != nullptr) {
        table_show(table, TABLE_HUMAN);
    }
    if ((size_t)n > json_array_size(sample)) {
        (void)printf("and %zu more\n", (size_t)n - json_array_size(sample));
    }
    (void)printf("selected: %lld %s\n", n, noun_of(line, n));
    for (size_t i = 0; i < json_array_size(effect); i++) {
        (void)puts(json_string_value(json_array_get(effect, i)));
    }
    if (member_number(answer, "parts") > 1 && json_is_true(json_object_get(answer, "dry_run"))) {
        (void)printf(
            "that takes %lld steps; if one fails, an undo takes back those before it\n",
            member_number(answer, "parts"));
    }
    (void)table_free(table);
}

static void print_result(const struct ctl_line *line, json_t *answer, bool shows_hits)
{
    const long long n = member_number(answer, "changed");
    const bool is_revoked = json_is_true(json_object_get(answer, "revoked")); /* not released */
    const char *note = member_text(answer, "note");

    if (ctl_wants_json(line)) {
        (void)ctl_print_json(json_incref(answer));
        return;
    }
    if (shows_hits) {
        print_hits(line, answer);
    }
    if (n > 0) {
        (void)printf(
            "%s %lld %s\n", is_revoked ? "revoked" : line->command->many.done, n, noun_of(line, n));
        ctl_offer_undo(answer);
        ctl_warn_of_lagging(line, answer);
    }
    if (note[0] != '\0') {
        (void)fflush(stdout);
        (void)ctl_fail(0, "warning: %s", note);
    }
}

/* Returns as node_call() does. */
static int ask(
    const struct ctl_line *line,
    bool is_dry_run,
    const char *etag,
    struct node_response *ret_answer)
{
    char query[CTL_QUERY_MAX];
    const struct node_request request = { .route = line->command->many.request,
                                          .query = query,
                                          .if_match = etag,
                                          .prints_part = ctl_wants_json(line) };

    const bool edits = line->values[CTL_OPTION_EDIT_SETTINGS] != nullptr &&
                       request.route == REQUEST(remove_reservations);
    const bool forces =
        line->values[CTL_OPTION_FORCE] != nullptr && request.route == REQUEST(remove_reservations);
    const bool removes =
        request.route == REQUEST(remove_reservations) || request.route == REQUEST(remove_blocks);

    (void)snprintf(
        query,
        sizeof query,
        "dry-run=%s%s%s%s",
        is_dry_run ? "yes" : "no",
        removes ? "&in-parts=yes" : "",
        edits ? "&edit-settings=yes" : "",
        forces ? "&force=yes" : "");
    if (!ctl_add_where(line, query, sizeof query)) {
        return CTL_USAGE;
    }

    json_t *body = ctl_route_body(line);
    const int exit = ctl_send(line, &request, body, ret_answer);

    json_decref(body);
    return exit;
}

static int confirm(const struct ctl_line *line)
{
    (void)fflush(stdout);
    if (!ctl_is_interactive(line)) {
        return ctl_fail(CTL_REFUSED, "nothing is changed; add --yes to change these");
    }
    return ctl_confirm(stdin, "change these?", false) ? CTL_DONE
                                                      : ctl_fail(CTL_REFUSED, "nothing is changed");
}

static int change_many(const struct ctl_line *line)
{
    const bool is_dry_run = line->values[CTL_OPTION_DRY_RUN] != nullptr;
    const bool asks = line->values[CTL_OPTION_YES] == nullptr;
    struct node_response answer;
    char etag[32];
    int exit = ask(line, is_dry_run || asks, nullptr, &answer);

    if (exit != CTL_DONE) {
        return exit;
    }

    const bool is_over = is_dry_run || !asks || member_number(answer.body, "selected") == 0;

    (void)snprintf(etag, sizeof etag, "\"%lld\"", member_number(answer.body, "etag"));
    print_result(line, answer.body, true);
    node_response_deinit(&answer);
    exit = is_over ? CTL_DONE : confirm(line);
    if (is_over || exit != CTL_DONE) {
        return exit;
    }
    exit = ask(line, false, etag, &answer);
    if (exit == CTL_DONE) {
        print_result(line, answer.body, false);
        node_response_deinit(&answer);
    }
    return exit;
}

int ctl_change_one_or_many(
    const struct ctl_line *line, bool names_one, int (*change_one)(const struct ctl_line *line))
{
    const struct ctl_command *c = line->command;

    if (names_one == (line->n_where > 0)) {
        return ctl_fail(
            CTL_USAGE,
            "%s takes either one %s or --where; see leasehold %s --help",
            c->name,
            c->many.noun,
            c->name);
    }
    if (names_one && line->values[CTL_OPTION_DRY_RUN] != nullptr) {
        return ctl_fail(CTL_USAGE, "nothing is changed; --dry-run needs --where");
    }
    return names_one ? change_one(line) : change_many(line);
}

int ctl_act(const struct ctl_line *line)
{
    return ctl_change_one_or_many(line, line->n_arguments > 0, ctl_request);
}
