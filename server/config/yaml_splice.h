#ifndef CONFIG_YAML_SPLICE_H
#define CONFIG_YAML_SPLICE_H

#include <stdio.h>

#include "server/config/problems.h"

/*
 * Edits a YAML text that a person has written. All that is not edited stays byte for byte, with its
 * comments and layout, in block style and in flow style. The time is linear in the length of the
 * text, apart from sorting the edits.
 *
 * A node is a number, and 0 is none. Lookups always see the text as it was given. Each entry can be
 * edited once, and nothing inside an entry that is replaced or removed. New values are YAML in flow
 * style on one line, like "{a: [1, 2]}". Within a block they may be blocks too, written as if their
 * entry were not indented: an item like "a: 1\nb: 2", and the value of a key like "\n  - x". A
 * failure is remembered, and reported by yaml_splice_end(). The caller should parse the result.
 *
 * Lookups follow aliases and merge keys to the place where a value is written. An edit fails if it
 * would change what an anchor shares with other places, or take an anchor away.
 */
struct yaml_splice;

constexpr int YAML_SPLICE_ROOT = 1;

/* @text is one that yaml_text_load() accepts. Returns nullptr if it is not YAML, or when out of
 * memory. */
struct yaml_splice *yaml_splice_new(struct bytes text);

/* Lets yaml_splice_set() change shared values, for a caller that gives them the same new value
 * wherever they are used. */
void yaml_splice_allow_shared(struct yaml_splice *s);

/* Lets no edit fail because of an anchor, for a caller that compares the whole result with what it
 * should mean. */
void yaml_splice_ignore_anchors(struct yaml_splice *s);

/* Returns true if an edit has failed because of an anchor. */
bool yaml_splice_has_met_anchor(const struct yaml_splice *s);

/* These return 0 if there is no such entry, also if the first node is of another kind. */
[[nodiscard]] int yaml_splice_find(const struct yaml_splice *s, int mapping, const char *key);
[[nodiscard]] int yaml_splice_item(const struct yaml_splice *s, int list, unsigned i);
unsigned yaml_splice_length(const struct yaml_splice *s, int list);

/* Like these, but they return 0 for a value that cannot be edited from within: one that an alias or
 * a merge key brings, or a pair without braces, as in "[a: 1]". */
[[nodiscard]] int yaml_splice_find_own(const struct yaml_splice *s, int mapping, const char *key);
[[nodiscard]] int yaml_splice_own_item(const struct yaml_splice *s, int list, unsigned i);

/* Returns true if the merge key of @mapping has a value for @key, even one that is overridden. */
bool yaml_splice_is_merged(const struct yaml_splice *s, int mapping, const char *key);

/* Returns true for a list or mapping in block style. */
bool yaml_splice_is_block(const struct yaml_splice *s, int node);

/* Returns where @node begins. A block mapping begins at its first key. */
struct config_position yaml_splice_position(const struct yaml_splice *s, int node);

/* Returns the lines of item @i of a block, with the comments that are indented below it. They are
 * valid as long as @s. */
struct bytes yaml_splice_lines(const struct yaml_splice *s, int list, unsigned i);

/* Returns the value of a scalar, or "". */
const char *yaml_splice_text(const struct yaml_splice *s, int node);

/* Returns the node at a @path like "networks/0/options", or 0. "" is the root. */
[[nodiscard]] int yaml_splice_at(const struct yaml_splice *s, const char *path);

/* Gives @key the value @yaml, and adds the key if it is missing. nullptr removes the key. */
void yaml_splice_set(struct yaml_splice *s, int mapping, const char *key, const char *yaml);

/* Replaces item @i by @yaml. nullptr removes it, with the comments on its lines. A block replaces
 * all of yaml_splice_lines(). */
void yaml_splice_replace(struct yaml_splice *s, int list, unsigned i, const char *yaml);

/* Adds an item to a list that has some: before item @i, which must stay, or with its length as @i
 * at its end. */
void yaml_splice_insert(struct yaml_splice *s, int list, unsigned i, const char *yaml);

/* Appends @n items to the list of @key, which is added if it is missing. Once for each list. */
void yaml_splice_append(
    struct yaml_splice *s, int mapping, const char *key, const char *const *items, size_t n);

/* Replaces each scalar value, as it is written, by what @rewrite prints for it, even if an anchor
 * shares it. It leaves out all below the keys in @kept, which ends with nullptr. */
typedef void yaml_rewriter(void *data, const char *written, FILE *to);

void yaml_splice_rewrite(
    struct yaml_splice *s, const char *const *kept, yaml_rewriter *rewrite, void *data);

/* Frees @s. Returns the malloc()ed text, which ends with a line break if it was edited; or nullptr
 * when anything failed. */
char *yaml_splice_end(struct yaml_splice *s);

/* Frees @s, which may be nullptr, without making a text. */
void yaml_splice_free(struct yaml_splice *s);

#endif
