#ifndef SERVER_POLICY_V4_STAND_IN4_H
#define SERVER_POLICY_V4_STAND_IN4_H

#include "server/dhcp/policy/v4/decide.h"

/* If @decision leaves a client with a reservation without its address, sets `awaited` in @grant,
 * and makes the lease a stand-in (server/dhcp/policy/stand_in.h). Pure. */
void stand_in4_apply(
    const struct decide_facts *f, const struct decision *decision, struct grant *grant);

#endif
