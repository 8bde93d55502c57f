#ifndef CONFIG_SETTINGS_FILE_H
#define CONFIG_SETTINGS_FILE_H

#include "base/arena.h"
#include "base/own.h"
#include "proto/command.h"
#include "proto/settings.h"
#include "server/config/problems.h"

/*
 * Settings file - network.yaml as a struct settings
 *
 * `leasehold settings check`, the API and the first start use this reader. What it returns has
 * passed settings_check() and fits into one log entry, packed if it is long.
 */
struct settings_file {
    struct settings value; /* borrows from the arena */
    struct bytes encoded;
    struct bytes packed; /* the same with the text, if both are too long for an entry; else empty */
    const struct config_problems *notes; /* on single values, for settings_notes(); NULL: none */
    struct arena arena;
};

enum settings_file_outcome {
    SETTINGS_FILE_INVALID = 1, /* see the problems */
};

/* Reads @text. Returns 0, ERR_NOMEM or SETTINGS_FILE_INVALID with @problems sorted by place. */
int settings_file_parse(
    struct bytes text, struct config_problems *problems, struct settings_file **ret_file);
struct settings_file *settings_file_free(struct settings_file *f);

/* Has @c put the settings of @f, which were read from @text, into force. It borrows from both. */
void settings_file_put(
    const struct settings_file *f, struct bytes text, struct put_settings_command *c);

DEFINE_FREEP(settings_file);

#endif
