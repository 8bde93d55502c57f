#ifndef SERVER_ADMIN_STATUS_SERVED_H
#define SERVER_ADMIN_STATUS_SERVED_H

#include "server/manage/admin/status/status.h"

/*
 * Which node serves which network, as this node sees it. Loop thread only.
 *
 * Only the configured networks to which a member has a link count. A node can be up and have
 * quorum, yet serve nobody: its cable is unplugged, or its node.yaml names the wrong interface.
 */
struct served_member {
    /* Networks in which it answers clients, or only relays if it is configured so. */
    unsigned n_served;
    struct status_texts missing; /* names of the networks in which it answers nobody */
};

/* Fills in one element of @ret for each of the @n @peers. The lists are allocated in @arena. */
void served_collect(
    const struct admin_sources *sources,
    struct arena *arena,
    const struct replica_peer *peers,
    unsigned n,
    struct served_member *ret);

/* Returns the name of the first network that only @node serves, or an empty value. */
struct bytes served_alone(const struct admin_sources *sources, uint32_t node);

/* Gets the nodes that serve @family in @n. This node counts only if it can receive client traffic
 * there. */
void served_view(
    const struct admin_sources *sources,
    const struct network *n,
    enum serving_family family,
    struct serving_view *ret);

/* Returns true if the network @n is configured to serve clients of @family. */
bool served_has(const struct network *n, enum serving_family family);

#endif
