#ifndef REPLICATION_PEER_FREE_SPACE_H
#define REPLICATION_PEER_FREE_SPACE_H

#include <stdbool.h>
#include <stdint.h>

/* The free space on the disk of the data directory. All zeros: not checked yet, and enough. */
struct free_space {
    uint64_t n_bytes; /* at the last check */
    uint64_t reserve; /* the free bytes that were needed then */
    bool is_short;
};

/* Compares the free space of @dir with @reserve, and logs when it becomes short or is back. */
void free_space_check(struct free_space *s, const char *dir, uint64_t reserve);

/* Returns whether a WAL of @wal_bytes takes a quarter of the space above the reserve. */
bool free_space_is_wal_too_long(const struct free_space *s, uint64_t wal_bytes);

#endif
