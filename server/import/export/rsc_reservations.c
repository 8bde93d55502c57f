#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "proto/dhcp/message.h"
#include "server/config/router_queue.h"
#include "server/import/export/rsc_lists.h"
#include "server/import/export/rsc_out.h"
#include "server/import/rsc_script.h"
#include "storage/settings/address_lists.h"
#include "storage/settings/client_identity.h"

/*
 * Writes reservations as static leases of RouterOS. Each distinct option value becomes an entry of
 * /ip dhcp-server option. Leases and servers get their `address-lists`, and leases the `rate-limit`
 * that their tag remembers.
 *
 * The export reports the lines that need RouterOS 7.21 because they match relay agent information,
 * and anything that a static lease cannot express, such as a global reservation.
 */

constexpr int OPTION_KEY_MAX = 16 + 2 * OPTION_VALUE_MAX;

static const char *option_key(const struct option_value *o, char out[OPTION_KEY_MAX])
{
    int n = snprintf(out, OPTION_KEY_MAX, "%u%c", o->code, o->forced ? '!' : '=');

    (void)bytes_format_hex(o->value, 0, out + n, OPTION_KEY_MAX - (size_t)n);
    return out;
}

static void enter_menu(struct rsc_script *e, bool is_at_options)
{
    if (e->is_at_options != is_at_options) {
        (void)fprintf(e->to, "/ip dhcp-server %s\n", is_at_options ? "option" : "lease");
        e->n_lines++;
    }
    e->is_at_options = is_at_options;
}

/* Writes the entry for @o, unless an earlier reservation has the same. */
static void write_option(struct rsc_script *e, const struct option_value *o)
{
    char key[OPTION_KEY_MAX];
    char entry[64];

    if (o->withheld || json_object_get(e->options, option_key(o, key)) != nullptr) {
        return;
    }
    enter_menu(e, true);
    (void)snprintf(entry, sizeof entry, "leasehold-%zu", json_object_size(e->options) + 1);
    (void)json_object_set_new(e->options, key, json_string(entry));
    (void)fprintf(e->to, "add code=%u", o->code);
    rsc_out_pair(e->to, "force", o->forced ? "yes" : nullptr);
    rsc_out_pair(e->to, "name", entry);
    rsc_out_hex(e->to, "value", "0x", o->value);
    (void)fputc('\n', e->to);
    e->n_lines++;
}

/* Writes " dhcp-option=a,b" with the names of the option entries. */
static void write_option_names(const struct rsc_script *e, struct option_list options)
{
    char key[OPTION_KEY_MAX];
    unsigned n = 0;

    for (unsigned i = 0; i < options.n; i++) {
        if (!options.at[i].withheld) {
            (void)fprintf(
                e->to,
                "%s%s",
                n++ == 0 ? " dhcp-option=" : ",",
                json_string_value(json_object_get(e->options, option_key(&options.at[i], key))));
        }
    }
}

static unsigned write_lists(FILE *to, const struct rsc_script *e, uint64_t set)
{
    return rsc_out_lists(to, e->lists, set, e->charset);
}

/* Returns whether @r has a tag that stands for no list and no queue. */
static bool has_plain_tags(const struct rsc_script *e, const struct reservation *r)
{
    char limit[ROUTER_QUEUE_TAG_MAX];

    for (struct bytes rest = r->tags; rest.n > 0;) {
        const uint8_t *end = memchr(rest.at, ' ', rest.n);
        const size_t n = end == nullptr ? rest.n : (size_t)(end - rest.at);
        const struct reservation one = { .tags = bytes_slice(rest, 0, n) };

        if (address_lists_of_reservation(e->lists, &one) == 0 && !router_queue_limit(&one, limit)) {
            return true;
        }
        rest = bytes_slice(rest, n + 1, rest.n);
    }
    return false;
}

/* Returns why @r cannot become a static lease of RouterOS, or nullptr if it can. */
static const char *why_not(const struct reservation *r, bool is_ipv6_alone)
{
    return is_ipv6_alone                                        ? "it is for IPv6"
           : ip4_is_any(r->address)                             ? "it has no address"
           : r->duid.n > 0                                      ? "it matches by DUID"
           : r->hw_type != 0 && r->hw_type != HARDWARE_ETHERNET ? "its hardware is no Ethernet"
                                                                : nullptr;
}

