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
#include "server/dhcp/io/ping_pace.h"
#include "server/dhcp/io/poll_again.h"
#include "server/dhcp/io/raw.h"
#include "server/dhcp/io/udp_socket.h"

/*
 * Neighbor Solicitations come from the node's link-local address, because from `::` they would make
 * a host's duplicate address detection fail.
 *
 * The target of a probe is the address in question. Its control is a host that is known to be
 * present, such as the relay. Silence counts only if the control answers.
 *
 * Whoever answers for the target may be a proxy. So it is asked for a decoy, an address that it
 * should not have (decoys.h), and then for the target again. Answers come in order, so the second
 * one shows without a wait that the decoy got none.
 *
 * A probe that has ended in silence goes on listening until its slot is needed again, because a
 * host in power save or on a slow line answers late.
 */

constexpr int READS_PER_TURN = 64;
constexpr int PACKET_MAX = 256;
constexpr int BUCKETS = 8192;
/* bytes, for the packets of a few thousand probes that begin at once */
constexpr int SOCKET_BUFFER = 2 << 20;
constexpr int LISTENING_MAX = 4096; /* ended probes that may listen for a late answer */
constexpr int DECOY_MS = 50;        /* a proxy answers within this time, if it is asked directly */
/* this long after its end, a probe stops waiting for answers to decoys */
constexpr int DECOYS_MS = PROBE_LATE_MS + 1000;

/* An address for which a probe awaits an answer. */
struct awaited {
    LIST_ENTRY(awaited) link;
    struct ip address; /* n == 0: nothing is awaited, and it is in no bucket */
    struct running_probe *of;
    uint64_t serial; /* of the last answer that it has seen, or that came before it began */
};

LIST_HEAD(bucket, awaited);

/* What a probe has heard so far. */
struct heard {
    bool has_client;           /* the client's own answer */
    bool has_responder;        /* somebody has answered, and is being asked for decoys */
    struct hardware responder; /* n == 0 for a ping */
    unsigned n_decoys;         /* how many decoys the responder has answered */
    bool answers_all;          /* a ping to the decoy was answered */
    struct instant due_at;     /* deadline for the answer to the last request of the decoy test */
};

/* A slot with the state of one probe. It is reused for a later one. */
struct running_probe {
    struct probe *probe; /* nullptr: it has ended. It still listens if `target` is awaited */
    TAILQ_ENTRY(running_probe) ended;
    uv_timer_t timer;
    struct neighbours *all;
    uint64_t number; /* counts the probes that this slot has had */
    enum probe_kind kind;
    struct hardware client, repeater; /* MAC addresses of the client, and of its Wi-Fi repeater */
    struct link_state link;           /* without its addresses; `index` may be 0 */
    const struct own_addresses *own;
    struct ip4 sender;
    /* from then on, ARP requests for the target come from 0.0.0.0 */
    struct instant hides_sender_at;
    struct decoys decoys;
    struct awaited target, control, decoy;
    struct paced_ping paced;
    struct heard heard;
    bool is_own;     /* the address belongs to this host */
    bool has_failed; /* a request could not be sent */
    bool is_last;    /* no request follows the one that was sent last */
    unsigned n_requests;
    struct instant ends_at;
};

struct neighbours {
    struct neighbour_ops ops;
    int arp, icmp; /* descriptors */
    int icmp6;     /* -1 until the first IPv6 probe */
    uv_poll_t arp_poll, icmp_poll, icmp6_poll;
    struct ping_pace *pace;
    uv_timer_t pace_timer;
    struct proxies proxies;
    uint16_t echo_id;
    uint64_t serial; /* counts the answers */
    /* The slots of ended probes. They are kept for reuse, because the loop knows their timers.
     * Those that still listen come last. */
    TAILQ_HEAD(, running_probe) ended;
    unsigned n_ended;
    struct bucket buckets[BUCKETS];
};

static struct instant now_of(const struct neighbours *n)
{
    return (struct instant){ (int64_t)uv_now(n->arp_poll.loop) };
}

/* ---- The index of awaited answers */

static struct bucket *bucket_of(struct neighbours *n, struct ip address)
{
    return &n->buckets[hash64(ip_bytes(&address), n->echo_id) % BUCKETS];
}

