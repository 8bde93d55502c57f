#include <stdlib.h>
#include <string.h>

#include "server/config/values.h"
#include "server/import/kea/parts.h"
#include "server/import/plan/ipv6.h"

/* Imports the lifetimes and boot fields of a Kea scope, and reports what is not imported. */

static const char kea_lifetime[] = "7200"; /* Kea's default */

/* --- what is not imported --- */

static const char *library_of(struct tree *hook)
{
    const char *library = tree_text(hook, "library");

    return library == nullptr ? "" : library;
}

bool kea_has_hook(struct tree *dhcp4, const char *part)
{
    struct tree *hook = tree_list(dhcp4, "hooks-libraries");

    while (hook != nullptr && strstr(library_of(hook), part) == nullptr) {
        hook = hook->next;
    }
    return hook != nullptr;
}

/* Imports the hook for leasequery, if it has IPv4 requesters. */
static bool take_requesters(struct kea_import *in, struct tree *hook)
{
    struct tree *parameters = tree_child(hook, "parameters");
    struct tree *first = plan_is_ipv6(in->plan) ? nullptr : tree_list(parameters, "requesters");

    for (const struct tree *i = first; i != nullptr; i = i->next) {
        struct ip4_prefix prefix = { .length = 32 };

        if (ip4_parse(i->text, &prefix.network) || ip4_prefix_parse(i->text, &prefix)) {
            plan_add_requestor(in->plan, prefix);
        } else {
            plan_note(
                in->plan,
                PLAN_LEFT_OUT,
                i->line,
                "the requester %s of leasequery: expected an IPv4 address or prefix",
                i->text);
        }
    }
    if (first == nullptr) {
        return false;
    }
    plan_note_requestors(in->plan, hook->line);
    if (tree_text_is(tree_child(parameters, "advanced"), "bulk-query-enabled", "true")) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            hook->line,
            "bulk leasequery: in IPv4 the nodes answer only single queries");
    }
    hook->is_reported = true;
    return true;
}

/* Reports a hook library. Those without a text do what the nodes do by themselves. */
static void note_hook(struct kea_import *in, struct tree *hook)
{
    const struct plan_unread known[] = {
        { "run_script",  plan_lost_script                                                       },
        { "_ha.",        nullptr                                                                },
        { "_cmds",       nullptr                                                                },
        { "legal_log",   "the lease history (SQL.md) tells who had an address instead"          },
        { "perfmon",     nullptr                                                                },
        { "_rbac.",      "give each user a token with a role instead (API.md)"                  },
        { "lease_query", plan_lost_leasequery                                                   },
        { "ddns_tuning", "a client has the name of its reservation here, else its own"          },
        { "gss_tsig",    "write account under names, and store its keytab (NAMES.md)"           },
        { "mysql",       nullptr                                                                },
        { "pgsql",       nullptr                                                                },
        { "host_cache",  nullptr                                                                },
        { "ping_check",  nullptr                                                                },
        { "_bootp.",     nullptr                                                                },
        { "",            "where it changes what clients get, write that as options and classes" },
    };
    const struct plan_unread *k = known;

    if (strstr(library_of(hook), "lease_query") != nullptr && take_requesters(in, hook)) {
        return;
    }
    while (strstr(library_of(hook), k->word) == nullptr) {
        k++;
    }
    plan_note(
        in->plan,
        k->text == nullptr ? PLAN_UNRELATED : PLAN_LEFT_OUT,
        hook->line,
        "the hook %s%s%s",
        library_of(hook),
        k->text == nullptr ? "" : ": ",
        k->text == nullptr ? "" : k->text);
    hook->is_reported = true;
}

