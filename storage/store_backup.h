#ifndef STORAGE_STORE_BACKUP_H
#define STORAGE_STORE_BACKUP_H

#include "base/bytes.h"

/*
 * Backups: snapshots that leave the cluster, and therefore have no readable token or secret.
 *
 * If the cluster keeps a backup key, a backup has a sealed (encrypted) part with the tokens and
 * with the secrets that operators have set. It is a valid snapshot without that part, which readers
 * skip.
 */
#define BACKUP_KEY_KIND "backup"
#define BACKUP_KEY_NAME "passphrase"
/* The secret of this kind and that name shows store_backup_former_account(). */
#define BACKUP_KEY_END_KIND "backup-ended"

constexpr int BACKUP_SALT_SIZE = 16;
constexpr int BACKUP_KEY_SIZE = 32;

/* The backup key, as the `hidden` part of the secret with that kind and name (store_secrets.h). */
struct backup_key {
    uint8_t salt[BACKUP_SALT_SIZE]; /* is readable in each backup */
    uint8_t key[BACKUP_KEY_SIZE];   /* derived from the salt and the passphrase */
};

struct store;
struct store_pin;

/* Returns the cluster's backup key, or nullptr. */
const struct backup_key *store_backup_key(const struct store *s);

/* Returns the name of the account whose password is the backup passphrase. The name is empty if an
 * operator has set a passphrase of its own, and nullptr if there is no backup key. */
const char *store_backup_account(const struct store *s);

/* Returns the name of the account with which the cluster has lost its backup key. The name is empty
 * if an operator wants no key, and nullptr if there is one, or has never been. */
const char *store_backup_former_account(const struct store *s);

/* Records in the backup of @p whether its node has lent spare addresses whose leases are not in the
 * database yet. A restore then keeps the spare addresses held, as a recovery does. */
void store_pin_note_lent_spares(struct store_pin *p, bool has_lent);

/* Adds this node's loans to the backup of @p: the leases that it has given, and that are not in the
 * database yet. For each, @binds has a 32-bit length, and the encoded Bind or Bind6 that records
 * it. @binds must stay valid until the backup is built. */
void store_pin_add_loans(struct store_pin *p, struct bytes binds);

struct backup_loans {
    uint32_t node;      /* the node that has given the loans */
    struct bytes binds; /* as for store_pin_add_loans() */
};

/* Returns the loans in the backup @image. The result points into @image. */
struct backup_loans store_backup_loans(struct bytes image);

/* Builds a backup, as store_pin_build() builds a snapshot. Returns only a backup that has passed
 * store_backup_check(), and otherwise ERR_CORRUPT. After any damage, the next start rebuilds the
 * database. */
[[nodiscard]] int store_pin_build_backup(struct store_pin *p, uint8_t **ret_image, size_t *ret_n);

/* Returns how many damaged rows were found while the image of @p was built. */
unsigned store_pin_count_damaged(const struct store_pin *p);

/*
 * Tries whether @image can be restored, and counts the rows that a restore has to repair or to
 * leave out. It writes no file, and its memory does not grow with leases, names or history. Tokens
 * and secrets must still be sealed. Returns 0, ERR_CORRUPT if it cannot be restored, or another
 * ERR_*.
 */
[[nodiscard]] int store_backup_check(struct bytes image, unsigned *ret_n_damaged);

/* Returns whether @image has a sealed part, and then sets the salt of @ret_key. */
bool store_backup_is_sealed(struct bytes image, struct backup_key *ret_key);

/* Returns the name of the account whose password opens @image, into which it points. The name is
 * empty if the backup does not say. */
struct bytes store_backup_opener(struct bytes image);

enum store_unseal_outcome {
    STORE_WRONG_KEY = 1, /* or somebody has changed the backup */
};

/* Makes a snapshot with all rows of the sealed @image, which the caller frees. The same file always
 * gives the same bytes. Returns 0, ERR_* or STORE_WRONG_KEY. */
[[nodiscard]] int store_backup_unseal(
    struct bytes image, const struct backup_key *key, uint8_t **ret_image, size_t *ret_n);

/* A secret (store_secrets.h) or a cluster token in a backup. For a token, `kind` is "token", and
 * `shown` has its networks. */
struct backup_item {
    struct bytes kind, name, shown;
    unsigned token_role;
};

typedef void backup_item_visitor(void *data, const struct backup_item *item);

/* Calls @visit for each secret and token that is readable in @image. Returns 0 or ERR_*. */
[[nodiscard]] int store_backup_visit(struct bytes image, backup_item_visitor *visit, void *data);

#endif
