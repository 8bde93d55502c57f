#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/config/read_file.h"
#include "server/ctl/api/node_client.h"
#include "server/ctl/import/import_file.h"
#include "server/ctl/output/json_out.h"
#include "server/ctl/output/table.h"
#include "server/ctl/reservation/reservation_import.h"

/* CSV import of reservations. The command uploads the file, and the node parses it. */

struct csv_import {
    const struct ctl_line *line;
    const char *path;
    struct bytes file;
    json_t *answer; /* the latest response */
    unsigned n_new, n_same, n_refused;
};

static bool has_outcome(const json_t *result, const char *outcome)
{
    const char *text = json_string_value(json_object_get(result, "outcome"));

    return text != NULL && strcmp(text, outcome) == 0;
}

static int send_file(struct csv_import *in, const char *query)
{
    const char *charset = in->line->values[CTL_OPTION_CHARSET];
    char type[128];
    struct node_response answer;
    const struct node_request request = { .socket = ctl_socket(in->line),
                                          .route = REQUEST(import_reservations),
                                          .query = query,
                                          .body = in->file,
                                          .type = type,
                                          .file = in->path };

    (void)snprintf(
        type, sizeof type, "text/csv%s%s", charset ? "; charset=" : "", charset ? charset : "");

    int exit = node_call(&request, NULL, &answer);

    if (exit != CTL_DONE) {
        return exit;
    }
    json_decref(in->answer);
    in->answer = json_incref(answer.body);
    node_response_deinit(&answer);

    const json_t *results = json_object_get(in->answer, "results");

    in->n_new = in->n_same = 0;
    for (size_t i = 0; i < json_array_size(results); i++) {
        in->n_new += has_outcome(json_array_get(results, i), "done");
        in->n_same += has_outcome(json_array_get(results, i), "stale");
    }
    in->n_refused = (unsigned)json_array_size(results) - in->n_new - in->n_same;
    return CTL_DONE;
}

static void print_row_errors(const struct csv_import *in)
{
    const json_t *notes = json_object_get(in->answer, "notes");
    const json_t *results = json_object_get(in->answer, "results");
    char prefix[600];

    (void)snprintf(prefix, sizeof prefix, "%.500s: ", in->path);
    for (size_t i = 0; i < json_array_size(notes); i++) {
        table_print_error(prefix, json_string_value(json_array_get(notes, i)));
    }
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *result = json_array_get(results, i);
        const char *detail = json_string_value(json_object_get(result, "detail"));
        long long line = json_integer_value(json_object_get(result, "line"));

        if (detail != NULL) {
            (void)snprintf(prefix, sizeof prefix, "%.500s:%lld: refused: ", in->path, line);
            table_print_error(prefix, detail);
        }
    }
}

static int finish(const struct csv_import *in, bool is_done)
{
    print_row_errors(in);
    if (ctl_wants_json(in->line)) {
        (void)ctl_print_json(json_pack(
            "{s:b, s:I, s:I, s:I, s:O?, s:O?}",
            "dry_run",
            !is_done,
            "imported",
            (json_int_t)in->n_new,
            "unchanged",
            (json_int_t)in->n_same,
            "refused",
            (json_int_t)in->n_refused,
            "notes",
            json_object_get(in->answer, "notes"),
            "results",
            json_object_get(in->answer, "results")));
    } else {
        (void)printf(
            "%s: %u reservations, %u there already, %u refused\n",
            is_done ? "imported" : "would import",
            in->n_new,
            in->n_same,
            in->n_refused);
    }
    return in->n_refused == 0 ? CTL_DONE : CTL_REFUSED;
}

/* Does a dry run first, because only a successful response has the results of all rows. */
static int import_file(struct csv_import *in)
{
    bool is_partial = in->line->values[CTL_OPTION_PARTIAL] != NULL;
    int exit = send_file(in, "dry-run=yes");

    if (exit != CTL_DONE || in->line->values[CTL_OPTION_DRY_RUN] != NULL) {
        return exit != CTL_DONE ? exit : finish(in, false);
    }
    if (in->n_refused > 0 && !is_partial) {
        (void)finish(in, false);
        return ctl_fail(
            CTL_REFUSED,
            "nothing is imported; next step: correct or remove these rows, or import the others "
            "with --partial");
    }
    exit = in->n_new == 0 ? CTL_DONE : send_file(in, is_partial ? "partial=yes" : "");
    return exit != CTL_DONE ? exit : finish(in, true);
}

int reservation_import_table(const struct ctl_line *line, const char *path, struct bytes text)
{
    struct csv_import in = { .line = line, .path = path, .file = text };
    const int exit = import_file(&in);

    json_decref(in.answer);
    return exit;
}

int ctl_reservation_import_csv(const struct ctl_line *line)
{
    const char *path = line->arguments[0];
    const char *charset = line->values[CTL_OPTION_CHARSET];
    uint8_t *text = NULL;
    size_t n = 0;

    if (charset != NULL && !import_is_charset(charset)) {
        return CTL_USAGE;
    }

    int r = config_read_text(path, API_RESERVATIONS_MAX, &text, &n);
    int exit =
        r != 0   ? ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, API_RESERVATIONS_MAX))
        : n == 0 ? ctl_fail(CTL_REFUSED, "%s: the file is empty", path)
                 : reservation_import_table(line, path, bytes_of(text, n));

    free(text);
    return exit;
}
