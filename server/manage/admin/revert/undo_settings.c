#include <inttypes.h>
#include <stdio.h>

#include "server/manage/admin/common/bulk.h"
#include "server/manage/admin/common/settings_body.h"
#include "server/manage/admin/networks/settings_harms.h"
#include "server/manage/admin/revert/undo.h"
#include "server/services/json/member.h"
#include "storage/state/operator_data.h"

/* The part of an undo that brings back the former text of the settings. */

static bool put_change(
    struct reservation_table *rows, const struct reservation_change *c, struct arena *arena)
{
    if (c->value == nullptr) {
        return true;
    }

    const struct single_reservation *v = c->value;
    struct operator_reservation row = {
        .id = c->name.id,
        .value = v->value,
        .subnet_id = ip4_is_any(v->value.address) ? v->subnet.network.value : 0,
    };

    return reservation_encode(&v->value, arena, &row.encoded) == 0 &&
           reservation_table_put(rows, &row) == 0;
}

/* Returns the settings @file with the rows and blocks that there will be after @set; or nullptr. */
static struct network_map *map_after(
    const char *database, const struct settings_file *file, const struct change_set *set)
{
    struct settings_document *document = nullptr;
    struct network_map *map = nullptr;
    const struct operator_reservation *row = nullptr;
    const struct block *b = nullptr;
    struct operator_data d;
    bool is_good = operator_data_of_database(database, &d) == 0 &&
                   settings_decode(file->encoded, &document) == 0 &&
                   network_map_new(&map, document, 1) == 0;

    for (unsigned i = 0; is_good && i < set->n; i++) {
        if (reservation_table_find(d.reservations, set->changes[i].name.id) != nullptr) {
            reservation_table_remove(d.reservations, set->changes[i].name.id);
        }
    }
    for (unsigned i = 0; is_good && i < set->n; i++) {
        is_good = put_change(d.reservations, &set->changes[i], set->arena);
    }
    for (unsigned at = 0;
         is_good && (row = reservation_table_next(d.reservations, &at)) != nullptr;) {
        is_good = network_map_put_reservation(map, row) == 0;
    }
    for (unsigned at = 0; is_good && (b = block_table_next(d.blocks, &at)) != nullptr;) {
        is_good = network_map_put_block(map, b) == 0;
    }
    operator_data_deinit(&d);
    return is_good ? map : network_map_free(map);
}

/* The body of @request is the former text. */
static bool passes_review(
    const struct http_request *request, struct http_answer *answer, const struct change_set *set)
{
    struct change_set dry = *set;

    dry.is_dry_run = true;

    json_t *fits = undo_run_set(request, answer, &dry); /* the review takes that for granted */
    struct settings_file *file = fits == nullptr ? nullptr : settings_read(request, answer);
    struct network_map *rows = file == nullptr ? nullptr : map_after(request->database, file, set);
    bool passes = false;

    if (rows != nullptr) {
        const struct forecast_change change = { .document = file->encoded, .rows = rows };
        struct settings_trial trial;

        passes = settings_trial_run(request, answer, change, &(struct outdated){}, &trial);
        if (passes && json_array_size(trial.harms) > 0) {
            settings_harms_refuse(answer, trial.harms, nullptr);
            passes = false;
        }
        settings_trial_deinit(&trial);
    }
    (void)network_map_free(rows);
    (void)settings_file_free(file);
    json_decref(fits);
    return passes;
}

json_t *undo_settings(
    const struct http_request *request,
    struct http_answer *answer,
    struct version_range versions,
    bool is_forced,
    struct change_set *set)
{
    struct http_request with_text = *request;
    json_t *result = nullptr;
    char sql[256];

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT source, (SELECT version FROM settings WHERE in_force) AS current, source = "
        "(SELECT source FROM settings WHERE in_force) AS is_back FROM settings WHERE version = "
        "%" PRIu64,
        versions.first - 1);

    json_auto_t *former =
        handler_find_row(request, answer, sql, "the former settings are no longer kept");

    if (set->skips_done && member_number(former, "is_back") == 1) { /* an earlier try has stopped */
        return undo_run_set(request, answer, set);
    }
    with_text.body = set->settings = bytes_of_text(member_text(former, "source"));
    set->settings_version = versions.last;
    set->comment = bulk_sentence(set->arena, "back to version %" PRIu64, versions.first - 1);
    set->may_edit_file = true; /* as any edit of the whole text */
    if (former == nullptr) {
        /* the error is in @answer */
    } else if ((uint64_t)member_number(former, "current") != versions.last) {
        undo_refuse_stale(answer, "the settings");
    } else if (set->settings.n == 0) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, "the former settings have no text", nullptr);
    } else if (is_forced || passes_review(&with_text, answer, set)) {
        result = undo_run_set(request, answer, set);
    }
    if (json_object_del(result, "settings_file") == 0) { /* the file may have the former text */
        (void)json_object_del(result, "note");
    }
    return result;
}
