#include "server/manage/admin/common/shown_name.h"

#include <ctype.h>

#include "proto/option/latin.h"
#include "proto/option/text.h"
#include "server/services/json/member.h"

/* Compares only letters and digits, because the original has lost some of the other signs. */
static bool is_spelling_of(struct bytes hostname, struct bytes original)
{
    char buffer[TEXT_HOST_NAME_MAX];
    const char *spelled = text_host_name(original, buffer);

    for (size_t i = 0;; i++, spelled++) {
        while (i < hostname.n && !isalnum(hostname.at[i])) {
            i++;
        }
        while (*spelled != '\0' && !isalnum((unsigned char)*spelled)) {
            spelled++;
        }
        if (i == hostname.n || hostname.at[i] != (uint8_t)*spelled) {
            return i == hostname.n && *spelled == '\0';
        }
    }
}

static bool shows_original(struct bytes hostname, struct bytes client_hostname)
{
    return latin_is_original(client_hostname) &&
           (hostname.n == 0 || is_spelling_of(hostname, client_hostname));
}

struct bytes shown_name(struct bytes hostname, struct bytes client_hostname)
{
    return shows_original(hostname, client_hostname) ? client_hostname : hostname;
}

json_t *shown_name_of_row(const json_t *row)
{
    const bool is_original = shows_original(
        bytes_of_text(member_text(row, "hostname")),
        bytes_of_text(member_text(row, "client_hostname")));
    json_t *name = json_object_get(row, is_original ? "client_hostname" : "hostname");

    return json_string_length(name) > 0 ? name : nullptr;
}
