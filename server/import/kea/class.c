#include <string.h>

#include "server/config/values.h"
#include "server/import/kea/parts.h"
#include "server/import/plan/option_names.h"
#include "server/import/text/expression.h"

/* Imports Kea's client classes, and the pools and subnets that are restricted to them. */

/* --- callbacks for test expressions --- */

static const struct option_spec *find_option(void *data, const char *name)
{
    const struct kea_import *in = data;
    const struct plan_definition *d = plan_definition(in->plan, name);
    uint64_t code = 0;

    if (d != nullptr) {
        return &d->spec;
    }
    return values_parse_number(name, plan_code_max(in->plan), &code) && code > 0
               ? plan_option_spec(in->plan, (uint16_t)code)
               : option_names_in(in->plan, OPTION_NAMES_KEA, name);
}

/* Returns true for ALL, and for the HA_ classes of Kea's load balancing: all nodes serve all
 * clients. */
static bool is_for_all(const char *name)
{
    return strcmp(name, "ALL") == 0 || strncmp(name, "HA_", 3) == 0;
}

static struct plan_node *condition(struct kea_import *in, const char *test, const char **ret_why);

/* Returns the condition of the spawned class "NAME_VALUE": the template-test of NAME yields VALUE.
 * Returns nullptr if there is no such template. */
static struct plan_node *spawned(struct kea_import *in, const char *name)
{
    const char *why = nullptr;

    for (struct tree *o = in->classes; o != nullptr && !in->is_spawning; o = o->next) {
        const char *template = tree_text(o, "template-test");
        const char *theirs = tree_text(o, "name");
        size_t n = theirs == nullptr ? 0 : strlen(theirs);

        if (template != nullptr && n > 0 && strncmp(name, theirs, n) == 0 && name[n] == '_') {
            struct plan_node *found = nullptr;

            in->is_spawning = true; /* guards against recursion */
            found = condition(in, plan_text(in->plan, "%s == '%s'", template, name + n + 1), &why);
            in->is_spawning = false;
            return found;
        }
    }
    return nullptr;
}

/* Returns the condition of a built-in class of Kea, or nullptr if @name is none. */
static struct plan_node *built_in(struct kea_import *in, const char *name)
{
    static const char vendor[] = "VENDOR_CLASS_";
    static const char spawn[] = "SPAWN_";
    const struct match_source source = { .key = "vendor-class" };
    struct plan_node *known = nullptr;

    if (strncmp(name, spawn, sizeof spawn - 1) == 0) {
        return spawned(in, name + sizeof spawn - 1);
    }
    if (strcmp(name, "BOOTP") == 0 && !plan_is_ipv6(in->plan)) {
        return match_bootp(in->plan);
    }
    if (strncmp(name, vendor, sizeof vendor - 1) == 0) {
        return match_compares(
            in->plan, source, MATCH_EQUALS, bytes_of_text(name + sizeof vendor - 1));
    }
    if (is_for_all(name)) {
        return match_everybody(in->plan);
    }
    if (strcmp(name, "KNOWN") != 0 && strcmp(name, "UNKNOWN") != 0) {
        return nullptr;
    }
    in->is_known_used = true;
    known = match_is(in->plan, "known");
    return name[0] == 'K' ? known : match_not(in->plan, known);
}

static struct plan_node *find_word(void *data, const char *word)
{
    return strcmp(word, "known") == 0     ? built_in(data, "KNOWN")
           : strcmp(word, "unknown") == 0 ? built_in(data, "UNKNOWN")
                                          : nullptr;
}

static struct plan_node *find_class(void *data, const char *name)
{
    struct kea_import *in = data;
    struct plan_node *condition = built_in(in, name);

    if (condition != nullptr || plan_has_name(in->inexpressible, name)) {
        return condition;
    }
    name = plan_class_name(in->plan, name);
    name_index_put(&in->consulted, &in->plan->arena, name, in);
    return match_value(in->plan, "class", name);
}

static struct plan_node *condition(struct kea_import *in, const char *test, const char **ret_why)
{
    const struct expression_language language = {
        .option = find_option, .word = find_word, .class = find_class, .data = in
    };

