#include <stdio.h>
#include <stdlib.h>

#include "server/ctl/api/change.h"
#include "server/ctl/output/json_out.h"
#include "server/ctl/output/table.h"

/* `leasehold notify test`: has a node send a test message, and prints each receiver's result. */

static void print_result(const json_t *receiver)
{
    const char *error = json_string_value(json_object_get(receiver, "error"));
    const char *warning = json_string_value(json_object_get(receiver, "warning"));
    json_t *line = json_sprintf(
        "%s: %s%s",
        json_string_value(json_object_get(receiver, "name")),
        error != NULL     ? "FAILED: "
        : warning != NULL ? "sent; warning: "
                          : "sent",
        error != NULL     ? error
        : warning != NULL ? warning
                          : "");
    char *shown = line == NULL ? NULL : table_sentence(json_string_value(line));

    (void)puts(shown == NULL ? "out of memory" : shown);
    free(shown);
    json_decref(line);
}

int ctl_notify_test(const struct ctl_line *line)
{
    struct node_response answer;
    int exit = ctl_call_route(line, NULL, &answer);
    size_t i = 0;
    json_t *receiver = NULL;

    if (exit != CTL_DONE) {
        return exit;
    }
    if (ctl_wants_json(line)) {
        exit = ctl_print_json(json_incref(answer.body));
    }
    json_array_foreach(json_object_get(answer.body, "receivers"), i, receiver)
    {
        if (!ctl_wants_json(line)) {
            print_result(receiver);
        }
        exit = json_is_true(json_object_get(receiver, "ok")) ? exit : CTL_REFUSED;
    }
    node_response_deinit(&answer);
    return exit;
}
