#include <string.h>

#include "proto/dhcp6/duid.h"
#include "proto/identifier.h"
#include "server/import/plan/ipv6.h"
#include "server/import/plan/lists.h"
#include "server/import/rsc/parts.h"

/* Imports the static DHCPv6 bindings (/ipv6 dhcp-server binding) as reservations. These apply to
 * any IAID of the client. */

constexpr int MAC_SIZE = 6;

/* Some RouterOS versions show a DUID without its first four octets, so six octets are a MAC
 * address. */
static bool read_client(struct rsc_import *in, const char *text, struct plan_reservation *host)
{
    struct identifier id;

    if (identifier_parse(IDENTIFIER_MAC, text, &id) && id.n == MAC_SIZE) {
        host->hw_address = plan_identifier(in->plan, IDENTIFIER_MAC, text);
        plan_note(
            in->plan,
            PLAN_CHANGED,
            host->line,
            "a binding whose duid has six octets and no type: they are taken for the MAC address "
            "of its client");
        return true;
    }
    if (!identifier_parse(IDENTIFIER_DUID, text, &id) ||
        !duid_is_well_formed(identifier_bytes(&id))) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            host->line,
            "a binding whose duid \"%s\" is no whole DUID: its client gets another prefix or "
            "address; write a reservation with the DUID that it sends",
            text);
        return false;
    }
    host->duid = plan_identifier(in->plan, IDENTIFIER_DUID, text);
    return true;
}

/* Returns false, after a note in the import report, if @c yields no reservation. */
static bool read_binding(
    struct rsc_import *in,
    const struct rsc_command *c,
    struct plan_reservation *host,
    struct prefix6 *ret_leased)
{
    const char *address = rsc_text(in, c, "address");
    const char *duid = rsc_text(in, c, "duid");

    *host = (struct plan_reservation){ .line = c->line, .comment = rsc_text(in, c, "comment") };
    /* Mark these as read: the address implies the first two, and the IAID is ignored. */
    (void)rsc_value(c, "ia-type");
    (void)rsc_value(c, "prefix-pool");
    (void)rsc_value(c, "iaid");
    if (!rsc_is_in_force(in, c)) {
        rsc_note_idle_lease(in, c);
        return false;
    }
    if (address == nullptr || duid == nullptr || !prefix6_parse_short(address, ret_leased)) {
        plan_note(in->plan, PLAN_PROBLEM, c->line, "a binding: expected address and duid");
        return false;
    }
    plan_add_name(
        in->plan,
        ret_leased->length == IP6_BITS ? &host->addresses6 : &host->prefixes,
        plan_prefix6_text(in->plan, *ret_leased));
    if (!read_client(in, duid, host)) {
        return false;
    }
    if (host->prefixes != nullptr) {
        rsc_take_prefix_lists(in, c, host->prefixes->name);
    } else {
        rsc_take_lease_lists(in, c, host);
    }
    return true;
}

/* --- for `lease import rsc` --- */

/* Merges a client's bindings, one for its address and one for its prefix, into one reservation. */
static void add_loose(
    struct rsc_import *in,
    const struct rsc_command *c,
    struct plan_reservation *host,
    struct name_index *clients)
{
    struct plan *p = in->plan;
    const char *server = rsc_text(in, c, "server");
    const char *key = plan_text(
        p,
        "%s %s",
        host->duid != nullptr ? host->duid : host->hw_address,
        server == nullptr ? "" : server);
    struct plan_reservation *r = name_index_find(clients, key);

    if (r != nullptr) {
        plan_add_name(
            p,
            host->prefixes != nullptr ? &r->prefixes : &r->addresses6,
            (host->prefixes != nullptr ? host->prefixes : host->addresses6)->name);
        plan_join_tags(p, r, host);
        return;
    }
    host->network = server == nullptr ? nullptr : import_mapped(p, in->options, server);
    r = plan_add_copy(p, &p->loose, host);
    if (r != nullptr) {
        name_index_put(clients, &p->arena, key, r);
    }
}

/* --- for the settings --- */

/* Adds the host to its server's network. A binding for all servers goes to @anywhere, unless there
 * is only one. Returns false after a note in the import report. */
static bool add_reservation(
    struct rsc_import *in,
    const struct rsc_command *c,
    struct plan_reservation *host,
    struct prefix6 leased,
    struct plan_reservation **anywhere)
{
    struct plan *p = in->plan->ipv6;
    const char *server = rsc_text(in, c, "server");
    bool is_for_all = server == nullptr || strcmp(server, "all") == 0;
    struct plan_network *n = is_for_all ? nullptr : name_index_find(&in->networks6, server);
    const char *time = rsc_duration(in, c, "life-time");
    struct plan_subnet *subnet = nullptr;

    if (p == nullptr || p->networks == nullptr || (n == nullptr && !is_for_all)) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            c->line,
            "a binding of the server %s, which is disabled or not in the file",
            server == nullptr ? "all" : server);
        return false;
    }
    n = n == nullptr && p->networks->next == nullptr ? p->networks : n;
    if (n != nullptr && n->follows_prefix) {
        plan_note(
            p,
            PLAN_CHANGED,
            c->line,
            "the binding of %s stays fixed: if it lies in the provider's prefix, write it with the "
            "name of that prefix, or the nodes refuse the provider's prefix",
            plan_prefix6_text(p, leased));
    }
    rsc_take_options6(in, c, &host->options);
    if (time != nullptr && (n == nullptr || strcmp(time, n->scope.lease_time) != 0)) {
        plan_add_name(p, &host->classes, plan_time_class(p, time, c->line));
    }
    if (n != nullptr) {
        subnet = leased.length == IP6_BITS ? plan_subnet6_at(p, n, leased.address)
                                           : plan_any_subnet6(p, n);
    }
    (void)plan_add_copy(p, subnet == nullptr ? anywhere : &subnet->reservations, host);
    return true;
}

void rsc_take_bindings(struct rsc_import *in)
{
    struct plan_reservation *anywhere = nullptr;
    struct name_index clients = {};

    for (const struct rsc_record *b = in->bindings; b != nullptr; b = b->next) {
        struct plan_reservation host;
        struct prefix6 leased;
        bool is_taken = read_binding(in, &b->command, &host, &leased);

        if (is_taken && in->options->is_for_hosts) {
            add_loose(in, &b->command, &host, &clients);
        } else if (is_taken) {
            is_taken = add_reservation(in, &b->command, &host, leased, &anywhere);
        }
        if (is_taken) {
            plan_note(in->plan, PLAN_TAKEN, b->command.line, "a binding");
        } else {
            rsc_mark_read(&b->command);
        }
    }
    if (anywhere != nullptr) {
        plan_distribute_hosts6(
            in->plan->ipv6, anywhere, (struct plan_hosts6_use){ .is_everywhere = false });
    }
}
