#include "server/manage/admin/reservations/csv_guess.h"

#include <stdio.h>
#include <string.h>

#include "base/ip6.h"
#include "base/own.h"
#include "base/pasted.h"
#include "base/printable.h"
#include "proto/identifier.h"
#include "server/manage/admin/reservations/csv_damage.h"

enum { TEXT_MAX = 128 };

/* --- values --- */

enum csv_value csv_value_of(struct bytes cell)
{
    char text[TEXT_MAX];
    char restored[IP4_TEXT_MAX];
    struct identifier mac;
    struct ip6 address;
    unsigned n_dots = 0;

    (void)printable_utf8(pasted_trim(cell), text, sizeof text);
    text[strcspn(text, " ,;/")] = '\0';
    for (const char *at = text; *at != '\0'; at++) {
        n_dots += *at == '.';
    }
    if ((n_dots == 3 && text[strspn(text, "0123456789.")] == '\0') ||
        csv_restore_address(text, restored) != text) {
        return strncmp(text, "255.", strlen("255.")) == 0 ? CSV_OTHER : CSV_IPV4;
    }
    if (ip6_parse(text, &address)) {
        return strncasecmp(text, "fe80:", strlen("fe80:")) == 0 ? CSV_OTHER : CSV_IPV6;
    }
    return strpbrk(text, ":-.") != NULL && identifier_parse(IDENTIFIER_MAC, text, &mac) &&
                   mac.n == 6
               ? CSV_MAC
               : CSV_OTHER;
}

/* --- headings --- */

static const char words_of_others[] =
    "gateway gw router dns switch scope relay old previous former "
    "extern шлюз роутер коммутатор старый прежн внешн";
static const char words_of_last[] = "last послед";
static const char words_of_servers[] = "server сервер"; /* the host itself, or one that it uses */
static const char words_of_address[] = "addr adres адрес"; /* beside "ip" */
static const char words_of_fixed[] = "fix fest stati reserv assign статич физическ";

/* Copies @heading, with small letters for the Russian capitals. */
static const char *folded(struct bytes heading, char out[TEXT_MAX])
{
    const size_t n = heading.n < TEXT_MAX ? heading.n : TEXT_MAX - 1;

    for (size_t i = 0; i < n; i++) {
        const uint8_t c = heading.at[i];

        out[i] = (char)c;
        if (i > 0 && heading.at[i - 1] == 0xd0 && c >= 0x90 && c <= 0xaf) { /* U+0410 to U+042F */
            out[i - 1] = (char)(c < 0xa0 ? 0xd0 : 0xd1);
            out[i] = (char)(c < 0xa0 ? c + 0x20 : c - 0x20);
        }
    }
    out[n] = '\0';
    return out;
}

static bool is_letter(char c)
{
    return ascii_lower(c) >= 'a' && ascii_lower(c) <= 'z';
}

/* Returns true if a word of @heading begins with one of @words. "OldIP" has two words, and "Golden"
 * has one. */
static bool has_word(struct bytes heading, const char *words)
{
    char text[TEXT_MAX];
    char word[TEXT_MAX];
    bool has = false;

    (void)folded(heading, text);
    for (const char *at = words; !has && *at != '\0'; at += *at == ' ') {
        (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(at, " "), at);
        for (const char *c = text; !has && (c = strcasestr(c, word)) != NULL; c++) {
            has = c == text || c[0] != word[0] || !is_letter(c[0]) || !is_letter(c[-1]);
        }
        at += strlen(word);
    }
    return has;
}

bool csv_is_of_others(struct bytes heading)
{
    return has_word(heading, words_of_others) || has_word(heading, words_of_last);
}

bool csv_is_plain(struct bytes heading)
{
    static const char address[] = "адрес";
    char text[TEXT_MAX] = "";

    for (const char *at = folded(heading, text); *at != '\0'; at++) {
        const uint8_t c = (uint8_t)*at;

        /* In UTF-8, 0xc2, 0xe2 and 0xef lead spaces, dashes, symbols and the byte order mark. */
        if (strncmp(at, address, strlen(address)) == 0) {
            at += strlen(address) - 1;
        } else if (c > 0xc2 && c != 0xe2 && c != 0xef) {
            return false;
        }
    }
    return true;
}

/* Returns the length of the word at @text, which ends where a capital follows a small letter. */
static size_t word_length(const char *text)
{
    size_t n = 0;

    while ((is_letter(text[n]) || (uint8_t)text[n] >= 0x80) &&
           (n == 0 || ascii_lower(text[n]) == text[n] || ascii_lower(text[n - 1]) != text[n - 1])) {
        n++;
    }
    return n;
}

