#include "server/dhcp/policy/outlook.h"

#include "base/reader.h"
#include "proto/dhcp/classless.h"
#include "proto/dhcp/option.h"
#include "proto/dhcp6/option.h"
#include "server/dhcp/policy/scopes.h"

struct search {
    uint16_t code;
    const struct option_list *of_link;
    const struct option_value *found;
};

static void look_in(struct search *s, struct option_list list)
{
    for (unsigned i = 0; i < list.n && s->found == nullptr; i++) {
        s->found = list.at[i].code == s->code ? &list.at[i] : nullptr;
    }
}

static struct option_list list_of(const struct option_list *list)
{
    return list == nullptr ? (struct option_list){} : *list;
}

static void visit(void *data, enum scope_kind kind, const struct scope_settings *scope)
{
    struct search *s = data;

    look_in(s, scope->options);
    if (kind == SCOPE_SUBNET) {
        look_in(s, list_of(s->of_link));
    }
}

/* Returns the option @code of the first scope that sets or withholds it, or an empty one. */
static struct option_value option_of(
    const struct settings *s, const struct outlook *o, uint16_t code)
{
    const bool is_ipv6 = o->kind != OUTLOOK_ADDRESS4;
    const struct reservation *r = o->place.subnet == o->home ? o->reservation : o->global;
    struct search search = { .code = code, .of_link = o->of_link };
    struct scopes scopes = {
        .at[SCOPE_POOL].options = list_of(o->place.of_pool),
        .at[SCOPE_SUBNET].options = list_of(o->place.of_subnet),
        .at[SCOPE_NETWORK].options = is_ipv6 ? o->network->ipv6.options : o->network->options,
        .at[SCOPE_ALL].options = is_ipv6 ? s->options6 : s->options,
        .settings = s,
        .classes = &o->classes,
        .is_ipv6 = is_ipv6,
    };

    if (r != nullptr) {
        scopes.at[SCOPE_RESERVATION].options = is_ipv6 ? r->options6 : r->options;
    }
    scopes_visit(&scopes, visit, &search);
    return search.found == nullptr ? (struct option_value){} : *search.found;
}

static enum outlook_value value_of(struct option_value option)
{
    return option.withheld ? OUTLOOK_WITHHELD : option.value.n > 0 ? OUTLOOK_GIVEN : OUTLOOK_NONE;
}

/* Returns whether one of the @routers is on the link. The option subnet-mask can widen that. */
static bool reaches(const struct settings *s, const struct outlook *o, struct bytes routers)
{
    const struct ip4_prefix subnet = o->place.subnet->prefix;
    struct reader masks = reader_of(option_of(s, o, OPTION_SUBNET_MASK).value);
    const uint32_t mask =
        ip4_prefix_mask(subnet).value & (masks.rest.n > 0 ? reader_u32(&masks) : UINT32_MAX);

    for (struct reader r = reader_of(routers); r.rest.n >= sizeof mask;) {
        if (((reader_u32(&r) ^ subnet.network.value) & mask) == 0) {
            return true;
        }
    }
    return false;
}

enum outlook_value outlook_gateway(const struct settings *s, const struct outlook *o)
{
    if (o->kind != OUTLOOK_ADDRESS4) {
        return OUTLOOK_NONE;
    }
    if (classless_has_default(option_of(s, o, OPTION_CLASSLESS_ROUTES).value)) {
        return OUTLOOK_GIVEN;
    }

    const struct option_value routers = option_of(s, o, OPTION_ROUTERS);

    return routers.value.n > 0 && !reaches(s, o, routers.value) ? OUTLOOK_OFF_LINK
                                                                : value_of(routers);
}

enum outlook_value outlook_dns(const struct settings *s, const struct outlook *o)
{
    const bool is_ipv4 = o->kind == OUTLOOK_ADDRESS4;

    return value_of(option_of(
        s, o, is_ipv4 ? (uint16_t)OPTION_DOMAIN_NAME_SERVERS : (uint16_t)OPTION6_DNS_SERVERS));
}

struct class_set outlook_classes(
    const struct forecast_context *context,
    const struct class_set *pool,
    struct class_set likely,
    const struct class_set *possible)
{
    const struct settings *before = network_map_settings(context->before);
    const struct settings *s = network_map_settings(context->map);
    struct class_set all = likely;

    for (unsigned i = pool == nullptr ? CLASSES_MAX : class_set_next(pool, 0); i < CLASSES_MAX;
         i = class_set_next(pool, i + 1)) {
        for (unsigned k = class_set_next(possible, 0); k < CLASSES_MAX;
             k = class_set_next(possible, k + 1)) {
            if (!bytes_equal(s->classes[k].name, before->classes[i].name)) {
                continue;
            }
            if (class_set_has(&likely, k)) {
                return likely;
            }
            class_set_add(&all, k);
        }
    }
    return all;
}
