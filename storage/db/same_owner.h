#ifndef STORAGE_DB_SAME_OWNER_H
#define STORAGE_DB_SAME_OWNER_H

/*
 * Keeps SQLite from giving a file the owner that it has already.
 *
 * As root, which a node in a container is, each new connection does that to the write-ahead log.
 * The file system then journals a new change time, so that every query would wear flash memory.
 */

/* Initializes SQLite, so it must follow every sqlite3_config(). */
void same_owner_install(void);

#endif
