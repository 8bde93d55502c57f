#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/log.h"
#include "base/own.h"
#include "base/priority.h"
#include "base/reader.h"
#include "storage/db/lease_store.h"
#include "storage/state/history.h"
#include "storage/state/prefix_state.h"
#include "storage/state/registrations.h"
#include "storage/state/state.h"

/* Loads the replicated state from the database into memory, validating every row and the digest. */

int state_clear(struct store *s)
{
    struct network_map *none = nullptr;
    struct block_table *no_labels = nullptr;

    if (network_map_new(&none, nullptr, 0) != 0 || block_table_new(&no_labels) != 0) {
        (void)network_map_free(none);
        return ERR_NOMEM;
    }
    (void)block_table_free(s->labels);
    s->labels = no_labels;
    (void)network_map_free(s->map);
    s->map = none;
    store_expect(s, nullptr); /* prepared settings were checked against the old reservations */
    lease_table_clear(s->leases);
    state6_clear(&s->v6);
    names_clear(s);
    s->levels = (struct levels){ .since = {} };
    s->wall.n = 0;
    s->lineage.n_recoveries = s->lineage.n_nodes = 0;
    s->idle = (struct idle_row){ .id = 0 };
    s->setting = (struct digest_setting){ .version = 0 };
    memset(s->versions, 0, sizeof s->versions);
    s->n_nodes = 0;
    s->tokens.n = 0;
    state_clear_secrets(s);
    s->former_holds.n = s->listed_watch.n = 0;
    s->n_marked = s->n_closed = s->last_opening = 0;
    origins_deinit(&s->origins);
    s->ring = (struct digest_ring){ .next = 0 };
    s->has_diverged = false;
    s->expire_cursor = 0;
    s->events = (struct digest_events){ .first = 0 };
    s->events_counted = s->events;
    s->history = (struct record_span){ 0, 0 };
    s->n_left = 0;
    oldest_deinit(&s->oldest[RECORD_EVENT]);
    oldest_deinit(&s->oldest[RECORD_HISTORY]);
    s->derivation = (struct derivation){ .is_pending = false };
    s->meta.digest = (struct digest){ 0, 0 };
    s->meta.cluster_id = 0;
    s->meta.applied_index = 0;
    s->meta.term = 0;
    s->meta.cluster_time = s->meta.used_at = (struct instant){};
    return 0;
}

static struct digest read_digest(struct bytes b)
{
    struct reader r = reader_of(b);
    uint64_t high = reader_u64(&r);

    return (struct digest){ high, reader_u64(&r) };
}

/* Reads the meta row; its digest goes to @ret_digest, to be compared with that of the rows. */
static int load_meta(struct store *s, struct digest *ret_digest)
{
    enum db_statement q = STATEMENT_META_SELECT;
    int r = db_step(s->db, q);

    if (r != DB_ROW) {
        return r == 0 ? STATE_NO_META : r;
    }

    struct bytes cluster = db_column_bytes(s->db, q, 0);
    int64_t node = db_column_integer(s->db, q, 1);
    bool fits = cluster.n < sizeof s->meta.cluster && node >= 0 && node <= UINT32_MAX;

    if (fits) {
        memcpy(s->meta.cluster, cluster.at, cluster.n);
        s->meta.cluster[cluster.n] = '\0';
        s->meta.node = (uint32_t)node;
        s->meta.cluster_id = (uint64_t)db_column_integer(s->db, q, 2);
        s->meta.applied_index = (uint64_t)db_column_integer(s->db, q, 3);
        s->meta.term = (uint64_t)db_column_integer(s->db, q, 4);
        s->meta.cluster_time.ms = db_column_integer(s->db, q, 5);
        *ret_digest = read_digest(db_column_bytes(s->db, q, 6));
        s->meta.used_at.ms = db_column_integer(s->db, q, 7);
        if (s->meta.cluster_id != 0) {
            digest_cluster_id(&s->meta.digest, DIGEST_ADD, s->meta.cluster_id);
        }
    }
    db_reset(s->db, q);
    return fits ? 0 : STATE_DAMAGED;
}

/* Adds the current row of its SELECT to memory and digest, as do the load functions below. Each
 * returns 0, ERR_*, or a positive value if the row is invalid. */
