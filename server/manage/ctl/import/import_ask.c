#include "server/manage/ctl/import/import_ask.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/strbuf.h"
#include "server/manage/admin/reservations/reservation_csv.h"
#include "server/manage/ctl/output/escape.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

constexpr int LINE_MAX_BYTES = 2048;

/* Prints a line of a question, which may have text from the file. */
[[gnu::format(printf, 2, 3)]] static void say(const struct ctl_line *line, const char *format, ...)
{
    char text[LINE_MAX_BYTES];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    char *escaped = escape_sentence(text);

    (void)fprintf(ctl_is_interactive(line) ? stdout : stderr, "%s\n", escaped ? escaped : "");
    free(escaped);
}

static int fail_unanswered(const struct ctl_line *line)
{
    return ctl_fail(
        CTL_REFUSED,
        ctl_is_interactive(line)
            ? "no answer; nothing is imported"
            : "nothing is imported; next step: run this again with the option that is right");
}

/* Returns the number that was typed, or -1. */
static long number_of(const char *answer)
{
    char *end = nullptr;
    const long number = strtol(answer, &end, 10);

    return end != answer && end[strspn(end, " ")] == '\0' ? number : -1;
}

/* --- the encoding --- */

/* Prints the @n encodings in @list. Returns the name of the chosen one, or nullptr. */
static const char *choose_charset(
    const struct ctl_line *line, const struct charset_candidate *list, unsigned n)
{
    char answer[CTL_ANSWER_MAX];

    for (unsigned i = 0; i < n; i++) {
        const struct charset_candidate *c = &list[i];

        if (ctl_is_interactive(line)) {
            say(line, "  %2u  %-12s  %-19s  %s", i + 1, c->name, c->label, c->sample);
        } else {
            say(line, "  --charset %-12s  %-19s  %s", c->name, c->label, c->sample);
        }
    }
    while (ctl_is_interactive(line) && ctl_prompt("its number or name", "", answer)) {
        for (unsigned i = 0; i < n; i++) {
            if (number_of(answer) == (long)i + 1 || strcasecmp(answer, list[i].name) == 0) {
                return list[i].name;
            }
        }
    }
    return nullptr;
}

int import_ask_charset(
    const struct ctl_line *line,
    const char *name,
    const struct charset_sample *sample,
    const char **charset)
{
    struct charset_candidate list[CHARSET_CANDIDATES_MAX];
    const unsigned n = charset_choice_list(sample, *charset, list);

    say(line,
        "%s%s text that is not %s. Which of these reads right?",
        name == nullptr ? "The files have" : name,
        name == nullptr ? "" : " has",
        *charset == nullptr ? "UTF-8" : *charset);

    const char *chosen = choose_charset(line, list, n);

    if (chosen == nullptr) {
        return fail_unanswered(line);
    }
    *charset = chosen;
    return CTL_DONE;
}

int import_ask_wide(
    const struct ctl_line *line, const char *name, const char **charset, uint8_t **text, size_t *n)
{
    struct charset_sample sample = {};
    const char *chosen = *charset;

    while (!charset_decode_wide(chosen, text, n, &sample)) {
        const int exit = import_ask_charset(line, name, &sample, &chosen);

        if (exit != CTL_DONE) {
            return exit;
        }
    }
    if (sample.wide != 0 && chosen == *charset) {
        *charset = nullptr;
    }
    return CTL_DONE;
}

int import_ask_router_charset(const struct ctl_line *line, struct rsc_charset *charset)
{
    struct charset_candidate list[CHARSET_CANDIDATES_MAX];

    if (charset->n_samples == 0) {
        return CTL_DONE;
    }
    say(line, "Some texts are not ASCII. How does the router's own /export write such letters?");
    *charset =
        (struct rsc_charset){ .name = choose_charset(line, list, rsc_charset_list(charset, list)) };
    return charset->name != nullptr
               ? CTL_DONE
               : ctl_fail(
                     CTL_REFUSED,
                     "nothing is exported; next step: run this again with the router's --charset");
}

/* --- the columns --- */

/* Returns the answers to the @question of reservation_csv_question(), in the form of its
 * `columns`. */
static json_t *answers_to(const json_t *question)
{
    json_t *answers = json_copy(json_object_get(question, "columns"));

    if (member_is_true(question, "optional")) {
        (void)json_array_append_new(
            answers,
            JSON_OBJ(
                J_INT("number", 0),
                J_TEXT("heading", "none of them"),
                J_VALUE("choice", json_sprintf("%s:0", member_text(question, "key")))));
    }
    return answers;
}

static void print_answer(const struct ctl_line *line, const json_t *answer, const char *before)
{
    const char *heading = member_text(answer, "heading");
    const char *example = member_text(answer, "example");
    char text[LINE_MAX_BYTES];
    struct strbuf words = strbuf_of(text, sizeof text);

    strbuf_printf(&words, "%s", heading);
    if (example[0] != '\0') {
        strbuf_separate(&words, ", ");
        strbuf_printf(&words, "like %s", example);
    }
    if (ctl_is_interactive(line)) {
        say(line, "  %2lld  %s", member_number(answer, "number"), text);
        return;
    }
    say(line,
        "  --columns '%s%s%s'  # %s",
        before,
        before[0] == '\0' ? "" : ",",
        member_text(answer, "choice"),
        text);
}

/* Returns the one of @answers that a person has chosen, or nullptr. */
static const json_t *prompt(const json_t *answers)
{
    char typed[CTL_ANSWER_MAX];

    while (ctl_prompt("its number", "", typed)) {
        for (size_t i = 0; i < json_array_size(answers); i++) {
            if (member_number(json_array_get(answers, i), "number") == number_of(typed)) {
                return json_array_get(answers, i);
            }
        }
    }
    return nullptr;
}

static int ask_column(
    const struct ctl_line *line, const char *name, const json_t *question, struct strbuf *columns)
{
    json_t *answers = answers_to(question);

    say(line, "%s: %s", name, member_text(question, "title"));
    for (size_t i = 0; i < json_array_size(answers); i++) {
        print_answer(line, json_array_get(answers, i), columns->at);
    }

    const json_t *chosen = ctl_is_interactive(line) ? prompt(answers) : nullptr;

    if (chosen != nullptr) {
        strbuf_separate(columns, ",");
        strbuf_printf(columns, "%s", member_text(chosen, "choice"));
    }
    json_decref(answers);
    return chosen != nullptr ? CTL_DONE : fail_unanswered(line);
}

int import_ask_columns(
    const struct ctl_line *line,
    const char *name,
    struct bytes table,
    char columns[IMPORT_COLUMNS_MAX])
{
    struct strbuf choices = { .at = columns, .n = strlen(columns), .size = IMPORT_COLUMNS_MAX };
    const size_t n_given = choices.n;
    struct reservation_csv csv;
    int exit = CTL_DONE;

    do {
        json_decref(reservation_csv_begin(&csv, table, columns, nullptr));

        json_t *question = reservation_csv_question(&csv);

        exit = question == nullptr ? CTL_DONE : ask_column(line, name, question, &choices);
        json_decref(question);
    } while (exit == CTL_DONE && csv.asked != nullptr && !choices.overrun);
    if (choices.overrun) {
        return ctl_fail(CTL_USAGE, "--columns is too long; choose the columns by their numbers");
    }
    if (exit == CTL_DONE && choices.n > n_given) {
        say(line, "Next time, --columns '%s' gives this answer.", columns);
    }
    return exit;
}
