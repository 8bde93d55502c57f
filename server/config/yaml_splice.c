#include "server/config/yaml_splice.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/arena.h"
#include "base/array.h"
#include "server/config/yaml_text.h"

/* An "entry" is an item of a list, or a key with its value. Edits of entries are collected, and at
 * the end turned into cuts: ranges of the text, each with what replaces it. */

constexpr int MILESTONE = 64; /* characters */
constexpr int STEP_MAX = 64;  /* of a path */
constexpr int ADDED = INT32_MAX;

struct edit {
    int parent;
    unsigned index;   /* of the entry; ADDED: a new last one */
    const char *yaml; /* the new entry; nullptr: it is removed */
    size_t serial;
};

struct cut {
    size_t from, to;
    const char *text;
    int parent;
    size_t serial;
};

struct yaml_splice {
    char *text; /* ends with a line break */
    size_t n, n_given;
    const char *newline;
    struct yaml_written *written;
    size_t *milestones; /* the offset of every MILESTONEth character; libyaml counts those */
    struct edit *edits;
    struct cut *cuts;
    size_t n_edits, max_edits, n_cuts, max_cuts;
    struct arena arena;
    bool allows_shared, ignores_anchors, has_met_anchor, has_failed;
};

[[gnu::format(printf, 2, 3)]] static const char *format(struct yaml_splice *s, const char *how, ...)
{
    char *text = nullptr;
    va_list values;

    va_start(values, how);

    const int n = vasprintf(&text, how, values);

    va_end(values);
    if (n < 0) {
        s->has_failed = true;
        return "";
    }

    const struct bytes copy = arena_copy(&s->arena, bytes_of(text, (size_t)n + 1));

    free(text);
    return copy.n == 0 ? "" : (const char *)copy.at;
}

/* --- nodes --- */

static const yaml_node_t *node_of(const struct yaml_splice *s, int number)
{
    return yaml_document_get_node(&s->written->document, number);
}

static bool is_type(const struct yaml_splice *s, int number, yaml_node_type_t type)
{
    return node_of(s, number) != nullptr && node_of(s, number)->type == type;
}

static unsigned count_entries(const yaml_node_t *n)
{
    if (n->type == YAML_MAPPING_NODE) {
        return (unsigned)(n->data.mapping.pairs.top - n->data.mapping.pairs.start);
    }
    return n->type == YAML_SEQUENCE_NODE
               ? (unsigned)(n->data.sequence.items.top - n->data.sequence.items.start)
               : 0;
}

static int value_at(const yaml_node_t *n, unsigned i)
{
    return n->type == YAML_MAPPING_NODE ? n->data.mapping.pairs.start[i].value
                                        : n->data.sequence.items.start[i];
}

static bool is_block(const yaml_node_t *n)
{
    return n->type == YAML_MAPPING_NODE    ? n->data.mapping.style != YAML_FLOW_MAPPING_STYLE
           : n->type == YAML_SEQUENCE_NODE ? n->data.sequence.style != YAML_FLOW_SEQUENCE_STYLE
                                           : false;
}

/* Returns the index of @key, or ADDED. */
static unsigned index_of(const struct yaml_splice *s, int mapping, const char *key)
{
    const yaml_node_t *n = node_of(s, mapping);

    for (unsigned i = 0; is_type(s, mapping, YAML_MAPPING_NODE) && i < count_entries(n); i++) {
        const yaml_node_t *name = node_of(s, n->data.mapping.pairs.start[i].key);

        if (name->type == YAML_SCALAR_NODE &&
            strcmp((const char *)name->data.scalar.value, key) == 0) {
            return i;
        }
    }
    return ADDED;
}

/* Returns the value that the merge key of @mapping brings for @key, or 0. */
static int find_merged(const struct yaml_splice *s, int mapping, const char *key)
{
    const unsigned i = index_of(s, mapping, "<<");
    const int merged =
        i == ADDED ? 0 : yaml_written_resolve(s->written, value_at(node_of(s, mapping), i));
    int found = merged == 0 ? 0 : yaml_splice_find(s, merged, key);

    for (unsigned k = 0; found == 0 && k < yaml_splice_length(s, merged); k++) {
        found = yaml_splice_find(s, yaml_splice_item(s, merged, k), key);
    }
    return found;
}

