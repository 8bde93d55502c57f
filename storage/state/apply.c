#include "storage/state/apply.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/err.h"
#include "base/log.h"
#include "base/own.h"
#include "proto/block_changes.h"
#include "storage/settings/packed.h"
#include "storage/state/apply_event.h"
#include "storage/state/audit.h"
#include "storage/state/naming.h"
#include "storage/state/prefix_state.h"
#include "storage/state/ready.h"
#include "storage/state/replaced.h"
#include "storage/state/row_changes.h"
#include "storage/state/undo_record.h"

/*
 * Applies Raft log entries to the replicated state.
 *
 * This code is deterministic: it reads only the entry and the state, and no clock, local
 * configuration or random source. So all nodes that apply the same entries have the same rows.
 *
 * docs/internals/PROTOCOL.md lists the refusals of the commands that concern leases. PutSettings
 * comes from `leasehold settings apply` or from the first start. It is STALE if it is not the
 * successor of the current version, INVALID if the document is, and in CONFLICT if it collides with
 * a reservation that was made by command.
 *
 * A command that was already applied yields REPEATED, or DONE if the state is what it would have
 * produced. So a command that is resent after a leader change still gets its result. Apply never
 * yields TIMEOUT or OVERLOADED: these outcomes are local to a node, and are never in the log.
 */

/* Records the event of a settings change, with author and comment escaped. */
static int record_settings(const struct apply_context *a, const struct put_settings_command *p)
{
    char author[4 * AUTHOR_MAX + 8];
    char comment[EVENT_TEXT_MAX / 2];
    char fields[EVENT_TEXT_MAX];

    (void)snprintf(
        fields,
        sizeof fields,
        "version=%llu author=\"%s\" comment=\"%s\"",
        (unsigned long long)p->version,
        log_sentence(p->author, author, sizeof author),
        log_sentence(p->comment, comment, sizeof comment));
    undo_note_settings(a, p->version);
    return apply_record_change(a, "settings-changed", fields);
}

/* Builds the map of the new settings. If they are refused, *@ret_map is nullptr and @result has the
 * reason. Returns 0 or ERR_*. */
static int map_settings(
    const struct apply_context *a,
    struct ready_settings *ready,
    const struct row_changes *changes,
    struct network_map **ret_map,
    struct result *result)
{
    const struct put_settings_command *p = &a->c->put_settings;
    struct reservation_batch batch = changes->batch;
    struct network_map *built = nullptr;
    int r = ready != nullptr ? 0 : settings_store_map(p->document, p->version, &built);

    if (r != 0) {
        result->outcome = OUTCOME_INVALID;
        return r < 0 ? r : 0;
    }
    if (batch.n > 0) {
        batch.settings = ready != nullptr ? ready_settings_map(ready) : built;
        r = row_changes_try(a, batch, result);
    } else {
        const bool has_conflict =
            ready != nullptr ? ready_settings_conflict(ready, operator_reservations(a->s->map))
                             : apply_has_conflict(a, built);

        result->outcome = has_conflict ? OUTCOME_CONFLICT : OUTCOME_DONE;
    }
    if (r == 0 && result->outcome == OUTCOME_DONE) {
        *ret_map = ready != nullptr ? ready_settings_take(ready, p->version) : built;
    } else {
        (void)network_map_free(built);
    }
    return r;
}

/* Returns true if the new settings put an operator's reservation into another subnet or none, or
 * may change what a host suffix like ::10 denotes. */
static bool moves_a_reservation(const struct network_map *old, const struct network_map *new)
{
    const struct operator_reservation *row = nullptr;
    unsigned cursor = 0;

    while ((row = reservation_table_next(operator_reservations(old), &cursor)) != nullptr) {
        const struct subnet *from = operator_reservation_subnet(old, row);
        const struct subnet *to = operator_reservation_subnet(new, row);

        if (row->value.is_global) {
            continue;
        }
        if (from == nullptr || to == nullptr ||
            from->prefix.network.value != to->prefix.network.value || row->value.n_addresses6 > 0) {
            return true;
        }
    }
    return false;
}

/* Puts the settings into force. Their named prefixes keep their present values. Takes ownership of
 * @map_take, also on failure. */
static int make_current(
    const struct apply_context *a, const struct setting_row *row, struct network_map *map_take)
{
    struct store *s = a->s;
    const bool has_moved = moves_a_reservation(s->map, map_take);
    CLEANUP(prefix_table_deinit) struct prefix_table values = {};
    int r = prefix_table_copy(&values, network_map_prefixes(s->map));

    if (r != 0) {
        (void)network_map_free(map_take);
        return r;
    }
    r = state_put_setting(s, row, map_take);
    if (r != 0) {
        return r;
    }
    r = apply_prefix_settings(a, &values);
    if (r != 0) {
        return r;
    }
    return derivation_begin(&s->derivation, s->db, s->map, &s->setting, has_moved);
}

