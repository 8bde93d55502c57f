#ifndef BASE_MEMORY_H
#define BASE_MEMORY_H

#include <stdint.h>

/* Fits the limits of queues, caches and requests to the host's memory (docs/LIMITS.md). */

/* What the host's memory is divided by. */
enum memory_share {
    MEMORY_FOR_YAML = 3,
    MEMORY_FOR_QUERY = 8,
    MEMORY_FOR_LARGE_BODIES = 8,
    MEMORY_FOR_BACKLOG = 16,
    MEMORY_FOR_PROBES = 16,
    MEMORY_FOR_REQUEST_BODY = 16,
    MEMORY_FOR_UNSENT_RESPONSES = 16,
    MEMORY_FOR_QUERY_RESULT = 32, /* it is copied several times on its way */
    MEMORY_FOR_PAGE_CACHE = 32,
    MEMORY_FOR_SOCKET = 64, /* the kernel doubles the size that is asked for */
};

/* Returns @max, or the @share of memory_size() if that is less. */
unsigned memory_limit(unsigned max, enum memory_share share);

/* The same for the number of records in a table that a flood of clients can fill. */
unsigned memory_records(unsigned max);

/* Returns the bytes that this process may use: the host's memory without swap, or a lower limit of
 * its control group or of setrlimit(). It is read once. */
uint64_t memory_size(void);

/* Returns the lowest memory limit of a process's control groups and their ancestors, or UINT64_MAX.
 * @list is the path of a file like /proc/self/cgroup, and @mount is like /sys/fs/cgroup. */
uint64_t memory_of_cgroups(const char *list, const char *mount);

/* For a child of the server: if memory runs out, the kernel is to kill this process first. */
void memory_mark_expendable(void);

#endif
