#include <string.h>

#include "proto/dns/reverse.h"
#include "server/import/plan/dns.h"
#include "server/import/plan/options.h"

/*
 * Builds the `names` section (DDNS or built-in DNS) of each network, and reports the manual steps.
 *
 * DNS names are imported by default, or most users would lose them at the cutover. dhcpd's
 * `update-static-leases off` does not become `reservations: no`. Its users wrote those records by
 * hand, and the nodes would adopt them, and delete them when the lease ends.
 */

/* Returns @name without its first label, or nullptr if it has only one. */
static const char *parent_of(const char *name)
{
    const char *dot = strchr(name, '.');

    return dot == nullptr ? nullptr : dot + 1;
}

/* Returns the entry of @index for @name or its closest ancestor, or nullptr. */
static void *nearest(const struct name_index *index, const char *name)
{
    void *found = nullptr;

    for (; name != nullptr && found == nullptr; name = parent_of(name)) {
        found = name_index_find(index, name);
    }
    return found;
}

static const struct plan_dns_zone *zone_of(const struct plan *p, const char *name)
{
    const struct plan_dns_zone *z = nearest(&p->dns.zones, name);

    z = z == nullptr ? name_index_find(&p->dns.zones, "*") : z;
    return z == nullptr || z->servers == nullptr ? nullptr : z;
}

static bool is_same_text(const char *a, const char *b)
{
    return a == nullptr || b == nullptr ? a == b : strcmp(a, b) == 0;
}

/* --- the section of a network --- */

static const char *key_of(struct plan *p, const struct plan_dns_zone *z)
{
    return z->key == nullptr ? "none" : plan_dns_name(p, z->key);
}

static void finalize_reverse(struct plan *p, const struct plan_network *n, struct plan_dns *dns)
{
    const struct plan_dns_zone *z = nullptr;
    char name[DNS_REVERSE_TEXT_MAX];

    for (const struct plan_subnet *s = n->subnets; s != nullptr && z == nullptr; s = s->next) {
        z = zone_of(p, dns_reverse_format(ip_prefix_of(ip_of4(s->prefix.network), 32), name));
    }
    if (z == nullptr) {
        dns->reverse = "no";
        return;
    }
    if (!plan_has_name(dns->servers, z->servers->name)) {
        dns->reverse = z->servers->name;
    }
    if (dns->key != nullptr && z->key != nullptr && strcmp(key_of(p, z), dns->key) != 0) {
        plan_note(
            p,
            PLAN_CHANGED,
            dns->config->line,
            "the reverse zone of the network %s had the key %.80s, and has that of %s here: let "
            "the DNS server take this key there, too",
            n->name,
            z->key,
            dns->zone);
    }
}

/* Returns false, after a note in the import report, if the file names no DNS server for the
 * zone. */
static bool finalize_servers(struct plan *p, const struct plan_network *n, struct plan_dns *dns)
{
    const struct plan_dns_zone *z = zone_of(p, dns->zone);

    if (z == nullptr) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            dns->config->line,
            "the names in %s: the file does not say which DNS server takes them; write names with "
            "zone and server (NAMES.md)",
            dns->zone);
        return false;
    }
    dns->servers = z->servers;
    dns->key = dns->account == nullptr ? key_of(p, z) : nullptr;
    /* Windows sent the PTR records to the servers of the domain */
    if (dns->reverse == nullptr && dns->config->account == nullptr) {
        finalize_reverse(p, n, dns);
    }
    return true;
}

/* Returns the DNS configuration of the first subnet that has one; reports subnets that differ. */
static const struct plan_dns_config *dns_config_of(struct plan *p, const struct plan_network *n)
{
    const struct plan_dns_config *first = nullptr;
    bool is_divided = false;

    for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
        first = first == nullptr ? s->dns_config : first;
    }
    for (const struct plan_subnet *s = n->subnets; s != nullptr && first != nullptr; s = s->next) {
        is_divided =
            is_divided || (s->dns_config == nullptr && s->pools != nullptr) ||
            (s->dns_config != nullptr && strcmp(s->dns_config->domain, first->domain) != 0);
    }
    if (is_divided && first->domain[0] != '\0') {
        plan_note(
            p,
            PLAN_CHANGED,
            first->line,
            "the subnets of the network %s differ in their DNS names: here all are in %s",
            n->name,
            first->domain);
    }
    return first;
}

