#include "server/manage/review/affected.h"

#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "base/own.h"
#include "server/dhcp/policy/v6/impact6.h"
#include "server/manage/review/losses.h"
#include "server/manage/review/naming.h"
#include "server/manage/review/pool_room.h"

constexpr int GROUPS_SEARCHED = 16;

/* Clients with the same outlooks. */
struct group {
    struct outlook before, after;
    bool is_named;
    bool has_lost;        /* an option, already before it leaves its address */
    uint64_t n, n_served; /* the latter: before the change */
};

/* What happens to a lease. */
enum effect { RENEWED, ENDS_AT_RENEWAL, RUNS_OUT, ENDS_AT_BOOT, UNSERVED, EFFECTS };

struct affected {
    const struct impact_links *links;
    bool keeps_settings, has_failed;
    struct pool_room *before, *after; /* nullptr until the first lease */
    struct losses losses;
    struct group *waiting; /* those that need a pool, before or after */
    size_t n_waiting, capacity;
    uint64_t effects[EFFECTS];
};

int affected_new(
    struct affected **ret_affected, const struct impact_links *links, bool keeps_settings)
{
    struct affected *a = calloc(1, sizeof *a);

    if (a == nullptr) {
        return ERR_NOMEM;
    }
    a->links = links;
    a->keeps_settings = keeps_settings;
    *ret_affected = a;
    return 0;
}

struct affected *affected_free(struct affected *a)
{
    if (a != nullptr) {
        (void)pool_room_free(a->before);
        (void)pool_room_free(a->after);
        losses_deinit(&a->losses);
        free(a->waiting);
        free(a);
    }
    return nullptr;
}

/* --- one client --- */

static bool is_served(const struct outlook *o)
{
    return o->way != OUTLOOK_UNANSWERED && o->way != OUTLOOK_UNKNOWN;
}

static enum effect effect_of(const struct outlook *o)
{
    if (o->way == OUTLOOK_UNANSWERED) {
        return UNSERVED;
    }
    if (o->way == OUTLOOK_IN_POOL || o->way == OUTLOOK_KEEPS) {
        return RENEWED;
    }

    const enum on_move on_move =
        o->kind == OUTLOOK_ADDRESS4 ? o->network->on_move : o->network->ipv6.on_move;

    return on_move == ON_MOVE_NAK    ? ENDS_AT_RENEWAL
           : on_move == ON_MOVE_KEEP ? ENDS_AT_BOOT
                                     : RUNS_OUT;
}

/* Judges @n clients of @g that are served now, and whose places are known. */
static void compare(struct affected *a, const struct group *g, uint64_t n)
{
    if (is_served(&g->after) && !g->has_lost) {
        (void)losses_compare(&a->losses, &g->before, &g->after, g->is_named, n);
    } else if (g->after.way == OUTLOOK_UNANSWERED && !g->is_named) {
        a->losses.n_unanswered += n;
    }
}

static bool is_alike(const struct outlook *a, const struct outlook *b)
{
    return a->way == b->way && a->kind == b->kind && a->network == b->network &&
           a->place.pool == b->place.pool && a->place.of_subnet == b->place.of_subnet &&
           a->reservation == b->reservation && a->global == b->global && a->home == b->home &&
           a->of_link == b->of_link && memcmp(&a->classes, &b->classes, sizeof a->classes) == 0;
}

/* Most clients of a network are alike, so a million of them take little memory. */
static void let_wait(struct affected *a, const struct group *g)
{
    for (size_t i = a->n_waiting; i > 0 && i + GROUPS_SEARCHED > a->n_waiting; i--) {
        struct group *other = &a->waiting[i - 1];

        if (other->is_named == g->is_named && other->has_lost == g->has_lost &&
            is_alike(&other->before, &g->before) && is_alike(&other->after, &g->after)) {
            other->n++;
            return;
        }
    }
    if (ARRAY_RESERVE(a->waiting, a->capacity, a->n_waiting + 1)) {
        a->waiting[a->n_waiting++] = *g;
    } else {
        a->has_failed = true;
    }
}

