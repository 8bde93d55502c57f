#include <string.h>

#include "server/import/kea/parts.h"

/*
 * Orders the classes by Kea's priority. Kea applies the classes of a reservation first, in the
 * order listed there. But those of a reservation in a shared network come after the classes with a
 * test, and only when the client has its address. Leasehold has one order for all clients.
 */

static struct plan_class **find(struct plan *p, const char *name)
{
    struct plan_class **at = &p->classes;

    while (*at != nullptr && strcmp((*at)->name, name) != 0) {
        at = &(*at)->next;
    }
    return at;
}

/* Moves the classes that only reservations assign to the front, ahead of all classes with a
 * test. */
static void move_untested_first(struct plan *p)
{
    struct plan_class *first = nullptr;
    struct plan_class **end = &first;
    struct plan_class **at = &p->classes;

    while (*at != nullptr) {
        struct plan_class *c = *at;

        if (c->match == nullptr) {
            *at = c->next;
            c->next = nullptr;
            *end = c;
            end = &c->next;
        } else {
            at = &c->next;
        }
    }
    *end = p->classes;
    p->classes = first;
}

static bool is_behind(const struct plan_class *c, const char *name)
{
    while (c != nullptr && strcmp(c->name, name) != 0) {
        c = c->next;
    }
    return c != nullptr;
}

/* Moves each class of the reservation ahead of the one listed after it, if it is not there yet. */
static void apply_reservation_order(struct plan *p, const struct plan_reservation *r)
{
    for (const struct plan_name *names = r->classes; names != nullptr && names->next != nullptr;
         names = names->next) {
        struct plan_class **from = find(p, names->name);
        struct plan_class **to = find(p, names->next->name);
        struct plan_class *c = *from;

        if (c != nullptr && c->match == nullptr && *to != nullptr && is_behind(*to, c->name)) {
            *from = c->next;
            c->next = *to;
            *to = c;
        }
    }
}

static bool set_the_same(const struct plan_scope *a, const struct plan_scope *b)
{
    for (const struct plan_option *o = a->options; o != nullptr; o = o->next) {
        if (plan_option_of(b, o->code) != nullptr) {
            return true;
        }
    }
    return (a->lease_time != nullptr && b->lease_time != nullptr) ||
           (a->boot.next_server != nullptr && b->boot.next_server != nullptr) ||
           (a->boot.server_name != nullptr && b->boot.server_name != nullptr) ||
           (a->boot.boot_file != nullptr && b->boot.boot_file != nullptr);
}

/* A reservation, and whether it is in a subnet of a shared network. */
struct host {
    struct host *next;
    const struct plan_reservation *r;
    bool is_shared;
};

/* Returns true if Kea may have applied @winner before @loser for @h, which names one of them. */
static bool went_first(
    const struct kea_import *in,
    struct host h,
    const struct plan_class *winner,
    const struct plan_class *loser)
{
    const bool names_winner = plan_has_name(h.r->classes, winner->name);
    const struct plan_class *other = names_winner ? loser : winner;
    const struct plan_name *first = h.r->classes;

    if (!plan_has_name(h.r->classes, other->name)) {
        const bool is_earlier = h.is_shared && !plan_has_name(in->only_if_required, other->name);

        return other->match != nullptr && names_winner != is_earlier;
    }
    while (strcmp(first->name, winner->name) != 0 && strcmp(first->name, loser->name) != 0) {
        first = first->next;
    }
    return strcmp(first->name, winner->name) == 0 || (h.is_shared && winner->match != nullptr);
}

/* Reports @text at the first host only, because a file may have thousands that are alike. */
static void note_once(
    struct kea_import *in, enum plan_note_kind kind, struct host h, const char *text)
{
    if (name_index_find(&in->said, text) == nullptr) {
        name_index_put(&in->said, &in->plan->arena, text, in);
        plan_note(in->plan, kind, h.r->line, "%s", text);
    }
}

static void note_order(
    struct kea_import *in, struct host h, const struct plan_class *was, const struct plan_class *is)
{
    if (set_the_same(&was->scope, &is->scope) && went_first(in, h, was, is)) {
        note_once(
            in,
            PLAN_LEFT_OUT,
            h,
            plan_text(
                in->plan,
                "hosts like this, when they are in the classes %s and %s: they got the values that "
                "both set from the first, and get them from the second here; write them into the "
                "reservations",
                was->name,
                is->name));
    }
}

/* Reports what the classes of a reservation give otherwise than in Kea. */
static void note_host(struct kea_import *in, struct host h)
{
    for (const struct plan_name *name = h.r->classes; name != nullptr; name = name->next) {
        const struct plan_class *c = *find(in->plan, name->name);

        if (c == nullptr) {
            continue;
        }
        if (h.is_shared && (c->is_blocked || c->scope.lease_time != nullptr ||
                            name_index_find(&in->consulted, c->name) != nullptr)) {
            note_once(
                in,
                PLAN_CHANGED,
                h,
                plan_text(
                    in->plan,
                    "the hosts of shared networks in class %s: Kea gave them only its options and "
                    "boot fields; here %s",
                    c->name,
                    c->is_blocked ? "they get no answer"
                                  : "it also counts for lease times, pools and other classes"));
        }
        for (const struct plan_class *other = in->plan->classes; other != c; other = other->next) {
            note_order(in, h, c, other);
        }
        for (const struct plan_class *other = c->next; other != nullptr; other = other->next) {
            if (!plan_has_name(h.r->classes, other->name)) {
                note_order(in, h, other, c);
            }
        }
    }
}

/* --- Kea's evaluation phases --- */

