#ifndef SERVER_ADMIN_RESERVATIONS_CLASS_UNBLOCK_H
#define SERVER_ADMIN_RESERVATIONS_CLASS_UNBLOCK_H

#include "server/manage/admin/common/handler.h"

/*
 * Lifts the first block of @subject in the settings (storage/settings/class_blocks.h), as a new
 * version of them. Its class goes, unless that lists other clients too. Returns as
 * change_set_run_whole() does.
 */
json_t *class_unblock(
    const struct http_request *request, struct http_answer *answer, struct block_subject subject);

#endif
