#include "server/config/charset_choice.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/own.h"
#include "base/recode.h"
#include "base/utf8.h"

/* The static program must know each of these; see cmake/code-pages. The pages show the first four
 * at once. */
static const struct encoding {
    const char *name, *label;
} charsets[] = {
    { "windows-1252", "Western European"    },
    { "windows-1251", "Cyrillic (Windows)"  },
    { "windows-1250", "Central European"    },
    { "windows-1254", "Turkish"             },
    { "windows-1257", "Baltic"              },
    { "windows-1253", "Greek"               },
    { "windows-1255", "Hebrew"              },
    { "windows-1256", "Arabic"              },
    { "cp874",        "Thai"                },
    { "gbk",          "Simplified Chinese"  },
    { "big5",         "Traditional Chinese" },
    { "cp932",        "Japanese"            },
    { "cp949",        "Korean"              },
    { "cp850",        "Western (DOS)"       },
    { "cp866",        "Cyrillic (DOS)"      },
    { "koi8-r",       "Cyrillic (KOI8-R)"   },
};

static const struct encoding wide_charsets[] = {
    { "utf-16le", "UTF-16 (Windows)"    },
    { "utf-16be", "UTF-16 (big-endian)" },
};

static_assert(
    ARRAY_LENGTH(charsets) < CHARSET_CANDIDATES_MAX, "each can be a candidate, and UTF-8");

/* In these encodings, no byte below it is a part of a letter. */
constexpr int WORD_BYTE_MIN = 0x40;

/* A sample of this length gets no more words, so that its last is usually shown whole. */
constexpr int ENOUGH_BYTES = 32;

static void add_word(struct charset_sample *sample, struct bytes word)
{
    bool has_news = false;

    for (size_t i = 0; i < word.n; i++) {
        has_news |= word.at[i] >= 0x80 && memchr(sample->text, word.at[i], sample->n) == nullptr;
    }
    if (!has_news || utf8_is_valid(word)) {
        return;
    }
    if (sample->n > 0) {
        sample->text[sample->n++] = ' ';
    }
    /* An even length keeps a long run of letters of two bytes whole. */
    word = bytes_slice(word, 0, (sizeof sample->text - sample->n) / 2 * 2);
    memcpy(sample->text + sample->n, word.at, word.n);
    sample->n += word.n;
}

void charset_sample_add(struct charset_sample *sample, struct bytes text)
{
    size_t from = 0;

    for (size_t i = 0; i <= text.n && sample->n < ENOUGH_BYTES; i++) {
        if (i == text.n || text.at[i] < WORD_BYTE_MIN) {
            add_word(sample, bytes_slice(text, from, i - from));
            from = i + 1;
        }
    }
}

/* Returns whether @text is a text in @charset, which has no NUL. The caller frees *@ret_text in
 * either case. */
static bool reads_as(const char *charset, struct bytes text, uint8_t **ret_text, size_t *ret_n)
{
    return recode_to_utf8(charset, text, ret_text, ret_n) == 0 &&
           memchr(*ret_text, '\0', *ret_n) == nullptr;
}

/* Returns the bits of struct charset_sample for @text. Every format has ASCII near its start, to
 * which UTF-16 adds a NUL. */
static unsigned wide_charsets_of(struct bytes text)
{
    const struct bytes start = bytes_slice(text, 0, CHARSET_SAMPLE_MAX);
    const bool has_nul = start.n > 0 && memchr(start.at, '\0', start.n) != nullptr;
    unsigned wide = 0;

    for (unsigned i = 0; has_nul && i < ARRAY_LENGTH(wide_charsets); i++) {
        AUTO_FREE uint8_t *decoded = nullptr;
        size_t n = 0;

        wide |= (unsigned)reads_as(wide_charsets[i].name, text, &decoded, &n) << i;
    }
    return wide;
}

bool charset_decode_wide(
    const char *charset, uint8_t **text, size_t *n, struct charset_sample *ret_sample)
{
    const struct bytes raw = bytes_of(*text, *n);
    const unsigned wide = wide_charsets_of(raw);
    AUTO_FREE uint8_t *decoded = nullptr;
    size_t n_decoded = 0;

    if (wide == 0) {
        return true;
    }

    /* The sample ends with a NUL's character, so that it does not cut a surrogate pair. */
    const struct bytes start = bytes_slice(raw, 0, CHARSET_SAMPLE_MAX);
    const uint8_t *last = memrchr(start.at, '\0', start.n);

    *ret_sample = (struct charset_sample){ .n = ((size_t)(last - start.at) | 1) + 1, .wide = wide };
    memcpy(ret_sample->text, start.at, ret_sample->n);
    if (charset == nullptr || !reads_as(charset, raw, &decoded, &n_decoded)) {
        return false;
    }
    free(*text);
    *text = TAKE(decoded);
    *n = n_decoded;
    return true;
}

/* Returns false if @sample is invalid in the encoding of @c. */
static bool write_sample(const struct charset_sample *sample, struct charset_candidate *c)
{
    uint8_t *text = nullptr;
    size_t n = 0;
    size_t end = 0;

    if (recode_to_utf8(c->name, bytes_of(sample->text, sample->n), &text, &n) != 0) {
        return false;
    }
    for (unsigned i = 0; i < CHARSET_SAMPLE_LETTERS && end < n; i++) {
        end += utf8_length(text + end, n - end);
    }
    memcpy(c->sample, text, end);
    c->sample[end] = '\0';
    free(text);
    return true;
}

unsigned charset_choice_list(
    const struct charset_sample *sample,
    const char *failed,
    struct charset_candidate ret_list[CHARSET_CANDIDATES_MAX])
{
    const bool is_wide = sample->wide != 0;
    const struct encoding *all = is_wide ? wide_charsets : charsets;
    const unsigned n_all = is_wide ? ARRAY_LENGTH(wide_charsets) : ARRAY_LENGTH(charsets);
    unsigned n = 0;

    for (unsigned i = 0; sample->n > 0 && i < n_all; i++) {
        ret_list[n] = (struct charset_candidate){ all[i].name, all[i].label, "" };
        n += (!is_wide || (sample->wide >> i & 1) != 0) &&
             (failed == nullptr || strcasecmp(all[i].name, failed) != 0) &&
             write_sample(sample, &ret_list[n]);
    }
    return n;
}

unsigned charset_choice_all(struct charset_candidate ret_list[CHARSET_CANDIDATES_MAX])
{
    ret_list[0] = (struct charset_candidate){ "utf-8", "Unicode (UTF-8)", "" };
    for (unsigned i = 0; i < ARRAY_LENGTH(charsets); i++) {
        ret_list[i + 1] = (struct charset_candidate){ charsets[i].name, charsets[i].label, "" };
    }
    return 1 + ARRAY_LENGTH(charsets);
}
