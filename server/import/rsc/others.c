#include <string.h>

#include "server/import/rsc/parts.h"

/*
 * Adds the static leases of further exports to those of the first: of a second router, of a
 * standby, or of `/ip dhcp-server lease export`. Two routers mostly have the same ones.
 */

static const char *text_of(struct rsc_import *in, const struct rsc_record *r, const char *key)
{
    const char *text = nullptr;

    for (unsigned i = 0; i < r->command.n_pairs; i++) { /* rsc_text() would mark it as read */
        const struct rsc_pair *pair = &r->command.pairs[i];

        text = strcmp(pair->key, key) == 0 ? plan_printable(in->plan, pair->value) : text;
    }
    return text == nullptr ? "" : text;
}

const char *rsc_lease_key(struct plan *p, struct bytes address, struct bytes mac)
{
    const char *hw = mac.n == 0 ? nullptr : rsc_hw_address(p, mac);

    return plan_text(
        p,
        "%s %s",
        address.n == 0 ? "0.0.0.0" : plan_printable(p, address),
        hw == nullptr ? "" : hw);
}

static const char *key_of(struct rsc_import *in, const struct rsc_record *lease)
{
    return rsc_lease_key(
        in->plan,
        bytes_of_text(text_of(in, lease, "address")),
        bytes_of_text(text_of(in, lease, "mac-address")));
}

/* Returns a text that is equal for two leases that give one client the same. */
static const char *identity_of(struct rsc_import *in, const struct rsc_record *lease)
{
    const bool has_mac = text_of(in, lease, "mac-address")[0] != '\0';

    return plan_text(
        in->plan,
        "%s %d %s %s %s %s",
        key_of(in, lease),
        strcmp(text_of(in, lease, "block-access"), "yes") == 0,
        has_mac ? "" : text_of(in, lease, "client-id"),
        text_of(in, lease, "duid"),
        text_of(in, lease, "agent-circuit-id"),
        text_of(in, lease, "agent-remote-id"));
}

/* Returns the address that @lease reserves, or nullptr. */
static const char *address_of(struct rsc_import *in, const struct rsc_record *lease)
{
    const char *text = text_of(in, lease, "address");
    struct ip4 address;

    return ip4_parse(text, &address) && !ip4_is_any(address) &&
                   strcmp(text_of(in, lease, "block-access"), "yes") != 0
               ? text
               : nullptr;
}

/* Indexes the leases of @list that apply, by their identity and by their address. */
static void remember(struct rsc_import *in, struct rsc_record *list)
{
    for (struct rsc_record *l = list; l != nullptr; l = l->next) {
        const char *address = address_of(in, l);

        if (rsc_is_in_force(in, &l->command)) {
            name_index_put(&in->known_leases, &in->plan->arena, identity_of(in, l), l);
            if (address != nullptr) {
                name_index_put(&in->known_leases, &in->plan->arena, address, l);
            }
        }
    }
}

static bool is_standby(struct rsc_import *other)
{
    const struct rsc_record *s = other->servers;

    while (s != nullptr && !rsc_runs(other, &s->command)) {
        s = s->next;
    }
    return s == nullptr;
}

/* A disabled server counts if it stands by for one that runs on the first router. */
static bool applies(struct rsc_import *in, struct rsc_import *other, const struct rsc_command *c)
{
    const struct rsc_record *twin = rsc_server_of(in, c);

    return rsc_is_in_force(other, c) ||
           (!rsc_is_yes(c, "disabled") && rsc_server_of(other, c) != nullptr &&
            (is_standby(other) || (twin != nullptr && rsc_runs(in, &twin->command))));
}

/* Renames the server of @lease to that of the first router in the same subnet. If there is none,
 * the lease is for all servers. */
static void translate_server(
    struct rsc_import *in, struct rsc_import *other, const struct rsc_record *lease)
{
    const struct rsc_record *theirs = rsc_server_of(other, &lease->command);
    const struct rsc_record *ours = nullptr;
    struct ip4 address;

    if (theirs == nullptr || rsc_is_ipv6(&lease->command)) {
        return;
    }
    if (rsc_pool_begin(other, rsc_text(other, &theirs->command, "address-pool"), &address)) {
        ours = rsc_server_at(in, address);
    }
    for (unsigned i = 0; i < lease->command.n_pairs; i++) {
        struct rsc_pair *pair = &lease->command.pairs[i];
        const struct bytes *name = ours == nullptr ? nullptr : rsc_value(&ours->command, "name");

        if (strcmp(pair->key, "server") == 0) {
            pair->is_unset = name == nullptr;
            pair->value = name == nullptr ? pair->value : *name;
        }
    }
}

static struct bytes limit_of(const struct rsc_record *lease)
{
    const struct bytes *limit = rsc_value(&lease->command, "rate-limit");

    return limit == nullptr ? bytes_of(nullptr, 0) : *limit;
}