/* Judges what a client gets while `on-move` lets it renew an address that it has to leave, which
 * lies @here. Returns whether it loses an option. */
static bool loses_meanwhile(struct affected *a, const struct group *g, struct outlook_place here)
{
    const enum effect effect = effect_of(&g->after);
    struct outlook meanwhile = g->after;

    meanwhile.place = here;
    return effect_of(&g->before) == RENEWED && (effect == RUNS_OUT || effect == ENDS_AT_BOOT) &&
           here.of_subnet != nullptr &&
           losses_compare(&a->losses, &g->before, &meanwhile, g->is_named, 1);
}

static void add(
    struct affected *a,
    struct outlook before,
    struct outlook after,
    struct outlook_place here,
    bool is_named)
{
    struct group g = { .before = before, .after = after, .is_named = is_named, .n = 1 };

    g.has_lost = loses_meanwhile(a, &g, here);
    pool_room_keep(a->before, &before);
    pool_room_keep(a->after, &after);
    if (before.way == OUTLOOK_NEEDS_POOL || after.way == OUTLOOK_NEEDS_POOL) {
        let_wait(a, &g);
        return;
    }
    a->effects[effect_of(&after)]++;
    if (is_served(&before)) {
        compare(a, &g, 1);
    }
}

/* Counts a client that needs no closer look. */
static void keep(struct affected *a, struct outlook before, struct outlook after)
{
    pool_room_keep(a->before, &before);
    pool_room_keep(a->after, &after);
}

/* Returns whether the client keeps its address, and gets all that it could lose. */
static bool lacks_nothing(const struct affected *a, const struct outlook *o)
{
    return !a->keeps_settings && (o->way == OUTLOOK_IN_POOL || o->way == OUTLOOK_KEEPS) &&
           outlook_dns(a->losses.after, o) == OUTLOOK_GIVEN &&
           (o->kind != OUTLOOK_ADDRESS4 || outlook_gateway(a->losses.after, o) == OUTLOOK_GIVEN);
}

/* Returns whether a lease that @expires_at is to be judged. */
static bool begin(struct affected *a, const struct forecast_context *c, struct instant expires_at)
{
    if (a->after == nullptr && !a->has_failed) {
        a->has_failed =
            pool_room_new(&a->before, c->before) != 0 || pool_room_new(&a->after, c->map) != 0;
        losses_init(&a->losses, network_map_settings(c->before), network_map_settings(c->map));
    }
    return !a->has_failed && instant_before(c->now, expires_at);
}

static struct forecast_context context_before(const struct forecast_context *c)
{
    struct forecast_context before = *c;

    before.map = c->before;
    return before;
}

static void observe4(void *data, const struct forecast_context *c, const struct lease *l)
{
    struct affected *a = data;
    const struct forecast_context before = context_before(c);

    if (!begin(a, c, l->expires_at)) {
        return;
    }
    if (a->keeps_settings && naming_reach4(c, l) == NAMING_MISSES) {
        keep(a, impact_outlook_at(c->before, l->address), impact_outlook_at(c->map, l->address));
        return;
    }

    const struct outlook after = impact_outlook(a->links, c, l);

    if (lacks_nothing(a, &after)) {
        keep(a, impact_outlook_at(c->before, l->address), after);
    } else if (network_map_subnet_of(c->before, l->address, nullptr) != nullptr) {
        add(a,
            impact_outlook(a->links, &before, l),
            after,
            impact_outlook_at(c->map, l->address).place,
            naming_reach4(c, l) == NAMING_NAMES);
    }
}

