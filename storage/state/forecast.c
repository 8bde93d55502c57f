#include "storage/state/forecast.h"

#include "base/err.h"
#include "base/own.h"
#include "storage/db/db.h"
#include "storage/db/lease_store.h"
#include "storage/db/settings_store.h"
#include "storage/settings/prefix_rules.h"
#include "storage/settings/reservation_rules.h"
#include "storage/state/forecast6.h"
#include "storage/state/levels.h"
#include "storage/state/prefix_state.h"
#include "storage/state/rows.h"

/* The state of one dry run. */
struct reading {
    struct forecast *f;
    struct db *db;
    struct forecast_change change;
    struct forecast_context context;
    forecast_evaluator *evaluate;
    void *data;
};

/* Returns whether the @current settings already do the same to a client as the @next ones. */
static bool is_due_anyway(
    const struct forecast_prospect *next, const struct forecast_prospect *current)
{
    return next->fate == current->fate && next->fate != FORECAST_BY_CLASS &&
           ip4_equal(next->hit.to, current->hit.to) &&
           prefix6_equal(next->hit.to_prefix, current->hit.to_prefix);
}

int forecast_add(
    struct forecast *f,
    const struct forecast_prospect *next,
    const struct forecast_prospect *current)
{
    const enum forecast_fate fate = is_due_anyway(next, current) ? FORECAST_STAYS : next->fate;
    struct forecast_hit hit = next->hit;

    if (fate != FORECAST_STAYS && f->hits[fate] == nullptr) {
        f->hits[fate] = arena_array(&f->arena, FORECAST_HITS_MAX, sizeof *f->hits[fate]);
    }
    if (f->hits[fate] != nullptr && f->n[fate] < FORECAST_HITS_MAX) {
        hit.hostname = arena_copy(&f->arena, hit.hostname);
        f->hits[fate][f->n[fate]] = hit;
    }
    f->n[fate]++;
    return f->arena.is_exhausted ? ERR_NOMEM : 0;
}

/* Returns what the settings in @map do to the client of @l. */
static struct forecast_prospect prospect_of(
    const struct reading *r, const struct network_map *map, const struct lease *l)
{
    struct forecast_prospect p = { .hit.address = l->address, .hit.hostname = l->hostname };
    struct forecast_context context = r->context;
    struct ip4 to = IP4_ANY;

    context.map = map;
    p.fate = r->evaluate(r->data, &context, l, &to);
    p.hit.to = p.fate == FORECAST_MOVES ? to : IP4_ANY;
    return p;
}

/* Counts the client of @l by the fate that the new settings cause. */
static int count(const struct reading *r, const struct lease *l)
{
    const struct forecast_prospect next = prospect_of(r, r->context.map, l);
    struct forecast_prospect current = { .fate = FORECAST_STAYS };

    if (r->change.observer.see4 != nullptr) {
        r->change.observer.see4(r->change.observer.data, &r->context, l);
    }
    if (next.fate == FORECAST_DROPPED) { /* it is reported as long as the lease has a subnet */
        const bool has_subnet =
            network_map_subnet_of(r->context.before, l->address, nullptr) != nullptr;

        current.fate = has_subnet ? FORECAST_STAYS : FORECAST_DROPPED;
    } else if (next.fate != FORECAST_STAYS) {
        current = prospect_of(r, r->context.before, l);
    }
    return forecast_add(r->f, &next, &current);
}

/* Keeps the leases of reserved addresses, which decide whether a reservation can be honoured. */
static int keep_reserved(const struct reading *r, const struct lease *l)
{
    bool is_reserved = network_map_reservation_of_address(r->f->map, l->address) != nullptr;

    return is_reserved ? lease_table_put(r->f->leases, l) : 0;
}

static bool has_client(const struct reading *r, const struct lease *l)
{
    return l->state == LEASE_BOUND && lease_is_held(l, r->context.now);
}

/* Frees the reserved addresses that their holders must give up, for the clients they are reserved
 * for. */
