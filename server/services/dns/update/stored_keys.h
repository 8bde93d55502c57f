#ifndef SERVER_DNS_UPDATE_STORED_KEYS_H
#define SERVER_DNS_UPDATE_STORED_KEYS_H

#include "server/services/dns/update/tsig_keys.h"
#include "storage/store_secrets.h"

/*
 * The TSIG keys that the cluster keeps among its secrets, one record for each.
 *
 * The shown part of a record is the key's name, and the hidden part is its `key` statement.
 */
#define SECRET_KIND_TSIG "tsig-key"

constexpr int STORED_KEY_ID_MAX = CLUSTER_TOKEN_NAME_MAX + 1;

/* Returns the name of the record for the key @name, in lower case. It is the same, unless that is
 * too long for a record, or an account. */
const char *stored_key_id(const char *name, char out[STORED_KEY_ID_MAX]);

/* Copies the cluster's key @name, in any case. Returns false if it has none. */
[[nodiscard]] bool stored_key_find(
    const struct store *s, struct bytes name, struct tsig_key *ret_key);

/* Adds the cluster's keys to @keys, which has those of the node's file. */
void stored_keys_merge(const struct store *s, struct tsig_keys *keys);

/* Returns a number that changes whenever a key is added, replaced or removed. */
uint64_t stored_keys_revision(const struct store *s);

#endif
