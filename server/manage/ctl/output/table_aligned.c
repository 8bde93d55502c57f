#include <string.h>
#include <time.h>

#include "base/array.h"
#include "base/ip.h"
#include "base/own.h"
#include "server/manage/ctl/output/table_private.h"
#include "server/manage/ctl/output/terminal.h"

/* Lays a table out in columns for people, and narrows them to the terminal. */

constexpr int GAP = 2;       /* between columns */
constexpr int NARROWEST = 8; /* a column is not narrowed below this */
constexpr int MAC_LENGTH = 17;

/* --- times --- */

/* Returns true if the column with the heading @name holds times. */
static bool is_of_times(const char *name)
{
    static const char *const names[] = { "TIME", "SINCE", "UNTIL",   "FROM",
                                         "TO",   "LAST",  "EXPIRES", "CHANGED" };

    for (unsigned i = 0; i < ARRAY_LENGTH(names); i++) {
        if (strcmp(name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Converts the columns with times to local time. */
static void localise(struct table *t)
{
    char local[TERMINAL_TIME_MAX];

    for (unsigned c = 0; c < t->n_columns && !t->is_local; c++) {
        for (size_t r = 0; r < t->n_rows && is_of_times(t->names[c]); r++) {
            struct cell *cell = &t->cells[r * t->n_columns + c];

            (void)table_set_text(t, cell, terminal_time(cell->text, true, local));
        }
    }
    t->is_local = true;
}

/* --- widths --- */

void table_wrap_last(struct table *t)
{
    t->wraps_last = true;
}

void table_measure(const struct table *t)
{
    for (unsigned c = 0; c < t->n_columns; c++) {
        struct column *column = &t->columns[c];

        column->width = column->width == 0 ? terminal_width_of(t->names[c]) : column->width;
        for (size_t r = 0; r < t->n_rows; r++) {
            const unsigned n = table_cell(t, r, c)->width;

            column->width = n > column->width ? n : column->width;
        }
    }
}

/* Also true of a prefix, a range, and an address with a port. */
static bool is_address(const char *text)
{
    const char *at = text + (text[0] == '[');
    char first[IP_TEXT_MAX];
    struct ip address;

    (void)snprintf(
        first,
        sizeof first,
        "%.*s",
        (int)strcspn(at, strchr(at, '.') == nullptr ? "]/-" : ":/-"),
        at);
    return ip_parse(first, &address) ||
           (strlen(text) == MAC_LENGTH && strspn(text, "0123456789abcdef:") == MAC_LENGTH);
}

/* Without its zone, a time would be misread. SQL has times in columns of any name. */
static bool is_time(const char *text)
{
    struct tm tm = {};

    return strptime(text, "%Y-%m-%dT%T", &tm) != nullptr;
}

/* Returns the width to which @column may shrink from @width. Addresses and times stay whole. */
static unsigned narrowest(const struct table *t, unsigned column, unsigned width)
{
    unsigned least = is_of_times(t->names[column]) || width < NARROWEST ? width : NARROWEST;

    for (size_t r = 0; r < t->n_rows && least < width; r++) {
        const struct cell *cell = table_cell(t, r, column);

        if (cell->width > least && (is_address(cell->text) || is_time(cell->text))) {
            least = cell->width;
        }
    }
    return least;
}

/* Narrows the widest of the first @n columns until they fit into @width. Returns false if they
 * cannot. */
static bool fit(struct table *t, unsigned n, unsigned width)
{
    struct column *columns = t->columns;
    unsigned sum = n == 0 ? 0 : (n - 1) * GAP;

    localise(t);
    memset(columns, 0, t->n_columns * sizeof *columns);
    table_measure(t);
    for (unsigned c = 0; c < n; c++) {
        sum += columns[c].width;
    }
    for (unsigned c = 0; c < n && sum > width; c++) {
        columns[c].least = narrowest(t, c, columns[c].width);
    }
    for (; sum > width; sum--) {
        struct column *widest = nullptr;

        FOREACH(c, columns, n) {
            if (c->width > c->least && (widest == nullptr || c->width > widest->width)) {
                widest = c;
            }
        }
        if (widest == nullptr) {
            return false;
        }
        widest->width--;
    }
    return true;
}

static void remove_last(struct table *t)
{
    const unsigned n = t->n_columns - 1;

    for (size_t row = 0; row < t->n_rows; row++) {
        memmove(&t->cells[row * n], &t->cells[row * t->n_columns], n * sizeof *t->cells);
    }
    t->n_columns = n;
}

void table_yield_last(struct table *t, unsigned width)
{
    unsigned sum = (t->n_columns - 1) * GAP;

    table_measure(t);
    for (unsigned c = 0; c < t->n_columns; c++) {
        sum += t->columns[c].width;
    }
    if (width > 0 && sum > width) {
        remove_last(t);
    }
}

void table_offer_last(struct table *t, enum table_format format)
{
    const unsigned n = t->n_columns - 1;
    const unsigned width = format == TABLE_HUMAN ? terminal_width(stdout) : 0;
    bool has_text = false;

    for (size_t row = 0; width > 0 && row < t->n_rows; row++) {
        has_text = has_text || table_cell(t, row, n)->is_text;
    }
    if (has_text && (fit(t, n + 1, width) || !fit(t, n, width))) {
        return;
    }
    remove_last(t);
}

/* --- printing --- */

/* Returns @n, or the start of the address that a cut of @text after @n bytes would split. */
static size_t before_address(const char *text, size_t n)
{
    static const char around[] = " ,;=()\"";
    char word[2 * IP_TEXT_MAX];
    size_t start = n;

    while (start > 0 && strchr(around, text[start - 1]) == nullptr) {
        start--;
    }

    const size_t length = strcspn(text + start, around);

    (void)snprintf(word, sizeof word, "%.*s", (int)length, text + start);
    return start + length > n && is_address(word) ? start : n;
}

static void print_cell(FILE *to, const struct cell *cell, unsigned width, bool is_last)
{
    unsigned n = cell->width;

    if (n <= width) {
        (void)fputs_unlocked(cell->text, to);
    } else {
        const size_t n_fitting = terminal_fitting(cell->text, width - 3, &n);
        const size_t n_bytes = before_address(cell->text, n_fitting);

        (void)fprintf(to, "%.*s...", (int)n_bytes, cell->text);
        n = n + 3 - (unsigned)(n_fitting - n_bytes); /* an address is ASCII */
    }
    for (; !is_last && n < width + GAP; n++) {
        (void)putc_unlocked(' ', to);
    }
}

static void print_name(FILE *to, const char *name, unsigned width, bool is_last)
{
    print_cell(
        to, &(struct cell){ .text = name, .width = terminal_width_of(name) }, width, is_last);
}

/* Prints the last cell of a row, which begins at @column. A word is never cut. */
static void print_wrapped(FILE *to, const char *text, unsigned column, unsigned width)
{
    unsigned taken = 0;

    for (size_t n = 0; text[n = terminal_fitting(text, width, &taken)] != '\0';) {
        const char *space = memrchr(text, ' ', n + 1);

        space = space == nullptr ? strchr(text, ' ') : space;
        if (space == nullptr) {
            break;
        }
        (void)fprintf(to, "%.*s\n%*s", (int)(space - text), text, (int)column, "");
        text = space + 1;
    }
    (void)fputs(text, to);
}

static void print_heading(const struct table *t, FILE *to)
{
    const bool has_colour = terminal_has_colour(to);

    (void)fputs(has_colour ? "\033[1m" : "", to);
    for (unsigned c = 0; c < t->n_columns; c++) {
        print_name(to, t->names[c], t->columns[c].width, c + 1 == t->n_columns);
    }
    (void)fputs(has_colour ? "\033[0m\n" : "\n", to);
}

static void print_rows(const struct table *t, FILE *to)
{
    for (size_t r = 0; r < t->n_rows; r++) {
        for (unsigned c = 0, at = 0; c < t->n_columns; at += t->columns[c++].width + GAP) {
            if (t->wraps_last && c + 1 == t->n_columns) {
                print_wrapped(to, table_cell(t, r, c)->text, at, t->columns[c].width);
            } else {
                print_cell(to, table_cell(t, r, c), t->columns[c].width, c + 1 == t->n_columns);
            }
        }
        (void)fputc('\n', to);
    }
}

/* Prints each row as a paragraph, with a line for each cell that is not empty. Nothing is cut. */
static void print_records(const struct table *t, FILE *to, unsigned width)
{
    unsigned indent = 0;

    for (unsigned c = 0; c < t->n_columns; c++) {
        indent = terminal_width_of(t->names[c]) > indent ? terminal_width_of(t->names[c]) : indent;
    }

    const unsigned rest = width > indent + GAP ? width - indent - GAP : 1;

    for (size_t r = 0; r < t->n_rows; r++) {
        (void)fputs(r == 0 ? "" : "\n", to);
        for (unsigned c = 0; c < t->n_columns; c++) {
            if (table_cell(t, r, c)->text[0] != '\0') {
                print_name(to, t->names[c], indent, false);
                print_wrapped(to, table_cell(t, r, c)->text, indent + GAP, rest);
                (void)fputc('\n', to);
            }
        }
    }
}

void table_print_part(const struct table *t, FILE *to)
{
    table_measure(t);
    if (!t->has_heading) {
        print_heading(t, to);
    }
    print_rows(t, to);
}

void table_print(struct table *t, FILE *to, unsigned width)
{
    table_measure(t);
    if (width > 0 && !fit(t, t->n_columns, width) && t->n_rows > 0) {
        print_records(t, to, width);
    } else {
        print_heading(t, to);
        print_rows(t, to);
    }
}
