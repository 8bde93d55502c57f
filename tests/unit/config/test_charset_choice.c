#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/config/charset_choice.h"
#include "support/test.h"

/* The samples from which a person chooses an encoding. */

/* Returns how @text reads in @charset, or nullptr if that is not offered. */
static const char *shown_as(const char *charset, const char *text)
{
    static struct charset_candidate list[CHARSET_CANDIDATES_MAX];
    struct charset_sample sample = {};

    charset_sample_add(&sample, bytes_of_text(text));
    for (unsigned i = charset_choice_list(&sample, "KOI8-R", list); i > 0; i--) {
        if (strcmp(list[i - 1].name, charset) == 0) {
            return list[i - 1].sample;
        }
    }
    return nullptr;
}

TEST(the_right_reading_is_among_the_choices)
{
    static const struct {
        const char *charset, *text, *shown;
    } rows[] = {
        { "windows-1251", "ip,note\n1,\xc7\xe0\xeb 2\n", "Зал"    },
        { "windows-1250",
         "\xa3\xf3"
          "d\x9f",                                       "Łódź"   },
        { "windows-1254", "Giri\xfe",                    "Giriş"  },
        { "windows-1253", "\xc1\xe8\xde\xed\xe1",        "Αθήνα"  },
        { "windows-1255", "\xf9\xec\xe5\xed",            "שלום"   },
        { "gbk",          "\xb4\xf2\xd3\xa1\xbb\xfa",    "打印机" },
        { "cp932",        "\x95\x5c\x8e\xa6",            "表示"   },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        assert_string_equal(shown_as(rows[i].charset, rows[i].text), rows[i].shown);
    }
}

TEST(a_late_letter_that_tells_two_encodings_apart_is_shown)
{
    static const char text[] = "Pok\xf3j 1;Pok\xf3j 2;Biuro;Sp\xf3\xb3ka";

    assert_string_equal(shown_as("windows-1250", text), "Pokój Spółka");
    assert_string_equal(shown_as("windows-1252", text), "Pokój Spó³ka");
}

TEST(utf_8_and_an_encoding_that_cannot_be_are_not_offered)
{
    assert_null(shown_as("windows-1252", "Größe"));
    assert_null(shown_as("windows-1252", "\x81"));
    assert_non_null(shown_as("cp866", "\x81"));
    assert_null(shown_as("koi8-r", "\x81")); /* it has failed on another text */
}

/* Returns the number of encodings that are offered for @raw, after @charset has been tried. */
static unsigned offered_after(const char *charset, struct bytes raw, const char *expected)
{
    struct charset_candidate list[CHARSET_CANDIDATES_MAX];
    struct charset_sample sample = {};
    AUTO_FREE uint8_t *text = malloc(raw.n);
    size_t n = raw.n;

    assert_non_null(text);
    memcpy(text, raw.at, n);
    if (charset_decode_wide(charset, &text, &n, &sample)) {
        assert_true(bytes_equal(bytes_of(text, n), expected ? bytes_of_text(expected) : raw));
        return 0;
    }

    const unsigned n_offered = charset_choice_list(&sample, charset, list);

    assert_string_equal(list[0].sample, expected);
    return n_offered;
}

TEST(utf_16_without_a_mark_is_offered_and_never_guessed)
{
    const struct bytes little = bytes_of("\x17\x04;\0", 4);

    assert_int_equal(offered_after(nullptr, little, "З;"), 2);
    assert_int_equal(offered_after("windows-1251", little, "З;"), 2);
    assert_int_equal(offered_after("UTF-16LE", little, "З;"), 0);
    assert_int_equal(offered_after(nullptr, bytes_of("\0a\0\xdf", 4), "aß"), 1);
    assert_int_equal(offered_after("utf-16le", bytes_of("ab", 2), nullptr), 0);
    assert_int_equal(offered_after(nullptr, bytes_of("PK\3\4\x14\0\0\0", 8), nullptr), 0);
}

TEST(a_long_word_is_cut_between_its_letters)
{
    char text[4 * CHARSET_SAMPLE_MAX + 1] = "";

    for (size_t i = 0; i + 1 < sizeof text; i++) {
        text[i] = "\xb4\xf2"[i % 2];
    }
    assert_int_equal(strlen(shown_as("gbk", text)), CHARSET_SAMPLE_LETTERS * strlen("打"));
}
