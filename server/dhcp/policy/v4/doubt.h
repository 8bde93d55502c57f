#ifndef SERVER_POLICY_V4_DOUBT_H
#define SERVER_POLICY_V4_DOUBT_H

#include "server/dhcp/policy/v4/address_status.h"

/*
 * DHCPv4 after a recovery or restore, while leases are in doubt: the lost nodes may have given
 * any address to a client that this cluster does not know. Pure.
 *
 * Until all such leases have ended, an address is probed before a client gets it, whatever
 * `conflict-detection` says, and even if the client seems to hold it. A client that renews needs no
 * probe: its lease is running, so the old cluster gave the address to nobody else.
 */

/* Returns whether the address of @s must be probed before the client gets it. */
bool doubt_needs_probe(const struct decide_facts *f, const struct address_status *s);

/* Returns whether such a probe has found another host at @address. */
bool doubt_is_usurped(const struct decide_facts *f, struct ip4 address);

/* Returns whether the client renews a lease that may be lost, which goes before any offer. */
bool doubt_is_renewal(const struct decide_facts *f);

/* Returns whether @row is a quarantine for an answer to a ping, which such a client has given. */
bool doubt_has_pinged_client(const struct decide_facts *f, const struct lease *row);

#endif
