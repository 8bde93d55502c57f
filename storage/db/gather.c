#include "storage/db/gather.h"

#include <stdlib.h>
#include <string.h>

#include "base/arena.h"
#include "base/check.h"

enum {
    ROWS = 16, /* more save no more */
    COLUMNS_MAX = 32,
};

enum table { LEASES, EVENTS, TABLES };

enum { ALL_TABLES = (1 << TABLES) - 1 };

static const char *const names[TABLES] = { [LEASES] = "lease", [EVENTS] = "event" };

/* The rows that wait for one table. */
struct pile {
    sqlite3_stmt *one; /* lent; its parameters are the columns, in their order */
    sqlite3_stmt *all; /* the same for ROWS rows; made when it is needed */
    int n_columns;
    unsigned n_rows;
    struct arena texts;
    struct db_value values[ROWS * COLUMNS_MAX]; /* row after row */
};

struct gatherer {
    sqlite3 *sqlite;
    int failure;                /* rows are missing from the transaction since */
    uint8_t uses[N_STATEMENTS]; /* a bit for each table */
    struct pile piles[TABLES];
};

static enum table table_of(enum db_statement s)
{
    return s == STATEMENT_LEASE_INSERT ? LEASES : s == STATEMENT_EVENT_PUT ? EVENTS : TABLES;
}

bool gatherer_takes(enum db_statement s)
{
    return table_of(s) != TABLES;
}

struct gatherer *gatherer_new(sqlite3 *sqlite)
{
    struct gatherer *g = calloc(1, sizeof *g);

    for (unsigned t = 0; g != NULL && t < TABLES; t++) {
        g->sqlite = sqlite;
        arena_init(&g->piles[t].texts);
    }
    return g;
}

struct gatherer *gatherer_free(struct gatherer *g)
{
    for (unsigned t = 0; g != NULL && t < TABLES; t++) {
        (void)sqlite3_finalize(g->piles[t].all);
        arena_deinit(&g->piles[t].texts);
    }
    free(g);
    return NULL;
}

/* ---- What a statement uses */

/* SQLite asks this for all that a statement will do, also behind a view. */
/* NOLINTNEXTLINE(readability-function-size): the signature is SQLite's */
static int note_use(
    void *data, int action, const char *name, const char *column, const char *file, const char *by)
{
    uint8_t *uses = data;

    (void)column, (void)file, (void)by;
    for (unsigned t = 0; t < TABLES; t++) {
        if (action == SQLITE_TRANSACTION || (name != NULL && strcmp(name, names[t]) == 0)) {
            *uses |= (uint8_t)(1u << t);
        }
    }
    return SQLITE_OK;
}

int gatherer_prepare(
    struct gatherer *g, enum db_statement s, const char *sql, sqlite3_stmt **ret_statement)
{
    int code = SQLITE_OK;

    (void)sqlite3_set_authorizer(g->sqlite, note_use, &g->uses[s]);
    code = sqlite3_prepare_v3(g->sqlite, sql, -1, SQLITE_PREPARE_PERSISTENT, ret_statement, NULL);
    (void)sqlite3_set_authorizer(g->sqlite, NULL, NULL);
    if (code == SQLITE_OK && gatherer_takes(s)) {
        struct pile *p = &g->piles[table_of(s)];

        p->one = *ret_statement;
        p->n_columns = sqlite3_bind_parameter_count(p->one);
        ensure(p->n_columns <= COLUMNS_MAX);
    }
    return code;
}

/* ---- Writing */

static int prepare_all(sqlite3 *sqlite, struct pile *p)
{
    sqlite3_str *text = sqlite3_str_new(sqlite);
    char *sql = NULL;
    int code = SQLITE_NOMEM;

    sqlite3_str_appendall(text, sqlite3_sql(p->one));
    for (int i = p->n_columns; i < ROWS * p->n_columns; i++) {
        sqlite3_str_appendall(text, i % p->n_columns == 0 ? ", (?" : ", ?");
        sqlite3_str_appendall(text, (i + 1) % p->n_columns == 0 ? ")" : "");
    }
    sql = sqlite3_str_finish(text);
    if (sql != NULL) {
        code = sqlite3_prepare_v3(sqlite, sql, -1, SQLITE_PREPARE_PERSISTENT, &p->all, NULL);
    }
    sqlite3_free(sql);
    return code;
}

/* Runs @statement with as many of @values as it has parameters, which are all NULL until then. */
static int run(sqlite3_stmt *statement, const struct db_value *values)
{
    const int n = sqlite3_bind_parameter_count(statement);
    int code = SQLITE_OK;

    for (int i = 0; i < n && code == SQLITE_OK; i++) {
        code = values[i].type == DB_NULL ? SQLITE_OK : db_value_bind(&values[i], statement, i + 1);
    }
    code = code == SQLITE_OK ? sqlite3_step(statement) : code;
    (void)sqlite3_reset(statement);
    (void)sqlite3_clear_bindings(statement);
    return code == SQLITE_DONE ? SQLITE_OK : code;
}

static void empty(struct pile *p)
{
    p->n_rows = 0;
    arena_reset(&p->texts);
}

static struct db_value *row_at(struct pile *p, unsigned row)
{
    return &p->values[(size_t)row * (size_t)p->n_columns];
}

static int write_pile(sqlite3 *sqlite, struct pile *p)
{
    int code = SQLITE_OK;

    if (p->n_rows == ROWS) {
        code = p->all == NULL ? prepare_all(sqlite, p) : SQLITE_OK;
        code = code == SQLITE_OK ? run(p->all, p->values) : code;
    } else {
        for (unsigned row = 0; row < p->n_rows && code == SQLITE_OK; row++) {
            code = run(p->one, row_at(p, row));
        }
    }
    empty(p);
    return code;
}

static int write_tables(struct gatherer *g, unsigned tables)
{
    for (unsigned t = 0; t < TABLES && g->failure == SQLITE_OK; t++) {
        if ((tables >> t & 1) != 0 && g->piles[t].n_rows > 0) {
            bool is_undone = sqlite3_get_autocommit(g->sqlite); /* by SQLite, after an error */

            g->failure = is_undone ? SQLITE_ABORT : write_pile(g->sqlite, &g->piles[t]);
        }
    }
    return g->failure;
}

int gatherer_write_before(struct gatherer *g, enum db_statement s)
{
    return write_tables(g, g->uses[s]);
}

int gatherer_write(struct gatherer *g)
{
    return write_tables(g, ALL_TABLES);
}

void gatherer_drop(struct gatherer *g)
{
    g->failure = SQLITE_OK;
    for (unsigned t = 0; t < TABLES; t++) {
        empty(&g->piles[t]);
    }
}

/* ---- Gathering */

void gatherer_set(struct gatherer *g, enum db_statement s, int at, struct db_value value)
{
    struct pile *p = &g->piles[table_of(s)];

    require(at >= 1 && at <= p->n_columns);
    if (value.bytes.n > 0) {
        value.bytes = arena_copy(&p->texts, value.bytes);
    }
    row_at(p, p->n_rows)[at - 1] = value;
}

int gatherer_add(struct gatherer *g, enum db_statement s)
{
    struct pile *p = &g->piles[table_of(s)];

    if (g->failure == SQLITE_OK && p->texts.is_exhausted) {
        g->failure = SQLITE_NOMEM;
    }
    if (g->failure == SQLITE_OK && (++p->n_rows == ROWS || sqlite3_get_autocommit(g->sqlite))) {
        g->failure = write_pile(g->sqlite, p);
    }
    return g->failure;
}
