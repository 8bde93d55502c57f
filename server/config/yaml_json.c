#include "server/config/yaml_json.h"

#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/config/yaml_text.h"

struct translation {
    FILE *to;
    yaml_document_t document;
    struct config_problems *problems;
};

static void write_node(struct translation *t, int number);

static void write_string(struct translation *t, const yaml_node_t *n)
{
    if (strlen((const char *)n->data.scalar.value) != n->data.scalar.length) {
        problems_add(t->problems, yaml_position(n->start_mark), "the text holds a NUL byte");
    }
    (void)fputc('"', t->to);
    for (size_t i = 0; i < n->data.scalar.length; i++) {
        const unsigned c = n->data.scalar.value[i];

        if (c < ' ' || c == '"' || c == '\\') {
            (void)fprintf(t->to, "\\u%04x", c);
        } else {
            (void)fputc((int)c, t->to);
        }
    }
    (void)fputc('"', t->to);
}

static int compare_keys(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void keep_key(void *)
{
    /* the document owns it */
}

/* @seen is a tree of tsearch(), with the keys before @key. */
static void write_key(struct translation *t, const yaml_node_t *key, void **seen)
{
    const struct config_position at = yaml_position(key->start_mark);

    if (key->type != YAML_SCALAR_NODE) {
        problems_add(t->problems, at, "this is read as a key; a value in brackets needs quotes");
        return;
    }

    const void *const *first =
        (const void *const *)tsearch(key->data.scalar.value, seen, compare_keys);

    if (first != nullptr && *first != key->data.scalar.value) {
        problems_add(t->problems, at, "this key is given twice");
    }
    write_string(t, key);
}

static void write_mapping(struct translation *t, const yaml_node_t *n)
{
    void *seen = nullptr;

    (void)fputc('{', t->to);
    for (const yaml_node_pair_t *p = n->data.mapping.pairs.start; p < n->data.mapping.pairs.top;
         p++) {
        (void)fputs(p == n->data.mapping.pairs.start ? "" : ",", t->to);
        write_key(t, yaml_document_get_node(&t->document, p->key), &seen);
        (void)fputc(':', t->to);
        write_node(t, p->value);
    }
    (void)fputc('}', t->to);
    tdestroy(seen, keep_key);
}

/* yaml_text_load() has limited the depth. */
static void write_node(struct translation *t, int number)
{
    const yaml_node_t *n = yaml_document_get_node(&t->document, number);

    if (n->type == YAML_MAPPING_NODE) {
        write_mapping(t, n);
    } else if (n->type == YAML_SEQUENCE_NODE) {
        (void)fputc('[', t->to);
        for (const int *i = n->data.sequence.items.start; i < n->data.sequence.items.top; i++) {
            (void)fputs(i == n->data.sequence.items.start ? "" : ",", t->to);
            write_node(t, *i);
        }
        (void)fputc(']', t->to);
    } else if (yaml_is_null(n)) {
        (void)fputs("null", t->to);
    } else {
        write_string(t, n);
    }
}

char *yaml_as_json(struct bytes text, struct config_problems *problems)
{
    AUTO_FREE struct config_problems *ignored =
        problems != nullptr ? nullptr : calloc(1, sizeof *ignored);
    struct translation t = { .problems = problems != nullptr ? problems : ignored };
    AUTO_FREE char *json = nullptr;
    size_t n = 0;

    if (t.problems == nullptr || yaml_text_load(text, t.problems, &t.document) != 0) {
        return nullptr;
    }

    const unsigned n_before = t.problems->n;

    t.to = open_memstream(&json, &n);
    if (t.to != nullptr) {
        write_node(&t, 1);
    }
    yaml_document_delete(&t.document);
    return t.to != nullptr && fclose(t.to) == 0 && t.problems->n == n_before ? TAKE(json) : nullptr;
}