    return expression_condition(in->plan, &language, test, ret_why);
}

/* --- references to classes from networks and pools --- */

static const char *const required_keys[] = { "require-client-classes",
                                             "evaluate-additional-classes" };

static bool requires_class(struct tree *o, const char *class_name)
{
    for (unsigned k = 0; k < ARRAY_LENGTH(required_keys); k++) {
        for (struct tree *i = tree_list(o, required_keys[k]); i != nullptr; i = i->next) {
            if (strcmp(i->text, class_name) == 0) {
                return true;
            }
        }
    }
    return false;
}

static bool each_requires(struct tree *pools, const char *class_name)
{
    while (pools != nullptr && requires_class(pools, class_name)) {
        pools = pools->next;
    }
    return pools == nullptr;
}

/* Returns true if each of @subnets requires the class. One also counts if all its pools do, and it
 * has no reservations, whose addresses may be outside them. */
static bool all_require(struct tree *subnets, const char *class_name)
{
    for (struct tree *s = subnets; s != nullptr; s = s->next) {
        struct tree *pools = tree_list(s, "pools");
        struct tree *delegations = tree_list(s, "pd-pools");

        if (!requires_class(s, class_name) &&
            ((pools == nullptr && delegations == nullptr) || !each_requires(pools, class_name) ||
             !each_requires(delegations, class_name) || tree_list(s, "reservations") != nullptr)) {
            return false;
        }
    }
    return true;
}

/* Reports a class that Kea evaluates only for one subnet or pool: it now applies to the whole
 * network. */
static void note_required(struct kea_import *in, struct tree *o, const char *class_name)
{
    const char *prefix = tree_text(o, "prefix");
    const char *kind = tree_child(o, "pool") == nullptr && prefix == nullptr ? "subnet" : "pool";
    const char *text = prefix != nullptr ? prefix : tree_text(o, kind);

    plan_note(
        in->plan,
        PLAN_CHANGED,
        o->line,
        "class %s, which the %s %s requires: clients elsewhere in the network get its values too; "
        "write them as options of the %s",
        plan_class_name(in->plan, class_name),
        kind,
        text == nullptr ? "(none)" : text,
        kind);
}

void kea_take_required(
    struct kea_import *in, struct tree *o, const struct plan_network *network, struct tree *subnets)
{
    for (unsigned k = 0; k < ARRAY_LENGTH(required_keys); k++) {
        for (struct tree *i = tree_list(o, required_keys[k]); i != nullptr; i = i->next) {
            struct kea_required *r = arena_array(&in->plan->arena, 1, sizeof *r);

            if (r == nullptr) {
                continue;
            }
            *r = (struct kea_required){
                .next = in->required,
                .class_name = i->text,
                .network = network,
                .is_for_untested = k == 1, /* the list has the key that Kea 3.0 introduced */
            };
            in->required = r;
            if (!all_require(subnets, i->text)) {
                note_required(in, o, i->text);
            }
        }
    }
}

/* Adds a class to the list of a pool. A built-in class of Kea is created here. */
static void add_class(struct kea_import *in, struct plan_name **list, const char *name)
{
    struct plan_node *condition = built_in(in, name);
    const char *ours = plan_class_name(in->plan, name);
    struct plan_class *c = condition == nullptr ? nullptr : plan_class(in->plan, ours, 0);

    if (c != nullptr) {
        c->match = condition;
    }
    name_index_put(&in->consulted, &in->plan->arena, ours, in);
    plan_add_name(in->plan, list, ours);
}

/* Joins the names as "a or b". Our class names have no spaces, so this is unambiguous. */
static const char *any_name(struct kea_import *in, const struct plan_name *names)
{
    const char *text = names->name;

    for (names = names->next; names != nullptr; names = names->next) {
        text = plan_text(in->plan, "%s or %s", text, names->name);
    }
    return text;
}

bool kea_is_restricted(struct tree *o)
{
    const char *one = tree_text(o, "client-class");
    const struct tree *i = tree_list(o, "client-classes");

    while (i != nullptr && is_for_all(i->text)) {
        i = i->next;
    }
    return i != nullptr || (one != nullptr && !is_for_all(one));
}

