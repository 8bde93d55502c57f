#ifndef SERVER_ADMIN_ACTS_SHOWN_H
#define SERVER_ADMIN_ACTS_SHOWN_H

#include <stddef.h>
#include <stdint.h>

/*
 * Remembers the rows that the last dry runs on this node have selected. Any thread.
 *
 * On a busy site, leases begin and end between a dry run and its confirmation. An etag can only
 * tell that the selection differs, and not which of its rows were shown.
 */
struct shown {
    uint64_t etag;
    uint64_t *hashes; /* of the rows, sorted */
    size_t n;
};

/* Takes over the @n hashes, and forgets the oldest dry run. Does nothing for nullptr. */
void shown_remember(uint64_t etag, uint64_t *hashes_take, size_t n);

/* Returns false if no dry run with @etag is remembered, or when out of memory. Otherwise the caller
 * frees ret_copy->hashes. */
[[nodiscard]] bool shown_recall(uint64_t etag, struct shown *ret_copy);

bool shown_has(const struct shown *s, uint64_t hash);

#endif
