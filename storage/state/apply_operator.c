#include <stdlib.h>

#include "base/check.h"
#include "base/err.h"
#include "proto/block_changes.h"
#include "storage/lease/hold.h"
#include "storage/lease/import_rules.h"
#include "storage/lease/transition.h"
#include "storage/settings/reservation_batch.h"
#include "storage/state/apply.h"
#include "storage/state/apply_event.h"
#include "storage/state/naming.h"
#include "storage/state/replaced.h"
#include "storage/state/row_changes.h"
#include "storage/state/undo_record.h"
#include "storage/store6.h"

/*
 * Applies the commands of operators: reservations, the deny list, their names for clients (labels),
 * revocation and import of IPv4 leases, and changes of cluster membership.
 *
 * Reservations in the settings are replaced with the settings. A reservation that is made by
 * command has its own row. Its id comes from the origin, and its version is the log index of its
 * last change. A change names the version that it is based on, so of two concurrent changes the
 * first in the log wins, and the other is STALE. New settings that conflict with these rows are
 * refused. If new settings merge two subnets, a client may have two such rows in one, and the older
 * one counts.
 *
 * A reservation of either kind can be global. It is then the client's reservation wherever the
 * client has no other, and owns its name in every zone. Other servers call it a global host.
 */

static const struct operator_reservation *find_reservation(
    const struct apply_context *a, uint64_t id)
{
    return reservation_table_find(operator_reservations(a->s->map), id);
}

static const struct block *find_block(
    const struct apply_context *a, const struct block_subject *subject)
{
    return block_table_find(network_map_blocks(a->s->map), subject);
}

/* Stores the reservation @row, and flags those leases in @hosts whose address it gives to another
 * host. */
static int put_and_follow(
    const struct apply_context *a,
    const struct operator_reservation *row,
    const struct replaced *hosts)
{
    int r = undo_note_reservation(a, find_reservation(a, row->id), row);

    if (r != 0) {
        return r;
    }
    r = state_put_reservation(a->s, row);
    return r == 0 ? replaced_follow(a, hosts) : r;
}

/* Stores the reservation @row, and updates the leases and DNS names that it affects. */
static int store_row(const struct apply_context *a, const struct operator_reservation *row)
{
    const struct owned_name old = owned_name_of_row(a->s->map, find_reservation(a, row->id));
    const struct owned_name new = owned_name_of_row(a->s->map, row);
    struct replaced hosts = {};
    int r = replaced_watch_row(a, find_reservation(a, row->id), &hosts);

    if (r == 0) {
        r = put_and_follow(a, row, &hosts);
    }
    free(hosts.at);
    return r == 0 ? naming_follow_reservation(a, &old, &new) : r;
}

/* Decodes the reservation in @p into @arena, and sets the outcome that @p would have in the present
 * state. Returns 0 or ERR_NOMEM. */
static int check_put(
    const struct apply_context *a,
    const struct put_reservation_command *p,
    struct arena *arena,
    struct operator_reservation *ret_row,
    struct result *result)
{
    const struct operator_reservation *old = find_reservation(a, p->id);
    const struct lease6_context context = store6_context(a->s, a->now);

    *ret_row = (struct operator_reservation){
        .id = p->id,
        .version = a->index,
        .put_at = a->now,
        .author = p->author,
        .subnet_id = p->subnet_id,
        .encoded = p->reservation,
    };
    if (p->expected_version != (old == nullptr ? 0 : old->version)) {
        result->outcome = old == nullptr ? OUTCOME_UNKNOWN : OUTCOME_STALE;
        return 0;
    }

    int r = reservation_decode(p->reservation, arena, &ret_row->value);

    result->outcome =
        r != 0 ? OUTCOME_INVALID
               : reservation_outcome(
                     reservation_validate(&context, a->s->leases, ret_row, a->level).fault);
    return r < 0 ? r : 0;
}

