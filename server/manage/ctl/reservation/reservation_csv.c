#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "base/recode.h"
#include "base/utf8.h"
#include "server/config/read_file.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/api/where_query.h"
#include "server/manage/ctl/import/import_ask.h"
#include "server/manage/ctl/import/import_file.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/review_text.h"
#include "server/manage/ctl/reservation/reservation_import.h"
#include "server/services/json/items.h"
#include "server/services/json/long_member.h"
#include "server/services/json/member.h"

/* CSV import of reservations. The command uploads the file, and the node parses it. */

struct csv_import {
    const struct ctl_line *line;
    const char *path;
    struct bytes file;
    const char *charset, *columns; /* or nullptr */

    /* of the latest response */
    struct node_response response;
    struct bytes results_text;
    json_t *answer; /* of its `results`, only the removals and those with a `detail` */
    char *changes;  /* the lines of print_changes() for all of them */
    size_t changes_size;
    struct import_counts counts;
};

enum attempt {
    DRY_RUN,
    AFTER_DRY_RUN,
    AT_ONCE, /* a conflict is no failure, and leaves `answer` nullptr */
};

static void forget_answer(struct csv_import *in)
{
    node_response_deinit(&in->response);
    json_decref(TAKE(in->answer));
    free(TAKE(in->changes));
    in->counts = (struct import_counts){};
}

static bool has(const struct csv_import *in, unsigned option)
{
    return in->line->values[option] != nullptr;
}

static void count_row(struct csv_import *in, const json_t *result)
{
    const char *outcome = member_text(result, "outcome");
    const bool has_changes = json_object_get(result, "changes") != nullptr;
    struct import_counts *c = &in->counts;

    if (strcmp(outcome, "done") == 0) {
        ++*(member_is_true(result, "removes") ? &c->n_removed
            : has_changes                     ? &c->n_changed
                                              : &c->n_new);
    } else if (strcmp(outcome, "stale") == 0) {
        ++*(json_object_get(result, "detail") != nullptr ? &c->n_differing : &c->n_same);
    } else {
        c->n_refused++;
    }
}

/* Prints a line for each field that differs, with the old and the new value. */
static void print_changes(FILE *to, const json_t *result)
{
    const json_t *changes = json_object_get(result, "changes");

    for (size_t i = 0; i < json_array_size(changes); i++) {
        const json_t *change = json_array_get(changes, i);
        char *old = escape_text(member_text(change, "old"));
        char *new = escape_text(member_text(change, "new"));

        (void)fprintf(
            to,
            "line %lld: %s: \"%s\" -> \"%s\"\n",
            member_number(result, "line"),
            member_text(change, "field"),
            old == nullptr ? "?" : old,
            new == nullptr ? "?" : new);
        free(old);
        free(new);
    }
}

static json_t *read_result(struct bytes text)
{
    static const char *const keys[] = { "former", "reservation", nullptr };
    struct bytes values[2];
    json_t *result = long_member_split(text, keys, values);

    if (member_is_true(result, "removes")) {
        (void)json_object_set_new(
            result, "former", json_loadb((const char *)values[0].at, values[0].n, 0, nullptr));
    }
    return result;
}

/* A tree of the whole response would take 4 KB for each row of the file. */
static int read_answer(struct csv_import *in)
{
    static const char *const keys[] = { "results", nullptr };
    const struct bytes text = bytes_of(in->response.bytes, in->response.n_bytes);
    json_auto_t *results = json_array();
    FILE *changes = open_memstream(&in->changes, &in->changes_size);
    struct bytes rows, row;

    if (changes == nullptr) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    in->answer = long_member_split(text, keys, &in->results_text);

    bool is_read = json_object_set(in->answer, "results", results) == 0 &&
                   items_open(in->results_text, '[', &rows);

    while (is_read && items_next(&rows, &row)) {
        json_auto_t *result = read_result(row);
        const bool is_kept =
            json_object_get(result, "detail") != nullptr || member_is_true(result, "removes");

        count_row(in, result);
        print_changes(changes, result);
        is_read = result != nullptr && (!is_kept || json_array_append(results, result) == 0);
    }
    is_read = fclose(changes) == 0 && is_read;
    return is_read ? CTL_DONE : ctl_fail(CTL_REFUSED, "the node's answer cannot be read");
}

