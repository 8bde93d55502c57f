#ifndef SERVER_ADMIN_RESERVATIONS_UNMET_H
#define SERVER_ADMIN_RESERVATIONS_UNMET_H

#include "server/manage/admin/status/waits.h"

struct http_request;
struct http_answer;

/* For an HTTP thread: lists why clients lack their reserved addresses, in the form of the status's
 * `waits`. Returns a new JSON array, or NULL with @answer filled in. */
json_t *unmet_fetch(const struct http_request *request, struct http_answer *answer);

#endif
