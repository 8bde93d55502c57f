#include "server/manage/ctl/output/json_out.h"

#include <stdio.h>
#include <stdlib.h>

#include "server/manage/ctl/output/escape.h"
#include "server/services/json/object.h"

static int exit_of(bool is_printed)
{
    return is_printed
               ? CTL_DONE
               : ctl_fail(
                     CTL_REFUSED,
                     "out of memory, a text that is not UTF-8, or the output cannot be written");
}

int ctl_print_json(json_t *value_take)
{
    bool is_printed = value_take != nullptr &&
                      json_dumpf(value_take, stdout, JSON_COMPACT | JSON_ENSURE_ASCII) == 0 &&
                      putchar('\n') != EOF;

    json_decref(value_take);
    return exit_of(is_printed);
}

int ctl_print_json_text(char *text_take)
{
    const bool is_printed = text_take != nullptr && puts(text_take) != EOF;

    free(text_take);
    return exit_of(is_printed);
}

json_t *ctl_problem_list(const struct config_problems *problems)
{
    json_t *list = json_array();

    for (unsigned i = 0; i < problems_kept(problems); i++) {
        const struct config_problem *p = &problems->list[i];
        char *text = escape_text(p->text);

        (void)json_array_append_new(
            list,
            JSON_OBJ(
                J_INT("line", p->at.line),
                J_INT("column", p->at.column),
                J_TEXT("text", text == nullptr ? "" : text)));
        free(text);
    }
    return list;
}
