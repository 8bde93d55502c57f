#ifndef STORAGE_LEASE_TENURE_H
#define STORAGE_LEASE_TENURE_H

#include <stdbool.h>

#include "base/instant.h"

/*
 * Tenure - the node that answered for a lease, and its times: the same for any kind of address
 *
 * All instants are cluster time. `expires_at` is the promise: the latest expiry ever told to the
 * client. `held_until` >= `expires_at` is the hold: until then the address is nobody else's. A
 * released or expired one stays as a memory of its last client.
 */
enum lease_state {
    LEASE_BOUND = 1,
    LEASE_RELEASED,
    LEASE_EXPIRED,
    LEASE_DECLINED, /* in quarantine until held_until */
    LEASE_REVOKED,  /* by an operator: the client's until held_until, and not prolonged */
} __attribute__((packed));

/* Lists the members, for structs that have them as their own too. */
#define TENURE_MEMBERS                               \
    struct instant started_at; /* of this tenancy */ \
    struct instant renewed_at;                       \
    struct instant expires_at;                       \
    struct instant held_until;                       \
    uint32_t node; /* that answered last */          \
    enum lease_state state;

struct tenure {
    TENURE_MEMBERS
};

/* Lower-case name as stored in SQL: "bound", "released", "expired", "declined", "revoked". */
const char *lease_state_name(enum lease_state state);

/* True for what is only the memory of a last client: released or expired. */
bool lease_state_is_remembered(enum lease_state state);

/* True when the state is known, and the promise within the hold. */
bool tenure_is_sound(const struct tenure *t);

/* True when it keeps its address from every other client at @now. */
bool tenure_is_held(const struct tenure *t, struct instant now);

/*
 * True when a client's message of @received_at is too old to end @t at @now: it is from before the
 * last renewal, or from the same millisecond. Of one that seems to be later than @now, which came
 * while cluster time was late, nobody can tell.
 */
bool tenure_outdates(const struct tenure *t, struct instant received_at, struct instant now);

/*
 * Returns the hold for a promise of @lease: @headroom longer, and a margin by which the clocks of
 * cluster and client may drift apart.
 */
struct seconds tenure_hold(struct seconds lease, struct seconds headroom);

/* For a declined address whose network has left the settings. */
enum { PROBATION_DEFAULT_S = 3600 };

/* Returns a tenure that begins at @now in quarantine. @node says so. */
struct tenure tenure_in_quarantine(struct instant now, struct seconds probation, uint32_t node);

struct tenure tenure_ended(const struct tenure *old, enum lease_state state, struct instant now);

/*
 * Returns @next as the continuation of @old. No promise shrinks: a retransmitted request with a
 * shorter lease must not cut what was said before.
 */
struct tenure tenure_prolonged(const struct tenure *old, const struct tenure *next);

#endif
