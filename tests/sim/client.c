#include "sim/client.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "proto/dhcp/agent_info.h"
#include "proto/dhcp/message.h"
#include "proto/dhcp/option.h"
#include "sim/check.h"
#include "sim/kept.h"
#include "sim/lan.h"
#include "sim/lone.h"
#include "sim/members.h"
#include "sim/names.h"
#include "sim/office.h"
#include "sim/plain.h"
#include "sim/running.h"
#include "sim/serve.h"
#include "sim/week.h"

/*
 * There are one to three clients for each address. Some reboot with an address that they have
 * released, and one in eight shares its client identifier, if the oldest version can handle that.
 */

constexpr int TRIES_MAX = 4;
constexpr int REST_MS = 1000;

struct timer {
    struct client *client;
    uint64_t number;
    void (*act)(struct client *c);
};

static struct lan *lan_of(const struct client *c)
{
    return c->world->lan;
}

static struct lan_counts *counts_of(const struct client *c)
{
    return lan_counts(lan_of(c));
}

static void fire_timer(void *data)
{
    struct timer t = *(struct timer *)data;

    free(data);
    if (t.client->timer == t.number && !lan_is_hushed(lan_of(t.client))) {
        t.act(t.client);
    }
}

/* Calls @act after @ms, unless the client sets another timer first. */
static void set_timer(struct client *c, int64_t ms, void (*act)(struct client *c))
{
    struct timer *t = malloc(sizeof *t);

    require(t != nullptr);
    *t = (struct timer){ c, ++c->timer, act };
    world_schedule(
        c->world,
        &(struct event){
            .at = c->world->queue.now + (ms > 0 ? ms : 1),
            .fire = fire_timer,
            .drop = free,
            .data = t,
        });
}

/* ---- sending */

/* Converts @s seconds on the client's drifting clock to true milliseconds. */
static int64_t client_ms(const struct client *c, uint32_t s)
{
    return (int64_t)s * 1000 + (int64_t)s * c->drift_ppm / 1000;
}

/* Returns @o with the fields filled in that all messages of the client share. */
static struct outgoing complete(const struct client *c, const struct outgoing *o)
{
    bool may_ask = o->type == MESSAGE_DISCOVER || o->type == MESSAGE_REQUEST;
    struct outgoing all = *o;

    all.client = c->number;
    all.mac = c->mac;
    all.hides_mac = o->hides_mac || c->hides_mac;
    all.relay = c->is_upstairs && ip4_equal(o->to, IP4_BROADCAST) ? lan_relay() : IP4_ANY;
    all.xid = c->xid;
    all.secs = c->lies_about_secs ? 0 : (uint16_t)((c->world->queue.now - c->began) / 1000);
    all.lease = may_ask ? c->wanted_lease : 0;
    all.client_id = bytes_of(c->key, c->sends_client_id ? c->n_key : 0);
    all.host_name = names_of_client(c->number);
    return all;
}

static void send_message(const struct client *c, const struct outgoing *o)
{
    struct outgoing all = complete(c, o);
    char option[32] = { AGENT_INFO_CIRCUIT_ID };

    if (c->port != 0 && ip4_equal(o->to, IP4_BROADCAST)) {
        option[1] = (char)snprintf(option + 2, sizeof option - 2, "port-%u", c->port);
        all.agent_info = bytes_of(option, 2 + (size_t)option[1]);
    }
    week_note_message(c, o);
    lan_send(c->world, &all);
}

/* ---- the lease that a client believes in */

static void forget(struct client *c)
{
    c->has_belief = false;
}

static void believe(struct client *c, struct ip4 address, int64_t until)
{
    const struct client *other = lan_other_with(lan_of(c), c, address);

    world_trace(
        c->world,
        "client %u has %s until %lld, asked at %lld",
        c->number,
        IP4_TEXT(address),
        (long long)until,
        (long long)c->began);
    if (address.value == SIM_RESERVED && c->number != 1) {
        world_fail(c->world, "client %u was given another one's reserved address", c->number);
    }
    if (other != nullptr && other->has_missed_probe && lone_has_replaced_host(address)) {
        /* PROTOCOL.md, "Not covered": the probe of a handover does not cross a cut. */
        (void)client_drop_exposed(lan_client(lan_of(c), other->number), address);
    } else if (other != nullptr) {
        world_fail(
            c->world,
            "address %s twice: client %u until %lld, client %u until %lld",
            IP4_TEXT(address),
            other->number,
            (long long)other->until,
            c->number,
            (long long)until);
    }
    c->has_belief = true;
    c->mac_then = c->mac;
    c->address = address;
    c->until = until;
}

