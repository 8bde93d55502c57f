#ifndef SERVER_CTL_HELP_H
#define SERVER_CTL_HELP_H

#include <stdio.h>

#include "server/manage/ctl/common/command.h"

/* What `leasehold help` and --help print. */

/* Prints the common commands and the groups, which fit a terminal of 80 by 24. */
void help_print_overview(FILE *to);

/* Prints the overview for `leasehold --help`. A pipe also gets a line for every command. */
void help_print_program(void);

/* Lists the commands that begin with the @n @words, or those of a group, or "all". Returns false,
 * and prints nothing, if there is none. */
bool help_print_topic(int n, char **words);

void help_print_command(const struct ctl_command *c);

#endif
