#include "base/array.h"
#include "base/err.h"
#include "base/own.h"
#include "server/config/router_queue.h"
#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/reservations/change_calls.h"
#include "server/manage/admin/reservations/rows_review.h"
#include "server/manage/review/harms.h"
#include "storage/settings/reservation_rules.h"

/* The review of a change set: its values, the routers' queues that it leaves behind
 * (server/config/router_queue.h), and what the present clients get. */

static bool leaves_queue(
    const struct draft *d, struct arena *scratch, char text[ROUTER_QUEUE_TEXT_MAX])
{
    const struct bytes former =
        d->replaced.encoded.n > 0 ? d->replaced.encoded : d->change.former.encoded;
    const struct bytes value = d->change.value.encoded;
    struct reservation before, after = {};

    arena_reset(scratch);
    return !d->is_skipped && former.n > 0 && reservation_decode(former, scratch, &before) == 0 &&
           (value.n == 0 || reservation_decode(value, scratch, &after) == 0) &&
           router_queue_is_left(&before, after.address, text);
}

static bool add_queues(const struct change_set *set, struct drafts *drafts, json_t *harms)
{
    char text[ROUTER_QUEUE_TEXT_MAX];
    struct arena scratch;
    bool is_good = true;

    arena_init(&scratch);
    FOREACH(d, drafts->at, drafts->n) {
        if (!leaves_queue(d, &scratch, text)) {
            continue;
        }
        is_good = is_good && (!set->refuses_harm || harms_add_queue(harms, text));
        d->asked.note = d->asked.note == nullptr
                            ? bulk_sentence(set->arena, "%s", text)
                            : bulk_sentence(set->arena, "%s; also, %s", d->asked.note, text);
    }
    arena_deinit(&scratch);
    return is_good;
}

/* A row that another change has made unfit since the trial is left out. The log will refuse it. */
static int put_row(struct network_map *map, const struct changed_reservation *c)
{
    struct operator_reservation row = { .id = c->id,
                                        .subnet_id = c->value.subnet_id,
                                        .encoded = c->value.encoded };
    struct reservation_verdict verdict;
    CLEANUP(arena_deinit) struct arena arena;

    arena_init(&arena);
    if (reservation_decode(row.encoded, &arena, &row.value) != 0) {
        return ERR_NOMEM;
    }
    return reservation_is_compatible(map, &row, &verdict) ? network_map_put_reservation(map, &row)
                                                          : 0;
}

static int edit_rows(const void *edits, struct network_map *map)
{
    const struct drafts *drafts = edits;
    int r = 0;

    FOREACH(d, drafts->at, drafts->n) {
        if (!d->is_skipped &&
            reservation_table_find(operator_reservations(map), d->change.id) != nullptr) {
            network_map_remove_reservation(map, d->change.id);
        }
    }
    for (unsigned i = 0; r == 0 && i < drafts->n; i++) {
        const struct draft *d = &drafts->at[i];

        if (!d->is_skipped && !d->change.is_in_settings && d->change.value.encoded.n > 0) {
            r = put_row(map, &d->change);
        }
    }
    return r;
}

static json_t *text_of_fault(const struct draft *d)
{
    return d->asked.line == 0 ? json_string(d->fault)
                              : json_sprintf("in line %u, %s", d->asked.line, d->fault);
}

bool change_review_allows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct change_set *set,
    struct drafts *drafts,
    struct bytes document)
{
    struct whole_change own = { .edit_rows = edit_rows, .edits = drafts };
    struct whole_change *whole = set->whole != nullptr ? set->whole : &own;
    const struct forecast_change change = { .document = document,
                                            .edit_rows = whole->edit_rows,
                                            .edits = whole->edits };
    json_auto_t *harms = set->harms == nullptr ? json_array() : json_copy(set->harms);
    bool asks_clients = false;

    if (harms == nullptr || !add_queues(set, drafts, harms)) {
        return false;
    }
    if (set->is_reviewed || set->settings.n > 0) {
        return true;
    }
    FOREACH(d, drafts->at, drafts->n) {
        asks_clients |= !d->is_skipped && d->needs_clients;
        if (!d->is_skipped && d->fault != nullptr &&
            !harms_add(harms, "value-cannot-work", text_of_fault(d))) {
            return false;
        }
    }
    asks_clients = asks_clients && !whole->is_forecast;
    whole->is_forecast |= asks_clients;
    return (!asks_clients || rows_review_ask(request, answer, change, harms, nullptr)) &&
           rows_review_allows(request, answer, harms);
}
