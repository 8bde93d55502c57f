#include "server/admin/served.h"

/* Knows of this node's own link what it does not tell the others: nobody hears clients there. */
static bool is_shut(const struct admin_sources *sources, struct bytes network)
{
    for (unsigned i = 0; i < sources->config->n_links; i++) {
        struct udp_link_status status = udp_link_status(sources->udp, i);

        if (bytes_equal(sources->config->links[i].network, network)) {
            return status.relays_only ? sources->config->links[i].answer == NODE_ANSWER_FITTING
                                      : status.is_filtered;
        }
    }
    return false;
}

static bool answers(
    const struct admin_sources *sources, const struct serving_node *n, struct bytes network)
{
    return (n->is_serving || n->relays_only) && !(n->is_self && is_shut(sources, network));
}

static bool has_link(const struct replica *r, uint32_t node, struct bytes network)
{
    unsigned cursor = 0;
    struct bytes own;

    while (replica_next_link(r, node, &cursor, &own)) {
        if (bytes_equal(own, network)) {
            return true;
        }
    }
    return false;
}

/* The members, and where it is noted what each serves. */
struct survey {
    struct arena *arena;
    const struct replica_peer *peers;
    unsigned n;
    struct served_member *members;
};

/* Notes of each member that has a link there whether it answers. */
static void look_at(
    const struct admin_sources *sources, struct bytes network, const struct survey *t)
{
    struct serving_view view = { .n = 0 };

    replica_serving(sources->replica, network, &view);
    for (unsigned i = 0; i < t->n; i++) {
        for (unsigned k = 0; k < view.n; k++) {
            if (view.nodes[k].node != t->peers[i].node ||
                !has_link(sources->replica, t->peers[i].node, network)) {
                continue;
            }
            if (answers(sources, &view.nodes[k], network)) {
                t->members[i].n_served++;
            } else {
                status_add(t->arena, &t->members[i].missing, network);
            }
        }
    }
}

void served_look(
    const struct admin_sources *sources,
    struct arena *arena,
    const struct replica_peer *peers,
    unsigned n,
    struct served_member *ret)
{
    for (unsigned i = 0; i < n; i++) {
        ret[i] = (struct served_member){ .n_served = 0 };
    }
    for (unsigned i = 0; i < n; i++) {
        unsigned cursor = 0;
        struct bytes network;

        while (replica_next_link(sources->replica, peers[i].node, &cursor, &network)) {
            bool is_new = network_map_by_name(store_map(sources->store), network) != NULL;

            for (unsigned before = 0; before < i && is_new; before++) {
                is_new = !has_link(sources->replica, peers[before].node, network);
            }
            if (is_new) {
                look_at(sources, network, &(struct survey){ arena, peers, n, ret });
            }
        }
    }
}

/* Finds whether nobody else would do there what @node does: answer clients, or those behind
 * relays. */
static bool is_alone(const struct admin_sources *sources, uint32_t node, struct bytes network)
{
    struct serving_view view = { .n = 0 };
    bool serves = false, is_for_relays = false, has_other = false;

    replica_serving(sources->replica, network, &view);
    for (unsigned i = 0; i < view.n; i++) {
        if (view.nodes[i].node == node) {
            serves = answers(sources, &view.nodes[i], network);
            is_for_relays = !view.nodes[i].is_serving;
        }
    }
    for (unsigned i = 0; i < view.n; i++) {
        const struct serving_node *n = &view.nodes[i];

        has_other = has_other || (n->node != node && (n->is_serving || is_for_relays) &&
                                  answers(sources, n, network));
    }
    return serves && !has_other;
}

struct bytes served_alone(const struct admin_sources *sources, uint32_t node)
{
    unsigned cursor = 0;
    struct bytes network;

    while (replica_next_link(sources->replica, node, &cursor, &network)) {
        if (network_map_by_name(store_map(sources->store), network) != NULL &&
            is_alone(sources, node, network)) {
            return network;
        }
    }
    return bytes_of(NULL, 0);
}
