#include <string.h>

#include "base/err.h"
#include "server/import/firewalls/pfsense_parts.h"

/* Imports <dnsmasq> of OPNsense by generating the dnsmasq.conf lines that OPNsense would. */

struct lines {
    struct pfsense_import *in;
    struct tree *dnsmasq;
    struct inner_lines made;
    struct name_index given; /* uuids of tags, see index_client_tags() */
};

static const char *or_empty(const char *text)
{
    return text == nullptr ? "" : text;
}

/* --- tags --- */

/* Returns the name of a tag, which other elements refer to by uuid. */
static const char *tag_of(const struct lines *lines, const char *uuid)
{
    struct tree *t = name_index_find(&lines->in->by_uuid, uuid);

    return t == nullptr ? uuid : or_empty(tree_text(t, "tag"));
}

/* Records the tags that hosts and option matches set, which do not depend on the client's range. */
static void index_client_tags(struct lines *lines)
{
    static const char *const names[] = { "hosts", "dhcp_options" };

    for (unsigned i = 0; i < ARRAY_LENGTH(names); i++) {
        for (struct tree *n = tree_child(lines->dnsmasq, names[i]); n != nullptr;
             n = tree_next_sibling(n)) {
            const char *tag = tree_text(n, "set_tag");

            if (tag != nullptr) {
                name_index_put(&lines->given, &lines->in->plan->arena, tag, n);
            }
        }
    }
}

/* --- ranges --- */

/* Returns the first IPv4 range at or after @r, or nullptr. */
static struct tree *range_at(struct tree *r)
{
    struct ip4 first = IP4_ANY;

    while (r != nullptr && !ip4_parse(or_empty(tree_text(r, "start_addr")), &first)) {
        r = tree_next_sibling(r);
    }
    return r;
}

/* Returns the interface key of a range. If it names none, that of the interface with an address in
 * the /24 of its first address; or nullptr. */
static const char *key_of(const struct lines *lines, struct tree *range)
{
    const char *key = tree_text(range, "interface");
    struct ip4_prefix around = { .length = 24 };

    return key == nullptr && ip4_parse(or_empty(tree_text(range, "start_addr")), &around.network)
               ? pfsense_interface_in(lines->in, around)
               : key;
}

/* Returns false for an interface that is disabled, or where DHCP is (no_interface). */
static bool is_served(const struct lines *lines, const char *key)
{
    const char *text = tree_text(tree_child(lines->dnsmasq, "dhcp"), "no_interface");
    const char *names[PLAN_ITEMS_MAX];
    unsigned n =
        text == nullptr || key == nullptr ? 0 : plan_split(lines->in->plan, text, ",", names);

    while (n > 0 && strcmp(names[n - 1], key) != 0) {
        n--;
    }
    return n == 0 && (key == nullptr || !pfsense_is_disabled(lines->in, key));
}

/* Returns a tag unique to this range, because several ranges may set the same configured tag. */
static const char *tag_of_range(const struct lines *lines, struct tree *range)
{
    const char *key = or_empty(key_of(lines, range));
    unsigned number = 1;
    unsigned n = 0;

    for (struct tree *r = range_at(tree_child(lines->dnsmasq, "dhcp_ranges")); r != nullptr;
         r = range_at(tree_next_sibling(r))) {
        n += strcmp(or_empty(key_of(lines, r)), key) == 0;
        number = r == range ? n : number;
    }
    return plan_text(
        lines->in->plan, number == 1 ? "%s" : "%s %u", key[0] == '\0' ? "range" : key, number);
}

/* --- the clients of an option or boot file --- */

/* The clients with certain tags, in one range or in any. */
struct need {
    const char *tags; /* "tag:a,tag:b," */
    struct tree *range;
};

struct needs {
    struct need at[PLAN_ITEMS_MAX];
    unsigned n;
};

/* Returns those of @tags that clients of @range still need, as "tag:" items, or nullptr if none of
 * its clients can have them all. *@ret_n_set counts the tags that the range sets itself. */
static const char *rest_of(
    const struct lines *lines,
    struct tree *range,
    const char *const *tags,
    unsigned n,
    unsigned *ret_n_set)
{
    const char *rest = "";

    *ret_n_set = 0;
    for (unsigned i = 0; i < n; i++) {
        if (range != nullptr && tree_text_is(range, "set_tag", tags[i])) {
            (*ret_n_set)++;
        } else if (name_index_find(&lines->given, tags[i]) != nullptr) {
            rest = plan_text(lines->in->plan, "%stag:%s,", rest, tag_of(lines, tags[i]));
        } else {
            return nullptr;
        }
    }
    return rest;
}

