#include "server/manage/ctl/output/sql_rows.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "server/manage/ctl/output/escape.h"
#include "server/services/json/member.h"
#include "server/services/json/row_writer.h"

constexpr int ROW_MAX = 256 * 1024 * 1024; /* as JSON */

static const char rows_key[] = ",\"rows\":[";

static const json_t *columns_of(const struct sql_rows *s)
{
    return json_object_get(s->head, "columns");
}

static void consume(struct sql_rows *s, size_t n)
{
    memmove(s->text, s->text + n, s->n - n);
    s->n -= n;
}

/* Escapes the headings too, because a statement can give a column any name. */
static bool make_table(struct sql_rows *s)
{
    const size_t n = json_array_size(columns_of(s));

    s->names = n == 0 || n > ROW_CELLS_MAX ? nullptr : calloc(n + 1, sizeof(char *));
    s->keys = json_object();
    for (size_t i = 0; s->names != nullptr && i < n; i++) {
        const char *name = json_string_value(json_array_get(columns_of(s), i));

        s->names[i] = name == nullptr ? nullptr : escape_text(name);
        if (s->names[i] == nullptr ||
            json_object_set_new(s->keys, name, json_integer((json_int_t)i)) != 0) {
            return false;
        }
    }
    s->table =
        s->names == nullptr ? nullptr : table_new((const char *const *)s->names, (unsigned)n);
    return s->table != nullptr;
}

/* Consumes the text before the first row. The key cannot be within a string, where its quotes would
 * be escaped. */
static bool read_head(struct sql_rows *s)
{
    char *key = s->n == 0 ? nullptr : memmem(s->text, s->n, rows_key, strlen(rows_key));

    if (key == nullptr) {
        return false;
    }

    const size_t n = (size_t)(key - s->text);

    *key = '}';
    s->head = json_loadb(s->text, n + 1, 0, nullptr);
    consume(s, n + strlen(rows_key));
    return make_table(s);
}

static bool rehearse_row(struct sql_rows *s)
{
    const bool is_added = table_add_cells(s->table, s->row.cells);

    if (is_added) {
        table_rehearse(s->table);
    }
    return is_added;
}

static bool print_object(struct sql_rows *s)
{
    const char *name = nullptr;
    const json_t *column = nullptr;

    (void)fputs(s->n_rows == 0 ? "[\n" : ",\n", s->to);

    struct row_writer w = row_begin(s->to);

    json_object_foreach(s->keys, name, column) {
        const struct row_cell *cell = &s->row.cells[json_integer_value(column)];

        (cell->is_literal ? row_put_literal : row_put_text)(&w, name, cell->text);
    }
    return row_end(&w);
}

/* A terminal's table needs all rows, of which there are few, to fit its columns. */
static bool is_fitted(const struct sql_rows *s)
{
    return s->format == TABLE_HUMAN && s->width > 0;
}

static bool print_row(struct sql_rows *s)
{
    if (!(s->format == TABLE_JSON ? print_object(s) : table_add_cells(s->table, s->row.cells))) {
        return false;
    }
    if (s->format != TABLE_JSON && !is_fitted(s)) {
        table_flush(s->table, s->to, s->format);
    }
    s->n_rows++;
    return !ferror(s->to);
}

/* Calls @take for each row whose line is complete. Returns the length of their text. */
static size_t each_row(struct sql_rows *s, bool (*take)(struct sql_rows *s))
{
    size_t at = 0;

    while (!s->has_failed && at < s->n && s->text[at] == '[') {
        const char *end = memchr(s->text + at, '\n', s->n - at);

        if (end == nullptr) {
            break;
        }

        const size_t n = (size_t)(end - s->text) - at;
        struct bytes line = bytes_of(s->text + at, n);

        s->has_failed =
            !row_read(&s->row, &line) || s->row.n != json_array_size(columns_of(s)) || !take(s);
        at += end[-1] == ',' ? n + 1 : n - line.n;
    }
    return s->has_failed ? 0 : at;
}

static void print_held(struct sql_rows *s)
{
    if (s->head == nullptr) {
        s->has_failed = !read_head(s);
        if (s->format == TABLE_HUMAN && !is_fitted(s)) {
            (void)each_row(s, rehearse_row);
        }
    }
    if (!s->has_failed) {
        consume(s, each_row(s, print_row));
    }
}

bool sql_rows_take(struct sql_rows *s, struct bytes piece)
{
    s->has_failed =
        s->has_failed || s->n > ROW_MAX || !ARRAY_RESERVE(s->text, s->capacity, s->n + piece.n + 1);
    if (s->has_failed) {
        return false;
    }
    memcpy(s->text + s->n, piece.at, piece.n);
    s->n += piece.n;
    if ((s->head != nullptr || s->n > s->held_max) && memchr(piece.at, '\n', piece.n) != nullptr) {
        print_held(s);
    }
    return !s->has_failed;
}

/* Returns the members before and after `rows`, or nullptr unless only the latter are left. */
static json_t *read_tail(struct sql_rows *s)
{
    if (s->has_failed || s->n < 2 || s->text[0] != ']') {
        return nullptr;
    }

    const size_t start = s->text[1] == ',' ? 1 : 0;

    s->text[start] = '{';

    json_t *tail = json_loadb(s->text + start, s->n - start, 0, nullptr);

    if (json_object_update(tail, s->head) != 0) {
        json_decref(tail);
        return nullptr;
    }
    return tail;
}

json_t *sql_rows_end(struct sql_rows *s, bool may_be_truncated)
{
    if (!s->has_failed) {
        print_held(s);
    }

    json_t *others = read_tail(s);

    if (others == nullptr) {
        return nullptr;
    }
    if (is_fitted(s)) {
        table_print(s->table, s->to, s->width);
    } else if (s->format != TABLE_JSON) {
        table_flush(s->table, s->to, s->format); /* the heading, if there was no row */
    } else if (may_be_truncated || !member_is_true(others, "truncated")) {
        (void)fputs(s->n_rows == 0 ? "[]\n" : "\n]\n", s->to);
    }
    return others;
}

void sql_rows_deinit(struct sql_rows *s)
{
    s->table = table_free(s->table);
    for (size_t i = 0; s->names != nullptr && s->names[i] != nullptr; i++) {
        free(s->names[i]);
    }
    free(s->names);
    json_decref(s->keys);
    json_decref(s->head);
    row_reader_deinit(&s->row);
    free(s->text);
}