static void vacate_reserved(const struct reading *r)
{
    struct lease l;
    uint64_t cursor = 0;

    while (lease_table_next(r->f->leases, &cursor, &l)) {
        enum forecast_fate fate =
            has_client(r, &l) ? prospect_of(r, r->context.map, &l).fate : FORECAST_STAYS;

        if (fate == FORECAST_MOVES || fate == FORECAST_REFUSED) {
            lease_table_remove(r->f->leases, l.address);
        }
    }
}

/* Counts @l if it is bound. It is in the forecast's lease table while it is evaluated. */
static int count_lease(const struct reading *r, const struct lease *l)
{
    struct lease kept;
    bool is_kept = false;

    if (!has_client(r, l)) {
        return 0;
    }
    is_kept = lease_table_find(r->f->leases, l->address, &kept);
    if (!is_kept && lease_table_put(r->f->leases, l) != 0) {
        return ERR_NOMEM;
    }

    int rv = count(r, l);

    if (!is_kept) {
        lease_table_remove(r->f->leases, l->address);
    }
    return rv;
}

/* Calls @take for each IPv4 lease in the database, until that fails. */
static int read_leases(
    const struct reading *r, int (*take)(const struct reading *r, const struct lease *l))
{
    struct lease l;
    int rv = 0;

    while ((rv = db_step(r->db, STATEMENT_LEASE_LOAD)) == DB_ROW) {
        rv = lease_store_read(r->db, STATEMENT_LEASE_LOAD, &l) ? take(r, &l) : ERR_CORRUPT;
        if (rv != 0) {
            db_reset(r->db, STATEMENT_LEASE_LOAD);
            return rv;
        }
    }
    return rv;
}

/* Reads the current settings, if there are any. */
static int read_current_settings(struct db *db, struct network_map **ret_map)
{
    int r = db_step(db, STATEMENT_SETTING_SELECT);

    if (r == DB_ROW) {
        struct setting_row row = settings_store_read(db);

        r = settings_store_map(row.document, row.version, ret_map);
        db_reset(db, STATEMENT_SETTING_SELECT);
    } else if (r == 0) {
        r = network_map_new(ret_map, nullptr, 0);
    }
    return r > 0 ? ERR_CORRUPT : r;
}

static int read_blocks(struct forecast *f, struct db *db)
{
    struct block b = {};
    int r = 0;

    while ((r = db_step(db, STATEMENT_BLOCK_SELECT)) == DB_ROW) {
        r = rows_read_block(db, &b) ? network_map_put_block(f->kept, &b) : ERR_CORRUPT;
        if (r != 0) {
            db_reset(db, STATEMENT_BLOCK_SELECT);
            return r;
        }
    }
    return r;
}

/* Reads the operators' reservations into the map of the current settings. */
static int read_reservations(struct forecast *f, struct db *db)
{
    struct arena arena;
    int r = 0;

    arena_init(&arena);
    while ((r = db_step(db, STATEMENT_KEPT_SELECT)) == DB_ROW) {
        struct operator_reservation row;

        arena_reset(&arena);
        r = rows_read_reservation(db, &arena, &row);
        if (r == 0) {
            r = network_map_put_reservation(f->kept, &row);
        } else if (r > 0) {
            r = ERR_CORRUPT;
        }
        if (r != 0) {
            db_reset(db, STATEMENT_KEPT_SELECT);
            break;
        }
    }
    arena_deinit(&arena);
    return r;
}

/* Reads the cluster time, the feature level, the current settings, and the operators' reservations
 * and blocks. */
static int read_head(struct reading *r)
{
    int64_t level = 0;
    int rv = db_query_integer(r->db, "SELECT cluster_time_ms FROM meta", &r->context.now.ms);

    if (rv != 0) {
        return rv;
    }
    rv = db_query_integer(r->db, "SELECT coalesce(max(level), 1) FROM feature_level", &level);
    if (rv != 0) {
        return rv;
    }
    rv = db_prepare(r->db);
    if (rv != 0) {
        return rv;
    }
    rv = read_current_settings(r->db, &r->f->kept);
    if (rv != 0) {
        return rv;
    }
    rv = read_reservations(r->f, r->db);
    if (rv != 0) {
        return rv;
    }
    r->context.level = (unsigned)level;
    return read_blocks(r->f, r->db);
}

