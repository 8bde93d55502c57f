#include "server/manage/admin/common/consent.h"

#include <string.h>

#include "server/services/json/member.h"

bool consent_accepts(const struct http_request *request, const char *kind)
{
    const char *at = http_argument(request, "accept");

    while (at != nullptr && *at != '\0') {
        const struct bytes word = bytes_of(at, strcspn(at, ", "));

        if (bytes_equal(word, bytes_of_text(kind))) {
            return true;
        }
        at += word.n + strspn(at + word.n, ", ");
    }
    return false;
}

void consent_waive(const struct http_request *request, json_t *harms)
{
    size_t n = 0;

    for (size_t i = 0; i < json_array_size(harms); i++) {
        json_t *harm = json_array_get(harms, i);

        if (!consent_accepts(request, member_text(harm, "kind"))) {
            (void)json_array_set(harms, n++, harm);
        }
    }
    while (json_array_size(harms) > n) {
        (void)json_array_remove(harms, json_array_size(harms) - 1);
    }
}
