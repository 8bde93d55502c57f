#include "replication/data_dir.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/err.h"
#include "base/log.h"
#include "replication/dir_file.h"
#include "replication/dir_switch.h"
#include "storage/db/set_aside.h"

/*
 * The files of a data directory:
 * - `raft/`: the log and its snapshots, which are authoritative; and `vote`, a checksummed copy of
 *   the term and the vote.
 * - `leases.db`: the state after some log entry. It is rebuilt if it is corrupt, or was deleted
 *   while the node was down.
 * - `leases.db-key`: this node's key for the secrets in `leases.db`, readable by its user alone. If
 *   it is lost, the database is rebuilt.
 * - `identity`: the cluster, the node id and the incarnation. Peers refuse another incarnation
 *   under the same id, because a node that has lost its log could vote twice.
 * - `reached`: how far the peers' logs have reached, to detect a rollback (PROTOCOL.md); and the
 *   entries that this node has lost in one.
 * - `addresses`: the peers' IP and MAC addresses in the served networks, so that no client gets the
 *   address of a node that is down; and their host names, for alerts.
 * - `relays`: which relays reach which nodes, for the status of the last node; it may be deleted.
 * - `places`: the peers' last listening addresses, in case all nodes are renumbered.
 * - `keys`: the peers' public keys that were seen with a valid certificate.
 * - `config/`: with `tls: auto`: the node's keys and certificates, its copy of the roster
 *   (server/services/pki/own_files.h, server/services/pki/web_files.h), and usually `node.yaml`.
 * - `notified`: the alerts that were sent and have not ended, and where the events that wait for a
 *   message begin, so that a restart neither repeats nor loses one; it may be deleted.
 * - `replaced-TIME/`: the log, database and identity of a cluster that a recovery (PROTOCOL.md) or
 *   the set-up page has replaced. Only the newest stays, and it may be deleted once the node is a
 *   member again. `next/` has the new files during the switch.
 * - `fenced`: the id of that cluster, on an old node. The node then joins, and never bootstraps.
 * - `collisions`: how many clients the node had served without quorum when it was fenced, and for
 *   how long, for the alert `clients-may-collide`. It goes when that time is over.
 * - `events`: those that waited for quorum at the last stop. The next start removes it.
 * - `standing-back`: the rival cluster (PROTOCOL.md) in whose favour the node serves nobody.
 * - `start-failed`: the last start has just failed (server/app/failed_start.h); it may be deleted.
 * - `stopped`: after a stop without quorum, how long the node's loans still last, which spares the
 *   cluster the wait for a crash (PROTOCOL.md); it may be deleted.
 * - `loans`: with `pair-serves-alone`: the run that the next start continues, and the leases that
 *   it gave without quorum. Never restore an older copy.
 * - `birth`: birth times that reveal a copy of the directory, or files that were put back; and why
 *   the node does not serve alone. Without it, a copy goes unnoticed.
 * - `backup`: the result of the last `leasehold snapshot rotate`, for the alert `backup-failed`; it
 *   may be deleted.
 * - `backups/`: the node's own daily backups, and their record `backup`; they may be deleted.
 * - `interface`: the interface that had the node's address last, which it follows to another; it
 *   may be deleted.
 * - `reset-link`: the number in `LEASEHOLD_FORGOT_PASSWORD` for which a link was already issued.
 * - `first-account`: the name and password hash from the set-up, until the cluster has stored them.
 * - `lists-secret`: that of the address lists, from the set-up page, until the settings have it.
 * - `lock`: keeps a second process out.
 */

static const char log_name[] = "raft";
static const char aside_prefix[] = "raft.damaged-";

static int failed(const char *doing, const char *path)
{
    log_error("set-aside-failed", "doing=%s path=%s reason=\"%s\"", doing, path, strerror(errno));
    return ERR_IO;
}

/* Removes a directory and the files in it. */
static int remove_dir(const char *path)
{
    DIR *stream = opendir(path);

    if (stream == nullptr) {
        return failed("open", path);
    }
    for (struct dirent *e = readdir(stream); e != nullptr; e = readdir(stream)) {
        char file[PATH_MAX];

        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0 &&
            dir_path(path, e->d_name, file)) {
            (void)unlink(file);
        }
    }
    (void)closedir(stream);
    return rmdir(path) == 0 ? 0 : failed("remove", path);
}

/* Removes logs that were moved aside earlier: each is as large as the log, and the newest is the
 * most useful. */
