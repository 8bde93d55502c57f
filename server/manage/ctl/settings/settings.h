#ifndef SERVER_CTL_SETTINGS_SETTINGS_H
#define SERVER_CTL_SETTINGS_SETTINGS_H

#include <stdio.h>

#include "server/config/node_file.h"
#include "server/manage/ctl/api/settings_text.h"

/* Shared by the `leasehold settings` commands. */

/* Fetches the version number of the active settings, 0 if there are none. Returns the exit code. */
[[nodiscard]] int ctl_get_settings_version(const struct ctl_line *line, uint64_t *ret_version);

#define SETTINGS_ANY_VERSION UINT64_MAX

struct settings_put {
    struct bytes text;
    const char *name; /* of the file, for messages */
    const char
        *network;     /* the text is only this network, and an empty one removes it; or nullptr */
    const char *file; /* from ctl_name_file(); nullptr for an edit or a rollback */
    const char *comment; /* default of --comment; may be nullptr */
    uint64_t version;    /* that must still be active, or SETTINGS_ANY_VERSION */
};

/* Applies settings to the cluster, or with --dry-run prints their effect. Returns the exit code. */
[[nodiscard]] int ctl_put_settings(const struct ctl_line *line, const struct settings_put *put);

/* Likewise for the file at @path, which has only @network, or for nullptr all settings. */
[[nodiscard]] int ctl_apply_file(
    const struct ctl_line *line, const char *path, const char *network);

/* Prints a dry run of @file: the effect on clients, and the changes undone. Returns true if that
 * needs confirmation. */
bool ctl_print_review(const json_t *forecast, const char *file);

/* Prints the lines in which @text differs from the active settings, or an error. */
void ctl_print_difference(const struct ctl_line *line, const char *text, const char *label);

/* With --ask, warns of zones that this resolver already has from elsewhere. Returns the exit
 * code. */
[[nodiscard]] int ctl_warn_zones(const struct ctl_line *line, const struct settings *settings);

#endif