struct plan_name *kea_access(struct kea_import *in, struct tree *o)
{
    const char *one = tree_text(o, "client-class");
    struct plan_name *own = nullptr;

    if (one != nullptr && !is_for_all(one)) {
        add_class(in, &own, one);
    }
    for (struct tree *i = tree_list(o, "client-classes"); i != nullptr; i = i->next) {
        if (!is_for_all(i->text)) {
            add_class(in, &own, i->text);
        }
    }
    return own;
}

/* Appends @made, because it may refer to an earlier one. Returns a list of its class. */
static struct plan_name *add_both(struct kea_import *in, struct kea_both made)
{
    struct kea_both *both = arena_array(&in->plan->arena, 1, sizeof *both);
    struct plan_name *list = nullptr;

    if (both == nullptr) {
        return made.second;
    }
    *both = made;
    both->name = plan_class_name(in->plan, made.name);
    *(in->last_both == nullptr ? &in->both : &in->last_both->next) = both;
    in->last_both = both;
    plan_add_name(in->plan, &list, both->name);
    return list;
}

struct plan_name *kea_within(struct kea_import *in, struct plan_name *outer, struct plan_name *own)
{
    if (own == nullptr || outer == nullptr) {
        return own == nullptr ? outer : own;
    }

    const char *name = plan_text(in->plan, "%s and %s", any_name(in, outer), any_name(in, own));

    return add_both(in, (struct kea_both){ .name = name, .first = outer, .second = own });
}

struct plan_name *kea_outside(struct kea_import *in, struct plan_name *classes)
{
    if (classes == nullptr) {
        return nullptr;
    }

    const char *name = plan_text(in->plan, "not %s", any_name(in, classes));

    return add_both(in, (struct kea_both){ .name = name, .second = classes });
}

/* --- classes --- */

/* Returns a condition for the networks that require the class, or nullptr if none does. For a class
 * without a test, only "evaluate-additional-classes" counts. */
static struct plan_node *requiring_networks(struct kea_import *in, const char *name, bool is_tested)
{
    struct plan_node **each = nullptr;
    const struct plan_network *last = nullptr;
    unsigned n = 0;

    for (const struct kea_required *r = in->required; r != nullptr; r = r->next) {
        n += strcmp(r->class_name, name) == 0;
    }
    each = arena_array(&in->plan->arena, n, sizeof *each);
    n = 0;
    for (const struct kea_required *r = each == nullptr ? nullptr : in->required; r != nullptr;
         r = r->next) {
        if (strcmp(r->class_name, name) == 0 && (is_tested || r->is_for_untested) &&
            r->network != last) { /* several subnets may require it */
            last = r->network;
            each[n++] = match_network(in->plan, last);
        }
    }
    return match_join(in->plan, "any", each, n);
}

/* Returns the condition of the class. Returns nullptr after a note in the import report, or if the
 * class has no test. */
static struct plan_node *test_of(struct kea_import *in, struct tree *o, const char *name)
{
    const char *test = tree_text(o, "test");
    const char *template = tree_text(o, "template-test");
    const char *why = nullptr;
    bool is_only_if_required = tree_text_is(o, "only-if-required", "true") ||
                               tree_text_is(o, "only-in-additional-list", "true");
    struct plan_node *both[2];

    if (is_only_if_required ||
        (test == nullptr && requiring_networks(in, name, false) != nullptr)) {
        plan_add_name(in->plan, &in->only_if_required, plan_class_name(in->plan, name));
    }
    if (test == nullptr && template == nullptr) {
        both[0] = built_in(in, name);
        return both[0] != nullptr ? both[0] : requiring_networks(in, name, false);
    }
    if (test == nullptr) {
        test = plan_text(in->plan, "not (%s == '')", template);
    }
    both[0] = condition(in, test, &why);
    both[1] = is_only_if_required ? requiring_networks(in, name, true) : nullptr;
    if (both[0] == nullptr) {
        plan_add_name(in->plan, &in->inexpressible, name);
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            o->line,
            strcmp(name, "DROP") == 0 ? "the test of class %s: %s; clients that Kea dropped by "
                                        "this test are answered here: write a match"
                                      : "the test of class %s: %s; only clients whose reservations "
                                        "name the class are in it, so other clients get neither "
                                        "its values nor addresses of its ranges: write a match",
            name,
            why);
    }
    if (!is_only_if_required || both[0] == nullptr) {
        return both[0];
    }
    return both[1] == nullptr ? nullptr : match_join(in->plan, "all", both, 2);
}