int apply_put_reservation(const struct apply_context *a, struct result *result)
{
    struct operator_reservation row;
    struct arena arena;

    arena_init(&arena);

    int r = check_put(a, &a->c->put_reservation, &arena, &row, result);

    if (r == 0 && result->outcome == OUTCOME_DONE) {
        r = store_row(a, &row);
    }
    arena_deinit(&arena);
    return r;
}

/* Puts @row into the network map, but not into the database or the digest, and copies the row that
 * it replaces into @arena; the id of @ret_former is 0 if there is none. Returns 0, or ERR_NOMEM
 * with the map unchanged. */
static int put_tentatively(
    const struct apply_context *a,
    const struct operator_reservation *row,
    struct arena *arena,
    struct operator_reservation *ret_former)
{
    const struct operator_reservation *old = find_reservation(a, row->id);

    ret_former->id = 0;
    if (old != nullptr && reservation_row_copy(old, arena, ret_former) != 0) {
        return ERR_NOMEM;
    }
    return network_map_put_reservation(a->s->map, row);
}

int apply_try_reservations(const struct apply_context *a, struct result *result)
{
    const struct put_reservations_command *c = &a->c->put_reservations;
    struct operator_reservation former[PUT_RESERVATIONS_MAX];
    struct arena arena;
    unsigned n = 0;
    int r = 0;

    arena_init(&arena);
    result->outcome = OUTCOME_DONE;
    while (r == 0 && result->outcome == OUTCOME_DONE && n < c->n_items) {
        struct operator_reservation row;

        r = check_put(a, &c->items[n], &arena, &row, result);
        if (r == 0 && result->outcome == OUTCOME_DONE) {
            r = put_tentatively(a, &row, &arena, &former[n++]);
        }
    }
    for (; r == 0 && n > 0; n--) { /* after an error, the node stops */
        if (former[n - 1].id == 0) {
            network_map_remove_reservation(a->s->map, c->items[n - 1].id);
        } else {
            r = network_map_put_reservation(a->s->map, &former[n - 1]);
        }
    }
    arena_deinit(&arena);
    return r;
}

/* Decodes the rows into @arena. Returns 0, ERR_NOMEM, or the outcome of reservation_decode(). */
static int decode_added(
    const struct apply_context *a, struct arena *arena, struct reservation_batch *ret_batch)
{
    const struct add_reservations_command *c = &a->c->add_reservations;
    struct added_reservation added;
    struct bytes rest = c->rows;
    unsigned n = 0;
    int r = 0;

    while (added_reservation_next(&rest, &added)) {
        n++;
    }

    struct operator_reservation *rows = arena_array(arena, n, sizeof *rows);

    if (rows == nullptr) {
        return ERR_NOMEM;
    }
    rest = c->rows;
    for (unsigned i = 0; r == 0 && added_reservation_next(&rest, &added); i++) {
        rows[i] = (struct operator_reservation){ .id = c->first_id + i,
                                                 .put_at = a->now,
                                                 .author = c->author,
                                                 .subnet_id = added.subnet_id,
                                                 .encoded = added.encoded };
        r = reservation_decode(added.encoded, arena, &rows[i].value);
    }
    *ret_batch = (struct reservation_batch){ .rows = rows, .n = n };
    return r;
}

/* Stores all reservations of @b, or none if one of them is refused. */
static int add_all(
    const struct apply_context *a, const struct reservation_batch *b, struct result *result)
{
    int r = row_changes_try(a, *b, result);

    for (unsigned i = 0; r == 0 && result->outcome == OUTCOME_DONE && i < b->n; i++) {
        struct operator_reservation row = b->rows[i];

        row.version = a->index;
        r = store_row(a, &row);
    }
    return r;
}

int apply_add_reservations(const struct apply_context *a, struct result *result)
{
    struct reservation_batch batch;
    struct arena arena;

    arena_init(&arena);

    int r = decode_added(a, &arena, &batch);

    if (r == 0) {
        r = add_all(a, &batch, result);
    } else if (r > 0) {
        result->outcome = OUTCOME_INVALID;
        r = 0;
    }
    arena_deinit(&arena);
    return r;
}

