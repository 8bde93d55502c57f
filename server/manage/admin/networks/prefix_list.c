#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/leases/list.h"
#include "server/manage/admin/status/prefixes.h"
#include "server/manage/admin/status/status6.h"
#include "server/services/json/object.h"

/* GET /v1/prefixes: the delegated prefixes, the usage of their pools, and the named prefixes. */

/* On the loop thread. */
static bool collect_pools(struct call *call, const struct admin_sources *sources)
{
    struct status *status = call->input;

    status_v6_collect_pools(sources, &call->arena, status);
    prefixes_collect(sources, &call->arena, status);
    return false;
}

static json_t *pools_and_names(const struct status *status)
{
    json_t *list = json_array();

    for (unsigned i = 0; i < status->pools6.n; i++) {
        if (status->pools6.at[i].length != IP6_BITS) {
            (void)json_array_append_new(
                list, status_json(&status_pool6_shape, &status->pools6.at[i]));
        }
    }
    return JSON_OBJ(
        J_VALUE("pools", list),
        J_VALUE(
            "named_prefixes",
            status_json_list(&status_named_prefix_shape, &status->named_prefixes)));
}

void api_list_prefixes(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { collect_pools, nullptr };
    static const struct status empty;
    struct lease_list l = { .member = "prefixes", .filter.families = LEASE_IPV6 };
    char error[WHERE_ERROR_MAX];

    (void)lease_filter_set(&l.filter, "kind", "prefix", error);
    if (!lease_list_read_filter(request, answer, &l.filter)) {
        return;
    }
    l.filter.is_for_held = http_argument(request, "state") == nullptr;

    struct call *call = handler_read(request, &task, &empty, sizeof empty, answer);

    l.more = call == nullptr ? nullptr : pools_and_names(call->input);
    if (l.more != nullptr) {
        lease_list_answer(request, answer, &l);
    }
    json_decref(l.more);
    (void)call_free(call);
}