int yaml_splice_find(const struct yaml_splice *s, int mapping, const char *key)
{
    const unsigned i = index_of(s, mapping, key);

    return i == ADDED ? find_merged(s, mapping, key)
                      : yaml_written_resolve(s->written, value_at(node_of(s, mapping), i));
}

unsigned yaml_splice_length(const struct yaml_splice *s, int list)
{
    return is_type(s, list, YAML_SEQUENCE_NODE) ? count_entries(node_of(s, list)) : 0;
}

int yaml_splice_item(const struct yaml_splice *s, int list, unsigned i)
{
    return i < yaml_splice_length(s, list)
               ? yaml_written_resolve(s->written, value_at(node_of(s, list), i))
               : 0;
}

const char *yaml_splice_text(const struct yaml_splice *s, int node)
{
    return is_type(s, node, YAML_SCALAR_NODE) ? (const char *)node_of(s, node)->data.scalar.value
                                              : "";
}

int yaml_splice_at(const struct yaml_splice *s, const char *path)
{
    int node = YAML_SPLICE_ROOT;

    while (*path != '\0') {
        const size_t n = strcspn(path, "/");
        char step[STEP_MAX];

        (void)snprintf(step, sizeof step, "%.*s", (int)n, path);
        node = is_type(s, node, YAML_SEQUENCE_NODE)
                   ? yaml_splice_item(s, node, (unsigned)strtoul(step, nullptr, 10))
                   : yaml_splice_find(s, node, step);
        path += n + (path[n] == '/');
    }
    return node;
}

/* --- places in the text --- */

/* Skips the characters that are in @set, or that are not. With strspn(), AddressSanitizer would
 * check the rest of the text at each call. */
static size_t skip(const struct yaml_splice *s, size_t at, const char *set, bool is_in_set)
{
    while (at < s->n && (strchr(set, s->text[at]) != nullptr) == is_in_set) {
        at++;
    }
    return at;
}

static size_t next_character(const struct yaml_splice *s, size_t at)
{
    do {
        at++;
    } while (at < s->n && (s->text[at] & 0xc0) == 0x80);
    return at;
}

static size_t offset_of(const struct yaml_splice *s, yaml_mark_t mark)
{
    size_t at = s->milestones[mark.index / MILESTONE];

    for (size_t i = 0; i < mark.index % MILESTONE; i++) {
        at = next_character(s, at);
    }
    return at;
}

static size_t next_line(const struct yaml_splice *s, size_t at)
{
    return skip(s, at, "\n", false) + (at < s->n);
}

static size_t after_blanks(const struct yaml_splice *s, size_t at)
{
    return skip(s, at, " \t", true);
}

static size_t before_blanks(const struct yaml_splice *s, size_t at)
{
    while (at > 0 && (s->text[at - 1] == ' ' || s->text[at - 1] == '\t')) {
        at--;
    }
    return at;
}

static bool begins_line(const struct yaml_splice *s, size_t at)
{
    at = before_blanks(s, at);
    return at == 0 || s->text[at - 1] == '\n';
}

/* Returns true if only a comment follows @at on its line. */
static bool ends_line(const struct yaml_splice *s, size_t at)
{
    return strchr("#\r\n", s->text[after_blanks(s, at)]) != nullptr;
}

/* Skips white space and comments. */
static size_t next_token(const struct yaml_splice *s, size_t at)
{
    while (at < s->n && ends_line(s, at)) {
        at = next_line(s, at);
    }
    return after_blanks(s, at);
}

/* The mark at the end of a block lies beyond the comments and empty lines that follow it. */
static size_t end_of(const struct yaml_splice *s, int number)
{
    const yaml_node_t *n = node_of(s, number);

    while (is_block(n)) {
        n = node_of(s, value_at(n, count_entries(n) - 1));
    }

    size_t at = offset_of(s, n->end_mark);

    while (at > 0 && strchr(" \t\r\n", s->text[at - 1]) != nullptr) {
        at--;
    }
    return at;
}

