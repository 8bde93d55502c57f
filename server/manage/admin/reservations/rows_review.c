#include "server/manage/admin/reservations/rows_review.h"

#include "server/manage/admin/common/consent.h"
#include "server/manage/review/affected.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/* The fates of the forecast are those of new settings. */
static enum forecast_fate stay(
    void *, const struct forecast_context *, const struct lease *, struct ip4 *ret_to)
{
    *ret_to = IP4_ANY;
    return FORECAST_STAYS;
}

bool rows_review_ask(
    const struct http_request *request,
    struct http_answer *answer,
    struct forecast_change change,
    json_t *harms,
    json_t **ret_effect)
{
    struct affected *affected = nullptr;
    struct forecast forecast;

    if (affected_new(&affected, nullptr, true) != 0) {
        return false;
    }
    change.observer = affected_observer(affected);

    const int r = forecast_run_change(request->database, change, stay, nullptr, &forecast);
    const bool is_done = r == 0 && affected_judge(affected, harms);

    if (r != 0) {
        http_problem(
            answer, MHD_HTTP_INTERNAL_SERVER_ERROR, "the database cannot be read", nullptr);
    }
    if (is_done && ret_effect != nullptr) {
        *ret_effect = affected_describe(affected);
    }
    forecast_deinit(&forecast);
    (void)affected_free(affected);
    return is_done;
}

bool rows_review_allows(
    const struct http_request *request, struct http_answer *answer, json_t *harms)
{
    bool is_forced = false;

    if (harms == nullptr || !handler_read_flag(request, answer, "force", &is_forced)) {
        return false;
    }
    consent_waive(request, harms);
    if (is_forced || json_array_size(harms) == 0) {
        return true;
    }

    json_auto_t *detail = json_sprintf(
        "nothing is changed, because %s", member_text(json_array_get(harms, 0), "text"));

    if (detail != nullptr) {
        http_problem(
            answer,
            MHD_HTTP_CONFLICT,
            json_string_value(detail),
            JSON_OBJ(J_VALUE("harms", json_incref(harms))));
    }
    return false;
}
