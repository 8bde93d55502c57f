#include "server/config/yaml_expand.h"

#include <search.h>
#include <string.h>

#include "base/err.h"

struct expansion {
    struct yaml_written *from;
    yaml_document_t *to;
    struct config_problems *problems;
    size_t nodes, bytes; /* those that were visited, also the keys that a merge leaves out */
    int result;
};

/* Where a node is reached. */
struct way {
    const yaml_node_t *alias; /* the outermost one on the way, or nullptr */
    unsigned depth;
};

/* A mapping of the result, while it is filled. */
struct filling {
    int node;
    void *keys; /* a tree of tsearch(), with the keys that a merge must not set */
};

static int copy(struct expansion *x, int number, struct way way);
static void merge(struct expansion *x, struct filling *into, int number, struct way way);

static const yaml_node_t *node_of(const struct expansion *x, int number)
{
    return yaml_document_get_node(&x->from->document, yaml_written_resolve(x->from, number));
}

static struct config_position position_of(const yaml_node_t *n, struct way way)
{
    return yaml_position((way.alias != nullptr ? way.alias : n)->start_mark);
}

/* Goes to the node @number, and counts it. Returns nullptr if the expansion has failed. */
static const yaml_node_t *enter(struct expansion *x, int number, struct way *way)
{
    const yaml_node_t *n = node_of(x, number);

    if (x->result != 0) {
        return nullptr;
    }
    if (way->alias == nullptr && x->from->sharing[number].target != 0) {
        way->alias = yaml_document_get_node(&x->from->document, number);
    }
    x->nodes++;
    x->bytes += n->type == YAML_SCALAR_NODE ? n->data.scalar.length : 0;
    way->depth += n->type != YAML_SCALAR_NODE;
    if (x->nodes > YAML_NODES_MAX || x->bytes > CONFIG_TEXT_MAX || way->depth > YAML_DEPTH_MAX) {
        problems_add(
            x->problems,
            position_of(n, *way),
            "with its aliases written out, the file has more than %d keys and values, %d bytes or "
            "%d levels",
            YAML_NODES_MAX,
            CONFIG_TEXT_MAX,
            YAML_DEPTH_MAX);
        x->result = YAML_TEXT_INVALID;
        return nullptr;
    }
    return n;
}

static void check_memory(struct expansion *x, bool is_done)
{
    x->result = x->result == 0 && !is_done ? ERR_NOMEM : x->result;
}

/* --- mappings --- */

