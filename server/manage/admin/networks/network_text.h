#ifndef SERVER_ADMIN_NETWORKS_NETWORK_TEXT_H
#define SERVER_ADMIN_NETWORKS_NETWORK_TEXT_H

#include <jansson.h>

#include "server/config/problems.h"

/*
 * Reads, adds, changes and removes one network in the text of the settings. Pure.
 *
 * It works on the YAML alone, and the values are trees as yaml_as_json() describes them. Whether
 * they are valid settings is for the caller to check.
 */

/* A network as a caller has sent it. */
struct network_draft {
    const char *name;
    struct bytes text;
    json_t *value; /* with its name; nullptr: it is to be removed */
};

/* Reads d->text, which is a mapping, or a list of one, into d->value. Returns false with @problems,
 * or without any when out of memory. */
[[nodiscard]] bool network_draft_read(struct network_draft *d, struct config_problems *problems);

/* Finds the network @name in @settings, and sets *@ret_value to a new tree, or to nullptr if there
 * is none. Unless @ret_source is nullptr, it gets the network as a malloc()ed YAML file. Returns 0,
 * or ERR_NOMEM also if @settings is no YAML. */
[[nodiscard]] int network_text_find(
    struct bytes settings, const char *name, json_t **ret_value, char **ret_source);

enum network_text_outcome {
    NETWORK_TEXT_MISSING = 1,    /* there is no such network to remove */
    NETWORK_TEXT_UNEDITABLE = 2, /* the edit would change more, as by an anchor */
};

struct network_edit {
    char *text;     /* the new settings, which the caller frees */
    unsigned index; /* of the network in their list */
    bool is_new;
};

/* Makes @settings have @d, and checks that they mean the same otherwise. A draft with comments is
 * stored as it is written, unless that would lose comments which network_text_find() leaves out.
 * Otherwise only the values that differ are edited. Returns 0, ERR_NOMEM or an outcome. */
[[nodiscard]] int network_text_edit(
    struct bytes settings, const struct network_draft *d, struct network_edit *ret);

/* The objects in @list have a `text` about a `line` and `column` of e->text. Moves the places into
 * the draft. For other places the line becomes 0, and the text names the path. With @are_notes it
 * drops those of other networks. */
void network_text_relocate(
    const struct network_edit *e, const struct network_draft *d, json_t *list, bool are_notes);

#endif
