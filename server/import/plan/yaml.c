#include <stdio.h>
#include <string.h>

#include "server/config/settings_file.h"
#include "server/import/plan/dns.h"
#include "server/import/plan/lists.h"
#include "server/import/plan/match.h"
#include "server/import/plan/named.h"
#include "server/import/plan/reservation_json.h"
#include "server/services/json/as_yaml.h"

/* Writes a plan as network.yaml. */

static void write_value(struct yaml_out *y, const struct plan_option *o)
{
    if (o->n_items == 1) {
        yaml_out_text(y, o->items[0]);
        return;
    }
    yaml_out_list(y, YAML_OUT_FLOW);
    for (unsigned i = 0; i < o->n_items; i++) {
        yaml_out_text(y, o->items[i]);
    }
    yaml_out_list_end(y);
}

static void write_options_as(
    struct yaml_out *y, const char *key, const struct plan_option *list, enum yaml_out_style style)
{
    if (list == nullptr) {
        return;
    }
    yaml_out_text(y, key);
    yaml_out_map(y, style);
    for (const struct plan_option *o = list; o != nullptr; o = o->next) {
        yaml_out_text(y, o->name);
        if (o->is_withheld) {
            yaml_out_map(y, YAML_OUT_FLOW);
            yaml_out_switch(y, "send", "no");
            yaml_out_map_end(y);
            continue;
        }
        if (o->is_forced) {
            yaml_out_map(y, YAML_OUT_FLOW);
            yaml_out_text(y, "value");
        }
        write_value(y, o);
        if (o->is_forced) {
            yaml_out_switch(y, "force", "yes");
            yaml_out_map_end(y);
        }
    }
    yaml_out_map_end(y);
}

static void write_options(
    struct yaml_out *y, const struct plan_option *list, enum yaml_out_style style)
{
    write_options_as(y, "options", list, style);
}

static void write_times(struct yaml_out *y, const struct plan_scope *s)
{
    /* A single duration is the maximum too, and stays so when the user changes it. */
    if (s->lease_time != nullptr && s->min_lease_time == nullptr && s->max_lease_time != nullptr &&
        strcmp(s->lease_time, s->max_lease_time) == 0) {
        yaml_out_pair(y, "lease-time", s->lease_time);
    } else if (
        s->lease_time != nullptr || s->min_lease_time != nullptr || s->max_lease_time != nullptr) {
        yaml_out_text(y, "lease-time");
        yaml_out_map(y, YAML_OUT_FLOW);
        yaml_out_pair(y, "default", s->lease_time);
        yaml_out_pair(y, "min", s->min_lease_time);
        yaml_out_pair(y, "max", s->max_lease_time);
        yaml_out_map_end(y);
    }
    yaml_out_pair(y, "preferred", s->preferred);
    yaml_out_pair(y, "renew-time", s->renew_time);
    yaml_out_pair(y, "rebind-time", s->rebind_time);
}

static void write_boot(struct yaml_out *y, const struct plan_boot *boot)
{
    yaml_out_pair(y, "next-server", boot->next_server);
    yaml_out_pair(y, "boot-file", boot->boot_file);
    yaml_out_pair(y, "server-name", boot->server_name);
}

void plan_write_names(struct yaml_out *y, const char *key, const struct plan_name *names)
{
    if (names == nullptr) {
        return;
    }
    yaml_out_text(y, key);
    yaml_out_list(y, YAML_OUT_FLOW);
    for (; names != nullptr; names = names->next) {
        yaml_out_text(y, names->name);
    }
    yaml_out_list_end(y);
}

static void write_pool(struct yaml_out *y, const struct plan_pool *pool)
{
    char range[2 * IP4_TEXT_MAX];
    bool is_one = ip4_equal(pool->range.first, pool->range.last);

    (void)snprintf(
        range,
        sizeof range,
        "%s%s%s",
        IP4_TEXT(pool->range.first),
        is_one ? "" : "-",
        is_one ? "" : IP4_TEXT(pool->range.last));
    yaml_out_map(y, YAML_OUT_FLOW);
    yaml_out_pair(y, "range", range);
    plan_write_names(y, "classes", pool->classes);
    write_times(y, &pool->scope);
    write_boot(y, &pool->scope.boot);
    write_options(y, pool->scope.options, YAML_OUT_FLOW);
    yaml_out_map_end(y);
}