int store_try_reservations(
    struct store *s, const struct reservation_batch *batch, struct instant now)
{
    const struct lease6_context context = store6_context(s, now);
    const int r = reservation_batch_try(batch, s->map, &context, s->leases, store_level(s));

    ensure(r != RESERVATION_BATCH_LOST); /* the node must stop, and the database has the rows */
    return r;
}

/* Deletes an operator's reservation. A lease of the address is not affected: it runs until its
 * promise and hold end. */
int apply_delete_reservation(const struct apply_context *a, struct result *result)
{
    const struct delete_reservation_command *d = &a->c->delete_reservation;
    const struct operator_reservation *old = find_reservation(a, d->id);
    const struct owned_name name = owned_name_of_row(a->s->map, old);
    int r = 0;

    if (old == nullptr) {
        result->outcome = OUTCOME_UNKNOWN;
        return 0;
    }
    if (d->expected_version != 0 && d->expected_version != old->version) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    result->outcome = OUTCOME_DONE;
    r = undo_note_reservation(a, old, nullptr);
    if (r != 0) {
        return r;
    }
    r = state_delete_reservation(a->s, d->id);
    return r == 0 ? naming_follow_reservation(a, &name, &(struct owned_name){ .n = 0 }) : r;
}

/* Returns whether the block or label @row, which may be nullptr, has changed since the version
 * @expected. An @expected of 0 matches any, and UINT64_MAX stands for a row that does not exist. */
static bool is_other_version(const struct block *row, uint64_t expected)
{
    return expected != 0 && expected != (row == nullptr ? UINT64_MAX : row->version);
}

int apply_block(const struct apply_context *a, struct result *result)
{
    const struct block_command *c = &a->c->block;
    const struct block b = {
        .subject = c->subject,
        .version = a->index,
        .put_at = a->now,
        .comment = c->comment,
        .author = c->author,
        .block_id = c->block_id,
    };

    if (is_other_version(find_block(a, &c->subject), c->expected_version)) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    if (find_block(a, &c->subject) == nullptr &&
        block_table_count(network_map_blocks(a->s->map)) >= BLOCKS_MAX) {
        result->outcome = OUTCOME_INVALID;
        return 0;
    }
    result->outcome = OUTCOME_DONE;

    const int r = undo_note_block(a, false, find_block(a, &c->subject), &b);

    return r == 0 ? state_put_block(a->s, &b) : r;
}

int apply_unblock(const struct apply_context *a, struct result *result)
{
    const struct block *old = find_block(a, &a->c->unblock.subject);

    if (is_other_version(old, a->c->unblock.expected_version)) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    if (old == nullptr) {
        result->outcome = OUTCOME_UNKNOWN;
        return 0;
    }
    result->outcome = OUTCOME_DONE;

    const int r = undo_note_block(a, false, old, nullptr);

    return r == 0 ? state_delete_block(a->s, &a->c->unblock.subject) : r;
}

int apply_label(const struct apply_context *a, struct result *result)
{
    const struct label_command *c = &a->c->label;
    const struct block label = {
        .subject = c->subject,
        .version = a->index,
        .put_at = a->now,
        .comment = c->text,
        .author = c->author,
    };
    const struct block *old = block_table_find(a->s->labels, &c->subject);

    if (is_other_version(old, c->expected_version)) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    if (old == nullptr && (c->text.n == 0 || block_table_count(a->s->labels) >= BLOCKS_MAX)) {
        result->outcome = c->text.n == 0 ? OUTCOME_UNKNOWN : OUTCOME_INVALID;
        return 0;
    }
    result->outcome = OUTCOME_DONE;

    const int r = undo_note_block(a, true, old, c->text.n == 0 ? nullptr : &label);

    return r == 0 ? state_put_label(a->s, &label) : r;
}

