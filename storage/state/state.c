#include "storage/state/state.h"

#include <string.h>

#include "base/array.h"
#include "base/check.h"
#include "base/err.h"
#include "base/writer.h"
#include "storage/db/lease_store.h"
#include "storage/db/operator_store.h"
#include "storage/state/history.h"
#include "storage/store_space.h"

int state_begin(struct store *s)
{
    int r = s->in_transaction ? 0 : db_run(s->db, STATEMENT_BEGIN);

    if (r == 0 && !s->in_transaction) {
        s->in_transaction = true;
        deferral_begin(s);
    }
    return r;
}

/* Asserts invariants 1 and 4 of docs/internals/PROTOCOL.md: a held address keeps its client, and a
 * promise never shrinks. */
static void require_sound_change(
    const struct lease *old, const struct lease *new, struct instant now)
{
    require(lease_is_sound(new));
    if (old == nullptr) {
        return;
    }

    bool same_mac = old->hw_address.n > 0 && bytes_equal(old->hw_address, new->hw_address);
    bool same_client = same_mac || bytes_equal(old->client_key, new->client_key);
    bool goes_on = same_client && old->state == LEASE_BOUND && new->state == LEASE_BOUND;

    require(ip4_equal(old->address, new->address));
    require(implies(lease_is_held(old, now), same_client || lease_period_is_spare(&old->period)));
    require(implies(goes_on, !instant_before(new->expires_at, old->expires_at)));
    require(implies(goes_on, !instant_before(new->held_until, old->held_until)));
}

int64_t state_hold_passed(const struct store *s, const struct lease_period *t)
{
    return lease_period_is_marked(t) ? 0 : wall_passed(&s->wall, t->renewed_at);
}

void state_count_hold(
    struct store *s, const struct lease_period *old, const struct lease_period *next)
{
    s->n_marked += next != nullptr && lease_period_is_marked(next);
    s->n_closed += next != nullptr && lease_period_is_closed(next);
    s->n_marked -= old != nullptr && lease_period_is_marked(old);
    s->n_closed -= old != nullptr && lease_period_is_closed(old);
}

int state_put_lease(
    struct store *s,
    const struct lease *old,
    const struct lease *new,
    enum binding_end end,
    struct instant now)
{
    const bool is_renewal = end == BINDING_CONTINUES && old != nullptr &&
                            old->state == LEASE_BOUND && new->state == LEASE_BOUND;
    int r = 0;

    require(s->in_transaction);
    require_sound_change(old, new, now);
    state_count_hold(s, old == nullptr ? nullptr : &old->period, &new->period);
    deferral_note_lease(
        &s->deferral,
        old != nullptr && end == BINDING_CONTINUES ? &old->period : nullptr,
        &new->period,
        now);
    if (old != nullptr) {
        digest_lease(&s->meta.digest, DIGEST_SUBTRACT, old);
        r = history_follow(
            s,
            (struct history_row){ .lease = old, .end = end },
            is_renewal ? &(struct history_row){ .lease = new } : nullptr,
            now);
    }
    digest_lease(&s->meta.digest, DIGEST_ADD, new);
    if (r == 0) {
        r = old == nullptr
                ? lease_store_add(s->db, (uint32_t)lease_table_count(s->leases) + 1, new)
                : lease_store_replace(s->db, lease_table_number(s->leases, new->address), old, new);
    }
    return r == 0 ? lease_table_put(s->leases, new) : r;
}

int state_put_event(struct store *s, const struct event_row *row)
{
    struct event_row numbered = *row;

    require(s->in_transaction);
    numbered.sequence = ++s->events.last;
    if (levels_has(&s->levels, FEATURE_EVENT_CONTENTS, s->meta.applied_index + 1)) {
        digest_add_event(&s->events.contents, &numbered);
    }
    if (row->author.n > 0) {
        s->events.n_changes++;
    } else if (s->events.first == 0) {
        s->events.first = numbered.sequence;
    }
    return event_store_put(s->db, &numbered);
}

/* The rows of one table to delete: all up to `through`, and single ones at offsets from `after`. */
struct forgotten {
    enum record_kind kind;
    uint64_t through, after;
    const struct distance *at;
    unsigned n;
};

/* Deletes the events or history rows from number @first to @last. */
static int forget_range(struct store *s, enum record_kind kind, uint64_t first, uint64_t last)
{
    oldest_forget(&s->oldest[kind], first, last);
    return event_store_forget(s->db, kind, first, last);
}