static int load_level(struct store *s, enum row_table t)
{
    struct stored_level l;

    if (!rows_read(s->db, t, &l) || l.level != levels_in_force(&s->levels) + 1 ||
        l.applied_index == 0 || l.applied_index > INT64_MAX) {
        return STATE_DAMAGED;
    }
    if (l.level > level_highest()) {
        return levels_refuse(l.level);
    }
    state_remember_level(s, l.level, l.applied_index);
    return 0;
}

static int load_wall(struct store *s, enum row_table t)
{
    struct wall_period p;

    return rows_read(s->db, t, &p) && state_remember_wall(s, &p) ? 0 : STATE_DAMAGED;
}

static int load_setting(struct store *s, enum row_table)
{
    struct network_map *map = nullptr;
    struct setting_row row = settings_store_read(s->db);
    int r = settings_store_map(row.document, row.version, &map); /* valid when it was applied */

    if (r == 0) {
        state_remember_setting(s, &row, map);
    }
    return r;
}

/* Loads one stored version of the settings. At most SETTINGS_KEPT consecutive versions are stored,
 * so two never share an array slot. */
static int load_version(struct store *s, enum row_table)
{
    struct setting_row row = settings_store_read_version(s->db);

    if (row.version == 0 || s->versions[row.version % SETTINGS_KEPT].version != 0) {
        return STATE_DAMAGED;
    }
    state_remember_version(s, &row);
    return 0;
}

static int load_reservation(struct store *s, enum row_table)
{
    struct operator_reservation row;
    struct arena arena;
    int r = 0;

    arena_init(&arena);
    r = rows_read_reservation(s->db, &arena, &row);
    if (r == 0) {
        r = state_remember_reservation(s, &row);
    }
    arena_deinit(&arena);
    return r;
}

static int load_block(struct store *s, enum row_table)
{
    struct block b = {};

    return rows_read_block(s->db, &b) ? state_remember_block(s, &b) : STATE_DAMAGED;
}

static int load_label(struct store *s, enum row_table t)
{
    struct block l = {};

    return rows_read(s->db, t, &l) && l.comment.n > 0 && block_subject_is_within_limits(&l.subject)
               ? state_remember_label(s, &l)
               : STATE_DAMAGED;
}

static int load_origin(struct store *s, enum row_table t)
{
    struct origin read = {};
    struct origin *o = nullptr;
    int r = 0;

    if (!rows_read(s->db, t, &read) || read.node == 0 || read.boot_id == 0) {
        return STATE_DAMAGED;
    }
    r = origins_get(&s->origins, read.node, &o);
    if (r == 0) {
        *o = read;
        rows_digest(&s->meta.digest, DIGEST_ADD, t, o);
    }
    return r;
}

static int load_lease(struct store *s, enum row_table)
{
    int64_t next = (int64_t)lease_table_count(s->leases) + 1;
    struct lease l;

    if (!lease_store_read(s->db, STATEMENT_LEASE_LOAD, &l) || lease_store_slot(s->db) != next) {
        return STATE_DAMAGED;
    }
    digest_lease(&s->meta.digest, DIGEST_ADD, &l);
    state_count_hold(s, nullptr, &l.period);
    return lease_table_put(s->leases, &l);
}

static int load_name_head(struct store *s, enum row_table)
{
    return names_load_head(s);
}

static int load_name(struct store *s, enum row_table)
{
    return names_load_row(s);
}

/* Adds the current row of the DNS names only to the digest. */
static int count_name(struct store *s, enum row_table)
{
    priority_yield();
    return names_count_row(s);
}

/* A table that is read whole. */
struct loading {
    enum db_statement select;
    int (*row)(struct store *s, enum row_table t);
    enum row_table table; /* ROW_TABLES: not a table of rows.def */
};

static int load_table(struct store *s, const struct loading *t)
{
    int r = 0;

    while ((r = db_step(s->db, t->select)) == DB_ROW) {
        r = t->row(s, t->table);
        if (r != 0) {
            db_reset(s->db, t->select);
            return r < 0 ? r : STATE_DAMAGED;
        }
    }
    return r;
}

static int load_event_digest(struct store *s, enum row_table)
{
    s->events.contents = read_digest(db_column_bytes(s->db, STATEMENT_EVENT_DIGEST_SELECT, 1));
    return 0;
}

/* Reads the range of the stored events and history rows, the size of the audit log, and the
 * progress of the hooks. The rows themselves stay in the database. */
