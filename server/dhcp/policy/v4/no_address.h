#ifndef SERVER_POLICY_V4_NO_ADDRESS_H
#define SERVER_POLICY_V4_NO_ADDRESS_H

#include "server/dhcp/policy/decision.h"
#include "server/dhcp/policy/v4/choose.h"

/*
 * Answers to a DISCOVER that assign no address: IPv6-Only Preferred (option 108, RFC 8925) and
 * Auto-Configure (option 116, RFC 2563). Pure.
 *
 * If both the client and the settings have option 108, the client gets an OFFER rather than a rapid
 * commit (RFC 8925 3.3), and requests no lease. The OFFER has an address as long as one is free,
 * because systemd-networkd ignores an OFFER without one and dhcpcd keeps asking. If none is free,
 * yiaddr is 0.0.0.0. A client that sent option 116 is then told not to configure a link-local
 * address, if the settings say so (RFC 2563 2.3).
 */

/* Returns whether these options could change @decision. If so, call no_address_apply(). */
bool no_address_is_possible(const struct request *request, const struct decision *decision);

/* Returns whether a reply with @choice tells the client of @request to do without IPv4. */
bool no_address_is_v6_only(const struct request *request, const struct choice *choice);

/* Changes @decision to an OFFER, with or without an address,
 * if the options in @choice require it. */
void no_address_apply(
    const struct request *request, const struct choice *choice, struct decision *decision);

#endif
