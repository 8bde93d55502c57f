#ifndef SERVER_ADMIN_RESERVATIONS_OLD_DEVICE_H
#define SERVER_ADMIN_RESERVATIONS_OLD_DEVICE_H

#include "server/manage/admin/common/handler.h"

/*
 * Frees the addresses of a reservation whose former device an operator has declared gone. Behind a
 * relay the nodes cannot find that out, because a running device may drop pings. For HTTP threads.
 */

/* Releases the running leases that a replaced device has of the addresses and prefixes of @row,
 * which is from the view `reservations`. Returns false with @answer filled in. */
bool old_device_release(
    const struct http_request *request, struct http_answer *answer, const json_t *row);

#endif
