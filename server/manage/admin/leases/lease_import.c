#include <string.h>

#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/leases/import_read.h"
#include "storage/lease/hold.h"
#include "storage/lease/import_rules.h"
#include "storage/state/import_times.h"
#include "storage/store6.h"
#include "storage/store_holds.h"

/*
 * POST /v1/leases:import: migrates leases from another DHCP server.
 *
 * All leases are first validated on the loop thread, by the same rules as the state machine. If one
 * is refused, none is proposed, unless the request has partial=yes. Leases that already exist are
 * skipped. The state machine validates each again, since the state may have changed.
 *
 * Each lease is a command of its own, because an entry with 100 000 leases would stall every node.
 * An interrupted import is visible, but every lease in it is useful, and it can be repeated.
 */
static const char *explain_held(struct arena *arena, const struct lease *l)
{
    struct bytes who = l->hw_address.n > 0 ? l->hw_address : l->client_key;
    char address[IP4_TEXT_MAX];
    char until[INSTANT_TEXT_MAX];
    char key[64];

    return bulk_sentence(
        arena,
        "%s is held by client %s until %s",
        ip4_format(l->address, address),
        bytes_format_hex(who, ':', key, sizeof key),
        instant_format(l->held_until, until));
}

/* Returns why a lease is refused, or NULL to use the outcome's standard message. */
static const char *explain(struct arena *arena, const struct import_verdict *v)
{
    switch (v->outcome) {
    case OUTCOME_UNAVAILABLE:
        return v->network == NULL
                   ? "the address is in no subnet of the settings; add it there first"
                   : NULL;
    case OUTCOME_TAKEN:
        return explain_held(arena, &v->old);
    case OUTCOME_CONFLICT:
        return explain_held(arena, &v->other);
    case OUTCOME_UNSUPPORTED:
    case OUTCOME_UNAUTHORIZED:
    case OUTCOME_DONE:
    case OUTCOME_RESERVED:
    case OUTCOME_DECLINED:
    case OUTCOME_BLOCKED:
    case OUTCOME_UNKNOWN:
    case OUTCOME_STALE:
    case OUTCOME_INVALID:
    case OUTCOME_REPEATED:
    case OUTCOME_TIMEOUT:
    case OUTCOME_OVERLOADED:
    case OUTCOME_LIMITED:
        break;
    }
    return NULL;
}

/* Checks the network that the item demands, if any, and replaces it with the actual one for the
 * response. */
static void check_network(
    struct arena *arena, struct call_item *item, const struct network *network)
{
    const char *wanted = item->network;
    struct bytes name = network == NULL ? bytes_of(NULL, 0) : network->name;
    const char *copy =
        network == NULL ? NULL : bulk_sentence(arena, "%.*s", (int)name.n, (const char *)name.at);

    item->network = copy;
    if (copy != NULL && wanted != NULL && strcmp(copy, wanted) != 0) {
        item->result.outcome = OUTCOME_INVALID;
        item->detail =
            bulk_sentence(arena, "the address is of network %.64s, not of %.64s", copy, wanted);
    }
}

static void convert_times(const struct wall *wall, struct import_verdict *v)
{
    v->old.held_until = wall_of(wall, v->old.held_until);
    v->other.held_until = wall_of(wall, v->other.held_until);
}

static const char *explain6(struct arena *arena, const struct wall *wall, const struct verdict6 *v)
{
    const struct lease6 *l = v->outcome == OUTCOME_TAKEN ? &v->old : &v->other;
    char prefix[PREFIX6_TEXT_MAX];
    char duid[DUID_TEXT_MAX];
    char until[INSTANT_TEXT_MAX];

    if (v->outcome == OUTCOME_UNAVAILABLE && v->location.network == NULL) {
        return "it is in no subnet and no pool of prefixes of the settings; add it there first";
    }
    if (v->outcome != OUTCOME_TAKEN && v->outcome != OUTCOME_CONFLICT) {
        return NULL;
    }
    return bulk_sentence(
        arena,
        "%s is held by client %.100s with IAID %u until %s",
        prefix6_format_short(l->prefix, prefix),
        duid_format(l->client.duid, duid),
        l->iaid,
        instant_format(wall_of(wall, l->held_until), until));
}

