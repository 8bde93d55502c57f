#ifndef SERVER_ADMIN_REVERT_UNDO_H
#define SERVER_ADMIN_REVERT_UNDO_H

#include "server/manage/admin/reservations/change_set.h"

/* What the files of POST /v1/undo share. */

struct version_range {
    uint64_t first, last;
};

/*
 * Brings back the settings as they were before these @versions, together with the changes of @set,
 * unless the last one is no longer in force. The former text is reviewed like a new one, unless
 * @is_forced. Returns like change_set_run_whole().
 */
json_t *undo_settings(
    const struct http_request *request,
    struct http_answer *answer,
    struct version_range versions,
    bool is_forced,
    struct change_set *set);

/* Like change_set_run_whole(), with a refusal that names the reservation. */
json_t *undo_run_set(
    const struct http_request *request, struct http_answer *answer, struct change_set *set);

/* Answers that @what has changed since, so that nothing is undone. */
void undo_refuse_stale(struct http_answer *answer, const char *what);

#endif
