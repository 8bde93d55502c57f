#include "server/config/yaml_edit.h"

#include <stdlib.h>
#include <string.h>

#include "server/config/yaml_out.h"
#include "server/config/yaml_text.h"

/* Nodes go by their numbers, from 1, because adding one moves the others. 0 is none. */
enum { ROOT = 1 };

struct yaml_edit {
    const char *text;
    yaml_document_t document;
    bool is_loaded, has_failed;
};

static bool load(const char *text, yaml_document_t *ret_document)
{
    struct config_problems *ignored = calloc(1, sizeof *ignored);
    const bool is_loaded =
        ignored != NULL && yaml_text_load(bytes_of_text(text), ignored, ret_document) == 0;

    free(ignored);
    return is_loaded;
}

struct yaml_edit *yaml_edit_new(const char *text)
{
    struct yaml_edit *e = calloc(1, sizeof *e);

    if (e != NULL) {
        e->text = text;
    }
    return e;
}

/* Loads the document at its first use, because it takes far more memory than the text. */
static bool is_usable(struct yaml_edit *e)
{
    if (!e->is_loaded && !e->has_failed) {
        e->is_loaded = load(e->text, &e->document);
        e->has_failed = !e->is_loaded;
    }
    return !e->has_failed;
}

/* --- paths --- */

/* Returns where @parent keeps the number of its child @step, or NULL. */
static int *find_child(yaml_document_t *d, int parent, struct bytes step)
{
    const yaml_node_t *node = yaml_document_get_node(d, parent);

    if (node != NULL && node->type == YAML_SEQUENCE_NODE) {
        const long i = strtol((const char *)step.at, NULL, 10);
        yaml_node_item_t *items = node->data.sequence.items.start;

        return i < node->data.sequence.items.top - items ? &items[i] : NULL;
    }
    if (node == NULL || node->type != YAML_MAPPING_NODE) {
        return NULL;
    }
    for (yaml_node_pair_t *p = node->data.mapping.pairs.start; p < node->data.mapping.pairs.top;
         p++) {
        const yaml_node_t *key = yaml_document_get_node(d, p->key);

        if (key->type == YAML_SCALAR_NODE &&
            bytes_equal(bytes_of(key->data.scalar.value, key->data.scalar.length), step)) {
            return &p->value;
        }
    }
    return NULL;
}

static struct bytes take_step(const char **path)
{
    const struct bytes step = bytes_of(*path, strcspn(*path, "/"));

    *path += step.n + ((*path)[step.n] == '/');
    return step;
}

static int find(yaml_document_t *d, const char *path)
{
    int node = ROOT;

    while (*path != '\0') {
        const int *child = find_child(d, node, take_step(&path));

        node = child == NULL ? 0 : *child;
    }
    return node;
}

static bool is_type(yaml_document_t *d, int number, yaml_node_type_t type)
{
    const yaml_node_t *node = yaml_document_get_node(d, number);

    return node != NULL && node->type == type;
}

/* Returns @value, or 0 on failure. */
static int add_pair(yaml_document_t *d, int mapping, struct bytes key, int value)
{
    const int name = yaml_document_add_scalar(d, NULL, key.at, (int)key.n, YAML_ANY_SCALAR_STYLE);

    return name != 0 && value != 0 && is_type(d, mapping, YAML_MAPPING_NODE) &&
                   yaml_document_append_mapping_pair(d, mapping, name, value)
               ? value
               : 0;
}

static bool add_item(yaml_document_t *d, int list, int value)
{
    return value != 0 && is_type(d, list, YAML_SEQUENCE_NODE) &&
           yaml_document_append_sequence_item(d, list, value);
}

/* Returns @value, or 0 on failure. */
static int put(yaml_document_t *d, const char *path, int value)
{
    int node = ROOT;

    while (*path != '\0' && value != 0) {
        const struct bytes step = take_step(&path);
        int *child = find_child(d, node, step);

        if (*path == '\0') {
            return child == NULL ? add_pair(d, node, step, value) : (*child = value);
        }
        node =
            child != NULL
                ? *child
                : add_pair(
                      d, node, step, yaml_document_add_mapping(d, NULL, YAML_FLOW_MAPPING_STYLE));
    }
    return 0;
}

/* --- values --- */

