#ifndef IO_OUTBOX_H
#define IO_OUTBOX_H

#include <linux/if_packet.h>
#include <netinet/in.h>
#include <stdint.h>
#include <sys/socket.h>

/*
 * Outbox - datagrams that leave together, in the order in which they were put in
 *
 * The way into the kernel and back costs a fifth of a send, so many go by one system call. Holds
 * OUTBOX_MAX; the next one sends them.
 */
enum {
    OUTBOX_MAX = 64,
    OUTBOX_DATAGRAM_MAX = 1500, /* longer than any reply, with the headers of a frame */
};

/* A datagram with all that sendmsg(2) needs. */
struct outgoing {
    int fd;        /* open until the outbox was flushed */
    unsigned link; /* for the port's `sent` */

    union {
        struct sockaddr_in internet;
        struct sockaddr_in6 internet6;
        struct sockaddr_ll hardware;
    } to;

    socklen_t n_to;
    size_t n_control; /* 0: none */
    _Alignas(struct cmsghdr) uint8_t control[CMSG_SPACE(sizeof(struct in6_pktinfo))];
    size_t n;
    uint8_t datagram[OUTBOX_DATAGRAM_MAX];
};

struct outbox_port {
    void *data;
    /* Tells the result of each, in order: 0 or the errno. Must not use the outbox. */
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
