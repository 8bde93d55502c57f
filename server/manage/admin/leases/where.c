#include "server/manage/admin/leases/where.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <wchar.h>
#include <wctype.h>

#include "base/array.h"
#include "base/pasted.h"
#include "base/printable.h"
#include "base/utf8.h"
#include "proto/option/hex.h"
#include "server/config/values.h"
#include "server/manage/admin/http/http.h"

/* The forms of values. Letter case counts only from FORM_TEXT on. */
enum form {
    FORM_ADDRESS,
    FORM_SUBNET,
    FORM_MAC,
    FORM_HEX,
    FORM_ID, /* of a reservation */
    FORM_NAME,
    FORM_WORD,   /* a name among several */
    FORM_HOST,   /* a dot at its end does not count */
    FORM_NOTE,   /* in any script */
    FORM_CHOICE, /* one of the words that are expected */
    FORM_TEXT,
    FORM_AGENT_ID,
    FORM_NUMBER,
};

static const struct key {
    const char *name;
    enum form form;
    unsigned lists;
    const char *expected;
} keys[] = {

#define KEY(id, name, form, lists, expected) { name, FORM_##form, lists, expected },
#include "server/manage/admin/http/where.def"
#undef KEY
};

constexpr int ID_DIGITS = 16;

/* Copies @text in lower case, cut off where it does not fit. */
static void copy_lower(struct bytes text, char out[LEASE_CELL_TEXT_MAX])
{
    size_t n = 0;

    for (size_t i = 0; i < text.n && n + MB_LEN_MAX < LEASE_CELL_TEXT_MAX;) {
        const size_t length = text.at[i] < 0x80 ? 0 : utf8_length(text.at + i, text.n - i);
        const size_t written =
            length == 0
                ? (size_t)-1
                : wcrtomb(
                      out + n, (wchar_t)towlower(utf8_code(text.at + i, length)), &(mbstate_t){});

        if (written == (size_t)-1) {
            out[n++] = ascii_lower((char)text.at[i++]);
        } else {
            n += written;
            i += length;
        }
    }
    out[n] = '\0';
}

/* --- parsing --- */

/* Returns whether @value is one of @choices, such as "one, two or three". */
static bool is_choice(const char *value, const char *choices)
{
    for (const char *at = choices; *at != '\0'; at += strspn(at, ", ")) {
        const struct bytes word = bytes_of(at, strcspn(at, ", "));

        if (bytes_equal(word, bytes_of_text(value))) {
            return strcmp(value, "or") != 0;
        }
        at += word.n;
    }
    return false;
}

static bool is_text(enum form form, const char *value)
{
    return value[0] != '\0' &&
           (is_printable(bytes_of_text(value)) ||
            ((form == FORM_NOTE || form == FORM_HOST) && values_is_note(value)));
}

static bool is_valid(const struct key *k, const char *value)
{
    switch (k->form) {
    case FORM_ADDRESS:
        return lease_address_parse(value, &(struct lease_address){ .v4 = IP4_ANY });
    case FORM_SUBNET:
        return ip4_prefix_parse(value, &(struct ip4_prefix){ .length = 0 }) ||
               prefix6_parse(value, &(struct prefix6){ .length = 0 });
    case FORM_MAC:
        return identifier_parse(IDENTIFIER_MAC, value, &(struct identifier){ .n = 0 });
    case FORM_HEX:
        return identifier_parse_any(value, &(struct identifier){ .n = 0 });
    case FORM_ID:
        return strlen(value) == ID_DIGITS && strspn(value, "0123456789abcdef") == ID_DIGITS;
    case FORM_NAME:
    case FORM_WORD:
        return values_is_name(value);
    case FORM_CHOICE:
        return is_choice(value, k->expected);
    case FORM_NUMBER:
        return values_parse_number(value, UINT32_MAX, &(uint64_t){});
    case FORM_HOST:
    case FORM_NOTE:
    case FORM_TEXT:
    case FORM_AGENT_ID:
        break;
    }
    return is_text(k->form, value);
}

/* Writes a complete address, identifier or subnet as the rows do. Returns false if @value is none
 * of these. */
