#include "server/config/yaml_text.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "base/printable.h"
#include "server/config/read_file.h"
#include "server/config/yaml_error.h"
#include "server/config/yaml_expand.h"
#include "server/config/yaml_pairs.h"

constexpr int QUOTE_MAX = 64;

/* The bytes of memory that reading takes on a 64-bit host, for yaml_text_fits(). */
constexpr int COST_OF_SCALAR = 200;
constexpr int COST_OF_COLLECTION = 320;
constexpr int COST_OF_ANCHOR = 100;
constexpr int COST_OF_ITEM = 380;     /* of a list: its record, such as a struct reservation */
constexpr int COST_OF_TEXT_BYTE = 4;  /* the copies of the whole text, and libyaml's buffers */
constexpr int COST_OF_VALUE_BYTE = 4; /* the copies of a value, each time that it stands */

struct anchor {
    const char *name;
    int node;
};

struct builder {
    struct config_problems *problems;
    struct yaml_written *w;
    size_t max_sharing;
    void *anchors; /* a tree of tsearch() */

    struct {
        int node;
        int key;            /* of a mapping: the one that waits for its value, or 0 */
    } open[YAML_DEPTH_MAX]; /* the lists and mappings around the next node */

    unsigned depth, nodes, documents;
    bool is_over; /* a limit was exceeded: stop reading */
};

struct config_position yaml_position(yaml_mark_t mark)
{
    return (struct config_position){ (unsigned)mark.line + 1, (unsigned)mark.column + 1 };
}

bool yaml_is_merge_key(const yaml_node_t *key)
{
    return key->type == YAML_SCALAR_NODE && key->data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
           strcmp((const char *)key->data.scalar.value, "<<") == 0;
}

bool yaml_is_null(const yaml_node_t *node)
{
    if (node->type != YAML_SCALAR_NODE || node->data.scalar.style != YAML_PLAIN_SCALAR_STYLE) {
        return false;
    }

    const char *text = (const char *)node->data.scalar.value;

    return text[0] == '\0' || strcmp(text, "~") == 0 || strcmp(text, "null") == 0;
}

int yaml_written_resolve(const struct yaml_written *w, int number)
{
    return number != 0 && w->sharing[number].target != 0 ? w->sharing[number].target : number;
}

bool yaml_written_spend(struct yaml_written *w, const yaml_node_t *n)
{
    w->room -= n->type == YAML_SCALAR_NODE
                   ? COST_OF_SCALAR + (int64_t)n->data.scalar.length * COST_OF_VALUE_BYTE
                   : COST_OF_COLLECTION;
    return w->room >= 0;
}

/* --- anchors and aliases --- */

static int compare_anchors(const void *a, const void *b)
{
    return strcmp(((const struct anchor *)a)->name, ((const struct anchor *)b)->name);
}

static struct anchor *find_anchor(const struct builder *b, const yaml_char_t *name)
{
    void *found = tfind(&(struct anchor){ (const char *)name, 0 }, &b->anchors, compare_anchors);

    return found == nullptr ? nullptr : *(struct anchor **)found;
}

static int add_anchor(struct builder *b, const yaml_char_t *name, int node)
{
    const size_t size = strlen((const char *)name) + 1;
    struct anchor *a = find_anchor(b, name);

    b->w->sharing[node].is_shared = b->w->sharing[node].holds_anchor = true;
    for (unsigned i = 0; i < b->depth; i++) {
        b->w->sharing[b->open[i].node].holds_anchor = true;
    }
    if (a != nullptr) {
        a->node = node; /* an alias means the latest anchor of its name */
        return 0;
    }
    b->w->room -= COST_OF_ANCHOR;
    a = malloc(sizeof *a + size);
    if (a == nullptr) {
        return ERR_NOMEM;
    }
    *a = (struct anchor){ memcpy(a + 1, name, size), node };
    if (tsearch(a, &b->anchors, compare_anchors) == nullptr) {
        free(a);
        return ERR_NOMEM;
    }
    return 0;
}

/* Returns the node that the alias @e repeats, or 0 after reporting an error. */
static int target_of(struct builder *b, const yaml_event_t *e)
{
    const struct anchor *a = find_anchor(b, e->data.alias.anchor);
    const struct config_position at = yaml_position(e->start_mark);
    char name[QUOTE_MAX];

    (void)printable_utf8(bytes_of_text((const char *)e->data.alias.anchor), name, sizeof name);
    if (a == nullptr) {
        problems_add(
            b->problems,
            at,
            "no anchor &%s comes before this alias; a text that begins with * needs quotes",
            name);
        return 0;
    }
    for (unsigned i = 0; i < b->depth; i++) {
        if (b->open[i].node == a->node) {
            problems_add(b->problems, at, "the alias *%s stands inside its own anchor", name);
            return 0;
        }
    }
    return a->node;
}

/* --- nodes --- */

