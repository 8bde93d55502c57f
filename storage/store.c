#include "storage/store.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "base/check.h"
#include "base/err.h"
#include "base/log.h"
#include "base/monotonic.h"
#include "base/own.h"
#include "storage/db/binding_index.h"
#include "storage/db/migrate.h"
#include "storage/db/set_aside.h"
#include "storage/db/settings_store.h"
#include "storage/disk_budget.h"
#include "storage/disk_free.h"
#include "storage/state/name_choice.h"
#include "storage/store_ended.h"
#include "storage/store_index.h"
#include "storage/store_settings.h"
#include "storage/store_space.h"

/* Opens, commits and frees the store (store.h), answers simple questions about its state, and finds
 * the IPv4 leases that have expired. */

constexpr int OPEN_DAMAGED = 100; /* an internal store_open_outcome: the database is damaged */
constexpr int OPEN_UNKNOWN = 101; /* likewise: an unknown schema, but a supported feature level */
constexpr int COUNT_STEP = 8192;  /* rows per call of store_count_leases() */

struct store *store_free(struct store *s)
{
    if (s == nullptr) {
        return nullptr;
    }
    deferral_end(&s->deferral);
    s->db = db_free(s->db); /* rolls back */
    s->leases = lease_table_free(s->leases);
    s->v6.leases = lease6_table_free(s->v6.leases);
    s->v6.registered = lease6_table_free(s->v6.registered);
    s->map = network_map_free(s->map);
    s->labels = block_table_free(s->labels);
    s->names.table = name_table_free(s->names.table);
    s->names.owners = name_owners_free(s->names.owners);
    s->ready = ready_settings_free(s->ready);
    s->decoder = command_decoder_free(s->decoder);
    origins_deinit(&s->origins);
    oldest_deinit(&s->oldest[RECORD_EVENT]);
    oldest_deinit(&s->oldest[RECORD_HISTORY]);
    free(s->nodes);
    free(s->tokens.at);
    state_clear_secrets(s);
    free(s->former_holds.at);
    free(s->listed_watch.at);
    free(s->path);
    free(s);
    return nullptr;
}

/* Returns a random seed for the hash tables. No stored or visible result depends on it. */
static uint64_t draw_seed(void)
{
    uint64_t seed = 0;

    return getrandom(&seed, sizeof seed, GRND_NONBLOCK) == (ssize_t)sizeof seed ? seed : 0;
}

int state_new(struct store **ret_state, const char *path, bool is_volatile)
{
    struct store *s = calloc(1, sizeof *s);

    if (s == nullptr) {
        return ERR_NOMEM;
    }
    s->is_volatile = is_volatile;
    s->names.seed = draw_seed();
    s->path = malloc(strlen(path) + 1);
    if (s->path == nullptr || lease_table_new(&s->leases) != 0 ||
        lease6_table_new(&s->v6.leases, s->names.seed) != 0 ||
        lease6_table_new(&s->v6.registered, s->names.seed) != 0 ||
        command_decoder_new(&s->decoder) != 0 ||
        name_table_new(&s->names.table, s->names.seed) != 0 || state_clear(s) != 0) {
        (void)store_free(s);
        return ERR_NOMEM;
    }
    lease_table_set_seed(s->leases, s->names.seed);
    memcpy(s->path, path, strlen(path) + 1);
    *ret_state = s;
    return 0;
}

/* Opens the SQLite file. Returns 0, ERR_*, a store_open_outcome or OPEN_DAMAGED. */
static int open_database(struct store *s)
{
    int r = db_open(&s->db, s->path, s->is_volatile ? DB_VOLATILE_WRITER : DB_WRITER);

    switch (r) {
    case DB_NOT_WRITABLE:
        return STORE_READ_ONLY;
    case DB_NO_MAPPING:
        return STORE_NO_MAPPING;
    case DB_FOREIGN:
        return STORE_NOT_A_DATABASE;
    case DB_DAMAGED:
        return OPEN_DAMAGED;
    default:
        return r;
    }
}

/* Empties the WAL if the disk is nearly full, so that the first writes can use its space. If the
 * database file cannot grow to take the WAL's pages, they stay where they are. A full disk may also
 * show as ERR_IO, so that is no sign of damage. */