struct word_count {
    unsigned n_known, n_unknown;
};

/* A single letter, as in "IPv4", counts as neither. */
static struct word_count count_words(const struct csv_sample *sample, struct bytes heading)
{
    char text[TEXT_MAX] = "";
    char word[TEXT_MAX];
    struct word_count count = { 0 };

    for (const char *at = folded(heading, text); *at != '\0';) {
        const size_t n = word_length(at);

        (void)snprintf(word, sizeof word, "%.*s", (int)n, at);

        const bool is_known = strcasecmp(word, "ip") == 0 ||
                              has_word(bytes_of_text(word), words_of_address) ||
                              (n > 2 && sample->begins_heading(word));

        count.n_known += is_known;
        count.n_unknown += !is_known && n > 1;
        at += n == 0 ? 1 : n;
    }
    return count;
}

/* --- columns --- */

struct tally {
    struct bytes last;
    unsigned n, n_new; /* cells, and those that differ from the one before */
};

static bool names_address(struct bytes heading)
{
    return has_word(heading, "ip") || has_word(heading, words_of_address);
}

/* For a column with fitting values, whose heading does not give them to others. */
static enum csv_likeness likeness_by_words(
    struct bytes heading, struct word_count words, bool varies)
{
    const bool is_of_server = has_word(heading, words_of_servers);

    if (!is_of_server && has_word(heading, words_of_fixed)) {
        return CSV_OWN;
    }
    if (names_address(heading)) {
        return is_of_server ? CSV_OF_SERVER : words.n_unknown == 0 ? CSV_OWN : CSV_NAMED;
    }
    return !varies ? CSV_UNLIKE : words.n_known > 0 ? CSV_OF_HOST : CSV_LIKELY;
}

static enum csv_likeness likeness_of(
    struct bytes heading, struct word_count words, struct tally fit, struct tally unfit)
{
    /* Most values fit, and differ from row to row, unlike those of a gateway. */
    const bool varies = 2 * fit.n_new > fit.n && fit.n_new >= unfit.n_new;
    /* One row cannot show that "DHCP server" is the same for all hosts. */
    const bool is_shown = fit.n > 1 || names_address(heading) || has_word(heading, "mac");

    if (csv_is_of_others(heading)) {
        return !varies                              ? CSV_UNLIKE
               : has_word(heading, words_of_others) ? CSV_OF_OTHERS
                                                    : CSV_LAST_SEEN;
    }
    if (fit.n == 0 || (has_word(heading, words_of_servers) && !(varies && is_shown))) {
        return CSV_UNLIKE;
    }
    return likeness_by_words(heading, words, varies);
}

void csv_weigh(
    struct csv_sample sample, const bool *is_open, enum csv_value kind, enum csv_likeness *ret_each)
{
    const struct csv_record *header = sample.header;
    struct tally tallies[CSV_CELLS_MAX][2] = { 0 };
    struct csv_record row;

    while (sample.n_rows-- > 0 && csv_next(&sample.rows, &row)) {
        for (unsigned i = 0; i < row.n && i < header->n; i++) {
            const struct bytes text = row.cells[i].text;

            if (text.n > 0 && is_open[i]) {
                struct tally *t = &tallies[i][csv_value_of(text) != kind];

                *t = (struct tally){ text, t->n + 1, t->n_new + !bytes_equal(t->last, text) };
            }
        }
    }
    for (unsigned i = 0; i < header->n; i++) {
        const struct bytes heading = header->cells[i].text;

        ret_each[i] =
            likeness_of(heading, count_words(&sample, heading), tallies[i][0], tallies[i][1]);
    }
}

enum csv_likeness csv_best(const enum csv_likeness *each, unsigned n)
{
    enum csv_likeness best = CSV_UNLIKE;

    for (unsigned i = 0; i < n; i++) {
        best = each[i] > best ? each[i] : best;
    }
    return best;
}

bool csv_is_candidate(enum csv_likeness likeness, enum csv_likeness best, bool can_choose)
{
    /* "BMC IP" beats only a column that has nothing but fitting values, and not even "Last IP",
     * because its other word may name another device. */
    if (best == CSV_NAMED) {
        return likeness >= CSV_LAST_SEEN && (likeness != CSV_LIKELY || can_choose);
    }
    return likeness >= (best == CSV_OWN ? CSV_NAMED : CSV_OF_SERVER);
}
