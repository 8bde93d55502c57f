#ifndef BACKUP_ROTATION_H
#define BACKUP_ROTATION_H

#include <limits.h>

#include "base/bytes.h"
#include "base/instant.h"

/*
 * A directory of snapshots with names like "office-node1-20260102T030405Z.snapshot".
 *
 * A node deletes only files with exactly such a name, its own cluster and its own number. So nodes
 * can share a directory, and a snapshot that somebody has renamed stays.
 */
constexpr int ROTATION_NAME_MAX = 128;

struct rotation {
    const char *dir, *cluster;
    uint32_t node;
};

/* Writes @image durably under the name for @now, for its owner alone: a reader could test guesses
 * of the passphrase. Returns 0 or an errno. */
[[nodiscard]] int rotation_save(
    const struct rotation *r,
    struct bytes image,
    struct instant now,
    char ret_name[ROTATION_NAME_MAX]);

struct rotation_file {
    const char *name;
    char path[PATH_MAX];
    struct instant saved_at; /* by its name */
    uint64_t n_bytes;
};

typedef void rotation_visitor(void *data, const struct rotation_file *file);

/* Calls @visit for each of the node's snapshots, the newest first. Returns 0 or an errno. */
[[nodiscard]] int rotation_visit(const struct rotation *r, rotation_visitor *visit, void *data);

/* Renames the snapshots of all nodes of the cluster to be this node's, and returns their number. */
unsigned rotation_adopt(const struct rotation *r);

struct rotation_limit {
    unsigned n_files;
    uint64_t n_bytes; /* of all of them */
};

/* Keeps the snapshot named @saved, even if the clock was set back, and the newest others within
 * @older. Deletes the rest. Returns 0 or an errno. */
[[nodiscard]] int rotation_prune(
    const struct rotation *r,
    const char *saved,
    struct rotation_limit older,
    unsigned *ret_n_deleted);

#endif