/* Returns the place of the first dash of a list, or of an opening bracket: behind its anchor. */
static size_t content_of(const struct yaml_splice *s, const yaml_node_t *n)
{
    const size_t at = offset_of(s, n->start_mark);

    return s->text[at] == '&' ? next_token(s, skip(s, at, " \t\r\n", false)) : at;
}

/* An item of a block begins at its dash. */
static size_t start_of_entry(const struct yaml_splice *s, const yaml_node_t *parent, unsigned i)
{
    if (parent->type == YAML_MAPPING_NODE) {
        return offset_of(s, node_of(s, parent->data.mapping.pairs.start[i].key)->start_mark);
    }
    if (!is_block(parent)) {
        return offset_of(s, node_of(s, value_at(parent, i))->start_mark);
    }
    return i == 0 ? content_of(s, parent) : next_token(s, end_of(s, value_at(parent, i - 1)));
}

/* Returns the column of the keys or dashes of a block. */
static int indent_of(const struct yaml_splice *s, const yaml_node_t *block)
{
    if (block->type == YAML_MAPPING_NODE) {
        return (int)node_of(s, block->data.mapping.pairs.start->key)->start_mark.column;
    }

    const size_t dash = content_of(s, block);

    return s->text[offset_of(s, block->start_mark)] == '&' ? (int)(dash - before_blanks(s, dash))
                                                           : (int)block->start_mark.column;
}

/* Returns the start of the line after entry @i of a block, and after the comments that are indented
 * below that entry. */
static size_t below_entry(const struct yaml_splice *s, const yaml_node_t *block, unsigned i)
{
    const size_t indent = (size_t)indent_of(s, block);
    size_t end = next_line(s, end_of(s, value_at(block, i)));

    for (size_t at = end; at < s->n && ends_line(s, at); at = next_line(s, at)) {
        const size_t first = after_blanks(s, at);

        if (s->text[first] == '#' && first - at <= indent) {
            break;
        }
        end = s->text[first] == '#' ? next_line(s, at) : end;
    }
    return end;
}

/* Returns @node, or 0 if it is an alias or a pair without braces. */
static int if_own(const struct yaml_splice *s, int node)
{
    const yaml_node_t *n = node_of(s, node);
    const bool is_bare =
        n->type == YAML_MAPPING_NODE && !is_block(n) && s->text[content_of(s, n)] != '{';

    return is_bare || yaml_written_resolve(s->written, node) != node ? 0 : node;
}

int yaml_splice_find_own(const struct yaml_splice *s, int mapping, const char *key)
{
    const unsigned i = index_of(s, mapping, key);

    return i == ADDED ? 0 : if_own(s, value_at(node_of(s, mapping), i));
}

int yaml_splice_own_item(const struct yaml_splice *s, int list, unsigned i)
{
    return i < yaml_splice_length(s, list) ? if_own(s, value_at(node_of(s, list), i)) : 0;
}

bool yaml_splice_is_merged(const struct yaml_splice *s, int mapping, const char *key)
{
    return find_merged(s, mapping, key) != 0;
}

bool yaml_splice_is_block(const struct yaml_splice *s, int node)
{
    return node_of(s, node) != nullptr && is_block(node_of(s, node));
}

struct config_position yaml_splice_position(const struct yaml_splice *s, int node)
{
    const yaml_node_t *n = node_of(s, node);

    if (n->type == YAML_MAPPING_NODE && is_block(n)) {
        n = node_of(s, n->data.mapping.pairs.start->key);
    }
    return yaml_position(n->start_mark);
}

struct bytes yaml_splice_lines(const struct yaml_splice *s, int list, unsigned i)
{
    const size_t from = before_blanks(s, start_of_entry(s, node_of(s, list), i));

    return bytes_of(s->text + from, below_entry(s, node_of(s, list), i) - from);
}

/* --- edits --- */

