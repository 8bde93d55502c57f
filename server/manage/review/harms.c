#include "server/manage/review/harms.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "proto/dhcp/option.h"
#include "proto/dhcp6/option.h"
#include "server/config/settings_notes.h"
#include "server/config/subnet_notes.h"
#include "server/manage/review/clients.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

constexpr int OF_A_KIND_MAX = 10; /* one is enough to refuse, and a wrong file may have thousands */

static size_t count_kind(const json_t *harms, const char *kind)
{
    size_t n = 0;

    for (size_t i = 0; i < json_array_size(harms); i++) {
        n += strcmp(member_text(json_array_get(harms, i), "kind"), kind) == 0;
    }
    return n;
}

static bool has_text(const json_t *harms, const json_t *text)
{
    for (size_t i = 0; i < json_array_size(harms); i++) {
        if (json_equal(json_object_get(json_array_get(harms, i), "text"), text)) {
            return true;
        }
    }
    return false;
}

bool harms_have(const json_t *harms, const char *kind)
{
    return count_kind(harms, kind) > 0;
}

bool harms_add(json_t *harms, const char *kind, json_t *text_take)
{
    json_auto_t *text = text_take;

    return count_kind(harms, kind) >= OF_A_KIND_MAX || has_text(harms, text) ||
           json_array_append_new(
               harms, JSON_OBJ(J_TEXT("kind", kind), J_VALUE("text", json_incref(text)))) == 0;
}

/* --- the gateway and the DNS servers --- */

static const struct {
    uint16_t code;
    const char *what, *key;
} needed[HARMS_OPTIONS] = {
    [HARMS_GATEWAY] = { OPTION_ROUTERS,             "gateway",          "routers"             },
    [HARMS_DNS] = { OPTION_DOMAIN_NAME_SERVERS, "DNS servers",      "domain-name-servers" },
    [HARMS_DNS6] = { OPTION6_DNS_SERVERS,        "IPv6 DNS servers", "dns-servers"         },
};

static json_t *text_of_subnet(const struct subnet *subnet, enum harms_option option)
{
    return json_sprintf(
        "the clients of %s/%u lose their %s; if they need none, write %s: {send: no}",
        IP4_TEXT(subnet->prefix.network),
        (unsigned)subnet->prefix.length,
        needed[option].what,
        needed[option].key);
}

bool harms_add_lost_option(
    json_t *harms,
    const char *who,
    const struct network *network,
    const struct subnet *subnet,
    enum harms_option option)
{
    json_auto_t *of_all = subnet == nullptr ? nullptr : text_of_subnet(subnet, option);

    return has_text(harms, of_all) || harms_add(
                                          harms,
                                          "option-lost",
                                          json_sprintf(
                                              "%s would no longer get the %s in the network %.*s",
                                              who,
                                              needed[option].what,
                                              BYTES_ARG(network->name)));
}

/* Adds what a new client of the subnet that has @address would get in @before, and not in @after. A
 * subnet is judged so also while it is empty. */
static bool add_lost_options(
    json_t *harms,
    const struct network_map *before,
    const struct network_map *after,
    struct ip4 address)
{
    struct clients old = { .settings = network_map_settings(before) };
    struct clients now = { .settings = network_map_settings(after) };

    old.subnet = network_map_subnet_of(before, address, &old.network);
    now.subnet = network_map_subnet_of(after, address, &now.network);
    if (old.subnet == nullptr || now.subnet == nullptr || !clients_exist(&old) ||
        !clients_exist(&now)) {
        return true;
    }
    for (enum harms_option i = HARMS_GATEWAY; i <= HARMS_DNS; i++) {
        const struct clients_addresses has = clients_get(&now, needed[i].code);

        if (has.n == 0 && !has.is_withheld && clients_get(&old, needed[i].code).n > 0 &&
            !harms_add(harms, "option-lost", text_of_subnet(now.subnet, i))) {
            return false;
        }
    }
    return true;
}

/* Of two subnets that overlap, one has the first address of the other. So this is called for the
 * @subnets of both maps. */
static bool compare_subnets(
    json_t *harms,
    const struct network_map *before,
    const struct network_map *after,
    const struct settings *subnets)
{
    FOREACH(n, subnets->networks, subnets->n_networks) {
        FOREACH(s, n->subnets, n->n_subnets) {
            if (!add_lost_options(harms, before, after, s->prefix.network)) {
                return false;
            }
        }
    }
    return true;
}

/* --- the settings --- */

static void collect_faults(struct problem_list *found, const struct network_map *map)
{
    const struct operator_reservation *row = nullptr;

    settings_notes_collect_faults(found, map);
    for (unsigned at = 0;
         (row = reservation_table_next(operator_reservations(map), &at)) != nullptr;) {
        subnet_notes_faults_of_reservation(found, map, row);
    }
}

/* Returns an object that tells how often @map has each fault, by its text; or nullptr. */
static json_t *count_faults(const struct network_map *map)
{
    struct problem_list found = {};

    collect_faults(&found, map);
    found = (struct problem_list){ .max = found.n };
    found.problems = calloc(found.max + 1, sizeof *found.problems);

    json_t *counts = found.problems == nullptr ? nullptr : json_object();

    if (counts != nullptr && found.max > 0) {
        collect_faults(&found, map);
    }
    for (unsigned i = 0; counts != nullptr && i < found.n; i++) {
        const char *text = found.problems[i].text;
        const json_int_t n = json_integer_value(json_object_get(counts, text));

        if (json_object_set_new(counts, text, json_integer(n + 1)) != 0) {
            json_decref(counts);
            counts = nullptr;
        }
    }
    free(found.problems);
    return counts;
}

static bool add_faults(
    json_t *harms, const struct network_map *before, const struct network_map *after)
{
    json_t *had = count_faults(before), *has = count_faults(after), *n = nullptr;
    bool is_good = had != nullptr && has != nullptr;
    const char *text = nullptr;

    json_object_foreach(has, text, n) {
        if (is_good && json_integer_value(n) > json_integer_value(json_object_get(had, text))) {
            is_good = harms_add(harms, "value-cannot-work", json_string(text));
        }
    }
    json_decref(had);
    json_decref(has);
    return is_good;
}

bool harms_of_settings(
    json_t *harms, const struct network_map *before, const struct network_map *after)
{
    /* The values of named prefixes are no part of a change. */
    before = network_map_unresolved(before);
    after = network_map_unresolved(after);

    const struct settings *s = network_map_settings(after);
    bool is_good = add_faults(harms, before, after) && harms_of_queues(harms, before, after);

    if (is_good && network_map_settings(before)->pair_serves_alone && !s->pair_serves_alone) {
        is_good = harms_add(
            harms,
            "pair-stops-serving-alone",
            json_string(
                "without pair-serves-alone: yes, one of two servers cannot go on serving while "
                "the other is off"));
    }
    return is_good && compare_subnets(harms, before, after, s) &&
           compare_subnets(harms, before, after, network_map_settings(before));
}