/* ---- the state machine of RFC 2131 figure 5 */

static void discover(struct client *c);
static void renew(struct client *c);

static int64_t retry_delay(struct client *c)
{
    return lan_retry_delay(c->world, c->began);
}

static void set_key(struct client *c, bool sends_client_id, const char *start)
{
    c->sends_client_id = sends_client_id;
    c->n_key = sends_client_id ? 9 : 7;
    memset(c->key, 0, sizeof c->key);
    memcpy(c->key, start, 3);
    c->key[c->n_key - 2] = (uint8_t)(c->number >> 8);
    c->key[c->n_key - 1] = (uint8_t)c->number;
}

/* Switches to the client identifier of the next boot stage: firmware, boot loader, system. */
static void next_stage(struct client *c)
{
    static const char *const starts[] = { "\0fw", "\x01\x02\0", "\xff\x02\0" };

    c->stage = (c->stage + 1) % 3;
    set_key(c, c->stage != 1, starts[c->stage]);
}

/* Returns whether the client asks for @address for the first time. */
static bool note_requested(struct client *c, struct ip4 address)
{
    const uint64_t before = c->requested;

    c->requested |= UINT64_C(1) << address.value % 64;
    return c->requested != before;
}

/* Rebinds an address of the pool. A node without quorum believes a client that renews a lease which
 * was once its own, so it must be one that the log cannot have bound to this client. */
static bool renews_lost_lease(struct client *c)
{
    struct world *w = c->world;

    if (c->wants_rapid_commit || c->has_twin || !lan_draws_lost_lease(w)) {
        return false;
    }

    const struct ip4 lost =
        ip4_of(w->pool_first + (uint32_t)random_below(&w->random, w->pool_size));

    if (!note_requested(c, lost)) {
        return false;
    }
    c->state = REBINDING;
    c->address = lost;
    send_message(
        c, &(struct outgoing){ .type = MESSAGE_REQUEST, .ciaddr = lost, .to = IP4_BROADCAST });
    return true;
}

static void begin(struct client *c)
{
    if (c->has_stages) {
        next_stage(c);
    }
    forget(c);
    c->state = SELECTING;
    c->reboots_after_release = false;
    c->waiting_since = c->waiting_since == 0 ? c->world->queue.now : c->waiting_since;
    c->began = c->world->queue.now;
    c->xid = (uint32_t)random_below(&c->world->random, UINT32_MAX);
    c->tries = 0;
    if (renews_lost_lease(c)) {
        set_timer(c, retry_delay(c), begin);
    } else {
        discover(c);
    }
}

static void discover(struct client *c)
{
    struct outgoing o = { .type = MESSAGE_DISCOVER, .to = IP4_BROADCAST };

    o.wanted = random_chance(&c->world->random, 300) ? c->address : IP4_ANY;
    o.wants_rapid_commit = c->wants_rapid_commit;
    send_message(c, &o);
    set_timer(c, retry_delay(c), discover);
}

/* Sends the REQUEST of state SELECTING (RFC 2131 table 4). */
static void request(struct client *c)
{
    struct outgoing o = { .type = MESSAGE_REQUEST,
                          .wanted = c->address,
                          .server_id = c->server_id,
                          .to = IP4_BROADCAST };

    if (c->tries++ >= TRIES_MAX) {
        begin(c);
        return;
    }
    members_note_selection(c->world, c->server_id);
    send_message(c, &o);
    set_timer(c, retry_delay(c), request);
}

static bool is_rebooting_early(const struct client *c)
{
    return c->has_belief && c->until > c->world->queue.now;
}

