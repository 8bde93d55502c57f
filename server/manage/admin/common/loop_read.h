#ifndef SERVER_ADMIN_COMMON_LOOP_READ_H
#define SERVER_ADMIN_COMMON_LOOP_READ_H

#include "server/manage/admin/common/handler.h"

/* Runs the read-only @task on the loop thread, with a copy of @input as call->input. Returns the
 * finished call, or nullptr with @answer filled in or when out of memory. */
struct call *handler_read(
    const struct http_request *request,
    const struct call_task *task,
    const void *input,
    size_t size,
    struct http_answer *answer);

/* Likewise for the @task of a CALL_AWAIT. */
struct call *handler_await(
    const struct http_request *request,
    const struct call_task *task,
    const void *input,
    size_t size,
    struct http_answer *answer);

/* Waits until this node has all that was committed. Returns false with @answer filled in. */
bool handler_catch_up(const struct http_request *request, struct http_answer *answer);

#endif