/* Appends copies of all nodes of @from to @d, in their order and without children. */
static bool add_nodes(yaml_document_t *d, const yaml_document_t *from)
{
    bool is_added = true;

    for (const yaml_node_t *n = from->nodes.start; n < from->nodes.top && is_added; n++) {
        if (n->type == YAML_MAPPING_NODE) {
            is_added = yaml_document_add_mapping(d, NULL, n->data.mapping.style) != 0;
        } else if (n->type == YAML_SEQUENCE_NODE) {
            is_added = yaml_document_add_sequence(d, NULL, n->data.sequence.style) != 0;
        } else {
            is_added = yaml_document_add_scalar(
                           d, NULL, n->data.scalar.value, -1, YAML_ANY_SCALAR_STYLE) != 0;
        }
    }
    return is_added;
}

/* Gives the copy of @n, which is @copy, the copies of its children. */
static bool link_children(yaml_document_t *d, const yaml_node_t *n, int copy, int offset)
{
    bool is_linked = true;

    if (n->type == YAML_MAPPING_NODE) {
        for (const yaml_node_pair_t *p = n->data.mapping.pairs.start;
             p < n->data.mapping.pairs.top && is_linked;
             p++) {
            is_linked =
                yaml_document_append_mapping_pair(d, copy, p->key + offset, p->value + offset);
        }
    } else if (n->type == YAML_SEQUENCE_NODE) {
        for (const int *i = n->data.sequence.items.start;
             i < n->data.sequence.items.top && is_linked;
             i++) {
            is_linked = add_item(d, copy, *i + offset);
        }
    }
    return is_linked;
}

/* Returns the new node, or 0 on failure. */
static int add_value(yaml_document_t *d, const char *yaml)
{
    const int offset = (int)(d->nodes.top - d->nodes.start);
    yaml_document_t from;

    if (!load(yaml, &from)) {
        return 0;
    }

    bool is_added = add_nodes(d, &from);

    for (int i = 0; i < from.nodes.top - from.nodes.start && is_added; i++) {
        is_added = link_children(d, &from.nodes.start[i], offset + ROOT + i, offset);
    }
    yaml_document_delete(&from);
    return is_added ? offset + ROOT : 0;
}

bool yaml_edit_has(struct yaml_edit *e, const char *path)
{
    return is_usable(e) && find(&e->document, path) != 0;
}

void yaml_edit_set(struct yaml_edit *e, const char *path, const char *yaml)
{
    e->has_failed = !is_usable(e) || put(&e->document, path, add_value(&e->document, yaml)) == 0;
}

void yaml_edit_append(struct yaml_edit *e, const char *path, const char *yaml)
{
    if (!is_usable(e)) {
        return;
    }

    yaml_document_t *d = &e->document;
    int list = find(d, path);

    if (list == 0) {
        list = put(d, path, yaml_document_add_sequence(d, NULL, YAML_BLOCK_SEQUENCE_STYLE));
    }
    e->has_failed = !add_item(d, list, add_value(d, yaml));
}

/* --- the text --- */

/* yaml_text_load() has limited the depth. */
static void write_node(struct yaml_out *y, yaml_document_t *d, int number)
{
    const yaml_node_t *n = yaml_document_get_node(d, number);

    if (n->type == YAML_MAPPING_NODE) {
        yaml_out_map(
            y, n->data.mapping.style == YAML_FLOW_MAPPING_STYLE ? YAML_OUT_FLOW : YAML_OUT_BLOCK);
        for (const yaml_node_pair_t *p = n->data.mapping.pairs.start; p < n->data.mapping.pairs.top;
             p++) {
            write_node(y, d, p->key);
            write_node(y, d, p->value);
        }
        yaml_out_map_end(y);
    } else if (n->type == YAML_SEQUENCE_NODE) {
        yaml_out_list(
            y, n->data.sequence.style == YAML_FLOW_SEQUENCE_STYLE ? YAML_OUT_FLOW : YAML_OUT_BLOCK);
        for (const int *i = n->data.sequence.items.start; i < n->data.sequence.items.top; i++) {
            write_node(y, d, *i);
        }
        yaml_out_list_end(y);
    } else {
        yaml_out_text(y, (const char *)n->data.scalar.value);
    }
}

char *yaml_edit_end(struct yaml_edit *e)
{
    struct yaml_out *y = e->has_failed || !e->is_loaded ? NULL : yaml_out_new();
    char *text = e->has_failed || e->is_loaded ? NULL : strdup(e->text);

    if (y != NULL) {
        write_node(y, &e->document, ROOT);
        text = yaml_out_end(y);
    }
    (void)yaml_out_free(y);
    if (e->is_loaded) {
        yaml_document_delete(&e->document);
    }
    free(e);
    return text;
}
