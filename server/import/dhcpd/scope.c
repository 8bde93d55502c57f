#include <string.h>

#include "server/config/values.h"
#include "server/import/dhcpd/parts.h"
#include "server/import/plan/ipv6.h"

/* Imports the parameters of a dhcpd.conf block, and reports the statements that are not
 * imported. */

/* dhcpd's default lease times, in seconds (dhcpd.conf(5)). */
constexpr int DEFAULT_S = 43200;
constexpr int MIN_S = 300;
constexpr int MAX_S = 86400;

struct dhcpd_scope dhcpd_scope_in(
    const struct dhcpd_scope *outer, enum dhcpd_kind kind, const char *subject)
{
    struct dhcpd_scope scope = { .outer = outer,
                                 .kind = kind,
                                 .subject = subject,
                                 .serves_bootp = kind == DHCPD_POOL,
                                 .default_s = DHCPD_UNSET,
                                 .min_s = DHCPD_UNSET,
                                 .max_s = DHCPD_UNSET };

    if (outer != nullptr) {
        scope.network = outer->network;
        scope.subnet = outer->subnet;
        scope.match = outer->match;
        scope.behind = outer->behind;
        scope.part = outer->part;
        scope.names_hosts = outer->names_hosts;
        scope.denies_unknown = outer->denies_unknown;
        scope.allows_leasequery = outer->allows_leasequery;
        scope.params = outer->params;
        scope.vendor_space = outer->vendor_space;
    }
    return scope;
}

/* --- times --- */

static bool read_seconds(struct dhcpd_import *in, struct dhcpd_statement *s, uint64_t *ret_seconds)
{
    if (s->n_words == 2 && dhcpd_is(s, 1, "-1")) {
        *ret_seconds = UINT32_MAX; /* infinite */
        return true;
    }
    return s->n_words == 2 &&
           values_parse_number(dhcpd_decimal(in->plan, s, 1), UINT32_MAX, ret_seconds);
}

static void take_seconds(struct dhcpd_import *in, struct dhcpd_statement *s, uint64_t *ret_seconds)
{
    if (!read_seconds(in, s, ret_seconds)) {
        plan_note(in->plan, PLAN_PROBLEM, s->line, "%s: expected seconds", s->words[0]);
    }
}

void dhcpd_inherit_times(struct dhcpd_scope *scope, const struct dhcpd_scope *outer)
{
    scope->default_s = scope->default_s == DHCPD_UNSET ? outer->default_s : scope->default_s;
    scope->min_s = scope->min_s == DHCPD_UNSET ? outer->min_s : scope->min_s;
    scope->max_s = scope->max_s == DHCPD_UNSET ? outer->max_s : scope->max_s;
    scope->given.preferred =
        scope->given.preferred == nullptr ? outer->given.preferred : scope->given.preferred;
}

static uint64_t inherited_time(const struct dhcpd_scope *scope, size_t offset, uint64_t otherwise)
{
    for (; scope != nullptr; scope = scope->outer) {
        uint64_t value = 0;

        memcpy(&value, (const char *)scope + offset, sizeof value);
        if (value != DHCPD_UNSET) {
            return value;
        }
    }
    return otherwise;
}

/* dhcpd -6 has no minimum or maximum lease time. */
static void resolve_times6(struct dhcpd_import *in, struct dhcpd_scope *scope, uint64_t usual)
{
    struct plan_scope *given = &scope->given;

    scope->min_s = scope->max_s = DHCPD_UNSET;
    if (scope->default_s != DHCPD_UNSET || scope->kind == DHCPD_TOP) {
        given->lease_time = given->min_lease_time = given->max_lease_time =
            plan_duration(in->plan, usual);
    }
    if (given->preferred == nullptr && scope->kind == DHCPD_TOP) {
        given->preferred = plan_usual_preferred;
    }
}

