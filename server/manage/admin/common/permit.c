#include "server/manage/admin/common/permit.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "proto/block_changes.h"
#include "proto/reservation_changes.h"
#include "server/manage/admin/common/permit_lists.h"
#include "storage/lease6/rules.h"
#include "storage/names/owners.h"
#include "storage/settings/network6.h"
#include "storage/settings/packed.h"
#include "storage/store_names.h"

/*
 * A row belongs to the network that has its address in the current settings. So a row without one,
 * such as a reservation whose subnet is gone, belongs to no limited role.
 *
 * A command can reach further than the row that it names. A reservation may come from another
 * network, its host name displaces or joins others in a shared zone, and its prefix gets a route.
 * An address list gives rights on the routers, so no limited role decides who is on one.
 */

#define TEXT(b) (int)(b).n, (const char *)(b).at

struct judge {
    const struct store *store;
    const struct network_map *map;
    const struct role_networks *networks;
    struct arena arena; /* for one reservation */
    char *why;
};

/* Returns false. */
[[gnu::format(printf, 2, 3)]] static bool refuse(struct judge *j, const char *format, ...)
{
    char fault[PERMIT_WHY_MAX / 2];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(fault, sizeof fault, format, args);
    va_end(args);
    (void)snprintf(
        j->why,
        PERMIT_WHY_MAX,
        "%s, and your role is limited to %.150s%s",
        fault,
        j->networks->text,
        strlen(j->networks->text) > 150 ? "..." : "");
    return false;
}

static bool is_own(const struct judge *j, const struct network *n)
{
    return n != nullptr && role_networks_have(j->networks, n->name);
}

/* Refuses @what, which is in the network @n of others, or in none. */
static bool refuse_foreign(struct judge *j, const char *what, const struct network *n)
{
    return n == nullptr ? refuse(j, "%s is in no network", what)
                        : refuse(j, "%s is in the network %.*s", what, TEXT(n->name));
}

/* Refuses a change that alters who is on @list, unless that is nullptr. */
static bool spares(struct judge *j, const struct address_list *list)
{
    return list == nullptr ||
           refuse(j, "this changes who is on the address list %.*s", TEXT(list->name));
}

/* --- addresses --- */

static bool may_change_address(struct judge *j, struct ip address)
{
    const struct network *n = names_network_of(j->map, address);
    char text[IP_TEXT_MAX];

    return is_own(j, n) || refuse_foreign(j, ip_format(address, text), n);
}

static bool may_change_lease6(struct judge *j, struct prefix6 prefix)
{
    const struct network *n = network6_locate(j->map, prefix).network;
    char text[PREFIX6_TEXT_MAX];

    return is_own(j, n) || refuse_foreign(j, prefix6_format_short(prefix, text), n);
}

/* The address of a lease is on the lists of its client, whoever uses it. */
static bool may_import_lease(struct judge *j, const struct import_lease_command *c)
{
    const struct client_identity client = client_identity_of(
        c->client_key, c->hw_type, c->hw_address, (struct bytes){}, store_level(j->store));

    return may_change_address(j, ip_of4(c->address)) &&
           spares(j, permit_lists_of_lease(j->store, ip_of4(c->address), &client));
}

static bool may_import_lease6(struct judge *j, const struct import_lease6_command *c)
{
    const struct client_identity client = client6_identity(&c->client);

    return may_change_lease6(j, c->prefix) &&
           (c->prefix.length < IP6_BITS ||
            spares(j, permit_lists_of_lease(j->store, ip_of6(c->prefix.address), &client)));
}

static bool may_change_block(struct judge *j, const struct block_subject *subject)
{
    if (subject->kind != BLOCK_ADDRESS && subject->kind != BLOCK_ADDRESS6) {
        return refuse(j, "the block of a client holds in every network");
    }
    return may_change_address(j, ip_of_bytes(subject->value));
}

static bool may_label(struct judge *j)
{
    return refuse(j, "a label holds in every network");
}

static bool may_put_blocks(struct judge *j, struct bytes changes)
{
    struct changed_block change;

    while (changed_block_next(&changes, &change)) {
        if (!(change.is_label ? may_label(j) : may_change_block(j, &change.subject))) {
            return false;
        }
    }
    return true;
}

/* --- DNS names --- */

