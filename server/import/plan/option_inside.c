#include <string.h>

#include "proto/dhcp6/option.h"
#include "server/import/plan/options.h"

/* Options that encapsulate sub-options, like the vendor options 43 and 125, and 17 of DHCPv6. */

void plan_append(
    struct plan *p,
    struct plan_option **list,
    uint16_t code,
    const struct plan_given *given,
    const char *hex)
{
    const struct plan_scope scope = { .options = *list };
    const char *before = plan_option_text(plan_option_of(&scope, code));
    const char *item = plan_text(
        p, "%s%s", before == nullptr || strncmp(before, "0x", 2) != 0 ? "0x" : before, hex);
    struct plan_option *o = plan_set_option(p, list, plan_text(p, "option-%u", code), &item, 1);

    if (o != nullptr) {
        o->line = given->line;
        o->is_forced = given->is_forced;
    }
}

void plan_give_inside(
    struct plan *p,
    struct plan_option **list,
    uint16_t container,
    const struct plan_given *given,
    struct bytes value)
{
    char hex[2 * OPTION_VALUE_MAX + 1];
    int width = plan_is_ipv6(p) ? 4 : 2; /* hex digits of the code, and of the length */

    plan_append(
        p,
        list,
        container,
        given,
        plan_text(
            p,
            "%0*x%0*x%s",
            width,
            given->spec->code,
            width,
            (unsigned)value.n,
            bytes_format_hex(value, 0, hex, sizeof hex)));
}

void plan_give_item6(
    struct plan *p,
    struct plan_option **list,
    uint16_t code,
    const struct plan_given *given,
    const char *item)
{
    const struct plan_scope scope = { .options = *list };
    const struct plan_option *before = plan_option_of(&scope, code);
    const char *items[PLAN_ITEMS_MAX + 1];
    struct plan_given all = *given;
    unsigned n = 0;

    for (; before != nullptr && n < before->n_items && n < PLAN_ITEMS_MAX; n++) {
        items[n] = before->items[n];
    }
    items[n++] = item;
    all.spec = option6_spec(code);
    all.items = items;
    all.n_items = n;
    all.is_forced = given->is_forced || (before != nullptr && before->is_forced);
    plan_give(p, list, &all);
}

void plan_give_vendor6(
    struct plan *p,
    struct plan_option **list,
    uint32_t enterprise,
    const struct plan_given *given,
    struct bytes value)
{
    char hex[2 * OPTION_VALUE_MAX + 1];
    const char *item = plan_text(
        p,
        "%u %u 0x%s",
        enterprise,
        given->spec->code,
        bytes_format_hex(value, 0, hex, sizeof hex));

    plan_give_item6(p, list, OPTION6_VENDOR_OPTIONS, given, item);
}