void dhcpd_resolve_times(struct dhcpd_import *in, struct dhcpd_scope *scope)
{
    uint64_t max = inherited_time(scope, offsetof(struct dhcpd_scope, max_s), MAX_S);
    uint64_t min =
        inherited_time(scope, offsetof(struct dhcpd_scope, min_s), max < MIN_S ? max : MIN_S);
    uint64_t usual = inherited_time(scope, offsetof(struct dhcpd_scope, default_s), DEFAULT_S);
    bool is_set = scope->default_s != DHCPD_UNSET || scope->min_s != DHCPD_UNSET ||
                  scope->max_s != DHCPD_UNSET;

    if (plan_is_ipv6(in->plan)) {
        resolve_times6(in, scope, usual);
        return;
    }
    if (!is_set && scope->kind != DHCPD_TOP) {
        return;
    }
    usual = usual > max ? max : usual;
    usual = usual < min ? min : usual;
    scope->given.lease_time = plan_duration(in->plan, usual);
    scope->given.min_lease_time = plan_duration(in->plan, min > 0 ? min : 1);
    scope->given.max_lease_time = plan_duration(in->plan, max < min ? min : max);
}

void dhcpd_peek_limits(
    struct dhcpd_import *in, struct dhcpd_statement *list, struct dhcpd_limits *limits)
{
    for (struct dhcpd_statement *s = list; s != nullptr; s = s->next) {
        if (dhcpd_is(s, 0, "max-lease-time")) {
            (void)read_seconds(in, s, &limits->max_s);
        } else if (dhcpd_is(s, 0, "min-lease-time")) {
            (void)read_seconds(in, s, &limits->min_s);
        }
    }
}

static void note_cut_time(struct dhcpd_import *in, const struct dhcpd_scope *scope, unsigned line)
{
    const uint64_t max = inherited_time(scope, offsetof(struct dhcpd_scope, max_s), MAX_S);
    const struct dhcpd_limits *l = in->limits;

    if (scope->default_s == DHCPD_UNSET || scope->max_s != DHCPD_UNSET || scope->default_s <= max) {
        return;
    }
    while (l != nullptr && (l->max_s == DHCPD_UNSET || l->max_s <= max)) {
        l = l->next;
    }
    if (l != nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            line,
            "default-lease-time: it is cut to %s in all subnets, although some have a longer "
            "max-lease-time",
            plan_duration(in->plan, max));
    }
}

void dhcpd_resolve_times_at(
    struct dhcpd_import *in, struct dhcpd_scope *scope, struct ip4 address, unsigned line)
{
    const struct dhcpd_scope *outer = scope->outer;
    const struct dhcpd_limits *l = ip4_is_any(address) ? nullptr : in->limits;
    struct dhcpd_scope subnet = dhcpd_scope_in(outer, DHCPD_SUBNET, nullptr);

    while (l != nullptr && !ip4_prefix_contains(l->prefix, address)) {
        l = l->next;
    }
    if (l != nullptr) {
        subnet.min_s = l->min_s;
        subnet.max_s = l->max_s;
    } else if (ip4_is_any(address) && scope->subnet == nullptr) {
        note_cut_time(in, scope, line);
    }
    scope->outer = &subnet;
    dhcpd_resolve_times(in, scope);
    scope->outer = outer;
}

static bool take_time(struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    uint64_t seconds = DHCPD_UNSET;

    if (dhcpd_is(s, 0, "preferred-lifetime")) {
        take_seconds(in, s, &seconds);
        scope->given.preferred = seconds == DHCPD_UNSET || !plan_is_ipv6(in->plan)
                                     ? nullptr
                                     : plan_duration(in->plan, seconds);
    } else if (dhcpd_is(s, 0, "default-lease-time")) {
        take_seconds(in, s, &scope->default_s);
    } else if (dhcpd_is(s, 0, "max-lease-time")) {
        take_seconds(in, s, &scope->max_s);
    } else if (dhcpd_is(s, 0, "min-lease-time")) {
        take_seconds(in, s, &scope->min_s);
    } else {
        return false;
    }
    return true;
}

/* --- boot fields --- */

