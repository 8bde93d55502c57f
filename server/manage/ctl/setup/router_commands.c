#include "server/manage/ctl/setup/router_commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "server/import/export/rsc_out.h"
#include "server/manage/ctl/setup/router_lists.h"
#include "server/manage/ctl/setup/switch_over.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/* The relays go by the addresses of a router and not by its servers, which a router that stands by
 * has disabled. */

static bool is_same_file(const char *a, const char *b)
{
    return a != nullptr && b != nullptr && strcmp(a, b) == 0;
}

static bool is_of(const struct plan_own_address *a, const struct import_file *file)
{
    return a->interface.n > 0 && is_same_file(a->file, file->name);
}

static const struct plan_own_address *any_address(
    const struct import_set *set, const struct import_file *file)
{
    const struct plan_own_address *a = set->plan->own_addresses;

    while (a != nullptr && !is_of(a, file)) {
        a = a->next;
    }
    return a;
}

const char *router_commands_name(const struct import_set *set, const struct import_file *file)
{
    const struct plan_own_address *own = any_address(set, file);
    const char *name = own == nullptr ? nullptr : own->router;

    for (const struct plan_own_address *a = set->plan->own_addresses;
         a != nullptr && name != nullptr;
         a = a->next) {
        if (!is_of(a, file) && a->router != nullptr && strcmp(a->router, name) == 0) {
            return nullptr;
        }
    }
    return name;
}

/* Prefers the router's own address to a VRRP address, at which only the master gets the replies. */
static const struct plan_own_address *address_in(
    const struct import_set *set, const struct import_file *file, const struct network *network)
{
    const struct plan_own_address *shared = nullptr;

    for (unsigned i = 0; i < network->n_subnets; i++) {
        for (const struct plan_own_address *a = set->plan->own_addresses; a != nullptr;
             a = a->next) {
            if (!ip4_prefix_contains(network->subnets[i].prefix, a->address) || !is_of(a, file)) {
                continue;
            }
            if (!a->is_vrrp) {
                return a;
            }
            shared = a;
        }
    }
    return shared;
}

/* The menu is written with spaces, which RouterOS 6 and 7 both read. */
static json_t *relay_command(const struct network *network, const struct plan_own_address *a)
{
    char *text = nullptr;
    size_t n = 0;
    FILE *to = open_memstream(&text, &n);

    if (to == nullptr) {
        return nullptr;
    }
    (void)fputs("/ip dhcp-relay add", to);
    rsc_out_bytes(to, "name", network->name);
    rsc_out_bytes(to, "interface", a->interface);
    rsc_out_pair(to, "local-address", IP4_TEXT(a->address));
    rsc_out_pair(to, "disabled", "no");

    json_t *command = fclose(to) == 0 ? json_string(text) : nullptr;

    free(text);
    return command;
}

static json_t *relays_of(
    const struct import_set *set, const struct import_file *file, const struct settings *s)
{
    struct host_link links[HOST_LINKS_MAX];
    const unsigned n_links = host_links(links);
    json_t *relays = json_array();

    FOREACH(n, s->networks, s->n_networks) {
        const struct plan_own_address *a = address_in(set, file, n);

        if (a != nullptr && switch_over_find_link(n, links, n_links) == nullptr) {
            (void)json_array_append_new(relays, relay_command(n, a));
        }
    }
    return relays;
}

static bool is_served(const struct settings *s, struct ip4 address)
{
    FOREACH(n, s->networks, s->n_networks) {
        for (unsigned i = 0; i < n->n_subnets; i++) {
            if (ip4_prefix_contains(n->subnets[i].prefix, address)) {
                return true;
            }
        }
    }
    return false;
}

/* A server whose clients are unknown counts too, since two servers in a subnet would do harm. */
bool router_commands_take_over(
    const struct import_set *set,
    const struct settings *settings,
    const struct plan_old_server *server)
{
    bool is_known = !ip4_is_any(server->address);

    if (is_known && is_served(settings, server->address)) {
        return true;
    }
    for (const struct plan_own_address *a = set->plan->own_addresses; a != nullptr; a = a->next) {
        if (is_same_file(a->file, server->file) && a->interface.n > 0 &&
            bytes_equal(a->interface, server->interface)) {
            if (is_served(settings, a->address)) {
                return true;
            }
            is_known = true;
        }
    }
    return !is_known;
}

/* Returns a command like `/MENU VERB [find name="NAME"]REST`. */
static json_t *named_command(
    const char *menu, const char *verb, struct bytes name, const char *rest)
{
    char *text = nullptr;
    size_t n = 0;
    FILE *to = open_memstream(&text, &n);

    if (to == nullptr) {
        return nullptr;
    }
    (void)fprintf(to, "/%s %s [find", menu, verb);
    rsc_out_quoted(to, "name", name);
    (void)fprintf(to, "]%s", rest);

    json_t *command = fclose(to) == 0 ? json_string(text) : nullptr;

    free(text);
    return command;
}

json_t *router_commands_arp_id(const struct plan_old_server *server)
{
    return json_sprintf("arp %s", server->arp_interface);
}

static bool wants_arp(const struct plan_old_server *server, const json_t *answers)
{
    json_t *id = server->arp_menu == nullptr ? nullptr : router_commands_arp_id(server);
    const bool wants =
        id != nullptr &&
        strcmp(member_text(answers, json_string_value(id)), ROUTER_COMMANDS_ARP_ON) == 0;

    json_decref(id);
    return wants;
}

/* ARP comes first, because the terminal's own connection may depend on a server's entry. */
static json_t *servers_of(
    const struct import_set *set,
    const struct import_file *file,
    const struct settings *s,
    const json_t *answers)
{
    json_t *commands = json_array();
    json_t *stops = json_array();

    for (const struct plan_old_server *o = set->plan->old_servers; o != nullptr; o = o->next) {
        if (!is_same_file(o->file, file->name) || !router_commands_take_over(set, s, o)) {
            continue;
        }
        if (wants_arp(o, answers)) {
            (void)json_array_append_new(
                commands, named_command(o->arp_menu, "set", o->interface, " arp=enabled"));
        }
        if (o->runs) {
            (void)json_array_insert_new(
                stops, 0, named_command("ip dhcp-server", "disable", o->name, ""));
        }
    }
    (void)json_array_extend(commands, stops);
    json_decref(stops);
    return commands;
}

json_t *router_commands(
    const struct import_set *set, const struct settings *settings, const json_t *answers)
{
    json_t *routers = json_array();

    FOREACH(f, set->at, set->n) {
        if (any_address(set, f) != nullptr) {
            (void)json_array_append_new(
                routers,
                JSON_OBJ(
                    J_TEXT("file", f->name),
                    J_TEXT_IF("name", router_commands_name(set, f)),
                    J_VALUE("servers", servers_of(set, f, settings, answers)),
                    J_VALUE("relays", relays_of(set, f, settings)),
                    J_TEXT_IF(
                        "forwarder",
                        settings->address_lists.n_lists > 0 ? ROUTER_LISTS_FORWARDER : nullptr),
                    J_VALUE("duties", router_lists_commands(set, settings, answers))));
        }
    }
    return routers;
}
