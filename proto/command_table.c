#include "proto/command_table.h"

#include "base/printable.h"
#include "proto/block_changes.h"
#include "proto/command.pb-c.h"
#include "proto/level.h"
#include "proto/peer.h"
#include "proto/reservation_changes.h"

/* --- constraints across members --- */

static bool bind_is_valid(const void *record)
{
    const struct bind_command *c = record;

    return c->lease.value <= c->hold.value;
}

static bool put_settings_is_valid(const void *record)
{
    const struct put_settings_command *c = record;

    return c->document.n + c->source.n + c->packed.n + c->changes.n + c->packed_changes.n <=
               PUT_SETTINGS_MAX &&
           (c->changes.n == 0 || c->packed_changes.n == 0) &&
           changed_reservations_are_valid(c->changes);
}

static bool put_reservations_is_valid(const void *record)
{
    const struct put_reservations_command *c = record;

    for (unsigned i = 0; i < c->n_items; i++) {
        for (unsigned k = 0; k < i; k++) {
            if (c->items[k].id == c->items[i].id) {
                return false;
            }
        }
    }
    return (c->n_items > 0) + (c->changes.n > 0) + (c->packed_changes.n > 0) == 1 &&
           changed_reservations_are_valid(c->changes);
}

static bool add_reservations_is_valid(const void *record)
{
    struct bytes rest = ((const struct add_reservations_command *)record)->rows;
    struct added_reservation row;
    unsigned n = 0;

    while (added_reservation_next(&rest, &row)) {
        n++;
    }
    return rest.n == 0 && n <= ADD_RESERVATIONS_MAX;
}

static bool block_is_valid(const void *record)
{
    return block_subject_is_within_limits(&((const struct block_command *)record)->subject);
}

static bool unblock_is_valid(const void *record)
{
    return block_subject_is_within_limits(&((const struct unblock_command *)record)->subject);
}

static bool label_is_valid(const void *record)
{
    const struct block_subject *s = &((const struct label_command *)record)->subject;

    return (s->kind == BLOCK_CLIENT_ID || s->kind == BLOCK_HW_ADDRESS) &&
           block_subject_is_within_limits(s);
}

static bool put_blocks_is_valid(const void *record)
{
    struct bytes rest = ((const struct put_blocks_command *)record)->changes;
    struct changed_block change;

    while (changed_block_next(&rest, &change)) {
        /* it checks each */
    }
    return rest.n == 0;
}

static bool add_token_is_valid(const void *record)
{
    const struct add_token_command *c = record;

    return cluster_token_name_is_valid(c->name) && cluster_token_networks_are_valid(c->networks);
}

static bool change_secrets_is_valid(const void *record)
{
    const struct change_secrets_command *c = record;

    for (unsigned i = 0; i < c->n_items; i++) {
        const struct secret_change *item = &c->items[i];

        if (!cluster_token_name_is_valid(item->kind) || !cluster_token_name_is_valid(item->name)) {
            return false;
        }
        for (unsigned k = 0; k < i; k++) {
            if (bytes_equal(c->items[k].kind, item->kind) &&
                bytes_equal(c->items[k].name, item->name)) {
                return false;
            }
        }
    }
    return true;
}

static bool import_is_valid(const void *record)
{
    const struct import_lease_command *c = record;

    return c->expires_at.ms <= IMPORT_INSTANT_MAX_MS || instant_is_never(c->expires_at);
}

static bool put_event_is_valid(const void *record)
{
    const struct put_event_command *c = record;

    for (size_t i = 0; i < c->kind.n; i++) {
        uint8_t at = c->kind.at[i];

        if (!(at >= 'a' && at <= 'z') && !(at >= '0' && at <= '9') && at != '-') {
            return false;
        }
    }
    return is_printable(c->fields);
}

static bool change_node_is_valid(const void *record)
{
    const struct change_node_command *c = record;
    bool adds = c->change == NODE_CHANGE_ADD_VOTER || c->change == NODE_CHANGE_ADD_STANDBY;
    bool rejoins = c->change == NODE_CHANGE_REJOIN;

    return (c->address.n > 0) == adds &&
           (c->incarnation > 0) == (rejoins || c->change == NODE_CHANGE_READMIT) &&
           (c->former > 0) == rejoins;
}