/* The copy on a second router may be outdated, so it grants nothing. */
static void note_same(
    struct rsc_import *in, const struct rsc_record *lease, const struct rsc_record *ours)
{
    const struct bytes lists = rsc_lists_of(&lease->command);
    const struct bytes limit =
        rsc_is_ipv6(&lease->command) ? bytes_of(nullptr, 0) : limit_of(lease);

    if ((lists.n == 0 || bytes_equal(lists, rsc_lists_of(&ours->command))) &&
        (limit.n == 0 || bytes_equal(limit, limit_of(ours)))) {
        plan_note(in->plan, PLAN_UNRELATED, lease->command.line, "a lease that another file has");
        return;
    }
    plan_note(
        in->plan,
        PLAN_CHANGED,
        lease->command.line,
        "the static lease of %s has other address-lists or another rate-limit in %s, which wins",
        text_of(in, lease, "address"),
        plan_line_name(in->plan, ours->command.line));
}

static bool is_new(struct rsc_import *in, const struct rsc_record *lease)
{
    const char *address = address_of(in, lease);
    const struct rsc_record *rival =
        address == nullptr ? nullptr : name_index_find(&in->known_leases, address);
    const struct rsc_record *same = name_index_find(&in->known_leases, identity_of(in, lease));

    if (same != nullptr) {
        note_same(in, lease, same);
        return false;
    }
    if (rival != nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            lease->command.line,
            "a static lease of %s: %s has this address for another client, and wins",
            address,
            plan_line_name(in->plan, rival->command.line));
    }
    return rival == nullptr;
}

/* A lease that applies on the first router is not lost. */
static void note_idle(struct rsc_import *in, const struct rsc_record *lease)
{
    if (name_index_find(&in->known_leases, identity_of(in, lease)) == nullptr) {
        rsc_note_idle_lease(in, &lease->command);
    }
}

static struct rsc_record **end_of(struct rsc_record **list)
{
    while (*list != nullptr) {
        list = &(*list)->next;
    }
    return list;
}

static void add_leases(
    struct rsc_import *in,
    struct rsc_import *other,
    struct rsc_record **ours,
    struct rsc_record *list)
{
    struct rsc_record **first = end_of(ours);
    struct rsc_record **end = first;

    while (list != nullptr) {
        struct rsc_record *lease = list;

        list = lease->next;
        if (!applies(in, other, &lease->command)) {
            note_idle(in, lease);
        } else if (is_new(in, lease)) {
            translate_server(in, other, lease);
            lease->next = nullptr;
            *end = lease;
            end = &lease->next;
        }
    }
    remember(in, *first);
}

/* The firewall of a second router needs the lists of its own servers, also as a standby. */
static void add_twins(struct rsc_import *in, struct rsc_import *other)
{
    const bool stands_by = is_standby(other);

    for (const struct rsc_record *s = other->servers; s != nullptr; s = s->next) {
        const char *name = rsc_text(other, &s->command, "name");
        struct ip4 address;

        if (rsc_lists_of(&s->command).n == 0 || (!rsc_runs(other, &s->command) && !stands_by)) {
            continue;
        }

        const struct rsc_record *ours =
            rsc_pool_begin(other, rsc_text(other, &s->command, "address-pool"), &address)
                ? rsc_server_at(in, address)
                : nullptr;

        rsc_add_twin(
            in, s, ours != nullptr || name == nullptr ? ours : rsc_by_name(in->servers, name));
    }
    for (const struct rsc_record *s = other->servers6; s != nullptr; s = s->next) {
        const char *name = rsc_text(other, &s->command, "name");

        if (name != nullptr && (rsc_runs(other, &s->command) || stands_by)) {
            rsc_add_twin(in, s, rsc_by_name(in->servers6, name));
        }
    }
}

void rsc_index_leases(struct rsc_import *in)
{
    struct rsc_record *const lists[] = { in->leases, in->bindings };

    for (unsigned i = 0; i < ARRAY_LENGTH(lists); i++) {
        for (struct rsc_record *l = lists[i]; l != nullptr; l = l->next) {
            name_index_put(&in->plan->static_leases, &in->plan->arena, key_of(in, l), l);
        }
    }
}

void rsc_add_other(struct rsc_import *in, struct rsc_import *other)
{
    if (in->known_leases.n == 0) {
        remember(in, in->leases);
        remember(in, in->bindings);
    }
    add_leases(in, other, &in->leases, other->leases);
    add_leases(in, other, &in->bindings, other->bindings);
    add_twins(in, other);
    *end_of(&in->rules) = other->rules;

    /* Leases name their options. Of two with one name, that of the first router counts. */
    *end_of(&in->dhcp_options) = other->dhcp_options;
    *end_of(&in->option_sets) = other->option_sets;
    *end_of(&in->options6) = other->options6;
    *end_of(&in->option_sets6) = other->option_sets6;
}
