#include "server/manage/admin/reservations/reservation_task.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "server/config/settings_notes.h"
#include "server/dhcp/exchange/holds.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/leases/address.h"
#include "server/manage/admin/reservations/reservation_walk.h"
#include "storage/settings/network6.h"
#include "storage/store6.h"

bool reservation_name_parse(const char *text, struct reservation_name *ret_name)
{
    struct reservation_name name = { .id = 0 };
    struct lease_address a;

    if (strlen(text) == 16 && strspn(text, "0123456789abcdef") == 16) {
        name.id = strtoull(text, NULL, 16);
        if (name.id == 0 || name.id > INT64_MAX) {
            return false;
        }
    } else if (lease_address_parse(text, &a) && (lease_address_is_v6(&a) || !ip4_is_any(a.v4))) {
        name.address = a.v4;
        name.v6 = a.v6;
    } else {
        return false;
    }
    *ret_name = name;
    return true;
}

uint64_t reservation_new_id(void)
{
    uint64_t id = 0;

    while (id == 0) {
        if (getrandom(&id, sizeof id, 0) != (ssize_t)sizeof id) {
            id = 0;
        }
        id &= INT64_MAX;
    }
    return id;
}

bool reservation_refuse(struct call *call, enum outcome outcome, const char *detail)
{
    call->result.outcome = outcome;
    (void)snprintf(call->detail, sizeof call->detail, "%s", detail);
    return false;
}

const char *reservation_find_network(
    struct reservation *r, const struct network_map *map, struct arena *arena)
{
    const struct network *n = r->network.n > 0 ? NULL : reservation6_network(map, r);

    if (n != NULL) {
        r->network = arena_copy(arena, n->name);
    }
    return r->network.n > 0 ? NULL
           : network_map_has_ipv6(map)
               ? "no subnet or pool of the settings tells the network of this reservation; name "
                 "its network"
               : "no network of the settings has IPv6; add the key ipv6 there first";
}

/* Finds the reservation of exactly this address or prefix. */
static const struct reservation *find_v6(const struct network_map *map, struct prefix6 v6)
{
    const struct reservation *r = network6_reservation_of(map, v6);

    return r != NULL && (v6.length == IP6_BITS || reservation_has_prefix(r, v6)) ? r : NULL;
}

/* Returns the row that @input names, or NULL. If it names the address of a reservation of the
 * settings, sets input->settings_id. */
static const struct operator_reservation *find(
    struct reservation_input *input, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    const struct reservation_table *kept = operator_reservations(map);
    const struct reservation_name *name = &input->name;

    if (name->id != 0) {
        return reservation_table_find(kept, name->id);
    }

    const struct reservation *r = name->v6.length > 0
                                      ? find_v6(map, name->v6)
                                      : network_map_reservation_of_address(map, name->address);
    const struct operator_reservation *row =
        r == NULL             ? NULL
        : name->v6.length > 0 ? reservation_table_row6(kept, r)
                              : reservation_table_of_address(kept, name->address);

    if (r != NULL && row == NULL) {
        const struct placed_reservation p = reservation_place_in_settings(map, r);

        input->settings_id = reservation_view_id(&p);
    }
    return row;
}

static bool encode_put(struct call *call, uint64_t id, uint64_t expected_version)
{
    struct reservation_input *input = call->input;
    struct bytes encoded = { .n = 0 };

    if (reservation_encode(&input->value, &call->arena, &encoded) != 0) {
        return reservation_refuse(call, OUTCOME_OVERLOADED, "out of memory");
    }
    if (encoded.n > RESERVATION_ENCODED_MAX) {
        return reservation_refuse(
            call, OUTCOME_INVALID, "the reservation and its options are too long");
    }
    call->id = id;
    call->command = (struct command){
        .kind = COMMAND_PUT_RESERVATION,
        .put_reservation = {
            .id = id,
            .expected_version = expected_version,
            .reservation = encoded,
            .author = input->author,
            .subnet_id = input->subnet_id,
        },
    };
    return true;
}

/* If @row already has the new value, completes the call with the index and time of its last change,
 * and returns true. */
static bool is_so_already(struct call *call, const struct operator_reservation *row)
{
    const struct put_reservation_command *p = &call->command.put_reservation;

    if (!bytes_equal(row->encoded, p->reservation) || row->subnet_id != p->subnet_id) {
        return false;
    }
    call->is_unchanged = true;
    call->result = (struct result){
        .outcome = OUTCOME_DONE,
        .index = row->version,
        .at = row->put_at,
    };
    return true;
}

