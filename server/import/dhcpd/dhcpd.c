#include <string.h>

#include "base/err.h"
#include "server/import/dhcpd/parts.h"
#include "server/import/inner.h"
#include "server/import/plan/ipv6.h"

/*
 * Imports the blocks of dhcpd.conf: shared networks, subnets, groups and pools.
 *
 * From `dhcpd.conf`, the import converts subnets, shared networks, groups, pools with `allow` and
 * `deny`, hosts, lease times, `authoritative`, boot fields, options with their definitions and
 * spaces, `class`, `subclass`, and `if` with `elsif` and `else`.
 *
 * Expressions can do what a Kea `test` can, plus `pick-first-value`. An `if` inside a host becomes
 * a class for that MAC address. Any other `if` becomes a class whose `behind` preserves its
 * precedence. Tests are grouped as dhcpd groups them: `a = 1 and b = 2 or c = 3` means `a = 1 and
 * (b = 2 or c = 3)`. A comparison that never holds there, such as `binary-to-ascii` with leading
 * zeros, matches no client.
 */

static void take_blocks(
    struct dhcpd_import *in, struct dhcpd_statement *list, struct dhcpd_scope *scope);

/* --- networks and subnets --- */

/* Parses "subnet ADDRESS netmask MASK". */
static bool read_subnet(struct dhcpd_statement *s, struct ip4_prefix *ret_prefix)
{
    struct ip4 mask = IP4_ANY;

    if (!dhcpd_is(s, 2, "netmask") || !ip4_parse(dhcpd_word(s, 1), &ret_prefix->network) ||
        !ip4_parse(dhcpd_word(s, 3), &mask)) {
        return false;
    }
    for (ret_prefix->length = 0; ret_prefix->length <= 32; ret_prefix->length++) {
        if (ip4_equal(ip4_prefix_mask(*ret_prefix), mask)) {
            return (ret_prefix->network.value & ~mask.value) == 0;
        }
    }
    return false;
}

/* Inherits the values of the enclosing group. If that has an `if`, its options and boot fields go
 * into a class instead. */
static void inherit_group(struct dhcpd_import *in, struct dhcpd_scope *scope)
{
    const struct dhcpd_scope *outer = scope->outer;

    if (outer->kind != DHCPD_GROUP) {
        return;
    }
    if (outer->group == nullptr) {
        plan_inherit_options(in->plan, &scope->given.options, outer->given.options);
        plan_inherit_boot(&scope->given.boot, &outer->given.boot);
    }
    dhcpd_inherit_times(scope, outer);
}

/* Computes the final values of a shared network or subnet, including those of enclosing groups. */
static void resolve_scope(
    struct dhcpd_import *in, struct dhcpd_scope *scope, struct plan_scope *ret_scope)
{
    inherit_group(in, scope);
    dhcpd_resolve_times(in, scope);
    dhcpd_resolve_vendor_options(in, scope);
    *ret_scope = scope->given;
}

/* Uses the innermost `authoritative`. An enclosing shared network has already applied its own. */
static void resolve_authoritative(const struct dhcpd_scope *scope)
{
    for (const struct dhcpd_scope *s = scope;
         s != nullptr && (s == scope || s->kind != DHCPD_NETWORK);
         s = s->outer) {
        if (s->authoritative != nullptr) {
            scope->network->authoritative = s->authoritative;
            return;
        }
    }
}

/* --- network-wide parameters --- */

/* A dhcpd parameter that Leasehold has only per network. */
struct network_param {
    const char *name;
    const char **ours;
    const char *own, *outer, *usual;
};

static const char *or_usual(const char *own, const struct network_param *h)
{
    return own == nullptr ? h->usual : own;
}

/* Returns true if an earlier subnet of the same shared network has another value. */
static bool is_divided(const struct dhcpd_scope *scope, const struct network_param *h)
{
    const char *before = or_usual(*h->ours, h);

    return scope->subnet != nullptr && scope->network->subnets->next != nullptr &&
           strcmp(before, or_usual(h->own, h)) != 0 &&
           /* bootp "dynamic" was set by a dynamic-bootp range, not by a parameter */
           (h->own != nullptr || strcmp(before, "dynamic") != 0);
}

