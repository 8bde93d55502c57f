#ifndef SERVER_JSON_AS_YAML_H
#define SERVER_JSON_AS_YAML_H

#include <jansson.h>

#include "server/config/yaml_out.h"

/* Writes @value as YAML in flow style. */
void as_yaml_write(struct yaml_out *y, const json_t *value);

#endif
