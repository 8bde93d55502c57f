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
#include <sys/queue.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/check.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/log.h"
#include "base/own.h"
#include "server/dhcp/io/nd.h"
#include "server/dhcp/io/nd_packet.h"
#include "server/dhcp/io/poll_again.h"
#include "server/dhcp/io/raw.h"
#include "server/dhcp/io/udp_socket.h"

/*
 * Neighbor Solicitations come from the node's link-local address, because from `::` they would make
 * a host's duplicate address detection fail.
 *
 * The control of a probe is a host that is known to be present, such as the relay. Silence counts
 * only if the control answers.
 *
 * The decoy is an address that no host can have. It exposes a router with proxy ARP, or a gateway
 * that answers every ping. Whoever answers for an address is asked for the decoy, and then for the
 * address again. Answers come in order, so the second one shows without a wait that the decoy got
 * none.
 */

enum {
    READS_PER_TURN = 64,
    PACKET_MAX = 256,
    BUCKETS = 8192,
    SOCKET_BUFFER = 2 << 20, /* for the packets of a few thousand probes that begin at once */
};

/* An address for which a probe awaits an answer. */
struct awaited {
    LIST_ENTRY(awaited) link;
    struct ip address; /* n == 0: nothing is awaited, and it is in no bucket */
    struct running_probe *of;
    uint64_t serial; /* of the last answer that it has seen, or that came before it began */
};

LIST_HEAD(bucket, awaited);

struct running_probe {
    struct probe *probe; /* NULL: it is in the free list */
    SLIST_ENTRY(running_probe) free;
    uv_timer_t timer;
    struct neighbours *all;
    struct link_state link; /* without its addresses; `index` may be 0 */
    const struct own_addresses *own;
    struct ip4 sender;
    struct ip4 decoy_address;
    struct awaited target, control, decoy;
    bool is_own;               /* the address belongs to this host */
    bool has_failed;           /* a request could not be sent */
    bool has_responder;        /* somebody has answered, and is being asked for the decoy */
    bool is_responder_false;   /* it has answered for the decoy too */
    struct hardware responder; /* n == 0 for a ping */
    unsigned left_ms;          /* of the wait, after the running timer */
};

struct neighbours {
    struct neighbour_ops ops;
    int arp, icmp; /* descriptors */
    int icmp6;     /* -1 until the first IPv6 probe */
    uv_poll_t arp_poll, icmp_poll, icmp6_poll;
    uint16_t echo_id, echo_sequence;
    uint64_t serial;                  /* counts the answers */
    SLIST_HEAD(, running_probe) free; /* kept for reuse, because the loop knows their timers */
    struct bucket buckets[BUCKETS];
};

/* ---- The index of awaited answers */

static struct bucket *bucket_of(struct neighbours *n, struct ip address)
{
    return &n->buckets[hash64(ip_bytes(&address), n->echo_id) % BUCKETS];
}

static void await(struct running_probe *q, struct awaited *a, struct ip address)
{
    a->address = address;
    a->of = q;
    a->serial = q->all->serial;
    if (address.n > 0) {
        LIST_INSERT_HEAD(bucket_of(q->all, address), a, link);
    }
}

static bool is_awaited(const struct awaited *a)
{
    return a->address.n > 0;
}

static void stop_awaiting(struct awaited *a)
{
    if (is_awaited(a)) {
        LIST_REMOVE(a, link);
        a->address = IP_NONE;
    }
}

static void release(struct running_probe *q)
{
    (void)uv_timer_stop(&q->timer);
    stop_awaiting(&q->target);
    stop_awaiting(&q->control);
    stop_awaiting(&q->decoy);
    q->probe = NULL;
    SLIST_INSERT_HEAD(&q->all->free, q, free);
}

/* ---- Sending. A lost request is treated like a missing reply. */

/* Sends @packet to the MAC address @mac, or by broadcast if that is NULL. */
static bool send_arp(
    const struct neighbours *n,
    unsigned index,
    const uint8_t *mac,
    const uint8_t packet[PROBE_ARP_SIZE])
{
    static const uint8_t broadcast[PROBE_MAC_SIZE] = { 0xff, 0xff, 0xff, 0xff, 0xff, 0xff };
    struct sockaddr_ll to = {
        .sll_family = AF_PACKET,
        .sll_protocol = htons(ETHERTYPE_ARP),
        .sll_ifindex = (int)index,
        .sll_halen = PROBE_MAC_SIZE,
    };

    memcpy(to.sll_addr, mac == NULL ? broadcast : mac, PROBE_MAC_SIZE);
    return sendto(n->arp, packet, PROBE_ARP_SIZE, 0, (const struct sockaddr *)&to, sizeof to) >= 0;
}