/* How to report parameters that are not imported; see struct plan_unread. */
static const struct plan_unread unread_keys[] = {
    /* these supply client configuration from other sources */
    { "!hosts-database*", "the reservations in it are missing here: write them into the file" },
    { "!config-control",
     "the subnets and options in its databases are missing here: save what config-get prints, and "
      "import that" },
    { "ddns-replace-client-name",
     "the names that Kea makes for clients are missing here: write a hostname into the "
      "reservations that need one" },
    { "4o6-*", "clients that ask by DHCPv6 (RFC 7341) are not served: keep Kea for them" },
    { "excluded-prefixes", "write exclude into the pool of the prefix" },
    { "relay-supplied-options",
     "of what relays supply, only the options that IANA lists are passed on here" },
    { "early-global-reservations-lookup",
     "the reservations at the top put their clients into classes, such as DROP, only where "
      "\"reservations-global\" is true" },
    { "adaptive-lease-time-threshold",
     "leases get no shorter when a pool fills; shorten lease-time if the pool runs out" },
    /* these affect no client, or match our behavior */
    { "allocator", nullptr },
    { "cache-*", nullptr },
    { "calculate-tee-times", nullptr },
    { "comment", nullptr },
    { "control-socket*", nullptr },
    { "csv-format", nullptr },
    { "data-directory", nullptr },
    { "ddns-*", nullptr },
    { "dhcp-ddns", nullptr },
    { "dhcp-queue-control", nullptr },
    { "dhcp4o6-port", nullptr },
    { "expired-leases-processing", nullptr },
    { "generated-prefix", nullptr },
    { "hostname-char*", nullptr },
    { "id", nullptr },
    { "interface*", nullptr },
    { "ip-reservations-unique", nullptr },
    { "lease-database", nullptr },
    { "loggers", nullptr },
    { "mac-sources", nullptr },
    { "max-preferred-lifetime", nullptr },
    { "max-queue-size", nullptr },
    { "metadata", nullptr },
    { "min-preferred-lifetime", nullptr },
    { "multi-threading", nullptr },
    { "ncr-*", nullptr },
    { "offer-lifetime", nullptr },
    { "override-*", nullptr },
    { "parked-packet-limit", nullptr },
    { "pd-allocator", nullptr },
    { "pool-id", nullptr },
    { "replace-client-name", nullptr },
    { "reservation*", nullptr },
    { "sanity-checks", nullptr },
    { "sender-*", nullptr },
    { "server-*", nullptr },
    { "stash-agent-options", nullptr },
    { "statistic-*", nullptr },
    { "store-extended-info", nullptr },
    { "t1-percent", nullptr },
    { "t2-percent", nullptr },
    { "user-context", nullptr },
    { .word = nullptr },
};

void kea_note_rest(struct kea_import *in, struct tree *dhcp4)
{
    for (struct tree *hook = tree_list(dhcp4, "hooks-libraries"); hook != nullptr;
         hook = hook->next) {
        note_hook(in, hook);
    }
    tree_note_rest(in->plan, dhcp4, unread_keys);
}

/* --- times and boot fields --- */

const char *kea_duration(struct kea_import *in, struct tree *o, const char *key)
{
    const char *text = tree_text(o, key);
    char *end = nullptr;
    double seconds = text == nullptr ? 0 : strtod(text, &end);

    if (text != nullptr && (*end != '\0' || !(seconds >= 0))) {
        plan_note(in->plan, PLAN_PROBLEM, tree_child(o, key)->line, "%s: expected seconds", key);
        return nullptr;
    }
    return seconds < 1
               ? nullptr
               : plan_duration(in->plan, seconds > UINT32_MAX ? UINT32_MAX : (uint64_t)seconds);
}

static const char *first_of(const char *a, const char *b, const char *c)
{
    return a != nullptr ? a : b != nullptr ? b : c;
}

/* Returns T1 or T2: a duration, or a percentage of the lease time with "calculate-tee-times"; or
 * nullptr. */
static const char *timer(
    struct kea_import *in, struct tree *o, const char *time_key, const char *part_key)
{
    const char *time = kea_duration(in, o, time_key);
    double part = tree_text(o, part_key) == nullptr ? 0 : strtod(tree_text(o, part_key), nullptr);
    unsigned permille = part > 0 && part < 1 ? (unsigned)(part * 1000 + 0.5) : 0;
    bool is_worked_out = plan_is_ipv6(in->plan) ? !tree_text_is(o, "calculate-tee-times", "false")
                                                : tree_text_is(o, "calculate-tee-times", "true");

