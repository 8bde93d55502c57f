#include <string.h>

#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/leases/import_read.h"
#include "server/services/json/object.h"
#include "storage/lease/hold.h"
#include "storage/lease/import_rules.h"
#include "storage/state/import_times.h"
#include "storage/store6.h"
#include "storage/store_holds.h"
#include "storage/store_import.h"

/*
 * POST /v1/leases:import: migrates leases from another DHCP server.
 *
 * All leases are first validated on the loop thread, by the same rules as the state machine. If one
 * is refused, none is proposed, unless the request has partial=yes. Leases that already exist are
 * skipped. The state machine validates each again, since the state may have changed.
 *
 * Each lease is a command of its own, because an entry with 100 000 leases would stall every node.
 * An interrupted import is visible, but every lease in it is useful, and it can be repeated.
 *
 * A result lists the leases of an earlier import that are in its way, if it may replace them. It
 * does so only with replace=yes, since two requests may be parts of one import.
 */
struct replacing {
    bool is_wanted;

    struct {
        const char *address, *client; /* nullptr: no further one */
    } (*outdated)[OUTDATED_MAX];      /* of each item */
};

static const char *explain_held(struct arena *arena, const struct lease *l)
{
    struct bytes who = l->hw_address.n > 0 ? l->hw_address : l->client_key;
    char until[INSTANT_TEXT_MAX];
    char key[64];

    return bulk_sentence(
        arena,
        "%s is held by client %s until %s",
        IP4_TEXT(l->address),
        bytes_format_hex(who, ':', key, sizeof key),
        instant_format(l->held_until, until));
}

