#ifndef BACKUP_ROTATION_H
#define BACKUP_ROTATION_H

#include "base/bytes.h"
#include "base/instant.h"

/*
 * A directory of snapshots with names like "office-node1-20260102T030405Z.snapshot".
 *
 * A node deletes only files with exactly such a name, its own cluster and its own number. So nodes
 * can share a directory, and a snapshot that somebody has renamed stays.
 */
enum { ROTATION_NAME_MAX = 128 };

struct rotation {
    const char *dir, *cluster;
    uint32_t node;
};

/* Writes @image durably under the name for @now. Returns 0 or an errno. */
int rotation_save(
    const struct rotation *r,
    struct bytes image,
    struct instant now,
    char ret_name[ROTATION_NAME_MAX]);

/* Deletes all but the newest @keep snapshots. The one named @saved is among those that stay, even
 * if the clock was set back. Returns 0 or an errno. */
int rotation_prune(
    const struct rotation *r, const char *saved, unsigned keep, unsigned *ret_n_deleted);

#endif
