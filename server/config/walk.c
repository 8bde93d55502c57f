#include "server/config/walk.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "base/err.h"
#include "base/ip6.h"
#include "base/pasted.h"
#include "base/printable.h"
#include "server/config/value_hints.h"
#include "server/config/yaml_error.h"

/*
 * One run must report every error with line, column and a suggestion, and untrusted input needs
 * limits on nesting, aliases and size. So this is built on libyaml, and not on libcyaml, which
 * stops at the first error and follows aliases without a limit. The descriptions of the keys are
 * apart from the parser's tables, in keys.def, because the manual needs them in another order.
 */

constexpr int QUOTE_MAX = 64;

void walk_problem(struct walk *w, const yaml_node_t *node, const char *format, ...)
{
    char text[PROBLEM_TEXT_MAX];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(text, sizeof text, format, args);
    va_end(args);
    problems_add(w->problems, yaml_position(node->start_mark), "%s", text);
}

static struct bytes scalar_bytes(const yaml_node_t *node)
{
    return (struct bytes){ node->data.scalar.value, node->data.scalar.length };
}

static void add_not(
    struct walk *w,
    const yaml_node_t *node,
    const char *what,
    const char *expected,
    const char *cause)
{
    char quoted[QUOTE_MAX];

    walk_problem(
        w,
        node,
        "\"%s\" is not %s; expected %s%s",
        printable_utf8(scalar_bytes(node), quoted, sizeof quoted),
        what,
        expected,
        cause);
}

void walk_not(struct walk *w, const yaml_node_t *node, const char *what, const char *expected)
{
    add_not(w, node, what, expected, "");
}

void walk_not_address(
    struct walk *w, const yaml_node_t *node, const char *what, const char *expected)
{
    const char *text = (const char *)node->data.scalar.value;
    char cause[VALUE_HINT_MAX];

    add_not(w, node, what, expected, value_hint_for_address(text, cause));
}

static void add_remark(struct config_problems *list, const yaml_node_t *node, const char *remark)
{
    char quoted[QUOTE_MAX];

    problems_add(
        list,
        yaml_position(node->start_mark),
        "\"%s\" %s",
        printable_utf8(scalar_bytes(node), quoted, sizeof quoted),
        remark);
}

void walk_note(struct walk *w, const yaml_node_t *node, const char *remark)
{
    struct config_position at = yaml_position(node->start_mark);

    w->notes = w->notes != nullptr ? w->notes : arena_array(w->arena, 1, sizeof *w->notes);

    /* Warn once per position: an option may be read for both families. */
    for (unsigned i = 0; w->notes != nullptr && i < problems_kept(w->notes); i++) {
        if (w->notes->list[i].at.line == at.line && w->notes->list[i].at.column == at.column) {
            return;
        }
    }
    if (w->notes != nullptr) {
        add_remark(w->notes, node, remark);
    }
}

void walk_note_typo(struct walk *w, const yaml_node_t *node, const char *text)
{
    if (value_is_mistyped_address(text)) {
        walk_note(w, node, "is read as a name, but looks like an address with a typo");
    }
}

void *walk_member(void *record, size_t offset)
{
    return (uint8_t *)record + offset;
}

yaml_node_t *walk_node(const struct walk *w, int index)
{
    yaml_node_t *node = yaml_document_get_node(w->document, index);

    ensure(node != nullptr);
    return node;
}

static bool scalar_is(const yaml_node_t *node, const char *text)
{
    return node->type == YAML_SCALAR_NODE && bytes_equal(scalar_bytes(node), bytes_of_text(text));
}

yaml_node_t *walk_find(const struct walk *w, yaml_node_t *node, const char *key)
{
    if (node == nullptr || node->type != YAML_MAPPING_NODE) {
        return nullptr;
    }
    for (yaml_node_pair_t *p = node->data.mapping.pairs.start; p < node->data.mapping.pairs.top;
         p++) {
        if (scalar_is(walk_node(w, p->key), key)) {
            return walk_node(w, p->value);
        }
    }
    return nullptr;
}

yaml_node_t *walk_item(const struct walk *w, yaml_node_t *node, int i)
{
    if (node == nullptr || node->type != YAML_SEQUENCE_NODE || i < 0 ||
        i >= node->data.sequence.items.top - node->data.sequence.items.start) {
        return nullptr;
    }
    return walk_node(w, node->data.sequence.items.start[i]);
}