static void take_next_server(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    struct ip4 address = IP4_ANY;

    if (ip4_parse(dhcpd_word(s, 1), &address)) {
        scope->given.boot.next_server = dhcpd_word(s, 1);
    } else {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            s->line,
            "next-server of %s: %s is no address; write the address that the old server finds "
            "for it",
            scope->subject,
            dhcpd_word(s, 1));
        plan_set_missing_option(in->plan, PLAN_MISSING_NEXT_SERVER);
    }
}

static bool take_boot_value(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    if (plan_is_ipv6(in->plan)) { /* dhcpd -6 accepts and ignores them */
        return dhcpd_is(s, 0, "next-server") || dhcpd_is(s, 0, "filename") ||
               dhcpd_is(s, 0, "server-name");
    }
    if (dhcpd_is(s, 0, "next-server")) {
        take_next_server(in, s, scope);
    } else if (dhcpd_is(s, 0, "filename") && dhcpd_word(s, 1)[0] == '\0') {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            s->line,
            "the empty filename of %s: they had no boot file, and now get that of an enclosing "
            "scope, if there is one; write boot-file only for the clients that need it",
            scope->subject);
    } else if (dhcpd_is(s, 0, "filename")) {
        scope->given.boot.boot_file = dhcpd_word(s, 1);
    } else if (dhcpd_is(s, 0, "server-name")) {
        scope->given.boot.server_name = dhcpd_word(s, 1);
    } else {
        return false;
    }
    return true;
}

/* --- other parameters --- */

static bool is_true(struct dhcpd_statement *s)
{
    return dhcpd_is(s, 1, "on") || dhcpd_is(s, 1, "true") || dhcpd_is(s, 1, "1");
}

bool dhcpd_is_off(struct dhcpd_statement *s)
{
    return dhcpd_is(s, 1, "off") || plan_is_off_value(dhcpd_word(s, 1));
}

static bool is_permit(struct dhcpd_statement *s)
{
    return dhcpd_is(s, 0, "allow") || dhcpd_is(s, 0, "deny") || dhcpd_is(s, 0, "ignore");
}

static bool is_bootp(struct dhcpd_statement *s)
{
    return is_permit(s) && dhcpd_is(s, 1, "bootp");
}

static bool take_bootp_param(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_params *h)
{
    uint64_t seconds = DHCPD_UNSET;

    if (dhcpd_is(s, 0, "dynamic-bootp-lease-length")) {
        take_seconds(in, s, &seconds);
        h->bootp_lease_time = seconds == DHCPD_UNSET ? nullptr : plan_duration(in->plan, seconds);
        return true;
    }
    if (is_bootp(s)) {
        h->bootp = dhcpd_is(s, 0, "allow") ? "static" : "none";
        return true;
    }
    return false;
}

/* Imports a network-wide parameter. Returns false for any other statement, and in a pool, class or
 * host. */
static bool take_network_param(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    struct dhcpd_params *h = &scope->params;

    if (scope->kind == DHCPD_POOL || scope->kind == DHCPD_CLASS || scope->kind == DHCPD_HOST) {
        return false;
    }
    if (dhcpd_is(s, 0, "server-identifier")) {
        h->server_identifier = dhcpd_word(s, 1);
    } else if (dhcpd_is(s, 0, "always-broadcast")) {
        h->always_broadcast = is_true(s) ? "yes" : "no";
    } else if (dhcpd_is(s, 0, "ping-check")) {
        h->conflict_detection = is_true(s) ? "yes" : "no";
    } else if (dhcpd_is(s, 0, "ignore-client-uids")) {
        h->match_client_id = is_true(s) ? "no" : "yes";
    } else if (dhcpd_is(s, 0, "echo-client-id")) {
        h->echo_client_id = is_true(s) ? "yes" : "no";
    } else {
        return take_bootp_param(in, s, h);
    }
    return true;
}

/* Returns true for a statement that allows or denies unknown clients. */
static bool is_about_unknown(struct dhcpd_statement *s)
{
    return dhcpd_is(s, 0, "boot-unknown-clients") ||
           (is_permit(s) && (dhcpd_is(s, 1, "unknown-clients") || dhcpd_is(s, 1, "unknown")));
}