/* Returns false after reporting that the node which @e begins would exceed a limit. */
static bool has_room(struct builder *b, const yaml_event_t *e, bool has_entries)
{
    const struct config_position at = yaml_position(e->start_mark);

    if (has_entries && b->depth == YAML_DEPTH_MAX) {
        problems_add(b->problems, at, "nested deeper than %d levels", YAML_DEPTH_MAX);
        return false;
    }
    if (++b->nodes > YAML_NODES_MAX) {
        problems_add(
            b->problems,
            at,
            "the file has more than %d keys and values: add reservations by command instead "
            "(leasehold reservation add, leasehold lease import)",
            YAML_NODES_MAX);
        return false;
    }
    return true;
}

struct begun {
    int node; /* 0: out of memory */
    const yaml_char_t *anchor, *tag;
};

static struct begun make_node(yaml_document_t *d, const yaml_event_t *e)
{
    if (e->type == YAML_SEQUENCE_START_EVENT) {
        return (struct begun){ yaml_document_add_sequence(d, nullptr, e->data.sequence_start.style),
                               e->data.sequence_start.anchor,
                               e->data.sequence_start.tag };
    }
    if (e->type == YAML_MAPPING_START_EVENT) {
        return (struct begun){ yaml_document_add_mapping(d, nullptr, e->data.mapping_start.style),
                               e->data.mapping_start.anchor,
                               e->data.mapping_start.tag };
    }
    if (e->type == YAML_ALIAS_EVENT) {
        return (
            struct begun){ .node = yaml_document_add_scalar(
                               d, nullptr, (const yaml_char_t *)"", 0, YAML_PLAIN_SCALAR_STYLE) };
    }

    const int n = (int)e->data.scalar.length;

    return (struct begun){
        yaml_document_add_scalar(d, nullptr, e->data.scalar.value, n, e->data.scalar.style),
        e->data.scalar.anchor,
        e->data.scalar.tag,
    };
}

/* Puts @node into the list or mapping around it. Returns false when out of memory. */
static bool attach(struct builder *b, int node)
{
    yaml_document_t *d = &b->w->document;
    const int parent = b->open[b->depth - 1].node, key = b->open[b->depth - 1].key;

    b->w->sharing[node].is_shared = b->w->sharing[parent].is_shared;
    if (yaml_document_get_node(d, parent)->type == YAML_SEQUENCE_NODE) {
        return yaml_document_append_sequence_item(d, parent, node) != 0;
    }
    b->open[b->depth - 1].key = key == 0 ? node : 0;
    return key == 0 || yaml_document_append_mapping_pair(d, parent, key, node) != 0;
}

static int begin_node(struct builder *b, const yaml_event_t *e)
{
    const bool has_entries = e->type != YAML_SCALAR_EVENT && e->type != YAML_ALIAS_EVENT;

    if (!has_room(b, e, has_entries)) {
        b->is_over = true;
        return 0;
    }

    const struct begun n = make_node(&b->w->document, e);

    if (n.node == 0 || !yaml_written_spend(b->w, yaml_document_get_node(&b->w->document, n.node)) ||
        !ARRAY_RESERVE(b->w->sharing, b->max_sharing, (size_t)n.node + 1)) {
        return ERR_NOMEM;
    }
    yaml_document_get_node(&b->w->document, n.node)->start_mark = e->start_mark;
    yaml_document_get_node(&b->w->document, n.node)->end_mark = e->end_mark;
    b->w->sharing[n.node] =
        (struct yaml_sharing){ .target = e->type == YAML_ALIAS_EVENT ? target_of(b, e) : 0 };
    if (n.tag != nullptr) {
        problems_add(
            b->problems,
            yaml_position(e->start_mark),
            "tags are not supported; write the value without one");
    }
    if ((b->depth > 0 && !attach(b, n.node)) ||
        (n.anchor != nullptr && add_anchor(b, n.anchor, n.node) != 0)) {
        return ERR_NOMEM;
    }
    if (has_entries) {
        b->open[b->depth].node = n.node;
        b->open[b->depth++].key = 0;
    }
    return 0;
}

static int take_event(struct builder *b, const yaml_event_t *e)
{
    switch (e->type) {
    case YAML_ALIAS_EVENT:
    case YAML_SCALAR_EVENT:
    case YAML_SEQUENCE_START_EVENT:
    case YAML_MAPPING_START_EVENT:
        return begin_node(b, e);
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT:
        yaml_document_get_node(&b->w->document, b->open[--b->depth].node)->end_mark = e->end_mark;
        break;
    case YAML_DOCUMENT_START_EVENT:
        if (++b->documents > 1) {
            problems_add(
                b->problems,
                yaml_position(e->start_mark),
                "a second document begins here; expected one");
            b->is_over = true;
        }
        break;
    case YAML_STREAM_END_EVENT:
        if (b->documents == 0) {
            problems_add(b->problems, (struct config_position){}, "the file is empty");
        }
        b->is_over = true;
        break;
    case YAML_NO_EVENT:
    case YAML_STREAM_START_EVENT:
    case YAML_DOCUMENT_END_EVENT:
        break;
    }
    return 0;
}