static const struct block_table *table_of(const struct apply_context *a, bool is_label)
{
    return is_label ? a->s->labels : network_map_blocks(a->s->map);
}

enum outcome apply_try_blocks(const struct apply_context *a)
{
    unsigned n_blocks = block_table_count(table_of(a, false));
    unsigned n_labels = block_table_count(table_of(a, true));
    struct changed_block c;

    for (struct bytes rest = a->c->put_blocks.changes; changed_block_next(&rest, &c);) {
        const struct block *old = block_table_find(table_of(a, c.is_label), &c.subject);
        unsigned *n = c.is_label ? &n_labels : &n_blocks;

        if (is_other_version(old, c.expected_version)) {
            return OUTCOME_STALE;
        }
        if (old == nullptr && (c.removes || *n >= BLOCKS_MAX)) {
            return c.removes ? OUTCOME_UNKNOWN : OUTCOME_INVALID;
        }
        *n = c.removes ? *n - 1 : *n + (old == nullptr);
    }
    return OUTCOME_DONE;
}

/* Applies one state transition of a revocation. */
static int revoke_step(
    const struct apply_context *a, const struct revoke_lease_command *c, struct result *result)
{
    const struct transition_facts facts = { .now = a->now,
                                            .node = a->c->origin,
                                            .level = a->level };
    struct lease buf;
    struct lease row;
    const struct lease *old = lease_table_find(a->s->leases, c->address, &buf) ? &buf : nullptr;

    result->outcome = transition_revoke(old, c, &facts, &row);
    if (result->outcome != OUTCOME_DONE) {
        return 0;
    }
    result->expires_at = row.expires_at;
    result->held_until = row.held_until;
    return apply_lease(a, old, &row);
}

int apply_revoke_lease(const struct apply_context *a, struct result *result)
{
    const struct revoke_lease_command *c = &a->c->revoke_lease;
    struct revoke_lease_command first = *c;
    int r = 0;

    if (c->how == REVOCATION_AT_ONCE) {
        first.how = REVOCATION_AFTER_HOLD;
        r = revoke_step(a, &first, result);
        if (r != 0 || result->outcome != OUTCOME_DONE) {
            return r;
        }
    }
    return revoke_step(a, c, result);
}

/* Expires the client's lease of another address, whose `held_until` has passed. */
static int end_other(const struct apply_context *a, struct ip4 address)
{
    const struct transition_facts facts = { .now = a->now, .node = a->c->origin };
    struct lease old;
    struct lease row;

    ensure(lease_table_find(a->s->leases, address, &old));
    ensure(transition_expire(&old, &facts, &row) == OUTCOME_DONE);
    return apply_lease(a, &old, &row);
}

int apply_import_lease(const struct apply_context *a, struct result *result)
{
    const struct import_lease_command *c = &a->c->import_lease;
    struct import_verdict v;
    int r = apply_outdated(a, c->outdates);

    if (r != 0) {
        return r;
    }
    import_rules_check(
        &(struct import_context){ .map = a->s->map,
                                  .leases = a->s->leases,
                                  .node = a->c->origin,
                                  .level = a->level,
                                  .now = a->now },
        c,
        &v);
    result->outcome = v.outcome;
    r = apply_import_over(a, ip_prefix_of_host4(c->address), result);
    if (result->outcome != OUTCOME_DONE) {
        return r;
    }
    if (v.has_old) {
        apply_carry(a, &v.old.period, &v.row.period);
        r = former_holds_carry4(a, &v.old, &v.row);
        if (r != 0) {
            return r;
        }
    }
    former_holds_inherit4(a->s, &v.row);
    result->expires_at = v.row.expires_at;
    result->held_until = v.row.held_until;
    r = apply_lease(a, v.has_old ? &v.old : nullptr, &v.row);
    if (r != 0) {
        return r;
    }
    if (v.ends_other) {
        r = end_other(a, v.other.address);
        if (r != 0) {
            return r;
        }
    }
    return naming_follow(a, ip_of4(c->address), nullptr);
}

