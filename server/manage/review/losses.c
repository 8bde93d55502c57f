#include "server/manage/review/losses.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/array.h"
#include "proto/dhcp/option.h"
#include "proto/dhcp6/option.h"
#include "server/config/settings_options.h"

constexpr int LOSSES_MAX = 100; /* far more than are reported; it bounds the search */

enum loss_cause { LOSS_NO_POOL, LOSS_NO_ROOM, LOSS_OFF_LINK, LOSS_OPTION };

/* The same loss of several clients in one subnet or network. */
struct loss {
    enum loss_cause cause;
    enum harms_option option;
    enum outlook_kind kind;
    const struct network *network;
    const struct subnet *subnet;
    uint64_t n;
};

/* --- `send: no` --- */

static unsigned withholds(struct option_list list, uint16_t code)
{
    const struct option_value *option = settings_option_in(list, code);

    return option != nullptr && option->withheld;
}

static unsigned count_withheld4(const struct settings *s, uint16_t code)
{
    unsigned n = withholds(s->options, code);

    FOREACH(c, s->classes, s->n_classes) {
        n += withholds(c->options, code);
    }
    FOREACH(network, s->networks, s->n_networks) {
        n += withholds(network->options, code);
        FOREACH(subnet, network->subnets, network->n_subnets) {
            n += withholds(subnet->options, code);
            FOREACH(pool, subnet->pools, subnet->n_pools) {
                n += withholds(pool->options, code);
            }
        }
    }
    return n;
}

static unsigned count_withheld6(const struct settings *s, uint16_t code)
{
    unsigned n = withholds(s->options6, code);

    FOREACH(c, s->classes, s->n_classes) {
        n += withholds(c->options6, code);
    }
    FOREACH(network, s->networks, s->n_networks) {
        n += withholds(network->ipv6.options, code);
        FOREACH(subnet, network->ipv6.subnets, network->ipv6.n_subnets) {
            n += withholds(subnet->options, code);
            FOREACH(pool, subnet->pools, subnet->n_pools) {
                n += withholds(pool->options, code);
            }
        }
        FOREACH(d, network->ipv6.delegations, network->ipv6.n_delegations) {
            n += withholds(d->options, code);
        }
    }
    return n;
}

/* A `send: no` that was there before does not excuse a change that brings more clients under it. */
void losses_init(struct losses *l, const struct settings *before, const struct settings *after)
{
    *l = (struct losses){ .before = before, .after = after };
    l->withholds_more[HARMS_GATEWAY] =
        count_withheld4(after, OPTION_ROUTERS) > count_withheld4(before, OPTION_ROUTERS);
    l->withholds_more[HARMS_DNS] = count_withheld4(after, OPTION_DOMAIN_NAME_SERVERS) >
                                   count_withheld4(before, OPTION_DOMAIN_NAME_SERVERS);
    l->withholds_more[HARMS_DNS6] =
        count_withheld6(after, OPTION6_DNS_SERVERS) > count_withheld6(before, OPTION6_DNS_SERVERS);
}

void losses_deinit(struct losses *l)
{
    free(l->at);
}

/* --- counting --- */

/* The limit is for each cause, so that no kind of harm hides another. */
static void add(struct losses *l, struct loss loss)
{
    unsigned n_alike = 0;

    for (size_t i = 0; i < l->n; i++) {
        struct loss *other = &l->at[i];

        n_alike += other->cause == loss.cause;
        if (other->cause == loss.cause && other->option == loss.option &&
            other->kind == loss.kind && other->network == loss.network &&
            other->subnet == loss.subnet) {
            other->n += loss.n;
            return;
        }
    }
    if (n_alike == LOSSES_MAX) {
        return;
    }
    if (ARRAY_RESERVE(l->at, l->capacity, l->n + 1)) {
        l->at[l->n++] = loss;
    } else {
        l->has_failed = true;
    }
}

static bool is_lost(
    const struct losses *l,
    enum harms_option option,
    enum outlook_value had,
    enum outlook_value has)
{
    return had == OUTLOOK_GIVEN &&
           (has == OUTLOOK_NONE || (has == OUTLOOK_WITHHELD && !l->withholds_more[option]));
}

