#ifndef SERVER_ADMIN_HTTP_ARGUMENTS_H
#define SERVER_ADMIN_HTTP_ARGUMENTS_H

#include "server/manage/admin/http/http.h"

/* Returns false, with 400 in @answer, if @request has a query argument that @route does not take,
 * or has one twice. So a misspelt filter never selects all rows, and a misspelt dry-run changes
 * nothing. */
bool http_check_arguments(
    const struct http_request *request, const struct http_route *route, struct http_answer *answer);

#endif
