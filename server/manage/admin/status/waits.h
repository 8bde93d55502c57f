#ifndef SERVER_ADMIN_STATUS_WAITS_H
#define SERVER_ADMIN_STATUS_WAITS_H

#include "server/manage/admin/status/alert_list.h"
#include "server/manage/admin/status/status.h"

struct http_request;
struct http_answer;

/* Tells why hosts do not have their reserved addresses (server/dhcp/exchange/waits.h). */

/* Fills in the member `waits` with those that have lasted longest. Loop thread only. */
void waits_collect(const struct admin_sources *sources, struct arena *arena, struct status *status);

void waits_alerts(struct alerts *a, const struct status *status);

/* For an HTTP thread: returns all as a new JSON array, or NULL with @answer filled in. */
json_t *waits_fetch(const struct http_request *request, struct http_answer *answer);

/* Returns whether @wait, an element of that array, is of @machine, a result of machines_find(). */
bool waits_is_of(const json_t *wait, const json_t *machine);

#endif
