#include "server/import/export/export.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "base/pasted.h"
#include "base/printable.h"
#include "server/config/settings_options.h"
#include "server/import/export/parts.h"
#include "storage/settings/names.h"

/*
 * Exports networks, subnets, pools, reservations, classes, options, lease times and boot fields for
 * another server: the running settings with the reservations that were added by command, or a
 * network.yaml.
 *
 * Global reservations become hosts without an address, and in Kea global reservations. Kea refuses
 * an empty one, so that names the class `global-reservation`. In dhcpd, a class that has only the
 * MAC addresses of more than 60 reservations gets them as subclasses.
 *
 * Where a class overrides a subnet's option, Kea gets the subnet's value in a last class. These
 * differences are reported:
 * - In Kea, a class with `behind` may win with its boot fields, or against another class. A class
 *   for one network comes after the others, and a substring matches only as a prefix.
 * - A class that a subnet's reservation assigns matches its client in all networks: in dhcpd, and
 *   in Kea if it has a lease time.
 * - dnsmasq does not add the classes of a global reservation to a subnet's, nor a subnet's boot
 *   fields to those of a global one. dhcpd cannot have both a global reservation and another one
 *   without an address for a client, nor a pool for the class `known-here`.
 * - Of a reservation's identifiers, Kea and dhcpd check the strongest, and dnsmasq any.
 * - `names` gives clients their domain, but no DNS records.
 *
 * The DHCPv6 export has the cluster's DUID. Kea can read a generated DUID only from
 * kea-dhcp6-serverid, so the export prints what to put there. Routes, leasequery and reservations
 * by relay options are left out and reported. dnsmasq reads the files of both families together,
 * and takes the DUID from its lease file.
 *
 * A named prefix is written as its present value, and what refers to a prefix without a value is
 * left out. A network.yaml has no values, so its export leaves out all that refers to one.
 */

static const struct export_format formats[] = {
    { "kea",     export_kea,     export_kea6     },
    { "dhcpd",   export_dhcpd,   export_dhcpd6   },
    { "dnsmasq", export_dnsmasq, export_dnsmasq6 },
};

const struct export_format *export_format_by_name(const char *name)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(formats); i++) {
        if (strcmp(formats[i].name, name) == 0) {
            return &formats[i];
        }
    }
    return nullptr;
}

/* --- reservations --- */

const struct reservation *export_next_host(const struct settings *s, struct export_cursor *cursor)
{
    if (cursor->global < s->n_reservations) {
        return &s->reservations[cursor->global++];
    }
    for (; cursor->network < s->n_networks; cursor->network++, cursor->subnet = 0) {
        const struct network *n = &s->networks[cursor->network];

        for (; cursor->subnet < n->n_subnets; cursor->subnet++, cursor->index = 0) {
            if (cursor->index < n->subnets[cursor->subnet].n_reservations) {
                return &n->subnets[cursor->subnet].reservations[cursor->index++];
            }
        }
    }
    return nullptr;
}

const char *export_host_name(struct plan *p, const struct reservation *r)
{
    const struct bytes ids[] = {
        r->hw_address, r->client_id, r->duid, r->circuit_id, r->remote_id
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(ids) && ip4_is_any(r->address); i++) {
        if (ids[i].n > 0) {
            return export_hex(p, ids[i], "", ':');
        }
    }
    return plan_text(p, "%s", IP4_TEXT(r->address));
}

bool export_matches_ipv4(const struct reservation *r)
{
    return r->interface_id.n + r->subscriber_id.n + r->relay_id.n == 0;
}

bool export_matches_ipv6(const struct reservation *r)
{
    return r->client_id.n + r->circuit_id.n == 0;
}

bool export_has_global_classes(const struct settings *s)
{
    unsigned i = 0;

    while (i < s->n_reservations && s->reservations[i].classes.n == 0) {
        i++;
    }
    return i < s->n_reservations;
}

/* Splits the *@count reservations of *@list that are exported by MAC address into one per MAC
 * address. */
static void split_reservations(
    struct plan *p, const struct reservation **list, unsigned *count, export_is_by_mac *is_by_mac)
{
    unsigned n = *count;
    unsigned at = 0;

    for (unsigned i = 0; i < *count && is_by_mac != nullptr; i++) {
        n += (*list)[i].n_other_macs;
    }

    struct reservation *each = n == *count ? nullptr : arena_array(&p->arena, n, sizeof *each);

