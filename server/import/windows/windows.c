#include <string.h>
#include <strings.h>

#include "base/err.h"
#include "server/config/values.h"
#include "server/import/windows/parts.h"

/*
 * Imports the configuration of Windows Server: the XML of Export-DhcpServer, or the output of
 * "netsh dhcp server dump".
 *
 * - A scope or superscope becomes a network, with a default `lease-time` of 8 days, and pools
 *   without the exclusions. Inactive scopes are reported.
 * - A reservation's name and description become its comment. Windows stores no type byte of a
 *   client ID, so the import uses 255 for a DUID and 0 otherwise.
 * - Options keep their level, and those of a user or vendor class go into a class. Vendor options
 *   stay in option 43. Options 66 and 67 also set `next-server` and `boot-file`.
 * - A policy becomes a class with exclusive use of its ranges. Filters become classes with `block:
 *   yes`.
 * - In DHCPv6 it converts scopes with exclusions, lifetimes, options and reservations, from
 *   `Export-DhcpServer` but not from `netsh`.
 */

constexpr int DEFAULT_S = 691200;

/* --- scopes --- */

static bool read_prefix(struct tree *n, struct ip4_prefix *ret_prefix)
{
    const char *address = tree_text(n, "ScopeId");
    const char *mask_text = tree_text(n, "SubnetMask");
    struct ip4 mask = IP4_ANY;

    if (address == nullptr || mask_text == nullptr || !ip4_parse(address, &ret_prefix->network) ||
        !ip4_parse(mask_text, &mask)) {
        return false;
    }
    for (ret_prefix->length = 1; ret_prefix->length <= 32; ret_prefix->length++) {
        if (ip4_equal(ip4_prefix_mask(*ret_prefix), mask)) {
            ret_prefix->network.value &= mask.value;
            return true;
        }
    }
    return false;
}

/* The scopes of a superscope share a link, and so a network. Scopes that merely have the same name
 * do not. */
static struct plan_network *network_of(struct windows_import *in, struct tree *n, const char *name)
{
    const char *super = tree_text(n, "SuperScopeName");
    struct plan_network *network = in->plan->networks;

    while (super != nullptr && network != nullptr &&
           (network->theirs == nullptr || strcmp(network->theirs, super) != 0)) {
        network = network->next;
    }
    if (super != nullptr && network != nullptr) {
        return network;
    }
    network = import_network(
        in->plan,
        in->options,
        (struct import_named){ .name = super == nullptr ? name : super,
                               .instead = tree_text(n, "ScopeId"),
                               .line = n->line });
    if (network != nullptr && super != nullptr) {
        network->theirs = super;
    }
    return network;
}

static void take_bootp(struct windows_import *in, const struct windows_scope *scope)
{
    const char *type = tree_text(scope->node, "Type");
    const char *limit = tree_text(scope->node, "MaxBootpClients");

    if (type == nullptr || strcasecmp(type, "Dhcp") == 0) {
        return;
    }
    if (strcasecmp(type, "Bootp") == 0) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            scope->node->line,
            "%s got addresses only by BOOTP, and get them by DHCP too here",
            scope->subject);
    }
    if (limit != nullptr && strcmp(limit, "0") == 0) {
        return;
    }
    scope->network->bootp = "dynamic";
    if (limit != nullptr && strcmp(limit, "4294967295") != 0) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            scope->node->line,
            "the limit of BOOTP leases for %s: only the size of the pools limits their number here",
            scope->subject);
    }
}

static void take_params(struct windows_import *in, const struct windows_scope *scope)
{
    const char *delay = tree_text(scope->node, "Delay");
    uint64_t lease = DEFAULT_S;

    take_bootp(in, scope);
    if (delay != nullptr && strcmp(delay, "0") != 0) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            scope->node->line,
            "the delay of %s ms with which this server offered addresses to %s: it applies to one "
            "server only; write it under delay-threshold with the number of a node",
            delay,
            scope->subject);
    }
    if (scope->subnet->scope.lease_time == nullptr) {
        const char *duration = tree_text(scope->node, "LeaseDuration");

        if (duration != nullptr && !windows_seconds(duration, &lease)) {
            plan_note(
                in->plan,
                PLAN_PROBLEM,
                scope->node->line,
                "the lease duration %s of %s: expected DAYS.HOURS:MINUTES:SECONDS",
                duration,
                scope->subject);
        }
        if (duration != nullptr || in->plan->global.lease_time == nullptr) {
            scope->subnet->scope.lease_time = plan_duration(in->plan, lease);
            scope->subnet->scope.max_lease_time = scope->subnet->scope.lease_time;
        }
    }
}

static void fill_scope(struct windows_import *in, const struct windows_scope *scope)
{
    const struct windows_target target = {
        .scope = &scope->subnet->scope,
        .network = scope->network,
        .subject = scope->subject,
    };

    scope->subnet->line = scope->node->line;
    windows_take_options(in, scope->node, &target);
    take_params(in, scope);
    for (struct tree *r = tree_child(tree_child(scope->node, "Reservations"), "Reservation");
         r != nullptr;
         r = tree_next_sibling(r)) {
        windows_take_reservation(in, scope, r);
    }
    plan_note(in->plan, PLAN_TAKEN, scope->node->line, "a scope");
}

/* Inactive scopes get a visible note: users have often deactivated them to prepare the
 * migration. */