static bool is_unknown_denied(struct dhcpd_statement *s)
{
    return dhcpd_is(s, 0, "boot-unknown-clients") ? !is_true(s) : !dhcpd_is(s, 0, "allow");
}

/* Matches "deny dynamic bootp clients". Without it, a pool also serves BOOTP. */
static bool is_for_no_bootp(struct dhcpd_statement *s)
{
    return is_permit(s) && !dhcpd_is(s, 0, "allow") &&
           (dhcpd_is(s, 1, "bootp") || dhcpd_is(s, 1, "dynamic"));
}

static void take_probation(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_params *h)
{
    uint64_t seconds = 0;

    take_seconds(in, s, &seconds);
    h->probation = seconds == 0 ? nullptr : plan_duration(in->plan, seconds);
}

static bool take_param(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    if (dhcpd_is(s, 0, "authoritative")) {
        scope->authoritative = "yes";
    } else if (dhcpd_is(s, 0, "not") && dhcpd_is(s, 1, "authoritative")) {
        scope->authoritative = "no";
    } else if (dhcpd_is(s, 0, "use-host-decl-names")) {
        scope->names_hosts = is_true(s);
    } else if (scope->kind == DHCPD_TOP && dhcpd_is(s, 0, "abandon-lease-time")) {
        take_probation(in, s, &scope->params);
    } else if (dhcpd_is(s, 0, "vendor-option-space")) {
        scope->vendor_space = dhcpd_word(s, 1);
    } else if (scope->kind != DHCPD_POOL && is_about_unknown(s)) {
        scope->denies_unknown = is_unknown_denied(s);
    } else if ((dhcpd_is(s, 0, "deny") || dhcpd_is(s, 0, "ignore")) && dhcpd_is(s, 1, "booting")) {
        scope->is_blocked = true;
    } else if (scope->kind == DHCPD_POOL && is_for_no_bootp(s)) {
        scope->serves_bootp = false;
    } else {
        return take_network_param(in, s, scope);
    }
    return true;
}

static bool is_set_to(const char *param, const char *value)
{
    return param != nullptr && strcmp(param, value) == 0;
}

/* Returns true for a permit that only repeats the network's value, or has no effect. */
static bool is_usual(struct dhcpd_statement *s, const struct dhcpd_scope *scope)
{
    const bool allows = dhcpd_is(s, 0, "allow");

    if (is_bootp(s)) {
        return allows != is_set_to(scope->params.bootp, "none");
    }
    if (dhcpd_is(s, 1, "declines") || dhcpd_is(s, 1, "duplicates")) {
        return allows;
    }
    return is_permit(s) && (dhcpd_is(s, 1, "booting") || dhcpd_is(s, 1, "client-updates"));
}

static const char of_network[] = "here it is the same for a whole network; write it there";

/* Reports a switch of a pool, class or host that differs from that of the network. Returns false
 * for other statements. */
static bool take_narrow_switch(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *scope)
{
    const struct dhcpd_params *h = &scope->params;

    const struct {
        const char *word;
        bool is_on;
    } switches[] = {
        { "always-broadcast",   is_set_to(h->always_broadcast,    "yes") },
        { "echo-client-id",     !is_set_to(h->echo_client_id,     "no")  },
        { "ignore-client-uids", is_set_to(h->match_client_id,     "no")  },
        { "ping-check",         !is_set_to(h->conflict_detection, "no")  },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(switches); i++) {
        if (!dhcpd_is(s, 0, switches[i].word)) {
            continue;
        }
        if (is_true(s) != switches[i].is_on) {
            plan_note(
                in->plan,
                PLAN_LEFT_OUT,
                s->line,
                "%s of %s: %s",
                s->text,
                scope->subject,
                of_network);
        }
        return true;
    }
    return false;
}