static bool observe6(void *data, const struct forecast_context *c, const struct lease6 *l)
{
    struct affected *a = data;
    const struct forecast_context context = context_before(c);

    if (!begin(a, c, l->expires_at)) {
        return false;
    }
    if (a->keeps_settings && naming_reach6(c, l) == NAMING_MISSES) {
        keep(a, impact6_outlook_at(c->before, l->prefix), impact6_outlook_at(c->map, l->prefix));
        return false;
    }

    const struct outlook after = impact6_outlook(c, l);

    if (lacks_nothing(a, &after)) {
        keep(a, impact6_outlook_at(c->before, l->prefix), after);
        return false;
    }

    const struct outlook before = impact6_outlook(&context, l);

    add(a,
        before,
        after,
        impact6_outlook_at(c->map, l->prefix).place,
        naming_reach6(c, l) == NAMING_NAMES);
    return after.way == OUTLOOK_UNANSWERED && before.way != OUTLOOK_UNANSWERED;
}

struct forecast_observer affected_observer(struct affected *a)
{
    return (struct forecast_observer){ a, observe4, observe6 };
}

/* --- those that need a pool --- */

static void place_before(struct affected *a, struct group *g)
{
    if (g->before.way != OUTLOOK_NEEDS_POOL) {
        g->n_served = is_served(&g->before) ? g->n : 0;
        return;
    }
    for (uint64_t n = 1; n > 0 && g->n_served < g->n; g->n_served += n) {
        n = pool_room_take(a->before, &g->before, g->n - g->n_served);
    }
}

/* Places @n clients of @g after the change. @are_served: they are served now. */
static void place_after(struct affected *a, struct group *g, uint64_t n, bool are_served)
{
    const bool needs_pool = g->after.way == OUTLOOK_NEEDS_POOL;

    while (n > 0) {
        const uint64_t n_placed = needs_pool ? pool_room_take(a->after, &g->after, n) : n;

        if (n_placed == 0) {
            break;
        }
        n -= n_placed;
        a->effects[effect_of(&g->after)] += n_placed;
        if (are_served) {
            compare(a, g, n_placed);
        }
    }
    a->effects[UNSERVED] += n;
    if (n > 0 && are_served && !g->is_named) {
        losses_add_homeless(&a->losses, &g->after, pool_room_admits(a->after, &g->after), n);
    }
}

/* Nobody knows who will ask first, so named clients may take the room of the others. Those that
 * lack room already go last: they are not the work of this change. */
bool affected_judge(struct affected *a, json_t *harms)
{
    if (a->has_failed || a->after == nullptr) {
        return !a->has_failed;
    }
    for (size_t i = 0; i < a->n_waiting; i++) {
        struct group *g = &a->waiting[i];

        place_before(a, g);
        place_after(a, g, g->is_named ? g->n_served : 0, true);
    }
    for (size_t i = 0; i < a->n_waiting; i++) {
        struct group *g = &a->waiting[i];

        place_after(a, g, g->is_named ? 0 : g->n_served, true);
    }
    for (size_t i = 0; i < a->n_waiting; i++) {
        place_after(a, &a->waiting[i], a->waiting[i].n - a->waiting[i].n_served, false);
    }
    return losses_report(&a->losses, a->after, harms);
}

json_t *affected_describe(const struct affected *a)
{
    static const char *const words[EFFECTS][2] = {
        [RENEWED] = { "is renewed as before",                                               "are renewed as before" },
        [ENDS_AT_RENEWAL] = { "ends at its next renewal, and its client gets another address",
                     "end at their next renewal, and their clients get other addresses"                             },
        [RUNS_OUT] = { "runs out, and its client then gets another address",
                     "run out, and their clients then get other addresses"                                          },
        [ENDS_AT_BOOT] = { "is renewed until its client starts again, and gets another address",
                     "are renewed until their clients start again, and get other addresses"                         },
        [UNSERVED] = { "ends, and its client gets no other address",
                     "end, and their clients get no other address"                                                  },
    };
    json_t *sentences = json_array();

    for (unsigned i = EFFECTS; i-- > 0;) {
        const unsigned long long n = a->effects[i];

        if (n > 0) {
            (void)json_array_append_new(
                sentences, json_sprintf("%llu lease%s %s", n, n > 1 ? "s" : "", words[i][n > 1]));
        }
    }
    if (json_array_size(sentences) == 0) {
        (void)json_array_append_new(sentences, json_string("no running lease is affected"));
    }
    return sentences;
}
