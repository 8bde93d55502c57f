#ifndef STORAGE_STATE_BACKUP_SECRETS_H
#define STORAGE_STATE_BACKUP_SECRETS_H

#include "storage/store.h"
#include "storage/store_backup.h"

/* What the sealed part of a backup has. Private to storage/. */

/* Returns the cluster's backup key, or NULL. */
const struct backup_key *backup_secrets_key(const struct store *s);

/* Returns whether it has the secrets of @kind. The others belong to the old nodes, such as the
 * roster and the join tokens, and would let those into a restored cluster. */
bool backup_secrets_include(struct bytes kind);

#endif