/* Imports a parameter that the scope sets itself. Our default value is not written. */
static void apply_param(
    struct dhcpd_import *in, const struct dhcpd_scope *scope, const struct network_param *h)
{
    if (is_divided(scope, h)) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            scope->subnet->line,
            "%s of %s: another subnet of their shared network has a different value, and here one "
            "value applies to the whole network",
            h->name,
            scope->subject);
    }
    if (h->own != nullptr && h->own != h->outer) {
        *h->ours = strcmp(h->own, h->usual) == 0 ? nullptr : h->own;
    }
}

static const struct dhcpd_scope *past_groups(const struct dhcpd_scope *scope)
{
    while (scope->kind == DHCPD_GROUP) {
        scope = scope->outer;
    }
    return scope;
}

#define PARAM(name, m, usual) { name, &n->m, h->m, o->m, usual }

static void apply_params(struct dhcpd_import *in, const struct dhcpd_scope *scope)
{
    static const struct dhcpd_params none = {};
    const struct dhcpd_scope *around = past_groups(scope->outer);
    const struct dhcpd_params *o = around->network == nullptr ? &none : &around->params;
    const struct dhcpd_params *h = &scope->params;
    struct plan_network *n = scope->network;
    const struct network_param all[] = {
        PARAM("server-identifier", server_identifier, ""),
        PARAM("always-broadcast", always_broadcast, "no"),
        PARAM("ping-check", conflict_detection, "yes"),
        PARAM("ignore-client-uids", match_client_id, "yes"),
        PARAM("echo-client-id", echo_client_id, "yes"),
        PARAM("bootp", bootp, "static"),
        PARAM("dynamic-bootp-lease-length", bootp_lease_time, "infinite"),
        PARAM("abandon-lease-time", probation, "1h"),
        PARAM("option dhcp6.preference", preference, "0"),
        PARAM("option dhcp6.rapid-commit", rapid_commit, "no"),
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(all); i++) {
        apply_param(in, scope, &all[i]);
    }
}

/* --- groups --- */

static bool has_if(struct dhcpd_statement *s)
{
    while (s != nullptr && !dhcpd_is(s, 0, "if")) {
        s = s->next;
    }
    return s != nullptr;
}

static void make_group(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    const char *name = plan_line_class_name(in->plan, "group", s->line);

    scope->group = plan_class_in_front(in->plan, name, s->line);
    scope->match = match_value(in->plan, "class", name);
}

/* Records that the class of an `if`, or of a group with one, applies to the networks of @part. */
static void remember_if(struct dhcpd_import *in, unsigned line, const struct dhcpd_part *part)
{
    struct dhcpd_if *made = arena_array(&in->plan->arena, 1, sizeof *made);

    if (made != nullptr) {
        *made = (struct dhcpd_if){ .next = in->ifs, .line = line, .part = part };
        in->ifs = made;
    }
}

/* Puts the values of a group with an `if` into a class that both the `if` and the group's networks
 * override. */
static void resolve_group(struct dhcpd_import *in, const struct dhcpd_scope *scope, unsigned line)
{
    const struct plan_scope given = { .options = scope->given.options, .boot = scope->given.boot };
    struct plan_class *c = nullptr;

    scope->group->match = match_networks(in->plan, scope->part->networks);
    if (scope->group->match == nullptr || plan_is_empty(&given)) {
        return;
    }
    c = plan_class(in->plan, plan_line_class_name(in->plan, "all of group", line), line);
    if (c != nullptr) {
        c->match = scope->match;
        c->scope = given;
        c->behind = scope->network != nullptr ? "subnet" : "network";
        remember_if(in, line, scope->part);
    }
}

/* Adds the network of @scope to the enclosing parts, once even if it has several subnets. */
static void join_parts(struct dhcpd_import *in, const struct dhcpd_scope *scope)
{
    const struct plan_network *network = scope->network;

    for (struct dhcpd_part *part = scope->part; part != nullptr; part = part->outer) {
        struct plan_member *m = nullptr;

        part->n_subnets += scope->kind == DHCPD_SUBNET;
        if (part->networks != nullptr && part->networks->network == network) {
            continue;
        }
        m = arena_array(&in->plan->arena, 1, sizeof *m);
        if (m != nullptr) {
            *m = (struct plan_member){ .next = part->networks, .network = network };
            part->networks = m;
        }
    }
}

