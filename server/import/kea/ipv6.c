#include "server/import/plan/ipv6.h"

#include <string.h>

#include "proto/dhcp6/duid.h"
#include "proto/option/text.h"
#include "server/config/values.h"
#include "server/import/kea/parts.h"

/* What only kea-dhcp6 has: IPv6 pools, prefix delegation, relay links, IPv6 hosts and the DUID. */

constexpr int KEA_ENTERPRISE = 2495; /* ISC's enterprise number, the default */

/* Returns the number @key, or 0 if it is missing, invalid or above @max. */
static uint64_t number_of(struct tree *o, const char *key, uint64_t max)
{
    const char *text = tree_text(o, key);
    uint64_t number = 0;

    return text != nullptr && values_parse_number(text, max, &number) ? number : 0;
}

/* --- pools --- */

struct plan_pool *kea_add_pool6(struct kea_import *in, struct tree *o, struct plan_subnet *subnet)
{
    const char *text = tree_text(o, "pool");
    struct prefix6 prefix;
    struct ip6_range range;

    if (text != nullptr && plan_prefix6_parse(text, &prefix)) {
        range = prefix6_range(prefix);
    } else if (text == nullptr || !ip6_range_parse(text, &range)) {
        kea_note_pool(in, o);
        return nullptr;
    }
    return plan_add_pool6(in->plan, subnet, range, o->line);
}

/* Kea gives the excluded prefix within the first delegated prefix. The others have it at the same
 * offset. */
static void take_exclusion(struct kea_import *in, struct tree *o, struct plan_delegation *d)
{
    const char *text = tree_text(o, "excluded-prefix");
    uint64_t length = number_of(o, "excluded-prefix-len", IP6_BITS);
    struct ip6 address = IP6_ANY;

    if (length == 0) {
        return;
    }
    if (length == LINK_BITS && d->length < LINK_BITS && text != nullptr &&
        ip6_parse(text, &address)) {
        d->exclude = plan_text(
            in->plan,
            "%llu",
            (unsigned long long)prefix6_slot_number(
                prefix6_of(address, d->length), LINK_BITS, address));
        return;
    }
    plan_note(
        in->plan,
        PLAN_LEFT_OUT,
        o->line,
        "the excluded prefix %s/%u of %s: only a /64 in each prefix can be excluded here; write "
        "exclude with its number",
        text == nullptr ? "::" : text,
        (unsigned)length,
        o->subject);
}

struct plan_pool *kea_add_delegation(
    struct kea_import *in, struct tree *o, struct plan_subnet *subnet)
{
    const char *text = tree_text(o, "prefix");
    unsigned length = (unsigned)number_of(o, "prefix-len", IP6_BITS);
    unsigned delegated = (unsigned)number_of(o, "delegated-len", IP6_BITS);
    struct ip6 address = IP6_ANY;
    struct plan_pool *pool = nullptr;

    o->subject = plan_text(
        in->plan, "clients with a prefix of %s/%u", text == nullptr ? "(none)" : text, length);
    if (text == nullptr || !ip6_parse(text, &address) || length == 0 || delegated == 0) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            o->line,
            "a pool of prefixes: expected prefix, prefix-len and delegated-len; nobody gets its "
            "prefixes");
    } else {
        pool =
            plan_add_delegation(in->plan, subnet, prefix6_of(address, length), delegated, o->line);
    }
    o->is_reported = pool == nullptr;
    if (pool != nullptr) {
        take_exclusion(in, o, &pool->delegation);
    }
    return pool;
}

/* --- links --- */

/* Kea compares a relay address with the link-address, not with the source address of the
 * Relay-forward. */
static void take_relay(
    struct kea_import *in, struct plan_network *network, const char *text, unsigned line)
{
    const struct plan_subnet *s = network->subnets;
    struct ip6 address = IP6_ANY;

    if (text != nullptr && !ip6_parse(text, &address)) {
        plan_note(in->plan, PLAN_PROBLEM, line, "the relay %s: expected an IPv6 address", text);
        return;
    }
    while (s != nullptr && !prefix6_contains(s->prefix6, address)) {
        s = s->next;
    }
    if (s == nullptr && !ip6_is_any(address)) {
        plan_add_name(
            in->plan, &network->links, plan_prefix6_text(in->plan, prefix6_of(address, IP6_BITS)));
    }
}

void kea_take_link(struct kea_import *in, struct tree *o, struct plan_network *network)
{
    struct tree *relay = tree_child(o, "relay");
    const char *interface_id = tree_text(o, "interface-id");

    for (struct tree *i = tree_list(relay, "ip-addresses"); i != nullptr; i = i->next) {
        take_relay(in, network, i->text, i->line);
    }
    take_relay(in, network, tree_text(relay, "ip-address"), o->line);
    if (interface_id != nullptr) {
        plan_add_name(
            in->plan, &network->interface_ids, match_octets(in->plan, bytes_of_text(interface_id)));
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "the interface-id of %s: if the relay's link-address is of another network, they get "
            "the addresses of that one here; give the relay a link-address of their subnet, or of "
            "no network",
            tree_subject(o));
    }
}

/* What the pools and reservations of a subnet have. */
struct contents {
    bool has_prefixes, has_duids, has_macs;
};

