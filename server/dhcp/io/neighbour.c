#include "server/dhcp/io/neighbour.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/icmp.h>
#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/err.h"
#include "base/log.h"
#include "base/own.h"
#include "server/dhcp/io/nd.h"
#include "server/dhcp/io/nd_packet.h"
#include "server/dhcp/io/poll_again.h"
#include "server/dhcp/io/raw.h"

/*
 * Neighbor Solicitations come from the node's link-local address, because from `::` they would make
 * a host's duplicate address detection fail.
 *
 * The control of a probe is a host that is known to be present, such as the relay. Silence counts
 * only if the control answers.
 */

enum {
    READS_PER_TURN = 64,
    PACKET_MAX = 256,
};

struct running_probe {
    struct probe *probe; /* NULL: the slot is free */
    uv_timer_t timer;
    struct neighbours *all;
    unsigned index; /* of the interface; 0: none */
    char name[IFNAMSIZ];
    bool is_ethernet;
    uint8_t mac[PROBE_MAC_SIZE];
    struct ip4 sender;
    const struct own_addresses *own;
    bool is_own;     /* the address belongs to this host */
    bool has_failed; /* a request could not be sent */
    bool has_control_answered;
    unsigned left_ms; /* of the wait, after the running timer */
};

struct neighbours {
    struct neighbour_ops ops;
    int arp, icmp; /* descriptors */
    int icmp6;     /* -1 until the first IPv6 probe */
    uv_poll_t arp_poll, icmp_poll, icmp6_poll;
    uint16_t echo_id, echo_sequence;
    struct running_probe running[PROBES_MAX];
};

/* ---- Sending. A lost request is treated like a missing reply. */

static void broadcast_arp(
    const struct neighbours *n, unsigned index, const uint8_t packet[PROBE_ARP_SIZE])
{
    struct sockaddr_ll to = {
        .sll_family = AF_PACKET,
        .sll_protocol = htons(ETHERTYPE_ARP),
        .sll_ifindex = (int)index,
        .sll_halen = PROBE_MAC_SIZE,
    };

    memset(to.sll_addr, 0xff, PROBE_MAC_SIZE);
    (void)sendto(n->arp, packet, PROBE_ARP_SIZE, 0, (const struct sockaddr *)&to, sizeof to);
}

static void send_arp(const struct neighbours *n, const struct running_probe *q)
{
    uint8_t packet[PROBE_ARP_SIZE];

    probe_request_build(packet, q->mac, q->sender, q->probe->address);
    broadcast_arp(n, q->index, packet);
}

void neighbours_announce(
    const struct neighbours *n, const struct link_state *link, struct ip4 address)
{
    uint8_t packet[PROBE_ARP_SIZE];

    if (link->is_ethernet) {
        probe_announcement_build(packet, link->mac, address);
        broadcast_arp(n, link->index, packet);
    }
}

void neighbours_send_arp_request(
    const struct neighbours *n,
    const struct link_state *link,
    struct ip4 sender,
    struct ip4 address)
{
    uint8_t packet[PROBE_ARP_SIZE];

    if (link->is_ethernet) {
        probe_request_build(packet, link->mac, sender, address);
        broadcast_arp(n, link->index, packet);
    }
}

static bool send_echo(struct neighbours *n, struct ip4 address)
{
    uint8_t packet[PROBE_ECHO_SIZE];
    const struct sockaddr_in to = {
        .sin_family = AF_INET,
        .sin_addr.s_addr = htonl(address.value),
    };

    probe_echo_build(packet, n->echo_id, n->echo_sequence++);
    return sendto(n->icmp, packet, sizeof packet, 0, (const struct sockaddr *)&to, sizeof to) >= 0;
}

static bool send6(const struct running_probe *q, struct ip6 address, struct bytes packet)
{
    struct sockaddr_in6 to = { .sin6_family = AF_INET6, .sin6_scope_id = q->index };

    memcpy(&to.sin6_addr, address.octets, IP6_SIZE);
    return sendto(q->all->icmp6, packet.at, packet.n, 0, (const struct sockaddr *)&to, sizeof to) >=
           0;
}

static bool send_echo6(const struct running_probe *q, struct ip6 address)
{
    struct neighbours *n = q->all;
    uint8_t packet[ND_PACKET_MAX];

    return send6(q, address, nd_echo_build(packet, n->echo_id, n->echo_sequence++, address));
}

/* The source is our link-local address. From ::, this would be duplicate address detection, and a
 * host that is just configuring the address would give it up (RFC 4862 5.4.3). */
