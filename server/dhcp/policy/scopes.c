#include "server/dhcp/policy/scopes.h"

#include "base/check.h"

/*
 * A class can rank `behind` other scopes, because "phones get this router unless the subnet has
 * one" would otherwise need a list of networks that goes stale. That does not affect lease times: a
 * subnet always has some, so such a class would never apply.
 */

static_assert(
    (int)CLASS_FIRST == (int)SCOPE_RESERVATION && (int)CLASS_BEHIND_POOL == (int)SCOPE_POOL &&
        (int)CLASS_BEHIND_SUBNET == (int)SCOPE_SUBNET &&
        (int)CLASS_BEHIND_NETWORK == (int)SCOPE_NETWORK,
    "a class stands behind the scope of its number");

/* Visits those of the client's classes that rank directly after the scope @behind. */
static void visit_classes(
    const struct scopes *s, enum scope_kind behind, scope_visitor *visit, void *data)
{
    for (unsigned i = class_set_next(s->classes, 0); i < CLASSES_MAX;
         i = class_set_next(s->classes, i + 1)) {
        const struct client_class *class = &s->settings->classes[i];

        if ((int)class->precedence == (int)behind) {
            struct option_list options = s->is_ipv6 ? class->options6 : class->options;

            visit(data, SCOPE_CLASS, &(struct scope_settings){ options, &class->boot });
        }
    }
}

void scopes_visit(const struct scopes *s, scope_visitor *visit, void *data)
{
    for (enum scope_kind kind = 0; kind < SCOPE_KINDS; kind++) {
        visit(data, kind, &s->at[kind]);
        visit_classes(s, kind, visit, data);
    }
}

/* Returns the index of the option, or c->n if it is absent. */
static size_t index_of(const struct chosen *c, uint16_t code)
{
    size_t i = 0;

    while (i < c->n && c->at[i].code != code) {
        i++;
    }
    return i;
}

const struct reply_option *chosen_find(const struct chosen *c, uint16_t code)
{
    size_t i = index_of(c, code);

    return i == c->n ? nullptr : &c->at[i];
}

static bool is_withheld(const struct chosen *c, uint16_t code)
{
    size_t i = 0;

    while (i < c->n_withheld && c->withheld[i] != code) {
        i++;
    }
    return i < c->n_withheld;
}

static void append(struct chosen *c, uint16_t code, bool is_forced, struct bytes value)
{
    ensure(c->n < CHOSEN_MAX);
    c->at[c->n++] = (struct reply_option){ code, is_forced, value };
}

void chosen_add(struct chosen *c, uint16_t code, bool is_forced, struct bytes value)
{
    if (chosen_find(c, code) == nullptr && !is_withheld(c, code)) {
        append(c, code, is_forced, value);
    }
}

void chosen_withhold(struct chosen *c, uint16_t code)
{
    if (chosen_find(c, code) == nullptr && !is_withheld(c, code)) {
        ensure(c->n_withheld < CHOSEN_MAX);
        c->withheld[c->n_withheld++] = code;
    }
}

void chosen_add_all(struct chosen *c, struct option_list list)
{
    for (unsigned i = 0; i < list.n; i++) {
        const struct option_value *o = &list.at[i];

        if (o->withheld) {
            chosen_withhold(c, o->code);
        } else {
            chosen_add(c, o->code, o->forced, o->value);
        }
    }
}

void chosen_force(struct chosen *c, uint16_t code, struct bytes value)
{
    size_t i = index_of(c, code);

    if (i == c->n) {
        append(c, code, true, value);
    }
    c->at[i].is_forced = true;
}

void chosen_replace(struct chosen *c, uint16_t code, struct bytes value)
{
    size_t i = index_of(c, code);

    if (i < c->n) {
        c->at[i].value = value;
    }
}