/* Applies a PutSettings whose document is uncompressed, together with its changes of reservations.
 * @ready has the settings if they were decoded in advance, and is otherwise nullptr. */
static int apply_unpacked_settings(
    const struct apply_context *a, struct ready_settings *ready, struct result *result)
{
    const struct put_settings_command *p = &a->c->put_settings;
    struct network_map *map = nullptr;
    struct setting_row row = {
        .version = p->version,
        .applied_index = a->index,
        .applied_at = a->now,
        .document = p->document,
        .source = p->source,
        .comment = p->comment,
        .author = p->author,
        .file = p->file,
        .undone_since = p->undone_since,
    };

    if (p->version != a->s->setting.version + 1) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }

    CLEANUP(row_changes_deinit) struct row_changes changes = {};
    int r = row_changes_init(&changes, a, p->changes, result);

    if (r != 0 || result->outcome != OUTCOME_DONE) {
        return r;
    }
    r = map_settings(a, ready, &changes, &map, result);
    if (map == nullptr) {
        return r;
    }
    r = row_changes_take_out(&changes, a);
    if (r != 0) {
        (void)network_map_free(map);
        return r;
    }
    r = make_current(a, &row, map);
    if (r != 0) {
        return r;
    }
    r = record_settings(a, p);
    if (r != 0) {
        return r;
    }
    r = row_changes_put_in(&changes, a);
    if (r != 0) {
        return r;
    }
    return naming_follow_settings(a);
}

static void free_replaced(struct replaced *hosts)
{
    free(hosts->at);
}

/* Applies the settings in @of_unpacked, and then flags the leases whose reserved address these have
 * given to another host. */
static int apply_settings_and_hosts(
    const struct apply_context *a,
    const struct apply_context *of_unpacked,
    struct ready_settings *ready,
    struct result *result)
{
    CLEANUP(free_replaced) struct replaced hosts = {};
    int r = replaced_watch_settings(a, &hosts);

    if (r != 0) {
        return r;
    }
    r = apply_unpacked_settings(of_unpacked, ready, result);
    if (r != 0 || result->outcome != OUTCOME_DONE) {
        return r;
    }
    return replaced_follow(a, &hosts);
}

/* Reconstructs the result of a command that was already applied, so that a proposal which is
 * retried after a leader change still gets its result. */
static void answer_repeated(const struct apply_context *a, struct result *result)
{
    result->outcome = apply_is_in_force(a) || apply6_is_in_force(a) || apply_token_is_in_force(a) ||
                              apply_secrets_are_in_force(a) || apply_prefix_is_in_force(a)
                          ? OUTCOME_DONE
                          : OUTCOME_REPEATED;
    if (a->c->kind == COMMAND_BIND && a->c->bind.source != BIND_GIVEN) {
        apply_bind_again(a, result);
    } else if (a->c->kind == COMMAND_BIND6 && a->c->bind6.source != BIND_GIVEN) {
        apply_bind6_again(a, result);
    }
}

/* Returns true if the current feature level allows @c. */
static bool is_supported(const struct apply_context *a, const struct command *c)
{
    return command_level(c) <= a->level;
}

/* Applies PutSettings. Compressed settings are unpacked first. */
int apply_put_settings(const struct apply_context *a, struct result *result)
{
    struct ready_settings *ready = ready_settings_of(a->s, &a->c->put_settings);
    bool is_packed = a->c->put_settings.packed.n > 0;
    struct command unpacked = *a->c;
    struct apply_context of_unpacked = *a;
    uint8_t *memory = nullptr;
    int r = 0;

    of_unpacked.c = &unpacked;
    if (ready != nullptr) {
        ready_settings_lend(ready, &unpacked.put_settings);
    } else if (is_packed) {
        r = packed_open(&unpacked.put_settings, &memory);
    }
    if (r > 0) {
        result->outcome = OUTCOME_INVALID;
        return 0;
    }
    if (r == 0 && is_packed && !is_supported(a, &unpacked)) {
        result->outcome = OUTCOME_UNSUPPORTED;
    } else if (r == 0) {
        r = apply_settings_and_hosts(a, &of_unpacked, ready, result);
    }
    free(memory);
    if (ready != nullptr && result->outcome == OUTCOME_DONE) {
        store_expect(a->s, nullptr);
    }
    return r;
}

