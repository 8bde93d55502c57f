#include "server/import/plan/lists.h"

#include <ctype.h>
#include <string.h>

#include "base/hash.h"
#include "server/config/router_queue.h"
#include "server/config/values.h"
#include "server/config/yaml_out.h"

/* --- while a file is read --- */

struct plan_lists *plan_lists_of(struct plan *p)
{
    if (p->lists == nullptr) {
        p->lists = arena_array(&p->arena, 1, sizeof *p->lists);
    }
    return p->lists;
}

struct plan_list *plan_find_list(const struct plan *p, const char *name)
{
    struct plan_list *list = p->lists == nullptr ? nullptr : p->lists->first;

    while (list != nullptr && strcmp(list->name, name) != 0) {
        list = list->next;
    }
    return list;
}

/* Some tags have a meaning of their own. */
static bool is_free(const struct plan *p, const char *tag)
{
    for (const struct plan_list *l = p->lists->first; l != nullptr; l = l->next) {
        if (strcmp(l->tag, tag) == 0) {
            return false;
        }
    }
    return strcmp(tag, "dhcp-server") != 0 && strcmp(tag, "one-host") != 0 &&
           strncmp(tag, ROUTER_QUEUE_TAG, strlen(ROUTER_QUEUE_TAG)) != 0;
}

/* A name that makes no tag gets a hash, which is the same in a later import. */
static const char *tag_for(struct plan *p, const char *name)
{
    const char *tag = plan_name(p, name);
    bool is_ascii = true;

    for (const char *c = name; *c != '\0'; c++) {
        is_ascii = is_ascii && isascii(*c);
    }
    for (uint64_t seed = 0; (seed == 0 && !is_ascii) || !is_free(p, tag); seed++) {
        tag = plan_text(p, "list-%08x", (uint32_t)hash64(bytes_of_text(name), seed));
        if (plan_is_exhausted(p)) {
            break;
        }
    }
    return tag;
}

struct plan_list *plan_add_list(
    struct plan *p, const char *name, struct bytes theirs, unsigned line)
{
    struct plan_list *list = plan_find_list(p, name);
    unsigned n = 0;

    if (list != nullptr || plan_lists_of(p) == nullptr) {
        return list;
    }

    struct plan_list **end = &p->lists->first;

    for (; *end != nullptr; end = &(*end)->next) {
        n++;
    }
    if (n == ADDRESS_LISTS_MAX || name[0] == '\0' || strlen(name) > ADDRESS_LIST_NAME_MAX) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            line,
            "the address list \"%s\" loses its clients: the nodes publish at most %d lists, with "
            "names of 1 to %d octets",
            name,
            ADDRESS_LISTS_MAX,
            ADDRESS_LIST_NAME_MAX);
        return nullptr;
    }
    list = arena_array(&p->arena, 1, sizeof *list);
    if (list != nullptr) {
        *list = (struct plan_list){
            .line = line,
            .name = name,
            .theirs = arena_copy(&p->arena, theirs),
            .tag = tag_for(p, name),
        };
        *end = list;
    }
    return list;
}

static bool has_member(const struct plan_member *m, const struct plan_network *network)
{
    while (m != nullptr && m->network != network) {
        m = m->next;
    }
    return m != nullptr;
}

void plan_add_member(struct plan *p, struct plan_member **at, const struct plan_network *network)
{
    if (has_member(*at, network)) {
        return;
    }
    while (*at != nullptr) {
        at = &(*at)->next;
    }
    *at = arena_array(&p->arena, 1, sizeof **at);
    if (*at != nullptr) {
        (*at)->network = network;
    }
}

void plan_note_unlisted(struct plan *p, unsigned line, const char *name, const char *what)
{
    plan_note(
        p,
        PLAN_LEFT_OUT,
        line,
        "the address list \"%s\" loses %s, because the nodes publish no delegated prefix: add a "
        "fixed entry under /ipv6 firewall address-list",
        name,
        what);
}