static void remove_older(const char *dir)
{
    DIR *stream = opendir(dir);
    struct dirent *e = stream == nullptr ? nullptr : readdir(stream);

    for (; e != nullptr; e = readdir(stream)) {
        char path[PATH_MAX];

        if (strncmp(e->d_name, aside_prefix, sizeof aside_prefix - 1) == 0 &&
            dir_path(dir, e->d_name, path)) {
            (void)remove_dir(path); /* a failure is logged, and only costs disk space */
        }
    }
    if (stream != nullptr) {
        (void)closedir(stream);
    }
}

static int move_aside(const char *dir, const char *from)
{
    char to[PATH_MAX];

    if (!set_aside_name(from, to)) {
        return ERR_LIMIT;
    }
    remove_older(dir);
    if (rename(from, to) != 0) {
        return failed("rename", from);
    }
    log_warning("log-kept", "path=%s next=\"remove it when you no longer need it\"", to);
    return 0;
}

/* Moves the log aside and records that in the identity. A log that was never complete is deleted:
 * all of it came from other nodes, and the one moved aside before it may have more. */
static int clear(struct identity *id, const char *dir)
{
    char path[PATH_MAX];
    int r = 0;

    if (!dir_path(dir, log_name, path)) {
        return ERR_LIMIT;
    }
    if (access(path, F_OK) == 0) {
        r = id->is_partial ? remove_dir(path) : move_aside(dir, path);
    }
    return r == 0 ? identity_set_cleared(id, dir) : r; /* also syncs the directory */
}

static bool lacks(const char *dir, const char *name)
{
    char path[PATH_MAX];

    return dir_path(dir, name, path) && access(path, F_OK) != 0 && errno == ENOENT;
}

bool data_dir_is_new(const char *dir)
{
    uint64_t replaced = 0;

    return lacks(dir, "identity") && lacks(dir, log_name) && !dir_switch_is_fenced(dir, &replaced);
}

int data_dir_open(struct identity *ret_identity, const struct identity_options *options)
{
    struct identity id = { .lock = -1 };
    int r = identity_open(&id, options);

    if (r == 0 && id.is_clearing) {
        r = clear(&id, options->dir);
    }
    if (r != 0) {
        identity_close(&id);
        return r;
    }
    *ret_identity = id;
    return 0;
}

int data_dir_set_log_aside(struct identity *id, const char *dir)
{
    int r = identity_renew(id, dir);

    if (r == 0) {
        r = clear(id, dir);
    }
    if (r != 0) {
        return r;
    }
    log_error(
        "log-set-aside",
        "node=%u next=\"start it again: it then gets everything from the other nodes; check the "
        "disk\"",
        id->node);
    return 0;
}

/* Changes the owner of one of root's files. Skips hard links, which may point to any file. */
static void chown_file(int dir, const char *name, const struct stat *owner)
{
    int fd = openat(dir, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    struct stat s;

    if (fd < 0) {
        return;
    }
    if (fstat(fd, &s) == 0 && s.st_uid == 0 &&
        (S_ISDIR(s.st_mode) || (S_ISREG(s.st_mode) && s.st_nlink == 1)) &&
        fchownat(fd, "", owner->st_uid, owner->st_gid, AT_EMPTY_PATH) != 0) {
        (void)failed("give back", name);
    }
    (void)close(fd);
}

/* Gives root's files directly in @dir to @owner. */
static void chown_all(const char *dir, const struct stat *owner)
{
    DIR *stream = opendir(dir);
    int at = stream == nullptr ? -1 : dirfd(stream);
    struct stat s;
    /* A symlink may lead out of the data directory: leave foreign directories alone. */
    bool is_own = at >= 0 && fstat(at, &s) == 0 && s.st_uid == owner->st_uid;

    for (const struct dirent *e = is_own ? readdir(stream) : nullptr; e != nullptr;
         e = readdir(stream)) {
        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0) {
            chown_file(at, e->d_name, owner);
        }
    }
    if (stream != nullptr) {
        (void)closedir(stream);
    }
}

void data_dir_restore_owner(const char *dir)
{
    char log[PATH_MAX];
    struct stat owner;

    if (geteuid() != 0 || stat(dir, &owner) != 0 || owner.st_uid == 0) {
        return;
    }
    chown_all(dir, &owner);
    if (dir_path(dir, log_name, log)) {
        chown_all(log, &owner);
    }
}
