#include "proto/dns/name.h"

#include "base/writer.h"

struct bytes dns_name_bytes(const struct dns_name *name)
{
    return bytes_of(name->at, name->n);
}

bool dns_name_equal(const struct dns_name *a, const struct dns_name *b)
{
    return bytes_equal(dns_name_bytes(a), dns_name_bytes(b));
}

bool dns_name_make(struct bytes text, struct bytes parent, struct dns_name *ret_name)
{
    struct writer w = writer_of(ret_name->at, sizeof ret_name->at);

    for (size_t from = 0, to = 0; from <= text.n; from = ++to) {
        while (to < text.n && text.at[to] != '.') {
            to++;
        }
        if (to == from || to - from > DNS_LABEL_MAX) {
            return false;
        }
        writer_u8(&w, (uint8_t)(to - from));
        for (size_t i = from; i < to; i++) {
            writer_u8(&w, (uint8_t)ascii_lower((char)text.at[i]));
        }
    }
    writer_bytes(&w, parent.n == 0 ? bytes_of("", 1) : parent);
    ret_name->n = (uint8_t)w.n;
    return !w.overrun;
}

struct bytes dns_name_label(struct bytes name)
{
    return bytes_slice(name, 1, name.at[0]);
}

struct bytes dns_name_parent(struct bytes name)
{
    return bytes_slice(name, 1U + name.at[0], name.n);
}

struct bytes dns_name_tail(struct bytes name, unsigned n_labels)
{
    struct bytes tail = name;

    for (unsigned n = 0; name.n > 1; name = dns_name_parent(name), n++) {
        tail = n < n_labels ? tail : dns_name_parent(tail);
    }
    return tail;
}

bool dns_name_is_in(struct bytes name, struct bytes zone)
{
    while (name.n > zone.n) {
        name = dns_name_parent(name);
    }
    return bytes_equal(name, zone);
}
