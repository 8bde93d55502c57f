#include <string.h>

#include "server/import/plan/plan.h"

/* The client classes of a plan: creation, order, and removal of the unused ones. */

static struct plan_class *find(const struct plan *p, const char *name)
{
    return name_index_find(&p->classes_by_name, name);
}

static bool is_taken(const struct plan *p, const char *name)
{
    return name_index_find(&p->taken_class_names, name) != NULL ||
           (plan_is_ipv6(p) && is_taken(p->first, name));
}

const char *plan_class_name(struct plan *p, const char *theirs)
{
    const char *ours = name_index_find(&p->class_names, theirs);
    const char *base = NULL;

    if (ours != NULL) {
        return ours;
    }
    base = ours = plan_name(p, theirs);
    if (plan_is_ipv6(p) && is_taken(p->first, ours)) {
        base = ours = plan_text(p, "%.50s-ipv6", base);
    }
    for (unsigned i = 2; is_taken(p, ours) && !plan_is_exhausted(p); i++) {
        ours = plan_text(p, "%.50s-%u", base, i);
    }
    name_index_put(&p->class_names, &p->arena, plan_text(p, "%s", theirs), (void *)(uintptr_t)ours);
    name_index_put(&p->taken_class_names, &p->arena, ours, p);
    return ours;
}

const char *plan_line_class_name(struct plan *p, const char *what, unsigned line)
{
    const char *theirs = plan_text(p, "%s %u", what, line);

    for (unsigned i = 2; name_index_find(&p->class_names, theirs) != NULL; i++) {
        theirs = plan_text(p, "%s %u-%u", what, line, i);
    }
    return plan_class_name(p, theirs);
}

struct plan_class *plan_class_behind(
    struct plan *p, struct plan_class *before, const char *name, unsigned line)
{
    struct plan_class **at = before == NULL ? &p->classes : &before->next;
    struct plan_class *c = find(p, name);

    if (c == NULL) {
        c = arena_array(&p->arena, 1, sizeof *c);
        if (c != NULL) {
            *c = (struct plan_class){ .next = *at, .name = name, .line = line };
            *at = c;
            name_index_put(&p->classes_by_name, &p->arena, name, c);
        }
    }
    return c;
}

struct plan_class *plan_last_class(struct plan *p)
{
    struct plan_class *c = p->last_class == NULL ? p->classes : p->last_class;

    while (c != NULL && c->next != NULL) {
        c = c->next;
    }
    p->last_class = c;
    return c;
}

struct plan_class *plan_class_in_front(struct plan *p, const char *name, unsigned line)
{
    return plan_class_behind(p, NULL, name, line);
}

struct plan_class *plan_class(struct plan *p, const char *name, unsigned line)
{
    return plan_class_behind(p, plan_last_class(p), name, line);
}

const char *plan_time_class(struct plan *p, const char *duration, unsigned line)
{
    const char *name = plan_class_name(p, plan_text(p, "lease-%s", duration));
    struct plan_class *c = plan_class_in_front(p, name, line);

    if (c != NULL) {
        c->scope.lease_time = c->scope.max_lease_time = duration;
    }
    return name;
}

void plan_add_name(struct plan *p, struct plan_name **list, const char *name)
{
    while (*list != NULL && strcmp((*list)->name, name) != 0) {
        list = &(*list)->next;
    }
    if (*list == NULL) {
        *list = arena_array(&p->arena, 1, sizeof **list);
        if (*list != NULL) {
            (*list)->name = name;
        }
    }
}

struct plan_name *plan_copy_names(struct plan *p, const struct plan_name *list)
{
    struct plan_name *copy = NULL;

    for (; list != NULL; list = list->next) {
        plan_add_name(p, &copy, list->name);
    }
    return copy;
}

bool plan_has_name(const struct plan_name *list, const char *name)
{
    while (list != NULL && strcmp(list->name, name) != 0) {
        list = list->next;
    }
    return list != NULL;
}

/* --- priority --- */

/* Marks the options that a scope sets. Boot fields count as options 66 and 67, and all IPv6 codes
 * above 254 as one. */
static void mark_options(bool in_scopes[OPTION_END + 1], const struct plan_scope *s)
{
    for (const struct plan_option *o = s->options; o != NULL; o = o->next) {
        in_scopes[o->code < OPTION_END ? o->code : OPTION_END] = true;
    }
    in_scopes[OPTION_BOOT_FILE_NAME] |= s->boot.boot_file != NULL;
    in_scopes[OPTION_TFTP_SERVER_NAME] |=
        s->boot.next_server != NULL || s->boot.server_name != NULL;
}

