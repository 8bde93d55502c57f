#include <stdlib.h>

#include "base/array.h"
#include "base/own.h"
#include "server/import/export/ipv6.h"
#include "server/import/export/leases_parts.h"
#include "server/import/export/rsc.h"
#include "server/import/export/rsc_lists.h"
#include "server/import/export/rsc_out.h"
#include "server/import/plan/ipv6.h"
#include "storage/settings/address_lists.h"
#include "storage/settings/names.h"
#include "storage/settings/network6.h"

/*
 * `leasehold settings export rsc --ipv6` writes a script for RouterOS 7.17 or later. Each network
 * becomes a server with its options, an address pool, a prefix pool, and its reservations as
 * bindings. A RouterOS pool is a prefix, so a range shrinks to the largest prefix inside it. A
 * binding needs the client's DUID and IAID, which the export takes from its lease; reservations
 * without a lease are reported. `lease export --ipv6 --format rsc` writes all active leases as
 * bindings.
 */

/* The sections of the script. Each may refer to entries of the earlier ones. */
enum menu { POOLS, OPTIONS, SERVERS, BINDINGS, MENUS };

struct script {
    struct plan *notes;
    const struct settings *settings;
    const json_t *leases;
    struct rsc_charset *charset;
    FILE *to[MENUS];
    struct name_index options; /* names of option entries, by code and value */
    unsigned n_options;
};

/* --- options --- */

/* Returns the name of the /ipv6 dhcp-server option entry with this value; writes it on first
 * use. */
static const char *entry_of(struct script *s, uint16_t code, struct bytes value)
{
    const char *key = plan_text(s->notes, "%u %s", code, export_hex(s->notes, value, "", 0));
    const char *name = name_index_find(&s->options, key);

    if (name == nullptr) {
        name = plan_text(s->notes, "leasehold-%u", ++s->n_options);
        name_index_put(&s->options, &s->notes->arena, key, (void *)(uintptr_t)name);
        (void)fprintf(s->to[OPTIONS], "add code=%u", code);
        rsc_out_pair(s->to[OPTIONS], "name", name);
        rsc_out_hex(s->to[OPTIONS], "value", "0x", value);
        (void)fputc('\n', s->to[OPTIONS]);
    }
    return name;
}

static bool has_code(const struct option_list *lists, unsigned n, uint16_t code)
{
    FOREACH(list, lists, n) {
        for (unsigned i = 0; i < list->n; i++) {
            if (list->at[i].code == code) {
                return true;
            }
        }
    }
    return false;
}

/* Returns the value of dhcp-option for @lists. The first list that has an option wins. */
static const char *names_of(struct script *s, const struct option_list *lists, unsigned n)
{
    const char *names = "";
    struct export_option6 made;

    for (unsigned k = 0; k < n; k++) {
        for (unsigned i = 0; i < lists[k].n; i++) {
            const struct option_value *o = &lists[k].at[i];

            /* A server withholds an option by not listing it. A binding cannot withhold one. */
            if (!has_code(lists, k, o->code) && !(o->withheld && n > 1) &&
                export_option6(s->notes, o, OPTION_NAMES_KEA, &made)) {
                names = plan_text(
                    s->notes,
                    "%s%s%s",
                    names,
                    names[0] == '\0' ? "" : ",",
                    entry_of(s, o->code, made.octets));
            }
        }
    }
    return names;
}

/* --- pools --- */

static const char *write_pool(
    struct script *s, const struct network *n, struct prefix6 prefix, unsigned length)
{
    const char *name = plan_text(
        s->notes,
        "%s-%s",
        plan_printable(s->notes, n->name),
        length == IP6_BITS ? "addresses" : "prefixes");

    (void)fputs("add", s->to[POOLS]);
    rsc_out_pair(s->to[POOLS], "name", name);
    rsc_out_pair(s->to[POOLS], "prefix", export_prefix6(s->notes, prefix));
    (void)fprintf(s->to[POOLS], " prefix-length=%u\n", length);
    return name;
}

