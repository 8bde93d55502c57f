#ifndef SERVER_ADMIN_CLUSTER_BACKUP_PASSPHRASE_H
#define SERVER_ADMIN_CLUSTER_BACKUP_PASSPHRASE_H

#include "server/manage/admin/common/secret_call.h"
#include "storage/store_backup.h"

/*
 * Until an operator sets a passphrase, the password of the cluster's first admin is that of the
 * backups, and the key follows its changes (backup_heirs.h). The key's record shows the name of
 * that account.
 */

/* Returns the change that stores @key, or removes the stored one if that is nullptr. The key
 * follows the password of @account, which is empty for a passphrase. It borrows both. */
struct secret_change backup_passphrase_change(const struct backup_key *key, const char *account);

/* Returns the change that notes why there is no key: it was lost with @account, which is empty if
 * an operator wants none. It borrows that. */
struct secret_change backup_passphrase_end(const char *account);

#endif
