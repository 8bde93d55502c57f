#include "server/manage/ctl/output/sql_advice.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

enum { NAME_SHOWN_MAX = 60, DEPTH_MAX = 32 };

struct token {
    const char *at;
    size_t n; /* 0: the end */
};

enum kind {
    KIND_OTHER,
    KIND_COLUMN,    /* a time column of a view */
    KIND_COLUMN_MS, /* its twin in milliseconds */
    KIND_TIME,      /* a time in a format of SQLite */
};

struct operand {
    enum kind kind;
    struct token name;
};

/* The state within one pair of parentheses. */
struct level {
    struct token function; /* the word before them, if it is no keyword */
    struct operand first;  /* the first operand that is a time */
    struct operand last;
    struct operand left; /* of a comparison that awaits its right side */
    bool is_between;     /* the next AND continues the comparison */
};

static size_t length_until(const char *text, size_t start, const char *end)
{
    const char *found = strstr(text + start, end);

    return found == NULL ? strlen(text) : (size_t)(found - text) + strlen(end);
}

static bool is_of_word(char c)
{
    return isalnum((unsigned char)c) || c == '_' || c == '.';
}

static struct token token_at(const char *text)
{
    size_t n = 0;

    while (isspace((unsigned char)*text) || strncmp(text, "--", 2) == 0 ||
           strncmp(text, "/*", 2) == 0) {
        text += *text == '-'   ? length_until(text, 2, "\n")
                : *text == '/' ? length_until(text, 2, "*/")
                               : 1;
    }
    if (*text == '\'') {
        return (struct token){ text, length_until(text, 1, "'") };
    }
    while (is_of_word(text[n])) {
        n++;
    }
    n = n > 0 ? n : strspn(text, "<>=!");
    return (struct token){ text, n > 0 ? n : *text != '\0' };
}

/* @words are separated by spaces. */
static bool is_one_of(struct token t, const char *words)
{
    for (size_t n = 0; *words != '\0'; words += n + (words[n] == ' ')) {
        n = strcspn(words, " ");
        if (n == t.n && strncasecmp(words, t.at, n) == 0) {
            return true;
        }
    }
    return false;
}

static bool ends_with(struct token t, const char *end)
{
    return t.n >= strlen(end) && strncasecmp(t.at + t.n - strlen(end), end, strlen(end)) == 0;
}

static bool is_time_column(struct token t)
{
    const char *dot = memrchr(t.at, '.', t.n);
    const struct token name =
        dot == NULL ? t : (struct token){ dot + 1, t.n - (size_t)(dot + 1 - t.at) };

    return ends_with(name, "_at") || ends_with(name, "_until") ||
           is_one_of(name, "at since cluster_time");
}

static bool is_time_with_space(struct token t)
{
    static const char shape[] = "'0000-00-00 00";

    for (size_t i = 0; i < strlen(shape); i++) {
        if (i >= t.n ||
            (shape[i] == '0' ? !isdigit((unsigned char)t.at[i]) : t.at[i] != shape[i])) {
            return false;
        }
    }
    return true;
}

static enum kind kind_of(struct token t)
{
    if (is_time_with_space(t) || is_one_of(t, "current_timestamp")) {
        return KIND_TIME;
    }
    if (ends_with(t, "_ms") && is_time_column((struct token){ t.at, t.n - strlen("_ms") })) {
        return KIND_COLUMN_MS;
    }
    return is_time_column(t) ? KIND_COLUMN : KIND_OTHER;
}

/* Returns the value of the parentheses that @inner has read. */
static struct operand value_of(const struct level *inner)
{
    if (is_one_of(inner->function, "datetime unixepoch julianday")) {
        return (struct operand){ .kind = KIND_TIME, .name = inner->function };
    }
    return inner->function.n == 0 || is_one_of(inner->function, "min max coalesce ifnull")
               ? inner->first
               : (struct operand){ .kind = KIND_OTHER };
}

/* Milliseconds may be compared with a number, as in `at_ms > unixepoch() * 1000`. */
static bool is_wrong(struct operand column, struct operand time)
{
    return time.kind == KIND_TIME &&
           (column.kind == KIND_COLUMN ||
            (column.kind == KIND_COLUMN_MS && !is_one_of(time.name, "unixepoch julianday")));
}

/* Returns the column that is wrongly compared, now that @o has been read; or an empty token. */
static struct token take_operand(struct level *l, struct operand o)
{
    const struct operand left = l->left;

    l->first = l->first.kind == KIND_OTHER ? o : l->first;
    l->last = l->is_between ? left : o;
    l->left = (struct operand){ .kind = KIND_OTHER };
    return is_wrong(left, o) ? left.name : is_wrong(o, left) ? o.name : (struct token){ .n = 0 };
}

/* Returns false unless @t compares, or continues a comparison. */
static bool take_operator(struct level *l, struct token t)
{
    if (is_one_of(t, "< <= > >= = == <> != between") || (l->is_between && is_one_of(t, "and"))) {
        l->left = l->last;
        l->is_between = is_one_of(t, "between");
        return true;
    }
    return is_one_of(t, "not select \" `");
}

static struct token find_column(const char *statement)
{
    struct level levels[DEPTH_MAX] = { { .is_between = false } };
    struct token found = { .n = 0 }, function = { .n = 0 };
    unsigned depth = 0;

    for (struct token t = token_at(statement); t.n > 0 && found.n == 0; t = token_at(t.at + t.n)) {
        if (*t.at == '(') {
            if (++depth == DEPTH_MAX) {
                break;
            }
            levels[depth] = (struct level){ .function = function };
            function.n = 0;
        } else if (*t.at == ')' && depth > 0) {
            depth--;
            found = take_operand(&levels[depth], value_of(&levels[depth + 1]));
        } else if (take_operator(&levels[depth], t)) {
            continue;
        } else if (
            is_of_word(*t.at) && *token_at(t.at + t.n).at == '(' &&
            !is_one_of(t, "where and or on having when")) {
            function = t;
        } else {
            found = take_operand(&levels[depth], (struct operand){ kind_of(t), t });
        }
    }
    return found;
}

bool sql_advice_on_times(const char *statement, char out[SQL_ADVICE_MAX])
{
    const struct token column = find_column(statement);

    if (column.n == 0 || column.n > NAME_SHOWN_MAX) {
        return false;
    }
    (void)snprintf(
        out,
        SQL_ADVICE_MAX,
        "%.*s is compared with a time in another format, which gives wrong rows; write it as "
        "datetime(%.*s) < datetime('now', '+3 hours')",
        (int)column.n,
        column.at,
        (int)(column.n - (ends_with(column, "_ms") ? strlen("_ms") : 0)),
        column.at);
    return true;
}