/* Returns the first IPv6 address of @r, or else its first prefix, or else one of length 0. */
static struct prefix6 first_of_ipv6(const struct reservation *r)
{
    return r->n_addresses6 > 0 ? r->addresses6[0]
           : r->n_prefixes > 0 ? r->prefixes[0]
                               : (struct prefix6){};
}

static void print_left_out(
    FILE *notes, const struct reservation *r, struct bytes network, const char *why)
{
    char name[PREFIX6_TEXT_MAX];

    if (!ip4_is_any(r->address)) {
        (void)ip4_format(r->address, name);
    } else if (r->n_addresses6 + r->n_prefixes > 0) {
        (void)prefix6_format_short(first_of_ipv6(r), name);
    } else {
        (void)bytes_format_hex(r->hw_address, ':', name, sizeof name);
    }
    (void)fprintf(
        notes,
        "left out: reservation %s%sin %s%.*s: %s\n",
        name,
        name[0] == '\0' ? "" : " ",
        r->is_global ? "every network" : "network ",
        r->is_global ? 0 : (int)network.n,
        r->is_global ? "" : (const char *)network.at,
        why);
}

static bool withholds(struct option_list options)
{
    unsigned i = 0;

    while (i < options.n && !options.at[i].withheld) {
        i++;
    }
    return i < options.n;
}

/* Reports the parts of @r for which a static lease of RouterOS has no property. */
static void print_missing(
    const struct rsc_script *e, const struct reservation *r, const char *address)
{
    const bool loses_tags = has_plain_tags(e, r);

    const struct {
        bool is_there;
        const char *what;
    } parts[] = {
        { r->hostname.n > 0,                "the host name"                 },
        { r->boot.file.n > 0,               "the boot file"                 },
        { r->boot.server_name.n > 0,        "the server name"               },
        { !ip4_is_any(r->boot.next_server), "the next server"               },
        { loses_tags,                       "the tags"                      },
        { r->classes.n > 0,                 "the classes"                   },
        { r->n_other_macs > 0,              "all but the first MAC address" },
        { withholds(r->options),            "the withheld options"          },
        { reservation_has_ipv6(r),          "the IPv6 part"                 },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(parts); i++) {
        if (parts[i].is_there) {
            (void)fprintf(e->notes, "left out: %s of reservation %s\n", parts[i].what, address);
        }
    }
}

struct static_lease {
    const struct rsc_script *script;
    const struct reservation *value;
    struct bytes comment; /* in the router's encoding */
};

static void write_limit(FILE *to, const struct reservation *r)
{
    char limit[ROUTER_QUEUE_TAG_MAX];

    rsc_out_pair(to, "rate-limit", router_queue_limit(r, limit) ? limit : nullptr);
}

/* The router's old lease must not put a client back on a list that it has left. */
static void write_update(FILE *to, const void *data)
{
    const struct static_lease *l = data;
    const struct address_lists *all = l->script->lists;

    if (all->n_lists > 0 &&
        write_lists(to, l->script, address_lists_of_reservation(all, l->value)) == 0) {
        (void)fputs(" address-lists=\"\"", to);
    }
    write_limit(to, l->value);
}

static void write_properties(FILE *to, const void *data)
{
    const struct static_lease *l = data;
    const struct reservation *r = l->value;

    (void)write_lists(to, l->script, address_lists_of_reservation(l->script->lists, r));
    /* Always in hex, because RouterOS would misread text that consists of hex digits. */
    rsc_out_hex(to, "agent-circuit-id", "", r->circuit_id);
    rsc_out_hex(to, "agent-remote-id", "", r->remote_id);
    rsc_out_client_id(to, "client-id", r->client_id);
    rsc_out_bytes(to, "comment", l->comment);
    write_option_names(l->script, r->options);
    rsc_out_hardware(to, "mac-address", r->hw_address);
    write_limit(to, r);
}

