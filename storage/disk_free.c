#include "storage/disk_free.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>

uint64_t disk_free_bytes(const char *path)
{
    struct statvfs fs;

    return statvfs(path, &fs) == 0 ? (uint64_t)fs.f_bavail * fs.f_frsize : DISK_FREE_UNKNOWN;
}

uint64_t disk_size_bytes(const char *path)
{
    struct statvfs fs;

    /* The free blocks that are not available are reserved for root. */
    return statvfs(path, &fs) == 0
               ? ((uint64_t)fs.f_blocks - fs.f_bfree + fs.f_bavail) * fs.f_frsize
               : 0;
}

bool disk_is_in_memory(const char *path)
{
    struct statfs fs;

    return statfs(path, &fs) == 0 &&
           ((uint32_t)fs.f_type == TMPFS_MAGIC || (uint32_t)fs.f_type == RAMFS_MAGIC);
}
