#include "storage/state/name_choice.h"

#include "base/array.h"
#include "base/hash.h"
#include "base/writer.h"
#include "storage/lease/name.h"
#include "storage/store6.h"

/*
 * The name of an address is the first of these:
 * 1. The `hostname` of the address's reservation. It needs no lease, unless the settings have
 *    `reservations: no`.
 * 2. The `hostname` of the client's reservation, unless another host that matches the reservation
 *    holds its address.
 * 3. The label in the Bind. A Bind without one keeps the name, and one with the N flag removes it.
 * 4. The `hostname` of the lease, if the lease was imported or predates the settings.
 *
 * A label gets a numeric suffix if another machine has the name, if it belongs to a reservation or
 * to `records`, or if it is protected. Each Bind assigns the plain name if that has become free. A
 * machine is a reservation with all its MAC addresses, else a DUID, else a MAC address. Its
 * addresses that request the same label share one name, and the DHCID of the first. A name has at
 * most 16 addresses.
 */

constexpr int NUMBERS_IN_TURN = 16; /* suffixes that are tried sequentially */
constexpr int NUMBER_MAX = 1 << 30;

/* --- identifying the host --- */

/* Returns the octet @kind followed by @value, in @buffer. */
static struct bytes make_id(enum name_id_type kind, struct bytes value, uint8_t buffer[NAME_ID_MAX])
{
    struct writer w = writer_of(buffer, NAME_ID_MAX);

    writer_u8(&w, (uint8_t)kind);
    writer_bytes(&w, value);
    return writer_done(&w);
}

static struct bytes make_mac_id(const struct client_identity *who, uint8_t buffer[NAME_ID_MAX])
{
    struct writer w = writer_of(buffer, NAME_ID_MAX);

    writer_u8(&w, NAME_ID_HARDWARE);
    writer_u8(&w, who->hw_type);
    writer_bytes(&w, who->ids[ID_KIND_HARDWARE]);
    return writer_done(&w);
}

/* Returns the id by which the addresses of one machine are grouped: its DUID, else its MAC address,
 * else its client identifier, else the address itself. */
static struct bytes machine_of(struct name_candidate *c, const struct client_identity *who)
{
    if (name_duid_of(who).n > 0) {
        return make_id(NAME_ID_DUID, name_duid_of(who), c->machine);
    }
    if (who->ids[ID_KIND_HARDWARE].n > 0) {
        return make_mac_id(who, c->machine);
    }
    return who->ids[ID_KIND_CLIENT_KEY].n > 0
               ? make_id(NAME_ID_CLIENT_ID, who->ids[ID_KIND_CLIENT_KEY], c->machine)
               : make_id(NAME_ID_ADDRESS, c->row.address, c->machine);
}

/* Returns the input of the DHCID (RFC 4701 3.5). A reservation by relay ids has no client identity,
 * so its address is used instead. */
static struct bytes identity_of(
    struct name_candidate *c, const struct client_identity *who, bool has_no_id)
{
    struct bytes id = who->ids[ID_KIND_CLIENT_KEY];

    if (name_duid_of(who).n > 0) {
        return make_id(NAME_ID_DUID, name_duid_of(who), c->identity);
    }
    if (who->ids[ID_KIND_HARDWARE].n > 0 && (has_no_id || id.n == 0)) {
        return make_mac_id(who, c->identity);
    }
    return make_id(NAME_ID_CLIENT_ID, id.n > 0 ? id : c->row.address, c->identity);
}

/* Sets in the row of @c to whom the name belongs, and the lease on which it rests. @r is the
 * reservation that applies to the address, or nullptr. */
static void identify(struct name_candidate *c, const struct reservation *r, bool has_no_client_id)
{
    const struct client_identity reserved =
        r == nullptr ? (struct client_identity){ .level = 0 } : client_identity_of_reservation(r);
    const struct client_identity who = c->has_lease ? name_lease_client(&c->lease, true) : reserved;
    bool is_one = r != nullptr && (c->reserved.n > 0 || r->n_other_macs > 0);

    c->row.machine = machine_of(c, is_one ? &reserved : &who);
    c->row.identity = identity_of(c, &who, has_no_client_id);
    if (c->has_lease) {
        c->row.lease_slot =
            ip_is6(c->address) ? NAME_SLOT6 : lease_table_number(c->s->leases, ip_as4(c->address));
        c->row.lease =
            instant_seconds_until(c->lease.period.expires_at, c->lease.period.renewed_at);
    }
}

