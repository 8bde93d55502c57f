#include "proto/option/text.h"

#include <string.h>

#include "base/check.h"
#include "base/own.h"
#include "base/pasted.h"
#include "proto/option/hex.h"
#include "proto/option/latin.h"

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static bool is_name_character(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c) || c == '-' || c == '_';
}

struct bytes text_of_octets(struct bytes octets)
{
    while (octets.n > 0 && octets.at[octets.n - 1] == '\0') {
        octets.n--;
    }
    return octets;
}

/* A host name under construction. */
struct host_name {
    char *out;
    size_t n, label_n;
};

static void add_character(struct host_name *name, char c)
{
    bool starts_badly = name->label_n == 0 && (c == '-' || c == '.');

    if (name->n >= TEXT_HOST_NAME_MAX - 1 || starts_badly || !(is_name_character(c) || c == '.')) {
        return;
    }
    if (c == '.') {
        name->label_n = 0;
    } else if (name->label_n++ >= TEXT_LABEL_MAX) {
        return;
    }
    name->out[name->n++] = c;
}

char *text_host_name(struct bytes raw, char *out)
{
    struct host_name name = { .out = out };
    uint8_t buffer[LATIN_NAME_MAX];
    const struct bytes spelled = latin_spell(raw, buffer);

    for (size_t i = 0; i < spelled.n; i++) {
        add_character(&name, (char)spelled.at[i]);
    }
    name.n -= name.n > 0 && out[name.n - 1] == '.';
    out[name.n] = '\0';
    return out;
}

bool text_is_domain(const char *name)
{
    size_t label_n = 0;
    size_t n = strlen(name);

    for (size_t i = 0; i < n; i++) {
        if (name[i] == '.') {
            if (label_n == 0) {
                return false;
            }
            label_n = 0;
            continue;
        }
        if (!is_name_character(name[i]) || (label_n == 0 && name[i] == '-')) {
            return false;
        }
        if (++label_n > TEXT_LABEL_MAX) {
            return false;
        }
    }
    return label_n > 0 && n < TEXT_HOST_NAME_MAX;
}

bool text_parse_domain(const char *text, char *out)
{
    struct bytes name = pasted_trim(bytes_of_text(text));

    name.n -= name.n > 0 && name.at[name.n - 1] == '.';
    return pasted_copy(name, out, TEXT_HOST_NAME_MAX) && strlen(out) == name.n &&
           text_is_domain(out);
}

bool text_parse_hex(const char *text, struct writer *out)
{
    return hex_parse(bytes_of_text(text), out);
}

/* Reads decimal digits at *@text and moves past them. False when there are none, or too many. */
static bool take_number(const char **text, uint64_t *ret_number)
{
    const char *p = *text;
    uint64_t number = 0;

    while (is_digit(*p) && number <= UINT32_MAX) {
        number = number * 10 + (uint64_t)(*p++ - '0');
    }
    if (p == *text || number > UINT32_MAX) {
        return false;
    }
    *text = p;
    *ret_number = number;
    return true;
}

static const struct {
    char name;
    uint32_t seconds;
} units[] = {
    { 'w', 7 * 86400 },
    { 'd', 86400     },
    { 'h', 3600      },
    { 'm', 60        },
    { 's', 1         },
};

/* Returns the index of unit @c, searching from @first; ARRAY_LENGTH(units) if it is not found. */
static size_t find_unit(char c, size_t first)
{
    size_t i = first;

    while (i < ARRAY_LENGTH(units) && units[i].name != c) {
        i++;
    }
    return i;
}

static bool parse_duration(const char *text, uint64_t *ret_seconds)
{
    uint64_t total = 0;
    size_t next_unit = 0;

    while (*text != '\0') {
        uint64_t number = 0;

        if (!take_number(&text, &number)) {
            return false;
        }
        if (*text == '\0' && next_unit == 0) {
            *ret_seconds = number;
            return true;
        }

        size_t unit = find_unit(*text, next_unit);

        if (unit == ARRAY_LENGTH(units)) {
            return false;
        }
        total += number * units[unit].seconds;
        next_unit = unit + 1;
        text++;
    }
    *ret_seconds = total;
    return next_unit > 0;
}

bool text_parse_seconds(const char *text, struct seconds *ret_seconds)
{
    uint64_t seconds = 0;

    if (strcmp(text, "infinite") == 0) {
        *ret_seconds = SECONDS_INFINITE;
        return true;
    }
    if (!parse_duration(text, &seconds) || seconds >= SECONDS_INFINITE.value) {
        return false;
    }
    *ret_seconds = (struct seconds){ (uint32_t)seconds };
    return true;
}