/* --- the text --- */

/* Returns whether a line of @text may begin with the directive %TAG. libyaml compares each of these
 * with all before it, and copies its text into every tag. */
static bool declares_tags(struct bytes text)
{
    static const char directive[] = "%TAG";

    for (size_t i = 0; i + strlen(directive) <= text.n; i++) {
        if (text.at[i] == '%' && memcmp(text.at + i, directive, strlen(directive)) == 0 &&
            (i == 0 || text.at[i - 1] < ' ' || text.at[i - 1] > '~')) {
            return true;
        }
    }
    return false;
}

static int build(struct bytes text, struct config_problems *problems, struct yaml_written *w)
{
    struct builder b = { .problems = problems, .w = w };
    const unsigned before = problems->n;
    yaml_parser_t parser;
    int r = 0;

    if (!yaml_parser_initialize(&parser)) {
        return ERR_NOMEM;
    }
    text = config_without_bom(text); /* libyaml would count it as a column */
    yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&parser, text.n == 0 ? (const uint8_t *)"" : text.at, text.n);
    while (r == 0 && !b.is_over) {
        yaml_event_t e;

        if (!yaml_parser_parse(&parser, &e)) {
            r = yaml_error_add(&parser, problems);
            break;
        }
        r = take_event(&b, &e);
        yaml_event_delete(&e);
    }
    tdestroy(b.anchors, free);
    yaml_parser_delete(&parser);
    return r == 0 && problems->n != before ? YAML_TEXT_INVALID : r;
}

void yaml_written_deinit(struct yaml_written *w)
{
    yaml_document_delete(&w->document);
    free(w->sharing);
}

/* Like yaml_text_load_written(), within ret_written->room. Beyond that it returns ERR_NOMEM. */
static int load_written(
    struct bytes text, struct config_problems *problems, struct yaml_written *ret_written)
{
    if (text.n > CONFIG_TEXT_MAX) {
        problems_add(
            problems,
            (struct config_position){},
            "the file has %zu bytes; at most %d are read",
            text.n,
            CONFIG_TEXT_MAX);
        return YAML_TEXT_INVALID;
    }
    if (declares_tags(text)) {
        problems_add(
            problems, (struct config_position){}, "tags are not supported; remove the line %%TAG");
        return YAML_TEXT_INVALID;
    }
    ret_written->sharing = nullptr;
    ret_written->room -= (int64_t)text.n * COST_OF_TEXT_BYTE;
    if (ret_written->room < 0 ||
        !yaml_document_initialize(&ret_written->document, nullptr, nullptr, nullptr, 1, 1)) {
        return ERR_NOMEM;
    }

    uint8_t *joined = yaml_pairs_join(text);
    const int r = build(joined != nullptr ? bytes_of(joined, text.n) : text, problems, ret_written);

    if (r != 0) {
        yaml_written_deinit(ret_written);
    } else if (joined != nullptr) {
        yaml_pairs_clean(&ret_written->document);
    }
    free(joined);
    return r;
}

int yaml_text_load_written(
    struct bytes text, struct config_problems *problems, struct yaml_written *ret_written)
{
    ret_written->room = INT64_MAX;
    return load_written(text, problems, ret_written);
}

/* Like yaml_text_load(), within w->room. Nothing else of @w is valid afterwards. */
static int load(
    struct bytes text,
    struct config_problems *problems,
    struct yaml_written *w,
    yaml_document_t *ret_document)
{
    int r = load_written(text, problems, w);

    if (r != 0) {
        return r;
    }
    if (yaml_expand_is_needed(w)) {
        r = yaml_expand(w, problems, ret_document);
        yaml_document_delete(&w->document);
    } else {
        *ret_document = w->document; /* a copy would double the memory for a large file */
    }
    free(w->sharing);
    return r;
}

int yaml_text_load(
    struct bytes text, struct config_problems *problems, yaml_document_t *ret_document)
{
    return load(text, problems, &(struct yaml_written){ .room = INT64_MAX }, ret_document);
}

bool yaml_text_fits(struct bytes text, uint64_t budget)
{
    struct config_problems *ignored = calloc(1, sizeof *ignored);
    struct yaml_written w = { .room = budget < INT64_MAX ? (int64_t)budget : INT64_MAX };
    yaml_document_t document;
    const int r = ignored == nullptr ? ERR_NOMEM : load(text, ignored, &w, &document);

    free(ignored);
    if (r != 0) {
        return r == YAML_TEXT_INVALID;
    }
    for (const yaml_node_t *n = document.nodes.start; n < document.nodes.top; n++) {
        if (n->type == YAML_SEQUENCE_NODE) {
            w.room -=
                (int64_t)(n->data.sequence.items.top - n->data.sequence.items.start) * COST_OF_ITEM;
        }
    }
    yaml_document_delete(&document);
    return w.room >= 0;
}