bool name_candidate_init(
    struct name_candidate *c,
    const struct store *s,
    struct ip address,
    struct instant now,
    bool has_no_client_id)
{
    const struct reservation *r = names_reservation_of(s->map, address);
    const struct reservation *of_client = nullptr;
    bool needs_lease = false;

    c->s = s;
    c->now = now;
    c->address = address;
    c->names = network_map_names_of(s->map, address);
    c->has_lease = name_lease_of(s, address, now, &c->lease);
    c->reserved = owned_name_of(c->names, r);
    needs_lease = c->names == nullptr || c->reserved.n == 0 || c->names->without_reservations;
    if (c->names == nullptr || (needs_lease && !c->has_lease)) {
        return false;
    }
    c->row = (struct name_row){
        .state = NAME_LIVE,
        .source = NAME_OF_RESERVATION,
        .dns = c->names->n_servers > 0 ? NAME_DNS_WAITS : NAME_DNS_NONE,
        .since = now,
        .waits_since = now,
    };
    c->row.address = ip_bytes(&c->address);
    c->row.zone = c->names->zone;
    of_client = c->has_lease ? name_lease_reservation(s, &c->lease, address, true) : nullptr;
    if (needs_lease) {
        r = of_client;
        c->reserved = owned_name_of(c->names, r);
        c->row.source = c->reserved.n > 0 ? NAME_OF_RESERVED_LEASE : NAME_OF_CLIENT;
    }
    /* The lease does not count if its client lacks this reservation, and so must move. */
    c->has_lease = c->has_lease && r == of_client;
    identify(c, r, has_no_client_id);
    return true;
}

/* --- choosing the label --- */

void name_candidate_set(struct name_candidate *c, struct bytes label, uint32_t number)
{
    c->row.label = name_numbered(label, 1, c->label);
    c->row.number = number;
}

unsigned name_candidate_other_rows(
    const struct name_candidate *c,
    struct bytes label,
    struct name_row ret_rows[NAME_ADDRESSES_MAX])
{
    unsigned n_all = name_table_of_name(c->s->names.table, c->row.zone, label, ret_rows);
    unsigned n = 0;

    for (unsigned i = 0; i < n_all; i++) {
        if (!bytes_equal(ret_rows[i].address, c->row.address) &&
            store_name_lasts(c->s, &ret_rows[i], c->now)) {
            ret_rows[n++] = ret_rows[i];
        }
    }
    return n;
}

/* Matches the reservation without relay ids, which have no meaning in another network. */
bool name_candidate_has_reserved(
    const struct name_candidate *c, const struct name_lease *l, const struct name_row *row)
{
    const struct ip address = ip_of_bytes(row->address);
    const struct owned_name name = owned_name_of(
        network_map_names_of(c->s->map, address), name_lease_reservation(c->s, l, address, false));

    return row->source != NAME_OF_CLIENT && bytes_equal(owned_name_label(&name), row->label) &&
           bytes_equal(name.zone, c->row.zone);
}

/* Returns whether the reservation that has @label is that of the host of @c. Also tries the host's
 * other leases, because a reservation by DUID may not match its IPv4 lease. */
static bool is_reserved_for(const struct name_candidate *c, struct bytes label)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    unsigned n = name_candidate_other_rows(c, label, rows);
    struct name_lease l = c->lease;

    if (c->has_lease && name_lease_is_displaced(c->s, &l)) {
        return false; /* whatever its MAC address has in the other family */
    }
    for (unsigned i = 0; i <= n; i++) {
        bool is_own =
            i == 0 || (name_lease_of(c->s, ip_of_bytes(rows[i - 1].address), c->now, &l) &&
                       name_leases_share_host(&c->lease, &l));

        for (unsigned k = 0; is_own && k < n; k++) {
            if (name_candidate_has_reserved(c, &l, &rows[k])) {
                return true;
            }
        }
    }
    return false;
}

/* Returns true if @label is the first label of a cluster node's host name. */
static bool is_of_node(const struct store *s, struct bytes label)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        struct bytes host = node_address(&s->nodes[i].address);
        uint8_t buffer[NAME_LABEL_MAX];
        const uint8_t *port = memrchr(host.at, ':', host.n);

        host.n = port == nullptr ? host.n : (size_t)(port - host.at);
        if (s->nodes[i].role != STORE_REMOVED && host.n >= label.n &&
            ascii_lower((char)host.at[0]) == (char)label.at[0] &&
            bytes_equal(name_label(host, bytes_of(nullptr, 0), buffer), label)) {
            return true;
        }
    }
    return false;
}

