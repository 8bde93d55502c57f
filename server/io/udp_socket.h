#ifndef IO_UDP_SOCKET_H
#define IO_UDP_SOCKET_H

#include <net/if.h>
#include <stdbool.h>
#include <sys/socket.h>

#include "base/bytes.h"
#include "base/instant.h"
#include "base/ip4.h"
#include "base/ip6.h"

/*
 * UDP socket - one port on one interface, with the facts DHCP needs of each datagram
 *
 * Bound to the device, so that a broadcast tells on which link it came. It refuses a port that
 * another program has on this interface or on all. Later programs may share it: dnsmasq takes the
 * port on all interfaces for a moment, before it goes to that of its virtual machines.
 */
enum {
    UDP_BATCH = 32,                /* datagrams read by one system call */
    UDP_DATAGRAM_MAX = 4096,       /* longer ones are no DHCP messages and are dropped */
    UDP_CONTROL_MAX = 128,         /* room for the control messages of one datagram */
    UDP_RECEIVE_BUFFER = 32 << 20, /* some 50 000 messages of a storm, while the node is busy */
};

struct udp_datagram {
    struct bytes bytes; /* lent by the batch */
    struct ip4 source, destination;
    struct ip6 source6, destination6; /* instead, from a socket of IPv6 */
    unsigned interface;               /* its index; told in IPv6 alone */
    uint16_t source_port;
    bool was_broadcast;  /* by the kernel's word: @destination is no address of this machine */
    bool is_cut;         /* longer than UDP_DATAGRAM_MAX */
    struct instant wall; /* when the kernel got it, by the wall clock */
};

/* The memory of one read; large, so one is shared by all sockets of a thread. */
struct udp_batch;

struct udp_batch *udp_batch_new(void);
struct udp_batch *udp_batch_free(struct udp_batch *b);

/* Opens a socket on @interface. Returns 0 or the errno. */
int udp_socket_open(const char *interface, uint16_t port, int *ret_fd);

/*
 * Opens a socket of IPv6 on the interface with @index, in the groups of DHCPv6 servers. With 0 it
 * is in no group, gets the unicast of all interfaces that have no socket of their own, and shares
 * the port with every program that does so too. Returns 0 or the errno.
 */
int udp_socket_open6(unsigned index, uint16_t port, int *ret_fd);

/* Makes room for a storm in the socket @fd, of any kind. */
void udp_socket_widen(int fd);

/* Finds when the kernel got what was read with @header, by the wall clock; 0: it has not said. */
struct instant udp_socket_stamp(struct msghdr *header);

/* Reads up to UDP_BATCH datagrams without waiting. Returns 0 and how many, or the errno. */
int udp_socket_receive(
    int fd, struct udp_batch *batch, const struct udp_datagram **ret_datagrams, unsigned *ret_n);

#endif