static void write_pools(struct yaml_out *y, const struct plan_pool *pools)
{
    if (pools == nullptr) {
        return;
    }
    yaml_out_text(y, "pools");
    yaml_out_list(y, YAML_OUT_BLOCK);
    for (; pools != nullptr; pools = pools->next) {
        write_pool(y, pools);
    }
    yaml_out_list_end(y);
}

/* --- conditions --- */

/* Returns true for an "all" of conditions with distinct keys, which one mapping can express. */
static bool is_one_mapping(const struct plan_node *n)
{
    bool is_one =
        n->next == nullptr && n->is_list && n->key != nullptr && strcmp(n->key, "all") == 0;

    for (const struct plan_node *a = is_one ? n->nodes : nullptr; a != nullptr; a = a->next) {
        for (const struct plan_node *b = a->next; b != nullptr; b = b->next) {
            is_one = is_one && strcmp(a->nodes->key, b->nodes->key) != 0;
        }
    }
    return is_one;
}

static void write_nodes(struct yaml_out *y, const struct plan_node *holder)
{
    if (holder->text == match_yes) {
        yaml_out_choice(y, match_yes);
        return;
    }
    if (holder->text != nullptr || holder->network != nullptr) {
        yaml_out_text(y, holder->text != nullptr ? holder->text : holder->network->name);
        return;
    }
    if (holder->is_list) {
        yaml_out_list(y, YAML_OUT_FLOW);
    } else {
        yaml_out_map(y, YAML_OUT_FLOW);
    }
    if (!holder->is_list && is_one_mapping(holder->nodes)) {
        for (const struct plan_node *n = holder->nodes->nodes; n != nullptr; n = n->next) {
            yaml_out_text(y, n->nodes->key);
            write_nodes(y, n->nodes);
        }
        yaml_out_map_end(y);
        return;
    }
    for (const struct plan_node *n = holder->nodes; n != nullptr; n = n->next) {
        if (!holder->is_list) {
            yaml_out_text(y, n->key);
        }
        write_nodes(y, n);
    }
    if (holder->is_list) {
        yaml_out_list_end(y);
    } else {
        yaml_out_map_end(y);
    }
}

static void write_match(struct yaml_out *y, const struct plan_node *condition)
{
    const struct plan_node match = { .nodes = (struct plan_node *)(uintptr_t)condition };

    if (condition != nullptr) {
        yaml_out_text(y, "match");
        write_nodes(y, &match);
    }
}

/* Writes @list in the order of the file, and leaves it as it was. */
static void write_reservations(struct yaml_out *y, struct plan_reservation *list)
{
    if (list == nullptr) {
        return;
    }
    list = plan_reversed(list);
    yaml_out_text(y, "reservations");
    yaml_out_list(y, YAML_OUT_BLOCK);
    for (const struct plan_reservation *r = list; r != nullptr; r = r->next) {
        json_t *json = plan_reservation_json(r);

        as_yaml_write(y, json);
        json_decref(json);
    }
    yaml_out_list_end(y);
    (void)plan_reversed(list);
}

/* Returns the `conflict-detection` of the subnets of @n, or nullptr for the default. */
static const char *detection_of(const struct plan_network *n)
{
    return n->conflict_detection != nullptr && strcmp(n->conflict_detection, "no") == 0 ? "no"
                                                                                        : nullptr;
}

static void write_subnet(struct yaml_out *y, struct plan_subnet *s, const char *conflict_detection)
{
    char prefix[IP4_TEXT_MAX + 4];

    (void)snprintf(prefix, sizeof prefix, "%s/%u", IP4_TEXT(s->prefix.network), s->prefix.length);
    yaml_out_map(y, YAML_OUT_BLOCK);
    yaml_out_pair(y, "subnet", prefix);
    yaml_out_pair(y, "kea-id", s->kea_id);
    yaml_out_switch(y, "conflict-detection", conflict_detection);
    write_times(y, &s->scope);
    write_boot(y, &s->scope.boot);
    write_options(y, s->scope.options, YAML_OUT_BLOCK);
    write_pools(y, s->pools);
    write_reservations(y, s->reservations);
    yaml_out_map_end(y);
}

/* --- IPv6 --- */

static void write_pool6(struct yaml_out *y, const struct plan_pool *pool)
{
    const struct plan_delegation *d = &pool->delegation;
    char text[IP6_RANGE_TEXT_MAX];

    yaml_out_map(y, YAML_OUT_FLOW);
    if (d->length == 0) {
        yaml_out_pair(y, "range", ip6_range_format(pool->range6, text));
    } else {
        yaml_out_pair(
            y, "prefix", d->by_name != nullptr ? d->by_name : prefix6_format(d->prefix, text));
        (void)snprintf(text, sizeof text, "%u", d->length);
        yaml_out_pair(y, "length", text);
        yaml_out_pair(y, "exclude", d->exclude);
    }
    plan_write_names(y, "classes", pool->classes);
    write_times(y, &pool->scope);
    write_options(y, pool->scope.options, YAML_OUT_FLOW);
    yaml_out_map_end(y);
}

