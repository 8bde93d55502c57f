#ifndef SQL_H
#define SQL_H

#include <sqlite3.h>

/* Access to a database as an external program has it, through a plain SQLite connection. */

/* Runs @sql read-only. Returns the rows as "1|two|NULL;2|...", valid until the next call. */
const char *sql_text(const char *path, const char *sql);

/* The same in two steps, for many queries: each new connection parses the schema, which takes
 * longer than most of them. The caller ends with sqlite3_close(). */
sqlite3 *sql_connect(const char *path);
const char *sql_text_on(sqlite3 *db, const char *sql);

/* Runs statements on a writing connection of its own. */
void sql_write(const char *path, const char *sql);

#endif
