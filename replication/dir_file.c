#include "replication/dir_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/err.h"

bool dir_path(const char *dir, const char *name, char path[PATH_MAX])
{
    int n = snprintf(path, PATH_MAX, "%s/%s", dir, name);

    return n > 0 && n < PATH_MAX;
}

/* Goes on after a short write, so that errno tells of a full disk. */
static bool write_all(int fd, const char *at, size_t n)
{
    while (n > 0) {
        errno = EIO; /* a write of nothing does not set errno */

        ssize_t written = write(fd, at, n);

        if (written <= 0) {
            return false;
        }
        at += written;
        n -= (size_t)written;
    }
    return true;
}

static bool write_synced(const char *path, int flags, const char *text, size_t n)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0640);
    bool is_written;
    int reason;

    if (fd < 0) {
        return false;
    }
    is_written = write_all(fd, text, n) && fsync(fd) == 0;
    reason = errno;
    if (close(fd) != 0 && is_written) {
        return false;
    }
    errno = reason;
    return is_written;
}

bool dir_write_new(const char *path, const void *data, size_t n)
{
    return write_synced(path, O_EXCL, data, n);
}

bool dir_replace(const char *dir, const char *name, const char *text, size_t n)
{
    char path[PATH_MAX], temporary[PATH_MAX + sizeof ".new"];

    if (!dir_path(dir, name, path)) {
        errno = ENAMETOOLONG;
        return false;
    }
    (void)snprintf(temporary, sizeof temporary, "%s.new", path);
    return write_synced(temporary, O_TRUNC, text, n) && rename(temporary, path) == 0;
}

int dir_sync(const char *dir)
{
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int r = fd >= 0 && fsync(fd) == 0 ? 0 : ERR_IO;

    if (fd >= 0) {
        (void)close(fd);
    }
    return r;
}

bool dir_take_number(const char **text, int base, char end, uint64_t *ret_number)
{
    char *after = NULL;

    *ret_number = strtoull(*text, &after, base);
    if (after == *text || *after != end) {
        return false;
    }
    *text = after + 1;
    return true;
}

void dir_read_node_lines(
    const char *dir,
    const char *name,
    void (*parse)(void *data, uint32_t node, const char *value),
    void *data)
{
    char path[PATH_MAX];
    char *line = NULL;
    size_t size = 0;
    FILE *f = dir_path(dir, name, path) ? fopen(path, "re") : NULL;

    if (f == NULL) {
        return;
    }
    while (getline(&line, &size, f) > 0) {
        const char *value = line;
        uint64_t node = 0;

        if (dir_take_number(&value, 10, ' ', &node) && node > 0 && node <= UINT32_MAX) {
            parse(data, (uint32_t)node, value);
        }
    }
    free(line);
    (void)fclose(f);
}
