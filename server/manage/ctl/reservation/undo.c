#include "server/manage/admin/common/undo.h"

#include <string.h>

#include "server/config/values.h"
#include "server/manage/ctl/api/change.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/services/json/object.h"

/* `leasehold undo`: sends the number of a change, or the `undo` that it has printed with --json. */

/* Returns the steps in the file @path, or nullptr after an error message. */
static json_t *read_steps(const char *path)
{
    json_error_t error;
    json_t *printed =
        strcmp(path, "-") == 0 ? json_loadf(stdin, 0, &error) : json_load_file(path, 0, &error);
    json_t *steps = json_incref(json_object_get(printed, "undo"));

    if (printed == nullptr) {
        (void)ctl_fail(
            0,
            "expected the number of a change, or what a command has printed with --json: %s",
            error.text);
    } else if (steps == nullptr) {
        (void)ctl_fail(0, "%s: this has changed nothing that can be undone", path);
    }
    json_decref(printed);
    return steps;
}

int ctl_undo(const struct ctl_line *line)
{
    const struct node_request request = {
        .route = REQUEST(undo),
        .query = line->values[CTL_OPTION_FORCE] != nullptr ? "force=yes" : nullptr,
        .prints_part = ctl_wants_json(line),
    };
    uint64_t number = 0;
    json_t *steps = values_parse_number(line->arguments[0], INT64_MAX, &number)
                        ? undo_of_change(number)
                        : read_steps(line->arguments[0]);
    json_t *body = JSON_OBJ(J_VALUE("undo", steps));
    const int exit = body == nullptr ? CTL_REFUSED : ctl_change(line, &request, body, "undone");

    json_decref(body);
    return exit;
}