static bool send_solicitation(const struct running_probe *q, struct ip6 target)
{
    const int asks_own = !q->probe->skips_own;
    uint8_t packet[ND_PACKET_MAX];

    return setsockopt(
               q->all->icmp6, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, &asks_own, sizeof asks_own) == 0 &&
           send6(q, nd_group_of(target), nd_probe_build(packet, q->mac, target));
}

static bool send_request(const struct running_probe *q, struct ip address)
{
    switch (q->probe->kind) {
    case PROBE_ARP:
        send_arp(q->all, q);
        return true;
    case PROBE_ICMP:
        return send_echo(q->all, ip_as4(address));
    case PROBE_ND:
        return send_solicitation(q, ip_as6(address));
    case PROBE_ICMP6:
        if (q->is_ethernet) {
            (void)send_solicitation(q, ip_as6(address));
        }
        return send_echo6(q, ip_as6(address));
    case PROBE_NONE:
        break;
    }
    return false;
}

static bool is_of_ipv6(const struct probe *p)
{
    return p->kind == PROBE_ND || p->kind == PROBE_ICMP6;
}

static struct ip target_of(const struct probe *p)
{
    return is_of_ipv6(p) ? ip_of6(p->address6) : ip_of4(p->address);
}

static bool send_requests(const struct running_probe *q)
{
    if (q->probe->control.n > 0 && !q->has_control_answered) {
        (void)send_request(q, q->probe->control);
    }
    return send_request(q, target_of(q->probe));
}

/* ---- Replies */

static void finish(struct running_probe *q, const struct probe_result *result)
{
    struct probe *p = q->probe;

    (void)uv_timer_stop(&q->timer);
    q->probe = NULL;
    p->done(p, result);
}

static struct hardware hardware_of(const struct running_probe *q)
{
    struct hardware h = { .type = 1, .n = PROBE_MAC_SIZE };

    memcpy(h.address, q->mac, sizeof q->mac);
    return h;
}

/* Returns whether a reply for @replied on interface @index answers the request of @q for
 * @probed. */
static bool is_answer_to(
    const struct running_probe *q, struct ip probed, unsigned index, struct ip replied)
{
    if (!ip_equal(probed, replied)) {
        return false;
    }
    if (ip_is6(replied)) { /* a link-local address may exist on every link */
        return !ip6_is_link_local(ip_as6(replied)) || index == 0 || index == q->index;
    }
    return index == (q->probe->kind == PROBE_ICMP ? 0 : q->index);
}

/* Finishes all probes for @address as "in use". @index is the interface; 0: any. */
static void finish_in_use(
    struct neighbours *n, unsigned index, struct ip address, const struct hardware *hardware)
{
    struct probe_result result = { .is_in_use = true, .hardware = *hardware };

    for (unsigned i = 0; i < PROBES_MAX; i++) {
        struct running_probe *q = &n->running[i];
        bool is_meant = q->probe != NULL && is_answer_to(q, target_of(q->probe), index, address);

        q->has_control_answered |=
            q->probe != NULL && is_answer_to(q, q->probe->control, index, address);
        if (is_meant && !own_addresses_have_mac(q->own, hardware_address(hardware))) {
            finish(q, &result);
        }
    }
}

static void read_arp(struct neighbours *n)
{
    uint8_t packet[PACKET_MAX];

    for (unsigned i = 0; i < READS_PER_TURN; i++) {
        struct sockaddr_ll from = { .sll_family = AF_PACKET };
        socklen_t n_from = sizeof from;
        ssize_t size = recvfrom(
            n->arp, packet, sizeof packet, MSG_DONTWAIT, (struct sockaddr *)&from, &n_from);
        unsigned index = (unsigned)from.sll_ifindex;
        struct arp_claim claim;

        if (size < 0) {
            return;
        }
        if (probe_arp_parse(bytes_of(packet, (size_t)size), &claim)) {
            finish_in_use(n, index, ip_of4(claim.address), &claim.hardware);
            n->ops.received(n->ops.data, index, &claim);
        } else {
            n->ops.dropped(n->ops.data);
        }
    }
}

static void read_icmp(struct neighbours *n)
{
    const struct hardware unseen = { .n = 0 };
    uint8_t packet[PACKET_MAX];

    for (unsigned i = 0; i < READS_PER_TURN; i++) {
        ssize_t size = recv(n->icmp, packet, sizeof packet, MSG_DONTWAIT);
        struct ip4 source;

        if (size < 0) {
            return;
        }
        if (probe_echo_parse(bytes_of(packet, (size_t)size), n->echo_id, &source)) {
            finish_in_use(n, 0, ip_of4(source), &unseen);
        }
    }
}