/* Deletes the rows in @f, except for the newest row of @span. */
static int forget(struct store *s, const struct forgotten *f, struct record_span span)
{
    uint64_t most = span.last == 0 ? 0 : span.last - 1;
    int r = forget_range(s, f->kind, span.first, f->through < most ? f->through : most);

    for (unsigned i = 0, end = 0; r == 0 && i < f->n; i = end) {
        end = i + 1;
        while (end < f->n && f->at[end].value == f->at[end - 1].value + 1) { /* a consecutive run */
            end++;
        }
        uint64_t to = f->after + f->at[end - 1].value;

        r = forget_range(s, f->kind, f->after + f->at[i].value, to < most ? to : most);
    }
    return r;
}

/* Deletes the events of the audit log up to @through, unless one is the newest event. */
static int forget_changes(struct store *s, uint64_t through)
{
    uint64_t most = s->events.last == 0 ? 0 : s->events.last - 1;
    uint64_t last = through < most ? through : most;
    uint64_t n = 0;
    int r = last == 0 ? 0 : event_store_count_changes(s->db, last, &n);

    s->events.n_changes -= n;
    return r == 0 && n > 0 ? event_store_forget_changes(s->db, last) : r;
}

/* Deletes the versions of the settings up to @through, except the newest STORE_VERSIONS_SPARED. */
static int forget_versions(struct store *s, uint64_t through)
{
    uint64_t last = 0;

    FOREACH(v, s->versions, SETTINGS_KEPT) {
        if (v->version <= through && v->version + STORE_VERSIONS_SPARED <= s->setting.version) {
            last = v->version > last ? v->version : last;
            digest_version(&s->meta.digest, DIGEST_SUBTRACT, v);
            *v = (struct digest_version){ .version = 0 };
        }
    }
    if (last == 0) {
        return 0;
    }
    db_bind_integer(s->db, STATEMENT_VERSION_TRIM, 1, (int64_t)last);
    return db_run(s->db, STATEMENT_VERSION_TRIM);
}

int state_prune(struct store *s, const struct prune_command *c)
{
    const struct forgotten events = {
        RECORD_EVENT, c->events_through, c->events_after, c->events, c->n_events
    };
    const struct forgotten history = {
        RECORD_HISTORY, c->history_through, c->history_after, c->history, c->n_history
    };
    struct record_span left = { 0, 0 };
    int r = 0;

    require(s->in_transaction);
    r = forget(s, &events, (struct record_span){ s->events.first, s->events.last });
    if (r == 0) {
        r = forget(s, &history, s->history);
    }
    if (r == 0) {
        r = forget_changes(s, c->changes_through);
    }
    if (r == 0) {
        r = forget_versions(s, c->versions_through);
    }
    if (r == 0) {
        r = event_store_span(s->db, s->events.first, &left, &s->history);
        s->events.first = left.first;
    }
    return r;
}

int state_put_hook(struct store *s, enum hook hook, uint64_t sequence)
{
    require(s->in_transaction);
    require(hook >= HOOK_PROGRAM && hook <= HOOK_WEBHOOK);
    s->events.hooks[hook - 1] = sequence;
    return event_store_put_hook(s->db, hook, sequence);
}

void state_put_cluster_id(struct store *s, uint64_t cluster_id)
{
    require(s->meta.cluster_id == 0 && cluster_id != 0);
    s->meta.cluster_id = cluster_id;
    digest_cluster_id(&s->meta.digest, DIGEST_ADD, cluster_id);
}

void state_remember_level(struct store *s, unsigned level, uint64_t index)
{
    require(level > LEVEL_FIRST && level <= LEVEL_HIGHEST && s->levels.since[level] == 0);
    s->levels.since[level] = index;
    rows_digest(
        &s->meta.digest,
        DIGEST_ADD,
        ROWS_LEVEL,
        &(struct stored_level){ .level = level, .applied_index = index });
}

int state_raise_level(struct store *s, unsigned level, uint64_t index, struct instant now)
{
    int r = level > level_highest() ? levels_refuse(level) : 0;

    require(s->in_transaction);
    for (unsigned i = levels_in_force(&s->levels) + 1; r == 0 && i <= level; i++) {
        state_remember_level(s, i, index);
        r = rows_put(s->db, ROWS_LEVEL, &(struct stored_level){ i, index, now });
    }
    return r;
}

void state_remember_setting(
    struct store *s, const struct setting_row *row, struct network_map *map_take)
{
    digest_setting(&s->meta.digest, DIGEST_SUBTRACT, &s->setting);
    s->setting = settings_store_member(row);
    digest_setting(&s->meta.digest, DIGEST_ADD, &s->setting);
    network_map_adopt(map_take, s->map);
    (void)network_map_free(s->map);
    s->map = map_take;
}

