#ifndef CONFIG_YAML_EDIT_H
#define CONFIG_YAML_EDIT_H

#include <stdbool.h>

/*
 * Changes values in a YAML document that yaml_out.h has written. Comments would be lost.
 *
 * A path is like "networks/0/subnets/2/options/routers". A failure is remembered, and reported by
 * yaml_edit_end().
 */
struct yaml_edit;

/* Borrows @text, which stays as it is unless it is looked into. Returns NULL when out of memory. */
struct yaml_edit *yaml_edit_new(const char *text);

bool yaml_edit_has(struct yaml_edit *e, const char *path);

/* Gives the key at @path the value @yaml, like "[a, b]". Missing mappings on the way are added. */
void yaml_edit_set(struct yaml_edit *e, const char *path, const char *yaml);

/* Appends @yaml to the list at @path, which is added if it is missing. */
void yaml_edit_append(struct yaml_edit *e, const char *path, const char *yaml);

/* Frees @e. Returns a malloc()ed text, or NULL when anything failed. */
char *yaml_edit_end(struct yaml_edit *e);

#endif
