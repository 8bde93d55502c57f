#include "server/manage/admin/common/undo.h"

#include "server/services/json/member.h"
#include "server/services/json/object.h"

json_t *undo_of_change(uint64_t number)
{
    return JSON_ARRAY(JSON_OBJ(J_INT("change", number)));
}

uint64_t undo_number(const json_t *response)
{
    const json_t *steps = json_object_get(response, "undo");

    return json_array_size(steps) == 1 ? (uint64_t)member_number(json_array_get(steps, 0), "change")
                                       : 0;
}

void undo_add_steps(json_t *response, json_t *steps_take)
{
    json_t *earlier = json_object_get(response, "undo");

    if (earlier != nullptr) {
        (void)json_array_extend(earlier, steps_take);
    } else if (json_array_size(steps_take) > 0) {
        (void)json_object_set(response, "undo", steps_take);
    }
    json_decref(steps_take);
}

void undo_add(json_t *response, const json_t *part)
{
    const json_t *earlier = json_object_get(response, "undo");
    const json_t *last = json_array_get(earlier, json_array_size(earlier) - 1);

    if (undo_number(part) == 0 || undo_number(part) != (uint64_t)member_number(last, "change")) {
        undo_add_steps(response, json_copy(json_object_get(part, "undo")));
    }
}

json_t *undo_of_settings(uint64_t version)
{
    return version > 1 ? JSON_ARRAY(JSON_OBJ(J_INT("settings", version))) : json_array();
}