/* YAML reads [fd00::1] as a list, and [fd00::1]:53 inside a list as a mapping with such a key. */
static bool is_address_in_brackets(const struct walk *w, const yaml_node_t *node)
{
    if (node->type == YAML_MAPPING_NODE &&
        node->data.mapping.pairs.top - node->data.mapping.pairs.start == 1) {
        node = walk_node(w, node->data.mapping.pairs.start->key);
    }
    if (node->type != YAML_SEQUENCE_NODE ||
        node->data.sequence.items.top - node->data.sequence.items.start != 1) {
        return false;
    }
    node = walk_node(w, *node->data.sequence.items.start);
    return node->type == YAML_SCALAR_NODE &&
           prefix6_parse_short(
               (const char *)node->data.scalar.value, &(struct prefix6){ .length = 0 });
}

const char *walk_text(struct walk *w, const yaml_node_t *node, const char *expected)
{
    if (node->type != YAML_SCALAR_NODE) {
        const char *kind = node->type == YAML_MAPPING_NODE ? "a mapping" : "a list";
        bool has_advice = is_address_in_brackets(w, node);

        walk_problem(
            w,
            node,
            "this is %s; expected %s%s%s",
            kind,
            expected,
            has_advice ? "; " : "",
            has_advice ? yaml_error_brackets : "");
        return nullptr;
    }
    if (yaml_is_null(node) || node->data.scalar.length == 0) {
        walk_problem(w, node, "the value is missing; expected %s", expected);
        return nullptr;
    }

    const char *text = (const char *)node->data.scalar.value;

    if (strlen(text) != node->data.scalar.length) {
        walk_problem(w, node, "the text holds a NUL byte; expected %s", expected);
        return nullptr;
    }
    return text;
}

const char *walk_trimmed_text(struct walk *w, const yaml_node_t *node, const char *expected)
{
    const char *text = walk_text(w, node, expected);
    size_t size = text == nullptr ? 0 : strlen(text) + 1;
    char *trimmed = text == nullptr ? nullptr : arena_alloc(w->arena, size);

    return trimmed != nullptr && pasted_copy(bytes_of_text(text), trimmed, size) ? trimmed
                                                                                 : nullptr;
}

struct bytes walk_identifier(struct walk *w, const yaml_node_t *node, enum identifier_kind kind)
{
    const char *text = walk_text(w, node, identifier_name(kind));
    struct identifier id;

    if (text == nullptr) {
        return bytes_of(nullptr, 0);
    }
    if (!(w->is_command ? identifier_parse : identifier_parse_setting)(kind, text, &id)) {
        add_remark(w->problems, node, id.remark);
        return bytes_of(nullptr, 0);
    }
    if (id.remark[0] != '\0') {
        walk_note(w, node, id.remark);
    }
    return arena_copy(w->arena, identifier_bytes(&id));
}

/* Describes the type of @node for an error message. */
static const char *kind_name(const yaml_node_t *node)
{
    if (yaml_is_null(node)) {
        return "nothing";
    }
    switch (node->type) {
    case YAML_SCALAR_NODE:
        return "a single value";
    case YAML_SEQUENCE_NODE:
        return "a list";
    case YAML_MAPPING_NODE:
        return "a mapping";
    case YAML_NO_NODE:
        break;
    }
    return "nothing";
}

bool walk_is_mapping(struct walk *w, const yaml_node_t *node, const char *what)
{
    if (node->type == YAML_MAPPING_NODE) {
        return true;
    }
    walk_problem(w, node, "here is %s; expected %s, as keys with values", kind_name(node), what);
    return false;
}

bool walk_is_list(struct walk *w, const yaml_node_t *node, const char *what)
{
    if (node->type == YAML_SEQUENCE_NODE) {
        return true;
    }
    walk_problem(w, node, "here is %s; expected a list of %s", kind_name(node), what);
    return false;
}

/* Files that users confuse, with the top-level keys that identify them. */
static const struct known_file {
    const char *keys[2];
    const char *what;
} known_files[] = {
    { { "networks" },        "this is a network.yaml: leasehold settings apply FILE applies it" },
    { { "cluster", "node" }, "this is a node.yaml, which the node reads when it starts"         },
    { { "Dhcp4" },           yaml_error_kea                                                     },
};

static bool has_key_of(const struct walk *w, yaml_node_t *root, const struct known_file *file)
{
    return walk_find(w, root, file->keys[0]) != nullptr ||
           (file->keys[1] != nullptr && walk_find(w, root, file->keys[1]) != nullptr);
}