void state_remember_version(struct store *s, const struct setting_row *row)
{
    struct digest_version *slot = &s->versions[row->version % SETTINGS_KEPT];

    digest_version(&s->meta.digest, DIGEST_SUBTRACT, slot);
    *slot = settings_store_version_member(row);
    slot->is_whole = levels_has(&s->levels, FEATURE_WHOLE_PAST, row->applied_index);
    digest_version(&s->meta.digest, DIGEST_ADD, slot);
}

int state_follow_limits(struct store *s)
{
    const struct settings *settings = network_map_settings(s->map);
    bool has_limit = false;

    for (unsigned i = 0; i < settings->n_networks; i++) {
        const struct network_limits *l = &settings->networks[i].limits;

        has_limit |= l->leases_per_hardware > 0 || l->leases_per_circuit > 0;
    }
    return has_limit ? lease_table_tally_more(s->leases, UINT32_MAX) : 0;
}

int state_put_setting(struct store *s, const struct setting_row *row, struct network_map *map_take)
{
    int r = listed_watch_all(s);

    require(s->in_transaction);
    require(row->version == s->setting.version + 1);
    state_remember_setting(s, row, map_take);
    state_remember_version(s, row);
    if (r != 0) {
        return r;
    }
    r = state_follow_limits(s);
    return r == 0 ? settings_store_put(s->db, row) : r;
}

int state_derive(struct store *s)
{
    int r = 0;

    while (r == 0 && s->derivation.is_pending) {
        r = derivation_step(&s->derivation, s->db, s->map);
    }
    return r;
}

int state_remember_reservation(struct store *s, const struct operator_reservation *row)
{
    const struct operator_reservation *old =
        reservation_table_find(operator_reservations(s->map), row->id);

    if (old != nullptr) {
        rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_KEPT, old);
    }
    rows_digest(&s->meta.digest, DIGEST_ADD, ROWS_KEPT, row);
    return network_map_put_reservation(s->map, row);
}

int state_put_reservation(struct store *s, const struct operator_reservation *row)
{
    int r =
        listed_watch_row(s, reservation_table_find(operator_reservations(s->map), row->id), row);

    require(s->in_transaction);
    if (r != 0) {
        return r;
    }
    r = state_remember_reservation(s, row);
    if (r != 0) {
        return r;
    }
    r = rows_put(s->db, ROWS_KEPT, row);
    if (r != 0) {
        return r;
    }
    return operator_store_derive(s->db, s->map, row);
}

int state_delete_reservation(struct store *s, uint64_t id)
{
    const struct operator_reservation *old =
        reservation_table_find(operator_reservations(s->map), id);
    int r = listed_watch_row(s, old, nullptr);

    require(s->in_transaction);
    require(old != nullptr);
    if (r != 0) {
        return r;
    }
    rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_KEPT, old);
    r = rows_delete(s->db, ROWS_KEPT, old);
    network_map_remove_reservation(s->map, id);
    return r == 0 ? operator_store_underive(s->db, id) : r;
}

int state_remember_block(struct store *s, const struct block *b)
{
    const struct block *old = block_table_find(network_map_blocks(s->map), &b->subject);

    if (old != nullptr) {
        rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_BLOCK, old);
    }
    rows_digest(&s->meta.digest, DIGEST_ADD, ROWS_BLOCK, b);
    return network_map_put_block(s->map, b);
}

int state_put_block(struct store *s, const struct block *b)
{
    int r = state_remember_block(s, b);

    require(s->in_transaction);
    return r == 0 ? rows_put(s->db, ROWS_BLOCK, b) : r;
}

int state_delete_block(struct store *s, const struct block_subject *subject)
{
    const struct block *old = block_table_find(network_map_blocks(s->map), subject);
    int r = 0;

    require(s->in_transaction);
    require(old != nullptr);
    rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_BLOCK, old);
    r = rows_delete(s->db, ROWS_BLOCK, old);
    network_map_remove_block(s->map, subject);
    return r;
}

int state_remember_label(struct store *s, const struct block *label)
{
    const struct block *old = block_table_find(s->labels, &label->subject);

    if (old != nullptr) {
        rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_LABEL, old);
    }
    if (label->comment.n == 0) {
        block_table_remove(s->labels, &label->subject);
        return 0;
    }
    rows_digest(&s->meta.digest, DIGEST_ADD, ROWS_LABEL, label);
    return block_table_put(s->labels, label);
}

