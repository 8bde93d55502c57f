#include "server/manage/ctl/output/table.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>
#include <wchar.h>

#include "base/array.h"
#include "base/ip.h"
#include "base/own.h"
#include "base/printable.h"
#include "base/utf8.h"
#include "server/manage/admin/reservations/csv_write.h"
#include "server/manage/ctl/common/command.h"
#include "server/services/json/real.h"

enum {
    GAP = 2,       /* between columns */
    NARROWEST = 8, /* a column is not narrowed below this */
    WIDTH_DEFAULT = 80,
    MAC_LENGTH = 17,
    LETTER_MAX = 8, /* a UTF-8 character, or "\\xff", and a NUL */
};

struct table {
    const char *const *names;
    unsigned n_columns;
    bool wraps_last;
    size_t n_rows;
    size_t capacity; /* of `cells` */

    struct cell {
        char *text;
        bool is_text; /* a string, which may be untrusted; not a number */
    } *cells;         /* in row-major order */
};

struct table *table_new(const char *const *names, unsigned n_columns)
{
    struct table *t = calloc(1, sizeof *t);

    if (t != NULL) {
        t->names = names;
        t->n_columns = n_columns;
    }
    return t;
}

struct table *table_free(struct table *t)
{
    if (t != NULL) {
        for (size_t i = 0; i < t->n_rows * t->n_columns; i++) {
            free(t->cells[i].text);
        }
        free(t->cells);
        free(t);
    }
    return NULL;
}

/* Returns the length of the first character of @text, or 0 if it is not UTF-8. Needs no locale. */
static size_t read_letter(const char *text, uint32_t *ret_letter)
{
    size_t n = utf8_length((const uint8_t *)text, strnlen(text, 4));

    *ret_letter = n == 0 ? 0 : utf8_code((const uint8_t *)text, n);
    return n;
}

/* Writes the first character of @text to @out, escaped if necessary. Returns the bytes consumed. */
static size_t print_letter(const char *text, char out[LETTER_MAX])
{
    uint32_t letter = 0;
    size_t n = read_letter(text, &letter);

    if (n <= 1 || utf8_is_hidden(letter)) {
        (void)printable(bytes_of(text, 1), out, LETTER_MAX);
        return 1;
    }
    memcpy(out, text, n);
    out[n] = '\0';
    return n;
}

char *table_text(const char *text)
{
    char *out = malloc(strlen(text) * 4 + 1);
    char letter[LETTER_MAX];
    char *end = out;

    while (out != NULL && *text != '\0') {
        if (*text >= ' ' && *text <= '~' && *text != '\\') { /* fast path: plain ASCII */
            *end++ = *text++;
            continue;
        }
        text += print_letter(text, letter);
        end = stpcpy(end, letter);
    }
    if (out != NULL) {
        *end = '\0';
    }
    return out;
}

/* Returns the non-ASCII octet whose escape, like "\\xc3", begins @text; or 0. */
static unsigned char escaped_octet(const char *text)
{
    char digits[3] = "";
    char *end = digits;
    unsigned long octet = 0;

    if (text[0] == '\\' && text[1] == 'x' && text[2] != '\0') {
        memcpy(digits, text + 2, 2);
        octet = strtoul(digits, &end, 16);
    }
    return end == digits + 2 && octet >= 0x80 ? (unsigned char)octet : 0;
}

char *table_sentence(const char *text)
{
    char *out = malloc(strlen(text) * 4 + 1);
    char *plain = strdup(text);
    char letter[LETTER_MAX];
    char *end = plain;

    for (const char *at = text; plain != NULL && *at != '\0'; end++) {
        unsigned char octet = escaped_octet(at);

        if (octet != 0) {
            *end = (char)octet;
            at += 4;
        } else {
            *end = *at++;
        }
    }
    if (plain != NULL && out != NULL) {
        char *to = out;

        *end = '\0';
        for (const char *at = plain; *at != '\0'; to = stpcpy(to, letter)) {
            if (*at == '\\') { /* already escaped by printable() */
                (void)strcpy(letter, "\\");
                at++;
            } else {
                at += print_letter(at, letter);
            }
        }
        *to = '\0';
    }
    free(plain);
    return out;
}

