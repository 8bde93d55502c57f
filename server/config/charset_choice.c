#include "server/config/charset_choice.h"

#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "server/config/read_file.h"

enum { OTHERS_NAMED = 4 };

/* The static program must know each of these; see cmake/code-pages. */
static const struct {
    const char *name, *label;
    bool is_latin;
} charsets[] = {
    { CHARSET_USUAL,  "Western European",    true  },
    { "windows-1250", "Central European",    true  },
    { "windows-1254", "Turkish",             true  },
    { "windows-1257", "Baltic",              true  },
    { "cp850",        "Western (DOS)",       true  },
    { "windows-1251", "Cyrillic (Windows)",  false },
    { "cp866",        "Cyrillic (DOS)",      false },
    { "koi8-r",       "Cyrillic (KOI8-R)",   false },
    { "windows-1253", "Greek",               false },
    { "windows-1255", "Hebrew",              false },
    { "windows-1256", "Arabic",              false },
    { "cp874",        "Thai",                false },
    { "gbk",          "Simplified Chinese",  false },
    { "big5",         "Traditional Chinese", false },
    { "cp932",        "Japanese",            false },
    { "cp949",        "Korean",              false },
};

_Static_assert(ARRAY_LENGTH(charsets) <= CHARSET_CANDIDATES_MAX, "each can be a candidate");

static size_t count_beyond_ascii(struct bytes text)
{
    size_t n = 0;

    for (size_t i = 0; i < text.n; i++) {
        n += text.at[i] >= 0x80;
    }
    return n;
}

bool charset_choice_is_better(struct bytes text, struct bytes sample)
{
    return count_beyond_ascii(text) > count_beyond_ascii(sample) && !utf8_is_valid(text);
}

struct bytes charset_choice_sample(struct bytes table)
{
    struct bytes sample = bytes_of(NULL, 0);
    size_t from = 0;

    for (size_t i = 0; i <= table.n; i++) {
        if (i == table.n || strchr(",;\t\"\r\n", table.at[i]) != NULL) {
            const struct bytes cell = bytes_slice(table, from, i - from);

            sample = charset_choice_is_better(cell, sample) ? cell : sample;
            from = i + 1;
        }
    }
    return sample;
}

/* In the Latin script, a word with accents has ASCII letters too. */
static bool looks_latin(struct bytes sample)
{
    size_t n_foreign = 0;
    bool has_ascii = false;

    for (size_t i = 0; i <= sample.n; i++) {
        const uint8_t c = i < sample.n ? (uint8_t)ascii_lower((char)sample.at[i]) : ' ';

        if (c >= 0x80) {
            n_foreign++;
        } else if (c >= 'a' && c <= 'z') {
            has_ascii = true;
        } else if (n_foreign >= (has_ascii ? 5 : 2)) {
            return false;
        } else {
            n_foreign = 0;
            has_ascii = false;
        }
    }
    return true;
}

const char *charset_choice_guess(struct bytes sample)
{
    return looks_latin(sample) ? CHARSET_USUAL : "windows-1251";
}

/* Returns false if @sample is invalid in the encoding of @c. */
static bool write_sample(struct bytes sample, struct charset_candidate *c)
{
    uint8_t *text = malloc(sample.n);
    size_t n = sample.n;
    size_t end = 0;

    if (text == NULL) {
        return false;
    }
    memcpy(text, sample.at, n);

    const bool is_valid = config_recode(c->name, &text, &n) == 0;

    for (unsigned i = 0; is_valid && i < CHARSET_SAMPLE_LETTERS && end < n; i++) {
        text[end] = text[end] < ' ' ? ' ' : text[end];
        end += utf8_length(text + end, n - end);
    }
    memcpy(c->sample, text, end);
    c->sample[end] = '\0';
    free(text);
    return is_valid;
}

/* Of encodings that read alike, the first stays, and the one in use. */
static bool is_needless(const struct charset_choice *choice, const struct charset_candidate *c)
{
    for (unsigned i = 0; i < choice->n; i++) {
        if (strcmp(choice->candidates[i].sample, c->sample) == 0) {
            return strcmp(c->name, choice->name) != 0;
        }
    }
    return false;
}

/* Returns @sample from the word that has its first letter beyond ASCII, if that comes late. */
static struct bytes telling_part(struct bytes sample)
{
    size_t from = 0;
    size_t i = 0;

    for (; i < sample.n && sample.at[i] < 0x80; i++) {
        from = sample.at[i] == ' ' ? i + 1 : from;
    }
    return i < CHARSET_SAMPLE_LETTERS / 2 ? sample : bytes_slice(sample, from, sample.n);
}

void charset_choice_list(struct bytes sample, const char *name, struct charset_choice *ret_choice)
{
    const bool is_latin = looks_latin(sample);
    const unsigned n = ARRAY_LENGTH(charsets);

    *ret_choice = (struct charset_choice){ .name = name };
    for (unsigned i = 0; sample.n > 0 && i < 2 * n; i++) { /* first those of the likely script */
        struct charset_candidate c = { charsets[i % n].name, charsets[i % n].label, "" };

        if ((charsets[i % n].is_latin == is_latin) == (i < n) &&
            write_sample(telling_part(sample), &c) && !is_needless(ret_choice, &c)) {
            ret_choice->candidates[ret_choice->n++] = c;
        }
    }
}

const char *charset_choice_others(const struct charset_choice *choice, char out[CHARSET_OTHERS_MAX])
{
    struct strbuf text = strbuf_of(out, CHARSET_OTHERS_MAX);

    out[0] = '\0';
    for (unsigned i = 0, n = 0; i < choice->n && n < OTHERS_NAMED; i++) {
        const struct charset_candidate *c = &choice->candidates[i];

        if (strcmp(c->name, choice->name) != 0) {
            strbuf_printf(&text, "%s %s gives \"%s\"", n++ == 0 ? ":" : ",", c->name, c->sample);
        }
    }
    return out;
}