/* Returns @yaml with @newline between its lines, and all but the first indented by @n more. */
static const char *indented(struct yaml_splice *s, const char *yaml, const char *newline, int n)
{
    size_t size = 1;

    for (const char *c = yaml; *c != '\0'; c++) {
        size += *c == '\n' ? strlen(newline) + (size_t)n : 1;
    }

    char *text = arena_array(&s->arena, size, 1);
    char *end = text;

    for (const char *c = yaml; text != nullptr && *c != '\0'; c++) {
        if (*c != '\n') {
            *end++ = *c;
        } else {
            const size_t blanks = c[1] == '\n' ? 0 : (size_t)n;

            end = (char *)memset(stpcpy(end, newline), ' ', blanks) + blanks;
        }
    }
    return text == nullptr ? "" : text;
}

/* Returns the whole lines of a new entry of @block. */
static const char *entry_lines(struct yaml_splice *s, const yaml_node_t *block, const char *yaml)
{
    const int indent = indent_of(s, block);
    const char *dash = block->type == YAML_SEQUENCE_NODE ? "- " : "";
    const char *lines = indented(s, yaml, s->newline, indent + (int)strlen(dash));

    return format(s, "%*s%s%s%s", indent, "", dash, lines, s->newline);
}

void yaml_splice_allow_shared(struct yaml_splice *s)
{
    s->allows_shared = true;
}

void yaml_splice_ignore_anchors(struct yaml_splice *s)
{
    s->ignores_anchors = true;
}

bool yaml_splice_has_met_anchor(const struct yaml_splice *s)
{
    return s->has_met_anchor;
}

/* Records if an anchor stands in the way of an edit of entry @i of @parent, which may be ADDED. */
static void check_anchors(struct yaml_splice *s, int parent, unsigned i)
{
    const struct yaml_sharing *sharing = s->written->sharing;

    if (s->ignores_anchors) {
        return;
    }
    s->has_met_anchor |= (sharing[parent].is_shared && !(s->allows_shared && i != ADDED)) ||
                         (i != ADDED && sharing[value_at(node_of(s, parent), i)].holds_anchor);
}

static void add_edit(struct yaml_splice *s, int parent, unsigned index, const char *yaml)
{
    check_anchors(s, parent, index);
    if (!ARRAY_RESERVE(s->edits, s->max_edits, s->n_edits + 1)) {
        s->has_failed = true;
        return;
    }
    s->edits[s->n_edits] = (struct edit){ parent, index, yaml, s->n_edits };
    s->n_edits++;
}

static void cut(struct yaml_splice *s, int parent, size_t from, size_t to, const char *text)
{
    if (!ARRAY_RESERVE(s->cuts, s->max_cuts, s->n_cuts + 1)) {
        s->has_failed = true;
        return;
    }
    s->cuts[s->n_cuts] = (struct cut){ from, to, text, parent, s->n_cuts };
    s->n_cuts++;
}

static void replace_value(struct yaml_splice *s, int parent, unsigned i, const char *yaml)
{
    const yaml_node_t *p = node_of(s, parent);
    const yaml_node_t *value = node_of(s, value_at(p, i));
    const size_t from = offset_of(s, value->start_mark);
    const size_t last = end_of(s, value_at(p, i));
    const size_t to = is_block(value) ? skip(s, last, "\r\n", false) : last; /* with its comments */

    check_anchors(s, parent, i);
    if (p->type == YAML_SEQUENCE_NODE && strchr(yaml, '\n') != nullptr) {
        const size_t line = before_blanks(s, start_of_entry(s, p, i));

        cut(s, parent, line, below_entry(s, p, i), entry_lines(s, p, yaml));
    } else if (p->type == YAML_MAPPING_NODE && yaml[0] == '\n') {
        const size_t end = skip(s, to, "\r\n", false); /* after a comment */

        cut(s, parent, end_of(s, p->data.mapping.pairs.start[i].key), to, ":");
        cut(s, value_at(p, i), end, end, indented(s, yaml, s->newline, indent_of(s, p)));
    } else if (p->type == YAML_MAPPING_NODE && (is_block(value) || from >= to)) {
        cut(s, parent, end_of(s, p->data.mapping.pairs.start[i].key), to, format(s, ": %s", yaml));
    } else {
        cut(s, parent, from, to, format(s, "%s", yaml));
    }
}