/* Writes an empty list too: without the key, the whole subnet would be a pool. */
static void write_pools6(struct yaml_out *y, const char *key, const struct plan_pool *pools)
{
    yaml_out_text(y, key);
    yaml_out_list(y, pools == nullptr ? YAML_OUT_FLOW : YAML_OUT_BLOCK);
    for (; pools != nullptr; pools = pools->next) {
        write_pool6(y, pools);
    }
    yaml_out_list_end(y);
}

static void write_subnets6(struct yaml_out *y, const struct plan_subnet *s)
{
    char text[PREFIX6_TEXT_MAX];

    yaml_out_text(y, "subnets");
    yaml_out_list(y, YAML_OUT_BLOCK);
    for (; s != nullptr; s = s->next) {
        yaml_out_map(y, YAML_OUT_BLOCK);
        yaml_out_pair(
            y, "subnet", s->by_name != nullptr ? s->by_name : prefix6_format(s->prefix6, text));
        yaml_out_pair(y, "kea-id", s->kea_id);
        write_times(y, &s->scope);
        write_options(y, s->scope.options, YAML_OUT_BLOCK);
        write_pools6(y, "pools", s->pools);
        yaml_out_map_end(y);
    }
    yaml_out_list_end(y);
}

static void write_ipv6(struct yaml_out *y, struct plan_network *n)
{
    yaml_out_text(y, "ipv6");
    yaml_out_map(y, YAML_OUT_BLOCK);
    plan_write_names(y, "links", n->links);
    plan_write_names(y, "interface-ids", n->interface_ids);
    yaml_out_pair(y, "preference", n->preference);
    yaml_out_switch(y, "rapid-commit", n->rapid_commit);
    write_times(y, &n->scope);
    write_options(y, n->scope.options, YAML_OUT_BLOCK);
    if (n->subnets != nullptr) {
        write_subnets6(y, n->subnets);
    }
    if (n->delegations != nullptr) {
        write_pools6(y, "delegation", n->delegations);
    }
    write_reservations(y, n->reservations);
    yaml_out_map_end(y);
}

static void write_leasequery(struct yaml_out *y, const struct plan *p)
{
    if (p->requestors != nullptr) {
        yaml_out_text(y, "leasequery");
        yaml_out_map(y, YAML_OUT_FLOW);
        plan_write_names(y, "from", p->requestors);
        yaml_out_map_end(y);
    }
}

static void write_duids(struct yaml_out *y, const struct plan *p)
{
    if (p->ipv6 != nullptr && p->server_duids != nullptr) {
        yaml_out_pair(y, "server-duid", p->server_duids->name);
        plan_write_names(y, "former-duids", p->server_duids->next);
    }
}

/* --- the file --- */

static void write_network(struct yaml_out *y, const struct plan *p, const struct plan_network *n)
{
    yaml_out_map(y, YAML_OUT_BLOCK);
    yaml_out_pair(y, "name", n->name);
    yaml_out_switch(y, "authoritative", n->authoritative);
    yaml_out_pair(y, "server-identifier", n->server_identifier);
    yaml_out_switch(y, "match-client-id", n->match_client_id);
    yaml_out_switch(y, "echo-client-id", n->echo_client_id);
    yaml_out_switch(y, "always-broadcast", n->always_broadcast);
    yaml_out_switch(y, "rapid-commit", n->rapid_commit);
    yaml_out_pair(
        y,
        "probation",
        n->probation != nullptr || n->ipv6 == nullptr ? n->probation : n->ipv6->probation);
    yaml_out_pair(y, "bootp", n->bootp);
    yaml_out_pair(y, "bootp-lease-time", n->bootp_lease_time);
    write_times(y, &n->scope);
    write_boot(y, &n->scope.boot);
    write_options(y, n->scope.options, YAML_OUT_BLOCK);
    plan_write_dns(y, p, n);
    if (n->subnets != nullptr || n->ipv6 == nullptr) {
        yaml_out_text(y, "subnets");
        yaml_out_list(y, YAML_OUT_BLOCK);
        for (struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            write_subnet(y, s, detection_of(n));
        }
        yaml_out_list_end(y);
    }
    if (n->ipv6 != nullptr) {
        write_ipv6(y, n->ipv6);
    }
    yaml_out_map_end(y);
}

