#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/config/values.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/common/command.h"
#include "server/manage/ctl/output/table.h"
#include "server/services/json/real.h"

/* `leasehold sql`: runs a read-only query on a node's database, and prints the rows. */

enum { ROWS_MAX = 10000 };

/* A node before 0.7 ignores `all`, and reports its result as truncated. */
static char *body_of(const char *statement, uint64_t limit, bool is_export)
{
    json_t *body = is_export
                       ? json_pack("{s:s, s:b}", "sql", statement, "all", true)
                       : json_pack("{s:s, s:I}", "sql", statement, "limit", (json_int_t)limit);
    char *text = body == NULL ? NULL : json_dumps(body, JSON_COMPACT);

    json_decref(body);
    return text;
}

/* Prints the rows as a list of objects. */
static void print_objects(const json_t *columns, const json_t *rows)
{
    size_t i = 0;
    json_t *row = NULL;

    json_array_foreach(rows, i, row)
    {
        json_t *object = json_object();
        size_t c = 0;
        json_t *value = NULL;

        json_array_foreach(row, c, value)
        {
            (void)json_object_set(object, json_string_value(json_array_get(columns, c)), value);
        }
        (void)fputs(i == 0 ? "[\n" : ",\n", stdout);
        (void)json_dumpf(object, stdout, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_SHORT_REALS);
        json_decref(object);
    }
    (void)puts(i == 0 ? "[]" : "\n]");
}

static bool fill(struct table *t, const json_t *rows, size_t n_columns)
{
    json_t **values = calloc(n_columns + 1, sizeof(json_t *));
    size_t i = 0;
    json_t *row = NULL;
    bool is_complete = values != NULL;

    json_array_foreach(rows, i, row)
    {
        for (size_t c = 0; c < n_columns && is_complete; c++) {
            values[c] = json_array_get(row, c);
        }
        is_complete = is_complete && table_add(t, values);
    }
    free(values);
    return is_complete;
}

/* Escapes the headings too, because a statement can give a column any name. Returns the exit
 * code. */
static int print_table(const json_t *columns, const json_t *rows, enum table_format format)
{
    size_t n = json_array_size(columns);
    char **names = calloc(n + 1, sizeof(char *));
    bool is_complete = names != NULL;

    for (size_t i = 0; i < n && is_complete; i++) {
        names[i] = table_text(json_string_value(json_array_get(columns, i)));
        is_complete = names[i] != NULL;
    }

    struct table *t = is_complete ? table_new((const char *const *)names, (unsigned)n) : NULL;

    is_complete = t != NULL && fill(t, rows, n);
    if (is_complete) {
        table_show(t, format);
    }
    t = table_free(t);
    for (size_t i = 0; i < n && names != NULL; i++) {
        free(names[i]);
    }
    free(names);
    return is_complete ? CTL_DONE : ctl_fail(CTL_REFUSED, "out of memory");
}

/* Reports why the result is truncated: by the row limit, or by the size of a response. Returns the
 * exit code: an export fails, because nobody may be reading standard error. */
static int report_truncated(size_t n_rows, uint64_t limit, bool is_export)
{
    if (is_export) {
        return ctl_fail(
            CTL_REFUSED,
            "the result is incomplete: only %zu rows fit into an answer. Ask for fewer columns or "
            "rows, or read the database with sqlite3 -readonly",
            n_rows);
    }
    if (n_rows < limit) {
        return ctl_fail(
            CTL_DONE, "only %zu rows fit into an answer: ask for fewer columns", n_rows);
    }
    return ctl_fail(CTL_DONE, "there are more than %llu rows", (unsigned long long)limit);
}

int ctl_sql(const struct ctl_line *line)
{
    enum table_format format = TABLE_HUMAN;
    uint64_t limit = ROWS_MAX;
    const char *given = line->values[CTL_OPTION_LIMIT];
    const bool is_export = given == NULL && table_terminal_width(stdout) == 0;
    struct node_response answer;

    if (!table_format_of(line, &format)) {
        return CTL_USAGE;
    }
    if (given != NULL && (!values_parse_number(given, ROWS_MAX, &limit) || limit == 0)) {
        return ctl_fail(CTL_USAGE, "--limit: expected a number from 1 to %d", ROWS_MAX);
    }

    char *body = body_of(line->arguments[0], limit, is_export);

    if (body == NULL) {
        return ctl_fail(CTL_REFUSED, "the statement is not UTF-8 text");
    }

    int exit = node_query_sql(ctl_socket(line), bytes_of_text(body), &answer);

    free(body);
    if (exit != CTL_DONE) {
        return exit;
    }

    const json_t *columns = json_object_get(answer.body, "columns");
    const json_t *rows = json_object_get(answer.body, "rows");

    if (format == TABLE_JSON) {
        print_objects(columns, rows);
    } else {
        exit = print_table(columns, rows, format);
    }
    if (exit == CTL_DONE && json_is_true(json_object_get(answer.body, "truncated"))) {
        exit = report_truncated(json_array_size(rows), limit, is_export);
    }
    node_response_deinit(&answer);
    return exit;
}