/* Linux's proxy ARP delays its answers to broadcasts, but not to requests that are sent to it. */
static bool send_arp_request(const struct running_probe *q, struct ip4 address)
{
    const bool is_for_responder = q->has_responder && !q->is_responder_false;
    uint8_t packet[PROBE_ARP_SIZE];

    probe_request_build(packet, q->link.mac, q->sender, address);
    return send_arp(q->all, q->link.index, is_for_responder ? q->responder.address : NULL, packet);
}

void neighbours_announce(
    const struct neighbours *n, const struct link_state *link, struct ip4 address)
{
    uint8_t packet[PROBE_ARP_SIZE];

    if (link->is_ethernet) {
        probe_announcement_build(packet, link->mac, address);
        (void)send_arp(n, link->index, NULL, packet);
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
        (void)send_arp(n, link->index, NULL, packet);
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
    struct sockaddr_in6 to = { .sin6_family = AF_INET6, .sin6_scope_id = q->link.index };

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
           send6(q, nd_group_of(target), nd_probe_build(packet, q->link.mac, target));
}

static bool send_request(const struct running_probe *q, struct ip address)
{
    switch (q->probe->kind) {
    case PROBE_ARP:
        return send_arp_request(q, ip_as4(address));
    case PROBE_ICMP:
        return send_echo(q->all, ip_as4(address));
    case PROBE_ND:
        return send_solicitation(q, ip_as6(address));
    case PROBE_ICMP6:
        if (q->link.is_ethernet) {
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
    if (is_awaited(&q->control)) {
        (void)send_request(q, q->probe->control);
    }
    return send_request(q, target_of(q->probe));
}

/* ---- Replies */

static void finish(struct running_probe *q, const struct probe_result *result)
{
    struct probe *p = q->probe;

    release(q);
    p->done(p, result);
}

static struct hardware hardware_of(const struct running_probe *q)
{
    struct hardware h = { .type = 1, .n = PROBE_MAC_SIZE };

    memcpy(h.address, q->link.mac, sizeof q->link.mac);
    return h;
}

/* Somebody's claim to use an address. */
struct answer {
    struct ip address;
    unsigned index;           /* of the interface; 0: any */
    struct hardware hardware; /* n == 0: unknown */
};

static bool is_answer_to(const struct awaited *a, const struct answer *answer)
{
    const struct running_probe *q = a->of;

    require(q->probe != NULL); /* a probe that has ended awaits nothing */
    if (!ip_equal(a->address, answer->address)) {
        return false;
    }
    if (ip_is6(a->address)) { /* a link-local address may exist on every link */
        return !ip6_is_link_local(ip_as6(a->address)) || answer->index == 0 ||
               answer->index == q->link.index;
    }
    return answer->index == (q->probe->kind == PROBE_ICMP ? 0 : q->link.index);
}

static bool is_of_responder(const struct running_probe *q, const struct answer *answer)
{
    return bytes_equal(hardware_address(&q->responder), hardware_address(&answer->hardware));
}

static void ask_for_decoy(struct running_probe *q, const struct hardware *responder)
{
    q->has_responder = true;
    q->responder = *responder;
    await(q, &q->decoy, ip_of4(q->decoy_address));
    (void)send_request(q, q->decoy.address);
    (void)send_request(q, q->target.address);
}

/* Notes an answer for the address of @a. Returns whether that proves the probed address in use. */
static bool note_answer(struct awaited *a, const struct answer *answer)
{
    struct running_probe *q = a->of;

    if (a == &q->control) {
        stop_awaiting(a);
    } else if (a == &q->decoy && is_of_responder(q, answer)) {
        q->is_responder_false = true;
        stop_awaiting(a);
    }
    if (a != &q->target || own_addresses_have_mac(q->own, hardware_address(&answer->hardware))) {
        return false;
    }
    if (!q->has_responder && !ip4_is_any(q->decoy_address)) {
        ask_for_decoy(q, &answer->hardware);
        return false;
    }
    return !q->is_responder_false || !is_of_responder(q, answer);
}

/* Passes @answer to all probes that await it. */
static void take_answer(struct neighbours *n, const struct answer *answer)
{
    const struct probe_result result = { .is_in_use = true, .hardware = answer->hardware };
    const struct bucket *bucket = bucket_of(n, answer->address);
    const uint64_t serial = ++n->serial;

    for (struct awaited *a = LIST_FIRST(bucket), *next = NULL; a != NULL; a = next) {
        next = LIST_NEXT(a, link);
        if (a->serial == serial || !is_answer_to(a, answer)) {
            continue;
        }
        a->serial = serial;
        if (note_answer(a, answer)) {
            finish(a->of, &result);
            next = LIST_FIRST(bucket); /* `done` may have started or cancelled any probe */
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
            take_answer(n, &(struct answer){ ip_of4(claim.address), index, claim.hardware });
            n->ops.received(n->ops.data, index, &claim);
        } else {
            n->ops.dropped(n->ops.data);
        }
    }
}

static void read_icmp(struct neighbours *n)
{
    uint8_t packet[PACKET_MAX];

    for (unsigned i = 0; i < READS_PER_TURN; i++) {
        ssize_t size = recv(n->icmp, packet, sizeof packet, MSG_DONTWAIT);
        struct ip4 source;

        if (size < 0) {
            return;
        }
        if (probe_echo_parse(bytes_of(packet, (size_t)size), n->echo_id, &source)) {
            take_answer(n, &(struct answer){ .address = ip_of4(source) });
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
            take_answer(n, &(struct answer){ ip_of6(target), a.index, responder });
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
    result.was_cut =
        !q->is_own && q->link.name[0] != '\0' && !link_is_up(q->all->icmp, q->link.name);
    /* A host's own ARP reply would arrive beside the proxy's, but its echo reply would not. */
    result.is_inconclusive = q->has_failed || is_awaited(&q->control) ||
                             (q->is_responder_false && q->probe->kind == PROBE_ICMP);
    if (q->left_ms > 0 && !result.was_cut) {
        send_and_wait(q);
        return;
    }
    if (q->is_own) {
        result.hardware = hardware_of(q);
    } else if (q->has_responder && !q->is_responder_false) { /* its second answer was lost */
        result = (struct probe_result){ .is_in_use = true, .hardware = q->responder };
    }
    finish(q, &result);
}

/* ---- Starting probes */

/* Returns a slot that is in no list and awaits nothing, or NULL if memory is short. */
static struct running_probe *take_slot(struct neighbours *n)
{
    struct running_probe *q = SLIST_FIRST(&n->free);

    if (q != NULL) {
        SLIST_REMOVE_HEAD(&n->free, free);
        return q;
    }
    q = calloc(1, sizeof *q);
    if (q != NULL) {
        (void)uv_timer_init(n->arp_poll.loop, &q->timer); /* cannot fail */
        q->timer.data = q;
        q->all = n;
    }
    return q;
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
    const struct link_state *link = where->link != NULL ? where->link : &no_link;
    bool needs_ethernet = p->kind == PROBE_ARP || p->kind == PROBE_ND;

    if ((needs_ethernet && (!link->is_up || !link->is_ethernet)) ||
        (is_of_ipv6(p) && !has_icmp6(n))) {
        return false;
    }

    struct running_probe *q = take_slot(n);

    if (q == NULL) {
        return false;
    }
    q->probe = p;
    q->link = *link;
    q->link.addresses = NULL;
    q->own = where->own;
    q->sender = where->sender;
    q->decoy_address = where->decoy;
    q->has_failed = q->has_responder = q->is_responder_false = false;
    await(q, &q->target, target_of(p));
    await(q, &q->control, p->control);
    q->is_own = !is_of_ipv6(p) && !p->skips_own && own_addresses_contain(where->own, p->address);
    q->left_ms = q->is_own ? 0 : p->wait_ms;
    if (q->is_own) {
        (void)uv_timer_start(&q->timer, on_timer, 0, 0);
    } else {
        send_and_wait(q);
    }
    if (q->has_failed &&
        (p->kind == PROBE_ND || (p->kind == PROBE_ICMP6 && !q->link.is_ethernet))) {
        release(q);
        return false;
    }
    return true;
}

void neighbours_cancel(struct neighbours *n, const struct probe *p)
{
    struct awaited *a = LIST_FIRST(bucket_of(n, target_of(p)));

    while (a != NULL && a->of->probe != p) {
        a = LIST_NEXT(a, link);
    }
    if (a != NULL) {
        release(a->of);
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
    udp_socket_set_buffers(n->arp, SOCKET_BUFFER);
    udp_socket_set_buffers(n->icmp, SOCKET_BUFFER);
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