static bool holds_name(const struct plan_node *texts, const struct plan_name *names)
{
    while (texts != nullptr && (texts->text == nullptr || !plan_has_name(names, texts->text))) {
        texts = texts->next;
    }
    return texts != nullptr;
}

static bool depends_on_known(const struct plan_node *condition, const struct plan_name *late);

static bool node_depends_on_known(const struct plan_node *n, const struct plan_name *late)
{
    bool is_class = n->key != nullptr && strcmp(n->key, "class") == 0;

    if (n->is_everybody) {
        return false;
    }
    return (n->key != nullptr && strcmp(n->key, "known") == 0) ||
           (is_class && n->text != nullptr && plan_has_name(late, n->text)) ||
           (is_class && holds_name(n->nodes, late)) || depends_on_known(n->nodes, late);
}

/* Returns true if the condition depends on KNOWN, directly or through a class in @late. */
static bool depends_on_known(const struct plan_node *condition, const struct plan_name *late)
{
    while (condition != nullptr && !node_depends_on_known(condition, late)) {
        condition = condition->next;
    }
    return condition != nullptr;
}

/* Moves the classes in @late to the end, and keeps their order. */
static void move_last(struct plan *p, const struct plan_name *late)
{
    struct plan_class *moved = nullptr;
    struct plan_class **end = &moved;
    struct plan_class **at = &p->classes;

    while (*at != nullptr) {
        struct plan_class *c = *at;

        if (plan_has_name(late, c->name)) {
            *at = c->next;
            c->next = nullptr;
            *end = c;
            end = &c->next;
        } else {
            at = &c->next;
        }
    }
    *at = moved;
}

/* Adds to @late the classes that depend on KNOWN or on one of @late, and returns it. */
static struct plan_name *with_dependents(struct plan *p, struct plan_name *late)
{
    for (const struct plan_class *c = p->classes; c != nullptr; c = c->next) {
        if (depends_on_known(c->match, late)) {
            plan_add_name(p, &late, c->name);
        }
    }
    return late;
}

/* Returns a text that is equal for hosts whose classes work alike. */
static const char *key_of(struct plan *p, struct host h)
{
    const char *key = h.is_shared ? "shared" : "";
    unsigned n = 0;

    for (const struct plan_name *c = h.r->classes; c != nullptr && n++ < PLAN_ITEMS_MAX;
         c = c->next) {
        key = plan_text(p, "%s %s", key, c->name);
    }
    return key;
}

/* The reservations that name classes: the first in the file of all that are alike. */
struct hosts {
    struct host *first, *last;
    struct name_index by_key;
};

static void add_hosts(
    struct plan *p, struct hosts *hosts, const struct plan_reservation *list, bool is_shared)
{
    for (const struct plan_reservation *r = list; r != nullptr; r = r->next) {
        if (r->classes == nullptr) {
            continue;
        }

        const struct host made = { .r = r, .is_shared = is_shared };
        const char *key = key_of(p, made);
        struct host *h = name_index_find(&hosts->by_key, key);

        if (h != nullptr) {
            h->r = r->line < h->r->line ? r : h->r;
            continue;
        }
        h = arena_array(&p->arena, 1, sizeof *h);
        if (h != nullptr) {
            *h = made;
            *(hosts->last == nullptr ? &hosts->first : &hosts->last->next) = h;
            hosts->last = h;
            name_index_put(&hosts->by_key, &p->arena, key, h);
        }
    }
}

/* Returns the classes that the hosts name, with @are_shared_too also those of shared networks. */
static struct plan_name *named_by(struct plan *p, const struct host *hosts, bool are_shared_too)
{
    struct plan_name *names = nullptr;

    for (const struct host *h = hosts; h != nullptr; h = h->next) {
        for (const struct plan_name *name = h->r->classes;
             name != nullptr && (are_shared_too || !h->is_shared);
             name = name->next) {
            plan_add_name(p, &names, name->name);
        }
    }
    return names;
}

/* Returns the classes without a test that Kea always assigned late, and that can stand last. */
static struct plan_name *assigned_late(struct kea_import *in, const struct host *hosts)
{
    const struct plan_name *all = named_by(in->plan, hosts, true);
    const struct plan_name *early = named_by(in->plan, hosts, false);
    struct plan_name *late = nullptr;

    for (const struct plan_class *c = in->plan->classes; c != nullptr; c = c->next) {
        if (c->match == nullptr && !plan_has_name(early, c->name) &&
            name_index_find(&in->consulted, c->name) == nullptr && plan_has_name(all, c->name)) {
            plan_add_name(in->plan, &late, c->name);
        }
    }
    return late;
}

void kea_order_classes(struct kea_import *in, const struct plan_reservation *global)
{
    struct plan *p = in->plan;
    struct hosts all = {};

    add_hosts(p, &all, global, false);
    for (const struct kea_place *place = in->places; place != nullptr; place = place->next) {
        if (place->subnet != nullptr) {
            add_hosts(p, &all, place->subnet->reservations, place->is_shared);
        }
    }

    const struct host *hosts = all.first;

    move_last(p, with_dependents(p, nullptr));
    move_untested_first(p);
    move_last(p, assigned_late(in, hosts));
    move_last(p, in->only_if_required);
    for (const struct host *h = hosts; h != nullptr; h = h->next) {
        apply_reservation_order(p, h->r);
    }
    for (const struct host *h = hosts; h != nullptr; h = h->next) {
        note_host(in, *h);
    }
    plan_reindex(p);
    kea_note_entries(in, with_dependents(p, named_by(p, hosts, true)));
}
