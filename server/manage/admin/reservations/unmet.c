#include "server/manage/admin/reservations/unmet.h"

#include <stdlib.h>
#include <string.h>

#include "proto/dhcp/client_id.h"
#include "server/dhcp/policy/monitor/findings.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/reservations/reservation_walk.h"
#include "storage/lease/limit.h"
#include "storage/store6.h"

/*
 * Adds to the hosts that wait for their reserved address those that will never get it: they have
 * the MAC address of a reservation, but not all of its other identifiers.
 *
 * This is worked out on request, from the leases and the refused clients. It raises no alert,
 * because a second system on one host may be meant to miss the reservation.
 */
static const char *const id_names[ID_KIND_COUNT] = {
    [ID_KIND_RELAY_ID] = "relay-id",
    [ID_KIND_REMOTE_ID] = "remote-id",
    [ID_KIND_CIRCUIT_ID] = "circuit-id",
    [ID_KIND_SUBSCRIBER_ID] = "subscriber-id",
    [ID_KIND_DUID] = "duid",
    [ID_KIND_CLIENT_KEY] = "client-id",
};

struct search {
    const struct admin_sources *sources;
    const struct network_map *map;
    struct call *call;
    struct instant now;
    struct found *refused; /* sorted by MAC address */
    unsigned n_refused;
};

/* A client with the MAC address of a reservation. */
struct miss {
    struct client_identity wanted, sent;
    struct bytes client_key; /* or DUID */
    struct ip_prefix reserved;
};

static int by_mac(const void *left, const void *right)
{
    const struct found *a = left, *b = right;

    return bytes_compare(a->finding.hardware, b->finding.hardware);
}

static void list_refused(struct search *s)
{
    const struct findings *findings = exchanges_findings(s->sources->exchanges);
    const struct instant now = exchanges_now(s->sources->exchanges);
    unsigned cursor = 0;

    s->refused = arena_array(&s->call->arena, FINDINGS_KEPT, sizeof *s->refused);
    while (s->refused != NULL && s->n_refused < FINDINGS_KEPT &&
           findings_next(findings, &cursor, FINDING_REFUSED, now, &s->refused[s->n_refused])) {
        s->n_refused += !s->refused[s->n_refused].finding.is_ipv6;
    }
    if (s->n_refused > 0) {
        qsort(s->refused, s->n_refused, sizeof *s->refused, by_mac);
    }
}

/* Returns the strongest identifier that the client lacks, or ID_KIND_HARDWARE if it has all. */
static enum id_kind lacking(const struct miss *m)
{
    enum id_kind kind = ID_KIND_COUNT - 1;

    while (kind > ID_KIND_HARDWARE && (m->wanted.ids[kind].n == 0 ||
                                       client_identity_equal(&m->wanted, &m->sent, 1u << kind))) {
        kind--;
    }
    return kind;
}

static const char *hex(struct arena *arena, struct bytes id, char separator)
{
    char text[3 * CLIENT_KEY_MAX + 1];

    return status_print(arena, "%s", bytes_format_hex(id, separator, text, sizeof text));
}

static void add(const struct search *s, const struct placed_reservation *p, const struct miss *m)
{
    struct arena *arena = &s->call->arena;
    const enum id_kind kind = lacking(m);
    const bool is_ipv6 = ip_is6(m->reserved.network);
    const char *name = is_ipv6 && kind == ID_KIND_CIRCUIT_ID ? "interface-id" : id_names[kind];

    if (kind == ID_KIND_HARDWARE) {
        return;
    }

    const struct status_wait w = {
        .hw_address = hex(arena, m->sent.ids[ID_KIND_HARDWARE], ':'),
        .client_id = hex(arena, m->client_key, '\0'),
        .hostname = status_text(arena, p->value->hostname),
        .network = status_text(arena, p->network->name),
        .address = waits_address_text(arena, m->reserved),
        .cause = "other-identifier",
        .text = status_print(
            arena,
            "the reservation also requires the %s %s, but the client has %s",
            name,
            hex(arena, m->wanted.ids[kind], ':'),
            m->sent.ids[kind].n == 0 ? "none" : hex(arena, m->sent.ids[kind], ':')),
        .next = status_print(arena, "remove the %s from the reservation, or correct it", name),
        .family = is_ipv6 ? 6 : 4,
    };

    (void)json_array_append_new(s->call->json, status_json(&status_wait_shape, &w));
}

/* Finds the DHCPv4 client with the MAC address of m->wanted in @network: by its running lease, or
 * else by its refusal. */