void plan_add_tag(struct plan *p, struct plan_reservation *r, const char *tag)
{
    size_t size = strlen(tag);

    for (const struct plan_name *t = r->tags; t != nullptr; t = t->next) {
        size += strlen(t->name) + 1;
    }
    if (size <= TAGS_MAX) {
        plan_add_name(p, &r->tags, tag);
    } else if (!plan_has_name(r->tags, tag)) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            r->line,
            "the tag %s: the tags of a host have at most %d octets, so its client leaves that list",
            tag,
            TAGS_MAX);
    }
}

void plan_join_tags(
    struct plan *p, struct plan_reservation *r, const struct plan_reservation *other)
{
    r->tags = plan_copy_names(p, r->tags); /* the parts of a host share them */
    for (const struct plan_name *t = other->tags; t != nullptr; t = t->next) {
        plan_add_tag(p, r, t->name);
    }
}

/* --- what has stayed --- */

/* Whether the set-up has commands for a router. If so, no warning needs to ask for them. */
static bool has_commands(const struct plan *p)
{
    return p->own_addresses != nullptr;
}

static void take_queue(struct plan *p, const struct plan_reservation *r)
{
    struct plan_queue *queue = arena_array(&p->arena, 1, sizeof *queue);

    if (queue == nullptr) {
        return;
    }
    *queue = *r->queue;
    queue->next = p->lists->queues;
    p->lists->queues = queue;
    plan_note(p, PLAN_CHANGED, r->line, "%s: the router needs a queue in its place", queue->about);
    plan_advise(p, "next step, when its DHCP server is off: %s", queue->command);
    if (has_commands(p)) {
        plan_set_minor(p);
    }
}

static void count_hosts(struct plan *p, const struct plan_reservation *r)
{
    for (; r != nullptr; r = r->next) {
        for (struct plan_list *l = p->lists->first; l != nullptr; l = l->next) {
            l->n_hosts += plan_has_name(r->tags, l->tag);
        }
        if (r->queue != nullptr) {
            take_queue(p, r);
        }
    }
}

static void drop_lost_networks(const struct plan *p, struct plan_member **at)
{
    while (*at != nullptr) {
        const struct plan_network *n = p->networks;

        while (n != nullptr && n != (*at)->network) {
            n = n->next;
        }
        if (n == nullptr) {
            *at = (*at)->next;
        } else {
            at = &(*at)->next;
        }
    }
}

/* A router has a list of this name for each family, and the nodes fill both. That changes what a
 * rule does if only the server of the other family has put the clients of @n on the list. */
static void note_widened(
    struct plan *p, const struct plan_list *l, const struct plan_network *n, bool is_ipv6)
{
    if (l->rule_lines[is_ipv6] == 0) {
        return;
    }
    plan_note(
        p,
        PLAN_PROBLEM,
        l->rule_lines[is_ipv6],
        "this rule will match all clients of %s, which were on the address list \"%s\" only in "
        "IPv%d, because a list has both families; if it must not, give it a list of another name",
        n->name,
        l->name,
        is_ipv6 ? 4 : 6);
}

/* Gives @l the networks whose DHCPv6 servers have named it. The families are joined by now. */
static void join_families(struct plan *p, struct plan_list *l)
{
    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        const bool has_addresses6 = n->ipv6 != nullptr && n->ipv6->subnets != nullptr;
        const bool is_in4 = has_member(l->networks, n);
        const bool is_in6 = has_member(l->networks6, n->ipv6);

        if (is_in6 && n->ipv6 != nullptr && n->ipv6->delegations != nullptr) {
            plan_note_unlisted(
                p, n->ipv6->line, l->name, plan_text(p, "the prefixes of %s", n->name));
        }
        if (has_addresses6 && n->subnets != nullptr && is_in4 != is_in6) {
            note_widened(p, l, n, is_in4);
        }
        if (has_addresses6 && is_in6) {
            plan_add_member(p, &l->networks, n);
        }
    }
}