/* Returns whether only own addresses have the name. Counts in *@ret_n_reserved those that have it
 * by a reservation. */
static bool has_own_holders(
    struct judge *j, struct bytes zone, struct bytes label, unsigned *ret_n_reserved)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    const unsigned n = name_table_of_name(store_names(j->store), zone, label, rows);

    *ret_n_reserved = 0;
    FOREACH(row, rows, n) {
        const struct network *network = names_network_of(j->map, ip_of_bytes(row->address));
        char what[PERMIT_WHY_MAX / 2];

        if (!is_own(j, network)) {
            (void)snprintf(what, sizeof what, "the name %.*s.%.*s", TEXT(label), TEXT(zone));
            return refuse_foreign(j, what, network);
        }
        *ret_n_reserved += row->source != NAME_OF_CLIENT;
    }
    return true;
}

/* The client gives up its present name too, on all of its addresses. */
static bool may_take_name(struct judge *j, const struct take_name_command *c)
{
    const struct names_settings *names = network_map_names_of(j->map, ip_of_bytes(c->address));
    unsigned n_reserved = 0;
    struct name_row present;

    if (!may_change_address(j, ip_of_bytes(c->address))) {
        return false;
    }
    if (name_table_of_address(store_names(j->store), c->address, &present) &&
        !has_own_holders(j, present.zone, present.label, &n_reserved)) {
        return false;
    }
    return names == nullptr || has_own_holders(j, names->zone, c->label, &n_reserved);
}

/* A reservation may keep its name, or get one that a client could get, or one that only own
 * reservations have. @old may be nullptr. */
static bool may_reserve_name(
    struct judge *j, const struct operator_reservation *row, const struct operator_reservation *old)
{
    const struct owned_name name = owned_name_of_row(j->map, row);
    const struct owned_name former = owned_name_of_row(j->map, old);
    const struct bytes label = owned_name_label(&name);
    unsigned n_reserved = 0;

    if (label.n == 0 ||
        (bytes_equal(label, owned_name_label(&former)) && bytes_equal(name.zone, former.zone))) {
        return true;
    }
    if (!has_own_holders(j, name.zone, label, &n_reserved)) {
        return false;
    }

    const struct names_settings *names =
        network_map_names(j->map, operator_reservation_network(j->map, row));

    return n_reserved > 0 || !store_name_is_withheld(j->store, names, label) ||
           refuse(
               j,
               "the name %.*s.%.*s belongs to a record or another reservation, or is barred for "
               "clients",
               TEXT(label),
               TEXT(name.zone));
}

/* --- reservations --- */

/* Outside the pools, a reserved prefix could draw the traffic for any address. */
static bool may_reserve_prefixes(
    struct judge *j, const struct operator_reservation *row, const struct operator_reservation *old)
{
    for (unsigned i = 0; i < row->value.n_prefixes; i++) {
        const struct prefix6 prefix = row->value.prefixes[i];
        char text[PREFIX6_TEXT_MAX];

        if ((old == nullptr || !reservation_has_prefix(&old->value, prefix)) &&
            !is_own(j, network6_locate_in_pools(j->map, prefix).network)) {
            return refuse(j, "%s is in none of your pools", prefix6_format_short(prefix, text));
        }
    }
    return true;
}

static bool is_own_reservation(struct judge *j, const struct operator_reservation *row)
{
    const struct network *n = operator_reservation_network(j->map, row);
    char what[64];

    if (row->value.is_global) {
        return refuse(j, "a global reservation holds in every network");
    }
    if (is_own(j, n)) {
        return true;
    }
    if (ip4_is_any(row->value.address)) {
        return refuse_foreign(j, "the reservation", n);
    }
    return refuse_foreign(j, ip4_format(row->value.address, what), n);
}

/* Judges the reservation @id as it is, and as it becomes. An empty @value removes it. */
static bool may_change_reservation(struct judge *j, uint64_t id, struct added_reservation value)
{
    const struct operator_reservation *old =
        reservation_table_find(operator_reservations(j->map), id);
    struct operator_reservation row = { .id = id, .subnet_id = value.subnet_id };

    if (old != nullptr && !is_own_reservation(j, old)) {
        return false;
    }
    arena_reset(&j->arena);
    if (value.encoded.n == 0) {
        return spares(j, permit_lists_of_reservation(j->store, old, nullptr, &j->arena));
    }
    if (reservation_decode(value.encoded, &j->arena, &row.value) != 0) {
        return refuse(j, "the reservation cannot be read");
    }
    return is_own_reservation(j, &row) && may_reserve_prefixes(j, &row, old) &&
           may_reserve_name(j, &row, old) &&
           spares(j, permit_lists_of_reservation(j->store, old, &row, &j->arena));
}