void yaml_splice_set(struct yaml_splice *s, int mapping, const char *key, const char *yaml)
{
    const unsigned i = index_of(s, mapping, key);

    if (!is_type(s, mapping, YAML_MAPPING_NODE)) {
        s->has_failed = true;
    } else if (yaml == nullptr && !s->ignores_anchors && find_merged(s, mapping, key) != 0) {
        s->has_met_anchor = true;
    } else if (i != ADDED && yaml != nullptr) {
        replace_value(s, mapping, i, yaml);
    } else if (yaml != nullptr) {
        add_edit(s, mapping, i, format(s, "%s:%s%s", key, yaml[0] == '\n' ? "" : " ", yaml));
    } else if (i != ADDED) {
        add_edit(s, mapping, i, nullptr);
    }
}

void yaml_splice_replace(struct yaml_splice *s, int list, unsigned i, const char *yaml)
{
    if (i >= yaml_splice_length(s, list)) {
        s->has_failed = true;
    } else if (yaml == nullptr) {
        add_edit(s, list, i, nullptr);
    } else {
        replace_value(s, list, i, yaml);
    }
}

/* In a block, the comments above item @i stay with it. */
void yaml_splice_insert(struct yaml_splice *s, int list, unsigned i, const char *yaml)
{
    const yaml_node_t *p = node_of(s, list);
    const unsigned n = yaml_splice_length(s, list);

    if (n == 0 || i > n) {
        s->has_failed = true;
        return;
    }
    check_anchors(s, list, ADDED);
    if (i == n) {
        add_edit(s, list, ADDED, format(s, "%s", yaml));
    } else if (is_block(p)) { /* the node before a list is its key */
        const size_t at = i > 0 ? below_entry(s, p, i - 1) : next_line(s, end_of(s, list - 1));

        cut(s, list, at, at, entry_lines(s, p, yaml));
    } else {
        const size_t at = start_of_entry(s, p, i);
        const char *gap = begins_line(s, at)
                              ? indented(s, "\n", s->newline, (int)(at - before_blanks(s, at)))
                              : " ";

        cut(s, list, at, at, format(s, "%s,%s", yaml, gap));
    }
}

struct rewriting {
    const char *const *kept;
    yaml_rewriter *rewrite;
    void *data;
};

static void rewrite_scalar(struct yaml_splice *s, int number, const struct rewriting *how)
{
    const size_t from = offset_of(s, node_of(s, number)->start_mark);
    const size_t to = offset_of(s, node_of(s, number)->end_mark);
    char *written = strndup(s->text + from, to - from), *text = nullptr;
    size_t n = 0;
    FILE *out = written == nullptr ? nullptr : open_memstream(&text, &n);

    if (out != nullptr) {
        how->rewrite(how->data, written, out);
    }
    if (out == nullptr || fclose(out) != 0 || text == nullptr) {
        s->has_failed = true;
    } else if (strcmp(text, written) != 0) {
        cut(s, number, from, to, format(s, "%s", text));
    }
    free(text);
    free(written);
}

static void rewrite_node(struct yaml_splice *s, int number, const struct rewriting *how)
{
    const yaml_node_t *n = node_of(s, number);

    if (yaml_splice_text(s, number)[0] != '\0') {
        rewrite_scalar(s, number, how);
    }
    for (unsigned i = 0; n != nullptr && i < count_entries(n); i++) {
        const char *const *kept = how->kept;
        const int key = n->type == YAML_MAPPING_NODE ? n->data.mapping.pairs.start[i].key : 0;

        while (*kept != nullptr && strcmp(*kept, yaml_splice_text(s, key)) != 0) {
            kept++;
        }
        if (*kept == nullptr) {
            rewrite_node(s, value_at(n, i), how);
        }
    }
}

void yaml_splice_rewrite(
    struct yaml_splice *s, const char *const *kept, yaml_rewriter *rewrite, void *data)
{
    rewrite_node(s, YAML_SPLICE_ROOT, &(struct rewriting){ kept, rewrite, data });
}

/* Returns the @n @items, with @between each two of them. */
static const char *join(
    struct yaml_splice *s, const char *const *items, size_t n, const char *between)
{
    size_t size = 1;

