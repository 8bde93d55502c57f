#ifndef CONFIG_SETTINGS_DEFINITIONS_H
#define CONFIG_SETTINGS_DEFINITIONS_H

#include "proto/dhcp/option.h"
#include "server/config/walk.h"

/*
 * Settings definitions - names and types that the settings give to private options
 *
 * Only the reader of the file needs them: the log has the values. They are read before the rest of
 * the document, whose readers find them through the walk's context.
 */
enum {
    DEFINITIONS_MAX = 256,
    IN_IPV6 = 256, /* stands for a container: the options of DHCPv6 */
};

struct settings_definition {
    uint16_t container; /* code of the option that it is inside of; 0: none */
    struct option_spec spec;
};

struct settings_definitions {
    unsigned n;
    struct settings_definition *at;
    bool has_ipv6; /* some network of the file has the key */
};

/* Reads the key `option-definitions` of @root. */
void settings_read_definitions(
    struct walk *w, yaml_node_t *root, struct settings_definitions *ret_definitions);

extern const struct schema settings_definition_schema; /* the keys of one definition */

/* Skips the key in its turn: it has been read. */
WALK_READER(settings_skip_definitions);

/* Finds an option by the name in its row or definition; inside of @container unless that is 0. */
const struct option_spec *settings_find_definition(
    const struct walk *w, uint16_t container, const char *name);

/* True when IPv6 has an option of this name. */
bool settings_is_option6(const struct walk *w, const char *name);

/* Adds the problem that there is no option of this name; inside of @container unless it is 0. */
void settings_no_option(
    struct walk *w, const yaml_node_t *key, uint16_t container, const char *name);

#endif
