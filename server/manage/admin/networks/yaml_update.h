#ifndef SERVER_ADMIN_NETWORKS_YAML_UPDATE_H
#define SERVER_ADMIN_NETWORKS_YAML_UPDATE_H

#include <jansson.h>

#include "server/config/yaml_splice.h"

/*
 * Gives a part of a YAML text another value by the smallest edits, so that all that stays keeps its
 * comments and layout. The values are trees as yaml_as_json() describes them. Pure, and linear in
 * their size.
 *
 * An alias that is to change is written out. An anchor's value is edited like any other, so the
 * caller must check that nothing else has changed with it.
 */

/* Edits item @i of @list, which means @former, to mean @value. Returns false when out of memory. */
[[nodiscard]] bool yaml_update_item(
    struct yaml_splice *s, int list, unsigned i, json_t *former, json_t *value);

/* Returns true if @value has some part as it is in @base, although @current has changed that part.
 * nullptr is a value that is missing. */
bool yaml_update_takes_back(json_t *base, json_t *current, json_t *value);

/* Returns the mapping @value as an item for yaml_splice.h, as a block or on one line, in a
 * malloc()ed text; or nullptr. */
char *yaml_update_write(json_t *value, bool is_block);

#endif
