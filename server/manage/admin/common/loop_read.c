#include "server/manage/admin/common/loop_read.h"

#include <string.h>

/* Returns nullptr when out of memory. */
static struct call *call_of(
    enum call_kind kind, const struct call_task *task, const void *input, size_t size)
{
    struct call *call = call_new(kind);
    void *copy = call == nullptr ? nullptr : arena_alloc(&call->arena, size);

    if (copy == nullptr) {
        return call_free(call);
    }
    call->input = memcpy(copy, input, size);
    call->task = task;
    return call;
}

static struct call *run(
    const struct http_request *request, struct call *call_take, struct http_answer *answer)
{
    struct call *call = handler_call(request, call_take, CALL_WAIT_MS, answer);

    return call != nullptr && call->arena.is_exhausted ? call_free(call) : call;
}

struct call *handler_read(
    const struct http_request *request,
    const struct call_task *task,
    const void *input,
    size_t size,
    struct http_answer *answer)
{
    return run(request, call_of(CALL_READ, task, input, size), answer);
}

struct call *handler_await(
    const struct http_request *request,
    const struct call_task *task,
    const void *input,
    size_t size,
    struct http_answer *answer)
{
    return run(request, call_of(CALL_AWAIT, task, input, size), answer);
}

static bool propose_nothing(struct call *, const struct admin_sources *)
{
    return false;
}

bool handler_catch_up(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { propose_nothing, nullptr };
    struct call *call = call_new(CALL_PROPOSE);

    if (call == nullptr) {
        return false;
    }
    call->task = &task;
    call->needs_all_commits = true;
    call = handler_call(request, call, CALL_WAIT_MS, answer);

    const bool is_current = call != nullptr && call->result.outcome == OUTCOME_DONE;

    if (call != nullptr && !is_current) {
        handler_answer_refusal(answer, call);
    }
    (void)call_free(call);
    return is_current;
}
