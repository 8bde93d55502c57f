#ifndef SERVER_ADMIN_CLUSTER_BACKUP_HEIRS_H
#define SERVER_ADMIN_CLUSTER_BACKUP_HEIRS_H

#include "server/manage/admin/cluster/backup_passphrase.h"

/*
 * Keeps the key of the backups with a password that an admin knows, while accounts change.
 *
 * The key follows the password of one admin (backup_passphrase.h). When that account is removed or
 * demoted, the key passes to another admin, its heir. A key can be derived only while a password is
 * at hand, so each other account has one in reserve, from when its password was set or it last
 * signed in without one.
 */

/* An account as a change leaves it. */
struct heirs_account {
    const char *name;
    struct bytes hash; /* of its password; empty: the account is removed */
    bool is_admin;
    const struct backup_key *key; /* derived from that password; nullptr: it is not at hand */
    const char *changed_by;       /* an account, which is the preferred heir; or empty */
};

/* Returns whether the cluster has use for the key of a new password, which takes much time and
 * memory to derive. Loop thread only. */
bool backup_heirs_want_key(const struct store *s, bool is_of_new_admin);

/* Adds what the change to @account means for the keys to @call, in its task's prepare(). If later
 * backups need another password, the call's note says so. */
void backup_heirs_follow(struct call *call, const struct store *s, struct heirs_account account);

/* Stores the key of an admin who has just shown @password, if that is missing. A failure does not
 * concern the sign-in, and the next one tries again. */
void backup_heirs_note_sign_in(
    const struct http_request *request, const struct grant *grant, const char *password);

#endif
