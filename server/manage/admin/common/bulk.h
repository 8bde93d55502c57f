#ifndef SERVER_ADMIN_COMMON_BULK_H
#define SERVER_ADMIN_COMMON_BULK_H

#include "server/manage/admin/common/handler.h"

/*
 * Shared logic of the bulk imports of leases and reservations (leases/lease_import.c).
 *
 * On the loop thread, the task's prepare() validates every item by the same rules as the state
 * machine, sets its outcome, and calls bulk_decide(). If any item is refused, none is proposed,
 * unless the request has partial=yes. OUTCOME_STALE means that the item already exists, and is not
 * an error.
 */
struct bulk_input {
    bool is_dry_run, is_partial; /* query arguments */
    unsigned n_refused;          /* set by bulk_decide() */
    void *more;                  /* private data of the task */
};

/* Creates a CALL_BULK whose input is a bulk_input with the request's query arguments, and notes the
 * name of its file. Returns nullptr when out of memory, or with 400 in @answer for a bad
 * argument. */
struct call *bulk_call(
    const struct http_request *request, struct http_answer *answer, const struct call_task *task);

bool bulk_is_refusal(enum outcome outcome);

/* Marks the valid items as wanted, and counts the refused ones. Returns false if nothing is to be
 * proposed. */
bool bulk_decide(struct call *call);

/* Formats a string into @arena. Returns nullptr when out of memory. */
[[gnu::format(printf, 2, 3)]] const char *bulk_sentence(
    struct arena *arena, const char *format, ...);

/* A response has the members of bulk_summary(), and `results`: bulk_item_json() for each item, in
 * the order of the request body. */
json_t *bulk_summary(const struct call *call);
json_t *bulk_item_json(const struct call_item *item);

/* Answers with these members: 200, or 409 or 503 if the import failed. Without quorum, it leaves
 * them out. */
void bulk_answer_results(struct http_answer *answer, const struct call *call, json_t *results_take);

#endif
