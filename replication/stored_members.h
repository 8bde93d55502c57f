#ifndef REPLICATION_STORED_MEMBERS_H
#define REPLICATION_STORED_MEMBERS_H

#include "replication/replica.h"

/* The members of a cluster, for a node that cannot use its log. */

/* Updates the members of @c, which are those of node.yaml and may be outdated, by the database. */
void stored_members_load(struct replica_config *c, const struct store *s);

#endif