    for (size_t i = 0; i < n; i++) {
        size += strlen(items[i]) + strlen(between);
    }

    char *text = arena_array(&s->arena, size, 1);
    char *end = text;

    for (size_t i = 0; text != nullptr && i < n; i++) {
        end = stpcpy(stpcpy(end, i == 0 ? "" : between), items[i]);
    }
    return text == nullptr ? "" : text;
}

void yaml_splice_append(
    struct yaml_splice *s, int mapping, const char *key, const char *const *items, size_t n)
{
    const int list = yaml_splice_find(s, mapping, key);
    const yaml_node_t *parent = node_of(s, mapping);

    if (yaml_splice_length(s, list) > 0) {
        for (size_t i = 0; i < n; i++) {
            add_edit(s, list, ADDED, format(s, "%s", items[i]));
        }
    } else if (
        !is_type(s, mapping, YAML_MAPPING_NODE) || !is_block(parent) ||
        (list != 0 && !s->ignores_anchors &&
         (s->written->sharing[list].is_shared || index_of(s, mapping, key) == ADDED))) {
        yaml_splice_set(s, mapping, key, format(s, "[%s]", join(s, items, n, ", ")));
    } else {
        const char **lines = (const char **)arena_array(&s->arena, n, sizeof *lines);

        for (size_t i = 0; lines != nullptr && i < n; i++) {
            lines[i] = indented(s, items[i], "\n", 4);
        }
        if (lines != nullptr) {
            yaml_splice_set(s, mapping, key, format(s, "\n  - %s", join(s, lines, n, "\n  - ")));
        }
    }
}

/* --- from the edits of one list or mapping to cuts --- */

struct group {
    int number;
    const yaml_node_t *node;
    const struct edit *at; /* the removals by index, and then the additions */
    unsigned n_removed, n;
};

/* Gives the key of @g, which has lost all entries, an empty value. */
static void leave_empty(struct yaml_splice *s, const struct group *g)
{
    const yaml_node_t *key = node_of(s, g->number - 1); /* libyaml numbers nodes as it reads them */
    const size_t colon = key == nullptr ? 0 : after_blanks(s, offset_of(s, key->end_mark));

    s->has_failed = s->has_failed || s->text[colon] != ':';
    cut(s, g->number, colon + 1, colon + 1, g->node->type == YAML_MAPPING_NODE ? " {}" : " []");
}

static void cut_block(struct yaml_splice *s, const struct group *g)
{
    const unsigned n_entries = count_entries(g->node);
    const size_t end = below_entry(s, g->node, n_entries - 1);

    for (unsigned k = 0; k < g->n_removed; k++) {
        const unsigned i = g->at[k].index;
        const size_t from = start_of_entry(s, g->node, i);
        const size_t to = next_line(s, end_of(s, value_at(g->node, i)));
        const bool next_stays = i + 1 < n_entries && (k + 1 == g->n || g->at[k + 1].index > i + 1);

        if (begins_line(s, from)) {
            cut(s, g->number, before_blanks(s, from), to, "");
        } else if (next_stays && !ends_line(s, to)) { /* the next entry moves up to the dash */
            cut(s, g->number, from, after_blanks(s, to), "");
        } else {
            cut(s, g->number, before_blanks(s, from), to, s->newline);
        }
    }
    for (unsigned k = g->n_removed; k < g->n; k++) {
        cut(s, g->number, end, end, entry_lines(s, g->node, g->at[k].yaml));
    }
    if (g->n_removed == n_entries && g->n == g->n_removed) {
        leave_empty(s, g);
    }
}

/* Returns the place of the comma after entry @i, or 0 if it has none. */
static size_t comma_after(const struct yaml_splice *s, const yaml_node_t *parent, unsigned i)
{
    const size_t at = next_token(s, end_of(s, value_at(parent, i)));

    return s->text[at] == ',' ? at : 0;
}