static void reboot(struct client *c)
{
    struct outgoing o = { .type = MESSAGE_REQUEST, .wanted = c->address, .to = IP4_BROADCAST };

    if (c->tries++ >= TRIES_MAX || !(is_rebooting_early(c) || c->reboots_after_release)) {
        begin(c);
        return;
    }
    send_message(c, &o);
    set_timer(c, retry_delay(c), reboot);
}

/* While it was off, the client may have got a new MAC address, or moved to the other subnet. */
static void come_back_changed(struct client *c)
{
    struct random *r = &c->world->random;

    if (c->number != 1 && !lan_is_calm(lan_of(c))) {
        c->mac += c->sends_client_id && !c->has_twin && random_chance(r, 200);
        c->is_upstairs ^= random_chance(r, 150);
        world_trace(
            c->world,
            "client %u comes back %s with MAC address %u",
            c->number,
            c->is_upstairs ? "upstairs" : "downstairs",
            c->mac);
    }
}

static void power_on(struct client *c)
{
    if (lan_is_office(lan_of(c))) {
        come_back_changed(c);
    }
    c->state = REBOOTING;
    c->began = c->world->queue.now;
    c->xid = (uint32_t)random_below(&c->world->random, UINT32_MAX);
    c->tries = 0;
    counts_of(c)->rebooted++;
    reboot(c);
}

static void renew(struct client *c)
{
    int64_t now = c->world->queue.now;
    struct outgoing o = { .type = MESSAGE_REQUEST, .ciaddr = c->address, .to = c->server_id };

    if (now >= c->until) {
        counts_of(c)->expired++;
        if (c->state != BOUND && now - c->began >= RUNNING_PATIENCE_MS) {
            running_check_expiry(c->world, c->number, false);
        }
        begin(c);
        return;
    }
    if (c->state == BOUND) {
        c->began = now;
        c->xid = (uint32_t)random_below(&c->world->random, UINT32_MAX);
    }
    c->state = now >= c->t2 ? REBINDING : RENEWING;
    o.to = c->state == REBINDING ? IP4_BROADCAST : o.to;
    send_message(c, &o);

    int64_t delay = retry_delay(c);

    set_timer(c, now + delay < c->until ? delay : c->until - now, renew);
}

/* Some firmware omits its MAC address from a RELEASE or DECLINE. */
static bool forgets_mac(const struct client *c)
{
    return lan_is_office(lan_of(c)) && c->has_twin && random_chance(&c->world->random, 300);
}

static void release(struct client *c)
{
    struct outgoing o = {
        .type = MESSAGE_RELEASE,
        .ciaddr = c->address,
        .server_id = c->server_id,
        .to = c->server_id,
        .hides_mac = forgets_mac(c),
    };

    counts_of(c)->released++;
    forget(c);
    c->state = CLIENT_OFF;
    send_message(c, &o);
    c->reboots_after_release = random_chance(&c->world->random, 300);
    if (c->reboots_after_release) {
        set_timer(c, world_ms(c->world, random_between(&c->world->random, 1, 8000)), power_on);
    } else {
        set_timer(c, world_ms(c->world, random_between(&c->world->random, 500, 20000)), begin);
    }
}

static void decline(struct client *c)
{
    struct outgoing o = { .type = MESSAGE_DECLINE,
                          .wanted = c->address,
                          .server_id = c->server_id,
                          .to = IP4_BROADCAST,
                          .hides_mac = forgets_mac(c) };

    counts_of(c)->declined++;
    forget(c);
    c->state = CLIENT_OFF;
    send_message(c, &o);
    set_timer(c, world_ms(c->world, random_between(&c->world->random, 2000, 10000)), begin);
}

static void power_off(struct client *c)
{
    c->state = CLIENT_OFF;
    set_timer(c, world_ms(c->world, random_between(&c->world->random, 500, 20000)), power_on);
}

/* ---- receiving */

static uint32_t seconds_option(const struct message *m, uint8_t code, uint32_t otherwise)
{
    struct ip4 value = message_address(m, code);

    return message_has(m, code) ? value.value : otherwise;
}

