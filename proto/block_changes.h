#ifndef PROTO_BLOCK_CHANGES_H
#define PROTO_BLOCK_CHANGES_H

#include "proto/command.h"

/* The member `changes` of PutBlocks; command.proto has its format. */
constexpr int CHANGED_BLOCK_OVERHEAD = 20; /* beside the value and the comment */

struct changed_block {
    bool is_label, removes;
    struct block_subject subject;
    struct bytes comment; /* or the text of a label */
    uint64_t block_id;
    uint64_t expected_version; /* as in Block */
};

void changed_block_write(struct writer *changes, const struct changed_block *change);

/* Consumes the first change of *@rest. Returns false if no valid one is left. */
[[nodiscard]] bool changed_block_next(struct bytes *rest, struct changed_block *ret_change);

/* Returns the Block, Unblock or Label that makes @change alone. It borrows from the arguments. */
struct command changed_block_command(const struct changed_block *change, struct bytes author);

#endif
