#include "server/import/kea/parts.h"

/* Propagates Kea's option flags "always-send" and "never-send" to the inner scopes. */

static void spread(struct plan_option *inner, const struct plan_scope *outer)
{
    for (; inner != nullptr; inner = inner->next) {
        const struct plan_option *o = plan_option_of(outer, inner->code);

        if (o != nullptr && o->is_withheld) {
            inner->is_withheld = true;
            inner->n_items = 0;
        }
        inner->is_forced =
            !inner->is_withheld && (inner->is_forced || (o != nullptr && o->is_forced));
    }
}

static void spread_in_subnet(const struct plan_subnet *s, const struct plan_scope *outer)
{
    for (struct plan_pool *pool = s->pools; pool != nullptr; pool = pool->next) {
        spread(pool->scope.options, outer);
    }
    for (struct plan_reservation *r = s->reservations; r != nullptr; r = r->next) {
        spread(r->options, outer);
    }
}

/* Adds to @flagged the options of @s that have a flag; "never-send" wins. */
static void collect_flags(struct plan *p, struct plan_scope *flagged, const struct plan_scope *s)
{
    for (const struct plan_option *o = s->options; o != nullptr; o = o->next) {
        const struct plan_option *before = plan_option_of(flagged, o->code);
        const bool is_new = before == nullptr ? o->is_forced || o->is_withheld
                                              : o->is_withheld && !before->is_withheld;
        struct plan_option *copy = is_new ? arena_array(&p->arena, 1, sizeof *copy) : nullptr;

        if (copy != nullptr) {
            *copy = *o;
            copy->next = flagged->options;
            flagged->options = copy;
        }
    }
}

/* A global reservation has one set of flags for all subnets. */
static void spread_to_global_hosts(struct plan *p)
{
    struct plan_scope flagged = {};

    for (const struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        collect_flags(p, &flagged, &n->scope);
        for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            collect_flags(p, &flagged, &s->scope);
        }
    }
    for (struct plan_reservation *r = p->global_hosts; r != nullptr; r = r->next) {
        spread(r->options, &p->global);
        for (struct plan_option *o = r->options; o != nullptr; o = o->next) {
            const struct plan_option *outer = plan_option_of(&flagged, o->code);

            if (outer != nullptr && !o->is_withheld && (outer->is_withheld || !o->is_forced)) {
                plan_note(
                    p,
                    PLAN_CHANGED,
                    r->line,
                    "%s of a global reservation: \"%s\" of %s does not apply to it here",
                    o->name,
                    outer->is_withheld ? "never-send" : "always-send",
                    plan_line_name(p, outer->line));
            }
        }
    }
}

static void index_unforced(struct plan *p, struct name_index *names, struct plan_option *list)
{
    for (struct plan_option *o = list; o != nullptr; o = o->next) {
        if (!o->is_forced && !o->is_withheld) {
            name_index_put(names, &p->arena, o->name, o);
        }
    }
}

/* Reports the forced options of @list that one of @unforced may override. */
static void note_forced(
    struct plan *p, const struct name_index *unforced, const struct plan_option *list)
{
    for (const struct plan_option *o = list; o != nullptr; o = o->next) {
        if (o->is_forced && name_index_find(unforced, o->name) != nullptr) {
            plan_note(
                p,
                PLAN_CHANGED,
                o->line,
                "\"always-send\" of %s: a client that has another value for it, as by its "
                "reservation, gets that only if it asks; add force: yes there",
                o->name);
        }
    }
}

