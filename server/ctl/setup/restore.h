#ifndef SERVER_CTL_SETUP_RESTORE_H
#define SERVER_CTL_SETUP_RESTORE_H

#include "server/ctl/common/command.h"

/* `leasehold snapshot restore` without --config: makes an empty host the first node of the restored
 * cluster, as the set-up page does, and starts it. Returns the exit code. */
int restore_as_first_node(const struct ctl_line *line);

#endif
