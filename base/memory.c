#include "base/memory.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/own.h"

/*
 * The host's memory is measured once. It is the lowest of the RAM without swap, the limit of the
 * control group (memory.max and memory.high, or memory.limit_in_bytes), and `ulimit -d` and `-v`.
 * Leases, settings, snapshots and imported files take as much as their contents need. The shares
 * are of that memory, or of 64 MB if the host has less. Beside those that docs/LIMITS.md lists, a
 * sixteenth each is for unread API responses (at most 32 MB) and for the keys and values of a body
 * in JSON (50 to 270 bytes each; at most 32 MB, or 4 MB for SQL and Kea's API). A 32nd each is for
 * SQLite's page cache (at most 32 MB) and for the kernel's receive buffer of a DHCP socket (at most
 * 64 MB). Each large table of recent clients has a record for each 8 kB: at most 65 536, or 131 072
 * offers. Below 1 GB, a node uses no huge pages. A revert may take a quarter, and reading YAML
 * from a request a third. Checking a password takes 12 MB on every host, one password at a time.
 */
constexpr int SHARED_MIN = 64 << 20;   /* shares of less would refuse ordinary work */
constexpr int BYTES_PER_RECORD = 8192; /* a record takes about 100, and there are several tables */

/* The files of cgroup v2, whose line in the list names no controller, and the file of v1. */
static const struct limit_file {
    const char *controller, *name;
} limit_files[] = {
    { "",       "memory.max"            },
    { "",       "memory.high"           },
    { "memory", "memory.limit_in_bytes" },
};

static uint64_t host_bytes;

static uint64_t lower(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Returns UINT64_MAX if the file is missing, or says "max". */
static uint64_t read_limit(const char *path)
{
    FILE *file = fopen(path, "re");
    char text[32];
    uint64_t limit = 0;

    if (file != nullptr) {
        limit = fgets(text, sizeof text, file) == nullptr ? 0 : strtoull(text, nullptr, 10);
        (void)fclose(file);
    }
    return limit == 0 ? UINT64_MAX : limit;
}

/* Includes the top of the mount, which in a container is the container's own group. */
static uint64_t lowest_along(const char *mount, const char *group, const struct limit_file *f)
{
    uint64_t lowest = UINT64_MAX;
    char path[PATH_MAX];

    for (int n = (int)strlen(group); n >= 0; n--) {
        if ((group[n] == '/' || group[n] == '\0') &&
            snprintf(path, sizeof path, "%s/%s%.*s/%s", mount, f->controller, n, group, f->name) <
                PATH_MAX) {
            lowest = lower(lowest, read_limit(path));
        }
    }
    return lowest;
}

uint64_t memory_of_cgroups(const char *list, const char *mount)
{
    FILE *file = fopen(list, "re");
    uint64_t lowest = UINT64_MAX;
    char line[PATH_MAX];

    if (file == nullptr) {
        return lowest;
    }
    while (fgets(line, sizeof line, file) != nullptr) { /* ID:CONTROLLER:GROUP */
        char *rest = line;

        (void)strsep(&rest, ":");

        const char *controller = strsep(&rest, ":");
        const char *group = strsep(&rest, "\n");

        for (unsigned i = 0; group != nullptr && i < ARRAY_LENGTH(limit_files); i++) {
            if (strcmp(controller, limit_files[i].controller) == 0) {
                lowest = lower(lowest, lowest_along(mount, group, &limit_files[i]));
            }
        }
    }
    (void)fclose(file);
    return lowest;
}

static void measure(void)
{
    const long pages = sysconf(_SC_PHYS_PAGES);
    struct rlimit limit;

    host_bytes = memory_of_cgroups("/proc/self/cgroup", "/sys/fs/cgroup");
    if (pages > 0) {
        host_bytes = lower(host_bytes, (uint64_t)pages * (uint64_t)sysconf(_SC_PAGESIZE));
    }
    if (getrlimit(RLIMIT_DATA, &limit) == 0) {
        host_bytes = lower(host_bytes, limit.rlim_cur);
    }
    if (getrlimit(RLIMIT_AS, &limit) == 0) {
        host_bytes = lower(host_bytes, limit.rlim_cur);
    }
}

uint64_t memory_size(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    (void)pthread_once(&once, measure);
    return host_bytes;
}

static uint64_t shared_bytes(void)
{
    return memory_size() < SHARED_MIN ? SHARED_MIN : memory_size();
}

unsigned memory_limit(unsigned max, enum memory_share share)
{
    return (unsigned)lower(max, shared_bytes() / share);
}

unsigned memory_records(unsigned max)
{
    return (unsigned)lower(max, shared_bytes() / BYTES_PER_RECORD);
}

void memory_mark_expendable(void)
{
    FILE *file = fopen("/proc/self/oom_score_adj", "we");

    if (file != nullptr) {
        (void)fputs("1000", file);
        (void)fclose(file);
    }
}