/* A RouterOS pool is a single prefix, so this finds the largest one in @pool. Returns false if the
 * pool is empty. */
static bool largest_in(
    struct script *s, const struct network *n, const struct pool6 *pool, struct prefix6 *ret_prefix)
{
    struct ip6_range ranges[EXCLUDES_MAX + 1];
    unsigned n_ranges = export_ranges6(pool, ranges);
    unsigned n_parts = 0;

    FOREACH(r, ranges, n_ranges) {
        /* No client gets the Subnet-Router anycast address, so a range may include it. */
        struct ip6 first = ip6_low(r->first) == 1 ? ip6_mask(r->first, LINK_BITS) : r->first;
        struct prefix6 part;

        do {
            part = plan_largest_prefix(prefix6_of(first, IP6_BITS), r->last);
            *ret_prefix = n_parts++ == 0 || part.length < ret_prefix->length ? part : *ret_prefix;
            first = ip6_add(prefix6_last(part), 1);
        } while (!ip6_equal(prefix6_last(part), r->last));
    }
    if (n_parts > 1) {
        plan_note(
            s->notes,
            PLAN_CHANGED,
            0,
            "the range of network %s: a pool of RouterOS is one prefix, so it is %s there",
            plan_printable(s->notes, n->name),
            export_prefix6(s->notes, *ret_prefix));
    }
    return n_parts > 0;
}

/* The part of a network that one RouterOS server can serve: one address pool and one prefix pool,
 * without class restrictions. */
struct served {
    const struct subnet6 *subnet;
    const struct pool6 *pool;
    const struct delegation *delegation;
};

static bool is_open(const struct class_set *classes)
{
    return class_set_next(classes, 0) >= CLASSES_MAX;
}

static struct served served_of(struct script *s, const struct network *n)
{
    struct served found = { .subnet = n->ipv6.n_subnets == 0 ? nullptr : n->ipv6.subnets };
    bool has_pool = false;
    bool has_delegation = false;

    for (unsigned i = 0; i < n->ipv6.n_subnets; i++) {
        const struct subnet6 *subnet = &n->ipv6.subnets[i];

        for (unsigned k = 0; k < subnet->n_pools; k++) {
            if (!has_pool && is_open(&subnet->pools[k].classes)) {
                has_pool = true;
                found.subnet = subnet;
                found.pool = &subnet->pools[k];
            } else {
                export_note_unsupported(
                    s->notes,
                    n,
                    plan_text(
                        s->notes,
                        "the range that begins with %s",
                        export_address6(s->notes, subnet->pools[k].range.first)));
            }
        }
    }
    for (unsigned i = 0; i < n->ipv6.n_delegations; i++) {
        const struct delegation *d = &n->ipv6.delegations[i];

        if (!has_delegation && is_open(&d->classes)) {
            has_delegation = true;
            found.delegation = d;
        } else {
            export_note_unsupported(
                s->notes,
                n,
                plan_text(s->notes, "the delegation %s", export_prefix6(s->notes, d->prefix)));
        }
    }
    return found;
}

/* --- bindings --- */

static void write_time(FILE *to, struct plan *p, const char *key, uint32_t seconds)
{
    /* RouterOS has no infinite lifetime; this is 136 years. */
    rsc_out_pair(to, key, plan_duration(p, seconds == UINT32_MAX ? seconds - 1 : seconds));
}

