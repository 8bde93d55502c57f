#ifndef SERVER_DNS_UPDATE_ACCOUNT_KEY_H
#define SERVER_DNS_UPDATE_ACCOUNT_KEY_H

#include "server/services/dns/update/tsig_keys.h"

/*
 * The password or keytab of a Kerberos account, as a TSIG key, so that the cluster stores, lists
 * and backs it up like any other. The key's name is the account in lower case, "user@domain", and
 * its algorithm is gss-tsig.
 */
constexpr int ACCOUNT_PASSWORD_MAX = 760; /* bytes; Windows allows 256 characters */
constexpr int ACCOUNT_KEYS_MAX = 8;       /* one for each encryption type */
constexpr int ACCOUNT_KEY_MAX = 64;

struct account_secret_key {
    uint16_t type;
    uint8_t n, at[ACCOUNT_KEY_MAX];
};

struct account_secret {
    char password[ACCOUNT_PASSWORD_MAX + 1];
    unsigned n_keys; /* 0: it has a password */
    struct account_secret_key keys[ACCOUNT_KEYS_MAX];
};

/* Returns true if @file begins like a keytab. */
bool account_is_keytab(struct bytes file);

/* Make the key of @account. They return nullptr, or what is wrong, which never quotes the secret.
 * Only the newest keys of the account are taken from a keytab. */
[[nodiscard]] const char *account_key_of_password(
    const char *account, const char *password, struct tsig_key *ret_key);
[[nodiscard]] const char *account_key_of_keytab(
    const char *account, struct bytes keytab, struct tsig_key *ret_key);

[[nodiscard]] bool account_key_open(const struct tsig_key *key, struct account_secret *ret_secret);

/* Returns the part of the name of @key after the @. */
const char *account_key_domain(const struct tsig_key *key);

#endif