static void on_bound(struct client *c)
{
    struct random *r = &c->world->random;
    int64_t now = c->world->queue.now;

    if (!lan_is_calm(lan_of(c)) && random_chance(r, 20)) {
        decline(c);
    } else if (!lan_is_calm(lan_of(c)) && random_chance(r, 150)) {
        set_timer(c, random_between(r, 1, c->until - now), release);
    } else if (!lan_is_calm(lan_of(c)) && random_chance(r, 150)) {
        set_timer(c, random_between(r, 1, c->until - now), power_off);
    } else if (plain_is_on() && c->t1 - now < REST_MS) {
        set_timer(c, REST_MS, renew); /* no real lease is so short that it is due on arrival */
    } else {
        set_timer(c, c->t1 - now, renew);
    }
}

static void on_ack(struct client *c, const struct message *m)
{
    uint32_t lease = message_lease_time(m).value;
    struct lan_counts *n = counts_of(c);

    require(lease > 0);
    n->acks++;
    n->bound += c->state == REQUESTING ? 1 : 0;
    n->rapid += c->state == SELECTING ? 1 : 0;
    n->renewed += c->state == RENEWING || c->state == REBINDING ? 1 : 0;
    n->adopted += c->state == REBINDING && !c->has_belief;
    if (c->has_belief && !ip4_equal(c->address, m->header.yiaddr)) {
        world_fail(c->world, "client %u asked for one address and was given another", c->number);
    }
    c->server_id = message_server_identifier(m);
    c->reboots_after_release = false;
    c->waiting_since = 0;
    if (c->world->queue.now < c->kept_until && !ip4_equal(c->kept, m->header.yiaddr)) {
        world_fail(c->world, "client %u loses its address with its MAC address", c->number);
    }
    c->kept_until = 0;
    believe(c, m->header.yiaddr, c->began + client_ms(c, lease));
    week_note_ack(c, lease);
    c->t1 = c->began + client_ms(c, seconds_option(m, 58, lease / 2));
    c->t2 = c->began + client_ms(c, seconds_option(m, 59, lease / 8 * 7));
    c->state = BOUND;
    on_bound(c);
}

void client_select(struct client *c, struct ip4 address, struct ip4 server_id)
{
    (void)note_requested(c, address);
    c->address = address;
    c->server_id = server_id;
    c->state = REQUESTING;
    c->tries = 0;
    c->began = c->world->queue.now;
    request(c);
}

static void on_nak(struct client *c)
{
    counts_of(c)->naks++;
    forget(c);
    c->state = CLIENT_OFF;
    set_timer(c, world_ms(c->world, random_between(&c->world->random, 200, 2000)), begin);
}

/* Returns whether a clone got the offered address too late to answer the probe before the OFFER.
 * A clone that starts over is silent until its ACK, so the server takes @c for the same host with a
 * new NIC. The address is in use by the time of the REQUEST, so a NAK is right (RFC 2131 3.1). */
static bool has_lost_to_twin(const struct client *c)
{
    constexpr int RACE_MS = 300; /* a probe, and the delay of the messages around it */
    const struct client *other = lan_other_with(lan_of(c), c, c->address);

    return other != nullptr && lan_are_twins(lan_of(c), c->number, other->number) &&
           other->state == BOUND && other->began >= c->began - RACE_MS;
}

/* After a recovery, a client that sends no MAC address cannot be told from another host when it
 * answers the probe for its own INIT-REBOOT. */
static bool is_taken_for_usurper(const struct client *c)
{
    return c->world->has_lost_leases && c->hides_mac && c->state == REBOOTING &&
           client_answers(c, c->address);
}

