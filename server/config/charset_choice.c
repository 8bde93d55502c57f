#include "server/config/charset_choice.h"

#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "server/config/read_file.h"

/*
 * Chooses the encoding of an imported file. UTF-8 and UTF-16 are recognised with or without a
 * byte-order mark. Other text counts as windows-1251 if its words without Latin letters outweigh
 * those with accents, and as windows-1252 otherwise.
 */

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

/* A word is a run of ASCII letters and bytes beyond ASCII. */
struct word {
    unsigned n_ascii, n_latin; /* the latter look like no Cyrillic letter */
    unsigned n_foreign;        /* bytes beyond ASCII, except no-break spaces */
    unsigned n_letters;        /* those of them that are no signs */
    unsigned n_accents;        /* small ones after an ASCII letter, except Cyrillic twins */
    unsigned run, longest_run; /* of foreign letters, where a doubled one counts once */
    bool has_numero;
};

enum { NO_BREAK_SPACE = 0xa0, NUMERO_SIGN = 0xb9, SMALL_LETTERS = 0xe0 };

static bool is_ascii_letter(uint8_t c)
{
    return ascii_lower((char)c) >= 'a' && ascii_lower((char)c) <= 'z';
}

static void add_to_word(struct word *w, uint8_t before, uint8_t c)
{
    /* Quotation marks, dashes and the like of both code pages, and the euro sign and fractions. */
    static const char signs[] = "\x80\x82\x84\x85\x86\x87\x89\x8b\x91\x92\x93\x94\x95\x96\x97\x99"
                                "\x9b\xa0\xa4\xa6\xa7\xa9\xab\xac\xad\xae\xb0\xb1\xb5\xb6\xb7\xbb"
                                "\xbc\xbd\xbe";
    /* People who switch between two keyboard layouts mix these up. */
    static const char latin_twins[] = "aceiopxyABCEHIKMOPTX";
    static const char cyrillic_twins[] = "\xe0\xe5\xee\xf0\xf1\xf3\xf5";

    if (c < 0x80) {
        w->n_ascii++;
        w->n_latin += strchr(latin_twins, c) == NULL;
        w->run = 0;
        return;
    }
    w->n_foreign += c != NO_BREAK_SPACE;
    w->has_numero = w->has_numero || c == NUMERO_SIGN;
    if (strchr(signs, c) == NULL) {
        w->n_letters++;
        w->n_accents +=
            c >= SMALL_LETTERS && is_ascii_letter(before) && strchr(cyrillic_twins, c) == NULL;
        w->run += c != before;
        w->longest_run = w->run > w->longest_run ? w->run : w->longest_run;
    }
}

/* Accents stand alone or in pairs among ASCII letters. They are sparse, so each counts twice. */
static int64_t votes_of(const struct word *w)
{
    if (w->n_ascii == 0) {
        return w->n_foreign >= 2 || w->has_numero ? w->n_letters : 0;
    }
    if (w->longest_run >= 4 || (w->n_letters >= 5 && w->n_latin == 0) ||
        (w->longest_run == 3 && w->n_foreign >= 5 && w->n_foreign > w->n_latin)) {
        return w->n_letters;
    }
    return w->n_latin > 0 && w->longest_run <= 2 ? -2 * (int64_t)w->n_accents : 0;
}

int64_t charset_choice_votes(struct bytes text)
{
    struct word w = { 0 };
    int64_t votes = 0;

    if (utf8_is_valid(text)) {
        return 0;
    }
    for (size_t i = 0; i <= text.n; i++) {
        if (i < text.n && (text.at[i] >= 0x80 || is_ascii_letter(text.at[i]))) {
            add_to_word(&w, i > 0 ? text.at[i - 1] : 0, text.at[i]);
        } else {
            votes += votes_of(&w);
            w = (struct word){ 0 };
        }
    }
    return votes;
}

const char *charset_choice_guess(int64_t votes)
{
    return votes > 0 ? "windows-1251" : CHARSET_USUAL;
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
    const bool is_latin = charset_choice_votes(sample) <= 0;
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
