#ifndef IO_OUTBOX_H
#define IO_OUTBOX_H

#include <linux/if_packet.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

/*
 * Outbox - datagrams that leave together, in the order in which they were put in
 *
 * The way into the kernel and back costs a fifth of a send, so many go by one system call. Holds
 * OUTBOX_MAX; the next one sends them.
 *
 * Datagrams that may join, and differ in nothing but their contents, follow the first of them. From
 * OUTBOX_JOINED_MIN on they go through the kernel as one, which is cut where it leaves the machine
 * (UDP_SEGMENT in udp(7)).
 */
enum {
    OUTBOX_MAX = 64,
    OUTBOX_JOINED_MIN = 4,
    OUTBOX_DATAGRAM_MAX = 1500, /* longer than any reply, with the headers of a frame */
    OUTBOX_CONTROL_MAX = CMSG_SPACE(sizeof(struct in6_pktinfo)) + CMSG_SPACE(sizeof(uint16_t)),
};

/* A datagram with all that sendmsg(2) needs. */
struct outgoing {
    int fd;        /* open until the outbox was flushed */
    unsigned link; /* for the port's `sent` */
    bool may_join; /* false unless it is set; only for a socket of UDP */

    union {
        struct sockaddr_in internet;
        struct sockaddr_in6 internet6;
        struct sockaddr_ll hardware;
    } to;

    socklen_t n_to;
    size_t n_control; /* 0: none */
    _Alignas(struct cmsghdr) uint8_t control[OUTBOX_CONTROL_MAX];
    size_t n;
    uint8_t datagram[OUTBOX_DATAGRAM_MAX];
};

struct outbox_port {
    void *data;
    /* Tells the result of each, as they leave: 0 or the errno. Must not use the outbox. */
    void (*sent)(void *data, const struct outgoing *o, int error);
};

struct outbox;

struct outbox *outbox_new(const struct outbox_port *port); /* NULL: no memory */
struct outbox *outbox_free(struct outbox *b);              /* forgets what is in it; takes NULL */

/* Lends the place of the next datagram, to be filled in. It counts from outbox_add() on. */
struct outgoing *outbox_next(struct outbox *b);
void outbox_add(struct outbox *b);

/* Sends all that is in it, without waiting; what cannot be sent is lost. */
void outbox_flush(struct outbox *b);

#endif
