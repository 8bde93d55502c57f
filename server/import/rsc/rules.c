#include <string.h>

#include "server/import/plan/lists.h"
#include "server/import/rsc/parts.h"

/*
 * Finds out what the rules of a router's firewall do while an imported address list is empty, as
 * it is after a restart. A rule for the list then matches nobody, and one for its negation
 * everybody. Each rule is judged by itself, so an earlier one may make it harmless.
 */
constexpr int JUMPS_MAX = 8; /* from the chain input */

void rsc_observe_rule(struct rsc_import *in, const struct rsc_command *c)
{
    if (strstr(c->menu, " firewall ") == nullptr || rsc_value(c, "chain") == nullptr ||
        rsc_is_yes(c, "disabled")) {
        return;
    }

    struct rsc_record *rule = arena_array(&in->plan->arena, 1, sizeof *rule);

    if (rule != nullptr) {
        *rule = (struct rsc_record){ .next = in->rules, .command = *c };
        in->rules = rule;
    }
}

/* Unlike rsc_text(), this asks for no encoding: most rules have nothing to do with the import. */
static const char *text_of(
    struct rsc_import *in, const struct rsc_command *c, const char *key, const char *otherwise)
{
    const struct bytes *value = rsc_value(c, key);

    return value == nullptr || value->n == 0 ? otherwise : plan_printable(in->plan, *value);
}

static const char *chain_of(struct rsc_import *in, const struct rsc_command *c, const char *key)
{
    return plan_text(in->plan, "%s %s", c->menu, text_of(in, c, key, ""));
}

/* Returns the chains that an IPv4 packet for the router itself may pass. */
static struct name_index find_input_chains(struct rsc_import *in)
{
    struct name_index chains = {};
    size_t n_before = 0;

    name_index_put(&chains, &in->plan->arena, "ip firewall filter input", in);
    name_index_put(&chains, &in->plan->arena, "ip firewall raw prerouting", in);
    for (int i = 0; i < JUMPS_MAX && chains.n > n_before; i++) {
        n_before = chains.n;
        for (const struct rsc_record *r = in->rules; r != nullptr; r = r->next) {
            if (rsc_value(&r->command, "jump-target") != nullptr &&
                name_index_find(&chains, chain_of(in, &r->command, "chain")) != nullptr) {
                name_index_put(
                    &chains, &in->plan->arena, chain_of(in, &r->command, "jump-target"), in);
            }
        }
    }
    return chains;
}

/* Services may have any port, so all of TCP counts, except DNS. */
static bool may_be_login(struct rsc_import *in, const struct rsc_command *c)
{
    const char *protocol = text_of(in, c, "protocol", "tcp");

    return (strcmp(protocol, "tcp") == 0 || protocol[0] == '!') &&
           strcmp(text_of(in, c, "dst-port", ""), "53") != 0;
}

static struct plan_list *list_called(const struct plan *p, struct bytes name)
{
    struct plan_list *list = p->lists->first;

    while (list != nullptr && !bytes_equal(list->theirs, name)) {
        list = list->next;
    }
    return list;
}

/* What a rule does while its list is empty. */
struct effect {
    const char *action; /* nullptr: any other */
    bool is_negated, may_lock_out;
    const char *text;
};

static const struct effect *effect_of(const char *action, bool is_negated)
{
    static const struct effect effects[] = {
        { "accept", false, true,  "does not admit its clients" },
        { "accept", true,  false, "admits its clients too"     },
        { "drop",   false, false, "does not block its clients" },
        { "drop",   true,  true,  "blocks its clients too"     },
        { "jump",   false, true,  "skips its clients"          },
        { "jump",   true,  true,  "applies to its clients too" },
        { nullptr,  false, false, "skips its clients"          },
        { nullptr,  true,  false, "applies to its clients too" },
    };
    const struct effect *e = effects;

    if (strcmp(action, "reject") == 0 || strcmp(action, "tarpit") == 0) {
        action = "drop";
    } else if (strcmp(action, "return") == 0) {
        action = "jump";
    }
    while (e->is_negated != is_negated ||
           (e->action != nullptr && strcmp(e->action, action) != 0)) {
        e++;
    }
    return e;
}

static void take_rule(
    struct rsc_import *in, const struct rsc_command *c, const char *key, bool is_way_in)
{
    const struct bytes *value = rsc_value(c, key);
    const bool is_negated = value != nullptr && value->n > 0 && value->at[0] == '!';
    struct plan_list *list = value == nullptr
                                 ? nullptr
                                 : list_called(in->plan, bytes_slice(*value, is_negated, value->n));

    if (list == nullptr) {
        return;
    }

    const char *action = text_of(in, c, "action", "accept");
    const struct effect *effect = effect_of(action, is_negated);

    list->rule_lines[rsc_is_ipv6(c)] = c->line;
    list->guards_router |= is_way_in && effect->may_lock_out;
    if (list->n_rules++ < PLAN_LIST_RULES_NAMED) {
        list->when_empty = plan_text(
            in->plan,
            "%s%sthe %s%s rule in %s (%s) %s",
            list->n_rules == 1 ? "" : list->when_empty,
            list->n_rules == 1 ? "" : "; ",
            rsc_is_ipv6(c) ? "IPv6 " : "",
            text_of(in, c, "chain", ""),
            plan_line_name(in->plan, c->line),
            action,
            effect->text);
    }
}

void rsc_take_rules(struct rsc_import *in)
{
    const struct name_index input = find_input_chains(in);

    for (const struct rsc_record *r = in->rules; r != nullptr; r = r->next) {
        const struct rsc_command *c = &r->command;
        const bool is_way_in =
            name_index_find(&input, chain_of(in, c, "chain")) != nullptr && may_be_login(in, c);

        take_rule(in, c, "src-address-list", is_way_in);
        take_rule(in, c, "dst-address-list", false);
    }
}