/* Enters @a into the index, so that answers for @address reach @q. @address may be IP_NONE. */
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

/* Stops all that @q does, except that it goes on awaiting its target if it @listens. */
static void quieten(struct running_probe *q, bool listens)
{
    (void)uv_timer_stop(&q->timer);
    ping_pace_cancel(&q->paced);
    stop_awaiting(&q->control);
    stop_awaiting(&q->decoy);
    if (!listens) {
        stop_awaiting(&q->target);
    }
}

/* Ends the probe of @q without reporting a result, and makes the slot available for reuse. If it
 * @listens, it still awaits a late answer until then. */
static void release(struct running_probe *q, bool listens)
{
    struct neighbours *n = q->all;

    quieten(q, listens);
    q->probe = nullptr;
    q->ends_at = now_of(n);
    n->n_ended++;
    if (listens) {
        TAILQ_INSERT_TAIL(&n->ended, q, ended);
    } else {
        TAILQ_INSERT_HEAD(&n->ended, q, ended);
    }
}

/* Returns whether the ended probe @q would still report an answer. */
static bool is_listening(const struct running_probe *q)
{
    return is_awaited(&q->target) && now_of(q->all).ms - q->ends_at.ms < PROBE_LATE_MS;
}

/* ---- Sending. A lost request is treated like a missing reply. */

/* Sends @packet to the MAC address @mac, or by broadcast if that is nullptr. */
static bool send_frame(
    const struct neighbours *n,
    unsigned index,
    const uint8_t *mac,
    uint16_t type,
    struct bytes packet)
{
    static const uint8_t broadcast[PROBE_MAC_SIZE] = { 0xff, 0xff, 0xff, 0xff, 0xff, 0xff };
    struct sockaddr_ll to = {
        .sll_family = AF_PACKET,
        .sll_protocol = htons(type),
        .sll_ifindex = (int)index,
        .sll_halen = PROBE_MAC_SIZE,
    };

    memcpy(to.sll_addr, mac == nullptr ? broadcast : mac, PROBE_MAC_SIZE);
    return sendto(n->arp, packet.at, packet.n, 0, (const struct sockaddr *)&to, sizeof to) >= 0;
}

static bool send_arp(
    const struct neighbours *n,
    unsigned index,
    const uint8_t *mac,
    const uint8_t packet[PROBE_ARP_SIZE])
{
    return send_frame(n, index, mac, ETHERTYPE_ARP, bytes_of(packet, PROBE_ARP_SIZE));
}

/* Sends an ARP request for @address, by broadcast or, once somebody has answered, to that host.
 * Linux's proxy ARP delays its answers to broadcasts, but not to requests that are sent to it. */
static bool send_arp_request(const struct running_probe *q, struct ip4 address)
{
    const bool hides_sender = q->probe != nullptr && ip4_equal(address, q->probe->address) &&
                              !instant_before(now_of(q->all), q->hides_sender_at);
    uint8_t packet[PROBE_ARP_SIZE];

    probe_request_build(packet, q->link.mac, hides_sender ? IP4_ANY : q->sender, address);
    return send_arp(
        q->all,
        q->link.index,
        q->heard.has_responder ? q->heard.responder.address : nullptr,
        packet);
}

void neighbours_announce(
    const struct neighbours *n, const struct link_state *link, struct ip4 address)
{
    uint8_t packet[PROBE_ARP_SIZE];

    if (link->is_ethernet) {
        probe_announcement_build(packet, link->mac, address);
        (void)send_arp(n, link->index, nullptr, packet);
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
        (void)send_arp(n, link->index, nullptr, packet);
    }
}

bool neighbours_wake(
    const struct neighbours *n,
    const struct link_state *link,
    struct ip4 sender,
    const uint8_t mac[PROBE_MAC_SIZE])
{
    uint8_t packet[PROBE_WAKE_SIZE];

    probe_wake_build(packet, sender, mac);
    return link->is_ethernet &&
           send_frame(n, link->index, nullptr, ETHERTYPE_IP, bytes_of(packet, sizeof packet));
}

