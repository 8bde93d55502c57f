#ifndef ADMIN_LEASES_COPY_H
#define ADMIN_LEASES_COPY_H

#include "server/admin/call.h"
#include "server/admin/leases/census.h"
#include "server/admin/leases/columns.h"

/*
 * Copy - all leases once more, for the threads of the API (docs/internals/DECISIONS.md)
 *
 * The loop's own table belongs to the loop. The first question makes the copy. Then, every second
 * and before each question, it takes over the changed rows, a few hundred in a turn of the loop,
 * until nobody has asked for ten minutes. One thread at a time may look through the copy.
 */
struct lease_copy;

/* Begins to copy on a thread of its own. Returns 0 or ERR_NOMEM. */
int lease_copy_new(struct lease_copy **ret_copy, struct calls *calls);

/* After calls_stop(): ends the thread, and sends away who waits. */
void lease_copy_stop(struct lease_copy *c);
struct lease_copy *lease_copy_free(struct lease_copy *c);

/*
 * Waits for its turn, and brings the copy up to date. Returns 0, and then lease_copy_leave() must
 * follow; or QUERY_GATE_SHUT when too many wait, or the loop does not answer.
 */
int lease_copy_enter(struct lease_copy *c);
void lease_copy_leave(struct lease_copy *c);

/*
 * Lends the next row until lease_copy_leave(); start with *@cursor = 0. Rows come in leaps through
 * the table, so that no order of them is the worst for a caller that keeps the best ones.
 */
bool lease_copy_next(const struct lease_copy *c, uint32_t *cursor, struct lease *ret_lease);

/* Lends the row at a place below lease_copy_places(); false when there is none. */
bool lease_copy_at(const struct lease_copy *c, uint32_t place, struct lease *ret_lease);
uint32_t lease_copy_places(const struct lease_copy *c);

/* Lend what the copy keeps beside its rows. The subnets are in the order of their addresses. */
struct census *lease_copy_census(struct lease_copy *c);
const struct wall *lease_copy_wall(const struct lease_copy *c);
const struct subnet_label *lease_copy_subnets(const struct lease_copy *c, unsigned *ret_n);

/* Finds the subnet of @address in the settings in force, or NULL. Tries @last first, if any. */
const struct subnet_label *lease_copy_subnet(
    const struct lease_copy *c, struct ip4 address, const struct subnet_label *last);

#endif
