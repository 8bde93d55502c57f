#ifndef SERVER_ADMIN_COMMON_CONSENT_H
#define SERVER_ADMIN_COMMON_CONSENT_H

#include "server/manage/admin/common/handler.h"

/* The argument `accept` of a request waives some kinds of harm (server/manage/review/harms.h),
 * where `force` waives all. A word that is no such kind waives nothing. */

bool consent_accepts(const struct http_request *request, const char *kind);

/* Removes from the array @harms those that @request accepts. */
void consent_waive(const struct http_request *request, json_t *harms);

#endif
