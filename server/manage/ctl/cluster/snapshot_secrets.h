#ifndef SERVER_CTL_CLUSTER_SNAPSHOT_SECRETS_H
#define SERVER_CTL_CLUSTER_SNAPSHOT_SECRETS_H

#include <jansson.h>

#include "server/manage/ctl/cluster/snapshot.h"

/* The sealed part of a backup: opening it, and telling what a restore brings back. */

/* Adds the secrets to the image of @s, if it has some. Returns 0, ERR_* or
 * STORE_WRONG_KEY. */
[[nodiscard]] int snapshot_secrets_try(struct ctl_snapshot *s, const char *passphrase);

/* Prints why that has failed with @r, and returns the exit code. */
[[nodiscard]] int snapshot_secrets_refuse(const struct ctl_snapshot *s, int r);

/* Opens @s with --passphrase-file. Without that, and if @is_restored, a terminal asks for the
 * passphrase, and the secrets stay out only after a yes. Returns the exit code. */
[[nodiscard]] int snapshot_secrets_open(
    struct ctl_snapshot *s, const struct ctl_line *line, bool is_restored);

/* Adds to @object, and returns it: whether @s is `sealed`, its readable `secrets`, the kinds that
 * are `missing`, and the number of its `damaged_rows`. */
json_t *snapshot_secrets_describe(const struct ctl_snapshot *s, json_t *object);

/* Prints the same. Secrets that stay encrypted count as missing only if @is_restored. */
void snapshot_secrets_print(const struct ctl_snapshot *s, bool is_restored);

bool snapshot_secrets_have_account(const struct ctl_snapshot *s);

/* Advises a passphrase, if the node of @status makes scheduled backups without one. */
void snapshot_secrets_advise(const json_t *status);

#endif