/* Starts a dhcpd_part for the block, which its `if` statements apply to. Returns false when out of
 * memory. */
static bool make_part(struct dhcpd_import *in, struct dhcpd_scope *scope)
{
    struct dhcpd_part *part = arena_array(&in->plan->arena, 1, sizeof *part);

    if (part == nullptr) {
        return false;
    }
    part->outer = scope->outer->part;
    scope->part = part;
    if (scope->network != nullptr && scope->kind != DHCPD_GROUP) {
        /* The block's own `if` statements test the client's network instead of an inherited
         * condition. */
        scope->match = nullptr;
        join_parts(in, scope);
    }
    return true;
}

/* Returns the name "2001-db8-1" for "2001:db8:1::/64". */
static const char *name6_of(struct plan *p, struct prefix6 prefix)
{
    const char *text = plan_prefix6_text(p, prefix6_of(prefix.address, IP6_BITS));
    size_t n = strlen(text);

    while (n > 1 && text[n - 1] == ':') {
        n--;
    }
    return plan_name(p, plan_text(p, "%.*s", (int)n, text));
}

/* Creates the IPv6 subnet of @scope, and its network if needed, or reports why not. */
static void add_subnet6(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    const char *text = plan_text(in->plan, "%s%s", dhcpd_word(s, 1), dhcpd_word(s, 2));
    struct prefix6 prefix;

    if (!plan_prefix6_parse(text, &prefix)) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            s->line,
            "subnet6 %s, with all that is in it: expected ADDRESS/LENGTH",
            text);
        return;
    }
    if (scope->network == nullptr) {
        scope->network = import_network(
            in->plan,
            in->options,
            (struct import_named){ name6_of(in->plan, prefix), text, s->line });
    }
    scope->subnet =
        scope->network == nullptr ? nullptr : plan_subnet6(in->plan, scope->network, prefix);
    scope->subject = plan_text(in->plan, "clients of %s", text);
}

/* A subnet outside a shared-network becomes a network of its own. */
static void add_subnet(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    const char *name = dhcpd_word(s, 1);
    struct ip4_prefix prefix;

    if (!read_subnet(s, &prefix)) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            s->line,
            "subnet %s, with all that is in it: expected subnet ADDRESS netmask MASK",
            name);
        return;
    }
    if (scope->network == nullptr) {
        scope->network = import_network(
            in->plan, in->options, (struct import_named){ .name = name, .line = s->line });
    }
    scope->subnet =
        scope->network == nullptr ? nullptr : plan_subnet(in->plan, scope->network, prefix);
    scope->subject = plan_text(in->plan, "clients of %s/%u", name, prefix.length);
}

/* Lists the subnets in @list that have limits of their own, or those of @outer. A host may be
 * declared before its subnet, so this comes first. */
static void find_limits(
    struct dhcpd_import *in, struct dhcpd_statement *list, struct dhcpd_limits outer)
{
    for (struct dhcpd_statement *s = list; s != nullptr; s = s->next) {
        const bool is_subnet = dhcpd_is(s, 0, "subnet");
        struct dhcpd_limits own = outer;

        if (!is_subnet && !dhcpd_is(s, 0, "shared-network") && !dhcpd_is(s, 0, "group")) {
            continue;
        }
        dhcpd_peek_limits(in, s->inside, &own);
        if (is_subnet && (own.min_s != DHCPD_UNSET || own.max_s != DHCPD_UNSET) &&
            read_subnet(s, &own.prefix)) {
            struct dhcpd_limits *kept = arena_alloc(&in->plan->arena, sizeof *kept);

            if (kept != nullptr) {
                *kept = own;
                kept->next = in->limits;
                in->limits = kept;
            }
        }
        find_limits(in, s->inside, own);
    }
}

