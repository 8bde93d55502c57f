#include "base/hash.h"
#include "proto/dhcp6/option.h"
#include "server/dhcp/exchange/v6/parts.h"

/* Parses a DHCPv6 datagram, identifies the client, and finds its network. */

static_assert((int)REQUEST6_KIND_COUNT <= (int)REQUEST_KIND_COUNT, "the counters have its rows");

constexpr int KEY_SEED_IPV6 = 6; /* hash seed that separates its client keys from IPv4's */
constexpr int ETHERNET_MAC_SIZE = 6;

/* ---- Parsing */

static enum reason reason_of_message(int outcome)
{
    return outcome == MESSAGE6_SHORT             ? REASON_TOO_SHORT
           : outcome == MESSAGE6_TOO_MANY_RELAYS ? REASON_TOO_MANY_RELAYS
                                                 : REASON_MALFORMED;
}

static enum reason reason_of_request(int outcome)
{
    switch ((enum request6_outcome)outcome) {
    case REQUEST6_UNKNOWN_TYPE:
        return REASON_UNKNOWN_TYPE;
    case REQUEST6_NO_CLIENT:
        return REASON_NO_DUID;
    case REQUEST6_NO_SERVER:
    case REQUEST6_NAMES_SERVER:
    case REQUEST6_HAS_IA:
    case REQUEST6_BAD_REGISTRATION:
        return REASON_BREAKS_RULES;
    case REQUEST6_MALFORMED:
        break;
    }
    return REASON_MALFORMED;
}

/* Returns REASON_NONE, or why the datagram is not a request to be answered. */
static enum reason parse(const struct exchanges *x, struct exchange6 *e)
{
    enum request6_kind kind = REQUEST6_SOLICIT;
    int r = 0;

    if (e->head.datagram.n > MESSAGE6_SIZE_MAX) {
        return REASON_TOO_LONG;
    }
    r = message6_parse(&e->message, e->head.datagram);
    if (r != 0) {
        return reason_of_message(r);
    }
    e->has_message = true;
    if (e->message.type == MESSAGE6_LEASEQUERY && x->ops.query6 != nullptr) {
        x->ops.query6(x->ops.data, &e->head.arrival, e->head.datagram);
        return REASON_LEASEQUERY;
    }
    if (request6_kind_of(e->message.type, &kind)) {
        e->kind = kind;
    }
    r = request6_of(&e->message, &e->request);
    return r == 0 ? REASON_NONE : reason_of_request(r);
}

/* ---- Client identity */

static struct ip6 next_hop_of(const struct exchange6 *e)
{
    const struct relay_chain *relay_chain = &e->message.relay_chain;

    return relay_chain->n > 0 ? relay_chain->at[relay_chain->n - 1].peer : e->head.arrival.source6;
}

/* Finds the client's MAC address: from the frame, else the relay,
 * else the DUID (RFC.md rule 123). */
static enum hw_source find_hardware(const struct exchange6 *e, struct hardware *ret_hardware)
{
    const struct arrival *a = &e->head.arrival;

    if (e->message.relay_chain.n == 0 && a->has_sender) {
        (void)hardware_of_link_layer(
            HARDWARE_ETHERNET, bytes_of(a->sender, sizeof a->sender), ret_hardware);
        return HW_SOURCE_LINK;
    }
    if (relay_chain_hardware(&e->message.relay_chain, ret_hardware)) {
        return HW_SOURCE_RELAY;
    }
    if (duid_hardware(e->request.client, ret_hardware)) {
        return HW_SOURCE_DUID;
    }
    *ret_hardware = (struct hardware){ .n = 0 };
    return HW_SOURCE_NONE;
}

/* Returns an identifier added by a relay. One that is too long for the log is ignored, because a
 * truncated one could identify another line. */
static struct bytes relay_id_of(const struct relay_chain *relay_chain, uint16_t code, size_t max)
{
    struct bytes id = relay_chain_option(relay_chain, code);

    return id.n <= max ? id : bytes_of(nullptr, 0);
}

