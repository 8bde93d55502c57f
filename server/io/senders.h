#ifndef IO_SENDERS_H
#define IO_SENDERS_H

#include <net/ethernet.h>
#include <uv.h>

#include "server/io/udp_socket.h"

/*
 * Senders - tells which Ethernet address has sent a DHCPv6 datagram
 *
 * The message has none, and UDP does not say. So a packet socket gets the head of each frame that a
 * client sends, just before the datagram is there. Both queues have one order, and a frame is read
 * when its datagram is. It belongs to that datagram alone: who borrows the link-local address of
 * another is still told apart. Private to the links.
 */
struct senders;

/* Listens on the interface with @index. NULL, with errno: it cannot. */
struct senders *senders_new(unsigned index);
struct senders *senders_free(struct senders *s, uv_loop_t *loop); /* takes NULL */

/* Finds the sender of @d, which came to port 547. False: a relay sent it, or its frame is lost. */
bool senders_find(struct senders *s, const struct udp_datagram *d, uint8_t ret_sender[ETH_ALEN]);

/* Lends the packet socket, by which frames can be sent. */
int senders_fd(const struct senders *s);

#endif