/* Returns whether another member has @address, or will have it. */
static bool is_address_taken(const struct store *s, uint32_t node, struct bytes address)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        const struct node_row *row = &s->nodes[i];
        struct bytes theirs = row->role == STORE_FIRST ? node_address(&row->address)
                                                       : node_address(&row->member_address);

        if (row->node != node && row->role != STORE_REMOVED && bytes_equal(theirs, address)) {
            return true;
        }
    }
    return false;
}

static unsigned count_members(const struct store *s)
{
    unsigned n = 0;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        n += s->nodes[i].role != STORE_REMOVED;
    }
    return n;
}

/* Returns the outcome of adding the node of @c, whose present @row may be nullptr. A node number is
 * never reused, because Raft could not distinguish what the two nodes acknowledged. */
static enum outcome check_add(
    const struct store *s, const struct node_row *row, const struct change_node_command *c)
{
    bool is_known = row != nullptr && (row->role == STORE_VOTER || row->role == STORE_STANDBY);

    if (row != nullptr && !is_known) {
        return OUTCOME_CONFLICT;
    }
    if (is_known && !bytes_equal(node_address(&row->member_address), c->address)) {
        return OUTCOME_CONFLICT;
    }
    if (is_address_taken(s, c->node, c->address)) {
        return OUTCOME_CONFLICT;
    }
    return is_known || count_members(s) < MEMBERS_MAX ? OUTCOME_DONE : OUTCOME_LIMITED;
}

/* Returns true if some other node is a voter. The last voter cannot be removed or demoted. */
static bool has_other_voter(const struct store *s, uint32_t node)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        enum store_role role = s->nodes[i].role;

        if (s->nodes[i].node != node && (role == STORE_FIRST || role == STORE_VOTER)) {
            return true;
        }
    }
    return false;
}

static int apply_add_node(const struct apply_context *a, struct result *result)
{
    const struct change_node_command *c = &a->c->change_node;
    enum store_role role = c->change == NODE_CHANGE_ADD_VOTER ? STORE_VOTER : STORE_STANDBY;
    int r = 0;

    result->outcome = check_add(a->s, state_node(a->s, c->node), c);
    if (result->outcome == OUTCOME_DONE && role == STORE_STANDBY &&
        !has_other_voter(a->s, c->node)) {
        result->outcome = OUTCOME_CONFLICT;
    }
    if (result->outcome != OUTCOME_DONE) {
        return 0;
    }
    r = state_put_member(a->s, c->node, role, c->address);
    if (r == STATE_NODES_FULL) {
        result->outcome = OUTCOME_LIMITED;
        return 0;
    }
    return r;
}

/*
 * Lets a node that lost its log rejoin with a new data directory, in its former role of voter or
 * stand-by. The leader then changes the Raft configuration to match the node's row, as for an added
 * node.
 */
static int apply_rejoin(
    const struct apply_context *a, const struct node_row *row, struct result *result)
{
    const struct change_node_command *c = &a->c->change_node;
    struct bytes address = node_address(&row->address);
    int r = 0;

    result->outcome = OUTCOME_CONFLICT;
    if (row->role == STORE_REMOVED || row->incarnation != c->former) {
        return 0;
    }
    result->outcome = OUTCOME_DONE;
    if (row->role == STORE_FIRST) {
        r = state_put_member(a->s, c->node, STORE_VOTER, address);
    }
    return r == 0 ? state_put_rejoin(a->s, c->node, c->incarnation) : r;
}

/* Completes a rejoin, once the old incarnation has left the Raft configuration. The node number
 * then denotes the new data directory. */
