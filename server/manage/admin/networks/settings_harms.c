#include "server/manage/admin/networks/settings_harms.h"

#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/consent.h"
#include "server/manage/admin/networks/settings_warnings.h"
#include "server/manage/review/affected.h"
#include "server/manage/review/harms.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

static bool add_outdated(json_t *harms, const struct outdated *outdated)
{
    return outdated->since == 0 ||
           harms_add(
               harms,
               "file-outdated",
               json_sprintf(
                   "the file is outdated, and would undo changes that were made elsewhere, from "
                   "version %llu on; `leasehold settings edit` keeps them",
                   (unsigned long long)outdated->since));
}

bool settings_trial_run(
    const struct http_request *request,
    struct http_answer *answer,
    struct forecast_change change,
    const struct outdated *outdated,
    struct settings_trial *ret_trial)
{
    struct forecast *f = &ret_trial->forecast;
    struct link_forecast *links = &ret_trial->links;
    struct affected *affected = nullptr;
    char detail[CALL_DETAIL_MAX] = "";

    *ret_trial = (struct settings_trial){ .harms = json_array() };
    arena_init(&f->arena);
    if (!link_forecast_init(request, answer, links) ||
        affected_new(&affected, &links->links, false) != 0) {
        return false;
    }
    change.observer = affected_observer(affected);

    const int r = forecast_run_change(request->database, change, link_forecast_impact, links, f);
    json_t *harms = ret_trial->harms;

    if (r == FORECAST_CONFLICT) {
        const uint64_t id = change_explain_conflict(f->map, operator_reservations(f->kept), detail);

        http_problem(answer, MHD_HTTP_CONFLICT, detail, change_obstacle_json(id));
    } else if (r != 0) {
        http_problem(
            answer, MHD_HTTP_INTERNAL_SERVER_ERROR, "the database cannot be read", nullptr);
    }

    const bool is_done = r == 0 && add_outdated(harms, outdated) &&
                         harms_of_settings(harms, f->kept, f->map) &&
                         settings_warnings_add_harms(request, answer, f, change.rows, harms) &&
                         affected_judge(affected, harms);

    (void)affected_free(affected);
    consent_waive(request, harms);
    return is_done;
}

void settings_trial_deinit(struct settings_trial *t)
{
    json_decref(t->harms);
    forecast_deinit(&t->forecast);
    link_forecast_deinit(&t->links);
}

void settings_harms_refuse(struct http_answer *answer, json_t *harms, json_t *undoes)
{
    json_t *detail = json_sprintf(
        "nothing is changed, because this is harmful: %s",
        member_text(json_array_get(harms, 0), "text"));

    if (detail != nullptr) {
        http_problem(
            answer,
            MHD_HTTP_CONFLICT,
            json_string_value(detail),
            JSON_OBJ(
                J_VALUE("harms", json_incref(harms)), J_VALUE_IF("undoes", json_incref(undoes))));
    }
    json_decref(detail);
}