bool losses_compare(
    struct losses *l,
    const struct outlook *before,
    const struct outlook *after,
    bool are_named,
    uint64_t n)
{
    const enum outlook_value had = outlook_gateway(l->before, before);
    const enum outlook_value has = outlook_gateway(l->after, after);
    const enum harms_option dns = after->kind == OUTLOOK_ADDRESS4 ? HARMS_DNS : HARMS_DNS6;
    const bool is_off_link = has == OUTLOOK_OFF_LINK && had != OUTLOOK_OFF_LINK;
    const bool loses_gateway = !are_named && is_lost(l, HARMS_GATEWAY, had, has);
    const bool loses_dns =
        !are_named && is_lost(l, dns, outlook_dns(l->before, before), outlook_dns(l->after, after));
    struct loss loss = { .network = after->network, .subnet = after->place.subnet, .n = n };

    if (is_off_link || loses_gateway) {
        loss.cause = is_off_link ? LOSS_OFF_LINK : LOSS_OPTION;
        add(l, loss);
    }
    if (loses_dns) {
        loss.cause = LOSS_OPTION;
        loss.option = dns;
        add(l, loss);
    }
    return is_off_link || loses_gateway || loses_dns;
}

void losses_add_homeless(struct losses *l, const struct outlook *o, bool have_pools, uint64_t n)
{
    add(l,
        (struct loss){ .cause = have_pools ? LOSS_NO_ROOM : LOSS_NO_POOL,
                       .kind = o->kind,
                       .network = o->network,
                       .n = n });
}

/* --- the harms --- */

constexpr int WHO_MAX = 48;

static const char *who_of(uint64_t n, char out[WHO_MAX])
{
    (void)snprintf(out, WHO_MAX, "the clients of %llu leases", (unsigned long long)n);
    return n == 1 ? "a client that has a lease" : out;
}

static bool report(const struct loss *loss, const struct pool_room *room, json_t *harms)
{
    static const char *const pools[] = { [OUTLOOK_ADDRESS4] = "",
                                         [OUTLOOK_ADDRESS6] = "IPv6 ",
                                         [OUTLOOK_PREFIX] = "prefix " };
    const struct bytes name = loss->network->name;
    const unsigned long long n_fitting = pool_room_count(room, loss->network, loss->kind);
    char text[WHO_MAX];
    const char *who = who_of(loss->n, text);

    switch (loss->cause) {
    case LOSS_NO_POOL:
        return harms_add(
            harms,
            "clients-unserved",
            json_sprintf(
                "%s would find no %spool to use in the network %.*s",
                who,
                pools[loss->kind],
                BYTES_ARG(name)));
    case LOSS_NO_ROOM:
        return harms_add(
            harms,
            "pool-too-small",
            json_sprintf(
                "the %spools of the network %.*s would have room for %llu of its %llu present "
                "clients",
                pools[loss->kind],
                BYTES_ARG(name),
                n_fitting,
                n_fitting + loss->n));
    case LOSS_OFF_LINK:
        return harms_add(
            harms,
            "value-cannot-work",
            json_sprintf(
                "%s would get a gateway outside the subnet %s/%u",
                who,
                IP4_TEXT(loss->subnet->prefix.network),
                (unsigned)loss->subnet->prefix.length));
    case LOSS_OPTION:
        break;
    }
    return harms_add_lost_option(harms, who, loss->network, loss->subnet, loss->option);
}

bool losses_report(const struct losses *l, const struct pool_room *room, json_t *harms)
{
    /* If the values themselves have shown it, their harm names the gateway. */
    const bool knows_value = harms_have(harms, "value-cannot-work");
    char who[WHO_MAX];
    bool is_good = !l->has_failed;

    if (is_good && l->n_unanswered > 0) {
        is_good = harms_add(
            harms,
            "clients-unserved",
            json_sprintf(
                "%s would get no answer when %s",
                who_of(l->n_unanswered, who),
                l->n_unanswered == 1 ? "it renews" : "they renew"));
    }
    for (size_t i = 0; is_good && i < l->n; i++) {
        is_good =
            (l->at[i].cause == LOSS_OFF_LINK && knows_value) || report(&l->at[i], room, harms);
    }
    return is_good;
}