static int free_wal(struct store *s)
{
    const bool is_short = !s->is_volatile && disk_free_bytes(s->path) < disk_budget_of(0).reserve;
    const int r = is_short ? db_empty_wal(s->db) : 0;

    if (r == ERR_CORRUPT) {
        return OPEN_DAMAGED;
    }
    return r < 0 ? r : 0;
}

/* Decides what becomes of a database whose schema is unknown. It can be rebuilt from the log only
 * if this version supports its feature level. Returns OPEN_UNKNOWN if so, and otherwise
 * STORE_NEWER_VERSION or ERR_*. */
static int check_unknown_schema(struct store *s)
{
    int64_t level = 0;
    int r = db_query_integer(s->db, "SELECT coalesce(max(level), 1) FROM feature_level", &level);

    if (r != 0) {
        return r;
    }
    if (level <= level_highest()) {
        return OPEN_UNKNOWN;
    }
    (void)levels_refuse((unsigned)level);
    return STORE_NEWER_VERSION;
}

/* Readies a connection whose schema is up to date, and prepares its SQL statements. */
static int prepare_connection(struct db *db)
{
    const int r = db_hide_virtual_columns(db);

    return r == 0 ? db_prepare(db) : r;
}

/* Brings the schema up to date. */
static int update_database(struct store *s)
{
    int r = migrate(s->db);

    if (r == ERR_CORRUPT) {
        return OPEN_DAMAGED; /* also if only a constraint has refused a row */
    }
    if (r == MIGRATE_UNKNOWN) {
        r = check_unknown_schema(s);
    } else if (r == 0) {
        r = prepare_connection(s->db);
    }
    return r < 0 && db_is_damaged(s->db) ? OPEN_DAMAGED : r;
}

int state_insert_meta(struct store *s, const char *cluster, uint32_t node)
{
    db_bind_text(s->db, STATEMENT_META_INSERT, 1, bytes_of_text(cluster));
    db_bind_integer(s->db, STATEMENT_META_INSERT, 2, node);
    return db_run(s->db, STATEMENT_META_INSERT);
}

/* Rebuilds the tables that are derived from the settings, if they are outdated. */
static int update_derived(struct store *s)
{
    bool is_outdated = false;
    int r = derivation_is_outdated(s->db, s->map, &is_outdated);

    if (r != 0 || !is_outdated) {
        return r;
    }
    r = db_exec(s->db, "BEGIN IMMEDIATE");
    if (r != 0) {
        return r;
    }
    r = derivation_begin(&s->derivation, s->db, s->map, &s->setting, false);
    if (r != 0) {
        return r;
    }
    r = state_derive(s);
    if (r != 0) {
        return r;
    }
    return db_exec(s->db, "COMMIT");
}

/* Finds out which indexes the database has, and completes them if they are due (store_index.h). */
static int update_indexes(struct store *s)
{
    int r = binding_index_load(s->db);

    if (r == 0) {
        r = store_index_all(s);
    }
    return r < 0 && db_is_damaged(s->db) ? OPEN_DAMAGED : r;
}

/* Loads the state into memory. A database without a row in `meta` first gets one for this node. */
static int load_or_initialize(struct store *s, const struct store_options *options)
{
    int r = state_load(s);

    if (r != STATE_NO_META) {
        return r;
    }
    r = state_insert_meta(s, options->cluster, options->node);
    return r == 0 ? state_load(s) : r;
}

/* Loads the state into memory, and checks that it belongs to the cluster and node of @options. */
static int load_database(struct store *s, const struct store_options *options)
{
    const int r = load_or_initialize(s, options);

    if (r == STATE_DAMAGED) {
        return OPEN_DAMAGED;
    }
    if (r == ERR_NEWER) {
        return STORE_NEWER_VERSION;
    }
    if (r == 0 &&
        (strcmp(s->meta.cluster, options->cluster) != 0 || s->meta.node != options->node)) {
        return STORE_OTHER_CLUSTER;
    }
    return r;
}

/* Opens and loads the database, without rebuilding a damaged one. Returns 0, ERR_*, a
 * store_open_outcome, OPEN_DAMAGED or OPEN_UNKNOWN. */