static void write_binding(
    struct script *s,
    const struct network *n,
    const struct reservation *r,
    struct prefix6 leased,
    uint32_t lease_time)
{
    const json_t *lease = json_object_get(s->leases, export_address6(s->notes, leased.address));
    const char *text = export_prefix6(s->notes, leased);
    uint8_t buffer[LEASE_EXPORT_OCTETS_MAX];
    struct bytes holder = lease_export_octets(lease, "duid", buffer);
    /* A reservation by DUID alone may be newer than another client's lease of the address. */
    bool is_known = holder.n > 0 && (r->hw_address.n > 0 || bytes_equal(holder, r->duid));
    const struct address_lists *all = &s->settings->address_lists;
    FILE *to = s->to[BINDINGS];
    AUTO_FREE uint8_t *encoded = nullptr;

    if (!is_known) {
        plan_note(
            s->notes,
            r->duid.n == 0 ? PLAN_LEFT_OUT : PLAN_CHANGED,
            0,
            r->duid.n == 0
                ? "the reservation %s: RouterOS needs the DUID of its client, and no lease says it"
                : "the reservation %s: no lease says the IAID of its client; correct iaid=0",
            text);
    }
    if (!is_known && r->duid.n == 0) {
        return;
    }
    (void)fputs("add", to);
    rsc_out_pair(to, "address", text);
    if (leased.length == IP6_BITS) { /* a delegated prefix has been on no list */
        (void)rsc_out_lists(to, all, address_lists_of_reservation(all, r), s->charset);
    }
    rsc_out_bytes(
        to,
        "comment",
        rsc_charset_encode(s->charset, r->comment.n > 0 ? r->comment : r->hostname, &encoded));
    rsc_out_pair(to, "dhcp-option", names_of(s, &r->options6, 1));
    rsc_out_hex(to, "duid", "0x", is_known ? holder : r->duid);
    (void)fprintf(
        to,
        " ia-type=%s iaid=%lld",
        leased.length == IP6_BITS ? "na" : "pd",
        is_known ? (long long)json_integer_value(json_object_get(lease, "iaid")) : 0);
    write_time(to, s->notes, "life-time", lease_time);
    rsc_out_bytes(to, "server", n->name);
    (void)fputc('\n', to);
}

static void write_bindings(struct script *s, const struct network *n, uint32_t lease_time)
{
    struct prefix6 leased[RESERVATION6_LIST_MAX];
    const struct reservation *r = nullptr;

    for (uint64_t at = 0; (r = export_next_host6(s->notes, n, &at)) != nullptr;) {
        unsigned n_leased = reservation6_list(n, r, leased);

        if (n_leased == 0) {
            export_note_unsupported(
                s->notes, n, "the IPv6 reservations without an address or a prefix");
        }
        for (unsigned i = 0; i < n_leased; i++) {
            write_binding(s, n, r, leased[i], lease_time);
        }
    }
}

/* --- servers --- */

static void add_network_notes(struct script *s, const struct network *n, struct served served)
{
    const struct {
        bool is_set;
        const char *text;
    } features[] = {
        { n->ipv6.n_links + n->ipv6.n_interface_ids + n->ipv6.n_relays > 0,
         "links, interface-ids and relays" },
        { !ip6_is_any(n->ipv6.service_address), "the service-address of IPv6" },
        { n->ipv6.ignores_duid, "match-duid: no" },
        { served.delegation != nullptr && served.delegation->has_exclude,
         "the exclude of a delegation" },
        { settings_names(s->settings, n) != nullptr, "names" },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(features); i++) {
        if (features[i].is_set) {
            export_note_unsupported(s->notes, n, features[i].text);
        }
    }
}

