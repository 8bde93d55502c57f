#ifndef CONFIG_YAML_JSON_H
#define CONFIG_YAML_JSON_H

#include "server/config/problems.h"

/* Translates the YAML @text, as the parser of the settings reads it, to JSON in which each scalar
 * is a string or null. Returns a malloc()ed text, or nullptr: with @problems if @text is no such
 * YAML, and without any when out of memory. @problems may be nullptr. */
char *yaml_as_json(struct bytes text, struct config_problems *problems);

#endif