static void read_icmp6(struct neighbours *n)
{
    uint8_t buffer[PACKET_MAX];
    struct nd_arrival a;

    for (unsigned i = 0; i < READS_PER_TURN && nd_receive(n->icmp6, buffer, sizeof buffer, &a);
         i++) {
        struct hardware responder = { .n = 0 };
        struct ip6 target;

        if (nd_probe_parse(a.packet, a.hop_limit, &target, &responder) ||
            nd_echo_parse(a.packet, n->echo_id, &target)) {
            finish_in_use(n, a.index, ip_of6(target), &responder);
        } else if (a.packet.n > 0 && a.packet.at[0] == ND_NEIGHBOUR_ADVERTISEMENT) {
            n->ops.dropped(n->ops.data);
        }
    }
}

static void on_arp(uv_poll_t *handle, int status, int events)
{
    (void)events;
    if (poll_is_ready(handle, status, on_arp)) {
        read_arp(handle->data);
    }
}

static void on_icmp(uv_poll_t *handle, int status, int events)
{
    (void)events;
    if (poll_is_ready(handle, status, on_icmp)) {
        read_icmp(handle->data);
    }
}

static void on_icmp6(uv_poll_t *handle, int status, int events)
{
    (void)events;
    if (poll_is_ready(handle, status, on_icmp6)) {
        read_icmp6(handle->data);
    }
}

static void on_timer(uv_timer_t *timer);

/* Sends one request, and starts the timer. The last request also gets at least a full interval. */
static void send_and_wait(struct running_probe *q)
{
    unsigned every_ms = q->probe->every_ms;
    unsigned now_ms = q->left_ms < 2 * every_ms ? q->left_ms : every_ms;

    q->left_ms -= now_ms;
    q->has_failed |= !send_requests(q);
    (void)uv_timer_start(&q->timer, on_timer, now_ms, 0);
}

/* Reads replies that arrived in time first, because libuv runs timers before it polls sockets. */
static bool is_answered(struct running_probe *q)
{
    if (q->probe->kind == PROBE_ARP) {
        read_arp(q->all);
    } else if (is_of_ipv6(q->probe)) {
        read_icmp6(q->all);
    } else {
        read_icmp(q->all);
    }
    /* An active timer means that the probe has ended and its slot was reused. */
    return q->probe == NULL || uv_is_active((uv_handle_t *)&q->timer);
}

static void on_timer(uv_timer_t *timer)
{
    struct running_probe *q = timer->data;
    struct probe_result result = { .is_in_use = q->is_own };

    if (!q->is_own && is_answered(q)) {
        return;
    }
    result.was_cut = !q->is_own && q->name[0] != '\0' && !link_is_up(q->all->icmp, q->name);
    result.is_inconclusive = q->has_failed || (q->probe->control.n > 0 && !q->has_control_answered);
    if (q->left_ms > 0 && !result.was_cut) {
        send_and_wait(q);
        return;
    }
    if (q->is_own) {
        result.hardware = hardware_of(q);
    }
    finish(q, &result);
}

/* ---- Starting probes */

static struct running_probe *free_slot(struct neighbours *n)
{
    for (unsigned i = 0; i < PROBES_MAX; i++) {
        if (n->running[i].probe == NULL) {
            return &n->running[i];
        }
    }
    return NULL;
}

/* Opens the ICMPv6 socket on first use: most clusters have no IPv6, and some kernels lack it. */
static bool has_icmp6(struct neighbours *n)
{
    static const uint8_t types[] = { ND_NEIGHBOUR_ADVERTISEMENT, ND_ECHO_REPLY };
    int fd = -1;

    if (n->icmp6 >= 0) {
        return true;
    }
    if (!nd_open_socket(types, ARRAY_LENGTH(types), &fd) ||
        uv_poll_init(n->arp_poll.loop, &n->icmp6_poll, fd) != 0) {
        if (fd >= 0) {
            (void)close(fd);
        }
        return false;
    }
    n->icmp6 = fd;
    n->icmp6_poll.data = n;
    (void)uv_poll_start(&n->icmp6_poll, UV_READABLE, on_icmp6);
    return true;
}

bool neighbours_probe(struct neighbours *n, const struct neighbour_link *where, struct probe *p)
{
    static const struct link_state no_link;
    struct running_probe *q = free_slot(n);
    const struct link_state *link = where->link != NULL ? where->link : &no_link;
    bool needs_ethernet = p->kind == PROBE_ARP || p->kind == PROBE_ND;

    if (q == NULL || (needs_ethernet && (!link->is_up || !link->is_ethernet)) ||
        (is_of_ipv6(p) && !has_icmp6(n))) {
        return false;
    }
    q->probe = p;
    q->has_failed = false;
    q->has_control_answered = false;
    q->index = link->index;
    q->sender = where->sender;
    q->own = where->own;
    q->is_ethernet = link->is_ethernet;
    memcpy(q->name, link->name, sizeof q->name);
    memcpy(q->mac, link->mac, sizeof q->mac);
    q->is_own = !is_of_ipv6(p) && !p->skips_own && own_addresses_contain(where->own, p->address);
    q->left_ms = q->is_own ? 0 : p->wait_ms;
    if (q->is_own) {
        (void)uv_timer_start(&q->timer, on_timer, 0, 0);
    } else {
        send_and_wait(q);
    }
    if (q->has_failed && (p->kind == PROBE_ND || (p->kind == PROBE_ICMP6 && !q->is_ethernet))) {
        neighbours_cancel(n, p);
        return false;
    }
    return true;
}

