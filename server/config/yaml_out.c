#include "server/config/yaml_out.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <yaml.h>

#include "base/array.h"
#include "base/own.h"

constexpr int LINE_WIDTH = 110;
constexpr int EXACT_DIGITS_MAX = 15; /* of a double */

struct yaml_out {
    yaml_emitter_t emitter;
    bool is_open; /* the emitter is initialised */
    bool has_failed;
    char *text;
    size_t n, size;
};

static int append_output(void *data, unsigned char *buffer, size_t n)
{
    struct yaml_out *y = data;

    if (!ARRAY_RESERVE(y->text, y->size, y->n + n + 1)) {
        return 0;
    }
    memcpy(y->text + y->n, buffer, n);
    y->n += n;
    y->text[y->n] = '\0';
    return 1;
}

/* Emits @event if its initialisation succeeded (@is_made). yaml_emitter_emit() frees it in any
 * case. */
static void emit(struct yaml_out *y, yaml_event_t *event, int is_made)
{
    y->has_failed = !is_made || y->has_failed;
    if (is_made && !yaml_emitter_emit(&y->emitter, event)) {
        y->has_failed = true;
    }
}

struct yaml_out *yaml_out_new(void)
{
    struct yaml_out *y = calloc(1, sizeof *y);
    yaml_event_t event;

    if (y == nullptr || !yaml_emitter_initialize(&y->emitter)) {
        free(y);
        return nullptr;
    }
    y->is_open = true;
    yaml_emitter_set_output(&y->emitter, append_output, y);
    yaml_emitter_set_unicode(&y->emitter, 1);
    yaml_emitter_set_width(&y->emitter, LINE_WIDTH);
    emit(y, &event, yaml_stream_start_event_initialize(&event, YAML_UTF8_ENCODING));
    emit(y, &event, yaml_document_start_event_initialize(&event, nullptr, nullptr, nullptr, 1));
    return y;
}

struct yaml_out *yaml_out_new_unwrapped(void)
{
    struct yaml_out *y = yaml_out_new();

    if (y != nullptr) {
        yaml_emitter_set_width(&y->emitter, INT_MAX);
    }
    return y;
}

struct yaml_out *yaml_out_free(struct yaml_out *y)
{
    if (y == nullptr) {
        return nullptr;
    }
    if (y->is_open) {
        yaml_emitter_delete(&y->emitter);
    }
    free(y->text);
    free(y);
    return nullptr;
}

void yaml_out_map(struct yaml_out *y, enum yaml_out_style style)
{
    yaml_event_t event;
    yaml_mapping_style_t how =
        style == YAML_OUT_FLOW ? YAML_FLOW_MAPPING_STYLE : YAML_BLOCK_MAPPING_STYLE;

    emit(y, &event, yaml_mapping_start_event_initialize(&event, nullptr, nullptr, 1, how));
}

void yaml_out_map_end(struct yaml_out *y)
{
    yaml_event_t event;

    emit(y, &event, yaml_mapping_end_event_initialize(&event));
}

void yaml_out_list(struct yaml_out *y, enum yaml_out_style style)
{
    yaml_event_t event;
    yaml_sequence_style_t how =
        style == YAML_OUT_FLOW ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE;

    emit(y, &event, yaml_sequence_start_event_initialize(&event, nullptr, nullptr, 1, how));
}

void yaml_out_list_end(struct yaml_out *y)
{
    yaml_event_t event;

    emit(y, &event, yaml_sequence_end_event_initialize(&event));
}

/* Returns true for a word that YAML 1.1 reads as a switch or as nothing. "true" and "false" come
 * back as they are written. */
static bool is_keyword(const char *text)
{
    static const char *const words[] = { "y",    "n",     "yes",  "no",   "on",  "off",
                                         "true", "false", "null", ".inf", ".nan" };

    for (unsigned i = 0; i < ARRAY_LENGTH(words); i++) {
        if (strcasecmp(text, words[i]) == 0) {
            return strcmp(text, "true") != 0 && strcmp(text, "false") != 0;
        }
    }
    return false;
}

/* Returns true for what some reader takes for a number or a date, and then writes in another way:
 * 0x0102, 010, 1_000, 1.10, 1e3, 2024-01-01, or more digits than JSON keeps. */
static bool is_changing_number(const char *text)
{
    const size_t n = strlen(text), n_digits = strspn(text, "0123456789");

    if (n_digits == n) {
        return n > EXACT_DIGITS_MAX || (text[0] == '0' && n > 1);
    }
    if (text[0] == '0' && strchr("xob", text[1]) != nullptr) {
        return true;
    }
    return (n_digits > 0 || text[0] == '.') && strspn(text, "0123456789_.eE-") == n &&
           strchr(text, '.') == strrchr(text, '.');
}

/* Words, numbers with a unit, addresses and ranges need no quotes. A colon does: YAML 1.1 reads
 * 1:30 as base 60. */
static bool is_plain(const char *text)
{
    size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._/-");

    return n > 0 && text[n] == '\0' && text[0] != '-' && !is_keyword(text) &&
           !is_changing_number(text);
}

static void write_scalar(struct yaml_out *y, const char *text, bool has_quotes)
{
    yaml_scalar_style_t style =
        has_quotes ? YAML_DOUBLE_QUOTED_SCALAR_STYLE : YAML_PLAIN_SCALAR_STYLE;
    yaml_event_t event;
    const yaml_char_t *value = (const yaml_char_t *)text;

    emit(
        y,
        &event,
        yaml_scalar_event_initialize(
            &event, nullptr, nullptr, value, (int)strlen(text), 1, 1, style));
}

void yaml_out_text(struct yaml_out *y, const char *text)
{
    if (text == nullptr) {
        y->has_failed = true;
        return;
    }
    write_scalar(y, text, !is_plain(text));
}

void yaml_out_null(struct yaml_out *y)
{
    write_scalar(y, "null", false);
}

void yaml_out_choice(struct yaml_out *y, const char *word)
{
    write_scalar(y, word, strcmp(word, "yes") != 0 && strcmp(word, "no") != 0 && !is_plain(word));
}

void yaml_out_pair(struct yaml_out *y, const char *key, const char *text)
{
    if (text != nullptr) {
        yaml_out_text(y, key);
        yaml_out_text(y, text);
    }
}

void yaml_out_switch(struct yaml_out *y, const char *key, const char *word)
{
    if (word != nullptr) {
        yaml_out_text(y, key);
        yaml_out_choice(y, word);
    }
}

char *yaml_out_end(struct yaml_out *y)
{
    yaml_event_t event;
    char *text = nullptr;

    emit(y, &event, yaml_document_end_event_initialize(&event, 1));
    emit(y, &event, yaml_stream_end_event_initialize(&event));
    if (!y->has_failed) {
        text = y->text;
        y->text = nullptr;
    }
    return text;
}