static void write_lease(struct rsc_script *e, const struct reservation *r, struct bytes network)
{
    char address[IP4_TEXT_MAX], limit[ROUTER_QUEUE_TAG_MAX];
    AUTO_FREE uint8_t *buffer = nullptr;
    const struct static_lease data = { e, r, rsc_charset_encode(e->charset, r->comment, &buffer) };
    const struct rsc_lease lease = {
        .address = ip4_format(r->address, address),
        .hw_address = r->hw_address,
        .network = network,
        .map = { e->map, e->n_map },
        .write = write_properties,
        .update = e->lists->n_lists > 0 || router_queue_limit(r, limit) ? write_update : nullptr,
        .data = &data,
    };

    enter_menu(e, false);
    rsc_out_lease(e->to, &lease);
    e->n_lines++;
    print_missing(e, r, address);
    if (r->circuit_id.n + r->remote_id.n > 0) {
        (void)fprintf(
            e->notes,
            "line %u needs RouterOS 7.21, or 7.23 to read it in hex: reservation %s is known by "
            "relay agent information\n",
            e->n_lines,
            address);
    }
}

/* Returns the set of the lists that have all clients of @network. */
static uint64_t lists_of(const struct rsc_script *e, struct bytes network)
{
    return address_lists_of_network(e->lists, &(struct network){ .name = network });
}

static void write_server(struct rsc_script *e, struct bytes server, uint64_t lists)
{
    (void)fputs(":do { /ip dhcp-server set [find", e->to);
    rsc_out_quoted(e->to, "name", server);
    (void)fputc(']', e->to);
    (void)write_lists(e->to, e, lists);
    (void)fputs(" } on-error={ :put \"FAILED: the address lists of a server\" }\n", e->to);
    (void)fprintf(
        e->notes,
        "line %u needs RouterOS 7.17, and a server that is called %.*s: it gives that one its "
        "address lists\n",
        ++e->n_lines,
        BYTES_ARG(server));
}

static void write_servers_of(struct rsc_script *e, struct bytes network, uint64_t lists)
{
    bool is_mapped = false;

    FOREACH(entry, e->map, e->n_map) {
        if (rsc_maps_to(*entry, network)) {
            is_mapped = true;
            write_server(e, bytes_of(*entry, strcspn(*entry, "=")), lists);
        }
    }
    if (!is_mapped) {
        write_server(e, network, lists);
    }
}

/* These lines come last, so that an older router has taken the leases when it stops at one. */
static void write_servers(struct rsc_script *e)
{
    uint64_t named = 0; /* the lists so far that RouterOS can name */

    for (unsigned i = 0; i < e->lists->n_lists; i++) {
        const struct address_list *list = &e->lists->lists[i];

        if (!rsc_can_name(list)) {
            (void)fprintf(e->notes, "left out: address list %u: its name has a comma\n", i + 1);
            continue;
        }
        FOREACH(network, list->networks, list->n_networks) {
            if ((lists_of(e, *network) & named) == 0) {
                write_servers_of(e, *network, lists_of(e, *network));
            }
        }
        named |= (uint64_t)1 << i;
    }
}

static void write_host(struct rsc_script *s, const struct rsc_host *host)
{
    const struct reservation *r = host->value;
    const char *refusal = why_not(r, host->is_ipv6_alone);

    if (refusal != nullptr) {
        print_left_out(s->notes, r, host->network, refusal);
        return;
    }
    for (unsigned i = 0; i < r->options.n; i++) {
        write_option(s, &r->options.at[i]);
    }
    write_lease(s, r, host->network);
}

/* Hosts without an IPv4 address get only a note. They are ordered by what that shows. */
static int by_address(const void *left, const void *right)
{
    const struct rsc_host *one = left, *other = right;
    const struct reservation *a = one->value, *b = other->value;

    if (a->address.value != b->address.value) {
        return a->address.value < b->address.value ? -1 : 1;
    }

    int order = ip6_compare(first_of_ipv6(a).address, first_of_ipv6(b).address);

    order = order != 0 ? order : bytes_compare(one->network, other->network);
    return order != 0 ? order : bytes_compare(a->hw_address, b->hw_address);
}

void rsc_script_write(struct rsc_script *s, struct rsc_host *hosts, size_t n)
{
    s->options = json_object();
    s->n_lines = 0;
    s->is_at_options = true;
    enter_menu(s, false);
    if (n > 0) {
        qsort(hosts, n, sizeof *hosts, by_address);
    }
    FOREACH(host, hosts, n) {
        write_host(s, host);
    }
    write_servers(s);
    if (s->charset->has_unfit) {
        (void)fprintf(s->notes, RSC_CHARSET_UNFIT "\n", s->charset->name);
    }
    json_decref(s->options);
}
