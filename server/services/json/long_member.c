#include "server/services/json/long_member.h"

#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "base/writer.h"
#include "server/services/json/items.h"

char *long_member_join(const json_t *rest, const char *key, struct bytes value)
{
    AUTO_FREE char *head = json_dumps(rest, JSON_COMPACT | JSON_ENSURE_ASCII);

    if (head == nullptr) {
        return nullptr;
    }

    const size_t size = strlen(head) + strlen(key) + value.n + sizeof ",\"\":";
    char *text = malloc(size);
    struct writer out = writer_of(text, text == nullptr ? 0 : size);

    writer_bytes(&out, bytes_of(head, strlen(head) - 1));
    writer_bytes(&out, bytes_of_text(json_object_size(rest) == 0 ? "\"" : ",\""));
    writer_bytes(&out, bytes_of_text(key));
    writer_bytes(&out, bytes_of_text("\":"));
    writer_bytes(&out, value);
    writer_u8(&out, '}');
    writer_u8(&out, '\0');
    return text;
}

/* Returns true if @member has one of the @keys, and then keeps its value. */
static bool set_aside(struct bytes member, const char *const keys[], struct bytes values[])
{
    for (unsigned i = 0; keys[i] != nullptr; i++) {
        const struct bytes key = bytes_of_text(keys[i]);

        if (bytes_equal(bytes_slice(member, 1, key.n), key) &&
            bytes_equal(bytes_slice(member, 1 + key.n, 2), bytes_of_text("\":"))) {
            values[i] = bytes_slice(member, 3 + key.n, SIZE_MAX);
            return true;
        }
    }
    return false;
}

json_t *long_member_split(struct bytes text, const char *const keys[], struct bytes ret_values[])
{
    struct bytes members, member;

    for (unsigned i = 0; keys[i] != nullptr; i++) {
        ret_values[i] = bytes_of_text("");
    }
    if (!items_open(text, '{', &members)) {
        return nullptr;
    }

    char *rest = malloc(text.n); /* only what is written takes memory */
    struct writer out = writer_of(rest, rest == nullptr ? 0 : text.n);

    writer_u8(&out, '{');
    while (items_next(&members, &member)) {
        if (!set_aside(member, keys, ret_values)) {
            writer_bytes(&out, bytes_of_text(out.n == 1 ? "" : ","));
            writer_bytes(&out, member);
        }
    }
    writer_u8(&out, '}');

    json_t *object = out.overrun ? nullptr : json_loadb(rest, out.n, 0, nullptr);

    free(rest);
    return object;
}
