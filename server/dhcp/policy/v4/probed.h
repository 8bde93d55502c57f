#ifndef SERVER_POLICY_V4_PROBED_H
#define SERVER_POLICY_V4_PROBED_H

#include "base/instant.h"
#include "base/ip4.h"
#include "base/own.h"

/*
 * A cache of this node's DHCPv4 probe results.
 *
 * Soft state, kept for PROBED_LIFE_MS. A retransmitting client is offered its address at once, and
 * an address in use is skipped until its quarantine is committed. It grows with the load, and
 * forgets the oldest results first.
 */
struct probed;

enum {
    PROBED_MAX = 65536, /* fewer on a host with little memory */
    PROBED_LIFE_MS = 60000,
};

enum probed_state {
    PROBED_UNKNOWN,
    PROBED_CLEAR,
    PROBED_IN_USE, /* by a host without a lease */
    PROBED_HELD,   /* by its holder, or unverifiable; applies while the hold lasts */
    PROBED_UNSURE, /* a ping was answered, possibly by the rebooting client that it was made for */
};

/* @seed keeps attackers from choosing addresses that share a slot. Returns 0 or ERR_NOMEM. */
int probed_new(struct probed **ret_probed, uint64_t seed);
struct probed *probed_free(struct probed *p);

/* Stores a result. @probed_stamp is the last-change stamp that the address's lease row had when the
 * probe began; the result applies only while the row is unchanged. */
void probed_note(
    struct probed *p,
    struct ip4 address,
    enum probed_state state,
    struct instant probed_stamp,
    struct instant now); /* monotonic */

/* Returns the cached result for @address. Sets *@ret_probed_stamp unless that is PROBED_UNKNOWN. */
enum probed_state probed_of(
    const struct probed *p,
    struct ip4 address,
    struct instant now,
    struct instant *ret_probed_stamp);

DEFINE_FREEP(probed);

#endif
