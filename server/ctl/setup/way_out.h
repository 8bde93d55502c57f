#ifndef SERVER_CTL_SETUP_WAY_OUT_H
#define SERVER_CTL_SETUP_WAY_OUT_H

#include <jansson.h>

#include "server/config/trouble.h"
#include "server/ctl/init/join.h"

/* How a node that cannot serve goes on with its own data. The functions that return an int print
 * any error, and return the exit code. */

/* Returns `kind` and `cause`, whether the node `has_peers`, and its daily `backups`. */
json_t *way_out_describe(enum trouble trouble);

/* Refuses while another member of the node's cluster listens. */
int way_out_check_peers(void);

/* Writes a new node.yaml, and keeps the old one beside it. The node stays the same member. */
int way_out_write_file(const struct join_place *place, bool is_witness);

/* Does what `leasehold recover` does, with whatever is left of the database and the log. */
int way_out_recover(const char *author);

#endif