bool walk_is_other_file(struct walk *w, yaml_node_t *root, const char *own_key)
{
    const struct known_file *other = nullptr;

    for (unsigned i = 0; i < ARRAY_LENGTH(known_files); i++) {
        const struct known_file *file = &known_files[i];

        if (has_key_of(w, root, file)) {
            if (strcmp(file->keys[0], own_key) == 0) {
                return false;
            }
            other = other == nullptr ? file : other;
        }
    }
    if (other != nullptr) {
        walk_problem(w, root, "%s", other->what);
    }
    return other != nullptr;
}

static const struct field *find_field(const struct schema *s, const char *name)
{
    for (unsigned i = 0; i < s->n_fields; i++) {
        if (strcmp(s->fields[i].name, name) == 0) {
            return &s->fields[i];
        }
    }
    return nullptr;
}

static void unknown_key(
    struct walk *w, const yaml_node_t *key, const struct schema *s, const char *name)
{
    char quoted[QUOTE_MAX];
    struct nearest nearest = nearest_of(name);

    for (unsigned i = 0; i < s->n_fields; i++) {
        if (s->fields[i].read != nullptr) {
            nearest_try(&nearest, s->fields[i].name);
        }
    }
    walk_problem(
        w,
        key,
        "%s has no key \"%s\"%s%s%s",
        s->what,
        printable_utf8(bytes_of_text(name), quoted, sizeof quoted),
        nearest.best == nullptr ? "" : "; did you mean \"",
        nearest.best == nullptr ? "" : nearest.best,
        nearest.best == nullptr ? "" : "\"?");
}

bool walk_is_no(const yaml_node_t *node)
{
    const char *text = node->type == YAML_SCALAR_NODE ? (const char *)node->data.scalar.value : "";

    return strcmp(text, "no") == 0 || strcmp(text, "false") == 0;
}

/* Reads one pair of a mapping. @seen has a flag for each field. */
static void walk_pair(
    struct walk *w, const yaml_node_pair_t *pair, const struct schema *s, bool *seen, void *record)
{
    const yaml_node_t *key = walk_node(w, pair->key);
    const char *name = walk_text(w, key, "a key");
    const struct field *f = name == nullptr ? nullptr : find_field(s, name);

    if (name == nullptr) {
        return;
    }
    if (f == nullptr) {
        unknown_key(w, key, s, name);
        return;
    }
    if (seen[f - s->fields]) {
        walk_problem(w, key, "the key \"%s\" appears twice", name);
        return;
    }
    seen[f - s->fields] = true;
    if (f->read != nullptr) {
        const unsigned n_before = w->problems->n;

        f->read(w, walk_node(w, pair->value), f, record);
        for (unsigned i = n_before; i < w->problems->n; i++) {
            struct config_problem *p = problems_at(w->problems, i);

            if (p != nullptr && p->key == nullptr) {
                p->key = f->name;
            }
        }
    } else if (!f->takes_no || !walk_is_no(walk_node(w, pair->value))) {
        walk_problem(w, key, "%s: %s", name, (const char *)f->detail);
    }
}

void walk_mapping(struct walk *w, yaml_node_t *node, const struct schema *s, void *record)
{
    bool seen[64] = { false };

    require(s->n_fields <= ARRAY_LENGTH(seen));
    if (s->defaults != nullptr) {
        memcpy(record, s->defaults, s->size);
    }
    if (!walk_is_mapping(w, node, s->what)) {
        return;
    }
    for (yaml_node_pair_t *p = node->data.mapping.pairs.start; p < node->data.mapping.pairs.top;
         p++) {
        walk_pair(w, p, s, seen, record);
    }
    for (unsigned i = 0; i < s->n_fields; i++) {
        if (s->fields[i].is_required && !seen[i]) {
            walk_problem(w, node, "%s needs the key \"%s\"", s->what, s->fields[i].name);
        }
    }
    if (s->finish != nullptr) {
        s->finish(w, node, record);
    }
}

int walk_document(
    struct bytes text,
    struct arena *arena,
    struct config_problems *problems,
    const struct walk_reader *reader)
{
    yaml_document_t document;
    struct walk w = { .document = &document, .arena = arena, .problems = problems };

    problems->n = 0;

    int r = yaml_text_load(text, problems, &document);

    if (r != 0) {
        return r == YAML_TEXT_INVALID ? WALK_INVALID : r;
    }
    r = reader->read(&w, yaml_document_get_root_node(&document), reader->data);
    yaml_document_delete(&document);
    if (r != 0 || arena->is_exhausted) {
        return ERR_NOMEM;
    }
    problems_sort(problems);
    return problems->n == 0 ? 0 : WALK_INVALID;
}