static struct plan_dns *section_of(
    struct plan *p, const struct plan_network *n, const char *why_not, const char *account)
{
    const struct plan_dns_config *config = dns_config_of(p, n);
    struct plan_dns *dns = config == nullptr ? nullptr : arena_array(&p->arena, 1, sizeof *dns);

    if (dns == nullptr) {
        return nullptr;
    }
    if (why_not != nullptr || config->domain[0] == '\0') {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            config->line,
            "the names of clients in DNS: %s",
            why_not != nullptr ? why_not
                               : "the file has no domain for them; write names (NAMES.md)");
        return nullptr;
    }
    *dns = (struct plan_dns){ .config = config,
                              .zone = config->domain,
                              .reverse = config->without_reverse ? "no" : nullptr,
                              .ttl = config->ttl };
    if (config->is_updated) {
        dns->account = account != nullptr ? account : config->account;
    }
    return !config->is_updated || finalize_servers(p, n, dns) ? dns : nullptr;
}

/* --- all networks --- */

static bool is_same(const struct plan_dns *a, const struct plan_dns *b)
{
    return a == nullptr || b == nullptr
               ? a == b
               : strcmp(a->zone, b->zone) == 0 && a->servers == b->servers &&
                     is_same_text(a->reverse, b->reverse) && is_same_text(a->ttl, b->ttl);
}

/* Moves a section that more than half of the networks share to the top level (Boyer-Moore majority
 * vote). */
static void hoist(struct plan *p)
{
    struct plan_dns *most = nullptr;
    int lead = 0;

    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        most = lead == 0 ? n->dns : most;
        lead += is_same(most, n->dns) ? 1 : -1;
    }
    lead = 0;
    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        lead += is_same(most, n->dns) ? 1 : -1;
    }
    p->dns.top = lead > 0 ? most : nullptr;
    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        n->dns = is_same(p->dns.top, n->dns) ? p->dns.top : n->dns;
    }
}

/* Assigns the static records to the zones that the nodes serve. The others stay with the old
 * resolver. */
static void assign_records(struct plan *p)
{
    struct name_index answered = {};

    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        if (n->dns != nullptr && n->dns->servers == nullptr) {
            name_index_put(&answered, &p->arena, n->dns->zone, n->dns);
        }
    }
    for (struct plan_dns_record *r = p->dns.records; r != nullptr; r = r->next) {
        const struct plan_dns *dns = nearest(&answered, r->name);

        r->zone = dns == nullptr || strcmp(dns->zone, r->name) == 0 ? nullptr : dns->zone;
    }
}

/* Withholds domain-name if some clients did not get it before: `names` would send them its zone. */
static void keep_domain(struct plan *p)
{
    const struct plan_given given = { .subject = "every client",
                                      .name = "domain-name",
                                      .spec = option_spec(OPTION_DOMAIN_NAME) };

    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        for (const struct plan_subnet *s = n->subnets; s != nullptr && n->dns != nullptr;
             s = s->next) {
            if (plan_domain_of(p, s) == nullptr &&
                plan_option_of(&p->global, OPTION_DOMAIN_NAME) == nullptr) {
                plan_withhold(p, &p->global.options, &given);
            }
        }
    }
}

void plan_finalize_dns(struct plan *p, const char *why_not, const char *account)
{
    bool is_used = false;

    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        n->dns = section_of(p, n, why_not, account);
        is_used = is_used || (n->dns != nullptr && n->dns->account != nullptr);
    }
    if (account != nullptr && !is_used) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            0,
            "the account %.80s: no imported network sends updates to a DNS server",
            account);
    }
    hoist(p);
    assign_records(p);
    keep_domain(p);
}

unsigned plan_refuse_dns(
    struct plan *p, struct plan_dns *dns, const char *path, const char **ret_what)
{
    static const char records[] = "records/";
    struct plan_dns_record *r = nullptr;