/* Returns why a lease is refused, or nullptr to use the outcome's standard message. */
static const char *explain(struct arena *arena, const struct import_verdict *v)
{
    switch (v->outcome) {
    case OUTCOME_UNAVAILABLE:
        return v->network == nullptr
                   ? "the address is in no subnet of the settings; add it there first"
                   : nullptr;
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
    return nullptr;
}

/* Checks the network that the item demands, if any, and replaces it with the actual one for the
 * response. */
static void check_network(
    struct arena *arena, struct call_item *item, const struct network *network)
{
    const char *wanted = item->network;
    struct bytes name = network == nullptr ? bytes_of(nullptr, 0) : network->name;
    const char *copy = network == nullptr ? nullptr : bulk_sentence(arena, "%.*s", BYTES_ARG(name));

    item->network = copy;
    if (copy != nullptr && wanted != nullptr && strcmp(copy, wanted) != 0) {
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

    if (v->outcome == OUTCOME_UNAVAILABLE && v->location.network == nullptr) {
        return "it is in no subnet and no pool of prefixes of the settings; add it there first";
    }
    if (v->outcome != OUTCOME_TAKEN && v->outcome != OUTCOME_CONFLICT) {
        return nullptr;
    }
    return bulk_sentence(
        arena,
        "%s is held by client %.100s with IAID %u until %s",
        prefix6_format_short(l->prefix, prefix),
        duid_format(l->client.duid, duid),
        l->iaid,
        instant_format(wall_of(wall, l->held_until), until));
}

/* Returns whether the marked hold of @l will be free a moment after it is closed. In case it is
 * not, gives @item a reason that begins with @what. */
static bool is_free_soon(
    struct call *call,
    struct call_item *item,
    const struct admin_sources *sources,
    const struct outdated_lease *l,
    const char *what)
{
    const struct instant end = store_hold_quiet_at(sources->store, l->at);
    const bool is_quiet = !instant_before(replica_cluster_time(sources->replica), end);
    char until[INSTANT_TEXT_MAX];

    item->detail = bulk_sentence(
        &call->arena,
        "%s, which a node may have given out without quorum; import it again after %s",
        what,
        is_quiet ? "the wait that leasehold status names"
                 : instant_format(wall_of(store_wall(sources->store), end), until));
    return is_quiet && !replica_misses_voucher(sources->replica, &l->period);
}

/* If @at is a spare address, or has a closed hold without a lease, the import gets it once the
 * nodes have vouched that they have not lent it. Refuses @item if that takes more than a moment. */
static void check_idle(
    struct call *call,
    struct call_item *item,
    const struct admin_sources *sources,
    struct ip_prefix at,
    const struct lease_period *old)
{
    const bool is_spare = item->result.outcome == OUTCOME_DONE && lease_period_is_set_aside(old);
    const bool is_closed = (item->result.outcome == OUTCOME_TAKEN || item->awaits_hold) &&
                           lease_period_is_idle(old) && lease_period_is_closed(old);

    if (!is_spare && !is_closed) {
        return;
    }
    if (hold_is_vacant(old) && lease_period_is_open(old)) {
        item->awaits_hold = true; /* only if its reservation has just changed */
        return;
    }
    item->awaits_hold = is_free_soon(
        call,
        item,
        sources,
        &(struct outdated_lease){ .at = at, .period = *old },
        is_spare ? "it is a spare address" : "it is the address of a lease that has ended");
    item->result.outcome = item->awaits_hold ? OUTCOME_DONE : OUTCOME_TAKEN;
}

static const char *address_text(struct arena *arena, struct ip_prefix at)
{
    char text[PREFIX6_TEXT_MAX];

    return bulk_sentence(
        arena,
        "%s",
        ip_is6(at.network) ? prefix6_format_short(prefix6_of(ip_as6(at.network), at.length), text)
                           : ip4_format(ip_as4(at.network), text));
}

/* Notes the leases of an earlier import that @item outdates, and accepts it if the request allows
 * that. Returns whether there are any, although @item stays refused. */
static bool check_outdated(
    struct call *call, struct call_item *item, const struct admin_sources *sources)
{
    const struct replacing *replacing = ((const struct bulk_input *)call->input)->more;
    struct outdated_lease leases[OUTDATED_MAX];
    struct command *c = &item->command;
    struct instant *started_by =
        c->kind == COMMAND_IMPORT_LEASE6 ? &c->import_lease6.outdates : &c->import_lease.outdates;
    const bool is_kept_out =
        item->result.outcome == OUTCOME_TAKEN || item->result.outcome == OUTCOME_CONFLICT;
    const unsigned n = is_kept_out
                           ? store_import_outdates(
                                 sources->store, c, replica_cluster_time(sources->replica), leases)
                           : 0;
    const char *refusal = item->detail;

    for (unsigned i = 0; i < n; i++) {
        if (lease_period_is_marked(&leases[i].period) &&
            !is_free_soon(call, item, sources, &leases[i], "it replaces an imported lease")) {
            return true;
        }
    }
    item->detail = refusal;
    for (unsigned i = 0; i < n; i++) {
        char key[3 * CLIENT_KEY_MAX + 1];

        replacing->outdated[item - call->items][i].address =
            address_text(&call->arena, leases[i].at);
        replacing->outdated[item - call->items][i].client = bulk_sentence(
            &call->arena, "%s", bytes_format_hex(leases[i].client, ':', key, sizeof key));
        if (replacing->is_wanted) {
            *started_by = instant_max(*started_by, leases[i].period.started_at);
            item->result.outcome = OUTCOME_DONE;
            item->awaits_hold = true;
        }
    }
    return n > 0 && !replacing->is_wanted;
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
    if (!check_outdated(call, item, sources) && v.has_old) {
        check_idle(call, item, sources, ip_prefix_of6(v.old.prefix), &v.old.period);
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
        if (!check_outdated(call, item, sources) && v.has_old) {
            check_idle(call, item, sources, ip_prefix_of_host4(c->address), &v.old.period);
        }
        check_network(&call->arena, item, v.network);
    }
    return bulk_decide(call);
}

static const struct call_task import_task = { prepare, nullptr };

static json_t *results_of(const struct call *call)
{
    const struct replacing *replacing = ((const struct bulk_input *)call->input)->more;
    json_t *results = json_array();

    for (unsigned i = 0; i < call->n_items; i++) {
        json_t *result = bulk_item_json(&call->items[i]);

        for (unsigned k = 0; k < OUTDATED_MAX && replacing->outdated[i][k].address != nullptr;
             k++) {
            if (k == 0) {
                (void)json_object_set_new(result, "outdates", json_array());
            }
            (void)json_array_append_new(
                json_object_get(result, "outdates"),
                JSON_OBJ(
                    J_TEXT("address", replacing->outdated[i][k].address),
                    J_TEXT_OR_NULL("client", replacing->outdated[i][k].client)));
        }
        (void)json_array_append_new(results, result);
    }

    json_t *all = bulk_summary(call);

    (void)json_object_set_new(all, "results", results);
    return all;
}

/* Returns false when out of memory, or with 400 in @answer. */
static bool read_replacing(
    const struct http_request *request, struct http_answer *answer, struct call *call)
{
    struct replacing *r = arena_array(&call->arena, 1, sizeof *r);

    if (r == nullptr) {
        return false;
    }
    ((struct bulk_input *)call->input)->more = r;
    r->outdated = arena_array(&call->arena, call->n_items, sizeof *r->outdated);
    return r->outdated != nullptr && handler_read_flag(request, answer, "replace", &r->is_wanted);
}

void api_import_leases(const struct http_request *request, struct http_answer *answer)
{
    struct call *call = bulk_call(request, answer, &import_task);
    char error[IMPORT_ERROR_MAX] = "";

    if (call == nullptr) {
        return;
    }

    json_t *body = http_json_body(request, answer);

    call->items =
        body == nullptr ? nullptr : import_read(body, &call->arena, &call->n_items, error);
    json_decref(body);
    if (call->items == nullptr || !read_replacing(request, answer, call)) {
        if (error[0] != '\0') {
            http_problem(answer, MHD_HTTP_BAD_REQUEST, error, nullptr);
        }
        (void)call_free(call);
        return;
    }
    call = handler_call(request, call, CALL_WAIT_MS, answer);
    if (call != nullptr) {
        bulk_answer_results(answer, call, results_of(call));
    }
    (void)call_free(call);
}