/* dhcpd judges a DHCPv4 leasequery in the scope of the subnet of its giaddr, else at the top. */
static void take_leasequery(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    const bool allows = dhcpd_is(s, 0, "allow");

    if (!plan_is_ipv6(in->plan) && scope->kind <= DHCPD_SUBNET) {
        scope->allows_leasequery = allows;
    } else if (allows && !scope->allows_leasequery) {
        plan_note(in->plan, PLAN_LEFT_OUT, s->line, "allow leasequery: %s", plan_lost_leasequery);
    } else if (!allows && scope->allows_leasequery) {
        s->subject = scope->subject;
    }
}

static void take(struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    if (dhcpd_is(s, 0, "option") || dhcpd_is(s, 0, "supersede")) {
        dhcpd_take_option(in, s, scope);
    } else if (is_permit(s) && dhcpd_is(s, 1, "leasequery")) {
        take_leasequery(in, s, scope);
    } else if (dhcpd_is(s, 1, "=") && strncmp(s->words[0], "ddns-", 5) != 0) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            s->line,
            "%s of %s: its value is worked out for each client; write one value",
            s->words[0],
            scope->subject);
        plan_set_missing_option(
            in->plan, dhcpd_is(s, 0, "next-server") ? PLAN_MISSING_NEXT_SERVER : 0);
    } else if (dhcpd_is(s, 0, "include")) {
        plan_note(
            in->plan,
            strstr(dhcpd_word(s, 1), ".key") != nullptr ? PLAN_UNRELATED : PLAN_LEFT_OUT,
            s->line,
            "the file %s: what it gives to %s is missing here; add that file, and import again",
            dhcpd_word(s, 1),
            scope->subject);
        plan_set_grave(in->plan);
    } else if (
        !take_time(in, s, scope) && !take_boot_value(in, s, scope) && !take_param(in, s, scope) &&
        !is_usual(s, scope) && !take_narrow_switch(in, s, scope)) {
        s->subject = scope->subject;
    }
}

void dhcpd_take_statement(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope)
{
    if (!s->is_block) {
        take(in, s, scope);
    }
}

void dhcpd_take_statements(
    struct dhcpd_import *in, struct dhcpd_statement *list, struct dhcpd_scope *scope)
{
    for (; list != nullptr; list = list->next) {
        dhcpd_take_statement(in, list, scope);
    }
}

/* --- statements that are not imported --- */

static const char of_declines[] =
    "a declined address goes into quarantine here; limits: declines bounds their number";
static const char of_duplicates[] =
    "each client identifier of a MAC address has its own lease here; write limits: "
    "leases-per-hw-address";
static const char of_ports[] = "the nodes use only the standard ports of DHCP";
static const char of_roaming[] =
    "a client that moves to another network keeps its old lease here until that expires";

