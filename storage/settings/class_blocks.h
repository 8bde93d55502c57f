#ifndef STORAGE_SETTINGS_CLASS_BLOCKS_H
#define STORAGE_SETTINGS_CLASS_BLOCKS_H

#include "proto/command.h"
#include "proto/settings.h"

/*
 * Lists the clients that the settings block by a class, which is how imports write a deny list.
 * Pure.
 *
 * A blocking class is listed if its condition only names clients, perhaps of one network or family.
 * Operators see these together with the blocks that were added by command.
 */
struct class_block {
    unsigned class, term; /* indexes of the class, and of the term in its condition */
    struct block_subject subject;
    struct bytes network; /* empty: all */
    unsigned family;      /* 4 or 6; 0: both */
};

/* Returns the client that @t names. Its value is empty if it names none. */
struct block_subject class_blocks_subject(const struct class_term *t);

/* Advances *@b, which starts as zero, to the next block of @s. Returns false after the last. */
bool class_blocks_next(const struct settings *s, struct class_block *b);

#endif