void neighbours_cancel(struct neighbours *n, const struct probe *p)
{
    for (unsigned i = 0; i < PROBES_MAX; i++) {
        if (n->running[i].probe == p) {
            (void)uv_timer_stop(&n->running[i].timer);
            n->running[i].probe = NULL;
        }
    }
}

/* ---- Opening the sockets */

/*
 * Passes only ARP replies, and packets sent from the watched addresses: most ARP on a LAN is
 * requests. Drops frames of VLANs that have no interface here, which the kernel marks
 * PACKET_OTHERHOST: they belong to another link.
 */
static bool filter(int fd, const struct ip4 *watched, unsigned n)
{
    struct sock_filter code[7 + 2 * NEIGHBOURS_WATCHED_MAX + 1] = {
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, (unsigned)SKF_AD_OFF + SKF_AD_PKTTYPE),
        BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, PACKET_OTHERHOST, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, 0),
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, PROBE_ARP_OPERATION),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PROBE_ARP_REPLY, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, PACKET_MAX),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, PROBE_ARP_SENDER),
    };
    unsigned at = 7;

    for (unsigned i = 0; i < n && i < NEIGHBOURS_WATCHED_MAX; i++) {
        code[at++] =
            (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, watched[i].value, 0, 1);
        code[at++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, PACKET_MAX);
    }
    code[at++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, 0);

    const struct sock_fprog program = { (unsigned short)at, code };

    return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0;
}

bool neighbours_watch(const struct neighbours *n, const struct ip4 *addresses, unsigned n_addresses)
{
    return filter(n->arp, addresses, n_addresses);
}

/* Binds the socket to ARP last, so that it receives nothing before the filter is attached. */
static bool open_arp(int *ret_fd)
{
    const struct sockaddr_ll any = { .sll_family = AF_PACKET,
                                     .sll_protocol = htons(ETHERTYPE_ARP) };

    *ret_fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    return *ret_fd >= 0 && filter(*ret_fd, NULL, 0) &&
           bind(*ret_fd, (const struct sockaddr *)&any, sizeof any) == 0;
}

static bool open_icmp(int *ret_fd)
{
    const struct icmp_filter replies = { .data = ~(1u << ICMP_ECHOREPLY) };

    *ret_fd = socket(AF_INET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_ICMP);
    return *ret_fd >= 0 && setsockopt(*ret_fd, SOL_RAW, ICMP_FILTER, &replies, sizeof replies) == 0;
}

static bool start(struct neighbours *n, uv_loop_t *loop)
{
    n->arp_poll.data = n;
    n->icmp_poll.data = n;
    for (unsigned i = 0; i < PROBES_MAX; i++) {
        n->running[i].all = n;
        n->running[i].timer.data = &n->running[i];
        if (uv_timer_init(loop, &n->running[i].timer) != 0) {
            return false;
        }
    }
    return uv_poll_init(loop, &n->arp_poll, n->arp) == 0 &&
           uv_poll_init(loop, &n->icmp_poll, n->icmp) == 0 &&
           uv_poll_start(&n->arp_poll, UV_READABLE, on_arp) == 0 &&
           uv_poll_start(&n->icmp_poll, UV_READABLE, on_icmp) == 0;
}

int neighbours_new(
    struct neighbours **ret_neighbours, uv_loop_t *loop, const struct neighbour_ops *ops)
{
    struct neighbours *n = calloc(1, sizeof *n);

    if (n == NULL) {
        return ERR_NOMEM;
    }
    *ret_neighbours = n;
    n->ops = *ops;
    n->arp = -1;
    n->icmp = -1;
    n->icmp6 = -1;
    if (!open_arp(&n->arp) || !open_icmp(&n->icmp) ||
        getrandom(&n->echo_id, sizeof n->echo_id, 0) != (ssize_t)sizeof n->echo_id ||
        !start(n, loop)) {
        log_error(
            "no-probe-socket", "reason=\"%s\" next=\"%s\"", strerror(errno), raw_advice(errno));
        return ERR_IO;
    }
    return 0;
}