/* Returns whether no client may have @label: software trusts it, as "wpad", or the settings forbid
 * it, or a node has it. */
static bool is_barred(const struct store *s, const struct names_settings *names, struct bytes label)
{
    return name_is_trusted(label) || names_is_never(names, label) || is_of_node(s, label);
}

bool store_name_is_withheld(
    const struct store *s, const struct names_settings *names, struct bytes label)
{
    return name_owners_have(s->names.owners, names->zone, label) || is_barred(s, names, label);
}

bool name_candidate_is_allowed(const struct name_candidate *c, struct bytes label)
{
    if (name_owners_have(c->s->names.owners, c->row.zone, label)) {
        return is_reserved_for(c, label);
    }
    return !is_barred(c->s, c->names, label);
}

bool name_candidate_can_have(const struct name_candidate *c, struct bytes label, unsigned n)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    unsigned n_others = name_candidate_other_rows(c, label, rows);
    bool is_owned = name_owners_have(c->s->names.owners, c->row.zone, label);

    for (unsigned i = 0; !is_owned && i < n_others; i++) {
        if (!bytes_equal(rows[i].machine, c->row.machine)) {
            return false;
        }
    }
    return n_others + n <= NAME_ADDRESSES_MAX && name_candidate_is_allowed(c, label);
}

/* Sets the label with the suffix @number. Returns true if it is free. */
static bool try_number(struct name_candidate *c, uint32_t number)
{
    struct name_row rows[NAME_ADDRESSES_MAX];

    c->row.label = name_numbered(c->row.wanted, number, c->label);
    c->row.number = number;
    return name_candidate_other_rows(c, c->row.label, rows) == 0 &&
           name_candidate_is_allowed(c, c->row.label);
}

/* Tries the first few suffixes in turn, and then uses exponential and binary search. The 100 000th
 * "iphone" costs 50 lookups, and still gets the next number unless there are gaps. */
bool name_candidate_number(struct name_candidate *c, uint32_t after)
{
    uint32_t taken = after;
    uint32_t step = 1;

    while (taken < NUMBER_MAX && !try_number(c, taken + step)) {
        taken += step;
        step = taken - after < NUMBERS_IN_TURN ? 1 : step * 2;
    }
    if (taken >= NUMBER_MAX) {
        return false;
    }
    for (; step > 1; step /= 2) { /* `taken + step` is free */
        taken += try_number(c, taken + step / 2) ? 0 : step / 2;
    }
    return try_number(c, taken + 1);
}

/* Returns true if @label has the maximum number of addresses. */
static bool is_full(const struct name_candidate *c, struct bytes label)
{
    struct name_row rows[NAME_ADDRESSES_MAX];

    return name_candidate_other_rows(c, label, rows) == NAME_ADDRESSES_MAX;
}

/* Takes the newest row if there are several, because the order of a client's leases differs between
 * nodes. */
bool name_candidate_row_of_mac(const struct name_candidate *c, struct name_row *ret_row)
{
    uint8_t buffer[1 + HW_ADDRESS_MAX];
    const struct client6 *client = &c->lease.v6.client;
    const struct bytes key = ip_is6(c->address)
                                 ? client_key_of_mac(client->hw_type, client->hw_address, buffer)
                                 : bytes_of(nullptr, 0);
    uint64_t cursor = 0;
    struct name_row row;
    struct lease l;

    ret_row->version = 0;
    while (key.n > 0 && lease_table_next_of_client(c->s->leases, key, &cursor, &l) &&
           !lease_period_is_remembered(&l.period)) {
        const struct ip address = ip_of4(l.address);

        if (name_is_beside(c->s, c->address, &l.address, 1) &&
            name_table_of_address(c->s->names.table, ip_bytes(&address), &row) &&
            row.source == NAME_OF_CLIENT && row.version > ret_row->version &&
            store_name_lasts(c->s, &row, c->now)) {
            *ret_row = row;
        }
    }
    return ret_row->version > 0;
}

/* Finds the IPv4 row of the same MAC address, if it requested the same name and that name can take
 * another address. */
