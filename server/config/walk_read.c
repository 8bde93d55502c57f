#include <string.h>

#include "base/instant.h"
#include "base/strbuf.h"
#include "server/config/values.h"
#include "server/config/walk.h"

/* The generic field readers of walk.h: each parses one YAML value into one member of a record. */

unsigned walk_count_values(struct walk *w, const yaml_node_t *node, const char *key, unsigned max)
{
    size_t n = node->type == YAML_SEQUENCE_NODE
                   ? (size_t)(node->data.sequence.items.top - node->data.sequence.items.start)
                   : 1;

    if (n == 0 || n > max) {
        walk_problem(w, node, "%s: the list has %zu items; expected 1 to %u", key, n, max);
        return 0;
    }
    return (unsigned)n;
}

yaml_node_t *walk_value_at(struct walk *w, yaml_node_t *node, unsigned i)
{
    return node->type == YAML_SEQUENCE_NODE ? walk_item(w, node, (int)i) : node;
}

WALK_READER(walk_read_list)
{
    const struct schema *s = f->detail;

    if (!walk_is_list(w, value, f->name)) {
        return;
    }

    size_t n = (size_t)(value->data.sequence.items.top - value->data.sequence.items.start);

    if (n > s->n_max) {
        walk_problem(w, value, "%zu %s; at most %u are possible", n, f->name, s->n_max);
        n = s->n_max;
    }

    uint8_t *items = arena_array(w->arena, n, s->size);
    unsigned count = (unsigned)n;

    if (items == nullptr) {
        return; /* the arena has recorded the failure */
    }
    for (size_t i = 0; i < n; i++) {
        walk_mapping(w, walk_item(w, value, (int)i), s, items + i * s->size);
    }
    memcpy(walk_member(record, f->offset), &items, sizeof items);
    memcpy(walk_member(record, f->count), &count, sizeof count);
}

WALK_READER(walk_read_mapping)
{
    walk_mapping(w, value, f->detail, walk_member(record, f->offset));
}

struct bytes walk_copy_text(struct walk *w, const char *text)
{
    size_t n = strlen(text);
    struct bytes copy = arena_copy(w->arena, bytes_of(text, n + 1));

    copy.n = copy.at == nullptr ? 0 : n;
    return copy;
}

WALK_READER(walk_read_string)
{
    const struct number_range *length = f->detail;
    const char *text = walk_text(w, value, "a text");

    if (text != nullptr && (strlen(text) < length->min || strlen(text) > length->max)) {
        walk_problem(
            w,
            value,
            "%s: the text has %zu octets; expected %u to %u",
            f->name,
            strlen(text),
            length->min,
            length->max);
    } else if (text != nullptr) {
        *(struct bytes *)walk_member(record, f->offset) = walk_copy_text(w, text);
    }
}

WALK_READER(walk_read_name)
{
    const char *text = walk_text(w, value, "a name");

    if (text != nullptr && !values_is_name(text)) {
        walk_not(w, value, "a name", VALUES_NAME_EXPECTED);
    } else if (text != nullptr) {
        *(struct bytes *)walk_member(record, f->offset) = walk_copy_text(w, text);
    }
}

WALK_READER(walk_read_address)
{
    static const char expected[] = "an IPv4 address like 192.168.1.10";
    const char *text = walk_text(w, value, expected);
    struct ip4 address = IP4_ANY;

    if (text == nullptr) {
        return;
    }
    if (!ip4_parse(text, &address)) {
        walk_not_address(w, value, "an address", expected);
        return;
    }
    memcpy(walk_member(record, f->offset), &address, sizeof address);
}

WALK_READER(walk_read_number)
{
    const struct number_range *range = f->detail;
    const char *text = walk_text(w, value, "a whole number");
    uint64_t number = 0;

    if (text == nullptr) {
        return;
    }
    if (!values_parse_number(text, range->max, &number) || number < range->min) {
        walk_problem(
            w, value, "%s: expected a whole number from %u to %u", f->name, range->min, range->max);
        return;
    }

    uint32_t narrow = (uint32_t)number;

    memcpy(walk_member(record, f->offset), &narrow, sizeof narrow);
}

constexpr int WORDS_TEXT_MAX = 160;

/* Writes "a, b or c" to @out, and returns that. */
static const char *list_words(const struct word *words, char out[WORDS_TEXT_MAX])
{
    struct strbuf t = strbuf_of(out, WORDS_TEXT_MAX);

    strbuf_printf(&t, "%s", words->name);
    for (const struct word *word = words + 1; word->name != nullptr; word++) {
        strbuf_printf(&t, "%s%s", word[1].name == nullptr ? " or " : ", ", word->name);
    }
    return out;
}

/* Returns the entry for @text in @words, or nullptr after reporting an error that lists them
 * all. */
static const struct word *find_word(
    struct walk *w, const yaml_node_t *node, const char *text, const struct word *words)
{
    char all[WORDS_TEXT_MAX];

    /* Programs that rewrite YAML turn "no" into "false", and "yes" into "true". */
    text = strcmp(text, "true") == 0 ? "yes" : strcmp(text, "false") == 0 ? "no" : text;
    for (const struct word *word = words; word->name != nullptr; word++) {
        if (strcmp(text, word->name) == 0) {
            return word;
        }
    }
    walk_not(w, node, "one of the words for this key", list_words(words, all));
    return nullptr;
}

WALK_READER(walk_read_word)
{
    const struct word *words = f->detail;
    char all[WORDS_TEXT_MAX];
    const char *text = walk_text(w, value, list_words(words, all));
    const struct word *word = text == nullptr ? nullptr : find_word(w, value, text, words);

    if (word != nullptr) {
        memcpy(walk_member(record, f->offset), &word->value, sizeof word->value);
    }
}

WALK_READER(walk_read_bool)
{
    static const struct word words[] = {
        { "yes",   1 },
        { "no",    0 },
        { "true",  1 },
        { "false", 0 },
        { nullptr, 0 }
    };
    const char *text = walk_text(w, value, "yes or no");
    const struct word *word = text == nullptr ? nullptr : find_word(w, value, text, words);

    if (word != nullptr) {
        bool is_true = word->value != 0;

        memcpy(walk_member(record, f->offset), &is_true, sizeof is_true);
    }
}

WALK_READER(walk_read_ms)
{
    static const char expected[] = "none, or a duration of at most 1d like 10s or 500ms";
    const char *text = walk_text(w, value, expected);
    uint64_t ms = 0;

    if (text == nullptr) {
        return;
    }
    if (strcmp(text, "none") != 0 && (!values_parse_duration(text, &ms) || ms > 86400000)) {
        walk_not(w, value, "a duration for this key", expected);
        return;
    }

    uint32_t narrow = (uint32_t)ms;

    memcpy(walk_member(record, f->offset), &narrow, sizeof narrow);
}

WALK_READER(walk_read_seconds)
{
    static const char expected[] = "infinite, or a duration like 10m, 1h30m or 1w2d";
    const char *text = walk_text(w, value, expected);
    struct seconds seconds = SECONDS_INFINITE;
    uint64_t ms = 0;

    if (text == nullptr) {
        return;
    }
    if (strcmp(text, "infinite") != 0) {
        if (!values_parse_duration(text, &ms) || ms % 1000 != 0) {
            walk_not(w, value, "a duration in seconds or more", expected);
            return;
        }
        seconds.value = (uint32_t)(ms / 1000);
    }
    memcpy(walk_member(record, f->offset), &seconds, sizeof seconds);
}