static int compare_keys(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void keep_key(void *key)
{
    (void)key; /* the written document owns it */
}

/* Records the key of @pair in @into. Returns whether it is new there. */
static bool claim(struct expansion *x, struct filling *into, const yaml_node_pair_t *pair)
{
    const yaml_node_t *key = node_of(x, pair->key);

    if (key->type != YAML_SCALAR_NODE) {
        return true;
    }

    const bool is_new = tfind(key->data.scalar.value, &into->keys, compare_keys) == nullptr;

    check_memory(x, tsearch(key->data.scalar.value, &into->keys, compare_keys) != nullptr);
    return is_new;
}

static void copy_pair(struct expansion *x, int into, const yaml_node_pair_t *pair, struct way way)
{
    const int key = copy(x, pair->key, way);
    const int value = copy(x, pair->value, way);

    if (x->result == 0) {
        check_memory(x, yaml_document_append_mapping_pair(x->to, into, key, value) != 0);
    }
}

static bool is_merge(const struct expansion *x, const yaml_node_pair_t *pair)
{
    return yaml_is_merge_key(yaml_document_get_node(&x->from->document, pair->key));
}

/* Adds the entries of the mapping @n that @into lacks: first its own, and then those it merges. */
static void merge_mapping(
    struct expansion *x, struct filling *into, const yaml_node_t *n, struct way way)
{
    const yaml_node_pair_t *first = n->data.mapping.pairs.start, *end = n->data.mapping.pairs.top;

    for (const yaml_node_pair_t *p = first; p < end && x->result == 0; p++) {
        if (!is_merge(x, p) && claim(x, into, p)) {
            copy_pair(x, into->node, p, way);
        } else {
            (void)enter(x, p->key, &(struct way){ way.alias, way.depth });
        }
    }
    for (const yaml_node_pair_t *p = first; p < end && x->result == 0; p++) {
        if (is_merge(x, p)) {
            merge(x, into, p->value, way);
        }
    }
}

/* Adds what the value of a merge key brings. Of several mappings in a list, the first wins. */
static void merge(struct expansion *x, struct filling *into, int number, struct way way)
{
    const yaml_node_t *n = enter(x, number, &way);

    if (n != nullptr && n->type == YAML_MAPPING_NODE) {
        merge_mapping(x, into, n, way);
    } else if (n != nullptr && n->type == YAML_SEQUENCE_NODE) {
        for (const int *i = n->data.sequence.items.start; i < n->data.sequence.items.top; i++) {
            merge(x, into, *i, way);
        }
    } else if (n != nullptr) {
        problems_add(
            x->problems, position_of(n, way), "<< merges a mapping, or a list of mappings");
        x->result = YAML_TEXT_INVALID;
    }
}

/* A key that is written twice stays so, for the reader to report. */
static void fill_mapping(struct expansion *x, int node, const yaml_node_t *n, struct way way)
{
    const yaml_node_pair_t *first = n->data.mapping.pairs.start, *end = n->data.mapping.pairs.top;
    struct filling into = { .node = node };

    for (const yaml_node_pair_t *p = first; p < end; p++) {
        (void)claim(x, &into, p);
    }
    for (const yaml_node_pair_t *p = first; p < end && x->result == 0; p++) {
        if (is_merge(x, p)) {
            merge(x, &into, p->value, way);
        } else {
            copy_pair(x, node, p, way);
        }
    }
    tdestroy(into.keys, keep_key);
}

/* --- nodes --- */

static void fill_list(struct expansion *x, int node, const yaml_node_t *n, struct way way)
{
    for (const int *i = n->data.sequence.items.start; i < n->data.sequence.items.top; i++) {
        const int item = copy(x, *i, way);

        if (x->result != 0) {
            return;
        }
        check_memory(x, yaml_document_append_sequence_item(x->to, node, item) != 0);
    }
}

static int add_like(yaml_document_t *to, const yaml_node_t *n)
{
    if (n->type == YAML_SEQUENCE_NODE) {
        return yaml_document_add_sequence(to, nullptr, n->data.sequence.style);
    }
    if (n->type == YAML_MAPPING_NODE) {
        return yaml_document_add_mapping(to, nullptr, n->data.mapping.style);
    }
    return yaml_document_add_scalar(
        to, nullptr, n->data.scalar.value, (int)n->data.scalar.length, n->data.scalar.style);
}

/* Returns the copy of the node @number, unless x->result says that it failed. */
static int copy(struct expansion *x, int number, struct way way)
{
    const yaml_node_t *n = enter(x, number, &way);
    const int made = n != nullptr && yaml_written_spend(x->from, n) ? add_like(x->to, n) : 0;

    check_memory(x, made != 0);
    if (made == 0) {
        return 0;
    }

    const yaml_node_t *place = way.alias != nullptr ? way.alias : n;

    yaml_document_get_node(x->to, made)->start_mark = place->start_mark;
    yaml_document_get_node(x->to, made)->end_mark = place->end_mark;
    if (n->type == YAML_SEQUENCE_NODE) {
        fill_list(x, made, n, way);
    } else if (n->type == YAML_MAPPING_NODE) {
        fill_mapping(x, made, n, way);
    }
    return made;
}

bool yaml_expand_is_needed(const struct yaml_written *w)
{
    const yaml_node_t *nodes = w->document.nodes.start;

    for (const yaml_node_t *n = nodes; n < w->document.nodes.top; n++) {
        if (w->sharing[n - nodes + 1].target != 0 || yaml_is_merge_key(n)) {
            return true;
        }
    }
    return false;
}

int yaml_expand(
    struct yaml_written *w, struct config_problems *problems, yaml_document_t *ret_document)
{
    struct expansion x = { .from = w, .to = ret_document, .problems = problems };

    if (!yaml_document_initialize(ret_document, nullptr, nullptr, nullptr, 1, 1)) {
        return ERR_NOMEM;
    }
    (void)copy(&x, 1, (struct way){ .alias = nullptr });
    if (x.result != 0) {
        yaml_document_delete(ret_document);
    }
    return x.result;
}