static void take_class(struct kea_import *in, struct tree *o)
{
    const char *name = tree_text(o, "name");
    struct plan_class *c =
        name == nullptr ? nullptr : plan_class(in->plan, plan_class_name(in->plan, name), o->line);

    o->subject = plan_text(in->plan, "class %s", name == nullptr ? "(none)" : name);
    if (c != nullptr) {
        kea_take_definitions(in, o);
        kea_take_scope(in, o, &c->scope);
        c->match = test_of(in, o, name);
        c->is_blocked = strcmp(name, "DROP") == 0;
        c->behind = "network";
        if (plan_has_name(in->only_if_required, c->name) && !plan_has_name(in->named, name)) {
            /* Kea evaluates it when the lease has its times already. */
            c->scope = (struct plan_scope){ .boot = c->scope.boot, .options = c->scope.options };
        }
    }
}

static bool is_there(struct kea_import *in, const char *name)
{
    const struct plan_class *c = in->plan->classes;

    while (c != nullptr && strcmp(c->name, plan_class_name(in->plan, name)) != 0) {
        c = c->next;
    }
    return c != nullptr || built_in(in, name) != nullptr;
}

/* Creates a class for an option with "client-classes", provided that those classes exist. */
static void take_partial(struct kea_import *in, const struct kea_partial *partial)
{
    struct plan_node **each = nullptr;
    struct plan_node *both[2];
    struct plan_class *c = nullptr;
    unsigned n = 0;

    for (const struct tree *i = partial->classes; i != nullptr; i = i->next) {
        n++;
    }
    each = arena_array(&in->plan->arena, n, sizeof *each);
    n = 0;
    for (const struct tree *i = each == nullptr ? nullptr : partial->classes; i != nullptr;
         i = i->next) {
        each[n++] = is_there(in, i->text) ? find_class(in, i->text) : nullptr;
    }
    both[0] = match_join(in->plan, "any", each, n);
    both[1] = match_network(in->plan, partial->network);
    if (both[0] == nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            partial->line,
            "%s for some classes whose tests cannot be converted: write the classes with a match, "
            "and the option in them",
            partial->what);
        return;
    }
    c = plan_class(
        in->plan, plan_line_class_name(in->plan, partial->what, partial->line), partial->line);
    if (c != nullptr) {
        c->match = match_join(in->plan, "all", both, partial->network == nullptr ? 1 : 2);
        plan_inherit_options(in->plan, &c->scope.options, partial->options);
    }
}

static void take_both(struct plan *p, const struct kea_both *b)
{
    struct plan_node *const both[] = { match_class(p, b->first), match_class(p, b->second) };

    for (const struct plan_name *i = b->second; i != nullptr && b->first == nullptr; i = i->next) {
        (void)plan_class(p, i->name, 0); /* every client is outside one that the file lacks */
    }

    struct plan_class *c = plan_class(p, b->name, 0);

    if (c != nullptr) {
        c->match = b->first == nullptr ? match_not(p, both[1]) : match_join(p, "all", both, 2);
    }
}

void kea_take_classes(struct kea_import *in)
{
    for (struct tree *o = in->classes; o != nullptr; o = o->next) {
        take_class(in, o);
    }
    for (const struct plan_name *named = in->named; named != nullptr; named = named->next) {
        struct plan_class *c = plan_class(in->plan, plan_class_name(in->plan, named->name), 0);

        if (c != nullptr) {
            c->is_blocked = strcmp(named->name, "DROP") == 0;
        }
    }
    for (const struct kea_partial *partial = in->partial; partial != nullptr;
         partial = partial->next) {
        take_partial(in, partial);
    }
    for (const struct kea_both *b = in->both; b != nullptr; b = b->next) {
        take_both(in->plan, b);
    }
}