static void note_unpublished(struct plan *p, const struct plan_list *l, bool is_for_hosts)
{
    plan_note(
        p,
        is_for_hosts ? PLAN_CHANGED : PLAN_LEFT_OUT,
        l->line,
        "the address list \"%s\" has its clients only if address-lists of the settings publishes "
        "it (FIREWALL.md)%s%s",
        l->name,
        l->n_hosts > 0 ? "; its reservations have the tag " : "",
        l->n_hosts > 0 ? l->tag : "");
}

static void note_published(struct plan *p, const struct plan_list *l)
{
    plan_note(
        p,
        PLAN_CHANGED,
        l->line,
        "the nodes publish the address list \"%s\", and each router must fetch it (FIREWALL.md)",
        l->name);
    if (has_commands(p)) {
        plan_set_minor(p);
    }
    if (l->n_rules > 0) {
        plan_note(
            p,
            PLAN_CHANGED,
            l->line,
            "after a restart of a router, the address list \"%s\" is empty until a node answers: "
            "meanwhile %s%s",
            l->name,
            l->when_empty,
            l->n_rules > PLAN_LIST_RULES_NAMED
                ? plan_text(
                      p, "; further rules that name it: %u", l->n_rules - PLAN_LIST_RULES_NAMED)
                : "");
    }
}

void plan_finalize_lists(struct plan *p, bool is_for_hosts)
{
    if (p->lists == nullptr) {
        return;
    }
    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            count_hosts(p, s->reservations);
        }
        count_hosts(p, n->ipv6 == nullptr ? nullptr : n->ipv6->reservations);
    }
    count_hosts(p, p->global_hosts);
    count_hosts(p, p->loose);
    for (struct plan_list **at = &p->lists->first; *at != nullptr;) {
        drop_lost_networks(p, &(*at)->networks);
        join_families(p, *at);
        if ((*at)->n_hosts == 0 && (*at)->networks == nullptr) {
            *at = (*at)->next;
            continue;
        }
        if (p->lists->routers == nullptr) {
            note_unpublished(p, *at, is_for_hosts);
        } else {
            note_published(p, *at);
        }
        at = &(*at)->next;
    }
    if (plan_has_lists(p) && p->lists->are_routers_guessed) {
        plan_note(
            p,
            PLAN_CHANGED,
            0,
            "the files do not tell from which addresses the routers reach the nodes: check routers "
            "below address-lists, for no other address gets the lists");
    }
}

/* --- the settings --- */

bool plan_has_lists(const struct plan *p)
{
    return p->lists != nullptr && p->lists->first != nullptr && p->lists->routers != nullptr;
}

static void write_list(struct yaml_out *y, const struct plan_list *l)
{
    yaml_out_map(y, YAML_OUT_FLOW);
    yaml_out_pair(y, "name", l->name);
    yaml_out_pair(y, "tag", l->n_hosts > 0 ? l->tag : nullptr);
    if (l->networks != nullptr) {
        yaml_out_text(y, "networks");
        yaml_out_list(y, YAML_OUT_FLOW);
        for (const struct plan_member *m = l->networks; m != nullptr; m = m->next) {
            yaml_out_text(y, m->network->name);
        }
        yaml_out_list_end(y);
    }
    yaml_out_map_end(y);
}

void plan_write_lists(struct yaml_out *y, const struct plan *p)
{
    if (!plan_has_lists(p) || p->lists->secret == nullptr) {
        return;
    }
    yaml_out_text(y, "address-lists");
    yaml_out_map(y, YAML_OUT_BLOCK);
    plan_write_names(y, "routers", p->lists->routers);
    yaml_out_pair(y, "secret", p->lists->secret);
    yaml_out_text(y, "lists");
    yaml_out_list(y, YAML_OUT_BLOCK);
    for (const struct plan_list *l = p->lists->first; l != nullptr; l = l->next) {
        write_list(y, l);
    }
    yaml_out_list_end(y);
    yaml_out_map_end(y);
}
