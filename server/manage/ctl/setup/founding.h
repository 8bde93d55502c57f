#ifndef SERVER_CTL_SETUP_FOUNDING_H
#define SERVER_CTL_SETUP_FOUNDING_H

#include "base/ip4.h"
#include "server/manage/ctl/cluster/snapshot_secrets.h"

/* Makes this host the first node of a cluster. The functions print any error, and return the exit
 * code. node.yaml comes last, so whatever is cut off can be repeated. */

struct founding {
    const char *cluster; /* nullptr: the default */
    struct ip4 address;
    uint16_t web_port;
    const char *user, *password; /* the first account; nullptr: none */
    const struct ctl_line *line; /* of `snapshot restore`; nullptr: of the page */
    bool may_lack_secrets;       /* for founding_restore(): the owner has agreed to that */
    json_t *result;              /* likewise: gets what has come back, and what is missing */
};

/* A cluster without settings, which serves no client yet. */
[[nodiscard]] int founding_new(const struct founding *f);

/* The cluster in the file @backup, with its name. It serves as soon as the node runs. The password
 * opens the file, and is that of a first account if no account comes back. */
[[nodiscard]] int founding_restore(const struct founding *f, const char *backup);
[[nodiscard]] int founding_restore_snapshot(
    const struct founding *f, const struct ctl_snapshot *backup);

#endif
