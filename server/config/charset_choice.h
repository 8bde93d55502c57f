#ifndef CONFIG_CHARSET_CHOICE_H
#define CONFIG_CHARSET_CHOICE_H

#include "base/bytes.h"

/*
 * The encodings that a text may have if it is not UTF-8. Its bytes cannot prove one, so a person
 * sees the same sample in each, and chooses.
 */
constexpr int CHARSET_CANDIDATES_MAX = 17;
constexpr int CHARSET_SAMPLE_LETTERS = 48;
constexpr int CHARSET_SAMPLE_MAX = 512;

/* Words that show an encoding. Start it with zeros. */
struct charset_sample {
    uint8_t text[CHARSET_SAMPLE_MAX];
    size_t n;      /* 0: all text was UTF-8 */
    unsigned wide; /* a bit for each byte order of UTF-16 that it may have; then it has no other */
};

struct charset_candidate {
    const char *name;                            /* for iconv */
    const char *label;                           /* "Cyrillic (Windows)" */
    char sample[4 * CHARSET_SAMPLE_LETTERS + 1]; /* UTF-8 */
};

/* Adds the words of @text that are not UTF-8 and have a letter that @sample lacks, until it is
 * long enough. */
void charset_sample_add(struct charset_sample *sample, struct bytes text);

/*
 * Converts the malloc()ed *@text from @charset, which may be nullptr, if it can only be UTF-16
 * without a byte order mark. Then it also fills in *@ret_sample. Any other text is left alone.
 * Returns false if it needs another @charset.
 */
[[nodiscard]] bool charset_decode_wide(
    const char *charset, uint8_t **text, size_t *n, struct charset_sample *ret_sample);

/* Lists the encodings in which @sample is valid, except for the one that has @failed, which may be
 * nullptr. Returns their number. */
unsigned charset_choice_list(
    const struct charset_sample *sample,
    const char *failed,
    struct charset_candidate ret_list[CHARSET_CANDIDATES_MAX]);

/* Lists UTF-8 and all other encodings, without samples. Returns their number. */
unsigned charset_choice_all(struct charset_candidate ret_list[CHARSET_CANDIDATES_MAX]);

#endif