    if (strncmp(path, records, strlen(records)) == 0) {
        path += strlen(records);
        r = name_index_find(
            &p->dns.records_by_name,
            plan_text(p, "%.*s.%s", (int)strcspn(path, "/"), path, dns->zone));
    }
    if (r != nullptr) {
        r->zone = nullptr;
        *ret_what = plan_text(p, "the name %.80s", r->name);
        return r->line;
    }
    if (strcmp(path, "ttl") == 0) {
        dns->ttl = nullptr;
        *ret_what = "the time for which resolvers cache a name";
    } else {
        dns->is_refused = true;
        *ret_what = plan_text(p, "the names in %.80s", dns->zone);
    }
    return dns->config->line;
}

/* --- manual steps --- */

static void note_key(struct plan *p, const struct plan_dns *dns, const char *keys_file)
{
    struct plan_dns_key *key = name_index_find(&p->dns.keys_by_name, dns->key);
    const char *file = p->file;

    p->file = key == nullptr ? file : key->file;
    if (key == nullptr || key->secret == nullptr) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            key == nullptr ? dns->config->line : key->line,
            "the secret of the key %s, which %s: add the file that has it, and import "
            "again, or store it with leasehold names key add FILE",
            dns->key,
            key == nullptr ? "is not in the file" : "the file does not have in base64");
    } else if (!key->is_used) {
        key->is_used = true;
        plan_note(
            p,
            PLAN_CHANGED,
            key->line,
            "the secret of the key %s is not in the settings, but a secret of the cluster",
            key->name);
        plan_set_minor(p);
        if (keys_file == nullptr) {
            plan_advise(p, "with --output, the import writes it to a file beside them");
        } else {
            plan_advise(p, "before you apply them, run leasehold names key add %s", keys_file);
        }
    }
    p->file = file;
}

static void note_account(struct plan *p, const struct plan_dns *dns)
{
    plan_note(
        p,
        PLAN_CHANGED,
        dns->config->line,
        "the nodes update the names in %s as %s once they have its password or keytab, which the "
        "dashboard's page DNS stores; check that each server under names is a domain controller",
        dns->zone,
        dns->account);
    plan_advise(p, "leasehold names key add FILE --account %s stores it too", dns->account);
}

static void note_move(struct plan *p, const struct plan_dns *dns)
{
    plan_note(
        p,
        PLAN_LEFT_OUT,
        dns->config->line,
        "the names in %s of clients that do not register themselves, such as printers: that zone "
        "takes updates only from an account of the domain, so they move to %s; to keep them, "
        "press Use Active Directory on the dashboard's page DNS",
        dns->config->moved_from,
        dns->zone);
    plan_advise(p, "or import again with --account USER@%s", dns->config->moved_from);
}

static void note_section(struct plan *p, const struct plan_dns *dns, const char *keys_file)
{
    if (dns->config->moved_from != nullptr) {
        note_move(p, dns);
    }
    if (dns->servers == nullptr) {
        plan_note(
            p,
            PLAN_CHANGED,
            dns->config->line,
            "the nodes answer DNS for the names in %s; %s",
            dns->zone,
            dns->config->advice);
        return;
    }
    if (strncmp(dns->servers->name, "127.", 4) == 0 ||
        strncmp(dns->servers->name, "[::1]", 5) == 0) {
        plan_note(
            p,
            PLAN_CHANGED,
            dns->config->line,
            "the DNS server of %s is %s, the old server's own host: write the address at which all "
            "nodes reach it",
            dns->zone,
            dns->servers->name);
    }
    if (dns->account != nullptr) {
        note_account(p, dns);
    } else if (strcmp(dns->key, "none") != 0) {
        note_key(p, dns, keys_file);
    }
}

void plan_note_dns_steps(struct plan *p, const char *keys_file)
{
    struct name_index reported = {};

    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        if (n->dns != nullptr && !n->dns->is_refused &&
            name_index_find(&reported, n->dns->zone) == nullptr) {
            name_index_put(&reported, &p->arena, n->dns->zone, n->dns);
            note_section(p, n->dns, keys_file);
        }
    }
}