static bool write_whole(struct where_condition *c, enum form form, const char *value)
{
    struct identifier id;
    struct ip4_prefix v4;
    struct prefix6 v6;

    if (form == FORM_ADDRESS && lease_address_parse(value, &c->address)) {
        (void)lease_address_format(&c->address, c->value);
    } else if ((form == FORM_MAC || form == FORM_HEX) && identifier_parse_any(value, &id)) {
        const char separator = form == FORM_MAC ? ':' : '\0';

        (void)bytes_format_hex(identifier_bytes(&id), separator, c->value, sizeof c->value);
    } else if (form == FORM_SUBNET && ip4_prefix_parse(value, &v4)) {
        (void)ip4_prefix_format(v4, c->value);
    } else if (form == FORM_SUBNET && prefix6_parse(value, &v6)) {
        (void)prefix6_format(v6, c->value);
    } else {
        return false;
    }
    return true;
}

/* Gives a hex pattern the separators of the rows: colons in a MAC address, otherwise none. */
static void adapt_separators(struct where_condition *c, enum form form)
{
    char *out = c->value;

    for (const char *at = c->value; *at != '\0'; at++) {
        if (*at != ':' && *at != '-') {
            *out++ = *at;
        } else if (form == FORM_MAC) {
            *out++ = ':';
        }
    }
    *out = '\0';
}

/* Stores a text or a pattern. Returns false if it is too long. */
static bool write_text(struct where_condition *c, enum form form, const char *value)
{
    const size_t n = (size_t)snprintf(c->value, sizeof c->value, "%s", value);

    if (n >= sizeof c->value) {
        return false;
    }
    c->is_pattern = strchr(value, '*') != nullptr;
    if (form == FORM_HOST && n > 1 && c->value[n - 1] == '.') {
        c->value[n - 1] = '\0';
    }
    if (form == FORM_MAC || form == FORM_HEX) {
        adapt_separators(c, form);
    }
    if (form == FORM_AGENT_ID) {
        (void)identifier_parse(IDENTIFIER_AGENT_ID, value, &c->agent_id);
    }
    return true;
}

static bool set_value(struct where_condition *c, const char *value)
{
    const struct key *k = &keys[c->key];
    char trimmed[2 * WHERE_VALUE_MAX], lower[LEASE_CELL_TEXT_MAX];

    if (k->form < FORM_TEXT) {
        if (!pasted_copy(bytes_of_text(value), trimmed, sizeof trimmed)) {
            return false;
        }
        copy_lower(bytes_of_text(trimmed), lower);
        /* An identifier may be a text in quotes, or longer than `lower` with its separators. */
        value =
            hex_is_string(bytes_of_text(trimmed)) || strlen(trimmed) + MB_LEN_MAX >= sizeof lower
                ? trimmed
                : lower;
    }
    return ((strchr(value, '*') != nullptr && is_text(k->form, value)) || is_valid(k, value)) &&
           (write_whole(c, k->form, value) || write_text(c, k->form, value));
}

bool where_add(
    struct where *w,
    enum where_list list,
    const char *key,
    const char *value,
    char error[WHERE_ERROR_MAX])
{
    char cause[VALUE_HINT_MAX];
    unsigned i = 0;

    while (i < WHERE_KEY_COUNT && ((keys[i].lists & list) == 0 || strcmp(keys[i].name, key) != 0)) {
        i++;
    }
    if (i == WHERE_KEY_COUNT) {
        (void)snprintf(error, WHERE_ERROR_MAX, "this list has no such key");
        return false;
    }
    if (w->n == WHERE_CONDITIONS_MAX) {
        (void)snprintf(
            error, WHERE_ERROR_MAX, "a filter has at most %d conditions", WHERE_CONDITIONS_MAX);
        return false;
    }
    w->conditions[w->n] =
        (struct where_condition){ .key = (enum where_key)i, .column = lease_column_of(key) };
    if (!set_value(&w->conditions[w->n], value)) {
        (void)snprintf(
            error,
            WHERE_ERROR_MAX,
            "%s: expected %s%s%s",
            key,
            keys[i].expected,
            strchr(keys[i].expected, '*') == nullptr ? " (* stands for anything)" : "",
            lease_address_hint(keys[i].form == FORM_ADDRESS ? value : "", cause));
        return false;
    }
    w->n++;
    return true;
}

