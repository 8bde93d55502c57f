#include "server/manage/ctl/setup/router_lists.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "base/strbuf.h"
#include "server/config/router_queue.h"
#include "server/import/plan/lists.h"
#include "server/import/rsc_script.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "storage/settings/address_lists.h"
#include "storage/settings/reservation_walk.h"

#define WAY_IN "way-in"

/* --- the owner's way into the router --- */

static const struct plan_list *imported(const struct plan *p, const struct address_list *list)
{
    char name[ADDRESS_LIST_NAME_MAX + 1];

    (void)snprintf(name, sizeof name, "%.*s", BYTES_ARG(list->name));
    return plan_find_list(p, name);
}

/* Returns the set of those lists of @s that guard the router. */
static uint64_t guarding(const struct plan *p, const struct settings *s)
{
    uint64_t set = 0;

    for (unsigned i = 0; i < s->address_lists.n_lists; i++) {
        const struct plan_list *list = imported(p, &s->address_lists.lists[i]);

        set |= (uint64_t)(list != nullptr && list->guards_router) << i;
    }
    return set;
}

/* The reserved addresses on the lists that guard the router. */
struct owners {
    unsigned n;
    /* of the last one */
    struct ip4 address;
    uint64_t lists;
    const struct network *network;
    const struct subnet *subnet;
};

/* Adds those of one subnet to @found, or @only one unless that is IP4_ANY. */
static void add_owners(
    const struct clients *of, uint64_t guards, struct ip4 only, struct owners *found)
{
    const struct address_lists *all = &of->settings->address_lists;
    const uint64_t of_network = address_lists_of_network(all, of->network);

    FOREACH(r, of->subnet->reservations, of->subnet->n_reservations) {
        const uint64_t lists = guards & (of_network | address_lists_of_reservation(all, r));

        if (lists != 0 && !ip4_is_any(r->address) &&
            (ip4_is_any(only) || ip4_equal(only, r->address))) {
            *found = (struct owners){ found->n + 1, r->address, lists, of->network, of->subnet };
        }
    }
}

static struct owners find_owners(const struct plan *p, const struct settings *s, struct ip4 only)
{
    const uint64_t guards = guarding(p, s);
    struct owners found = {};

    FOREACH(n, s->networks, guards == 0 ? 0 : s->n_networks) {
        FOREACH(subnet, n->subnets, n->n_subnets) {
            add_owners(&(struct clients){ s, n, subnet }, guards, only, &found);
        }
    }
    return found;
}

static struct owners find_answer(const struct plan *p, const struct settings *s, const char *answer)
{
    struct ip4 address;

    return ip4_parse(answer, &address) && !ip4_is_any(address) ? find_owners(p, s, address)
                                                               : (struct owners){};
}

static void leave_pool(struct asking *a, const struct owners *owner)
{
    const struct pool *pool = subnet_pool_of(owner->subnet, owner->address);
    char path[QUESTION_PATH_MAX];

    if (pool != nullptr) {
        (void)snprintf(
            path,
            sizeof path,
            "networks/%td/subnets/%td/pools/%td/exclude",
            owner->network - a->settings->networks,
            owner->subnet - owner->network->subnets,
            pool - owner->subnet->pools);
        question_append(a, path, IP4_TEXT(owner->address));
    }
}

static json_t *title_of(const struct address_lists *all, uint64_t guards)
{
    char text[ADDRESS_LISTS_MAX * (ADDRESS_LIST_NAME_MAX + sizeof ", \"\"")];
    struct strbuf names = strbuf_of(text, sizeof text);

    for (unsigned i = 0; i < all->n_lists; i++) {
        if (guards >> i & 1) {
            strbuf_separate(&names, ", ");
            strbuf_printf(&names, "\"%.*s\"", BYTES_ARG(all->lists[i].name));
        }
    }
    return json_sprintf("Your own way into the router may depend on %s", text);
}

