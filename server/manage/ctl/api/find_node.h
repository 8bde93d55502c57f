#ifndef SERVER_CTL_API_FIND_NODE_H
#define SERVER_CTL_API_FIND_NODE_H

#include "server/manage/ctl/common/command.h"

/* Resolves `--node NUMBER` to that node's HTTPS URL, by querying the node that would be contacted
 * without --node. Updates @line, and returns the exit code. */
int ctl_find_node(struct ctl_line *line);

#endif