static void add_need(struct plan *p, struct needs *needs, const char *tags, struct tree *range)
{
    if (plan_has_room(p, needs->n, range == nullptr ? 0 : range->line, tags)) {
        needs->at[needs->n++] = (struct need){ .tags = tags, .range = range };
    }
}

static void find_needs(struct lines *lines, struct tree *n, struct needs *needs)
{
    const char *text = tree_text(n, "tag");
    const char *interface = tree_text(n, "interface");
    const char *tags[PLAN_ITEMS_MAX];
    unsigned n_tags = text == nullptr ? 0 : plan_split(lines->in->plan, text, ",", tags);
    unsigned n_set = 0;
    const char *rest = nullptr;

    needs->n = 0;
    for (struct tree *r = range_at(tree_child(lines->dnsmasq, "dhcp_ranges")); r != nullptr;
         r = range_at(tree_next_sibling(r))) {
        const char *key = key_of(lines, r);

        rest = is_served(lines, key) ? rest_of(lines, r, tags, n_tags, &n_set) : nullptr;
        if (rest != nullptr &&
            (interface == nullptr ? n_set > 0 : key != nullptr && strcmp(key, interface) == 0)) {
            add_need(
                lines->in->plan,
                needs,
                plan_text(lines->in->plan, "tag:%s,%s", tag_of_range(lines, r), rest),
                r);
        }
    }
    rest = interface == nullptr ? rest_of(lines, nullptr, tags, n_tags, &n_set) : nullptr;
    if (rest != nullptr) {
        add_need(lines->in->plan, needs, rest, nullptr);
    }
    if (needs->n == 0) {
        plan_note(
            lines->in->plan,
            PLAN_UNRELATED,
            n->line,
            "%s for clients that no range and no host is for",
            n->name);
        n->is_reported = true;
    }
}

/* --- elements --- */

/* Returns the lease time. In OPNsense, 0 means infinite. */
static const char *time_of(struct tree *n)
{
    const char *time = tree_text(n, "lease_time");

    return time != nullptr && strcmp(time, "0") == 0 ? "infinite" : time;
}

/* The domain of a range applies to its addresses, or to the whole subnet of the interface. */
static void put_domain(
    struct lines *lines, struct tree *n, const struct pfsense_interface *interface)
{
    const char *domain = tree_text(n, "domain");
    const char *type = tree_text(n, "domain_type");
    const char *end = tree_text(n, "end_addr");

    if (domain == nullptr) {
        return;
    }
    if (type != nullptr && strcmp(type, "interface") == 0 && interface->name != nullptr) {
        (void)inner_put(
            &lines->made,
            n->line,
            "domain=%s,%s/%u",
            domain,
            IP4_TEXT(interface->prefix.network),
            interface->prefix.length);
    } else {
        (void)inner_put(
            &lines->made,
            n->line,
            "domain=%s,%s%s%s",
            domain,
            tree_text(n, "start_addr"),
            end == nullptr ? "" : ",",
            or_empty(end));
    }
}

static void put_range(struct lines *lines, struct tree *n)
{
    const char *end = tree_text(n, "end_addr");
    const char *key = key_of(lines, n);
    const char *mask = tree_text(n, "subnet_mask");
    struct pfsense_interface interface = {};
    struct dnsmasq_line *l = nullptr;
    char texts[2][IP4_TEXT_MAX];

    if (range_at(n) != n) {
        if (is_served(lines, key)) {
            opnsense_put_range6(lines->in, &lines->made, n);
        } else {
            n->is_reported = true;
        }
        return;
    }
    if (!is_served(lines, key)) {
        plan_note(
            lines->in->plan, PLAN_UNRELATED, n->line, "a range of %s, which has no DHCP", key);
        n->is_reported = true;
        return;
    }
    if (key != nullptr && pfsense_interface(lines->in, key, &interface)) {
        (void)inner_put(
            &lines->made, n->line, "listen-address=%s", ip4_format(interface.address, texts[0]));
        mask = mask != nullptr ? mask : ip4_format(ip4_prefix_mask(interface.prefix), texts[1]);
    } else {
        interface.name = nullptr;
    }
    l = inner_put(
        &lines->made,
        n->line,
        "dhcp-range=set:%s,%s,%s%s%s,%s",
        tag_of_range(lines, n),
        tree_text(n, "start_addr"),
        end == nullptr ? "static" : end,
        mask == nullptr ? "" : ",",
        or_empty(mask),
        time_of(n) == nullptr ? "86400" : time_of(n));
    if (l != nullptr) {
        l->network = interface.name;
    }
    put_domain(lines, n, &interface);
}

