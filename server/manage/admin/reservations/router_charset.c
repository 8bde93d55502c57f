#include "server/manage/admin/reservations/router_charset.h"

#include <strings.h>

#include "server/manage/admin/reservations/charset_json.h"

/* A reader of the API gets only these, and cannot make the node load any other module of iconv. */
static bool is_offered(const char *charset)
{
    struct charset_candidate all[CHARSET_CANDIDATES_MAX];

    for (unsigned i = charset_choice_all(all); i > 0; i--) {
        if (strcasecmp(all[i - 1].name, charset) == 0) {
            return true;
        }
    }
    return false;
}

bool router_charset_read(
    const struct http_request *request, struct http_answer *answer, struct rsc_charset *ret_charset)
{
    *ret_charset = (struct rsc_charset){ .name = http_argument(request, "charset") };
    if (ret_charset->name != nullptr && !is_offered(ret_charset->name)) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "charset: expected an encoding like utf-8 or windows-1251",
            nullptr);
        return false;
    }
    return true;
}

json_t *router_charset_choices(const struct rsc_charset *charset)
{
    struct charset_candidate list[CHARSET_CANDIDATES_MAX];

    return charset_list_json(list, charset->n_samples == 0 ? 0 : rsc_charset_list(charset, list));
}
