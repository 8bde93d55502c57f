#ifndef CONFIG_SETTINGS_OPTIONS_H
#define CONFIG_SETTINGS_OPTIONS_H

#include "proto/dhcp/option.h"
#include "proto/settings.h"
#include "server/config/walk.h"

/* Reads a mapping of option names to values into a struct option_list, sorted by code. A value is
 * a text, a list of texts, or a mapping with `value` and `force`. */
WALK_READER(settings_read_options);

/* Does the same for IPv6. */
WALK_READER(settings_read_options6);

/*
 * Reads `options` of a place that both families have, and leaves out what only IPv6 can mean.
 * settings_add_shared_options() adds that to @options6, and `domain-search` too, unless @options6
 * has the option already. @place is the mapping that has the key; @options6 is NULL without IPv6.
 */
WALK_READER(settings_read_shared_options);
void settings_add_shared_options(struct walk *w, yaml_node_t *place, struct option_list *options6);

/* True when `options` of @place has one that only IPv6 can mean. */
bool settings_have_own6(struct walk *w, yaml_node_t *place);

/* The keys of that mapping. */
extern const struct schema settings_long_form_schema;

/* Finds the option that @key names in @family, 0 or IN_IPV6. NULL and a problem: there is none. */
const struct option_spec *settings_option_of(
    struct walk *w, uint16_t family, const yaml_node_t *key);

/* Finds option @code in @options; NULL: it is not there. */
const struct option_value *settings_option_in(struct option_list options, uint16_t code);

/* Returns the value of the option @code in the mapping @node, or NULL. */
yaml_node_t *settings_find_option(const struct walk *w, yaml_node_t *node, uint16_t code);

#endif