/* Replaces 0.0.0.0, which means dnsmasq's own address, with the address of the range's
 * interface. */
static const char *value_of(struct lines *lines, const char *value, struct tree *range)
{
    const char *key = range == nullptr ? nullptr : key_of(lines, range);
    struct pfsense_interface interface;

    return value != nullptr && strcmp(value, "0.0.0.0") == 0 && key != nullptr &&
                   pfsense_interface(lines->in, key, &interface)
               ? plan_text(lines->in->plan, "%s", IP4_TEXT(interface.address))
               : value;
}

static void put_value(struct lines *lines, struct tree *n)
{
    struct needs needs;

    find_needs(lines, n, &needs);
    for (unsigned i = 0; i < needs.n; i++) {
        const char *value = value_of(lines, tree_text(n, "value"), needs.at[i].range);

        (void)inner_put(
            &lines->made,
            n->line,
            "dhcp-option%s=%s%s%s%s",
            pfsense_is_on(n, "force") ? "-force" : "",
            needs.at[i].tags,
            tree_text(n, "option"),
            value == nullptr ? "" : ",",
            or_empty(value));
    }
}

static void put_option(struct lines *lines, struct tree *n)
{
    const char *type = tree_text(n, "type");
    const char *code = tree_text(n, "option");
    const char *value = tree_text(n, "value");
    const char *tag = tree_text(n, "set_tag");

    if (code == nullptr) {
        opnsense_put_option6(lines->in, &lines->made, n);
    } else if (type != nullptr && strcmp(type, "match") == 0) {
        (void)inner_put(
            &lines->made,
            n->line,
            "dhcp-match=set:%s,%s%s%s",
            tag == nullptr ? "" : tag_of(lines, tag),
            code,
            value == nullptr ? "" : ",",
            or_empty(value));
    } else {
        put_value(lines, n);
    }
}

/* Returns the first IPv4 address of a host and all its IPv6 addresses in brackets, or nullptr. */
static const char *addresses_of(struct lines *lines, struct tree *n)
{
    const char *text = tree_text(n, "ip");
    const char *items[PLAN_ITEMS_MAX];
    unsigned n_items = text == nullptr ? 0 : plan_split(lines->in->plan, text, ", ", items);
    const char *all = "";
    struct ip4 address = IP4_ANY;

    for (unsigned i = 0; i < n_items; i++) {
        if (strchr(items[i], ':') != nullptr) {
            all = plan_text(lines->in->plan, "%s,[%s]", all, items[i]);
        } else if (ip4_is_any(address) && ip4_parse(items[i], &address)) {
            all = plan_text(lines->in->plan, "%s,%s", all, items[i]);
        }
    }
    return all[0] == '\0' ? nullptr : all + 1;
}

/* A host with neither a MAC address nor a client identifier is only a DNS record. */
static void put_host(struct lines *lines, struct tree *n)
{
    const char *id = tree_text(n, "client_id");
    const char *mac = tree_text(n, "hwaddr");
    const char *tag = tree_text(n, "set_tag");
    const char *items[] = {
        addresses_of(lines, n),
        tree_text(n, "host"),
        time_of(n),
        pfsense_is_on(n, "ignore") && tree_text(n, "ignore") != nullptr ? "ignore" : nullptr,
    };
    const char *rest = "";
    struct dnsmasq_line *l = nullptr;

    if (id == nullptr && mac == nullptr) {
        plan_note(lines->in->plan, PLAN_UNRELATED, n->line, "a name of DNS");
        n->is_reported = true;
        return;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(items); i++) {
        rest = items[i] == nullptr ? rest : plan_text(lines->in->plan, "%s,%s", rest, items[i]);
    }
    l = inner_put(
        &lines->made,
        n->line,
        "dhcp-host=%s%s%s%s%s%s%s",
        id == nullptr ? "" : "id:",
        or_empty(id),
        id != nullptr && mac != nullptr ? "," : "",
        or_empty(mac),
        tag == nullptr ? "" : ",set:",
        tag == nullptr ? "" : tag_of(lines, tag),
        rest);
    if (l != nullptr) {
        l->comment = tree_text(n, "descr");
    }
}