static int open_once(struct store **ret_store, const struct store_options *options)
{
    CLEANUP(store_freep) struct store *s = nullptr;
    int r = state_new(&s, options->path, options->is_volatile);

    if (r == 0) {
        r = open_database(s);
    }
    if (r == 0) {
        r = free_wal(s);
    }
    if (r == 0) {
        r = update_database(s);
    }
    if (r == 0) {
        r = load_database(s, options);
    }
    if (r == 0) {
        r = update_derived(s);
    }
    if (r == 0) {
        r = update_indexes(s);
    }
    if (r == 0) {
        *ret_store = s;
        s = nullptr;
    }
    return r;
}

int store_open(struct store **ret_store, const struct store_options *options, bool *ret_rebuilt)
{
    bool rebuilt = set_aside_is_marked(options->path);
    int r = rebuilt ? set_aside_move(options->path) : set_aside_take_back(options->path);

    require(options->node > 0 && strlen(options->cluster) < CLUSTER_NAME_MAX);
    if (r == 0) {
        r = open_once(ret_store, options);
    }
    if (r == OPEN_DAMAGED || r == OPEN_UNKNOWN) {
        rebuilt = true;
        r = set_aside_move(options->path);
        if (r == 0) {
            r = open_once(ret_store, options);
        }
    }
    if (r == OPEN_DAMAGED) {
        return ERR_CORRUPT; /* even a new database is damaged: the disk is faulty */
    }
    if (r == 0) {
        *ret_rebuilt = rebuilt;
    }
    return r;
}

uint64_t store_applied_term(const struct store *s)
{
    return s->meta.term;
}

uint64_t store_applied_index(const struct store *s)
{
    return s->meta.applied_index;
}

struct digest store_digest(const struct store *s)
{
    return s->meta.digest;
}

bool store_digest_at(const struct store *s, uint64_t index, struct digest *ret_digest)
{
    return index > 0 && digest_ring_find(&s->ring, index, ret_digest);
}

uint64_t store_next_history_row(const struct store *s)
{
    return s->history.last + 1;
}

const struct wall *store_wall(const struct store *s)
{
    return &s->wall;
}

struct instant store_cluster_time(const struct store *s)
{
    return s->meta.cluster_time;
}

uint64_t store_cluster_id(const struct store *s)
{
    return s->meta.cluster_id;
}

const struct lease_table *store_leases(const struct store *s)
{
    return s->leases;
}

struct instant store_settings_since(const struct store *s)
{
    return s->setting.applied_at;
}

char *store_settings_source(struct store *s)
{
    if (db_step(s->db, STATEMENT_SETTING_SELECT) != DB_ROW) {
        return nullptr;
    }

    const struct bytes source = settings_store_read(s->db).source;
    char *text = source.n == 0 ? nullptr : strndup((const char *)source.at, source.n);

    db_reset(s->db, STATEMENT_SETTING_SELECT);
    return text;
}

const struct network_map *store_map(const struct store *s)
{
    return s->map;
}

uint64_t store_incarnation(const struct store *s, uint32_t node)
{
    const struct node_row *row = state_node(s, node);

    return row == nullptr ? 0 : row->incarnation;
}

uint64_t store_last_command(const struct store *s, uint32_t node, uint64_t *ret_sequence)
{
    unsigned i = 0;

    while (i < s->origins.n && s->origins.at[i].node != node) {
        i++;
    }
    *ret_sequence = i == s->origins.n ? 0 : s->origins.at[i].max_sequence;
    return i == s->origins.n ? 0 : s->origins.at[i].boot_id;
}

unsigned store_level(const struct store *s)
{
    return levels_in_force(&s->levels);
}

unsigned store_level_at(const struct store *s, uint64_t index)
{
    return levels_at(&s->levels, index);
}

bool store_has(const struct store *s, enum feature feature)
{
    return store_level(s) >= feature_level(feature);
}

unsigned store_node_level(const struct store *s, uint32_t node)
{
    const struct node_row *row = state_node(s, node);

    return row == nullptr ? 0 : row->level;
}

unsigned store_lowest_level(const struct store *s, uint32_t *ret_node)
{
    return levels_lowest(s->nodes, s->n_nodes, ret_node);
}

bool store_next_member(const struct store *s, unsigned *cursor, struct store_member *ret_member)
{
    while (*cursor < s->n_nodes) {
        const struct node_row *row = &s->nodes[(*cursor)++];

        if (row->role != STORE_FIRST) {
            *ret_member = (struct store_member){ .node = row->node,
                                                 .role = row->role,
                                                 .rejoins = row->rejoins };
            memcpy(ret_member->address, row->member_address.at, row->member_address.n);
            return true;
        }
    }
    return false;
}

