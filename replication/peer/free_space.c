#include "replication/peer/free_space.h"

#include <sys/statvfs.h>

#include "base/log.h"

enum { WAL_SHARE_DIVISOR = 4 };

static const uint64_t wal_bytes_min = 16 << 20; /* a smaller WAL is never too long */
static const uint64_t wal_bytes_max = 1 << 30;

void free_space_check(struct free_space *s, const char *dir, uint64_t reserve)
{
    bool was_short = s->is_short;
    struct statvfs fs;

    s->reserve = reserve;
    if (statvfs(dir, &fs) == 0) {
        s->n_bytes = (uint64_t)fs.f_bavail * fs.f_frsize;
        s->is_short = s->n_bytes < reserve;
    }
    if (s->is_short != was_short) {
        log_warning(
            s->is_short ? "disk-nearly-full" : "disk-space-back",
            "path=%s min_bytes=%lu next=\"%s\"",
            dir,
            reserve,
            s->is_short ? "free some space: no new leases until then" : "leases are given again");
    }
}

bool free_space_is_wal_too_long(const struct free_space *s, uint64_t wal_bytes)
{
    uint64_t usable = wal_bytes + s->n_bytes;
    uint64_t limit = usable > s->reserve ? (usable - s->reserve) / WAL_SHARE_DIVISOR : 0;

    return wal_bytes > wal_bytes_min && wal_bytes > (limit < wal_bytes_max ? limit : wal_bytes_max);
}
