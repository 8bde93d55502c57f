#ifndef CONFIG_SETTINGS_S46_H
#define CONFIG_SETTINGS_S46_H

#include "proto/option/value.h"
#include "server/config/walk.h"

/* Writes the mapping @value as option 94, 95 or 96 of IPv6. Returns false after a problem. */
bool settings_build_s46(
    struct walk *w, yaml_node_t *value, const struct option_spec *spec, struct writer *out);

#endif
