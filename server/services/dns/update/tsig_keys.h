#ifndef SERVER_DNS_UPDATE_TSIG_KEYS_H
#define SERVER_DNS_UPDATE_TSIG_KEYS_H

#include "base/bytes.h"

/*
 * Reads the TSIG keys for DDNS from a file in the format of tsig-keygen:
 *
 *   key "leasehold" { algorithm hmac-sha256; secret "..."; };
 *
 * Error messages never quote the file, because any token might be a misplaced secret.
 */
constexpr int TSIG_FILE_MAX = 256 * 1024;
constexpr int TSIG_KEYS_MAX = 64; /* in a file, and again in the cluster */
constexpr int TSIG_NAME_MAX = 254;
constexpr int TSIG_SECRET_MAX = 1024;
constexpr int TSIG_PROBLEM_MAX = 200;
constexpr int TSIG_STATEMENT_MAX = TSIG_NAME_MAX + TSIG_SECRET_MAX + 80;

/* The format of a statement, for its name, algorithm and secret. */
#define TSIG_STATEMENT "key \"%s\" { algorithm %s; secret \"%s\"; };\n"

#define TSIG_GSS "gss-tsig" /* the algorithm of a Kerberos account (account_key.h) */

struct tsig_key {
    char name[TSIG_NAME_MAX];     /* lower case, without a trailing dot */
    const char *algorithm;        /* its name on the wire */
    const char *algorithm_word;   /* and in a file */
    char secret[TSIG_SECRET_MAX]; /* base64 */
    struct gss_tsig *negotiated;  /* for an account: what signs in place of the secret; borrowed */
};

struct tsig_keys {
    char problem[TSIG_PROBLEM_MAX]; /* why the file is unusable; empty: it is valid */
    bool is_exposed;                /* other users can read or write the file */
    unsigned n, n_of_file;          /* the names of the file come first */
    struct tsig_key at[2 * TSIG_KEYS_MAX];
};

/* Both overwrite all of @ret_keys. On an error, `problem` is set and there are no keys. */
void tsig_keys_parse(struct bytes text, struct tsig_keys *ret_keys);
void tsig_keys_read(const char *path, struct tsig_keys *ret_keys);

/* Convert one `key` statement, which may be that of an account. The text ends with a line feed. */
[[nodiscard]] bool tsig_key_parse(struct bytes text, struct tsig_key *ret_key);
const char *tsig_key_format(const struct tsig_key *key, char out[TSIG_STATEMENT_MAX]);

bool tsig_key_is_account(const struct tsig_key *key);

/* Adds a key of the cluster. It replaces one of the same name. */
void tsig_keys_put(struct tsig_keys *k, const struct tsig_key *key);

/*
 * Finds the key @name. An empty name selects the name of the file's only key, else the only key of
 * all, else nullptr (no signature). An account counts only by its name. Returns false if the named
 * key is missing, or if none is selected and the key file is unusable.
 */
[[nodiscard]] bool tsig_keys_choose(
    const struct tsig_keys *k, const char *name, const struct tsig_key **ret_key);

/* Wipes the secrets and frees @k, which may be nullptr. Returns nullptr. */
struct tsig_keys *tsig_keys_free(struct tsig_keys *k);

#endif