static bool find_twin(const struct name_candidate *c, struct name_row *ret_row)
{
    return name_candidate_row_of_mac(c, ret_row) && bytes_equal(ret_row->wanted, c->row.wanted) &&
           !is_full(c, ret_row->label);
}

bool name_candidate_is_apart(const struct name_candidate *c, struct bytes label)
{
    struct name_row twin;

    return find_twin(c, &twin) && !bytes_equal(twin.label, label);
}

/* Makes @c an address of the same machine as @row. */
static void join_machine(struct name_candidate *c, const struct name_row *row)
{
    memcpy(c->machine, row->machine.at, row->machine.n);
    c->row.machine = bytes_of(c->machine, row->machine.n);
}

/* Looks for the same host among the addresses that have the requested name or its first suffixes,
 * and copies its `machine`. That may differ from ours: IPv4 uses the MAC address where IPv6 uses
 * the DUID. */
static void join_same_host(struct name_candidate *c)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    uint8_t label[NAME_LABEL_MAX];
    struct name_lease l;
    unsigned n_empty = 0;

    for (uint32_t number = 1; number <= NUMBERS_IN_TURN && n_empty < 2; number++) {
        unsigned n =
            name_candidate_other_rows(c, name_numbered(c->row.wanted, number, label), rows);

        n_empty = n == 0 ? n_empty + 1 : 0;
        for (unsigned i = 0; i < n; i++) {
            if (rows[i].source == NAME_OF_CLIENT &&
                name_lease_of(c->s, ip_of_bytes(rows[i].address), c->now, &l) &&
                name_leases_share_host(&c->lease, &l)) {
                join_machine(c, &rows[i]);
                return;
            }
        }
    }
}

bool name_candidate_choose(struct name_candidate *c)
{
    struct name_row other;
    bool has_other = find_twin(c, &other);

    if (has_other) {
        join_machine(c, &other);
    } else if (store6_count_rows(c->s) > 0) {
        join_same_host(c);
    }
    has_other = has_other || name_table_numbered(c->s->names.table, &c->row, &other);
    if (has_other && name_candidate_can_have(c, other.label, 1)) {
        name_candidate_set(c, other.label, other.number);
        c->row.n_refused = other.n_refused;
        return true;
    }
    if (name_candidate_can_have(c, c->row.wanted, 1)) {
        name_candidate_set(c, c->row.wanted, 1);
        return true;
    }
    /* probably cloned hosts: treat as a separate host */
    if (has_other && is_full(c, other.label)) {
        c->row.machine = make_id(NAME_ID_ADDRESS, c->row.address, c->machine);
    }
    return name_candidate_number(c, 1);
}

/* --- probing the addresses that have a name --- */

bool name_candidate_may_silence(const struct name_candidate *c, const struct name_row *row)
{
    return store_has(c->s, FEATURE_EARLIER_STARTS)
               ? row->source != NAME_OF_RESERVATION
               : row->source == NAME_OF_CLIENT && c->row.source == NAME_OF_CLIENT;
}

/* Returns whether the name that @row has by its lease @l follows the host from network to network.
 * Reservations of one name in several subnets describe a host that is in all of them. */
static bool is_roaming(
    const struct name_candidate *c, const struct name_row *row, const struct name_lease *l)
{
    if (row->source == NAME_OF_CLIENT || c->row.source == NAME_OF_CLIENT) {
        return row->source == c->row.source;
    }

    const struct reservation *r = name_lease_reservation(c->s, l, l->address, true);

    return c->reserved.is_global || (r != nullptr && r->is_global);
}

bool name_candidate_should_probe(
    const struct name_candidate *c, const struct name_row *row, const struct pending_probe *bind)
{
    /* Two clients that renew side by side are both there, even if they answer no probe. */
    const struct instant since = bind->is_renewal ? c->lease.period.started_at : bind->at;
    struct name_lease l;

    if (!name_candidate_may_silence(c, row) ||
        !name_lease_find(c->s, ip_of_bytes(row->address), &l)) {
        return false;
    }
    if (is_roaming(c, row, &l) && name_leases_are_apart(c->s, &c->lease, &l)) {
        return true;
    }
    return store_has(c->s, FEATURE_SILENT_LISTED) &&
           name_lease_is_earlier(c->s, &l, &c->lease, since);
}

/* Returns the index of the address of @probe whose probe also covers address @i. For an IPv6
 * address, that is the first IPv4 address on the same interface, if there is one. Otherwise it is
 * @i. */
