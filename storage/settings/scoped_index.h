#ifndef STORAGE_SETTINGS_SCOPED_INDEX_H
#define STORAGE_SETTINGS_SCOPED_INDEX_H

#include "storage/lease/row_index.h"

/*
 * Scoped index - row numbers by a tag, and those of one tag in the order of their scopes
 *
 * For keys that may be the same in thousands of networks, like an interface id: a binary search
 * finds the rows of one network. Row numbers are never 0. All zero is an empty one.
 */
struct scoped_row {
    uint32_t scope, row;
};

/* Lent until the index changes. */
struct scoped_rows {
    const struct scoped_row *at;
    unsigned n;
};

struct scoped_index {
    struct row_index by_tag; /* has each tag once: the number of its group, from 1 */
    struct scoped_group *groups;
    uint32_t n_groups, room, first_free;
};

void scoped_index_deinit(struct scoped_index *x);

/* Returns 0, or ERR_NOMEM without a change. */
int scoped_index_add(struct scoped_index *x, uint32_t tag, struct scoped_row row);
void scoped_index_remove(
    struct scoped_index *x, uint32_t tag, struct scoped_row row); /* if there */

struct scoped_rows scoped_index_find(const struct scoped_index *x, uint32_t tag);

/* Returns those of @all with a scope from @first to @last. */
struct scoped_rows scoped_rows_within(struct scoped_rows all, uint32_t first, uint32_t last);

#endif