enum store_role store_role(const struct store *s, uint32_t node)
{
    const struct node_row *row = state_node(s, node);

    return row == nullptr ? STORE_FIRST : row->role;
}

uint64_t store_rejoins(const struct store *s, uint32_t node)
{
    const struct node_row *row = state_node(s, node);

    return row == nullptr ? 0 : row->rejoins;
}

struct bytes store_label(const struct store *s, struct bytes client_key, struct bytes hw_address)
{
    const struct block *label = block_table_of_client(s->labels, client_key, hw_address);

    return label == nullptr ? (struct bytes){} : label->comment;
}

const struct block_table *store_labels(const struct store *s)
{
    return s->labels;
}

bool store_is_draining(const struct store *s, uint32_t node)
{
    const struct node_row *row = state_node(s, node);

    return row != nullptr && row->is_draining;
}

bool store_digest_agrees(const struct store *s)
{
    return !s->has_diverged;
}

int store_set_aside(struct store *s, const char *why)
{
    return set_aside_mark(s->path, why);
}

int store_outgrow(const struct store *s)
{
    return set_aside_mark(s->path, set_aside_outgrown);
}

int store_delete_outgrown(const struct store *s)
{
    return set_aside_delete_outgrown(s->path);
}

int state_note_damage(struct store *s, int r)
{
    if (r < 0 && s->db != nullptr && db_is_damaged(s->db)) {
        (void)set_aside_mark(s->path, "SQLite found it damaged");
    }
    return r;
}

int store_commit(struct store *s)
{
    int64_t began_us = 0;
    int r = 0;

    if (!s->in_transaction) {
        return 0;
    }
    db_set_wal_budget(s->db, disk_budget_of_store(s).wal);
    began_us = monotonic_us();
    r = state_note_damage(s, state_commit(s));
    s->work.commit_us += (uint64_t)(monotonic_us() - began_us);
    s->work.commits++;
    return r;
}

int store_commit_step(struct store *s)
{
    int r = 0;

    if (s->derivation.is_pending) {
        r = state_note_damage(s, derivation_step(&s->derivation, s->db, s->map));
    }
    return r == 0 && !s->derivation.is_pending ? store_commit(s) : r;
}

bool store_is_deriving(const struct store *s)
{
    return s->derivation.is_pending;
}

struct store_work store_work(const struct store *s)
{
    struct store_work work = s->work;

    work.wal_pages = atomic_load_explicit(db_wal_pages(s->db), memory_order_relaxed);
    return work;
}

bool store_is_dirty(const struct store *s)
{
    return s->in_transaction;
}

void state_note_expiry(struct store *s, const struct lease_period *t, struct instant now)
{
    if (t->state == LEASE_BOUND && !instant_before(now, t->expires_at)) {
        s->last_expiry = instant_max(s->last_expiry, t->expires_at);
    }
}

bool store_hides_expiry(const struct store *s)
{
    return instant_before(s->meta.cluster_time, s->last_expiry);
}

/* This scan must be fast: the event loop calls it up to twenty times a second, and answers no
 * client meanwhile. */
unsigned store_expired(struct store *s, struct instant now, struct ip4 *out)
{
    uint64_t n_slots = lease_table_slots(s->leases);
    uint64_t end = s->expire_cursor + EXPIRE_STEP_MIN + n_slots / EXPIRE_ROUND;
    struct lease l;
    unsigned n = 0;

    while (n < EXPIRE_MAX && lease_table_next_slot(s->leases, &s->expire_cursor, end, &l)) {
        if (lease_period_is_remembered(&l.period)) {
            continue;
        }

        struct instant then = instant_add_ms(now, wall_passed(&s->wall, l.renewed_at));

        state_note_expiry(s, &l.period, now);
        if (!lease_is_held(&l, instant_add_ms(now, state_hold_passed(s, &l.period))) ||
            (!instant_before(then, l.expires_at) && name_is_over(s, ip_of4(l.address), now))) {
            out[n++] = l.address;
        }
    }
    if (s->expire_cursor >= n_slots) {
        s->expire_cursor = 0;
    }
    return n;
}

int store_count_leases(struct store *s)
{
    return lease_table_tally_more(s->leases, COUNT_STEP);
}
