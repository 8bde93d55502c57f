#ifndef SIM_CHECK_H
#define SIM_CHECK_H

#include "proto/dhcp/message.h"
#include "sim/lan.h"
#include "sim/node.h"

/*
 * Check - the invariants of the lease protocol, after every step of the simulation
 *
 *   2  a client, an identifier on a card, has at most one bound lease per network
 *   3  a reserved address is bound to nobody but its client
 *   4  a promise never shrinks and never exceeds its hold
 *   5  two nodes at the same index hold the same rows (digest)
 *   every change of a lease has a command of its own: one that comes again changes nothing
 *   the one rule: an ACK leaves only when a majority of disks holds its Bind, or a hold that
 *   covers it
 *   a client is not refused an address that the log has given it since before it asked
 * Invariant 1 (one client per address) is checked where it matters: in what clients believe.
 */
enum {
    SIM_POOL_FIRST = 0x0a000064, /* 10.0.0.100 */
    SIM_POOL_SIZE = 24,
    SIM_RESERVED = 0x0a000032,    /* 10.0.0.50, outside the pool */
    SIM_UPPER_FIRST = 0x0a000080, /* what lies behind a relay, where there is one (sim/office.h) */
    SIM_UPPER_POOL_FIRST = 0x0a0000c8,
    SIM_UPPER_POOL_SIZE = 8,
    SIM_FIRST_PLACE = 0x0a000000,
    CHECK_PLACES = 256, /* addresses that may have a lease */
};

struct check;
struct one_rule;

struct check *check_new(struct world *w);
struct check *check_free(struct check *c);

const struct one_rule *check_rule(const struct check *c);

/* After node @number did something. */
void check_node(struct check *c, unsigned number);

/* The place of an address in a table of all that may have a lease. */
bool check_is_place(struct ip4 address);
unsigned check_place_of(struct ip4 address);

/* @n restarted: what it promised before is on its disk, not in its memory. */
void check_forget_node(struct check *c, unsigned number);

/*
 * True when @reply to what the node got at @asked_at promises nothing that a majority has not
 * stored.
 */
bool check_is_covered(const struct check *c, struct bytes reply, int64_t asked_at);

/*
 * A client that waits for it takes the ACK @m of node @number. One that comes late, when the client
 * has released the lease or begun anew, is taken by nobody and was no promise.
 */
void check_ack(struct check *c, unsigned number, bool is_covered, const struct message *m);

/*
 * Client @b->client takes the NAK of node @number for its address. The node got the request at
 * @asked_at.
 */
void check_nak(struct check *c, unsigned number, int64_t asked_at, const struct belief *b);

/* Steps that were checked, and commands that stood in the log more than once. */
uint64_t check_count(const struct check *c);
uint64_t check_repeats(const struct check *c);

#endif