/* Calls the function that applies this kind of command. */
static int dispatch(const struct apply_context *a, struct result *result)
{
    switch (a->c->kind) {
#define X(id, name, ...) \
    case COMMAND_##id:   \
        return apply_##name(a, result);
        COMMAND_MAP(X)
#undef X
    }
    return ERR_BUG;
}

/* Applies a command with @apply. If it has an author, also records its audit event. That is
 * prepared first, because it describes the former state. */
static int apply_audited(
    const struct apply_context *a,
    int (*apply)(const struct apply_context *a, struct result *result),
    struct result *result)
{
    if (a->c->author.n == 0) {
        return apply(a, result);
    }

    CLEANUP(audit_event_freep) struct audit_event *event = nullptr;
    int r = audit_event_new(&event, a);

    if (r != 0) {
        return r;
    }
    r = apply(a, result);
    if (r != 0) {
        return r;
    }
    return audit_event_record(event, a, result->outcome);
}

/* Applies all items of a PutReservations, or none. If a dry run accepts them all, each is applied
 * and audited as a command of its own. */
static int apply_items(const struct apply_context *a, struct result *result)
{
    const struct put_reservations_command *c = &a->c->put_reservations;
    struct command item = *a->c;
    struct apply_context of_item = *a;
    int r = apply_try_reservations(a, result);

    item.kind = COMMAND_PUT_RESERVATION;
    of_item.c = &item;
    for (unsigned i = 0; i < c->n_items && r == 0 && result->outcome == OUTCOME_DONE; i++) {
        item.put_reservation = c->items[i];
        r = apply_audited(&of_item, apply_put_reservation, result);
    }
    return r;
}

int apply_put_reservations(const struct apply_context *a, struct result *result)
{
    const struct bytes changes = a->c->put_reservations.changes;

    return changes.n > 0 ? row_changes_apply(a, changes, result) : apply_items(a, result);
}

/* Applies all changes of a PutBlocks, or none. Each is applied and audited as a command of its
 * own. */
int apply_put_blocks(const struct apply_context *a, struct result *result)
{
    struct bytes rest = a->c->put_blocks.changes;
    struct apply_context of_item = *a;
    struct changed_block change;
    struct command item;
    int r = 0;

    of_item.c = &item;
    result->outcome = apply_try_blocks(a);
    while (r == 0 && result->outcome == OUTCOME_DONE && changed_block_next(&rest, &change)) {
        item = changed_block_command(&change, a->c->author);
        item.origin = a->c->origin;
        item.author = a->c->author;
        item.undoes = a->c->undoes;
        r = apply_audited(&of_item, dispatch, result);
    }
    return r;
}

/* Applies a command, and stores what takes it back. */
static int apply_with_undo(const struct apply_context *a, struct result *result)
{
    struct apply_context recorded = *a;
    struct undo_record undo;

    recorded.undo = &undo;
    undo_begin(&recorded);

    const int r = apply_audited(&recorded, dispatch, result);

    return r == 0 ? undo_end(&recorded, result) : r;
}

/* Returns whether @c stores a lease or an operator's change, unlike the cluster's own upkeep and
 * the reports of a router's script. */
static bool is_use(const struct command *c)
{
    const enum command_kind kind = c->kind;

    return kind == COMMAND_BIND || kind == COMMAND_BIND6 || kind == COMMAND_REGISTER6 ||
           kind == COMMAND_PUT_SETTINGS || kind == COMMAND_RAISE_LEVEL ||
           (c->author.n > 0 && kind != COMMAND_PUT_EVENT && kind != COMMAND_PUT_PREFIX);
}

/* Applies a command, unless the feature level or its API token forbids it. If @is_first is false,
 * the command is a duplicate, and only its result is reconstructed. */
static int apply_admitted(const struct apply_context *a, bool is_first, struct result *result)
{
    if (!is_first) {
        answer_repeated(a, result);
        return 0;
    }
    if (!is_supported(a, a->c)) {
        result->outcome = OUTCOME_UNSUPPORTED;
        return 0;
    }
    if (a->c->token.n > 0 && !store_accepts_token(a->s, a->c->token, a->now)) {
        result->outcome = OUTCOME_UNAUTHORIZED;
        return 0;
    }

    const int r = undo_is_kept(a) ? apply_with_undo(a, result) : apply_audited(a, dispatch, result);

    if (result->outcome == OUTCOME_DONE && is_use(a->c) &&
        levels_has(&a->s->levels, FEATURE_LAST_USE, a->index + 1)) {
        a->s->meta.used_at = a->now;
    }
    return r == 0 ? listed_follow_watched(a) : r;
}

