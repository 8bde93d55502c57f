#ifndef SIM_RUNNING_H
#define SIM_RUNNING_H

#include "sim/client.h"
#include "sim/client6.h"

/*
 * Checks that no running lease is refused or left unanswered. It goes by what the client was told,
 * and so covers the loans that the log lacks or has refused.
 *
 * Only an operator, a conflict, a handover or the crash of a lender excuses a NAK. Most faults
 * excuse silence, and DHCPv6 withdraws leases for many reasons. So these two are checked only after
 * running_expect_answers().
 */

/* A DHCPv4 lease counts from its request, so a late ACK may leave less than this to renew it. */
constexpr int RUNNING_PATIENCE_MS = 20000;

/* Says that all nodes run and hear all clients throughout each seed, and that no operator works. */
void running_expect_answers(void);

/* Call when @c accepts the ACK @r, before it believes in that lease. */
void running_note_ack(struct client *c, const struct client_reply *r);

/* Call when @c gets a NAK of @node for its last message, also after an ACK for the same one. */
void running_check_nak(const struct client *c, unsigned node);

/* Call when @node answers @c with a lifetime of 0 for @p, or has no binding for it. */
void running_check_refusal6(const struct sim_client6 *c, struct prefix6 p, unsigned node);

/* Call when the lease of client @number has run out while it was renewing. */
void running_check_expiry(const struct world *w, unsigned number, bool is_ipv6);

#endif