static void put_boot(struct lines *lines, struct tree *n)
{
    const char *address = tree_text(n, "address");
    struct needs needs = {};

    if (tree_text(n, "filename") != nullptr) {
        find_needs(lines, n, &needs);
    }
    for (unsigned i = 0; i < needs.n; i++) {
        (void)inner_put(
            &lines->made,
            n->line,
            "dhcp-boot=%s%s,%s%s%s",
            needs.at[i].tags,
            tree_text(n, "filename"),
            or_empty(tree_text(n, "servername")),
            address == nullptr ? "" : ",",
            or_empty(address));
    }
}

/* These elements affect no client, or match our behavior. */
static const struct plan_unread unread_keys[] = {
    { "aliases", nullptr }, /* DNS records */
    { "cnames", nullptr },
    { "comments", nullptr },
    { "constructor", nullptr }, /* IPv6 */
    { "default_fw_rules", nullptr },
    { "description", nullptr },
    { "domain*", nullptr },
    { "enable_ra", nullptr },
    { "fqdn", nullptr },
    { "local", nullptr },
    { "log_*", nullptr },
    { "nosync", nullptr },
    { "option6", nullptr },
    { "prefix_len", nullptr },
    { "ra_*", nullptr },
    { "tag", nullptr }, /* an unused one */
    { .word = nullptr },
};

/* Generates the global lines. */
static void put_params(struct lines *lines, struct tree *dhcp)
{
    const char *domain = tree_text(dhcp, "domain") != nullptr
                             ? tree_text(dhcp, "domain")
                             : tree_text(tree_child(lines->in->root, "system"), "domain");
    const char *delay = tree_text(dhcp, "reply_delay");
    const char *limit = tree_text(dhcp, "lease_max");
    unsigned line = dhcp == nullptr ? lines->dnsmasq->line : dhcp->line;

    if (pfsense_is_on(dhcp, "authoritative") && tree_text(dhcp, "authoritative") != nullptr) {
        (void)inner_put(&lines->made, line, "dhcp-authoritative");
    }
    if (domain != nullptr && (tree_child(dhcp, "fqdn") == nullptr || pfsense_is_on(dhcp, "fqdn"))) {
        (void)inner_put(&lines->made, lines->dnsmasq->line, "domain=%s", domain);
    }
    if (tree_text_is(dhcp, "enable_ra", "1")) {
        (void)inner_put(&lines->made, line, "enable-ra");
    }
    if (tree_text_is(dhcp, "host_ping", "0")) {
        (void)inner_put(&lines->made, line, "no-ping");
    }
    if (limit != nullptr && strcmp(limit, "0") != 0) {
        (void)inner_put(&lines->made, line, "dhcp-lease-max=%s", limit);
    }
    if (delay != nullptr && strcmp(delay, "0") != 0) {
        (void)inner_put(&lines->made, line, "dhcp-reply-delay=%s", delay);
    }
}

int opnsense_import_dnsmasq(struct pfsense_import *in, struct tree *dnsmasq)
{
    static const struct {
        const char *name;
        void (*put)(struct lines *lines, struct tree *n);
    } elements[] = {
        { "dhcp",         put_params },
        { "dhcp_ranges",  put_range  },
        { "dhcp_options", put_option },
        { "hosts",        put_host   },
        { "dhcp_boot",    put_boot   },
    };
    struct lines lines = { .in = in, .dnsmasq = dnsmasq, .made = { .plan = in->plan } };

    opnsense_index_uuids(in, dnsmasq);
    index_client_tags(&lines);
    if (tree_child(dnsmasq, "dhcp") == nullptr) {
        put_params(&lines, nullptr);
    }
    for (struct tree *n = dnsmasq->inside; n != nullptr; n = n->next) {
        for (unsigned i = 0; i < ARRAY_LENGTH(elements); i++) {
            if (tree_is(n, elements[i].name) && n->inside != nullptr) {
                elements[i].put(&lines, n);
            }
        }
    }
    for (struct tree *n = dnsmasq->inside; n != nullptr; n = n->next) {
        if (n->is_read && !n->is_reported) { /* unread elements are about DNS */
            n->subject = n->name;
            tree_note_rest(in->plan, n, unread_keys);
        }
    }
    return plan_is_exhausted(in->plan)
               ? ERR_NOMEM
               : import_dnsmasq_lines(in->plan, lines.made.first, in->options);
}