static int load_events(struct store *s)
{
    struct record_span events = { 0, 0 };
    int r = event_store_span(s->db, 0, &events, &s->history);

    if (r == 0) {
        r = event_store_count_changes(s->db, events.last, &s->events.n_changes);
    }
    if (r == 0) {
        r = event_store_read_hooks(s->db, s->events.hooks);
    }
    s->events.first = events.first;
    s->events.last = events.last;
    s->events_counted = s->events;
    digest_events(&s->meta.digest, DIGEST_ADD, &s->events);
    return r;
}

/* Reads everything except the IPv4 leases. Unless @is_whole, DNS names and IPv6 leases are only
 * added to the digest. */
static int load_head(struct store *s, struct digest *ret_stored, bool is_whole)
{
    const struct loading tables[] = {
#define ROWS(id, row) { STATEMENT_##id##_SELECT, row, ROWS_##id }
        ROWS(LEVEL, load_level), /* first: the digest of other rows depends on it */
        ROWS(WALL, load_wall),
        { STATEMENT_SETTING_SELECT, load_setting, ROW_TABLES },
        { STATEMENT_VERSION_SELECT, load_version, ROW_TABLES },
        ROWS(KEPT, load_reservation),
        ROWS(BLOCK, load_block),
        ROWS(LABEL, load_label),
        ROWS(TOKEN, state_load_token),
        ROWS(SECRET, state_load_secret),
        ROWS(FORMER_HOLD, former_holds_load),
        ROWS(LISTED, listed_load),
        ROWS(NODE, state_load_node),
        ROWS(NODE_LEVEL, state_load_node),
        ROWS(MEMBER, state_load_node),
        ROWS(DRAINED, state_load_node),
        ROWS(REJOIN, state_load_node),
        ROWS(NODE_RUN, state_load_node),
        ROWS(RECOVERY, state_load_recovery),
        ROWS(FORMER_NODE, state_load_former_node),
        ROWS(IDLE, state_load_idle),
        ROWS(ORIGIN, load_origin),
        ROWS(DNS_HEAD, load_name_head),
        ROWS(DNS_RECORD, is_whole ? load_name : count_name),
        ROWS(IDENTITY, state_load_identity),
        ROWS(LEASE6, is_whole ? state_load_lease6 : state_count_lease6),
        ROWS(REGISTRATION, is_whole ? registrations_load : registrations_count),
        { STATEMENT_EVENT_DIGEST_SELECT, load_event_digest, ROW_TABLES },
#undef ROWS
    };
    int r = load_meta(s, ret_stored);

    for (unsigned i = 0; i < ARRAY_LENGTH(tables) && r == 0; i++) {
        r = load_table(s, &tables[i]);
    }
    if (r == 0) {
        r = prefix_state_load(s);
    }
    if (r == 0) {
        r = load_events(s);
    }
    return r == ERR_CORRUPT ? STATE_DAMAGED : r;
}

int state_load_head(struct store *s, struct digest *ret_stored)
{
    return load_head(s, ret_stored, false);
}

int state_load(struct store *s)
{
    static const struct loading leases = { STATEMENT_LEASE_LOAD, load_lease, ROW_TABLES };
    struct digest stored = { 0, 0 };
    int r = load_head(s, &stored, true);

    if (r == 0) {
        r = lease6_table_index(s->v6.leases);
        r = r == LEASE6_OVERLAP ? STATE_DAMAGED : r;
    }
    if (r == 0) {
        r = load_table(s, &leases);
    }
    if (r == 0) {
        r = history_load(s);
    }
    if (r == 0) {
        r = state_follow_limits(s);
    }
    if (r == 0) {
        r = names_follow_map(s);
    }
    if (r != 0) {
        return r == ERR_CORRUPT ? STATE_DAMAGED : r;
    }
    if (!digest_equal(stored, s->meta.digest)) {
        char rows[DIGEST_TEXT_MAX];
        char text[DIGEST_TEXT_MAX];

        log_error(
            "digest-differs",
            "index=%llu stored=%s rows=%s",
            (unsigned long long)s->meta.applied_index,
            digest_format(stored, text),
            digest_format(s->meta.digest, rows));
        return STATE_DAMAGED;
    }
    if (s->meta.applied_index > 0) {
        digest_ring_put(&s->ring, s->meta.applied_index, s->meta.digest);
    }
    state_announce_tokens(s);
    state_announce_secrets(s);
    return 0;
}
