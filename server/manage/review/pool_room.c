#include "server/manage/review/pool_room.h"

#include "base/array.h"
#include "base/err.h"
#include "base/own.h"
#include "storage/settings/network6.h"

struct pool_count {
    enum outlook_kind kind;
    struct outlook_place place;
    uint64_t size, n_used;
};

struct pool_room {
    const struct settings *settings;
    size_t *firsts; /* the index of each network's first pool, and at the end their number */
    struct pool_count *pools;
    size_t n, capacity;
    bool has_failed;
};

static void add(struct pool_room *r, enum outlook_kind kind, struct outlook_place p, uint64_t size)
{
    if (ARRAY_RESERVE(r->pools, r->capacity, r->n + 1)) {
        r->pools[r->n++] = (struct pool_count){ .kind = kind, .place = p, .size = size };
    } else {
        r->has_failed = true;
    }
}

static void add_subnet(struct pool_room *r, const struct network_map *map, const struct subnet *s)
{
    unsigned n = 0;
    const struct pool_map *pools = network_map_pools(map, s, &n);

    FOREACH(p, pools, n) {
        const struct outlook_place place = { &p->pool->classes, &p->pool->options, &s->options, s };
        uint64_t size = 0;

        FOREACH(word, p->usable, p->n_words) {
            size += (uint64_t)__builtin_popcountll(*word);
        }
        add(r, OUTLOOK_ADDRESS4, place, size);
    }
}

static void add_ipv6(struct pool_room *r, const struct network6 *n)
{
    FOREACH(s, n->subnets, n->n_subnets) {
        FOREACH(p, s->pools, s->n_pools) {
            const struct outlook_place place = { &p->classes, &p->options, &s->options, nullptr };

            add(r, OUTLOOK_ADDRESS6, place, pool6_size(p));
        }
    }
    FOREACH(d, n->delegations, n->n_delegations) {
        const struct outlook_place place = { .pool = &d->classes, .of_pool = &d->options };

        add(r, OUTLOOK_PREFIX, place, delegation_size(d));
    }
}

int pool_room_new(struct pool_room **ret_room, const struct network_map *map)
{
    const struct settings *s = network_map_settings(map);
    struct pool_room *r = calloc(1, sizeof *r);

    if (r == nullptr) {
        return ERR_NOMEM;
    }
    r->settings = s;
    r->firsts = calloc(s->n_networks + 1, sizeof *r->firsts);
    for (unsigned i = 0; r->firsts != nullptr && i < s->n_networks; i++) {
        FOREACH(subnet, s->networks[i].subnets, s->networks[i].n_subnets) {
            add_subnet(r, map, subnet);
        }
        add_ipv6(r, &s->networks[i].ipv6);
        r->firsts[i + 1] = r->n;
    }
    if (r->firsts == nullptr || r->has_failed) {
        (void)pool_room_free(r);
        return ERR_NOMEM;
    }
    *ret_room = r;
    return 0;
}

struct pool_room *pool_room_free(struct pool_room *r)
{
    if (r != nullptr) {
        free(r->firsts);
        free(r->pools);
        free(r);
    }
    return nullptr;
}

static size_t first_of(const struct pool_room *r, const struct network *network)
{
    return r->firsts[network - r->settings->networks];
}

static size_t end_of(const struct pool_room *r, const struct network *network)
{
    return r->firsts[network - r->settings->networks + 1];
}

void pool_room_keep(struct pool_room *r, const struct outlook *o)
{
    if (o->way != OUTLOOK_IN_POOL) {
        return;
    }
    for (size_t i = first_of(r, o->network); i < end_of(r, o->network); i++) {
        if (r->pools[i].place.pool == o->place.pool) {
            r->pools[i].n_used++;
            return;
        }
    }
}

static bool admits(const struct pool_count *p, const struct outlook *o)
{
    return p->kind == o->kind && classes_admit(p->place.pool, &o->classes);
}

static int count_options(const struct pool_room *r, struct outlook o, const struct pool_count *p)
{
    o.place = p->place;
    return (outlook_gateway(r->settings, &o) == OUTLOOK_GIVEN) +
           (outlook_dns(r->settings, &o) == OUTLOOK_GIVEN);
}

/* As in the allocation, the pools for the client's classes come first. Among equal pools of a
 * subnet it may get any, so the one that gives it least counts. */
static bool goes_before(
    const struct pool_room *r,
    const struct outlook *o,
    const struct pool_count *p,
    const struct pool_count *other)
{
    const bool is_for_all = class_set_is_empty(p->place.pool);

    if (is_for_all != class_set_is_empty(other->place.pool)) {
        return !is_for_all;
    }
    return p->place.of_subnet == other->place.of_subnet &&
           count_options(r, *o, p) < count_options(r, *o, other);
}

uint64_t pool_room_take(struct pool_room *r, struct outlook *o, uint64_t n)
{
    struct pool_count *best = nullptr;

    for (size_t i = first_of(r, o->network); i < end_of(r, o->network); i++) {
        struct pool_count *p = &r->pools[i];

        if (admits(p, o) && p->n_used < p->size &&
            (best == nullptr || goes_before(r, o, p, best))) {
            best = p;
        }
    }
    if (best == nullptr) {
        return 0;
    }
    n = n < best->size - best->n_used ? n : best->size - best->n_used;
    best->n_used += n;
    o->place = best->place;
    return n;
}

bool pool_room_admits(const struct pool_room *r, const struct outlook *o)
{
    for (size_t i = first_of(r, o->network); i < end_of(r, o->network); i++) {
        if (admits(&r->pools[i], o)) {
            return true;
        }
    }
    return false;
}

uint64_t pool_room_count(
    const struct pool_room *r, const struct network *network, enum outlook_kind kind)
{
    uint64_t n = 0;

    for (size_t i = first_of(r, network); i < end_of(r, network); i++) {
        n += r->pools[i].kind == kind ? r->pools[i].n_used : 0;
    }
    return n;
}
