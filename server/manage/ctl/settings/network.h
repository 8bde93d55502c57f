#ifndef SERVER_CTL_SETTINGS_NETWORK_H
#define SERVER_CTL_SETTINGS_NETWORK_H

#include "server/manage/ctl/common/command.h"

/* `leasehold network show`, `apply` and `remove`. The node edits the text of the settings. Each
 * returns its exit code. */

[[nodiscard]] int ctl_network_show(const struct ctl_line *line);
[[nodiscard]] int ctl_network_apply(const struct ctl_line *line);
[[nodiscard]] int ctl_network_remove(const struct ctl_line *line);

#endif
