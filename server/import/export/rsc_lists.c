#include "server/import/export/rsc_lists.h"

#include <string.h>

#include "base/own.h"
#include "server/import/export/rsc_out.h"

/* Writes what RouterOS needs for the address lists: the entries by which it follows those of the
 * nodes, and on the way back the lists of its own leases and servers. */

static json_t *entry_of(
    const char *menu, struct bytes name, const char *address, const char *comment)
{
    AUTO_FREE char *text = nullptr;
    size_t n = 0;
    FILE *to = open_memstream(&text, &n);

    if (to == nullptr) {
        return nullptr;
    }
    (void)fprintf(to, "%s firewall address-list add", menu);
    rsc_out_bytes(to, "list", name);
    rsc_out_pair(to, "address", address);
    rsc_out_pair(to, "comment", comment);
    return fclose(to) == 0 ? json_string(text) : nullptr;
}

json_t *rsc_script_fixed_entry(struct bytes name, const char *address, const char *comment)
{
    return entry_of("/ip", name, address, comment);
}

json_t *rsc_script_follow_list(struct bytes name, const char *dns_name)
{
    json_t *entries = json_array();

    if (json_array_append_new(entries, entry_of("/ip", name, dns_name, "Leasehold")) != 0 ||
        json_array_append_new(entries, entry_of("/ipv6", name, dns_name, "Leasehold")) != 0) {
        json_decref(entries);
        return nullptr;
    }
    return entries;
}

bool rsc_can_name(const struct address_list *list)
{
    return memchr(list->name.at, ',', list->name.n) == nullptr;
}

unsigned rsc_out_lists(
    FILE *to, const struct address_lists *all, uint64_t set, struct rsc_charset *charset)
{
    uint8_t text[ADDRESS_LISTS_MAX * (ADDRESS_LIST_NAME_MAX + 1)];
    struct writer names = writer_of(text, sizeof text);
    AUTO_FREE uint8_t *encoded = nullptr;
    unsigned n = 0;

    for (unsigned i = 0; i < all->n_lists; i++) {
        if (set >> i & 1 && rsc_can_name(&all->lists[i])) {
            writer_bytes(&names, bytes_of_text(n++ == 0 ? "" : ","));
            writer_bytes(&names, all->lists[i].name);
        }
    }
    rsc_out_bytes(to, "address-lists", rsc_charset_encode(charset, writer_done(&names), &encoded));
    return n;
}
