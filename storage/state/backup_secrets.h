#ifndef STORAGE_STATE_BACKUP_SECRETS_H
#define STORAGE_STATE_BACKUP_SECRETS_H

#include "base/strbuf.h"
#include "storage/store.h"
#include "storage/store_backup.h"

/* Selects the secrets for the sealed (encrypted) part of a backup, and tracks those that a restore
 * lacks. Private to storage/. */

/* Returns whether a backup includes the secrets of @kind. The others belong to the old nodes, such
 * as the roster and the join tokens, and would let those nodes into a restored cluster. */
bool backup_secrets_include(struct bytes kind);

/* Appends the names of the secrets that a backup of @s lists in clear text
 * (storage/store_missing.h). */
void backup_secrets_list(const struct store *s, struct strbuf *list);

/* Records which of the secrets listed in @image the restored @s lacks, in its open transaction.
 * Returns 0 or ERR_*. */
[[nodiscard]] int backup_secrets_note_missing(struct store *s, struct bytes image);

#endif