static struct contents contents_of(const struct plan_subnet *s)
{
    struct contents c = {};

    for (const struct plan_pool *pool = s->pools; pool != nullptr; pool = pool->next) {
        c.has_prefixes |= pool->delegation.length > 0;
    }
    for (const struct plan_reservation *r = s->reservations; r != nullptr; r = r->next) {
        c.has_prefixes |= r->prefixes != nullptr;
        c.has_duids |= r->duid != nullptr;
        c.has_macs |= r->hw_address != nullptr;
    }
    return c;
}

/* @n_with_duids subnets of the network have reservations by DUID. */
static void note_subnet(struct plan *p, const struct plan_subnet *s, unsigned n_with_duids)
{
    const struct contents c = contents_of(s);

    if (c.has_prefixes) {
        plan_note(
            p,
            PLAN_CHANGED,
            s->line,
            "the prefixes of the subnet %s: a client that asks for one got the values of this "
            "subnet alone; here it also gets those of the subnet of its address, or without an "
            "address those of the first",
            plan_prefix6_text(p, s->prefix6));
    }
    if (c.has_macs && n_with_duids > (c.has_duids ? 1u : 0u)) {
        plan_note(
            p,
            PLAN_CHANGED,
            s->line,
            "the reservations by hw-address in %s: a client that has one by duid in another subnet "
            "of the network gets only that one here",
            plan_prefix6_text(p, s->prefix6));
        plan_set_minor(p);
    }
}

void kea_note_subnets6(struct plan *p)
{
    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        unsigned n_with_duids = 0;

        if (!plan_is_ipv6(p) || n->subnets == nullptr || n->subnets->next == nullptr) {
            continue;
        }
        for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            n_with_duids += contents_of(s).has_duids;
        }
        for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            note_subnet(p, s, n_with_duids);
        }
    }
}

void kea_take_stateless(struct kea_import *in, struct tree *dhcp6)
{
    for (const struct tree *i = tree_list(tree_child(dhcp6, "interfaces-config"), "interfaces");
         i != nullptr;
         i = i->next) {
        const char *name = plan_text(in->plan, "%.*s", (int)strcspn(i->text, "/"), i->text);
        bool is_any = strcmp(name, "*") == 0;
        struct plan_network *n = import_network(
            in->plan,
            in->options,
            (struct import_named){ .name = is_any ? "network" : name, .line = i->line });

        if (n != nullptr) {
            n->interface = is_any ? nullptr : name;
            n->is_stateless = true;
        }
    }
}

/* --- hosts --- */

static void take_reserved(
    struct kea_import *in, struct tree *items, struct plan_name **list, bool are_prefixes)
{
    for (const struct tree *i = items; i != nullptr; i = i->next) {
        bool is_address = ip6_parse(i->text, &(struct ip6){ { 0 } });

        if (!(are_prefixes ? strchr(i->text, '/') != nullptr : is_address) ||
            !plan_reserve6(in->plan, list, i->text)) {
            plan_note(
                in->plan,
                PLAN_PROBLEM,
                i->line,
                "%s is no %s",
                i->text,
                are_prefixes ? "prefix" : "address");
        }
    }
}

void kea_take_reserved6(struct kea_import *in, struct tree *o, struct plan_reservation *r)
{
    take_reserved(in, tree_list(o, "ip-addresses"), &r->addresses6, false);
    take_reserved(in, tree_list(o, "prefixes"), &r->prefixes, true);
    if (r->addresses6 != nullptr || r->prefixes != nullptr) {
        o->subject = plan_text(
            in->plan,
            "the host %s",
            (r->addresses6 != nullptr ? r->addresses6 : r->prefixes)->name);
    }
}

/* --- the server --- */

void kea_take_server_id(struct plan *p, struct tree *dhcp6)
{
    struct tree *id = tree_child(dhcp6, "server-id");
    const char *identifier = tree_text(id, "identifier");
    uint64_t hardware = number_of(id, "htype", UINT16_MAX);
    uint64_t time = number_of(id, "time", UINT32_MAX);
    uint64_t enterprise = number_of(id, "enterprise-id", UINT32_MAX);
    bool has_time = tree_text_is(id, "type", "LLT");
    uint8_t buffer[DUID_MAX];
    struct writer out = writer_of(buffer, sizeof buffer);

    if (id == nullptr) {
        return;
    }
    id->is_reported = true;
    if (identifier == nullptr || (has_time && time == 0)) {
        return; /* Kea generates the missing parts */
    }
    if (tree_text_is(id, "type", "EN")) {
        writer_u16(&out, DUID_ENTERPRISE);
        writer_u32(&out, enterprise == 0 ? KEA_ENTERPRISE : (uint32_t)enterprise);
    } else {
        writer_u16(&out, has_time ? DUID_LINK_LAYER_TIME : DUID_LINK_LAYER);
        writer_u16(&out, hardware == 0 ? HARDWARE_ETHERNET : (uint16_t)hardware);
    }
    if (has_time) {
        writer_u32(&out, (uint32_t)time);
    }
    if (!text_parse_hex(identifier, &out) || out.overrun ||
        !plan_add_server_duid(p, writer_done(&out))) {
        plan_note(
            p->ipv6, PLAN_PROBLEM, id->line, "the identifier of server-id: expected octets in hex");
    }
}
