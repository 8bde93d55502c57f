#include "server/dhcp/io/raw.h"

#include <arpa/inet.h>
#include <errno.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/err.h"

int raw_open(struct raw *ret_raw)
{
    const int on = 1;

    ret_raw->packet = socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    ret_raw->ip = socket(AF_INET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_RAW);
    if (ret_raw->packet < 0 || ret_raw->ip < 0 ||
        setsockopt(ret_raw->ip, SOL_SOCKET, SO_BROADCAST, &on, sizeof on) != 0) {
        raw_close(ret_raw);
        return ERR_IO;
    }
    return 0;
}

const char *raw_advice(int error)
{
    switch (error) {
    case EPERM:
    case EACCES:
        return "needs root or CAP_NET_RAW";
    case EAFNOSUPPORT:
        return "needs a kernel with packet sockets (CONFIG_PACKET), and a sandbox that allows them";
    default:
        return "check the limits of the process and its sandbox";
    }
}

void raw_close(struct raw *r)
{
    int error = errno;

    if (r->packet >= 0) {
        (void)close(r->packet);
    }
    if (r->ip >= 0) {
        (void)close(r->ip);
    }
    *r = (struct raw){ -1, -1 };
    errno = error;
}

static void address_packet(struct outgoing *o, const struct raw_target *to)
{
    struct sockaddr_ll *address = &o->to.hardware;

    o->n_control = 0;
    o->n_to = sizeof *address;
    *address = (struct sockaddr_ll){
        .sll_family = AF_PACKET,
        .sll_protocol = htons(ETHERTYPE_IP),
        .sll_ifindex = (int)to->index,
        .sll_halen = (unsigned char)to->hardware.n,
    };
    memcpy(address->sll_addr, to->hardware.at, to->hardware.n);
}

static void address_ip(struct outgoing *o, unsigned index, const struct frame_ends *ends)
{
    const struct in_pktinfo info = {
        .ipi_ifindex = (int)index,
        .ipi_spec_dst.s_addr = htonl(ends->source.value),
    };
    void *control = o->control;
    struct cmsghdr *c = control;

    o->n_to = sizeof o->to.internet;
    o->to.internet = (struct sockaddr_in){
        .sin_family = AF_INET,
        .sin_addr.s_addr = htonl(ends->destination.value),
    };
    c->cmsg_level = IPPROTO_IP;
    c->cmsg_type = IP_PKTINFO;
    c->cmsg_len = CMSG_LEN(sizeof info);
    memcpy(CMSG_DATA(c), &info, sizeof info);
    o->n_control = CMSG_SPACE(sizeof info);
}

int raw_address(
    struct outgoing *o,
    const struct raw *r,
    const struct raw_target *to,
    const struct frame_ends *ends,
    struct bytes payload)
{
    struct writer w = writer_of(o->datagram, sizeof o->datagram);
    struct frame_ends as_sent = *ends;
    bool is_packet = to->hardware.n > 0;

    as_sent.may_fragment = !is_packet;
    frame_build(&w, &as_sent, payload);
    if (w.overrun || to->hardware.n > sizeof o->to.hardware.sll_addr) {
        return EMSGSIZE;
    }
    o->n = w.n;
    if (is_packet) {
        o->fd = r->packet;
        address_packet(o, to);
    } else {
        o->fd = r->ip;
        address_ip(o, to->index, ends);
    }
    return 0;
}