bool where_read(
    const struct http_request *request,
    struct http_answer *answer,
    enum where_list list,
    struct where *w)
{
    char error[WHERE_ERROR_MAX];

    FOREACH(k, keys, WHERE_KEY_COUNT) {
        const char *value = (k->lists & list) == 0 ? nullptr : http_argument(request, k->name);

        if (value != nullptr && !where_add(w, list, k->name, value, error)) {
            http_problem(answer, MHD_HTTP_BAD_REQUEST, error, nullptr);
            return false;
        }
    }
    return true;
}

const struct where_condition *where_find(const struct where *w, enum where_key key)
{
    for (unsigned i = 0; i < w->n; i++) {
        if (w->conditions[i].key == key) {
            return &w->conditions[i];
        }
    }
    return nullptr;
}

/* --- comparing --- */

bool where_pattern_matches(const char *pattern, const char *text)
{
    const char *star = nullptr; /* the last `*`; `end` is where its match ends */
    const char *end = text;

    while (*text != '\0') {
        if (*pattern == '*') {
            star = pattern++;
            end = text;
        } else if (*pattern == *text) {
            pattern++;
            text++;
        } else if (star != nullptr) {
            pattern = star + 1;
            text = ++end;
        } else {
            return false;
        }
    }
    return pattern[strspn(pattern, "*")] == '\0';
}

/* Returns whether one value meets @c. */
static bool is_met_by(const struct where_condition *c, const char *text)
{
    struct prefix6 v6;

    if (c->key == WHERE_ADDRESS && lease_address_is_v6(&c->address)) {
        return prefix6_parse_short(text, &v6) && prefix6_overlaps(c->address.v6, v6);
    }
    return strcmp(c->value, text) == 0 ||
           (c->is_pattern && where_pattern_matches(c->value, text)) ||
           (c->agent_id.n > 0 && bytes_equal(identifier_bytes(&c->agent_id), bytes_of_text(text)));
}

bool where_meets(const struct where_condition *c, const char *text)
{
    const enum form form = keys[c->key].form;
    const char *between = form == FORM_ADDRESS || form == FORM_WORD ? " " : "";
    char lower[LEASE_CELL_TEXT_MAX];

    if (form >= FORM_TEXT) {
        return is_met_by(c, text);
    }
    while (*text != '\0') {
        const size_t n = strcspn(text, between);

        copy_lower(bytes_of(text, n), lower);
        if (is_met_by(c, lower)) {
            return true;
        }
        text += n + (text[n] != '\0');
    }
    return false;
}

bool where_meets_cell(const struct where_condition *c, struct lease_cell cell)
{
    char text[LEASE_CELL_TEXT_MAX];

    return lease_cell_text(&cell, text) > 0 && where_meets(c, text);
}

/* --- in SQL --- */

void where_write_sql(
    const struct where *w, const char *const tests[WHERE_KEY_COUNT], struct strbuf *sql)
{
    for (unsigned i = 0; i < w->n; i++) {
        const struct where_condition *c = &w->conditions[i];

        if (tests[c->key] == nullptr) {
            strbuf_printf(
                sql,
                " AND meets(%u, %s)",
                i,
                c->column == LEASE_COLUMN_COUNT ? keys[c->key].name : lease_column_name(c->column));
            continue;
        }
        strbuf_printf(sql, " AND (");
        for (const char *at = tests[c->key]; *at != '\0'; at++) {
            strbuf_printf(sql, "%c", *at == '#' ? (char)('0' + i) : *at);
        }
        strbuf_printf(sql, ")");
    }
}

static_assert(WHERE_CONDITIONS_MAX <= 10, "a condition's number is one digit");

static bool test(const void *data, unsigned condition, const char *text)
{
    const struct where *w = data;

    return condition < w->n && where_meets(&w->conditions[condition], text);
}

struct query_test where_test(const struct where *w)
{
    return (struct query_test){ test, w };
}
