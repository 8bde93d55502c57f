#include "sim/running.h"

#include "sim/ipv6.h"
#include "sim/kept.h"
#include "sim/lan.h"
#include "sim/lone.h"
#include "sim/node.h"
#include "sim/office.h"

static bool expects_answers;

void running_expect_answers(void)
{
    expects_answers = true;
}

void running_note_ack(struct client *c, const struct client_reply *r)
{
    const struct node *n = c->world->nodes[r->node];

    if (!client_has(c, r->message->header.yiaddr) || kept_is_spare(c->address)) {
        c->lender = r->alone_at != 0 || kept_is_spare(r->message->header.yiaddr) ? r->node : 0;
        c->lender_life = node_life(n);
        c->lent_floors = node_is_alive(n) ? sim_settings_floors(n) : c->lent_floors;
    }
}

static bool has_lost_lender(const struct client *c)
{
    const struct node *n = c->world->nodes[c->lender];

    return c->lender != 0 && (!node_is_alive(n) || node_life(n) != c->lender_life);
}

/* Returns whether @node cannot know the loan of @c by its settings: the client is in another
 * network now, or there are no spare addresses any more. */
static bool has_other_settings(const struct client *c, unsigned node)
{
    const struct node *n = c->world->nodes[node];

    if (c->lender == 0 || !node_is_alive(n)) {
        return false;
    }

    const struct network *lan = network_map_by_name(store_map(node_store(n)), bytes_of_text("lan"));

    return (c->is_upstairs && sim_settings_floors(n) != c->lent_floors) ||
           (kept_is_spare(c->address) && lan != nullptr &&
            lan->without_quorum != WITHOUT_QUORUM_SERVE);
}

/* Client 1 is moved to its reserved address. A recovery or a restore is an operator's work too. */
static bool is_by_operator(const struct client *c, unsigned node)
{
    return c->number == 1 || office_explains(c) || lone_explains(c) ||
           has_other_settings(c, node) || c->world->has_lost_leases;
}

/* Returns whether the address of @c has a squatter, or @node has it in quarantine. */
static bool is_in_conflict(const struct client *c, unsigned node)
{
    const struct store *s = node_store(c->world->nodes[node]);
    struct lease row;

    return lan_is_squatted(c->world->lan, c->address) ||
           (s != nullptr && lease_table_find(store_leases(s), c->address, &row) &&
            row.state == LEASE_DECLINED);
}

void running_check_nak(const struct client *c, unsigned node)
{
    if (client_has(c, c->address) && !is_by_operator(c, node) && !c->has_twin &&
        !has_lost_lender(c) && !is_in_conflict(c, node)) {
        world_fail(
            c->world,
            "node %u refuses client %u its running lease of %s",
            node,
            c->number,
            IP4_TEXT(c->address));
    }
}

/* The first clients and the guest are moved to reserved addresses. */
void running_check_refusal6(const struct sim_client6 *c, struct prefix6 p, unsigned node)
{
    char text[PREFIX6_TEXT_MAX];

    if (expects_answers && c->number > IPV6_BY_DUID && c->number != IPV6_GUEST &&
        client6_belief_in(c, p, nullptr) != nullptr) {
        world_fail(
            c->world,
            "node %u refuses client %u its running lease of %s",
            node,
            c->number,
            prefix6_format_short(p, text));
    }
}

/* A lease that the log has not kept can be renewed only through the log, which may be too slow. */
void running_check_expiry(const struct world *w, unsigned number, bool is_ipv6)
{
    if (expects_answers && !kept_has_ended_early(number, is_ipv6)) {
        world_fail(w, "the running lease of client %u is left unanswered", number);
    }
}
