#ifndef STORAGE_STATE_ROWS_H
#define STORAGE_STATE_ROWS_H

#include "storage/db/db.h"
#include "storage/settings/block_table.h"
#include "storage/settings/reservation_table.h"
#include "storage/state/digest.h"

/*
 * Rows - the small tables (db/rows.def) in the database, in a snapshot and under the digest; for
 * storage/ alone
 *
 * A row is the struct that the table names there. Leases of IPv4, events, histories and settings
 * have stores of their own.
 */
enum row_table {

#define TABLE(id, ...) ROWS_##id,
#include "storage/db/rows.def"
#undef TABLE
    ROW_TABLES,
};

/* An entry that has raised the feature level. */
struct stored_level {
    unsigned level;
    uint64_t applied_index;
    struct instant applied_at;
};

struct row_statements {
    uint8_t number; /* of the table in a snapshot */
    enum db_statement select, put, clear;
};

struct row_statements rows_statements(enum row_table table);

/* Puts @row in the place of the one with its key, or deletes that. Returns 0 or ERR_*. */
int rows_put(struct db *db, enum row_table table, const void *row);
int rows_delete(struct db *db, enum row_table table, const void *row);

/*
 * Reads the row that the table's SELECT stands on. Members without a column stay as they are.
 * Bytes are lent until the next step. False when no program could have written it.
 */
bool rows_read(struct db *db, enum row_table table, void *ret_row);

/* Reads a reservation, and decodes its bytes into @arena. Returns 0, ERR_NOMEM or ROW_UNSOUND. */
enum { ROW_UNSOUND = 1 };

int rows_read_reservation(struct db *db, struct arena *arena, struct operator_reservation *ret_row);

/* Reads a block. False when no program could have written it. */
bool rows_read_block(struct db *db, struct block *ret_block);

void rows_digest(
    struct digest *d, enum digest_change change, enum row_table table, const void *row);

#endif