/* Fills in the identity of the client, and its key, from the message and its relays. */
static void know_client(struct exchange6 *e)
{
    const struct relay_chain *relay_chain = &e->message.relay_chain;
    enum hw_source source = find_hardware(e, &e->hardware);
    struct client6 *c = &e->requester.client;

    e->requester = (struct requester6){
        .request = &e->request,
        .client = { .duid = e->request.client,
                   .hw_type = e->hardware.type,
                   .hw_address = hardware_address(&e->hardware),
                   .hw_source = source },
        .next_hop = next_hop_of(e),
        .relay_address = relay_chain->n > 0 ? e->head.arrival.source6 : IP6_ANY,
    };
    if (relay_chain->n > 0) {
        c->link_address = relay_chain_link(relay_chain);
        c->interface_id = relay_id_of(relay_chain, OPTION6_INTERFACE_ID, RELAY_ID_MAX);
        c->remote_id = relay_id_of(relay_chain, OPTION6_REMOTE_ID, RELAY_ID_MAX);
        c->subscriber_id = relay_id_of(relay_chain, OPTION6_SUBSCRIBER_ID, RELAY_ID_MAX);
        c->relay_id = relay_id_of(relay_chain, OPTION6_RELAY_ID, DUID_MAX);
    }
    e->head.key.client = c->duid;
    if (c->duid.n == 0) {
        e->head.key.client = ip6_bytes(
            relay_chain->n > 0 ? &relay_chain->at[relay_chain->n - 1].peer
                               : &e->head.arrival.source6);
    }
    e->has_request = true;
}

/* Finds the MAC address on which the DUID and the EUI-64 link-local address (RFC 4291 A) agree. */
static bool find_own_mac(const struct requester6 *a, struct hardware *ret_mac)
{
    if (!ip6_is_link_local(a->next_hop) || !duid_hardware(a->client.duid, ret_mac) ||
        ret_mac->type != HARDWARE_ETHERNET || ret_mac->n != ETHERNET_MAC_SIZE) {
        return false;
    }

    const uint8_t *m = ret_mac->address;
    const uint8_t eui64[] = { m[0] ^ 2, m[1], m[2], 0xff, 0xfe, m[3], m[4], m[5] };

    return memcmp(a->next_hop.octets + IP6_SIZE - sizeof eui64, eui64, sizeof eui64) == 0;
}

/*
 * Identifies a client behind a Wi-Fi repeater by its own MAC address, so that it does not get the
 * repeater's reservation. A repeater puts its MAC address on the frames of the clients behind it,
 * but a client may show its own in its DUID and link-local address.
 */
static void see_through_repeater(const struct exchanges *x, struct exchange6 *e)
{
    struct client6 *c = &e->requester.client;
    const struct reservation *r = nullptr;
    struct hardware own;

    if (!find_own_mac(&e->requester, &own) || bytes_equal(hardware_address(&own), c->hw_address) ||
        !store_has(x->store, FEATURE_HANDOVER)) {
        return;
    }
    r = rules6_reservation_of(store_map(x->store), e->requester.network, c);
    if (r != nullptr && r->hw_address.n > 0) {
        e->hardware = own;
        c->hw_type = own.type;
        c->hw_address = hardware_address(&e->hardware);
    }
}

/* ---- Finding the network */

/* Finds the network by Interface-Id, going outwards from the client. Stops at the first
 * Relay-forward with a link-address, because the relays beyond it are on other links. */
static const struct network *network_of_interface_id(
    const struct network_map *map, const struct relay_chain *relays)
{
    for (unsigned i = relays->n; i > 0; i--) {
        const struct relay_message *relay = &relays->at[i - 1];
        const struct network *network =
            network6_of_interface_id(map, tlv_find(relay->options, OPTION6_INTERFACE_ID));

        if (network != nullptr || !ip6_is_any(relay->link)) {
            return network;
        }
    }
    return nullptr;
}

/* Returns the network that the relays name, or nullptr. A relay may use one link-local address on
 * all its links, so Interface-Id takes precedence over such a link-address. It may do the same with
 * a global one, so Interface-Id also counts if that is of no network. */
static const struct network *network_of_relays(
    const struct network_map *map, const struct exchange6 *e)
{
    const struct ip6 link = e->requester.client.link_address;
    const struct network *by_link = ip6_is_any(link) ? nullptr : network6_of_link(map, link);
    const struct network *by_id = by_link == nullptr || ip6_is_link_local(link)
                                      ? network_of_interface_id(map, &e->message.relay_chain)
                                      : nullptr;

    return by_id != nullptr ? by_id : by_link;
}