void client_reply(struct client *c, const struct client_reply *r)
{
    const struct message *m = r->message;

    if (m->header.xid != c->xid ||
        kept_excuses(kept_prefix_of(m->header.yiaddr), c->number, r->alone_at)) {
        return;
    }
    if (r->alone_at != 0 && kept_is_spare(m->header.yiaddr)) {
        c->kept_until = 0; /* only the log can move a lease to a new MAC address */
    }
    switch (message_type(m)) {
    case MESSAGE_OFFER:
        if (c->state == SELECTING) {
            counts_of(c)->offers++;
            client_select(c, m->header.yiaddr, message_server_identifier(m));
        }
        return;
    case MESSAGE_ACK:
        if (c->state == REQUESTING || c->state >= RENEWING ||
            (c->state == SELECTING && message_has(m, OPTION_RAPID_COMMIT))) {
            check_ack(c->world->check, r->node, r->is_covered, m);
            running_note_ack(c, r);
            c->is_exposed = r->alone_at != 0;
            c->has_missed_probe = false;
            serve_count_lease(r->node, r->alone_at);
            on_ack(c, m);
        }
        return;
    case MESSAGE_NAK:
        running_check_nak(c, r->node);
        if (c->state == REQUESTING && lan_is_settled(lan_of(c)) && !kept_is_spare(c->address) &&
            !has_lost_to_twin(c)) {
            world_fail(c->world, "client %u is refused what it was offered", c->number);
        }
        if (c->state == REQUESTING || c->state >= RENEWING) {
            /* A node without quorum may take back an offer whose Bind it has lost track of. */
            const bool is_taken_back = c->state == REQUESTING && r->alone_at != 0;

            if (!is_taken_back && !office_explains(c) && !lone_explains(c) &&
                !is_taken_for_usurper(c)) {
                check_nak(
                    c->world->check,
                    r->node,
                    r->requested_at,
                    &(struct belief){ .client = c->number,
                                      .address = c->address,
                                      .client_key = bytes_of(c->key, c->n_key) });
            }
            on_nak(c);
        }
        return;
    default:
        world_fail(c->world, "client %u got message type %u", c->number, message_type(m));
    }
}

/* ---- setup and changes from outside */

void client_init(struct client *c, struct world *w, unsigned number)
{
    struct random *r = &w->random;

    *c = (struct client){ .world = w, .number = number };
    c->sends_client_id = random_chance(r, 500);
    c->lies_about_secs = random_chance(r, 300);
    c->wants_rapid_commit = random_chance(r, 300);
    c->drift_ppm = random_between(r, -50, 50);
    c->wanted_lease = random_chance(r, 300) ? (uint32_t)random_between(r, 4, 40) * w->scale : 0;
    set_key(c, c->sends_client_id, c->sends_client_id ? "\xff\x02\0" : "\x01\x02\0");
    set_timer(c, world_ms(c->world, random_between(r, 1, 15000)), begin);
}

void client_use_identifier(struct client *c)
{
    set_key(c, true, "\xff\x02\0");
}

void client_copy(struct client *c, struct client *original)
{
    if (c->sends_client_id && original->sends_client_id) {
        memcpy(c->key, original->key, sizeof c->key);
        c->has_twin = original->has_twin = true;
    }
}

void client_change_mac(struct client *c)
{
    /* With a long headroom, an earlier MAC address may still have a lease of another address. */
    bool is_known = c->sends_client_id && !c->has_twin && c->number != 1 &&
                    !kept_has_rival(c->number, c->address);

    if (is_known && c->state == BOUND && client_has(c, c->address) && !office_explains(c)) {
        c->kept = c->address;
        c->kept_until = c->until;
        c->mac++;
        begin(c);
    }
}

void client_leave(struct client *c)
{
    if (client_has(c, c->address)) {
        release(c);
    }
    c->state = CLIENT_OFF;
    c->waiting_since = 0;
    c->timer++;
}

void client_decline(struct client *c)
{
    if (client_has(c, c->address)) {
        decline(c);
    }
}

void client_restart(struct client *c, bool remembers)
{
    (remembers ? power_on : begin)(c);
}

bool client_drop_exposed(struct client *c, struct ip4 address)
{
    const bool drops = c->is_exposed && client_has(c, address);

    if (drops) {
        begin(c);
    }
    return drops;
}

bool client_has(const struct client *c, struct ip4 address)
{
    return c->has_belief && c->until > c->world->queue.now && ip4_equal(c->address, address);
}

bool client_answers(const struct client *c, struct ip4 address)
{
    return client_has(c, address) && c->mac == c->mac_then;
}