/* Returns the warning of `settings check` about a reservation that will not match its client, or
 * NULL. */
static const char *note_of(const struct reservation_input *input, const struct network_map *map)
{
    const struct reservation *r = &input->value;
    const struct network *network = NULL;
    struct ip4 address = ip4_is_any(r->address) ? ip4_of(input->subnet_id) : r->address;
    bool is_unmatched = network_map_subnet_of(map, address, &network) != NULL &&
                        settings_note_is_unmatched(network, r);

    return is_unmatched ? settings_note_unmatched : NULL;
}

/* Returns whether @r gives an IPv4 address to a new MAC address while a node that is unreachable
 * may give it to another. */
static bool waits_for_node(const struct admin_sources *sources, const struct reservation *r)
{
    const struct reservation *old =
        network_map_reservation_of_address(store_map(sources->store), r->address);
    const struct network *network = NULL;
    struct serving_view view;
    struct lease row;

    if (network_map_subnet_of(store_map(sources->store), r->address, &network) == NULL ||
        !lease_table_find(store_leases(sources->store), r->address, &row) ||
        !lease_is_held(&row, replica_cluster_time(sources->replica)) || r->hw_address.n == 0 ||
        bytes_equal(r->hw_address, row.hw_address) ||
        (old != NULL && bytes_equal(r->hw_address, old->hw_address))) {
        return false;
    }
    replica_serving(sources->replica, network->name, &view);
    return exchanges_hold_waits(sources->exchanges, &view, &row.period);
}

static bool prepare_put(struct call *call, const struct admin_sources *sources)
{
    struct reservation_input *input = call->input;
    const struct operator_reservation *row = find(input, sources);
    uint64_t version = row == NULL ? 0 : row->version;

    if (input->name.id == 0 && row == NULL) {
        return reservation_refuse(call, OUTCOME_UNKNOWN, "no reservation has this address");
    }

    const char *why =
        input->is_ipv6_alone
            ? reservation_find_network(&input->value, store_map(sources->store), &call->arena)
            : NULL;

    if (why != NULL) {
        return reservation_refuse(call, OUTCOME_INVALID, why);
    }
    if (input->expected_version != UINT64_MAX) {
        version = input->expected_version;
    }
    if (!encode_put(call, row == NULL ? input->name.id : row->id, version)) {
        return false;
    }
    if (call->note == NULL) {
        call->note = note_of(input, store_map(sources->store));
    }
    if (call->note == NULL && waits_for_node(sources, &input->value)) {
        call->note = "the host does not get this address yet, because an unreachable node may give "
                     "it to another client; see `leasehold status`";
    }
    return row == NULL || version != row->version || !is_so_already(call, row);
}

static bool prepare_delete(struct call *call, const struct admin_sources *sources)
{
    struct reservation_input *input = call->input;
    const struct operator_reservation *row = find(input, sources);

    if (row == NULL) {
        return reservation_refuse(call, OUTCOME_UNKNOWN, "there is no such reservation");
    }
    call->id = row->id;
    call->command = (struct command){
        .kind = COMMAND_DELETE_RESERVATION,
        .delete_reservation = {
            .id = row->id,
            .expected_version =
                input->expected_version == UINT64_MAX ? 0 : input->expected_version,
        },
    };
    return true;
}

struct reservation_verdict reservation_verdict_now(
    const struct admin_sources *sources, const struct operator_reservation *row)
{
    const struct store *store = sources->store;
    const struct lease6_context context =
        store6_context(store, replica_cluster_time(sources->replica));
    struct reservation_verdict v =
        reservation_validate(&context, store_leases(store), row, store_level(store));

    v.lease.held_until = wall_of(store_wall(store), v.lease.held_until);
    return v;
}

static void explain_put(struct call *call, const struct admin_sources *sources)
{
    const struct reservation_input *input = call->input;
    const struct operator_reservation row = { .id = call->id,
                                              .subnet_id = input->subnet_id,
                                              .value = input->value };
    struct reservation_verdict verdict;

    if (call->result.outcome == OUTCOME_CONFLICT || call->result.outcome == OUTCOME_INVALID) {
        verdict = reservation_verdict_now(sources, &row);
        call->obstacle = change_explain_verdict(&row, &verdict, call->detail);
    }
}

const struct call_task reservation_put_task = { prepare_put, explain_put };
const struct call_task reservation_delete_task = { prepare_delete, NULL };