void table_print_error(const char *prefix, const char *sentence)
{
    char *text = table_sentence(sentence);

    (void)fprintf(stderr, "%s%s\n", prefix, text == NULL ? "out of memory" : text);
    free(text);
}

void table_print_paragraph(const char *text, int column)
{
    char *plain = table_text(text);
    int width = (int)table_terminal_width(stdout), at = column;

    for (char *rest = plain; rest != NULL;) {
        const char *word = strsep(&rest, " ");

        if (width > 0 && at > column && at + 1 + (int)strlen(word) > width) {
            at = printf("\n%*s", column, "") - 1;
        }
        at += printf("%s%s", at > column ? " " : "", word);
    }
    (void)putchar('\n');
    free(plain);
}

/* --- times --- */

const char *table_time(const char *text, bool is_local, char *out)
{
    struct tm utc = { .tm_isdst = 0 };
    struct tm local;
    const char *rest =
        strptime(text, text[strcspn(text, " T")] == 'T' ? "%Y-%m-%dT%T" : "%Y-%m-%d %T", &utc);
    time_t seconds = rest == NULL ? -1 : timegm(&utc);

    if (!is_local || seconds < 0 || rest[strspn(rest, ".0123456789Z")] != '\0' ||
        localtime_r(&seconds, &local) == NULL ||
        strftime(out, TABLE_TIME_MAX, "%F %T %Z", &local) == 0) {
        (void)snprintf(out, TABLE_TIME_MAX, "%s", text);
    }
    return out;
}