static uint8_t covering_address_of(
    const struct store *s, const struct name_probe *probe, unsigned i)
{
    struct name_lease own;
    struct name_lease other;

    for (unsigned k = 0; ip_is6(probe->owners[i]) && !ip_is6(probe->owners[k]); k++) {
        if (name_lease_find(s, probe->owners[i], &own) &&
            name_lease_find(s, probe->owners[k], &other) &&
            !name_leases_are_apart(s, &own, &other)) {
            return (uint8_t)k;
        }
    }
    return (uint8_t)i;
}

/* Returns whether @c may take the name from the addresses of @probe if they do not answer. If none
 * of them is related to its client, sets `is_unrelated`, and they must all be in its network. */
static bool may_take_name(const struct name_candidate *c, struct name_probe *probe)
{
    const struct network *network = names_network_of(c->s->map, c->address);
    bool is_in_network = true;
    struct name_lease l;

    FOREACH(at, probe->owners, probe->n_owners) {
        if (name_lease_find(c->s, *at, &l) && name_leases_are_related(c->s, &c->lease, &l)) {
            return true;
        }
        is_in_network = is_in_network && names_network_of(c->s->map, *at) == network;
    }
    probe->is_unrelated = true;
    return is_in_network;
}

/* Fills @probe with the addresses that @pending has to probe in the present state. Returns false if
 * there is nothing to probe any more. */
static bool make_probe(
    const struct store *s, const struct pending_probe *pending, struct name_probe *probe)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    struct name_row row;
    struct name_candidate c;

    if (!name_table_of_version(s->names.table, pending->version, &row) ||
        !name_candidate_init(&c, s, ip_of_bytes(row.address), s->meta.cluster_time, false) ||
        !c.has_lease) {
        return false;
    }

    struct bytes mac = name_lease_client(&c.lease, false).ids[ID_KIND_HARDWARE];
    struct bytes label = pending->is_own ? row.label : row.wanted;
    unsigned n = name_candidate_other_rows(&c, label, rows);

    *probe = (struct name_probe){
        .at = pending->at,
        .address = c.address,
        .interface = mac.n == 0 ? 0 : hash64(mac, 0),
        .version = row.version,
        .label = label_pack(label),
        .is_own = pending->is_own,
        .is_renewal = pending->is_renewal,
        .is_return = pending->is_return,
    };
    if (pending->is_return) {
        probe->owners[probe->n_owners++] = c.address;
        return true;
    }
    for (unsigned i = 0; i < n; i++) { /* IPv4 addresses come first */
        if (pending->is_own ? name_candidate_should_probe(&c, &rows[i], pending)
                            : rows[i].source == NAME_OF_CLIENT) {
            probe->owners[probe->n_owners] = ip_of_bytes(rows[i].address);
            probe->covered_by[probe->n_owners] = covering_address_of(s, probe, probe->n_owners);
            probe->n_owners++;
        }
    }
    return probe->n_owners > 0 &&
           (pending->is_own || (probe->n_owners == n && name_candidate_is_allowed(&c, label) &&
                                may_take_name(&c, probe)));
}

struct take_name_command name_probe_command(
    const struct name_probe *probe, struct name_probe_buffer *buffer)
{
    buffer->address = probe->address;
    for (unsigned i = 0; i < probe->n_owners; i++) {
        buffer->silent[i] = probe->owners[i];
        buffer->texts[i] = ip_bytes(&buffer->silent[i]);
    }
    return (struct take_name_command){
        .address = ip_bytes(&buffer->address),
        .label = label_unpack(&probe->label, buffer->label),
        .version = probe->version,
        .n_silent = probe->n_owners,
        .silent = buffer->texts,
        .probed_at = probe->at,
    };
}

bool store_next_name_probe(const struct store *s, uint64_t *cursor, struct name_probe *ret_probe)
{
    const struct store_names *n = &s->names;

    if (n->n_probes - *cursor > NAME_PROBES_KEPT) {
        *cursor = n->n_probes < NAME_PROBES_KEPT ? 0 : n->n_probes - NAME_PROBES_KEPT;
    }
    while (*cursor < n->n_probes) {
        if (make_probe(s, &n->probes[(*cursor)++ % NAME_PROBES_KEPT], ret_probe)) {
            return true;
        }
    }
    return false;
}