static const struct plan_unread unread_keys[] = {
    /* these values are ours */
    { "local-port 67", nullptr },
    { "local-port 547", nullptr },
    { "remote-port 68", nullptr },
    { "remote-port 546", nullptr },
    { "prefix-length-mode prefer", nullptr },
    /* clients notice these */
    { "adaptive-lease-time-threshold",
     "leases get no shorter when a pool fills; shorten lease-time if the pool runs out" },
    { "allow bootp", of_network },
    { "append", "write the whole list as an option" },
    { "deny bootp", of_network },
    { "deny declines", of_declines },
    { "deny duplicates", of_duplicates },
    { "default", "write it as an option" },
    { "execute*", plan_lost_script },
    { "get-lease-hostnames",
     "they were told the name that DNS has for their address; write a hostname into the "
      "reservations that need one" },
    { "ignore bootp", of_network },
    { "ignore declines", of_declines },
    { "ignore duplicates", of_duplicates },
    { "infinite-is-reserved",
     "a client that asks for an infinite lease gets no reservation by that; add one for it" },
    { "!ldap-server",
     "the hosts and subnets in LDAP are missing here; import the file that ldap-debug-file "
      "names" },
    { "lease",
     "their number is not limited here; write limits: leases-per-circuit into the network where "
      "it counts the clients behind a port" },
    { "limit-*", "here an IA has an address in each subnet, or one prefix" },
    { "local-port", of_ports },
    { "min-secs", "they are answered at once; write delay-threshold into the network" },
    { "omapi-port",
     "hosts that programs have added by OMAPI are only in dhcpd.leases, and get no reservation "
      "here; copy them into this file, and let the programs use the API (API.md)" },
    { "one-lease-per-client", of_roaming },
    { "prefix-length-mode", "a router gets a prefix of the nearest length that a pool has" },
    { "prepend", "write the whole list as an option" },
    { "release-on-roam", of_roaming },
    { "remote-port", of_ports },
    { "spawn", "a client that lacks this value was not in the class, and can be in it here" },
    { "use-lease-addr-for-default-route",
     "each client was given its own address as its router; write routers" },
    /* these affect no client, or match our behavior */
    { "abandon-lease-time", nullptr }, /* dhcpd reads it only at the top */
    { "always-reply-rfc1048", nullptr },
    { "check-secs-byte-order", nullptr },
    { "db-time-format", nullptr },
    { "ddns-*", nullptr }, /* dns.c reports those that are in effect */
    { "delayed-ack", nullptr },
    { "dhcp-cache-threshold", nullptr },
    { "dhcpv6-*", nullptr },
    { "do-forward-updates", nullptr },
    { "dont-use-fsync", nullptr },
    { "failover", nullptr },
    { "fixed-address6", nullptr },
    { "fixed-prefix6", nullptr },
    { "interface", nullptr },
    { "key", nullptr },
    { "ldap-*", nullptr },
    { "lease-*", nullptr },
    { "local-*", nullptr },
    { "log*", nullptr },
    { "max-ack-delay", nullptr },
    { "omapi-*", nullptr },
    { "pid-file-name", nullptr },
    { "ping-*", nullptr },
    { "server-duid", nullptr },
    { "server-id-check", nullptr },
    { "set", nullptr },
    { "site-option-space", nullptr },
    { "stash-agent-options", nullptr },
    { "unset", nullptr },
    { "update-*", nullptr },
    { .word = nullptr },
};

void dhcpd_note_rest(struct dhcpd_import *in, struct dhcpd_statement *s)
{
    for (; s != nullptr; s = s->next) {
        bool is_nothing = s->n_words == 2 && dhcpd_is_off(s);

        if (s->subject != nullptr && !s->is_read && !is_nothing) {
            plan_note_unread(in->plan, unread_keys, s->line, s->text, s->subject);
        }
        dhcpd_note_rest(in, s->inside);
    }
}

/* Marks the statements of an "on commit" block and the like for dhcpd_note_rest(). They affect
 * clients only through scripts. */
static void take_events(struct dhcpd_statement *s, const char *subject)
{
    for (; s != nullptr; s = s->next) {
        s->subject = s->is_block ? nullptr : subject;
        take_events(s->inside, subject);
    }
}

static bool runs_script(struct dhcpd_statement *s)
{
    while (s != nullptr && strncmp(s->words[0], "execute", strlen("execute")) != 0 &&
           !runs_script(s->inside)) {
        s = s->next;
    }
    return s != nullptr;
}

void dhcpd_note_block(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *scope)
{
    static const char *const quiet[] = { "lease",    "option", "key",  "zone",
                                         "failover", "if",     "else", "elsif" };

    if (dhcpd_is(s, 0, "on")) {
        take_events(s->inside, scope->subject);
        if (s->inside != nullptr && !runs_script(s->inside)) { /* a script has its own note */
            plan_note(
                in->plan,
                PLAN_LEFT_OUT,
                s->line,
                "on %s: its statements do not run here; let a hook do their work (MONITORING.md)",
                dhcpd_word(s, 1));
        }
        return;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(quiet); i++) {
        if (dhcpd_is(s, 0, quiet[i])) {
            return;
        }
    }
    plan_note(
        in->plan,
        PLAN_LEFT_OUT,
        s->line,
        "%s, with everything in its block, which %s had%s",
        s->text,
        scope->subject,
        dhcpd_is(s, 0, "switch") ? ": write it as if and elsif, and import again" : "");
}