static int send_file(struct csv_import *in, enum attempt attempt)
{
    const char *charset = in->charset;
    /* to what it has shown */
    const bool is_pinned = attempt == AFTER_DRY_RUN && has(in, CTL_OPTION_PRUNE);
    char type[128];
    char query[CTL_QUERY_MAX + 3 * IMPORT_COLUMNS_MAX], etag[24];
    const struct node_request request = { .socket = ctl_socket(in->line),
                                          .route = REQUEST(import_reservations),
                                          .query = query,
                                          .accept = in->line->values[CTL_OPTION_ACCEPT],
                                          .body = in->file,
                                          .type = type,
                                          .if_match = is_pinned ? etag : nullptr,
                                          .file = in->path,
                                          .wants_bytes = true,
                                          .may_conflict = attempt == AT_ONCE };

    (void)snprintf(etag, sizeof etag, "\"%lld\"", member_number(in->answer, "etag"));
    (void)snprintf(
        type, sizeof type, "text/csv%s%s", charset ? "; charset=" : "", charset ? charset : "");
    (void)snprintf(
        query,
        sizeof query,
        "dry-run=%s%s%s%s%s%s",
        attempt == DRY_RUN ? "yes" : "no",
        has(in, CTL_OPTION_PARTIAL) ? "&partial=yes" : "",
        has(in, CTL_OPTION_UPDATE) ? "&update=yes" : "",
        has(in, CTL_OPTION_PRUNE) ? "&prune=yes" : "",
        has(in, CTL_OPTION_FORCE) ? "&force=yes" : "",
        has(in, CTL_OPTION_EDIT_SETTINGS) ? "&edit-settings=yes" : "");
    if (!ctl_add_where(in->line, query, sizeof query)) {
        return CTL_USAGE;
    }
    if (in->columns != nullptr && in->columns[0] != '\0' &&
        !url_add_parameter(query, sizeof query, "columns", in->columns)) {
        return ctl_fail(CTL_USAGE, "--columns is too long");
    }
    forget_answer(in);

    const int exit = node_call(&request, nullptr, &in->response);

    return exit != CTL_DONE || in->response.is_conflict ? exit : read_answer(in);
}

static void print_row_errors(const struct csv_import *in)
{
    const json_t *notes = json_object_get(in->answer, "notes");
    const json_t *results = json_object_get(in->answer, "results");
    char prefix[600];

    (void)snprintf(prefix, sizeof prefix, "%.500s: ", in->path);
    for (size_t i = 0; i < json_array_size(notes); i++) {
        escape_print_error(prefix, json_string_value(json_array_get(notes, i)));
    }
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *result = json_array_get(results, i);
        const char *detail = json_string_value(json_object_get(result, "detail"));

        if (detail != nullptr && member_is_true(result, "removes")) {
            (void)snprintf(
                prefix, sizeof prefix, "%.16s is not removed: ", member_text(result, "id"));
            escape_print_error(prefix, detail);
        } else if (detail != nullptr) {
            (void)snprintf(
                prefix,
                sizeof prefix,
                "%.500s:%lld: %s: ",
                in->path,
                member_number(result, "line"),
                strcmp(member_text(result, "outcome"), "stale") == 0 ? "left out" : "refused");
            escape_print_error(prefix, detail);
        }
    }
}

static void print_removals(const struct csv_import *in)
{
    const json_t *results = json_object_get(in->answer, "results");

    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *result = json_array_get(results, i);
        char *former = member_is_true(result, "removes")
                           ? json_dumps(json_object_get(result, "former"), 0)
                           : nullptr;

        if (former != nullptr) {
            review_text_line("not in the file: %s", former);
        }
        free(former);
    }
}

static bool may_update(const struct csv_import *in)
{
    return has(in, CTL_OPTION_UPDATE) || has(in, CTL_OPTION_PRUNE);
}

static int finish(const struct csv_import *in, bool is_done)
{
    print_row_errors(in);
    if (!ctl_wants_json(in->line)) {
        (void)fputs(in->changes, may_update(in) ? stdout : stderr);
        print_removals(in);
    }
    return reservation_import_report(in->line, &in->counts, is_done, in->answer, in->results_text);
}

