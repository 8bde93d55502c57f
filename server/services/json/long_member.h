#ifndef SERVER_JSON_LONG_MEMBER_H
#define SERVER_JSON_LONG_MEMBER_H

#include <jansson.h>

#include "base/bytes.h"

/* A JSON object of which one member stays text, because its tree would be too large or is not
 * needed. The member's @key must need no escape. */

/* Returns the compact ASCII text of the object @rest, with the JSON @value as its last member. The
 * caller frees it. Returns nullptr when out of memory, or if @rest is nullptr. */
char *long_member_join(const json_t *rest, const char *key, struct bytes value);

/* Parses the object @text without the members whose @keys are listed, up to a nullptr. Sets
 * @ret_values, at the same index, to their unchecked texts, which are empty if they are missing.
 * Returns nullptr if the others are malformed, or when out of memory. */
json_t *long_member_split(struct bytes text, const char *const keys[], struct bytes ret_values[]);

#endif