    if (time != nullptr || permille == 0 || !is_worked_out) {
        return time;
    }
    return permille % 10 == 0 ? plan_text(in->plan, "%u%%", permille / 10)
                              : plan_text(in->plan, "%u.%u%%", permille / 10, permille % 10);
}

static void inherit_times(struct plan *p, struct tree *o, struct tree *outer)
{
    static const char *const keys[] = { "valid-lifetime",
                                        "min-valid-lifetime",
                                        "max-valid-lifetime" };
    bool sets_one = false;

    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        sets_one = sets_one || tree_child(o, keys[i]) != nullptr;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(keys) && sets_one; i++) {
        const struct tree *value = tree_child(outer, keys[i]);

        if (value != nullptr && tree_child(o, keys[i]) == nullptr) {
            (void)tree_add(p, o, keys[i], value->text, value->line);
        }
    }
}

void kea_resolve_times(struct plan *p, struct tree *dhcp4)
{
    if (tree_child(dhcp4, "valid-lifetime") == nullptr) {
        (void)tree_add(p, dhcp4, "valid-lifetime", kea_lifetime, dhcp4->line);
    }
    for (struct tree *s = kea_subnets(p, dhcp4); s != nullptr; s = s->next) {
        inherit_times(p, s, dhcp4);
    }
    for (struct tree *n = tree_list(dhcp4, "shared-networks"); n != nullptr; n = n->next) {
        for (struct tree *s = kea_subnets(p, n); s != nullptr; s = s->next) {
            inherit_times(p, s, n);
            inherit_times(p, s, dhcp4);
        }
        inherit_times(p, n, dhcp4);
    }
}

/* Sets all three lease times or none: a missing one equals one that is set. */
static void take_times(struct kea_import *in, struct tree *o, struct plan_scope *scope)
{
    const char *usual = kea_duration(in, o, "valid-lifetime");
    const char *min = kea_duration(in, o, "min-valid-lifetime");
    const char *max = kea_duration(in, o, "max-valid-lifetime");

    scope->lease_time = first_of(usual, min, max);
    scope->min_lease_time = first_of(min, usual, max);
    scope->max_lease_time = first_of(max, usual, min);
    if (plan_is_ipv6(in->plan)) {
        scope->preferred = first_of(
            kea_duration(in, o, "preferred-lifetime"),
            scope == &in->plan->global ? plan_usual_preferred : nullptr,
            nullptr);
    }
    scope->renew_time = timer(in, o, "renew-timer", "t1-percent");
    scope->rebind_time = timer(in, o, "rebind-timer", "t2-percent");
}

/* Kea writes 0.0.0.0 and "" for unset fields. */
struct plan_boot kea_boot(struct kea_import *in, struct tree *o)
{
    if (plan_is_ipv6(in->plan)) {
        return (struct plan_boot){ .next_server = nullptr };
    }

    struct plan_boot boot = {
        .next_server = tree_text(o, "next-server"),
        .boot_file = tree_text(o, "boot-file-name"),
        .server_name = tree_text(o, "server-hostname"),
    };
    struct ip4 address = IP4_ANY;

    if (boot.next_server != nullptr && !ip4_parse(boot.next_server, &address)) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            o->line,
            "next-server of %s: %s is no address",
            tree_subject(o),
            boot.next_server);
        plan_set_missing_option(in->plan, PLAN_MISSING_NEXT_SERVER);
    }
    if (boot.next_server != nullptr && ip4_is_any(address) &&
        in->plan->global.boot.next_server != nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "next-server 0.0.0.0 of %s: they had none, and get %s like all others; write "
            "next-server only into the subnets that need it",
            tree_subject(o),
            in->plan->global.boot.next_server);
    }
    boot.next_server = ip4_is_any(address) ? nullptr : boot.next_server;
    return boot;
}

void kea_take_scope(struct kea_import *in, struct tree *o, struct plan_scope *scope)
{
    take_times(in, o, scope);
    scope->boot = kea_boot(in, o);
    kea_take_options(in, o, &scope->options);
}
