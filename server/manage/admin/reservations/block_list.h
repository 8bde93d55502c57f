#ifndef SERVER_ADMIN_RESERVATIONS_BLOCK_LIST_H
#define SERVER_ADMIN_RESERVATIONS_BLOCK_LIST_H

#include "server/manage/admin/reservations/block_set.h"

/* Collects the changes of one client's blocks or labels for block_set_run(), each row once. */
struct block_list {
    struct block_change *at;
    size_t n, capacity;
    struct arena arena; /* is_exhausted after any failure */
};

void block_list_init(struct block_list *list);
void block_list_deinit(struct block_list *list);

/* Adds @change, with a copy of its subject. */
void block_list_add_change(struct block_list *list, struct block_change change);

/* Adds @change for the subject that @row has as `kind` and `value`. */
void block_list_add(struct block_list *list, const json_t *row, struct block_change change);

/* Adds the removal of each row that is one block with a row of @list. Returns false with @answer
 * filled in. */
bool block_list_widen(
    const struct http_request *request, struct http_answer *answer, struct block_list *list);

/* Returns as block_set_run() does. */
json_t *block_list_run(
    const struct http_request *request, struct http_answer *answer, const struct block_list *list);

#endif
