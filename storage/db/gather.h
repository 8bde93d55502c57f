#ifndef STORAGE_DB_GATHER_H
#define STORAGE_DB_GATHER_H

#include "storage/db/value.h"

/*
 * Gather - new leases and events go into SQLite several at a time; behind db.h
 *
 * A quarter of an INSERT is its beginning and its end, and in a calm node its code is in no cache.
 * So within a transaction such rows wait for each other. No statement can tell: they are written
 * before one that uses their table, or ends the transaction. If they fail, that one fails, and so
 * does every later one until a rollback: the transaction must not be committed without them.
 *
 * The functions return codes of SQLite.
 */
struct gatherer;

struct gatherer *gatherer_new(sqlite3 *sqlite); /* NULL without memory */
struct gatherer *gatherer_free(struct gatherer *g);

/* Prepares @s, and notes which tables it uses. */
int gatherer_prepare(
    struct gatherer *g, enum db_statement s, const char *sql, sqlite3_stmt **ret_statement);

/* Returns whether the rows of @s are gathered. Then the next two are its binding and its step, and
 * each row has to set all parameters. */
bool gatherer_takes(enum db_statement s);
void gatherer_set(struct gatherer *g, enum db_statement s, int at, struct db_value value);
int gatherer_add(struct gatherer *g, enum db_statement s);

/* Write the rows that @s could tell of, or all. */
int gatherer_write_before(struct gatherer *g, enum db_statement s);
int gatherer_write(struct gatherer *g);

/* Forgets the rows that wait, and their failure. */
void gatherer_drop(struct gatherer *g);

#endif
