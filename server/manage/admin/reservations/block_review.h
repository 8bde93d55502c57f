#ifndef SERVER_ADMIN_RESERVATIONS_BLOCK_REVIEW_H
#define SERVER_ADMIN_RESERVATIONS_BLOCK_REVIEW_H

#include "server/manage/admin/reservations/block_set.h"

/* Returns whether the @n @changes of a block set pass the review (rows_review.h). If not, @answer
 * is filled in. */
[[nodiscard]] bool block_review_allows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct block_change *changes,
    unsigned n);

#endif
