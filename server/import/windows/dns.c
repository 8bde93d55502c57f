#include "server/import/plan/dns.h"

#include <stdlib.h>
#include <string.h>

#include "proto/settings.h"
#include "server/import/windows/parts.h"
#include "storage/settings/names.h"

/* Imports the DDNS settings of Windows. Its DNS server accepts updates only with Kerberos. With an
 * account the names stay in their zone; without one they move to a subdomain of the nodes. */

/* The DDNS flags, which Windows stores as the value of option 81. */
constexpr int FLAG_UPDATES = 0x01;
constexpr int FLAG_NAME_PROTECTION = 0x20;
constexpr int FLAG_NO_PTR = 0x40;

struct updates {
    unsigned line; /* 0: DDNS is off */
    bool protects, without_reverse;
};

/* Returns the DDNS settings of the server or scope @n, or @outer if it has none. */
static struct updates updates_of(struct tree *n, struct updates outer)
{
    struct tree *settings = tree_child(n, "DnsSettings");
    const char *when = tree_text(settings, "DynamicUpdates");

    if (when != nullptr) {
        settings->is_reported = true;
    }
    for (struct tree *o = tree_child(tree_child(n, "OptionValues"), "OptionValue"); o != nullptr;
         o = tree_next_sibling(o)) {
        if (tree_text_is(o, "OptionId", "81") && tree_text(o, "VendorClass") == nullptr &&
            tree_text(o, "Value") != nullptr) {
            unsigned long flags = strtoul(tree_text(o, "Value"), nullptr, 0);

            return (struct updates){ (flags & FLAG_UPDATES) != 0 ? o->line : 0,
                                     (flags & FLAG_NAME_PROTECTION) != 0,
                                     (flags & FLAG_NO_PTR) != 0 };
        }
    }
    if (when != nullptr) {
        return (struct updates){ plan_is_off_value(when) ? 0 : settings->line,
                                 tree_text_is(settings, "NameProtection", "true"),
                                 tree_text_is(settings, "DisableDnsPtrRRUpdate", "true") };
    }
    return outer;
}

/* Returns the account as USER@DOMAIN, or nullptr if there is no usable one. Windows may name the
 * domain by its NetBIOS name, for which @domain stands in. */
static const char *account_of(struct windows_import *in, const char *domain)
{
    struct tree *credential = tree_child(in->server, "DnsCredential");
    const char *user = tree_text(credential, "UserName");
    const char *own = tree_text(credential, "DomainName");
    char account[NAMES_ACCOUNT_MAX];

    if (in->options->account != nullptr || user == nullptr) {
        return in->options->account;
    }
    user = strchr(user, '\\') == nullptr ? user : strrchr(user, '\\') + 1;
    if (strchr(user, '@') == nullptr) {
        user = plan_text(
            in->plan, "%s@%s", user, own != nullptr && strchr(own, '.') != nullptr ? own : domain);
    }
    return names_parse_account(bytes_of_text(user), account) ? plan_text(in->plan, "%s", account)
                                                             : nullptr;
}

/* The file does not name the domain controllers, but they are usually the clients' DNS servers.
 * Returns false if @domain has none. */
static bool take_controllers(struct plan *p, const struct plan_subnet *subnet, const char *domain)
{
    const struct plan_option *o = plan_option_of(&subnet->scope, OPTION_DOMAIN_NAME_SERVERS);
    struct plan_dns_zone *z = plan_dns_zone(p, domain);

    o = o != nullptr ? o : plan_option_of(&p->global, OPTION_DOMAIN_NAME_SERVERS);
    if (z != nullptr && z->servers == nullptr && o != nullptr) {
        for (unsigned i = 0; i < o->n_items && i < NAMES_SERVERS_MAX; i++) {
            plan_add_dns_server(p, z, o->items[i], nullptr, o->line);
        }
    }
    return z != nullptr && z->servers != nullptr;
}

static void take_scope(struct windows_import *in, struct plan_subnet *subnet, struct updates u)
{
    struct plan *p = in->plan;
    const char *given = plan_domain_of(p, subnet);
    const char *domain = given == nullptr ? nullptr : plan_dns_name(p, given);
    struct plan_dns_config config = { .line = u.line, .without_reverse = u.without_reverse };

    config.account = domain == nullptr ? nullptr : account_of(in, domain);
    if (config.account != nullptr && take_controllers(p, subnet, domain)) {
        config.domain = domain;
        config.is_updated = true;
    } else if (domain != nullptr) {
        config.domain = plan_text(p, "dhcp.%s", domain);
        config.moved_from = domain;
        config.advice = "leasehold names forward windows prints the conditional forwarder";
    }
    plan_set_dns_config(p, subnet, config);
    if (u.protects) {
        plan_note(
            p,
            PLAN_CHANGED,
            u.line,
            "name protection: a second client with the same name gets a number here, and the name "
            "when the first does not answer; write taken: number under names to prevent that");
    }
}

/* Reports each reservation or policy, from @n on, that switches the updates of @outer on or off. */
static void note_exceptions(struct plan *p, struct tree *n, struct updates outer)
{
    for (; n != nullptr; n = tree_next_sibling(n)) {
        if (!n->is_reported && (updates_of(n, outer).line == 0) != (outer.line == 0)) {
            plan_note(
                p,
                PLAN_LEFT_OUT,
                n->line,
                "the DNS settings of a reservation or policy: all clients of a network have names "
                "here, or none");
        }
    }
}

static struct tree *policies_of(struct tree *n)
{
    return tree_text_is(n, "ActivatePolicies", "false")
               ? nullptr
               : tree_child(tree_child(n, "Policies"), "Policy");
}

void windows_take_dns(struct windows_import *in)
{
    struct updates of_server = updates_of(in->server, (struct updates){ .line = 0 });
    struct tree *credential = tree_child(in->server, "DnsCredential");

    for (const struct windows_scope *s = in->scopes; s != nullptr; s = s->next) {
        struct updates u = updates_of(s->node, of_server);

        if (u.line != 0) {
            take_scope(in, s->subnet, u);
        }
        note_exceptions(
            in->plan, tree_child(tree_child(s->node, "Reservations"), "Reservation"), u);
        note_exceptions(in->plan, policies_of(s->node), u);
    }
    note_exceptions(in->plan, policies_of(in->server), of_server);
    if (credential != nullptr) {
        credential->is_reported = true;
    }
}