/* Does a dry run first, which says what is refused and what would be removed. */
static int review_and_import(struct csv_import *in)
{
    int exit = send_file(in, DRY_RUN);

    if (exit != CTL_DONE || has(in, CTL_OPTION_DRY_RUN)) {
        return exit != CTL_DONE ? exit : finish(in, false);
    }
    if (in->counts.n_refused > 0 && !has(in, CTL_OPTION_PARTIAL)) {
        (void)finish(in, false);
        return ctl_fail(
            CTL_REFUSED,
            "nothing is imported; next step: %scorrect or remove these rows%s",
            in->changes_size > 0 && !may_update(in) ? "apply the differences with --update, " : "",
            has(in, CTL_OPTION_PRUNE) ? "" : ", or import the others with --partial");
    }
    if (in->counts.n_removed > 0 && !has(in, CTL_OPTION_YES)) {
        (void)finish(in, false);
        (void)fflush(stdout);
        if (!ctl_is_interactive(in->line)) {
            return ctl_fail(CTL_REFUSED, "nothing is changed; add --yes to remove these");
        }
        if (!ctl_confirm(stdin, "import this, and remove these?", false)) {
            return ctl_fail(CTL_REFUSED, "nothing is changed");
        }
    }
    if (in->counts.n_new + in->counts.n_changed + in->counts.n_removed > 0) {
        exit = send_file(in, AFTER_DRY_RUN);
    }
    return exit != CTL_DONE ? exit : finish(in, true);
}

/* The node takes all of a file or nothing, and a dry run costs it nearly as much. So that is made
 * only if there may be something to ask, or to explain. */
static int import_file(struct csv_import *in)
{
    if (has(in, CTL_OPTION_DRY_RUN) || (has(in, CTL_OPTION_PRUNE) && !has(in, CTL_OPTION_YES))) {
        return review_and_import(in);
    }

    const int exit = send_file(in, AT_ONCE);

    if (exit != CTL_DONE) {
        return exit;
    }
    return in->response.is_conflict ? review_and_import(in) : finish(in, true);
}

int reservation_import_table(
    const struct ctl_line *line, const char *path, struct bytes text, const char *columns)
{
    struct csv_import in = { .line = line, .path = path, .file = text, .columns = columns };
    const int exit = import_file(&in);

    forget_answer(&in);
    return exit;
}

/* Sets in->charset if the file needs one. Then *@ret_text gets the file in UTF-8. */
static int decode(struct csv_import *in, uint8_t **ret_text, size_t *ret_n)
{
    struct charset_sample sample = {};
    int exit = CTL_DONE;

    if (utf8_is_valid(in->file) || memchr(in->file.at, '\0', in->file.n) != nullptr) {
        return CTL_DONE; /* the node refuses what is no text */
    }
    charset_sample_add(&sample, in->file);
    in->charset = in->line->values[CTL_OPTION_CHARSET];
    while (exit == CTL_DONE && (in->charset == nullptr ||
                                recode_to_utf8(in->charset, in->file, ret_text, ret_n) != 0)) {
        exit = import_ask_charset(in->line, in->path, &sample, &in->charset);
    }
    return exit;
}

/* The node gets the file as it is, because UTF-8 could exceed the limit of a request. */
static int ask_and_import(const struct ctl_line *line, const char *path, struct bytes text)
{
    const char *given = line->values[CTL_OPTION_COLUMNS];
    char columns[IMPORT_COLUMNS_MAX];
    struct csv_import in = { .line = line, .path = path, .file = text, .columns = columns };
    uint8_t *recoded = nullptr;
    size_t n = 0;

    if (snprintf(columns, sizeof columns, "%s", given ? given : "") >= (int)sizeof columns) {
        return ctl_fail(CTL_USAGE, "--columns is too long");
    }

    int exit = decode(&in, &recoded, &n);

    if (exit == CTL_DONE) {
        exit = import_ask_columns(line, path, recoded ? bytes_of(recoded, n) : text, columns);
    }
    free(recoded);
    if (exit == CTL_DONE) {
        exit = import_file(&in);
    }
    forget_answer(&in);
    return exit;
}

int ctl_reservation_import_csv(const struct ctl_line *line)
{
    const char *path = line->arguments[0];
    const char *charset = line->values[CTL_OPTION_CHARSET];
    uint8_t *text = nullptr;
    size_t n = 0;

    if (charset != nullptr && !import_is_charset(charset)) {
        return CTL_USAGE;
    }

    int r = config_read_text(path, API_RESERVATIONS_MAX, &text, &n);
    int exit =
        r != 0   ? ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, API_RESERVATIONS_MAX))
        : n == 0 ? ctl_fail(CTL_REFUSED, "%s: the file is empty", path)
                 : import_ask_wide(line, path, &charset, &text, &n);

    if (exit == CTL_DONE) {
        exit = ask_and_import(line, path, bytes_of(text, n));
    }

    free(text);
    return exit;
}