/* The flag of a pool or class holds only for some clients, so it cannot be spread. */
static void note_partly_forced(struct plan *p)
{
    struct name_index of_hosts = {};
    struct name_index of_all = {};

    for (struct plan_reservation *r = p->global_hosts; r != nullptr; r = r->next) {
        index_unforced(p, &of_hosts, r->options);
        index_unforced(p, &of_all, r->options);
    }
    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        index_unforced(p, &of_all, n->scope.options);
        for (struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            index_unforced(p, &of_all, s->scope.options);
            for (struct plan_reservation *r = s->reservations; r != nullptr; r = r->next) {
                index_unforced(p, &of_hosts, r->options);
                index_unforced(p, &of_all, r->options);
            }
            for (struct plan_pool *pool = s->pools; pool != nullptr; pool = pool->next) {
                index_unforced(p, &of_all, pool->scope.options);
                note_forced(p, &of_hosts, pool->scope.options);
            }
        }
    }
    for (struct plan_class *c = p->classes; c != nullptr; c = c->next) {
        note_forced(p, &of_all, c->scope.options);
        index_unforced(p, &of_all, c->scope.options);
    }
}

/* Moves the withheld options out of @from, @with_file also option 67, and returns them. */
static struct plan_option *take_overriding(struct plan_option **from, bool with_file)
{
    struct plan_option *list = nullptr;
    struct plan_option **end = &list;

    while (*from != nullptr) {
        struct plan_option *o = *from;

        if (o->is_withheld || (with_file && o->code == OPTION_BOOT_FILE_NAME)) {
            *from = o->next;
            o->next = nullptr;
            *end = o;
            end = &o->next;
        } else {
            from = &o->next;
        }
    }
    return list;
}

static bool has_boot(const struct plan_scope *s)
{
    return s->boot.next_server != nullptr || s->boot.boot_file != nullptr ||
           s->boot.server_name != nullptr;
}

static bool has_file_option(const struct plan_scope *s)
{
    return plan_option_of(s, OPTION_BOOT_FILE_NAME) != nullptr;
}

/* Returns true if @test holds for a network, subnet or pool. */
static bool any_scope(const struct plan *p, bool (*test)(const struct plan_scope *s))
{
    bool holds = false;

    for (const struct plan_network *n = p->networks; n != nullptr && !holds; n = n->next) {
        holds = test(&n->scope);
        for (const struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            holds |= test(&s->scope);
            for (const struct plan_pool *pool = s->pools; pool != nullptr; pool = pool->next) {
                holds |= test(&pool->scope);
            }
        }
    }
    return holds;
}

/* In Kea, networks override the options of a class, but not its boot fields or never-send options.
 * Nor do their boot fields override its option 67. A class with both kinds is split in two. */
static void split_class(struct plan *p, struct plan_class *c, bool has_fields, bool has_option)
{
    struct plan_class *first = c;
    struct plan_option *options = take_overriding(&c->scope.options, has_fields && !has_option);
    struct plan_boot boot = {};

    if (has_fields || has_option) {
        boot = c->scope.boot;
        c->scope.boot = (struct plan_boot){ .next_server = nullptr };
    }
    if (c->scope.options != nullptr || has_boot(&c->scope)) {
        const struct plan_scope overriding = { .boot = boot, .options = options };

        if (plan_is_empty(&overriding)) {
            return;
        }
        first =
            plan_class_behind(p, c, plan_class_name(p, plan_text(p, "%s first", c->name)), c->line);
    }
    if (first == nullptr) {
        return;
    }
    first->match = first == c ? c->match : match_value(p, "class", c->name);
    first->behind = nullptr;
    first->scope.boot = boot;
    first->scope.options = options;
}

void kea_spread_flags(struct plan *p)
{
    const bool has_fields = any_scope(p, has_boot);
    const bool has_option = !plan_is_ipv6(p) && any_scope(p, has_file_option);

    spread_to_global_hosts(p);
    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        spread(n->scope.options, &p->global);
        for (struct plan_subnet *s = n->subnets; s != nullptr; s = s->next) {
            spread(s->scope.options, &p->global);
            spread(s->scope.options, &n->scope);
            spread_in_subnet(s, &p->global);
            spread_in_subnet(s, &n->scope);
            spread_in_subnet(s, &s->scope);
        }
    }
    for (struct plan_class *c = p->classes; c != nullptr; c = c->next) {
        spread(c->scope.options, &p->global);
        split_class(p, c, has_fields, has_option);
    }
    note_partly_forced(p);
}
