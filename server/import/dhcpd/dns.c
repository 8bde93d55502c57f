#include "server/import/plan/dns.h"

#include <string.h>

#include "server/config/values.h"
#include "server/import/dhcpd/parts.h"

/* Imports dhcpd's DDNS configuration: the ddns-* statements, zones and TSIG keys. */

/* The DDNS parameters in effect in a block. */
struct updates {
    struct plan_dns_config config; /* has the line of ddns-update-style */
    bool has_style, is_off, without_forward;
};

/* --- zones and keys, which are global wherever they are declared --- */

static void take_zone(struct plan *p, struct dhcpd_statement *block)
{
    static const char *const kinds[] = { "primary", "primary6", "secondary", "secondary6" };
    struct plan_dns_zone *z = plan_dns_zone(p, dhcpd_word(block, 1));

    for (unsigned k = 0; k < ARRAY_LENGTH(kinds) && z != nullptr; k++) {
        for (struct dhcpd_statement *s = block->inside; s != nullptr; s = s->next) {
            for (unsigned i = 1; dhcpd_is(s, 0, kinds[k]) && i < s->n_words; i++) {
                plan_add_dns_server(
                    p, z, dhcpd_is(s, i, ",") ? nullptr : s->words[i], nullptr, s->line);
            }
            z->key = dhcpd_is(s, 0, "key") ? dhcpd_word(s, 1) : z->key;
        }
    }
}

/* Reassembles an unquoted base64 secret, whose "=" padding the parser made separate words. */
static const char *secret_of(struct plan *p, struct dhcpd_statement *s)
{
    const char *secret = "";

    for (unsigned i = 1; i < s->n_words && i <= 3; i++) {
        secret = plan_text(p, "%s%s", secret, s->words[i]);
    }
    return secret;
}

static void take_key(struct plan *p, struct dhcpd_statement *block)
{
    struct plan_dns_key key = { .line = block->line, .name = dhcpd_word(block, 1) };

    for (struct dhcpd_statement *s = block->inside; s != nullptr; s = s->next) {
        if (dhcpd_is(s, 0, "algorithm")) {
            key.algorithm = dhcpd_word(s, 1);
        } else if (dhcpd_is(s, 0, "secret")) {
            key.secret = secret_of(p, s);
        }
    }
    plan_add_dns_key(p, key);
}

/* Returns true if the statement contains a secret, even in a key that has lost its braces. */
static bool has_secret(struct dhcpd_statement *s)
{
    for (unsigned i = 0; i < s->n_words; i++) {
        if (dhcpd_is(s, i, "secret") && !dhcpd_is_quoted(s, i)) {
            return true;
        }
    }
    return false;
}

/* --- statements --- */

/* Returns false for a statement that is not about DDNS, or whose value is an expression. */
static bool take_statement(struct plan *p, struct dhcpd_statement *s, struct updates *u)
{
    uint64_t seconds = 0;

    if (s->n_words != 2) {
        return false;
    }
    if (dhcpd_is(s, 0, "ddns-update-style")) {
        u->has_style = !dhcpd_is_off(s);
        u->config.line = s->line;
    } else if (dhcpd_is(s, 0, "ddns-updates")) {
        u->is_off = dhcpd_is_off(s);
    } else if (dhcpd_is(s, 0, "do-forward-updates")) {
        u->without_forward = dhcpd_is_off(s);
    } else if (dhcpd_is(s, 0, "do-reverse-updates")) {
        u->config.without_reverse = dhcpd_is_off(s);
    } else if (dhcpd_is(s, 0, "ddns-domainname")) {
        u->config.domain = s->words[1];
    } else if (
        dhcpd_is(s, 0, "ddns-ttl") && values_parse_number(s->words[1], INT32_MAX, &seconds)) {
        u->config.ttl = plan_duration(p, seconds);
    } else {
        return false;
    }
    return true;
}