int state_put_label(struct store *s, const struct block *label)
{
    int r = state_remember_label(s, label);

    require(s->in_transaction);
    return r == 0 ? (label->comment.n == 0 ? rows_delete : rows_put)(s->db, ROWS_LABEL, label) : r;
}

int state_admit(struct store *s, const struct command *c, bool *ret_first)
{
    struct origin *o = nullptr;
    int r = origins_get(&s->origins, c->origin, &o);

    if (r != 0) {
        return r;
    }
    if (!o->is_open) {
        o->is_open = true;
        if (o->boot_id != 0) { /* an existing row, which is in the digest */
            rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_ORIGIN, o);
        }
    }
    if (c->boot_id > o->boot_id) { /* a node's next start takes its boot id from the database */
        deferral_note_change(&s->deferral);
    }
    *ret_first = origin_admit(o, c->boot_id, c->sequence);
    return 0;
}

void state_close_entry(struct store *s)
{
    names_close_entry(s);
    for (unsigned i = 0; i < s->origins.n; i++) {
        struct origin *o = &s->origins.at[i];

        if (o->is_open) {
            o->is_open = false;
            o->is_dirty = true;
            rows_digest(&s->meta.digest, DIGEST_ADD, ROWS_ORIGIN, o);
        }
    }
    if (memcmp(&s->events, &s->events_counted, sizeof s->events) != 0) {
        digest_events(&s->meta.digest, DIGEST_SUBTRACT, &s->events_counted);
        digest_events(&s->meta.digest, DIGEST_ADD, &s->events);
        s->events_counted = s->events;
    }
}

/* Writes the duplicate detection windows that have changed (origins.h). */
static int put_origins(struct store *s)
{
    int r = 0;

    for (unsigned i = 0; r == 0 && i < s->origins.n; i++) {
        struct origin *o = &s->origins.at[i];

        require(!o->is_open);
        if (o->is_dirty) {
            r = rows_put(s->db, ROWS_ORIGIN, o);
            o->is_dirty = false;
        }
    }
    return r;
}

/* Binds @d to parameter @at. @buffer must stay valid until the statement has run. */
static void bind_digest(
    struct store *s, enum db_statement q, int at, struct digest d, uint8_t buffer[16])
{
    struct writer w = writer_of(buffer, 16);

    writer_u64(&w, d.high);
    writer_u64(&w, d.low);
    db_bind_blob(s->db, q, at, writer_done(&w));
}

/* Writes the digest of the events' contents. Writes no row while that is empty, as it is below
 * FEATURE_EVENT_CONTENTS. */
static int put_event_digest(struct store *s)
{
    static const struct digest none = { 0, 0 };
    uint8_t buffer[16];

    if (digest_equal(s->events.contents, none)) {
        return 0;
    }
    db_bind_integer(s->db, STATEMENT_EVENT_DIGEST_PUT, 1, 1);
    bind_digest(s, STATEMENT_EVENT_DIGEST_PUT, 2, s->events.contents, buffer);
    return db_run(s->db, STATEMENT_EVENT_DIGEST_PUT);
}

int state_put_meta(struct store *s)
{
    uint8_t buffer[16];

    db_bind_integer(s->db, STATEMENT_META_UPDATE, 1, (int64_t)s->meta.cluster_id);
    db_bind_integer(s->db, STATEMENT_META_UPDATE, 2, (int64_t)s->meta.applied_index);
    db_bind_integer(s->db, STATEMENT_META_UPDATE, 3, (int64_t)s->meta.term);
    db_bind_integer(s->db, STATEMENT_META_UPDATE, 4, s->meta.cluster_time.ms);
    bind_digest(s, STATEMENT_META_UPDATE, 5, s->meta.digest, buffer);
    db_bind_integer(s->db, STATEMENT_META_UPDATE, 6, s->meta.used_at.ms);
    return db_run(s->db, STATEMENT_META_UPDATE);
}

int state_commit(struct store *s)
{
    int r = 0;

    require(s->in_transaction);
    r = state_derive(s);
    if (r == 0) {
        r = put_origins(s);
    }
    if (r == 0) {
        r = put_event_digest(s);
    }
    if (r == 0) {
        r = names_write(s);
    }
    if (r == 0) {
        r = state_put_meta(s);
    }
    if (r == 0) {
        r = db_run(s->db, STATEMENT_COMMIT);
    }
    if (r == 0) {
        s->in_transaction = false;
    }
    deferral_end(&s->deferral);
    return r;
}
