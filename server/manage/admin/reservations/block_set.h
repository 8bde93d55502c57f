#ifndef SERVER_ADMIN_RESERVATIONS_BLOCK_SET_H
#define SERVER_ADMIN_RESERVATIONS_BLOCK_SET_H

#include "server/manage/admin/reservations/change_set.h"

/*
 * Adds, changes and removes blocks and labels, as a change set does for reservations. Every change
 * of one is made here. For HTTP threads.
 *
 * The changes are one command, with the version of each row that this node has read. Below
 * FEATURE_UNDO each is a command of its own, and all are checked before they are proposed.
 */
constexpr int BLOCK_SET_MAX = 1024;

static_assert(BLOCK_SET_MAX <= CALL_ITEMS_MAX, "a call can have an item for each");

struct block_change {
    bool is_label, removes;
    struct block_subject subject;
    struct bytes comment; /* or the text of a label */
    bool keeps_comment;   /* if there is a row already */
    uint64_t block_id;    /* for a new row of a block */
    bool sets_block_id;   /* also for a row that exists */
    uint64_t version;     /* that the row must still have, or CHANGE_NO_VERSION; 0: any */
    bool skips_done;      /* a row that is as wanted already may have any version */
};

/*
 * Makes the @n changes, which are of different rows. Returns the response to a change, with its
 * `undo`, or with `unchanged` if all was so already. Returns nullptr with the first refusal in
 * @answer, or when out of memory. If some were made even so, the refusal has their `undo`.
 */
json_t *block_set_run(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n);

/* Only checks them. Returns false like the above. */
bool block_set_check(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n);

#endif