static void take_subnet(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *outer)
{
    struct dhcpd_scope scope = dhcpd_scope_in(outer, DHCPD_SUBNET, nullptr);

    scope.subnet = nullptr;
    if (plan_is_ipv6(in->plan)) {
        add_subnet6(in, s, &scope);
    } else {
        add_subnet(in, s, &scope);
    }
    if (scope.subnet == nullptr || !make_part(in, &scope)) {
        return;
    }
    scope.subnet->line = s->line;
    dhcpd_take_statements(in, s->inside, &scope);
    resolve_scope(in, &scope, &scope.subnet->scope);
    resolve_authoritative(&scope);
    apply_params(in, &scope);
    if (scope.allows_leasequery) {
        plan_add_requestor(in->plan, scope.subnet->prefix);
    } else {
        in->refuses_leasequery = true;
    }
    plan_note(in->plan, PLAN_TAKEN, s->line, "a subnet");
    take_blocks(in, s->inside, &scope);
}

static void take_shared_network(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *outer)
{
    const char *name = dhcpd_word(s, 1);
    struct dhcpd_scope scope = dhcpd_scope_in(
        outer, DHCPD_NETWORK, plan_text(in->plan, "clients of the shared network %s", name));

    /* The pfSense importer adds a second name, as a fallback. */
    scope.network = import_network(
        in->plan,
        in->options,
        (struct import_named){
            .name = name, .instead = s->n_words > 2 ? s->words[2] : nullptr, .line = s->line });
    if (scope.network == nullptr || !make_part(in, &scope)) {
        return;
    }
    scope.subnet = nullptr; /* a missing brace can nest this block in a subnet */
    dhcpd_take_statements(in, s->inside, &scope);
    resolve_scope(in, &scope, &scope.network->scope);
    resolve_authoritative(&scope);
    apply_params(in, &scope);
    take_blocks(in, s->inside, &scope);
}

static void take_group(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *outer)
{
    struct dhcpd_scope scope = dhcpd_scope_in(
        outer,
        DHCPD_GROUP,
        plan_text(in->plan, "what is in the group of %s", plan_line_name(in->plan, s->line)));

    if (!make_part(in, &scope)) {
        return;
    }
    if (has_if(s->inside)) {
        make_group(in, s, &scope);
    }
    dhcpd_take_statements(in, s->inside, &scope);
    inherit_group(in, &scope);
    take_blocks(in, s->inside, &scope);
    if (scope.group != nullptr) {
        resolve_group(in, &scope, s->line);
    }
}

/* --- pools --- */

static void take_pool(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *outer)
{
    struct dhcpd_scope scope = dhcpd_scope_in(
        outer,
        DHCPD_POOL,
        plan_text(
            in->plan,
            "clients with an address of the pool of %s",
            plan_line_name(in->plan, s->line)));

    dhcpd_take_statements(in, s->inside, &scope);
    dhcpd_resolve_times(in, &scope);
    dhcpd_take_ranges(in, s->inside, &scope);
    take_blocks(in, s->inside, &scope);
}

/* --- blocks --- */

static void take_block(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    static const char *const elsewhere[] = {
        "class", "subclass", "subnet", "subnet6", "shared-network"
    };

    if (dhcpd_is(s, 0, "group")) {
        take_group(in, s, scope);
        return;
    }
    if (dhcpd_is(s, 0, plan_is_ipv6(in->plan) ? "pool6" : "pool")) {
        take_pool(in, s, scope);
        return;
    }
    if (dhcpd_is(s, 0, "host")) {
        dhcpd_take_host(in, s, scope);
        return;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(elsewhere); i++) {
        if (dhcpd_is(s, 0, elsewhere[i])) {
            return;
        }
    }
    dhcpd_note_block(in, s, scope);
}

/* Subnets come first, because ranges are looked up in them. The `if` statements come last, because
 * their classes have lower priority than those of the neighboring blocks. */
static void take_blocks(
    struct dhcpd_import *in, struct dhcpd_statement *list, struct dhcpd_scope *scope)
{
    for (struct dhcpd_statement *s = list; s != nullptr; s = s->next) {
        if (s->is_block && dhcpd_is(s, 0, "shared-network")) {
            take_shared_network(in, s, scope);
        } else if (s->is_block && dhcpd_is(s, 0, plan_is_ipv6(in->plan) ? "subnet6" : "subnet")) {
            take_subnet(in, s, scope);
        }
    }
    if (scope->kind != DHCPD_POOL) {
        dhcpd_take_ranges(in, list, scope);
    }
    for (struct dhcpd_statement *s = list; s != nullptr; s = s->next) {
        if (s->is_block) {
            take_block(in, s, scope);
        }
    }
    scope->behind = plan_last_class(in->plan); /* dhcpd applies classes last, so they win */
    for (struct dhcpd_statement *s = list; s != nullptr; s = s->next) {
        if (s->is_block && dhcpd_is(s, 0, "if")) {
            remember_if(in, s->line, scope->part);
            s = dhcpd_take_if(in, s, scope);
        }
    }
}

