#include "server/manage/admin/reservations/charset_json.h"

json_t *charset_choices_json(const struct charset_sample *sample, const char *failed)
{
    struct charset_candidate list[CHARSET_CANDIDATES_MAX];
    const unsigned n = charset_choice_list(sample, failed, list);
    json_t *choices = json_array();

    for (const struct charset_candidate *c = list; c < list + n; c++) {
        (void)json_array_append_new(
            choices,
            json_pack("{s:s, s:s, s:s}", "value", c->name, "label", c->label, "sample", c->sample));
    }
    return choices;
}