static bool send6(
    const struct neighbours *n, unsigned index, struct ip6 address, struct bytes packet)
{
    struct sockaddr_in6 to = { .sin6_family = AF_INET6, .sin6_scope_id = index };

    memcpy(&to.sin6_addr, address.octets, IP6_SIZE);
    return n->icmp6 >= 0 &&
           sendto(n->icmp6, packet.at, packet.n, 0, (const struct sockaddr *)&to, sizeof to) >= 0;
}

/* Pings @address. Only a link-local one needs the @index of its interface. */
static bool send_echo(
    const struct neighbours *n, unsigned index, struct ip address, uint16_t sequence)
{
    if (ip_is6(address)) {
        uint8_t packet[ND_PACKET_MAX];

        return send6(
            n,
            index,
            ip_as6(address),
            nd_echo_build(packet, n->echo_id, sequence, ip_as6(address)));
    }

    uint8_t packet[PROBE_ECHO_SIZE];
    const struct sockaddr_in to = {
        .sin_family = AF_INET,
        .sin_addr.s_addr = htonl(ip_as4(address).value),
    };

    probe_echo_build(packet, n->echo_id, sequence);
    return sendto(n->icmp, packet, sizeof packet, 0, (const struct sockaddr *)&to, sizeof to) >= 0;
}

/* Sends a Neighbor Solicitation for @target from our link-local address. From ::, it would be
 * duplicate address detection, and a host that is just configuring the address would give it up
 * (RFC 4862 5.4.3). */
static bool send_solicitation(const struct running_probe *q, struct ip6 target)
{
    const int asks_own = q->probe == nullptr || !q->probe->skips_own;
    uint8_t packet[ND_PACKET_MAX];

    return setsockopt(
               q->all->icmp6, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, &asks_own, sizeof asks_own) == 0 &&
           send6(
               q->all,
               q->link.index,
               nd_group_of(target),
               nd_probe_build(packet, q->link.mac, target));
}

