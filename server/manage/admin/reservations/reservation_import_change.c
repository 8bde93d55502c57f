#include "server/manage/admin/reservations/change_set.h"
#include "server/manage/admin/reservations/reservation_import.h"
#include "server/services/json/member.h"

/* Applies the rows of a CSV import as one change set. */

/* Makes @set hold the rows that are not refused so far. Returns false when out of memory. */
static bool fill(const struct reservation_reading *in, struct change_set *set)
{
    struct call *call = in->call;
    unsigned n = 0;

    for (unsigned i = 0; i < call->n_items; i++) {
        n += call->items[i].is_wanted;
    }

    struct single_reservation *values = arena_array(&call->arena, n + 1, sizeof *values);

    set->changes = arena_array(&call->arena, n + 1, sizeof *set->changes);
    for (unsigned i = 0; values != NULL && set->changes != NULL && i < call->n_items; i++) {
        const struct reservation_import_row *w = &in->import->rows[i];

        if (call->items[i].is_wanted) {
            values[set->n] = reservation_import_value(w);
            set->changes[set->n] = (struct reservation_change){
                .id = w->change == NULL ? 0 : w->change->id,
                .version = w->change == NULL ? 0 : w->change->version,
                .value = &values[set->n],
                .line = w->line,
            };
            set->n++;
        }
    }
    return values != NULL && set->changes != NULL;
}

static void take_results(struct reservation_reading *in, const struct change_set *set)
{
    const struct reservation_change *c = set->changes;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        struct call_item *item = &in->call->items[i];

        if (item->is_wanted) {
            /* In an import, OUTCOME_STALE would say that the row exists already. */
            item->result.outcome = c->outcome == OUTCOME_STALE ? OUTCOME_CONFLICT : c->outcome;
            item->result.index = in->call->result.index;
            item->detail = c->detail;
            in->import->rows[i].row.id = c->new_id;
            c++;
        }
    }
}

/* Counts the refused rows, and marks the others. Returns whether those are to be applied. */
static bool decide(struct call *call)
{
    ((struct bulk_input *)call->input)->n_refused = 0;
    return bulk_decide(call);
}

/* Returns false with the answer filled in, or when out of memory. */
static bool run(struct reservation_reading *in, bool is_dry_run)
{
    struct change_set set = { .is_dry_run = is_dry_run,
                              .settings_version = in->import->settings_version,
                              .may_edit_file = in->import->may_edit_file,
                              .is_import = true,
                              .import_file = in->call->import_file,
                              .arena = &in->call->arena };

    if (!fill(in, &set)) {
        return false;
    }
    if (set.n == 0) {
        return true;
    }

    json_t *applied = change_set_run(in->request, in->answer, &set);

    if (applied == NULL) {
        return false;
    }
    in->call->result.index = (uint64_t)member_number(applied, "index");
    json_decref(applied);
    take_results(in, &set);
    return true;
}

bool reservation_import_change_all(struct reservation_reading *in)
{
    struct bulk_input *input = in->call->input;
    const bool is_wanted = decide(in->call);

    if (!run(in, !is_wanted || input->is_partial)) {
        return false;
    }
    /* A row may need one that is left out, as in a swap. Then none is applied. */
    if (decide(in->call) && input->is_partial) {
        const unsigned n_left_out = input->n_refused;

        if (!run(in, false)) {
            return false;
        }
        (void)decide(in->call);
        input->is_partial = input->n_refused == n_left_out;
    }
    return true;
}