void router_lists_ask(struct asking *a)
{
    const uint64_t guards = guarding(a->files->plan, a->settings);

    if (guards == 0) {
        return;
    }

    const struct owners all = find_owners(a->files->plan, a->settings, IP4_ANY);
    /* In a list of a whole network, the only reservation may well be a printer's. */
    const bool is_obvious =
        all.n == 1 &&
        (all.lists & address_lists_of_network(&a->settings->address_lists, all.network)) == 0;
    const struct question q = {
        .kind = WAY_IN,
        .title_take = title_of(&a->settings->address_lists, guards),
        .text = "After a restart, the router has an empty list until a node answers, and its "
                "firewall may lock you out. Enter the reserved address of your own computer. It "
                "gets a fixed entry, and no pool will give it out. Enter \"none\" if you have "
                "another way in.",
        .label = "Your computer's address",
        .suggestion_take = json_string(is_obvious ? IP4_TEXT(all.address) : ""),
    };

    a->is_main = true;

    const char *answer = question_add(a, &q);

    if (answer == nullptr) {
        return;
    }

    const struct owners owner = find_answer(a->files->plan, a->settings, answer);

    if (owner.n == 0 && strcmp(answer, "none") != 0) {
        question_close(a, answer, "the address of a static lease on such a list, or none");
        return;
    }
    if (owner.n > 0) {
        leave_pool(a, &owner);
    }
    question_close(a, answer, nullptr);
}

void router_lists_warn(
    json_t *warnings, const struct plan *p, const struct settings *s, const json_t *answers)
{
    const struct owners owner = find_answer(p, s, member_text(answers, WAY_IN));

    if (owner.n > 0 && subnet_pools_contain(owner.subnet, owner.address)) {
        (void)json_array_append_new(
            warnings,
            JSON_OBJ(
                J_VALUE("title", json_sprintf("%s gets no fixed entry", IP4_TEXT(owner.address))),
                J_TEXT(
                    "text", "A pool could give it to a visitor later. Exclude it from its pool.")));
    }
}

/* --- the commands --- */

/* A fixed entry comes first, because a router refuses an address that a name has brought. */
static void add_entries(
    json_t *commands, const struct import_set *set, const struct settings *s, const json_t *answers)
{
    const struct address_lists *all = &s->address_lists;
    const struct owners owner = find_answer(set->plan, s, member_text(answers, WAY_IN));
    const bool is_safe = owner.n > 0 && !subnet_pools_contain(owner.subnet, owner.address);
    struct rsc_charset charset = { .name = set->charset };
    char dns_name[ADDRESS_LIST_DNS_NAME_MAX];

    for (unsigned i = 0; i < all->n_lists; i++) {
        const struct address_list *list = &all->lists[i];
        const struct plan_list *old = imported(set->plan, list);
        AUTO_FREE uint8_t *buffer = nullptr;
        const struct bytes name =
            old != nullptr ? old->theirs : rsc_charset_encode(&charset, list->name, &buffer);

        if (is_safe && owner.lists >> i & 1) {
            (void)json_array_append_new(
                commands,
                rsc_script_fixed_entry(name, IP4_TEXT(owner.address), "Leasehold: your way in"));
        }

        json_t *entries = rsc_script_follow_list(name, address_list_dns_name(all, list, dns_name));

        (void)json_array_extend(commands, entries);
        json_decref(entries);
    }
}

static int collect_limited(void *addresses, const struct network *, const struct reservation *r)
{
    char limit[ROUTER_QUEUE_TAG_MAX];

    return router_queue_limit(r, limit)
               ? json_object_set_new(addresses, IP4_TEXT(r->address), json_true())
               : 0;
}

static void add_queues(json_t *commands, const struct plan *p, const struct settings *s)
{
    json_t *limited = json_object();

    if (p->lists != nullptr && reservation_walk_settings(s, collect_limited, limited) == 0) {
        for (const struct plan_queue *q = p->lists->queues; q != nullptr; q = q->next) {
            if (json_object_get(limited, IP4_TEXT(q->address)) != nullptr) {
                (void)json_array_append_new(commands, json_string(q->command));
            }
        }
    }
    json_decref(limited);
}

json_t *router_lists_commands(
    const struct import_set *set, const struct settings *s, const json_t *answers)
{
    json_t *commands = json_array();

    if (s->address_lists.n_lists > 0) {
        (void)json_array_append_new(
            commands,
            json_string(
                "/ip dns static add type=FWD name=" ADDRESS_LISTS_ZONE
                " match-subdomain=yes forward-to=leasehold"));
        add_entries(commands, set, s, answers);
    }
    add_queues(commands, set->plan, s);
    return commands;
}
