#ifndef STORAGE_LEASE_SLOTS_H
#define STORAGE_LEASE_SLOTS_H

#include <stddef.h>
#include <stdint.h>

/*
 * Slots - rows of one size that stay where they are, numbered from 1, for large tables
 *
 * A free slot is given again before a new one is made. It keeps the number of the next free one in
 * its first four octets, and is zero otherwise. Each slot has a mark, for the one keeper of a copy
 * of all rows. All zero, but for its size, is an empty one.
 */
enum {
    SLAB_SLOTS = 1024,
    SLAB_ALIGNMENT = 64, /* a line of the cache */
};

struct slots {
    size_t size; /* of a row */
    uint8_t **slabs;
    uint32_t n_slabs;
    uint32_t n_made; /* ever given */
    uint32_t first_free;
    uint64_t *marks; /* a bit for each */
};

void slots_deinit(struct slots *s);

/* Makes sure that the next slots_take() has one. Returns 0 or ERR_NOMEM. */
int slots_reserve(struct slots *s);
uint32_t slots_take(struct slots *s);
void slots_give_back(struct slots *s, uint32_t number);

/* Returns the row of a slot that was made. @size is @s->size, known where this is compiled. */
static inline void *slots_at(const struct slots *s, uint32_t number, size_t size)
{
    return s->slabs[(number - 1) / SLAB_SLOTS] + (number - 1) % SLAB_SLOTS * size;
}

void slots_mark(struct slots *s, uint32_t number);
void slots_mark_all(const struct slots *s);

/* Takes the mark off the first marked slot after @after, and returns its number; 0: none is. */
uint32_t slots_next_marked(const struct slots *s, uint32_t after);

#endif
