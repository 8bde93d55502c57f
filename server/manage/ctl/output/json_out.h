#ifndef SERVER_CTL_OUTPUT_JSON_OUT_H
#define SERVER_CTL_OUTPUT_JSON_OUT_H

#include <jansson.h>

#include "server/config/problems.h"
#include "server/manage/ctl/common/command.h"

/* Prints the result of a command as JSON, for the option --json. */

/*
 * Prints @value_take on one line and releases it. The output is ASCII, so that a client's text
 * cannot send escape sequences to the terminal. nullptr stands for a value that could not be built
 * (out of memory, or invalid UTF-8) and prints an error. Returns the exit code.
 */
[[nodiscard]] int ctl_print_json(json_t *value_take);

/* The same for a value that is text already. */
[[nodiscard]] int ctl_print_json_text(char *text_take);

/* Returns the errors of a configuration file as the API does: a list of line, column and text. */
json_t *ctl_problem_list(const struct config_problems *problems);

#endif