/* Returns whether the message came through a lightweight relay (LDRA), which has no link-address
 * and sends from the client's address (RFC 6221 6.1). */
static bool is_bridged(const struct exchange6 *e)
{
    return ip6_is_any(e->requester.client.link_address) &&
           ip6_equal(e->requester.next_hop, e->head.arrival.source6);
}

/* Finds the network by the Relay-forward messages, else by the interface (RFC.md rule 147). */
static enum reason find_network(const struct network_map *map, struct exchange6 *e)
{
    const struct network *network = network_of_relays(map, e);

    e->head.ingress = (struct exchange_ingress){ .is_relayed = e->message.relay_chain.n > 0,
                                                 .names_link = network != nullptr };
    if (network == nullptr && e->head.ingress.is_relayed &&
        (e->head.arrival.relays_only || !is_bridged(e))) {
        return REASON_UNKNOWN_RELAY;
    }
    network = network != nullptr ? network : network_map_by_name(map, e->head.arrival.network);
    if (network == nullptr || !network->ipv6.is_on) {
        return REASON_NO_IPV6;
    }
    if (e->head.arrival.relays_only && !e->head.ingress.is_relayed) {
        return e->head.arrival.was_broadcast ? REASON_RELAYS_ONLY : REASON_UNICAST;
    }
    e->head.network = network;
    e->requester.network = network;
    return REASON_NONE;
}

static bool is_service_address(const struct settings *s, struct ip6 address)
{
    for (unsigned i = 0; i < s->n_networks; i++) {
        if (ip6_equal(s->networks[i].ipv6.service_address, address)) {
            return !ip6_is_any(address);
        }
    }
    return false;
}

/* Returns a hash that identifies the transaction of @e. It includes the IAs, because copies of a
 * message share one plan, which is indexed by IA. */
static uint64_t hash_of_transaction(const struct exchange6 *e)
{
    const struct request6 *q = &e->request;
    uint64_t fields[1 + REQUEST6_IAS_MAX];

    fields[0] = (uint64_t)e->message.xid << 8 | q->kind;
    for (unsigned i = 0; i < q->n_ias; i++) {
        const struct request6_ia *ia = &q->ias[i];

        fields[1 + i] = (uint64_t)ia->iaid << 32 | (unsigned)ia->n_items << 16 |
                        (unsigned)ia->length_hint << 8 | ia->kind;
    }
    return hash64(
        bytes_of(q->items, q->n_items * sizeof *q->items),
        hash64(bytes_of(fields, (1 + q->n_ias) * sizeof *fields), e->client));
}

/* Computes the hashes by which the soft state knows the client, its transaction and its path. */
static void derive_keys(const struct exchanges *x, struct exchange6 *e)
{
    struct exchange_head *h = &e->head;
    const struct client6 *c = &e->requester.client;
    uint64_t seed = x->v6->seed;

    h->key.network = hash64(h->network->name, KEY_SEED_IPV6);
    if (h->network->ipv6.ignores_duid) {
        h->key.network = hash64(c->hw_address, h->key.network);
    }
    /* A host registers its addresses side by side, so one message must not supersede another. */
    if (exchange6_registers(e)) {
        h->key.network = hash64(ip6_bytes(&e->request.items[0].address), h->key.network);
    }
    e->client = hash64(h->key.client, seed ^ h->key.network);
    e->transaction = hash_of_transaction(e);
    h->ingress.source = h->ingress.is_relayed ? reachability_relay6(h->arrival.source6)
                                              : reachability_link6(h->arrival.network);
    h->ingress.path = hash64(ip6_bytes(&h->arrival.source6), seed + h->arrival.interface);
    h->ingress.relay = h->ingress.is_relayed ? ip_of6(h->arrival.source6) : IP_NONE;
    if (h->ingress.is_relayed) {
        h->ingress.source = reachability_behind(h->ingress.source, h->network->name);
        h->ingress.path = relay_chain_path(&e->message.relay_chain, h->ingress.path);
        h->ingress.is_to_one_node =
            is_service_address(network_map_settings(store_map(x->store)), h->arrival.destination6);
    }
}

/* ---- Validation */

/* Returns whether @address is the service address or that of a node. Link-local addresses never
 * match: a relay may have the same one on another link. */
