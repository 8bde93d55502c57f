#include "server/services/backup/rotation.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "replication/dir_file.h"

#define DIGITS2      "[0-9][0-9]"
#define STAMP        DIGITS2 DIGITS2 DIGITS2 DIGITS2 "T" DIGITS2 DIGITS2 DIGITS2 "Z"
#define STAMP_FORMAT "%Y%m%dT%H%M%SZ"

int rotation_save(
    const struct rotation *r,
    struct bytes image,
    struct instant now,
    char ret_name[ROTATION_NAME_MAX])
{
    const time_t seconds = (time_t)(now.ms / 1000);
    char stamp[sizeof "20260102T030405Z"];
    char temporary[ROTATION_NAME_MAX];
    char from[PATH_MAX];
    char to[PATH_MAX];
    struct tm utc;

    if (gmtime_r(&seconds, &utc) == nullptr ||
        strftime(stamp, sizeof stamp, STAMP_FORMAT, &utc) == 0) {
        return EOVERFLOW;
    }
    (void)snprintf(
        ret_name, ROTATION_NAME_MAX, "%s-node%u-%s.snapshot", r->cluster, r->node, stamp);
    /* Every run uses the same temporary file, so interrupted runs leave only one behind. */
    (void)snprintf(temporary, sizeof temporary, ".%s-node%u.new", r->cluster, r->node);
    if (!dir_path(r->dir, temporary, from) || !dir_path(r->dir, ret_name, to)) {
        return ENAMETOOLONG;
    }
    return file_replace(to, image, (struct file_options){ .mode = 0600, .temporary = from });
}

static int newest_first(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*b)->d_name, (*a)->d_name);
}

static bool is_own(const struct rotation *r, const char *name)
{
    char pattern[ROTATION_NAME_MAX + sizeof STAMP];

    /* A cluster's name has no character that is special in a pattern. */
    (void)snprintf(pattern, sizeof pattern, "%s-node%u-" STAMP ".snapshot", r->cluster, r->node);
    return fnmatch(pattern, name, 0) == 0;
}

/* Returns false if the file has gone. */
static bool describe(const struct rotation *r, const char *name, struct rotation_file *ret_file)
{
    struct tm utc = {};
    struct stat about;

    if (!dir_path(r->dir, name, ret_file->path) || lstat(ret_file->path, &about) != 0) {
        return false;
    }
    (void)strptime(strrchr(name, '-') + 1, STAMP_FORMAT, &utc);
    ret_file->name = name;
    ret_file->saved_at = (struct instant){ (int64_t)timegm(&utc) * 1000 };
    ret_file->n_bytes = (uint64_t)about.st_size;
    return true;
}

int rotation_visit(const struct rotation *r, rotation_visitor *visit, void *data)
{
    struct dirent **entries = nullptr;
    const int n = scandir(r->dir, &entries, nullptr, newest_first);
    const int error = n < 0 ? errno : 0;
    struct rotation_file file;

    for (int i = 0; i < n; i++) {
        if (is_own(r, entries[i]->d_name) && describe(r, entries[i]->d_name, &file)) {
            visit(data, &file);
        }
        free(entries[i]);
    }
    free(entries);
    return error;
}

unsigned rotation_adopt(const struct rotation *r)
{
    struct dirent **entries = nullptr;
    const int n = scandir(r->dir, &entries, nullptr, newest_first);
    char pattern[ROTATION_NAME_MAX + sizeof STAMP], from[PATH_MAX], to[PATH_MAX];
    unsigned n_adopted = 0;

    (void)snprintf(pattern, sizeof pattern, "%s-node+([0-9])-" STAMP ".snapshot", r->cluster);
    for (int i = 0; i < n; i++) {
        const char *name = entries[i]->d_name;
        const char *stamp = strrchr(name, '-');

        if (stamp != nullptr && fnmatch(pattern, name, FNM_EXTMATCH) == 0 &&
            dir_path(r->dir, name, from) &&
            snprintf(to, sizeof to, "%s/%s-node%u%s", r->dir, r->cluster, r->node, stamp) <
                PATH_MAX) {
            n_adopted += rename(from, to) == 0;
        }
        free(entries[i]);
    }
    free(entries);
    return n_adopted;
}

struct pruning {
    const char *saved;
    struct rotation_limit left;
    unsigned n_deleted;
    int error;
};

static void keep_or_delete(void *data, const struct rotation_file *file)
{
    struct pruning *p = data;

    if (strcmp(file->name, p->saved) == 0) {
        return;
    }
    if (p->left.n_files > 0 && file->n_bytes <= p->left.n_bytes) {
        p->left.n_files--;
        p->left.n_bytes -= file->n_bytes;
        return;
    }

    const bool is_deleted = unlink(file->path) == 0;

    p->error = is_deleted ? p->error : errno;
    p->n_deleted += is_deleted;
    p->left.n_files = 0;
}

int rotation_prune(
    const struct rotation *r,
    const char *saved,
    struct rotation_limit older,
    unsigned *ret_n_deleted)
{
    struct pruning p = { .saved = saved, .left = older };
    const int error = rotation_visit(r, keep_or_delete, &p);

    *ret_n_deleted = p.n_deleted;
    return error != 0 ? error : p.error;
}