static void write_classes_of(struct yaml_out *y, const struct plan *p)
{
    for (const struct plan_class *c = p == nullptr ? nullptr : p->classes; c != nullptr;
         c = c->next) {
        yaml_out_map(y, YAML_OUT_BLOCK);
        yaml_out_pair(y, "name", c->name);
        write_match(y, c->match);
        yaml_out_switch(y, "block", c->is_blocked ? "yes" : nullptr);
        yaml_out_pair(y, "comment", c->comment);
        yaml_out_pair(y, "behind", c->behind);
        write_times(y, &c->scope);
        write_boot(y, &c->scope.boot);
        write_options_as(
            y, plan_is_ipv6(p) ? "options6" : "options", c->scope.options, YAML_OUT_BLOCK);
        yaml_out_map_end(y);
    }
}

static void write_classes(struct yaml_out *y, const struct plan *p)
{
    if (p->classes == nullptr && (p->ipv6 == nullptr || p->ipv6->classes == nullptr)) {
        return;
    }
    yaml_out_text(y, "classes");
    yaml_out_list(y, YAML_OUT_BLOCK);
    write_classes_of(y, p);
    write_classes_of(y, p->ipv6);
    yaml_out_list_end(y);
}

static void write_fields(struct yaml_out *y, const struct option_record *record)
{
    if (record == nullptr) {
        return;
    }
    yaml_out_text(y, "record-types");
    yaml_out_list(y, YAML_OUT_FLOW);
    for (unsigned i = 0; i < record->n; i++) {
        yaml_out_text(y, option_type_name(record->fields[i]));
    }
    yaml_out_list_end(y);
}

static bool are_used(const struct plan *p)
{
    const struct plan_definition *list = p == nullptr ? nullptr : p->definitions;

    while (list != nullptr && !list->is_used) {
        list = list->next;
    }
    return list != nullptr;
}

static void write_definitions_of(struct yaml_out *y, const struct plan *p)
{
    char code[8];

    for (const struct plan_definition *d = p == nullptr ? nullptr : p->definitions; d != nullptr;
         d = d->next) {
        if (d->is_used) {
            (void)snprintf(code, sizeof code, "%u", d->spec.code);
            yaml_out_map(y, YAML_OUT_FLOW);
            yaml_out_pair(y, "name", d->spec.name);
            yaml_out_pair(y, "code", code);
            yaml_out_pair(y, "type", option_type_name(d->spec.type));
            write_fields(y, d->spec.record);
            yaml_out_pair(y, "family", plan_is_ipv6(p) ? "ipv6" : nullptr);
            yaml_out_map_end(y);
        }
    }
}

static void write_definitions(struct yaml_out *y, const struct plan *p)
{
    if (!are_used(p) && !are_used(p->ipv6)) {
        return;
    }
    yaml_out_text(y, "option-definitions");
    yaml_out_list(y, YAML_OUT_BLOCK);
    write_definitions_of(y, p);
    write_definitions_of(y, p->ipv6);
    yaml_out_list_end(y);
}

static void write_plan(struct yaml_out *y, const struct plan *p)
{
    yaml_out_map(y, YAML_OUT_BLOCK);
    settings_write_pair_keys(y, p->may_be_pair, p->pair_serves_alone);
    write_duids(y, p);
    write_leasequery(y, p);
    plan_write_lists(y, p);
    plan_write_named(y, p);
    write_times(y, &p->global);
    write_boot(y, &p->global.boot);
    write_options(y, p->global.options, YAML_OUT_BLOCK);
    write_options_as(
        y, "options6", p->ipv6 == nullptr ? nullptr : p->ipv6->global.options, YAML_OUT_BLOCK);
    plan_write_dns(y, p, nullptr);
    yaml_out_text(y, "networks");
    yaml_out_list(y, YAML_OUT_BLOCK);
    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        write_network(y, p, n);
    }
    yaml_out_list_end(y);
    write_classes(y, p);
    write_reservations(y, p->global_hosts);
    write_definitions(y, p);
    yaml_out_map_end(y);
}

char *plan_to_yaml(const struct plan *p)
{
    struct yaml_out *y = yaml_out_new();
    char *text = nullptr;

    if (y == nullptr) {
        return nullptr;
    }
    write_plan(y, p);
    text = yaml_out_end(y);
    (void)yaml_out_free(y);
    return text;
}
