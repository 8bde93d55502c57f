#include "base/array.h"
#include "proto/dhcp/classless.h"
#include "server/config/settings_options.h"
#include "server/import/export/parts.h"

/* The nodes add a default route to the classless static routes of each reply. No other server does,
 * so an export writes it into each subnet, and into what has other routes or routers within one. */

/* The two options as the settings have them for a scope; each may be nullptr or withheld. */
struct in_force {
    const struct option_value *routes, *routers;
};

static struct in_force within(struct in_force outer, struct option_list own)
{
    const struct option_value *routes = settings_option_in(own, OPTION_CLASSLESS_ROUTES);
    const struct option_value *routers = settings_option_in(own, OPTION_ROUTERS);

    return (struct in_force){ routes != nullptr ? routes : outer.routes,
                              routers != nullptr ? routers : outer.routers };
}

static bool lacks_default(const struct option_value *routes)
{
    return routes != nullptr && !routes->withheld && !classless_has_default(routes->value);
}

/* Gives @own the routes that a client gets by @f. */
static void complete(struct plan *p, struct option_list *own, struct in_force f)
{
    if (!lacks_default(f.routes) || f.routers == nullptr) {
        return;
    }

    const size_t size = f.routes->value.n + CLASSLESS_DEFAULT_SIZE;
    uint8_t *octets = arena_alloc(&p->arena, size);
    struct writer out = writer_of(octets, size);
    struct option_value routes = *f.routes;

    if (octets == nullptr) {
        return;
    }
    classless_complete(routes.value, f.routers->value, &out);
    routes.value = writer_done(&out);
    export_put_option(p, own, routes);
}

/* The same for a scope within a subnet, unless it inherits both options from @outer. */
static void complete_inner(struct plan *p, struct option_list *own, struct in_force outer)
{
    const struct in_force f = within(outer, *own);

    if (f.routes != outer.routes || f.routers != outer.routers) {
        complete(p, own, f);
    }
}

bool export_complete_routes(
    struct plan *p, const struct settings *settings, const struct network *n, struct subnet *s)
{
    const struct in_force top = within((struct in_force){}, settings->options);
    const struct in_force f = within(within(top, n->options), s->options);
    struct pool *pools = arena_array(&p->arena, s->n_pools + 1u, sizeof *pools);
    struct reservation *hosts = arena_array(&p->arena, s->n_reservations + 1u, sizeof *hosts);

    if (pools == nullptr || hosts == nullptr) {
        return false;
    }
    complete(p, &s->options, f);
    for (unsigned i = 0; i < s->n_pools; i++) {
        pools[i] = s->pools[i];
        complete_inner(p, &pools[i].options, f);
    }
    for (unsigned i = 0; i < s->n_reservations; i++) {
        hosts[i] = s->reservations[i];
        complete_inner(p, &hosts[i].options, f);
    }
    s->pools = pools;
    s->reservations = hosts;
    return lacks_default(f.routes);
}

static bool is_incomplete(struct option_list own, bool has_completed)
{
    const struct in_force f = within((struct in_force){}, own);

    return f.routes != nullptr ? lacks_default(f.routes) : has_completed && f.routers != nullptr;
}

void export_note_routes(struct plan *p, const struct settings *settings, bool has_completed)
{
    bool is_any = false;

    FOREACH(c, settings->classes, settings->n_classes) {
        const bool loses_to_subnet =
            c->precedence >= CLASS_BEHIND_SUBNET &&
            settings_option_in(c->options, OPTION_CLASSLESS_ROUTES) != nullptr;

        is_any = is_any || is_incomplete(c->options, has_completed) ||
                 (has_completed && loses_to_subnet);
    }
    FOREACH(r, settings->reservations, settings->n_reservations) {
        is_any = is_any || is_incomplete(r->options, has_completed);
    }
    if (is_any) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            0,
            "the routes of the classes and global reservations that have their own "
            "classless-static-routes or routers: first write 0.0.0.0/0 into all routes of the "
            "settings");
    }
}