static int apply_readmit(
    const struct apply_context *a, const struct node_row *row, struct result *result)
{
    const struct change_node_command *c = &a->c->change_node;
    struct bytes address = node_address(&row->address);
    int r = 0;

    result->outcome = OUTCOME_CONFLICT;
    if (row->rejoins != c->incarnation) {
        return 0;
    }
    result->outcome = OUTCOME_DONE;
    r = state_put_rejoin(a->s, c->node, 0);
    return r == 0 ? state_put_node(a->s, c->node, c->incarnation, address, 0) : r;
}

/* Removes a member, unless it is the last voter. @row is nullptr for a founding member that never
 * started, and so never registered. */
static int apply_remove_node(
    const struct apply_context *a, const struct node_row *row, struct result *result)
{
    struct bytes address =
        row == nullptr ? bytes_of(nullptr, 0) : node_address(&row->member_address);
    int r = 0;

    result->outcome = OUTCOME_CONFLICT;
    if (!has_other_voter(a->s, a->c->change_node.node)) {
        return 0;
    }
    r = state_put_member(a->s, a->c->change_node.node, STORE_REMOVED, address);
    if (r == STATE_NODES_FULL) {
        result->outcome = OUTCOME_LIMITED;
        return 0;
    }
    result->outcome = OUTCOME_DONE;
    return r == 0 ? apply_removed_run(a, a->c->change_node.node) : r;
}

int apply_change_node(const struct apply_context *a, struct result *result)
{
    const struct change_node_command *c = &a->c->change_node;
    const struct node_row *row = state_node(a->s, c->node);

    if (c->change == NODE_CHANGE_ADD_VOTER || c->change == NODE_CHANGE_ADD_STANDBY) {
        return apply_add_node(a, result);
    }
    if (c->change == NODE_CHANGE_REMOVE) {
        return apply_remove_node(a, row, result);
    }
    if (row == nullptr) {
        result->outcome = OUTCOME_UNKNOWN;
        return 0;
    }
    if (c->change == NODE_CHANGE_REJOIN) {
        return apply_rejoin(a, row, result);
    }
    if (c->change == NODE_CHANGE_READMIT) {
        return apply_readmit(a, row, result);
    }
    result->outcome = OUTCOME_DONE;
    return state_put_draining(a->s, c->node, c->change == NODE_CHANGE_DRAIN);
}

bool apply_has_conflict(const struct apply_context *a, const struct network_map *fresh)
{
    struct reservation_verdict verdict;
    unsigned cursor = 0;

    return reservation_first_conflict(fresh, operator_reservations(a->s->map), &cursor, &verdict) !=
           nullptr;
}

/* Returns whether the state already reflects @p. This and the following functions find the result
 * of a duplicate command. */
static bool is_reservation_stored(
    const struct apply_context *a, const struct put_reservation_command *p)
{
    const struct operator_reservation *row = find_reservation(a, p->id);

    return row != nullptr && bytes_equal(row->encoded, p->reservation) &&
           row->subnet_id == p->subnet_id && row->version > p->expected_version;
}

static bool are_reservations_stored(
    const struct apply_context *a, const struct put_reservations_command *c)
{
    for (unsigned i = 0; i < c->n_items; i++) {
        if (!is_reservation_stored(a, &c->items[i])) {
            return false;
        }
    }
    return row_changes_are_in_force(a, c->changes);
}

static bool is_node_changed(const struct apply_context *a, const struct change_node_command *c)
{
    const struct node_row *row = state_node(a->s, c->node);

    if (row == nullptr) {
        return false;
    }
    switch (c->change) {
    case NODE_CHANGE_DRAIN:
        return row->is_draining;
    case NODE_CHANGE_RESUME:
        return !row->is_draining;
    case NODE_CHANGE_ADD_VOTER:
        return row->role == STORE_VOTER;
    case NODE_CHANGE_ADD_STANDBY:
        return row->role == STORE_STANDBY;
    case NODE_CHANGE_REMOVE:
        return row->role == STORE_REMOVED;
    case NODE_CHANGE_REJOIN:
        return row->rejoins == c->incarnation || row->incarnation == c->incarnation;
    case NODE_CHANGE_READMIT:
        return row->incarnation == c->incarnation;
    }
    return false;
}