/* Removes entry @i with its comma. If @is_at_end, no entry stays behind it. */
static void cut_flow_entry(struct yaml_splice *s, const struct group *g, unsigned i, bool is_at_end)
{
    const size_t from = start_of_entry(s, g->node, i);
    const size_t comma = comma_after(s, g->node, i);
    const size_t to = comma != 0 ? comma + 1 : end_of(s, value_at(g->node, i));

    if (begins_line(s, from) && ends_line(s, to)) {
        cut(s, g->number, before_blanks(s, from), next_line(s, to), "");
    } else if (is_at_end) {
        cut(s, g->number, begins_line(s, from) ? from : before_blanks(s, from), to, "");
    } else {
        cut(s, g->number, from, ends_line(s, to) ? to : after_blanks(s, to), "");
    }
}

/* Adds the new entries behind entry @last, which is the last one that stays. The list ends with a
 * comma only if it did so before. */
static void cut_flow_end(struct yaml_splice *s, const struct group *g, unsigned last)
{
    const size_t from = start_of_entry(s, g->node, last);
    const size_t end = end_of(s, value_at(g->node, last));
    const size_t comma = comma_after(s, g->node, last);
    const bool ends_with_comma = comma_after(s, g->node, count_entries(g->node) - 1) != 0;
    const size_t after = comma != 0 ? comma + 1 : end;

    if (g->n == g->n_removed || !begins_line(s, from) || !ends_line(s, after)) {
        for (unsigned k = g->n_removed; k < g->n; k++) {
            cut(s, g->number, end, end, format(s, ", %s", g->at[k].yaml));
        }
        if (comma != 0 && !ends_with_comma) {
            cut(s, g->number, comma, after, "");
        }
        return;
    }

    const int indent = (int)(from - before_blanks(s, from));
    const size_t at = next_line(s, after);

    cut(s, g->number, end, end, comma == 0 ? "," : "");
    for (unsigned k = g->n_removed; k < g->n; k++) {
        const char *more = k + 1 < g->n || ends_with_comma ? "," : "";

        cut(s,
            g->number,
            at,
            at,
            format(s, "%*s%s%s%s", indent, "", g->at[k].yaml, more, s->newline));
    }
}

static void cut_flow(struct yaml_splice *s, const struct group *g)
{
    const size_t inside = content_of(s, g->node) + 1;
    unsigned n_before_end = count_entries(g->node); /* up to the last entry that stays */

    for (unsigned k = g->n_removed; k-- > 0;) {
        const bool is_at_end = g->at[k].index + 1 == n_before_end;

        n_before_end -= is_at_end;
        cut_flow_entry(s, g, g->at[k].index, is_at_end);
    }
    if (n_before_end > 0) {
        cut_flow_end(s, g, n_before_end - 1);
    }
    for (unsigned k = g->n_removed; n_before_end == 0 && k < g->n; k++) {
        cut(s,
            g->number,
            inside,
            inside,
            format(s, "%s%s", k == g->n_removed ? "" : ", ", g->at[k].yaml));
    }
}

static int order(size_t a, size_t b)
{
    return (a > b) - (a < b);
}

static int compare_edits(const void *one, const void *other)
{
    const struct edit *a = one, *b = other;

    return a->parent != b->parent ? a->parent - b->parent
           : a->index != b->index ? order(a->index, b->index)
                                  : order(a->serial, b->serial);
}

/* At one place, the end of an inner list or mapping comes before that of the one around it. */
static int compare_cuts(const void *one, const void *other)
{
    const struct cut *a = one, *b = other;

    return a->from != b->from       ? order(a->from, b->from)
           : a->to != b->to         ? order(a->to, b->to)
           : a->parent != b->parent ? b->parent - a->parent
                                    : order(a->serial, b->serial);
}

/* Keeps one of equal replacements, which a shared value gets from each of its places. */
static void drop_repeated_cuts(struct yaml_splice *s)
{
    size_t n = 0;

    FOREACH(c, s->cuts, s->n_cuts) {
        const struct cut *last = n == 0 ? nullptr : &s->cuts[n - 1];

        if (last == nullptr || c->from == c->to || c->from != last->from || c->to != last->to ||
            strcmp(c->text, last->text) != 0) {
            s->cuts[n++] = *c;
        }
    }
    s->n_cuts = n;
}