static bool is_offset(int64_t ms)
{
    return ms >= -IMPORT_INSTANT_MAX_MS && ms <= IMPORT_INSTANT_MAX_MS;
}

static bool set_wall_is_valid(const void *record)
{
    const struct set_wall_command *c = record;

    return is_offset(c->was_ms) && is_offset(c->offset_ms);
}

static bool take_name_is_valid(const void *record)
{
    const struct take_name_command *c = record;

    for (unsigned i = 0; i < c->n_silent; i++) {
        if (c->silent[i].n == 0 || c->silent[i].n > NAME_ADDRESS_MAX) {
            return false;
        }
    }
    return true;
}

static bool is_leased(struct prefix6 p)
{
    return prefix6_is_valid(p) && !ip6_is_any(p.address);
}

static bool bind6_is_valid(const void *record)
{
    const struct bind6_command *c = record;

    for (unsigned i = 0; i < c->n_items; i++) {
        if (!is_leased(c->items[i].prefix) || c->items[i].lease.value > c->items[i].hold.value) {
            return false;
        }
    }
    return true;
}

static bool are_leased(const struct named_lease6 *items, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        if (!is_leased(items[i].prefix)) {
            return false;
        }
    }
    return true;
}

static bool release6_is_valid(const void *record)
{
    const struct release6_command *c = record;

    return are_leased(c->items, c->n_items);
}

static bool decline6_is_valid(const void *record)
{
    const struct decline6_command *c = record;

    return are_leased(c->items, c->n_items);
}

static bool expire6_is_valid(const void *record)
{
    const struct expire6_command *c = record;
    unsigned n = 0;
    const struct prefix6 *prefixes = expire6_prefixes(c, &n);

    for (unsigned i = 0; i < n; i++) {
        if (!is_leased(prefixes[i])) {
            return false;
        }
    }
    return c->prefixes.n == n * sizeof *prefixes;
}

static bool revoke_lease6_is_valid(const void *record)
{
    return is_leased(((const struct revoke_lease6_command *)record)->prefix);
}

static bool import_lease6_is_valid(const void *record)
{
    const struct import_lease6_command *c = record;

    return is_leased(c->prefix) &&
           (c->expires_at.ms <= IMPORT_INSTANT_MAX_MS || instant_is_never(c->expires_at));
}

static bool put_prefix_is_valid(const void *record)
{
    const struct put_prefix_command *c = record;

    return prefix6_is_valid(c->prefix) && c->preferred.value <= c->valid.value;
}

static bool put_stay_is_valid(const void *record)
{
    const struct put_stay_command *c = record;

    return (c->address.n == IP6_SIZE || (c->address.n == sizeof(uint32_t) && c->length == 32)) &&
           instant_before(c->from, c->until);
}

static bool tend_holds_is_valid(const void *record)
{
    const struct tend_holds_command *c = record;

    for (unsigned i = 0; i < c->n_items; i++) {
        const struct tended_hold *item = &c->items[i];
        struct prefix6 p = { .length = item->length };

        if (ip6_from_bytes(item->address, &p.address) ? !is_leased(p)
                                                      : item->address.n != sizeof(struct ip4)) {
            return false;
        }
    }
    return true;
}

static bool batch_is_valid(const void *record)
{
    const struct batch *b = record;

    for (unsigned i = 0; i < b->n_commands; i++) {
        if (b->commands[i].n == 0) {
            return false;
        }
    }
    return true;
}

/* --- the tables --- */

/* clang-format off */
#define RECORD_TABLES
#include "proto/command.def"

const struct wire_message batch_message = { TABLE(batch, batch), .is_valid = batch_is_valid };

const struct wire_body command_bodies[COMMAND_BODIES] = {
#define X(id, name, number, validator) [COMMAND_##id] = { (number), { TABLE(name, name##_command), .is_valid = (validator) } },
    COMMAND_MAP(X)
#undef X
};
/* clang-format on */
