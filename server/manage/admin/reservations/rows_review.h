#ifndef SERVER_ADMIN_RESERVATIONS_ROWS_REVIEW_H
#define SERVER_ADMIN_RESERVATIONS_ROWS_REVIEW_H

#include "server/manage/admin/common/handler.h"
#include "storage/state/forecast.h"

/*
 * The review of a change that is only of reservations or blocks. Every change set and block set
 * passes it. For HTTP threads.
 *
 * Such a change reaches only the clients that its rows match, and a row for one client names it.
 * So the leases need to be read only if a row stands for a group (server/manage/review/naming.h),
 * or to tell what happens to the named clients.
 */

/* Asks what the present clients get after @change. Appends to the array @harms, and unless
 * @ret_effect is nullptr sets that to a new array of sentences. Returns false with @answer filled
 * in. */
[[nodiscard]] bool rows_review_ask(
    const struct http_request *request,
    struct http_answer *answer,
    struct forecast_change change,
    json_t *harms,
    json_t **ret_effect);

/* Returns whether a change with these @harms may be made: there are none, or the request accepts
 * them. Otherwise @answer has the refusal. */
[[nodiscard]] bool rows_review_allows(
    const struct http_request *request, struct http_answer *answer, json_t *harms);

#endif
