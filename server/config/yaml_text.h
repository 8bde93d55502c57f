#ifndef CONFIG_YAML_TEXT_H
#define CONFIG_YAML_TEXT_H

#include <yaml.h>

#include "server/config/problems.h"
#include "server/config/read_file.h"

/*
 * Loads a YAML document safely, within limits.
 *
 * Deep nesting, tags, multiple documents and too many values are refused, with the position of
 * each. The document is built here from libyaml's events, because its own loader forgets where an
 * alias stands, lets a value contain itself, and takes quadratic time for many anchors.
 */
constexpr int YAML_DEPTH_MAX = 16;
constexpr int YAML_NODES_MAX = 400000;

enum yaml_text_outcome {
    YAML_TEXT_INVALID = 1, /* at least one problem was added */
};

/* Reads @text into *@ret_document, which the caller deletes with yaml_document_delete(). Aliases
 * and merge keys are expanded. Returns 0, ERR_NOMEM or YAML_TEXT_INVALID. */
[[nodiscard]] int yaml_text_load(
    struct bytes text, struct config_problems *problems, yaml_document_t *ret_document);

/* Returns false if a node would need more than @budget bytes to read @text as its settings. A text
 * with errors fits if it does so up to them. The test itself stays within @budget. */
bool yaml_text_fits(struct bytes text, uint64_t budget);

/* What anchors mean for one node. */
struct yaml_sharing {
    int target;        /* of an alias: the node that it repeats; otherwise 0 */
    bool is_shared;    /* it has an anchor, or lies within a node that has one */
    bool holds_anchor; /* it has an anchor, or a node within it has one */
};

/* A document as it is written: an alias is an empty scalar, and `<<` is a key like any other. The
 * nodes are numbered in the order of the text. */
struct yaml_written {
    yaml_document_t document;
    struct yaml_sharing *sharing; /* by the number of the node */
    int64_t room;                 /* bytes that are left of the budget; negative: it is exceeded */
};

/* Takes the memory of a node like @n from the budget. Returns false if that is exceeded. */
[[nodiscard]] bool yaml_written_spend(struct yaml_written *w, const yaml_node_t *n);

/* Like yaml_text_load(), without the expansion. */
[[nodiscard]] int yaml_text_load_written(
    struct bytes text, struct config_problems *problems, struct yaml_written *ret_written);
void yaml_written_deinit(struct yaml_written *w);

/* Returns the node that the alias @number repeats, or else @number. */
[[nodiscard]] int yaml_written_resolve(const struct yaml_written *w, int number);

bool yaml_is_merge_key(const yaml_node_t *key);
bool yaml_is_null(const yaml_node_t *node);

struct config_position yaml_position(yaml_mark_t mark);

#endif