/* Like apply_admitted(), for a command whose changes of reservations are compressed. */
static int apply_with_packed_changes(
    const struct apply_context *a, bool is_first, struct result *result)
{
    struct command unpacked = *a->c;
    struct apply_context of_unpacked = *a;
    uint8_t *memory = nullptr;
    int r = packed_open_changes(&unpacked, &memory);

    of_unpacked.c = &unpacked;
    if (r == 0) {
        r = apply_admitted(&of_unpacked, is_first, result);
    } else if (r == PACKED_MALFORMED) {
        result->outcome = OUTCOME_INVALID;
        r = 0;
    }
    free(memory);
    return r;
}

/* Applies one command of a batch, after checking whether it is a duplicate. */
static int apply_command(const struct apply_context *a, struct result *result)
{
    bool is_first = false;
    int r = state_admit(a->s, a->c, &is_first);

    if (r == ORIGINS_FULL) {
        result->outcome = OUTCOME_CONFLICT;
        return 0;
    }
    if (r != 0) {
        return r;
    }
    return packed_changes_of(a->c).n > 0 ? apply_with_packed_changes(a, is_first, result)
                                         : apply_admitted(a, is_first, result);
}

/* Turns the decoder's result @r into an ERR_*, and logs an unreadable entry. Only this program
 * writes the log, so such an entry is corrupt or from a newer version. */
static int decode_failed(uint64_t index, int r)
{
    if (r < 0) {
        return r;
    }
    log_error(
        "log-entry-unreadable",
        "index=%llu why=%s",
        (unsigned long long)index,
        r == COMMAND_FOREIGN ? "written-by-a-newer-version" : "malformed");
    return ERR_CORRUPT;
}

/* Applies the commands of the log entry @index, and then what is due by its time: the expiry of
 * former holds, of listed addresses and of named prefixes. */
static int apply_commands(
    struct store *s, uint64_t index, const struct batch *b, struct result *results)
{
    struct command command;
    struct apply_context a = { .s = s,
                               .c = &command,
                               .index = index,
                               .level = levels_at(&s->levels, index),
                               .now = instant_max(b->cluster_time, s->meta.cluster_time) };
    int r = 0;

    for (unsigned i = 0; i < b->n_commands; i++) {
        r = command_decode(s->decoder, b->commands[i], &command);
        if (r != 0) {
            return decode_failed(index, r);
        }
        deferral_note_command(&s->deferral, &command, index);
        results[i] = (struct result){ .index = index, .at = a.now };
        r = apply_command(&a, &results[i]);
        if (r != 0) {
            return r;
        }
    }
    r = former_holds_expire(&a);
    if (r != 0) {
        return r;
    }
    r = listed_expire(&a);
    if (r != 0) {
        return r;
    }
    r = apply_prefix_times(&a);
    s->meta.cluster_time = a.now;
    if (r == 0 && b->served_ms != 0 && a.level >= LEVEL_OF_SERVED_TIME) {
        r = state_put_served(s, (int64_t)b->served_ms);
    }
    return r;
}

/* Detects divergence: compares the leader's digest in the batch with our own at the same index, if
 * we still have that. */
static void compare_digest(struct store *s, const struct batch *b)
{
    struct digest of_leader = { b->digest_high, b->digest_low };
    struct digest own;

    if (b->digest_index > 0 && digest_ring_find(&s->ring, b->digest_index, &own) &&
        !digest_equal(own, of_leader)) {
        s->has_diverged = true;
    }
}

int store_apply(
    struct store *s,
    const struct store_entry *entry,
    struct result results[BATCH_COMMANDS_MAX],
    bool *ret_skipped)
{
    struct batch b;
    int r = 0;

    if (entry->index <= s->meta.applied_index) {
        *ret_skipped = true;
        return 0;
    }
    r = batch_decode(s->decoder, entry->data, &b);
    if (r != 0) {
        return decode_failed(entry->index, r);
    }
    compare_digest(s, &b);
    r = state_begin(s);
    if (r == 0) {
        r = apply_commands(s, entry->index, &b, results);
    }
    if (r != 0) {
        return state_note_damage(s, r);
    }
    state_close_entry(s);
    s->meta.applied_index = entry->index;
    s->meta.term = entry->term;
    digest_ring_put(&s->ring, entry->index, s->meta.digest);
    *ret_skipped = false;
    return 0;
}
