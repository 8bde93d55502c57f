#ifndef SERVER_POLICY_HEADROOM_H
#define SERVER_POLICY_HEADROOM_H

#include "proto/dhcp/request.h"
#include "storage/lease/lease.h"

/*
 * Headroom - what may be promised without asking the majority again (docs/internals/PROTOCOL.md,
 * Headroom)
 *
 * A majority has stored that an address is its client's until `held_until`. Nothing shortens that
 * but the client's own word, or an operator who takes the risk. So a node that has lost the others
 * may tell the client any promise that ends before it, as long as it knows the time and the client
 * has not given the lease up.
 */
enum {
    HEADROOM_MARGIN_MS = 5000, /* delays, and what clocks drift apart during a hold */
    HEADROOM_DOUBT =
        8, /* a part of the hold: for so long the machine may have stood still unnoticed */
};

struct headroom_facts {
    bool is_known; /* this node knows the holds of leases that were renewed at `since` or later */
    struct instant since;  /* cluster time, */
    struct instant latest; /* which is this now at most */
    bool has_given_up;     /* a RELEASE or DECLINE of the client has come here since its last ACK */
};

/* True when the client of @row, which sends @kind, cannot have given the lease up unnoticed. One
 * that renews has had it all the time; one that reboots may have released it to another node. */
bool headroom_is_sure(
    const struct headroom_facts *facts, enum request_kind kind, const struct lease *row);

/* The longest promise that ends safely before the hold of @row; 0: none. */
struct seconds headroom_room(const struct headroom_facts *facts, const struct lease *row);

/* Do the same for a lease of any family whose client renews. */
bool headroom_knows(const struct headroom_facts *facts, const struct tenure *t);
struct seconds headroom_left(const struct headroom_facts *facts, const struct tenure *t);

#endif
