#include "server/import/plan/dns.h"

#include <stdlib.h>

#include "server/import/windows/parts.h"

/* Imports the DDNS settings of Windows. Its DNS server accepts updates only with Kerberos, so the
 * clients get a subdomain for which the nodes are authoritative. */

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
        return (struct updates){ plan_is_off_value(when) ? 0 : settings->line,
                                 tree_text_is(settings, "NameProtection", "true"),
                                 tree_text_is(settings, "DisableDnsPtrRRUpdate", "true") };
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
    return outer;
}

static void take_scope(struct plan *p, struct plan_subnet *subnet, struct updates u)
{
    const char *domain = plan_domain_of(p, subnet);

    plan_set_dns_config(
        p,
        subnet,
        (struct plan_dns_config){
            .line = u.line,
            .domain = domain == nullptr ? nullptr : plan_text(p, "dhcp.%s", domain),
            .without_reverse = u.without_reverse,
            .advice = "they cannot update the DNS of Windows, where members of the domain write "
                      "their own names; leasehold names forward windows prints the conditional "
                      "forwarder" });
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
            take_scope(in->plan, s->subnet, u);
        }
        note_exceptions(
            in->plan, tree_child(tree_child(s->node, "Reservations"), "Reservation"), u);
        note_exceptions(in->plan, policies_of(s->node), u);
    }
    note_exceptions(in->plan, policies_of(in->server), of_server);
    if (credential == nullptr) {
        return;
    }
    credential->is_reported = true;
    if (tree_text(credential, "UserName") != nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            credential->line,
            "the account for updates of DNS is not used here; the records that it wrote stay until "
            "Windows scavenges them");
    }
}
