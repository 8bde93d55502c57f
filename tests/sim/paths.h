#ifndef SIM_PATHS_H
#define SIM_PATHS_H

#include "server/dhcp/policy/arrival.h"
#include "sim/outgoing.h"
#include "sim/world.h"

/*
 * Several paths (--paths): a broadcast of a DHCPv4 client reaches each node up to three times. It
 * comes by the usual path, through a second relay, and through that relay with option 82. The
 * copies are up to 4 ms apart, which is less than most commits take. Half of the clients get no
 * reply through the second relay.
 *
 * A node that binds the address of a REQUEST must send the ACK by every path that the REQUEST has
 * come by.
 */
void paths_switch_on(void);
void paths_begin(void);

/* Sets *@ret_copy to @o as it comes by @path, counted from 0. Returns false past the last. */
bool paths_copy(const struct outgoing *o, unsigned path, struct outgoing *ret_copy);

/* Lets @node read @datagram, of either family. */
void paths_deliver(
    struct world *w, unsigned node, const struct arrival *arrival, struct bytes datagram);

/* Call when @node sends @reply. Returns whether its path leads back to the client. */
bool paths_note_reply(unsigned node, struct bytes reply);

#endif