/* Returns true if the column with the heading @name holds times. */
static bool is_of_times(const char *name)
{
    static const char *const names[] = { "TIME", "SINCE", "UNTIL", "FROM", "TO", "LAST" };

    for (unsigned i = 0; i < ARRAY_LENGTH(names); i++) {
        if (strcmp(name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Converts the columns with times to local time. */
static void localise(const struct table *t)
{
    char local[TABLE_TIME_MAX];

    for (unsigned c = 0; c < t->n_columns; c++) {
        for (size_t r = 0; r < t->n_rows && is_of_times(t->names[c]); r++) {
            struct cell *cell = &t->cells[r * t->n_columns + c];
            char *text = cell->text == NULL ? NULL : strdup(table_time(cell->text, true, local));

            if (text != NULL) {
                free(cell->text);
                cell->text = text;
            }
        }
    }
}

static char *cell_text(const json_t *value)
{
    char *dumped = NULL;

    if (value == NULL || json_is_null(value)) {
        return strdup("");
    }
    if (json_is_string(value)) {
        return table_text(json_string_value(value));
    }
    dumped = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_SHORT_REALS);

    return dumped;
}

bool table_add(struct table *t, json_t *const *values)
{
    bool is_complete = true;

    if (!ARRAY_RESERVE(t->cells, t->capacity, (t->n_rows + 1) * t->n_columns)) {
        return false;
    }

    struct cell *row = t->cells + t->n_rows * t->n_columns;

    t->n_rows++;
    for (unsigned i = 0; i < t->n_columns; i++) {
        row[i] = (struct cell){ cell_text(values[i]), json_is_string(values[i]) };
        is_complete = is_complete && row[i].text != NULL;
    }
    return is_complete;
}

void table_offer_last(struct table *t, enum table_format format)
{
    unsigned n = t->n_columns - 1;
    bool is_read = format == TABLE_HUMAN && table_terminal_width(stdout) > 0;

    for (size_t row = 0; is_read && row < t->n_rows; row++) {
        if (t->cells[row * t->n_columns + n].is_text) {
            return;
        }
    }
    for (size_t row = 0; row < t->n_rows; row++) {
        free(t->cells[row * t->n_columns + n].text);
        memmove(&t->cells[row * n], &t->cells[row * t->n_columns], n * sizeof *t->cells);
    }
    t->n_columns = n;
}

/* --- aligned tables --- */

void table_wrap_last(struct table *t)
{
    t->wraps_last = true;
}

static const struct cell *cell_at(const struct table *t, size_t row, unsigned column)
{
    return &t->cells[row * t->n_columns + column];
}

/* Returns how many bytes of @text fit into @width terminal columns, and sets *@ret_taken to the
 * columns they take. Most CJK characters take two, and combining accents none. */
static size_t fitting(const char *text, unsigned width, unsigned *ret_taken)
{
    unsigned taken = 0;
    size_t at = 0;

    while (text[at] != '\0') {
        uint32_t letter = 0;
        size_t n = read_letter(text + at, &letter);
        int letter_width = n == 0 ? -1 : wcwidth((wchar_t)letter);

        if (letter_width < 0) { /* not a character in this locale */
            n = n == 0 ? 1 : n;
            letter_width = 1;
        }
        if (taken + (unsigned)letter_width > width) {
            break;
        }
        taken += (unsigned)letter_width;
        at += n;
    }
    *ret_taken = taken;
    return at;
}

static unsigned width_of(const char *text)
{
    unsigned width = 0;

    (void)fitting(text, UINT_MAX, &width);
    return width;
}

static void measure(const struct table *t, unsigned *widths)
{
    for (unsigned c = 0; c < t->n_columns; c++) {
        widths[c] = width_of(t->names[c]);
        for (size_t r = 0; r < t->n_rows; r++) {
            unsigned n = width_of(cell_at(t, r, c)->text);

            widths[c] = n > widths[c] ? n : widths[c];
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
        first, sizeof first, "%.*s", (int)strcspn(at, strchr(at, '.') == NULL ? "]/-" : ":/-"), at);
    return ip_parse(first, &address) ||
           (strlen(text) == MAC_LENGTH && strspn(text, "0123456789abcdef:") == MAC_LENGTH);
}

/* Returns a bit for each of the first 64 columns that has IP or MAC addresses. */
static uint64_t address_columns(const struct table *t)
{
    uint64_t columns = 0;

    for (unsigned c = 0; c < t->n_columns && c < 64; c++) {
        for (size_t r = 0; r < t->n_rows && (columns >> c & 1) == 0; r++) {
            columns |= (uint64_t)is_address(cell_at(t, r, c)->text) << c;
        }
    }
    return columns;
}

/* Narrows the widest column that is not @kept, until the table fits or none can shrink. Times are
 * never truncated: without the time zone they would be misread. */
static void fit(const struct table *t, unsigned *widths, unsigned width, uint64_t kept)
{
    unsigned n = t->n_columns;
    unsigned sum = n == 0 ? 0 : (n - 1) * GAP;

    for (unsigned c = 0; c < n; c++) {
        sum += widths[c];
    }
    while (width > 0 && sum > width) {
        unsigned widest = n;

        for (unsigned c = 0; c < n; c++) {
            bool is_wider = widest == n || widths[c] > widths[widest];
            bool is_kept = c < 64 && (kept >> c & 1) != 0;

            widest = is_wider && !is_kept && !is_of_times(t->names[c]) ? c : widest;
        }
        if (widest == n || widths[widest] <= NARROWEST) {
            return;
        }
        widths[widest]--;
        sum--;
    }
}

static void print_cell(FILE *to, const char *text, unsigned width, bool is_last)
{
    unsigned n = 0;

    if (text[fitting(text, width, &n)] == '\0') {
        (void)fputs(text, to);
    } else {
        size_t n_bytes = fitting(text, width - 3, &n);

        (void)fprintf(to, "%.*s...", (int)n_bytes, text);
        n += 3;
    }
    if (!is_last) {
        (void)fprintf(to, "%*s", (int)(width - n + GAP), "");
    }
}

/* Prints the last cell of a row, which begins at @column. A word is never cut. */
static void print_wrapped(FILE *to, const char *text, unsigned column, unsigned width)
{
    unsigned taken = 0;

    for (size_t n = 0; text[n = fitting(text, width, &taken)] != '\0';) {
        const char *space = memrchr(text, ' ', n + 1);

        space = space == NULL ? strchr(text, ' ') : space;
        if (space == NULL) {
            break;
        }
        (void)fprintf(to, "%.*s\n%*s", (int)(space - text), text, (int)column, "");
        text = space + 1;
    }
    (void)fputs(text, to);
}

void table_print(const struct table *t, FILE *to, unsigned width)
{
    unsigned *widths = calloc(t->n_columns + 1, sizeof *widths);
    bool has_colour = table_has_colour(to);

    if (widths == NULL) {
        return;
    }

    if (width > 0) {
        localise(t);
    }
    measure(t, widths);
    fit(t, widths, width, width == 0 ? 0 : address_columns(t));
    fit(t, widths, width, 0);
    (void)fputs(has_colour ? "\033[1m" : "", to);
    for (unsigned c = 0; c < t->n_columns; c++) {
        print_cell(to, t->names[c], widths[c], c + 1 == t->n_columns);
    }
    (void)fputs(has_colour ? "\033[0m\n" : "\n", to);
    for (size_t r = 0; r < t->n_rows; r++) {
        for (unsigned c = 0, column = 0; c < t->n_columns; column += widths[c++] + GAP) {
            if (t->wraps_last && c + 1 == t->n_columns) {
                print_wrapped(to, cell_at(t, r, c)->text, column, widths[c]);
            } else {
                print_cell(to, cell_at(t, r, c)->text, widths[c], c + 1 == t->n_columns);
            }
        }
        (void)fputc('\n', to);
    }
    free(widths);
}

/* --- CSV --- */

void table_print_csv(const struct table *t, FILE *to)
{
    for (unsigned c = 0; c < t->n_columns; c++) {
        (void)fputs(c == 0 ? "" : ",", to);
        csv_put_text(to, t->names[c], false);
    }
    (void)fputs("\r\n", to);
    for (size_t r = 0; r < t->n_rows; r++) {
        for (unsigned c = 0; c < t->n_columns; c++) {
            (void)fputs(c == 0 ? "" : ",", to);
            const struct cell *at = cell_at(t, r, c);

            (at->is_text ? csv_put_text : csv_put)(to, at->text, false);
        }
        (void)fputs("\r\n", to);
    }
}

/* --- terminal and options --- */

unsigned table_terminal_width(FILE *to)
{
    struct winsize size = { .ws_col = 0 };

    if (isatty(fileno(to)) == 0) {
        return 0;
    }
    return ioctl(fileno(to), TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col
                                                                        : WIDTH_DEFAULT;
}

bool table_has_colour(FILE *to)
{
    const char *no_colour = getenv("NO_COLOR");

    return isatty(fileno(to)) != 0 && (no_colour == NULL || no_colour[0] == '\0');
}

bool table_format_of(const struct ctl_line *line, enum table_format *ret_format)
{
    const char *format = line->values[CTL_OPTION_FORMAT];

    *ret_format = TABLE_HUMAN;
    if (line->values[CTL_OPTION_JSON] != NULL) {
        *ret_format = TABLE_JSON;
    } else if (format == NULL || strcmp(format, "table") == 0) {
        *ret_format = TABLE_HUMAN;
    } else if (strcmp(format, "json") == 0) {
        *ret_format = TABLE_JSON;
    } else if (strcmp(format, "csv") == 0) {
        *ret_format = TABLE_CSV;
    } else {
        (void)ctl_fail(0, "--format: expected table, json or csv");
        return false;
    }
    return true;
}

void table_show(const struct table *t, enum table_format format)
{
    if (format == TABLE_CSV) {
        table_print_csv(t, stdout);
    } else {
        table_print(t, stdout, table_terminal_width(stdout));
    }
}