/* Gives *@map the stored values of named prefixes, as far as its settings keep them. */
static int resolve(const struct reading *r, struct network_map **map)
{
    CLEANUP(prefix_table_deinit) struct prefix_table values = {};
    int rv = prefix_state_read(r->db, &values);

    if (rv != 0) {
        return rv;
    }
    rv = prefix_rules_follow(&values, *map, r->context.now);
    if (rv != 0) {
        return rv;
    }
    return network_map_resolve(map, &values);
}

/* Copies the operators' reservations and blocks. */
static int copy_rows(struct network_map *to, const struct network_map *from)
{
    const struct operator_reservation *row = nullptr;
    const struct block *b = nullptr;
    int r = 0;

    for (unsigned at = 0;
         r == 0 && (row = reservation_table_next(operator_reservations(from), &at)) != nullptr;) {
        r = network_map_put_reservation(to, row);
    }
    for (unsigned at = 0;
         r == 0 && (b = block_table_next(network_map_blocks(from), &at)) != nullptr;) {
        r = network_map_put_block(to, b);
    }
    return r;
}

/* Builds the map of the state after the change. Returns 0, ERR_* or FORECAST_CONFLICT. */
static int make_map(const struct reading *r)
{
    const struct forecast_change *c = &r->change;
    struct forecast *f = r->f;
    struct reservation_verdict verdict;
    unsigned cursor = 0;
    int rv = c->document.n > 0 ? settings_store_map(c->document, 1, &f->map)
                               : read_current_settings(r->db, &f->map);

    if (rv != 0) {
        return rv < 0 ? rv : ERR_IO;
    }
    if (c->rows == nullptr && c->edit_rows == nullptr &&
        reservation_first_conflict(f->map, operator_reservations(f->kept), &cursor, &verdict) !=
            nullptr) {
        return FORECAST_CONFLICT;
    }
    rv = copy_rows(f->map, c->rows != nullptr ? c->rows : f->kept);
    return rv != 0 || c->edit_rows == nullptr ? rv : c->edit_rows(c->edits, f->map);
}

/* Reads the state and counts all clients, in one transaction for a consistent view. */
static int read_all(struct reading *r)
{
    struct forecast *f = r->f;
    int rv = db_exec(r->db, "BEGIN");

    if (rv != 0) {
        return rv;
    }
    rv = read_head(r);
    if (rv != 0) {
        return rv;
    }
    rv = make_map(r);
    if (rv != 0) {
        return rv;
    }
    rv = resolve(r, &f->map);
    if (rv != 0) {
        return rv;
    }
    rv = resolve(r, &f->kept);
    if (rv != 0) {
        return rv;
    }
    r->context.map = f->map;
    r->context.before = f->kept;
    r->context.leases = f->leases;
    rv = read_leases(r, keep_reserved);
    if (rv != 0) {
        return rv;
    }
    vacate_reserved(r);
    rv = read_leases(r, count_lease);
    if (rv != 0) {
        return rv;
    }
    return forecast6_count(f, r->db, &r->context, r->change.observer);
}

int forecast_run(
    const char *database,
    struct bytes document,
    forecast_evaluator *evaluate,
    void *data,
    struct forecast *ret_forecast)
{
    const struct forecast_change change = { .document = document };

    return forecast_run_change(database, change, evaluate, data, ret_forecast);
}

int forecast_run_change(
    const char *database,
    struct forecast_change change,
    forecast_evaluator *evaluate,
    void *data,
    struct forecast *ret_forecast)
{
    struct reading reading = {
        .f = ret_forecast, .change = change, .evaluate = evaluate, .data = data
    };
    int r = 0;

    *ret_forecast = (struct forecast){ .map = nullptr };
    arena_init(&ret_forecast->arena);
    r = lease_table_new(&ret_forecast->leases);
    if (r == 0) {
        r = db_open(&reading.db, database, DB_READER);
    }
    if (r != 0) {
        (void)db_free(reading.db);
        return r < 0 ? r : ERR_IO;
    }
    r = read_all(&reading);
    (void)db_free(reading.db);
    return r;
}

void forecast_deinit(struct forecast *f)
{
    f->map = network_map_free(f->map);
    f->kept = network_map_free(f->kept);
    f->leases = lease_table_free(f->leases);
    arena_deinit(&f->arena);
}