static bool is_ours(const struct exchanges *x, const struct exchange6 *e, struct ip6 address)
{
    return !ip6_is_any(address) && !ip6_is_link_local(address) &&
           (ip6_equal(address, e->head.network->ipv6.service_address) ||
            (x->ops.is_own6 != nullptr && x->ops.is_own6(x->ops.data, address)));
}

/* Checks the relay against the network's `relays` list, and detects loops (RFC.md rule 149). */
static enum reason check_relays(const struct exchanges *x, const struct exchange6 *e)
{
    const struct network6 *n = &e->head.network->ipv6;
    const struct relay_chain *relay_chain = &e->message.relay_chain;

    if (n->n_relays > 0 &&
        !prefix6_list_contains(n->relays, n->n_relays, e->head.arrival.source6)) {
        return REASON_STRANGE_RELAY;
    }
    for (unsigned i = 0; i < relay_chain->n; i++) {
        if (is_ours(x, e, relay_chain->at[i].link) || is_ours(x, e, relay_chain->at[i].peer)) {
            return REASON_RELAY_LOOP;
        }
    }
    return REASON_NONE;
}

/* Checks the Server Identifier and selects the DUID of the reply: the one that the client names, if
 * it is the cluster's or in `former-duids` (RFC.md rule 111). */
static enum reason check_server_id(const struct exchanges *x, struct exchange6 *e)
{
    const struct settings *s = network_map_settings(store_map(x->store));
    struct bytes named = e->request.server;

    e->server = store6_server_duid(x->store);
    if (store6_identity(x->store)->version == 0) {
        return REASON_NO_IDENTITY;
    }
    if (named.n == 0 || bytes_equal(named, e->server)) {
        return REASON_NONE;
    }
    e->server = named;
    for (unsigned i = 0; i < s->n_former_duids; i++) {
        if (bytes_equal(named, s->former_duids[i])) {
            return REASON_NONE;
        }
    }
    return REASON_STRANGER_CHOSEN;
}

/* Returns whether @q may come by unicast. Only a former server can have allowed that, and only for
 * messages with a Server Identifier. */
static bool may_be_unicast(const struct network_map *map, const struct request6 *q)
{
    return network_map_settings(map)->n_former_duids > 0 && q->server.n > 0;
}

/* Finds the client and its network, and validates. Returns REASON_NONE, or why it is dropped. */
static enum reason resolve(const struct exchanges *x, struct exchange6 *e)
{
    const struct network_map *map = store_map(x->store);
    enum reason reason = REASON_NONE;

    know_client(e);
    reason = find_network(map, e);
    if (reason != REASON_NONE) {
        return reason;
    }
    see_through_repeater(x, e);
    derive_keys(x, e);
    if (e->head.ingress.is_relayed) {
        reason = check_relays(x, e);
    } else if (!e->head.arrival.was_broadcast && !may_be_unicast(map, &e->request)) {
        reason = REASON_UNICAST;
    }
    return reason == REASON_NONE ? check_server_id(x, e) : reason;
}

bool exchange6_read(struct exchanges *x, const struct arrival *arrival, struct bytes datagram)
{
    struct exchange6 *e = &x->v6->current;
    enum reason reason = REASON_NONE;

    e->head.arrival = *arrival;
    e->head.datagram = datagram;
    e->head.now = x->ops.monotonic(x->ops.data);
    e->head.deferred_since = (struct instant){ -1 };
    e->head.has_waited = false;
    e->head.again_ms = 0;
    e->head.needs_saved = 0;
    e->head.network = nullptr;
    e->head.turn = (struct turn){ .reason = REASON_NONE };
    e->head.decision = (struct decision){ .verdict = VERDICT_SILENT };
    e->kind = REQUEST_KIND_COUNT;
    e->has_message = false;
    e->has_request = false;
    e->is_classified = false;
    e->result = nullptr;
    e->dated_at = (struct instant){ -1 };
    e->n_tries = 0;
    e->is_overdue = false;
    e->is_confirmed = false;
    e->waits = false;
    plan6_clear(&e->plan);
    reason = parse(x, e);
    reason = reason == REASON_NONE ? resolve(x, e) : reason;
    if (reason != REASON_NONE) {
        exchange6_silence(e, reason);
    }
    return reason == REASON_NONE;
}