/* Returns what differs here from a DDNS statement that `names` cannot express, or nullptr. */
static const char *loss_of(struct dhcpd_statement *s)
{
    static const char all_or_none[] = "all clients of a network have names here, or none";
    static const char of_source[] =
        "each node sends updates from its own address; let the DNS server take them from all";
    static const char of_conflicts[] = "a name that another client has in DNS is not overwritten "
                                       "here; the client gets a numbered one";

    static const struct {
        const char *word;
        bool is_switch; /* it matters only if it is off */
        const char *text;
    } words[] = {
        { "ddns-hostname",
         false,                               "a client is named by the hostname of its reservation here, else by what it sends" },
        { "ddns-domainname",           false, "a network has one zone here; write it under names"                                },
        { "ddns-ttl",                  false, "write one ttl under names"                                                        },
        { "ddns-local-address4",       false, of_source                                                                          },
        { "ddns-local-address6",       false, of_source                                                                          },
        { "ddns-updates",              true,  all_or_none                                                                        },
        { "do-forward-updates",        true,  all_or_none                                                                        },
        { "do-reverse-updates",        true,  "all clients of a network have PTR records here, or none"                          },
        { "ddns-guard-id-must-match",  true,  of_conflicts                                                                       },
        { "update-conflict-detection", true,  of_conflicts                                                                       },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(words); i++) {
        if (dhcpd_is(s, 0, words[i].word)) {
            return !words[i].is_switch || dhcpd_is_off(s) ? words[i].text : nullptr;
        }
    }
    if (dhcpd_is(s, 0, "ddns-rev-domainname") && !dhcpd_is(s, 1, "in-addr.arpa.") &&
        !dhcpd_is(s, 1, "in-addr.arpa")) {
        return "PTR records go only into the usual reverse zones here";
    }
    return nullptr;
}

static void note_statement(struct plan *p, struct dhcpd_statement *s)
{
    const char *loss = loss_of(s);

    if (loss != nullptr) {
        plan_note(p, PLAN_LEFT_OUT, s->line, "%s: %s", s->words[0], loss);
        s->is_read = true;
    }
    if (dhcpd_is(s, 0, "allow") && dhcpd_is(s, 1, "client-updates")) {
        plan_note(p, PLAN_LEFT_OUT, s->line, "allow client-updates: %s", plan_lost_client_updates);
    }
    if (dhcpd_is(s, 0, "update-static-leases")) {
        plan_note(
            p,
            dhcpd_is_off(s) ? PLAN_CHANGED : PLAN_TAKEN,
            s->line,
            "update-static-leases: hosts with an address and a host-name are in DNS here; a record "
            "of yours with that address is taken over, and one with another address stays");
        s->is_read = true;
    }
}

static void resolve_statement(struct plan *p, struct dhcpd_statement *s, const struct updates *u)
{
    s->is_read = s->is_read || has_secret(s); /* keeps secrets out of the notes */
    if (!s->is_read && u->has_style) {
        note_statement(p, s);
    }
}

static void take_subnet(struct plan *p, struct dhcpd_statement *s, struct updates u)
{
    struct ip4 address = IP4_ANY;
    struct plan_subnet *subnet =
        ip4_parse(dhcpd_word(s, 1), &address) ? plan_subnet_of(p, address) : nullptr;

    if (subnet == nullptr || !u.has_style || u.is_off ||
        (s->inside == nullptr && subnet->pools == nullptr)) {
        return;
    }
    if (u.without_forward) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            s->line,
            "the PTR records of the subnet %s, which had no forward updates: the nodes write both "
            "or none; write names for both (NAMES.md)",
            s->words[1]);
        return;
    }
    u.config.domain = u.config.domain == nullptr ? plan_domain_of(p, subnet) : u.config.domain;
    plan_set_dns_config(p, subnet, u.config);
}

static bool has_subnet(struct dhcpd_statement *s)
{
    while (s != nullptr && !dhcpd_is(s, 0, "subnet") && !has_subnet(s->inside)) {
        s = s->next;
    }
    return s != nullptr;
}

/* Reads a block's statements into @u if it covers whole subnets (@is_wide), then its nested
 * blocks. */
static void take_block(
    struct plan *p, struct dhcpd_statement *list, struct updates *u, bool is_wide)
{
    for (struct dhcpd_statement *s = list; s != nullptr && is_wide; s = s->next) {
        if (!s->is_block && take_statement(p, s, u)) {
            plan_note(p, u->has_style ? PLAN_TAKEN : PLAN_UNRELATED, s->line, "%s", s->words[0]);
            s->is_read = true;
        }
    }
    for (struct dhcpd_statement *s = list; s != nullptr; s = s->next) {
        bool is_subnet = dhcpd_is(s, 0, "subnet");
        struct updates inner = *u;

        if (!s->is_block) {
            resolve_statement(p, s, u);
        } else if (dhcpd_is(s, 0, "zone")) {
            take_zone(p, s);
        } else if (dhcpd_is(s, 0, "key")) {
            take_key(p, s);
        } else {
            take_block(
                p,
                s->inside,
                &inner,
                is_subnet || dhcpd_is(s, 0, "shared-network") ||
                    (dhcpd_is(s, 0, "group") && has_subnet(s->inside)));
        }
        if (s->is_block && is_subnet) {
            take_subnet(p, s, inner);
        }
    }
}

void dhcpd_take_dns(struct dhcpd_import *in, struct dhcpd_statement *file)
{
    take_block(in->plan, file, &(struct updates){ .config.is_updated = true }, true);
}
