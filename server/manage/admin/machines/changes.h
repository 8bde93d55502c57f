#ifndef SERVER_ADMIN_MACHINES_CHANGES_H
#define SERVER_ADMIN_MACHINES_CHANGES_H

#include "server/manage/admin/common/handler.h"

/* The handlers that block, unblock and label one client by all its identifiers. */

/* Answer a request to block or label the client @id, which is as in /v1/machines/{machine}. */
void machines_block(const struct http_request *request, struct http_answer *answer, const char *id);
void machines_label(const struct http_request *request, struct http_answer *answer, const char *id);

#endif