void plan_finalize_precedence(struct plan *p)
{
    bool in_scopes[OPTION_END + 1] = { false };

    for (const struct plan_network *n = p->networks; n != NULL; n = n->next) {
        mark_options(in_scopes, &n->scope);
        for (const struct plan_subnet *s = n->subnets; s != NULL; s = s->next) {
            mark_options(in_scopes, &s->scope);
            for (const struct plan_pool *pool = s->pools; pool != NULL; pool = pool->next) {
                mark_options(in_scopes, &pool->scope);
            }
        }
    }
    for (struct plan_class *c = p->classes; c != NULL; c = c->next) {
        bool own[OPTION_END + 1] = { false };
        bool is_set = false;

        mark_options(own, &c->scope);
        for (unsigned code = 0; code <= OPTION_END; code++) {
            is_set = is_set || (own[code] && in_scopes[code]);
        }
        if (!is_set) {
            c->behind = NULL;
        } else if (c->behind != NULL) {
            mark_options(in_scopes, &c->scope); /* later classes must not override it */
        }
    }
}

/* --- unused classes --- */

bool plan_is_empty(const struct plan_scope *s)
{
    return s->lease_time == NULL && s->min_lease_time == NULL && s->max_lease_time == NULL &&
           s->boot.next_server == NULL && s->boot.boot_file == NULL &&
           s->boot.server_name == NULL && s->options == NULL;
}

static void mark(const struct plan *p, const struct plan_name *names, bool is_pool)
{
    for (; names != NULL; names = names->next) {
        struct plan_class *c = find(p, names->name);

        if (c != NULL) {
            c->is_named = true;
            c->is_referenced = c->is_referenced || is_pool;
        }
    }
}

/* Marks the classes that a condition refers to, singly or in a list (@is_class: @node is in such a
 * list). Recurses as deep as the file nests its conditions. */
static void mark_condition(const struct plan *p, const struct plan_node *node, bool is_class)
{
    for (; node != NULL; node = node->next) {
        bool is_name = is_class || (node->key != NULL && strcmp(node->key, "class") == 0);
        struct plan_class *c = is_name && node->text != NULL ? find(p, node->text) : NULL;

        if (c != NULL) {
            c->is_referenced = true;
        }
        mark_condition(p, node->nodes, is_name);
    }
}

static void mark_all(const struct plan *p)
{
    for (const struct plan_reservation *r = p->global_hosts; r != NULL; r = r->next) {
        mark(p, r->classes, false);
    }
    for (const struct plan_network *n = p->networks; n != NULL; n = n->next) {
        for (const struct plan_subnet *s = n->subnets; s != NULL; s = s->next) {
            for (const struct plan_reservation *r = s->reservations; r != NULL; r = r->next) {
                mark(p, r->classes, false);
            }
            for (const struct plan_pool *pool = s->pools; pool != NULL; pool = pool->next) {
                mark(p, pool->classes, true);
            }
        }
    }
    for (const struct plan_class *c = p->classes; c != NULL; c = c->next) {
        mark_condition(p, c->match, false);
    }
}

static bool is_kept(struct plan *p, const struct plan_class *c)
{
    bool has_members = c->match != NULL || c->is_named;

    if (c->is_referenced || (has_members && (c->is_blocked || !plan_is_empty(&c->scope)))) {
        plan_note(p, PLAN_TAKEN, c->line, "a class");
        return true;
    }
    plan_note(p, PLAN_UNRELATED, c->line, "class %s: no client gets anything by it", c->name);
    return false;
}

/* Removes the names of classes that no longer exist. */
static void prune(const struct plan *p, struct plan_name **at)
{
    while (*at != NULL) {
        if (find(p, (*at)->name) != NULL) {
            at = &(*at)->next;
        } else {
            *at = (*at)->next;
        }
    }
}

/* Drops a pool that has lost all its classes: it would otherwise be open to every client. */
static void prune_pools(struct plan *p, struct plan_pool **at)
{
    while (*at != NULL) {
        const struct plan_name *first = (*at)->classes;

        prune(p, &(*at)->classes);
        if (first != NULL && (*at)->classes == NULL) {
            plan_note(
                p,
                PLAN_LEFT_OUT,
                (*at)->line,
                "a range for class %s alone, which cannot be expressed here: nobody gets its "
                "addresses; write the class with a match, and the range with it",
                first->name);
            *at = (*at)->next;
        } else {
            at = &(*at)->next;
        }
    }
}

static void prune_reservations(const struct plan *p, struct plan_reservation *r)
{
    for (; r != NULL; r = r->next) {
        prune(p, &r->classes);
    }
}

void plan_prune_classes(struct plan *p)
{
    for (struct plan_network *n = p->networks; n != NULL; n = n->next) {
        for (struct plan_subnet *s = n->subnets; s != NULL; s = s->next) {
            prune_pools(p, &s->pools);
            prune_reservations(p, s->reservations);
        }
        prune_pools(p, &n->delegations);
        prune_reservations(p, n->reservations);
    }
    prune_reservations(p, p->global_hosts);
    if (p->ipv6 != NULL) {
        plan_prune_classes(p->ipv6);
    }
}

void plan_finalize_classes(struct plan *p)
{
    struct plan_class **at = &p->classes;

    mark_all(p);
    while (*at != NULL) {
        if (is_kept(p, *at)) {
            at = &(*at)->next;
        } else {
            *at = (*at)->next;
        }
    }
    plan_reindex(p);
    plan_prune_classes(p);
}
