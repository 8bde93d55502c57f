#include "server/manage/admin/reservations/charset_json.h"

#include <strings.h>

json_t *charset_choices_json(const struct charset_sample *sample, const char *failed)
{
    struct charset_candidate list[CHARSET_CANDIDATES_MAX];
    const unsigned n = charset_choice_list(sample, list);
    json_t *choices = json_array();

    for (const struct charset_candidate *c = list; c < list + n; c++) {
        if (failed == NULL || strcasecmp(c->name, failed) != 0) {
            (void)json_array_append_new(
                choices,
                json_pack(
                    "{s:s, s:s, s:s}", "value", c->name, "label", c->label, "sample", c->sample));
        }
    }
    return choices;
}
