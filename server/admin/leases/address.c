#include "server/admin/leases/address.h"

bool lease_address_parse(const char *text, struct lease_address *ret)
{
    char slashed[PREFIX6_TEXT_MAX];
    size_t n = strlen(text);

    *ret = (struct lease_address){ .four = IP4_ANY };
    if (ip4_parse(text, &ret->four)) {
        return true;
    }
    if (n >= sizeof slashed) {
        return false;
    }
    memcpy(slashed, text, n + 1);

    char *bar = strchr(slashed, '_');
    struct prefix6 six;

    if (bar != NULL) {
        *bar = '/';
    }
    if (!prefix6_parse_short(slashed, &six) || ip6_is_any(six.address)) {
        return false;
    }
    ret->six = six;
    return true;
}

char *lease_address_format(const struct lease_address *a, char *out)
{
    return lease_address_is_six(a) ? prefix6_format_short(a->six, out) : ip4_format(a->four, out);
}

struct ip lease_address_ip(const struct lease_address *a)
{
    if (!lease_address_is_six(a)) {
        return ip_of4(a->four);
    }
    return a->six.length == IP6_BITS ? ip_of6(a->six.address) : IP_NONE;
}
