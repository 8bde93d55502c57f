#ifndef SERVER_POLICY_V6_REGISTER6_H
#define SERVER_POLICY_V6_REGISTER6_H

#include "server/dhcp/policy/v6/decide6.h"

/*
 * Decides the answer to an ADDR-REG-INFORM (RFC 9686 4.2.1). Pure.
 *
 * Every verdict but SILENT is an ADDR-REG-REPLY. That only stops the host's retransmissions, so it
 * is also sent for a valid registration that cannot be stored.
 */
struct decision register6_decide(const struct decide6_facts *f);

/* Returns the decision for a Register6 that the rules or the log have refused with @outcome. */
struct decision register6_refused(enum outcome outcome);

#endif