static bool find_client4(const struct search *s, const struct network *network, struct miss *m)
{
    const struct store *store = s->sources->store;
    const struct bytes mac = m->wanted.ids[ID_KIND_HARDWARE];
    const struct lease_client client =
        lease_client_of(bytes_of(NULL, 0), m->wanted.hw_type, mac, store_level(store));
    uint8_t key[1 + HW_ADDRESS_MAX];
    const struct found like = { .finding.hardware = client_key_of_mac(client.hw_type, mac, key) };
    const struct network *there = NULL;
    const struct found *refused = NULL;
    struct lease l;

    if (limit_last_of_mac(store_leases(store), &client, &l) &&
        lease_period_is_running(&l.period, s->now) &&
        network_map_subnet_of(s->map, l.address, &there) != NULL && there == network) {
        m->client_key = l.client_key;
        m->sent =
            client_identity_of(l.client_key, l.hw_type, mac, l.agent_info, store_level(store));
        return true;
    }
    if (s->n_refused > 0) {
        refused = bsearch(&like, s->refused, s->n_refused, sizeof like, by_mac);
    }
    if (refused == NULL || !bytes_equal(refused->finding.network, network->name)) {
        return false;
    }
    m->client_key = refused->finding.client_key;
    m->sent = client_identity_of(
        m->client_key, client.hw_type, mac, bytes_of(NULL, 0), store_level(store));
    m->sent.ids[ID_KIND_CIRCUIT_ID] = refused->finding.circuit_id;
    m->sent.ids[ID_KIND_REMOTE_ID] = m->wanted.ids[ID_KIND_REMOTE_ID]; /* a refusal lacks it */
    return true;
}

static bool has_mac_and_more(const struct client_identity *wanted)
{
    return wanted->ids[ID_KIND_HARDWARE].n > 0 &&
           client_identity_set(wanted) != 1u << ID_KIND_HARDWARE;
}

static void check4(const struct search *s, const struct placed_reservation *p, unsigned mac)
{
    struct miss m = { .wanted = client_identity_of_mac(p->value, mac),
                      .reserved = ip_prefix_of_host4(p->value->address) };

    if (has_mac_and_more(&m.wanted) && find_client4(s, p->network, &m) &&
        network_map_reservation_of_client(s->map, p->subnet, &m.sent) == NULL) {
        add(s, p, &m);
    }
}

static void check6(const struct search *s, const struct placed_reservation *p, unsigned alternative)
{
    struct miss m = { .wanted = client_identity6_of_reservation(p->value, alternative) };
    const struct client6 client = { .hw_type = m.wanted.hw_type,
                                    .hw_address = m.wanted.ids[ID_KIND_HARDWARE] };
    struct prefix6 reserved[RESERVATION6_LIST_MAX];
    struct lease6 l;

    if (has_mac_and_more(&m.wanted) && reservation6_list(p->network, p->value, reserved) > 0 &&
        lease6_table_last_of_mac(store6_leases(s->sources->store), &client, reserved[0], &l) &&
        lease_period_is_running(&l.period, s->now) && lease6_network(s->map, &l) == p->network &&
        rules6_reservation_of(s->map, p->network, &l.client) == NULL) {
        m.sent = client6_identity(&l.client);
        m.client_key = l.client.duid;
        m.reserved = ip_prefix_of6(reserved[0]);
        add(s, p, &m);
    }
}

static bool visit(void *data, const struct placed_reservation *p)
{
    const struct reservation *r = p->value;

    for (unsigned i = 0; p->subnet != NULL && !ip4_is_any(r->address) && i <= r->n_other_macs;
         i++) {
        check4(data, p, i);
    }
    for (unsigned i = 0;
         p->network != NULL && reservation_has_ipv6(r) && i < client_identity6_count(r);
         i++) {
        check6(data, p, i);
    }
    return true;
}

static bool read_all(struct call *call, const struct admin_sources *sources)
{
    struct search s = { sources, store_map(sources->store),
                        call,    replica_cluster_time(sources->replica),
                        NULL,    0 };
    struct reservation_cursor cursor = { 0 };

    call->json = waits_list(sources, &call->arena);
    list_refused(&s);
    reservations_walk(s.map, &cursor, visit, &s);
    return false;
}

json_t *unmet_fetch(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { read_all, NULL };
    static const char nothing = 0;
    struct call *call = handler_read(request, &task, &nothing, sizeof nothing, answer);
    json_t *all = call == NULL ? NULL : json_incref(call->json);

    (void)call_free(call);
    return all;
}