static bool is_revoked(const struct apply_context *a, const struct revoke_lease_command *c)
{
    enum lease_state state = c->how == REVOCATION_END_QUARANTINE ? LEASE_DECLINED : LEASE_BOUND;
    struct lease l;

    return !lease_table_find(a->s->leases, c->address, &l) || l.state != state ||
           !bytes_equal(l.client_key, c->client_key);
}

static bool is_imported(const struct apply_context *a, const struct import_lease_command *c)
{
    const struct lease_client client = import_client_of(c, a->level);
    struct lease l;

    return lease_table_find(a->s->leases, c->address, &l) && lease_is_of(&l, &client) &&
           !instant_before(l.expires_at, c->expires_at);
}

static bool is_blocked(const struct apply_context *a, const struct block_command *c)
{
    const struct block *b = find_block(a, &c->subject);

    return b != nullptr && (c->expected_version == 0 || bytes_equal(b->comment, c->comment));
}

static bool is_labelled(const struct apply_context *a, const struct label_command *c)
{
    const struct block *label = block_table_find(a->s->labels, &c->subject);

    return label == nullptr ? c->text.n == 0 : bytes_equal(label->comment, c->text);
}

static bool are_blocks_stored(const struct apply_context *a, struct bytes changes)
{
    struct changed_block c;

    while (changed_block_next(&changes, &c)) {
        const struct block *row = block_table_find(table_of(a, c.is_label), &c.subject);

        if (c.removes ? row != nullptr : row == nullptr || !bytes_equal(row->comment, c.comment)) {
            return false;
        }
    }
    return true;
}

static bool has_taken_name(const struct apply_context *a, const struct take_name_command *c)
{
    const struct packed_label label = naming_label(a->s, ip_of_bytes(c->address));
    uint8_t buffer[NAME_LABEL_MAX];

    return bytes_equal(label_unpack(&label, buffer), c->label);
}

bool apply_is_in_force(const struct apply_context *a)
{
    const struct command *c = a->c;
    enum command_kind kind = c->kind;

    return (kind == COMMAND_PUT_RESERVATION && is_reservation_stored(a, &c->put_reservation)) ||
           (kind == COMMAND_PUT_RESERVATIONS && are_reservations_stored(a, &c->put_reservations)) ||
           (kind == COMMAND_ADD_RESERVATIONS &&
            find_reservation(a, c->add_reservations.first_id) != nullptr) ||
           (kind == COMMAND_DELETE_RESERVATION &&
            find_reservation(a, c->delete_reservation.id) == nullptr) ||
           (kind == COMMAND_BLOCK && is_blocked(a, &c->block)) ||
           (kind == COMMAND_UNBLOCK && find_block(a, &c->unblock.subject) == nullptr) ||
           (kind == COMMAND_LABEL && is_labelled(a, &c->label)) ||
           (kind == COMMAND_PUT_BLOCKS && are_blocks_stored(a, c->put_blocks.changes)) ||
           (kind == COMMAND_TAKE_NAME && has_taken_name(a, &c->take_name)) ||
           (kind == COMMAND_REVOKE_LEASE && is_revoked(a, &c->revoke_lease)) ||
           (kind == COMMAND_IMPORT_LEASE && is_imported(a, &c->import_lease)) ||
           (kind == COMMAND_CHANGE_NODE && is_node_changed(a, &c->change_node)) ||
           (kind == COMMAND_SET_RUN && c->set_run.is_off &&
            store_run(a->s, c->set_run.node).id == 0) ||
           (kind == COMMAND_PUT_SETTINGS && settings_store_is(&a->s->setting, &c->put_settings) &&
            row_changes_are_in_force(a, c->put_settings.changes)) ||
           (kind == COMMAND_RAISE_LEVEL && levels_in_force(&a->s->levels) >= c->raise_level.level);
}