    if (each == nullptr) {
        return;
    }
    for (unsigned i = 0; i < *count; i++) {
        const struct reservation *r = &(*list)[i];
        unsigned n_others = is_by_mac(r) ? r->n_other_macs : 0;

        for (unsigned mac = 0; mac <= n_others; mac++) {
            each[at] = *r;
            each[at].n_other_macs = 0;
            if (mac > 0) { /* hardware type, then the address */
                each[at].hw_type = r->other_macs[mac - 1].at[0];
                each[at].hw_address = bytes_slice(r->other_macs[mac - 1], 1, SIZE_MAX);
            }
            at++;
        }
    }
    *list = each;
    *count = at;
}

/* Keeps the global reservations that match DHCPv4 clients, with the identifiers that these need. */
static void keep_global_ipv4(struct plan *p, struct settings *s)
{
    struct reservation *kept = arena_array(&p->arena, s->n_reservations + 1u, sizeof *kept);
    unsigned n = 0;

    for (unsigned i = 0; i < s->n_reservations && kept != nullptr; i++) {
        const struct reservation *r = &s->reservations[i];

        if (export_matches_ipv4(r)) {
            kept[n] = *r;
            kept[n++].duid = r->hw_address.n > 0 ? bytes_of(nullptr, 0) : r->duid;
        }
    }
    s->reservations = kept;
    s->n_reservations = n;
}

/* --- DNS names --- */

static void note_names(struct plan *p, const struct settings *settings)
{
    const struct names_settings *n = nullptr;

    for (unsigned at = 0; (n = settings_next_names(settings, &at)) != nullptr;) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            0,
            "the names in %.*s: %s; clients still get the domain",
            BYTES_ARG(n->zone),
            n->n_servers > 0
                ? "set up the updates of the other server, with the same key; it takes "
                  "over the records, which have a DHCID"
                : "they end with the nodes, for the other server answers no DNS");
    }
}

/* Adds the domain-name option that the clients of @n get implicitly from its DNS zone. */
static void give_domain(struct plan *p, const struct settings *settings, struct network *n)
{
    const struct names_settings *names = settings_names(settings, n);

    if (names == nullptr || settings_option_in(n->options, OPTION_DOMAIN_NAME) != nullptr ||
        settings_option_in(settings->options, OPTION_DOMAIN_NAME) != nullptr) {
        return;
    }
    export_put_option(
        p, &n->options, (struct option_value){ .code = OPTION_DOMAIN_NAME, .value = names->zone });
}

/* --- IPv6 --- */

bool export_has_ipv6(const struct settings *settings)
{
    unsigned i = 0;

    while (i < settings->n_networks && !settings->networks[i].ipv6.is_on) {
        i++;
    }
    return i < settings->n_networks;
}

bool export_subnet6(const struct network *n, unsigned number, struct prefix6 *ret_prefix)
{
    const struct network6 *v6 = &n->ipv6;

    if (number < v6->n_subnets) {
        *ret_prefix = v6->subnets[number].prefix;
    } else if (number == 0 && v6->n_links + v6->n_delegations > 0) {
        *ret_prefix = v6->n_links > 0 ? v6->links[0] : v6->delegations[0].prefix;
    } else {
        return false;
    }
    return true;
}

/* --- preparation --- */

void export_note_lists(struct plan *p, const struct settings *settings)
{
    if (settings->address_lists.n_lists > 0) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            0,
            "address-lists: they end with the nodes, so give the firewalls their addresses in "
            "another way");
    }
}

const struct settings *export_prepare(
    struct plan *p, const struct settings *settings, export_is_by_mac *is_by_mac)
{
    struct settings *copy = arena_array(&p->arena, 1, sizeof *copy);
    struct network *networks = arena_array(&p->arena, settings->n_networks, sizeof *networks);
    bool has_completed = false;