/* If @at is a spare address, the import gets it once its node has vouched that it has not lent it.
 * Refuses @item if that will take more than a moment. */
static void check_spare(
    struct call *call,
    struct call_item *item,
    const struct admin_sources *sources,
    struct ip_prefix at,
    const struct lease_period *old)
{
    if (item->result.outcome != OUTCOME_DONE || !lease_period_is_spare(old) ||
        !lease_period_is_marked(old)) {
        return;
    }
    if (hold_is_vacant(old) && lease_period_is_open(old)) {
        item->awaits_hold = true; /* only if its reservation has just changed */
        return;
    }

    const struct instant end = store_hold_quiet_at(sources->store, at);
    const bool is_quiet = !instant_before(replica_cluster_time(sources->replica), end);
    char until[INSTANT_TEXT_MAX];

    item->awaits_hold = is_quiet && !replica_misses_voucher(sources->replica, old);
    item->result.outcome = item->awaits_hold ? OUTCOME_DONE : OUTCOME_TAKEN;
    item->detail = bulk_sentence(
        &call->arena,
        "it is a spare address, which a node may have given out without quorum; import it again "
        "after %s",
        is_quiet ? "the wait that leasehold status names"
                 : instant_format(wall_of(store_wall(sources->store), end), until));
}

static void check_lease6(
    struct call *call,
    struct call_item *item,
    const struct admin_sources *sources,
    struct instant now)
{
    const struct store *store = sources->store;
    const struct lease6_context context = store6_context(store, now);
    const struct import_lease6_command *c = &item->command.import_lease6;
    struct verdict6 v;

    item->result.outcome = rules6_check_import(&context, c, &v);
    item->detail = explain6(&call->arena, store_wall(store), &v);
    if (v.has_old) {
        check_spare(call, item, sources, ip_prefix_of6(v.old.prefix), &v.old.period);
    }
    check_network(&call->arena, item, v.location.network);
}

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    const struct wall *wall = store_wall(sources->store);
    const struct import_context context = {
        .map = store_map(sources->store),
        .leases = store_leases(sources->store),
        .node = sources->config->node,
        .level = store_level(sources->store),
        .now = replica_cluster_time(sources->replica),
    };

    for (unsigned i = 0; i < call->n_items; i++) {
        struct call_item *item = &call->items[i];
        const struct import_lease_command *c = &item->command.import_lease;
        struct import_verdict v;

        import_times_convert(sources->store, context.now, &item->command);
        if (item->command.kind == COMMAND_IMPORT_LEASE6) {
            check_lease6(call, item, sources, context.now);
            continue;
        }
        import_rules_check(&context, c, &v);
        convert_times(wall, &v);
        item->result.outcome = v.outcome;
        item->detail = explain(&call->arena, &v);
        if (v.has_old) {
            check_spare(call, item, sources, ip_prefix_of_host4(c->address), &v.old.period);
        }
        check_network(&call->arena, item, v.network);
    }
    return bulk_decide(call);
}

static const struct call_task import_task = { prepare, NULL };

void api_import_leases(const struct http_request *request, struct http_answer *answer)
{
    struct call *call = bulk_call(request, answer, &import_task);
    char error[IMPORT_ERROR_MAX] = "";

    if (call == NULL) {
        return;
    }

    json_t *body = http_json_body(request, answer);

    call->items = body == NULL ? NULL : import_read(body, &call->arena, &call->n_items, error);
    json_decref(body);
    if (call->items == NULL) {
        if (error[0] != '\0') {
            http_problem(answer, MHD_HTTP_BAD_REQUEST, error, NULL);
        }
        (void)call_free(call);
        return;
    }
    bulk_answer(request, answer, call);
}
