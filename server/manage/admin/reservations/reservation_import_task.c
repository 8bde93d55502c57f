#include <string.h>

#include "server/manage/admin/reservations/reservation_import.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "storage/settings/reservation6_check.h"

/* Finds the networks of an import's rows on the loop thread, and those that are there already. */

/* Returns true if @r has a value that @like lacks. The files of other servers cannot say all of a
 * reservation, so what @r leaves out is no difference. */
static bool differs(const struct reservation *like, const struct reservation *r)
{
    struct single_reservation stored = { .value = *like };

    stored.value.n_other_macs = r->n_other_macs == 0 ? 0 : like->n_other_macs;

    json_t *was = reservation_to_json(&stored);
    json_t *is = reservation_to_json(&(struct single_reservation){ .value = *r });
    const bool is_same = json_object_update_missing(is, was) == 0 && json_equal(was, is);

    json_decref(was);
    json_decref(is);
    return !is_same;
}

/* Returns true if @row is no reason to refuse an import, although its client has a reservation: an
 * identical one, or one of the settings with the same addresses. @item tells if that differs. */
static bool is_there(
    const struct network_map *map, const struct operator_reservation *row, struct call_item *item)
{
    const struct reservation *r = &row->value;
    const struct placed_reservation found = reservation_find_like(map, row);
    const struct reservation *like = found.value;

    if (like == nullptr || found.row != nullptr) {
        return like != nullptr && bytes_equal(found.row->encoded, row->encoded);
    }
    if (!ip4_equal(like->address, r->address) ||
        (reservation_has_ipv6(r) && !reservation6_gives_the_same(like, r))) {
        return false;
    }
    if (differs(like, r)) {
        item->detail = "it differs from this client's reservation, which stays as it is; to change "
                       "that, use leasehold reservation set";
    }
    return true;
}

/* Determines the network of @w, and makes @row of it. Returns nullptr, or an error message. */
static const char *complete(
    const struct network_map *map,
    struct arena *arena,
    struct reservation_import_row *w,
    struct operator_reservation *row)
{
    struct reservation *r = &w->value.value;

    if (w->network != nullptr && (w->change == nullptr ? r->is_global : w->change->is_global)) {
        return "a reservation without an address needs its \"subnet\", or no network to hold "
               "everywhere";
    }

    const char *why = w->value.is_ipv6_alone ? reservation_find_network(r, map, arena) : nullptr;

    *row = (struct operator_reservation){ .subnet_id = w->value.subnet.network.value, .value = *r };
    if (why == nullptr && (reservation_encode(r, arena, &row->encoded) != 0 ||
                           row->encoded.n > RESERVATION_ENCODED_MAX)) {
        return "the reservation and its options are too long";
    }
    return why;
}

/* Returns the outcome of row @i, or OUTCOME_DONE if the change set is to judge it. */
static enum outcome judge(const struct network_map *map, struct call *call, unsigned i)
{
    const struct reservation_import *import = ((const struct bulk_input *)call->input)->more;
    struct reservation_import_row *w = &import->rows[i];
    struct call_item *item = &call->items[i];
    struct operator_reservation row;

    if (w->is_removal) {
        return OUTCOME_DONE;
    }
    item->detail = w->is_unreadable ? item->detail : complete(map, &call->arena, w, &row);
    if (w->is_unreadable || item->detail != nullptr) {
        return OUTCOME_INVALID;
    }

    const struct network *n = operator_reservation_network(map, &row);

    item->network =
        n == nullptr ? nullptr : bulk_sentence(&call->arena, "%.*s", BYTES_ARG(n->name));
    if (w->network != nullptr && item->network != nullptr &&
        strcmp(w->network, item->network) != 0) {
        item->detail = bulk_sentence(
            &call->arena,
            "the address is of network %.64s, not of %.64s",
            item->network,
            w->network);
        return OUTCOME_INVALID;
    }
    if (w->is_same || import->may_update) {
        return w->is_same ? OUTCOME_STALE : OUTCOME_DONE;
    }
    if (w->change != nullptr && row.value.is_global) {
        return OUTCOME_CONFLICT; /* it may be a row that only leaves its subnet unsaid */
    }
    return is_there(map, &row, item) ? OUTCOME_STALE : OUTCOME_DONE;
}

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    for (unsigned i = 0; i < call->n_items; i++) {
        call->items[i].result.outcome = judge(store_map(sources->store), call, i);
    }
    return false;
}

const struct call_task reservation_import_task = { prepare, nullptr };