static bool send_request(const struct running_probe *q, struct ip address)
{
    const uint16_t sequence = ping_pace_sequence(now_of(q->all));

    switch (q->kind) {
    case PROBE_ARP:
        return send_arp_request(q, ip_as4(address));
    case PROBE_ICMP:
        return send_echo(q->all, 0, address, sequence);
    case PROBE_ND:
        return send_solicitation(q, ip_as6(address));
    case PROBE_ICMP6:
        if (q->link.is_ethernet) {
            (void)send_solicitation(q, ip_as6(address));
        }
        return send_echo(q->all, q->link.index, address, sequence);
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

/* ---- The course of a probe */

static void on_timer(uv_timer_t *timer);
static void on_pace_timer(uv_timer_t *timer);

static void start_timer(struct running_probe *q, struct instant at)
{
    const int64_t ms = at.ms - now_of(q->all).ms;

    (void)uv_timer_start(&q->timer, on_timer, ms > 0 ? (uint64_t)ms : 0, 0);
}

/* Returns whether the pings of @q go behind a relay, and so are sent in batches (ping_pace.h). */
static bool is_paced(const struct running_probe *q)
{
    return q->probe->relay.n > 0 && (q->kind == PROBE_ICMP || q->kind == PROBE_ICMP6);
}

/* Sends one request for the probed address. Also serves as ping_pace_ops.send. */
static void send_target_request(struct paced_ping *p)
{
    struct running_probe *q = p->data;

    q->has_failed |= !send_request(q, q->target.address);
}

static void send_to_relay(void *data, struct ip relay, uint16_t sequence)
{
    (void)send_echo(data, 0, relay, sequence);
}

/* Starts the timer for the next request, or for the end of the probe. The last request also gets at
 * least a full interval. The next paced one is queued early, because it may have to wait for its
 * batch. Also serves as ping_pace_ops.passed. */
static void wait_for_answer(struct paced_ping *p)
{
    struct running_probe *q = p->data;
    const struct instant next = instant_add_ms(now_of(q->all), q->probe->every_ms);
    const bool is_early = is_paced(q) && q->probe->every_ms > PING_PACE_GAP_MS;

    start_timer(
        q,
        q->is_last ? instant_max(next, q->ends_at)
                   : instant_add_ms(next, is_early ? -PING_PACE_GAP_MS : 0));
}

/* Sends the next request, and waits for an answer. There are at least two, because a router may
 * drop the first while it looks for the host. */
static void send_next(struct running_probe *q)
{
    struct neighbours *n = q->all;
    const bool is_first = q->n_requests++ == 0;

    q->is_last = !is_first && q->ends_at.ms - now_of(n).ms < 2 * (int64_t)q->probe->every_ms;
    if (is_paced(q) && ping_pace_queue(n->pace, &q->paced, q->probe->relay, is_first, now_of(n))) {
        (void)uv_timer_start(&n->pace_timer, on_pace_timer, 0, 0);
        return;
    }
    if (is_awaited(&q->control)) {
        (void)send_request(q, q->probe->control);
    }
    send_target_request(&q->paced);
    wait_for_answer(&q->paced);
}

/* Ends @q with @result. If it has ended before, reports a late answer. */
static void finish(struct running_probe *q, const struct probe_result *result)
{
    const struct neighbour_ops *ops = &q->all->ops;
    const struct ip4 address = q->probe == nullptr ? ip_as4(q->target.address) : IP4_ANY;
    struct probe *p = q->probe;

    if (p == nullptr) {
        quieten(q, false);
        ops->answered_late(ops->data, address, q->kind, &result->hardware);
        return;
    }
    release(q, p->listens_on && !q->is_own && !q->heard.has_responder && !result->was_cut);
    p->done(p, result);
}

/* ---- Replies */

static struct hardware hardware_of(const struct running_probe *q)
{
    struct hardware h = { .type = 1, .n = PROBE_MAC_SIZE };

    memcpy(h.address, q->link.mac, sizeof q->link.mac);
    return h;
}

/* A packet which shows that some host uses an address. */
struct answer {
    struct ip address;
    unsigned index;           /* of the interface; 0: any */
    struct hardware hardware; /* n == 0: unknown */
};

static bool is_answer_to(const struct awaited *a, const struct answer *answer)
{
    const struct running_probe *q = a->of;

    if (q->probe == nullptr && !is_listening(q)) {
        return false;
    }
    if (!ip_equal(a->address, answer->address)) {
        return false;
    }
    if (ip_is6(a->address)) { /* a link-local address may exist on every link */
        return !ip6_is_link_local(ip_as6(a->address)) || answer->index == 0 ||
               answer->index == q->link.index;
    }
    return answer->index == (q->kind == PROBE_ICMP ? 0 : q->link.index);
}

static bool is_from(const struct answer *answer, const struct hardware *mac)
{
    return bytes_equal(hardware_address(mac), hardware_address(&answer->hardware));
}

/* Keeps @q from ending before the request that it has just sent can be answered. */
static void await_reply(struct running_probe *q)
{
    q->heard.due_at = instant_min(
        instant_add_ms(now_of(q->all), DECOY_MS), instant_add_ms(q->ends_at, DECOYS_MS));
    if (q->probe == nullptr) {
        start_timer(q, q->heard.due_at);
    }
}

static void ask_for_decoy(struct running_probe *q)
{
    const uint64_t random =
        hash64(bytes_of(&q->all->serial, sizeof q->all->serial), q->all->echo_id);

    stop_awaiting(&q->decoy);
    await(
        q,
        &q->decoy,
        ip_of4(decoys_draw(&q->decoys, random, ip_as4(q->target.address), q->sender)));
    (void)send_request(q, q->decoy.address);
    await_reply(q);
}

static bool is_of_proxy(const struct running_probe *q, const struct hardware *mac)
{
    const struct neighbours *n = q->all;

    return q->kind == PROBE_ARP &&
           proxies_have(&n->proxies, q->link.index, mac, ip_as4(q->target.address), now_of(n));
}

/* Asks the responder for the next decoy, after it has answered one. If it has answered all, it is a
 * proxy. An ARP probe then asks all hosts again, because it has ignored the others meanwhile. */
static void note_decoy_answer(struct running_probe *q)
{
    struct heard *h = &q->heard;
    const bool is_known = is_of_proxy(q, &h->responder);

    if (!is_known && ++h->n_decoys < q->decoys.n) {
        ask_for_decoy(q);
        return;
    }
    stop_awaiting(&q->decoy);
    h->has_responder = false;
    h->n_decoys = 0;
    h->answers_all = q->kind == PROBE_ICMP;
    if (h->answers_all) {
        return;
    }
    if (!is_known) {
        proxies_add(
            &q->all->proxies, q->link.index, &h->responder, q->decoys.shown, now_of(q->all));
    }
    (void)send_request(q, q->target.address);
    await_reply(q);
}

/* Notes an answer for the probed address. Returns whether that proves it in use by another host. */
static bool note_target_answer(struct running_probe *q, const struct answer *answer)
{
    struct heard *h = &q->heard;
    const bool has_mac = answer->hardware.n > 0;

    if (has_mac && is_from(answer, &q->client)) {
        h->has_client = true;
        return false;
    }
    if (own_addresses_have_mac(q->own, hardware_address(&answer->hardware)) || h->answers_all ||
        is_of_proxy(q, &answer->hardware) ||
        (has_mac && q->probe == nullptr && is_from(answer, &q->repeater))) {
        return false;
    }
    if (h->has_responder) {
        return h->n_decoys == 0 && is_from(answer, &h->responder);
    }
    h->has_responder = true;
    h->responder = answer->hardware;
    if (q->decoys.n == 0) {
        return true;
    }
    ask_for_decoy(q);
    (void)send_request(q, q->target.address);
    return false;
}

/* Notes an answer for the address of @a. Returns whether that proves the probed address in use. */
static bool note_answer(struct awaited *a, const struct answer *answer)
{
    struct running_probe *q = a->of;

    if (a == &q->control) {
        stop_awaiting(a);
    } else if (a == &q->decoy && is_from(answer, &q->heard.responder)) {
        note_decoy_answer(q);
    }
    return a == &q->target && note_target_answer(q, answer);
}

/* Passes @answer to all probes that await it. */
static void take_answer(struct neighbours *n, const struct answer *answer)
{
    const struct probe_result result = { .is_in_use = true, .hardware = answer->hardware };
    const struct bucket *bucket = bucket_of(n, answer->address);
    const uint64_t serial = ++n->serial;

    for (struct awaited *a = LIST_FIRST(bucket), *next = nullptr; a != nullptr; a = next) {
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

/* Passes an echo reply to the pacing of pings, and to all probes that await it. */
static void take_echo(struct neighbours *n, const struct answer *answer, uint16_t sequence)
{
    ping_pace_note_answer(n->pace, answer->address, sequence, now_of(n));
    if (uv_is_active((uv_handle_t *)&n->pace_timer)) {
        (void)uv_timer_start(&n->pace_timer, on_pace_timer, 0, 0);
    }
    take_answer(n, answer);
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
        uint16_t sequence = 0;

        if (size < 0) {
            return;
        }
        if (probe_echo_parse(bytes_of(packet, (size_t)size), n->echo_id, &source, &sequence)) {
            take_echo(n, &(struct answer){ .address = ip_of4(source) }, sequence);
        }
    }
}

static void read_icmp6(struct neighbours *n)
{
    uint8_t buffer[PACKET_MAX];
    struct nd_arrival a;

    for (unsigned i = 0; i < READS_PER_TURN && nd_receive(n->icmp6, buffer, sizeof buffer, &a);
         i++) {
        struct hardware responder = {};
        struct ip6 target;
        uint16_t sequence = 0;

        if (nd_probe_parse(a.packet, a.hop_limit, &target, &responder)) {
            take_answer(n, &(struct answer){ ip_of6(target), a.index, responder });
        } else if (nd_echo_parse(a.packet, n->echo_id, &target, &sequence)) {
            take_echo(n, &(struct answer){ .address = ip_of6(target), .index = a.index }, sequence);
        } else if (a.packet.n > 0 && a.packet.at[0] == ND_NEIGHBOUR_ADVERTISEMENT) {
            n->ops.dropped(n->ops.data);
        }
    }
}

static void on_arp(uv_poll_t *handle, int status, int)
{
    if (poll_is_ready(handle, status, on_arp)) {
        read_arp(handle->data);
    }
}

static void on_icmp(uv_poll_t *handle, int status, int)
{
    if (poll_is_ready(handle, status, on_icmp)) {
        read_icmp(handle->data);
    }
}

static void on_icmp6(uv_poll_t *handle, int status, int)
{
    if (poll_is_ready(handle, status, on_icmp6)) {
        read_icmp6(handle->data);
    }
}

/* Reads the answers that have come in time, because libuv runs timers before it polls sockets. */
static void read_answers(struct neighbours *n, enum probe_kind kind)
{
    if (kind == PROBE_ARP) {
        read_arp(n);
    } else if (kind == PROBE_ICMP) {
        read_icmp(n);
    } else if (n->icmp6 >= 0) {
        read_icmp6(n);
    }
}

static void on_pace_timer(uv_timer_t *timer)
{
    struct neighbours *n = timer->data;

    read_answers(n, PROBE_ICMP);
    read_answers(n, PROBE_ICMP6);

    const struct instant now = now_of(n), next = ping_pace_run(n->pace, now);

    if (!instant_is_never(next)) {
        (void)uv_timer_start(timer, on_pace_timer, (uint64_t)(next.ms - now.ms), 0);
    }
}

/* Returns the result of @q, whose time is over. */
static struct probe_result result_of(const struct running_probe *q)
{
    if (q->heard.has_responder) { /* its second answer was lost, or it has several addresses */
        return (struct probe_result){ .is_in_use = true, .hardware = q->heard.responder };
    }
    if (q->heard.has_client) {
        return (struct probe_result){ .is_in_use = true, .hardware = q->client };
    }
    /* A host's own ARP reply would arrive beside a proxy's, but its echo reply would not. */
    return (struct probe_result){
        .is_inconclusive = q->has_failed || is_awaited(&q->control) || q->heard.answers_all,
        .answers_all = q->heard.answers_all,
    };
}

/* Takes the next step of a probe: sends another request, waits on, or reports the result. */
static void on_timer(uv_timer_t *timer)
{
    struct running_probe *q = timer->data;
    const uint64_t number = q->number;

    if (q->is_own) {
        finish(q, &(struct probe_result){ .is_in_use = true, .hardware = hardware_of(q) });
        return;
    }
    read_answers(q->all, q->kind);
    if (q->number != number || !is_awaited(&q->target)) { /* it has ended, or its slot is reused */
        return;
    }

    const bool is_running = q->probe != nullptr;

    if (is_running && q->link.name[0] != '\0' && !link_is_up(q->all->icmp, q->link.name)) {
        finish(q, &(struct probe_result){ .was_cut = true });
    } else if (is_running && !q->is_last) {
        send_next(q);
    } else if (instant_before(now_of(q->all), q->heard.due_at)) {
        start_timer(q, q->heard.due_at);
    } else if (is_running || q->heard.has_responder) {
        const struct probe_result result = result_of(q);

        finish(q, &result);
    }
}

/* ---- Starting probes */

/* Returns a slot that is in no list and awaits nothing, or nullptr if memory is short. */
static struct running_probe *take_slot(struct neighbours *n)
{
    struct running_probe *q = TAILQ_FIRST(&n->ended);

    if (q != nullptr && (!is_listening(q) || n->n_ended >= LISTENING_MAX)) {
        TAILQ_REMOVE(&n->ended, q, ended);
        n->n_ended--;
        quieten(q, false);
        return q;
    }
    q = calloc(1, sizeof *q);
    if (q != nullptr) {
        (void)uv_timer_init(n->arp_poll.loop, &q->timer); /* cannot fail */
        q->timer.data = q;
        q->paced.data = q;
        q->all = n;
    }
    return q;
}

/* Returns the slot of @p, which probes @address. If @p is nullptr, returns one that has ended and
 * listens for @address. Returns nullptr if there is none. */
static struct running_probe *slot_of(struct neighbours *n, struct ip address, const struct probe *p)
{
    const struct awaited *a = LIST_FIRST(bucket_of(n, address));

    while (a != nullptr &&
           (a != &a->of->target || a->of->probe != p || !ip_equal(a->address, address))) {
        a = LIST_NEXT(a, link);
    }
    return a == nullptr ? nullptr : a->of;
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

/* Gives the slot @q to @p. An ended probe of the same address stops listening, or it would take the
 * answers to this one for late ones. */
static void prepare(
    struct running_probe *q,
    const struct neighbour_link *where,
    const struct link_state *link,
    struct probe *p)
{
    struct running_probe *earlier = slot_of(q->all, target_of(p), nullptr);
    const struct instant now = now_of(q->all);

    if (earlier != nullptr) {
        quieten(earlier, false);
    }
    q->probe = p;
    q->number++;
    q->kind = p->kind;
    q->client = p->client;
    q->repeater = p->repeater;
    q->link = *link;
    q->link.addresses = nullptr;
    q->own = where->own;
    q->sender = where->sender;
    q->hides_sender_at =
        where->may_hide_sender ? instant_add_ms(now, where->sender_ms) : INSTANT_NEVER;
    q->decoys = where->decoys;
    q->heard = (struct heard){};
    q->has_failed = false;
    q->n_requests = 0;
    q->ends_at = instant_add_ms(now, p->wait_ms);
    q->is_own = !is_of_ipv6(p) && !p->skips_own && own_addresses_contain(where->own, p->address);
    await(q, &q->target, target_of(p));
    await(q, &q->control, p->control);
}

bool neighbours_probe(struct neighbours *n, const struct neighbour_link *where, struct probe *p)
{
    static const struct link_state no_link;
    const struct link_state *link = where->link != nullptr ? where->link : &no_link;
    bool needs_ethernet = p->kind == PROBE_ARP || p->kind == PROBE_ND;

    if ((needs_ethernet && (!link->is_up || !link->is_ethernet)) ||
        (is_of_ipv6(p) && !has_icmp6(n))) {
        return false;
    }

    struct running_probe *q = take_slot(n);

    if (q == nullptr) {
        return false;
    }
    prepare(q, where, link, p);
    if (q->is_own) {
        start_timer(q, now_of(n));
    } else {
        send_next(q);
    }
    if (q->has_failed &&
        (p->kind == PROBE_ND || (p->kind == PROBE_ICMP6 && !q->link.is_ethernet))) {
        release(q, false);
        return false;
    }
    return true;
}

void neighbours_cancel(struct neighbours *n, const struct probe *p)
{
    struct running_probe *q = slot_of(n, target_of(p), p);

    if (q != nullptr) {
        release(q, false);
    }
}

/* ---- Opening the sockets */

/*
 * Attaches a socket filter that passes only ARP replies, and packets sent from the watched
 * addresses: most ARP on a LAN is requests. Drops frames of VLANs that have no interface here,
 * which the kernel marks PACKET_OTHERHOST: they belong to another link.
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

/* Opens the packet socket. It is bound to ARP last, so that it receives nothing before the filter
 * is attached. */
static bool open_arp(int *ret_fd)
{
    const struct sockaddr_ll any = { .sll_family = AF_PACKET,
                                     .sll_protocol = htons(ETHERTYPE_ARP) };

    *ret_fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    return *ret_fd >= 0 && filter(*ret_fd, nullptr, 0) &&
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
    n->pace_timer.data = n;
    udp_socket_set_buffers(n->arp, SOCKET_BUFFER);
    udp_socket_set_buffers(n->icmp, SOCKET_BUFFER);
    return uv_timer_init(loop, &n->pace_timer) == 0 &&
           uv_poll_init(loop, &n->arp_poll, n->arp) == 0 &&
           uv_poll_init(loop, &n->icmp_poll, n->icmp) == 0 &&
           uv_poll_start(&n->arp_poll, UV_READABLE, on_arp) == 0 &&
           uv_poll_start(&n->icmp_poll, UV_READABLE, on_icmp) == 0;
}

int neighbours_new(
    struct neighbours **ret_neighbours, uv_loop_t *loop, const struct neighbour_ops *ops)
{
    struct neighbours *n = calloc(1, sizeof *n);
    const struct ping_pace_ops pace_ops = { .data = n,
                                            .send = send_target_request,
                                            .send_to_relay = send_to_relay,
                                            .passed = wait_for_answer };

    if (n == nullptr || ping_pace_new(&n->pace, &pace_ops) != 0) {
        free(n);
        return ERR_NOMEM;
    }
    *ret_neighbours = n;
    TAILQ_INIT(&n->ended);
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