/* Returns true if a network of @part also has subnets outside it. */
static bool is_part_of_network(const struct dhcpd_part *part)
{
    unsigned n = 0;

    for (const struct plan_member *m = part->networks; m != nullptr; m = m->next) {
        for (const struct plan_subnet *s = m->network->subnets; s != nullptr; s = s->next) {
            n++;
        }
    }
    return n > part->n_subnets;
}

static void note_wide_ifs(struct dhcpd_import *in)
{
    for (const struct dhcpd_if *i = in->ifs; i != nullptr; i = i->next) {
        if (i->part != nullptr && is_part_of_network(i->part)) {
            plan_note(
                in->plan,
                PLAN_CHANGED,
                i->line,
                "an if, or the group around it, gives values to only some subnets of a shared "
                "network: here they apply to all its subnets");
        }
    }
}

static void resolve_ipv4(struct dhcpd_import *in, struct dhcpd_statement *file)
{
    dhcpd_resolve_known(in);
    plan_distribute_hosts(in->plan, in->hosts, in->is_known_used);
    dhcpd_add_listed(in);
    plan_exclude_all_reserved(in->plan); /* in dhcpd a fixed address belongs to no pool */
    plan_force(in->plan, in->is_forced);
    dhcpd_note_bootp(in);
    dhcpd_take_dns(in, file);
}

static void resolve_ipv6(struct dhcpd_import *in, struct dhcpd_statement *file)
{
    dhcpd_distribute_hosts6(in);
    for (struct dhcpd_statement *s = file; s != nullptr; s = s->next) {
        if (dhcpd_is(s, 0, "ddns-update-style") && !dhcpd_is(s, 1, "none")) {
            plan_note(in->plan, PLAN_CHANGED, s->line, "%s", plan_names_of_ipv6);
        }
    }
}

/* The subnets that allow leasequery are listed already. A list cannot say "all but these". */
static void resolve_leasequery(struct dhcpd_import *in, const struct dhcpd_scope *top)
{
    struct plan *p = in->plan;

    if (top->allows_leasequery && !in->refuses_leasequery) {
        p->requestors = nullptr;
        p->n_requestors = 0;
        plan_add_requestor(p, (struct ip4_prefix){ .length = 0 });
    } else if (top->allows_leasequery) {
        plan_note(
            p,
            PLAN_CHANGED,
            0,
            "allow leasequery: some subnets deny it, so only relays in the other subnets may query "
            "here; "
            "add any others to leasequery");
    }
    plan_note_requestors(p, 0);
}

int import_dhcpd_statements(
    struct plan *p, struct dhcpd_statement *file, const struct import_options *options)
{
    struct dhcpd_import in = { .plan = p, .options = options };
    struct dhcpd_scope top = dhcpd_scope_in(nullptr, DHCPD_TOP, "every client");

    dhcpd_take_definitions(&in, file);
    dhcpd_take_statements(&in, file, &top);
    dhcpd_resolve_times(&in, &top);
    dhcpd_resolve_vendor_options(&in, &top);
    p->global = top.given;
    find_limits(&in, file, (struct dhcpd_limits){ .min_s = DHCPD_UNSET, .max_s = DHCPD_UNSET });
    dhcpd_take_classes(&in, file, &top);
    take_blocks(&in, file, &top);
    note_wide_ifs(&in);
    if (plan_is_ipv6(p)) {
        resolve_ipv6(&in, file);
    } else {
        resolve_ipv4(&in, file);
        resolve_leasequery(&in, &top);
    }
    dhcpd_note_rest(&in, file);
    return plan_is_exhausted(p) ? ERR_NOMEM : 0;
}