static bool may_put_reservation(struct judge *j, const struct put_reservation_command *c)
{
    const struct added_reservation value = { .subnet_id = c->subnet_id, .encoded = c->reservation };

    return may_change_reservation(j, c->id, value);
}

static bool may_put_reservations(struct judge *j, const struct put_reservations_command *c)
{
    struct changed_reservation change;

    for (unsigned i = 0; i < c->n_items; i++) {
        if (!may_put_reservation(j, &c->items[i])) {
            return false;
        }
    }
    for (struct bytes rest = c->changes; changed_reservation_next(&rest, &change);) {
        if (!may_change_reservation(j, change.id, change.value)) {
            return false;
        }
    }
    return true;
}

static bool may_put_packed(struct judge *j, struct command c)
{
    uint8_t *memory = nullptr;
    const bool may = packed_open_changes(&c, &memory) == 0
                         ? may_put_reservations(j, &c.put_reservations)
                         : refuse(j, "the reservations cannot be read");

    free(memory);
    return may;
}

static bool may_add_reservations(struct judge *j, const struct add_reservations_command *c)
{
    struct added_reservation value;
    uint64_t id = c->first_id;

    for (struct bytes rest = c->rows; added_reservation_next(&rest, &value); id++) {
        if (!may_change_reservation(j, id, value)) {
            return false;
        }
    }
    return true;
}

/* --- commands --- */

static bool may_propose(struct judge *j, const struct command *c)
{
    switch ((unsigned)c->kind) { /* the cast says that the other kinds are left out on purpose */
    case COMMAND_REVOKE_LEASE:
        return may_change_address(j, ip_of4(c->revoke_lease.address));
    case COMMAND_IMPORT_LEASE:
        return may_import_lease(j, &c->import_lease);
    case COMMAND_REVOKE_LEASE6:
        return may_change_lease6(j, c->revoke_lease6.prefix);
    case COMMAND_IMPORT_LEASE6:
        return may_import_lease6(j, &c->import_lease6);
    case COMMAND_BLOCK:
        return may_change_block(j, &c->block.subject);
    case COMMAND_UNBLOCK:
        return may_change_block(j, &c->unblock.subject);
    case COMMAND_TAKE_NAME:
        return may_take_name(j, &c->take_name);
    case COMMAND_PUT_RESERVATION:
        return may_put_reservation(j, &c->put_reservation);
    case COMMAND_PUT_RESERVATIONS:
        return packed_changes_of(c).n > 0 ? may_put_packed(j, *c)
                                          : may_put_reservations(j, &c->put_reservations);
    case COMMAND_ADD_RESERVATIONS:
        return may_add_reservations(j, &c->add_reservations);
    case COMMAND_DELETE_RESERVATION:
        return may_change_reservation(
            j, c->delete_reservation.id, (struct added_reservation){ .subnet_id = 0 });
    case COMMAND_LABEL:
        return may_label(j);
    case COMMAND_PUT_BLOCKS:
        return may_put_blocks(j, c->put_blocks.changes);
    default:
        return refuse(j, "this change concerns every network");
    }
}

bool permit_command(
    const struct store *store,
    const struct role_networks *networks,
    const struct command *c,
    char ret_why[PERMIT_WHY_MAX])
{
    struct judge j = {
        .store = store, .map = store_map(store), .networks = networks, .why = ret_why
    };

    ret_why[0] = '\0';
    arena_init(&j.arena);

    const bool may = may_propose(&j, c);

    arena_deinit(&j.arena);
    return may;
}

bool permit_reaching(
    const struct role_networks *networks, struct bytes network, char ret_why[PERMIT_WHY_MAX])
{
    struct judge j = { .networks = networks };

    j.why = ret_why;
    if (networks->text[0] == '\0' || role_networks_have(networks, network)) {
        return true;
    }
    return network.n == 0 ? refuse(&j, "the client is in no network")
                          : refuse(&j, "the client is in the network %.*s", TEXT(network));
}