static void cut_all(struct yaml_splice *s)
{
    if (s->n_edits > 0) {
        qsort(s->edits, s->n_edits, sizeof *s->edits, compare_edits);
    }
    for (size_t i = 0; i < s->n_edits;) {
        struct group g = { s->edits[i].parent, node_of(s, s->edits[i].parent), &s->edits[i], 0, 0 };

        for (; i < s->n_edits && s->edits[i].parent == g.number; i++, g.n++) {
            g.n_removed += s->edits[i].yaml == nullptr;
        }
        (is_block(g.node) ? cut_block : cut_flow)(s, &g);
    }
    if (s->n_cuts > 0) {
        qsort(s->cuts, s->n_cuts, sizeof *s->cuts, compare_cuts);
    }
    if (s->n_cuts > 0 && s->allows_shared) {
        drop_repeated_cuts(s);
    }
}

/* --- the text --- */

/* Returns nullptr if two cuts overlap. */
static char *write_text(const struct yaml_splice *s)
{
    size_t size = s->n + 1;
    size_t at = 0;

    for (const struct cut *c = s->cuts; c < s->cuts + s->n_cuts; at = c++->to) {
        if (c->from < at || c->to < c->from) {
            return nullptr;
        }
        size += strlen(c->text);
    }

    char *text = malloc(size);
    char *end = text;

    if (text == nullptr) {
        return nullptr;
    }
    at = 0;
    for (const struct cut *c = s->cuts; c < s->cuts + s->n_cuts; at = c++->to) {
        end = stpcpy(mempcpy(end, s->text + at, c->from - at), c->text);
    }
    *(char *)mempcpy(end, s->text + at, (s->n_cuts == 0 ? s->n_given : s->n) - at) = '\0';
    return text;
}

void yaml_splice_free(struct yaml_splice *s)
{
    if (s == nullptr) {
        return;
    }
    if (s->written != nullptr) {
        yaml_written_deinit(s->written);
    }
    free(s->edits);
    free(s->cuts);
    arena_deinit(&s->arena);
    free(s);
}

char *yaml_splice_end(struct yaml_splice *s)
{
    if (!s->has_met_anchor) {
        cut_all(s);
    }

    char *text =
        s->has_failed || s->has_met_anchor || s->arena.is_exhausted ? nullptr : write_text(s);

    yaml_splice_free(s);
    return text;
}

static bool load(struct yaml_splice *s, struct bytes text)
{
    struct config_problems *ignored = arena_array(&s->arena, 1, sizeof *ignored);
    struct yaml_written *written = arena_alloc(&s->arena, sizeof *written);
    const char *first_break = text.n == 0 ? nullptr : memchr(text.at, '\n', text.n);

    s->newline =
        first_break != nullptr && first_break > (const char *)text.at && first_break[-1] == '\r'
            ? "\r\n"
            : "\n";
    s->text = arena_array(&s->arena, text.n + sizeof "\r\n", 1);
    s->milestones = arena_array(&s->arena, text.n / MILESTONE + 2, sizeof *s->milestones);
    if (s->arena.is_exhausted || text.n == 0) {
        return false;
    }
    memcpy(s->text, text.at, text.n);
    s->n_given = text.n;
    s->n =
        (size_t)(stpcpy(s->text + text.n, text.at[text.n - 1] == '\n' ? "" : s->newline) - s->text);
    if (yaml_text_load_written(bytes_of(s->text, s->n), ignored, written) != 0) {
        return false;
    }
    s->written = written;
    for (size_t i = 0, at = text.n - config_without_bom(text).n; at <= s->n; i++) {
        if (i % MILESTONE == 0) {
            s->milestones[i / MILESTONE] = at;
        }
        at = next_character(s, at);
    }
    return true;
}

struct yaml_splice *yaml_splice_new(struct bytes text)
{
    struct yaml_splice *s = calloc(1, sizeof *s);

    if (s == nullptr) {
        return nullptr;
    }
    arena_init(&s->arena);
    if (!load(s, text)) {
        yaml_splice_free(s);
        return nullptr;
    }
    return s;
}
