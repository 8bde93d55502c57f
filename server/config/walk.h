#ifndef CONFIG_WALK_H
#define CONFIG_WALK_H

#include <stddef.h>

#include "base/arena.h"
#include "base/own.h"
#include "proto/identifier.h"
#include "server/config/yaml_text.h"

/*
 * Walk - reads a YAML document into structs, by tables
 *
 * A schema says which keys a mapping may have, and how each value is read into a member of a
 * record. A mistake is added to the problems with its place and leaves the member as it was; the
 * walk goes on. Texts and lists live in the arena.
 */
struct walk {
    yaml_document_t *document;
    struct arena *arena;
    struct config_problems *problems;
    void *context; /* shared by the readers of one file; the caller's of walk_document() */
    struct config_problems *notes; /* of walk_note(), in the arena; NULL: there are none */
    bool is_command;               /* the document is the body of a command, and no settings file */
};

enum walk_outcome {
    WALK_INVALID = 1, /* at least one problem was added */
};

/* Reads @text as one document, lets @read walk it, and sorts the problems, which it empties first.
 * @read returns 0 or ERR_NOMEM. Returns 0, ERR_NOMEM or WALK_INVALID. */
struct walk_reader {
    int (*read)(struct walk *w, yaml_node_t *root, void *data);
    void *data;
};

int walk_document(
    struct bytes text,
    struct arena *arena,
    struct config_problems *problems,
    const struct walk_reader *reader);

/* True for the values "no" and "false". */
bool walk_is_no(const yaml_node_t *node);

struct field {
    const char *name;
    /* Reads @value into @record, which is of the schema's type. NULL: the key is known but cannot
     * be used, and `detail` says why. */
    void (*read)(struct walk *w, yaml_node_t *value, const struct field *f, void *record);
    size_t offset;      /* the member's */
    size_t count;       /* the offset of the member that counts a list's items */
    const void *detail; /* struct schema, struct word[], struct number_range, sentence */
    bool is_required;
    bool takes_no; /* without `read`: the value "no" asks for nothing, and is no mistake */
};

struct schema {
    const char *what; /* a name for such a mapping: "a subnet" */
    const struct field *fields;
    unsigned n_fields;
    size_t size;          /* the record's */
    unsigned n_max;       /* how many of them a list may have */
    const void *defaults; /* a record to begin with; NULL for zeroes */
    /* Checks what takes more than one field; may be NULL. */
    void (*finish)(struct walk *w, yaml_node_t *node, void *record);
};

/* A table of words ends with a NULL name. */
struct word {
    const char *name;
    int value;
};

struct number_range {
    uint32_t min, max;
};

#define SCHEMA_FIELDS(table) .fields = (table), .n_fields = ARRAY_LENGTH(table)

__attribute__((format(printf, 3, 4))) void walk_problem(
    struct walk *w, const yaml_node_t *node, const char *format, ...);

/* Adds `"<text of the node>" is not <what>; expected <expected>`. */
void walk_not(struct walk *w, const yaml_node_t *node, const char *what, const char *expected);

/* Does the same for an address or a prefix, and adds the cause if it is a usual one. */
void walk_not_address(
    struct walk *w, const yaml_node_t *node, const char *what, const char *expected);

/* Notes `"<text of the node>" <remark>`: the value is taken, but was probably meant otherwise. */
void walk_note(struct walk *w, const yaml_node_t *node, const char *remark);

/* Notes that the name @text in @node is rather an address with a typo, if it is. */
void walk_note_typo(struct walk *w, const yaml_node_t *node, const char *text);

/* Returns the member of @record at @offset. */
void *walk_member(void *record, size_t offset);

/* Returns node @index of the document; indices come from the document itself. */
yaml_node_t *walk_node(const struct walk *w, int index);

/* Returns the value of @key in the mapping @node, or NULL. */
yaml_node_t *walk_find(const struct walk *w, yaml_node_t *node, const char *key);

/* Returns item @i of the list @node, or NULL. */
yaml_node_t *walk_item(const struct walk *w, yaml_node_t *node, int i);

/* Lends the text of a scalar without NULs. Returns NULL, and adds a problem, if @node is no
 * scalar, is empty or holds a NUL byte (`expected`: what it should have been). */
const char *walk_text(struct walk *w, const yaml_node_t *node, const char *expected);

/* As walk_text(), without the blanks around it; the text lives in the arena. */
const char *walk_trimmed_text(struct walk *w, const yaml_node_t *node, const char *expected);

/* Returns the octets of an identifier, in the arena. Empty after a problem. */
struct bytes walk_identifier(struct walk *w, const yaml_node_t *node, enum identifier_kind kind);

/* Returns whether @node is a mapping or a list as asked; if not, adds a problem. */
bool walk_is_mapping(struct walk *w, const yaml_node_t *node, const char *what);
bool walk_is_list(struct walk *w, const yaml_node_t *node, const char *what);

/* Returns true, and adds a problem, if the document has a main key of another file that people
 * take for it, and not @own_key. */
bool walk_is_other_file(struct walk *w, yaml_node_t *root, const char *own_key);

/* Reads a mapping into @record, which gets the schema's defaults first. */
void walk_mapping(struct walk *w, yaml_node_t *node, const struct schema *s, void *record);

/* Field readers. The comment says the type of the member and what `detail` is. */
#define WALK_READER(name) \
    void name(struct walk *w, yaml_node_t *value, const struct field *f, void *record)

WALK_READER(walk_read_mapping); /* the record of a struct schema, at the member */
WALK_READER(walk_read_list);    /* pointer to an array, and an unsigned at `count`; schema */
WALK_READER(walk_read_string);  /* struct bytes, with a NUL after it; struct number_range */
WALK_READER(walk_read_address); /* struct ip4 */
WALK_READER(walk_read_number);  /* uint32_t; struct number_range */
WALK_READER(walk_read_bool);    /* bool */
WALK_READER(walk_read_word);    /* int or an enum; struct word[] */
WALK_READER(walk_read_ms);      /* uint32_t, of a duration or `none` */
WALK_READER(walk_read_seconds); /* struct seconds, of a duration or `infinite` */
WALK_READER(walk_read_name);    /* struct bytes; a name of values_is_name() */

#endif
