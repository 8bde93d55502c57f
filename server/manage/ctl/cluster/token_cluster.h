#ifndef SERVER_CTL_CLUSTER_TOKEN_CLUSTER_H
#define SERVER_CTL_CLUSTER_TOKEN_CLUSTER_H

#include "server/manage/ctl/common/command.h"

/* `leasehold token` without --tokens: manages the tokens that every node accepts, through the API.
 * The caller has checked the name and the role. Each returns the exit code. */

[[nodiscard]] int ctl_cluster_token_add(const struct ctl_line *line);
[[nodiscard]] int ctl_cluster_token_list(const struct ctl_line *line);
[[nodiscard]] int ctl_cluster_token_remove(const struct ctl_line *line);

#endif
