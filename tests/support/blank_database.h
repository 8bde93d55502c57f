#ifndef SUPPORT_BLANK_DATABASE_H
#define SUPPORT_BLANK_DATABASE_H

#include "storage/db/db.h"

/*
 * An empty database with the schema, which is built once in each process. The migrations take
 * longer than most tests of a new store. Tests of a database's creation do not use this.
 */

/* Builds it now, so that this happens before any fault is injected, or before a fork. */
void blank_database_prepare(void);

/* Writes it to @path, unless a database or its WAL is there. */
void blank_database_provide(const char *path);

/* Copies it into @db if that is in memory, where it must be new. */
void blank_database_load(struct db *db);

#endif