static void write_server(struct script *s, const struct network *n)
{
    static const struct option_list none = {};
    const struct served served = served_of(s, n);
    const struct delegation *d = served.delegation;
    const struct option_list lists[] = { served.pool == nullptr ? none : served.pool->options,
                                         d == nullptr ? none : d->options,
                                         served.subnet == nullptr ? none : served.subnet->options,
                                         n->ipv6.options,
                                         s->settings->options6 };
    const struct times6 *times = served.pool != nullptr ? &served.pool->times
                                 : d != nullptr         ? &d->times
                                                        : &n->ipv6.times;
    FILE *to = s->to[SERVERS];
    const struct address_lists *all = &s->settings->address_lists;
    struct prefix6 addresses;

    (void)fputs("add", to);
    (void)rsc_out_lists(to, all, address_lists_of_network(all, n), s->charset);
    if (served.pool != nullptr && largest_in(s, n, served.pool, &addresses)) {
        rsc_out_pair(to, "address-pool", write_pool(s, n, addresses, IP6_BITS));
    }
    rsc_out_pair(to, "dhcp-option", names_of(s, lists, ARRAY_LENGTH(lists)));
    rsc_out_bytes(to, "interface", n->name);
    write_time(to, s->notes, "lease-time", times->valid.default_.value);
    rsc_out_bytes(to, "name", n->name);
    (void)fprintf(to, " preference=%u", n->ipv6.preference);
    if (d != nullptr) {
        rsc_out_pair(to, "prefix-pool", write_pool(s, n, d->prefix, d->length));
    }
    (void)fprintf(to, " rapid-commit=%s\n", n->ipv6.rapid_commit ? "yes" : "no");
    add_network_notes(s, n, served);
    write_bindings(s, n, times->valid.default_.value);
}

static void add_settings_notes(struct script *s)
{
    plan_note(
        s->notes,
        PLAN_CHANGED,
        0,
        "each server has the name of its network as interface: correct that. Addresses are "
        "preferred for 90%% of the lease time there");
    plan_note(
        s->notes,
        PLAN_LEFT_OUT,
        0,
        "the DUID of the cluster: RouterOS has its own, so clients renew in vain until they "
        "rebind");
    for (unsigned i = 0; i < s->settings->n_classes; i++) {
        if (export_is_of_use6(s->settings, i) || s->settings->classes[i].options6.n > 0) {
            plan_note(
                s->notes,
                PLAN_LEFT_OUT,
                0,
                "what the class %s gives or blocks in IPv6: RouterOS has no classes there",
                plan_printable(s->notes, s->settings->classes[i].name));
        }
    }
    if (s->settings->n_reservations > 0) {
        plan_note(
            s->notes,
            PLAN_LEFT_OUT,
            0,
            "the %u global reservations: a binding of RouterOS needs an address or a prefix",
            s->settings->n_reservations);
    }
    if (s->settings->n_requestors > 0) {
        plan_note(s->notes, PLAN_LEFT_OUT, 0, "leasequery");
    }
}

char *export_rsc6(
    struct plan *notes,
    const struct settings *settings,
    const json_t *leases,
    struct rsc_charset *charset)
{
    static const char *const menus[MENUS] = {
        "/ipv6 pool", "/ipv6 dhcp-server option", "/ipv6 dhcp-server", "/ipv6 dhcp-server binding"
    };
    struct script s = {
        .notes = notes, .settings = settings, .leases = leases, .charset = charset
    };
    char *parts[MENUS] = { nullptr };
    size_t sizes[MENUS];
    char *text = nullptr;
    bool is_whole = true;

    for (unsigned i = 0; i < MENUS; i++) {
        s.to[i] = open_memstream(&parts[i], &sizes[i]);
        is_whole = s.to[i] != nullptr && fprintf(s.to[i], "%s\n", menus[i]) > 0 && is_whole;
    }
    add_settings_notes(&s);
    for (unsigned i = 0; i < settings->n_networks && is_whole; i++) {
        if (settings->networks[i].ipv6.is_on) {
            write_server(&s, &settings->networks[i]);
        }
    }
    if (charset->has_unfit) {
        plan_note(notes, PLAN_CHANGED, 0, RSC_CHARSET_UNFIT, charset->name);
    }
    for (unsigned i = 0; i < MENUS; i++) {
        is_whole = s.to[i] != nullptr && fclose(s.to[i]) == 0 && is_whole;
    }
    if (is_whole &&
        asprintf(&text, "%s%s%s%s", parts[POOLS], parts[OPTIONS], parts[SERVERS], parts[BINDINGS]) <
            0) {
        text = nullptr;
    }
    for (unsigned i = 0; i < MENUS; i++) {
        free(parts[i]);
    }
    return text;
}