    if (copy == nullptr || networks == nullptr) {
        return settings;
    }
    *copy = *settings;
    copy->n_networks = 0;
    keep_global_ipv4(p, copy);
    split_reservations(p, &copy->reservations, &copy->n_reservations, is_by_mac);
    note_names(p, settings);
    export_note_lists(p, settings);
    if (settings->n_requestors4 > 0) {
        plan_note(p, PLAN_LEFT_OUT, 0, "leasequery: set it up in the other server");
    }
    if (export_has_ipv6(settings)) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            0,
            "all of IPv6: the other server has a file of its own for it, which --ipv6 writes");
    }
    for (unsigned i = 0; i < settings->n_networks; i++) {
        const struct network *n = &settings->networks[i];
        struct subnet *subnets = arena_array(&p->arena, n->n_subnets, sizeof *subnets);
        struct network *made = &networks[copy->n_networks];

        if (n->n_subnets == 0) {
            continue;
        }
        copy->n_networks++;
        *made = *n;
        give_domain(p, settings, made);
        for (unsigned k = 0; k < n->n_subnets && subnets != nullptr; k++) {
            subnets[k] = n->subnets[k];
            has_completed |= export_complete_routes(p, settings, n, &subnets[k]);
            split_reservations(p, &subnets[k].reservations, &subnets[k].n_reservations, is_by_mac);
        }
        made->subnets = subnets == nullptr ? n->subnets : subnets;
    }
    copy->networks = networks;
    export_note_routes(p, settings, has_completed);
    return copy;
}

/* --- options --- */

void export_put_option(struct plan *p, struct option_list *list, struct option_value option)
{
    struct option_value *all = arena_array(&p->arena, list->n + 1u, sizeof *all);
    unsigned n = 0;

    if (all == nullptr) {
        return;
    }
    FOREACH(o, list->at, list->n) {
        if (o->code != option.code) {
            all[n++] = *o;
        }
    }
    all[n++] = option;
    *list = (struct option_list){ n, all };
}

bool export_is_plain(const struct option_spec *spec)
{
    static const enum option_type types[] = {
        OPTION_TYPE_IP4, OPTION_TYPE_IP4_LIST, OPTION_TYPE_TEXT, OPTION_TYPE_DOMAIN,
        OPTION_TYPE_U8,  OPTION_TYPE_U16,      OPTION_TYPE_BOOL,
    };

    if (spec->code > OPTION_STDA_SERVER || spec->code == OPTION_NWIP_DOMAIN_NAME) {
        return false;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(types); i++) {
        if (types[i] == spec->type) {
            return true;
        }
    }
    return false;
}

bool export_is_plain_text(const char *text)
{
    struct bytes b = bytes_of_text(text);

    return is_printable(b) && pasted_trim(b).n == b.n && strpbrk(text, ",\\\"") == nullptr;
}

/* --- networks --- */

bool export_has_server_id(const struct settings *s, const struct network *n)
{
    for (unsigned i = 0; i < s->n_networks; i++) {
        if (ip4_equal(s->networks[i].service_address, n->server_id)) {
            return false;
        }
    }
    return n->server_id_mode == SERVER_ID_FIXED;
}

void export_note_unsupported(struct plan *p, const struct network *n, const char *what)
{
    plan_note(
        p,
        PLAN_LEFT_OUT,
        0,
        "%s %s%.*s: the other server cannot express it",
        what,
        n->name.n == 0 ? "among the global reservations" : "of the network ",
        BYTES_ARG(n->name));
}

static int by_address(const void *a, const void *b)
{
    uint32_t left = ((const struct ip4_range *)a)->first.value;
    uint32_t right = ((const struct ip4_range *)b)->first.value;

    return left < right ? -1 : left > right;
}

unsigned export_ranges(const struct pool *pool, struct ip4_range ranges[EXCLUDES_MAX + 1])
{
    struct ip4_range excludes[EXCLUDES_MAX];
    uint64_t first = pool->range.first.value;
    unsigned n_excludes = pool->n_excludes < EXCLUDES_MAX ? pool->n_excludes : EXCLUDES_MAX;
    unsigned n = 0;

    for (unsigned i = 0; i < n_excludes; i++) {
        excludes[i] = pool->excludes[i];
    }
    qsort(excludes, n_excludes, sizeof excludes[0], by_address);
    for (unsigned i = 0; i < n_excludes; i++) {
        uint64_t after = (uint64_t)excludes[i].last.value + 1;

        if (excludes[i].first.value > first) {
            ranges[n++] =
                (struct ip4_range){ ip4_of((uint32_t)first), ip4_of(excludes[i].first.value - 1) };
        }
        first = after > first ? after : first;
    }
    if (first <= pool->range.last.value) {
        ranges[n++] = (struct ip4_range){ ip4_of((uint32_t)first), pool->range.last };
    }
    return n;
}
