#ifndef SERVER_ADMIN_RESERVATIONS_ROUTER_CHARSET_H
#define SERVER_ADMIN_RESERVATIONS_ROUTER_CHARSET_H

#include "server/import/rsc_charset.h"
#include "server/manage/admin/common/handler.h"

/* The argument `charset` of the routes that write commands for RouterOS. */

/* Starts @ret_charset from the argument, which may be absent. Returns false with @answer filled
 * in. */
[[nodiscard]] bool router_charset_read(
    const struct http_request *request,
    struct http_answer *answer,
    struct rsc_charset *ret_charset);

/* Returns the choices of the question for the encoding, by the samples in @charset. */
json_t *router_charset_choices(const struct rsc_charset *charset);

#endif
