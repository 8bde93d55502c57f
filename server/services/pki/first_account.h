#ifndef SERVER_PKI_FIRST_ACCOUNT_H
#define SERVER_PKI_FIRST_ACCOUNT_H

#include "proto/command.h"
#include "server/services/pki/password.h"

/* The file `first-account` of a data directory. It keeps the administrator's name and password hash
 * from the set-up until the cluster runs and can store them. */

struct first_account {
    char name[CLUSTER_TOKEN_NAME_MAX + 1];
    char hash[PASSWORD_HASH_MAX];
};

/* Checks @name and @password, and writes the file. Returns NULL, or the reason of a failure. */
const char *first_account_write(const char *data_dir, const char *name, const char *password);

/* Returns false if there is no valid file. */
bool first_account_read(const char *data_dir, struct first_account *ret_account);

void first_account_remove(const char *data_dir);

#endif
