#include "server/manage/ctl/output/escape.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/printable.h"
#include "base/utf8.h"

constexpr int LETTER_MAX = 8; /* a UTF-8 character, or "\\xff", and a NUL */

/* Writes the first character of @text to @out, escaped if necessary. Returns the bytes consumed. */
static size_t print_letter(const char *text, char out[LETTER_MAX])
{
    const size_t n = utf8_length((const uint8_t *)text, strnlen(text, 4));

    if (n <= 1 || utf8_is_hidden(utf8_code((const uint8_t *)text, n))) {
        (void)printable(bytes_of(text, 1), out, LETTER_MAX);
        return 1;
    }
    memcpy(out, text, n);
    out[n] = '\0';
    return n;
}

static bool is_plain(char c)
{
    return c >= ' ' && c <= '~' && c != '\\';
}

size_t escape_plain_length(const char *text)
{
    size_t n = 0;

    while (is_plain(text[n])) {
        n++;
    }
    return n;
}

static size_t escaped_size(const char *text)
{
    size_t size = 1;

    for (; *text != '\0'; text++) {
        size += is_plain(*text) ? 1 : strlen("\\xff");
    }
    return size;
}

char *escape_text(const char *text)
{
    char *out = malloc(escaped_size(text));
    char letter[LETTER_MAX];
    char *end = out;

    while (out != nullptr && *text != '\0') {
        if (is_plain(*text)) {
            *end++ = *text++;
            continue;
        }
        text += print_letter(text, letter);
        end = stpcpy(end, letter);
    }
    if (out != nullptr) {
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

char *escape_sentence(const char *text)
{
    char *out = malloc(strlen(text) * 4 + 1);
    char *plain = strdup(text);
    char letter[LETTER_MAX];
    char *end = plain;

    for (const char *at = text; plain != nullptr && *at != '\0'; end++) {
        unsigned char octet = escaped_octet(at);

        if (octet != 0) {
            *end = (char)octet;
            at += 4;
        } else {
            *end = *at++;
        }
    }
    if (plain != nullptr && out != nullptr) {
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

void escape_print_error(const char *prefix, const char *sentence)
{
    char *text = escape_sentence(sentence);

    (void)fprintf(stderr, "%s%s\n", prefix, text == nullptr ? "out of memory" : text);
    free(text);
}
