#include "server/manage/review/naming.h"

#include "base/array.h"
#include "base/hash.h"
#include "storage/settings/class_blocks.h"

constexpr int MAC_OCTETS = 6;

bool naming_is_group_block(const struct block_subject *subject)
{
    return subject->kind == BLOCK_HW_PREFIX && subject->value.n < MAC_OCTETS;
}

bool naming_is_group_reservation(const struct reservation *r)
{
    const size_t n_own = r->hw_address.n + r->client_id.n + r->duid.n;
    const size_t n_of_line = r->circuit_id.n + r->interface_id.n + r->subscriber_id.n;

    return n_own + n_of_line == 0 && ip4_is_any(r->address) && r->n_addresses6 + r->n_prefixes == 0;
}

/* What the reservations and blocks of a map say about one client. */
struct entries {
    uint64_t own, of_group; /* sums of hashes */
};

static uint64_t hash_options(struct option_list list, uint64_t hash)
{
    FOREACH(o, list.at, list.n) {
        hash = hash64(o->value, hash + o->code);
    }
    return hash;
}

static uint64_t hash_prefixes(const struct prefix6 *list, unsigned n, uint64_t hash)
{
    FOREACH(p, list, n) {
        hash = hash64(ip6_bytes(&p->address), hash + p->length);
    }
    return hash;
}

/* A name, a comment or a tag decides nothing about the client's service. */
static void add_reservation(struct entries *e, const struct reservation *r)
{
    if (r == nullptr) {
        return;
    }

    uint64_t hash = hash64(r->classes, r->address.value);

    hash = hash_options(r->options6, hash_options(r->options, hash));
    hash = hash_prefixes(r->addresses6, r->n_addresses6, hash);
    hash = hash_prefixes(r->prefixes, r->n_prefixes, hash);
    *(naming_is_group_reservation(r) ? &e->of_group : &e->own) += hash;
}

static void add_block(struct entries *e, const struct block *b)
{
    if (b != nullptr) {
        *(naming_is_group_block(&b->subject) ? &e->of_group : &e->own) += 1;
    }
}

static struct entries entries4(const struct network_map *map, const struct lease *l, unsigned level)
{
    const struct client_identity client =
        client_identity_of(l->client_key, l->hw_type, l->hw_address, l->agent_info, level);
    const struct network *n = nullptr;
    struct entries e = {};

    add_block(&e, block_table_of_client(network_map_blocks(map), l->client_key, l->hw_address));
    add_block(&e, block_table_of_address(network_map_blocks(map), l->address));
    if (!network_map_has_reservation(map, &client) ||
        network_map_subnet_of(map, l->address, &n) == nullptr) {
        return e;
    }
    add_reservation(&e, network_map_global_reservation(map, &client));
    FOREACH(s, n->subnets, n->n_subnets) {
        const struct reservation *r = network_map_reservation_of_client(map, s, &client);

        add_reservation(&e, r == nullptr || r->is_global ? nullptr : r);
    }
    return e;
}

static struct entries entries6(const struct network_map *map, const struct lease6 *l)
{
    const struct block_table *blocks = network_map_blocks(map);
    const struct network *n = lease6_network(map, l);
    struct entries e = {};

    add_block(&e, block_table_of_client6(blocks, l->client.duid, l->client.hw_address));
    if (lease6_kind_of(l->prefix) == LEASE6_ADDRESS) {
        add_block(&e, block_table_of_address6(blocks, l->prefix.address));
    }
    add_reservation(&e, rules6_reservation_of(map, nullptr, &l->client));
    add_reservation(&e, rules6_reservation_of(map, n, &l->client));
    return e;
}

/* --- classes --- */

/* The identifiers by which a class can list a client. */
struct identifiers {
    struct bytes hw_address, client_id, duid;
};

static bool lists(const struct client_class *c, const struct identifiers *client)
{
    FOREACH(t, c->terms, c->n_terms) {
        const struct block_subject s = class_blocks_subject(t);
        const struct bytes own = s.kind == BLOCK_CLIENT_ID ? client->client_id
                                 : s.kind == BLOCK_DUID    ? client->duid
                                                           : client->hw_address;

        if (own.n > 0 && bytes_equal(s.value, own)) {
            return true;
        }
    }
    return false;
}

static const struct client_class *find_class(const struct settings *s, struct bytes name)
{
    FOREACH(c, s->classes, s->n_classes) {
        if (bytes_equal(c->name, name)) {
            return c;
        }
    }
    return nullptr;
}

/* A whole class that comes or goes names those whom it blocks, and nobody else. */
static bool is_named_by_class(const struct forecast_context *context, struct identifiers client)
{
    const struct settings *before = network_map_settings(context->before);
    const struct settings *after = network_map_settings(context->map);

    FOREACH(c, after->classes, after->n_classes) {
        if (lists(c, &client)) {
            const struct client_class *old = find_class(before, c->name);

            if (old == nullptr ? c->is_blocked
                               : !lists(old, &client) || (c->is_blocked && !old->is_blocked)) {
                return true;
            }
        }
    }
    FOREACH(old, before->classes, before->n_classes) {
        const struct client_class *c = lists(old, &client) ? find_class(after, old->name) : nullptr;

        if (c != nullptr && !lists(c, &client)) {
            return true;
        }
    }
    return false;
}

/* --- both --- */

static enum naming_reach reach_of(struct entries had, struct entries has, bool keeps_subnet)
{
    return had.own != has.own && keeps_subnet                   ? NAMING_NAMES
           : had.own != has.own || had.of_group != has.of_group ? NAMING_MATCHES
                                                                : NAMING_MISSES;
}

enum naming_reach naming_reach4(const struct forecast_context *context, const struct lease *l)
{
    if (is_named_by_class(context, (struct identifiers){ l->hw_address, l->client_key, {} })) {
        return NAMING_NAMES;
    }
    return reach_of(
        entries4(context->before, l, context->level),
        entries4(context->map, l, context->level),
        network_map_subnet_of(context->map, l->address, nullptr) != nullptr);
}

enum naming_reach naming_reach6(const struct forecast_context *context, const struct lease6 *l)
{
    const struct network *n = lease6_network(context->map, l);
    const bool had_pool = network6_locate_in_pools(context->before, l->prefix).network != nullptr;
    const bool has_pool = network6_locate_in_pools(context->map, l->prefix).network != nullptr;

    if (is_named_by_class(
            context, (struct identifiers){ l->client.hw_address, {}, l->client.duid })) {
        return NAMING_NAMES;
    }
    return reach_of(
        entries6(context->before, l),
        entries6(context->map, l),
        n != nullptr && n->ipv6.is_on && (has_pool || !had_pool));
}
