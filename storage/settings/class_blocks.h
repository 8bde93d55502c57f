#ifndef STORAGE_SETTINGS_CLASS_BLOCKS_H
#define STORAGE_SETTINGS_CLASS_BLOCKS_H

#include "proto/command.h"
#include "proto/settings.h"

/*
 * The blocks that the settings contain, as imports write them. Pure.
 *
 * A blocking class counts as such if its condition only lists clients, perhaps of one network or
 * family. Operators see these together with the blocks that were added by command.
 */
struct class_block {
    unsigned class, term; /* indexes */
    struct block_subject subject;
    struct bytes network; /* empty: all */
    unsigned family;      /* 4 or 6; 0: both */
};

/* Advances *@b, which starts as zero, to the next block of @s. Returns false after the last. */
bool class_blocks_next(const struct settings *s, struct class_block *b);

#endif