bool windows_is_active(struct windows_import *in, struct tree *n, const char *id)
{
    const char *state = tree_text(n, "State");

    if (state == nullptr || strcasecmp(state, "Active") == 0) {
        return true;
    }
    plan_note(
        in->plan,
        PLAN_CHANGED,
        n->line,
        "the scope %s is not active, so it is not imported: activate it and export again where its "
        "clients are to be served",
        id);
    n->is_reported = true;
    return false;
}

static void take_scope(struct windows_import *in, struct tree *n)
{
    struct windows_scope *scope = arena_array(&in->plan->arena, 1, sizeof *scope);
    const char *id = tree_text(n, "ScopeId");
    const char *name = tree_text(n, "Name");
    struct ip4_prefix prefix;

    id = id == nullptr ? "(none)" : id;
    if (!read_prefix(n, &prefix)) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            n->line,
            "the scope %s, with all that is in it: expected an address and a subnet mask",
            id);
        n->is_reported = true;
        return;
    }
    if (scope == nullptr || !windows_is_active(in, n, id)) {
        return;
    }
    scope->node = n;
    scope->name = name == nullptr ? id : name;
    scope->subject = n->subject = plan_text(in->plan, "clients of %s/%u", id, prefix.length);
    scope->network = network_of(in, n, scope->name);
    scope->subnet =
        scope->network == nullptr ? nullptr : plan_subnet(in->plan, scope->network, prefix);
    if (scope->subnet != nullptr) {
        *(in->last_scope == nullptr ? &in->scopes : &in->last_scope->next) = scope;
        in->last_scope = scope;
        fill_scope(in, scope);
    }
}

struct plan_node *windows_where(struct windows_import *in, const struct windows_scope *scope)
{
    return scope->network->subnets->next == nullptr ? match_network(in->plan, scope->network)
                                                    : nullptr;
}

/* --- the file --- */

/* Creates the classes in the priority order of Windows: scope policies, server policies, then the
 * class options of the scopes and of the server. */
static void take_classes(struct windows_import *in)
{
    const struct windows_target server = {
        .scope = &in->plan->global,
        .subject = "every client",
        .behind = "network",
    };

    for (const struct windows_scope *s = in->scopes; s != nullptr; s = s->next) {
        windows_take_ranges(in, s, windows_take_policies(in, s));
    }
    (void)windows_take_policies(in, nullptr);
    for (const struct windows_scope *s = in->scopes; s != nullptr; s = s->next) {
        struct plan_node *where = windows_where(in, s);
        const struct windows_target target = {
            .scope = &s->subnet->scope,
            .network = s->network,
            .subject = s->subject,
            .name = s->name,
            .where = where,
            .is_inexpressible = where == nullptr,
        };

        windows_take_class_options(in, s->node, &target);
    }
    windows_take_class_options(in, in->server, &server);
}

/* How to report elements that are not imported; see struct plan_unread. */
static const struct plan_unread unread_keys[] = {
    { "NapEnable*", "the nodes check no client's health, so all get full access" },
    /* these affect no client, or match our behavior */
    { "ActivatePolicies", nullptr },
    { "AuditLog", nullptr },
    { "Bindings", nullptr },
    { "ConflictDetectionAttempts", nullptr },
    { "Data", nullptr }, /* of an unused class */
    { "Database", nullptr },
    { "DefaultValue", nullptr },
    { "Description", nullptr },
    { "DnsSettings", nullptr }, /* dns.c reports what differs */
    { "Leases", nullptr },
    { "Name", nullptr },
    { "NapProfile", nullptr },
    { "NpsUnreachableAction", nullptr },
    { "Policies", nullptr }, /* disabled ones */
    { "Statistics", nullptr },
    { "Type", nullptr },
    { .word = nullptr },
};

static void take_server(struct windows_import *in)
{
    const struct windows_target target = {
        .scope = &in->plan->global,
        .subject = "every client",
    };

    windows_take_options(in, in->server, &target);
    for (struct tree *n = tree_child(tree_child(in->server, "Scopes"), "Scope"); n != nullptr;
         n = tree_next_sibling(n)) {
        take_scope(in, n);
    }
    windows_take_filters(in);
    take_classes(in);
    windows_take_dns(in);
    tree_note_rest(in->plan, in->server, unread_keys);
}

/* Parses either format. Returns the root, or nullptr after a PLAN_PROBLEM note. */
static struct tree *read_root(struct plan *p, struct bytes text, const char *charset)
{
    size_t n = 0;

    while (n < text.n && strchr(" \t\r\n", text.at[n]) != nullptr && text.at[n] != 0) {
        n++;
    }
    return n < text.n && text.at[n] == '<' ? xml_parse(p, text, charset)
                                           : netsh_parse(p, text, charset);
}

int import_windows(struct plan *p, struct bytes text, const struct import_options *options)
{
    struct windows_import in = { .plan = p, .options = options };
    struct tree *root = read_root(p, text, options->charset);

    in.server = tree_child(root, "IPv4");
    if (root != nullptr && in.server == nullptr && tree_child(root, "IPv6") == nullptr) {
        plan_note(
            p,
            PLAN_PROBLEM,
            0,
            "there is no element IPv4: expected what Export-DhcpServer or netsh dhcp server dump "
            "has written");
    } else if (in.server != nullptr) {
        take_server(&in);
    }
    windows_take_ipv6(p, tree_child(root, "IPv6"), options);
    return plan_is_exhausted(p) ? ERR_NOMEM : 0;
}
