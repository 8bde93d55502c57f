#include <string.h>

#include "proto/dhcp6/option.h"
#include "server/config/values.h"
#include "server/import/kea/parts.h"

/* Imports Kea's vendor option spaces (vendor-N) as DHCPv4 option 125 or DHCPv6 option 17. */

constexpr uint32_t CABLE_LABS = 4491;

const char kea_ntp_space[] = "v6-ntp-server-suboptions";

static const struct option_spec *built_in6(const char *space, const char *name)
{
#define KNOWN(space, its_name, its_code, its_type)                                  \
    {                                                                               \
        space,                                                                      \
        {                                                                           \
            .name = (its_name), .code = (its_code), .type = OPTION_TYPE_##its_type, \
            .max = OPTION_VALUE_MAX                                                 \
        }                                                                           \
    }

    static const struct {
        const char *space;
        struct option_spec spec;
    } known[] = {
        KNOWN("vendor-4491", "tftp-servers", 32, IP6_LIST),
        KNOWN("vendor-4491", "config-file", 33, TEXT),
        KNOWN("vendor-4491", "syslog-servers", 34, IP6_LIST),
        KNOWN("vendor-4491", "time-servers", 37, IP6_LIST),
        KNOWN("vendor-4491", "time-offset", 38, S32),
        KNOWN(kea_ntp_space, "ntp-server-address", 1, IP6),
        KNOWN(kea_ntp_space, "ntp-server-multicast", 2, IP6),
        KNOWN(kea_ntp_space, "ntp-server-fqdn", 3, DOMAIN_LIST),
    };

#undef KNOWN

    for (unsigned i = 0; i < ARRAY_LENGTH(known); i++) {
        if (strcmp(known[i].space, space) == 0 && strcmp(known[i].spec.name, name) == 0) {
            return &known[i].spec;
        }
    }
    return nullptr;
}

const struct option_spec *kea_vendor_option(
    const struct plan *p, const char *space, const char *name)
{
    static const struct option_spec known[] = {
        { .name = "oro", .code = 1, .type = OPTION_TYPE_U8_LIST },
        { .name = "tftp-servers", .code = 2, .type = OPTION_TYPE_IP4_LIST, .max = UINT8_MAX },
    };

    if (plan_is_ipv6(p)) {
        return built_in6(space, name);
    }
    for (unsigned i = 0; strcmp(space, "vendor-4491") == 0 && i < ARRAY_LENGTH(known); i++) {
        if (strcmp(known[i].name, name) == 0) {
            return &known[i];
        }
    }
    return nullptr;
}

static struct kea_vendor *vendor(struct kea_import *in, uint32_t enterprise, unsigned line)
{
    struct kea_vendor **at = &in->vendors;

    while (*at != nullptr && (*at)->enterprise != enterprise) {
        at = &(*at)->next;
    }
    if (*at == nullptr) {
        *at = arena_array(&in->plan->arena, 1, sizeof **at);
        if (*at != nullptr) {
            (*at)->enterprise = enterprise;
            (*at)->line = line;
        }
    }
    return *at;
}

bool kea_give_vendor(
    struct kea_import *in,
    struct plan_option **list,
    const struct plan_given *given,
    const char *space,
    struct bytes value)
{
    uint64_t enterprise = 0;
    struct kea_vendor *v = nullptr;

    if (strncmp(space, "vendor-", 7) != 0 ||
        !values_parse_number(space + 7, UINT32_MAX, &enterprise)) {
        return false;
    }
    in->line_of_modems = enterprise == CABLE_LABS ? given->line : in->line_of_modems;
    if (plan_is_ipv6(in->plan)) {
        plan_give_vendor6(in->plan, list, (uint32_t)enterprise, given, value);
        return true;
    }
    v = vendor(in, (uint32_t)enterprise, given->line);
    if (v == nullptr || value.n + 2 > sizeof v->data - v->n) {
        return false;
    }
    v->data[v->n++] = (uint8_t)given->spec->code;
    v->data[v->n++] = (uint8_t)value.n;
    if (value.n > 0) {
        memcpy(v->data + v->n, value.at, value.n);
    }
    v->n += value.n;
    return true;
}

bool kea_names_vendor(
    struct kea_import *in, const struct plan_given *given, const char *space, const char *data)
{
    uint64_t enterprise = 0;
    struct kea_vendor *v = nullptr;

    if (plan_is_ipv6(in->plan) || given->spec->code != OPTION_VIVSO || space != nullptr ||
        data == nullptr || !values_parse_number(data, UINT32_MAX, &enterprise)) {
        return false;
    }
    v = vendor(in, (uint32_t)enterprise, given->line);
    if (v != nullptr) {
        v->is_forced = v->is_forced || given->is_forced;
    }
    return true;
}

void kea_resolve_vendors(struct kea_import *in, struct plan_option **list, const char *subject)
{
    uint8_t buffer[OPTION_VALUE_MAX];
    struct writer out = writer_of(buffer, sizeof buffer);
    struct plan_given given = { .subject = subject,
                                .name = "the options of vendors",
                                .spec = option_spec(OPTION_VIVSO) };

    for (const struct kea_vendor *v = in->vendors; v != nullptr; v = v->next) {
        writer_u32(&out, v->enterprise);
        writer_u8(&out, (uint8_t)v->n);
        writer_bytes(&out, bytes_of(v->data, v->n));
        given.line = v->line;
        given.is_forced = given.is_forced || v->is_forced;
    }
    if (out.n > 0 && !out.overrun) {
        plan_give_octets(in->plan, list, &given, writer_done(&out));
    }
    in->vendors = nullptr;
}

void kea_note_modems(struct kea_import *in, struct plan_option *list)
{
    const struct plan_option *o = plan_option_of(
        &(struct plan_scope){ .options = list },
        plan_is_ipv6(in->plan) ? (uint16_t)OPTION6_VENDOR_OPTIONS : (uint16_t)OPTION_VIVSO);

    if (in->line_of_modems != 0 && o != nullptr && !o->is_forced && !in->options->is_for_hosts) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            in->line_of_modems,
            "the options of vendor-4491: a cable modem that asks for them only inside the vendor "
            "option does not get them; add force: yes to that");
    }
    in->line_of_modems = 0;
}
